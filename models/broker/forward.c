/* Publishes to a quorum queue that another node leads (`routing: forward`). The node of the client passes them on to
 * the primary. So the client keeps its connection when the primary dies, and waits only for the election.
 *
 * The node keeps each publish until it is confirmed, or until its client is lost before the publish was sent. It must
 * find out which ones the next primary has. It follows the history of the queue, where each operation names the node
 * that forwarded its message. So the next operation of this node always belongs to the first publish that was not in
 * the history yet, and an operation that is undone returns its publish to those. The primary gets exactly the publishes
 * that the history lacks, so no message enters twice.
 *
 * This is possible once the history here contains everything that the primary had when it received the JOIN of this
 * node, because that JOIN arrived behind all earlier publishes. The primary answers the JOIN with this position
 * (FRAME_COMMITTED with FIRST). Later it reports how far its operations are confirmed.
 *
 * A restarted node must not take operations of its earlier life for new ones. They all precede the position at which it
 * sends its first publish (`since`), because it forwards nothing until its promise of the epoch is on disk: it can not
 * return to the primary of an older epoch.
 *
 * In two cases the node can not know which of the publishes that it has sent are in the queue: it missed so many
 * operations that it gets a copy instead, or it was the primary itself for a while. It then closes the connections of
 * their clients, which send them again. Clients of a node without a replica are redirected to the primary. */
#include "models/broker/broker_core.h"

static void forward_wakes(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (replica->has_primary)
        peer_sends(node, queue, replica->view.primary);
    work_add(node, WORK_CONFIRM, queue);
}

/* ---- flow control ----
 *
 * A client that publishes faster than the queue confirms is told to wait (AMQP channel.flow). RabbitMQ stops reading
 * from its connection instead, at the same limit (rabbit.app: quorum_commands_soft_limit). */

/* Stops or continues the publisher on a channel if necessary. */
static void flow_review(struct step *step, struct channel_ref ref)
{
    struct node *node = step->node;
    const struct channel *channel = channel_at(node, ref);
    struct connection *connection = connection_at(node, channel->slot);
    uint32_t limit = connection->stopped ? node->forwarded_many / 2 + 1 : node->forwarded_many;
    bool stops = connection->forwarded >= limit;
    if (stops == connection->stopped)
        return;
    if (node->answers >= node->messages_max) { /* the frame may have to wait for the send window */
        node->full = 1;
        connection_close(step, channel->slot);
        return;
    }
    mark_if(&node->marks, MARK_PUBLISHER_STOPPED, stops);
    connection->stopped = stops;
    connection_send(step, channel->slot,
                    &(struct frame){.kind = FRAME_FLOW, .count = !stops, .channel = channel->number});
}

/* ---- publishes of clients ---- */

bool forward_covers(const struct node *node, uint16_t queue)
{
    if (!node->forwards || !queue_is_passive(node, queue))
        return false;
    const struct replica *replica = replica_at(node, queue);
    return replica_is_quorum(replica) && replica->role != ROLE_NONE && replica->lost != LOST_EPOCHS;
}

bool forward_takes(const struct node *node, uint16_t queue)
{
    if (!forward_covers(node, queue))
        return false;
    return !queue_at(node, queue)->serves || forward_at(node, queue)->first.at != 0;
}

void forward_publish(struct step *step, struct channel_ref channel, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    struct forward *forward = forward_at(node, queue);
    struct forwarded_ref ref = {node_take(node, UNITS_OF(struct forwarded))};
    *forwarded_at(node, ref) =
        (struct forwarded){.channel = channel, .content = content_new(node, &frame->message), .tag = frame->tag};
    if (forward->first.at == 0)
        forward->first = ref;
    else
        forwarded_at(node, forward->last)->next = ref;
    forward->last = ref;
    node->answers++;
    channel_at(node, channel)->uses++;
    connection_at(node, channel_at(node, channel)->slot)->forwarded++;
    if (frame->tag != 0) {
        channel_at(node, channel)->forwarded++;
        connection_at(node, channel_at(node, channel)->slot)->unconfirmed++;
    }
    forward_wakes(node, queue);
    flow_review(step, channel);
}

