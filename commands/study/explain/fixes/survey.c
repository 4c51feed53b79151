/* See survey.h. Each move (moves.h) is tried on one seed, and on all seeds if it changes the goal there. The best ones
 * are then tried in pairs, and the fix that `crashq run` would offer joins them. Unlike a fix, a row may weaken a
 * guarantee or finish less work; it is then marked. */
#include "commands/study/explain/fixes/survey.h"

#include <math.h>

#include "analysis/result/json.h"
#include "analysis/text/measure_traits.h"
#include "commands/study/explain/fixes/fix_search.h"
#include "commands/study/explain/fixes/symptoms.h"
#include "sim/scenario/profiles/evidence.h"

enum { PAIRED_MAX = 4 };
#define EFFECT_LEAST 0.1 /* of the current value, or of the gap between a share and 100 % */

struct row {
    GPtrArray *plan;
    double value;        /* the mean of the goal */
    guint better, worse; /* seeds */
    guint runs, passes;
    bool does_less;
    GArray *side_effects; /* in the telling seed */
};

struct survey {
    const struct experiment *present;
    struct trials trials;
    struct survey_goal goal;
    guint expectation; /* whose value is the goal; G_MAXUINT: the goal is a measure */
    struct row current;
    GArray *rows; /* struct row, of the plans that matter */
};

static void row_clear(void *data)
{
    struct row *row = data;
    g_ptr_array_unref(row->plan);
    g_clear_pointer(&row->side_effects, g_array_unref);
}

/* ---- the goal ---- */

/* A short name such as max-outage covers several measures, so the expectation gives the value. */
static double goal_value(const struct survey *survey, const struct symptoms *of)
{
    if (survey->expectation == G_MAXUINT)
        return result_value(of->run, survey->goal.path);
    return g_array_index(of->judged, struct expectation_result, survey->expectation).value;
}

static void goal_choose(struct survey *survey)
{
    const GArray *judged = survey->present->expectations;
    guint chosen = 0;
    for (guint i = judged->len; i-- > 0;)
        chosen = g_array_index(judged, struct expectation_result, i).verdict == OUTCOME_FAILED ? i : chosen;
    const struct expectation_result *one = &g_array_index(judged, struct expectation_result, chosen);
    bool wants_more =
        one->expectation->condition == CONDITION_AT_LEAST || one->expectation->condition == CONDITION_MORE;
    survey->goal = (struct survey_goal){one->measure != NULL ? one->measure : one->expectation->path, wants_more};
    survey->expectation = one->expectation->list == EXPECT_HARM ? G_MAXUINT : chosen;
}

static double gain_of(const struct survey *survey, double before, double after)
{
    return survey->goal.maximize ? after - before : before - after;
}

static bool differs(const struct survey *survey, double before, double after)
{
    bool is_share = survey->goal.maximize && measure_unit_at(survey->goal.path) == MEASURE_SHARE;
    return fabs(after - before) > EFFECT_LEAST * fabs(is_share ? 1 - before : before);
}

/* ---- trials ---- */

static void row_count(const struct survey *survey, struct row *row, const struct experiment *changed,
                      const struct run_result *run, const struct run_result *old)
{
    struct symptoms before = symptoms_of(survey->present->scenario, old), after = symptoms_of(changed->scenario, run);
    double gain = gain_of(survey, goal_value(survey, &before), goal_value(survey, &after));
    row->value += (goal_value(survey, &after) - row->value) / ++row->runs;
    row->better += gain > 0;
    row->worse += gain < 0;
    row->does_less |= run_does_less(&before, &after);
    row->passes += run_failed_expectation(changed, run) == NULL && run_decides_expectations(changed->scenario, run) &&
                   !properties_any(run_violated(changed, run)) && !(result_value(run, "jobs.overload") > 0);
    if (old == experiment_telling_run(survey->present))
        row->side_effects = side_effects_of(old, run);
    symptoms_clear(&before);
    symptoms_clear(&after);
}

struct counting {
    const struct survey *survey;
    const GArray *list;
    struct row *rows; /* each has the same number of trials */
    guint each;
};

static bool counting_add(void *context, guint index, struct experiment *changed, const struct run_result *run)
{
    const struct counting *all = context;
    struct row *row = &all->rows[index / all->each];
    if (run != NULL && run->failure == NULL &&
        plan_is_real(row->plan, all->survey->present->scenario, changed->scenario))
        row_count(all->survey, row, changed, run, g_array_index(all->list, struct trial_spec, index).like);
    return true;
}

