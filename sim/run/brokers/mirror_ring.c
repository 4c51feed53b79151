/* Simulates how a broken link between two mirrors stalls the confirms of a mirrored RabbitMQ queue.
 *
 * `ring: true`: RabbitMQ's mirrors form a ring in a random order (gm.erl, join_group), and each operation of the leader
 * passes from one to the next. A channel also sends each publish to all mirrors itself, and a mirror confirms it when
 * it has both copies (rabbit_mirror_queue_slave.erl, maybe_enqueue_message). So a cut link between two mirrors can stop
 * all confirms, although the leader reaches both.
 *
 * The core sends from the leader to each follower, with a delay of 1 ns. The simulator holds that timer back while such
 * a link is cut, until TCP's next retransmission. */
#include "sim/run/network/tcp_timers.h"
#include "sim/run/simulator_state.h"

#define LOOK_NS (100 * NS_PER_MS) /* whether the connection has ended meanwhile */

struct ring_wait { /* by node: of a leader, for the next retransmission on a cut link */
    int64_t until_ns;
    uint8_t from, to, retries;
};

static uint64_t ring_bytes(const struct world_shape *shape)
{
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (shape->queue[queue].ring)
            return shape->node_count * sizeof(struct ring_wait);
    return 0;
}

static uint64_t ring_rank(const struct simulator *sim, uint32_t queue, uint32_t node)
{
    return digest_u64(sim->keys[DRAW_TIMER],
                      (uint64_t)queue * (sim->shape->node_count > REPLICAS_MAX ? NODES_MAX : REPLICAS_MAX) + node);
}

static uint32_t ring_next(const struct simulator *sim, uint32_t queue, node_set members, uint32_t from)
{
    uint32_t next = from;
    uint64_t nearest = UINT64_MAX;
    for (uint32_t node = 0; node < sim->shape->node_count; node++) {
        uint64_t distance = ring_rank(sim, queue, node) - ring_rank(sim, queue, from);
        if (node != from && (members >> node & 1) != 0 && distance <= nearest) {
            nearest = distance;
            next = node;
        }
    }
    return next;
}

static bool node_has_producer(const struct simulator *sim, uint32_t queue, uint32_t node)
{
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++) {
        const struct shape_actor *it = &sim->shape->actors[actor];
        if (it->kind == CLIENT_PRODUCER && sim->scenario->producers[it->group].queue == queue &&
            network_connection(sim, actor, node) != SHAPE_NO_CONNECTION)
            return true;
    }
    return false;
}

static bool link_is_cut(struct simulator *sim, uint32_t from, uint32_t to)
{
    uint32_t connection = network_connection(sim, from, to);
    return connection != SHAPE_NO_CONNECTION &&
           lane_of(sim, connection, shape_end_of(sim->shape, connection, to))->cuts > 0;
}

/* Finds a cut link that the core does not use. If the leader misses a mirror, its confirms wait anyway. */
static bool ring_is_cut(struct simulator *sim, uint32_t queue, uint32_t leader, struct ring_wait *ret_wait)
{
    node_set reached = 0;
    uint32_t nodes = sim->shape->node_count;
    for (uint32_t node = 0; node < nodes; node++)
        reached |= (node_set)network_joins(sim, leader, node) << node;
    node_set members = reached & world_queue(sim->world, leader, (uint16_t)queue).in_sync;
    for (uint32_t from = 0; from < nodes; from++) {
        for (uint32_t to = 0; from != leader && (reached >> from & 1) != 0 && to < nodes; to++) {
            if (to == from || to == leader || (members >> to & 1) == 0 || !link_is_cut(sim, from, to))
                continue;
            if (((members >> from & 1) != 0 && ring_next(sim, queue, members, from) == to) ||
                node_has_producer(sim, queue, from)) {
                ret_wait->from = (uint8_t)from;
                ret_wait->to = (uint8_t)to;
                return true;
            }
        }
    }
    return false;
}

static bool node_waits(struct simulator *sim, uint32_t node, struct ring_wait *wait)
{
    if (sim->now_ns < wait->until_ns && network_connection(sim, wait->from, wait->to) != SHAPE_NO_CONNECTION)
        return true;
    for (uint32_t queue = 0; queue < sim->scenario->queue_count; queue++) {
        if (sim->shape->queue[queue].ring && world_queue(sim->world, node, (uint16_t)queue).role == ROLE_PRIMARY &&
            ring_is_cut(sim, queue, node, wait)) {
            wait->until_ns = ns_later(sim->now_ns, tcp_timeout_ns(0, wait->retries));
            wait->retries = (uint8_t)(wait->retries + (wait->retries < TCP_RETRIES_MAX));
            return true;
        }
    }
    *wait = (struct ring_wait){0};
    return false;
}

static bool ring_permits(struct simulator *sim, const struct due *due, struct action *timer)
{
    if (timer->kind != ACTION_TIMER || timer->argument != BROKER_TIMER_SHIP || !shape_is_node(sim->shape, due->actor))
        return true;
    struct ring_wait *wait = &sim->ring[timer->actor];
    if (!node_waits(sim, timer->actor, wait))
        return true;
    int64_t left_ns = wait->until_ns - sim->now_ns;
    pending_timer_again(sim, timer->actor, BROKER_TIMER_SHIP, left_ns < LOOK_NS ? left_ns : LOOK_NS);
    sim->disturbed = true;
    return false;
}

const struct behaviour behaviour_ring = {
    .bytes = ring_bytes,
    .on.permits = ring_permits,
};
