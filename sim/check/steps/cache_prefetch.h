/* Speeds up the model checker: it loads the table entries for its next transitions into the processor's cache. A
 * transition is a chain of look-ups, and each of them misses the cache. The prefetch follows the chains of several
 * transitions side by side, so that their misses overlap. It changes nothing, so no result depends on it. */
#ifndef CRASHQ_CHECK_CACHE_PREFETCH_H
#define CRASHQ_CHECK_CACHE_PREFETCH_H

#include "sim/check/steps/memo.h"

#define PREFETCH_PATHS_MAX 16

struct prefetch_path {
    const uint32_t *tuple;
    struct known_input next;
};

/* Loads the contents of these states, and as many tuples behind them. */
void prefetch_states(const struct contents *contents, const uint32_t *const *tuples, uint32_t count, uint32_t width);
/* Follows each input to the step of an actor. It overwrites the paths. */
void prefetch_run(const struct memo *memo, struct prefetch_path *paths, uint32_t count);

#endif