/* The slot of the publisher; SLOT_NONE: its connection is gone. */
static uint16_t forwarded_slot(const struct node *node, const struct forwarded *publish)
{
    return publish->channel.at == 0 ? SLOT_NONE : channel_at(node, publish->channel)->slot;
}

/* The publish behind `before`, or the first one if that is 0. .at = 0: there is none. */
static struct forwarded_ref forwarded_next(const struct node *node, uint16_t queue, struct forwarded_ref before)
{
    return before.at == 0 ? forward_at(node, queue)->first : forwarded_at(node, before)->next;
}

/* Removes the publish behind `before`. Its references to the channel and the content remain. */
static struct forwarded forward_take(struct node *node, uint16_t queue, struct forwarded_ref before)
{
    struct forward *forward = forward_at(node, queue);
    struct forwarded_ref ref = forwarded_next(node, queue, before);
    struct forwarded publish = *forwarded_at(node, ref);
    if (before.at == 0)
        forward->first = publish.next;
    else
        forwarded_at(node, before)->next = publish.next;
    if (forward->last.at == ref.at)
        forward->last = before;
    if (forward->entered.at == ref.at)
        forward->entered = before;
    if (forward->sent.at == ref.at)
        forward->sent = before;
    arena_give(&node->arena, ref.at, UNITS_OF(struct forwarded));
    node->answers--;
    uint16_t slot = forwarded_slot(node, &publish);
    if (slot != SLOT_NONE)
        connection_at(node, slot)->forwarded--;
    if (publish.tag != 0 && slot != SLOT_NONE) {
        channel_at(node, publish.channel)->forwarded--;
        connection_at(node, slot)->unconfirmed--;
    }
    return publish;
}

static void forwarded_release(struct node *node, const struct forwarded *publish)
{
    content_release(node, publish->content);
    if (publish->channel.at != 0)
        channel_release(node, publish->channel);
}

/* Those that were sent may be in the queue, and publishes without a confirm would be lost. */
static void forward_forget_unsent(struct node *node, uint16_t queue, struct channel_ref channel)
{
    struct forwarded_ref before = forward_at(node, queue)->sent, at;
    while ((at = forwarded_next(node, queue, before)).at != 0) {
        const struct forwarded *publish = forwarded_at(node, at);
        if (publish->channel.at != channel.at || publish->sent || publish->tag == 0) {
            before = at;
            continue;
        }
        struct forwarded forgotten = forward_take(node, queue, before);
        mark_hit(&node->marks, MARK_FORWARD_FORGOTTEN);
        forwarded_release(node, &forgotten);
    }
}

void forward_forget(struct node *node, struct channel_ref channel)
{
    for (uint16_t queue = 0; queue < node->queues && channel_at(node, channel)->forwarded > 0; queue++)
        forward_forget_unsent(node, queue, channel);
}

/* ---- the history of this node ---- */

void forward_reach(struct node *node, uint16_t queue)
{
    if (!node->forwards)
        return;
    const struct replica *replica = replica_at(node, queue);
    struct forward *forward = forward_at(node, queue);
    if (forward->state != FORWARD_REACHES || forward->skipped || replica->unplaced || replica->sweeping != SWEEP_NONE ||
        replica->view.data_index < forward->target)
        return;
    forward->state = FORWARD_OPEN;
    forward->sent = forward->entered;
    if (forward->since.epoch == 0)
        forward->since = (struct position){.epoch = replica->promised, .index = forward->target};
    forward_wakes(node, queue);
}

void forward_joined(struct node *node, uint16_t queue)
{
    if (node->forwards)
        forward_at(node, queue)->state = FORWARD_WAITS;
}

void forward_committed(struct node *node, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    const struct replica *replica = replica_at(node, queue);
    struct forward *forward = forward_at(node, queue);
    if (!replica->joined || replica->view.primary != peer || frame->term != replica->promised)
        return;
    if (forward->committed < frame->tag)
        forward->committed = frame->tag;
    if ((frame->flags & FRAME_FIRST) != 0 && forward->state == FORWARD_WAITS) {
        forward->state = FORWARD_REACHES;
        forward->target = frame->hint;
        relay_reports(node, queue);
    }
    work_add(node, WORK_CONFIRM, queue);
    forward_reach(node, queue);
}

