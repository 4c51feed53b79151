/* Reduces a failing run. First, the faults of the run are recorded, and replaced by explicit ones at fixed times. Then
 * parts of the scenario are removed and values are simplified, again and again, as long as the scenario still fails for
 * the same cause (delta debugging). */

#include "commands/lab/search/internal.h"
#include "commands/lab/search/swarm/swarm.h"
#include "models/base/units.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/value.h"

enum {
    ENDLESS_EVENTS = 200000, /* assumed for a run that does not end, to bound its candidates */
    CANDIDATES = 12, /* removals that are tried together */
    ROUNDS_MAX = 6,
    STATES_SPARE = 2000, /* that the check of a candidate may need, beyond twice those of the first one */
};

/* ---- removing parts ---- */

/* These keys stay: the duration has a long default, drain_censoring() sets the drain, and the others describe the
 * failure. */
static gboolean key_stays(const char *key)
{
    static const char *const keys[] = {"name", "seed", "duration", "drain", "expect", NULL};
    return g_strv_contains(keys, key);
}

/* [n1] is written as n1. */
static void list_unpack(struct tree_node *list)
{
    const struct tree_node *only = list->items->len == 1 ? list->items->pdata[0] : NULL;
    if (only == NULL || only->kind != TREE_TEXT)
        return;
    list->kind = TREE_TEXT;
    list->text = g_strdup(only->text);
    g_clear_pointer(&list->items, g_ptr_array_unref);
}

/* Removes part number `number` of a tree: a key or an item of a list, in the order of the file. False: there are fewer
 * parts; *number is then the rest. */
static gboolean part_remove(struct tree_node *tree, guint *number, gboolean top)
{
    enum tree_kind kind = tree->kind;
    guint step = tree->kind == TREE_MAP ? 2 : 1;
    for (guint i = 0; tree->kind != TREE_TEXT && i < tree->items->len; i += step) {
        const struct tree_node *name = tree->items->pdata[i];
        if (top && key_stays(name->text))
            continue;
        if (*number == 0 && kind == TREE_MAP)
            tree_remove(tree, name->text);
        else if (*number == 0)
            g_ptr_array_remove_index(tree->items, i);
        if (*number == 0)
            return TRUE;
        (*number)--;
        struct tree_node *value = tree->items->pdata[i + step - 1];
        if (!part_remove(value, number, FALSE))
            continue;
        if (value->kind == TREE_LIST)
            list_unpack(value);
        return TRUE;
    }
    return FALSE;
}

static struct tree_node *tree_without(const struct tree_node *tree, guint number)
{
    struct tree_node *copy = tree_copy(tree);
    if (part_remove(copy, &number, TRUE))
        return copy;
    tree_free(copy);
    return NULL;
}

/* Removes all values that are defaults. This changes nothing, so no run is needed. False: there was none. */
static gboolean defaults_remove(struct shrinking *shrinking)
{
    guint number = 0;
    gboolean changed = FALSE;
    for (struct tree_node *shorter; (shorter = tree_without(shrinking->tree, number)) != NULL;) {
        struct scenario *scenario = tree_load(shrinking->file, shorter);
        g_autofree char *explained = scenario != NULL ? scenario_explain(scenario, 1) : NULL;
        gboolean same = g_strcmp0(explained, shrinking->explained) == 0;
        if (same)
            candidate_take(shrinking, shorter, scenario, shrinking->seed);
        else
            tree_free(shorter);
        if (scenario != NULL)
            scenario_free(scenario);
        number += !same;
        changed = changed || same;
    }
    return changed;
}

static gboolean parts_remove(struct shrinking *shrinking)
{
    gboolean changed = FALSE;
    for (guint number = 0; !cli_interrupted();) {
        GPtrArray *candidates = candidates_new();
        struct tree_node *shorter = NULL;
        for (guint i = 0; i < CANDIDATES && (shorter = tree_without(shrinking->tree, number + i)) != NULL; i++)
            g_ptr_array_add(candidates, shorter);
        int taken = candidates_try(shrinking, candidates);
        changed = changed || taken >= 0;
        number += taken >= 0 ? (guint)taken : CANDIDATES;
        if (taken < 0 && shorter == NULL)
            break;
    }
    return changed;
}

/* ---- simplifying values ---- */

