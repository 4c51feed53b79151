/* See majority.h. */
#include "commands/study/explain/reasons/majority.h"

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/sites.h"

enum { SAMPLES = 16 }; /* evenly spaced times of an outage */

/* All nodes elect the leader of a passive queue. Fencing has rules of its own, under which a minority can be enough. */
static node_set voters_of(const struct scenario *scenario, const struct scenario_queue *queue)
{
    if (scenario->added_model != NULL) /* only its declaration tells whether a program needs a majority */
        return queue->confirm_after == CONFIRM_AFTER_MAJORITY ? queue->replicas : 0;
    if (queue->replication == REPLICATION_ACTIVE)
        return queue->acks_needed > 1 ? queue->replicas : 0;
    if (queue->quorum)
        return queue->replicas;
    bool pauses = scenario->partition_handling != PARTITION_IGNORE && !scenario->fencing;
    return queue->replication == REPLICATION_PASSIVE && pauses ? scenario_site_nodes(scenario, SITE_FIRST) : 0;
}

/* The most voters that one of them reaches, including itself. The replicas of an active queue need no links. */
static uint32_t voters_connected(const struct scenario *scenario, const struct scenario_queue *queue,
                                 const GArray *spans, int64_t time_ns)
{
    node_set running = voters_of(scenario, queue), cut_from[NODES_MAX] = {0};
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (time_ns < span->begin_ns || time_ns >= span->end_ns ||
            (fault_effects(&scenario->faults[span->fault]) & (FAULT_CRASHES | FAULT_SILENCES)) == 0)
            continue;
        for (uint32_t at = 0; at < MIN(span->target_count, SPAN_TARGETS); at++) {
            struct fault_target target = span->targets[at];
            if (MAX(target.actor, target.other) >= scenario->node_count)
                continue;
            if (target.actor == target.other)
                running &= ~node_bit(target.actor);
            cut_from[target.actor] |= node_bit(target.other);
            cut_from[target.other] |= node_bit(target.actor);
        }
    }
    if (queue->replication == REPLICATION_ACTIVE)
        return bits_count(running);
    uint32_t most = 0;
    for (uint32_t node = 0; node < scenario->node_count; node++)
        if ((running >> node & 1) != 0)
            most = MAX(most, bits_count(running & ~cut_from[node]));
    return most;
}

struct majority majority_lost(const struct scenario *scenario, uint32_t queue, const struct measures *run,
                              const struct outage *outage)
{
    if (queue >= scenario->queue_count) /* the outage of producers without a queue of their own */
        return (struct majority){0};
    if (measures_get(run, "sites.takeover").value < in_seconds(outage->end_ns)) /* other voters have taken over */
        return (struct majority){0};
    const struct scenario_queue *own = &scenario->queues[queue];
    struct majority majority = {.voters = bits_count(voters_of(scenario, own))};
    int64_t step_ns = (outage->end_ns - outage->start_ns) / (SAMPLES + 1);
    uint32_t lost = 0;
    for (int64_t i = 1; i <= SAMPLES && majority.voters > 1; i++) {
        uint32_t connected = voters_connected(scenario, own, run->fault_spans, outage->start_ns + i * step_ns);
        if (2 * connected > majority.voters)
            continue;
        majority.connected = MAX(majority.connected, connected);
        lost++;
    }
    if (lost <= SAMPLES / 2)
        return (struct majority){0};
    struct faults_left left = faults_left(scenario, run);
    bool is_quorum = own->quorum || scenario->added_model != NULL;
    majority.replication = own->replication == REPLICATION_ACTIVE ? "active" : is_quorum ? "quorum" : "passive";
    majority.permanent =
        left.endless != NULL && left.ending == NULL &&
        2 * voters_connected(scenario, own, run->fault_spans, scenario->duration_ns - 1) <= majority.voters;
    return majority;
}
