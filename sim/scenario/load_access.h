/* `connect` and `heartbeat-timeout` of a group of clients. */
#ifndef CRASHQ_SCENARIO_LOAD_ACCESS_H
#define CRASHQ_SCENARIO_LOAD_ACCESS_H

#include "sim/scenario/loading.h"

/* Completes `access` after bind_fields(). Returns the node that the clients try first, or SCENARIO_ANY_NODE. */
uint32_t access_read(struct loading *loading, const struct tree_node *group, uint32_t queue,
                     struct scenario_access *access);

#endif
