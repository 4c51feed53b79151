#ifndef CRASHQ_SCENARIO_LOAD_IN_SYNC_H
#define CRASHQ_SCENARIO_LOAD_IN_SYNC_H

#include "sim/scenario/loading.h"

/* After the queues, the clients and the model. Sets `confirms_early` and `remembered` of each queue. */
void load_in_sync(struct loading *loading, const struct tree_node *root);

#endif