/* Finds value number `number` of a tree, in the order of the file, with its key. NULL: there are fewer. */
static struct tree_node *value_find(struct tree_node *tree, const char *key, guint *number, gboolean top,
                                    const char **ret_key)
{
    if (tree->kind == TREE_TEXT) {
        *ret_key = key;
        return (*number)-- == 0 ? tree : NULL;
    }
    guint step = tree->kind == TREE_MAP ? 2 : 1;
    for (guint i = 0; i < tree->items->len; i += step) {
        const char *name = step == 2 ? ((const struct tree_node *)tree->items->pdata[i])->text : key;
        struct tree_node *found = NULL;
        if (!top || !key_stays(name) || g_str_equal(name, "duration"))
            found = value_find(tree->items->pdata[i + step - 1], name, number, FALSE, ret_key);
        if (found != NULL)
            return found;
    }
    return NULL;
}

/* With `load`, only those on which the length of a run depends. */
static gboolean values_simplify(struct shrinking *shrinking, gboolean load)
{
    static const char *const load_keys[] = {"rate", "count", "nodes", NULL};
    gboolean changed = FALSE;
    for (guint number = 0; !cli_interrupted(); number++) {
        const char *key;
        guint left = number;
        const struct tree_node *value = value_find(shrinking->tree, "", &left, TRUE, &key);
        if (value == NULL)
            break;
        if (load && !g_strv_contains(load_keys, key))
            continue;
        g_autoptr(GPtrArray) simpler = values_simpler(key, value->text);
        GPtrArray *candidates = candidates_new();
        for (guint i = 0; i < simpler->len; i++) {
            struct tree_node *copy = tree_copy(shrinking->tree);
            left = number;
            struct tree_node *changing = value_find(copy, "", &left, TRUE, &key);
            g_free(changing->text);
            changing->text = g_strdup(simpler->pdata[i]);
            g_ptr_array_add(candidates, copy);
        }
        changed = candidates_try(shrinking, candidates) >= 0 || changed;
    }
    return changed;
}

/* Replaces recorded or answered arrivals by random ones, which need no file. */
static void arrivals_simplify(struct shrinking *shrinking)
{
    static const char *const others[] = {"arrivals", "closed-loop"};
    const struct tree_node *producers = tree_get(shrinking->tree, "producers");
    guint items = producers != NULL ? producers->items->len : 0; /* a taken candidate frees this tree */
    for (guint i = 0; i < items; i += 2)
        for (guint other = 0; other < G_N_ELEMENTS(others); other++) {
            producers = tree_get(shrinking->tree, "producers");
            if (tree_get(producers->items->pdata[i + 1], others[other]) == NULL)
                continue;
            GPtrArray *candidates = candidates_new();
            for (guint rate = 10; rate <= 1000; rate *= 10) {
                struct tree_node *copy = tree_copy(shrinking->tree);
                struct tree_node *producer = tree_get(copy, "producers")->items->pdata[i + 1];
                g_autofree char *text = g_strdup_printf("%u/s", rate);
                tree_remove(producer, others[other]);
                tree_put(producer, "rate", tree_text(text, producer->at));
                g_ptr_array_add(candidates, copy);
            }
            candidates_try(shrinking, candidates);
        }
}

/* ---- faults ---- */

/* 0: the key is missing, or has a random time. */
static int64_t time_ns(const struct tree_node *map, const char *key)
{
    const struct tree_node *time = tree_get(map, key);
    int64_t ns = 0;
    g_free(time != NULL ? value_duration(time->text, &ns) : NULL);
    return ns;
}

static int64_t fault_at_ns(const struct tree_node *fault)
{
    return time_ns(fault, "at");
}

gint faults_compare(gconstpointer a, gconstpointer b)
{
    int64_t x = fault_at_ns(*(struct tree_node *const *)a), y = fault_at_ns(*(struct tree_node *const *)b);
    return x < y ? -1 : x > y;
}

/* The time of the first fault; 0: a fault has no fixed time, or there is none. */
static int64_t faults_first_ns(const GPtrArray *faults, guint from)
{
    int64_t first_ns = from < faults->len ? INT64_MAX : 0;
    for (guint i = from; i < faults->len; i++)
        first_ns = MIN(first_ns, fault_at_ns(faults->pdata[i]));
    return first_ns;
}

