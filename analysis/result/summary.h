/* The measures in the result.json of `crashq run` are those of one run. Its `summary` covers all runs: it has an entry
 * for each measure that differs between them, their longest outages, and the number of tests of each property. */
#ifndef CRASHQ_RESULT_SUMMARY_H
#define CRASHQ_RESULT_SUMMARY_H

#include "analysis/result/over_runs.h"
#include "analysis/result/results.h"

struct json_object;

/* Gives a result of release 5a858b3 or earlier the `summary` and the list `broken`, as far as its files tell them. With
 * several runs and without `runs`, the summary covers only the stored run. */
void summary_migrate(struct json_object *result, const struct result_variant *runs);

double summary_runs(struct json_object *result);
struct over_runs summary_over(struct json_object *result, const char *path);
/* The same for a measure of one queue, such as "messages.lost". */
struct over_runs summary_of_queue(struct json_object *result, const char *queue, const char *measure);
/* The path of the longest outage in the result of a run, a comparison or a sweep. Results of release 5a858b3 and
 * earlier have only the longest series of failed windows. */
const char *outage_path(struct json_object *result, bool delivery);
bool outages_are_exact(struct json_object *result);
/* An entry as over_runs_json() wrote it. */
struct over_runs summary_entry(struct json_object *result, struct json_object *entry);

#endif
