/* Defines the scenario fault `corrupt`: the simulated disk damages a synced log record of a running or stopped node.
 * This file chooses the record and the kind of damage, and sim/world/parts/disk_damage.c applies it. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key corrupt_keys[] = {
    {IN_FAULT, "corrupt", KEY_OWN, .line = "stored data is damaged; the node finds this when it next starts"},
    {IN_FAULT, "damage", KEY_WORD, FAULT_FIELD(damage), .words = "drawn|bit|block|end", .fallback = "drawn",
     .line = "a flipped bit, 512 bytes of zeros, the lost end of the log, or chosen at random"},
    {IN_FAULT, "record", KEY_WORD, FAULT_FIELD(hits_last), .words = "drawn|last", .fallback = "drawn",
     .line = "where the damage begins: at a random synced record, or at the last one"},
    {IN_FAULT, "file", KEY_OWN, .not_drawn = "only a real broker has files",
     .line = "a real broker: the damage hits any part of a random file whose path matches this pattern, such as *.db"},
    {.name = NULL},
};

static bool corrupt_begin(struct simulator *sim, uint32_t fault, uint32_t node)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    uint64_t target = sim->host_slots[node].identity;
    uint32_t records = world_sound_records(sim->world, node);
    if (records == 0)
        return false;
    struct action action = {.kind = ACTION_CORRUPT, .actor = (uint16_t)node, .argument = scenario->damage - 1U};
    if (scenario->damage == 0)
        action.argument = (uint32_t)draw_below(fault_draw(sim, fault, ASK_TORN, target), DAMAGE_END + 1);
    if (!scenario->hits_last)
        action.kept = (uint32_t)draw_below(fault_draw(sim, fault, ASK_KEPT, target), records);
    if (action.argument == DAMAGE_BIT)
        action.value = draw_below(fault_draw(sim, fault, ASK_KEEP, target), UINT64_C(8) * RECORD_MESSAGE_BYTES);
    simulator_apply(sim, &action);
    return true;
}

const struct fault_kind fault_corrupt = {
    .keys = corrupt_keys,
    .checked = STANDS_CORRUPTION,
    .targets = FAULT_NODES,
    .disk = FAULT_DAMAGES_DISK,
    .begin = corrupt_begin,
};
