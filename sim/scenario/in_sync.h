/* Tells the loader, the simulator and the reports which features of Kafka's replication a scenario uses, such as
 * in-sync replica sets, or fencing: the exclusion of a silent broker by the controllers. Each predicate depends on
 * several settings. */
#ifndef CRASHQ_SCENARIO_IN_SYNC_H
#define CRASHQ_SCENARIO_IN_SYNC_H

#include <stddef.h>

#include "sim/scenario/scenario.h"

/* Whether the controllers fence nodes. Without a majority there are none. */
static inline bool scenario_fences(const struct scenario *scenario)
{
    return scenario->fencing && scenario->partition_handling == PARTITION_PAUSE_MINORITY &&
           scenario->model == MODEL_BROKER;
}

/* Whether sessions have a length. Otherwise the connection to a controller stands for the session. */
static inline bool scenario_has_sessions(const struct scenario *scenario)
{
    return scenario_fences(scenario) && scenario->detector.kind == DETECTOR_FRESHNESS && scenario->guest == NULL;
}

static inline bool queue_has_in_sync_set(const struct scenario_queue *queue)
{
    return queue->replication == REPLICATION_PASSIVE && queue->confirm_after != CONFIRM_AFTER_MAJORITY;
}

/* With `confirm-after: one`, a member can lack confirmed messages, so an election must compare the replicas. */
static inline bool scenario_fences_queue(const struct scenario *scenario, const struct scenario_queue *queue)
{
    return scenario_fences(scenario) && queue_has_in_sync_set(queue) && queue->confirm_after != CONFIRM_AFTER_ONE;
}

/* Whether the producer has one passive queue, and connects to its leader. */
static inline bool scenario_meets_leader(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return producer->queue < scenario->queue_count && producer->further_count == 0 &&
           queue_has_in_sync_set(&scenario->queues[producer->queue]) && !scenario_forwards(scenario, producer->queue) &&
           scenario->model == MODEL_BROKER;
}

/* Whether the producer learns from the metadata of any node where its one queue is. */
static inline bool scenario_asks_metadata(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return producer->asks_metadata && producer->queue < scenario->queue_count && producer->further_count == 0 &&
           scenario->queues[producer->queue].replication != REPLICATION_ACTIVE && !producer->access.balanced &&
           !scenario_forwards(scenario, producer->queue) && scenario->model == MODEL_BROKER && scenario->guest == NULL;
}

/* Returns the `acks` of a producer, with ACKS_AUTO resolved to one of the other values. */
static inline enum scenario_acks scenario_acks(const struct scenario *scenario,
                                               const struct scenario_producer *producer)
{
    if (!producer->confirms)
        return ACKS_NONE;
    if (producer->acks != ACKS_AUTO)
        return producer->acks;
    bool early = producer->queue < scenario->queue_count &&
                 scenario->queues[producer->queue].replication == REPLICATION_PASSIVE &&
                 scenario->queues[producer->queue].confirm_after == CONFIRM_AFTER_PRIMARY;
    return early ? ACKS_LEADER : ACKS_ALL;
}

/* The setting of the client. */
static inline bool scenario_is_idempotent(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->idempotence != IDEMPOTENCE_AUTO)
        return producer->idempotence == IDEMPOTENCE_ON;
    return scenario_acks(scenario, producer) == ACKS_ALL && producer->attempts_max != 1;
}

/* Whether the simulated queue recognises the repeated messages of this producer. */
static inline bool scenario_deduplicates(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return scenario_is_idempotent(scenario, producer) && scenario_meets_leader(scenario, producer) &&
           producer->persistent && scenario->queues[producer->queue].durable && scenario->guest == NULL;
}

/* ... all of them: librdkafka begins a new epoch when a message passes its deadline. */
static inline bool scenario_stays_idempotent(const struct scenario *scenario, const struct scenario_producer *producer)
{
    bool expires = producer->deadline_ns != 0 && producer->deadline_ns - scenario->drain_ns <= scenario->duration_ns;
    return scenario_deduplicates(scenario, producer) && !(expires && producer->retry_check_ns != 0);
}

/* Whether the leader accepts the messages of this producer without waiting for any follower. */
static inline bool scenario_confirms_early(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return scenario_meets_leader(scenario, producer) &&
           (producer->acks == ACKS_LEADER || (scenario->fencing && scenario_acks(scenario, producer) != ACKS_ALL));
}

/* Whether a leader answers this producer with an error after its `retry.ack-timeout`. */
static inline bool scenario_limits_acks(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return producer->ack_timeout_ns != 0 && scenario_meets_leader(scenario, producer) &&
           scenario->queues[producer->queue].is_log && scenario_acks(scenario, producer) == ACKS_ALL &&
           (producer->retries_errors || scenario_deduplicates(scenario, producer));
}

#endif
