/* A node uses a queue through a session with its leader. This is the only way, whichever mode the queue has, and also
 * if the node is the leader itself: the frames are then function calls. Private to this folder.
 *
 * The node of the clients (session.c, publish.c, consume.c) sends requests:
 *
 *   FORWARD    `message` is published. AUTO_ACK: it needs no answer
 *   CONSUME    the consumer `hint` subscribes. count: prefetch; tag: for dispatch; NEGATIVE: it is paused;
 *              LAST: for good; FIRST: it was SUBSCRIBED in an earlier session; message.route: its priority
 *   QOS        ... has the prefetch `count` now
 *   FLOW       ... continues (count 1) or pauses (0)
 *   ACK        ... answers the message at place `tag`, with the flags of its client. FIRST: in an earlier session,
 *              or after its timeout. MORE: see struct queue_command
 *   HELD       ... got the message at place `tag` in an earlier session
 *   CANCEL     ... is gone. MULTIPLE: through no fault of its client. LAST: it only takes no more messages.
 *              MORE: another consumer of its channel follows
 *   GET        ... asks, like COUNT and PURGE (question.c)
 *   REPORTED   the node's consumers have no other messages from earlier sessions
 *   RESUME     how many publishes of this node have entered? FIRST: it has not known this since its boot
 *   CONFIRM    only the leader itself: the dead letter of the message at place `tag` has arrived, or not (NEGATIVE)
 *
 * The leader's leader (leader.c) performs them in their order, and replies:
 *
 *   COMMITTED  `count` publishes are safe, or rejected (NEGATIVE). `tag` older ones stay unanswered
 *   DELIVER    `message` at place `tag` for the consumer `hint`. `count` more settlements of the node are committed
 *   CANCELLED  no more deliveries for the consumer `hint` follow
 *   RESUMED    `count` publishes, modulo 2^16
 *   DONE       the answer to the question of the consumer `hint`, or to its CANCEL with LAST
 *   SUBSCRIBED the replicas know the consumer `hint`
 *   FULL       reject publishes, or accept them again. count: enum fullness
 *   RETURN     only to the leader itself: a dead letter (rulebook.h)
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
    uint32_t next;    /* in broker.answered */
    uint32_t channel; /* 0: it is gone, or has its answer */
    union {
        struct {
            uint32_t before, after; /* of the same channel */
        };
        struct {
            uint32_t term, generation; /* of `source` */
        };
    };
    uint64_t tag;   /* 0: no confirm is wanted */
    uint32_t waits; /* number of its parcels */
    uint8_t rejected;
    uint8_t forwarded; /* it counts in connection.forwarded */
    uint16_t source;   /* 1 + the queue that keeps this dead letter at place `tag`; 0: none does */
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
    uint32_t holds;    /* its deliveries in channel.unacked */
    uint32_t phase_ms; /* of the ticks of its timeout */
    uint32_t behind;   /* its question waits until so many more publishes were sent, at most; 0: it does not wait */
    int16_t priority;
    uint8_t asks;        /* the kind of its unanswered request; FRAME_NONE: it has none */
    uint8_t retired : 1; /* it takes no messages by itself */
    uint8_t asker : 1;   /* ... and never did */
    uint8_t got : 1;     /* the message for its GET has arrived */
    uint8_t timed : 1;   /* its queue has a consumer timeout */
    uint8_t known : 1;   /* SUBSCRIBED has arrived */
    uint8_t reserved : 3;
};

