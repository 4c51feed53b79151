/* power-off: the machine dies. Its connections fall silent, so only detectors notice it. Unsynced data can be lost. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key power_off_keys[] = {
    {IN_FAULT, "power-off", KEY_OWN,
     .line = "the machine crashes, as in a power outage; only a random share of the data without fsync survives",
     .tier = TIER_BASIC},
    FAULT_KEY_DISK,
    {.name = NULL},
};

static bool power_off_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    fault_crash(sim, fault, actor, true);
    return true;
}

const struct fault_kind fault_power_off = {
    .keys = power_off_keys,
    .checked = STANDS_POWER_OFF,
    .targets = FAULT_NODES,
    .effects = FAULT_CRASHES | FAULT_LOSES_POWER,
    .ends_with = "restart",
    .begin = power_off_begin,
    .end = fault_restart,
};
