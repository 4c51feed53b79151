/* The class `tx`. As in RabbitMQ, a commit sends the publishes and acknowledgements of its channel, and succeeds when
 * all publishes are confirmed. It is not atomic. */
#ifndef CRASHQ_AMQP_TRANSACTIONS_H
#define CRASHQ_AMQP_TRANSACTIONS_H

#include "sim/amqp/state.h"

void on_tx_select(struct channel *channel, const void *arguments);
void on_tx_commit(struct channel *channel, const void *arguments);
void on_tx_rollback(struct channel *channel, const void *arguments);

/* Goes on with the commit of the channel, if it has one. */
void transaction_continue(struct channel *channel);
void transaction_forget(struct channel *channel);

#endif
