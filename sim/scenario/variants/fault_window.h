/* The window of a row in a table of failures: the part of a run that is measured. It is the same for all variants, and
 * does not depend on their `duration`. All rules for its start and its length are in fault_window.c.
 *
 *     0 ........ from ............. delivery_from ............ until ......... + drain
 *       warm-up       | preparation, and catching up | all is timed |
 *                     | publishing is timed throughout              | */
#ifndef CRASHQ_SCENARIO_FAULT_WINDOW_H
#define CRASHQ_SCENARIO_FAULT_WINDOW_H

#include <glib.h>

#include "sim/scenario/derived/offered_load.h"

struct fault_timing {  /* gives meaning to a time such as 0.4T */
    int64_t unit_ns;   /* T */
    int64_t start_ns;  /* 0T, in the run */
    int64_t offset_ns; /* the time in the rate curves and traces at which the run begins */
};

struct fault_window {
    int64_t from_ns, delivery_from_ns, until_ns;
    int64_t drain_ns;
    int64_t offset_ns; /* as in struct fault_timing */
};

/* In all of these, `variants` has at least one struct scenario. */

/* T outlasts the slowest failover, unless that takes longer than `limit_ns`. It is always enough for the jobs, and for
 * a failover after a kill. The start puts the faults at the peak of the load. */
struct fault_timing fault_timing_fit(const GPtrArray *variants, int64_t limit_ns);
/* The period in which the standard faults are active, in the time of the rate curves and traces. */
struct load_period fault_timing_faults(struct fault_timing timing);

/* For a set whose times are in T. */
struct fault_window fault_window_standard(const GPtrArray *variants, struct fault_timing timing);
/* For any other set: the longest warm-up, `duration` and drain of the variants. */
struct fault_window fault_window_written(const GPtrArray *variants);
/* Makes room for a preparation that can hold up the workers in this period. */
void fault_window_prepare(struct fault_window *window, const GPtrArray *variants, struct fault_timing timing,
                          struct load_period preparation);

#endif
