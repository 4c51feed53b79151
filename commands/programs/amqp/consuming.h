/* Consumers, basic.get and basic.qos. Direct reply-to is a consumer of a queue that lives as long as it does. */
#ifndef CRASHQ_AMQP_CONSUMING_H
#define CRASHQ_AMQP_CONSUMING_H

#include "commands/programs/amqp/state.h"

void on_basic_qos(struct channel *channel, const void *arguments);
void on_basic_consume(struct channel *channel, const void *arguments);
void on_basic_cancel(struct channel *channel, const void *arguments);
void on_basic_get(struct channel *channel, const void *arguments);

void consuming_delivered(struct channel *channel, const struct frame *frame);
void consuming_cancelled(struct channel *channel, const struct frame *frame);

#endif
