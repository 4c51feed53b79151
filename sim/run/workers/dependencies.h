/* The services that jobs call, such as a database (dependencies.c), and the attempts that call them (attempts.c).
 * Private to this folder.
 *
 * A dependency is no part of the world. It has an actor's number behind the clients, and a host slot, so that faults
 * can aim at it. */
#ifndef CRASHQ_RUN_DEPENDENCIES_H
#define CRASHQ_RUN_DEPENDENCIES_H

#include "sim/run/simulator_state.h"

struct caller {
    uint32_t worker;
    uint32_t attempt; /* counts the worker's attempts, so that an abandoned call answers no later one */
    uint32_t source;  /* the producer group of its job. It is not kept once the call is in service */
};

/* dependencies.c. False: the call has failed at once. Otherwise attempt_call_ended() follows, if the worker waits. */
bool dependency_call(struct simulator *sim, uint32_t index, struct caller caller);
/* The `begin` and `end` of faults. */
bool dependency_kill(struct simulator *sim, uint32_t fault, uint32_t actor);
void dependency_restart(struct simulator *sim, uint32_t fault, uint32_t actor);
bool dependency_pause(struct simulator *sim, uint32_t fault, uint32_t actor);
void dependency_resume(struct simulator *sim, uint32_t fault, uint32_t actor);

/* attempts.c. The first two need sim->attempts. */
int64_t attempt_begin(struct simulator *sim, uint32_t worker); /* returns the length of the job's own work */
bool attempt_goes_on(struct simulator *sim, uint32_t worker);  /* its present work is done. False: the task ends */
/* False: the worker no longer waits for this call. */
bool attempt_call_ended(struct simulator *sim, struct caller caller, bool succeeded);
void attempts_fail_calls(struct simulator *sim, uint32_t dependency);

#endif