/* A row for each plan, from the seeds of these runs. */
static GArray *rows_measure(struct survey *survey, const GPtrArray *plans, const GPtrArray *runs)
{
    GArray *rows = g_array_new(FALSE, FALSE, sizeof(struct row));
    g_array_set_clear_func(rows, row_clear);
    g_autoptr(GArray) list = g_array_new(FALSE, FALSE, sizeof(struct trial_spec));
    g_autoptr(GPtrArray) sets = g_ptr_array_new_with_free_func((GDestroyNotify)g_strfreev);
    for (guint i = 0; i < plans->len; i++) {
        g_array_append_vals(rows, &(struct row){.plan = g_ptr_array_ref(plans->pdata[i])}, 1);
        g_ptr_array_add(sets, plan_sets(plans->pdata[i], false));
        for (guint run = 0; run < runs->len; run++)
            g_array_append_vals(
                list, &(struct trial_spec){.like = runs->pdata[run], .sets = sets->pdata[i], .required = true}, 1);
    }
    trials_judge(&survey->trials, list, counting_add, &(struct counting){survey, list, (void *)rows->data, runs->len});
    return rows;
}

static struct row *row_at(const GArray *rows, guint index)
{
    return &g_array_index(rows, struct row, index);
}

/* ---- choosing the rows ---- */

/* An effect must have the same sign in nearly all seeds in which it shows. */
static bool row_matters(const struct survey *survey, const struct row *row)
{
    guint with = MAX(row->better, row->worse), against = MIN(row->better, row->worse);
    return row->runs == survey->current.runs && differs(survey, survey->current.value, row->value) &&
           with > 4 * against;
}

static bool row_beats(const struct survey *survey, const struct row *row, const struct row *other)
{
    return row->passes > other->passes ||
           (gain_of(survey, other->value, row->value) > 0 && differs(survey, other->value, row->value));
}

static bool plan_contains(const GPtrArray *plan, const GPtrArray *part)
{
    guint found = 0;
    for (guint i = 0; i < part->len; i++)
        for (guint at = 0; at < plan->len; at++)
            found += change_at(plan, at)->direction == change_at(part, i)->direction &&
                     g_str_equal(change_at(plan, at)->path, change_at(part, i)->path);
    return found >= part->len;
}

/* A larger step, or a further change, gets a row only if it does clearly better. */
static void rows_add(struct survey *survey, const GPtrArray *plans)
{
    g_autoptr(GArray) rows = rows_measure(survey, plans, survey->present->results);
    for (guint i = 0; i < rows->len; i++) {
        struct row *row = row_at(rows, i);
        bool adds = row_matters(survey, row);
        for (guint at = 0; adds && at < survey->rows->len; at++)
            adds = !plan_contains(row->plan, row_at(survey->rows, at)->plan) ||
                   row_beats(survey, row, row_at(survey->rows, at));
        if (!adds)
            continue;
        g_array_append_val(survey->rows, *row);
        *row = (struct row){.plan = g_ptr_array_ref(row->plan)};
    }
}

static bool plan_weakens(const GPtrArray *plan)
{
    bool weakens = false;
    for (guint i = 0; i < plan->len; i++)
        weakens |= change_weakens(change_at(plan, i));
    return weakens;
}

/* Among rows that pass as often, a trade-off comes last. */
static gint best_first(gconstpointer a, gconstpointer b, gpointer survey)
{
    const struct row *one = a, *other = b;
    double gain = gain_of(survey, one->value, other->value);
    int trade = (plan_weakens(one->plan) || one->does_less) - (plan_weakens(other->plan) || other->does_less);
    if (one->passes != other->passes)
        return (int)other->passes - (int)one->passes;
    return trade != 0 && one->passes > 0 ? trade : (gain > 0) - (gain < 0);
}

/* A weaker guarantee prevents no loss. At best, the loss then no longer counts, as with `acks: 0`. */
static bool hides_loss(const struct survey *survey, const struct symptoms *before, const struct row *row)
{
    const char *measure = survey->expectation == G_MAXUINT
                              ? survey->goal.path
                              : g_array_index(before->judged, struct expectation_result, survey->expectation).measure;
    return measure_has(measure, TRAIT_LOSS) && plan_weakens(row->plan) && row->value < goal_value(survey, before);
}

static void pairs_add(struct survey *survey)
{
    g_autoptr(GPtrArray) best = g_ptr_array_new();
    g_autoptr(GPtrArray) pairs = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_array_sort_with_data(survey->rows, best_first, survey);
    for (guint i = 0; i < survey->rows->len && best->len < PAIRED_MAX; i++) {
        const struct row *row = row_at(survey->rows, i);
        bool is_new = row->better > row->worse && !plan_weakens(row->plan) && !row->does_less;
        for (guint at = 0; is_new && at < best->len; at++)
            is_new = !plan_contains(row->plan, best->pdata[at]);
        for (guint at = 0; is_new && at < best->len; at++) {
            GPtrArray *pair = plan_join(best->pdata[at], row->plan);
            if (pair != NULL)
                g_ptr_array_add(pairs, pair);
        }
        if (is_new)
            g_ptr_array_add(best, row->plan);
    }
    rows_add(survey, pairs);
}

