/* The class `queue` without bindings, and queues that delete themselves. */
#ifndef CRASHQ_AMQP_QUEUES_H
#define CRASHQ_AMQP_QUEUES_H

#include "commands/programs/amqp/state.h"

void on_queue_declare(struct channel *channel, const void *arguments);
void on_queue_purge(struct channel *channel, const void *arguments);
void on_queue_delete(struct channel *channel, const void *arguments);

/* If one of these six returns NULL or false, it has refused the command. */
/* An empty name stands for the queue that the channel has declared last. */
const char *queues_name(struct channel *channel, amqp_bytes_t name);
/* A queue that the client may read. */
struct named_queue *queues_find(struct channel *channel, amqp_bytes_t name);
bool queues_may_use(struct channel *channel, const struct named_queue *queue);
struct named_queue *queues_create(struct channel *channel, const char *name, const amqp_queue_declare_t *declare);
/* Finds or creates the queue of a queue.declare. */
struct named_queue *queues_declare(struct channel *channel, amqp_queue_declare_t declare);
/* Whether the queue itself has answered channel_ask_queue(). */
bool queues_answered(struct channel *channel, const struct frame *answer);

/* The arguments of a declaration, with the default type of the virtual host. They lie in the pool. */
amqp_table_t queues_typed_arguments(amqp_pool_t *pool, const struct virtual_host *host,
                                    const amqp_queue_declare_t *declare);

/* Its time of x-expires begins anew. */
void queues_use(struct gateway *gateway, struct named_queue *queue);

/* These four only mark queues, and call no hook. queues_bury() deletes them. */
void queues_doom(struct gateway *gateway, const struct named_queue *queue);
void queues_disown(struct link *link);
void queues_lose_node(struct gateway *gateway, uint16_t node);
void queues_expire(struct gateway *gateway);
void queues_bury(struct gateway *gateway);

#endif
