/* The search of `crashq tune`: finds the combination of settings with the best value of a measure, among those that
 * meet the scenario's expectations. It runs the candidates that race.c chooses, and confirms the winner on fresh
 * seeds. */
#include "commands/lab/tune/tune.h"

#include <math.h>

#include "analysis/result/scorecard/scorecard.h"
#include "sim/scenario/profiles/evidence.h"
#include "sim/scenario/profiles/setting_names.h"
#include "sim/scenario/yaml/path.h"

/* ---- runs ---- */

/* The part is the number of the candidate. After the last one comes the unchanged scenario. */
static struct experiment *task_experiment(const struct tune *tune, const struct task *task)
{
    if (task->part == tune->race->count)
        return tune->before;
    return task->seed - tune->seed < tune->seeds ? tune->contenders[task->part].experiment : tune->confirmed;
}

static void task_locate(void *tune, struct task *task)
{
    *task = g_array_index(((struct tune *)tune)->tasks, struct task, task->number);
}

static void *task_perform(void *tune, const struct task *task)
{
    return experiment_run_compact(task_experiment(tune, task), task->seed);
}

static char *task_write(void *tune, const struct task *task, const void *result)
{
    return run_record_text(task_experiment(tune, task), result);
}

static void *task_read(void *tune, const struct task *task, const char *text)
{
    return run_record_read(task_experiment(tune, task), task->seed, text);
}

static bool task_accept(void *tune, const struct task *task, void *result)
{
    g_ptr_array_add(task_experiment(tune, task)->results, result);
    return true;
}

static char *tasks_progress(void *context, guint64 done, G_GNUC_UNUSED guint64 whole)
{
    const struct tune *tune = context;
    guint out = 0;
    for (guint i = 0; i < tune->race->count; i++)
        out += tune->contenders[i].reason != NULL;
    return g_strdup_printf("%" G_GUINT64_FORMAT " runs, %u of %u candidates ruled out", done, out, tune->race->count);
}

struct work tune_work(struct tune *tune)
{
    return (struct work){.context = tune,
                         .perform = task_perform,
                         .write = task_write,
                         .read = task_read,
                         .accept = task_accept,
                         .progress = tasks_progress,
                         .free = (GDestroyNotify)run_result_free};
}

static void runs_want(GArray *tasks, const struct experiment *experiment, guint part, guint64 first, guint seeds)
{
    for (guint i = experiment->results->len; i < seeds; i++)
        g_array_append_vals(tasks, &(struct task){.number = tasks->len, .seed = first + i, .part = part}, 1);
}

/* Adds the results to their experiments. False: interrupted. */
static gboolean runs_finish(struct tune *tune, GArray *tasks)
{
    struct work work = tune_work(tune);
    work.tasks = tasks->len;
    work.locate = task_locate;
    tune->tasks = tasks;
    tune->runs_used += runner_run(tune->runner, &work);
    return !cli_interrupted();
}

/* ---- verdicts ---- */

char *tune_failure(const struct experiment *experiment, gboolean complete)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (properties_any(run_violated(experiment, result)))
            return g_strdup_printf("the %s guarantee was violated in seed %" G_GUINT64_FORMAT,
                                   run_broken_property(experiment, result), result->seed);
    }
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *one = &g_array_index(experiment->expectations, struct expectation_result, i);
        if (one->verdict == OUTCOME_FAILED && one->expectation->over == EXPECT_EVERY_RUN && !one->pooled)
            return g_strdup_printf("'%s' got %s in seed %" G_GUINT64_FORMAT, one->expectation->text, one->actual,
                                   one->seed);
        if (one->verdict == OUTCOME_FAILED && complete)
            return g_strdup_printf("'%s' got %s", one->expectation->text, one->actual);
    }
    return NULL;
}

gboolean some_run_stopped(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (result->failure != NULL && !properties_any(result->totals.violated))
            return TRUE;
    }
    return FALSE;
}

