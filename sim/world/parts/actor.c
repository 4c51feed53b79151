/* An actor and its host. The host translates events into inputs of a node or client, and its outputs, in their order,
 * into inputs of the disk, the connections and the monitor. The host keeps only the state that the core does not need:
 * whether the process is up, which timers are armed, and whether the core asked to continue. */
#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "models/base/host_reuse.h"
#include "models/base/inlining.h"
#include "models/contract/node_clock.h"
#include "models/contract/pipelines.h"
#include "sim/world/blocks.h"
#include "sim/world/guest.h"
#include "sim/world/parts/wire_tap.h"
#include "sim/world/shape/shape_pipeline.h"

bool part_actor_up(const void *actor_block)
{
    return ((const struct actor *)actor_block)->up;
}

bool actor_reads_disk(const struct actor *actor, const struct part_input *in)
{
    return in->kind == PART_ACTOR_START || (in->kind == PART_ACTOR_CONTINUE && actor->recovering);
}

/* ---- start and crash ---- */

/* An observation that the host makes itself. */
static void actor_observe(const struct part_context *context, const struct part_input *in, enum observation_kind kind,
                          struct part_effects *effects)
{
    struct observation *seen =
        &effect_input(effects, shape_part_monitor(context->shape), PART_MONITOR_OBSERVE)->u.observation;
    seen->kind = (uint8_t)kind;
    seen->actor = (uint16_t)in->part;
}

/* A restarted node needs time before it serves. Until then, the core does not run. */
static bool actor_must_boot(const struct part_context *context, const struct actor *actor, const struct part_input *in)
{
    return in->kind == PART_ACTOR_START && in->flags != 0 && !actor->starting && shape_boots(context->shape, in->part);
}

static void actor_boot(struct actor *actor, const struct part_input *in, struct part_effects *effects)
{
    CHECK(!actor->up && actor->booted);
    actor->starting = 1;
    effect_pending(effects, PENDING_SERVE)->actor = (uint16_t)in->part;
}

static void actor_start(const struct part_context *context, struct actor *actor, const struct part_input *in,
                        struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    CHECK(!actor->up && (in->flags != 0) == (actor->booted != 0));
    actor->up = actor->booted = 1;
    actor->starting = 0;
    if (in->flags)
        actor_observe(context, in, OBSERVE_STARTED, effects);
    if (!shape_is_node(shape, in->part)) {
        const struct client_config *config = &shape->client[in->part - shape->node_count];
        (actor->keeps_core ? producer_restart : client_init)(actor_core(actor), config,
                                                             actor_core_bytes(shape, in->part));
        actor->keeps_core = 0;
        return;
    }
    actor->recovering = 1;
    shape->model->init(actor_core(actor), &shape->broker[in->part], actor_core_bytes(shape, in->part));
    if (arena_used_bytes(actor_core(actor)) == 0)
        check_failed(__FILE__, __LINE__, "the model's init calls arena_init() with the size of its state");
}

static void actor_crash(const struct part_context *context, struct actor *actor, const struct part_input *in,
                        struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    CHECK(actor->up);
    uint64_t crashes = actor->crashes + (shape->counts_crashes && shape_is_node(shape, in->part));
    bool keeps_core = shape_is_source(shape, in->part);
    uint16_t armed = shape_timer_outlives(shape, in->part, TIMER_ARRIVAL) ? actor->armed & 1u << TIMER_ARRIVAL : 0;
    if (!keeps_core)
        host_clear(actor, part_used_bytes(shape, in->part, actor));
    *actor = (struct actor){
        .booted = 1, .continues = keeps_core, .armed = armed, .keeps_core = keeps_core, .crashes = crashes};
    effect_pending(effects, PENDING_DOWN)->actor = (uint16_t)in->part;
    if (keeps_core)
        effect_pending(effects, PENDING_CONTINUE)->actor = (uint16_t)in->part;

    if (shape_is_node(shape, in->part)) {
        struct part_input *crash = effect_input(effects, shape_part_disk(shape, in->part), PART_DISK_CRASH);
        crash->flags = in->flags;
        crash->torn = in->torn;
        crash->value = in->value;
        crash->end = in->end;
    } else {
        actor_observe(context, in, OBSERVE_CRASHED, effects);
    }
    for (uint32_t slot = 0; slot < shape_slots(shape, in->part); slot++) {
        uint32_t connection = shape_connection_of(shape, in->part, slot);
        if (connection == SHAPE_NO_CONNECTION)
            continue;
        struct part_input *dies =
            effect_input(effects, shape_part_connection(shape, connection), PART_CONNECTION_END_DIES);
        dies->end = (uint8_t)shape_end_of(shape, connection, in->part);
        dies->argument = in->argument;
    }
    struct actor_range publishers = shape_publishers_of(shape, in->part);
    for (uint32_t publisher = publishers.first; publisher < publishers.end; publisher++)
        effect_input(effects, publisher, PART_ACTOR_HAND_OVER);
}

