/* Speeds up the simulator with a fast path (the shortcut) for the most common action: one step of a node or client
 * whose outputs end in a connection, a disk or the test oracle (the monitor). It hands such outputs over directly,
 * without lists of inputs. All other outputs take the general path (cascade.h). Both paths give the same state and
 * effects, byte for byte (test_shortcut.c). */
#include "models/base/inlining.h"
#include "sim/world/actions/cascade.h"
#include "sim/world/parts/wire_tap.h"

static_assert(OUTPUTS_MAX <= 64, "a bit for each output");

struct shortcut {
    struct cascade cascade;
    struct part_effects effects; /* all pendings of the action, and the inputs that wait for the general way */
    uint32_t self;
    bool crowded; /* a connection holds more frames than its window */
};

/* Sends the waiting inputs on the general way. */
NOT_INLINED
static bool shortcut_detour(struct shortcut *way)
{
    struct world *world = way->cascade.world;
    struct part_effects *effects = &way->effects;
    world->effects.pending_count = effects->pending_count;
    way->cascade.input_count += effects->input_count;
    for (uint32_t i = 0; i < effects->input_count; i++)
        if (!cascade_step(&way->cascade, &effects->inputs[i]))
            return false;
    effects->pending_count = world->effects.pending_count;
    effects->inputs = world->inputs + way->cascade.input_count;
    effects->input_room = world->input_room - way->cascade.input_count;
    effects->input_count = 0;
    return true;
}

static bool shortcut_drain(struct shortcut *way)
{
    return way->effects.input_count == 0 || shortcut_detour(way);
}

static bool shortcut_send(struct shortcut *way, const struct broker_output *output)
{
    struct world *world = way->cascade.world;
    const struct world_shape *shape = world->shape;
    CHECK(output->connection < shape_slots(shape, way->self));
    uint32_t number = shape_connection_of(shape, way->self, output->connection);
    CHECK(number != SHAPE_NO_CONNECTION);
    unsigned end =
        shape_joins_nodes(shape, number) ? shape_end_of(shape, number, way->self) : shape_is_node(shape, way->self);
    uint32_t part = shape_part_connection(shape, number);
    struct connection *connection = world_block(world, part);
    if (!connection_push(shape, connection, number, end, &output->u.frame, &way->effects))
        return world_note_full(world, part, BOUND_CONNECTION);
    way->crowded |= connection_is_crowded(shape, connection, 1 - end);
    return true;
}

static bool shortcut_pass_on(struct shortcut *way, uint32_t index)
{
    struct world *world = way->cascade.world;
    const struct broker_output *output = &world->outputs[index];
    if (output->kind == OUTPUT_OBSERVE)
        return cascade_observe(&way->cascade, &output->u.observation, way->self);
    bool is_node = shape_is_node(world->shape, way->self);
    uint32_t disk = shape_part_disk(world->shape, way->self);
    if (output->kind == OUTPUT_SEND) {
        if (!shortcut_send(way, output))
            return false;
    } else if (output->kind == OUTPUT_APPEND && is_node) {
        if (!disk_append(world->shape, world_block(world, disk), way->self, &output->u.record, &way->effects))
            return world_note_full(world, disk, BOUND_DISK);
    } else if (output->kind == OUTPUT_FSYNC && is_node) {
        disk_fsync(world_block(world, disk), way->self, output->flags, &way->effects);
    } else {
        output_perform(&way->cascade.context, world_block(world, way->self), way->self, output, &way->effects);
    }
    if (is_node && !world->skips_oracle && output->kind != OUTPUT_APPEND && output->kind != OUTPUT_FSYNC)
        wire_output(&way->cascade.context, way->self, world->outputs, index, world->effects.outputs, &way->effects);
    return shortcut_drain(way);
}

/* A second PUSHED to a connection changes nothing. */
NOT_INLINED
static bool shortcut_check_windows(struct shortcut *way)
{
    const struct world *world = way->cascade.world;
    for (uint32_t i = 0; i < world->effects.outputs; i++)
        if (world->outputs[i].kind == OUTPUT_SEND)
            output_to_connection(&way->cascade.context, way->self, world->outputs[i].connection, PART_CONNECTION_PUSHED,
                                 &way->effects);
    return shortcut_drain(way);
}

