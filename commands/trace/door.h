/* Repeats a run or a counterexample, to tell its events. */
#ifndef CRASHQ_TRACE_DOOR_H
#define CRASHQ_TRACE_DOOR_H

#include "commands/trace/breach.h"
#include "commands/trace/listed.h"
#include "commands/trace/stories.h"
#include "commands/trace/trace.h"

#endif
