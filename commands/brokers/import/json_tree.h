/* Reads JSON into the tree of sim/scenario, so that notes and problems have a place in the file. */
#ifndef CRASHQ_IMPORT_JSON_TREE_H
#define CRASHQ_IMPORT_JSON_TREE_H

#include "sim/scenario/tree.h"

/* Stands for U+0000 in the texts of the tree, as in modified UTF-8. */
#define JSON_TREE_ZERO "\xc0\x80"

/* Reads a text with a final zero. Also accepts trailing commas, single quotes and comments. Returns NULL after a
 * problem. The caller frees the tree. */
struct tree_node *json_tree_read(const char *text, gsize length, struct problems *problems);

#endif
