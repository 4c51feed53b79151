/* failures: each target fails and is repaired independently of the others, as machines do over months. By default, both
 * times are exponential. Each node, client or link becomes a fault of its own, unless they fail `together`. */
#include <string.h>

#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

/* clang-format off */
static const struct key failures_keys[] = {
    {IN_FAULT, "failures", KEY_MAP, .inner = IN_FAILURES,
     .line = "random failures and repairs: nodes, clients or links fail at their own rates"},
    {IN_FAILURES, "of", KEY_OWN, .fallback = "all",
     .line = "its targets (S), or links (S <-> S) for 'cut'; each fails on its own",
     .range = "2*-|<node>|leader of <queue>"},
    {IN_FAILURES, "mtbf", KEY_DISTRIBUTION, FAULT_FIELD(at), .fallback = "30d",
     .line = "mean time from a repair to the next failure, or its distribution", .range = "<300..5000>ms"},
    {IN_FAILURES, "mttr", KEY_DISTRIBUTION, FAULT_FIELD(length), .fallback = "1h",
     .line = "mean time to repair, or its distribution", .range = "<10..1000>ms"},
    {IN_FAILURES, "kind", KEY_WORD, FAULT_FIELD(how), .words = "kill|power-off|stop|pause|isolate|cut",
     .fallback = "kill", .line = "how they fail: kill, power-off, stop, pause, isolate or cut",
     .range = "kill|power-off|stop|pause"},
    {IN_FAILURES, "wipe", KEY_SHARE, FAULT_FIELD(wipe_ppm),
     .line = "kill, power-off: share of the failures that destroy the disk (0%)",
     .not_drawn = "repeated wipes leave no guarantee to test"},
    {IN_FAILURES, "together", KEY_BOOL, FAULT_FIELD(together),
     .line = "true: all targets fail and return at once, as a rack or a zone does (false)",
     .not_drawn = "other faults hit several nodes at once"},
    {.name = NULL},
};
/* clang-format on */

static const struct fault_kind *const failures_kinds[] = {
    &fault_kill, &fault_power_off, &fault_stop, &fault_pause, &fault_isolate, &fault_cut,
};

/* A plain duration is the mean of an exponential distribution. */
static struct variate failures_time(const struct variate *given)
{
    struct variate time = *given;
    if (time.kind == VARIATE_CONSTANT)
        time.kind = VARIATE_EXPONENTIAL;
    return time;
}

/* Selects member number `index` of a selector. False: there are fewer. A role, such as the leader of a queue, is one
 * member. */
static bool selector_member(const struct scenario *scenario, struct scenario_selector *selector, uint32_t index)
{
    if (selector->kind == SELECT_ALL_NODES)
        *selector = (struct scenario_selector){.kind = SELECT_NODES, .nodes = nodes_below(scenario->node_count)};
    if (selector->kind == SELECT_NODES) {
        for (; index > 0; index--)
            selector->nodes &= selector->nodes - 1;
        selector->nodes &= ~selector->nodes + 1;
        return selector->nodes != 0;
    }
    if (selector->kind < SELECT_PRODUCER || selector->member != 0)
        return index == 0;
    selector->member = index + 1;
    return index < (selector->kind == SELECT_PRODUCER ? scenario->producers[selector->client].count
                                                      : scenario->consumers[selector->client].count);
}

static bool selector_names(const struct scenario_selector *selector, uint64_t node)
{
    return selector->kind == SELECT_ALL_NODES || (selector->kind == SELECT_NODES && (selector->nodes & node) != 0);
}

/* Whether a pair of members of the two ends is no link, or one that an earlier pair was. */
static bool link_repeats(const struct scenario_fault *all, const struct scenario_fault *link)
{
    uint64_t from = link->target.nodes, to = link->other.nodes;
    if (link->target.kind != SELECT_NODES || link->other.kind != SELECT_NODES)
        return false;
    return from == to ||
           (from > to && !all->one_way && selector_names(&all->target, to) && selector_names(&all->other, from));
}

/* Narrows the ends of `link` to link number `index` of those that `all` selects. False: there are fewer. */
static bool link_member(const struct scenario *scenario, const struct scenario_fault *all, uint32_t index,
                        struct scenario_fault *link)
{
    for (uint32_t from = 0;; from++) {
        link->target = all->target;
        if (!selector_member(scenario, &link->target, from))
            return false;
        for (uint32_t to = 0;; to++) {
            link->other = all->other;
            if (!selector_member(scenario, &link->other, to))
                break;
            if (!link_repeats(all, link) && index-- == 0)
                return true;
        }
    }
}

static bool failures_part(const struct scenario *scenario, const struct scenario_fault *random, uint32_t part,
                          struct scenario_fault *ret)
{
    *ret = *random;
    ret->kind = failures_kinds[random->how];
    ret->at = failures_time(&random->at);
    ret->length = failures_time(&random->length);
    ret->ends = ret->renews = true;
    ret->wipe = random->wipe_ppm > 0;
    if (random->together)
        return part == 0;
    if (ret->kind->scope == FAULT_OF_LINK)
        return link_member(scenario, random, part, ret);
    return selector_member(scenario, &ret->target, part);
}

/* The time identifies the occurrence, so the history of a run suffices to repeat the draw. */
bool fault_wipes(const struct scenario_fault *fault, uint64_t seed, int64_t begin_ns)
{
    if (!fault->wipe || fault->wipe_ppm == 0)
        return fault->wipe;
    uint64_t identity = digest_u64(digest_bytes(fault->name, strlen(fault->name), 0).low, ASK_WIPE);
    return draw_below(draw_keyed(seed, DRAW_FAULT, identity, (uint64_t)begin_ns), 1000000) < fault->wipe_ppm;
}

const struct fault_kind fault_failures = {
    .keys = failures_keys,
    .checked = STANDS_PARTS,
    .part = failures_part,
};
