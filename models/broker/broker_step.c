/* One step: the input, then the work that earlier steps left, then the reports and requests at the end. */
#include "models/broker/broker_core.h"

/* ---- the input ---- */

static void recv_frame(struct step *step, uint16_t slot, const struct frame *frame)
{
    CHECK(connection_at(step->node, slot)->open);
    CHECK(frame->kind != FRAME_NONE && frame->kind < FRAME_KINDS);
    if (peer_is_slot(step->node, slot)) {
        recv_peer(step, slot, frame);
        return;
    }
    switch ((enum frame_kind)frame->kind) {
    case FRAME_PUBLISH:
        recv_publish(step, slot, frame);
        return;
    case FRAME_CONSUME:
        recv_consume(step, slot, frame);
        return;
    case FRAME_ACK:
        recv_ack(step, slot, frame);
        return;
    default:
        connection_close(step, slot); /* 503 COMMAND_INVALID: clients do not send it */
        return;
    }
}

static void recv_timer(struct step *step, uint16_t timer)
{
    switch ((enum broker_timer)timer) {
    case BROKER_TIMER_FSYNC:
        fsync_timer(step);
        return;
    case BROKER_TIMER_CONNECT:
    case BROKER_TIMER_ATTEMPT:
        peers_timer(peers_at(step->node), timer, &step->out);
        return;
    case BROKER_TIMER_ELECTION:
    case BROKER_TIMER_SUSPICION:
        replicas_election_timer(step->node, (enum broker_timer)timer);
        return;
    case BROKER_TIMER_SHIP:
        primary_timer(step);
        return;
    }
    check_failed(__FILE__, __LINE__, "a timer of a node");
}

static void recv_input(struct step *step, const struct broker_input *in)
{
    struct node *node = step->node;
    CHECK(in->kind != INPUT_NONE && in->kind <= INPUT_HAND_OVER);
    CHECK((in->kind == INPUT_BOOT) == (node->phase == PHASE_DOWN));
    switch ((enum input_kind)in->kind) {
    case INPUT_BOOT:
        recv_boot(step);
        return;
    case INPUT_FRAME:
        recv_frame(step, in->connection, &in->frame);
        return;
    case INPUT_OPENED:
        connection_opened(step, in->connection);
        return;
    case INPUT_LOST:
        connection_lost(step, in->connection);
        return;
    case INPUT_BLOCKED:
        connection_blocked(step, in->connection);
        return;
    case INPUT_WRITABLE:
        connection_writable(step, in->connection);
        return;
    case INPUT_TIMER:
        recv_timer(step, in->timer);
        return;
    case INPUT_SYNCED:
        fsync_done(step, in->value);
        return;
    case INPUT_CONTINUE:
        CHECK(node->continues);
        node->continues = 0;
        if (node->phase != PHASE_SERVING)
            recover_continue(step);
        return;
    case INPUT_HAND_OVER:
        CHECK(node->phase == PHASE_SERVING);
        recv_hand_over(step);
        return;
    case INPUT_SUSPECTED:
    case INPUT_TRUSTED:
    case INPUT_NONE:
        return;
    }
}

/* ---- the work ----
 *
 * Returned messages come first, because they must be in their queues before later messages are delivered. */

static void step_cluster(struct step *step)
{
    role_work(step);
    follow_sweep(step);
    replicas_review(step);
    peers_flush(step);
}

static void step_backlog(struct step *step)
{
    settle_backlog(step);
    publish_backlog(step);
    confirm_backlog(step);
    connection_flush(step);
    if (step->node->clustered)
        step_cluster(step);
    dispatch_backlog(step);
    connection_discard(step);
    log_compact(step);
    fsync_start(step);
    if (step->node->clustered)
        replicas_timers(step);
}

static bool cluster_is_left_over(struct node *node)
{
    return work_exists(node, WORK_REVIEW) || role_is_busy(node) || work_exists(node, WORK_SWEEP) || peers_wait(node);
}

static bool step_is_left_over(struct node *node)
{
    if (node->phase != PHASE_SERVING)
        return node->phase != PHASE_REFUSED;
    return node->first_settling.at != 0 || node->first_routing.at != 0 || confirm_is_due(node) ||
           connections_flush(node) || work_exists(node, WORK_DELIVER) || node->first_discarded.at != 0 ||
           (node->clustered && cluster_is_left_over(node));
}

/* ---- the end ---- */

static void step_end(struct step *step)
{
    struct node *node = step->node;
    for (uint32_t i = 0; i < step->touched_count; i++) {
        const struct queue *queue = queue_at(node, step->touched[i]);
        if (queue->leads)
            step_output(step, OUTPUT_OBSERVE)->u.observation = (struct observation){
                .kind = OBSERVE_QUEUE,
                .queue = step->touched[i],
                .tag = queue->unacked,
                .value = queue_ready(queue),
            };
    }
    if (node->continues || !(step_is_left_over(node) || step->compacts))
        return;
    node->continues = 1;
    step_output(step, OUTPUT_CONTINUE);
}

int broker_step(struct node *node, const struct broker_input *in, struct broker_output *ret_outputs)
{
    struct step step = {
        .node = node,
        .in = in,
        .out.list = ret_outputs,
        .work = node->step_work,
        .picks = in->kind == INPUT_BLOCKED ? 0 : PICKS_MAX, /* the step before it may have made all choices */
    };
    recv_input(&step, in);
    if (node->phase == PHASE_SERVING)
        step_backlog(&step);
    step_end(&step);
    if (in->tape != NULL)
        in->tape->marks |= node->marks;
    node->marks = 0;
    return (int)step.out.count;
}
