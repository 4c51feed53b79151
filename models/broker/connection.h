/* The state that a simulated broker node keeps for each connection to a client or another node (connection.c), and for
 * each AMQP channel of a client (channel.c). Most fields serve flow control. A parked publish has arrived, but waits
 * unprocessed, for example during a memory alarm. Private to this folder. */
#ifndef CRASHQ_BROKER_CONNECTION_H
#define CRASHQ_BROKER_CONNECTION_H

#include "models/broker/broker_block.h"

enum connection_state {
    CONNECTION_FREE,
    CONNECTION_OPEN,
    CONNECTION_CLOSING, /* the node has forgotten it, and had no room for the OUTPUT_CLOSE yet */
};

/* With broker.first_publish_blocks: the first publish of a connection that its node has forwarded. */
enum first_publish { FIRST_NONE, FIRST_WAITS, FIRST_ANSWERED };

struct connection {
    struct list unsent; /* frames that wait to be sent (struct buffered) */
    uint32_t unsent_count;
    uint32_t channels;    /* head of the list of its channels */
    uint32_t unconfirmed; /* publishes that no frame answers yet */
    uint32_t forwarded;   /* open publishes to queues that another node serves, or that are mirrored (`ring: true`) */
    uint8_t state;        /* enum connection_state */
    uint8_t blocked;      /* its send window is full */
    uint8_t paused;       /* frames still wait for the send window: its consumers take no messages */
    uint8_t first : 2;    /* enum first_publish */
    uint8_t reading : 1;  /* with broker.serial_requests: its parked publishes enter as one request */
    uint8_t erred : 1;    /* with broker.serial_requests: its last answer was a retriable error */
    uint8_t reserved : 3;
    uint8_t stopped : 1; /* its client must wait with further publishes, because of `forwarded` */
    uint16_t alarms;     /* the memory and disk alarms that block its publishes (enum alarm) */
    uint16_t parked;     /* its publishes in broker.parked */
};
static_assert(sizeof(struct connection) == 32, "no padding in stored structs");

struct channel {
    uint32_t next;                        /* of the same connection, by number */
    uint32_t subscriptions;               /* the first one */
    uint32_t first_pending, last_pending; /* its unanswered publishes */
    struct omap unacked;                  /* delivery tag -> struct delivery */
    uint64_t next_tag;                    /* of the next delivery */
    uint16_t slot, number;
    uint16_t published;   /* 1 + the last queue that it published to while this node served it; 0: none */
    uint16_t cancelled;   /* the node has cancelled a consumer, whose answers may still arrive */
    struct list withheld; /* struct buffered: DELIVER replies beyond `prefetch` */
    uint64_t watched;     /* no delivery before this tag can time out any more */
    uint16_t prefetch;    /* of all its consumers together; 0: unlimited */
    uint8_t limited;      /* ... is reached */
    uint8_t failed;       /* it waits for the CLOSE of its client */
    uint16_t consumes;    /* it has had a subscription, so its delivery tags count */
    uint16_t lapsed;      /* a publish gets no answer, so no confirm may cover earlier ones */
};
static_assert(sizeof(struct channel) == 64, "no padding in stored structs");

static inline struct connection *connection_at(const struct node *node, uint16_t slot)
{
    CHECK(slot < broker_of(node)->connections);
    return (struct connection *)node_table(node, broker_of(node)->connection_table) + slot;
}

static inline struct channel *channel_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static inline bool slot_is_of_peer(const struct node *node, uint16_t slot)
{
    return slot >= broker_of(node)->peer_slots;
}

void connection_opened(struct step *step, uint16_t slot);
void connection_lost(struct step *step, uint16_t slot);
void connection_blocked(struct step *step, uint16_t slot, bool blocked);
void connection_suspected(struct step *step, uint16_t slot, bool suspected);
/* Sends NOT_LEADER and closes the connection. `tag`: of the refused publish, or 0. */
void connection_refuse(struct step *step, uint16_t slot, uint16_t queue, uint64_t tag);
/* These two need no room in the step. Their outputs follow in connections_flush() if necessary. */
void connection_close(struct step *step, uint16_t slot);
void connection_send(struct step *step, uint16_t slot, const struct frame *frame);
void connections_flush(struct step *step);
void connections_forget_queue(struct node *node, uint16_t queue); /* its frames that wait for other nodes */

/* Finds a channel of an open connection, or begins it. 0: there are too many. */
uint32_t channel_find(struct node *node, uint16_t slot, uint16_t number);
void channels_close(struct step *step, uint16_t slot);
void channel_close(struct step *step, uint32_t at);
/* Closes the connection instead, unless channel_has_errors(). */
void channel_fail(struct step *step, struct channel *channel, enum channel_error error, uint64_t tag);
bool channel_ignores(struct node *node, uint16_t slot, const struct frame *frame);

static inline bool channel_has_errors(const struct node *node, uint16_t number)
{
    return number != 0 && broker_of(node)->channel_errors;
}

#endif
