/* An experiment as result.json, and as the other files of its folder. */
#ifndef CRASHQ_EXPERIMENT_JSON_H
#define CRASHQ_EXPERIMENT_JSON_H

#include "commands/study/experiment/experiment.h"

struct fault_span;
struct json;

/* The text of result.json, with the measures of `result`. `wall` adds wall-clock times, which are not written to files.
 * Free it with g_free(). */
char *report_json(const struct experiment *experiment, const struct run_result *result, gboolean wall);
/* The members `expectations` and `broken`, which cover all runs. */
void failures_json(struct json *json, const struct experiment *experiment);

/* Writes runs.csv of all experiments: variant, one column for each varied path, seed, measure and value. */
void result_runs_csv(FILE *to, const void *experiments);
void result_timeline_csv(GString *text, const struct experiment *experiment, const struct run_result *result);
void result_faults_csv(GString *text, const struct experiment *experiment, const struct run_result *result);
/* The files in the directory of a run (struct result_file, with owned texts). Free it with g_array_unref(). */
GArray *result_files_of_run(const struct experiment *experiment, const struct run_result *result);

/* ---- parts of report_json() ---- */

void summary_json(struct json *json, const struct experiment *experiment);
void outages_json(struct json *json, const struct experiment *experiment);
void proof_json(struct json *json, const struct experiment *experiment);
/* Such as "stall1 (stall worker.1, worker.2)"; without a span, it has no targets. Free it with g_free(). */
char *span_text(const struct experiment *experiment, uint32_t fault, const struct fault_span *span);
void faults_json(struct json *json, const struct experiment *experiment);
bool scenario_has_headers(const struct scenario *scenario);
bool queue_has_consumers(const struct scenario *scenario, uint32_t queue);
/* Such as "queues.orders.messages.lost". Free it with g_free(). */
char *queue_measure_path(const struct scenario *scenario, uint32_t queue, const char *measure);

#endif
