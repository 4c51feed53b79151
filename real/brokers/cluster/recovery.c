/* Finds the queues of a real broker that no client saw recover after a fault, so that `crashq live` reports them.
 *
 * An outage ends with the last message that waited, so its measure says nothing about a queue that stays down. The
 * simulator looks into the nodes. A real run has only the last message of each producer as its proof. */
#include "real/brokers/cluster/internal.h"

struct ending {
    bool injected;                    /* a fault has begun */
    int64_t lasting_ns;               /* the latest beginning of a fault of nodes that has not ended; -1: none */
    uint64_t last[LIVE_ACTORS_MAX];   /* by producer: the number of its last message */
    int64_t last_ns[LIVE_ACTORS_MAX]; /* ... and its time */
};

struct fault_state {
    int64_t hits, began_ns;
};

static struct ending ending_of(const struct live_log *log, const struct scenario *scenario)
{
    struct ending ending = {.lasting_ns = -1};
    g_autofree struct fault_state *faults = g_new0(struct fault_state, scenario->fault_count + 1);
    struct history_event event;
    for (uint64_t i = 0; i < live_log_count(log); i++) {
        if (!live_log_at(log, i, &event))
            continue;
        if (event.kind == HISTORY_PHASE && event.value == PHASE_END)
            break;
        bool begins = event.kind == HISTORY_FAULT_BEGINS;
        ending.injected |= begins;
        if ((begins || event.kind == HISTORY_FAULT_ENDS) && MIN(event.actor, event.value) < scenario->node_count) {
            faults[event.fault].hits += begins ? 1 : -1;
            faults[event.fault].began_ns = begins ? event.time_ns : faults[event.fault].began_ns;
        }
        if (event.kind == HISTORY_OBSERVED && event.observation->kind == OBSERVE_ATTEMPTED) {
            ending.last[event.observation->actor] = event.observation->message.sequence;
            ending.last_ns[event.observation->actor] = event.time_ns;
        }
    }
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if (faults[i].hits > 0)
            ending.lasting_ns = MAX(ending.lasting_ns, faults[i].began_ns);
    return ending;
}

/* A message without a confirm proves something only by its delivery, unless all nodes are back. */
static bool producer_was_served(const struct ending *ending, const struct tally *tally, uint32_t actor, uint16_t queue)
{
    const struct scenario_producer *producer = &tally->shape->scenario->producers[tally->shape->actors[actor].group];
    const struct tally_copy *copy =
        tally_find(tally, &(struct message){.producer = actor, .sequence = ending->last[actor], .route = queue});
    if (copy == NULL || ending->last_ns[actor] <= ending->lasting_ns)
        return ending->lasting_ns < 0;
    return copy->confirmed || copy->delivered > 0 || (!producer->confirms && copy->sent > 0 && ending->lasting_ns < 0);
}

void recovery_judge(const struct live_log *log, const struct tally *tally, struct recorder *recorder)
{
    const struct world_shape *shape = tally->shape;
    struct ending ending = ending_of(log, shape->scenario);
    g_autofree bool *down = g_new0(bool, shape->scenario->queue_count + 1);
    for (uint32_t actor = shape->node_count; ending.injected && actor < shape->actor_count; actor++) {
        if (shape->actors[actor].kind != CLIENT_PRODUCER)
            continue;
        const struct scenario_producer *producer = &shape->scenario->producers[shape->actors[actor].group];
        for (uint32_t position = 0; position <= producer->further_count; position++) {
            uint16_t queue = producer_queue_at(shape->scenario, producer, position);
            down[queue] |= !producer_was_served(&ending, tally, actor, queue);
        }
    }
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (down[queue])
            recorder_recovery_unseen(recorder, queue);
}
