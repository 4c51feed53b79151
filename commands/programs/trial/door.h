/* `crashq trial`: one run of `crashq test`, in a process of its own because it enters namespaces. */
#ifndef CRASHQ_TRIAL_DOOR_H
#define CRASHQ_TRIAL_DOOR_H

#include "commands/programs/trial/trial.h"

#endif