/* Changes a time of the scenario. */
static void time_shift(struct tree_node *map, const char *key, int64_t earlier_ns)
{
    const struct tree_node *time = tree_get(map, key);
    int64_t ns;
    g_autofree char *problem = value_duration(time->text, &ns);
    g_autofree char *text = problem == NULL ? duration_text(ns - earlier_ns) : g_strdup(time->text);
    tree_put(map, key, tree_text(text, map->at));
}

/* Replaces the faults of a scenario by these, from number `from` on. The load phase and all faults begin earlier by
 * this time. */
static struct tree_node *tree_with_faults(const struct tree_node *tree, const GPtrArray *faults, guint from,
                                          int64_t earlier_ns)
{
    struct tree_node *copy = tree_copy(tree), *list = tree_collection(TREE_LIST, tree->at);
    for (guint i = from; i < faults->len; i++)
        g_ptr_array_add(list->items, tree_copy(faults->pdata[i]));
    for (guint i = 0; earlier_ns > 0 && i < list->items->len; i++)
        time_shift(list->items->pdata[i], "at", earlier_ns);
    if (earlier_ns > 0)
        time_shift(copy, "duration", earlier_ns);
    tree_put(copy, "faults", list);
    return copy;
}

/* Replaces the faults by those that struck before the failure, at fixed times: only the last one, the last two, ...
 * Candidates with little time before the first fault come first, because their runs are short. */
static void faults_fix(struct shrinking *shrinking)
{
    static const int64_t firsts_ns[] = {NS_PER_S, 10 * NS_PER_S, INT64_MAX};
    struct world_shape *shape = failure_shape(tree_load(shrinking->file, shrinking->tree));
    g_autoptr(GPtrArray) faults = explicit_faults(shape, shrinking->seed, shrinking->broke_ns);
    GPtrArray *candidates = candidates_new();
    for (size_t i = 0; i < G_N_ELEMENTS(firsts_ns); i++)
        for (guint count = MIN(1, faults->len), last = 0; count != last; count = MIN(count * 2, faults->len)) {
            int64_t earlier_ns = faults_first_ns(faults, faults->len - count) - firsts_ns[i];
            g_ptr_array_add(candidates, tree_with_faults(shrinking->tree, faults, faults->len - count, earlier_ns));
            last = count;
        }
    candidates_try(shrinking, candidates);
    shape_unref(shape);
}

/* Moves all faults to an earlier time, and keeps the time between them. */
static gboolean faults_hasten(struct shrinking *shrinking)
{
    static const int64_t firsts_ns[] = {NS_PER_S, 2 * NS_PER_S, 5 * NS_PER_S, 10 * NS_PER_S, 20 * NS_PER_S};
    const struct tree_node *faults = tree_get(shrinking->tree, "faults");
    int64_t first_ns = faults != NULL ? faults_first_ns(faults->items, 0) : 0;
    GPtrArray *candidates = candidates_new();
    for (size_t i = 0; i < G_N_ELEMENTS(firsts_ns) && firsts_ns[i] < first_ns; i++)
        g_ptr_array_add(candidates, tree_with_faults(shrinking->tree, faults->items, 0, first_ns - firsts_ns[i]));
    return candidates_try(shrinking, candidates) >= 0;
}

/* Lists the faults in the order in which they strike. This can change a run, because it changes their names. */
static void faults_order(struct shrinking *shrinking)
{
    struct tree_node *copy = tree_copy(shrinking->tree), *faults = tree_get(copy, "faults");
    if (faults != NULL)
        g_ptr_array_sort(faults->items, faults_compare);
    candidate_try(shrinking, copy);
}

/* ---- the whole ---- */

static struct tree_node *tree_with_duration(const struct tree_node *tree, int64_t duration_ns)
{
    g_autofree char *text = duration_text(duration_ns);
    struct tree_node *copy = tree_copy(tree);
    tree_put(copy, "duration", tree_text(text, copy->at));
    return copy;
}

/* Ends the load phase as soon after the failure as possible, because its length decides the cost of all later runs.
 * Some failures, such as a retry storm, are certain only long after their first sign, so the margin doubles until it
 * reaches the current end. A real broker has too few runs for that. */
