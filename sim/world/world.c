/* A world in memory: every part has its block, and world_apply() runs the cascade of steps that an action starts
 * (part.h). */
#include "models/base/inlining.h"
#include "sim/world/inside.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "models/base/host_reuse.h"
#include "models/broker/broker.h"
#include "sim/world/actions/cascade.h"
#include "sim/world/large_world.h"
#include "sim/world/models.h"
#include "sim/world/parts/wire_tap.h"
#include "sim/world/takers.h"
#include "sim/world/text.h"

#define BLOCK_ALIGNMENT UINT64_C(64)

/* ---- life ---- */

/* Divides a range of addresses into pieces, from its start. */
struct memory_range {
    uint8_t *start; /* NULL: only measure the size */
    uint64_t bytes;
};

static void *range_take(struct memory_range *range, uint64_t bytes)
{
    void *piece = range->start != NULL ? range->start + range->bytes : NULL;
    range->bytes += (bytes + BLOCK_ALIGNMENT - 1) / BLOCK_ALIGNMENT * BLOCK_ALIGNMENT;
    return piece;
}

/* The most inputs of one cascade. Either an actor steps, and each of its outputs may block the sender and make it step
 * again; or an actor crashes. */
static uint32_t cascade_room(const struct world_shape *shape)
{
    return (OUTPUTS_MAX + 1) * (2 * OUTPUTS_MAX + 1) + 2 * shape->actor_count + 8;
}

/* Places all lists and blocks in the range; the struct itself is the first piece. */
static void world_lay_out(struct memory_range *range, const struct world_shape *shape, struct world *ret_world)
{
    uint32_t room = cascade_room(shape), parts = shape->part_count;
    range_take(range, sizeof *ret_world);
    ret_world->input_room = room;
    ret_world->pending_room = 3 * room; /* an end that disappears causes up to three: its notice, the free slot, and the
                                           next opening */
    ret_world->offset = range_take(range, parts * sizeof *ret_world->offset);
    ret_world->inputs = range_take(range, room * sizeof *ret_world->inputs);
    ret_world->pendings = range_take(range, ret_world->pending_room * sizeof *ret_world->pendings);
    ret_world->observations = range_take(range, room * sizeof *ret_world->observations);
    ret_world->verdicts = range_take(range, room * sizeof *ret_world->verdicts);
    ret_world->part_fingerprints = range_take(range, parts * sizeof *ret_world->part_fingerprints);
    ret_world->part_fingerprint_list = range_take(range, parts * sizeof *ret_world->part_fingerprint_list);
    ret_world->anchors = range_take(range, (uint64_t)parts * ANCHORS_MAX * sizeof *ret_world->anchors);
    ret_world->lowest = range_take(range, shape_space_count(shape) * sizeof *ret_world->lowest);
    ret_world->blocks = range_take(range, 0);
    uint64_t largest = 0, first = ret_world->lists_bytes = range->bytes;
    for (uint32_t part = 0; part < parts; part++) {
        uint64_t bytes = part_reserved_bytes(shape, part);
        if (ret_world->offset != NULL)
            ret_world->offset[part] = range->bytes - first;
        range_take(range, bytes);
        largest = bytes > largest ? bytes : largest;
    }
    ret_world->scratch = range_take(range, largest);
}

struct world *world_new(const struct world_shape *shape)
{
    struct memory_range measure = {0};
    struct world measured = {0};
    world_lay_out(&measure, shape, &measured);
    struct memory_range range = {.start = host_reserve_kept(measure.bytes, measured.lists_bytes)};
    struct world *world = memset(range.start, 0, sizeof *world);
    world_lay_out(&range, shape, world);
    CHECK(range.bytes == measure.bytes);
    world->shape = shape;
    world->range_bytes = measure.bytes;
    world->monitor = world_block(world, shape_part_monitor(shape));
    world->shortcuts = shape->purpose == SHAPE_RUN && !shape->scenario->guest;
    world->effects.pending = world->pendings;
    world->effects.observations = world->observations;
    world->effects.verdicts = world->verdicts;
    if (shape_is_large(shape))
        world_prefer_large_pages(world);
    if (shape->model->program != NULL && !shape->program.copies_states) {
        world->program = shape->model->program;
        world->program->world_began(world->program, world, world->range_bytes);
    }
    return world;
}

