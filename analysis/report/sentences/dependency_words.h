/* Words the reasons `storm`, `repeats` and `bottleneck`. Each text is a sentence without a capital or a full stop, and
 * the caller frees it. */
#ifndef CRASHQ_REPORT_DEPENDENCY_WORDS_H
#define CRASHQ_REPORT_DEPENDENCY_WORDS_H

#include "analysis/report/result_report.h"

/* These two need a run with `reasons.storm`. */
char *storm_words(struct json_object *result);
char *storm_reason_words(struct json_object *result);
/* The dependency or the repeated jobs that held the workers back. NULL: there is neither, or there is a storm. */
char *bottleneck_words(struct json_object *entry);
/* Why attempts failed or hung for long enough to be a stop. NULL: they did not. */
char *failing_work_words(struct json_object *entry);
/* Jobs that are still being retried, but that the scorecard does not count as unfinished. NULL: there are none. */
char *failing_jobs_words(struct json_object *entry);
/* For a comparison: the variants with a storm, or else those with a bottleneck. */
void dependency_notes_add(const struct subject *subject);

#endif
