/* Finds the queues of a real broker that had too many damaged disks to guarantee their messages (exposed queues), by
 * the rules of models/oracle/replicas/damage.c. `crashq live` does not demand durability of them.
 *
 * No client sees a repair. So a node is unsound from its start with damaged files until the whole cluster has had no
 * fault for the time that a recovery may take. */
#include "real/brokers/cluster/internal.h"

#include "commands/study/experiment/experiment.h"
#include "sim/run/faults/kinds.h"

struct disks {
    node_set damaged;   /* bit per node whose next start meets damage or an empty disk */
    node_set unsound;   /* bit per node that may not have repaired its replicas */
    node_set ever;      /* bit per node that was unsound at any time */
    node_set hit_nodes; /* bit per node that a fault has hit, alone or as the end of a link between nodes */
    int64_t hits, disturbed_ns;
};

/* The in-sync set of a passive queue is unknown, but a replica that no fault has hit is a sound member. */
static bool limit_is_exceeded(const struct world_shape *shape, uint32_t index, const struct disks *disks)
{
    const struct scenario_queue *queue = &shape->scenario->queues[index];
    uint32_t needed = MAX(shape->oracle_queue[index].min_in_sync, 1);
    uint32_t unsound = bits_count(disks->unsound & queue->replicas);
    if (queue->quorum)
        return 2 * unsound > bits_count(queue->replicas);
    if (queue->replication != REPLICATION_PASSIVE) /* its replicas are never repaired */
        return bits_count(disks->ever & queue->replicas) >= needed;
    return (unsound >= needed && (queue->replicas & ~disks->hit_nodes) == 0) ||
           (unsound > 1 && shape->oracle_queue[index].confirm_after == CONFIRM_AFTER_ONE) ||
           2 * bits_count(disks->unsound) > shape->node_count;
}

static void fault_note(struct disks *disks, const struct world_shape *shape, const struct history_event *change)
{
    const struct scenario_fault *fault = &shape->scenario->faults[change->fault];
    bool begins = change->kind == HISTORY_FAULT_BEGINS;
    if (disks->hits == 0 && change->time_ns - disks->disturbed_ns >= MAX(shape->recovery_ns, REAL_PATIENCE_NS))
        disks->unsound = 0;
    disks->hits += begins ? 1 : -1;
    disks->disturbed_ns = change->time_ns;
    if (!begins || MAX(change->actor, change->value) >= shape->node_count)
        return;
    disks->hit_nodes |= node_bit(change->actor) | node_bit(change->value);
    if (fault->kind == &fault_corrupt || fault->wipe)
        disks->damaged |= node_bit(change->actor);
}

bool *exposure_find(const struct world_shape *shape, const struct live_log *log)
{
    uint32_t queues = shape->scenario->queue_count;
    bool *exposed = g_new0(bool, queues + 1);
    struct disks disks = {0};
    struct history_event event;
    for (uint64_t i = 0; shape->oracle.damages && i < live_log_count(log); i++) {
        if (!live_log_at(log, i, &event))
            continue;
        if (event.kind == HISTORY_FAULT_BEGINS || event.kind == HISTORY_FAULT_ENDS)
            fault_note(&disks, shape, &event);
        if (event.kind != HISTORY_OBSERVED || event.observation->kind != OBSERVE_STARTED ||
            !shape_is_node(shape, event.observation->actor))
            continue;
        node_set node = disks.damaged & node_bit(event.observation->actor);
        disks.damaged &= ~node;
        disks.unsound |= node;
        disks.ever |= node;
        for (uint32_t queue = 0; queue < queues; queue++)
            exposed[queue] |= limit_is_exceeded(shape, queue, &disks);
    }
    return exposed;
}