/* Returns the number of keys that were tried. */
static guint singles_add(struct survey *survey, const GPtrArray *moves)
{
    const struct run_result *telling = experiment_telling_run(survey->present);
    g_autoptr(GArray) screened =
        rows_measure(survey, moves, &(GPtrArray){(gpointer[]){(gpointer)(guintptr)telling}, 1});
    g_autoptr(GPtrArray) plans = g_ptr_array_new();
    g_autoptr(GHashTable) tried = g_hash_table_new(g_str_hash, g_str_equal);
    struct symptoms before = symptoms_of(survey->present->scenario, telling);
    for (guint i = 0; i < screened->len; i++) {
        const struct row *row = row_at(screened, i);
        if (row->runs > 0)
            g_hash_table_add(tried, change_at(row->plan, 0)->path);
        if (row->runs > 0 && differs(survey, goal_value(survey, &before), row->value) &&
            !hides_loss(survey, &before, row))
            g_ptr_array_add(plans, row->plan);
    }
    symptoms_clear(&before);
    rows_add(survey, plans);
    return g_hash_table_size(tried);
}

/* ---- result.json ---- */

static void row_json(struct json *json, const struct row *row)
{
    json_open(json, NULL, '{');
    plan_json(json, row->plan);
    json_number(json, "value", row->value);
    json_unsigned(json, "passes", row->passes);
    json_bool(json, "weakens", plan_weakens(row->plan));
    json_bool(json, "does_less", row->does_less);
    side_effects_json(json, row->side_effects);
    json_close(json, '}');
}

static char *survey_json(const struct survey *survey, guint tried, const struct fix *fix, int status)
{
    const struct scenario *scenario = survey->present->scenario;
    g_autofree char *evidence = evidence_text(scenario);
    struct json json = json_result(RESULT_TUNING, scenario->name);
    json_string(&json, "variant", scenario_variant(scenario));
    json_unsigned(&json, "seed", ((const struct run_result *)survey->present->results->pdata[0])->seed);
    json_unsigned(&json, "runs", survey->current.runs);
    json_string(&json, "verdict", status_verdict(status));
    json_string(&json, "evidence", evidence);
    fix_json(&json, fix);
    json_open(&json, "survey", '{');
    json_string(&json, "measure", survey->goal.path);
    json_string(&json, "goal", survey->goal.maximize ? "maximize" : "minimize");
    if (survey->expectation != G_MAXUINT)
        json_string(&json, "expectation", scenario->expectations[survey->expectation].text);
    json_unsigned(&json, "expectations", scenario->expectation_count);
    json_number(&json, "value", survey->current.value);
    json_unsigned(&json, "passes", survey->current.passes);
    json_unsigned(&json, "settings", tried);
    json_unsigned(&json, "runs_used", survey->current.runs + survey->trials.runs);
    json_open(&json, "rows", '[');
    for (guint i = 0; i < survey->rows->len; i++)
        row_json(&json, row_at(survey->rows, i));
    json_close(&json, ']');
    json_close(&json, '}');
    return json_finish(&json);
}

/* Like a search among candidates, it passes if some settings meet the expectations. */
static int survey_status(const struct survey *survey)
{
    for (guint i = 0; i < survey->rows->len; i++)
        if (row_at(survey->rows, i)->passes == survey->current.runs)
            return EXIT_HELD;
    return experiment_status(survey->present);
}

char *survey_run(const struct scenario *scenario, const struct request *request, struct survey_goal goal,
                 int *ret_status)
{
    struct experiment *present = experiment_run(scenario, request_seed(request, scenario), request->seeds.runs,
                                                request->jobs, request->output.quiet);
    *ret_status = EXIT_INTERRUPTED;
    if (present == NULL)
        return NULL;
    g_autoptr(GPtrArray) moves = moves_of(scenario);
    g_autoptr(GArray) rows = g_array_new(FALSE, FALSE, sizeof(struct row));
    g_array_set_clear_func(rows, row_clear);
    struct survey survey = {present,
                            {scenario, scenario->source, .runner = runner_new(request->jobs, request->output.quiet)},
                            goal,
                            G_MAXUINT,
                            .rows = rows};
    if (goal.path == NULL)
        goal_choose(&survey);
    trials_budget(&survey.trials, present);
    for (guint i = 0; i < present->results->len; i++)
        row_count(&survey, &survey.current, present, present->results->pdata[i], present->results->pdata[i]);
    g_array_unref(survey.current.side_effects);
    struct fix *fix = fix_find(&survey.trials, present, NULL);
    guint tried = singles_add(&survey, moves);
    pairs_add(&survey);
    if (fix_plan(fix) != NULL)
        rows_add(&survey, &(GPtrArray){(gpointer[]){fix_plan(fix)}, 1});
    g_array_sort_with_data(rows, best_first, &survey);
    *ret_status = cli_interrupted() ? EXIT_INTERRUPTED : survey_status(&survey);
    char *json = cli_interrupted() ? NULL : survey_json(&survey, tried, fix, *ret_status);
    fix_free(fix);
    trials_clear(&survey.trials);
    experiment_free(present);
    return json;
}
