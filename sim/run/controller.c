/* One controller is active. If it crashes, pauses or loses its majority, the others elect a successor, which begins all
 * open sessions anew (ClusterControlManager.java: activate, in Kafka 4.1.0). So a broker that was also the active
 * controller is fenced a failover and a whole session after its death.
 *
 * The seed chooses the active controller. */
#include "sim/run/controller.h"

#include "models/base/bits.h"
#include "sim/world/suspicion.h"

#define CONTROLLER_IDENTITY UINT64_C(0x616374697665) /* separates these random numbers from others */

uint32_t controllers_all(const struct simulator *sim)
{
    uint32_t first = sim->scenario->controllers != 0 ? scenario_brokers(sim->scenario) : 0;
    return ((1U << sim->shape->node_count) - 1) >> first << first;
}

uint64_t controller_draw(struct simulator *sim, uint64_t below)
{
    return draw_below(draw_keyed(sim->options.seed, DRAW_DETECTOR, CONTROLLER_IDENTITY, sim->controller.draws++),
                      below);
}

int64_t controller_draw_ns(struct simulator *sim, const int64_t range_ns[2])
{
    return range_ns[0] + (int64_t)controller_draw(sim, (uint64_t)(range_ns[1] - range_ns[0]) + 1);
}

static uint16_t controller_choose(struct simulator *sim, uint32_t nodes)
{
    if (nodes == 0)
        return NODES_MAX;
    for (uint64_t skipped = controller_draw(sim, bits_count(nodes)); skipped > 0; skipped--)
        nodes &= nodes - 1;
    return (uint16_t)__builtin_ctz(nodes);
}

bool processes_talk(const struct simulator *sim, uint32_t one, uint32_t other)
{
    uint32_t down = sim->sessions.absent & ~(uint32_t)sim->sessions.booting;
    if ((down & (1U << one | 1U << other)) != 0 || sim->host_slots[one].pauses > 0 || sim->host_slots[other].pauses > 0)
        return false;
    uint32_t connection = one == other ? SHAPE_NO_CONNECTION : shape_connection_between(sim->shape, one, other, 0);
    return connection == SHAPE_NO_CONNECTION ||
           (lane_of(sim, connection, 0)->cuts == 0 && lane_of(sim, connection, 1)->cuts == 0);
}

bool nodes_talk(const struct simulator *sim, uint32_t one, uint32_t other)
{
    return (sim->sessions.absent & (1U << one | 1U << other)) == 0 && processes_talk(sim, one, other);
}

/* The controllers that run, and reach a majority. */
static uint32_t controllers_able(const struct simulator *sim)
{
    uint32_t all = controllers_all(sim), able = 0;
    for (uint32_t left = all; left != 0; left &= left - 1) {
        uint32_t one = (uint32_t)__builtin_ctz(left), reached = 0;
        for (uint32_t others = all; others != 0; others &= others - 1)
            reached += processes_talk(sim, one, (uint32_t)__builtin_ctz(others));
        able |= (uint32_t)(2 * reached > bits_count(all)) << one;
    }
    return able;
}

void controller_init(struct simulator *sim)
{
    sim->controller.node = controller_choose(sim, controllers_all(sim));
    sim->controller.since_ns = -suspicion_session_ns(sim->scenario);
    sim->controller.since_ns -= (int64_t)controller_draw(sim, (uint64_t)suspicion_check_ns(sim->scenario));
}

static void controller_replace(struct simulator *sim, uint32_t able, bool at_once)
{
    struct active_controller *active = &sim->controller;
    int64_t takes_ns = controller_draw_ns(sim, sim->scenario->controller_failover_ns);
    if (able == 0 && nodes_talk(sim, active->node, active->node))
        takes_ns = sim->scenario->controller_failover_ns[1]; /* it resigns later than others would replace it */
    active->former = active->node;
    active->earlier_ns = active->since_ns;
    active->node = controller_choose(sim, able);
    active->since_ns = ns_later(sim->now_ns, at_once ? 0 : takes_ns);
}

/* Controllers that regain their majority have been asking for votes all the time, so they elect one at once. */
void controller_review(struct simulator *sim)
{
    struct active_controller *active = &sim->controller;
    uint32_t able = controllers_able(sim);
    bool under_way = sim->now_ns < active->since_ns;
    if (under_way && (able >> active->former & 1)) {
        active->node = active->former;
        active->since_ns = active->earlier_ns;
    } else if (!(able >> active->node & 1) && under_way) {
        active->node = controller_choose(sim, able);
    } else if (!(able >> active->node & 1) && (able != 0 || active->node != NODES_MAX)) {
        controller_replace(sim, able, active->node == NODES_MAX);
    }
}

/* A controller that stops in good order names its successor (KafkaRaftClient.java: transitionToResigned). */
void controller_crashed(struct simulator *sim, uint32_t node, bool resigns)
{
    struct active_controller *active = &sim->controller;
    if (resigns && node == active->node && sim->now_ns >= active->since_ns)
        controller_replace(sim, controllers_able(sim), true);
    controller_review(sim);
    if (active->former == node)
        active->former = NODES_MAX;
    if (active->former == NODES_MAX && active->node == NODES_MAX && active->since_ns > sim->now_ns)
        active->since_ns = sim->now_ns; /* no controller waits for a timeout */
}

/* A controller that was active at its crash resigns at its boot (QuorumState.java: initialize, in 4.1.0). */
void controller_booted(struct simulator *sim, uint32_t node)
{
    struct active_controller *active = &sim->controller;
    if (node == sim->sessions.keeper && active->since_ns > sim->now_ns && (controllers_able(sim) >> node & 1))
        active->since_ns = sim->now_ns;
}

uint32_t controller_active(const struct simulator *sim)
{
    return sim->now_ns >= sim->controller.since_ns ? sim->controller.node : NODES_MAX;
}
