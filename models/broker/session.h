/* Forwards the requests of clients from a simulated broker node to the leader of their queue.
 *
 * A client can connect to any node, but only the leader of a queue changes that queue. So the client's node opens a
 * session with the leader: it sends requests, and the leader performs them in their order and sends replies.
 * session_messages.h defines both. Every queue is used this way, whatever its mode of replication. If the node is the
 * leader itself, a request or reply is a function call. This header declares the end at the client's node, and leader.h
 * declares the other end. Private to this folder.
 *
 * A session ends when the leader's term ends or the connection between the nodes closes; a suspicion does not end it.
 * Within a session, nothing is lost or reordered, so requests need no numbers.
 *
 * A quorum queue stores how many publishes of each node have entered it, and which node holds each delivered message
 * (the queue "lends" its messages). So the next session can continue the last one, and clients notice only a delay.
 * In this example, n1 leads the queue and crashes. It has replicated the message B, but not C:
 *
 *   clients of n2         n2                           leader
 *                         |                              |  n1, term 1
 *   basic.consume ------> | -- CONSUME, prefetch 1 ----> |
 *   publish A ----------> | -- FORWARD A --------------> |  A enters at place 1, and a majority stores it
 *   A, delivery tag 1 <-- | <- DELIVER A, place 1 ------ |
 *   confirm A <---------- | <- COMMITTED 1 ------------- |
 *   publish B ----------> | -- FORWARD B --------------> |  B enters, and a majority stores it
 *   publish C ----------> | -- FORWARD C --------------> X  n1 crashes
 *                         |
 *                         |                              |  n3, term 2
 *                         | -- CONSUME, paused --------> |  n2 subscribes its consumer again,
 *                         | -- HELD place 1 -----------> |  which still holds A
 *                         | -- FLOW, not paused -------> |
 *                         | -- REPORTED ---------------> |  other messages that were lent to n2 return to the queue
 *                         | -- RESUME -----------------> |  n2 does not know whether B and C have entered
 *   confirm B <---------- | <- RESUMED 2 --------------- |  A and B have
 *                         | -- FORWARD C --------------> |  so n2 sends only C again
 *   ack tag 1 ----------> | -- ACK place 1 ------------> |  A leaves the queue
 *
 * Other queues cannot continue a session. When it ends, the node cancels its consumers, and the queue's setting
 * `unavailable` decides how the node answers the open publishes. With `unavailable: no-responders`, the session of a
 * quorum queue also gives up its open publishes. A new consumer waits for the next session, unless `refusal` applies.
 *
 * With `continues`, the node of a passive queue hides the end from its clients, as with a mirrored queue of RabbitMQ
 * (queue_down_consumer_action/2 in rabbit_channel.erl, 3.10.8). It forgets the deliveries of its consumers, subscribes
 * them again, and sends its open publishes to the next leader. A mirror of RabbitMQ recognises those that it has
 * already; here they enter twice. */
#ifndef CRASHQ_BROKER_SESSION_H
#define CRASHQ_BROKER_SESSION_H

#include "models/broker/connection.h"

/* A publish, until all its queues have answered. */
struct pending_confirm {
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
    uint32_t waits; /* number of its routed copies */
    uint8_t rejected : 1, retriable : 1, reserved : 6;
    uint8_t forwarded; /* it counts in connection.forwarded */
    uint16_t source;   /* 1 + the queue that keeps this dead letter at place `tag`; 0: none does */
};

/* A publish for one queue. */
struct routed_copy {
    uint32_t next;
    uint32_t before; /* in session.sent */
    uint32_t pending;
    struct content_ref content; /* 0: it will not be sent again */
};

