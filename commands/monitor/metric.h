/* The metrics of a node, and their text format. A metric that RabbitMQ has keeps its name and labels there. */
#ifndef CRASHQ_MONITOR_METRIC_H
#define CRASHQ_MONITOR_METRIC_H

#include <glib.h>
#include <stdbool.h>

enum metric {
    METRIC_UP, /* added by the scraper */
    METRIC_IDENTITY,
    METRIC_UNREACHABLE,
    METRIC_MEMORY_ALARM,
    METRIC_DISK_ALARM,
    METRIC_CONNECTIONS,
    METRIC_OPENED,
    METRIC_CLOSED,
    METRIC_UNCONFIRMED,
    METRIC_RECEIVED,
    METRIC_RECEIVED_CONFIRM,
    METRIC_CONFIRMED,
    METRIC_NACKED,
    METRIC_RETURNED,
    METRIC_DELIVERED,
    METRIC_REDELIVERED,
    METRIC_ACKNOWLEDGED,
    METRIC_DEAD_EXPIRED,
    METRIC_DEAD_MAXLEN,
    METRIC_DEAD_REJECTED,
    METRIC_DEAD_LIMIT,
    METRIC_LATENCY,
    METRIC_LEADER,
    METRIC_MESSAGES,
    METRIC_READY,
    METRIC_UNACKED,
    METRIC_CONSUMERS,
    METRICS,
};

enum metric_type { METRIC_GAUGE, METRIC_COUNTER, METRIC_HISTOGRAM };

struct metric_row {
    const char *name;
    enum metric_type type;
    const char *help;
};
extern const struct metric_row metric_rows[METRICS];

/* The values of a histogram: its cumulative buckets, the last one without a bound, then its count and its sum. */
enum { METRIC_BUCKETS = 19, METRIC_COUNT_AT = METRIC_BUCKETS, METRIC_SUM_AT, METRIC_VALUES_MAX };
void metric_observe(double histogram[METRIC_VALUES_MAX], double seconds);
guint metric_width(enum metric metric); /* its number of values */

/* Receives the values of a node, in the order of enum metric. `labels` is empty, or such as a="b",c="d". */
typedef void (*metric_sink)(void *context, enum metric metric, const char *labels, const double *values);

/* Adds a label to a list. `value` can be any bytes. */
void metric_put_label(GString *labels, const char *name, const char *value);
/* The lines TYPE and HELP. */
void metric_put_head(GString *text, enum metric metric, bool open_metrics);
/* Name and labels of the series with one of its values. */
void metric_put_series(GString *text, enum metric metric, const char *labels, guint index);
void metric_put_number(GString *text, double number);
/* A line for each value, which ends with `end`. */
void metric_put_lines(GString *text, enum metric metric, const char *labels, const double *values, const char *end);

#endif
