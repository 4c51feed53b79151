/* Explains in a report why a value is only a bound: the run ended too early to measure it. result.json stores the
 * reason in the member `cut`. */
#ifndef CRASHQ_REPORT_CENSORED_NOTE_H
#define CRASHQ_REPORT_CENSORED_NOTE_H

#include "analysis/result/result.h"

/* Whether the amount of a harm is only a bound, and not just a latency. */
bool entry_harm_is_censored(struct json_object *entry);
/* The reason for the bounds, and their remedy; NULL: all values are exact. The caller frees it. */
char *entry_censored_words(struct json_object *entry);

#endif
