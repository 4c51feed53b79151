/* Represents the faults and outages of a run as bars on a time axis, for figure_events.c and figure_failover.c. A lane
 * is a row of bars: faults, publish outages or delivery outages. figure_events.c reads the bars from a stored
 * result. */
#ifndef CRASHQ_LANES_H
#define CRASHQ_LANES_H

#include "analysis/figure/figure.h"

extern const char *const sides[2];

struct bar {
    guint lane;        /* 0: a fault; otherwise an outage of sides[lane - 1] */
    const char *cause; /* the name of the fault */
    double begin, end;
    bool censored; /* the end is a lower bound */
};

struct lanes {
    struct drawing *drawing;
    const char *variant;
    struct shown_run run;
    GArray *bars; /* of this run */
    GPtrArray *causes;
    struct axis axis;
    bool proved;   /* the cause of some outage */
    bool censored; /* the next bar is a lower bound */
};

static inline const struct bar *bar_at(const struct lanes *lanes, guint index)
{
    return &g_array_index(lanes->bars, struct bar, index);
}

void lane_bar(struct lanes *lanes, guint lane, const char *cause, double begin, double end);
/* These two return the exit status. The second one refuses a figure with more rows than fit on a page. */
int lanes_read(struct lanes *lanes, const struct result_variant *variant);
int rows_check(const struct drawing *drawing, guint rows, guint most);

#endif
