/* Simulates the failover of Kafka's controller, which delays the exclusion (fencing) of dead brokers in sessions.c. One
 * of Kafka's controllers is active. If it crashes, pauses or loses its majority, the others elect a successor, which
 * begins all open sessions anew (ClusterControlManager.java: activate, in Kafka 4.1.0). So a broker that was also the
 * active controller is fenced a failover and a whole session after its death.
 *
 * The seed chooses the active controller. sessions.c tells this file of faults, crashes and boots. */
#include "models/base/bits.h"
#include "models/oracle/observed_wire.h"
#include "sim/run/brokers/kafka.h"
#include "sim/world/suspicion.h"

#define CONTROLLER_IDENTITY UINT64_C(0x616374697665) /* separates these random numbers from others */

static uint64_t controller_bits(struct simulator *sim)
{
    return draw_keyed(sim->options.seed, DRAW_DETECTOR, CONTROLLER_IDENTITY, sim->controller->draws++);
}

uint64_t controller_draw(struct simulator *sim, uint64_t below)
{
    return draw_below(controller_bits(sim), below);
}

int64_t controller_draw_ns(struct simulator *sim, const int64_t range_ns[2])
{
    return range_ns[0] + (int64_t)controller_draw(sim, (uint64_t)(range_ns[1] - range_ns[0]) + 1);
}

static uint16_t controller_choose(struct simulator *sim, node_set nodes)
{
    return nodes == 0 ? NODES_MAX : (uint16_t)node_pick(nodes, controller_bits(sim));
}

bool processes_talk(const struct simulator *sim, uint32_t one, uint32_t other)
{
    node_set down = sim->sessions->absent & ~sim->sessions->booting;
    if ((down & (node_bit(one) | node_bit(other))) != 0 || sim->host_slots[one].pauses > 0 ||
        sim->host_slots[other].pauses > 0)
        return false;
    uint32_t connection = one == other ? SHAPE_NO_CONNECTION : shape_connection_between(sim->shape, one, other, 0);
    return connection == SHAPE_NO_CONNECTION || link_is_whole(sim, connection);
}

bool nodes_talk(const struct simulator *sim, uint32_t one, uint32_t other)
{
    return (sim->sessions->absent & (node_bit(one) | node_bit(other))) == 0 && processes_talk(sim, one, other);
}

/* The controllers that run, and reach a majority. */
static node_set controllers_able(const struct simulator *sim, enum site site)
{
    node_set all = scenario_site_voters(sim->scenario, site), able = 0;
    for (node_set left = all; left != 0; left &= left - 1) {
        uint32_t one = nodes_first(left), reached = 0;
        for (node_set others = all; others != 0; others &= others - 1)
            reached += processes_talk(sim, one, nodes_first(others));
        able |= (node_set)(2 * reached > bits_count(all)) << one;
    }
    return able;
}

static uint64_t controller_bytes(const struct world_shape *shape)
{
    return shape->keeps_sessions ? site_count(shape->scenario) * sizeof(struct active_controller) : 0;
}

static void controller_begin(struct simulator *sim)
{
    for (enum site site = SITE_FIRST; site < site_count(sim->scenario); site++) {
        struct active_controller *active = &sim->controller[site];
        active->node = controller_choose(sim, scenario_site_voters(sim->scenario, site));
        active->since_ns = -suspicion_session_ns(sim->scenario);
        active->since_ns -= (int64_t)controller_draw(sim, (uint64_t)suspicion_check_ns(sim->scenario));
    }
}

static void controller_replace(struct simulator *sim, struct active_controller *active, node_set able, bool at_once)
{
    int64_t takes_ns = controller_draw_ns(sim, sim->scenario->controller_failover_ns);
    if (able == 0 && nodes_talk(sim, active->node, active->node))
        takes_ns = sim->scenario->controller_failover_ns[1]; /* it resigns later than others would replace it */
    active->former = active->node;
    active->earlier_ns = active->since_ns;
    active->node = controller_choose(sim, able);
    active->since_ns = ns_later(sim->now_ns, at_once ? 0 : takes_ns);
}

