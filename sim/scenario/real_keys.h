/* Lets the loader check the keys that only real/brokers understands. Without that folder, the hook is NULL. */
#ifndef CRASHQ_SCENARIO_REAL_KEYS_H
#define CRASHQ_SCENARIO_REAL_KEYS_H

#include "sim/scenario/yaml/tree.h"

/* Checks broker.workload and broker.known. The scenario's queues and faults must be loaded and valid. */
void real_keys_check(const struct scenario *scenario, const struct tree_node *section, struct problems *problems)
    __attribute__((weak));

#endif
