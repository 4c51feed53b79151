/* The watchers lie in the order of their lanes, so those of clients come first. Each is followed by its arrivals. */
#include "sim/run/watchers.h"

#include "sim/world/client_setup.h"

uint32_t watchers_count(const struct world_shape *shape, uint32_t connection)
{
    return shape_joins_nodes(shape, connection) ? scenario_detector_count(shape->scenario) : 1;
}

const struct detector_config *watcher_config(const struct world_shape *shape, uint32_t connection, uint32_t detector)
{
    if (!shape_joins_nodes(shape, connection))
        return client_detector_of(shape, shape_actor_at(shape, connection, 0));
    return detector == 0 ? shape_detector(shape, connection) : scenario_detector(shape->scenario, detector);
}

/* Of the first `count` detectors at one end of a connection between nodes. */
static uint64_t node_bytes(const struct scenario *scenario, uint32_t count)
{
    uint64_t bytes = 0;
    for (uint32_t i = 0; i < count; i++)
        bytes += sizeof(struct watcher) + arrivals_bytes(scenario_detector(scenario, i));
    return bytes;
}

static uint64_t lane_offset(const struct world_shape *shape, uint64_t lane)
{
    const struct scenario *scenario = shape->scenario;
    uint64_t client_lanes = 2 * (uint64_t)shape->client_connections;
    uint64_t client_bytes = sizeof(struct watcher) + arrivals_bytes(&scenario->client_detector);
    if (lane <= client_lanes)
        return lane * client_bytes;
    return client_lanes * client_bytes +
           (lane - client_lanes) * node_bytes(scenario, scenario_detector_count(scenario));
}

uint64_t watchers_bytes(const struct world_shape *shape)
{
    return lane_offset(shape, 2 * (uint64_t)shape->connection_count);
}

struct watcher *watcher_at(const struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector)
{
    uint64_t offset = lane_offset(sim->shape, 2 * (uint64_t)connection + end) + node_bytes(sim->scenario, detector);
    return (void *)(sim->arrivals + offset);
}

void watchers_catch_up(struct simulator *sim, uint32_t connection, unsigned end)
{
    struct watch *noted = &lane_of(sim, connection, end)->watch;
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++) {
        struct watch *watch = &watcher_at(sim, connection, end, i)->watch;
        if (noted->spoke)
            watch_sent(watch);
        if (noted->looks == 0)
            watch_heard(watch);
    }
    *noted = (struct watch){.looks = 1};
}

bool watchers_suspect(const struct simulator *sim, uint32_t connection, unsigned end)
{
    for (uint32_t i = 0; i < watchers_count(sim->shape, connection); i++)
        if (watcher_at(sim, connection, end, i)->watch.suspects)
            return true;
    return false;
}
