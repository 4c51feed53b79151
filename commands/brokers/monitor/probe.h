/* One number about a cluster, from the metrics of its nodes. */
#ifndef CRASHQ_MONITOR_PROBE_H
#define CRASHQ_MONITOR_PROBE_H

#include "commands/brokers/monitor/metric.h"
#include "commands/brokers/monitor/scrape.h"

enum probe_status { PROBE_OK, PROBE_WARNING, PROBE_CRITICAL, PROBE_UNKNOWN }; /* the exit statuses of a plugin */

struct probe {
    const struct probe_measure *measure;
    const char *queue;     /* NULL: all */
    const GArray *scrapes; /* struct scrape */
    const GArray *earlier; /* of the same targets, for a rate */
};

struct probe_measure {
    const char *name;
    const char *unit; /* of performance data */
    const char *text;
    double (*value)(const struct probe *probe);
    enum metric metric; /* without it, there is no value */
    bool is_rate, of_queues;
    const char *critical; /* the default threshold; NULL: none */
};
extern const struct probe_measure probe_measures[]; /* the first one is the default; ends with a NULL name */

/* PROBE_OK: *ret_value is valid. Otherwise *ret_reason says why there is no value, and the caller frees it. */
enum probe_status probe_value(const struct probe *probe, double *ret_value, char **ret_reason);
/* The targets that did not answer, separated by commas. The caller frees them. */
char *probe_silent(const struct probe *probe);
/* The sorted names of all queues. They belong to the scrapes. */
GPtrArray *probe_queues(const struct probe *probe);

#endif
