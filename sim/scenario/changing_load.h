/* The settings of a load that changes: a producer's rate curve and a consumer group's autoscaler. */
#ifndef CRASHQ_SCENARIO_CHANGING_LOAD_H
#define CRASHQ_SCENARIO_CHANGING_LOAD_H

#include "models/base/rate_curve.h"
#include "sim/scenario/scenario.h"

/* Every possible worker is a client of the simulation, so the group's `count` equals `max`. */
struct autoscale {
    uint32_t min, max, initial; /* workers */
    uint32_t backlog;           /* target, in messages per worker */
    int64_t start_up_ns, cool_down_ns;
    int64_t grace_ns; /* 0: a draining worker is never killed */
    /* The most that the group grows in one period: by `step_workers` or by the factor, whichever is more. */
    uint32_t step_workers;
    int64_t step_factor_ppm;
    int64_t step_period_ns; /* 0: there is no limit */
};

struct loading;
/* Reads the mapping or file under the producer's `rate`. Also sets its `interval` to the mean over the load phase. */
void rate_curve_read(struct loading *loading, const struct tree_node *group, struct scenario_producer *producer);
/* Drops the messages before this time, and moves the others forward. */
void trace_skip(struct scenario_producer *producer, int64_t offset_ns);
/* Notes a `rate-unit` or `rate-column` without a rate file. */
void rate_file_settings_check(struct loading *loading, const struct tree_node *group);
/* `group` is the consumer's mapping. Its other keys must already be read. */
void autoscale_read(struct loading *loading, const struct tree_node *group, struct scenario_consumer *consumer);
void autoscale_check(struct loading *loading, const struct tree_node *root); /* after load_rules() */
bool scenario_has_curves(const struct scenario *scenario);

#endif