static void duration_cut(struct shrinking *shrinking)
{
    static const int64_t margins_ns[] = {NS_PER_S, 5 * NS_PER_S, 20 * NS_PER_S};
    int64_t broke_ns = shrinking->broke_ns / NS_PER_S * NS_PER_S;
    int64_t left_ns = shrinking->real ? 0 : time_ns(shrinking->tree, "duration") - broke_ns;
    GPtrArray *candidates = candidates_new();
    for (size_t i = 0; i < G_N_ELEMENTS(margins_ns); i++)
        g_ptr_array_add(candidates, tree_with_duration(shrinking->tree, broke_ns + margins_ns[i]));
    for (int64_t margin_ns = 40 * NS_PER_S; margin_ns < left_ns; margin_ns *= 2)
        g_ptr_array_add(candidates, tree_with_duration(shrinking->tree, broke_ns + margin_ns));
    candidates_try(shrinking, candidates);
}

/* Ends the run with its load phase, because a broker with a bug can be very busy afterwards. A loss needs the whole
 * run: until its end, a message can still return. */
static void drain_censoring(struct shrinking *shrinking)
{
    if (shrinking->failure.property == NULL ||
        g_str_equal(shrinking->failure.property, property_name(PROPERTY_DURABILITY)))
        return;
    struct tree_node *copy = tree_copy(shrinking->tree), *drain = tree_collection(TREE_MAP, copy->at);
    tree_put(drain, "for", tree_text("0s", copy->at));
    tree_put(copy, "drain", drain);
    candidate_try(shrinking, copy);
}

static void drain_remove(struct shrinking *shrinking)
{
    struct tree_node *copy = tree_copy(shrinking->tree);
    tree_remove(copy, "drain");
    candidate_try(shrinking, copy);
}

/* Whether `expect` with this entry alone has the failed expectation. */
static gboolean expectation_is(const struct scenario *scenario, guint entry, const struct failure *failure)
{
    struct tree_node *tree = tree_copy(scenario->tree), *expect = tree_get(tree, "expect");
    for (guint i = expect->items->len; i > 0; i -= 2)
        if (i - 2 != entry)
            tree_remove(expect, ((const struct tree_node *)expect->items->pdata[i - 2])->text);
    struct scenario *alone = tree_load(scenario->file, tree);
    gboolean found = FALSE;
    for (uint32_t i = 0; alone != NULL && i < alone->expectation_count; i++)
        found = found || g_strcmp0(alone->expectations[i].text, failure->expectation) == 0;
    if (alone != NULL)
        scenario_free(alone);
    tree_free(tree);
    return found;
}

/* The scenario, named after its failure and with only the failed expectation. */
static struct tree_node *tree_of_failure(const struct scenario *scenario, const struct failure *failure)
{
    struct tree_node *tree = tree_copy(scenario->tree), *expect = tree_get(tree, "expect");
    for (guint i = expect != NULL ? expect->items->len : 0; i > 0; i -= 2)
        if (!expectation_is(scenario, i - 2, failure))
            tree_remove(expect, ((const struct tree_node *)expect->items->pdata[i - 2])->text);
    if (expect != NULL && expect->items->len == 0)
        tree_remove(tree, "expect");
    tree_remove(tree, "description");
    g_autofree char *name = failure_text(failure);
    tree_put(tree, "name", tree_text(name, tree->at));
    return tree;
}

/* Removes halves of the list of faults, then quarters, and so on. */
static void faults_thin(struct shrinking *shrinking)
{
    const struct tree_node *faults = tree_get(shrinking->tree, "faults");
    for (guint size = faults != NULL ? faults->items->len : 0; size > 0; size /= 2)
        for (guint from = 0; from + size <= tree_get(shrinking->tree, "faults")->items->len;) {
            struct tree_node *copy = tree_copy(shrinking->tree);
            g_ptr_array_remove_range(tree_get(copy, "faults")->items, from, size);
            from += candidate_try(shrinking, copy) ? 0 : size;
        }
}

/* ---- on a real broker ---- */

/* The time at which the last of the first `count` faults ends, or begins if it has no fixed length. */
static int64_t faults_end_ns(const GPtrArray *faults, guint count)
{
    int64_t end_ns = 0;
    for (guint i = 0; i < count; i++) {
        const struct tree_node *fault = faults->pdata[i];
        end_ns = MAX(end_ns, fault_at_ns(fault) + time_ns(fault, "for") + time_ns(fault, "restart"));
    }
    return end_ns;
}

