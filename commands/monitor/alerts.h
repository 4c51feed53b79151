/* Lets promtool evaluate alert rules on the series of a run. */
#ifndef CRASHQ_MONITOR_ALERTS_H
#define CRASHQ_MONITOR_ALERTS_H

#include "commands/monitor/series.h"

struct alert {
    char *name;
    char *subject; /* its node and queue, or empty */
    int64_t fired_ns;
};

/* A struct alert for each time that one begins to fire, the earliest first. `rules` are names of files. NULL: an error
 * was printed; *ret_status is the exit status. */
GArray *alerts_evaluate(const struct series *series, const GPtrArray *rules, int *ret_status);

#endif
