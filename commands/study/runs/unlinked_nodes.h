/* Explains why a fault between nodes had no effect on a design whose nodes do not talk to each other, such as active
 * replication, and what to write instead. */
#ifndef CRASHQ_UNLINKED_NODES_H
#define CRASHQ_UNLINKED_NODES_H

#include "sim/world/shape/shape.h"

/* Whether the fault names links between nodes, although the nodes have none. */
bool fault_needs_node_links(const struct world_shape *shape, const struct scenario_fault *fault);
/* "active nodes have no links to each other. To include the clients' links, write ...". The caller frees it. */
char *unlinked_nodes_reason(const struct scenario *scenario, const struct scenario_fault *fault);

#endif
