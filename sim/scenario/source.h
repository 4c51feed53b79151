/* Turns the bytes of a scenario and the arguments of --set and --vary into the tree that the loader reads. */
#ifndef CRASHQ_SCENARIO_SOURCE_H
#define CRASHQ_SCENARIO_SOURCE_H

#include "sim/scenario/yaml/tree.h"

/* In the tree, old spellings outside of variants are translated, and values have visible escapes in place of control
 * characters. Returns NULL if the text is unreadable. The caller frees the tree. */
struct tree_node *source_read(const char *bytes, gsize length, const char *const *sets, struct problems *problems);
/* Escapes the control characters of values that were added later. */
void source_escape(struct tree_node *root);
/* Like source_read(), but `scope` is asked first to apply each --set, and returns whether it has. It may be NULL. */
typedef bool set_scope(void *context, struct tree_node *root, uint32_t index);
struct tree_node *source_read_scoped(const char *bytes, gsize length, const char *const *sets, set_scope *scope,
                                     void *context, struct problems *problems);

#endif
