/* The leader's end of the sessions of a queue (session.h). It turns requests into commands of the queue, passes the
 * effects to replication, and replies when they are safe. Private to this folder. */
#ifndef CRASHQ_BROKER_DESK_H
#define CRASHQ_BROKER_DESK_H

#include "models/broker/broker_block.h"

struct desk {
    struct list inbox;  /* letters: requests that it could not perform yet */
    struct list outbox; /* letters: replies that are not safe yet */
    uint32_t term;      /* in which this node is the leader; 0: it is not */
    uint32_t leads;     /* it has begun to apply commands */
};

/* Of one session. */
struct account {
    uint32_t unanswered; /* publishes in the outbox */
    uint32_t settled;    /* answers since the last delivery */
};

static inline struct desk *desk_at(const struct node *node, uint16_t queue)
{
    return (struct desk *)node_table(node, broker_of(node)->desk_table) + queue;
}

/* Takes over the content of a FORWARD. */
void desk_receive(struct step *step, uint16_t from, const struct frame *frame, struct content_ref content);
void desk_review(struct node *node, uint16_t queue);              /* the standing has changed */
void desk_lose(struct node *node, uint16_t queue, uint16_t peer); /* the connection has ended */
void desks_pause(struct node *node, uint16_t peer);               /* node.blocked has changed */
void desks_synced(struct node *node);

/* For the duties of a leader. */
struct safety desk_perform(struct step *step, uint16_t queue, const struct queue_command *command);
void desk_reply(struct step *step, uint16_t to, struct frame *frame, struct safety safety); /* in order */
bool desk_can_deliver(const struct node *node, uint16_t queue);

void letters_drop(struct node *node, struct list *list, uint16_t of); /* those with this `node` */

void desks_serve(struct step *step);   /* WORK_SERVE */
void desks_release(struct step *step); /* WORK_RELEASE */
void desks_deliver(struct step *step); /* WORK_DELIVER */

#endif
