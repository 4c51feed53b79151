/* A connection: two ends that learn about each other only from the frames and notices that arrive.
 *
 *   opener OPEN -> opening -> ACCEPT (the acceptor is connected) -> ESTABLISHED (the opener is connected)
 *                          -> REFUSE (the opener's attempt is LOST)
 *
 * Clients open connections to nodes, and nodes open connections to nodes with a lower number.
 *
 * Each direction delivers its frames in order. An end disappears when it closes the connection (CLOSE), when its
 * process dies, when it receives a NOTICE, or when its failure detector closes the connection after too long a silence
 * (GIVE_UP). Frames on their way to it are then lost. Frames that it sent still arrive, and after the last of them the
 * other end receives a NOTICE, as with TCP, where the FIN or RST follows the data. A BREAK (a reset on the way)
 * disconnects both ends and decides how many frames of each direction still arrive. A DROP decides the same after one
 * end has gone. Until its NOTICE arrives, a disconnected end keeps sending, but its frames are dropped.
 *
 * If the acceptor accepts and then closes, the opener may receive ESTABLISHED and then NOTICE, or only the loss. When
 * both ends are gone, the slot is free and its block is all zero. If the opener reopens a slot before the acceptor has
 * noticed the end of the old connection, the request waits (`reopens`) until the slot is free.
 *
 * Flow control: if a step leaves more than a window of frames in a direction, its sender receives BLOCKED after the
 * last output. The queue has room for OUTPUTS_MAX frames beyond the window, which is one whole step. When half the
 * window has drained, WRITABLE may be delivered. */
#include <string.h>

#include "models/base/block_size_cap.h"
#include "models/base/check.h"
#include "sim/world/blocks.h"
#include "sim/world/shape/client_setup.h"
#include "sim/world/shape/shape_sizes.h"
#include "sim/world/world.h"

#define FRAMES_ON_THE_WIRE 256U /* so many of the frames that a connection drops count as sent */
#define REWIND_SLOTS 128U /* so many free slots before the first frame are worth moving the frames */

uint32_t part_frames(const void *connection_block, unsigned end)
{
    CHECK(end < 2);
    return ((const struct connection *)connection_block)->inbound[end].count;
}

struct frame *connection_frame(const struct world_shape *shape, const struct connection *connection, unsigned end,
                               uint32_t index)
{
    CHECK(index < connection->inbound[end].count);
    uint32_t slot = connection->inbound[end].head + index;
    if (slot >= shape->connection_frames)
        slot -= shape->connection_frames;
    return (struct frame *)(uintptr_t)&connection->frames[2 * slot + end];
}

static uint32_t inbound_slots(const struct world_shape *shape, const struct connection *connection, unsigned end)
{
    uint32_t last = connection->inbound[end].head + connection->inbound[end].count;
    return last > shape->connection_frames ? shape->connection_frames : last;
}

uint64_t connection_used_bytes(const struct world_shape *shape, const struct connection *connection)
{
    if (connection->end[0] == END_NONE && connection->end[1] == END_NONE)
        return 0;
    uint32_t slots[2] = {inbound_slots(shape, connection, 0), inbound_slots(shape, connection, 1)};
    uint32_t frames = slots[1] > 0 ? 2 * slots[1] : 0;
    if (slots[0] > 0 && 2 * slots[0] - 1 > frames)
        frames = 2 * slots[0] - 1;
    return sizeof *connection + frames * sizeof(struct frame);
}

static uint32_t connection_number(const struct part_context *context, const struct part_input *in)
{
    return in->part - shape_part_connection(context->shape, 0);
}

static struct pending *end_pending(struct part_effects *effects, enum pending_kind kind, uint32_t number, unsigned end)
{
    struct pending *pending = effect_pending(effects, kind);
    pending->connection = number;
    pending->end = (uint8_t)end;
    return pending;
}

static void connection_pending(const struct part_context *context, const struct part_input *in,
                               struct part_effects *effects, enum pending_kind kind, unsigned end)
{
    end_pending(effects, kind, connection_number(context, in), end);
}

