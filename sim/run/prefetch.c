/* Loads the state that the next event needs into the cache, while the current event runs (sim/world/large_world.h).
 * An idle heartbeat, for example, touches a connection that has long been unused, and does little else. */
#include "sim/run/prefetch.h"

#include "sim/run/detectors/detectors.h"
#include "sim/world/large_world.h"

#define ACTOR_BYTES 512U      /* most of the fixed state of a client */
#define CONNECTION_BYTES 192U /* its header, and the first frame in each direction */

static void connection_prefetch(const struct simulator *sim, uint32_t connection, uint32_t bytes)
{
    world_prefetch(sim->world, shape_part_connection(sim->shape, connection), bytes);
    __builtin_prefetch(&sim->generations[connection]);
    for (unsigned end = 0; end < 2; end++) {
        __builtin_prefetch(lane_of(sim, connection, end), 1);
        __builtin_prefetch(&lane_of(sim, connection, end)->sent_ns, 1);
    }
}

static void actor_prefetch(const struct simulator *sim, uint32_t actor)
{
    const struct host_slot *host = &sim->host_slots[actor];
    world_prefetch(sim->world, actor, ACTOR_BYTES);
    __builtin_prefetch(&host->work, 1);
    __builtin_prefetch(&host->identity, 1);
    __builtin_prefetch(&host->generation, 1);
    __builtin_prefetch(host->timer, 1);
}

void prefetch_next_event(const struct simulator *sim)
{
    const struct due *due = event_queue_peek(&sim->queue);
    if (due == NULL)
        return;
    switch (due->kind) {
    case DUE_ARRIVE:
        connection_prefetch(sim, due->connection, CONNECTION_BYTES);
        actor_prefetch(sim, due->actor);
        break;
    case DUE_APPLY:
        actor_prefetch(sim, due->actor);
        break;
    case DUE_HEARTBEAT_SEND:
    case DUE_HEARTBEAT_ARRIVES:
        connection_prefetch(sim, due->connection, 1);
        __builtin_prefetch(&sim->host_slots[due->actor].pauses);
        watcher_prefetch(sim, due->connection, due->end);
        break;
    default:
        break;
    }
}
