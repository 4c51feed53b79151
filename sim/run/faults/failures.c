/* failures: each target fails and is repaired independently of the others, as machines do over months. By default, both
 * times are exponential. Each target becomes a fault of its own. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys.h"

/* clang-format off */
static const struct key failures_keys[] = {
    {IN_FAULT, "failures", KEY_MAP, .inner = IN_FAILURES,
     .line = "random failures and repairs: nodes or clients fail independently"},
    {IN_FAILURES, "of", KEY_OWN, .fallback = "all", .line = "its targets (S); each fails on its own",
     .range = "2*-|<node>|leader of <queue>"},
    {IN_FAILURES, "mtbf", KEY_DISTRIBUTION, FAULT_FIELD(at), .fallback = "30d",
     .line = "mean time from a repair to the next failure, or its distribution", .range = "<300..5000>ms"},
    {IN_FAILURES, "mttr", KEY_DISTRIBUTION, FAULT_FIELD(length), .fallback = "1h",
     .line = "mean time to repair, or its distribution", .range = "<10..1000>ms"},
    {IN_FAILURES, "kind", KEY_WORD, FAULT_FIELD(how), .words = "kill|power-off|stop|pause", .fallback = "kill",
     .line = "how they fail: kill, power-off, stop or pause"},
    {.name = NULL},
};
/* clang-format on */

static const struct fault_kind *const failures_kinds[] = {&fault_kill, &fault_power_off, &fault_stop, &fault_pause};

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
        *selector =
            (struct scenario_selector){.kind = SELECT_NODES, .nodes = (UINT64_C(1) << scenario->node_count) - 1};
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

static bool failures_part(const struct scenario *scenario, const struct scenario_fault *random, uint32_t part,
                          struct scenario_fault *ret)
{
    *ret = *random;
    ret->kind = failures_kinds[random->how];
    ret->at = failures_time(&random->at);
    ret->length = failures_time(&random->length);
    ret->ends = ret->renews = true;
    return selector_member(scenario, &ret->target, part);
}

const struct fault_kind fault_failures = {
    .keys = failures_keys,
    .part = failures_part,
};
