/* Finds out which series a query of Prometheus reads, and how far back. It only scans the words of the query: promtool
 * checks the grammar. */
#ifndef CRASHQ_MONITOR_PROMQL_H
#define CRASHQ_MONITOR_PROMQL_H

#include <glib.h>
#include <stdbool.h>
#include <stdint.h>

#define PROMQL_NS_MAX (INT64_C(1) << 58) /* nine years; longer times count as this one */

struct promql_matcher {
    char *label, *value; /* the value without quotes and escapes */
    bool negated, is_pattern;
};

struct promql_selector {
    char *name;       /* of the metric; empty: only the matchers select */
    char *text;       /* name and matchers, as written */
    GArray *matchers; /* struct promql_matcher */
};

struct promql {
    GArray *selectors;   /* struct promql_selector */
    int64_t lookback_ns; /* no sample that it reads is older, apart from the latest one of an instant selector */
    bool reads_calendar; /* its result depends on the date or the time of day */
};

/* Accepts any text. */
struct promql promql_scan(const char *query);
void promql_clear(struct promql *promql);
/* Reads a time such as "1h30m", or a number of seconds. False: it is none. */
bool promql_duration(const char *text, int64_t *ret_ns);
bool promql_matches(const struct promql_matcher *matcher, const char *value);

#endif