/* Whether the operation belongs to a publish since the boot of this node. */
static bool operation_is_own(const struct node *node, const struct forward *forward, const struct operation *operation,
                             uint64_t index)
{
    const struct position *since = &forward->since;
    return operation->sender == node->node + 1 && since->epoch != 0 &&
           (operation->epoch > since->epoch || (operation->epoch == since->epoch && index > since->index));
}

void forward_followed(struct node *node, uint16_t queue, const struct operation *operation)
{
    if (!node->forwards)
        return;
    struct forward *forward = forward_at(node, queue);
    uint64_t index = replica_at(node, queue)->view.data_index;
    if (operation_is_own(node, forward, operation, index)) {
        struct forwarded_ref ref = forwarded_next(node, queue, forward->entered);
        CHECK(forwarded_at(node, ref)->sent && forwarded_at(node, ref)->index == 0);
        forwarded_at(node, ref)->index = index;
        if (forward->sent.at == forward->entered.at)
            forward->sent = ref;
        forward->entered = ref;
        work_add(node, WORK_CONFIRM, queue);
    }
    forward_reach(node, queue);
}

void forward_undone(struct node *node, uint16_t queue)
{
    if (!node->forwards)
        return;
    struct forward *forward = forward_at(node, queue);
    struct forwarded_ref last = {0};
    for (struct forwarded_ref at = forward->first; at.at != 0; at = forwarded_at(node, at)->next) {
        struct forwarded *publish = forwarded_at(node, at);
        if (publish->index > replica_at(node, queue)->view.data_index)
            publish->index = 0;
        if (publish->index != 0)
            last = at;
    }
    mark_if(&node->marks, MARK_FORWARD_UNDONE, forward->entered.at != last.at);
    forward->entered = last;
}

void forward_skipped(struct node *node, uint16_t queue)
{
    if (!node->forwards)
        return;
    struct forward *forward = forward_at(node, queue);
    forward->skipped = forward->first.at != 0 && forwarded_at(node, forward->first)->sent;
    forward->since = (struct position){0};
    work_add(node, WORK_CONFIRM, queue);
}

/* ---- answers ---- */

static bool publish_is_skipped(const struct node *node, const struct forward *forward)
{
    return forward->skipped && forwarded_at(node, forward->first)->sent;
}

static bool publish_is_committed(const struct node *node, const struct forward *forward)
{
    uint64_t index = forwarded_at(node, forward->first)->index;
    return index != 0 && index <= forward->committed;
}

bool forward_is_due(const struct node *node, uint16_t queue)
{
    if (!node->forwards)
        return false;
    const struct forward *forward = forward_at(node, queue);
    return forward->first.at != 0 &&
           (queue_at(node, queue)->serves || publish_is_skipped(node, forward) || publish_is_committed(node, forward));
}

/* The client sends its unconfirmed messages again. */
static void forward_abandon(struct step *step, const struct forwarded *publish)
{
    uint16_t slot = forwarded_slot(step->node, publish);
    if (slot != SLOT_NONE)
        connection_close(step, slot);
}

static void forward_confirm(struct step *step, const struct forwarded *publish, const struct batch *waits)
{
    if (forwarded_slot(step->node, publish) != SLOT_NONE)
        confirm_owe(step, publish->channel, publish->tag, waits);
}

/* This node is the primary now. */
static void forward_enter(struct step *step, uint16_t queue, const struct forwarded *publish)
{
    struct node *node = step->node;
    struct batch waits = {.queue = queue, .index = publish->index};
    mark_if(&node->marks, MARK_FORWARDER_ELECTED, publish->index != 0);
    if (publish->index == 0)
        publish_enter(step, content_share(node, publish->content), queue, 0, &waits);
    if (forwarded_slot(node, publish) != SLOT_NONE)
        channel_at(node, publish->channel)->published = (uint16_t)(1 + queue);
    forward_confirm(step, publish, &waits);
}

