/* A threshold of a Nagios plugin: 10 (alerts outside 0 to 10), 10:, ~:10, 10:20, or @10:20 (alerts inside). */
#ifndef CRASHQ_MONITOR_THRESHOLD_H
#define CRASHQ_MONITOR_THRESHOLD_H

#include <stdbool.h>

struct threshold {
    double low, high; /* both belong to the range */
    bool inside;
};

/* An empty text never alerts. False: it is no range. */
bool threshold_read(const char *text, struct threshold *ret_threshold);
bool threshold_alerts(const struct threshold *threshold, double value);

#endif
