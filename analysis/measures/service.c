/* The share of time in which a queue has a leader that can confirm messages. It follows from the roles of the nodes and
 * from the active faults, so it needs no messages.
 *
 * A leader can confirm if it reaches a majority of the nodes that vote about the queue: the replicas of a quorum queue,
 * or all nodes for other replicated queues. A queue without replication has one voter, its node. If no node reaches a
 * majority, this is the cause of the down time, and otherwise the queue waits for an election. */
#include "analysis/measures/recorder.h"

/* Bit per node that votes about the queue. */
static uint32_t service_voters(const struct recorder *recorder, const struct scenario_queue *queue)
{
    bool all = queue->replication == REPLICATION_PASSIVE && !queue->quorum;
    return all ? (1u << recorder->nodes) - 1 : queue->replicas;
}

static bool service_runs(const struct recorder *recorder, uint32_t node)
{
    return (recorder->serving >> node & 1) != 0 && silence_cause(recorder, node, node) == NULL;
}

static bool service_reaches_majority(const struct recorder *recorder, const struct scenario_queue *queue, uint32_t node)
{
    uint32_t voters = service_voters(recorder, queue), reached = 0;
    for (uint32_t peer = 0; peer < recorder->nodes; peer++)
        if (peer == node || (service_runs(recorder, peer) && silence_cause(recorder, peer, node) == NULL &&
                             silence_cause(recorder, node, peer) == NULL))
            reached += voters >> peer & 1;
    bool ignores = queue->replication == REPLICATION_PASSIVE && !queue->quorum &&
                   recorder->scenario->partition_handling == PARTITION_IGNORE;
    return ignores || 2 * reached > (uint32_t)__builtin_popcount(voters);
}

static enum service_state service_state_of(const struct recorder *recorder, uint32_t index)
{
    const struct scenario_queue *queue = &recorder->scenario->queues[index];
    enum service_state state = SERVICE_NO_MAJORITY;
    for (uint32_t node = 0; node < recorder->nodes; node++) {
        if ((queue->replicas >> node & 1) == 0 || !service_runs(recorder, node) ||
            !service_reaches_majority(recorder, queue, node))
            continue;
        if (queue->replication == REPLICATION_NONE || recorder->watches[index].role[node] == ROLE_PRIMARY)
            return SERVICE_UP;
        state = SERVICE_ELECTION;
    }
    return state;
}

/* Only the load phase after the warm-up counts. */
static void service_count(struct recorder *recorder, int64_t now_ns, uint32_t queue)
{
    struct queue_watch *watch = &recorder->watches[queue];
    int64_t from_ns = MAX(watch->service_since_ns, recorder->scenario->warm_up_ns);
    int64_t to_ns = MIN(now_ns, recorder->scenario->duration_ns);
    if (recorder->scenario->queues[queue].replication != REPLICATION_ACTIVE && to_ns > from_ns)
        recorder->traffic[queue].service_ns[watch->service] += to_ns - from_ns;
    watch->service_since_ns = now_ns;
}

void service_role(struct recorder *recorder, int64_t now_ns, uint32_t queue)
{
    service_count(recorder, now_ns, queue);
    recorder->watches[queue].service = service_state_of(recorder, queue);
}

void service_changed(struct recorder *recorder, int64_t now_ns)
{
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++)
        service_role(recorder, now_ns, queue);
}