/* An input to the actor at an end, with this connection's number at that actor. */
static struct part_input *connection_input(const struct part_context *context, const struct part_input *in,
                                           struct part_effects *effects, enum part_input_kind kind, unsigned end)
{
    uint32_t number = connection_number(context, in);
    struct part_input *input = effect_input(effects, shape_actor_at(context->shape, number, end), kind);
    input->connection = shape_slot_at(context->shape, number, end);
    return input;
}

/* ---- inbound frames ---- */

static uint64_t window_share_bytes(const struct world_shape *shape, const struct frame *frame)
{
    return shape->window_bytes != 0 ? network_frame_bytes(frame) : 0;
}

/* A direction that is never empty would use every slot of its ring in turn. This keeps it near the beginning, so that
 * its memory follows the frames in flight and not the window. */
static void inbound_rewind(const struct world_shape *shape, struct connection *connection, unsigned end)
{
    uint32_t head = connection->inbound[end].head, count = connection->inbound[end].count;
    if (head < REWIND_SLOTS || head < count || head + count > shape->connection_frames)
        return;
    for (uint32_t i = 0; i < count; i++) {
        struct frame *frame = connection_frame(shape, connection, end, i);
        connection->frames[2 * i + end] = *frame;
        *frame = (struct frame){0};
    }
    connection->inbound[end].head = 0;
}

/* A window can hold megabytes that are still in the sender's buffer. If they are dropped, they were no traffic. */
static void inbound_report_unsent(const struct part_context *context, const struct connection *connection,
                                  const struct part_input *in, struct part_effects *effects, unsigned end,
                                  uint32_t keep)
{
    uint32_t count = connection->inbound[end].count;
    if (count <= keep + FRAMES_ON_THE_WIRE || shape_has_small_buffers(context->shape))
        return;
    struct pending *unsent = end_pending(effects, PENDING_UNSENT, connection_number(context, in), end);
    unsent->frames = count - keep - FRAMES_ON_THE_WIRE;
    for (uint32_t i = count - unsent->frames; i < count; i++)
        unsent->value += network_frame_bytes(connection_frame(context->shape, connection, end, i));
}

/* Drops all but the first `keep` frames on their way to an end. */
static void inbound_keep(const struct part_context *context, struct connection *connection, const struct part_input *in,
                         struct part_effects *effects, unsigned end, uint32_t keep)
{
    inbound_report_unsent(context, connection, in, effects, end, keep);
    while (connection->inbound[end].count > keep) {
        struct frame *last = connection_frame(context->shape, connection, end, connection->inbound[end].count - 1);
        connection->inbound_bytes[end] -= window_share_bytes(context->shape, last);
        *last = (struct frame){0};
        connection->inbound[end].count--;
    }
    if (connection->inbound[end].count == 0)
        connection->inbound[end].head = 0;
}

bool connection_push(const struct world_shape *shape, struct connection *connection, uint32_t number, unsigned end,
                     const struct frame *frame, struct part_effects *effects)
{
    unsigned to = 1u - end;
    if (connection->disconnected[end] && frame->kind == FRAME_DELIVER && shape->purpose != SHAPE_CHECK &&
        (consumers_pending_ns(shape->scenario, frame->queue) != 0 ||
         queue_reaches_silent_workers(shape->scenario, frame->queue)))
        end_pending(effects, (enum pending_kind)PENDING_UNDELIVERED, number, to)->frame = frame;
    if (connection->end[end] != END_OPEN || connection->disconnected[end]) {
        if (shape->scenario->linux_tcp && shape->purpose != SHAPE_CHECK && end == 1 &&
            connection->inbound[1].count > 0 && !shape_joins_nodes(shape, number))
            end_pending(effects, PENDING_STRAY, number, to);
        return true; /* dropped, as on a socket whose peer is gone */
    }
    CHECK(connection->end[to] != END_NONE);
    if (connection->inbound[to].count == shape->connection_frames)
        return false;
    if (shape_watches(shape, number))
        watch_sent(&connection->watch[end]);
    uint32_t index = connection->inbound[to].count++;
    uint64_t slots = connection->inbound[to].head + index + UINT64_C(1);
    block_will_use(CONNECTIONS_PER_BLOCK_CAP * (sizeof *connection + 2 * slots * sizeof *frame));
    *connection_frame(shape, connection, to, index) = *frame;
    connection->inbound_bytes[to] += window_share_bytes(shape, frame);
    end_pending(effects, PENDING_FRAME, number, to)->frame = frame;
    return true;
}

