/* Computes how much clock drift the failure detectors of a scenario tolerate, and how much a drift prolongs a recovery.
 * The correctness checks allow for both. The shape is the fixed configuration that is derived from the scenario. */
#include "sim/world/shape/shape_clocks.h"

#include "models/contract/node_clock.h"
#include "sim/world/shape/client_setup.h"

#define TOLERANCE_PPM_MAX 10000 /* the timers of elections have much more room than 1 % */

struct rates {
    int64_t slowest_ppm, fastest_ppm;
    bool misleading; /* a detector can notice one of them */
};

static struct rates rates_of(const struct world_shape *shape)
{
    struct rates rates = {.slowest_ppm = CLOCK_RIGHT_PPM, .fastest_ppm = CLOCK_RIGHT_PPM};
    for (uint32_t i = 0; i < shape->scenario->fault_count; i++) {
        const struct scenario_fault *fault = &shape->scenario->faults[i];
        if (fault->kind->clock != FAULT_CLOCK_DRIFTS)
            continue;
        rates.slowest_ppm = fault->factor_ppm < rates.slowest_ppm ? fault->factor_ppm : rates.slowest_ppm;
        rates.fastest_ppm = fault->factor_ppm > rates.fastest_ppm ? fault->factor_ppm : rates.fastest_ppm;
        rates.misleading |= !shape_clock_fault_is_unnoticed(shape, fault);
    }
    return rates;
}

/* The time in which a detector forgets all heartbeats from which it has learned. */
static int64_t memory_ns(const struct detector_config *detector)
{
    bool learns = !detector_counts_bytes(detector) && detector->kind != DETECTOR_MONITOR;
    return learns ? intmath_mul_div(detector->interval_ns, detector->window, 1) : 0;
}

/* Two clocks can drift in opposite directions. Their difference over `span_ns` may use half of the spare time. */
static int64_t tolerance_within(int64_t most_ppm, int64_t spare_ns, int64_t span_ns)
{
    int64_t ppm = spare_ns > 0 ? intmath_mul_div(spare_ns, CLOCK_RIGHT_PPM / 4, span_ns) : 0;
    return ppm < most_ppm ? ppm : most_ppm;
}

static int64_t detector_bears(int64_t most_ppm, const struct detector_config *detector, int64_t delay_ns)
{
    if (!detector_watches(detector))
        return most_ppm;
    return tolerance_within(most_ppm, detector_tolerance_ns(detector) - delay_ns,
                            ns_later(detector_slowest_ns(detector), memory_ns(detector)));
}

int64_t shape_drift_tolerance_ppm(const struct world_shape *shape, int64_t delay_ns)
{
    const struct scenario *scenario = shape->scenario;
    int64_t ppm = detector_bears(TOLERANCE_PPM_MAX, clients_fastest_detector(shape), delay_ns);
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++)
        ppm = detector_bears(ppm, scenario_detector(scenario, i), delay_ns);
    if (shape->silence_ns == 0)
        return ppm;
    int64_t spare_ns = (shape->silence_ns - detector_silence_ns(&scenario->detector)) / 2;
    return tolerance_within(ppm, spare_ns > delay_ns ? spare_ns - delay_ns : 0, shape->silence_ns);
}

bool shape_clock_fault_is_unnoticed(const struct world_shape *shape, const struct scenario_fault *fault)
{
    return fault->kind->clock == FAULT_CLOCK_DRIFTS ? shape_tolerates_drift(shape, fault->factor_ppm - CLOCK_RIGHT_PPM)
                                                    : fault->kind->clock == FAULT_CLOCK_JUMPS;
}

int64_t shape_fastest_count_ns(const struct world_shape *shape, int64_t true_ns)
{
    return intmath_mul_div(true_ns, rates_of(shape).fastest_ppm, CLOCK_RIGHT_PPM);
}

/* After a drift, a detector errs until it has forgotten the wrong gaps. Phi has no upper bound of its own: its wait
 * grows with the gaps that it has measured. */
static int64_t detector_relearns_ns(const struct detector_config *detector, struct rates rates)
{
    if (!detector_watches(detector))
        return 0;
    int64_t wait_ns = detector->kind == DETECTOR_PHI ? detector_slowest_ns(detector) : 0;
    return ns_later(memory_ns(detector),
                    intmath_mul_div(wait_ns, rates.fastest_ppm - rates.slowest_ppm, rates.slowest_ppm));
}

/* A node whose drift is tolerated takes part in a recovery with its slow timers. Others count as failed until their
 * drift ends (sim/run/reviews.c). */
int64_t shape_drifted_recovery_ns(const struct world_shape *shape, int64_t usual_ns)
{
    const struct scenario *scenario = shape->scenario;
    struct rates rates = rates_of(shape);
    int64_t tolerated_ppm = CLOCK_RIGHT_PPM - shape->drift_tolerance_ppm;
    int64_t ns = intmath_mul_div(usual_ns, CLOCK_RIGHT_PPM,
                                 rates.slowest_ppm > tolerated_ppm ? rates.slowest_ppm : tolerated_ppm);
    if (!rates.misleading)
        return ns;
    int64_t longest_ns = detector_relearns_ns(clients_slowest_detector(shape), rates);
    for (uint32_t i = 0; i < scenario_detector_count(scenario) && shape->pair_count > 0; i++) {
        int64_t relearns_ns = detector_relearns_ns(scenario_detector(scenario, i), rates);
        longest_ns = relearns_ns > longest_ns ? relearns_ns : longest_ns;
    }
    return ns_later(ns, longest_ns);
}
