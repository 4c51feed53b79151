/* Checks and completes the rules of queues and the limits of alarms, after their keys are read. */
#ifndef CRASHQ_SCENARIO_LOAD_RULES_H
#define CRASHQ_SCENARIO_LOAD_RULES_H

#include "sim/scenario/loading.h"

/* After queues, exchanges, clients and faults. */
void load_rules(struct loading *loading, const struct tree_node *root);

#endif
