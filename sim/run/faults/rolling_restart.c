/* rolling-restart: nodes restart one after the other, as in an upgrade. A node that is already down is skipped. */
#include "models/base/units.h"
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys.h"

static const struct key rolling_restart_keys[] = {
    {IN_FAULT, "rolling-restart", KEY_OWN, .line = "the nodes restart one after the other"},
    {IN_FAULT, "how", KEY_WORD, FAULT_FIELD(how), .words = "stop|kill|power-off", .fallback = "stop",
     .line = "how each node goes down: stop, kill or power-off"},
    {IN_FAULT, "gap", KEY_DURATION, FAULT_FIELD(gap_ns), .fallback = "10s",
     .line = "time from the start of a node to the next node", .range = "<1..2000>ms"},
    {IN_FAULT, "wait", KEY_WORD, FAULT_FIELD(wait), .words = "none|in-sync", .fallback = "none",
     .line = "in-sync: the next node also waits until all replicas are in sync"},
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

const struct fault_kind fault_rolling_restart = {
    .keys = rolling_restart_keys,
    .targets = FAULT_NODES,
    .effects = FAULT_CRASHES,
    .ends_with = "restart",
    .lasts_ns = 5 * NS_PER_S,
    .in_turn = true,
    .ways = rolling_restart_ways,
    .begin = rolling_restart_begin,
    .end = rolling_restart_end,
};