/* With these faults, the first of them at 5 s, and a load phase that ends shortly after the last one. */
static struct tree_node *tree_of_episodes(const struct tree_node *tree, const GPtrArray *faults, guint from)
{
    const int64_t margin_ns = 5 * NS_PER_S;
    int64_t earlier_ns = MAX(faults_first_ns(faults, from) - margin_ns, 0) / NS_PER_S * NS_PER_S;
    struct tree_node *copy = tree_with_faults(tree, faults, from, earlier_ns);
    int64_t end_ns = (faults_end_ns(faults, faults->len) - earlier_ns + margin_ns) / NS_PER_S * NS_PER_S;
    g_autofree char *text = duration_text(end_ns);
    if (end_ns < time_ns(copy, "duration"))
        tree_put(copy, "duration", tree_text(text, copy->at));
    return copy;
}

/* An episode is a chain of overlapping faults. It tries the last one before the failure, the last two, four, ... */
static bool episodes_try(struct shrinking *shrinking)
{
    struct world_shape *shape = failure_shape(tree_load(shrinking->file, shrinking->tree));
    g_autoptr(GPtrArray) faults = explicit_faults(shape, shrinking->seed, shrinking->broke_ns);
    GPtrArray *candidates = candidates_new();
    guint episodes = 0;
    for (guint from = faults->len; from-- > 0;) {
        if (from > 0 && fault_at_ns(faults->pdata[from]) <= faults_end_ns(faults, from))
            continue;
        episodes++;
        if (from == 0 || (episodes & (episodes - 1)) == 0)
            g_ptr_array_add(candidates, tree_of_episodes(shrinking->tree, faults, from));
    }
    shape_unref(shape);
    return candidates_try(shrinking, candidates) >= 0;
}

/* A few dozen runs suffice only for the faults and the times. */
static void real_reduce(struct shrinking *shrinking)
{
    if (tree_get(shrinking->tree, "faults") == NULL || !episodes_try(shrinking))
        duration_cut(shrinking);
    faults_thin(shrinking);
    const struct tree_node *faults = tree_get(shrinking->tree, "faults");
    if (faults != NULL && faults->items->len > 0)
        candidate_try(shrinking, tree_of_episodes(shrinking->tree, faults->items, 0));
    if (tree_get(shrinking->tree, "drain") != NULL)
        drain_remove(shrinking);
    defaults_remove(shrinking);
}

static void all_defaults_remove(struct shrinking *shrinking)
{
    while (defaults_remove(shrinking)) /* a mapping may have become empty */
        ;
}

/* The load goes first, because all later runs get cheaper. A storm counts only if the queue kept up before it, and a
 * smaller system needs the time before the first fault to show that. */
static void settings_reduce(struct shrinking *shrinking)
{
    bool hastens_last = shrinking->failure.in_storm;
    values_simplify(shrinking, TRUE);
    gboolean changed = TRUE;
    for (guint round = 0; changed && round < ROUNDS_MAX && !cli_interrupted(); round++) {
        changed = !hastens_last && faults_hasten(shrinking);
        changed = parts_remove(shrinking) || changed;
        changed = values_simplify(shrinking, FALSE) || changed;
        changed = (hastens_last && faults_hasten(shrinking)) || changed;
    }
}

/* The scenario has no defaults. Most candidates never fail, and each of them costs all its seeds. So a few seeds find
 * the easy reductions first, and only the small scenario that remains gets more seeds. */
static void shrinking_reduce(struct shrinking *shrinking)
{
    if (shrinking->real && !workload_reduce(shrinking))
        real_reduce(shrinking);
    if (shrinking->real)
        return;
    drain_censoring(shrinking);
    duration_cut(shrinking);
    if (tree_get(shrinking->tree, "faults") != NULL)
        faults_fix(shrinking);
    duration_cut(shrinking);
    shrinking->runs_are_short = TRUE;
    arrivals_simplify(shrinking);
    shrinking->tries_few_seeds = true;
    settings_reduce(shrinking);
    shrinking->tries_few_seeds = false;
    settings_reduce(shrinking);
    faults_order(shrinking);
    if (tree_get(shrinking->tree, "drain") != NULL)
        drain_remove(shrinking);
}

