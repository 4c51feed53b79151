#ifndef CRASHQ_SCENARIO_LOAD_LOGS_H
#define CRASHQ_SCENARIO_LOAD_LOGS_H

#include "sim/scenario/loading.h"

/* After the queues, the clients and the model. Decides which queues are logs, and gives them the settings that every
 * log has. */
void load_log_conflicts(struct loading *loading, const struct tree_node *root);
/* Before the faults, which can name them: adds the further queues of logs.h. */
void load_logs(struct loading *loading, const struct tree_node *root);
/* Gives them the settings that load_rules() has changed. */
void load_log_rules(struct scenario *scenario);

/* False for a key of logs, if entry `index` of its section has nothing to do with a log. */
bool log_key_applies(const struct scenario *scenario, const struct key *key, uint32_t index);

#endif
