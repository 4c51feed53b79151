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
/* Repeats the run, and prints what happened to the message in its queue. Without a message, it prints the last events
 * of the cluster and the queue before the breach. */
void violation_print_story(const struct scenario *scenario, guint64 seed, enum property property,
                           const struct message *subject);

#endif
