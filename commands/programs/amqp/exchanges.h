/* The class `exchange`, and the bindings of queues. */
#ifndef CRASHQ_AMQP_EXCHANGES_H
#define CRASHQ_AMQP_EXCHANGES_H

#include "commands/programs/amqp/state.h"

void on_exchange_declare(struct channel *channel, const void *arguments);
void on_exchange_delete(struct channel *channel, const void *arguments);
void on_exchange_bind(struct channel *channel, const void *arguments);
void on_exchange_unbind(struct channel *channel, const void *arguments);
void on_queue_bind(struct channel *channel, const void *arguments);
void on_queue_unbind(struct channel *channel, const void *arguments);

#endif