static void forward_finish_first(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    const struct forward *forward = forward_at(node, queue);
    bool skipped = publish_is_skipped(node, forward), committed = publish_is_committed(node, forward);
    bool full = node->messages >= node->messages_max;
    struct forwarded publish = forward_take(node, queue, (struct forwarded_ref){0});
    if (committed) {
        forward_confirm(step, &publish, &(struct batch){.queue = QUEUE_NONE});
    } else if (skipped) {
        mark_hit(&node->marks, MARK_FORWARD_ABANDONED);
        forward_abandon(step, &publish);
    } else if (full) {
        node->full = 1;
        forward_abandon(step, &publish);
    } else {
        forward_enter(step, queue, &publish);
    }
    if (forwarded_slot(node, &publish) != SLOT_NONE)
        flow_review(step, publish.channel);
    forwarded_release(node, &publish);
}

bool forward_work(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    for (; forward_is_due(node, queue); forward_finish_first(step, queue))
        if (!step_afford(step, 5))
            return false;
    if (node->forwards && forward_at(node, queue)->skipped) {
        forward_at(node, queue)->skipped = 0;
        forward_reach(node, queue);
    }
    return true;
}

/* ---- the primary ---- */

bool forward_received(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    struct remote *remote = remote_at(node, queue, peer);
    struct batch waits;
    if (replica->role != ROLE_PRIMARY || frame->term != replica->promised || remote->state != REMOTE_FOLLOWS)
        return true; /* the sender will send it again after its next JOIN */
    if (!queue_at(node, queue)->serves) {
        mark_hit(&node->marks, MARK_FORWARD_REFUSED);
        primary_restart(node, queue, peer);
        peer_sends(node, queue, peer);
        return true;
    }
    if (node->messages >= node->messages_max) {
        node->full = 1;
        return false;
    }
    remote->tells |= REMOTE_FORWARDS;
    publish_enter(step, content_new(node, &frame->message), queue, (uint8_t)(1 + peer), &waits);
    return true;
}

void forward_replicated(struct node *node, uint16_t queue)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        if (!(remote->tells & REMOTE_FORWARDS))
            continue;
        remote->tells |= REMOTE_NEWS;
        peer_sends(node, queue, peer);
    }
}

/* ---- frames ---- */

bool forward_sends(const struct node *node, uint16_t queue, uint16_t peer)
{
    if (!node->forwards)
        return false;
    const struct replica *replica = replica_at(node, queue);
    const struct remote *remote = remote_at(node, queue, peer);
    const struct forward *forward = forward_at(node, queue);
    if (replica->role == ROLE_PRIMARY)
        return queue_at(node, queue)->serves && remote->state == REMOTE_FOLLOWS &&
               (remote->tells & (REMOTE_ASKS | REMOTE_NEWS)) != 0;
    return replica->joined && replica->view.primary == peer && replica->view_unsafe == 0 &&
           forward->state == FORWARD_OPEN && forwarded_next(node, queue, forward->sent).at != 0;
}

static struct frame committed_frame(const struct replica *replica, uint16_t queue, struct remote *remote)
{
    struct frame frame = {.kind = FRAME_COMMITTED, .queue = queue, .tag = replica->replicated};
    if (remote->tells & REMOTE_ASKS) {
        frame.flags = FRAME_FIRST;
        frame.hint = remote->target;
    }
    remote->tells &= (uint8_t) ~(REMOTE_ASKS | REMOTE_NEWS);
    if (replica->replicated >= replica->view.data_index)
        remote->tells &= (uint8_t)~REMOTE_FORWARDS;
    return frame;
}

static struct frame forward_frame(struct node *node, uint16_t queue)
{
    struct forward *forward = forward_at(node, queue);
    forward->sent = forwarded_next(node, queue, forward->sent);
    struct forwarded *publish = forwarded_at(node, forward->sent);
    mark_if(&node->marks, MARK_FORWARD_REPEATED, publish->sent);
    publish->sent = 1;
    return (struct frame){.kind = FRAME_FORWARD, .queue = queue, .message = content_message(node, publish->content)};
}

void forward_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    struct frame frame = replica->role == ROLE_PRIMARY ? committed_frame(replica, queue, remote_at(node, queue, peer))
                                                       : forward_frame(node, queue);
    frame.term = replica->promised;
    step_send(step, slot, &frame);
}