void world_free(struct world *world)
{
    if (world->program != NULL)
        world->program->world_ended(world->program, world);
    host_release(world, world->range_bytes);
}

const struct world_shape *world_shape(const struct world *world)
{
    return world->shape;
}

/* ---- actions that can happen ---- */

bool world_allows(const struct world *world, const struct action *action)
{
    const struct world_shape *shape = world->shape;
    uint32_t node = action_node(shape, action);
    bool node_up = node == UINT32_MAX || part_actor_up(world_block(world, node));
    return action_allowed(shape, action, world_block(world, shape_part_budget(shape)), node_up);
}

bool world_is_enabled(const struct world *world, const struct action *action)
{
    uint32_t part = action_part(world->shape, action);
    return part != UINT32_MAX && part_offers_action(world->shape, world_block(world, part), action) &&
           world_allows(world, action);
}

size_t world_enabled(const struct world *world, struct action *ret_actions, size_t room)
{
    struct offer_list list = {.actions = ret_actions, .room = room, .world = world};
    for (uint32_t part = 0; part < world->shape->part_count; part++)
        part_list_offers(world->shape, part, world_block(world, part), &list);
    return list.count;
}

/* ---- performing an action ---- */

/* Sets the cut and the disk view for a step of an actor. */
static void cascade_prepare(struct cascade *cascade, const struct part_input *in, struct disk_view *view)
{
    const struct world *world = cascade->world;
    cascade->context.cut = in->part == cascade->actor ? cascade->cut : 0;
    cascade->context.disk = NULL;
    if (part_reads_disk(world->shape, world_block(world, in->part), in)) {
        part_disk_view(world_block(world, shape_part_disk(world->shape, in->part)), view);
        cascade->context.disk = view;
    }
}

static void cascade_note_outputs(struct cascade *cascade, const struct part_input *in,
                                 const struct part_effects *effects)
{
    struct world_effects *total = &cascade->world->effects;
    bool first = digest_equal(total->digest, (struct digest){0}); /* the first digest, and in most cases the only one */
    total->digest = first ? effects->digest : digest_fold(total->digest, effects->digest);
    if (in->part != cascade->actor)
        return;
    total->outputs = effects->outputs;
    cascade->actor = UINT32_MAX;
}

static bool cascade_part(struct cascade *cascade, const struct part_input *in);

bool cascade_step(struct cascade *cascade, const struct part_input *in)
{
    if (in->kind == PART_MONITOR_OBSERVE)
        return cascade_observe(cascade, &in->u.observation, in->u.observation.actor);
    return cascade_part(cascade, in);
}

/* Steps one part, then processes the inputs among its effects, depth first. Returns false when a limit was reached. */
static bool cascade_part(struct cascade *cascade, const struct part_input *in)
{
    struct world *world = cascade->world;
    const struct world_shape *shape = world->shape;
    bool acts = in->part < shape->actor_count;
    struct part_effects effects;
    effects.inputs = world->inputs + cascade->input_count;
    effects.pendings = world->pendings + world->effects.pending_count;
    effects.input_room = world->input_room - cascade->input_count;
    effects.pending_room = world->pending_room - world->effects.pending_count;
    struct disk_view view;
    if (acts)
        cascade_prepare(cascade, in, &view);
    world->had_full_window |= in->kind == PART_ACTOR_BLOCKED;
    part_step(&cascade->context, world_block(world, in->part), in, &effects);
    if (effects.truncated != BOUND_NONE)
        return world_note_full(world, in->part, effects.truncated);
    cascade->input_count += effects.input_count;
    world->effects.pending_count += effects.pending_count;
    if (acts)
        cascade_note_outputs(cascade, in, &effects);
    for (uint32_t i = 0; i < effects.input_count; i++)
        if (!cascade_step(cascade, &effects.inputs[i]))
            return false;
    return true;
}

