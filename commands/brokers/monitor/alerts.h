/* Lets promtool evaluate alert rules on the series of a run. */
#ifndef CRASHQ_MONITOR_ALERTS_H
#define CRASHQ_MONITOR_ALERTS_H

#include "commands/brokers/monitor/alert_rules.h"
#include "commands/brokers/monitor/series.h"

struct alert {
    guint rule; /* its position */
    char *name;
    char *subject; /* its node and queue, or empty */
    char *queue;   /* NULL: it has no such label */
    int64_t fired_ns;
};

/* Marks the rules that promtool refuses. Returns the exit status, after it has printed an error. */
int alerts_check(GPtrArray *rules);

struct evaluation {
    const struct series *series;
    const GPtrArray *rules; /* after alerts_check() */
    guint first;            /* alerts that fire at this scrape count as if they began then; earlier ones do not count */
    bool all;               /* also evaluate the rules with an obstacle, and fail if promtool cannot evaluate one */
    bool finds_series;      /* a selector without a series is an obstacle */

    GArray *alerts;       /* struct alert: one for each time that one begins to fire, the earliest first */
    GPtrArray *obstacles; /* by rule: a new one, or NULL */
};

/* Sets the last two members. Returns the exit status, after it has printed an error. Any thread may call it. */
int alerts_evaluate(struct evaluation *evaluation);
/* Gives the new obstacles to their rules, and to those that depend on them. */
void evaluation_mark(const struct evaluation *evaluation, GPtrArray *rules);
void evaluation_clear(struct evaluation *evaluation);

#endif
