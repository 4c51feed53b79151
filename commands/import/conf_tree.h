/* Reads rabbitmq.conf, which has a `key = value` on each line, into a mapping of texts. */
#ifndef CRASHQ_IMPORT_CONF_TREE_H
#define CRASHQ_IMPORT_CONF_TREE_H

#include "sim/scenario/tree.h"

/* Of two values for a key, the last one counts. Lines with a problem are left out. The caller frees the mapping. */
struct tree_node *conf_tree_read(const char *bytes, gsize length, struct problems *problems);

#endif
