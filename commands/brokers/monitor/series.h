/* The time series that a Prometheus would have collected from the nodes of a run, with the labels job and instance. */
#ifndef CRASHQ_MONITOR_SERIES_H
#define CRASHQ_MONITOR_SERIES_H

#include <stdio.h>

#include "commands/brokers/monitor/meter.h"
#include "commands/cli/door.h"

#define SERIES_VALUES_MAX 10000000u

struct series {
    int64_t every_ns; /* whole milliseconds */
    guint scrapes;    /* the first one is at time 0 */
    guint64 width;    /* values of all tracks at one time */
    GTree *tracks;
    char *labels;  /* of all targets */
    char *cluster; /* the label rabbitmq_cluster, as the user names it; or NULL */
};

/* The parser of --label NAME=VALUE, which can be repeated. */
option_parser option_label;
#define OPTION_LABEL(member)                                                                                           \
    {                                                                                                                  \
        "label", "NAME=VALUE", "a label that your rules select, such as job=mq or namespace=prod; can be repeated",    \
            REPEATED(option_label, member)                                                                             \
    }

/* `labels` are those of --label, or NULL. */
struct series series_begin(int64_t every_ns, const char *const *labels);
void series_end(struct series *series);
/* Scrapes all nodes once more. False: there are now more than SERIES_VALUES_MAX values. */
bool series_scrape(struct series *series, const struct meter *meter);

/* The run begins `epoch_s` after 1970. */
void series_write_open_metrics(const struct series *series, FILE *to, gint64 epoch_s);
/* The items of `input_series` in a test of promtool. Unlike OpenMetrics, they tell when a series has ended. */
void series_put_inputs(const struct series *series, GString *text);

#endif
