/* Declares the functions through which the simulator carries the traffic of the real client program of `crashq serve`
 * (the guest, sim/world/guest.h), and applies faults to it. A wire is one simulated connection of this program. */
#ifndef CRASHQ_RUN_GUEST_CONNECTIONS_H
#define CRASHQ_RUN_GUEST_CONNECTIONS_H

#include "sim/run/simulator_state.h"

/* The `end` of a token of ACTION_GUEST. Its `connection` is the wire, and its `value` the generation of the wire. */
enum wire_task {
    TASK_PACKET,  /* the node takes the next packet of the wire */
    TASK_PUBLISH, /* ... which needs its CPU */
    TASK_WINDOW,  /* it learns whether the send window is full */
    TASK_LOSS,    /* it learns that the wire is broken */
    TASK_NEWS,    /* it takes its declarations and dead letters; no wire */
};

/* Sets sim->wires. It needs the world, and precedes faults_init(). */
void wires_init(struct simulator *sim);
void wires_free(struct simulator *sim);

/* The time of the next input of the guest; NS_NEVER: there is none. It follows all events up to that time. */
int64_t wires_input_ns(struct simulator *sim);
void wires_input(struct simulator *sim);

void wires_arrive(struct simulator *sim, const struct due *due); /* DUE_WIRE */
void wires_serve(struct simulator *sim, const struct due *due);  /* DUE_APPLY of ACTION_GUEST */
void wires_applied(struct simulator *sim, const struct action *action, const struct world_effects *effects);
/* Resets the wires of a node, or the guest's wires that the fault targets. False: there is none. */
bool wires_break(struct simulator *sim, uint32_t actor, const struct scenario_fault *fault);

/* guest_faults.c */
/* The nodes to which the guest has a connection. *ret_latest: the node of the one that it has used last, or none. */
uint64_t wires_nodes(const struct simulator *sim, uint64_t *ret_latest);
/* A `kill` or `stop` of the guest begins, or ends. It is down until the fault has ended and its processes are gone. */
void guest_crash(struct simulator *sim, uint32_t fault);
void guest_restart(struct simulator *sim);
bool guest_is_down(const struct simulator *sim);

#endif
