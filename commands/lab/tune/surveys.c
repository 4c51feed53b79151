/* See surveys.h. */
#include "commands/lab/tune/surveys.h"

#include "analysis/report/report.h"
#include "analysis/result/comparison/matrix.h"
#include "analysis/result/json.h"
#include "analysis/text/measure_traits.h"
#include "commands/lab/tune/choice.h"
#include "sim/scenario/load.h"
#include "sim/scenario/variants/fault_sets.h"

/* The row that the table of failures shows, in the cell where it is worst. */
static struct survey_goal overview_goal(const GPtrArray *cells, enum matrix_measure id)
{
    struct survey_goal goal = {0};
    double worst = 0;
    for (guint i = 0; i < cells->len; i++) {
        struct scorecard card = experiment_scorecard(cells->pdata[i]);
        scorecard_until_success(&card);
        enum score_id row = matrix_score_row(&card, id);
        double score = card.scores[row].value.centre * (score_rows[row].more_is_better ? -1 : 1);
        if (goal.path != NULL && !(score > worst))
            continue;
        goal = (struct survey_goal){score_path(&card, 1, row), score_rows[row].more_is_better};
        worst = score;
    }
    return goal;
}

static struct experiment *worst_cell(const struct scenario *scenario, const GPtrArray *cells, struct survey_goal goal)
{
    // NOLINTNEXTLINE(clang-analyzer-core.NullDereference): a scenario with points has cells
    const struct candidate current = {.variant = scenario, .cells = (struct experiment **)cells->pdata};
    const struct experiment *nearest = goal.path == NULL && cells->len > 1 ? candidate_worst_cell(&current) : NULL;
    struct experiment *worst = cells->pdata[0];
    for (guint i = 1; i < cells->len; i++) {
        struct experiment *cell = cells->pdata[i];
        bool is_worse = goal.path != NULL ? estimate_interval(cell, goal.path).count > 0 &&
                                                (estimate_interval(worst, goal.path).count == 0 ||
                                                 goal_score(cell, goal) >= goal_score(worst, goal))
                                          : experiment_status(worst) != EXIT_VIOLATED &&
                                                (experiment_status(cell) == EXIT_VIOLATED || cell == nearest);
        worst = is_worse ? cell : worst;
    }
    return worst;
}

/* The opening of the summary of `crashq run`, which says what went wrong and why. */
static void cause_json(struct json *json, const struct scenario *scenario, const struct request *request)
{
    enum { SENTENCES = 2 };
    struct experiment *present = experiment_run(scenario, request_seed(request, scenario), request->seeds.runs,
                                                request->jobs, request->output.quiet);
    if (present == NULL)
        return;
    experiments_begin_trials(&(GPtrArray){(gpointer[]){present}, 1}, scenario, request);
    experiment_prove(present);
    g_autofree char *text = report_json(present, experiment_telling_run(present), FALSE);
    struct report *report = report_of_json(text, (struct page_wishes){0});
    json_open(json, "cause", '[');
    for (guint i = 0, told = 0; i < report->blocks->len && told < SENTENCES; i++) {
        const struct page_block *block = report->blocks->pdata[i];
        if (block->kind != BLOCK_ANSWER || block->label != NULL || block->detail)
            continue;
        json_string(json, NULL, block->text);
        told++;
    }
    json_close(json, ']');
    report_free(report);
    experiment_free(present);
}

/* `cells` can be NULL without --faults. */
static char *survey_one(const struct scenario *scenario, const GPtrArray *cells, const struct request *request,
                        struct survey_goal goal, bool explains, int *ret_status)
{
    const char *set = scenario->point_count > 0 ? point_fault_set(worst_cell(scenario, cells, goal)->scenario) : NULL;
    g_autofree char *selection = set != NULL ? g_strconcat("faults=", set, NULL) : NULL;
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *selected = set != NULL ? scenario_load_changed(scenario, selection, &problems) : NULL;
    g_assert(set == NULL || selected != NULL); /* it has just run as a point */
    const struct scenario *surveyed = selected != NULL ? selected : scenario;
    char *text = survey_run(surveyed, request, goal, ret_status);
    if (text != NULL) {
        struct json json = json_reopen(text);
        if (set != NULL)
            json_string(&json, "worst_fault_set", set);
        if (explains && cli_explains())
            cause_json(&json, surveyed, request);
        text = json_finish(&json);
    }
    g_clear_pointer(&selected, scenario_free);
    return text;
}

static char *overview_run(const struct scenario *scenario, const GPtrArray *cells, const struct request *request,
                          int *ret_status)
{
    static const enum matrix_measure further[] = {MATRIX_LOST, MATRIX_SLOWEST};
    char *first = survey_one(scenario, cells, request, overview_goal(cells, MATRIX_AVAILABILITY), true, ret_status);
    if (first == NULL)
        return NULL;
    struct json json = json_reopen(first);
    json_open(&json, "further_surveys", '[');
    for (size_t i = 0; i < G_N_ELEMENTS(further) && !cli_interrupted(); i++) {
        g_autofree char *problem = NULL;
        g_autofree char *text =
            survey_one(scenario, cells, request, overview_goal(cells, further[i]), false, &(int){0});
        g_autoptr(json_object) result = text != NULL ? stored_json_parse(text, &problem) : NULL;
        if (result != NULL)
            json_copy(&json, NULL, result);
    }
    json_close(&json, ']');
    return json_finish(&json);
}

/* A cost, such as the number of fsyncs, has no cause in a run's summary. */
static bool goal_is_impact(struct survey_goal goal)
{
    return goal.path == NULL || !measure_has(goal.path, TRAIT_PRICE);
}

char *surveys_run(const struct scenario *scenario, const struct request *request, struct survey_goal goal,
                  int *ret_status)
{
    g_autoptr(GPtrArray) rows = g_ptr_array_new();
    bool is_overview = goal.path == NULL && scenario->expectation_count == 0;
    for (uint32_t i = 0; i < scenario->point_count; i++) {
        g_ptr_array_add(rows, scenario->points[i]);
        is_overview |= goal.path == NULL && scenario->points[i]->expectation_count == 0;
    }
    if (rows->len == 0 && is_overview)
        g_ptr_array_add(rows, (gpointer)(guintptr)scenario);
    g_autoptr(GPtrArray) cells = rows->len == 0
                                     ? NULL
                                     : experiments_run(rows, request_seed(request, scenario), request->seeds.runs,
                                                       request->jobs, request->output.quiet);
    g_autofree char *text = NULL;
    if (!cli_interrupted())
        text = is_overview ? overview_run(scenario, cells, request, ret_status)
                           : survey_one(scenario, cells, request, goal, goal_is_impact(goal), ret_status);
    if (!cli_interrupted())
        return g_steal_pointer(&text);
    *ret_status = EXIT_INTERRUPTED;
    return NULL;
}
