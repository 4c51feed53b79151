/* kill: the process dies as with kill -9. The operating system closes its connections and keeps all written data. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/workers/dependencies.h"
#include "sim/scenario/keys/keys.h"

static const struct key kill_keys[] = {
    {IN_FAULT, "kill", KEY_OWN, .line = "the process crashes (kill -9); all written data is kept", .tier = TIER_BASIC},
    FAULT_KEY_DISK,
    {IN_FAULT, "in-flight", KEY_WORD, FAULT_FIELD(in_flight), .words = "delivered|lost|drawn", .fallback = "delivered",
     .line = "frames that were already sent: delivered, lost or chosen at random"},
    {.name = NULL},
};

static bool kill_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    fault_crash(sim, fault, actor, false);
    return true;
}

static const struct fault_kind kill_of_dependency = {
    .keys = kill_keys,
    .checked = STANDS_STALL,
    .effects = FAULT_DELAYS,
    .ends_with = "restart",
    .begin = dependency_kill,
    .end = dependency_restart,
    .fails_calls = true,
};

const struct fault_kind fault_kill = {
    .keys = kill_keys,
    .checked = STANDS_KILL,
    .targets = FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS | FAULT_PROGRAM,
    .effects = FAULT_CRASHES,
    .of_dependency = &kill_of_dependency,
    .ends_with = "restart",
    .begin = kill_begin,
    .end = fault_restart,
};
