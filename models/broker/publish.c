/* basic.publish: a message enters each queue that its exchange routes it to, once (AMQP 0-9-1, 3.1.3).
 *
 * The configuration contains the queues of each exchange and routing key (exchange.c). A message for one queue enters
 * it at once. A message for several queues enters them one after the other, in as many steps as necessary; publishes
 * that arrive meanwhile wait behind it, so every queue keeps the order of the publishes.
 *
 * A message without a queue is confirmed at once, after its return if it is mandatory: a confirm is an answer and does
 * not prove storage, as in RabbitMQ. If a publisher has too many unconfirmed messages, or the memory of the node is
 * full, the node closes the connection, and the publisher sends its unconfirmed messages again. A node that does not
 * lead the queue answers with the node that does. */
#include "models/broker/broker_core.h"

/* ---- routes ---- */

struct targets {
    const uint16_t *queues;
    uint32_t count;
};

/* `own` has room for the queue of a message to the default exchange. */
static struct targets publish_targets(const struct node *node, uint16_t route, uint16_t *own)
{
    if (route < node->queues) {
        *own = route;
        return (struct targets){.queues = own, .count = 1};
    }
    uint32_t index = route - node->queues;
    if (index >= node->routes)
        return (struct targets){0};
    const uint32_t *ends = arena_at(&node->arena, node->route_table);
    const uint16_t *queues = (const uint16_t *)(ends + node->routes);
    uint32_t first = index == 0 ? 0 : ends[index - 1];
    return (struct targets){.queues = queues + first, .count = ends[index] - first};
}

/* ---- queues that no node serves ---- */

/* Whether the replicated queue has lost its leader, or the only node of another queue is away. A node that has not met
 * it since its boot does not know. */
static bool queue_is_unavailable(const struct node *node, uint16_t queue)
{
    if (queue_is_passive(node, queue))
        return replica_at(node, queue)->had_primary && queue_hint(node, queue) == 0;
    uint16_t serves = (uint16_t)(queue_hint(node, queue) - 1);
    return (node->met >> serves & 1) != 0 && !peer_is_open(node, serves);
}

/* Whether this node answers publishes to a queue in this way now. */
static bool queue_answers(const struct node *node, uint16_t queue, enum unavailable answer)
{
    const struct queue *it = queue_at(node, queue);
    return it->unavailable == answer && !it->serves && queue_is_unavailable(node, queue);
}

/* ---- one queue ---- */

/* In a quorum queue, the place of a message is the number of its operation. So a comparison tells whether a majority
 * has it. */
static uint64_t publish_place(struct node *node, uint16_t index)
{
    if (queue_is_passive(node, index) && replica_is_quorum(replica_at(node, index)))
        return primary_next(node, index);
    return queue_at(node, index)->next_place++;
}

void publish_enter(struct step *step, struct content_ref content, uint16_t index, uint8_t sender,
                   struct batch *ret_waits)
{
    struct node *node = step->node;
    struct queue *queue = queue_at(node, index);
    bool passive = queue_is_passive(node, index);
    struct entry_ref ref = queue_enter(node, index, content, publish_place(node, index));
    const struct entry *entry = entry_at(node, ref);
    if (queue->durable && (entry_message(node, entry)->flags & MESSAGE_PERSISTENT))
        log_append_message(step, ref, primary_next(node, index));
    else if (passive)
        log_omit_message(step, index);
    step_observe(step, OBSERVE_APPENDED, entry)->tag = operation_name(node, index, primary_next(node, index));
    queue_append(step, ref);
    ret_waits->record = entry->record;
    ret_waits->queue = QUEUE_NONE;
    if (!passive)
        return;
    primary_perform(step, entry, OPERATION_ENTER, sender);
    const struct replica *replica = replica_at(node, index);
    ret_waits->queue = index;
    ret_waits->index = replica->confirm_after == CONFIRM_AFTER_PRIMARY ? 0 : replica->view.data_index;
}

/* ---- several queues ---- */

static void routing_begin(struct node *node, struct channel_ref channel, uint64_t tag, const struct message *message)
{
    struct routing_ref ref = {node_take(node, UNITS_OF(struct routing))};
    *routing_at(node, ref) = (struct routing){.channel = channel, .content = content_new(node, message), .tag = tag};
    mark_if(&node->marks, MARK_ROUTING_WAITS, node->first_routing.at != 0);
    if (node->first_routing.at == 0)
        node->first_routing = ref;
    else
        routing_at(node, node->last_routing)->next = ref;
    node->last_routing = ref;
    channel_at(node, channel)->uses++;
    node->answers++;
}

/* The slot of the publisher; SLOT_NONE: its connection is gone. */
static uint16_t routing_slot(const struct node *node, const struct routing *routing)
{
    return routing->channel.at == 0 ? SLOT_NONE : channel_at(node, routing->channel)->slot;
}