/* ---- inputs ---- */

static uint8_t actor_input_kind(enum part_input_kind kind)
{
    switch (kind) {
    case PART_ACTOR_START:
        return INPUT_BOOT;
    case PART_ACTOR_FRAME:
        return INPUT_FRAME;
    case PART_ACTOR_OPENED:
        return INPUT_OPENED;
    case PART_ACTOR_LOST:
        return INPUT_LOST;
    case PART_ACTOR_BLOCKED:
        return INPUT_BLOCKED;
    case PART_ACTOR_WRITABLE:
        return INPUT_WRITABLE;
    case PART_ACTOR_TIMER:
        return INPUT_TIMER;
    case PART_ACTOR_SYNCED:
        return INPUT_SYNCED;
    case PART_ACTOR_CONTINUE:
        return INPUT_CONTINUE;
    case PART_ACTOR_HAND_OVER:
        return INPUT_HAND_OVER;
    case PART_ACTOR_SUSPECTED:
        return INPUT_SUSPECTED;
    case PART_ACTOR_TRUSTED:
        return INPUT_TRUSTED;
    case PART_ACTOR_ALARM:
        return INPUT_ALARM;
    case PART_ACTOR_SESSIONS:
        return INPUT_SESSIONS;
    case PART_ACTOR_PROMOTE:
        return INPUT_PROMOTE;
    case PART_ACTOR_DISK_ERROR:
        return INPUT_DISK_FAILED;
    case PART_ACTOR_DECLARE:
        return INPUT_DECLARE;
    case PART_ACTOR_DEAD_LETTER:
        return INPUT_DEAD_LETTER;
    default:
        check_failed(__FILE__, __LINE__, "an input for an actor");
    }
}

static uint8_t actor_input_flags(const struct part_input *in)
{
    if (in->kind == PART_ACTOR_START)
        return in->flags ? 0 : INPUT_FIRST_BOOT;
    return in->flags;
}

/* Updates the host's state before the core handles the input. */
static void actor_note_input(struct actor *actor, const struct broker_input *in)
{
    if (in->kind == INPUT_TIMER) {
        CHECK(in->timer < TIMERS_MAX && (actor->armed >> in->timer & 1));
        actor->armed &= (uint16_t) ~(1u << in->timer);
    } else if (in->kind == INPUT_CONTINUE) {
        CHECK(actor->continues);
        actor->continues = 0;
    }
}

void actor_read_clocks(const struct part_context *context, uint32_t actor, struct broker_input *input)
{
    if (!shape_is_node(context->shape, actor))
        return;
    input->now_ns = node_clock_monotonic_ns(&context->clocks[actor], context->now_ns);
    input->wall_ns = node_clock_wall_ns(&context->clocks[actor], context->now_ns);
}

static void actor_input(const struct part_context *context, const struct part_input *in, struct broker_input *ret_input)
{
    static const struct broker_input none;
    *ret_input = none;
    ret_input->kind = actor_input_kind((enum part_input_kind)in->kind);
    ret_input->flags = actor_input_flags(in);
    ret_input->connection = in->connection;
    ret_input->timer = in->timer;
    ret_input->value = in->value;
    ret_input->now_ns = ret_input->wall_ns = context->now_ns;
    if (context->clocks != NULL)
        actor_read_clocks(context, in->part, ret_input);
    ret_input->tape = context->tape;
    if (in->kind == PART_ACTOR_FRAME || in->kind == PART_ACTOR_DEAD_LETTER)
        ret_input->frame = in->u.frame;
    else if (in->kind == PART_ACTOR_SESSIONS)
        ret_input->verdicts = context->verdicts;
    if (context->shape->guest == 0)
        return;
    if (in->kind == PART_ACTOR_DECLARE)
        ret_input->declaration = context->guest_step->declaration;
    else if (context->guest_step != NULL && (in->flags & INPUT_ADDRESSED))
        ret_input->address = context->guest_step->address;
    ret_input->reroutes = &context->shape->scenario->guest->reroutes;
}