static void connection_block(const struct part_context *context, struct connection *connection,
                             const struct part_input *in, struct part_effects *effects)
{
    connection->blocked[in->end] = in->kind == PART_CONNECTION_BLOCK && in->flags ? BLOCKED_BY_STALL : 1;
    connection_input(context, in, effects, PART_ACTOR_BLOCKED, in->end);
}

static void connection_pushed(const struct part_context *context, struct connection *connection,
                              const struct part_input *in, struct part_effects *effects)
{
    if (connection->end[in->end] == END_OPEN && !connection->blocked[in->end] &&
        connection_is_crowded(context->shape, connection, 1u - in->end))
        connection_block(context, connection, in, effects);
}

void connection_pop(const struct world_shape *shape, struct connection *connection, uint32_t number, unsigned end,
                    struct frame *ret_frame, struct part_effects *effects)
{
    unsigned from = 1u - end;
    CHECK(connection->end[end] == END_OPEN && connection->inbound[end].count > 0);
    if (shape_watches(shape, number))
        watch_heard(&connection->watch[end]);
    struct frame *first = connection_frame(shape, connection, end, 0);
    bool waits = connection->blocked[from] && !connection_is_drained(shape, connection, end);
    connection->inbound_bytes[end] -= window_share_bytes(shape, first);
    *ret_frame = *first;
    *first = (struct frame){0};
    if (--connection->inbound[end].count == 0 || ++connection->inbound[end].head == shape->connection_frames)
        connection->inbound[end].head = 0;
    inbound_rewind(shape, connection, end);
    if (waits && connection_is_drained(shape, connection, end))
        end_pending(effects, PENDING_WRITABLE, number, from);
}

/* ---- the ends ---- */

static void connection_begin(const struct part_context *context, struct connection *connection,
                             const struct part_input *in, struct part_effects *effects)
{
    connection->end[0] = END_OPENING;
    connection_pending(context, in, effects, PENDING_ACCEPT, 1);
}

static void connection_free_if_gone(const struct part_context *context, struct connection *connection,
                                    const struct part_input *in, struct part_effects *effects)
{
    if (connection->end[0] != END_NONE || connection->end[1] != END_NONE)
        return;
    bool reopens = connection->reopens;
    CHECK(connection->inbound[0].count == 0 && connection->inbound[1].count == 0);
    memset(connection, 0, sizeof *connection);
    connection_pending(context, in, effects, PENDING_CLOSED, 0);
    if (reopens)
        connection_begin(context, connection, in, effects);
}

static void connection_disconnect(const struct part_context *context, struct connection *connection,
                                  const struct part_input *in, struct part_effects *effects, unsigned end)
{
    if (connection->end[end] == END_NONE || connection->disconnected[end])
        return;
    connection->disconnected[end] = 1;
    connection_pending(context, in, effects, PENDING_NOTICE, end);
}

/* An end disappears. If the peer is still there, it receives a NOTICE. */
static void connection_leave(const struct part_context *context, struct connection *connection,
                             const struct part_input *in, struct part_effects *effects)
{
    unsigned end = in->end;
    inbound_keep(context, connection, in, effects, end, 0);
    connection->end[end] = END_NONE;
    connection->disconnected[end] = connection->blocked[end] = connection->heartbeats[end] = 0;
    connection->watch[end] = (struct watch){0};
    if (end == 0)
        connection->established = 0;
    connection_disconnect(context, connection, in, effects, 1u - end);
    connection_free_if_gone(context, connection, in, effects);
}