void world_offer(struct world *world, const struct guest_step *step)
{
    world->guest_step = step;
}

void world_use_verdicts(struct world *world, const struct session_verdicts *verdicts)
{
    world->sessions = verdicts;
}

void world_use_clocks(struct world *world, const struct node_clock *clocks)
{
    world->clocks = clocks;
}

void world_skip_oracle(struct world *world, bool skips)
{
    world->skips_oracle = skips;
}

void world_use_watcher(struct world *world, struct step_watcher *watcher)
{
    world->watcher = watcher;
}

const struct guest_step *world_guest_step(const struct world *world)
{
    return world->guest_step;
}

static uint32_t guest_inputs(struct cascade *cascade, struct part_input *ret_inputs)
{
    const struct guest_step *step = cascade->context.guest_step = cascade->world->guest_step;
    memcpy(ret_inputs, step->input, step->count * sizeof *ret_inputs);
    return step->count;
}

static bool cascade_run(struct cascade *cascade, const struct action *action)
{
    struct part_input *first = cascade->world->inputs + cascade->input_count;
    uint32_t count = action->kind == ACTION_GUEST ? guest_inputs(cascade, first)
                                                  : action_inputs(cascade->world->shape, action, first);
    cascade->input_count += count;
    for (uint32_t i = 0; i < count; i++)
        if (!cascade_step(cascade, &first[i]))
            return false;
    return true;
}

static void world_clear_effects(struct world *world)
{
    world->effects.pending_count = world->effects.observation_count = 0;
    world->effects.outputs = 0;
    world->effects.digest = (struct digest){0};
}

static void tape_read_picks(struct tape *tape, const struct action *action)
{
    uint32_t picks[PICKS_MAX];
    CHECK(action->pick_count <= PICKS_MAX);
    for (uint32_t i = 0; i < action->pick_count; i++)
        picks[i] = action->picks[i];
    tape_read(tape, picks, action->pick_count);
}

static void action_with_picks(const struct action *action, const struct tape *tape, struct action *ret_action)
{
    if (ret_action != action)
        *ret_action = *action;
    if (tape->used == 0 && action->pick_count == 0)
        return;
    ret_action->pick_count = tape->used;
    memset(ret_action->picks, 0, sizeof ret_action->picks);
    for (uint32_t i = 0; i < tape->used; i++)
        ret_action->picks[i] = (uint16_t)tape->picks[i];
}

NOT_INLINED
static bool cascade_apply(struct world *world, const struct action *action, int64_t now_ns, struct tape *tape)
{
    const struct world_shape *shape = world->shape;
    CHECK(world_is_enabled(world, action) || (action->kind == ACTION_GUEST && world->guest_step != NULL));
    struct cascade cascade = {
        .world = world,
        .context = {.shape = shape, .tape = tape, .now_ns = now_ns, .clocks = world->clocks, .watcher = world->watcher},
        .actor = action_actor(shape, action),
        .cut = action->cut,
    };
    cascade.context.verdicts = world->sessions;
    bool fits = cascade_run(&cascade, action);
    if (fits && action->cut != 0) {
        struct action crash = action_crash_of_cut(shape, action);
        fits = cascade_run(&cascade, &crash);
    }
    return fits;
}

FLATTENED
bool world_apply(struct world *world, const struct action *action, int64_t now_ns, struct tape *tape,
                 struct action *ret_action, const struct world_effects **ret_effects)
{
    struct tape listed;
    if (tape == NULL) {
        tape_read_picks(&listed, action);
        tape = &listed;
    }
    world_clear_effects(world);
    enum shortcut_end end = shortcut_apply(world, action, now_ns, tape);
    bool fits = end == SHORTCUT_NOT_TAKEN ? cascade_apply(world, action, now_ns, tape) : end == SHORTCUT_DONE;
    CHECK(!tape->ran_off && tape->used <= PICKS_MAX);
    if (ret_action != NULL)
        action_with_picks(action, tape, ret_action);
    *ret_effects = &world->effects;
    return fits;
}

/* Such as "consumers.worker.count"; the name is NAME if there are several groups. */
static void text_put_key(struct text_writer *writer, const char *section, const char *name, const char *key)
{
    text_put(writer, section);
    text_put(writer, name);
    text_put(writer, key);
}

