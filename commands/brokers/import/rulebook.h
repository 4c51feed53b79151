/* RabbitMQ's rules for policies and arguments, as an import applies them, for code that judges or changes definitions.
 * A `type` is "classic", "quorum", "stream" or "exchange". An `entry` is one of `queues` or `exchanges`. */
#ifndef CRASHQ_IMPORT_RULEBOOK_H
#define CRASHQ_IMPORT_RULEBOOK_H

#include "sim/scenario/profile.h"
#include "sim/scenario/tree.h"

/* The definitions must have been imported without a problem, and their policies must not change while it lives. */
struct rulebook *rulebook_new(const struct tree_node *definitions, const struct profile *profile);
void rulebook_free(struct rulebook *book);

/* The virtual host of any entry of the definitions. */
const char *rulebook_host(const struct rulebook *book, const struct tree_node *entry);
/* The entry of `policies` that applies, or NULL. */
const struct tree_node *rulebook_policy(struct rulebook *book, const struct tree_node *entry, const char *type);
/* The entry of a policy that would apply if the type supported all its keys, but does not; or NULL. */
const struct tree_node *rulebook_skipped(struct rulebook *book, const struct tree_node *entry, const char *type);
/* The definition of the operator policy, or NULL. */
const struct tree_node *rulebook_operator_policy(struct rulebook *book, const struct tree_node *entry,
                                                 const char *type);
/* The value that counts for a setting that crashq knows, such as "overflow"; NULL: it has none. */
const char *rulebook_value(struct rulebook *book, const struct tree_node *entry, const char *type, const char *name);
/* False: a queue of this type skips each policy that has this key. */
bool rulebook_key_applies(const struct rulebook *book, const char *type, const char *key);

#endif
