/* The story of a counterexample: a step for each action, with its events.
 *
 * The start of the cluster is one step, and so is an election that nothing disturbs. Such an election consists of
 * actions of nodes without a fault, which concern no message, with one candidate. The last action is always a step of
 * its own, and so are all actions of two elections in the same term, because their details are the counterexample. */
#ifndef CRASHQ_CHECK_COUNTEREXAMPLE_H
#define CRASHQ_CHECK_COUNTEREXAMPLE_H

#include "sim/check/check.h"

struct json;

/* Repeats the actions from `start` (NULL: a new world), and writes their story as the object `key`. It does not read
 * the fingerprints of the trace. */
void counterexample_json(struct json *json, const char *key, const struct world_shape *shape,
                         const struct world_snapshot *start, const struct check_trace *trace);
/* What the broken property of a trace expected, and what happened. */
struct mismatch counterexample_mismatch(const struct world_shape *shape, const struct world_snapshot *start,
                                        const struct check_trace *trace);

#endif
