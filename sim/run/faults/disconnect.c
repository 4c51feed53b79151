/* disconnect: the connections of a living process are reset. Of the frames in each direction, a random number of the
 * oldest still arrives. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/guest/guest_connections.h"
#include "sim/scenario/keys/keys.h"

static const struct key disconnect_keys[] = {
    {IN_FAULT, "disconnect", KEY_OWN, .line = "its connections are reset"},
    {IN_FAULT, "seen-by", KEY_WORD, FAULT_FIELD(seen_by), .words = "both|program|broker|broker-only",
     .fallback = "both",
     .line = "the real program: the side that gets the reset; the other one learns of it when it sends, a broker after "
             "10 s at the earliest. With broker-only, the program never gets a reset",
     .not_drawn = "it needs a real program"},
    {.name = NULL},
};

static bool disconnect_begin(struct simulator *sim, uint32_t fault, uint32_t actor)
{
    bool hit = sim->wires != NULL && wires_break(sim, actor, &sim->scenario->faults[fault]);
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, actor); slot++) {
        struct action action = {.kind = ACTION_BREAK, .connection = shape_connection_of(sim->shape, actor, slot)};
        for (unsigned end = 0; end < 2 && action.connection != SHAPE_NO_CONNECTION; end++) {
            uint32_t under_way = world_frames_under_way(sim->world, action.connection, end);
            uint64_t target = digest_u64(lane_of(sim, action.connection, end)->identity, slot % 2);
            action.keep[end] = (uint32_t)draw_below(fault_draw(sim, fault, ASK_KEEP, target), (uint64_t)under_way + 1);
        }
        if (!world_is_enabled(sim->world, &action))
            continue;
        simulator_apply(sim, &action);
        hit = true;
    }
    return hit;
}

const struct fault_kind fault_disconnect = {
    .keys = disconnect_keys,
    .checked = STANDS_DISCONNECT,
    .targets = FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS,
    .effects = FAULT_DISCONNECTS,
    .begin = disconnect_begin,
};
