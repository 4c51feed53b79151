/* Declares the functions that propagate one action through the parts of the simulated system (part.h). The resulting
 * chain of steps is a cascade. For example, a connection delivers a frame, the node handles it, and its disk appends a
 * record. Private to this folder. Functions that return a bool return false when a part has reached a limit. */
#ifndef CRASHQ_WORLD_CASCADE_H
#define CRASHQ_WORLD_CASCADE_H

#include "sim/world/inside.h"

struct cascade {
    struct world *world;
    struct part_context context; /* `cut` and `disk` are set for each step */
    uint32_t input_count;
    uint32_t actor; /* whose next step is the acting one; UINT32_MAX: that step is over, or the action has none */
    uint32_t cut;
};

/* Processes an input with all its effects. */
bool cascade_step(struct cascade *cascade, const struct part_input *in);

static inline bool world_note_full(struct world *world, uint32_t part, enum part_bound bound)
{
    world->full_part = part;
    world->full_bound = bound;
    return false;
}

/* Judges an observation of this actor, and adds it to the effects of the action. */
static inline bool cascade_observe(const struct cascade *cascade, const struct observation *seen, uint32_t actor)
{
    struct world *world = cascade->world;
    uint32_t i = world->effects.observation_count;
    CHECK(i < world->input_room);
    struct observation *kept = &world->observations[i];
    *kept = *seen;
    kept->actor = (uint16_t)actor;
    if (!world->skips_oracle && !monitor_observe(&cascade->context, world->monitor, kept, &world->verdicts[i]))
        return world_note_full(world, shape_part_monitor(world->shape), BOUND_MONITOR);
    world->effects.observation_count = i + 1;
    return true;
}

/* shortcut.c: the same cascade for frames, timers and fsyncs, with less work */
enum shortcut_end { SHORTCUT_DONE, SHORTCUT_FULL, SHORTCUT_NOT_TAKEN };
enum shortcut_end shortcut_apply(struct world *world, const struct action *action, int64_t now_ns, struct tape *tape);

#endif
