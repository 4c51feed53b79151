/* The plug-in interface of a model: an implementation of a broker node that crashq can simulate. A model provides a
 * table of functions and capability flags (facts) to its host, the simulator or the model checker. models/README.md
 * explains how to write a model. */
#ifndef CRASHQ_CONTRACT_MODEL_H
#define CRASHQ_CONTRACT_MODEL_H

#include "models/contract/contract.h"
#include "models/contract/program.h"

/* The differences between models that matter outside of a node. Without any fact, a model follows the settings of the
 * scenario's queues, and delivers messages to consumers. */
struct model_facts {
    bool keeps_messages; /* it never delivers or removes a message, so a scenario cannot have consumers */
    bool fixed_queues;   /* its queues have no settings: all nodes keep them, and a majority confirms */
    /* it reports the logs of its Raft groups. The oracle judges such reports in any case, but with this fact a run
     * without them is vacuous */
    bool raft_logs;
    bool histories;      /* it reports the operations of its replicated queues to the oracle */
    bool audited;        /* the oracle audits it in runs, and can judge the rules of its queues, such as TTLs */
    bool election_times; /* it follows the election times of a queue */
    bool journal_marks;  /* a hunt should reach the marks of MARK_AREA_JOURNAL */
    bool real_brokers;   /* `crashq live` can run its scenarios */
    /* it takes INPUT_SUSPECTED and INPUT_TRUSTED; otherwise it notices a silent node when their connection closes */
    bool takes_suspicions;
    bool finds_damage;      /* it follows disk_faults.h if its log is damaged; otherwise a scenario cannot damage it */
    bool takes_disk_errors; /* it takes INPUT_DISK_FAILED; otherwise the host ends its process */
};

/* Only the broker runs in larger clusters, so other models can keep a set of nodes in 16 bits. */
#define MODEL_NODES_MAX 16

#define MODEL_TIMERS_MAX (TIMERS_MAX - BROKER_TIMERS)

/* One of a model's own timers. */
struct model_timer {
    const char *name; /* one word, for traces; NULL: they show its number */
    bool is_timeout;  /* it is armed with OUTPUT_TIMEOUT */
};

/* models/broker/broker.h describes the functions, beginning with broker_block_bytes(). block_bytes, init, step and
 * queue_view are required. */
struct model {
    uint64_t (*block_bytes)(const struct broker_config *config, uint64_t messages_max);
    uint32_t (*log_slack_bytes)(uint64_t block_bytes, uint32_t queues); /* NULL: `bounded-disk` is not promised */
    void (*init)(struct node *node, const struct broker_config *config, uint64_t block_bytes);
    int (*step)(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);
    /* Only checks use these two. Unless both are given, a check compares states as they are, and visits more of them */
    int (*anchors)(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX]);
    void (*canonical)(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                      uint64_t block_bytes);
    struct queue_view (*queue_view)(const struct node *node, uint16_t queue);
    bool (*was_full)(const struct node *node); /* NULL: the node is full only when its arena is */
    struct model_facts facts;
    const char *name;                        /* its word for the key `model` */
    const char *(*frame_name)(uint8_t kind); /* of a frame from FRAME_OWN on, for traces; NULL: "own frame" */
    void (*verify)(const struct node *node, struct node *scratch, uint64_t block_bytes); /* NULL: nothing is tested */
    struct node_usage (*usage)(const struct node *node);         /* NULL: no metrics of memory and disk */
    unsigned (*limits)(const struct node *node, uint16_t queue); /* enum queue_limit; NULL: it reports none */
    struct model_timer timers[MODEL_TIMERS_MAX];                 /* from BROKER_TIMERS on */
    const struct program *program; /* NULL, or the host calls program_step() instead of `step` */
};

/* Declares the functions that a model with this name can define. */
#define MODEL_FUNCTIONS(name)                                                                                          \
    uint64_t name##_block_bytes(const struct broker_config *config, uint64_t messages_max);                            \
    uint32_t name##_log_slack_bytes(uint64_t block_bytes, uint32_t queues);                                            \
    void name##_init(struct node *node, const struct broker_config *config, uint64_t block_bytes);                     \
    int name##_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs);              \
    int name##_anchors(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX]);                               \
    void name##_canonical(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,     \
                          uint64_t block_bytes);                                                                       \
    struct queue_view name##_queue_view(const struct node *node, uint16_t queue);                                      \
    struct node_usage name##_usage(const struct node *node);                                                           \
    unsigned name##_limits(const struct node *node, uint16_t queue);                                                   \
    bool name##_was_full(const struct node *node);                                                                     \
    void name##_verify(const struct node *node, struct node *scratch, uint64_t block_bytes);                           \
    const char *name##_frame_name(uint8_t kind)

static inline const char *model_frame_name(const struct model *model, uint8_t kind)
{
    if (model->program)
        return model->program->messages[kind - FRAME_OWN];
    return model->frame_name ? model->frame_name(kind) : "own frame";
}

#endif
