/* Reduces a failing run of a real broker with a workload. Its drawn operations become a list with the times at which
 * they ran, so each one keeps its place among the faults when others are removed.
 *
 * At last the steps get regular times, at which no two overlap. If the run still fails then, a script can repeat it. */
#include "commands/lab/search/internal.h"

#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

enum { RUNS_OF_SERVER = 300, RUNS_OF_CLUSTER = 60, PASSES_MAX = 4 };

#define STEP_NS (100 * NS_PER_MS)
#define BOOT_NS (900 * NS_PER_MS)

typedef GPtrArray *steps_getter(const struct tree_node *tree);

static GPtrArray *operations_of(const struct tree_node *tree)
{
    return tree_get(tree_get(tree, "broker"), "workload")->items;
}

static GPtrArray *faults_of(const struct tree_node *tree)
{
    return tree_get(tree, "faults")->items;
}

/* 0: the key is missing. */
static int64_t time_of(const struct tree_node *map, const char *key)
{
    const struct tree_node *time = tree_get(map, key);
    int64_t ns = 0;
    g_free(time != NULL ? value_duration(time->text, &ns) : NULL);
    return ns;
}

static void time_put(struct tree_node *map, const char *key, int64_t ns)
{
    g_autofree char *text = duration_text(ns);
    tree_put(map, key, tree_text(text, map->at));
}

static int64_t step_length_ns(const struct tree_node *step)
{
    return time_of(step, "for") + time_of(step, "restart");
}

static struct tree_node *duration_fit(struct tree_node *tree)
{
    int64_t end_ns = 0;
    const GPtrArray *lists[] = {operations_of(tree), faults_of(tree)};
    for (size_t list = 0; list < G_N_ELEMENTS(lists); list++)
        for (guint i = 0; i < lists[list]->len; i++)
            end_ns = MAX(end_ns, time_of(lists[list]->pdata[i], "at") + step_length_ns(lists[list]->pdata[i]));
    time_put(tree, "duration", (end_ns / NS_PER_S + 2) * NS_PER_S);
    return tree;
}

/* The steps from this time on, which becomes the beginning. */
static struct tree_node *steps_since(const GPtrArray *steps, int64_t from_ns)
{
    struct tree_node *list = tree_collection(TREE_LIST, (struct place){0});
    for (guint i = 0; i < steps->len; i++) {
        int64_t at_ns = time_of(steps->pdata[i], "at");
        if (at_ns < from_ns)
            continue;
        g_ptr_array_add(list->items, tree_copy(steps->pdata[i]));
        if (from_ns > 0)
            time_put(list->items->pdata[list->items->len - 1], "at", at_ns - from_ns);
    }
    return list;
}

/* Streams are independent, so it tries the last one alone, then the last two, four, ... */
static bool steps_list(struct shrinking *shrinking, const GPtrArray *operations, const GPtrArray *faults)
{
    GPtrArray *candidates = candidates_new();
    for (guint i = operations->len, streams = 0; i-- > 0;) {
        if (!g_str_has_prefix(tree_get(operations->pdata[i], "do")->text, "create"))
            continue;
        streams++;
        if (i > 0 && (streams & (streams - 1)) != 0)
            continue;
        int64_t from_ns = i > 0 ? time_of(operations->pdata[i], "at") : 0;
        struct tree_node *tree = tree_copy(shrinking->tree);
        tree_put(tree_get(tree, "broker"), "workload", steps_since(operations, from_ns));
        tree_put(tree, "faults", steps_since(faults, from_ns));
        g_ptr_array_add(candidates, duration_fit(tree));
    }
    return candidates_try(shrinking, candidates) >= 0;
}

/* Removes each operation on a message that is no longer published. */
static struct tree_node *orphans_remove(struct tree_node *tree)
{
    g_autoptr(GHashTable) published = g_hash_table_new(g_str_hash, g_str_equal);
    GPtrArray *operations = operations_of(tree);
    for (guint i = 0; i < operations->len; i++) {
        const char *verb = tree_get(operations->pdata[i], "do")->text;
        bool publishes = g_str_equal(verb, "publish") || g_str_equal(verb, "set");
        const struct tree_node *target = tree_get(operations->pdata[i], publishes ? "after" : "id");
        if (target != NULL && !g_hash_table_contains(published, target->text))
            g_ptr_array_remove_index(operations, i--);
        else if (publishes)
            g_hash_table_add(published, tree_get(operations->pdata[i], "id")->text);
    }
    return tree;
}

/* Removes halves of the steps behind the first `kept`, then quarters, and so on. Later ones go first, because they may
 * depend on earlier ones. */
static bool steps_thin(struct shrinking *shrinking, steps_getter *steps_of, guint kept)
{
    guint before = steps_of(shrinking->tree)->len;
    for (guint size = before - MIN(kept, before); size > 0; size = size > 1 ? (size + 1) / 2 : 0)
        for (guint end = steps_of(shrinking->tree)->len; end > kept && shrinking->runs < shrinking->real_runs_max;) {
            guint count = MIN(size, end - kept);
            struct tree_node *tree = tree_copy(shrinking->tree);
            end -= count;
            g_ptr_array_remove_range(steps_of(tree), end, count);
            candidate_try(shrinking, duration_fit(orphans_remove(tree)));
        }
    return steps_of(shrinking->tree)->len < before;
}

