/* The models: the protocols that the nodes of a world can run. All parts of crashq around a node are the same for every
 * model: disks, connections, clients, faults, the judge, the checker and the replay.
 *
 * A model is a row of functions over `struct node`, the state of one node, which each model defines for itself.
 * models/README.md explains how to write one. To add it, append its name to enum model_kind (scenario.h) and to the key
 * `model` (keys.c), and its row to models.c. */
#ifndef CRASHQ_MODELS_H
#define CRASHQ_MODELS_H

#include "models/contract/contract.h"

/* broker.h describes the functions, beginning with broker_block_bytes(). */
struct model {
    uint64_t (*block_bytes)(const struct broker_config *config, uint64_t messages_max);
    uint32_t (*log_slack_bytes)(uint64_t block_bytes, uint32_t queues);
    void (*init)(struct node *node, const struct broker_config *config, uint64_t block_bytes);
    int (*step)(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);
    int (*anchors)(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX]);
    void (*canonical)(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                      uint64_t block_bytes);
    struct queue_view (*queue_view)(const struct node *node, uint16_t queue);
    bool (*was_full)(const struct node *node);
};

extern const struct model models[]; /* by enum model_kind */

#endif
