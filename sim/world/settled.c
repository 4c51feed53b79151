#include "sim/world/settled.h"

#include <string.h>

#include "models/base/host_kept.h"
#include "sim/world/inside.h"

/* A judgement changes only the monitor. */
bool world_is_settled(struct world *world)
{
    uint32_t monitor = shape_part_monitor(world->shape);
    uint64_t bytes = world_used_bytes(world, monitor);
    void *before = memcpy(host_take(bytes), world->monitor, bytes);
    const struct world_effects *effects;
    bool settled = true;
    world_judge_quiet(world, &effects);
    for (uint32_t i = 0; i < effects->observation_count; i++)
        settled &= !properties_any(properties_or(effects->verdicts[i].breached, effects->verdicts[i].pending));
    memset((char *)world->monitor + bytes, 0, world_used_bytes(world, monitor) - bytes);
    memcpy(world->monitor, before, bytes);
    host_give(before);
    return settled;
}