/* A consumer, as the node of its client knows it. */
struct subscription {
    uint32_t next;    /* of the same channel, by name */
    uint32_t channel; /* 0: it waits for CANCELLED */
    uint64_t name;    /* consumer_name() */
    uint64_t dispatch_hint;
    uint32_t prefetch;
    uint16_t queue;
    uint16_t auto_ack;
    uint32_t holds;    /* its deliveries in channel.unacked */
    uint32_t phase_ms; /* of the ticks of its timeout */
    uint32_t behind;   /* its sync request waits until so many more publishes were sent, at most; 0: it does not wait */
    int16_t priority;
    uint8_t asks;         /* the frame of its client's open request; FRAME_NONE: it has none */
    uint8_t retired : 1;  /* it takes no messages by itself */
    uint8_t asker : 1;    /* ... and never did */
    uint8_t got : 1;      /* the message for its GET has arrived */
    uint8_t timed : 1;    /* its queue has a consumer timeout */
    uint8_t known : 1;    /* SUBSCRIBED has arrived */
    uint8_t spared : 1;   /* it has timed out, which does not count as a failure of its deliveries */
    uint8_t outlived : 1; /* with queue.repeats_missed: it had an earlier session */
    uint8_t reserved : 1;
};

/* A message that a client holds, or has settled. */
struct delivery {
    union {
        uint32_t next;   /* in session.settled */
        uint32_t due_ms; /* before that: the low half of the time of its timeout */
    };
    uint32_t subscription; /* 0: it is settled */
    uint64_t place
        : 48; /* 0: the queue has taken it back before it was sent (missed_deliveries.c). It counts as overdue */
    uint64_t outcome : 8; /* enum queue_answer, once it is settled */
    uint64_t overdue : 8; /* it has timed out, so its message has returned */
};

enum session_count {
    COUNT_UNKNOWN, /* since the boot */
    COUNT_DOUBTED, /* publishes of an earlier session are unanswered */
    COUNT_KNOWN,
};

struct session {
    struct list unsent, sent;  /* routed copies */
    struct list settled;       /* deliveries whose settlement the next leader may lack */
    struct omap subscriptions; /* by name */
    uint32_t sent_count;
    uint32_t term;
    uint16_t leader;     /* 1 + node; 0: there is no session now */
    uint16_t entered;    /* `resumes`: the publishes of this node before those in `sent`, modulo 2^16 */
    uint8_t count;       /* enum session_count. Publishes wait until it is known */
    uint8_t asked;       /* RESUME was sent */
    uint8_t served : 1;  /* this node served the queue at the last review */
    uint8_t refusal : 7; /* a setting: enum consumer_refusal */
    uint8_t full : 1;    /* the leader has said so */
    uint8_t defers : 1;  /* a sync request may wait */
    /* settings */
    uint8_t forwards : 1;  /* this node has sessions with other ones */
    uint8_t redirects : 1; /* ... but not for its clients */
    uint8_t reports : 1;   /* the leader needs REPORTED in each term */
    uint8_t resumes : 1, unavailable : 2;
};
static_assert(sizeof(struct pending_confirm) == 32 && sizeof(struct routed_copy) == 16 &&
                  sizeof(struct subscription) == 48 && sizeof(struct delivery) == 16 && sizeof(struct session) == 48,
              "no padding in stored structs");

static inline struct session *session_at(const struct node *node, uint16_t queue)
{
    return (struct session *)node_table(node, broker_of(node)->session_table) + queue;
}

static inline struct pending_confirm *pending_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static inline struct subscription *subscription_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

/* The subscription that a reply names. It exists until the last reply about it has arrived. */
static inline uint32_t subscription_find(const struct node *node, uint16_t queue, uint64_t name)
{
    uint32_t at = omap_get(&node->pool.arena, &session_at(node, queue)->subscriptions, name);
    CHECK(at != 0);
    return at;
}

/* session.c. The reply to a request can arrive before session_request() returns. Without a session, the request is
 * dropped. Functions that take a frame, here and below, get it from a client. */
void session_request(struct step *step, struct request *request); /* takes over its content */
void session_receive(struct step *step, uint16_t leader, const struct reply *reply);
void session_end(struct step *step, uint16_t queue);
void sessions_review(struct step *step); /* WORK_LEADER */

