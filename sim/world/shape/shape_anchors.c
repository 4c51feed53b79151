/* Tests whether a scenario is small enough for the model checker. An anchor is the lowest value in use of a counter,
 * such as a delivery tag. The hash (fingerprint) of a state takes counters relative to their anchors.
 *
 * A fingerprint contains the lowest value of each counter in each part, and the memory for these is limited. The
 * largest possible number is computed with every client connected to every node over both slots, so that a world
 * that is too large is refused before the check begins. */
#include "sim/world/shape/shape.h"

static uint64_t anchors_of_node(const struct world_shape *shape)
{
    return 2 * (uint64_t)shape->client_count + shape->oracle.queues + 2; /* tags; places; positions and records */
}

static uint64_t anchors_of_disk(const struct world_shape *shape)
{
    return (uint64_t)shape->oracle.queues + 2;
}

/* Tags of all links; log positions of nodes. */
static uint64_t anchors_of_monitor(const struct world_shape *shape)
{
    uint64_t anchors = shape->node_count;
    for (uint32_t client = 0; client < shape->client_count; client++)
        anchors += shape->oracle_client[client].links;
    return anchors;
}

bool shape_can_be_checked(const struct world_shape *shape)
{
    uint64_t node = anchors_of_node(shape), disk = anchors_of_disk(shape), monitor = anchors_of_monitor(shape);
    return node <= ANCHORS_MAX && disk <= ANCHORS_MAX && monitor <= ANCHORS_MAX;
}
