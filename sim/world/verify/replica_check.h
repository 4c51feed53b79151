/* Finds wrong replicated state before a client depends on it (`cluster.verify`). It compares a node's queues with the
 * other replicas at the same log position, and with a scratch node that recovers from the same disk.
 *
 * Call these functions between actions. They return the first difference, or MISMATCH_NONE. */
#ifndef CRASHQ_WORLD_REPLICA_CHECK_H
#define CRASHQ_WORLD_REPLICA_CHECK_H

#include "sim/world/world.h"

struct mismatch replica_check_peers(const struct world *world, uint32_t node);
/* `scratch` is a zeroed block of the node's size, and is zero again afterwards. */
struct mismatch replica_check_disk(const struct world *world, uint32_t node, void *scratch);
/* See replica_overdue_joiners(). */
struct mismatch replica_check_joiners(const struct world *world, uint32_t node, bool checked);

#endif