/* As in actor_step(), the actor's own pendings come before those of other parts. */
static bool shortcut_step(struct shortcut *way, struct actor *actor, const struct broker_input *in)
{
    const unsigned own = 1U << OUTPUT_ARM | 1U << OUTPUT_CANCEL | 1U << OUTPUT_CONTINUE;
    struct world *world = way->cascade.world;
    bool is_node = shape_is_node(world->shape, way->self);
    uint32_t count = world->effects.outputs = actor_run(world->shape, actor, is_node, in, world->outputs);
    if (world->watcher != NULL)
        world->watcher->stepped(world->watcher, way->self, actor_core(actor), in, world->outputs, count);
    uint64_t stay = 0, leave = count > 0 ? UINT64_MAX >> (64 - count) : 0;
    for (uint32_t i = 0; i < count; i++)
        stay |= (uint64_t)(own >> world->outputs[i].kind % 32 & 1) << i;
    if (!world->skips_oracle)
        world->effects.digest = history_outputs(world->outputs, count);
    for (leave &= ~stay; stay != 0; stay &= stay - 1)
        output_perform(&way->cascade.context, actor, way->self, &world->outputs[__builtin_ctzll(stay)], &way->effects);
    if (core_is_full(world->shape, actor, is_node))
        return world_note_full(world, way->self, BOUND_BLOCK);
    if (is_node && !world->skips_oracle && in->kind == INPUT_FRAME)
        wire_frame(world->shape, way->self, in->connection, &in->frame, &way->effects);
    if (!shortcut_drain(way))
        return false;
    for (; leave != 0; leave &= leave - 1)
        if (!shortcut_pass_on(way, (uint32_t)__builtin_ctzll(leave)))
            return false;
    return !way->crowded || shortcut_check_windows(way);
}

/* The actor that steps; UINT32_MAX: the action takes the general way. */
static uint32_t shortcut_actor(const struct world_shape *shape, const struct action *action)
{
    if (action->kind == ACTION_DELIVER && action->connection < shape->connection_count && action->end < 2)
        return shape_actor_at(shape, action->connection, action->end);
    if (action->kind == ACTION_TIMER && action->actor < shape->actor_count && !action->early)
        return action->actor;
    return action->kind == ACTION_SYNCED && action->actor < shape->node_count ? action->actor : UINT32_MAX;
}

/* Each part checks that the action is enabled. */
static bool shortcut_run(struct shortcut *way, const struct action *action)
{
    const struct world *world = way->cascade.world;
    const struct world_shape *shape = world->shape;
    struct disk *synced = NULL;
    static const struct broker_input none;
    struct broker_input in = none;
    in.now_ns = in.wall_ns = way->cascade.context.now_ns;
    if (world->clocks != NULL)
        actor_read_clocks(&way->cascade.context, way->self, &in);
    in.tape = way->cascade.context.tape;
    if (action->kind == ACTION_DELIVER) {
        in.kind = INPUT_FRAME;
        in.connection = shape_slot_at(shape, action->connection, action->end);
        connection_pop(shape, world_block(world, shape_part_connection(shape, action->connection)), action->connection,
                       action->end, &in.frame, &way->effects);
    } else if (action->kind == ACTION_TIMER) {
        CHECK(action->argument < TIMERS_MAX);
        in.kind = INPUT_TIMER;
        in.timer = (uint16_t)action->argument;
        in.value = action->value;
    } else {
        synced = world_block(world, shape_part_disk(shape, way->self));
        in.kind = INPUT_SYNCED;
        in.value = disk_complete(synced);
    }
    uint64_t position = synced != NULL ? synced->synced : 0; /* before the step can trim the log */
    if (!shortcut_step(way, world_block(world, way->self), &in))
        return false;
    if (synced != NULL)
        disk_report_synced(shape, way->self, position, &way->effects);
    return shortcut_drain(way);
}

enum shortcut_end shortcut_apply(struct world *world, const struct action *action, int64_t now_ns, struct tape *tape)
{
    struct shortcut way;
    way.self = world->shortcuts && action->cut == 0 ? shortcut_actor(world->shape, action) : UINT32_MAX;
    if (way.self == UINT32_MAX || ((const struct actor *)world_block(world, way.self))->recovering)
        return SHORTCUT_NOT_TAKEN;
    way.cascade.world = world; /* member by member: gcc would build a literal and then wait for its copy */
    way.cascade.context = (struct part_context){.shape = world->shape};
    way.cascade.context.tape = tape;
    way.cascade.context.now_ns = now_ns;
    way.cascade.context.clocks = world->clocks;
    way.cascade.context.watcher = world->watcher;
    way.cascade.actor = UINT32_MAX;
    way.cascade.input_count = way.cascade.cut = 0;
    way.crowded = false;
    way.effects.inputs = world->inputs;
    way.effects.pendings = world->pendings;
    way.effects.input_room = world->input_room;
    way.effects.pending_room = world->pending_room;
    way.effects.input_count = way.effects.pending_count = 0;
    if (!shortcut_run(&way, action))
        return SHORTCUT_FULL;
    world->effects.pending_count = way.effects.pending_count;
    return SHORTCUT_DONE;
}
