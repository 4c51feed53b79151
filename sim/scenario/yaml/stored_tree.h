/* Reads single values from a scenario's YAML without validating it. Reports and charts use it for the scenario in a
 * result folder, which may come from another release. */
#ifndef CRASHQ_SCENARIO_STORED_TREE_H
#define CRASHQ_SCENARIO_STORED_TREE_H

#include "sim/scenario/yaml/tree.h"

/* NULL: the text is no mapping. Free it with tree_free(). */
struct tree_node *stored_tree_parse(const char *text);
/* The same for a file, or for the scenario inside if it is a reproducer. NULL also if the file cannot be read. */
struct tree_node *stored_tree_load(const char *directory, const char *name);
/* NULL: `map` is NULL, is no mapping, or lacks the key. */
const struct tree_node *stored_tree_member(const struct tree_node *map, const char *key);
/* "": there is no such text. */
const char *stored_tree_text(const struct tree_node *map, const char *key);

#endif
