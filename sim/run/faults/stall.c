/* stall: a consumer keeps its messages without processing them. It still answers heartbeats. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key stall_keys[] = {
    {IN_FAULT, "stall", KEY_OWN, .line = "a consumer hangs or is stuck: it keeps its messages without processing them",
     .tier = TIER_BASIC},
    {.name = NULL},
};

static bool stall_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    (void)fault;
    sim->host_slots[actor].stalls++;
    work_suspend(sim, actor);
    return true;
}

static void stall_end(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    (void)fault;
    fault_release(sim, actor, &sim->host_slots[actor].stalls);
}

const struct fault_kind fault_stall = {
    .keys = stall_keys,
    .checked = STANDS_STALL,
    .targets = FAULT_CONSUMERS,
    .ends_with = "for",
    .of_process = true,
    .begin = stall_begin,
    .end = stall_end,
};
