/* Periods of time, and lists of them. A list is a GArray of struct outage. It is united if its periods are in ascending
 * order, with gaps between them. */
#ifndef CRASHQ_PERIODS_H
#define CRASHQ_PERIODS_H

#include "analysis/measures/measures.h"
#include "models/base/units.h"

struct time_span {
    int64_t start_ns, end_ns; /* end_ns NS_NEVER: it goes on */
};

/* Negative for the overlap of two periods that do not meet. */
static inline int64_t span_ns(struct time_span span)
{
    return span.end_ns - span.start_ns;
}

static inline struct time_span span_overlap(struct time_span one, struct time_span other)
{
    return (struct time_span){MAX(one.start_ns, other.start_ns), MIN(one.end_ns, other.end_ns)};
}

/* Updates the latest period in which a condition held. */
static inline void span_track(struct time_span *latest, bool holds, int64_t now_ns)
{
    if (holds && latest->end_ns != NS_NEVER)
        *latest = (struct time_span){now_ns, NS_NEVER};
    else if (!holds && latest->end_ns == NS_NEVER)
        latest->end_ns = now_ns;
}

static inline struct time_span periods_at(const GArray *periods, guint index)
{
    const struct outage *period = &g_array_index(periods, struct outage, index);
    return (struct time_span){period->start_ns, period->end_ns};
}

GArray *periods_new(void);
void periods_append(GArray *periods, int64_t start_ns, int64_t end_ns);
/* Returns the length of the union. A period is censored if one of its parts was. */
int64_t periods_unite(GArray *periods);
/* `united` contains the `parts`. Extends each part to the neighbouring periods that are less than `gap_ns` away. */
void periods_bridge(GArray *united, const GArray *parts, int64_t gap_ns);
/* Adds a period to a united list. This is fastest near the end of the list. */
void periods_add(GArray *united, int64_t start_ns, int64_t end_ns);
/* The index of the first period that ends after this time. */
guint periods_first_after(const GArray *united, int64_t time_ns);
/* The part of `span` that lies in none of the periods. */
int64_t periods_outside_ns(const GArray *united, struct time_span span);
/* Replaces the list by its `count` longest periods, ordered by their ends. */
void periods_keep_longest(GArray **periods, guint count);

#endif
