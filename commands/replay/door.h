/* Repeats the run or the counterexample of a reproducer. */
#ifndef CRASHQ_REPLAY_DOOR_H
#define CRASHQ_REPLAY_DOOR_H

#include "commands/replay/check_start.h"
#include "commands/replay/check_terms.h"
#include "commands/replay/replay.h"

#endif
