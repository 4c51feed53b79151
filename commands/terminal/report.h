/* The result of an experiment as a table and as files. */
#ifndef CRASHQ_REPORT_REPORT_H
#define CRASHQ_REPORT_REPORT_H

#include "commands/experiment/door.h"

/* The report as text and as the text of result.json. `status` is that of experiment_status(). `wall` adds wall-clock
 * times, which are not written to files. */
void report_table(const struct experiment *experiment, const struct request *request, const char *file);
/* One line for each property that this run broke, with time and message of the first breach; empty if there is none.
 * Free it with g_free(). */
char *report_breaches(const struct experiment *experiment, const struct run_result *result);
/* A message or a time that shows why the expectation failed; NULL: there is none. */
const struct witness *report_witness(const struct experiment *experiment, const struct expectation_result *result);
/* Such as "web.1/2013"; NULL: no message. Free it with g_free(). */
char *report_message(const struct experiment *experiment, const struct message *message);
char *report_json(const struct experiment *experiment, const struct run_result *result, gboolean wall);

/* Texts of files. Functions with a GString append to it. */
/* Writes runs.csv of all experiments: variant, one column for each varied path, seed, measure and value. */
void result_runs_csv(FILE *to, const void *experiments);
void result_timeline_csv(GString *text, const struct experiment *experiment, const struct run_result *result);
void result_faults_csv(GString *text, const struct experiment *experiment, const struct run_result *result);
/* The files in the directory of a run (struct result_file, with owned texts). Free it with g_array_unref(). */
GArray *result_files_of_run(const struct experiment *experiment, const struct run_result *result);

#endif
