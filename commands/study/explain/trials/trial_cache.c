/* See trial_cache.h. */
#include "commands/study/explain/trials/trial_cache.h"

#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/sections/partition_groups.h"
#include "sim/scenario/spellings/formats.h"

struct trial_cache {
    const struct scenario *scenario;
    const struct tree_node *source;

    GMutex loading;            /* protects the next three */
    struct tree_node *written; /* without defaults; NULL: it was not needed yet */
    struct tree_node *filled;  /* likewise */
    GHashTable *variations;    /* the arguments of --set -> struct variation */

    GMutex mutex; /* protects the next two */
    GCond stored;
    GHashTable *runs;    /* key -> struct run_result, or NULL */
    GHashTable *running; /* keys */
};

struct variation { /* both are NULL if it is invalid */
    struct scenario *scenario;
    struct experiment *experiment;
};

static void variation_free(void *data)
{
    struct variation *variation = data;
    experiment_free(variation->experiment);
    g_clear_pointer(&variation->scenario, scenario_free);
    g_free(variation);
}

struct trial_cache *trial_cache_new(const struct scenario *scenario, const struct tree_node *source)
{
    struct trial_cache *cache = g_atomic_rc_box_new0(struct trial_cache);
    cache->scenario = scenario;
    cache->source = source;
    cache->variations = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, variation_free);
    cache->runs = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)run_result_free);
    cache->running = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_mutex_init(&cache->loading);
    g_mutex_init(&cache->mutex);
    g_cond_init(&cache->stored);
    return cache;
}

struct trial_cache *trial_cache_ref(struct trial_cache *cache)
{
    return g_atomic_rc_box_acquire(cache);
}

static void cache_clear(void *data)
{
    struct trial_cache *cache = data;
    g_hash_table_unref(cache->runs); /* before the experiments, which have the names of their measures */
    g_hash_table_unref(cache->running);
    g_hash_table_unref(cache->variations);
    g_clear_pointer(&cache->written, tree_free);
    g_clear_pointer(&cache->filled, tree_free);
    g_mutex_clear(&cache->loading);
    g_mutex_clear(&cache->mutex);
    g_cond_clear(&cache->stored);
}

void trial_cache_unref(struct trial_cache *cache)
{
    g_atomic_rc_box_release_full(cache, cache_clear);
}

/* ---- scenarios ---- */

/* The variant or the point of a sweep, as a file of its own. */
static const struct tree_node *written_tree(struct trial_cache *cache)
{
    if (cache->source == NULL)
        return cache->scenario->tree;
    if (cache->written == NULL)
        cache->written = scenario_written_tree(cache->source, cache->scenario);
    return cache->written;
}

const struct tree_node *trial_cache_written_tree(struct trial_cache *cache)
{
    G_GNUC_UNUSED g_autoptr(GMutexLocker) locker = g_mutex_locker_new(&cache->loading);
    return written_tree(cache);
}

const struct tree_node *trial_cache_tree(struct trial_cache *cache)
{
    if (cache->scenario->tree != NULL)
        return cache->scenario->tree;
    g_mutex_lock(&cache->loading);
    if (cache->filled == NULL) {
        g_autoptr(GPtrArray) problems = NULL;
        struct scenario *filled = scenario_load_filled(cache->scenario->file, written_tree(cache), &problems);
        cache->filled = filled != NULL ? g_steal_pointer(&filled->tree) : tree_copy(written_tree(cache));
        g_clear_pointer(&filled, scenario_free);
    }
    g_mutex_unlock(&cache->loading);
    return cache->filled;
}

static struct variation *variation_new(struct trial_cache *cache, char **sets)
{
    struct tree_node *tree = tree_copy(written_tree(cache));
    struct problems laid;
    problems_init(&laid, cache->scenario->file);
    for (char **set = sets; *set != NULL; set++)
        set_lay(tree, *set, 0, &laid);
    format_translate_changes(tree, &laid);
    struct variation *variation = g_new0(struct variation, 1);
    g_autoptr(GPtrArray) problems = NULL;
    if (!problems_any(&laid))
        variation->scenario = scenario_load_tree(cache->scenario->file, tree, NULL, &problems);
    if (variation->scenario != NULL &&
        (scenario_nodes_left_out(variation->scenario) & ~nodes_below(cache->scenario->node_count)) != 0)
        g_clear_pointer(&variation->scenario, scenario_free); /* the added nodes would only bridge a partition */
    if (variation->scenario != NULL) {
        variation->scenario->has_fault_set = cache->scenario->has_fault_set; /* the tree has only its contents */
        variation->experiment = experiment_new(variation->scenario);
    }
    problems_clear(&laid);
    tree_free(tree);
    return variation;
}

struct experiment *trial_cache_experiment(struct trial_cache *cache, char **sets)
{
    g_autofree char *key = g_strjoinv("\n", sets);
    g_mutex_lock(&cache->loading);
    struct variation *variation = g_hash_table_lookup(cache->variations, key);
    if (variation == NULL) {
        variation = variation_new(cache, sets);
        g_hash_table_insert(cache->variations, g_steal_pointer(&key), variation);
    }
    g_mutex_unlock(&cache->loading);
    return variation->experiment;
}

/* ---- runs ---- */

bool trial_cache_find(struct trial_cache *cache, const char *key, struct run_result **ret_run)
{
    g_mutex_lock(&cache->mutex);
    while (g_hash_table_contains(cache->running, key))
        g_cond_wait(&cache->stored, &cache->mutex);
    bool found = g_hash_table_lookup_extended(cache->runs, key, NULL, (gpointer *)ret_run);
    if (!found)
        g_hash_table_add(cache->running, g_strdup(key));
    g_mutex_unlock(&cache->mutex);
    return found;
}

void trial_cache_store(struct trial_cache *cache, const char *key, struct run_result *run)
{
    g_mutex_lock(&cache->mutex);
    g_hash_table_insert(cache->runs, g_strdup(key), run);
    g_hash_table_remove(cache->running, key);
    g_cond_broadcast(&cache->stored);
    g_mutex_unlock(&cache->mutex);
}
