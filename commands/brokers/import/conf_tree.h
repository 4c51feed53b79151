/* Reads rabbitmq.conf, which has a `key = value` on each line, into a mapping of texts. */
#ifndef CRASHQ_IMPORT_CONF_TREE_H
#define CRASHQ_IMPORT_CONF_TREE_H

#include "sim/scenario/tree.h"

/* Adds the lines of a valid UTF-8 text to `map`; of two values for a key, the last one counts. The text begins at
 * `origin`. Unless it `spans` the lines of its file, all its settings have that place. */
void conf_tree_read(struct tree_node *map, const char *text, struct place origin, bool spans,
                    struct problems *problems);

#endif
