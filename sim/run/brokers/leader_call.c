/* Simulates how a new RabbitMQ channel hangs while the leader of its quorum queue is unresponsive.
 *
 * A channel of RabbitMQ begins to use a quorum queue with a call to the leader that its node knows: enqueue/4 and
 * checkout/4 in rabbit_fifo_client.erl, 4.2.5. It does nothing else meanwhile, so it misses the election of another
 * leader. A client that connects while the leader is silent therefore waits until one of these things happens:
 *
 * - The leader is heard again, and still leads.
 * - It is heard again, learns of its successor first, and redirects the call. If it gets the call first, it adds an
 *   entry that is never committed, and never answers. The order of two connections is a matter of chance.
 * - The connection between the two nodes ends, or the call times out.
 *
 * The broker's core follows each leader at once, so the simulator holds the client's frames back. The model checker
 * needs none of this, because it delivers each frame at any time. */
#include "sim/run/simulator_state.h"
#include "sim/world/shape/client_setup.h"

#define ASK_EVERY_NS (10 * NS_PER_MS)
#define NO_QUEUE UINT16_MAX

struct leader_call {     /* by connection of a client */
    int64_t until_ns;    /* 0: there is none */
    uint64_t term;       /* of the leader */
    uint32_t opened;     /* the generation of the client's connection */
    uint32_t link;       /* the connection between the node and the leader */
    uint32_t generation; /* ... of that connection */
    uint32_t frames;     /* of the client, which wait */
    bool lost;           /* the leader will never answer */
};

static bool is_called(const struct scenario_queue *queue)
{
    return queue->call_timeout_ns != 0;
}

static uint64_t leader_call_bytes(const struct world_shape *shape)
{
    return any_queue(shape, is_called) ? shape->client_connections * sizeof(struct leader_call) : 0;
}

/* A call ends with the client's connection. */
static bool call_is_open(const struct simulator *sim, uint32_t connection)
{
    return !shape_joins_nodes(sim->shape, connection) && sim->leader_call[connection].until_ns != 0 &&
           sim->leader_call[connection].opened == sim->generations[connection];
}

/* NO_QUEUE: the client publishes to several queues, or to none. */
static uint16_t queue_of(const struct simulator *sim, uint32_t connection)
{
    uint32_t client = shape_actor_at(sim->shape, connection, 0);
    uint16_t queue = sim->shape->client[client - sim->shape->node_count].queue;
    return queue < sim->scenario->queue_count ? queue : NO_QUEUE;
}

static bool link_is_open(const struct simulator *sim, uint32_t link, uint32_t node)
{
    return world_end_is_open(sim->world, link, shape_end_of(sim->shape, link, node));
}

static bool link_is_silent(const struct simulator *sim, uint32_t link)
{
    bool silent = false;
    for (unsigned end = 0; end < 2; end++) {
        const struct host_slot *host = &sim->host_slots[shape_actor_at(sim->shape, link, end)];
        const struct lane *lane = lane_of(sim, link, end);
        silent |= host->pauses > 0 || host->silent || lane->cuts > 0 || lane->retransmitting;
    }
    return silent;
}

static void ask_later(struct simulator *sim, uint32_t connection)
{
    struct due due = token_of(sim, connection, 1, DUE_LEADER_CALL, ACTION_DELIVER);
    event_queue_push(&sim->queue, sim->now_ns + ASK_EVERY_NS, &due);
}

