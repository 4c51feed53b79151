/* Finds the nodes that a `partition` of named nodes leaves out. They reach every group, so the cluster is not split.
 * That happens easily when nodes are added, and then looks like a gain in availability. */
#ifndef CRASHQ_SCENARIO_PARTITION_GROUPS_H
#define CRASHQ_SCENARIO_PARTITION_GROUPS_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

/* By any of its partitions. */
node_set scenario_nodes_left_out(const struct scenario *scenario);

/* Reports such nodes in a user's text. `groups` is the value of the fault's `partition`. */
struct loading;
void partition_check(struct loading *loading, const struct tree_node *root, const struct tree_node *groups,
                     const struct scenario_fault *fault);

#endif
