/* The load of an audit. It must be dense enough to meet each failure, and light enough that outages show the failure
 * and not the capacity of the consumers. All other settings of the clients stay. */
#ifndef CRASHQ_AUDIT_LOAD_H
#define CRASHQ_AUDIT_LOAD_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/tree.h"

/* The queues that an audit leaves out, because equal ones stand for them. */
struct load_others {
    const struct scenario *whole;
    const uint32_t *stand_ins; /* by queue of `whole`: the queue of the reduced scenario that is like it */
};

/* Changes the tree of `scenario`, removes its faults and expectations, and adds notes (char *) about the changes.
 * `others` is NULL if no queue is left out. */
void audit_load_put(struct tree_node *tree, const struct scenario *scenario, const struct load_others *others,
                    GPtrArray *notes);

#endif
