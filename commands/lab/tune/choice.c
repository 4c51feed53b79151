/* See choice.h. */
#include "commands/lab/tune/choice.h"

#include <math.h>

#include "analysis/result/json.h"
#include "commands/lab/tune/tune.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/variants/candidates.h"
#include "sim/scenario/variants/fault_sets.h"

enum { BOUND_SEEDS_MIN = 3 }; /* with fewer seeds, equal values too often give a zero-width interval */

struct choice {
    struct survey_goal goal;
    guint64 seed, runs_used;
    guint seeds;
    GArray *candidates;
    struct runner runner;
    const char *deadliest;     /* the fault set that has last failed a candidate; it runs first */
    struct candidate *running; /* of the current step */
    GArray *tasks;             /* ... whose parts are its cells */
};

/* ---- runs ---- */

static void task_locate(void *choice, struct task *task)
{
    *task = g_array_index(((struct choice *)choice)->tasks, struct task, task->number);
}

static void *task_perform(void *choice, const struct task *task)
{
    return experiment_run_compact(((struct choice *)choice)->running->cells[task->part], task->seed);
}

/* Runs are accepted in their order, so the first certain failure is the same with any number of threads. */
static bool task_accept(void *context, const struct task *task, void *result)
{
    struct choice *choice = context;
    struct experiment *cell = choice->running->cells[task->part];
    g_ptr_array_add(cell->results, result);
    experiment_judge(cell);
    g_autofree char *failure = some_run_stopped(cell) ? NULL : tune_failure(cell, cell->results->len == choice->seeds);
    if (failure == NULL)
        return true;
    choice->deadliest = point_fault_set(cell->scenario);
    choice->running->outcome = OUTCOME_FAILED;
    choice->running->reason = g_strconcat(choice->deadliest, ": ", failure, NULL);
    return false;
}

static char *tasks_progress(G_GNUC_UNUSED void *context, guint64 done, G_GNUC_UNUSED guint64 whole)
{
    return g_strdup_printf("%" G_GUINT64_FORMAT " runs", done);
}

static bool is_complete(const struct choice *choice, const struct candidate *candidate)
{
    bool complete = true;
    for (uint32_t i = 0; i < candidate->variant->point_count; i++)
        complete &= candidate->cells[i]->results->len == choice->seeds;
    return complete;
}

/* Gives one cell, or with NULL each cell, this many seeds. */
static void candidate_advance(struct choice *choice, struct candidate *candidate, const struct experiment *only,
                              guint seeds)
{
    g_autoptr(GArray) tasks = g_array_new(FALSE, FALSE, sizeof(struct task));
    for (guint seed = 0; seed < seeds; seed++)
        for (guint part = 0, first = tasks->len; part < candidate->variant->point_count; part++) {
            const struct experiment *cell = candidate->cells[part];
            bool leads = g_strcmp0(point_fault_set(cell->scenario), choice->deadliest) == 0;
            if (seed >= cell->results->len && (only == NULL || cell == only))
                g_array_insert_vals(tasks, leads ? first : tasks->len,
                                    &(struct task){.seed = choice->seed + seed, .part = part}, 1);
        }
    for (guint i = 0; i < tasks->len; i++)
        g_array_index(tasks, struct task, i).number = i;
    choice->running = candidate;
    choice->tasks = tasks;
    const struct work work = {.context = choice,
                              .tasks = tasks->len,
                              .locate = task_locate,
                              .perform = task_perform,
                              .accept = task_accept,
                              .progress = tasks_progress,
                              .free = (GDestroyNotify)run_result_free};
    choice->runs_used += runner_run(&choice->runner, &work);
    if (candidate->outcome == OUTCOME_SKIPPED && is_complete(choice, candidate))
        candidate_judge(candidate, choice->candidates);
}

/* ---- the goal ---- */

