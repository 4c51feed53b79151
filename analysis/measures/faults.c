/* The active faults, in the order in which they began, and the nodes that cannot hear each other.
 *
 * An outage is labelled with the active fault that began last, which need not be its cause.
 * Three kinds of faults are ignored: a cut link to a machine that is down anyway, a fault of a client that uses another
 * queue, and, for outages of publishing, a fault of a consumer. */
#include "analysis/measures/censoring.h"
#include "models/base/check.h"
#include "sim/scenario/zones.h"

/* Whether a fault of an actor, or of the link between two actors, can disturb this queue: that of a client only the
 * queues that it uses. */
static bool fault_disturbs(const struct recorder *recorder, uint32_t actor, uint32_t other,
                           const struct queue_traffic *traffic)
{
    uint32_t last = MAX(actor, other); /* actors are numbered in the order nodes, clients */
    if (last < recorder->nodes)
        return true;
    if (last >= recorder->nodes + recorder->clients)
        return queue_calls(recorder->scenario, (uint32_t)(traffic - recorder->traffic),
                           last - recorder->nodes - recorder->clients);
    const struct producer_record *client = &recorder->producers[last - recorder->nodes];
    uint32_t further = client->scenario == NULL ? 0 : client->scenario->further_count;
    bool uses = client->traffic == traffic;
    for (uint32_t i = 0; i < further; i++)
        uses = uses || recorder->producers[client->further + i].traffic == traffic;
    return uses;
}

static bool active_fault_concerns(const struct recorder *recorder, const struct active_fault *active,
                                  const struct queue_traffic *traffic, bool publishing)
{
    bool link = active->actor != active->other;
    uint32_t last = MAX(active->actor, active->other);
    if (publishing && last >= recorder->nodes + recorder->producing)
        return false;
    if (!fault_disturbs(recorder, active->actor, active->other, traffic))
        return false;
    return !link || (!recorder->down[active->actor] && !recorder->down[active->other]);
}

static struct cause faults_cause(const struct recorder *recorder, const struct queue_traffic *traffic, bool publishing)
{
    for (guint i = recorder->active_faults->len; i-- > 0;) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        if (active_fault_concerns(recorder, active, traffic, publishing))
            return (struct cause){.fault = recorder->scenario->faults[active->fault].name,
                                  .since_ns = active->since_ns};
    }
    return (struct cause){0};
}

enum repair fault_repair(const struct recorder *recorder, const struct active_fault *active, int64_t now_ns)
{
    const struct scenario_fault *fault = &recorder->scenario->faults[active->fault];
    if (fault->ends && variate_at(&fault->length, UINT64_MAX) <= now_ns - active->since_ns)
        return REPAIR_NONE;
    return fault_effects(fault) == FAULT_DELAYS ? REPAIR_OF_SLOWNESS
           : fault->recurring && fault->ends    ? REPAIR_OF_REPEATING
                                                : REPAIR_OF_ONE;
}

enum repair faults_repair(const struct recorder *recorder, const struct queue_traffic *traffic, enum side side,
                          int64_t now_ns)
{
    enum repair repair = REPAIR_NONE;
    for (guint i = 0; i < recorder->active_faults->len; i++) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        if (active_fault_concerns(recorder, active, traffic, side == SIDE_PUBLISH))
            repair = MAX(repair, fault_repair(recorder, active, now_ns));
    }
    return repair;
}

/* A slowdown without an end is a part of the setup if it has met most of the load. */
double faults_stretch(const struct recorder *recorder, const struct queue_traffic *traffic, enum side side,
                      int64_t now_ns)
{
    double most = 0;
    for (guint i = 0; i < recorder->active_faults->len; i++) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        const struct scenario_fault *fault = &recorder->scenario->faults[active->fault];
        int64_t length_ns = fault->ends ? variate_at(&fault->length, UINT64_MAX) : now_ns;
        double stretch = (double)length_ns / (double)MAX(now_ns - active->since_ns, 1);
        if (fault_effects(fault) == FAULT_DELAYS && !fault->recurring && stretch > (fault->ends ? 1 : 2) &&
            active_fault_concerns(recorder, active, traffic, side == SIDE_PUBLISH))
            most = MAX(most, stretch);
    }
    return most;
}

static void active_fault_end(struct recorder *recorder, const struct history_event *event)
{
    guint i = 0;
    for (; i < recorder->active_faults->len; i++) {
        const struct active_fault *active = &g_array_index(recorder->active_faults, struct active_fault, i);
        if (active->fault == event->fault && active->actor == event->actor && active->other == event->value)
            break;
    }
    CHECK(i < recorder->active_faults->len);
    g_array_remove_index(recorder->active_faults, i);
}

static void faults_count(struct recorder *recorder, const struct history_event *event, bool begins)
{
    uint32_t *targets = &recorder->fault_targets[event->fault];
    if (begins ? (*targets)++ == 0 : --*targets == 0)
        timeline_fault(recorder->timeline, event->time_ns, event->fault, begins);
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    struct fault_target target = {.actor = (uint16_t)event->actor, .other = (uint16_t)event->value};
    if (fault->kind->scope == FAULT_OF_BORDER || fault->any_peer) /* one target for all links of an actor */
        target.other = target.actor;
    else if (!fault->one_way) /* a fault of all links between some nodes hits each of them twice */
        target =
            (struct fault_target){.actor = MIN(target.actor, target.other), .other = MAX(target.actor, target.other)};
    if (begins && !fault_hits_every_link(fault))
        timeline_target(recorder->timeline, event->fault, target);
    if (begins && (recorder->in_system > 0 || fault_crashes_producer(fault))) /* a dead producer has no jobs to meet */
        timeline_job_met(recorder->timeline);
    if (fault_effects(fault) & FAULT_CRASHES)
        recorder->down[event->actor] = begins;
}

