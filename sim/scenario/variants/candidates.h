/* --faults together with `vary`. The rows of a table are its only sweep, so each combination of values becomes a
 * variant: a candidate. `generated.candidates` lists the values of each. */
#ifndef CRASHQ_SCENARIO_CANDIDATES_H
#define CRASHQ_SCENARIO_CANDIDATES_H

#include "sim/scenario/yaml/tree.h"

enum { CANDIDATES_MAX = 100 };
#define CANDIDATE_VARIANT "variant" /* among its values: the variant that it comes from */

struct loading;

/* Replaces `vary`, and the variants that `loading->only` selects. It applies `sets` to these variants, and
 * no later step may, because a varied value has the last word. False: there is no `vary`, and it has done nothing. */
bool candidates_generate(struct loading *loading, struct tree_node *root, const char *const *sets);

/* A mapping from each candidate's name to its values by path; NULL: the file has no candidates. */
static inline const struct tree_node *candidates_listed(const struct tree_node *source)
{
    return tree_get(tree_get(source, "generated"), "candidates");
}

#endif
