/* Predicts from a scenario's settings which situations can arise in it, such as a failed consumer or a growing backlog.
 * A report uses them to warn where the real broker has a behaviour that crashq does not simulate. */
#include "sim/scenario/profiles/situations.h"

#include <glib.h>

#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/in_sync.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/zones.h"

#define LARGE_MESSAGE_BYTES 999000
#define ABSENCE_NS (7 * 24 * 3600 * NS_PER_S)
#define PRODUCER_MESSAGES 100000
#define PRODUCER_BYTES (32 << 20)

static bool outlasts_patience(const struct scenario *scenario, const struct scenario_consumer *consumer, double ns)
{
    int64_t patience_ns = scenario->profile->patience_s > 0
                              ? scenario->profile->patience_s * NS_PER_S
                              : scenario->queues[consumer->queue].rules.consumer_timeout_ns;
    return patience_ns > 0 && ns >= (double)patience_ns;
}

static unsigned target_situations(const struct scenario *scenario, const struct scenario_fault *fault,
                                  const struct scenario_selector *target)
{
    uint8_t effects = fault_effects(fault);
    bool breaks = (effects & (FAULT_CRASHES | FAULT_DISCONNECTS | FAULT_SILENCES)) != 0;
    int64_t length_ns = fault->ends ? variate_long_ns(&fault->length) : scenario->duration_ns + scenario->drain_ns;
    if (target->kind == SELECT_DEPENDENCY)
        return 0;
    if (target->kind == SELECT_PRODUCER)
        return breaks ? WHEN_PRODUCER_FAILS : 0;
    if (target->kind == SELECT_CONSUMER)
        return (breaks ? WHEN_CONSUMER_FAILS : 0) |
               (breaks && fault->ends && length_ns >= ABSENCE_NS ? WHEN_CONSUMER_ABSENT : 0) |
               (outlasts_patience(scenario, &scenario->consumers[target->client], (double)length_ns)
                    ? WHEN_CONSUMER_HOLDS
                    : 0);
    if (fault->kind->disk != FAULT_SPARES_DISK)
        return fault->kind->disk == FAULT_DAMAGES_DISK ? WHEN_DISK_DAMAGED : WHEN_DISK_FAILS | WHEN_NODE_DIES;
    if ((effects & FAULT_BLOCKS) != 0 || fault->kind->clock == FAULT_CLOCK_JUMPS)
        return 0;
    if ((effects & FAULT_LOSES_POWER) != 0)
        return WHEN_NODE_DIES | WHEN_NODE_SILENT | WHEN_POWER_FAILS;
    if ((effects & FAULT_CRASHES) != 0)
        return WHEN_NODE_DIES;
    bool splits = fault->kind->scope != FAULT_OF_ACTORS || (effects & FAULT_DISCONNECTS) != 0;
    return splits ? WHEN_NODES_SPLIT : WHEN_NODE_SILENT;
}

/* Includes the clients of a zone. */
static unsigned selector_situations(const struct scenario *scenario, const struct scenario_fault *fault,
                                    const struct scenario_selector *selector)
{
    const struct scenario_fault aimed = {.kind = fault->kind, .target = *selector};
    unsigned found =
        selector->zone == 0 || fault_hits_any_node(&aimed) ? target_situations(scenario, fault, selector) : 0;
    for (uint32_t i = 0; selector->zone != 0 && i < scenario->producer_count + scenario->consumer_count; i++) {
        bool producer = i < scenario->producer_count;
        struct scenario_selector group = {.kind = producer ? SELECT_PRODUCER : SELECT_CONSUMER,
                                          .client = producer ? i : i - scenario->producer_count};
        if (fault_hits_group(scenario, &aimed, producer, group.client))
            found |= target_situations(scenario, fault, &group);
    }
    return found;
}