static void connection_open(const struct part_context *context, struct connection *connection,
                            const struct part_input *in, struct part_effects *effects)
{
    CHECK(in->end == 0 && connection->end[0] == END_NONE && !connection->reopens);
    if (connection->end[1] == END_NONE)
        connection_begin(context, connection, in, effects);
    else
        connection->reopens = 1;
}

/* Tells an end that it is connected; if the peer is a node, also to which one. */
static void connection_report_open(const struct part_context *context, struct connection *connection,
                                   const struct part_input *in, struct part_effects *effects, unsigned end)
{
    if (shape_watches(context->shape, connection_number(context, in)))
        watch_opened(&connection->watch[end]);
    struct part_input *input = connection_input(context, in, effects, PART_ACTOR_OPENED, end);
    uint32_t peer = shape_actor_at(context->shape, connection_number(context, in), 1u - end);
    if (!shape_is_node(context->shape, peer))
        return;
    input->flags = INPUT_PEER_NODE;
    input->value = peer;
}

static void connection_accept(const struct part_context *context, struct connection *connection,
                              const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[0] == END_OPENING && connection->end[1] == END_NONE);
    connection->end[1] = END_OPEN;
    connection->established = 1;
    connection_pending(context, in, effects, PENDING_ESTABLISHED, 0);
    connection_report_open(context, connection, in, effects, 1);
}

static void connection_refuse(const struct part_context *context, struct connection *connection,
                              const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[0] == END_OPENING && connection->end[1] == END_NONE);
    connection->end[0] = END_NONE;
    connection_input(context, in, effects, PART_ACTOR_LOST, 0);
    connection_free_if_gone(context, connection, in, effects);
}

static void connection_establish(const struct part_context *context, struct connection *connection,
                                 const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[0] == END_OPENING && connection->established);
    connection->established = 0;
    connection->end[0] = END_OPEN;
    connection_report_open(context, connection, in, effects, 0);
}

static void connection_close(const struct part_context *context, struct connection *connection,
                             const struct part_input *in, struct part_effects *effects)
{
    if (in->end == 0 && connection->reopens) { /* the connection was only waiting to open */
        connection->reopens = 0;
        return;
    }
    CHECK(connection->end[in->end] != END_NONE);
    connection_leave(context, connection, in, effects);
}

static void connection_notice(const struct part_context *context, struct connection *connection,
                              const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->disconnected[in->end] && connection->inbound[in->end].count == 0);
    connection_input(context, in, effects, PART_ACTOR_LOST, in->end);
    connection_leave(context, connection, in, effects);
}

static void connection_give_up(const struct part_context *context, struct connection *connection,
                               const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[in->end] == END_OPEN);
    connection_input(context, in, effects, PART_ACTOR_LOST, in->end)->flags = INPUT_SILENT;
    connection_leave(context, connection, in, effects);
}

/* ---- failure detectors, in a check that explores them ---- */

/* Reports a decision of the failure detector to the monitor. */
static void connection_observe(const struct part_context *context, const struct part_input *in,
                               struct part_effects *effects, struct observation seen)
{
    uint32_t number = connection_number(context, in);
    seen.actor = (uint16_t)shape_actor_at(context->shape, number, in->end);
    seen.connection = shape_slot_at(context->shape, number, in->end);
    effect_input(effects, shape_part_monitor(context->shape), PART_MONITOR_OBSERVE)->u.observation = seen;
}

static void connection_beat(const struct part_context *context, struct connection *connection,
                            const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[in->end] == END_OPEN);
    struct observation seen = watch_beat(&connection->watch[in->end]);
    connection_observe(context, in, effects, seen);
    if (seen.value == 1 && !connection->disconnected[in->end])
        connection->heartbeats[1 - in->end]++; /* limited by the budget of ticks */
}

/* Heartbeats do not queue with the frames. When one overtakes frames, those have arrived as well, but have not been
 * read yet. */
