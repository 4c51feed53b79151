/* Stories in the chapter of a run: tables of the events that led to a failure. */
#ifndef CRASHQ_TRACE_STORIES_H
#define CRASHQ_TRACE_STORIES_H

#include "analysis/report/door.h"
#include "commands/study/trace/trace.h"

/* Repeats the run of `source`, and tells the events of a message. Without a message, it tells those of the cluster. */
void story_add(const struct subject *subject, const struct trace_source *source, const struct message *message);
/* Adds a section for each broken promise and each failed expectation with a message. `of` continues the headings.
 * Returns whether one of them tells of a lost message. */
bool failure_stories_add(const struct subject *subject, const struct scenario *scenario, const char *of);

/* For a command that has just run wishes.scenario. It adds only the stories of failures. */
extern const struct reteller failure_reteller;
/* The same for the result of a replay. */
extern const struct reteller replay_reteller;

#endif
