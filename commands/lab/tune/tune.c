#include "commands/lab/tune/tune.h"

#include <math.h>

#include "commands/study/folder/door.h"
#include "sim/scenario/setting_names.h"

/* ---- runs ---- */

struct wanted_run {
    struct experiment *experiment;
    guint part; /* in the journal: the number of the candidate; after the last one, the unchanged scenario */
    guint64 seed;
    struct run_result *result;
};

struct batch {
    struct tune *tune;
    GArray *runs; /* struct wanted_run */
};

static void batch_task(void *context, guint64 task)
{
    struct batch *batch = context;
    struct wanted_run *run = &g_array_index(batch->runs, struct wanted_run, task);
    struct seed_journal *journal = batch->tune->journal;
    g_autofree char *earlier = journal != NULL ? seed_journal_find(journal, run->seed, run->part) : NULL;
    run->result = earlier != NULL ? run_record_read(run->experiment, run->seed, earlier) : NULL;
    if (run->result != NULL)
        return;
    run->result = experiment_run_compact(run->experiment, run->seed);
    if (journal == NULL)
        return;
    g_autofree char *record = run_record_text(run->experiment, run->result);
    seed_journal_add(journal, run->seed, run->part, record);
}

static void batch_watch(void *context, guint64 done, G_GNUC_UNUSED gboolean interrupted)
{
    struct tune *tune = ((struct batch *)context)->tune;
    guint out = 0;
    for (guint i = 0; i < tune->race->count; i++)
        out += tune->contenders[i].reason != NULL;
    g_autofree char *text = g_strdup_printf("%" G_GUINT64_FORMAT " runs, %u of %u candidates ruled out",
                                            tune->runs_used + done, out, tune->race->count);
    progress_show(&tune->progress, 0, 0, text);
}

static void runs_want(GArray *runs, struct experiment *experiment, guint part, guint64 first, guint seeds)
{
    for (guint i = experiment->results->len; i < seeds; i++)
        g_array_append_vals(runs, &(struct wanted_run){.experiment = experiment, .part = part, .seed = first + i}, 1);
}

/* Adds the results to their experiments. False: interrupted. */
static gboolean runs_finish(struct tune *tune, GArray *runs)
{
    struct batch batch = {.tune = tune, .runs = runs};
    guint64 done = parallel_run(&(struct parallel){
        .tasks = runs->len, .jobs = tune->request->jobs, .run = batch_task, .context = &batch, .watch = batch_watch});
    for (guint64 i = 0; i < done; i++) {
        const struct wanted_run *run = &g_array_index(runs, struct wanted_run, i);
        g_ptr_array_add(run->experiment->results, run->result);
    }
    tune->runs_used += done;
    return !cli_interrupted();
}

/* ---- verdicts ---- */

char *tune_failure(const struct experiment *experiment, gboolean complete)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (properties_any(run_violated(experiment, result)))
            return g_strdup_printf("%s was violated in seed %" G_GUINT64_FORMAT,
                                   run_broken_property(experiment, result), result->seed);
    }
    for (guint i = 0; i < experiment->expectations->len; i++) {
        const struct expectation_result *one = &g_array_index(experiment->expectations, struct expectation_result, i);
        if (one->verdict == EXPECTATION_FAILED && one->expectation->over == EXPECT_EVERY_RUN)
            return g_strdup_printf("'%s' got %s in seed %" G_GUINT64_FORMAT, one->expectation->text, one->actual,
                                   one->seed);
        if (one->verdict == EXPECTATION_FAILED && complete)
            return g_strdup_printf("'%s' got %s", one->expectation->text, one->actual);
    }
    return NULL;
}

static gboolean some_run_stopped(const struct experiment *experiment)
{
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *result = experiment->results->pdata[i];
        if (result->failure != NULL && !properties_any(result->totals.violated))
            return TRUE;
    }
    return FALSE;
}

/* Why the real broker or client does not accept a candidate; NULL: it does. */
static char *candidate_refusal(const struct tune *tune, const struct scenario *point)
{
    struct scenario named = tune_named(tune, point);
    char *refusal = NULL;
    for (uint32_t i = 0; refusal == NULL && i < point->varied_count; i++)
        refusal = profile_setting_refusal(&named, point->varied[i].path, point->varied[i].value);
    return refusal;
}

/* More seeds can cure a vacuous result, except a run that stopped early, whose measures also prove no failure. */
static void contender_judge(struct tune *tune, struct contender *contender, struct experiment *experiment)
{
    gboolean complete = experiment->results->len == tune->seeds, stopped = some_run_stopped(experiment);
    g_autofree char *vacuous = NULL;
    experiment_judge(experiment);
    if (experiment_status(experiment, &vacuous) == EXIT_INTERNAL)
        tune->status = EXIT_INTERNAL;
    if (complete && vacuous == NULL && estimate_interval(experiment, tune->path).count == 0)
        vacuous = g_strdup_printf("no run measured %s", tune->path);
    contender->reason = candidate_refusal(tune, experiment->scenario);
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

/* ---- the search. Each step returns false after an interrupt. ---- */

static gboolean race_step(struct tune *tune)
{
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct wanted_run));
    for (guint i = 0; i < tune->race->count; i++)
        runs_want(runs, tune->contenders[i].experiment, i, tune->seed, tune->contenders[i].entrant->wanted);
    if (!runs_finish(tune, runs))
        return FALSE;
    for (guint i = 0; i < runs->len; i++) {
        const struct wanted_run *run = &g_array_index(runs, struct wanted_run, i);
        struct contender *contender = &tune->contenders[run->part];
        double value = measures_get(run->result->measures, tune->path).value * (tune->maximize ? -1 : 1);
        g_array_append_val(contender->entrant->values, value);
        if (contender->entrant->values->len == contender->entrant->wanted)
            contender_judge(tune, contender, contender->experiment);
    }
    return TRUE;
}

static gboolean fresh_step(struct tune *tune, struct experiment *experiment, guint part)
{
    g_autoptr(GArray) runs = g_array_new(FALSE, FALSE, sizeof(struct wanted_run));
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

static void tune_begin(struct tune *tune)
{
    guint count = tune->scenario->point_count;
    double ideal = !tune->maximize ? 0 : tune->unit == MEASURE_SHARE ? -1 : -INFINITY;
    tune->race = race_new(tune->path, ideal, tune->seeds, count);
    tune->contenders = g_new0(struct contender, count);
    tune->experiments = g_ptr_array_new();
    for (guint i = 0; i < count; i++) {
        tune->contenders[i].experiment = experiment_new(tune->scenario->points[i]);
        tune->contenders[i].entrant = &tune->race->entrants[i];
        g_ptr_array_add(tune->experiments, tune->contenders[i].experiment);
    }
}

gboolean tune_search(struct tune *tune)
{
    tune_begin(tune);
    progress_begin(&tune->progress, tune->request->output.quiet);
    gboolean going = TRUE;
    while (going && tune->winner == NULL) {
        if (race_plan(tune->race))
            going = race_step(tune);
        else if (race_leader(tune->race) != NULL)
            going = confirm_step(tune, (guint)(race_leader(tune->race) - tune->race->entrants));
        else
            break;
    }
    progress_end(&tune->progress);
    for (guint i = 0; tune->winner == NULL && i < tune->race->count; i++)
        tune->status =
            exit_worst(tune->status, tune->contenders[i].standing == STANDING_UNTESTED ? EXIT_VACUOUS : EXIT_VIOLATED);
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
    g_free(tune->contenders);
    race_free(tune->race);
}