double goal_score(const struct experiment *cell, struct survey_goal goal)
{
    struct interval value = estimate_interval(cell, goal.path);
    double score = goal.maximize ? -range_low(value.centre, value.range) : range_high(value.centre, value.range);
    return isnan(score) ? INFINITY : score;
}

/* NULL: no cell has measured the goal. A failure need not have it, as a run without faults has no failover. */
static const struct experiment *goal_worst_cell(const struct choice *choice, const struct candidate *candidate)
{
    const struct experiment *worst = NULL;
    for (uint32_t i = 0; choice->goal.path != NULL && i < candidate->variant->point_count; i++) {
        const struct experiment *cell = candidate->cells[i];
        if (cell->results->len > 0 && estimate_interval(cell, choice->goal.path).count > 0 &&
            (worst == NULL || goal_score(cell, choice->goal) > goal_score(worst, choice->goal)))
            worst = cell;
    }
    return worst;
}

/* The best score that the candidate can still reach. Its worst cell alone is enough to show that it is behind. */
static double score_bound(const struct choice *choice, const struct candidate *candidate)
{
    const struct experiment *cell = goal_worst_cell(choice, candidate);
    if (cell == NULL)
        return choice->goal.path == NULL ? 0 : INFINITY;
    if (cell->results->len == choice->seeds)
        return goal_score(cell, choice->goal);
    struct interval value =
        interval_possible(measure_unit_at(choice->goal.path), estimate_interval(cell, choice->goal.path));
    double bound = choice->goal.maximize ? -value.high : value.low;
    return cell->results->len < BOUND_SEEDS_MIN || isnan(bound) ? -INFINITY : bound;
}

/* ---- the search ---- */

static struct candidate *most_promising(const struct choice *choice)
{
    struct candidate *best = NULL;
    double best_bound = 0;
    for (guint i = 0; i < choice->candidates->len; i++) {
        struct candidate *one = &g_array_index(choice->candidates, struct candidate, i);
        if (one->outcome > OUTCOME_HELD)
            continue;
        double bound = score_bound(choice, one);
        if (best == NULL || bound < best_bound || (bound == best_bound && candidates_compare_cost(one, best) < 0)) {
            best = one;
            best_bound = bound;
        }
    }
    return best;
}

/* The real broker or client may lack a value. */
static void candidate_admit(struct candidate *candidate, const struct scenario *base)
{
    struct scenario point = *candidate->variant;
    g_autofree struct scenario_varied *varied = g_new0(struct scenario_varied, tree_count(candidate->values) + 1);
    point.varied = varied;
    for (guint i = 0; i < tree_count(candidate->values); i++)
        if (!g_str_equal(tree_name_at(candidate->values, i), CANDIDATE_VARIANT))
            varied[point.varied_count++] = (struct scenario_varied){.path = (char *)tree_name_at(candidate->values, i),
                                                                    .value = tree_value_at(candidate->values, i)->text};
    candidate->reason = tune_refusal(&(struct tune){.scenario = base}, &point);
    if (candidate->reason != NULL)
        candidate->outcome = OUTCOME_FAILED;
}

/* With neither a limit nor a goal, nothing can be chosen, and so every candidate gets all its runs. */
static const struct candidate *choice_search(struct choice *choice, const struct scenario *base, bool chooses)
{
    for (guint i = 0; i < choice->candidates->len && !cli_interrupted(); i++) {
        struct candidate *candidate = &g_array_index(choice->candidates, struct candidate, i);
        candidate_admit(candidate, base);
        if (candidate->reason == NULL)
            candidate_advance(choice, candidate, NULL, chooses ? 1 : choice->seeds);
    }
    for (struct candidate *next; chooses && !cli_interrupted() && (next = most_promising(choice)) != NULL;) {
        const struct experiment *worst = goal_worst_cell(choice, next);
        if (next->outcome == OUTCOME_HELD && isfinite(score_bound(choice, next)))
            return next;
        if (next->outcome == OUTCOME_HELD) {
            next->outcome = OUTCOME_UNTESTED;
            next->reason = g_strdup_printf("%s was not measured, or is only a bound", choice->goal.path);
        } else if (worst != NULL && worst->results->len < choice->seeds) {
            candidate_advance(choice, next, worst, MIN(2 * worst->results->len + 1, choice->seeds));
        } else {
            candidate_advance(choice, next, NULL, choice->seeds);
        }
    }
    return NULL;
}

