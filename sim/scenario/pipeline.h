/* Questions about a scenario's pipelines.
 *
 * A consumer group with `publish-to` is a stage. The loader adds a producer group of the same size for it, after the
 * user's producers. Worker k and publisher k stand for one process. */
#ifndef CRASHQ_SCENARIO_PIPELINE_H
#define CRASHQ_SCENARIO_PIPELINE_H

#include "sim/scenario/consumer_type.h"
#include "sim/scenario/scenario.h"

/* Whether a stage's results can enter the queue, directly or as dead letters. */
static inline bool queue_gets_results(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; scenario->has_pipelines && i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->stage != 0 &&
            (scenario_producer_enters(producer, queue) || scenario->queues[queue].receives_letters))
            return true;
    }
    return false;
}

/* Whether the simulator keeps the ids that this group has processed (sim/run/brokers/dedupe_store.c). A client can
 * only recognise the same message, and a repeated result is a new message with an old id. */
static inline bool consumer_uses_store(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    return consumer->dedupe_window > 0 && (consumer->store.shared || queue_gets_results(scenario, consumer->queue));
}

/* A worker publishes a result again until it is confirmed, as a redelivery of its job would. But if the job is already
 * acknowledged and the publisher has limits, the result is gone when they end. */
static inline bool publisher_drops_results(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return producer->stage != 0 && producer->confirms && (producer->attempts_max != 0 || producer->deadline_ns != 0) &&
           consumer_acks_early(&scenario->consumers[producer->stage - 1]);
}

/* The mean rate of a whole group, in messages per nanosecond. */
double producer_rate(const struct scenario *scenario, const struct scenario_producer *producer);
/* The share of its queue's messages that a consumer group processes, estimated from the speeds of the groups. */
double consumer_share(const struct scenario *scenario, const struct scenario_consumer *group);

#endif
