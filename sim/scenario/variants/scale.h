/* `scale: K` simulates one K-th of a system that is made of identical parts. The loader rewrites the tree of such a
 * scenario before it reads it, so the simulator runs an ordinary small system. The new tree records what was done:
 *
 *     scale: {factor: 25, changes: {queues.events.partitions: [300, 12], ...}}
 *
 * A tree with this record is not scaled again, but its runs are still judged as scaled runs. */
#ifndef CRASHQ_SCENARIO_SCALE_H
#define CRASHQ_SCENARIO_SCALE_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

#define SCALE_MAX 10000
/* Relative errors. tests/sim/scenario/variants/test_accuracy.py measures them: about one time in ten is off by more
 * than the first, so verdicts allow for the second. */
#define SCALE_ERROR 0.15
#define SCALE_TIME_ERROR 0.3
#define SCALE_POOL_MIN 4 /* with fewer workers or slots, one long job holds up most of the work */

struct loading;
/* The scaled copy of a tree whose profile is filled in. NULL: nothing is to be scaled, or a problem was reported. */
struct tree_node *scale_apply(struct loading *loading, const struct tree_node *root);
/* The factor in the record of a tree, or 1. Every scaled scenario keeps its `tree`. */
uint32_t scale_factor(const struct tree_node *root);
/* Whether whole queues were left out, so that the others are as large as before. */
static inline bool scale_omits_queues(const struct tree_node *root)
{
    return tree_get(tree_get(tree_get(root, "scale"), "changes"), "queues") != NULL;
}

/* ---- scale_fit.c ---- */

/* Whether so many parts, dealt out in turn, load these places evenly. */
bool scale_is_even(uint64_t parts, uint64_t places);
/* Why a scaled scenario would not behave like the full system, or NULL. The caller frees the text. */
char *scale_misfit(const struct scenario *scaled, const struct tree_node *root, struct place *ret_at);
/* The error of a time that comes on top of SCALE_TIME_ERROR. */
double scale_slack_s(const struct scenario *scaled);

#endif
