/* See design_costs.h. */
#include "commands/study/explain/causes/design_costs.h"

#include "analysis/result/json.h"
#include "analysis/text/score_rows.h"
#include "commands/study/explain/explain.h"
#include "sim/scenario/keys/settings.h"
#include "sim/scenario/yaml/value.h"

enum {
    VARIANTS_TRIED_MAX = 3, /* for each setting */
    CLAIM_SHORTENED = 4,
};
#define NOTICEABLE_S 1.0 /* a shorter latency is a bad result only if an expectation fails */
#define REMAINING 0.5    /* a setting is the cause if less than this share of the measure remains in the rerun */

enum { COST_LATENCY, COST_CLAIM };
static const struct {
    const char *key;
    enum score_id row;
} costs[DESIGN_COSTS] = {
    [COST_LATENCY] = {"latency", SCORE_END_TO_END_P99},
    [COST_CLAIM] = {"claim-timeout", SCORE_SLOWEST},
};

static bool needs_store(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    return consumer->store.shared && queue_writes_all(&scenario->queues[consumer->queue]);
}

/* The highest value of the setting in the stores that the design needs; 0: it needs none. */
static int64_t setting_ns(const struct scenario *scenario, guint cost)
{
    int64_t highest_ns = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_store *store = &scenario->consumers[i].store;
        if (needs_store(scenario, &scenario->consumers[i]))
            highest_ns = MAX(highest_ns, cost == COST_CLAIM ? store->claim_ns : variate_mean(&store->latency));
    }
    return highest_ns;
}

struct suspect {
    struct experiment *experiment; /* NULL: none */
    const struct run_result *run;
    double value;
};

/* The worst run, if it is bad enough for the setting to be a suspect. */
static struct suspect suspect_of(struct experiment *experiment, guint cost)
{
    int64_t own_ns = setting_ns(experiment->scenario, cost);
    struct suspect worst = {0};
    for (guint i = 0; own_ns > 0 && i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        double value = result_value(run, score_rows[costs[cost].row].path);
        if (run->failure == NULL && value > worst.value)
            worst = (struct suspect){experiment, run, value};
    }
    if (worst.experiment == NULL)
        return worst;
    bool is_bad = worst.value >= NOTICEABLE_S || experiment_status(experiment) == EXIT_VIOLATED;
    bool can_explain = cost != COST_CLAIM || worst.value >= REMAINING * in_seconds(own_ns);
    return is_bad && can_explain ? worst : (struct suspect){0};
}

/* The store's latency slows every job, so it shows best without faults. */
static bool is_better_suspect(struct suspect one, struct suspect other, guint cost)
{
    if (one.experiment == NULL || other.experiment == NULL)
        return one.experiment != NULL;
    bool calm = one.experiment->scenario->fault_count == 0, other_calm = other.experiment->scenario->fault_count == 0;
    return cost == COST_LATENCY && calm != other_calm ? calm : one.value > other.value;
}

static char **probing_sets(struct trials *trials, guint cost, int64_t tried_ns)
{
    const struct scenario *scenario = trials->scenario;
    g_autoptr(GArray) settings = settings_of(trials_tree(trials));
    g_autofree char *value = duration_text(tried_ns);
    GPtrArray *sets = g_ptr_array_new();
    for (guint i = 0; i < settings->len; i++) {
        const struct setting *one = &g_array_index(settings, struct setting, i);
        for (uint32_t at = 0; one->key == key_find(IN_DEDUPE, costs[cost].key) && at < scenario->consumer_count; at++)
            if (g_str_equal(one->entry, scenario->consumers[at].name) &&
                needs_store(scenario, &scenario->consumers[at]))
                g_ptr_array_add(sets, g_strconcat(one->path, "=", value, NULL));
    }
    g_ptr_array_add(sets, NULL);
    return (char **)g_ptr_array_free(sets, FALSE);
}

static void suspect_test(struct suspect suspect, guint cost)
{
    struct explanation *explanation = explanation_open(suspect.experiment);
    struct trials *trials = &explanation->trials;
    int64_t own_ns = setting_ns(trials->scenario, cost), tried_ns = cost == COST_CLAIM ? own_ns / CLAIM_SHORTENED : 0;
    g_auto(GStrv) sets = probing_sets(trials, cost, tried_ns);
    const struct run_result *rerun =
        trial_measure(trials, (struct trial_spec){.like = suspect.run, .sets = sets, .required = true});
    if (rerun == NULL)
        return;
    double without = result_value(rerun, score_rows[costs[cost].row].path);
    if (without < REMAINING * suspect.value)
        explanation->design_costs[cost] =
            (struct design_cost){true, suspect.run->seed, own_ns, tried_ns, suspect.value, without};
}

static struct suspect variant_suspect(const GPtrArray *experiments, const char *variant, guint cost)
{
    struct suspect best = {0};
    for (guint i = 0; i < experiments->len; i++) {
        if (!g_str_equal(experiment_variant(experiments->pdata[i]), variant))
            continue;
        struct suspect suspect = suspect_of(experiments->pdata[i], cost);
        if (is_better_suspect(suspect, best, cost))
            best = suspect;
    }
    return best;
}

void experiments_find_design_costs(const GPtrArray *experiments)
{
    for (guint cost = 0; cost < DESIGN_COSTS; cost++) {
        g_autoptr(GHashTable) seen = g_hash_table_new(g_str_hash, g_str_equal);
        for (guint i = 0, tried = 0; i < experiments->len && tried < VARIANTS_TRIED_MAX; i++) {
            const char *variant = experiment_variant(experiments->pdata[i]);
            if (!g_hash_table_add(seen, (char *)variant))
                continue;
            struct suspect suspect = variant_suspect(experiments, variant, cost);
            if (suspect.experiment == NULL)
                continue;
            suspect_test(suspect, cost);
            tried++;
        }
    }
}

void design_costs_json(struct json *json, const struct experiment *experiment)
{
    bool any = false;
    for (guint cost = 0; cost < DESIGN_COSTS; cost++) {
        const struct design_cost *found = &explanation_of(experiment)->design_costs[cost];
        if (!found->proven)
            continue;
        if (!any)
            json_open(json, "design_costs", '[');
        any = true;
        g_autofree char *key = g_strconcat("dedupe.", costs[cost].key, NULL);
        json_open(json, NULL, '{');
        json_string(json, "key", key);
        json_number(json, "setting", in_seconds(found->setting_ns));
        json_number(json, "tried", in_seconds(found->tried_ns));
        json_unsigned(json, "seed", found->seed);
        json_string(json, "measure", score_rows[costs[cost].row].path);
        json_number(json, "value", found->with);
        json_number(json, "without", found->without);
        json_close(json, '}');
    }
    if (any)
        json_close(json, ']');
}