static bool steps_separate(struct shrinking *shrinking)
{
    struct tree_node *tree = tree_copy(shrinking->tree);
    g_autoptr(GPtrArray) steps = g_ptr_array_new();
    g_ptr_array_extend(steps, faults_of(tree), NULL, NULL);
    g_ptr_array_extend(steps, operations_of(tree), NULL, NULL);
    g_ptr_array_sort(steps, faults_compare);
    int64_t at_ns = 0;
    for (guint i = 0; i < steps->len; i++) {
        int64_t length_ns = step_length_ns(steps->pdata[i]);
        if (tree_get(steps->pdata[i], "at") != NULL)
            time_put(steps->pdata[i], "at", at_ns);
        at_ns += STEP_NS + (length_ns > 0 ? length_ns / STEP_NS * STEP_NS + BOOT_NS : 0);
    }
    return candidate_try(shrinking, duration_fit(tree));
}

/* A purge or a limit that keeps fewer messages needs fewer publishes. */
static bool counts_lower(struct shrinking *shrinking, const char *key)
{
    bool changed = false;
    for (guint i = 0; i < operations_of(shrinking->tree)->len; i++) {
        const struct tree_node *keep = tree_get(operations_of(shrinking->tree)->pdata[i], key);
        if (keep == NULL || g_str_equal(keep->text, "1"))
            continue;
        struct tree_node *tree = tree_copy(shrinking->tree);
        tree_put(operations_of(tree)->pdata[i], key, tree_text("1", tree->at));
        changed = candidate_try(shrinking, tree) || changed;
    }
    return changed;
}

/* Each compare-and-set needs the one before, but a publish can go alone. */
static void sets_simplify(struct shrinking *shrinking)
{
    struct tree_node *tree = tree_copy(shrinking->tree);
    bool has_sets = false;
    for (guint i = 0; i < operations_of(tree)->len; i++) {
        struct tree_node *operation = operations_of(tree)->pdata[i];
        if (!g_str_equal(tree_get(operation, "do")->text, "set"))
            continue;
        has_sets = true;
        tree_put(operation, "do", tree_text("publish", tree->at));
        tree_remove(operation, "after");
    }
    if (has_sets)
        candidate_try(shrinking, tree);
    else
        tree_free(tree);
}

/* A script can repeat a kill, but no power loss. */
static void power_losses_simplify(struct shrinking *shrinking)
{
    struct tree_node *tree = tree_copy(shrinking->tree);
    bool has_any = false;
    for (guint i = 0; i < faults_of(tree)->len; i++) {
        const GPtrArray *items = ((struct tree_node *)faults_of(tree)->pdata[i])->items;
        for (guint at = 0; at < items->len; at += 2) {
            struct tree_node *key = items->pdata[at];
            if (!g_str_equal(key->text, "power-off"))
                continue;
            has_any = true;
            g_free(key->text);
            key->text = g_strdup("kill");
        }
    }
    if (has_any)
        candidate_try(shrinking, tree);
    else
        tree_free(tree);
}

/* After a power loss, the load that runs alongside the workload can wait minutes for a timeout. */
static void drain_shorten(struct shrinking *shrinking)
{
    struct tree_node *tree = tree_copy(shrinking->tree), *drain = tree_collection(TREE_MAP, tree->at);
    time_put(drain, "for", NS_PER_S);
    tree_put(tree, "drain", drain);
    candidate_try(shrinking, tree);
}

static void key_remove(struct shrinking *shrinking, const char *key)
{
    struct tree_node *tree = tree_copy(shrinking->tree);
    tree_remove(tree, key);
    candidate_try(shrinking, tree);
}

bool workload_reduce(struct shrinking *shrinking)
{
    struct world_shape *shape = failure_shape(tree_load(shrinking->file, shrinking->tree));
    struct run_result *result = real_run(shape, shrinking->seed, REAL_MAY_CUT);
    const struct tree_node *operations = result != NULL ? result->history->operations : NULL;
    g_autoptr(GPtrArray) faults = explicit_faults(shape, shrinking->seed, shrinking->broke_ns);
    if (operations != NULL)
        shrinking->real_runs_max = shape->node_count == 1 ? RUNS_OF_SERVER : RUNS_OF_CLUSTER;
    bool is_listed = operations != NULL && steps_list(shrinking, operations->items, faults);
    run_result_free(result);
    shape_unref(shape);
    shrinking->real_runs_max *= is_listed;
    if (is_listed)
        drain_shorten(shrinking);
    bool changed = is_listed, is_separate = false;
    for (guint pass = 0; changed && pass < PASSES_MAX && !cli_interrupted(); pass++) {
        changed = steps_thin(shrinking, faults_of, 0);
        if (pass == 0)
            key_remove(shrinking, "consumers");
        power_losses_simplify(shrinking);
        sets_simplify(shrinking);
        changed = steps_thin(shrinking, operations_of, 1) || changed;
        for (const char *const *key = (const char *const[]){"keep", "messages", "history", NULL}; *key != NULL; key++)
            changed = counts_lower(shrinking, *key) || changed;
        shrinking->real_runs_max++; /* the last candidate always runs */
        bool separates = steps_separate(shrinking);
        changed = changed || (separates && !is_separate);
        is_separate |= separates;
    }
    if (is_listed) {
        shrinking->real_runs_max = shrinking->runs + 1;
        key_remove(shrinking, "drain");
    }
    return is_listed;
}
