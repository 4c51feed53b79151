/* Repeats the run or the counterexample of a reproducer. */
#ifndef CRASHQ_REPLAY_DOOR_H
#define CRASHQ_REPLAY_DOOR_H

#include "commands/lab/replay/check_start.h"
#include "commands/lab/replay/check_terms.h"
#include "commands/lab/replay/replay.h"

#endif
