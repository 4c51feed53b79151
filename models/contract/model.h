/* The row of functions and facts by which a host knows a model. */
#ifndef CRASHQ_CONTRACT_MODEL_H
#define CRASHQ_CONTRACT_MODEL_H

#include "models/contract/contract.h"

/* The differences between models that matter outside of a node. A new model can leave all of them false. */
struct model_facts {
    bool keeps_messages; /* it never delivers or removes a message */
    bool fixed_queues;   /* its queues have no settings: all nodes keep them, and a majority confirms */
    bool raft_logs;      /* it reports the logs of its Raft groups to the oracle */
    bool histories;      /* it reports the operations of its replicated queues to the oracle */
    bool audited;        /* the oracle audits it in runs */
    bool election_times; /* it follows the election times of a queue */
    bool journal_marks;  /* it reaches the marks of MARK_AREA_JOURNAL, and no others */
    bool real_brokers;   /* `crashq live` can run its scenarios */
    /* it takes INPUT_SUSPECTED and INPUT_TRUSTED; otherwise it notices a silent node when their connection closes */
    bool takes_suspicions;
};

/* models/broker/broker.h describes the functions, beginning with broker_block_bytes(). */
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
    struct model_facts facts;
};

#endif
