/* Builds parts of a scenario from YAML. */
#ifndef CRASHQ_AUDIT_EDIT_H
#define CRASHQ_AUDIT_EDIT_H

#include "sim/scenario/tree.h"

/* The YAML must be valid, so names of users need scenario_quoted(). The caller frees the tree. */
struct tree_node *edit_value(const char *format, ...) G_GNUC_PRINTF(1, 2);
/* The mapping under a key, which is created if it is missing. */
struct tree_node *edit_map(struct tree_node *map, const char *key);
/* `keys` are separated by spaces. */
void edit_remove(struct tree_node *map, const char *keys);

#endif
