/* The rules of queues and the limits of alarms: what the table of keys cannot say about them. */
#ifndef CRASHQ_SCENARIO_LOAD_RULES_H
#define CRASHQ_SCENARIO_LOAD_RULES_H

#include "sim/scenario/loading.h"

/* After queues, exchanges, clients and faults. */
void load_rules(struct loading *loading, const struct tree_node *root);

#endif
