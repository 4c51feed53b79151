/* Fetches the metrics of several nodes at the same time. It uses no proxy, and follows no redirect. */
#ifndef CRASHQ_MONITOR_SCRAPE_H
#define CRASHQ_MONITOR_SCRAPE_H

#include <stdbool.h>

#include "commands/brokers/monitor/exposition.h"

struct scrape {
    const char *target; /* borrowed */
    GPtrArray *samples; /* struct exposed; NULL: no answer, or `problem` */
    char *problem;      /* the answer had no metrics, such as "answers with HTTP status 404" */
    gint64 time_us;     /* of the answer, monotonic */
};

/* A target is HOST:PORT, or a URL with http://. */
bool scrape_target_is_valid(const char *target);
/* A struct scrape for each of these valid targets. */
GArray *scrape_all(const GPtrArray *targets, gint64 timeout_ns);

#endif
