/* An adaptive failure detector, which tunes its heartbeat timeout to a given rate of false alarms (mistakes). It
 * suspects the peer when a heartbeat is late by more than a margin, which is the product of two things that it learns:
 *
 * - The spread of the gaps between heartbeats: by how much the longest 5 % in the window exceed the interval. It
 *   follows a change of the network within one window.
 * - A factor, which stands for the tail that no window is long enough to show. It begins with the value for an
 *   exponential tail. Each false alarm raises its logarithm by STEP, and it falls by STEP in the time in which one
 *   mistake is allowed. So, while the margin is within its limits, and for any distribution,
 *
 *       mistakes = allowed mistakes + change of the logarithm / STEP.
 *
 * An alarm was false if the awaited heartbeat still arrives within the largest margin. If it is later, or missing, the
 * peer was away, and the gap teaches nothing. A closed connection delivers no late heartbeat, so this kind only
 * suspects. */
#include <string.h>

#include "models/base/check.h"
#include "models/base/intmath.h"
#include "models/base/units.h"
#include "models/detector/kinds.h"

#define STEP_Q56 (INTMATH_ONE_Q56 / 4)
#define TAIL_ONE_IN 20

/* Follows the samples of the window. */
struct lessons {
    int64_t ln_factor_q56;
    int64_t sorted_ns[]; /* the gaps of the window, the shortest first */
};

static uint64_t learned_own_bytes(const struct detector_config *config)
{
    return sizeof(struct lessons) + config->window * sizeof(int64_t);
}

static struct lessons *lessons_of(const struct arrivals *arrivals, const struct detector_config *config)
{
    return (struct lessons *)(uintptr_t)&arrivals->samples_ns[config->window];
}

/* ---- the gaps ---- */

/* The number of sorted gaps that are shorter than this one. */
static uint32_t gaps_below(const int64_t *sorted_ns, uint32_t count, int64_t gap_ns)
{
    uint32_t low = 0;
    for (uint32_t high = count; low < high;) {
        uint32_t middle = (low + high) / 2;
        if (sorted_ns[middle] < gap_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static void gaps_add(struct arrivals *arrivals, const struct detector_config *config, int64_t gap_ns)
{
    int64_t *sorted_ns = lessons_of(arrivals, config)->sorted_ns;
    uint32_t count = arrivals->count;
    if (count == config->window) {
        uint32_t oldest = gaps_below(sorted_ns, count--, arrivals->samples_ns[arrivals->oldest]);
        CHECK(oldest <= count);
        memmove(sorted_ns + oldest, sorted_ns + oldest + 1, (count - oldest) * sizeof *sorted_ns);
    }
    uint32_t place = gaps_below(sorted_ns, count, gap_ns);
    memmove(sorted_ns + place + 1, sorted_ns + place, (count - place) * sizeof *sorted_ns);
    sorted_ns[place] = gap_ns;
    window_add(arrivals, config->window, gap_ns);
}

/* At least the smallest margin, so that the factor has something to enlarge if late heartbeats are rare. Until the
 * window shows a tail, at least one interval. */
static int64_t spread_ns(const struct arrivals *arrivals, const struct detector_config *config)
{
    uint32_t count = arrivals->count;
    int64_t least_ns = count < TAIL_ONE_IN && count < config->window ? config->interval_ns : config->margin_ns[0];
    if (count == 0)
        return least_ns;
    int64_t late_ns = lessons_of(arrivals, config)->sorted_ns[count - 1 - count / TAIL_ONE_IN] - config->interval_ns;
    return late_ns > least_ns ? late_ns : least_ns;
}

/* ---- the margin ---- */

static int64_t margin_ns(const struct arrivals *arrivals, const struct detector_config *config)
{
    int64_t ns = intmath_exp_q56(lessons_of(arrivals, config)->ln_factor_q56, spread_ns(arrivals, config));
    return ns < config->margin_ns[0] ? config->margin_ns[0] : ns > config->margin_ns[1] ? config->margin_ns[1] : ns;
}

/* Half of the gaps exceed the interval. With an exponential tail, one gap in n does so by a multiple of ln(n / 2). */
static int64_t first_ln_factor_q56(const struct detector_config *config)
{
    uint64_t one_in = (uint64_t)(config->mistake_every_ns / config->interval_ns);
    if (one_in <= TAIL_ONE_IN)
        return 0;
    return intmath_ln_q56((uint64_t)intmath_ln_q56(one_in / 2)) -
           intmath_ln_q56((uint64_t)intmath_ln_q56(TAIL_ONE_IN / 2));
}

static void learned_learn(struct arrivals *arrivals, const struct detector_config *config, uint64_t sequence,
                          int64_t now_ns)
{
    struct lessons *lessons = lessons_of(arrivals, config);
    int64_t gap_ns = now_ns - arrivals->heard_ns, late_ns = gap_ns - config->interval_ns;
    CHECK(config->mistake_every_ns >= config->interval_ns);
    if (sequence == 0)
        lessons->ln_factor_q56 = first_ln_factor_q56(config);
    if (arrivals->sequence == 0 || sequence != arrivals->sequence + 1 || late_ns >= config->margin_ns[1])
        return;
    int64_t allowed_ns = margin_ns(arrivals, config);
    if (late_ns >= allowed_ns)
        lessons->ln_factor_q56 += STEP_Q56;
    if (allowed_ns > config->margin_ns[0]) /* a calm time must not save up mistakes for later */
        lessons->ln_factor_q56 -= intmath_mul_div(STEP_Q56, config->interval_ns, config->mistake_every_ns);
    gaps_add(arrivals, config, gap_ns);
}

static int64_t learned_suspects_ns(const struct detector_config *config, const struct arrivals *arrivals)
{
    return ns_later(ns_later(arrivals->heard_ns, config->interval_ns), margin_ns(arrivals, config));
}

static int64_t learned_tolerance_ns(const struct detector_config *config)
{
    return config->margin_ns[0];
}

static int64_t learned_slowest_ns(const struct detector_config *config)
{
    return ns_later(ns_later(DETECTOR_FIRST_NS, config->interval_ns), config->margin_ns[1]);
}

const struct detector_row detector_learned = {
    .send_ns = detector_interval_ns,
    .check_ns = detector_at_deadline,
    .tolerance_ns = learned_tolerance_ns,
    .slowest_ns = learned_slowest_ns,
    .suspects_ns = learned_suspects_ns,
    .learn = learned_learn,
    .own_bytes = learned_own_bytes,
};
