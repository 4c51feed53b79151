/* Represents the real client program that `crashq serve` tests (the guest) inside a simulation, so that its run can be
 * recorded and replayed. An actor is a simulated node or client, and the shape is the configuration of a simulation.
 *
 * All its connections belong to one actor, which is the last producer and also consumes. This actor decides nothing.
 * Its behaviour is a list of inputs with their times (guest_input.h). While the program runs, the list grows just ahead
 * of the simulator, and so do the queues and faults of the scenario. Afterwards, any simulator repeats the run.
 *
 * A simulator marks in its shape which queues exist. So a guest serves only one simulator at a time. */
#ifndef CRASHQ_WORLD_GUEST_H
#define CRASHQ_WORLD_GUEST_H

#include "models/contract/reroute.h"
#include "sim/world/history.h"
#include "sim/world/part.h"

#define GUEST_WIRES 2048U  /* connections at the same time */
#define GUEST_FAULTS 1000U /* injected ones */

enum guest_ending {
    GUEST_RUNS,        /* the inputs are not complete */
    GUEST_EXITED,      /* the command has ended */
    GUEST_DISMISSED,   /* there was no command, and a signal has ended the run */
    GUEST_OUTLASTED,   /* the scenario has ended */
    GUEST_INTERRUPTED, /* a signal has ended the run before the command */
    GUEST_TOO_LONG,    /* there was no room for more inputs */
};

struct guest_end {
    enum guest_ending how;
    int64_t time_ns;
    uint32_t status;   /* EXITED: of the command; after a signal, 128 + its number */
    int64_t behind_ns; /* the longest delay of the simulation against the real clock */
};

struct guest {
    const uint8_t *inputs;
    uint32_t input_bytes;
    uint32_t own_queues, own_faults; /* of the scenario's file. The others begin with an input */
    uint8_t fsync;                   /* enum fsync_policy of the other queues */
    int64_t fsync_interval_ns;
    struct reroutes reroutes; /* of simulated producers */
    struct guest_end end;
    struct digest fingerprint; /* of the latest run, after its latest input */
};

uint32_t guest_actor(const struct scenario *scenario);

/* The first queue of a group of producers in the file, or SCENARIO_UNROUTABLE. It configures their clients. */
uint32_t producer_filed_queue(const struct scenario *scenario, uint32_t group);

/* Completes the configurations of nodes and oracle, before their promises. */
void shape_admit_guest(struct world_shape *shape);

/* A node's slot for a connection of the guest, and back. */
static inline uint16_t shape_wire_slot(const struct world_shape *shape, uint32_t wire)
{
    return (uint16_t)(2 * shape->client_count + wire);
}
static inline uint32_t shape_slot_wire(const struct world_shape *shape, uint32_t slot)
{
    return slot - 2 * shape->client_count;
}

/* For actor.c: turns an output of a node for such a slot into an input of the guest; and the step of the guest. */
struct actor;
struct part_input *guest_output(const struct world_shape *shape, uint32_t node, uint16_t slot,
                                enum part_input_kind kind, struct part_effects *effects);
void guest_actor_step(struct actor *actor, const struct part_input *in, struct part_effects *effects);

#endif