/* A message that a client holds, or has settled. */
struct delivery {
    union {
        uint32_t next;   /* in session.settled */
        uint32_t due_ms; /* before that: the low half of the time of its timeout */
    };
    uint32_t subscription; /* 0: it is settled */
    uint64_t place : 48;
    uint64_t flags : 16; /* of the answer; before it 0 or DELIVERY_OVERDUE */
};
#define DELIVERY_OVERDUE 0x100 /* its message has returned */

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
    uint16_t leader;    /* 1 + node; 0: there is no session now */
    uint16_t entered;   /* `resumes`: the publishes of this node before those in `sent`, modulo 2^16 */
    uint8_t count;      /* enum session_count. Publishes wait until it is known */
    uint8_t asked;      /* RESUME was sent */
    uint8_t served;     /* this node served the queue at the last review */
    uint8_t full : 1;   /* the leader has said so */
    uint8_t defers : 1; /* a question may wait */
    /* settings */
    uint8_t forwards : 1;  /* this node has sessions with other ones */
    uint8_t redirects : 1; /* ... but not for its clients */
    uint8_t reports : 1;   /* the leader needs REPORTED in each term */
    uint8_t resumes : 1, unavailable : 2;
};
static_assert(sizeof(struct ticket) == 32 && sizeof(struct parcel) == 16 && sizeof(struct subscription) == 48 &&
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
/* The same for a ticket of the node itself. False: a queue is unavailable, or the memory is full. */
bool publish_for(struct step *step, uint32_t ticket, const struct message *message, const uint16_t *queues,
                 uint32_t count);
uint32_t route_queues(const struct node *node, const uint16_t *route, const uint16_t **ret_queues);
void refusal_observe(struct step *step, uint16_t queue, struct message message);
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
void flow_send(struct step *step, uint16_t slot, uint16_t channel); /* whether its client may publish */
void confirms_send(struct step *step);

/* consume.c */
void recv_consume(struct step *step, uint16_t slot, const struct frame *frame);
void recv_ack(struct step *step, uint16_t slot, const struct frame *frame);
void subscription_delivered(struct step *step, const struct frame *frame);
struct subscription *subscription_begin(struct step *step, uint32_t channel, const struct frame *frame, bool asker);
void subscription_request(struct step *step, const struct subscription *subscription, struct frame *frame);
void subscription_hand(struct step *step, uint32_t taker, const struct frame *frame); /* a DELIVER, to its client */
void subscription_tidy(struct step *step, uint32_t at);                    /* ends it if it is retired and idle */
void subscriptions_flow(struct step *step, const struct channel *channel); /* tells their leaders whether they pause */
void subscription_free(struct node *node, uint16_t queue, uint64_t name);
void subscriptions_close(struct step *step, struct channel *channel);
void subscriptions_pause(struct step *step, uint16_t slot, bool paused);
void subscriptions_report(struct step *step, uint16_t queue);    /* a session begins */
void subscriptions_interrupt(struct step *step, uint16_t queue); /* ... has ended */

/* give_back.c. Before the CANCEL of a subscription, with its flags. */
void deliveries_give_back(struct step *step, uint32_t holder, uint8_t flags);

/* question.c */
static inline bool frame_is_question(const struct frame *frame)
{
    return frame->kind >= FRAME_GET && frame->kind <= FRAME_PURGE;
}

bool recv_request(struct step *step, uint16_t slot, const struct frame *frame); /* false: it does not fit */
void question_answered(struct step *step, const struct frame *frame);           /* DONE */
void question_interrupt(struct step *step, struct subscription *subscription);  /* its session has ended */
void questions_advance(struct step *step, uint16_t queue, uint32_t sent);       /* ... has sent so many publishes */

/* prefetch.c */
uint32_t prefetch_of(const struct channel *channel, const struct subscription *subscription); /* for its leader */
void prefetch_set(struct step *step, struct channel *channel, uint32_t count);
void prefetch_review(struct step *step, struct channel *channel); /* it holds more or fewer messages */
void withheld_return(struct step *step, const struct subscription *subscription);

/* timeout.c */
void timeout_subscribe(const struct step *step, struct subscription *subscription);
void timeout_begin(const struct step *step, const struct subscription *subscription, struct delivery *delivery);
void timeouts_timer(struct step *step);

#endif
