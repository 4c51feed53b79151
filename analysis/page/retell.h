/* The parts of a chapter that need the events of a run, which a result does not store. They repeat its reproducer, and
 * use the repetition only if its fingerprint is the stored one. A real run has its events in history.csv. */
#ifndef CRASHQ_RETELL_H
#define CRASHQ_RETELL_H

#include "analysis/page/chapters.h"

/* Adds the slider, if it is wished, and the story of the first lost message or broken promise. `of` continues the
 * heading of the story, such as " with async". */
void retell_run(const struct subject *subject, const char *of);
void retell_live(const struct subject *subject);
/* For each action of a trace in the result of a check, its events in words. NULL: the repetition differs. The caller
 * frees them with g_strfreev(). */
char **retell_actions(const struct subject *subject, struct json_object *trace);

#endif
