/* Checks protocol invariants on each network frame and log record, at the moment at which a simulated node or Kafka
 * consumer (an actor) emits it. sim/world/verify/invariant_check.c calls it with each input and its outputs: a step.
 *
 * The oracle sees the harm of a bug, which may need three more faults. The invariant checker sees its cause: a vote
 * that is not on the disk yet, or a commit of an old generation. It compares the outputs of a step with the earlier
 * inputs and records of the same actor, and with the true state of its disk. So its rules hold under all faults, and
 * also for a queue whose settings permit a loss. rules.c has their table.
 *
 * Its state is a block without pointers, which begins with a struct arena. If the block is full, it judges no more. */
#ifndef CRASHQ_MODELS_INVARIANTS_H
#define CRASHQ_MODELS_INVARIANTS_H

#include "models/oracle/oracle.h"

struct invariants;

struct invariants_config {
    uint16_t nodes, queues, clients;
    uint8_t only_raft;   /* each queue is a Raft group of all nodes, with an fsync before each answer */
    uint8_t wrong_clock; /* a fault can change a clock */
    uint8_t power_loss;  /* ... or cut the power of a node */
    uint8_t reserved[7];
};

struct observed_step {
    const struct broker_config *broker; /* of any node */
    uint32_t actor;
    const struct broker_input *in;
    const struct broker_output *outputs;
    uint32_t count;
    /* Positions in the log of a node, before the outputs */
    uint64_t end;
    uint64_t synced;       /* the records up to here survive a power loss */
    uint64_t views_synced; /* ... and the VIEW records up to here */
};

uint64_t invariants_block_bytes(const struct invariants_config *config);
void invariants_init(struct invariants *invariants, const struct invariants_config *config); /* the block is zero */
/* `first`: the queue of partition 0. Only the steps of nodes and of these clients may be inspected. */
void invariants_add_member(struct invariants *invariants, uint32_t actor, const struct member_config *config,
                           uint16_t first, bool auto_ack);

/* False: the step breaks a rule, and *ret_mismatch describes the first one. */
bool invariants_step(struct invariants *invariants, const struct observed_step *step, struct mismatch *ret_mismatch);

/* For the judge of a producer, which has found that this message is neither sent nor given up in its turn. */
struct mismatch invariants_omission(const struct message *message);

/* The texts have the placeholders of analysis/story/mismatch_text.c. */
struct invariants_rule {
    enum property property;
    const char *expected, *seen;
};

/* The kinds of its mismatches follow enum mismatch_kind. NULL: this is none of them. */
const struct invariants_rule *invariants_rule(uint64_t kind);
/* At this log entry, a part of the node's state (enum state_part) differs from `other`'s. If `other` is the node
 * itself, it differs from the node's disk. */
struct mismatch invariants_divergence(uint32_t node, uint16_t queue, uint32_t part, uint64_t index, uint32_t other);
/* A leader waits too long for these joining followers. */
struct mismatch invariants_overdue(uint32_t node, uint16_t queue, node_set followers);

#endif
