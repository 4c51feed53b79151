/* Finds a new counterexample for a reproducer whose actions belong to another release. */
#ifndef CRASHQ_SEARCH_AGAIN_H
#define CRASHQ_SEARCH_AGAIN_H

#include "commands/lab/replay/check_terms.h"

struct new_search {
    GPtrArray *actions;     /* char*, owned: the way to the property, or else to a violation; NULL: there is none */
    const char *stopped_by; /* such as "time"; NULL: it ended by itself */
    guint64 states;
};

/* Checks the scenario within its own bounds. `start` is that of check_start(). */
struct new_search search_again(const struct world_shape *shape, const struct world_snapshot *start,
                               const char *property, gboolean quiet);

#endif
