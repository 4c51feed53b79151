/* A measure over all runs of an experiment, in words. The caller frees the texts. */
#ifndef CRASHQ_REPORT_OVER_RUNS_H
#define CRASHQ_REPORT_OVER_RUNS_H

#include "analysis/statistics/statistics.h"
#include "commands/experiment/door.h"

struct old_over {
    guint hits;           /* runs with a value above 0 */
    struct interval mean; /* over these runs */
    double sum, most;     /* the highest value, and the first run that has it */
    guint most_run;
};

struct old_over over_runs(const double *values, guint count);
/* A path without a dot is the sum of a measure that only queues have. */
struct old_over measure_over_runs(const struct experiment *experiment, const char *path);
/* "140 +- 20 ms on average and 200 ms at most (seed 3)"; "200 ms (seed 3)" for one run; "200 ms each" if all are
 * equal. */
char *over_runs_text(const struct experiment *experiment, const struct old_over *over, enum measure_unit unit);

/* Such as "queues.orders.messages.lost". */
char *queue_path(const struct experiment *experiment, uint32_t queue, const char *measure);
/* The queues in which a count is above 0 in some run, the highest first: " (in orders, mails)". Empty if there is none,
 * or if the scenario has only one queue. */
char *queues_with(const struct experiment *experiment, const char *measure);

#endif
