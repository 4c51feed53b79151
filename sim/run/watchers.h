/* The state of the failure detectors of a run: a watcher for each detector at each end of each connection. Private to
 * this folder. */
#ifndef CRASHQ_WATCHERS_H
#define CRASHQ_WATCHERS_H

#include "sim/run/simulator_state.h"

struct watcher {
    struct watch watch;       /* its verdict, and the traffic if it counts bytes */
    event_handle check;       /* its next check, if it has no interval between checks */
    uint64_t held;            /* number of the latest heartbeat that a cut holds up; 0: none */
    uint64_t held_generation; /* of the connection at that time */
};

/* The size of sim->arrivals, which holds them all. */
uint64_t watchers_bytes(const struct world_shape *shape);

/* The detectors at each end of a connection. */
uint32_t watchers_count(const struct world_shape *shape, uint32_t connection);
const struct detector_config *watcher_config(const struct world_shape *shape, uint32_t connection, uint32_t detector);
struct watcher *watcher_at(const struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector);

/* Only if its detector counts heartbeats. */
static inline struct arrivals *watcher_arrivals(struct watcher *watcher)
{
    return (struct arrivals *)(watcher + 1);
}

/* A lane notes its traffic once, in lane.watch. This passes it on to all watchers of that end. */
void watchers_catch_up(struct simulator *sim, uint32_t connection, unsigned end);
/* Whether any detector of that end suspects the peer. */
bool watchers_suspect(const struct simulator *sim, uint32_t connection, unsigned end);

#endif
