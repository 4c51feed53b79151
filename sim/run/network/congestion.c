/* Computes the congestion window of a TCP sender (congestion.h). The constants are those of Linux's
 * net/ipv4/tcp_cubic.c. */
#include "sim/run/network/congestion.h"

#include "models/base/check.h"
#include "models/base/units.h"

#define WINDOW_FIRST 10 /* RFC 6928 */
#define WINDOW_MAX 2896 /* the packets in 4 MiB, the largest send buffer */
#define THRESHOLD_MIN 2
#define BETA 717 /* of BETA_SCALE: the share of the window that remains after a loss */
#define BETA_SCALE 1024
#define CURVE_MAX_MS 100000          /* by then, the curve is beyond every window */
#define RATE_LIFE_NS (NS_PER_S / 32) /* so on a fast link, the window grows more slowly than the formulas say */
#define ACKS_PER_STEP_MIN 2
#define ACKS_PER_STEP_WITHOUT_PEAK 20 /* at most */
#define WINDOWS_PER_STEP_MAX 100

static uint32_t smaller(uint32_t one, uint32_t other)
{
    return one < other ? one : other;
}

static uint32_t larger(uint32_t one, uint32_t other)
{
    return one > other ? one : other;
}

void congestion_init(struct congestion *congestion)
{
    *congestion = (struct congestion){.window = WINDOW_FIRST, .threshold = WINDOW_MAX};
}

/* C t^3, with C = 0.4 packets per cubed second. */
static int64_t curve_packets(int64_t ms)
{
    ms = ms < CURVE_MAX_MS ? ms : CURVE_MAX_MS;
    return ms * ms * ms * 4 / INT64_C(10000000000);
}

static int64_t curve_reaches_ms(uint32_t packets)
{
    int64_t low_ms = 0, high_ms = CURVE_MAX_MS;
    while (low_ms < high_ms) {
        int64_t middle_ms = (low_ms + high_ms) / 2;
        if (curve_packets(middle_ms) < packets)
            low_ms = middle_ms + 1;
        else
            high_ms = middle_ms;
    }
    return low_ms;
}

static void epoch_begin(struct congestion *congestion, int64_t now_ns)
{
    uint32_t plateau = larger(congestion->peak, congestion->window);
    congestion->epoch = (struct cubic_epoch){.has_begun = true,
                                             .began_ns = now_ns,
                                             .plateau_ms = curve_reaches_ms(plateau - congestion->window),
                                             .plateau = plateau,
                                             .reno_window = congestion->window};
}

/* Chooses the rate that reaches the larger of the two targets within a round trip. */
static void epoch_set_rate(struct congestion *congestion, int64_t now_ns, int64_t round_trip_ns)
{
    struct cubic_epoch *epoch = &congestion->epoch;
    uint32_t window = congestion->window;
    uint32_t acks_per_reno_step = window * (BETA_SCALE + BETA) / (3 * (BETA_SCALE - BETA)); /* RFC 9438, 4.3 */
    // NOLINTNEXTLINE(clang-analyzer-core.DivideZero): a window has at least one packet
    epoch->reno_window += epoch->reno_acks / acks_per_reno_step;
    epoch->reno_acks %= acks_per_reno_step;
    int64_t age_ms = ns_later(now_ns - epoch->began_ns, round_trip_ns) / NS_PER_MS;
    int64_t target = epoch->plateau + curve_packets(age_ms - epoch->plateau_ms);
    if (target < epoch->reno_window)
        target = epoch->reno_window;
    uint32_t acks = target > window ? (uint32_t)(window / (target - window)) : WINDOWS_PER_STEP_MAX * window;
    if (congestion->peak == 0)
        acks = smaller(acks, ACKS_PER_STEP_WITHOUT_PEAK);
    epoch->acks_per_step = larger(acks, ACKS_PER_STEP_MIN);
    epoch->rated_window = window;
    epoch->rated_ns = now_ns;
}

static void congestion_avoid(struct congestion *congestion, uint32_t acked, int64_t now_ns, int64_t round_trip_ns)
{
    struct cubic_epoch *epoch = &congestion->epoch;
    if (!epoch->has_begun)
        epoch_begin(congestion, now_ns);
    epoch->reno_acks += acked;
    if (epoch->rated_window != congestion->window || now_ns - epoch->rated_ns > RATE_LIFE_NS)
        epoch_set_rate(congestion, now_ns, round_trip_ns);
    /* The acknowledgements that were counted at a slower rate earn at most one step. */
    congestion->acks = smaller(congestion->acks, epoch->acks_per_step) + acked;
    // NOLINTNEXTLINE(clang-analyzer-core.DivideZero): a new epoch has rated no window, so the rate is set
    congestion->window = smaller(congestion->window + congestion->acks / epoch->acks_per_step, WINDOW_MAX);
    congestion->acks %= epoch->acks_per_step;
}

void congestion_grow(struct congestion *congestion, uint32_t acked, uint32_t used, int64_t now_ns,
                     int64_t round_trip_ns)
{
    CHECK(congestion->window > 0);
    if (congestion->window < congestion->threshold && congestion->window < 2 * used) {
        uint32_t step = smaller(acked, congestion->threshold - congestion->window);
        congestion->window += step;
        if (acked > step)
            congestion_avoid(congestion, acked - step, now_ns, round_trip_ns);
    } else if (congestion->window <= used) {
        congestion_avoid(congestion, acked, now_ns, round_trip_ns);
    }
}

void congestion_note_loss(struct congestion *congestion)
{
    uint32_t window = congestion->window;
    bool shrinks = window < congestion->peak; /* "fast convergence" then aims lower (RFC 9438, 4.7) */
    *congestion = (struct congestion){.window = window,
                                      .threshold = larger(window * BETA / BETA_SCALE, THRESHOLD_MIN),
                                      .prior_window = window,
                                      .prior_threshold = congestion->threshold,
                                      .peak = shrinks ? window * (BETA_SCALE + BETA) / (2 * BETA_SCALE) : window};
}

void congestion_reduce(struct congestion *congestion, uint32_t acked, uint32_t in_flight, bool is_clean)
{
    CHECK(congestion->prior_window > 0);
    uint64_t delivered = congestion->recovery_delivered += acked;
    uint32_t sent = congestion->recovery_sent, allowed;
    if (in_flight > congestion->threshold) {
        uint64_t earned = (delivered * congestion->threshold + congestion->prior_window - 1) / congestion->prior_window;
        allowed = earned > sent ? (uint32_t)(earned - sent) : 0;
    } else {
        allowed = larger(delivered > sent ? (uint32_t)(delivered - sent) : 0, acked) + is_clean;
        allowed = smaller(allowed, congestion->threshold - in_flight);
    }
    congestion->window = in_flight + larger(allowed, sent == 0); /* the first retransmission never waits */
}

void congestion_end_recovery(struct congestion *congestion)
{
    congestion->window = congestion->threshold;
}

void congestion_time_out(struct congestion *congestion)
{
    congestion->window = 1;
    congestion->peak = congestion->acks = 0;
    congestion->epoch = (struct cubic_epoch){0};
}

void congestion_undo(struct congestion *congestion)
{
    congestion->window = larger(congestion->window, congestion->prior_window);
    congestion->threshold = larger(congestion->threshold, congestion->prior_threshold);
}
