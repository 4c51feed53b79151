/* Performs the runs of a command: its threads, journal, shards, deadline and interrupts, and the engine of a run. */
#ifndef CRASHQ_RUNNER_DOOR_H
#define CRASHQ_RUNNER_DOOR_H

#include "commands/study/runner/engine.h"
#include "commands/study/runner/runner.h"

#endif
