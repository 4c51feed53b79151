/* rolling-restart: nodes restart one after the other, as in an upgrade. A node that is already down is skipped. */
#include "models/base/units.h"
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/sites.h"

static const struct key rolling_restart_keys[] = {
    {IN_FAULT, "rolling-restart", KEY_OWN,
     .line = "the nodes restart one after the other, as in an upgrade, a deploy or maintenance"},
    {IN_FAULT, "how", KEY_WORD, FAULT_FIELD(how), .words = "stop|kill|power-off", .fallback = "stop",
     .line = "how each node goes down: stop, kill or power-off"},
    {IN_FAULT, "gap", KEY_DURATION, FAULT_FIELD(gap_ns), .fallback = "10s",
     .line = "time from restarting one node to taking down the next", .range = "<1..2000>ms"},
    {IN_FAULT, "wait", KEY_WORD, FAULT_FIELD(wait), .words = "none|in-sync", .fallback = "none",
     .line = "in-sync: the next node also waits until the last one has booted, and all replicas are in sync"},
    {.name = NULL},
};

static const struct fault_kind *const rolling_restart_ways[] = {&fault_stop, &fault_kill, &fault_power_off};

static bool rolling_restart_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    return rolling_restart_ways[sim->scenario->faults[fault].how]->begin(sim, fault, actor);
}

static void rolling_restart_end(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    rolling_restart_ways[sim->scenario->faults[fault].how]->end(sim, fault, actor);
}

/* ---- wait: in-sync ---- */

static bool queue_catches_up(const struct simulator *sim, uint16_t queue)
{
    const struct scenario_queue *scenario = &sim->scenario->queues[queue];
    return scenario->replication == REPLICATION_PASSIVE && scenario->catch_up && !sim->shape->queue[queue].undeclared;
}

/* Whether all replicas of a Raft group follow its leader, and have the entries up to `entry`. */
static bool followers_have(const struct simulator *sim, uint16_t queue, uint32_t leader, uint64_t entry)
{
    uint64_t term = world_queue(sim->world, leader, queue).epoch;
    for (node_set left = sim->scenario->queues[queue].replicas & ~node_bit(leader); left != 0; left &= left - 1) {
        struct queue_view follower = world_queue(sim->world, nodes_first(left), queue);
        if (follower.epoch != term || follower.role == ROLE_SEEKING || follower.stored < entry)
            return false;
    }
    return true;
}

static bool replicas_are_present(const struct simulator *sim, uint16_t queue)
{
    const struct scenario_queue *scenario = &sim->scenario->queues[queue];
    uint32_t leader = world_primary(sim->world, queue);
    if (leader == UINT32_MAX)
        return false;
    node_set replicas = queue_site_replicas(scenario, scenario_site_of(sim->scenario, leader));
    return world_queue(sim->world, leader, queue).in_sync == replicas &&
           (scenario->confirm_after != CONFIRM_AFTER_MAJORITY || followers_have(sim, queue, leader, 0));
}

static bool all_are_present(const struct simulator *sim)
{
    for (uint16_t node = 0; node < (uint16_t)sim->shape->node_count; node++)
        if (world_is_enabled(sim->world, &(struct action){.kind = ACTION_SERVE, .actor = node}))
            return false; /* it still boots */
    for (uint16_t queue = 0; queue < (uint16_t)scenario_queue_total(sim->scenario); queue++)
        if (queue_catches_up(sim, queue) && !replicas_are_present(sim, queue))
            return false;
    return true;
}

/* A Raft group has no in-sync set, and under load a slow follower never has the newest entry. So it must have those
 * that were committed when the wait for its group began. */
static bool groups_have_caught_up(const struct simulator *sim, struct fault_state *state)
{
    for (; state->awaited_queue < scenario_queue_total(sim->scenario);
         state->awaited_queue++, state->awaited_entry = 0) {
        uint16_t queue = (uint16_t)state->awaited_queue;
        if (!queue_catches_up(sim, queue) || sim->scenario->queues[queue].confirm_after != CONFIRM_AFTER_MAJORITY)
            continue;
        uint32_t leader = world_primary(sim->world, queue);
        if (state->awaited_entry == 0)
            state->awaited_entry = 1 + world_queue(sim->world, leader, queue).committed;
        if (!followers_have(sim, queue, leader, state->awaited_entry - 1))
            return false;
    }
    return true;
}

bool rolling_restart_may_continue(struct simulator *sim, uint32_t fault)
{
    struct fault_state *state = &sim->faults[fault];
    bool present = all_are_present(sim);
    if (present && !groups_have_caught_up(sim, state))
        return false;
    state->awaited_entry = state->awaited_queue = 0;
    return present;
}

const struct fault_kind fault_rolling_restart = {
    .keys = rolling_restart_keys,
    .checked = STANDS_PARTS,
    .targets = FAULT_NODES,
    .effects = FAULT_CRASHES,
    .ends_with = "restart",
    .lasts_ns = 5 * NS_PER_S,
    .in_turn = true,
    .ways = rolling_restart_ways,
    .begin = rolling_restart_begin,
    .end = rolling_restart_end,
};