static const char *only_producer(const struct scenario *scenario)
{
    return scenario->producer_count == 1 ? scenario->producers[0].name : "NAME";
}

static const char *only_consumer(const struct scenario *scenario)
{
    return scenario->consumer_count == 1 ? scenario->consumers[0].name : "NAME";
}

/* The keys that make room in a full node or client. */
static void text_put_full_actor(struct text_writer *writer, const struct world_shape *shape, uint32_t actor)
{
    const struct scenario *scenario = shape->scenario;
    const struct shape_actor *full = &shape->actors[actor];
    text_put(writer, full->name);
    if (full->is_node && scenario_model(scenario)->facts.keeps_messages) {
        text_put(writer, " has no room for more lines, and a journal never removes one: shorten duration");
        return;
    }
    text_put(writer, " holds ");
    text_put_number(writer, full->messages_max);
    text_put(writer, " messages, the limit of the simulator: ");
    if (full->is_node) {
        text_put(writer, "increase ");
        text_put_key(writer, "consumers.", only_consumer(scenario), ".count, or shorten duration");
    } else if (full->kind == CLIENT_PRODUCER) {
        text_put(writer, "set ");
        text_put_key(writer, "producers.", scenario->producers[full->group].name,
                     ".deadline, so that it gives up messages that it cannot send");
    } else {
        text_put(writer, "lower ");
        text_put_key(writer, "consumers.", scenario->consumers[full->group].name, ".prefetch");
    }
}

static void text_put_bound(struct text_writer *writer, const struct world *world)
{
    const struct world_shape *shape = world->shape;
    uint32_t part = world->full_part;
    switch ((enum part_bound)world->full_bound) {
    case BOUND_BLOCK:
        text_put_full_actor(writer, shape, part);
        return;
    case BOUND_CONNECTION:
        part -= shape_part_connection(shape, 0);
        text_put(writer, "the connection of ");
        text_put(writer, shape->actors[shape_actor_at(shape, part, 0)].name);
        text_put(writer, " and ");
        text_put(writer, shape->actors[shape_actor_at(shape, part, 1)].name);
        text_put(writer, " carries as many frames as the simulator has room for: lower network.latency");
        return;
    case BOUND_DISK:
        text_put(writer, "the log of ");
        text_put(writer, shape->actors[part - shape_part_disk(shape, 0)].name);
        text_put(writer, " is as large as the simulator permits: lower ");
        text_put_key(writer, "producers.", only_producer(shape->scenario), ".size, or shorten duration");
        return;
    case BOUND_MONITOR:
        text_put(writer, "all nodes together hold more messages than the simulator can track: ");
        if (!scenario_model(shape->scenario)->facts.keeps_messages)
            text_put_key(writer, "increase consumers.", only_consumer(shape->scenario), ".count, or ");
        text_put(writer, "shorten duration");
        return;
    case BOUND_ELECTIONS:
    case BOUND_NONE:
        break;
    }
    check_failed(__FILE__, __LINE__, "a bound that was hit");
}

void world_bound_text(const struct world *world, char ret_text[WORLD_BOUND_TEXT])
{
    struct text_writer writer = {.at = ret_text, .end = ret_text + WORLD_BOUND_TEXT};
    text_put_bound(&writer, world);
}

void world_judge(struct world *world, const struct observation *seen, uint32_t count,
                 const struct world_effects **ret_effects)
{
    world_clear_effects(world);
    struct cascade cascade = {
        .world = world, .context = {.shape = world->shape}, .input_count = count, .actor = UINT32_MAX};
    cascade.context.clocks = world->clocks;
    for (uint32_t i = 0; i < count; i++) {
        part_input_begin(&world->inputs[i], shape_part_monitor(world->shape), PART_MONITOR_OBSERVE);
        world->inputs[i].u.observation = seen[i];
        CHECK(cascade_step(&cascade, &world->inputs[i]));
    }
    *ret_effects = &world->effects;
}

