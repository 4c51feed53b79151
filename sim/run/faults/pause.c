/* pause: the process stops and later continues, as with SIGSTOP, a long garbage collection or a VM migration. Its
 * connections stay open. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/workers/dependencies.h"
#include "sim/scenario/keys/keys.h"
#include "sim/world/shape/shape_pipeline.h"

static const struct key pause_keys[] = {
    {IN_FAULT, "pause", KEY_OWN,
     .line = "the process freezes and later continues, as in a garbage collection (GC); its connections stay open",
     .tier = TIER_BASIC},
    {.name = NULL},
};

static bool pause_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    struct actor_range publishers = shape_publishers_of(sim->shape, actor);
    for (uint32_t publisher = publishers.first; publisher < publishers.end; publisher++)
        pause_begin(sim, fault, publisher);
    if (sim->host_slots[actor].pauses++ == 0)
        sim->host_slots[actor].paused_ns = sim->now_ns;
    work_suspend(sim, actor);
    return true;
}

static void pause_end(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    struct actor_range publishers = shape_publishers_of(sim->shape, actor);
    for (uint32_t publisher = publishers.first; publisher < publishers.end; publisher++)
        pause_end(sim, fault, publisher);
    fault_release(sim, actor, &sim->host_slots[actor].pauses);
    if (shape_is_node(sim->shape, actor))
        FOR_HOOKS(sim, woken)
            on->woken(sim, actor);
}

static const struct fault_kind pause_of_dependency = {
    .keys = pause_keys,
    .checked = STANDS_STALL,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .begin = dependency_pause,
    .end = dependency_resume,
};

const struct fault_kind fault_pause = {
    .keys = pause_keys,
    .checked = STANDS_SILENCE,
    .targets = FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS | FAULT_PROGRAM,
    .effects = FAULT_SILENCES,
    .of_dependency = &pause_of_dependency,
    .ends_with = "for",
    .of_process = true,
    .begin = pause_begin,
    .end = pause_end,
};