/* ---- outputs ---- */

struct part_input *output_to_connection(const struct part_context *context, uint32_t self, uint16_t slot,
                                        enum part_input_kind kind, struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    if (slot >= shape_slots(shape, self) && shape_is_node(shape, self) && shape->pair_count == 0)
        check_failed(__FILE__, __LINE__,
                     "nodes connect to each other only if a queue has `replication`, or the model .facts.fixed_queues");
    CHECK(slot < shape_slots(shape, self));
    uint32_t connection = shape_connection_of(shape, self, slot);
    if (connection == SHAPE_NO_CONNECTION)
        return guest_output(shape, self, slot, kind, effects);
    struct part_input *input = effect_input(effects, shape_part_connection(shape, connection), kind);
    input->end = (uint8_t)shape_end_of(shape, connection, self);
    return input;
}

static struct part_input *output_to_disk(const struct part_context *context, uint32_t self, enum part_input_kind kind,
                                         struct part_effects *effects)
{
    CHECK(shape_is_node(context->shape, self));
    return effect_input(effects, shape_part_disk(context->shape, self), kind);
}

static void output_truncate(const struct part_context *context, uint32_t self, const struct broker_output *output,
                            struct part_effects *effects)
{
    struct part_input *input = output_to_disk(context, self, PART_DISK_TRUNCATE, effects);
    input->value = output->position;
    input->flags = (output->flags & OUTPUT_DAMAGED) != 0;
}

static void output_arm(const struct part_context *context, struct actor *actor, uint32_t self,
                       const struct broker_output *output, struct part_effects *effects)
{
    CHECK(output->timer < TIMERS_MAX);
    if (!!(output->flags & OUTPUT_TIMEOUT) != shape_timer_is_timeout(context->shape, self, output->timer))
        check_failed(__FILE__, __LINE__, "exactly the time-outs of contract.h and of .timers have OUTPUT_TIMEOUT");
    actor->armed |= (uint16_t)(1u << output->timer);
    struct pending *pending = effect_pending(effects, PENDING_TIMER);
    pending->actor = (uint16_t)self;
    pending->timer = output->timer;
    pending->flags = output->flags;
    pending->min_ns = output->u.arm.min_ns;
    pending->max_ns = output->u.arm.max_ns;
}

static void output_cancel(struct actor *actor, uint32_t self, const struct broker_output *output,
                          struct part_effects *effects)
{
    CHECK(output->timer < TIMERS_MAX);
    if (!(actor->armed >> output->timer & 1))
        return;
    actor->armed &= (uint16_t) ~(1u << output->timer);
    struct pending *pending = effect_pending(effects, PENDING_CANCEL);
    pending->actor = (uint16_t)self;
    pending->timer = output->timer;
}

static void output_continue(struct actor *actor, uint32_t self, struct part_effects *effects)
{
    if (actor->continues)
        return;
    actor->continues = 1;
    effect_pending(effects, PENDING_CONTINUE)->actor = (uint16_t)self;
}

static void output_observe(const struct part_context *context, struct actor *actor, uint32_t self,
                           const struct observation *observation, struct part_effects *effects)
{
    struct part_input *input = effect_input(effects, shape_part_monitor(context->shape), PART_MONITOR_OBSERVE);
    input->u.observation = *observation;
    input->u.observation.actor = (uint16_t)self;
    if (observation->kind == OBSERVE_RECOVERY_DONE)
        actor->recovering = 0;
}

