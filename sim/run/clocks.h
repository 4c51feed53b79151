/* Converts between the simulator's true time and the clock of a node (models/contract/node_clock.h), which the faults
 * `clock-jump` and `clock-drift` make wrong. Private to this folder.
 *
 * The event queue holds true times. Timers and failure detectors count in the monotonic time of their node, so their
 * events move when its rate changes. Clients, disks and TCP always have the true time. */
#ifndef CRASHQ_RUN_CLOCKS_H
#define CRASHQ_RUN_CLOCKS_H

#include "sim/run/simulator_state.h"

/* A fault of the node's clock has begun or ended. */
void clocks_update(struct simulator *sim, uint32_t node);
/* Whether the actor's clock drifts so much that a failure detector may suspect a living peer. */
bool clocks_mislead(const struct simulator *sim, uint32_t actor);

int64_t clocks_drifted_now_ns(const struct simulator *sim, uint32_t actor);
int64_t clocks_drifted_due_ns(const struct simulator *sim, uint32_t actor, int64_t reading_ns);

/* The reading of the actor's monotonic clock. */
static inline int64_t clocks_now_ns(const struct simulator *sim, uint32_t actor)
{
    return sim->drifted ? clocks_drifted_now_ns(sim, actor) : sim->now_ns;
}

/* The true time at which this clock has reached a reading, if its rate stays. */
static inline int64_t clocks_due_ns(const struct simulator *sim, uint32_t actor, int64_t reading_ns)
{
    return sim->drifted ? clocks_drifted_due_ns(sim, actor, reading_ns) : reading_ns;
}

/* Something arrived from the peer. `actor` is at the end of the lane. */
static inline void lane_heard(const struct simulator *sim, struct lane *lane, uint32_t actor)
{
    watch_heard(&lane->watch);
    lane->heard_ns = clocks_now_ns(sim, actor);
}

#endif
