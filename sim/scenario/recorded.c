#include "sim/scenario/recorded.h"

#include <glib.h>

#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/scenario/keys.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/situations.h"

#define NODES 3
#define LENGTH_MAX_NS (30 * NS_PER_S) /* longer faults meet timers that no recording has reached */
#define UNRECORDED (WHEN_CONSUMER_HOLDS | WHEN_CONSUMER_REJECTS | WHEN_CONSUMERS_SHARE | WHEN_BACKLOG_GROWS)

/* tests/program/check_evidence compares the counts with the table that `make fidelity` writes. */
static const struct recorded_kind kinds[] = {
    {"rabbitmq-4.2", "4.2.5", "kill", 3, {5, 0}, {2, 0}},
    {"rabbitmq-4.2", "4.2.5", "stop", 3, {5, 0}, {2, 1}},
    {"rabbitmq-4.2", "4.2.5", "pause", 12, {5, 0}, {2, 0}},
    {"rabbitmq-4.2", "4.2.5", "partition", 15, {5, 0}, {2, 0}},
    {"rabbitmq-4.2", "4.2.5", "power-off", 12, {5, 0}, {2, 0}},
    {"rabbitmq-3.10", "3.10.8", "kill", 3, {5, 0}, {2, 1}},
    {"rabbitmq-3.10", "3.10.8", "pause", 12, {5, 0}, {2, 0}},
    {"nats-jetstream", "2.9.10", "kill", 10, {5, 0}, {2, 1}},
    {0},
};

static uint32_t nodes_selected(const struct scenario_selector *selector)
{
    if (selector->kind == SELECT_NODES)
        return bits_count((uint32_t)selector->nodes);
    if (selector->kind == SELECT_PRIMARY)
        return 1;
    return selector->kind < SELECT_PRODUCER && selector->count > 0 ? selector->count : NODES;
}

static uint32_t nodes_grouped(const struct scenario_group *group)
{
    uint32_t count = 0;
    for (uint32_t i = 0; i < group->count; i++)
        count += nodes_selected(&group->members[i]);
    return count;
}

static bool fault_is_plain(const struct scenario_fault *fault)
{
    if (fault->recurring || fault->random || fault->when.given || fault->wipe || !fault->ends ||
        fault->in_flight != IN_FLIGHT_DELIVERED || variate_long_ns(&fault->length) > LENGTH_MAX_NS)
        return false;
    if (fault->kind->scope != FAULT_OF_GROUPS)
        return nodes_selected(&fault->target) == 1;
    return fault->group_count == 2 && nodes_grouped(&fault->groups[0]) + nodes_grouped(&fault->groups[1]) == NODES;
}

static bool cluster_is_plain(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        const struct scenario_queue *queue = &scenario->queues[i];
        if (queue->quorum ? bits_count(queue->replicas) != NODES : queue->replication != REPLICATION_NONE)
            return false;
    }
    return scenario->node_count == NODES && scenario->loss_ppm == 0 &&
           variate_typical_ns(&scenario->latency) < NS_PER_MS && variate_typical_ns(&scenario->cpu) < NS_PER_MS &&
           variate_typical_ns(&scenario->disk_fsync) < 10 * NS_PER_MS;
}

static bool producer_is_plain(const struct scenario_producer *producer)
{
    return producer->confirms && producer->persistent && producer->attempts_max == 0 && producer->deadline_ns == 0 &&
           producer->queue != SCENARIO_UNROUTABLE && producer->further_count == 0 && producer->size_bytes <= 1 << 16 &&
           variate_typical_ns(&producer->interval) / producer->count >= NS_PER_MS;
}

static bool consumer_is_plain(const struct scenario_consumer *consumer)
{
    return !consumer->auto_ack && consumer->ack_every == 1 && consumer->ack_again_ppm == 0 &&
           variate_typical_ns(&consumer->service) <= 10 * NS_PER_MS;
}

const struct recorded_kind *recorded_kind_of(const struct scenario *scenario)
{
    bool plain = scenario->fault_count == 1 && fault_is_plain(scenario->faults) && cluster_is_plain(scenario) &&
                 scenario->consumer_count == scenario->queue_count && (situations_of(scenario) & UNRECORDED) == 0;
    for (uint32_t i = 0; plain && i < scenario->producer_count; i++)
        plain = producer_is_plain(&scenario->producers[i]);
    for (uint32_t i = 0; plain && i < scenario->consumer_count; i++)
        plain = consumer_is_plain(&scenario->consumers[i]);
    for (const struct recorded_kind *kind = kinds; plain && kind->profile; kind++)
        if (g_str_equal(kind->profile, scenario->profile->name) &&
            g_str_equal(kind->fault, scenario->faults->kind->keys[0].name))
            return kind;
    return NULL;
}