void output_perform(const struct part_context *context, struct actor *actor, uint32_t self,
                    const struct broker_output *output, struct part_effects *effects)
{
    switch ((enum output_kind)output->kind) {
    case OUTPUT_SEND:
        output_to_connection(context, self, output->connection, PART_CONNECTION_PUSH, effects)->u.frame =
            output->u.frame;
        return;
    case OUTPUT_OPEN:
        output_to_connection(context, self, output->connection, PART_CONNECTION_OPEN, effects);
        return;
    case OUTPUT_CLOSE:
        output_to_connection(context, self, output->connection, PART_CONNECTION_CLOSE, effects);
        return;
    case OUTPUT_ARM:
        output_arm(context, actor, self, output, effects);
        return;
    case OUTPUT_CANCEL:
        output_cancel(actor, self, output, effects);
        return;
    case OUTPUT_APPEND:
        output_to_disk(context, self, PART_DISK_APPEND, effects)->u.record = output->u.record;
        return;
    case OUTPUT_FSYNC:
        output_to_disk(context, self, PART_DISK_FSYNC, effects)->flags = output->flags;
        return;
    case OUTPUT_TRUNCATE:
        output_truncate(context, self, output, effects);
        return;
    case OUTPUT_TRIM:
        output_to_disk(context, self, PART_DISK_TRIM, effects)->value = output->position;
        return;
    case OUTPUT_CONTINUE:
        output_continue(actor, self, effects);
        return;
    case OUTPUT_OBSERVE:
        output_observe(context, actor, self, &output->u.observation, effects);
        return;
    case OUTPUT_NONE:
        break;
    }
    if (output->kind != OUTPUT_WAKE || shape_is_node(context->shape, self))
        check_failed(__FILE__, __LINE__, "an output");
    effect_input(effects, (uint32_t)output->position, PART_ACTOR_WAKE)->timer = output->timer;
}

/* A check can postpone a publisher's boot until its worker needs it. */
static void actor_wake(const struct part_context *context, struct actor *actor, const struct part_input *in,
                       struct part_effects *effects)
{
    if (!actor->booted) {
        effect_input(effects, in->part, PART_ACTOR_START);
        effect_input(effects, in->part, PART_ACTOR_WAKE)->timer = in->timer;
        return;
    }
    CHECK(actor->up);
    output_arm(context, actor, in->part, &(struct broker_output){.timer = in->timer}, effects);
}

/* After the last output, each connection that received a frame gets one PUSHED, so that it can check its window. */
static void outputs_end(struct part_effects *effects)
{
    uint32_t performed = effects->input_count;
    for (uint32_t i = 0; i < performed; i++) {
        if (effects->inputs[i].kind != PART_CONNECTION_PUSH)
            continue;
        uint32_t next = performed;
        while (next < effects->input_count && effects->inputs[next].part != effects->inputs[i].part)
            next++;
        if (next == effects->input_count)
            effect_input(effects, effects->inputs[i].part, PART_CONNECTION_PUSHED)->end = effects->inputs[i].end;
    }
}

/* A crash can come after any output, but not between an output and the observations that report it: observations belong
 * to the simulator and take no time. */
static uint32_t outputs_performed(const struct part_context *context, const struct broker_output *outputs,
                                  uint32_t count)
{
    uint32_t performed = context->cut != 0 && context->cut < count ? context->cut : count;
    while (performed < count && outputs[performed].kind == OUTPUT_OBSERVE)
        performed++;
    return performed;
}

/* A block without free space may already have forced the core to refuse a message, so the run counts as truncated. */
bool core_is_full(const struct world_shape *shape, const struct actor *actor, bool is_node)
{
    const struct arena *core = actor_core(actor);
    return core->limit - core->top < ARENA_SIZES ||
           (is_node && shape->model->was_full != NULL && shape->model->was_full(actor_core(actor)));
}

NOT_INLINED
static int model_step(const struct world_shape *shape, void *core, const struct broker_input *input,
                      struct broker_output *ret_outputs)
{
    host_blame_model(true);
    int count = shape->model->program != NULL ? program_step(&shape->program, core, input, ret_outputs)
                                              : shape->model->step(core, input, ret_outputs);
    host_blame_model(false);
    return count;
}

