/* The answers of a client to deliveries. The channel checks their tags itself, so that no later command runs after an
 * error, and tag 0 does not cover deliveries that the client has not got yet. */
#ifndef CRASHQ_AMQP_ANSWERS_H
#define CRASHQ_AMQP_ANSWERS_H

#include "commands/programs/amqp/state.h"

void on_basic_ack(struct channel *channel, const void *arguments);
void on_basic_nack(struct channel *channel, const void *arguments);
void on_basic_reject(struct channel *channel, const void *arguments);
void on_basic_recover(struct channel *channel, const void *arguments);
void on_basic_recover_async(struct channel *channel, const void *arguments);

/* The client must answer the delivery with this tag, queue, consumer and priority. */
void answers_await(struct channel *channel, const struct frame *delivery);
/* Sends answers of one kind, each to one delivery, in RabbitMQ's order. A queue takes back the requeued messages of a
 * consumer together. */
void answers_send(struct channel *channel, struct frame *frames, guint count);

/* The node has sent CLOSE. */
void answers_failed(struct channel *channel, const struct frame *frame);

#endif