/* Whether the queue still keeps a confirmed message that it has delivered. */
static bool queue_awaits_ack(const struct recorder *recorder, uint32_t queue)
{
    const struct message_counts *counts = &recorder->traffic[queue].counts;
    uint64_t gone = counts->consumed;
    for (size_t cause = 0; cause < REMOVED_CAUSES; cause++)
        gone += counts->removed[cause];
    for (uint32_t i = 0; i < recorder->scenario->consumer_count; i++)
        if (recorder->scenario->consumers[i].queue == queue && recorder->scenario->consumers[i].auto_ack)
            return false;
    return counts->acknowledged_delivered > gone;
}

/* A fault of a node, or of a link between nodes, puts the waiting messages of its queues to the test. */
static void faults_strike_queues(struct recorder *recorder, const struct history_event *event)
{
    if (MAX(event->actor, event->value) >= recorder->nodes ||
        (fault_effects(&recorder->scenario->faults[event->fault]) & ~(FAULT_DELAYS | FAULT_BLOCKS)) == 0)
        return;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        struct message_counts *counts = &recorder->traffic[queue].counts;
        if ((recorder_replicas(recorder, queue) & (node_bit(event->actor) | node_bit(event->value))) == 0)
            continue;
        counts->strikes++;
        uint64_t undelivered = counts->acknowledged - counts->acknowledged_delivered;
        counts->at_risk = MAX(counts->at_risk, undelivered - MIN(undelivered, counts->withdrawn));
        bool keeps_records = recorder->scenario->queues[queue].is_log && counts->acknowledged > 0;
        if (undelivered > counts->withdrawn || keeps_records || queue_awaits_ack(recorder, queue))
            timeline_holding(recorder->timeline, event->fault, queue);
    }
}

/* A fault of a worker puts the jobs that the workers of its queue hold to the test. */
static void faults_strike_workers(struct recorder *recorder, const struct history_event *event)
{
    uint32_t client = event->actor - recorder->nodes;
    const struct scenario_consumer *consumer = client < recorder->clients ? recorder->producers[client].consumes : NULL;
    if (consumer == NULL)
        return;
    const struct message_counts *counts = &recorder->traffic[consumer->queue].counts;
    if (counts->delivered > counts->consumed)
        timeline_holding(recorder->timeline, event->fault, consumer->queue);
}

void faults_change(struct recorder *recorder, const struct history_event *event)
{
    bool begins = event->kind == HISTORY_FAULT_BEGINS;
    struct active_fault active = {
        .fault = event->fault, .actor = event->actor, .other = event->value, .since_ns = event->time_ns};
    if (begins)
        g_array_append_val(recorder->active_faults, active);
    else
        active_fault_end(recorder, event);
    faults_count(recorder, event, begins);
    if (begins) {
        faults_strike_queues(recorder, event);
        faults_strike_workers(recorder, event);
    }
    cluster_fault(recorder, event);
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
        const struct queue_traffic *traffic = &recorder->traffic[queue];
        if (!fault_disturbs(recorder, event->actor, event->value, traffic))
            continue;
        availability_cause(traffic->publish, event->time_ns, faults_cause(recorder, traffic, true));
        availability_cause(traffic->delivery, event->time_ns, faults_cause(recorder, traffic, false));
    }
}

/* ---- nodes that cannot hear each other ----
 *
 * A silence begins with the first fault that keeps one node from hearing another and ends when no such fault is active.
 * Faults that begin in between do not change its cause. A slow or lossy link only delays a node, so it
 * counts as the cause only if no other fault does. */

static struct silence *silence_of(const struct recorder *recorder, uint32_t speaker, uint32_t listener, bool slow)
{
    return &recorder->silences[((slow ? recorder->nodes : 0) + speaker) * recorder->nodes + listener];
}

static void silence_change(const struct recorder *recorder, const struct history_event *event, uint32_t speaker,
                           uint32_t listener)
{
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    struct silence *silence = silence_of(recorder, speaker, listener, fault_effects(fault) & FAULT_DELAYS);
    if (event->kind == HISTORY_FAULT_ENDS) {
        CHECK(silence->faults > 0);
        silence->faults--;
    } else if (silence->faults++ == 0) {
        silence->cause = (struct cause){.fault = fault->name, .since_ns = event->time_ns};
    }
}

void silence_fault(struct recorder *recorder, const struct history_event *event)
{
    uint32_t from = event->actor, to = event->value;
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    if (from >= recorder->nodes || to >= recorder->nodes || (fault_effects(fault) & FAULT_BLOCKS) != 0 ||
        fault->kind->clock == FAULT_CLOCK_JUMPS)
        return;
    for (uint32_t peer = 0; fault->kind->clock == FAULT_CLOCK_DRIFTS && peer < recorder->nodes; peer++)
        if (peer != from) /* to a fast clock, the others seem slow */
            silence_change(recorder, event, peer, from);
    if (from != to) {
        silence_change(recorder, event, from, to);
        if (!recorder->scenario->faults[event->fault].one_way)
            silence_change(recorder, event, to, from);
        return;
    }
    for (uint32_t listener = 0; listener < recorder->nodes; listener++)
        silence_change(recorder, event, from, listener);
}

bool silence_is_total(const struct recorder *recorder, uint32_t speaker, uint32_t listener)
{
    return silence_of(recorder, speaker, listener, false)->faults > 0;
}

const struct cause *silence_cause(const struct recorder *recorder, uint32_t speaker, uint32_t listener)
{
    for (int slow = 0; slow < 2; slow++) {
        const struct silence *silence = silence_of(recorder, speaker, listener, slow);
        if (silence->faults > 0)
            return &silence->cause;
    }
    return NULL;
}