static void shrinking_begin(struct shrinking *shrinking, guint jobs, gboolean quiet)
{
    shrinking->runner = runner_new(jobs, quiet);
    shrinking->rejected = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
}

static void shrinking_end(struct shrinking *shrinking)
{
    progress_end(&shrinking->runner.progress);
    g_free(shrinking->explained);
    g_hash_table_unref(shrinking->rejected);
}

static struct shrunk *shrunk_new(struct shrinking *shrinking)
{
    struct shrunk *shrunk = g_new0(struct shrunk, 1);
    g_autofree char *seed = g_strdup_printf("%" G_GUINT64_FORMAT, shrinking->seed);
    if (shrinking->seed == 1)
        tree_remove(shrinking->tree, "seed");
    else
        tree_put(shrinking->tree, "seed", tree_text(seed, shrinking->tree->at));
    shrunk->tree = g_steal_pointer(&shrinking->tree);
    shrunk->seed = shrinking->seed;
    shrunk->failure = shrinking->failure;
    shrunk->runs = shrinking->runs;
    shrunk->events = shrinking->events_total;
    return shrunk;
}

/* A design is compared with all its defaults, because some depend on other keys. The list of changes omits them. */
static struct shrunk *written_reduce(struct shrinking *shrinking)
{
    struct tree_node *whole = design_extract(shrinking->tree);
    shrinking->fixed = shrinking->keeps_design ? whole : NULL;
    all_defaults_remove(shrinking);
    struct tree_node *written = design_extract(shrinking->tree);
    shrinking_reduce(shrinking);
    struct shrunk *shrunk = shrunk_new(shrinking);
    struct scenario *reduced = tree_load(shrinking->file, shrunk->tree);
    shrunk->removed = settings_missing(written, reduced);
    scenario_free(reduced);
    tree_free(written);
    tree_free(whole);
    return shrunk;
}

struct shrunk *shrink_run(const struct scenario *scenario, guint64 seed, unsigned flags, guint jobs, gboolean quiet)
{
    struct shrinking shrinking = {.file = scenario->file, .seed = seed, .profile = scenario->profile, .runs = 1};
    struct world_shape *shape = failure_shape(scenario);
    struct shrunk *shrunk = NULL;
    int64_t cut_ns;
    shrinking.real = scenario_is_real(scenario);
    shrinking_begin(&shrinking, jobs, quiet);
    struct run_result *result = run_one(shape, seed, TRUE, &cut_ns);
    if (result != NULL && failure_find(shape, result, flags & SHRINK_FINDINGS, &shrinking.failure)) {
        shrinking.failure.is_late |= result->history != NULL && result->history->operations != NULL;
        shrinking.tree = tree_of_failure(scenario, &shrinking.failure);
        struct scenario *named = tree_load(scenario->file, shrinking.tree);
        shrinking.explained = scenario_explain(named, 1);
        scenario_free(named);
        original_locate(&shrinking, shape, result);
        shrinking.events = result->totals.events;
        shrinking.keeps_design = flags & SHRINK_KEEP_DESIGN;
        shrunk = written_reduce(&shrinking);
    }
    shrinking_end(&shrinking);
    run_result_free(result);
    shape_free(shape);
    return shrunk;
}

/* ---- drawn scenarios ---- */

/* The drawn keys, with the failed expectation. The random values of a fault depend on its name, so each gets the name
 * of its position: the others then strike as before when one is removed. */
static struct tree_node *tree_of_drawn(const struct scenario *scenario, const struct failure *failure)
{
    struct tree_node *full = tree_of_failure(scenario, failure), *tree = tree_collection(TREE_MAP, full->at);
    g_autofree char *name = shrink_generated_cause(failure);
    tree_put(tree, "name", tree_text(name, tree->at));
    for (guint i = 0; i < full->items->len; i += 2) {
        const char *key = ((const struct tree_node *)full->items->pdata[i])->text;
        const struct tree_node *value = tree_get(key_stays(key) ? full : scenario->source, key);
        if (value != NULL && tree_get(tree, key) == NULL)
            tree_put(tree, key, tree_copy(value));
    }
    const struct tree_node *faults = tree_get(tree, "faults");
    for (guint i = 0; faults != NULL && i < faults->items->len; i++)
        tree_put(faults->items->pdata[i], "name", tree_take(tree_get(full, "faults")->items->pdata[i], "name"));
    tree_free(full);
    return tree;
}

