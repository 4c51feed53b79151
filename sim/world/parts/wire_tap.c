/* Reports the traffic of a simulated node to the test oracle, like a wire tap: for example, that a consumer's
 * acknowledgement has arrived. The reports come from outside the node, so a faulty node cannot leave them out. */
#include "sim/world/parts/wire_tap.h"

#include "models/contract/group_frames.h"
#include "models/contract/observed_host.h"
#include "models/contract/sessions.h"
#include "models/oracle/observed_wire.h"
#include "sim/world/blocks.h"

static struct observation *wire_report(const struct world_shape *shape, uint32_t node, uint16_t slot, uint16_t queue,
                                       enum wire_event event, struct part_effects *effects)
{
    struct observation *seen = &effect_input(effects, shape_part_monitor(shape), PART_MONITOR_OBSERVE)->u.observation;
    *seen = wire_observation(event, node);
    seen->connection = slot;
    seen->queue = queue;
    return seen;
}

static bool slot_is_of_client(const struct world_shape *shape, uint16_t slot)
{
    return slot < 2 * shape->client_count;
}

static uint32_t slot_peer(const struct world_shape *shape, uint16_t slot)
{
    return slot / 2U - shape->client_count;
}

void wire_frame(const struct world_shape *shape, uint32_t node, uint16_t slot, const struct frame *frame,
                struct part_effects *effects)
{
    if (!shape->oracle.audits)
        return;
    if (frame->kind == FRAME_ACK && slot_is_of_client(shape, slot)) {
        struct observation *seen = wire_report(shape, node, slot, 0, WIRE_ANSWER, effects);
        wire_delivery_encode(seen, (struct wire_delivery){.delivery_tag = frame->tag,
                                                          .skips_earlier = shape->client[slot / 2].skips_acks});
    } else if (frame->kind == FRAME_JOIN_GROUP && group_request_decode(frame).generation == 0 &&
               slot_is_of_client(shape, slot)) {
        wire_report(shape, node, slot, 0, WIRE_NEW_MEMBER, effects);
    } else if (frame->kind == FRAME_FILL) {
        wire_report(shape, node, slot, frame->queue, WIRE_FILL, effects);
    } else if (frame->kind == FRAME_COPY || frame->kind == FRAME_KEEP) {
        wire_copy_place_encode(wire_report(shape, node, slot, frame->queue, WIRE_COPY, effects), frame->hint);
    } else if ((frame->kind == FRAME_SHIPPED || frame->kind == FRAME_JOIN) && (shape->oracle.timing & TIMING_SETS) &&
               shape->queue[frame->queue].lag_ns != 0) {
        enum wire_event event = frame->kind == FRAME_JOIN ? WIRE_JOINED : WIRE_ACKNOWLEDGED;
        struct observation *seen = wire_report(shape, node, slot, frame->queue, event, effects);
        uint64_t term = frame->kind == FRAME_JOIN ? frame->term : frame->hint;
        wire_progress_encode(seen, operation_id(term, frame->tag), slot_peer(shape, slot));
    }
}

void wire_input(const struct part_context *context, const struct part_input *in, struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    if (!shape->oracle.audits)
        return;
    if (in->kind == PART_ACTOR_FRAME)
        wire_frame(shape, in->part, in->connection, &in->u.frame, effects);
    else if (in->kind == PART_ACTOR_OPENED)
        wire_report(shape, in->part, in->connection, 0, WIRE_OPENED, effects);
    else if (in->kind == PART_ACTOR_LOST)
        wire_report(shape, in->part, in->connection, 0, WIRE_LOST, effects);
    else if (in->kind == PART_ACTOR_ALARM)
        wire_forced_alarms_encode(wire_report(shape, in->part, 0, 0, WIRE_ALARM, effects), in->value);
    else if (in->kind == PART_ACTOR_SESSIONS)
        wire_nodes_encode(wire_report(shape, in->part, 0, 0, WIRE_FENCED, effects), context->verdicts->fenced);
    else if (in->kind == PART_ACTOR_BLOCKED && slot_is_of_client(shape, in->connection))
        wire_report(shape, in->part, in->connection, 0, WIRE_BLOCKED, effects);
}

