/* Adds the guest, the real client program that `crashq serve` tests, to the configuration of a simulation. The guest
 * counts as one client (actor), the last producer. Its recorded inputs show how it uses each queue (guest.h). */
#include "sim/world/guest.h"

#include "sim/world/blocks.h"
#include "sim/world/guest_input.h"

#define NODE_EXCHANGE_BYTES 4096U /* enough for declarations of queues; publishes arrive with their queues */

uint32_t guest_actor(const struct scenario *scenario)
{
    uint32_t actors = scenario->node_count;
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        actors += scenario->producers[group].count;
    return actors - 1;
}

const struct reroutes *guest_reroutes(const struct guest *guest)
{
    return &guest->reroutes;
}

uint32_t producer_filed_queue(const struct scenario *scenario, uint32_t group)
{
    struct message first = {.producer = scenario->node_count};
    for (uint32_t i = 0; scenario->guest != NULL && i < group; i++)
        first.producer += scenario->producers[i].count;
    const struct reroute *filed = guest_route(scenario, &first);
    if (filed == NULL)
        return scenario->producers[group].queue;
    return filed->count > 0 ? filed->queues[0] : SCENARIO_UNROUTABLE;
}

static void uses_note(const struct world_shape *shape)
{
    const struct guest *guest = shape->scenario->guest;
    struct guest_input input;
    for (uint32_t at = 0; at < guest->input_bytes;) {
        at += guest_input_read(guest->inputs + at, guest->input_bytes - at, &input);
        uint8_t transient = (input.frame.message.flags & MESSAGE_PERSISTENT) == 0 ? GUEST_TRANSIENT : 0;
        uint8_t auto_ack = (input.frame.flags & FRAME_AUTO_ACK) != 0 ? GUEST_AUTO_ACK : 0;
        for (uint32_t i = 0; i < input.queue_count; i++)
            shape->oracle_queue[input.queues[i]].guest_uses |= GUEST_PUBLISHES | transient;
        if (input.kind == GUEST_CONSUME || input.kind == GUEST_GET)
            shape->oracle_queue[input.frame.queue].guest_uses |= GUEST_CONSUMES | auto_ack;
    }
}

static void queues_reserve(struct world_shape *shape)
{
    const struct guest *guest = shape->scenario->guest;
    struct queue_config unused = {.replicas = 1, .fsync = guest->fsync, .fsync_interval_ns = guest->fsync_interval_ns};
    for (uint32_t queue = guest->own_queues; queue < scenario_queue_room(shape->scenario); queue++) {
        if (queue >= shape->scenario->queue_count)
            shape->queue[queue] = unused;
        shape->queue[queue].undeclared = 1;
    }
}

/* The block of a node has room for millions of messages, and its declared queues take some of it. */
void shape_admit_guest(struct world_shape *shape)
{
    shape->guest = guest_actor(shape->scenario);
    shape->oracle_client[shape->guest - shape->node_count] =
        (struct oracle_client){.kind = ORACLE_GUEST, .links = 1, .queue = UINT16_MAX};
    shape->oracle.guests = 1;
    uses_note(shape);
    queues_reserve(shape);
    for (uint32_t node = 0; node < shape->node_count; node++) {
        shape->broker[node].exchange_bytes = NODE_EXCHANGE_BYTES;
        shape->broker[node].channel_errors = 1;
        shape->broker[node].dead_routes = (struct dead_routes){0}; /* the host routes them */
    }
}

struct part_input *guest_output(const struct world_shape *shape, uint32_t node, uint16_t slot,
                                enum part_input_kind kind, struct part_effects *effects)
{
    CHECK(shape_is_node(shape, node) && shape_slot_wire(shape, slot) < shape->wires);
    struct part_input *input = effect_input(effects, shape->guest, kind);
    input->connection = slot;
    input->argument = node;
    return input;
}

void guest_actor_step(struct actor *actor, const struct part_input *in, struct part_effects *effects)
{
    actor->up = actor->booted = 1;
    if (in->kind != PART_CONNECTION_PUSH && in->kind != PART_CONNECTION_CLOSE)
        return;
    struct pending *pending = effect_pending(effects, (enum pending_kind)PENDING_GUEST);
    pending->actor = (uint16_t)in->argument;
    pending->connection = in->connection;
    pending->frame = in->kind == PART_CONNECTION_PUSH ? &in->u.frame : NULL;
}