/* With a profile, gcc follows the pointer too, and would flatten the whole broker. */
NOT_INLINED
static int core_step(const struct world_shape *shape, bool is_node, void *core, const struct broker_input *input,
                     struct broker_output *ret_outputs)
{
    if (!is_node)
        return client_step(core, input, ret_outputs);
    return shape->model == &models[MODEL_BROKER] ? shape->model->step(core, input, ret_outputs)
                                                 : model_step(shape, core, input, ret_outputs);
}

uint32_t actor_run(const struct world_shape *shape, struct actor *actor, bool is_node, const struct broker_input *input,
                   struct broker_output ret_outputs[OUTPUTS_MAX])
{
    CHECK(actor->up || actor->keeps_core);
    actor_note_input(actor, input);
    int count = actor->up ? core_step(shape, is_node, actor_core(actor), input, ret_outputs)
                          : producer_step_down(actor_core(actor), input, ret_outputs);
    CHECK(count >= 0 && count <= OUTPUTS_MAX);
    return (uint32_t)count;
}

/* ---- disks that fail ---- */

static void actor_disk_error(const struct part_context *context, struct actor *actor, const struct part_input *in,
                             struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    bool exits = true;
    if (shape->model->facts.takes_disk_errors) {
        struct broker_output outputs[OUTPUTS_MAX];
        struct broker_input input;
        actor_input(context, &(struct part_input){.part = in->part, .kind = in->kind}, &input);
        uint32_t count = actor_run(shape, actor, true, &input, outputs);
        exits = count > 0 && outputs[count - 1].kind == OUTPUT_EXIT;
        for (uint32_t i = 0; i < count - exits; i++)
            output_perform(context, actor, in->part, &outputs[i], effects);
    }
    actor_observe(context, in, (enum observation_kind)OBSERVE_DISK_FAILED, effects);
    effects->inputs[effects->input_count - 1].u.observation.value = !exits;
    if (exits)
        actor_crash(context, actor,
                    &(struct part_input){.part = in->part, .flags = 1, .end = 1, .torn = in->torn, .value = in->value},
                    effects);
}

static void actor_corrupt(const struct part_context *context, const struct actor *actor, const struct part_input *in,
                          struct part_effects *effects)
{
    struct part_input *input = output_to_disk(context, in->part, PART_DISK_CORRUPT, effects);
    input->flags = actor->up;
    input->argument = in->argument;
    input->keep[0] = in->keep[0];
    input->value = in->value;
}

/* ---- the step ---- */

void actor_step(const struct part_context *context, struct actor *actor, const struct part_input *in,
                struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    if (shape->guest != 0 && in->part == shape->guest) {
        guest_actor_step(actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_CRASH) {
        actor_crash(context, actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_DISK_ERROR) {
        actor_disk_error(context, actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_CORRUPT) {
        actor_corrupt(context, actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_WAKE) {
        actor_wake(context, actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_HAND_OVER && !actor->booted) /* a worker has died before its publisher's boot */
        return;
    if (actor_must_boot(context, actor, in)) {
        actor_boot(actor, in, effects);
        return;
    }
    if (in->kind == PART_ACTOR_START)
        actor_start(context, actor, in, effects);
    bool is_node = shape_is_node(shape, in->part);
    struct broker_output outputs[OUTPUTS_MAX];
    struct broker_input input;
    actor_input(context, in, &input);
    if (is_node && actor_reads_disk(actor, in))
        input.disk = context->disk;
    if (is_node && in->kind == PART_ACTOR_START)
        input.value = actor->crashes;
    uint32_t count = actor_run(shape, actor, is_node, &input, outputs);
    if (context->watcher != NULL)
        context->watcher->stepped(context->watcher, in->part, actor_core(actor), &input, outputs, count);
    effects->outputs = count;
    uint32_t performed = outputs_performed(context, outputs, count);
    if (is_node)
        wire_input(context, in, effects);
    for (uint32_t i = 0; i < performed; i++) {
        output_perform(context, actor, in->part, &outputs[i], effects);
        if (is_node)
            wire_output(context, in->part, outputs, i, count, effects);
    }
    if (context->cut == 0)
        outputs_end(effects);
    effects->digest = history_outputs(outputs, performed);
    if (core_is_full(shape, actor, is_node))
        effects->truncated = BOUND_BLOCK;
}
