/* Cross-checks the failure detectors: it computes a second time, with independent code, when a detector must suspect a
 * silent peer. An account is the list of heartbeat samples for this computation (detector_deadlines.h). */
#include "sim/run/detectors/detector_deadlines.h"

#include "models/base/check.h"
#include "models/base/intmath.h"
#include "models/base/units.h"

#define PERIOD_MIN 64  /* heartbeats between two comparisons, once there have been as many */
#define TAIL_ONE_IN 20 /* LEARNED: the longest 5 % of the gaps */

__extension__ typedef __int128 int128;
__extension__ typedef unsigned __int128 uint128;

static uint32_t window_of(const struct detector_config *config)
{
    return config->kind == DETECTOR_MONITOR ? 0 : config->window;
}

uint64_t account_bytes(const struct detector_config *config)
{
    return detector_counts_bytes(config) ? 0 : sizeof(struct account) + window_of(config) * sizeof(int64_t);
}

int64_t account_send_ns(const struct detector_config *config)
{
    return detector_counts_bytes(config) ? config->timeout_ns / 2 : config->interval_ns;
}

int64_t account_check_ns(const struct detector_config *config)
{
    if (detector_counts_bytes(config))
        return config->timeout_ns;
    return config->kind == DETECTOR_MONITOR ? config->poll_ns : 0;
}

/* ---- samples ---- */

static void sample_add(struct account *account, const struct detector_config *config, int64_t sample_ns)
{
    account->ring_ns[account->samples++ % config->window] = sample_ns;
}

void account_open(struct account *account, const struct detector_config *config, int64_t now_ns)
{
    *account = (struct account){.heard_ns = ns_later(now_ns, DETECTOR_FIRST_NS)};
    if (config->kind != DETECTOR_PHI)
        return;
    sample_add(account, config, config->interval_ns - config->interval_ns / 4);
    sample_add(account, config, config->interval_ns + config->interval_ns / 4);
}

void account_add(struct account *account, const struct detector_config *config, uint64_t sequence, int64_t now_ns,
                 int64_t deadline_ns)
{
    if (sequence <= account->sequence)
        return;
    int64_t gap_ns = now_ns - account->heard_ns;
    bool first = account->sequence == 0, next = !first && sequence == account->sequence + 1;
    if (config->kind == DETECTOR_FRESHNESS) {
        sample_add(account, config, now_ns - (int64_t)sequence * config->interval_ns);
    } else if (config->kind == DETECTOR_PHI && (next || (!first && !config->only_suspects))) {
        sample_add(account, config, gap_ns);
    } else if (config->kind == DETECTOR_LEARNED && next && gap_ns - config->interval_ns < config->margin_ns[1]) {
        sample_add(account, config, gap_ns);
        account->mistakes += now_ns >= deadline_ns;
        account->relaxations += deadline_ns - account->heard_ns - config->interval_ns > config->margin_ns[0];
    }
    account->heartbeats++;
    account->due = next ? account->due : 0;
    account->sequence = sequence;
    account->heard_ns = now_ns;
}

/* ---- statistics of the window ---- */

static int64_t mean_ns(const int64_t *samples_ns, uint32_t count)
{
    int128 sum = 0;
    CHECK(count > 0);
    for (uint32_t i = 0; i < count; i++)
        sum += samples_ns[i];
    return (int64_t)(sum / count);
}

static int64_t deviation_ns(const int64_t *samples_ns, uint32_t count, int64_t center_ns)
{
    uint128 squares = 0;
    uint64_t root = 0;
    CHECK(count > 0);
    for (uint32_t i = 0; i < count; i++)
        squares += (uint128)((int128)(samples_ns[i] - center_ns) * (samples_ns[i] - center_ns));
    uint128 variance = squares / count;
    for (uint64_t bit = UINT64_C(1) << 62; bit != 0; bit >>= 1)
        root |= (uint128)(root | bit) * (root | bit) <= variance ? bit : 0;
    return (int64_t)root;
}

/* The sample that has this many before it, in descending order. Each round tries a sample between two bounds. */
static int64_t longest_but_ns(const int64_t *samples_ns, uint32_t count, uint32_t rank)
{
    int64_t low_ns = INT64_MIN, high_ns = INT64_MAX;
    CHECK(rank < count);
    for (uint32_t at = 0;; at = (at + count / 2 + 1) % count) {
        while (samples_ns[at] <= low_ns || samples_ns[at] >= high_ns)
            at = (at + 1) % count;
        uint32_t longer = 0, equal = 0;
        for (uint32_t i = 0; i < count; i++) {
            longer += samples_ns[i] > samples_ns[at];
            equal += samples_ns[i] == samples_ns[at];
        }
        if (rank >= longer && rank < longer + equal)
            return samples_ns[at];
        *(rank < longer ? &low_ns : &high_ns) = samples_ns[at];
    }
}

