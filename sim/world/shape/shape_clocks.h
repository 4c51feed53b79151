/* Computes the allowances that the correctness checks make for a scenario's `clock-drift` faults. Safety needs no
 * clock, so they concern only false suspicions, consumer timeouts and the time of a recovery. The shape is the fixed
 * configuration that is derived from the scenario. */
#ifndef CRASHQ_WORLD_SHAPE_CLOCKS_H
#define CRASHQ_WORLD_SHAPE_CLOCKS_H

#include "sim/world/shape/shape.h"

/* The largest gain or loss of a clock that makes no failure detector suspect a living peer, if a frame takes at most
 * `delay_ns`. */
int64_t shape_drift_tolerance_ppm(const struct world_shape *shape, int64_t delay_ns);

static inline bool shape_tolerates_drift(const struct world_shape *shape, int64_t gain_ppm)
{
    return gain_ppm <= shape->drift_tolerance_ppm && -gain_ppm <= shape->drift_tolerance_ppm;
}

/* Whether this is a fault of a clock that no failure detector can notice. */
bool shape_clock_fault_is_unnoticed(const struct world_shape *shape, const struct scenario_fault *fault);
/* The most that a clock can count in this true time. */
int64_t shape_fastest_count_ns(const struct world_shape *shape, int64_t true_ns);
/* The time of a recovery, which takes `usual_ns` with right clocks. */
int64_t shape_drifted_recovery_ns(const struct world_shape *shape, int64_t usual_ns);

#endif
