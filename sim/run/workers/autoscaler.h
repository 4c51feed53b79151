/* The part of the autoscaler's state that the rest of the simulator needs. */
#ifndef CRASHQ_AUTOSCALER_H
#define CRASHQ_AUTOSCALER_H

#include "sim/run/simulator.h"

/* Whether the actor is a worker that is down only because its group has not scaled up to it. */
bool autoscaler_keeps_off(const struct simulator *sim, uint32_t actor);

/* Whether messages wait for a group that has scaled to zero, so that a worker is about to start. */
bool autoscaler_owes_worker(const struct simulator *sim);

#endif
