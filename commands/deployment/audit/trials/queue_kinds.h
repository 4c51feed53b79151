/* Groups equal queues into kinds, so that an audit simulates and reports each kind once.
 *
 * Two queues are equal if they have the same settings and equal clients, share their producers with the same kinds, and
 * exchange dead letters with the same kinds. Names and routing keys do not count. */
#ifndef CRASHQ_AUDIT_QUEUE_KINDS_H
#define CRASHQ_AUDIT_QUEUE_KINDS_H

#include "sim/scenario/scenario.h"
#include "sim/scenario/yaml/tree.h"

enum { KINDS_EXACT_MAX = 24 };

struct kinds {
    uint32_t count;
    uint32_t *of;        /* by queue: its kind */
    uint32_t *model;     /* by kind: the queue that stands for it, which is its first one with the highest rate */
    GArray **members;    /* by kind: its queues, the model first */
    uint32_t *producers; /* by producer: equal ones have the same number */
    bool loose;          /* there were more than KINDS_EXACT_MAX kinds, so the amount of traffic does not count */
    bool examples;
};

/* `tree` is that of `scenario`. Queues with different `marks` (by queue, or NULL) are of different kinds. `examples`:
 * the clients are crashq's own, so the number of equal producers of a queue does not count. */
struct kinds *kinds_new(const struct scenario *scenario, const struct tree_node *tree, const guint64 *marks,
                        bool examples);
void kinds_free(struct kinds *kinds);

/* Removes the queues that no model needs from the tree, with their clients and bindings. A model needs one queue of
 * each kind that shares its producers or takes its dead letters. False: the tree has not changed. */
bool kinds_reduce(struct tree_node *tree, const struct scenario *scenario, const struct kinds *kinds);

#endif
