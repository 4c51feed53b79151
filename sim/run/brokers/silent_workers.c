/* Simulates how a push consumer of NATS keeps sending to workers whose node has gone silent. Read in nats-server
 * 2.14.5. Each server knows the subscriptions of all others, and forgets them only when the route closes
 * (removeRemoteSubs in route.go, which only closeConnection calls). Until then they get their share of the messages
 * (processMsgResults in client.go), also from a new leader, and also if their worker has moved to another node. Without
 * acknowledgements, a message is done as soon as it is sent (deliverMsg in consumer.go).
 *
 * The broker's core sends to such a worker too, but only from the leader with which it has subscribed, and only until
 * its prefetch is full. This file diverts the rest of its share. A diverted message stays withheld (ack_wait.c) at the
 * worker that the core has chosen. It is discarded there if a connection on its way breaks. If the node returns
 * instead, that worker processes it in place of the silent one.
 *
 * With acknowledgements, one delivery is diverted when it is released, and the consumer timeout repeats it. With
 * `ack: auto`, the message is diverted when it enters the queue, because no limit makes it wait there. */
#include "models/base/block_size_cap.h"
#include "models/base/omap.h"
#include "models/contract/observed_host.h"
#include "sim/run/brokers/nats.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/takers.h"

#define DIVERSION_UNITS 2
#define MAP_UNITS 2 /* a leaf and a branch */

struct hop {
    uint32_t connection, generation;
};

struct diversion {
    struct hop route, client; /* from the leader to the silent node, and from there to the worker */
    uint8_t leader, node;
    bool buffered;     /* the node is only paused, so its kernel has the message, even if the route closes */
    bool sent_by_core; /* the core has sent it there itself, and delivers it again if the route closes */
};
static_assert(sizeof(struct diversion) <= DIVERSION_UNITS * UNIT_BYTES, "it fits into its units");

struct silent_workers {
    struct arena arena;
    struct omap diversions;
    bool outdated;         /* a worker has come or gone while a node was silent */
    node_set subscribed[]; /* by actor: the nodes at which the cluster believes it to be subscribed */
};

static bool is_pushed_to(const struct world_shape *shape, uint32_t actor)
{
    if (shape_is_node(shape, actor))
        return false;
    const struct client_config *config = &shape->client[actor - shape->node_count];
    return config->withholds && queue_reaches_silent_workers(shape->scenario, config->queue);
}

static const struct client_config *config_of(const struct simulator *sim, uint32_t actor)
{
    return &sim->shape->client[actor - sim->shape->node_count];
}

static bool consumes(const struct simulator *sim, uint32_t actor, uint16_t queue)
{
    return config_of(sim, actor)->kind == CLIENT_CONSUMER && config_of(sim, actor)->queue == queue;
}

static uint64_t fixed_bytes(const struct world_shape *shape)
{
    return sizeof(struct silent_workers) + shape->actor_count * sizeof(node_set);
}

static uint64_t arena_bytes_max(const struct world_shape *shape)
{
    return fixed_bytes(shape) + 2 * shape->actors[0].messages_max * (DIVERSION_UNITS + MAP_UNITS) * UNIT_BYTES;
}

static uint64_t silent_workers_bytes(const struct world_shape *shape)
{
    return any_client(shape, is_pushed_to) ? block_capped(arena_bytes_max(shape)) : 0;
}

static void silent_workers_begin(struct simulator *sim)
{
    arena_init(&sim->silent_workers->arena, fixed_bytes(sim->shape), arena_bytes_max(sim->shape));
}

static void silent_workers_pass(struct simulator *sim, struct state_pass *pass)
{
    pass_arena(pass, &sim->silent_workers->arena);
}

/* ---- subscriptions ---- */

/* The nodes to which the actor believes that it is connected. */
static node_set nodes_connected(const struct simulator *sim, uint32_t actor)
{
    node_set nodes = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (node != actor && network_connection(sim, actor, node) != SHAPE_NO_CONNECTION)
            nodes |= node_bit(node);
    return nodes;
}

/* Those to which `observer` still has a route, but which it does not reach. */
static node_set nodes_silent(const struct simulator *sim, uint32_t observer)
{
    node_set silent = 0;
    if (!network_joins(sim, observer, observer))
        return 0;
    for (node_set left = nodes_connected(sim, observer); left != 0; left &= left - 1)
        if (!network_joins(sim, observer, nodes_first(left)))
            silent |= node_bit(nodes_first(left));
    return silent;
}

