/* Keeps the scenarios and the runs of trials (trials.h), so that each is loaded or simulated once. Any thread may call
 * these functions, and all that they return lasts as long as the cache. */
#ifndef CRASHQ_EXPLAIN_TRIAL_CACHE_H
#define CRASHQ_EXPLAIN_TRIAL_CACHE_H

#include "commands/study/runs/runs.h"

/* `source` is as in struct trials. */
struct trial_cache *trial_cache_new(const struct scenario *scenario, const struct tree_node *source);
struct trial_cache *trial_cache_ref(struct trial_cache *cache);
void trial_cache_unref(struct trial_cache *cache);

/* The scenario as a file of its own: as it was written, and with all defaults. */
const struct tree_node *trial_cache_written_tree(struct trial_cache *cache);
const struct tree_node *trial_cache_tree(struct trial_cache *cache);
/* An experiment without results, for the scenario with these arguments of --set. NULL: it is invalid. */
struct experiment *trial_cache_experiment(struct trial_cache *cache, char **sets);

/* True: *ret_run is what was stored for this key, for which it may have waited. False: the caller is the first to ask,
 * and must call trial_cache_store(). */
bool trial_cache_find(struct trial_cache *cache, const char *key, struct run_result **ret_run);
/* Takes the run, which can be NULL. */
void trial_cache_store(struct trial_cache *cache, const char *key, struct run_result *run);

#endif
