/* The class `tx`. As in RabbitMQ, a publish finds its queues at once. A commit sends the publishes and acknowledgements
 * of its channel, and succeeds when all these queues have confirmed. It is not atomic. */
#ifndef CRASHQ_AMQP_TRANSACTIONS_H
#define CRASHQ_AMQP_TRANSACTIONS_H

#include "commands/programs/amqp/state.h"

void on_tx_select(struct channel *channel, const void *arguments);
void on_tx_commit(struct channel *channel, const void *arguments);
void on_tx_rollback(struct channel *channel, const void *arguments);

void transaction_add_publish(struct channel *channel, struct payload *payload); /* takes it */
void transaction_add_answers(struct channel *channel, const GArray *frames);

/* Goes on with the commit of the channel, if it has one. */
void transaction_continue(struct channel *channel);
void transaction_forget(struct channel *channel);

#endif
