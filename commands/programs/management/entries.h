/* Users and permissions in JSON: an entry of a file of definitions, or the body of a request. */
#ifndef CRASHQ_MANAGEMENT_ENTRIES_H
#define CRASHQ_MANAGEMENT_ENTRIES_H

#include "commands/programs/amqp/door.h"
#include "sim/scenario/tree.h"

/* The text under a key; `otherwise`: there is none. `entry` can be NULL. */
const char *entry_text(const struct tree_node *entry, const char *key, const char *otherwise);
/* The entry at `index` of the list under a key, or NULL. */
const struct tree_node *entry_at(const struct tree_node *root, const char *key, guint index);

/* Both return NULL, or a constant text that tells why nothing has changed. */
const char *entry_put_user(struct accounts *accounts, const char *name, const struct tree_node *entry);
const char *entry_put_permission(struct accounts *accounts, struct user *user, const char *host,
                                 const struct tree_node *entry);

#endif
