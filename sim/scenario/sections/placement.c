/* Places the replicas of a queue. The brokers form a ring that alternates between the zones. Starting at the leader,
 * each replica goes to the next free broker whose zone has the fewest replicas so far. Without zones, this gives
 * consecutive nodes. */
#include "sim/scenario/sections/load_zones.h"

static node_set nodes_in_same_zone(const struct scenario *scenario, uint32_t node)
{
    return scenario->zones ? zone_nodes(scenario, scenario->zones->of_node[node]) : UINT64_MAX;
}

/* Returns the first broker in `order` that is not taken, among the zones with the fewest taken brokers. */
static uint32_t broker_next(const struct scenario *scenario, const uint32_t *order, uint32_t start, node_set taken)
{
    uint32_t brokers = scenario_brokers(scenario), best = 0, fewest = UINT32_MAX;
    for (uint32_t i = 0; i < brokers; i++) {
        uint32_t node = order[(start + i) % brokers];
        uint32_t neighbours = bits_count(taken & nodes_in_same_zone(scenario, node));
        if ((taken >> node & 1) == 0 && neighbours < fewest) {
            best = node;
            fewest = neighbours;
        }
    }
    return best;
}

void queue_place(const struct scenario *scenario, struct scenario_queue *queue, uint32_t from, uint32_t steps,
                 uint32_t replicas)
{
    uint32_t by_number[NODES_MAX], ring[NODES_MAX] = {0}, start = 0;
    for (uint32_t node = 0; node < NODES_MAX; node++)
        by_number[node] = node;
    node_set taken = 0;
    for (uint32_t i = 0; i < scenario_brokers(scenario); i++) {
        ring[i] = broker_next(scenario, by_number, 0, taken);
        taken |= node_bit(ring[i]);
        if (ring[i] == from)
            start = i + steps;
    }
    queue->first = (uint16_t)broker_next(scenario, ring, start, 0);
    queue->replicas = 0;
    for (uint32_t i = 0; i < replicas; i++)
        queue->replicas |= node_bit(broker_next(scenario, ring, start, queue->replicas));
}
