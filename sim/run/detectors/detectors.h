/* Stores and updates the failure detectors with which simulated nodes and clients notice a silent peer. A watcher is
 * the state of one detector at one end of a connection. Private to this folder. */
#ifndef CRASHQ_DETECTORS_H
#define CRASHQ_DETECTORS_H

#include "sim/run/simulator_state.h"

struct watcher {
    struct watch watch;       /* its verdict, and the traffic if it counts bytes */
    event_handle check;       /* its next check, if it has no interval between checks */
    int64_t deadline_ns;      /* if it counts heartbeats: detector_suspects_ns() */
    uint64_t held;            /* number of the latest heartbeat that a cut holds up; 0: none */
    uint64_t held_generation; /* of the connection at that time */
    bool unjudged;            /* its deadline must be judged */
    bool periods_judged;
};

struct watcher_layout watchers_lay_out(const struct world_shape *shape);
/* The size of sim->arrivals, which holds them all. */
uint64_t watchers_bytes(const struct world_shape *shape);

/* The detectors at each end of a connection. */
uint32_t watchers_count(const struct world_shape *shape, uint32_t connection);
const struct detector_config *watcher_config(const struct world_shape *shape, uint32_t connection, uint32_t detector);
struct watcher *watcher_at(const struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector);
void watcher_prefetch(const struct simulator *sim, uint32_t connection, unsigned end); /* of the first detector */

/* Only if its detector counts heartbeats: the connection opens, or a heartbeat arrives. Both set `deadline_ns`. */
void watcher_open(struct watcher *watcher, const struct detector_config *config, int64_t now_ns);
void watcher_hear(struct watcher *watcher, const struct detector_config *config, uint64_t sequence, int64_t now_ns);
/* Lets the oracle judge the deadline if that is due, and the periods the first time. Not during an action. */
void watcher_judge(struct simulator *sim, uint32_t connection, unsigned end, uint32_t detector);

/* A lane notes its traffic once, in lane.watch. This passes it on to all watchers of that end. */
void watchers_catch_up(struct simulator *sim, uint32_t connection, unsigned end);
/* Whether any detector of that end suspects the peer. */
bool watchers_suspect(const struct simulator *sim, uint32_t connection, unsigned end);

#endif
