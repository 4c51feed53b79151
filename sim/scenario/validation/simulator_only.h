/* Finds the settings that only crashq's own simulation implements. Commands for real brokers and programs must reject
 * them, because they would otherwise be ignored. */
#ifndef CRASHQ_SCENARIO_SIMULATOR_ONLY_H
#define CRASHQ_SCENARIO_SIMULATOR_ONLY_H

#include "sim/scenario/yaml/tree.h"

#define SIMULATOR_ONLY_ERROR                                                                                           \
    "%s is not supported with real brokers, real programs or audits: remove it, or simulate it with 'crashq run'"

struct scenario;

/* The first such setting in words, or NULL. *ret_at is its place in `root`, which may be NULL. */
const char *simulator_only_setting(const struct scenario *scenario, const struct tree_node *root, struct place *ret_at);

#endif