static void routing_end(struct step *step)
{
    struct node *node = step->node;
    struct routing_ref ref = node->first_routing;
    struct routing routing = *routing_at(node, ref);
    node->first_routing = routing.next;
    if (routing.next.at == 0)
        node->last_routing.at = 0;
    arena_give(&node->arena, ref.at, UNITS_OF(struct routing));
    node->answers--;
    content_release(node, routing.content);
    struct batch waits = {.record = routing.record, .queue = QUEUE_NONE};
    if (routing_slot(node, &routing) != SLOT_NONE)
        confirm_owe(step, routing.channel, routing.tag, &waits);
    if (routing.channel.at != 0)
        channel_release(node, routing.channel);
}

void publish_backlog(struct step *step)
{
    struct node *node = step->node;
    while (node->first_routing.at != 0 && step_afford(step, 4)) {
        struct routing *routing = routing_at(node, node->first_routing);
        uint16_t own;
        struct targets targets = publish_targets(node, content_at(node, routing->content)->route, &own);
        struct batch waits = {0};
        bool left = routing->reached < targets.count, room = node->messages < node->messages_max;
        uint16_t queue = left ? targets.queues[routing->reached] : QUEUE_NONE;
        if (left && queue_answers(node, queue, UNAVAILABLE_DROP)) {
            routing->reached++;
            continue;
        }
        if (left && queue_at(node, queue)->serves && room) {
            publish_enter(step, content_share(node, routing->content), queue, 0, &waits);
            routing->record = waits.record > routing->record ? waits.record : routing->record;
            routing->reached++;
            continue;
        }
        if (left) { /* no memory, or no leader any more: the publisher gets no confirm and sends the message again */
            node->full |= !room;
            uint16_t slot = routing_slot(node, routing);
            if (slot != SLOT_NONE)
                connection_close(step, slot);
        }
        routing_end(step);
    }
}

/* ---- the frame ---- */

static void publish_unroutable(struct step *step, uint16_t slot, struct channel_ref channel, const struct frame *frame)
{
    if (frame->message.flags & MESSAGE_MANDATORY) {
        struct frame returned = {.kind = FRAME_RETURN, .message = frame->message};
        returned.channel = frame->channel;
        connection_send(step, slot, &returned);
    }
    confirm_owe(step, channel, frame->tag, &(struct batch){.queue = QUEUE_NONE});
}

/* A queue that this node does not serve, although it does not drop its messages; QUEUE_NONE: there is none. */
static uint16_t targets_elsewhere(const struct node *node, const struct targets *targets)
{
    for (uint32_t i = 0; i < targets->count; i++)
        if (!queue_at(node, targets->queues[i])->serves && !queue_answers(node, targets->queues[i], UNAVAILABLE_DROP))
            return targets->queues[i];
    return QUEUE_NONE;
}

/* Whether each replicated queue that this node leads has enough replicas in sync. */
static bool targets_accept(const struct node *node, const struct targets *targets)
{
    for (uint32_t i = 0; i < targets->count; i++) {
        uint16_t queue = targets->queues[i];
        if (queue_at(node, queue)->serves && queue_is_passive(node, queue) && !view_suffices(node, queue))
            return false;
    }
    return true;
}

static bool elsewhere_is_forwarded(const struct node *node, uint16_t queue)
{
    return forward_takes(node, queue) && !queue_answers(node, queue, UNAVAILABLE_REJECT) &&
           !queue_answers(node, queue, UNAVAILABLE_DROP);
}

void recv_publish(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    const struct connection *connection = connection_at(node, slot);
    bool room = node_has_room(node);
    node->full |= !room;
    struct channel_ref channel = {0};
    if (!room || connection->unconfirmed + connection->unsent >= node->unconfirmed_max ||
        !channel_find(node, slot, frame->channel, &channel)) {
        connection_close(step, slot);
        return;
    }
    uint16_t own;
    struct targets targets = publish_targets(node, frame->message.route, &own);
    uint16_t elsewhere = targets_elsewhere(node, &targets);
    if (targets.count == 1 && elsewhere_is_forwarded(node, targets.queues[0])) {
        forward_publish(step, channel, targets.queues[0], frame);
    } else if (elsewhere != QUEUE_NONE && !queue_answers(node, elsewhere, UNAVAILABLE_REJECT)) {
        connection_refuse(step, slot, elsewhere, frame->tag);
    } else if (elsewhere != QUEUE_NONE || !targets_accept(node, &targets)) {
        confirm_reject(step, channel, frame->tag);
    } else if (targets.count > 1 || (targets.count == 1 && node->first_routing.at != 0)) {
        routing_begin(node, channel, frame->tag, &frame->message);
    } else if (targets.count == 0) {
        publish_unroutable(step, slot, channel, frame);
    } else if (!queue_at(node, targets.queues[0])->serves) { /* dropped */
        confirm_owe(step, channel, frame->tag, &(struct batch){.queue = QUEUE_NONE});
    } else {
        struct batch waits = {0};
        publish_enter(step, content_new(node, &frame->message), targets.queues[0], 0, &waits);
        channel_at(node, channel)->published = (uint16_t)(1 + targets.queues[0]);
        confirm_owe(step, channel, frame->tag, &waits);
    }
}
