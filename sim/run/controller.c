/* In the world, a majority of the controllers fences a broker. In Kafka, one active controller does, which changes only
 * the time of the verdict. The names are those of Kafka 4.1.0.
 *
 * It looks for ended sessions periodically, from its activation on (QuorumController.java: maybeFenceStaleBroker). If
 * it crashes, pauses or loses its majority, the others elect a successor, which begins all open sessions anew
 * (ClusterControlManager.java: activate). So a broker that was also the active controller is fenced a failover and a
 * whole session after its death.
 *
 * The seed chooses the active controller. A check needs none of this, because it tries each action at any time. */
#include "sim/run/controller.h"

#include "models/base/bits.h"
#include "sim/run/fencing.h"
#include "sim/world/suspicion.h"

#define CONTROLLER_IDENTITY UINT64_C(0x616374697665) /* separates these random numbers from others */

static uint32_t controllers_all(const struct simulator *sim)
{
    uint32_t first = sim->scenario->controllers != 0 ? scenario_brokers(sim->scenario) : 0;
    return ((1U << sim->shape->node_count) - 1) >> first << first;
}

/* Fewer than three controllers cannot replace one. */
static bool fails_over(const struct simulator *sim)
{
    return scenario_fences(sim->scenario) && sim->scenario->controller_failover_ns[1] > 0 &&
           bits_count(controllers_all(sim)) >= 3;
}

static uint64_t controller_draw(struct simulator *sim, uint64_t below)
{
    return draw_below(draw_keyed(sim->options.seed, DRAW_DETECTOR, CONTROLLER_IDENTITY, sim->controller.draws++),
                      below);
}

static uint16_t controller_choose(struct simulator *sim, uint32_t nodes)
{
    if (nodes == 0)
        return NODES_MAX;
    for (uint64_t skipped = controller_draw(sim, bits_count(nodes)); skipped > 0; skipped--)
        nodes &= nodes - 1;
    return (uint16_t)__builtin_ctz(nodes);
}

static bool nodes_talk(const struct simulator *sim, uint32_t one, uint32_t other)
{
    if (sim->host_slots[other].absent || sim->host_slots[other].pauses > 0)
        return false;
    uint32_t connection = one == other ? SHAPE_NO_CONNECTION : shape_connection_between(sim->shape, one, other, 0);
    return connection == SHAPE_NO_CONNECTION ||
           (lane_of(sim, connection, 0)->cuts == 0 && lane_of(sim, connection, 1)->cuts == 0);
}

/* The controllers that run, and reach a majority. */
static uint32_t controllers_able(const struct simulator *sim)
{
    uint32_t all = controllers_all(sim), able = 0;
    for (uint32_t left = all; left != 0; left &= left - 1) {
        uint32_t one = (uint32_t)__builtin_ctz(left), reached = 0;
        for (uint32_t others = all; others != 0; others &= others - 1)
            reached += nodes_talk(sim, one, (uint32_t)__builtin_ctz(others));
        able |= (uint32_t)(nodes_talk(sim, one, one) && 2 * reached > bits_count(all)) << one;
    }
    return able;
}

void controller_init(struct simulator *sim)
{
    if (!scenario_fences(sim->scenario))
        return;
    sim->controller.node = controller_choose(sim, controllers_all(sim));
    sim->controller.since_ns = -suspicion_session_ns(sim->scenario);
    sim->controller.since_ns -= (int64_t)controller_draw(sim, (uint64_t)suspicion_check_ns(sim->scenario));
}

static void controller_replace(struct simulator *sim, uint32_t able, bool at_once)
{
    struct active_controller *active = &sim->controller;
    const int64_t *range_ns = sim->scenario->controller_failover_ns;
    int64_t takes_ns = range_ns[0] + (int64_t)controller_draw(sim, (uint64_t)(range_ns[1] - range_ns[0]) + 1);
    fencing_forget_sessions(sim);
    active->former = active->node;
    active->earlier_ns = active->since_ns;
    active->node = controller_choose(sim, able);
    active->since_ns = ns_later(sim->now_ns, at_once ? 0 : takes_ns);
}

/* Controllers that regain their majority have been asking for votes all the time, so they elect one at once. */
void controller_review(struct simulator *sim)
{
    struct active_controller *active = &sim->controller;
    if (!fails_over(sim))
        return;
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
    if (fails_over(sim) && resigns && node == active->node && sim->now_ns >= active->since_ns)
        controller_replace(sim, controllers_able(sim), true);
    controller_review(sim);
    if (active->former == node)
        active->former = NODES_MAX;
}

int64_t controller_verdict_ns(const struct simulator *sim, uint32_t connection, unsigned end, int64_t suspects_ns)
{
    if (!scenario_fences(sim->scenario) || !shape_joins_nodes(sim->shape, connection) ||
        !(controllers_all(sim) >> shape_actor_at(sim->shape, connection, end) & 1) ||
        shape_actor_at(sim->shape, connection, 1U - end) >= scenario_brokers(sim->scenario))
        return suspects_ns;
    int64_t since_ns = sim->controller.since_ns, check_ns = suspicion_check_ns(sim->scenario);
    int64_t anew_ns = since_ns < 0 ? 0 : ns_later(since_ns, suspicion_session_ns(sim->scenario));
    int64_t due_ns = suspects_ns > anew_ns ? suspects_ns : anew_ns;
    if (check_ns == 0 || due_ns == anew_ns)
        return due_ns;
    return ns_later(due_ns, check_ns - 1 - (due_ns - since_ns - 1) % check_ns);
}