/* The timer of consumer timeouts stays armed after the last answer, and would excuse the end of most runs. */
static void timeouts_note(const struct world *world, uint32_t node, struct observation *quiet)
{
    const struct actor *actor = world_block(world, node);
    unsigned ignored = world->shape->purpose == SHAPE_RUN ? 1U << BROKER_TIMER_CONSUMER : 0;
    for (unsigned armed = actor->armed & ~ignored; armed != 0; armed &= armed - 1)
        if (shape_timer_is_timeout(world->shape, node, (uint32_t)__builtin_ctz(armed)))
            quiet_note_timeout(quiet, world->shape, node, (uint32_t)__builtin_ctz(armed));
}

void world_judge_quiet(struct world *world, const struct world_effects **ret_effects)
{
    struct observation seen[NODES_MAX + 1], quiet = {.kind = OBSERVE_QUIET};
    uint32_t count = 0;
    for (uint32_t node = 0; node < world->shape->node_count; node++) {
        if (!world_actor_up(world, node))
            continue;
        seen[count++] = world_log(world, node);
        timeouts_note(world, node, &quiet);
    }
    seen[count++] = quiet;
    world_judge(world, seen, count, ret_effects);
}

/* ---- questions about the state ---- */

const void *world_part(const struct world *world, uint32_t part, uint64_t *ret_bytes)
{
    *ret_bytes = world_used_bytes(world, part);
    return world_block(world, part);
}

bool world_actor_up(const struct world *world, uint32_t actor)
{
    CHECK(actor < world->shape->actor_count);
    return part_actor_up(world_block(world, actor));
}

static const struct connection *world_connection(const struct world *world, uint32_t connection)
{
    CHECK(connection < world->shape->connection_count);
    return world_block(world, shape_part_connection(world->shape, connection));
}

bool world_end_is_disconnected(const struct world *world, uint32_t connection, unsigned end)
{
    return world_connection(world, connection)->disconnected[end];
}

bool world_actor_wakes(const struct world *world, uint32_t actor, unsigned timers)
{
    const struct actor *host = world_block(world, actor);
    return (host->armed & timers) != 0 || host->continues;
}

bool world_end_is_open(const struct world *world, uint32_t connection, unsigned end)
{
    return world_connection(world, connection)->end[end] == END_OPEN;
}

bool world_has_suspicion(const struct world *world)
{
    for (uint32_t number = world->shape->client_connections; number < world->shape->connection_count; number++)
        if (world_connection(world, number)->watch[0].suspects || world_connection(world, number)->watch[1].suspects)
            return true;
    return false;
}

bool world_window_is_full(const struct world *world, uint32_t connection, unsigned end)
{
    return world_connection(world, connection)->blocked[end] == 1;
}

uint32_t world_frames_under_way(const struct world *world, uint32_t connection, unsigned end)
{
    CHECK(end < 2);
    return world_connection(world, connection)->inbound[end].count;
}

const struct frame *world_next_frame(const struct world *world, uint32_t connection, unsigned end)
{
    const struct connection *it = world_connection(world, connection);
    CHECK(end < 2);
    return it->inbound[end].count > 0 ? connection_frame(world->shape, it, end, 0) : NULL;
}

bool world_connection_open(const struct world *world, uint32_t connection)
{
    const struct connection *it = world_connection(world, connection);
    return it->end[0] != END_NONE || it->end[1] != END_NONE;
}

uint32_t world_unsynced_records(const struct world *world, uint32_t node)
{
    CHECK(node < world->shape->node_count);
    return disk_unsynced_records(world_block(world, shape_part_disk(world->shape, node)));
}

uint32_t world_sound_records(const struct world *world, uint32_t node)
{
    CHECK(node < world->shape->node_count);
    return disk_sound_records(world_block(world, shape_part_disk(world->shape, node)));
}

uint64_t world_log_bytes(const struct world *world, uint32_t node)
{
    CHECK(node < world->shape->node_count);
    const struct disk *disk = world_block(world, shape_part_disk(world->shape, node));
    return disk->end - disk->start;
}

struct observation world_log(const struct world *world, uint32_t node)
{
    return wire_log(world->shape, node, world_block(world, node), world_log_bytes(world, node));
}

