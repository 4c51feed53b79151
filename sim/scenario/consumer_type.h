/* Describes how the workers of a queue share the one consumer of a NATS stream (`consumer-type`). In both types, the
 * sum of their prefetches limits the pending messages (max_ack_pending).
 *
 *   pull   each worker also asks for no more than its own prefetch
 *   push   the server sends each message to a random worker, so one worker can hold the whole sum */
#ifndef CRASHQ_SCENARIO_CONSUMER_TYPE_H
#define CRASHQ_SCENARIO_CONSUMER_TYPE_H

#include "sim/scenario/scenario.h"

struct loading;
struct tree_node;

/* Call it after load_rules() and load_broker(). */
void load_consumer_types(struct loading *loading, const struct tree_node *root);

/* Whether the queue gives up a message before its job is done, so that the job dies with its worker. */
static inline bool consumer_acks_early(const struct scenario_consumer *consumer)
{
    return consumer->auto_ack || consumer->acks_first;
}

/* UINT64_MAX: some worker has no limit. */
static inline uint64_t queue_prefetch_sum(const struct scenario *scenario, uint32_t queue)
{
    uint64_t sum = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue != queue)
            continue;
        if (consumer->prefetch == 0 || consumer->auto_ack)
            return UINT64_MAX;
        sum += (uint64_t)consumer->prefetch * consumer->count;
    }
    return sum;
}

/* A consumer that continues can still acknowledge its messages in NATS, and the acknowledgement of a batch would also
 * cover pending messages. */
static inline bool consumer_leaves_pending(const struct scenario_consumer *consumer)
{
    return consumer->stays_pending && !consumer->auto_ack && consumer->ack_every <= 1 &&
           consumer->after_disconnect != AFTER_DISCONNECT_CONTINUE;
}

#endif
