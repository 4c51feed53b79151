/* `crashq check`: explores schedules with faults at every moment. */
#ifndef CRASHQ_CHECK_DOOR_H
#define CRASHQ_CHECK_DOOR_H

#include "commands/check/checked.h"
#include "commands/check/counterexample.h"

#endif