/* ---- the kinds: the silence that each one permits after the latest heartbeat ---- */

static int64_t phi_silence_ns(const struct account *account, const struct detector_config *config, uint32_t count)
{
    uint64_t one_in = 1;
    for (uint32_t i = 0; i < config->threshold; i++)
        one_in *= 10;
    int64_t usual_ns = mean_ns(account->ring_ns, count), spread_ns = deviation_ns(account->ring_ns, count, usual_ns);
    int64_t late_ns = intmath_mul_q56(spread_ns > config->min_deviation_ns ? spread_ns : config->min_deviation_ns,
                                      intmath_normal_quantile_q56(UINT64_MAX - UINT64_MAX / one_in));
    return ns_later(ns_later(usual_ns, late_ns), config->acceptable_pause_ns);
}

static int64_t freshness_silence_ns(const struct account *account, const struct detector_config *config, uint32_t count)
{
    if (count == 0)
        return ns_later(config->interval_ns, config->alpha_ns);
    int64_t sent_ns = (int64_t)(account->sequence + 1) * config->interval_ns;
    return ns_later(sent_ns + mean_ns(account->ring_ns, count), config->alpha_ns) - account->heard_ns;
}

/* The logarithm of the factor moves in quarters: up with each mistake, and down in each `mistake-every`. */
static int64_t learned_silence_ns(const struct account *account, const struct detector_config *config, uint32_t count)
{
    const int64_t *margins_ns = config->margin_ns;
    int64_t spread_ns = count < TAIL_ONE_IN && count < config->window ? config->interval_ns : margins_ns[0];
    int64_t late_ns =
        count == 0 ? 0 : longest_but_ns(account->ring_ns, count, count / TAIL_ONE_IN) - config->interval_ns;
    uint64_t one_in = (uint64_t)(config->mistake_every_ns / config->interval_ns);
    int128 ln_factor_q56 = (int128)account->mistakes * (INTMATH_ONE_Q56 / 4);
    ln_factor_q56 -= (int128)account->relaxations *
                     intmath_mul_div(INTMATH_ONE_Q56 / 4, config->interval_ns, config->mistake_every_ns);
    if (one_in > TAIL_ONE_IN)
        ln_factor_q56 += intmath_ln_q56((uint64_t)intmath_ln_q56(one_in / 2)) -
                         intmath_ln_q56((uint64_t)intmath_ln_q56(TAIL_ONE_IN / 2));
    int64_t margin_ns = intmath_exp_q56((int64_t)ln_factor_q56, late_ns > spread_ns ? late_ns : spread_ns);
    margin_ns = margin_ns < margins_ns[0] ? margins_ns[0] : margin_ns;
    return ns_later(config->interval_ns, margin_ns < margins_ns[1] ? margin_ns : margins_ns[1]);
}

static int64_t silence_ns(const struct account *account, const struct detector_config *config)
{
    uint32_t count = account->samples < config->window ? (uint32_t)account->samples : config->window;
    switch ((enum detector_kind)config->kind) {
    case DETECTOR_PHI:
        return phi_silence_ns(account, config, count);
    case DETECTOR_FRESHNESS:
        return freshness_silence_ns(account, config, count);
    case DETECTOR_MONITOR:
        return config->interval_ns + config->interval_ns / 2;
    case DETECTOR_LEARNED:
        return learned_silence_ns(account, config, count);
    case DETECTOR_HEARTBEAT:
    case DETECTOR_KINDS:
        break;
    }
    check_failed(__FILE__, __LINE__, "a detector that counts heartbeats");
}

int64_t account_deadline_ns(struct account *account, const struct detector_config *config)
{
    uint64_t period = window_of(config) > PERIOD_MIN ? window_of(config) : PERIOD_MIN;
    account->due = account->heartbeats + 1 + (account->heartbeats < period ? account->heartbeats : period);
    int64_t permitted_ns = silence_ns(account, config);
    return ns_later(account->heard_ns, permitted_ns > 0 ? permitted_ns : 0);
}
