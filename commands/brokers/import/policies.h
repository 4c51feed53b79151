/* Finds the policy of a queue or an exchange: the matching one of its virtual host with the highest priority. */
#ifndef CRASHQ_IMPORT_POLICIES_H
#define CRASHQ_IMPORT_POLICIES_H

#include "commands/brokers/import/importing.h"

enum policy_owner { POLICY_OF_USER, POLICY_OF_OPERATOR };
enum { POLICY_FOR_EXCHANGES = TYPE_ANY + 1 };

/* Reads an entry of `policies`. */
void policy_add(struct import *import, const struct tree_node *entry);
/* Reads such an entry, or one of `parameters`, as an operator policy. */
void operator_policy_add(struct import *import, const struct tree_node *entry);
/* The definition of the policy of a queue or an exchange, or NULL. `target`: a queue_type or POLICY_FOR_EXCHANGES. */
const struct tree_node *policy_find(struct import *import, const struct tree_node *entry, unsigned target,
                                    enum policy_owner owner);
/* The entry of the user's policy. Without `skips`, also one that the queue skips because of a key. */
const struct tree_node *policy_entry_find(struct import *import, const struct tree_node *entry, unsigned target,
                                          bool skips);
/* False: a queue of this type skips each policy that has this key. */
bool policy_key_applies(unsigned version, unsigned type, const char *key);
/* Notes the policies that policy_find() never returned. */
void policies_note_unused(struct import *import);
/* The entry of the policy with the highest priority that mirrors queues of this virtual host, or NULL. */
const struct tree_node *policy_find_mirroring(const struct import *import, const char *host);

#endif
