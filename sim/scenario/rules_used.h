/* The rules of queues that a scenario asks for, beyond the defaults of its profile. */
#ifndef CRASHQ_SCENARIO_RULES_USED_H
#define CRASHQ_SCENARIO_RULES_USED_H

#include "sim/scenario/scenario.h"

/* Bits of enum profile_rule. */
unsigned rules_of_queue(const struct scenario_queue *queue);
unsigned rules_of_cluster(const struct scenario *scenario);
/* The name of the lowest of these rules: "dead letters". */
const char *rule_name(unsigned rules);

#endif
