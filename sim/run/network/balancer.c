/* Simulates a load balancer such as HAProxy between the clients and the nodes. It checks the health of each node
 * periodically, and gives each new connection to a random healthy one (balancer.h). */
#include "sim/run/network/balancer.h"

#include "sim/run/sites/sites.h"

enum check_phase { CHECK_BEGINS, CHECK_TIMES_OUT };

static bool is_behind(const struct simulator *sim, uint32_t actor)
{
    return !shape_is_node(sim->shape, actor) &&
           sim->shape->client[actor - sim->shape->node_count].balanced == GUIDE_BALANCER;
}

static void check_schedule(struct simulator *sim, uint32_t node, enum check_phase phase, int64_t after_ns)
{
    event_queue_push(&sim->queue, ns_later(sim->now_ns, after_ns),
                     &(struct due){.kind = DUE_HEALTH_CHECK, .actor = (uint16_t)node, .argument = phase});
}

void balancer_init(struct simulator *sim)
{
    for (uint32_t actor = 0; actor < sim->shape->actor_count; actor++)
        sim->balancer.used |= is_behind(sim, actor);
    for (uint32_t node = 0; node < sim->shape->node_count && sim->balancer.used; node++) {
        uint64_t phase_ns =
            draw_below(host_slot_draw(sim, node, DRAW_DETECTOR), (uint64_t)sim->scenario->balancer.interval_ns);
        sim->balancer.healthy |= node_bit(node);
        check_schedule(sim, node, CHECK_BEGINS, 1 + (int64_t)phase_ns);
    }
}

/* The balancer reaches a node if one of its clients does. */
static bool node_is_silent(const struct simulator *sim, uint32_t node)
{
    const struct host_slot *host = &sim->host_slots[node];
    if (host->silent || (host->pauses > 0 && sim->scenario->balancer.needs_answer))
        return true;
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++)
        if (is_behind(sim, actor) && link_is_whole(sim, shape_connection_between(sim->shape, actor, node, 0)))
            return false;
    return true;
}

/* The client notices at once, also if the node is silent. */
static void connection_reset(struct simulator *sim, uint32_t connection)
{
    struct action reset = {.kind = ACTION_BREAK, .connection = connection};
    if (!world_end_is_open(sim->world, connection, 0))
        return;
    if (world_is_enabled(sim->world, &reset))
        simulator_apply(sim, &reset);
    network_notice_at(sim, connection, 0, sim->now_ns, true);
}

static void check_count(struct simulator *sim, uint32_t node, bool passed)
{
    const struct scenario_balancer *config = &sim->scenario->balancer;
    struct balancer *balancer = &sim->balancer;
    bool agrees = passed == (balancer->healthy >> node & 1);
    if (!agrees && ++balancer->against[node] < (passed ? config->rise : config->fall))
        return;
    balancer->against[node] = 0;
    if (agrees)
        return;
    balancer->healthy ^= node_bit(node);
    for (uint32_t actor = 0; actor < sim->shape->actor_count && !passed && config->closes; actor++)
        for (uint32_t turn = 0; turn < 2 && is_behind(sim, actor); turn++)
            connection_reset(sim, shape_connection_between(sim->shape, actor, node, turn));
}

void balancer_check(struct simulator *sim, const struct due *due)
{
    bool silent = node_is_silent(sim, due->actor), waits = silent && due->argument == CHECK_BEGINS;
    if (!waits)
        check_count(sim, due->actor, !silent && world_actor_up(sim->world, due->actor));
    check_schedule(sim, due->actor, waits ? CHECK_TIMES_OUT : CHECK_BEGINS, sim->scenario->balancer.interval_ns);
}

uint64_t balancer_choose(struct simulator *sim, uint32_t actor)
{
    if (!is_behind(sim, actor))
        return 0;
    node_set nodes = sim->balancer.healthy & (sim->sites != NULL ? sites_client_brokers(sim, actor) : UINT64_MAX);
    return nodes == 0 ? client_no_node(sim->shape->node_count)
                      : 1 + node_pick(nodes, host_slot_draw(sim, actor, DRAW_TIMER));
}