static bool is_vote(const struct frame *frame)
{
    return frame->kind == FRAME_RAFT_VOTED || (frame->kind == FRAME_VOTE && !(frame->flags & FRAME_NEGATIVE));
}

static void frame_sent(const struct world_shape *shape, uint32_t node, const struct broker_output *output,
                       struct part_effects *effects)
{
    const struct frame *frame = &output->u.frame;
    if (frame->kind == FRAME_DELIVER && (frame->flags & FRAME_LAST) && shape->queue[frame->queue].repeats_missed)
        return; /* no decision of the queue */
    if (frame->kind == FRAME_DELIVER && slot_is_of_client(shape, output->connection)) {
        struct observation *seen = wire_report(shape, node, output->connection, frame->queue, WIRE_DELIVERY, effects);
        wire_delivery_encode(seen, (struct wire_delivery){.delivery_tag = frame->tag});
        seen->message = frame->message;
    } else if (frame->kind == FRAME_CANCEL && slot_is_of_client(shape, output->connection)) {
        wire_report(shape, node, output->connection, frame->queue, WIRE_CANCEL, effects);
    } else if (frame->kind == FRAME_JOIN && !(frame->flags & FRAME_FIRST) && frame->view.data_index != 0) {
        struct observation *seen = wire_report(shape, node, output->connection, frame->queue, WIRE_POSITION, effects);
        wire_progress_encode(seen, operation_id(frame->view.data_epoch, frame->view.data_index), 0);
    } else if (frame->kind == FRAME_SHIP && shape->queue[frame->queue].session_ns != 0) {
        struct observation *seen = wire_report(shape, node, output->connection, frame->queue, WIRE_SHIPPED, effects);
        wire_progress_encode(seen, operation_id(frame->term, frame->tag), slot_peer(shape, output->connection));
    } else if (frame->kind == FRAME_ASK_VOTE || frame->kind == FRAME_RAFT_VOTE || is_vote(frame)) {
        struct observation *seen = wire_report(shape, node, output->connection, frame->queue, WIRE_VOTE, effects);
        uint32_t candidate = is_vote(frame) ? slot_peer(shape, output->connection) : node;
        wire_vote_encode(seen, (struct wire_vote){.term = frame->term, .candidate = candidate});
    }
}

/* The end of the log that the node has read, after the truncations of this step. */
static uint64_t log_end(const struct disk_view *disk, const struct broker_output *outputs, uint32_t count)
{
    uint64_t end = disk->end;
    for (uint32_t i = 0; i < count; i++)
        if (outputs[i].kind == OUTPUT_TRUNCATE)
            end = outputs[i].position;
    return end;
}

void wire_output(const struct part_context *context, uint32_t node, const struct broker_output *outputs, uint32_t index,
                 uint32_t count, struct part_effects *effects)
{
    const struct world_shape *shape = context->shape;
    const struct broker_output *output = &outputs[index];
    if (output->kind == OUTPUT_SEND && shape->oracle.audits) {
        frame_sent(shape, node, output, effects);
    } else if (output->kind == OUTPUT_CLOSE && shape->oracle.audits) {
        wire_report(shape, node, output->connection, 0, WIRE_CLOSED, effects);
    } else if (context->disk != NULL && output->kind == OUTPUT_OBSERVE &&
               output->u.observation.kind == OBSERVE_RECOVERY_DONE) {
        struct observation *done = &effects->inputs[effects->input_count - 1].u.observation;
        struct observed_recovery recovery = recovery_decode(done);
        recovery.disk_differs = log_end(context->disk, outputs, count) != recovery.log_end;
        recovery_encode(done, recovery);
    }
}

/* The oracle permits three slacks in any case, so a shorter log needs no look at the queues. */
struct observation wire_log(const struct world_shape *shape, uint32_t node, const void *part, uint64_t log_bytes)
{
    uint64_t pending = 0;
    for (uint16_t queue = 0; queue < shape->oracle.queues && log_bytes / 3 >= shape->oracle.log_slack_bytes; queue++)
        pending += shape->model->queue_view(actor_core(part), queue).pending;
    return log_size_encode(node, log_bytes, pending);
}
