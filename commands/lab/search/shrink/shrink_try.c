/* Tests whether a smaller scenario, a candidate of `crashq shrink`, still fails. Each change also changes the random
 * values, so a candidate is tried with several seeds. Candidates run in parallel; the first in their order that fails
 * is taken, whichever run ends first. */
#include "commands/lab/search/internal.h"

#include <string.h>

#include "commands/cli/cli.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum {
    SEEDS_MIN = 4, /* tried for each candidate */
    SEEDS_MAX = 24,
    EVENTS = 100000, /* simulated for each candidate, within these bounds */
    LONGER = 2,      /* times the events of the shortest scenario: a candidate with more is not shorter */
    REAL_SEEDS = 2,
    REAL_RUNS_MAX = 40, /* after so many, no further candidates are tried */
};

struct attempt {
    bool ran, repeats;
    int64_t broke_ns;
    guint64 events;
};

struct batch {
    struct shrinking *shrinking;
    GPtrArray *shapes; /* struct world_shape; NULL: not a valid scenario */
    GPtrArray *runs;   /* the name of each task's run (char *); NULL: it is skipped */
    guint64 seeds[SEEDS_MAX];
    guint seed_count;
    guint64 events_max;
    struct attempt last; /* the first one that failed for the same cause, if there is one */
};

struct scenario *tree_load(const char *file, const struct tree_node *tree)
{
    g_autofree char *yaml = tree_yaml(tree);
    g_autoptr(GPtrArray) problems = NULL;
    return scenario_load_bytes(file, yaml, strlen(yaml), NULL, &problems);
}

char *shrink_generated_cause(const struct failure *failure)
{
    if (failure->check != NULL)
        return g_strdup(failure->check);
    if (failure->known != NULL)
        return g_strconcat("known defect ", failure->known, NULL);
    if (failure->harm != NULL)
        return g_strdup_printf("harm failed with '%s'", failure->harm);
    if (failure->detail != NULL)
        return g_strdup_printf("%s broken (%s)", failure->property, failure->detail);
    return failure->property != NULL ? g_strconcat(failure->property, " broken", NULL)
                                     : g_strconcat(failure->expectation, " failed", NULL);
}

static gboolean cause_repeats(const struct shrinking *shrinking, const struct world_shape *shape,
                              const struct run_result *result, int64_t *ret_broke_ns)
{
    struct failure now = {0};
    if (!shrinking->drawn)
        return failure_repeats(&shrinking->failure, shape, result, ret_broke_ns);
    if (run_was_cut(shape, result) || !failure_find(shape, result, FALSE, &now))
        return FALSE;
    g_autofree char *wanted = shrink_generated_cause(&shrinking->failure), *found = shrink_generated_cause(&now);
    bool alike = now.fate == shrinking->failure.fate && now.delay == shrinking->failure.delay;
    *ret_broke_ns = now.broke_ns;
    failure_clear(&now);
    return alike && g_str_equal(wanted, found);
}

/* How this failing run lost its message. Moves *broke_ns to that event if it came later. */
static enum loss_kind loss_locate(const struct shrinking *shrinking, const struct world_shape *shape,
                                  const struct run_result *result, int64_t *broke_ns)
{
    struct loss_event loss = failure_loss(&shrinking->failure, shape, result);
    if (loss.time_ns != NS_NEVER)
        *broke_ns = MAX(*broke_ns, loss.time_ns);
    return loss.kind;
}

static bool run_has_storm(const struct run_result *result)
{
    return result_value(result, "storm.count") > 0;
}

void original_locate(struct shrinking *shrinking, const struct world_shape *shape, const struct run_result *result)
{
    shrinking->failure.in_storm = shrinking->failure.expectation != NULL && run_has_storm(result);
    shrinking->failure.needs_faults = failure_needs_faults(&shrinking->failure, shape, result);
    shrinking->broke_ns = shrinking->failure.broke_ns;
    if (!run_was_cut(shape, result))
        shrinking->failure.loss = loss_locate(shrinking, shape, result, &shrinking->broke_ns);
}

/* Without this test, any loss would shrink to the simplest one: a single node without fsync that loses power. */
static bool loss_repeats(const struct shrinking *shrinking, const struct world_shape *shape,
                         const struct run_result *result, int64_t *broke_ns)
{
    enum loss_kind wanted = shrinking->failure.loss;
    return wanted == LOSS_UNKNOWN || loss_locate(shrinking, shape, result, broke_ns) == wanted;
}

