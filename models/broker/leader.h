/* The leader's end of the sessions of a queue (session.h). It turns requests into commands of the queue, passes the
 * effects to replication, and replies when they are safe. Private to this folder. */
#ifndef CRASHQ_BROKER_LEADER_H
#define CRASHQ_BROKER_LEADER_H

#include "models/broker/broker_block.h"

struct leader {
    struct list inbox;  /* struct buffered: requests that it could not perform yet */
    struct list outbox; /* struct buffered: replies that are not safe yet */
    uint32_t term;      /* in which this node is the leader; 0: it is not */
    uint32_t leads;     /* it has begun to apply commands */
};

/* Of one session. */
struct account {
    uint32_t unanswered; /* publishes in the outbox */
    uint32_t settled;    /* answers since the last delivery */
};

static inline struct leader *leader_at(const struct node *node, uint16_t queue)
{
    return (struct leader *)node_table(node, broker_of(node)->leader_table) + queue;
}

/* Takes over the content of a FORWARD. */
void leader_receive(struct step *step, uint16_t from, const struct frame *frame, struct content_ref content);
void leader_review(struct node *node, uint16_t queue);              /* the leadership has changed */
void leader_lose_node(struct node *node, uint16_t queue, uint16_t peer); /* the connection has ended */
void leaders_pause(struct node *node, uint16_t peer);               /* node.blocked has changed */
void leaders_synced(struct node *node);

/* For the tasks of a leader. */
struct safety leader_perform(struct step *step, uint16_t queue, const struct queue_command *command);
void leader_reply(struct step *step, uint16_t to, struct frame *frame, struct safety safety); /* in order */
bool leader_can_deliver(const struct node *node, uint16_t queue);

void buffered_drop(struct node *node, struct list *list, uint16_t of); /* those with this `node` */

void leaders_serve(struct step *step);   /* WORK_SERVE */
void leaders_release(struct step *step); /* WORK_RELEASE */
void leaders_deliver(struct step *step); /* WORK_DELIVER */

#endif
