/* Lets the loader read scenario files of other releases: it translates older spellings, and refuses a newer format. No
 * other part of the loader knows an old spelling. docs/guides/upgrading.md lists them. */
#ifndef CRASHQ_SCENARIO_FORMATS_H
#define CRASHQ_SCENARIO_FORMATS_H

#include "sim/scenario/keys.h"
#include "sim/scenario/tree.h"

/* Checks and removes `schema`. If it is newer than this release, returns false, and its problem replaces all others.
 * `root` is the tree of `text`, or NULL if this release cannot parse the text. */
bool format_accept(struct tree_node *root, const char *text, struct problems *problems);

/* Translates the tree of a file, but not its variants. */
void format_translate_file(struct tree_node *root, struct problems *problems);
/* Translates a tree again after a --set, a variant or `vary` has changed it. */
void format_translate_changes(struct tree_node *root, struct problems *problems);

/* For a key with an old spelling: the key of `map` that a new value of `name` replaces. NULL for all other keys. */
const char *format_key(enum key_place place, const struct tree_node *map, const char *name);
/* Whether an older release called this fault `name`. The fault has no name of its own; `number` counts from 1. */
bool format_fault_is(const struct tree_node *fault, guint number, const char *name);

#endif
