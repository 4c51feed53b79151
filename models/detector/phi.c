/* The phi accrual detector (Hayashibara and others 2004), as in Akka and Cassandra. The gaps between heartbeats are
 * taken for normally distributed. Phi is -log10 of the probability that the next heartbeat comes later than now; the
 * peer is suspected when phi exceeds a threshold. Phi rises with time, so this happens at a known moment: the quantile
 * of the distribution for 10^-threshold.
 *
 * Before the first gaps are known, the window holds two that have the expected mean and a quarter of it as deviation
 * (as in Akka). */
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "models/detector/kinds.h"

/* A detector that keeps the connection sees the end of an outage, in which heartbeats are missing. That gap would make
 * it slow for a whole window. */
static void phi_learn(struct arrivals *arrivals, const struct detector_config *config, uint64_t sequence,
                      int64_t now_ns)
{
    if (sequence == 0) {
        window_add(arrivals, config->window, config->interval_ns - config->interval_ns / 4);
        window_add(arrivals, config->window, config->interval_ns + config->interval_ns / 4);
    } else if (arrivals->sequence != 0 && (!config->only_suspects || sequence == arrivals->sequence + 1)) {
        window_add(arrivals, config->window, now_ns - arrivals->heard_ns);
    }
}

/* So many standard deviations after the mean, phi reaches the threshold. */
static int64_t phi_quantile_q56(uint32_t threshold)
{
    uint64_t tail = UINT64_MAX;
    for (uint32_t i = 0; i < threshold; i++)
        tail /= 10;
    return intmath_normal_quantile_q56(~tail);
}

static int64_t phi_margin_ns(const struct detector_config *config, int64_t deviation_ns)
{
    int64_t least_ns = config->min_deviation_ns;
    deviation_ns = deviation_ns > least_ns ? deviation_ns : least_ns;
    return ns_later(config->acceptable_pause_ns, intmath_mul_q56(deviation_ns, phi_quantile_q56(config->threshold)));
}

static int64_t phi_suspects_ns(const struct detector_config *config, const struct arrivals *arrivals)
{
    int64_t expected_ns = ns_later(arrivals->heard_ns, window_mean_ns(arrivals));
    return ns_later(expected_ns, phi_margin_ns(config, window_deviation_ns(arrivals)));
}

/* The mean gap is shorter than the interval by up to one delay, and the next gap longer by up to another. */
static int64_t phi_tolerance_ns(const struct detector_config *config)
{
    return phi_margin_ns(config, 0) / 2;
}

static int64_t phi_slowest_ns(const struct detector_config *config)
{
    int64_t first_ns = ns_later(DETECTOR_FIRST_NS, 2 * config->interval_ns);
    return ns_later(first_ns, phi_margin_ns(config, config->interval_ns));
}

const struct detector_row detector_phi = {
    .send_ns = detector_interval_ns,
    .check_ns = detector_at_deadline,
    .tolerance_ns = phi_tolerance_ns,
    .slowest_ns = phi_slowest_ns,
    .suspects_ns = phi_suspects_ns,
    .learn = phi_learn,
};
