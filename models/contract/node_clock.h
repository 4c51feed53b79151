/* Computes the monotonic clock and the wall clock of a simulated node from the true time, so that faults can skew them.
 * The simulator changes these clocks; the code that runs the node and the test oracle read them. A model sees only the
 * readings in its inputs.
 *
 * The monotonic clock never jumps, but it can run too fast or too slowly. The wall clock runs at the same rate, and can
 * also be set. All zero: both show the true time. */
#ifndef CRASHQ_CONTRACT_NODE_CLOCK_H
#define CRASHQ_CONTRACT_NODE_CLOCK_H

#include "models/base/intmath.h"
#include "models/base/units.h"

#define CLOCK_RIGHT_PPM INT64_C(1000000)

struct node_clock {
    int64_t since_ns;     /* the true time at which the rate last changed */
    int64_t monotonic_ns; /* the reading at that time */
    int64_t gain_ppm;     /* the rate, minus CLOCK_RIGHT_PPM */
    int64_t wall_lead_ns; /* of the wall clock over the monotonic clock */
    int64_t advanced_ns;  /* the sum of all steps that have set the wall clock forward */
};

/* `true_ns` is not before the last change of the rate. */
static inline int64_t node_clock_monotonic_ns(const struct node_clock *clock, int64_t true_ns)
{
    int64_t rate_ppm = CLOCK_RIGHT_PPM + clock->gain_ppm;
    return ns_later(clock->monotonic_ns, intmath_mul_div(true_ns - clock->since_ns, rate_ppm, CLOCK_RIGHT_PPM));
}

/* The reading can be below 0. */
static inline int64_t node_clock_wall_ns(const struct node_clock *clock, int64_t true_ns)
{
    return node_clock_monotonic_ns(clock, true_ns) + clock->wall_lead_ns;
}

#endif