static unsigned fault_situations(const struct scenario *scenario, const struct scenario_fault *fault)
{
    unsigned found = selector_situations(scenario, fault, &fault->target) | (fault->wipe ? WHEN_DISK_WIPED : 0U);
    if (fault->kind->scope == FAULT_OF_LINK)
        found |= selector_situations(scenario, fault, &fault->other);
    for (uint32_t i = 0; i < fault->group_count; i++)
        for (uint32_t member = 0; member < fault->groups[i].count; member++)
            found |= selector_situations(scenario, fault, &fault->groups[i].members[member]);
    return found;
}

double producer_messages_planned(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->messages > 0 || producer->arrivals == ARRIVALS_TRACE)
        return (double)producer->count * (double)(producer->messages > 0 ? producer->messages : producer->trace_count);
    int64_t gap_ns =
        variate_typical_ns(producer->arrivals == ARRIVALS_CLOSED_LOOP ? &scenario->cpu : &producer->interval);
    return (double)producer->count * (double)scenario->duration_ns / (double)MAX(gap_ns, 1);
}

unsigned producers_fill(const struct scenario *scenario, double wait_ns)
{
    unsigned found = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        double own_ns = producer->deadline_ns > 0 ? MIN(wait_ns, (double)producer->deadline_ns) : wait_ns;
        double waiting = producer_messages_planned(scenario, producer) / producer->count *
                         MIN(1, own_ns / (double)scenario->duration_ns);
        for (uint32_t point = 0; producer->curve && point < producer->curve->count; point++)
            waiting = MAX(waiting, producer->curve->points[point].rate * own_ns / 1e9);
        if (producer->arrivals != ARRIVALS_CLOSED_LOOP &&
            (waiting > PRODUCER_MESSAGES || waiting * producer->size_bytes > PRODUCER_BYTES))
            found |= WHEN_PRODUCER_FILLS |
                     (producer_lanes(producer) > 1 && scenario_brokers(scenario) > 1 ? WHEN_PARTITION_FILLS : 0U);
    }
    return found;
}

bool producer_risks_sequence(const struct scenario *scenario, const struct scenario_producer *producer)
{
    return scenario_deduplicates(scenario, producer) && producer->retry_check_ns != 0 && producer->in_flight_max != 1 &&
           producer->queue < scenario->queue_count && scenario->queues[producer->queue].min_in_sync > 1;
}

static unsigned consumers_situations(const struct scenario *scenario, double messages)
{
    unsigned found = 0;
    g_autofree uint32_t *clients = g_new0(uint32_t, scenario->queue_count);
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        double held = consumer->prefetch > 0 ? MIN(consumer->prefetch, messages) : messages;
        double held_ns = held * (double)variate_long_ns(&consumer->service);
        if (outlasts_patience(scenario, consumer, MIN(held_ns, (double)(scenario->duration_ns + scenario->drain_ns))))
            found |= WHEN_CONSUMER_HOLDS;
        if (consumer_may_fail(consumer))
            found |= WHEN_CONSUMER_REJECTS;
        if ((clients[consumer->queue] += consumer->count) > 1)
            found |= WHEN_CONSUMERS_SHARE;
    }
    return found;
}

static bool selects_one_node(const struct scenario_selector *target)
{
    if (target->kind == SELECT_NODES)
        return bits_count(target->nodes) == 1;
    return target->kind == SELECT_PRIMARY || target->kind == SELECT_PROGRAM_NODE || target->count == 1;
}

static bool wipes_most_controllers(const struct scenario *scenario, const bool *injected)
{
    uint32_t controllers = scenario->controllers != 0 ? scenario->controllers : scenario->node_count;
    node_set named = 0;
    uint32_t others = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_selector *target = &scenario->faults[i].target;
        bool of_brokers = target->kind >= SELECT_PRIMARY && scenario->controllers != 0;
        if (!scenario->faults[i].wipe || (injected && !injected[i]) || of_brokers)
            continue;
        if (target->kind == SELECT_NODES)
            named |= target->nodes >> (scenario->node_count - controllers);
        else
            others += selects_one_node(target) ? 1 : controllers;
    }
    return 2 * (bits_count(named) + others) > controllers;
}

