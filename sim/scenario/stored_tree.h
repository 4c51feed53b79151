/* Reads single texts from a scenario that a result has stored, also if this release could not load it. */
#ifndef CRASHQ_SCENARIO_STORED_TREE_H
#define CRASHQ_SCENARIO_STORED_TREE_H

#include "sim/scenario/tree.h"

/* NULL: the text is no mapping. Free it with tree_free(). */
struct tree_node *stored_tree_parse(const char *text);
/* The same for a file, or for the scenario inside if it is a reproducer. NULL also if the file cannot be read. */
struct tree_node *stored_tree_load(const char *directory, const char *name);
/* NULL: `map` is NULL, is no mapping, or lacks the key. */
const struct tree_node *stored_tree_member(const struct tree_node *map, const char *key);
/* "": there is no such text. */
const char *stored_tree_text(const struct tree_node *map, const char *key);

#endif