uint64_t world_program_state(const struct world *world, uint32_t node)
{
    return world_actor_up(world, node) ? program_state(actor_core(world_block(world, node))) : 0;
}

unsigned world_queue_limits(const struct world *world, uint32_t node, uint16_t queue)
{
    const struct model *model = world->shape->model;
    bool reports = model->limits != NULL && world_actor_up(world, node);
    return reports ? model->limits(actor_core(world_block(world, node)), queue) : 0;
}

uint32_t world_queue_takers(const struct world *world, uint32_t node, uint16_t queue)
{
    CHECK(world->shape->model == &models[MODEL_BROKER]);
    return broker_takers(actor_core(world_block(world, node)), queue);
}

uint32_t world_primary(const struct world *world, uint16_t queue)
{
    uint32_t primary = UINT32_MAX;
    uint64_t epoch = 0;
    for (uint32_t node = 0; node < world->shape->node_count; node++) {
        struct queue_view view = world_queue(world, node, queue);
        if (view.role != ROLE_PRIMARY && view.role != ROLE_ALONE)
            continue;
        if (primary == UINT32_MAX || view.epoch > epoch) {
            primary = node;
            epoch = view.epoch;
        }
    }
    return primary;
}

const struct client *world_client(const struct world *world, uint32_t actor)
{
    CHECK(!shape_is_node(world->shape, actor) && world_actor_up(world, actor));
    return actor_core(world_block(world, actor));
}

bool world_client_stays(const struct world *world, uint32_t actor)
{
    bool producer = world->shape->actors[actor].kind == CLIENT_PRODUCER;
    return world_actor_up(world, actor) && (producer ? producer_flushes : member_stays)(world_client(world, actor));
}

struct queue_view world_queue(const struct world *world, uint32_t node, uint16_t queue)
{
    CHECK(node < world->shape->node_count);
    if (!world_actor_up(world, node))
        return (struct queue_view){0};
    return world->shape->model->queue_view(actor_core(world_block(world, node)), queue);
}

struct node_usage world_usage(const struct world *world, uint32_t node)
{
    CHECK(node < world->shape->node_count && world_actor_up(world, node));
    return world->shape->model->usage(actor_core(world_block(world, node)));
}

/* ---- snapshots ----
 *
 * A snapshot contains the used bytes of every part, one after the other. All other bytes of a part are zero, so
 * restoring copies the used bytes back and clears the bytes that the part has used since. */

struct world_snapshot {
    uint32_t part_count;
    uint64_t used[]; /* of each part; the bytes of the parts follow */
};

struct world_snapshot *world_snapshot(const struct world *world)
{
    uint32_t parts = world->shape->part_count;
    uint64_t bytes = sizeof(struct world_snapshot) + parts * sizeof(uint64_t);
    for (uint32_t part = 0; part < parts; part++)
        bytes += world_used_bytes(world, part);
    struct world_snapshot *snapshot = host_take(bytes);
    snapshot->part_count = parts;
    uint8_t *at = (uint8_t *)(snapshot->used + parts);
    for (uint32_t part = 0; part < parts; part++) {
        uint64_t used = snapshot->used[part] = world_used_bytes(world, part);
        memcpy(at, world_block(world, part), used);
        at += used;
    }
    return snapshot;
}

void world_restore(struct world *world, const struct world_snapshot *snapshot)
{
    CHECK(snapshot->part_count == world->shape->part_count);
    const uint8_t *at = (const uint8_t *)(snapshot->used + snapshot->part_count);
    for (uint32_t part = 0; part < snapshot->part_count; part++) {
        uint64_t then = snapshot->used[part], now = world_used_bytes(world, part);
        CHECK(then <= part_block_bytes(world->shape, part));
        uint8_t *block = world_block(world, part);
        memcpy(block, at, then);
        if (now > then)
            host_clear(block + then, now - then); /* a grown Raft log is mostly untouched pages */
        at += then;
    }
}

void world_snapshot_free(struct world_snapshot *snapshot)
{
    host_give(snapshot);
}
