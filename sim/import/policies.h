/* Finds the policy of a queue or an exchange: the matching one of its virtual host with the highest priority. */
#ifndef CRASHQ_IMPORT_POLICIES_H
#define CRASHQ_IMPORT_POLICIES_H

#include "sim/import/importing.h"

/* Reads an entry of `policies`. */
void policy_add(struct import *import, const struct tree_node *entry);
/* The definition of the policy of a classic queue or an exchange, or NULL. */
const struct tree_node *policy_find(const struct import *import, const struct tree_node *entry, enum names_kind kind);
/* The entry of the policy with the highest priority that mirrors queues of this virtual host, or NULL. */
const struct tree_node *policy_find_mirroring(const struct import *import, const char *host);

#endif