/* ---- result.json ---- */

static enum outcome_kind choice_outcome(const struct choice *choice)
{
    enum outcome_kind outcome = OUTCOME_FAILED;
    for (guint i = 0; i < choice->candidates->len; i++) {
        enum outcome_kind own = g_array_index(choice->candidates, struct candidate, i).outcome;
        if (own == OUTCOME_BUG)
            return own;
        if (own != OUTCOME_SKIPPED)
            outcome = MIN(outcome, own);
    }
    return outcome;
}

static char *choice_json(const struct choice *choice, const struct scenario *base, const struct candidate *best,
                         guint cells)
{
    const struct scenario *shown =
        (best != NULL ? best : &g_array_index(choice->candidates, struct candidate, 0))->variant;
    const struct experiment *worst = best != NULL ? goal_worst_cell(choice, best) : NULL;
    g_autofree char *evidence = evidence_text(shown);
    struct json json = json_result(RESULT_TUNING, base->name);
    json_unsigned(&json, "seed", choice->seed);
    json_unsigned(&json, "runs", choice->seeds);
    json_string(&json, "verdict", outcome_rows[choice_outcome(choice)].verdict);
    json_string(&json, "evidence", evidence);
    generated_json(&json, base);
    json_open(&json, "choice", '{');
    json_unsigned(&json, "runs_used", choice->runs_used);
    json_unsigned(&json, "runs_of_table", (guint64)cells * choice->seeds);
    if (choice->goal.path != NULL) {
        json_string(&json, "measure", choice->goal.path);
        json_string(&json, "goal", choice->goal.maximize ? "maximize" : "minimize");
    }
    if (worst != NULL) {
        json_number(&json, "value", estimate_interval(worst, choice->goal.path).centre);
        json_string(&json, "fault_set", point_fault_set(worst->scenario));
    }
    json_open(&json, "cannot_run", '[');
    for (guint i = 0; best != NULL && i < tree_count(shown->skipped); i++)
        json_string(&json, NULL, tree_name_at(shown->skipped, i));
    json_close(&json, ']');
    candidates_json(&json, choice->candidates, best);
    json_close(&json, '}');
    return json_finish(&json);
}

static void cell_free(void *cell)
{
    experiment_free(cell);
}

char *choice_run(const struct scenario *base, const GPtrArray *variants, const struct request *request,
                 struct survey_goal goal, int *ret_status)
{
    g_autoptr(GPtrArray) cells = g_ptr_array_new_with_free_func(cell_free);
    bool chooses = goal.path != NULL;
    for (guint i = 0; i < variants->len; i++) {
        const struct scenario *variant = variants->pdata[i];
        for (uint32_t point = 0; point < variant->point_count; point++) {
            g_ptr_array_add(cells, experiment_new(variant->points[point]));
            chooses |= variant->points[point]->expectation_count > 0;
        }
    }
    g_autoptr(GArray) candidates = candidates_of_table(base, variants, cells);
    struct choice choice = {.goal = goal,
                            .seed = request_seed(request, base),
                            .seeds = (guint)request->seeds.runs,
                            .candidates = candidates,
                            .runner = runner_new(request->jobs, request->output.quiet)};
    choice.runner.expected = RUNNER_ENDLESS;
    const struct candidate *best = choice_search(&choice, base, chooses);
    progress_end(&choice.runner.progress);
    *ret_status = cli_interrupted() ? EXIT_INTERRUPTED : outcome_rows[choice_outcome(&choice)].status;
    return cli_interrupted() ? NULL : choice_json(&choice, base, best, cells->len);
}
