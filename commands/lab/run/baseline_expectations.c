/* Finds the expectations of a gate's baseline that the current version has loosened or removed. An expectation counts
 * as kept if a current expectation covers the same measure, and accepts no value that the old one rejects. */
#include <math.h>

#include "analysis/measures/expect_harm.h"
#include "analysis/text/measure_traits.h"
#include "commands/lab/run/baseline.h"
#include "sim/scenario/variants/fault_sets.h"

struct accepted { /* the values that meet a condition, with both ends */
    double low, high;
};

/* No measure is negative, and no share is above 100 %. */
static struct accepted accepted_values(const struct scenario_expectation *expectation)
{
    double limit = expectation->low, top = measure_unit_at(expectation->path) == MEASURE_SHARE ? 1 : INFINITY;
    switch ((enum scenario_condition)expectation->condition) {
    case CONDITION_LESS:
        return (struct accepted){0, nextafter(limit, 0)};
    case CONDITION_AT_MOST:
        return (struct accepted){0, limit};
    case CONDITION_MORE:
        return (struct accepted){nextafter(limit, INFINITY), top};
    case CONDITION_AT_LEAST:
        return (struct accepted){limit, top};
    case CONDITION_BETWEEN:
        return (struct accepted){limit, expectation->high};
    case CONDITION_NEAR:
        return (struct accepted){fmax(0, limit - expectation->high), limit + expectation->high};
    default:
        return (struct accepted){limit, limit};
    }
}

static bool accepts_all(const struct scenario_expectation *expectation)
{
    return expectation->condition == CONDITION_AT_LEAST && expectation->low == 0;
}

/* A number of messages cannot be compared with a percentage, unless one of them permits none or all. */
static bool permits_more(double current, double old, bool same_unit)
{
    return current > old || (!same_unit && current > 0 && isfinite(old));
}

static bool accepts_more(const struct scenario_expectation *current, const struct scenario_expectation *old)
{
    if (old->list == EXPECT_HARM) {
        bool more = false;
        for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
            more |= permits_more(harm_permitted(current, kind), harm_permitted(old, kind),
                                 harm_limit_is_percentage(current, kind) == harm_limit_is_percentage(old, kind));
        return more;
    }
    struct accepted now = accepted_values(current), before = accepted_values(old);
    bool same_unit = current->percentages == old->percentages;
    return permits_more(before.low, now.low, same_unit) || permits_more(now.high, before.high, same_unit);
}

/* The deadline of an `on-time` expectation; otherwise 0. */
static int64_t deadline_ns(const struct scenario *scenario, const char *path)
{
    for (uint32_t i = 0; i < scenario->queue_count + scenario->producer_count; i++) {
        const struct scenario_queue *queue = i < scenario->queue_count ? &scenario->queues[i] : NULL;
        const struct scenario_producer *producer =
            queue == NULL ? &scenario->producers[i - scenario->queue_count] : NULL;
        g_autofree char *owner =
            queue != NULL ? measures_subject("queues", queue->name) : measures_subject("producers", producer->name);
        g_autofree char *own = g_strconcat(owner, "." ON_TIME_PATH, NULL);
        if (g_str_equal(path, own))
            return queue != NULL ? queue->on_time_ns : producer->on_time_ns;
    }
    return g_str_equal(path, ON_TIME_PATH) ? scenario->on_time_ns : 0;
}

/* The first expectation about the same measure; NULL: there is none. */
static const struct scenario_expectation *counterpart(const struct scenario *scenario,
                                                      const struct scenario_expectation *wanted)
{
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const struct scenario_expectation *one = &scenario->expectations[i];
        if (g_str_equal(one->path, wanted->path) && one->over == wanted->over && one->list == wanted->list)
            return one;
    }
    return NULL;
}

/* A short name covers more than its measure, and `every-run` forbids pooling the runs. */
static bool is_kept(struct scenario *const *versions, const struct scenario_expectation *old)
{
    bool kept = false;
    for (uint32_t i = 0; i < versions[CURRENT]->expectation_count; i++) {
        const struct scenario_expectation *one = &versions[CURRENT]->expectations[i];
        kept |= g_str_equal(one->path, old->path) && one->over == old->over && one->list == old->list &&
                (one->plain || !old->plain) && (old->bare || !one->bare) && !accepts_more(one, old);
    }
    return kept && deadline_ns(versions[CURRENT], old->path) <= deadline_ns(versions[BASELINE], old->path);
}