/* Whether the scenario and all its candidates ask for this thing that the broker lacks, so that it is no choice. */
static gboolean lack_is_given(const struct tune *tune, const char *lack)
{
    gboolean given = g_strcmp0(evidence_lack(tune->scenario), lack) == 0;
    for (uint32_t i = 0; given && i < tune->scenario->point_count; i++)
        given = g_strcmp0(evidence_lack(tune->scenario->points[i]), lack) == 0;
    return given;
}

char *tune_refusal(const struct tune *tune, const struct scenario *point)
{
    struct scenario named = tune_named(tune, point);
    const char *lack = evidence_lack(point);
    char *refusal = lack != NULL && !lack_is_given(tune, lack) ? g_strdup(lack) : NULL;
    for (uint32_t i = 0; i < point->varied_count; i++) {
        g_autoptr(GArray) paths = path_list_split(point->varied[i].path);
        for (guint at = 0; refusal == NULL && at < paths->len; at++)
            refusal = profile_setting_refusal(&named, path_at(paths, at)->text, point->varied[i].value);
    }
    return refusal;
}

/* Why the value of a candidate cannot be ranked; NULL: it can. The race sees a value as far as it was measured, so a
 * candidate cannot win if its bounds permit a worse one. */
static char *unranked_reason(const struct tune *tune, const struct experiment *experiment)
{
    struct interval value = estimate_interval(experiment, tune->path);
    if (value.count == 0)
        return g_strdup_printf("no run measured %s", tune->path);
    bool open = tune->maximize ? value.range.at_least < value.measured.centre
                               : value.range.at_most > 1.02 * value.measured.centre;
    return value.range.censored && open ? experiment_censored_words(experiment, tune->path) : NULL;
}

/* More seeds can cure a vacuous result, except a run that stopped early, whose measures also prove no failure. */
static void contender_judge(struct tune *tune, struct contender *contender, struct experiment *experiment)
{
    gboolean complete = experiment->results->len == tune->seeds, stopped = some_run_stopped(experiment);
    experiment_judge(experiment);
    g_autoptr(GArray) judged = experiment_judgements(experiment);
    g_autofree char *vacuous = g_strdup(judgements_untested(judged));
    if (judgements_rank(judged)->outcome == OUTCOME_BUG)
        judgement_add(tune->judgements, OUTCOME_BUG, NULL, NULL);
    if (complete && vacuous == NULL)
        vacuous = unranked_reason(tune, experiment);
    contender->reason = tune_refusal(tune, experiment->scenario);
    contender->excluded = contender->reason != NULL;
    if (contender->reason == NULL && !stopped)
        contender->reason = tune_failure(experiment, complete);
    if (contender->reason != NULL) {
        contender->standing = experiment == tune->confirmed ? STANDING_REFUTED : STANDING_FAILED;
    } else if (vacuous != NULL && (complete || stopped)) {
        contender->standing = STANDING_UNTESTED;
        contender->reason = g_steal_pointer(&vacuous);
    } else {
        contender->standing = complete ? STANDING_FINALIST : STANDING_DROPPED;
    }
    contender->entrant->out = contender->reason != NULL;
}

/* If the leader could owe its lead to its automatic deadline, no candidate can win. Returns whether that is so. */
static bool ranking_reject(struct tune *tune, guint leader)
{
    struct scorecard leading = experiment_scorecard(tune->contenders[leader].experiment);
    bool distorted = false;
    for (guint i = 0; i < tune->race->count && !distorted; i++) {
        struct scorecard card = experiment_scorecard(tune->contenders[i].experiment);
        distorted = tune->contenders[i].reason == NULL && deadlines_distort(&leading, &card, tune->path);
    }
    for (struct contender *one = tune->contenders; distorted && one < tune->contenders + tune->race->count; one++) {
        if (one->reason != NULL)
            continue;
        g_autofree char *deadline =
            rounded_words(MEASURE_SECONDS, estimate_interval(one->experiment, "outage.deadline").centre);
        one->standing = STANDING_UNTESTED;
        one->reason =
            g_strdup_printf("different waits count as normal queueing (here %s): set measures.deadline", deadline);
    }
    return distorted;
}

