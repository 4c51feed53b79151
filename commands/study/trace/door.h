/* Repeats a run or a counterexample, to tell its events. */
#ifndef CRASHQ_TRACE_DOOR_H
#define CRASHQ_TRACE_DOOR_H

#include "commands/study/trace/breach.h"
#include "commands/study/trace/listed.h"
#include "commands/study/trace/repetition.h"
#include "commands/study/trace/stories.h"
#include "commands/study/trace/trace.h"

#endif