/* A silent node reports neither a new subscription nor the end of one. */
static void subscriptions_update(struct simulator *sim, uint32_t first, uint32_t end)
{
    struct silent_workers *all = sim->silent_workers;
    node_set silent = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        silent |= nodes_silent(sim, node);
    for (uint32_t worker = first; worker < end; worker++)
        all->subscribed[worker] = (all->subscribed[worker] & silent) | (nodes_connected(sim, worker) & ~silent);
    all->outdated |= silent != 0;
}

static uint32_t subscriptions_count(const struct simulator *sim, uint16_t queue, node_set nodes)
{
    uint32_t count = 0;
    for (uint32_t worker = sim->shape->node_count; worker < sim->shape->actor_count; worker++)
        if (consumes(sim, worker, queue))
            count += bits_count(sim->silent_workers->subscribed[worker] & nodes);
    return count;
}

/* ---- diversions ---- */

static struct hop hop_between(const struct simulator *sim, uint32_t actor, uint32_t node)
{
    uint32_t connection = network_connection(sim, actor, node);
    return (struct hop){connection, connection == SHAPE_NO_CONNECTION ? 0 : sim->generations[connection]};
}

static bool hop_is_broken(const struct simulator *sim, struct hop hop)
{
    return hop.connection == SHAPE_NO_CONNECTION || sim->generations[hop.connection] != hop.generation ||
           world_end_is_disconnected(sim->world, hop.connection, 0) ||
           world_end_is_disconnected(sim->world, hop.connection, 1);
}

static uint64_t message_diversion_key(uint16_t queue, const struct message *message)
{
    return digest_u64(dispatch_key(message), queue);
}

/* With acknowledgements, each delivery of a message has its own key. */
static uint64_t diversion_key(const struct simulator *sim, uint32_t worker, const struct withheld *withheld)
{
    uint64_t key = message_diversion_key(config_of(sim, worker)->queue, &withheld->message);
    if (config_of(sim, worker)->auto_ack)
        return key;
    struct hop hop = hop_between(sim, worker, withheld->node);
    return digest_u64(digest_u64(key, withheld->at), (uint64_t)hop.connection << 32 | hop.generation);
}

static struct diversion *diversion_find(const struct simulator *sim, uint64_t key)
{
    uint32_t at = omap_get(&sim->silent_workers->arena, &sim->silent_workers->diversions, key);
    return at == 0 ? NULL : arena_at(&sim->silent_workers->arena, at);
}

static void diversion_forget(struct silent_workers *all, uint64_t key)
{
    uint32_t at = omap_remove(&all->arena, &all->diversions, key);
    if (at != 0)
        arena_give(&all->arena, at, DIVERSION_UNITS);
}

/* Sends it to a random subscription at one of these silent nodes. As in ack_wait.c, the arena has room for twice the
 * messages of a node. */
static void diversion_begin(struct simulator *sim, uint64_t key, uint16_t queue, uint32_t leader, node_set nodes)
{
    struct silent_workers *all = sim->silent_workers;
    uint32_t seen = 0, chosen = 0, node = 0;
    for (uint32_t worker = sim->shape->node_count; worker < sim->shape->actor_count; worker++) {
        node_set left = consumes(sim, worker, queue) ? all->subscribed[worker] & nodes : 0;
        for (; left != 0; left &= left - 1) {
            if (draw_below(host_slot_draw(sim, leader, DRAW_PICK), ++seen) != 0) /* reservoir sampling */
                continue;
            chosen = worker;
            node = nodes_first(left);
        }
    }
    uint32_t at = seen == 0 ? 0 : arena_take(&all->arena, DIVERSION_UNITS);
    if (at == 0)
        return;
    struct diversion *diversion = arena_at(&all->arena, at);
    diversion->leader = (uint8_t)leader;
    diversion->node = (uint8_t)node;
    diversion->route = hop_between(sim, leader, node);
    diversion->client = hop_between(sim, chosen, node);
    diversion->buffered = sim->host_slots[node].pauses > 0 && link_is_whole(sim, diversion->route.connection);
    if (!omap_put(&all->arena, &all->diversions, key, at))
        arena_give(&all->arena, at, DIVERSION_UNITS);
}

/* Each silent subscription must get the same share as the others. The core already provides the share of those that
 * are among its takers. */
static void diversion_draw(struct simulator *sim, uint64_t key, uint16_t queue, uint32_t leader)
{
    node_set silent = nodes_silent(sim, leader);
    if (sim->silent_workers->outdated) {
        sim->silent_workers->outdated = false;
        subscriptions_update(sim, sim->shape->node_count, sim->shape->actor_count);
    }
    if (silent == 0)
        return;
    uint32_t all = subscriptions_count(sim, queue, nodes_connected(sim, leader) | node_bit(leader));
    uint32_t reached = all - subscriptions_count(sim, queue, silent);
    uint32_t takers = world_queue_takers(sim->world, leader, queue);
    uint32_t served = takers > reached ? takers : reached;
    if (served < all && draw_below(host_slot_draw(sim, leader, DRAW_PICK), all) >= served)
        diversion_begin(sim, key, queue, leader, silent);
}

