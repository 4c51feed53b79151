/* Writes the result.json of a parameter sweep (--vary). Each combination of values is a point, with its own verdict and
 * measures. An experiment holds all runs of one point. */
#include "analysis/result/json.h"
#include "commands/lab/run/internal.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/yaml/path_patterns.h"

static const struct expectation_result *first_failure(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *result =
            &g_array_index(experiment->expectations, struct expectation_result, i);
        if (result->verdict == OUTCOME_FAILED)
            return result;
    }
    return NULL;
}

guint64 point_telling_seed(const struct experiment *experiment)
{
    const struct expectation_result *failure = first_failure(experiment);
    bool has_own_seed = failure != NULL && failure->expectation->over == EXPECT_EVERY_RUN;
    return has_own_seed ? failure->seed : experiment_telling_run(experiment)->seed;
}

/* Why a point did not hold. */
static char *reason_text(const struct experiment *experiment, const char *vacuous)
{
    const struct run_result *telling = experiment_telling_run(experiment);
    const struct expectation_result *failure = first_failure(experiment);
    if (failure != NULL)
        return g_strdup_printf("FAILED %s, got %s", failure->expectation->text, failure->actual);
    if (properties_any(run_violated(experiment, telling)))
        return g_strdup_printf("VIOLATED promised property %s", run_broken_property(experiment, telling));
    return g_strdup_printf("VACUOUS %s", vacuous);
}

/* The list of faults that a point has as one of its values. NULL: it has none. */
static const char *varied_faults(const struct scenario *point)
{
    for (uint32_t i = 0; i < point->varied_count; i++)
        if (g_str_equal(point->varied[i].path, "faults") && *point->varied[i].value == '[')
            return point->varied[i].value;
    return NULL;
}

/* The name of the first fault, or its action if the list does not name it. */
static const char *faults_title(const struct scenario *point)
{
    if (point->fault_count == 0)
        return "none";
    const struct scenario_fault *first = &point->faults[0];
    return strstr(varied_faults(point), first->name) != NULL ? first->name : first->kind->keys[0].name;
}

/* A list of faults is too long for a sentence or an axis. Lists with the same title are numbered. */
static void labels_json(struct json *json, const struct sweep *sweep, const struct scenario *point)
{
    if (varied_faults(point) == NULL)
        return;
    g_autoptr(GPtrArray) namesakes = g_ptr_array_new();
    for (guint i = 0; i < sweep->experiments->len; i++) {
        const struct scenario *other = ((const struct experiment *)sweep->experiments->pdata[i])->scenario;
        const char *list = varied_faults(other);
        if (list != NULL && g_str_equal(faults_title(other), faults_title(point)) &&
            !g_ptr_array_find_with_equal_func(namesakes, list, g_str_equal, NULL))
            g_ptr_array_add(namesakes, (gpointer)list);
    }
    guint position = 0;
    g_ptr_array_find_with_equal_func(namesakes, varied_faults(point), g_str_equal, &position);
    g_autofree char *label = g_strdup_printf(namesakes->len > 1 ? "%s (%u)" : "%s", faults_title(point), position + 1);
    json_open(json, "labels", '{');
    json_string(json, "faults", label);
    json_close(json, '}');
}

static void json_point(struct json *json, const struct sweep *sweep, guint index)
{
    const struct experiment *experiment = sweep->experiments->pdata[index];
    const struct scenario *point = experiment->scenario;
    g_autoptr(GArray) judged = experiment_judgements(experiment);
    const char *vacuous = judgements_untested(judged);
    int status = judgements_rank(judged)->status;
    json_open(json, NULL, '{');
    json_string(json, "variant", scenario_variant(point));
    json_open(json, "values", '{');
    for (uint32_t i = 0; i < point->varied_count; i++)
        json_string(json, point->varied[i].path, point->varied[i].value); /* runs.csv has the numbers */
    json_close(json, '}');
    labels_json(json, sweep, point);
    json_string(json, "verdict", status_verdict(status));
    json_string(json, "vacuous", vacuous);
    if (point->resets)
        json_bool(json, "resets_keys", true);
    guint64 seed = status != EXIT_HELD ? point_telling_seed(experiment) : 0;
    g_autofree char *reason = status != EXIT_HELD ? reason_text(experiment, vacuous) : NULL;
    g_autofree char *failure =
        status == EXIT_VIOLATED ? g_strdup_printf("%s (seed %" G_GUINT64_FORMAT ")", reason, seed) : NULL;
    json_string(json, "failure", failure);
    if (status != EXIT_HELD)
        json_unsigned(json, "seed", seed);
    experiment_scorecard_json(json, experiment);
    if (sweep->deciding != NULL)
        deciding_json(json, sweep->deciding, index);
    failures_json(json, experiment);
    harm_json(json, experiment);
    idle_json(json, experiment);
    experiment_injected_json(json, experiment);
    engine_json(json, experiment->shape, true);
    caveats_json(json, experiment);
    json_open(json, "measures", '{');
    for (char **path = sweep->paths; *path != NULL; path++) {
        struct interval interval = estimate_interval(experiment, *path);
        estimate_json(json, *path, &interval);
    }
    bool varies_detector = point->varied_count == 1 && path_list_matches(point->varied[0].path, DETECTOR_KEYS);
    if (varies_detector && !g_strv_contains((const char *const *)sweep->paths, "detector.mistakes")) {
        struct interval interval = estimate_interval(experiment, "detector.mistakes");
        estimate_json(json, "detector.mistakes", &interval);
    }
    json_close(json, '}');
    json_close(json, '}');
}

static bool varies_faults(const struct scenario *point)
{
    bool varies = false;
    for (uint32_t i = 0; i < point->varied_count; i++)
        varies |= path_list_matches(point->varied[i].path, "faults.**");
    return varies;
}

static void choice_json(struct json *json, const struct sweep *sweep)
{
    g_autoptr(GArray) candidates = candidates_of_table(sweep->base, sweep->variants, sweep->experiments);
    for (guint i = 0; i < candidates->len; i++)
        candidate_judge(&g_array_index(candidates, struct candidate, i), candidates);
    json_open(json, "choice", '{');
    candidates_json(json, candidates, candidates_cheapest(candidates));
    json_close(json, '}');
}

char *sweep_json(const struct sweep *sweep, int status)
{
    const struct experiment *first = sweep->experiments->pdata[0];
    struct json json = json_result(RESULT_SWEEP, sweep->base->name);
    json_unsigned(&json, "seed", sweep->seed);
    json_unsigned(&json, "runs", experiments_seeds(sweep->experiments));
    json_unsigned(&json, "asked", first->asked);
    json_string(&json, "verdict", status_verdict(status));
    json_number(&json, "confidence", REPORT_CONFIDENCE);
    json_unsigned(&json, "measures_expected", sweep->expected);
    precision_json(&json, sweep->experiments, sweep->request->seeds.precision);
    if (!varies_faults(first->scenario))
        shared_faults_json(&json, sweep->variants);
    shared_setup_json(&json, sweep->experiments);
    generated_json(&json, sweep->base);
    compared_files_json(&json, sweep->base, sweep->variants);
    if (sweep_is_matrix(sweep->base))
        matrix_json(&json, sweep);
    if (sweep_is_matrix(sweep->base) && candidates_listed(sweep->base->source) != NULL)
        choice_json(&json, sweep);
    json_open(&json, "points", '[');
    for (guint i = 0; i < sweep->experiments->len; i++)
        json_point(&json, sweep, i);
    json_close(&json, ']');
    return json_finish(&json);
}
