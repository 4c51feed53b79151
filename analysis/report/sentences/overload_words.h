/* Words the reason `overloaded`, where a steady load exceeds what the system finishes, and names an overloaded
 * consumer group. */
#ifndef CRASHQ_REPORT_OVERLOAD_WORDS_H
#define CRASHQ_REPORT_OVERLOAD_WORDS_H

#include "analysis/report/result_report.h"

/* A sentence without a capital or a full stop, which the caller frees. NULL: the entry is not overloaded. */
char *overloaded_words(struct json_object *entry);
/* Adds that sentence to the summary of a comparison or a sweep, for its first such entry. */
void overloaded_entries_add(struct report *report, const GPtrArray *entries);
/* The list of the breakdown that has the utilisation of each consumer group. NULL: there is none. */
struct json_object *entry_worker_groups(struct json_object *entry);
/* A clause for runs without faults in which delivery ran late, and exactly one group never rested. NULL: the entry
 * does not show that, or the group has its queue to itself. */
char *overloaded_group_words(struct json_object *entry);

#endif
