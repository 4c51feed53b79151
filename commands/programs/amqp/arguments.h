/* The arguments of queue.declare. Each one takes effect, is refused, or is reported to the user. */
#ifndef CRASHQ_AMQP_ARGUMENTS_H
#define CRASHQ_AMQP_ARGUMENTS_H

#include "commands/programs/amqp/state.h"

/* Completes the pattern of a new queue, with texts in the pool. False: it has refused the command. */
bool arguments_apply(struct channel *channel, struct named_queue *pattern, const amqp_table_t *arguments);
/* For named_queue.arguments. */
GBytes *arguments_kept(amqp_pool_t *pool, const amqp_table_t *arguments);
/* Whether they fit a queue that exists; otherwise it refuses the command. A scenario acts like a policy: a client need
 * not repeat its rules, but must not contradict them. */
bool arguments_agree(struct channel *channel, const struct named_queue *queue, const amqp_table_t *arguments);

#endif
