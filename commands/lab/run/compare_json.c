/* Writes the result.json of `crashq compare`: the measures of each configuration (variant), and their differences. An
 * experiment holds all runs of one variant. */
#include <math.h>

#include "analysis/result/json.h"
#include "commands/lab/run/internal.h"

/* Counts for which the report shows the probability of a value above 0. */
static const char *const rare_paths[] = {"messages.lost", "messages.missing", "messages.duplicated", "two_primaries"};

static const char *variant_name(const struct comparing *comparing, guint variant)
{
    return experiment_variant(comparing->experiments->pdata[variant]);
}

/* Whether the difference of a median has the same sign in all runs but is not significant. Its p-value, 2 / 2^runs, can
 * only become lower with more runs. */
static bool some_median_needs_runs(const struct comparison *comparison)
{
    for (size_t i = 0; i < comparison->measures * comparison->variants; i++) {
        const struct compared *cell = &comparison->cells[i];
        if (cell->difference.of_median && !cell->real && cell->p_value < ldexp(1.5, 1 - (int)cell->difference.count))
            return true;
    }
    return false;
}

/* The queues in which a count is above 0 in some run, if the scenario has several. */
static void json_queues(struct json *json, const struct experiment *experiment, const char *measure)
{
    const struct scenario *scenario = experiment->scenario;
    json_open(json, "queues", '[');
    for (uint32_t queue = 0; scenario->queue_count > 1 && queue < scenario->queue_count; queue++) {
        g_autofree char *path = queue_measure_path(scenario, queue, measure);
        if (estimate_interval(experiment, path).centre > 0)
            json_string(json, NULL, scenario->queues[queue].name);
    }
    json_close(json, ']');
}

static void json_rarities(struct json *json, const struct comparing *comparing, guint variant)
{
    const struct experiment *experiment = comparing->experiments->pdata[variant];
    g_autofree const struct measures **counting = g_new(const struct measures *, comparing->seeds + 1);
    size_t count = 0;
    for (guint run = 0; run < comparing->seeds; run++)
        if (run_counts(experiment->scenario, experiment->results->pdata[run]))
            counting[count++] = comparing->runs[variant][run];
    json_open(json, "runs_with", '{');
    for (size_t i = 0; i < G_N_ELEMENTS(rare_paths); i++) {
        struct rarity rarity = comparison_rarity(rare_paths[i], comparing->runs[variant], comparing->seeds);
        struct rarity counted = comparison_rarity(rare_paths[i], counting, count);
        json_open(json, rare_paths[i], '{');
        json_unsigned(json, "hits", rarity.hits);
        json_unsigned(json, "runs", rarity.runs);
        json_number(json, "low", counted.bounds.low);
        json_number(json, "high", counted.bounds.high);
        json_unsigned(json, "counted_hits", counted.hits);
        json_unsigned(json, "counted_runs", counted.runs);
        if (rarity.hits > 0)
            json_queues(json, experiment, rare_paths[i]);
        json_close(json, '}');
    }
    json_close(json, '}');
}

static void json_variants(struct json *json, const struct comparing *comparing)
{
    const struct comparison *comparison = comparing->comparison;
    g_autoptr(GPtrArray) scenarios = g_ptr_array_new();
    for (guint i = 0; i < comparing->experiments->len; i++)
        g_ptr_array_add(scenarios, (gpointer)((const struct experiment *)comparing->experiments->pdata[i])->scenario);
    shared_faults_json(json, scenarios);
    generated_json(json, comparing->base);
    compared_files_json(json, comparing->base, scenarios);
    shared_setup_json(json, comparing->experiments);
    json_open(json, "variants", '[');
    for (guint variant = 0; variant < comparison->variants; variant++) {
        const struct experiment *experiment = comparing->experiments->pdata[variant];
        g_autoptr(GArray) judged = experiment_judgements(experiment);
        json_open(json, NULL, '{');
        json_string(json, "name", variant_name(comparing, variant));
        json_string(json, "verdict", judgements_rank(judged)->verdict);
        json_string(json, "vacuous", judgements_untested(judged));
        deciding_json(json, comparing->deciding, variant);
        engine_json(json, experiment->shape, true);
        caveats_json(json, experiment);
        json_open(json, "measures", '{');
        for (size_t measure = 0; measure < comparison->measures; measure++)
            estimate_json(json, comparison->paths[measure], &comparison_cell(comparison, measure, variant)->value);
        json_close(json, '}');
        json_rarities(json, comparing, variant);
        json_failovers(json, comparing->runs[variant][0]);
        experiment_scorecard_json(json, experiment);
        harm_json(json, experiment);
        failures_json(json, experiment);
        fix_json(json, explanation_of(experiment)->fix);
        reruns_skipped_json(json, experiment->scenario);
        idle_json(json, experiment);
        experiment_injected_json(json, experiment);
        json_close(json, '}');
    }
    json_close(json, ']');
}

static void json_differences(struct json *json, const struct comparing *comparing)
{
    const struct comparison *comparison = comparing->comparison;
    json_open(json, "differences", '[');
    for (size_t measure = 0; measure < comparison->measures; measure++)
        for (guint variant = 1; variant < comparison->variants; variant++) {
            const struct compared *cell = comparison_cell(comparison, measure, variant);
            json_open(json, NULL, '{');
            json_string(json, "measure", comparison->paths[measure]);
            json_string(json, "variant", variant_name(comparing, variant));
            json_string(json, "to", variant_name(comparing, 0));
            estimate_json(json, "difference", &cell->difference);
            json_number(json, "p", cell->p_value);
            json_number(json, "p_holm", cell->p_corrected);
            json_bool(json, "real", cell->real);
            json_close(json, '}');
        }
    json_close(json, ']');
}

char *compare_json(const struct comparing *comparing, const struct request *request, int status)
{
    struct json json = json_result(RESULT_COMPARISON, comparing->base->name);
    json_unsigned(&json, "seed", comparing->seed);
    if (comparing->typical_seed != comparing->seed)
        json_unsigned(&json, "typical_seed", comparing->typical_seed);
    json_unsigned(&json, "runs", comparing->seeds);
    json_unsigned(&json, "asked", comparing->asked); /* larger than the number of runs if interrupted */
    json_string(&json, "verdict", status_verdict(status));
    json_number(&json, "confidence", REPORT_CONFIDENCE);
    json_unsigned(&json, "differences_tested", comparing->comparison->tests);
    if (some_median_needs_runs(comparing->comparison))
        json_unsigned(&json, "runs_for_medians", comparison_runs_enough(comparing->comparison));
    precision_json(&json, comparing->experiments, request->seeds.precision);
    json_variants(&json, comparing);
    json_differences(&json, comparing);
    return json_finish(&json);
}
