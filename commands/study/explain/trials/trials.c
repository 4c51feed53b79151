/* See trials.h. */
#include "commands/study/explain/trials/trials.h"

#include <math.h>

#include "commands/study/explain/trials/trial_cache.h"
#include "models/base/host.h"
#include "models/base/host/host_thread.h"

enum {
    USUAL_EVENTS = 5 * LONG_RUN_EVENTS, /* the usual budget of all trials */
    USUAL_RUNS = 8,                     /* the budget is at least the events of this many runs */
    OWN_RUNS_MAX = 1000,    /* each run of the command adds its events to the budget, up to this many runs */
    SPARE_SHARE = 50,       /* a strict budget has at least this fraction of the events of all runs */
    PROGRAM_EVENTS = 60000, /* a few seconds with a program of --model */
};
enum {
    EVENTS_FACTOR = 4,    /* a trial is stopped at this multiple of its expected events, */
    EVENTS_MORE = 500000, /* plus these */
};

/* A trial can have more events than expected, for example because no node is down. A stopped one shows nothing. */
#define HEADROOM 1.1

/* ---- the budget ---- */

guint64 experiment_events(const struct experiment *experiment)
{
    guint64 events = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        events += ((const struct run_result *)experiment->results->pdata[i])->totals.events;
    return events;
}

/* A heartbeat is no event, but takes about half as long. */
guint64 events_affordable(const struct run_result *run, double events)
{
    double own = (double)MAX(run->totals.events, 1);
    return (guint64)(events * own / (own + (double)run->totals.heartbeats / 2));
}

static guint64 events_allowed(const struct scenario *scenario, guint64 events)
{
    return scenario->added_model != NULL ? MIN(events, PROGRAM_EVENTS) : events;
}

void trials_budget(struct trials *trials, const struct experiment *experiment)
{
    if (experiment->results->len == 0)
        return;
    const struct run_result *run = experiment_telling_run(experiment);
    guint64 usual = MAX(events_affordable(run, USUAL_EVENTS), USUAL_RUNS * run->totals.events);
    guint64 own = MIN(experiment->results->len, OWN_RUNS_MAX) * run->totals.events;
    trials->left = events_allowed(trials->scenario, usual + own);
}

void trials_budget_of_run(struct trials *trials, const struct experiment *experiment, guint64 multiple)
{
    guint64 events = experiment_telling_run(experiment)->totals.events;
    bool is_long = events > LONG_RUN_EVENTS;
    guint64 overshoot = is_long ? SLICE_EVENTS : 0; /* the engine stops only between slices */
    if (multiple == 0 && experiment->scenario->added_model != NULL)
        multiple = MAX(PROGRAM_EVENTS / (events + 1), 1);
    trials->multiple = MAX(multiple, is_long);
    if (trials->multiple > 0)
        trials->left = MAX(trials->multiple * events, experiment_events(experiment) / SPARE_SHARE) - overshoot;
    else
        trials_budget(trials, experiment);
}

struct trials trials_like(const struct trials *other, guint64 events)
{
    return (struct trials){other->scenario, other->source, other->shape, other->runner,
                           .left = events_allowed(other->scenario, events)};
}

bool trials_afford(struct trials *trials, double expected)
{
    bool fits = (trials->multiple > 0 ? HEADROOM : 1) * expected < (double)trials->left;
    trials->cut_short |= !fits;
    return fits && !cli_interrupted();
}

void trials_charge(struct trials *trials, guint64 events)
{
    trials->cut_short |= events >= trials->left;
    trials->left -= MIN(events, trials->left);
}

static bool trial_resumes(const struct trial_spec *trial)
{
    return trial->sets == NULL && trial->scenario == NULL && trial->faults != NULL;
}

/* The events that a strict budget need not pay for. */
static guint64 trial_saved(const struct trials *trials, const struct trial_spec *trial)
{
    return trial_resumes(trial) && trials->multiple > 0 ? run_saved_events(trial->like, trial->until_ns) : 0;
}

/* What the budget must have left. The events of a run are taken to be spread evenly over its load phase. */
static double trial_expected(const struct trials *trials, const struct trial_spec *trial)
{
    if (trial->required && trials->multiple == 0)
        return -1;
    double share = trial->faults != NULL ? fmin((double)trial->until_ns / (double)trials->scenario->duration_ns, 1) : 1;
    double events = share * fmax(trial->length, 1) * (double)trial->like->totals.events;
    return fmax(events - (double)trial_saved(trials, trial), 0);
}

