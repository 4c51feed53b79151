/* Finds the zone of an actor, and the node that a client connects to first. */
#ifndef CRASHQ_SHAPE_ZONES_H
#define CRASHQ_SHAPE_ZONES_H

#include "sim/scenario/zones.h"
#include "sim/world/guest.h"
#include "sim/world/shape/shape.h"

/* The scenario must have zones. */
static inline uint32_t shape_zone_of(const struct world_shape *shape, uint32_t actor)
{
    const struct shape_actor *self = &shape->actors[actor];
    if (self->is_node)
        return shape->scenario->zones->of_node[actor];
    return zone_of_client(shape->scenario, self->kind == CLIENT_PRODUCER, self->group, self->member);
}

/* Clients that can use any node are spread over the replicas of their queue, and prefer replicas in their own zone. */
static inline uint16_t client_first_node(const struct scenario *scenario, bool producer, uint32_t group,
                                         uint32_t member, uint32_t client)
{
    uint32_t named = producer ? scenario->producers[group].first_node : scenario->consumers[group].first_node;
    if (named != SCENARIO_ANY_NODE)
        return (uint16_t)named;
    uint32_t queue = producer ? producer_filed_queue(scenario, group) : scenario->consumers[group].queue;
    node_set replicas = scenario->queues[queue].replicas;
    node_set nearby = scenario->zones ? zone_nodes(scenario, zone_of_client(scenario, producer, group, member)) : 0;
    if ((replicas & nearby) != 0)
        replicas &= nearby;
    for (uint32_t skipped = client % bits_count(replicas); skipped > 0; skipped--)
        replicas &= replicas - 1;
    return nodes_first(replicas);
}

#endif