static void leader_call_begin(struct simulator *sim, uint32_t connection)
{
    uint16_t queue = shape_joins_nodes(sim->shape, connection) ? NO_QUEUE : queue_of(sim, connection);
    if (queue == NO_QUEUE || !is_called(&sim->scenario->queues[queue]) || !sim->shape->queue[queue].forwards)
        return;
    uint32_t node = shape_actor_at(sim->shape, connection, 1);
    struct queue_view view = world_queue(sim->world, node, queue);
    for (uint32_t turn = 0; turn < 2 && view.known_leader != 0 && view.known_leader != 1 + node; turn++) {
        uint32_t link = shape_connection_between(sim->shape, node, view.known_leader - 1U, turn);
        if (!link_is_open(sim, link, node) || !link_is_silent(sim, link))
            continue;
        sim->leader_call[connection] =
            (struct leader_call){.until_ns = sim->now_ns + sim->scenario->queues[queue].call_timeout_ns,
                                 .term = view.epoch,
                                 .opened = sim->generations[connection],
                                 .link = link,
                                 .generation = sim->generations[link]};
        ask_later(sim, connection);
        return;
    }
}

static void call_end(struct simulator *sim, const struct due *due)
{
    struct leader_call *call = &sim->leader_call[due->connection];
    struct due frame = token_of(sim, due->connection, 1, DUE_SERVE, ACTION_DELIVER);
    for (; call->frames > 0; call->frames--)
        event_queue_push(&sim->queue, sim->now_ns, &frame);
    *call = (struct leader_call){0};
}

static struct queue_view caller_view(const struct simulator *sim, const struct due *due)
{
    return world_queue(sim->world, due->actor, queue_of(sim, due->connection));
}

/* When the client gives up, its frames must not reach a successor. They may reach the leader that was called. */
static bool leader_call_holds(struct simulator *sim, const struct due *due)
{
    if ((due->argument != ACTION_DELIVER && due->argument != ACTION_NOTICE) || due->end != 1 ||
        due->kind != DUE_SERVE || !call_is_open(sim, due->connection) ||
        !world_end_is_open(sim->world, due->connection, 1))
        return false;
    struct leader_call *call = &sim->leader_call[due->connection];
    if (due->argument == ACTION_DELIVER) {
        call->frames++;
    } else if (!world_end_is_disconnected(sim->world, due->connection, 1)) {
        return false;
    } else if (caller_view(sim, due).epoch != call->term) {
        simulator_apply(sim, &(struct action){.kind = ACTION_GIVE_UP, .connection = due->connection, .end = 1});
    } else {
        call_end(sim, due);
        event_queue_push(&sim->queue, sim->now_ns, due);
    }
    return true;
}

/* The old leader is heard again. A successor has sent the call before its own messages. */
static bool call_is_lost(struct simulator *sim, const struct due *due, const struct leader_call *call)
{
    struct queue_view view = caller_view(sim, due);
    return view.epoch != call->term &&
           (view.known_leader == 1 + due->actor || draw_below(host_slot_draw(sim, due->actor, DRAW_BREAK), 2) == 0);
}

static void leader_call_due(struct simulator *sim, const struct due *due)
{
    struct leader_call *call = &sim->leader_call[due->connection];
    if (due->generation != sim->generations[due->connection] || !call_is_open(sim, due->connection))
        return;
    bool waits = sim->now_ns < call->until_ns && world_end_is_open(sim->world, due->connection, 1) &&
                 call->generation == sim->generations[call->link] && link_is_open(sim, call->link, due->actor);
    if (waits && !call->lost && !link_is_silent(sim, call->link))
        waits = call->lost = call_is_lost(sim, due, call);
    if (waits)
        ask_later(sim, due->connection);
    else
        call_end(sim, due);
}

static bool leader_call_blocks(const struct simulator *sim, uint32_t actor)
{
    for (uint32_t slot = 0; !shape_is_node(sim->shape, actor) && slot < shape_slots(sim->shape, actor); slot++) {
        uint32_t connection = shape_connection_of(sim->shape, actor, slot);
        if (connection != SHAPE_NO_CONNECTION && call_is_open(sim, connection))
            return true;
    }
    return false;
}

const struct behaviour behaviour_leader_call = {
    .bytes = leader_call_bytes,
    .due = leader_call_due,
    .on.connected = leader_call_begin,
    .on.holds = leader_call_holds,
    .on.delays = leader_call_blocks,
};