/* Unless the budget is strict, this does not depend on what is left, so a search that runs ahead gets the same run. */
static guint64 trial_most(const struct trials *trials, const struct trial_spec *trial, guint64 left)
{
    guint64 most = (guint64)(EVENTS_FACTOR * fmax(trial->length, 1)) * trial->like->totals.events + EVENTS_MORE;
    bool is_strict = trials->multiple > 0 || (trials->scenario->added_model != NULL && !trial->required);
    return is_strict ? MIN(most, left + trial_saved(trials, trial)) : most;
}

/* ---- scenarios ---- */

static struct trial_cache *cache_of(struct trials *trials)
{
    if (trials->cache == NULL)
        trials->cache = trial_cache_new(trials->scenario, trials->source);
    return trials->cache;
}

const struct tree_node *trials_written_tree(struct trials *trials)
{
    return trial_cache_written_tree(cache_of(trials));
}

const struct tree_node *trials_tree(struct trials *trials)
{
    return trial_cache_tree(cache_of(trials));
}

const struct scenario *trials_scenario(struct trials *trials, char **sets)
{
    const struct experiment *changed = trial_cache_experiment(cache_of(trials), sets);
    return changed != NULL ? changed->scenario : NULL;
}

/* ---- performing a trial, in any thread ---- */

struct batch {
    struct trials *trials;
    const GArray *list;
    trial_judge *judge;
    void *context;
    GHashTable *known; /* the indexes of the trials that an earlier list has paid for */
    guint64 left;      /* at its start, so that the bound of a trial does not depend on when it begins */
    bool refused;
};

struct outcome {
    struct experiment *changed;
    struct run_result *run;
    guint64 most, saved; /* events */
    bool owns_run;
};

static const struct trial_spec *trial_at(const struct batch *batch, guint64 index)
{
    return &g_array_index(batch->list, struct trial_spec, index);
}

/* A text with all that decides the run, apart from its bound. NULL: the trial is not cached. */
static char *trial_key(const struct trial_spec *trial)
{
    if (trial->scenario != NULL || trial_resumes(trial))
        return NULL;
    GString *key = g_string_new(trial->detailed ? "detailed" : "compact");
    g_string_append_printf(key, " %" G_GUINT64_FORMAT, trial->like->seed + trial->later);
    if (trial->faults != NULL)
        g_string_append_printf(key, " until %" G_GINT64_FORMAT " ", trial->until_ns);
    for (guint i = 0; trial->faults != NULL && i < trial->faults->len; i++)
        g_string_append_c(key, g_array_index(trial->faults, struct occurrence, i).omitted ? '-' : '+');
    for (char **set = trial->sets; set != NULL && *set != NULL; set++)
        g_string_append_printf(key, "\n%s", *set);
    return g_string_free(key, FALSE);
}

static struct run_result *trial_resume(struct trials *trials, const struct trial_spec *trial, guint64 most)
{
    if (trials->forks.run != trial->like) {
        forks_clear(&trials->forks);
        trials->forks = (struct forks){.run = trial->like, .limits = FORK_LIMITS_USUAL};
    }
    return forks_repeat(&trials->forks, trials->shape, trial->faults, trial->due_ns, trial->until_ns, most);
}

static struct run_result *trial_simulate(struct trials *trials, const struct trial_spec *trial,
                                         const struct outcome *outcome)
{
    if (trial_resumes(trial))
        return trial_resume(trials, trial, outcome->most);
    struct world_shape *own = trial->scenario != NULL ? shape_new(trial->scenario, SHAPE_RUN) : NULL;
    const struct world_shape *shape = outcome->changed != NULL ? outcome->changed->shape : trials->shape;
    shape = own != NULL ? own : shape;
    guint64 seed = trial->like->seed + trial->later;
    struct run_result *run;
    if (trial->faults != NULL)
        run = run_repeat(shape, seed, trial->faults, trial->until_ns, outcome->most);
    else if (trial->detailed)
        run = run_for_measures(shape, seed, TRUE, outcome->most);
    else
        run = run_one_short(shape, seed, outcome->most);
    if (run != NULL && !trial->detailed && outcome->changed != NULL)
        run_compact(outcome->changed, run, false);
    g_clear_pointer(&own, shape_free);
    return run;
}

