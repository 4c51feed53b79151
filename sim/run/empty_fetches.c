#include "sim/run/empty_fetches.h"

#include "sim/run/controller.h"

#define FETCH_WAIT_NS (500 * NS_PER_MS) /* replica.fetch.wait.max.ms */
#define NO_QUEUE UINT16_MAX

/* The first queue that a node fetches from this leader, on an open connection. */
static uint16_t queue_fetched(const struct simulator *sim, uint32_t node, uint32_t leader)
{
    if (network_connection(sim, node, leader) == SHAPE_NO_CONNECTION)
        return NO_QUEUE;
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++) {
        struct queue_view view = world_queue(sim->world, node, (uint16_t)queue);
        if (view.role == ROLE_BACKUP && view.named == 1 + leader)
            return (uint16_t)queue;
    }
    return NO_QUEUE;
}

void empty_fetches_cut(struct simulator *sim, uint32_t node, uint32_t peer)
{
    uint32_t connection = network_connection(sim, node, peer);
    bool fetches = sim->host_slots[peer].pauses == 0 && queue_fetched(sim, node, peer) != NO_QUEUE;
    sim->sessions.of[node].fetched[peer] = fetches;
    if (fetches)
        heartbeat_fetched(sim, connection, shape_end_of(sim->shape, connection, node),
                          sim->now_ns + (int64_t)controller_draw(sim, FETCH_WAIT_NS));
}

void empty_fetches_healed(struct simulator *sim, uint32_t node, uint32_t peer, int64_t cut_ns)
{
    uint32_t connection = network_connection(sim, node, peer);
    uint16_t queue = queue_fetched(sim, node, peer);
    if (queue == NO_QUEUE || !sim->sessions.of[node].fetched[peer] || network_connection(sim, peer, node) != connection)
        return;
    uint8_t retransmits = lane_of(sim, connection, 0)->retransmitting | lane_of(sim, connection, 1)->retransmitting;
    simulator_judge(sim, &(struct observation){.kind = OBSERVE_WIRE,
                                               .flags = retransmits,
                                               .actor = (uint16_t)node,
                                               .queue = queue,
                                               .tag = (uint64_t)(sim->now_ns - cut_ns),
                                               .position = peer,
                                               .value = WIRE_HEALED});
}
