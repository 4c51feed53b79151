/* Executes one run of a scenario on a real broker instead of the simulator, and shows its progress.
 *
 * The simulator is so fast that reports, `hunt` and `shrink` repeat a run whenever they need its details. A real run
 * costs seconds to minutes. So the process keeps the outcomes of a few runs, and a repetition only judges one again. */
#include "commands/study/runs/runs.h"

#include <unistd.h>

#include "sim/scenario/variants/fault_sets.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { RECENT_MAX = 16 };

struct recent { /* counts its references */
    char *key;
    struct real_outcome *outcome;
    bool failed;
};

struct underway {
    guint64 seed, bytes;
    bool may_cut;
    char stage[80];
};

static struct {
    GMutex mutex;
    GCond ended;
    GQueue recent, underway; /* the oldest first */
    guint64 bytes;           /* that the runs under way may need */
    gint failed_cells;       /* runs of a table that have no result */
} runs;

/* ---- recent runs ---- */

static void recent_clear(void *data)
{
    struct recent *recent = data;
    g_free(recent->key);
    real_engine.free(recent->outcome);
}

static struct recent *recent_find(const char *key)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    for (GList *at = runs.recent.head; at != NULL; at = at->next)
        if (g_str_equal(((struct recent *)at->data)->key, key))
            return g_atomic_rc_box_acquire(at->data);
    return NULL;
}

/* Reports tell the first failures, and a reduction continues from the last one. */
static void recent_keep(struct recent *recent)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    guint held = 0;
    while (held < runs.recent.length && ((struct recent *)g_queue_peek_nth(&runs.recent, held))->failed)
        held++;
    if (runs.recent.length == RECENT_MAX)
        g_atomic_rc_box_release_full(g_queue_pop_nth(&runs.recent, held < RECENT_MAX ? held : RECENT_MAX / 2),
                                     recent_clear);
    g_queue_push_tail(&runs.recent, g_atomic_rc_box_acquire(recent));
}

/* ---- runs under way ---- */

/* With many cores, the memory ends first. */
static void underway_begin(struct underway *run)
{
    guint64 limit_bytes = (guint64)sysconf(_SC_PHYS_PAGES) * (guint64)sysconf(_SC_PAGESIZE) / 2;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    while (runs.bytes > 0 && runs.bytes + run->bytes > limit_bytes)
        g_cond_wait(&runs.ended, &runs.mutex);
    runs.bytes += run->bytes;
    g_queue_push_tail(&runs.underway, run);
}

static void underway_end(struct underway *run)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    runs.bytes -= run->bytes;
    g_queue_remove(&runs.underway, run);
    g_cond_broadcast(&runs.ended);
}

static bool underway_watch(void *context, const char *stage)
{
    struct underway *run = context;
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    g_strlcpy(run->stage, stage, sizeof run->stage);
    return !run->may_cut || !cli_interrupted();
}

char *real_progress(char *text)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&runs.mutex);
    const struct underway *run = g_queue_peek_head(&runs.underway);
    if (run == NULL || run->stage[0] == '\0')
        return text;
    g_autofree char *before = text;
    return g_strdup_printf("%s; seed %" G_GUINT64_FORMAT ": %s", before, run->seed, run->stage);
}

/* ---- one run ---- */

void real_problem_say(guint64 seed, const char *problem)
{
    g_auto(GStrv) lines = g_strsplit(problem, "\n", -1);
    cli_say(stderr, "crashq: the run of seed %" G_GUINT64_FORMAT " has no result: %s\n", seed, lines[0]);
    for (char **line = lines + 1; *line != NULL; line++)
        cli_say(stderr, "%s\n", *line);
}

/* A cell of a table reports a run without a result, and the other cells go on. */
static bool is_cell(const struct world_shape *shape)
{
    return point_fault_set(shape->scenario) != NULL;
}