static void *batch_perform(void *context, const struct task *task)
{
    const struct batch *batch = context;
    struct trials *trials = batch->trials;
    const struct trial_spec *trial = trial_at(batch, task->number);
    if (trials->stop != NULL && *trials->stop)
        return NULL;
    struct outcome *outcome = g_new0(struct outcome, 1);
    outcome->changed = trial->sets != NULL ? trial_cache_experiment(trials->cache, trial->sets) : NULL;
    outcome->most = trial_most(trials, trial, batch->left);
    outcome->saved = trial_saved(trials, trial);
    bool is_invalid = trial->sets != NULL && outcome->changed == NULL;
    if (is_invalid || g_hash_table_contains(batch->known, GSIZE_TO_POINTER(task->number)) ||
        trial_expected(trials, trial) >= (double)batch->left)
        return outcome;
    g_autofree char *key = trial_key(trial);
    g_autofree char *bounded = key != NULL ? g_strdup_printf("%" G_GUINT64_FORMAT " %s", outcome->most, key) : NULL;
    outcome->owns_run = key == NULL;
    if (key != NULL && trial_cache_find(trials->cache, bounded, &outcome->run))
        return outcome;
    outcome->run = trial_simulate(trials, trial, outcome);
    if (key != NULL)
        trial_cache_store(trials->cache, bounded, outcome->run);
    return outcome;
}

static void outcome_free(void *data)
{
    struct outcome *outcome = data;
    if (outcome->owns_run)
        run_result_free(outcome->run);
    g_free(outcome);
}

/* ---- accepting the trials, in their order ---- */

/* False: the trial does not count, because it would not have begun or ended if it had run after the earlier ones. */
static bool outcome_charge(struct trials *trials, const struct trial_spec *trial, struct outcome *outcome)
{
    g_autofree char *key = trial_key(trial);
    if (trial->sets != NULL && outcome->changed == NULL)
        return true;
    if (key != NULL && g_hash_table_contains(trials->charged, key)) {
        outcome->run = g_hash_table_lookup(trials->charged, key);
        return true;
    }
    if (!trials_afford(trials, trial_expected(trials, trial)))
        return false;
    guint64 events = outcome->run != NULL ? outcome->run->totals.events : outcome->most;
    trials->runs++;
    trials->events += events;
    trials_charge(trials, events - MIN(outcome->saved, events));
    if (key != NULL && outcome->run != NULL)
        g_hash_table_insert(trials->charged, g_steal_pointer(&key), outcome->run);
    return outcome->run != NULL || trials->left > 0 || trial->required;
}

static bool batch_accept(void *context, const struct task *task, void *record)
{
    struct batch *batch = context;
    struct outcome *outcome = record;
    batch->refused = !outcome_charge(batch->trials, trial_at(batch, task->number), outcome) ||
                     !batch->judge(batch->context, (guint)task->number, outcome->changed, outcome->run);
    if (outcome->owns_run) {
        run_result_free(batch->trials->uncached);
        batch->trials->uncached = g_steal_pointer(&outcome->run);
    }
    outcome_free(outcome);
    return !batch->refused;
}

static char *batch_progress(void *context, G_GNUC_UNUSED guint64 done, G_GNUC_UNUSED guint64 whole)
{
    return g_strdup_printf("trying other settings: %" G_GUINT64_FORMAT " reruns",
                           ((const struct batch *)context)->trials->runs);
}

/* A single detailed trial stays in the calling thread, which shows how far it has come. */
static bool batch_run(struct batch *batch)
{
    if (batch->list->len == 1 && trial_at(batch, 0)->detailed) {
        struct outcome *outcome = !cli_interrupted() ? batch_perform(batch, &(struct task){0}) : NULL;
        return outcome != NULL && batch_accept(batch, &(struct task){0}, outcome);
    }
    const struct work work = {.context = batch,
                              .tasks = batch->list->len,
                              .perform = batch_perform,
                              .accept = batch_accept,
                              .progress = batch_progress,
                              .free = outcome_free,
                              .cuts = true};
    struct runner *runner = &batch->trials->runner;
    runner->expected = RUNNER_ENDLESS;
    bool complete = runner_run(runner, &work) == work.tasks;
    progress_end(&runner->progress);
    return complete && !batch->refused;
}

