/* Finds out in one pass how a valid scenario uses its queues, exchanges and nodes. load_unused.c then warns about the
 * settings that have no effect. */
#ifndef CRASHQ_SCENARIO_USAGE_H
#define CRASHQ_SCENARIO_USAGE_H

#include "models/base/limits.h"
#include "sim/scenario/scenario.h"

struct usage {
    const struct scenario *scenario;
    const struct tree_node *root;
    bool *acknowledged;                 /* [queue]: it has a consumer with `ack: manual` */
    bool *fed;                          /* [exchange]: a producer, a binding or another exchange leads to it */
    bool *needs_key;                    /* [exchange]: it reads routing keys, or leads to an exchange that does */
    bool *shared;                       /* [queue]: it has several consumers */
    bool *refused;                      /* [queue]: a consumer rejects messages without requeue */
    bool ranked, letters_ranked;        /* some message has a priority; some queue of dead letters has priorities */
    bool reads_headers;                 /* some exchange routes by headers */
    uint8_t strictest_fsync[NODES_MAX]; /* of the durable queues of a node; UINT8_MAX: it has none */
};

struct usage *usage_new(const struct scenario *scenario);
void usage_free(struct usage *usage);

#endif