/* Without this test, a retry storm would shrink to the few timeouts of its trigger. */
static bool storm_repeats(const struct shrinking *shrinking, const struct run_result *result)
{
    return shrinking->failure.expectation == NULL || run_has_storm(result) == shrinking->failure.in_storm;
}

/* Without this test, a delay by a fault would shrink to an overload. With less load on the same design, an overload
 * can also shrink to a delay by a fault. */
static bool faults_stay_needed(const struct shrinking *shrinking, const struct world_shape *shape,
                               const struct run_result *result)
{
    bool needed = shrinking->failure.needs_faults;
    return (!needed && !shrinking->keeps_design) || failure_needs_faults(&shrinking->failure, shape, result) == needed;
}

static gboolean check_repeats(const struct shrinking *shrinking, const struct scenario *scenario)
{
    struct small_check *check = small_check_run(scenario, shrinking->states_max);
    gboolean repeats = check != NULL && g_strcmp0(check->cause, shrinking->check_cause) == 0;
    small_check_free(check);
    return repeats;
}

static void *attempt_perform(void *context, const struct task *task)
{
    const struct batch *batch = context;
    const struct world_shape *shape = batch->shapes->pdata[task->number / batch->seed_count];
    struct attempt *attempt = g_new0(struct attempt, 1);
    attempt->ran = batch->runs->pdata[task->number] != NULL;
    if (attempt->ran && batch->shrinking->check_cause != NULL) {
        attempt->repeats = check_repeats(batch->shrinking, shape->scenario);
    } else if (attempt->ran) {
        struct run_result *result = run_one_short(shape, batch->seeds[task->part], batch->events_max);
        attempt->repeats = result != NULL && cause_repeats(batch->shrinking, shape, result, &attempt->broke_ns) &&
                           storm_repeats(batch->shrinking, result) &&
                           loss_repeats(batch->shrinking, shape, result, &attempt->broke_ns) &&
                           faults_stay_needed(batch->shrinking, shape, result);
        attempt->events = result != NULL ? result->totals.events : 0;
        run_result_free(result);
    }
    return attempt;
}

static bool attempt_accept(void *context, const struct task *task, void *attempt)
{
    struct batch *batch = context;
    batch->last = *(struct attempt *)attempt;
    batch->shrinking->runs += batch->last.ran;
    batch->shrinking->events_total += batch->last.events;
    if (batch->last.ran && !batch->last.repeats && !batch->shrinking->real) /* a real broker can fail next time */
        g_hash_table_add(batch->shrinking->rejected, g_strdup(batch->runs->pdata[task->number]));
    g_free(attempt);
    return !batch->last.repeats;
}

static char *batch_progress(void *context, G_GNUC_UNUSED guint64 done, G_GNUC_UNUSED guint64 whole)
{
    const struct shrinking *shrinking = ((struct batch *)context)->shrinking;
    const struct tree_node *faults = tree_get(shrinking->tree, "faults");
    guint left = faults != NULL ? faults->items->len : 0;
    return real_progress(g_strdup_printf("shrinking: %" G_GUINT64_FORMAT " run%s, %u fault%s left", shrinking->runs,
                                         shrinking->runs == 1 ? "" : "s", left, left == 1 ? "" : "s"));
}

/* The current seed is the most likely to fail again. As soon as runs are short, the seed 1 is tried first, because it
 * needs no key. The shorter the runs are, the more seeds are tried, because rare failures need them. */
static guint seeds_choose(const struct shrinking *shrinking, guint64 *seeds)
{
    guint most = shrinking->tries_few_seeds ? SEEDS_MIN : SEEDS_MAX;
    guint count = 0, wanted = (guint)CLAMP(EVENTS / MAX(shrinking->events, 1), SEEDS_MIN, most);
    seeds[count++] = shrinking->runs_are_short ? 1 : shrinking->seed;
    if (shrinking->seed != 1)
        seeds[count++] = shrinking->runs_are_short ? shrinking->seed : 1;
    for (guint64 seed = 2; count < wanted; seed++)
        if (seed != shrinking->seed)
            seeds[count++] = seed;
    return shrinking->real_runs_max > 0 ? 1 : shrinking->real ? REAL_SEEDS : wanted;
}

void shape_unref(gpointer data)
{
    struct world_shape *shape = data;
    if (shape == NULL)
        return;
    struct scenario *scenario = (struct scenario *)(guintptr)shape->scenario;
    shape_free(shape);
    scenario_free(scenario);
}