/* Settings go while faults still recur, because such a scenario fails with many seeds. */
static void drawn_reduce(struct shrinking *shrinking)
{
    if (!shrinking->real) {
        drain_censoring(shrinking);
        faults_thin(shrinking);
        parts_remove(shrinking);
    }
    if (shrinking->endless)
        return;
    all_defaults_remove(shrinking);
    shrinking_reduce(shrinking);
}

struct shrunk *shrink_drawn(const struct scenario *scenario, const struct tree_node *fixed, guint jobs, gboolean quiet)
{
    struct shrinking shrinking = {.file = scenario->file, .seed = scenario->seed, .drawn = true, .fixed = fixed};
    shrinking.real = scenario_is_real(scenario);
    struct world_shape *shape = failure_shape(scenario);
    struct shrunk *shrunk = NULL;
    shrinking_begin(&shrinking, jobs, quiet);
    struct run_result *result = run_one_bounded(shape, scenario->seed, swarm_events_max(scenario));
    if (failure_find(shape, result, FALSE, &shrinking.failure)) {
        shrinking.tree = tree_of_drawn(scenario, &shrinking.failure);
        shrinking.explained = scenario_explain(scenario, 1);
        shrinking.endless = run_was_cut(shape, result);
        original_locate(&shrinking, shape, result);
        shrinking.events = shrinking.endless ? ENDLESS_EVENTS : result->totals.events;
        drawn_reduce(&shrinking);
        shrunk = shrunk_new(&shrinking);
    }
    if (shrinking.endless)
        g_clear_pointer(&shrunk, shrunk_free);
    shrinking_end(&shrinking);
    run_result_free(result);
    shape_free(shape);
    return shrunk;
}

/* ---- drawn checks ---- */

/* Most keys are times and rates, which a check ignores. So whole sections go first. */
static void checked_reduce(struct shrinking *shrinking)
{
    static const char *const of_runs[] = {"seed", "duration", "drain"};
    for (size_t i = 0; i < G_N_ELEMENTS(of_runs); i++) {
        struct tree_node *copy = tree_copy(shrinking->tree);
        tree_remove(copy, of_runs[i]);
        candidate_try(shrinking, copy);
    }
    gboolean changed = TRUE;
    for (guint round = 0; changed && round < ROUNDS_MAX && !cli_interrupted(); round++) {
        changed = parts_remove(shrinking);
        changed = values_simplify(shrinking, FALSE) || changed;
    }
}

struct tree_node *shrink_checked(const struct scenario *scenario, const struct tree_node *fixed, guint jobs,
                                 gboolean quiet)
{
    struct shrinking shrinking = {.file = scenario->file, .fixed = fixed};
    struct small_check *check = small_check_run(scenario, SMALL_CHECK_STATES_MAX);
    if (check != NULL && check->cause != NULL) {
        shrinking.check_cause = check->cause;
        shrinking.states_max = MIN(2 * check->checked.result.states + STATES_SPARE, SMALL_CHECK_STATES_MAX);
        shrinking.tree = tree_collection(TREE_MAP, scenario->source->at);
        tree_put(shrinking.tree, "name", tree_text(check->cause, shrinking.tree->at));
        for (guint i = 0; i < scenario->source->items->len; i += 2) {
            const char *key = ((const struct tree_node *)scenario->source->items->pdata[i])->text;
            if (!g_str_equal(key, "name") && !g_str_equal(key, "description"))
                tree_put(shrinking.tree, key, tree_copy(scenario->source->items->pdata[i + 1]));
        }
        shrinking_begin(&shrinking, jobs, quiet);
        checked_reduce(&shrinking);
        shrinking_end(&shrinking);
    }
    small_check_free(check);
    if (cli_interrupted())
        g_clear_pointer(&shrinking.tree, tree_free);
    return shrinking.tree;
}

void shrunk_free(struct shrunk *shrunk)
{
    if (shrunk == NULL)
        return;
    failure_clear(&shrunk->failure);
    tree_free(shrunk->tree);
    g_clear_pointer(&shrunk->removed, g_ptr_array_unref);
    g_free(shrunk);
}