/* publish.c */
void recv_publish(struct step *step, uint16_t slot, const struct frame *frame);
void recv_lookup(struct step *step, uint16_t slot, const struct frame *frame);
void publish_to(struct step *step, uint16_t slot, const struct frame *frame, const uint16_t *queues, uint32_t count);
/* The same for a pending confirm of the node itself. False: a queue is unavailable, or the memory is full. */
bool publish_for(struct step *step, uint32_t pending, const struct message *message, const uint16_t *queues,
                 uint32_t count);
uint32_t route_queues(const struct node *node, const uint16_t *route, const uint16_t **ret_queues);
void refusal_observe(struct step *step, uint16_t queue, struct message message);
void routed_copies_send(struct step *step, uint16_t queue);
void routed_copies_answered(struct step *step, const struct reply *reply); /* COMMITTED */
void routed_copies_resumed(struct step *step, const struct reply *reply);  /* RESUMED */
void routed_copies_abandon(struct step *step, uint16_t queue);             /* no answer will come */
void routed_copies_take_back(struct node *node,
                             uint16_t queue); /* those that were sent wait again, before the others */
void routed_copies_forget(struct node *node); /* the unsent ones that their clients will send again */

/* confirm.c */
void pending_confirm_received(struct node *node, uint32_t at); /* the leader has its publish, and confirms it later */
uint32_t pending_confirm_new(struct node *node, uint32_t channel, uint64_t tag, bool forwarded); /* it waits once */
void pending_confirm_answer(struct node *node, uint32_t at, bool rejected);                      /* ends one wait */
void pending_confirm_lapse(struct step *step, uint32_t at); /* its client gets no answer */
void pending_confirms_orphan(struct node *node, struct channel *channel);
void flow_review(struct step *step, const struct channel *channel);
void flow_send(struct step *step, uint16_t slot, uint16_t channel); /* whether its client may publish */
void confirms_send(struct step *step);

/* consume.c */
void recv_consume(struct step *step, uint16_t slot, const struct frame *frame);
void recv_ack(struct step *step, uint16_t slot, const struct frame *frame);
void subscription_delivered(struct step *step, const struct reply *reply); /* DELIVER */
struct subscription *subscription_begin(struct step *step, uint32_t channel, const struct frame *frame, bool asker);
void subscription_request(struct step *step, const struct subscription *subscription, struct request *request);
void subscription_hand(struct step *step, uint32_t taker, const struct reply_deliver *deliver); /* to its client */
void subscription_tidy(struct step *step, uint32_t at);                    /* ends it if it is retired and idle */
void subscriptions_flow(struct step *step, const struct channel *channel); /* tells their leaders whether they pause */
void subscription_free(struct node *node, uint16_t queue, uint64_t name);
void subscriptions_close(struct step *step, struct channel *channel);
void subscriptions_pause(struct step *step, uint16_t slot, bool paused);
void subscriptions_report(struct step *step, uint16_t queue);    /* a session begins */
void subscriptions_interrupt(struct step *step, uint16_t queue); /* ... has ended */

/* requeue.c. Before the CANCEL of a subscription, with its outcome. */
void deliveries_requeue(struct step *step, uint32_t holder, uint8_t outcome);

/* sync_requests.c */
bool recv_request(struct step *step, uint16_t slot, const struct frame *frame);       /* false: it does not fit */
void sync_request_answered(struct step *step, uint32_t at, struct reply_done answer); /* DONE for a subscription */
void sync_request_interrupt(struct step *step, struct subscription *subscription);    /* its session has ended */
void sync_requests_advance(struct step *step, uint16_t queue, uint32_t sent); /* ... has sent so many publishes */

/* prefetch.c */
uint32_t prefetch_of(const struct channel *channel, const struct subscription *subscription); /* for its leader */
void prefetch_set(struct step *step, struct channel *channel, uint32_t count);
void prefetch_review(struct step *step, struct channel *channel); /* it holds more or fewer messages */
void withheld_return(struct step *step, const struct subscription *subscription);

/* consumer_timeout.c */
void timeout_subscribe(const struct step *step, struct subscription *subscription);
void timeout_begin(const struct step *step, const struct subscription *subscription, struct delivery *delivery);
void timeouts_timer(struct step *step);

#endif
