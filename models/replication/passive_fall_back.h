/* Confirms of a passive queue that stop waiting for lagging followers (queue_config.fall_back_ns). Private to this
 * folder. The functions with a queue need replica.falls_back. */
#ifndef CRASHQ_REPLICATION_PASSIVE_FALL_BACK_H
#define CRASHQ_REPLICATION_PASSIVE_FALL_BACK_H

#include "models/replication/passive.h"

/* All zero except for the setting, unless this node leads. */
struct fall_back {
    int64_t after_ns;
    int64_t deadline_ns; /* of the oldest confirm that waits for followers; 0: none does */
    uint64_t published;  /* the last operation that added a message */
    uint64_t replicated; /* the followers that a confirm needs have the operations up to here */
    uint64_t preserved;  /* leadership.relied when the risk began */
    uint8_t risk;        /* enum risk */
    uint8_t expired;     /* since the last review: the deadline has passed */
    uint8_t advanced;    /* ... `replicated` has risen */
    uint8_t reserved[5];
};
static_assert(sizeof(struct fall_back) == 48, "no padding in stored structs");

static inline struct fall_back *fall_back_at(const struct node *node, uint16_t queue)
{
    return (void *)remote_at(node, queue, node->nodes);
}

void fall_back_entered(struct step *step, uint16_t queue, struct operation *operation);
/* Returns leadership.committed. */
uint64_t fall_back_replicated(struct node *node, uint16_t queue, uint64_t replicated);
/* The last confirmed operation that a change of the in-sync set must preserve. */
uint64_t fall_back_relied(const struct node *node, uint16_t queue);
void fall_back_review(struct step *step, uint16_t queue);

bool replica_is_timed(const struct node *node, uint16_t queue); /* any passive queue: it belongs in WORK_DELAY */
void fall_back_timer(struct node *node);
void fall_back_arm(struct step *step);

#endif