static void connection_heartbeat(struct connection *connection, const struct part_input *in)
{
    CHECK(connection->end[in->end] == END_OPEN && connection->heartbeats[in->end] > 0);
    connection->heartbeats[in->end]--;
    watch_heard(&connection->watch[in->end]);
}

static void connection_look(const struct part_context *context, struct connection *connection,
                            const struct part_input *in, struct part_effects *effects)
{
    struct observation seen = watch_look(&connection->watch[in->end]);
    connection_observe(context, in, effects, seen);
    if (seen.value == 1)
        connection_give_up(context, connection, in, effects);
}

static void connection_writable(const struct part_context *context, struct connection *connection,
                                const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->blocked[in->end]);
    connection->blocked[in->end] = 0;
    connection_input(context, in, effects, PART_ACTOR_WRITABLE, in->end);
}

static void connection_break(const struct part_context *context, struct connection *connection,
                             const struct part_input *in, struct part_effects *effects)
{
    CHECK(connection->end[0] != END_NONE || connection->end[1] != END_NONE);
    for (unsigned end = 0; end < 2; end++) {
        CHECK(in->keep[end] <= connection->inbound[end].count);
        inbound_keep(context, connection, in, effects, end, in->keep[end]);
        connection_disconnect(context, connection, in, effects, end);
    }
}

static void connection_end_dies(const struct part_context *context, struct connection *connection,
                                const struct part_input *in, struct part_effects *effects)
{
    if (in->end == 0)
        connection->reopens = 0; /* the process that asked for it is gone */
    if (connection->end[in->end] == END_NONE)
        return;
    if (in->argument == ACTION_IN_FLIGHT_LOST)
        inbound_keep(context, connection, in, effects, 1u - in->end, 0);
    connection_leave(context, connection, in, effects);
}

void connection_step(const struct part_context *context, struct connection *connection, const struct part_input *in,
                     struct part_effects *effects)
{
    uint32_t number = connection_number(context, in);
    switch ((enum part_input_kind)in->kind) {
    case PART_CONNECTION_OPEN:
        connection_open(context, connection, in, effects);
        return;
    case PART_CONNECTION_ACCEPT:
        connection_accept(context, connection, in, effects);
        return;
    case PART_CONNECTION_REFUSE:
        connection_refuse(context, connection, in, effects);
        return;
    case PART_CONNECTION_ESTABLISHED:
        connection_establish(context, connection, in, effects);
        return;
    case PART_CONNECTION_PUSH:
        if (!connection_push(context->shape, connection, number, in->end, &in->u.frame, effects))
            effects->truncated = BOUND_CONNECTION;
        return;
    case PART_CONNECTION_PUSHED:
        connection_pushed(context, connection, in, effects);
        return;
    case PART_CONNECTION_POP:
        connection_pop(context->shape, connection, number, in->end,
                       &connection_input(context, in, effects, PART_ACTOR_FRAME, in->end)->u.frame, effects);
        return;
    case PART_CONNECTION_CLOSE:
        connection_close(context, connection, in, effects);
        return;
    case PART_CONNECTION_NOTICE:
        connection_notice(context, connection, in, effects);
        return;
    case PART_CONNECTION_BLOCK:
        connection_block(context, connection, in, effects);
        return;
    case PART_CONNECTION_WRITABLE:
        connection_writable(context, connection, in, effects);
        return;
    case PART_CONNECTION_BREAK:
        connection_break(context, connection, in, effects);
        return;
    case PART_CONNECTION_GIVE_UP:
        connection_give_up(context, connection, in, effects);
        return;
    case PART_CONNECTION_BEAT:
        connection_beat(context, connection, in, effects);
        return;
    case PART_CONNECTION_HEARTBEAT:
        connection_heartbeat(connection, in);
        return;
    case PART_CONNECTION_LOOK:
        connection_look(context, connection, in, effects);
        return;
    case PART_CONNECTION_END_DIES:
        connection_end_dies(context, connection, in, effects);
        return;
    default:
        check_failed(__FILE__, __LINE__, "an input for a connection");
    }
}