bool trials_judge(struct trials *trials, const GArray *list, trial_judge *judge, void *context)
{
    cache_of(trials);
    g_clear_pointer(&trials->uncached, run_result_free);
    if (trials->charged == NULL)
        trials->charged = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) known = g_hash_table_new(NULL, NULL);
    struct batch batch = {trials, list, judge, context, known, .left = trials->left};
    for (guint i = 0; i < list->len; i++) {
        g_autofree char *key = trial_key(trial_at(&batch, i));
        if (key != NULL && g_hash_table_contains(trials->charged, key))
            g_hash_table_add(known, GSIZE_TO_POINTER(i));
    }
    return batch_run(&batch);
}

static bool run_keep(void *context, G_GNUC_UNUSED guint index, G_GNUC_UNUSED struct experiment *changed,
                     const struct run_result *run)
{
    if (run != NULL && run->measures != NULL && run->failure == NULL)
        *(const struct run_result **)context = run;
    return true;
}

const struct run_result *trial_measure(struct trials *trials, struct trial_spec trial)
{
    const struct run_result *run = NULL;
    trial.detailed = true;
    trials_judge(trials, &(GArray){(char *)&trial, 1}, run_keep, &run);
    return run;
}

int trials_status(const struct experiment *changed, GPtrArray *runs)
{
    struct experiment judged = {.scenario = changed->scenario, .shape = changed->shape, .results = runs};
    experiment_judge(&judged);
    int status = experiment_status(&judged);
    g_array_unref(judged.expectations);
    run_result_free(judged.probe);
    return status;
}

void trials_clear(struct trials *trials)
{
    forks_clear(&trials->forks);
    g_clear_pointer(&trials->uncached, run_result_free);
    g_clear_pointer(&trials->charged, g_hash_table_unref);
    g_clear_pointer(&trials->cache, trial_cache_unref);
}

/* ---- running ahead ---- */

struct lookahead {
    struct trials start; /* each search gets a copy */
    const struct experiment *experiment;
    search_ahead *const *searches;
    guint count;
    _Atomic guint next;
    _Atomic bool stop;
    GArray *threads; /* pthread_t */
};

static void *lookahead_thread(void *context)
{
    struct lookahead *ahead = context;
    for (guint index; !ahead->stop && (index = ahead->next++) < ahead->count;) {
        struct trials trials = ahead->start;
        trial_cache_ref(trials.cache);
        ahead->searches[index](&trials, ahead->experiment);
        trials_clear(&trials);
    }
    return NULL;
}

struct lookahead *lookahead_begin(struct trials *trials, const struct experiment *experiment,
                                  search_ahead *const *searches)
{
    struct lookahead *ahead = g_new0(struct lookahead, 1);
    ahead->experiment = experiment;
    ahead->searches = searches;
    ahead->threads = g_array_new(FALSE, FALSE, sizeof(pthread_t));
    while (searches[ahead->count] != NULL)
        ahead->count++;
    guint jobs = host_threads(trials->runner.jobs != 0 ? trials->runner.jobs : g_get_num_processors());
    guint threads = trials->multiple == 0 && jobs > 1 ? MIN(jobs - 1, ahead->count) : 0;
    ahead->start = trials_like(trials, trials->left / 2); /* in their turn, the earlier searches have spent a part */
    ahead->start.runner = (struct runner){.jobs = MAX(jobs - threads, 1), .progress.quiet = TRUE};
    ahead->start.cache = cache_of(trials);
    ahead->start.stop = &ahead->stop;
    for (pthread_t thread; ahead->threads->len < threads && host_thread_start(&thread, lookahead_thread, ahead);)
        g_array_append_val(ahead->threads, thread);
    return ahead;
}

void lookahead_stop(struct lookahead *ahead)
{
    ahead->stop = true;
}

void lookahead_free(struct lookahead *ahead)
{
    lookahead_stop(ahead);
    for (guint i = 0; i < ahead->threads->len; i++)
        pthread_join(g_array_index(ahead->threads, pthread_t, i), NULL);
    g_array_unref(ahead->threads);
    g_free(ahead);
}
