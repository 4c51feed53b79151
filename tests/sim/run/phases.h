/* The random phases of failure detectors, for tests that compute exact times from them. */
#ifndef CRASHQ_TESTS_PHASES_H
#define CRASHQ_TESTS_PHASES_H

#include "models/base/draw.h"
#include "sim/run/detectors/detectors.h"
#include "sim/run/simulator_state.h"

/* Of the first detector at an end of connection 0, after its first opening: the time until its first check, or until
 * its first heartbeat if it does not check at intervals. */
static inline int64_t first_phase_ns(const struct simulator *sim, unsigned end)
{
    const struct detector_config *detector = watcher_config(sim->shape, 0, 0);
    int64_t check_ns = detector_check_ns(detector);
    uint64_t bits = draw_keyed(sim->options.seed, DRAW_DETECTOR, lane_of(sim, 0, end)->identity, 0);
    return 1 + (int64_t)draw_below(bits, (uint64_t)(check_ns > 0 ? check_ns : detector->interval_ns));
}

#endif