static struct real_outcome *outcome_make(const struct world_shape *shape, guint64 seed, unsigned wishes,
                                         char **ret_problem)
{
    struct underway run = {.seed = seed,
                           .bytes =
                               (guint64)real_engine.find(&shape->scenario->broker)->node_bytes_max * shape->node_count,
                           .may_cut = (wishes & REAL_MAY_CUT) != 0};
    underway_begin(&run);
    struct real_outcome *outcome = real_engine.perform(shape, seed, underway_watch, &run, ret_problem);
    underway_end(&run);
    if (outcome != NULL || (wishes & REAL_TENTATIVE) != 0)
        return outcome;
    if (is_cell(shape) ? !cli_interrupted() && g_atomic_int_add(&runs.failed_cells, 1) == 0 : cli_abandon())
        real_problem_say(seed, *ret_problem);
    return outcome;
}

/* A real run can change with the length of a text. So the cluster gets no key that only names or judges the run, and
 * a reduced or renamed scenario runs as before. */
static struct tree_node *tree_for_cluster(const struct scenario *scenario)
{
    static const char *const idle[] = {"description", "seed", "expect", "figures", "check", "program"};
    struct tree_node *tree = tree_copy(scenario->tree);
    for (size_t i = 0; i < G_N_ELEMENTS(idle); i++)
        tree_remove(tree, idle[i]);
    tree_put(tree, "name", tree_text("run", tree->at));
    tree_remove(tree_get(tree, "broker"), "dir");
    tree_remove(tree_get(tree, "broker"), "fault-length");
    return tree;
}

/* NULL: the run has no result, and the caller frees *ret_problem. *ret_new: it is not among the recent ones. */
static struct recent *recent_get(const struct world_shape *shape, guint64 seed, unsigned wishes, bool *ret_new,
                                 char **ret_problem)
{
    struct scenario bare = *shape->scenario;
    bare.tree = tree_for_cluster(shape->scenario);
    g_autofree struct world_shape *of_bare = g_memdup2(shape, sizeof *shape);
    of_bare->scenario = &bare;
    g_autofree char *text = tree_yaml(bare.tree), *directory = g_path_get_dirname(bare.file);
    g_autofree char *key = g_strdup_printf("%" G_GUINT64_FORMAT "\n%s\n%s\n%s", seed,
                                           real_engine.find(&bare.broker)->server, directory, text);
    struct recent *recent = (wishes & REAL_FRESH) == 0 ? recent_find(key) : NULL;
    struct real_outcome *outcome = recent == NULL ? outcome_make(of_bare, seed, wishes, ret_problem) : NULL;
    tree_free(bare.tree);
    *ret_new = outcome != NULL;
    if (outcome != NULL) {
        recent = g_atomic_rc_box_new(struct recent);
        *recent = (struct recent){.key = g_steal_pointer(&key), .outcome = outcome};
    }
    return recent;
}

struct run_result *real_run(const struct world_shape *shape, guint64 seed, unsigned wishes)
{
    g_autofree char *problem = NULL;
    gint64 began_us = g_get_monotonic_time();
    bool is_new = false;
    struct recent *recent = recent_get(shape, seed, wishes, &is_new, &problem);
    if (recent == NULL && (wishes & REAL_MAY_CUT) != 0 && (!is_cell(shape) || cli_interrupted()))
        return NULL;
    struct run_result *result = real_engine.judge(shape, seed, recent != NULL ? recent->outcome : NULL);
    result->wall_us = g_get_monotonic_time() - began_us;
    if (recent == NULL) {
        result->failure = g_strndup(problem, strcspn(problem, "\n"));
        return result;
    }
    if (is_new) {
        const struct experiment alone = {.scenario = shape->scenario, .shape = (struct world_shape *)shape};
        recent->failed = result->failure != NULL || properties_any(run_violated(&alone, result)) ||
                         run_failed_expectation(&alone, result) != NULL;
        recent_keep(recent);
    }
    g_atomic_rc_box_release_full(recent, recent_clear);
    return result;
}