static void tree_unref(gpointer tree)
{
    tree_free(tree);
}

void candidate_take(struct shrinking *shrinking, struct tree_node *tree, const struct scenario *scenario, guint64 seed)
{
    tree_free(shrinking->tree);
    g_free(shrinking->explained);
    shrinking->tree = tree;
    shrinking->seed = seed;
    shrinking->explained = scenario_explain(scenario, 1);
}

static bool candidate_is_allowed(const struct shrinking *shrinking, const struct scenario *scenario)
{
    g_autoptr(GPtrArray) missing = shrinking->fixed != NULL ? settings_missing(shrinking->fixed, scenario) : NULL;
    return (missing == NULL || missing->len == 0) &&
           (shrinking->profile == NULL || scenario->profile == shrinking->profile);
}

/* Adds the name of each run of a candidate to the batch, or NULL if the run is not needed. Later rounds propose many
 * candidates again, and the same settings can be written in several ways, so the name depends only on their meaning. */
static void runs_add(struct batch *batch, const struct world_shape *shape)
{
    g_autofree char *explained = shape != NULL ? scenario_explain(shape->scenario, 1) : NULL;
    g_autofree char *hash = shape != NULL ? g_compute_checksum_for_string(G_CHECKSUM_SHA256, explained, -1) : NULL;
    for (guint i = 0; i < batch->seed_count; i++) {
        char *run = shape != NULL ? g_strdup_printf("%s %" G_GUINT64_FORMAT, hash, batch->seeds[i]) : NULL;
        if (run != NULL && g_hash_table_contains(batch->shrinking->rejected, run))
            g_clear_pointer(&run, g_free);
        g_ptr_array_add(batch->runs, run);
    }
}

int candidates_try(struct shrinking *shrinking, GPtrArray *candidates)
{
    struct batch batch = {.shrinking = shrinking, .events_max = LONGER * shrinking->events + EVENTS};
    batch.shapes = g_ptr_array_new_with_free_func(shape_unref);
    batch.runs = g_ptr_array_new_with_free_func(g_free);
    batch.seed_count = shrinking->check_cause != NULL ? 1 : seeds_choose(shrinking, batch.seeds);
    for (guint i = 0; i < candidates->len; i++) {
        struct scenario *scenario = tree_load(shrinking->file, candidates->pdata[i]);
        if (scenario != NULL && !candidate_is_allowed(shrinking, scenario))
            g_clear_pointer(&scenario, scenario_free);
        struct world_shape *shape = scenario != NULL ? failure_shape(scenario) : NULL;
        bool is_spent = shrinking->runs >= MAX(shrinking->real_runs_max, REAL_RUNS_MAX);
        if (shape != NULL && shrinking->real && (is_spent || real_refuses(shape)))
            g_clear_pointer(&shape, shape_unref);
        g_ptr_array_add(batch.shapes, shape);
        runs_add(&batch, shape);
    }
    const struct work work = {.context = &batch,
                              .tasks = (guint64)candidates->len * batch.seed_count,
                              .parts = batch.seed_count,
                              .perform = attempt_perform,
                              .accept = attempt_accept,
                              .progress = batch_progress,
                              .free = g_free,
                              .cuts = true};
    shrinking->runner.expected = RUNNER_ENDLESS;
    guint64 found = runner_run(&shrinking->runner, &work) - 1;
    int index = -1;
    if (batch.last.repeats && !cli_interrupted()) {
        index = (int)(found / batch.seed_count);
        const struct world_shape *shape = batch.shapes->pdata[index];
        struct tree_node *tree = candidates->pdata[index];
        candidates->pdata[index] = NULL;
        shrinking->broke_ns = batch.last.broke_ns;
        shrinking->events = batch.last.events;
        shrinking->endless = FALSE;
        candidate_take(shrinking, tree, shape->scenario, batch.seeds[found % batch.seed_count]);
    }
    g_ptr_array_unref(batch.runs);
    g_ptr_array_unref(batch.shapes);
    g_ptr_array_unref(candidates);
    return index;
}

GPtrArray *candidates_new(void)
{
    return g_ptr_array_new_with_free_func(tree_unref);
}

gboolean candidate_try(struct shrinking *shrinking, struct tree_node *candidate)
{
    GPtrArray *candidates = candidates_new();
    g_ptr_array_add(candidates, candidate);
    return candidates_try(shrinking, candidates) >= 0;
}
