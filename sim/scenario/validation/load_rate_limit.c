/* Refuses a scenario whose faults or clients repeat so fast that a run would not end. The cause is nearly always a
 * wrong unit, such as 1ns for 1s. A fast repetition is allowed for a short time. */
#include "models/base/units.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/yaml/value.h"

enum {
    FAULT_INTERVAL_MIN_NS = 10000,
    CLIENT_INTERVAL_MIN_NS = 100,
    FAST_REPETITIONS_MAX = 10000000,
    QUANTILES = 256,
};

/* The mean without the tail, which a run hardly draws. A median above all limits is exact enough. */
static double usual_ns(const struct variate *time)
{
    double median_ns = (double)variate_at(time, UINT64_MAX / 2), sum_ns = 0;
    for (uint64_t i = 0; median_ns < FAULT_INTERVAL_MIN_NS && i < QUANTILES; i++)
        sum_ns += (double)variate_at(time, (2 * i + 1) * (UINT64_MAX / 2 / QUANTILES));
    return median_ns < FAULT_INTERVAL_MIN_NS ? sum_ns / QUANTILES : median_ns;
}

static void pace_check(struct loading *loading, const struct tree_node *entry, const char *what, double interval_ns,
                       int64_t least_ns, int64_t period_ns)
{
    if (interval_ns >= (double)least_ns || (double)period_ns <= interval_ns * FAST_REPETITIONS_MAX)
        return;
    g_autofree char *least = duration_text(least_ns);
    problem_add(&loading->problems, entry->at,
                "this would %s more than 10 million times, and more often than every %s: choose a longer interval",
                what, least);
}

/* The parts of a random fault are equally fast, or they share its rate. */
static void faults_check(struct loading *loading, const struct tree_node *list)
{
    const struct scenario *scenario = loading->scenario;
    double per_ns = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (!fault->recurring)
            continue;
        double own = 1 / MAX(usual_ns(&fault->at) + (fault->renews ? usual_ns(&fault->length) : 0), 1e-9);
        per_ns = fault->renews ? own : per_ns + own;
        if (i + 1 < scenario->fault_count && fault[1].entry == fault->entry)
            continue;
        pace_check(loading, list->items->pdata[fault->entry], "occur", 1 / per_ns, FAULT_INTERVAL_MIN_NS,
                   fault->until_ns - fault->from_ns);
        per_ns = 0;
    }
}

/* A node that is down refuses a connection after one round trip. */
static void backoff_check(struct loading *loading, const struct tree_node *group, int64_t backoff_ns)
{
    const struct scenario *scenario = loading->scenario;
    bool crashes = false;
    for (uint32_t i = 0; backoff_ns < CLIENT_INTERVAL_MIN_NS && i < scenario->fault_count; i++)
        crashes |= (fault_effects(&scenario->faults[i]) & FAULT_CRASHES) != 0;
    if (crashes)
        pace_check(loading, group, "reconnect ('retry.backoff')", (double)backoff_ns + 2 * usual_ns(&scenario->latency),
                   CLIENT_INTERVAL_MIN_NS, scenario->duration_ns);
}

void load_rate_limit(struct loading *loading, const struct tree_node *root)
{
    const struct scenario *scenario = loading->scenario;
    if (problems_any(&loading->problems))
        return;
    faults_check(loading, tree_get(root, "faults"));
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        const struct tree_node *group = producer->stage != 0 ? tree_entry(root, "consumers", producer->stage - 1)
                                                             : tree_entry(root, "producers", i);
        bool timed = producer->stage == 0 && producer->arrivals <= ARRIVALS_PERIODIC;
        if (timed && (producer->messages == 0 || producer->messages > FAST_REPETITIONS_MAX))
            pace_check(loading, group, "publish", usual_ns(&producer->interval), CLIENT_INTERVAL_MIN_NS,
                       scenario->duration_ns);
        backoff_check(loading, group, producer->backoff_max_ns);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        backoff_check(loading, tree_entry(root, "consumers", i), scenario->consumers[i].backoff_max_ns);
}
