/* Reduces a failing run to a short scenario that fails for the same cause. */
#ifndef CRASHQ_SHRINK_H
#define CRASHQ_SHRINK_H

#include "commands/lab/search/failure.h"

struct shrunk {
    struct tree_node *tree; /* the scenario; names of recorded traffic are relative to the original file */
    guint64 seed;
    struct failure failure;
    guint64 runs; /* number of simulated runs */
};

/* NULL: this run does not fail, or it was interrupted. With `findings`, properties that are not promised count as
 * failures. After an interrupt later on, the result is the shortest scenario so far. The result does not depend on
 * `jobs`. */
struct shrunk *shrink_run(const struct scenario *scenario, guint64 seed, gboolean findings, guint jobs, gboolean quiet);
/* The same for a scenario of the swarm, with its seed. Its faults overlap, so the last one before the failure is no
 * part of the cause. The `fixed` keys stay. The result is also NULL if the run never ends, and no shorter one that
 * ends fails. */
struct shrunk *shrink_drawn(const struct scenario *scenario, const struct tree_node *fixed, guint jobs, gboolean quiet);
/* The same for the scenario of a check (small_check.h). NULL: it has no counterexample, or was interrupted. */
struct tree_node *shrink_checked(const struct scenario *scenario, const struct tree_node *fixed, guint jobs,
                                 gboolean quiet);
/* This cause, such as "durability broken"; free it with g_free(). */
char *shrink_drawn_cause(const struct failure *failure);
void shrunk_free(struct shrunk *shrunk);
/* command_shrink.c: runs the short scenario, and writes its results. `file` is the file of the original scenario.
 * Returns its text, which names the copies of recorded traffic; free it with g_free(). NULL: an error was printed, or
 * the run was interrupted. */
char *shrunk_write(struct shrunk *shrunk, const char *file, const struct output_options *output, const char *directory);

#endif