bool delivery_is_diverted(const struct simulator *sim, uint32_t worker, const struct withheld *withheld)
{
    return is_pushed_to(sim->shape, worker) && diversion_find(sim, diversion_key(sim, worker, withheld)) != NULL;
}

void delivery_may_divert(struct simulator *sim, uint32_t worker, const struct withheld *withheld)
{
    if (!is_pushed_to(sim->shape, worker) || config_of(sim, worker)->auto_ack)
        return;
    uint16_t queue = config_of(sim, worker)->queue;
    uint32_t leader = world_primary(sim->world, queue);
    if (leader != UINT32_MAX && network_joins(sim, leader, withheld->node))
        diversion_draw(sim, diversion_key(sim, worker, withheld), queue, leader);
}

/* The oracle knows nothing of diversions, so each counts as a fault. */
enum diversion_fate diversion_follow(struct simulator *sim, uint32_t worker, const struct withheld *withheld)
{
    uint64_t key = diversion_key(sim, worker, withheld);
    struct diversion *diversion = diversion_find(sim, key);
    bool closed = hop_is_broken(sim, diversion->route);
    sim->disturbed = true;
    if (hop_is_broken(sim, diversion->client) || (closed && !diversion->buffered)) {
        diversion_forget(sim->silent_workers, key);
        return DIVERSION_LOST;
    }
    if (!network_joins(sim, diversion->buffered ? diversion->node : diversion->leader, diversion->node))
        return DIVERSION_WAITS;
    if (closed && diversion->sent_by_core)
        diversion->buffered = false; /* so the core's second delivery is discarded */
    else
        diversion_forget(sim->silent_workers, key);
    return DIVERSION_ARRIVES;
}

/* ---- `ack: auto` ---- */

static bool leads_without_acks(const struct simulator *sim, uint32_t actor, uint16_t queue)
{
    return queue < sim->scenario->queue_count && queue_reaches_silent_workers(sim->scenario, queue) &&
           consumers_pending_ns(sim->scenario, queue) == 0 && world_primary(sim->world, queue) == actor;
}

static void sent_away_report(struct simulator *sim, uint32_t leader, uint16_t queue, const struct message *message)
{
    struct observation seen = {
        .kind = OBSERVE_SENT_AWAY, .actor = (uint16_t)leader, .queue = queue, .message = *message};
    simulator_record(sim, &(struct history_event){.kind = HISTORY_OBSERVED, .observation = &seen});
}

static void silent_workers_observed(struct simulator *sim, const struct observation *seen)
{
    bool moves = seen->kind == OBSERVE_OPENED || seen->kind == OBSERVE_LOST || seen->kind == OBSERVE_CRASHED;
    if (moves && is_pushed_to(sim->shape, seen->actor))
        subscriptions_update(sim, seen->actor, seen->actor + 1U);
    if (seen->kind != OBSERVE_APPENDED || !leads_without_acks(sim, seen->actor, seen->queue))
        return;
    uint64_t key = message_diversion_key(seen->queue, &seen->message);
    diversion_forget(sim->silent_workers, key); /* its producer has sent it again */
    diversion_draw(sim, key, seen->queue, seen->actor);
    if (diversion_find(sim, key) != NULL)
        sent_away_report(sim, seen->actor, seen->queue, &seen->message);
}

/* A message that the core sends to a silent node gets no second chance either. */
void silent_workers_sent(struct simulator *sim, uint32_t leader, uint32_t node, const struct frame *delivery)
{
    if (sim->silent_workers == NULL || !shape_is_node(sim->shape, node) || network_joins(sim, leader, node) ||
        !leads_without_acks(sim, leader, delivery->queue) ||
        network_connection(sim, leader, node) == SHAPE_NO_CONNECTION)
        return;
    uint64_t key = message_diversion_key(delivery->queue, &delivery->message);
    if (diversion_find(sim, key) == NULL)
        diversion_begin(sim, key, delivery->queue, leader, node_bit(node));
    if (diversion_find(sim, key) == NULL)
        return;
    diversion_find(sim, key)->sent_by_core = true;
    sent_away_report(sim, leader, delivery->queue, &delivery->message);
}

const struct behaviour behaviour_silent_workers = {
    .bytes = silent_workers_bytes,
    .begin = silent_workers_begin,
    .pass = silent_workers_pass,
    .on.observed = silent_workers_observed,
};
