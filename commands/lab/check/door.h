/* `crashq check`: explores schedules with faults at every moment. */
#ifndef CRASHQ_CHECK_DOOR_H
#define CRASHQ_CHECK_DOOR_H

#include "commands/lab/check/checked.h"
#include "commands/lab/check/counterexample.h"

#endif