unsigned situations_of(const struct scenario *scenario, const bool *injected)
{
    double messages = 0, bytes = 0;
    uint32_t ranked = 0, confirming = 0, large = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        double count = producer_messages_planned(scenario, &scenario->producers[i]);
        ranked += scenario->producers[i].priority > 0;
        confirming += scenario->producers[i].confirms;
        large += scenario->producers[i].size_bytes > LARGE_MESSAGE_BYTES;
        messages += count;
        bytes += count * scenario->producers[i].size_bytes;
    }
    unsigned found = consumers_situations(scenario, messages) | (large > 0 ? WHEN_MESSAGES_LARGE : 0U) |
                     producers_fill(scenario, (double)scenario->duration_ns);
    if (scenario->alarms.memory_bytes > 0 || scenario->alarms.disk_bytes > 0)
        found |= WHEN_MEMORY_FILLS;
    else if (bytes > BACKLOG_BYTES)
        found |= WHEN_BACKLOG_GROWS;
    found |= (scenario->check.corruptions > 0 ? WHEN_DISK_DAMAGED : 0U) |
             (scenario->check.disk_errors > 0 ? WHEN_DISK_FAILS : 0U);
    found |= wipes_most_controllers(scenario, injected) ? WHEN_METADATA_WIPED : 0U;
    if (ranked > 0 && ranked < scenario->producer_count)
        found |= WHEN_RANKED;
    bool several = false; /* nodes can be away at the same time */
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        unsigned own = !injected || injected[i] ? fault_situations(scenario, fault) : 0;
        bool repeats = fault->recurring || fault->when.times > 1 || fault->kind->in_turn;
        if ((own & WHEN_NODE_FAILS) != 0 && (repeats || (found & WHEN_NODE_FAILS) != 0))
            own |= WHEN_NODES_FAIL_AGAIN;
        if ((own & (WHEN_NODE_DIES | WHEN_NODE_SILENT)) != 0 &&
            (fault_effects(fault) & (FAULT_CRASHES | FAULT_SILENCES)) != 0 && fault->kind->clock == FAULT_CLOCK_RIGHT)
            several |= (own & WHEN_NODES_FAIL_AGAIN) != 0 || !selects_one_node(&fault->target);
        found |= own;
    }
    if ((found & WHEN_NODE_FAILS) == 0)
        found &= ~(unsigned)WHEN_PARTITION_FILLS;
    if ((found & WHEN_NODE_DIES) != 0 && confirming < scenario->producer_count)
        found |= WHEN_UNCONFIRMED_DIE | ((found & WHEN_POWER_FAILS) != 0 && confirming > 0 ? WHEN_CONFIRMS_MIX : 0U);
    for (uint32_t i = 0; i < scenario->producer_count && (found & WHEN_NODE_FAILS) != 0; i++)
        found |= producer_risks_sequence(scenario, &scenario->producers[i]) ? WHEN_SEQUENCE_BREAKS : 0U;
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        if ((found & WHEN_POWER_FAILS) != 0 && scenario->queues[i].fsync != scenario->queues[0].fsync)
            found |= WHEN_SHARED_LOG_FAILS;
        if ((found & (WHEN_NODE_SILENT | WHEN_NODES_SPLIT)) != 0 && scenario->queues[i].quorum)
            found |= WHEN_QUORUM_SUSPECTS;
        if ((found & WHEN_NODE_FAILS) != 0 && scenario->queues[i].unclean)
            found |= WHEN_UNCLEAN;
        const struct scenario_queue *queue = &scenario->queues[i];
        if (queue->quorum && (queue->rules.has_ttl || queue->rules.message_ttls) &&
            (several || ((found & WHEN_NODE_FAILS) != 0 && bits_count(queue->replicas) == 2)))
            found |= WHEN_TTL_STALLS;
    }
    return found;
}
