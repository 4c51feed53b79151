/* Tells the events of a run or a counterexample as text, JSON or a diagram. */
#ifndef CRASHQ_STORY_DOOR_H
#define CRASHQ_STORY_DOOR_H

#include "analysis/story/diagram.h"
#include "analysis/story/explanation.h"
#include "analysis/story/live_history.h"
#include "analysis/story/mismatch_text.h"
#include "analysis/story/protocol.h"
#include "analysis/story/story.h"
#include "analysis/story/trace_formats.h"
#include "analysis/story/transfers.h"

#endif
