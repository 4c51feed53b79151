/* The load of an audit. It must be dense enough to meet each failure, and light enough that outages show the failure
 * and not the capacity of the consumers. All other settings of the clients stay. */
#ifndef CRASHQ_AUDIT_LOAD_H
#define CRASHQ_AUDIT_LOAD_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/tree.h"

/* Changes the tree of `scenario`, removes its faults and expectations, and adds notes (char *) about the changes. */
void audit_load_put(struct tree_node *tree, const struct scenario *scenario, GPtrArray *notes);

#endif
