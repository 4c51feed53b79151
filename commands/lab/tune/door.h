/* The search for the best settings. Other folders include only this header. */
#ifndef CRASHQ_TUNE_DOOR_H
#define CRASHQ_TUNE_DOOR_H

#include "commands/lab/tune/tune.h"

#endif