/* ---- the search. Each step returns false after an interrupt. ---- */

static gboolean race_step(struct tune *tune)
{
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct task));
    for (guint i = 0; i < tune->race->count; i++)
        runs_want(runs, tune->contenders[i].experiment, i, tune->seed, tune->contenders[i].entrant->wanted);
    if (!runs_finish(tune, runs))
        return FALSE;
    for (guint i = 0; i < runs->len; i++) {
        const struct task *run = &g_array_index(runs, struct task, i);
        struct contender *contender = &tune->contenders[run->part];
        const struct run_result *result = contender->experiment->results->pdata[run->seed - tune->seed];
        double value = measures_get(result->measures, tune->path).value * (tune->maximize ? -1 : 1);
        g_array_append_val(contender->entrant->values, value);
        if (contender->entrant->values->len == contender->entrant->wanted)
            contender_judge(tune, contender, contender->experiment);
    }
    return TRUE;
}

static gboolean fresh_step(struct tune *tune, struct experiment *experiment, guint part)
{
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct task));
    runs_want(runs, experiment, part, tune->seed + tune->seeds, tune->seeds);
    return runs_finish(tune, runs);
}

static gboolean confirm_step(struct tune *tune, guint leader)
{
    struct contender *contender = &tune->contenders[leader];
    experiment_free(tune->confirmed);
    tune->confirmed = experiment_new(contender->experiment->scenario);
    if (!fresh_step(tune, tune->confirmed, leader))
        return FALSE;
    contender_judge(tune, contender, tune->confirmed);
    if (contender->reason != NULL)
        return TRUE;
    contender->standing = STANDING_WINNER;
    tune->winner = contender;
    tune->before = experiment_new(tune->scenario);
    if (!fresh_step(tune, tune->before, tune->race->count))
        return FALSE;
    experiment_judge(tune->before);
    return TRUE;
}

void tune_begin(struct tune *tune)
{
    guint count = tune->scenario->point_count;
    double ideal = !tune->maximize ? 0 : tune->unit == MEASURE_SHARE ? -1 : -INFINITY;
    tune->race = race_new(tune->path, ideal, tune->seeds, count);
    tune->contenders = g_new0(struct contender, count);
    tune->experiments = g_ptr_array_new();
    tune->judgements = judgements_new();
    for (guint i = 0; i < count; i++) {
        tune->contenders[i].experiment = experiment_new(tune->scenario->points[i]);
        tune->contenders[i].entrant = &tune->race->entrants[i];
        g_ptr_array_add(tune->experiments, tune->contenders[i].experiment);
    }
}

gboolean tune_search(struct tune *tune, struct runner *runner)
{
    tune->runner = runner;
    runner->expected = RUNNER_ENDLESS;
    gboolean going = TRUE;
    while (going && tune->winner == NULL) {
        if (race_plan(tune->race)) {
            going = race_step(tune);
            continue;
        }
        const struct entrant *leader = race_leader(tune->race);
        if (leader == NULL || ranking_reject(tune, (guint)(leader - tune->race->entrants)))
            break;
        going = confirm_step(tune, (guint)(leader - tune->race->entrants));
    }
    progress_end(&runner->progress);
    if (tune->winner != NULL)
        judgement_add(tune->judgements, OUTCOME_HELD, NULL, NULL);
    for (guint i = 0; tune->winner == NULL && i < tune->race->count; i++)
        judgement_add(tune->judgements,
                      tune->contenders[i].standing == STANDING_UNTESTED ? OUTCOME_UNTESTED : OUTCOME_FAILED, NULL,
                      NULL);
    return going;
}

void tune_clear(struct tune *tune)
{
    for (guint i = 0; i < tune->race->count; i++) {
        experiment_free(tune->contenders[i].experiment);
        g_free(tune->contenders[i].reason);
    }
    experiment_free(tune->confirmed);
    experiment_free(tune->before);
    g_ptr_array_unref(tune->experiments);
    g_array_unref(tune->judgements);
    g_free(tune->contenders);
    race_free(tune->race);
}
