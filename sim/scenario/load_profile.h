/* Fills the values of `profile` and `client` into the tree of a scenario, before any other key is read. They then pass
 * the same checks as those of the file. The scenario's own keys win over a client, and a client over a profile. */
#ifndef CRASHQ_SCENARIO_LOAD_PROFILE_H
#define CRASHQ_SCENARIO_LOAD_PROFILE_H

#include "sim/scenario/loading.h"

/* Returns a filled copy, which the caller frees, or NULL if the scenario names neither. Sets scenario->profile. */
struct tree_node *load_profile(struct loading *loading, const struct tree_node *root);

/* Adds today's `profile-revision`, unless the tree has one. */
void profile_revision_put(struct tree_node *root);

/* The enum profile_scope of the mapping of a queue; 0: no real broker has its replication. */
unsigned profile_queue_scope(const struct tree_node *queue);

#endif