/* Controllers that regain their majority have been asking for votes all the time, so they elect one at once. */
static void site_controller_review(struct simulator *sim, enum site site)
{
    struct active_controller *active = &sim->controller[site];
    node_set able = controllers_able(sim, site);
    bool under_way = sim->now_ns < active->since_ns;
    if (under_way && (able & node_bit(active->former))) {
        active->node = active->former;
        active->since_ns = active->earlier_ns;
    } else if (!(able & node_bit(active->node)) && under_way) {
        active->node = controller_choose(sim, able);
    } else if (!(able & node_bit(active->node)) && (able != 0 || active->node != NODES_MAX)) {
        controller_replace(sim, active, able, active->node == NODES_MAX);
    }
}

void controller_review(struct simulator *sim)
{
    for (enum site site = SITE_FIRST; site < site_count(sim->scenario); site++)
        site_controller_review(sim, site);
}

/* A controller that stops in good order names its successor (KafkaRaftClient.java: transitionToResigned). */
void controller_crashed(struct simulator *sim, uint32_t node, bool resigns)
{
    struct active_controller *active = controller_of(sim, node);
    if (resigns && node == active->node && sim->now_ns >= active->since_ns)
        controller_replace(sim, active, controllers_able(sim, scenario_site_of(sim->scenario, node)), true);
    controller_review(sim);
    if (active->former == node)
        active->former = NODES_MAX;
    if (active->former == NODES_MAX && active->node == NODES_MAX && active->since_ns > sim->now_ns)
        active->since_ns = sim->now_ns; /* no controller waits for a timeout */
}

/* A controller that was active at its crash resigns at its boot (QuorumState.java: initialize, in 4.1.0). */
void controller_booted(struct simulator *sim, uint32_t node)
{
    struct active_controller *active = controller_of(sim, node);
    if (node == keeper_of(sim, node) && active->since_ns > sim->now_ns &&
        (controllers_able(sim, scenario_site_of(sim->scenario, node)) >> node & 1))
        active->since_ns = sim->now_ns;
}

uint32_t controller_active(const struct simulator *sim, uint32_t node)
{
    const struct active_controller *active = controller_of(sim, node);
    return sim->now_ns >= active->since_ns ? active->node : NODES_MAX;
}

/* ---- reports to the oracle ---- */

/* The nodes whose processes run, and that no fault but this one touches. */
static node_set nodes_untouched(const struct simulator *sim, uint32_t fault)
{
    node_set nodes = nodes_below(sim->shape->node_count) & (~sim->sessions->absent | sim->sessions->booting);
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if (target->fault != fault && shape_is_node(sim->shape, target->actor) &&
            shape_is_node(sim->shape, target->other))
            nodes &= ~(node_bit(target->actor) | node_bit(target->other));
    }
    return nodes;
}

/* A stopping broker asks once in each millisecond. */
static void controller_stop_forced(struct simulator *sim, uint32_t fault, uint32_t node)
{
    int64_t since_ns = controller_of(sim, node)->since_ns;
    int64_t changed_ns = sim->totals.disturbed_ns > since_ns ? sim->totals.disturbed_ns : since_ns;
    bool calm = sim->now_ns - changed_ns > NS_PER_MS;
    struct observation seen = wire_observation(WIRE_STOP_FORCED, node);
    wire_controllers_encode(&seen, (struct wire_controllers){.reachable = calm ? nodes_untouched(sim, fault) : 0});
    simulator_judge(sim, &seen);
}

/* The last active controller has just booted. `due->value` has the nodes that it reached, and `due->argument` whether a
 * controller was then active. */
static void controller_returned(struct simulator *sim, const struct due *due)
{
    struct observation seen = wire_observation(WIRE_RETURNED, due->actor);
    wire_controllers_encode(&seen,
                            (struct wire_controllers){.reachable = due->value, .one_is_active = due->argument != 0});
    simulator_judge(sim, &seen);
}

const struct behaviour behaviour_controller = {
    .bytes = controller_bytes,
    .begin = controller_begin,
    .due = controller_returned,
    .on.stop_forced = controller_stop_forced,
};