/* A more specific expectation takes precedence over a short name (expect_value.c), so adding one can weaken the
 * test. */
static bool is_exception(const struct scenario_expectation *added, const struct scenario_expectation *old)
{
    const trait_set kinds = TRAIT_LOSS | TRAIT_DROPPED | TRAIT_DUPLICATES | TRAIT_OUTAGE | TRAIT_AVAILABILITY;
    if (!old->plain || accepts_all(old) || added->plain || added->list != EXPECT_VALUE)
        return false;
    if (accepts_all(added))
        return true;
    return old->list != EXPECT_HARM && (measure_traits(added->path) & measure_traits(old->path) & kinds) != 0 &&
           measure_unit_at(added->path) == measure_unit_at(old->path) && accepts_more(added, old);
}

/* NULL: it is as strict as before. */
static char *weakening_words(struct scenario *const *versions, const struct scenario_expectation *old)
{
    const struct scenario_expectation *now = counterpart(versions[CURRENT], old);
    if (!accepts_all(old) && !is_kept(versions, old))
        return now != NULL ? g_strdup_printf("'%s' is now '%s'", old->text, now->text)
                           : g_strdup_printf("'%s' was removed", old->text);
    for (uint32_t i = 0; i < versions[CURRENT]->expectation_count; i++) {
        const struct scenario_expectation *added = &versions[CURRENT]->expectations[i];
        if (counterpart(versions[BASELINE], added) == NULL && is_exception(added, old))
            return g_strdup_printf("'%s' has the new exception '%s'", old->text, added->text);
    }
    return NULL;
}

static bool is_listed(const struct gate *gate, const char *text)
{
    for (guint i = 0; gate->findings != NULL && i < gate->findings->len; i++)
        if (g_str_equal(g_array_index(gate->findings, struct gate_finding, i).text, text))
            return true;
    return false;
}

/* A higher threshold makes every limit on outages and availability easier to meet. */
static void thresholds_compare(struct gate *gate, const struct scenario *old, const struct scenario *current)
{
    bool uses_thresholds = false;
    for (uint32_t i = 0; i < old->expectation_count; i++)
        uses_thresholds |=
            old->expectations[i].list == EXPECT_HARM || measure_has(old->expectations[i].path, TRAIT_USES_THRESHOLDS);
    if (uses_thresholds && old->sets_deadline && current->sets_deadline && current->deadline_ns > old->deadline_ns)
        finding_add(gate, "expectation", OUTCOME_FAILED, "measures.deadline",
                    g_strdup("'measures.deadline' is longer"));
    if (uses_thresholds && old->min_outage_ns > 0 && current->min_outage_ns > old->min_outage_ns)
        finding_add(gate, "expectation", OUTCOME_FAILED, "measures.min-outage",
                    g_strdup("'measures.min-outage' is longer"));
}

static void set_compare(struct gate *gate, const char *set)
{
    struct scenario *versions[VERSIONS];
    bool is_calm = g_str_equal(set, FAULT_SET_NONE);
    for (enum version_id version = 0; version < VERSIONS; version++)
        versions[version] = gate_scenario(gate, version, tree_text(set, (struct place){0}));
    bool loaded = versions[BASELINE] != NULL && versions[CURRENT] != NULL;
    for (uint32_t i = 0; loaded && i < versions[BASELINE]->expectation_count; i++) {
        const struct scenario_expectation *old = &versions[BASELINE]->expectations[i];
        g_autofree char *text = weakening_words(versions, old);
        if (text != NULL && !is_listed(gate, text))
            finding_add(gate, "expectation", OUTCOME_FAILED, old->text,
                        g_strconcat(text, is_calm ? NULL : " with ", set, NULL));
    }
    if (loaded && is_calm)
        thresholds_compare(gate, versions[BASELINE], versions[CURRENT]);
    for (enum version_id version = 0; version < VERSIONS; version++)
        g_clear_pointer(&versions[version], scenario_free);
}

void expectations_compare(struct gate *gate)
{
    const struct tree_node *sets = tree_get(gate->trees[BASELINE], "fault-sets");
    set_compare(gate, FAULT_SET_NONE);
    for (guint i = 0; i < tree_count(sets); i++)
        if (!g_str_equal(tree_name_at(sets, i), FAULT_SET_NONE))
            set_compare(gate, tree_name_at(sets, i));
}
