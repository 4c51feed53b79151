/* Tries candidates for a shorter scenario. Private to shrink.c. */
#ifndef CRASHQ_SHRINK_TRY_H
#define CRASHQ_SHRINK_TRY_H

#include "commands/lab/search/shrink.h"
#include "commands/study/runner/door.h"

struct shrinking {
    const char *file;
    struct tree_node *tree; /* the shortest scenario so far that fails */
    guint64 seed;           /* ... with this seed */
    int64_t broke_ns;       /* ... at this time */
    guint64 events;         /* ... after so many events in all */
    char *explained;        /* ... and with all defaults */
    gboolean endless;       /* ... but its run was stopped, because it had too many events */
    gboolean runs_are_short;
    const struct tree_node *fixed; /* see shrink_drawn(); NULL: the scenario was not drawn */
    const struct profile *profile; /* which each candidate keeps; NULL: any */
    struct failure failure;
    const char *check_cause; /* instead of `failure`, if the scenario is that of a check */
    guint64 states_max;      /* ... for each candidate */
    struct runner runner;
    guint64 runs;
};

/* NULL: the tree is not a valid scenario. */
struct scenario *tree_load(const char *file, const struct tree_node *tree);
/* Frees a shape and its scenario. */
void shape_unref(gpointer data);

/* An empty list of struct tree_node. */
GPtrArray *candidates_new(void);
/* Takes the first candidate that fails for the same cause. Returns its index, or -1. Frees the candidates. */
int candidates_try(struct shrinking *shrinking, GPtrArray *candidates);
/* The same for one candidate. */
gboolean candidate_try(struct shrinking *shrinking, struct tree_node *candidate);
/* Takes a candidate without a run. */
void candidate_take(struct shrinking *shrinking, struct tree_node *tree, const struct scenario *scenario, guint64 seed);

#endif
