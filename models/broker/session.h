/* A node uses a queue through a session with its leader. This is the only way, whichever mode the queue has, and also
 * if the node is the leader itself: the frames are then function calls. Private to this folder.
 *
 * The node of the clients (session.c, publish.c, consume.c) sends requests:
 *
 *   FORWARD    `message` is published. AUTO_ACK: it needs no answer
 *   CONSUME    the consumer `hint` subscribes. count: prefetch; tag: for dispatch; NEGATIVE: it is paused
 *   FLOW       ... continues (count 1) or pauses (0)
 *   ACK        ... answers the message at place `tag`, with the flags of its client. FIRST: in an earlier session
 *   HELD       ... got the message at place `tag` in an earlier session
 *   CANCEL     ... is gone. MULTIPLE: through no fault of its client
 *   REPORTED   the node's consumers have no other messages from earlier sessions
 *   RESUME     how many publishes of this node have entered? FIRST: it has not known this since its boot
 *
 * The leader's desk (desk.c) performs them in their order, and replies:
 *
 *   COMMITTED  `count` publishes are safe, or rejected (NEGATIVE). `tag` older ones stay unanswered
 *   DELIVER    `message` at place `tag` for the consumer `hint`. `count` more settlements of the node are committed
 *   CANCELLED  no more deliveries for the consumer `hint` follow
 *   RESUMED    `count` publishes, modulo 2^16
 *
 * A session lasts as long as the leader's term and the connection, so its frames need no numbers. A suspicion does not
 * end it. If the queue lends, it knows across sessions which node has published and holds each message. The next
 * session then continues, and clients notice only a delay. In other queues the fate of unanswered publishes is unknown:
 * `unavailable` decides their answer, and the consumers are cancelled. */
#ifndef CRASHQ_BROKER_SESSION_H
#define CRASHQ_BROKER_SESSION_H

#include "models/broker/connection.h"

/* A publish, until all its queues have answered. */
struct ticket {
    uint32_t next;          /* in broker.answered */
    uint32_t channel;       /* 0: it is gone, or has its answer */
    uint32_t before, after; /* of the same channel */
    uint64_t tag;           /* 0: no confirm is wanted */
    uint32_t waits;         /* number of its parcels */
    uint16_t rejected;
    uint16_t forwarded; /* it counts in connection.forwarded */
};

/* A publish for one queue. */
struct parcel {
    uint32_t next;
    uint32_t before; /* in session.sent */
    uint32_t ticket;
    struct content_ref content; /* 0: it will not be sent again */
};

/* A consumer, as the node of its client knows it. */
struct subscription {
    uint32_t next;    /* of the same channel, by name */
    uint32_t channel; /* 0: it waits for CANCELLED */
    uint64_t name;    /* consumer_name() */
    uint64_t hint;
    uint32_t prefetch;
    uint16_t queue;
    uint16_t auto_ack;
};

/* A message that a client holds, or has settled. */
struct delivery {
    uint32_t next;         /* in session.settled */
    uint32_t subscription; /* 0: it is settled */
    uint64_t place : 48;
    uint64_t flags : 16; /* of the answer */
};

enum session_count {
    COUNT_UNKNOWN, /* since the boot */
    COUNT_DOUBTED, /* publishes of an earlier session are unanswered */
    COUNT_KNOWN,
};

struct session {
    struct list unsent, sent;  /* parcels */
    struct list settled;       /* deliveries whose settlement the next leader may lack */
    struct omap subscriptions; /* by name */
    uint32_t sent_count;
    uint32_t term;
    uint16_t leader;  /* 1 + node; 0: there is no session now */
    uint16_t entered; /* `resumes`: the publishes of this node before those in `sent`, modulo 2^16 */
    uint8_t count;    /* enum session_count. Publishes wait until it is known */
    uint8_t asked;    /* RESUME was sent */
    uint8_t served;   /* this node served the queue at the last review */
    uint8_t forwards : 1, resumes : 1, unavailable : 6; /* settings */
};
static_assert(sizeof(struct ticket) == 32 && sizeof(struct parcel) == 16 && sizeof(struct subscription) == 32 &&
                  sizeof(struct delivery) == 16 && sizeof(struct session) == 48,
              "no padding in stored structs");

static inline struct session *session_at(const struct node *node, uint16_t queue)
{
    return (struct session *)node_table(node, broker_of(node)->session_table) + queue;
}

static inline struct ticket *ticket_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static inline struct subscription *subscription_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

/* session.c. The reply to a request can arrive before session_request() returns. */
void session_request(struct step *step, struct frame *frame, struct content_ref content); /* takes over the content */
void session_receive(struct step *step, uint16_t leader, const struct frame *frame);
void session_end(struct step *step, uint16_t queue);
void sessions_review(struct step *step); /* WORK_LEADER */

/* publish.c */
void recv_publish(struct step *step, uint16_t slot, const struct frame *frame);
void publish_to(struct step *step, uint16_t slot, const struct frame *frame, const uint16_t *queues, uint32_t count);
void parcels_send(struct step *step, uint16_t queue);
void parcels_answered(struct step *step, const struct frame *frame); /* COMMITTED */
void parcels_resumed(struct step *step, const struct frame *frame);  /* RESUMED */
void parcels_abandon(struct step *step, uint16_t queue);             /* no answer will come */
void parcels_forget(struct node *node); /* the unsent ones that their clients will send again */

/* confirm.c */
uint32_t ticket_new(struct node *node, uint32_t channel, uint64_t tag, bool forwarded); /* it waits once */
void ticket_answer(struct node *node, uint32_t at, bool rejected);                      /* ends one wait */
void tickets_orphan(struct node *node, struct channel *channel);
void flow_review(struct step *step, const struct channel *channel);
void confirms_send(struct step *step);

/* consume.c */
void recv_consume(struct step *step, uint16_t slot, const struct frame *frame);
void recv_ack(struct step *step, uint16_t slot, const struct frame *frame);
void subscription_delivered(struct step *step, const struct frame *frame);
void subscription_free(struct node *node, uint16_t queue, uint64_t name);
void subscriptions_close(struct step *step, struct channel *channel);
void subscriptions_pause(struct step *step, uint16_t slot, bool paused);
void subscriptions_report(struct step *step, uint16_t queue);    /* a session begins */
void subscriptions_interrupt(struct step *step, uint16_t queue); /* ... has ended */

#endif
