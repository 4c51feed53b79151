/* Reads and writes the part of YAML that scenarios need: one document of mappings with text keys, lists and texts. */
#ifndef CRASHQ_SCENARIO_YAML_TREE_H
#define CRASHQ_SCENARIO_YAML_TREE_H

#include "sim/scenario/yaml/tree.h"

#define NOT_UTF8_PROBLEM "this text is in another encoding: save the file as UTF-8"

/* Reads `length` bytes. Places count from `origin`, which is 1:1 for a file. Returns NULL if the text is unreadable.
 * The caller frees the tree. */
struct tree_node *tree_read(const char *bytes, gsize length, struct place origin, struct problems *problems);
/* Reads the YAML of another program, and appends its documents to an array, which then owns them. Tabs, tags and merge
 * keys are allowed, and the last of two equal keys counts. No problem quotes a value. */
void tree_read_documents(const char *text, GPtrArray *documents, struct problems *problems);

/* Writes a value as YAML on one line. The caller frees it. */
char *tree_inline(const struct tree_node *node);

/* Writes a mapping as YAML that reads back as the same tree. The caller frees it. */
char *tree_yaml(const struct tree_node *map);
/* The same, but with each mapping on one line if there is room. */
char *tree_yaml_short(const struct tree_node *map);
/* Like tree_yaml(), with a comment of one line behind each value. `comment` returns a new text. */
char *tree_yaml_commented(const struct tree_node *map, char *(*comment)(const struct tree_node *value));

#endif
