/* The consumers of a link. One that was cancelled stays until its last delivery is answered, because the order of a
 * multiple answer depends on its tag, and a new consumer with this tag continues it. */
#ifndef CRASHQ_AMQP_READERS_H
#define CRASHQ_AMQP_READERS_H

#include "commands/programs/amqp/state.h"

#define READER_NONE UINT16_MAX /* in place of a number: basic.get */

struct reader {
    int number; /* on its link */
    char *tag;
    struct channel *channel;
    struct named_queue *queue; /* NULL: it is deleted, or the node has crashed */
    uint32_t queue_number;
    uint16_t prefetch;
    uint32_t holds; /* deliveries whose answers were not sent to the node */
    GList in_queue;
    GList in_ended; /* data: NULL until it has ended */
    bool no_ack, takes_replies;
    bool owed_ok;   /* its consume-ok waits until the queue has it */
    bool cancelled; /* by the node, while the channel waits for an answer about it */
};

/* Can continue one that has ended, which `holds` then shows. */
struct reader *reader_new(struct channel *channel, struct named_queue *queue, const char *tag);
/* NULL: the channel has none, or it has ended. */
struct reader *reader_numbered(const struct channel *channel, int number);
/* `deserts`: it leaves a queue that works, which may then delete itself. */
void reader_end(struct reader *reader, bool deserts);

/* These two take the number of a delivery's reader, also of one that has ended. NULL: READER_NONE. */
const char *reader_tag(const struct channel *channel, int number);
void reader_release(struct channel *channel, int number); /* the answer to one delivery is sent */

/* Its leader has lost a consumer. RabbitMQ deletes a queue with `auto_delete` before the messages of the last one
 * return, so they cannot overflow it. `queue` can be NULL. */
void readers_review(struct named_queue *queue);

void readers_forget(struct channel *channel);
/* Its consumers leave their queues, although the socket may stay open for long. */
void readers_lose_node(struct link *link);
/* The queue will be deleted. Its consumers stay until their nodes cancel them. */
void readers_lose_queue(struct named_queue *queue);

#endif
