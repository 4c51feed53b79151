/* Consumers of a quorum queue that another node leads (`routing: forward`). The node of the client passes the
 * deliveries of the primary on to the client, and the answers of the client to the primary.
 *
 * The connection between the nodes has a channel for each such client, with the number of the client's slot, so the
 * primary treats it like any other consumer. Between the nodes, the place of a message identifies a delivery. The node
 * of the client numbers the deliveries, and keeps them in the channel of the client. When the client is gone, the node
 * sends a CANCEL, which the primary answers with NOT_LEADER. A new client in the same slot waits for this answer, so no
 * frame reaches the wrong client. The CANCEL waits for a multiple acknowledgement that is still in progress, whose
 * remaining ACKs have FIRST and LAST.
 *
 * The client keeps its connection and its messages when the primary changes. A place means the same on every replica,
 * so each node can tell the next primary which messages its clients have:
 *
 *   ACK with FIRST      a client has settled this message. The history does not contain this yet
 *   CONSUME with FIRST  a client consumes the queue. Its messages follow
 *   HELD                ... it has this one
 *   HELD with LAST      ... those were all
 *   REPORTED            the same for all clients of the node
 *
 * A node reports as soon as the primary has answered its JOIN. The new primary delivers nothing until all connected
 * replicas have reported (queue.awaited). Its own clients also keep the messages of the earlier primary.
 *
 * A node that has lost only its connection reports as well. The primary has returned the messages of its clients, and
 * may have delivered them to others. The clients keep those, too, but their answers have no effect.
 *
 * Only consumers with manual acknowledgements that are alone on their connection are relayed. Others are redirected to
 * the primary. */
#include "models/broker/broker_core.h"

/* ---- both sides ---- */

/* A frame about the client in a slot of the node that is not the primary. */
static void relay_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t client, struct frame frame)
{
    const struct node *node = step->node;
    frame.queue = queue;
    frame.channel = frame.consumer = client;
    frame.epoch = (uint32_t)replica_at(node, queue)->promised;
    connection_send(step, (uint16_t)(peer_at(node, peer)->open - 1), &frame);
}

static struct entry_ref relay_find(const struct node *node, uint16_t queue, uint64_t place)
{
    return (struct entry_ref){omap_get(&node->arena, &replica_at(node, queue)->index, place)};
}

/* ---- the node of the client: subscriptions ---- */

static struct consumer_ref slot_consumer(const struct node *node, uint16_t slot)
{
    struct channel_ref at = connection_at(node, slot)->channels;
    while (at.at != 0 && channel_at(node, at)->consumers.at == 0)
        at = channel_at(node, at)->next;
    return at.at == 0 ? (struct consumer_ref){0} : channel_at(node, at)->consumers;
}

bool relay_takes(const struct node *node, uint16_t slot, const struct frame *frame)
{
    return forward_covers(node, frame->queue) && !queue_at(node, frame->queue)->serves &&
           (frame->flags & FRAME_AUTO_ACK) == 0 && slot_consumer(node, slot).at == 0;
}

static void relay_to_primary(struct step *step, uint16_t queue, uint16_t client, struct frame frame)
{
    relay_send(step, queue, replica_at(step->node, queue)->view.primary, client, frame);
}

bool relay_is_due(const struct node *node, uint16_t slot)
{
    uint8_t relay = connection_at(node, slot)->relay;
    if ((relay & (RELAY_WANTED | RELAY_ENDS)) != RELAY_WANTED)
        return (relay & RELAY_REPORTS) != 0;
    uint16_t queue = consumer_at(node, slot_consumer(node, slot))->queue;
    return queue_at(node, queue)->serves || forward_at(node, queue)->accepts;
}

static void relay_subscribe(struct step *step, uint16_t slot, const struct consumer *consumer, uint64_t hint)
{
    struct connection *connection = connection_at(step->node, slot);
    bool reports = consumer->unacked > 0;
    connection->relay = reports ? RELAY_OPEN | RELAY_REPORTS : RELAY_OPEN;
    connection->relayed = (uint16_t)(1 + consumer->queue);
    forward_at(step->node, consumer->queue)->relays++;
    relay_to_primary(
        step, consumer->queue, slot,
        (struct frame){
            .kind = FRAME_CONSUME, .flags = reports ? FRAME_FIRST : 0, .count = consumer->prefetch, .hint = hint});
}

/* Reports the next message of the client. */
static void relay_report(struct step *step, uint16_t slot, const struct consumer *consumer)
{
    const struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    struct frame held = {.kind = FRAME_HELD, .flags = FRAME_LAST};
    uint64_t tag;
    struct entry_ref ref;
    if (omap_ceiling(&node->arena, &channel_at(node, consumer->channel)->unacked, connection->reported, &tag,
                     &ref.at)) {
        connection->reported = tag + 1;
        held.flags = 0;
        held.tag = entry_at(node, ref)->place;
    } else {
        connection->reported = 0;
        connection->relay = RELAY_OPEN;
    }
    relay_to_primary(step, consumer->queue, slot, held);
}

void relay_work(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    if (!relay_is_due(node, slot))
        return;
    struct consumer_ref ref = slot_consumer(node, slot);
    struct consumer *consumer = consumer_at(node, ref);
    const struct queue *queue = queue_at(node, consumer->queue);
    uint64_t hint = queue->dispatch == DISPATCH_WEIGHTED ? consumer->weight : consumer->rank;
    if (connection_at(node, slot)->relay & RELAY_REPORTS) {
        relay_report(step, slot, consumer);
    } else if (queue->serves) {
        connection_at(node, slot)->relay = 0;
        consumer->rank = 0;
        dispatch_join(node, ref, hint);
    } else {
        relay_subscribe(step, slot, consumer, hint);
    }
}

void relay_begin(struct step *step, uint16_t slot, uint64_t hint)
{
    struct node *node = step->node;
    struct consumer *consumer = consumer_at(node, slot_consumer(node, slot));
    consumer->rank = hint;
    consumer->weight = (uint16_t)(hint < CONSUMER_WEIGHT_MAX ? hint : CONSUMER_WEIGHT_MAX);
    connection_at(node, slot)->relay |= RELAY_WANTED;
    relay_work(step, slot);
}

void relay_cancel(struct step *step, uint16_t slot)
{
    uint16_t queue = (uint16_t)(connection_at(step->node, slot)->relayed - 1);
    relay_to_primary(step, queue, slot, (struct frame){.kind = FRAME_CANCEL});
}

void relay_end(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    if (connection->relay & RELAY_OPEN) {
        const struct consumer *consumer = consumer_at(step->node, slot_consumer(step->node, slot));
        struct channel *channel = channel_at(step->node, consumer->channel);
        if (channel->first_job.at != 0)
            channel->cancels = (uint16_t)(1 + slot);
        else
            relay_cancel(step, slot);
        connection->relay = RELAY_ENDS;
    }
    connection->relay &= RELAY_ENDS;
    connection->reported = 0;
}

void relays_lost(struct node *node, uint16_t queue)
{
    if (!node->forwards)
        return;
    struct forward *forward = forward_at(node, queue);
    work_done(node, WORK_REPORT, queue);
    forward->accepts = 0;
    forward->reported = 0;
    for (struct channel_ref at = node->first_settling; at.at != 0; at = channel_at(node, at)->next_settling) {
        struct channel *channel = channel_at(node, at);
        if (channel->cancels != 0 && consumer_at(node, channel->consumers)->queue == queue)
            channel->cancels = 0;
    }
    for (uint16_t slot = 0; slot < node->peer_slots && forward->relays > 0; slot++) {
        struct connection *connection = connection_at(node, slot);
        if (connection->relayed != queue + 1u)
            continue;
        bool wanted = (connection->relay & (RELAY_WANTED | RELAY_OPEN)) != 0;
        connection->relay = wanted ? RELAY_WANTED : 0;
        connection->relayed = 0;
        connection->reported = 0;
        forward->relays--;
    }
}

static void relay_ended(struct step *step, uint16_t slot)
{
    struct connection *connection = connection_at(step->node, slot);
    forward_at(step->node, connection->relayed - 1u)->relays--;
    connection->relayed = 0;
    mark_if(&step->node->marks, MARK_RELAY_SLOT_REUSED, (connection->relay & RELAY_WANTED) != 0);
    connection->relay &= RELAY_WANTED;
    relay_work(step, slot);
}

/* ---- the node of the client: messages ---- */

/* The message at this place, which a client receives. .at = 0: there is no memory. */
static struct entry_ref relay_entry(struct node *node, uint16_t queue, uint64_t place)
{
    struct entry_ref ref = relay_find(node, queue, place);
    struct entry *entry = ref.at == 0 ? NULL : entry_at(node, ref);
    if (entry != NULL && entry->state == ENTRY_ANSWERED)
        omap_remove(&node->arena, &forward_at(node, queue)->answered, place);
    if (entry != NULL && entry->state != ENTRY_UNACKED) {
        entry->state = ENTRY_UNACKED;
        queue_at(node, queue)->unacked++;
        return ref;
    }
    if (node->messages >= node->messages_max)
        return (struct entry_ref){0};
    ref.at = node_take(node, UNITS_OF(struct entry));
    *entry_at(node, ref) = (struct entry){.place = place & COUNTER_MASK, .queue = queue, .state = ENTRY_GONE};
    mark_hit(&node->marks, MARK_DELIVERY_BEFORE_MESSAGE);
    node->messages++;
    return ref;
}

static void relay_delivered(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct consumer_ref ref = slot_consumer(node, slot);
    struct consumer *consumer = consumer_at(node, ref);
    struct channel *channel = channel_at(node, consumer->channel);
    struct entry_ref entry = {0};
    if (node->answers < node->messages_max)
        entry = relay_entry(node, frame->queue, frame->tag);
    if (entry.at == 0) {
        node->full = 1;
        connection_close(step, slot);
        return;
    }
    struct frame delivery = *frame;
    delivery.tag = channel->next_tag++;
    delivery.channel = channel->number;
    delivery.consumer = consumer->number;
    delivery.epoch = 0;
    consumer->unacked++;
    entry_at(node, entry)->consumer = ref;
    bool put = omap_put(&node->arena, &channel->unacked, delivery.tag, entry.at);
    CHECK(put);
    connection_send(step, slot, &delivery);
}

/* Tells the primary about the answer of a client, if it can be reached. */
static void relay_answer(struct step *step, const struct channel *channel, uint64_t tag, const struct entry *entry,
                         uint8_t flags)
{
    const struct node *node = step->node;
    const struct connection *client = channel->slot == SLOT_NONE ? NULL : connection_at(node, channel->slot);
    bool open = client != NULL && (client->relay & RELAY_OPEN) != 0;
    bool known = open && ((client->relay & RELAY_REPORTS) == 0 || tag < client->reported);
    bool requeues = (flags & FRAME_REQUEUE) != 0;
    mark_if(&step->node->marks, MARK_ANSWER_DURING_REPORT, open && (client->relay & RELAY_REPORTS) != 0);
    if (channel->cancels != 0 && channel->first_job.at != 0)
        relay_to_primary(
            step, entry->queue, (uint16_t)(channel->cancels - 1),
            (struct frame){.kind = FRAME_ACK, .flags = flags | FRAME_FIRST | FRAME_LAST, .tag = entry->place});
    else if (known || (!requeues && forward_at(node, entry->queue)->accepts))
        relay_to_primary(step, entry->queue, open ? channel->slot : 0,
                         (struct frame){.kind = FRAME_ACK,
                                        .flags = (uint8_t)(flags | (known ? 0 : FRAME_FIRST)),
                                        .tag = entry->place});
}

void relay_settled(struct step *step, const struct channel *channel, uint64_t tag, struct entry_ref ref, uint8_t flags)
{
    struct node *node = step->node;
    struct entry *entry = entry_at(node, ref);
    bool covers = forward_covers(node, entry->queue);
    if (covers)
        relay_answer(step, channel, tag, entry, flags);
    if (entry->state == ENTRY_GONE) {
        entry_free(node, ref);
    } else if ((flags & FRAME_REQUEUE) != 0 || !covers) {
        queue_return(step, ref, 0);
    } else {
        entry->state = ENTRY_ANSWERED;
        entry->dropped = (flags & FRAME_NEGATIVE) != 0;
        entry->consumer.at = 0;
        queue_at(node, entry->queue)->unacked--;
        bool put = omap_put(&node->arena, &forward_at(node, entry->queue)->answered, entry->place, ref.at);
        CHECK(put);
    }
}

/* ---- the node of the client: reports to a new primary ---- */

void relay_reports(struct node *node, uint16_t queue)
{
    if (!node->forwards || !replica_is_quorum(replica_at(node, queue)))
        return;
    forward_at(node, queue)->accepts = !queue_at(node, queue)->leads;
    forward_at(node, queue)->reported = 0;
    work_add(node, WORK_REPORT, queue);
    clients_review(node);
}

/* This node is the primary now. */
static void answer_perform(struct step *step, uint16_t queue, struct entry_ref ref)
{
    struct node *node = step->node;
    struct entry *entry = entry_at(node, ref);
    omap_remove(&node->arena, &forward_at(node, queue)->answered, entry->place);
    entry->state = ENTRY_UNACKED;
    queue_at(node, queue)->unacked++;
    queue_end(step, ref, entry->dropped ? OBSERVE_DROPPED : OBSERVE_SETTLED);
}

/* False: this step can do no more. */
static bool answers_report(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct forward *forward = forward_at(node, queue);
    uint64_t place;
    struct entry_ref ref;
    while (omap_ceiling(&node->arena, &forward->answered, forward->reported, &place, &ref.at)) {
        if (!step_afford(step, 3))
            return false;
        mark_hit(&node->marks, MARK_ANSWER_REPORTED);
        forward->reported = place + 1;
        uint8_t flags = FRAME_FIRST | (entry_at(node, ref)->dropped ? FRAME_NEGATIVE : 0);
        if (queue_at(node, queue)->leads)
            answer_perform(step, queue, ref);
        else
            relay_to_primary(step, queue, 0, (struct frame){.kind = FRAME_ACK, .flags = flags, .tag = place});
    }
    return true;
}

bool relay_report_answers(struct step *step)
{
    for (uint32_t queue = 0; (queue = work_next(step->node, WORK_REPORT, queue)) != BITSET_NONE; queue++)
        if (!answers_report(step, (uint16_t)queue))
            return false;
    return true;
}

void relay_report_ends(struct step *step)
{
    struct node *node = step->node;
    for (uint32_t queue; (queue = work_next(node, WORK_REPORT, 0)) != BITSET_NONE;) {
        if (!step_afford(step, 1))
            return;
        work_done(node, WORK_REPORT, queue);
        if (queue_at(node, queue)->leads)
            relay_heard(node, (uint16_t)queue, node->node);
        else
            relay_to_primary(step, (uint16_t)queue, 0, (struct frame){.kind = FRAME_REPORTED});
    }
}

/* ---- the primary ---- */

void relay_await(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t awaited = replica->replicas & peer_open_mask(node);
    if (!node->forwards || !replica_is_quorum(replica))
        return;
    queue_at(node, queue)->awaited = (uint16_t)awaited;
    queue_review_delivery(node, queue);
    relay_reports(node, queue);
}

void relay_heard(struct node *node, uint16_t queue, uint16_t peer)
{
    if ((queue_at(node, queue)->awaited >> peer & 1) == 0)
        return;
    queue_at(node, queue)->awaited ^= (uint16_t)(1u << peer);
    queue_review_delivery(node, queue);
}

/* The channel of a client of another node; .at = 0: there is none. */
static struct channel_ref relay_channel(const struct node *node, uint16_t slot, uint16_t client)
{
    struct channel_ref at = connection_at(node, slot)->channels;
    while (at.at != 0 && channel_at(node, at)->number != client)
        at = channel_at(node, at)->next;
    return at;
}

static void relay_cancelled(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct channel_ref channel = relay_channel(node, slot, frame->channel);
    if (channel.at != 0)
        channel_close(node, slot, channel);
    relay_send(step, frame->queue, peer_of(node, slot), frame->channel, (struct frame){.kind = FRAME_NOT_LEADER});
}

static bool relay_consumed(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct channel_ref channel = relay_channel(node, slot, frame->channel);
    struct consumer_ref ref;
    if (channel.at != 0) { /* of an earlier epoch of this primary */
        channel_at(node, channel)->excused = 1;
        channel_close(node, slot, channel);
    }
    if (!channel_find(node, slot, frame->channel, &channel) || !channel_consume(node, channel, frame->consumer, &ref))
        return false;
    struct consumer *consumer = consumer_at(node, ref);
    consumer->queue = frame->queue;
    consumer->prefetch = frame->count;
    consumer->reports = (frame->flags & FRAME_FIRST) != 0;
    dispatch_join(node, ref, frame->hint);
    return true;
}

/* A client has had this message since before it was relayed to this primary. */
static void relay_held(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct channel_ref at = relay_channel(node, slot, frame->channel);
    if (at.at == 0)
        return;
    struct channel *channel = channel_at(node, at);
    struct consumer *consumer = consumer_at(node, channel->consumers);
    if (frame->flags & FRAME_LAST) {
        consumer->reports = 0;
        dispatch_refresh(node, channel->consumers);
        return;
    }
    consumer->unacked++;
    struct entry_ref ref = relay_find(node, frame->queue, frame->tag);
    if (ref.at == 0 || !queue_claim(step, ref))
        return;
    mark_hit(&node->marks, MARK_HELD_MESSAGE_REPORTED);
    entry_at(node, ref)->consumer = channel->consumers;
    bool put = omap_put(&node->arena, &channel->unacked, frame->tag, ref.at);
    CHECK(put);
}

/* A message that no consumer has any more, but an answer is there. */
static void relay_answered(struct step *step, const struct frame *frame)
{
    struct entry_ref ref = relay_find(step->node, frame->queue, frame->tag);
    if ((frame->flags & FRAME_REQUEUE) == 0 && ref.at != 0 && queue_claim(step, ref))
        queue_end(step, ref, frame->flags & FRAME_NEGATIVE ? OBSERVE_DROPPED : OBSERVE_SETTLED);
}

static void relay_acked(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    struct channel_ref at = {0};
    if (replica_at(node, frame->queue)->leaves)
        return; /* the next primary will learn it */
    if (!(frame->flags & FRAME_FIRST) || (frame->flags & FRAME_LAST))
        at = relay_channel(node, slot, frame->channel);
    if (at.at != 0 && (frame->flags & FRAME_LAST)) { /* its client is gone, so it takes no further messages */
        consumer_at(node, channel_at(node, at)->consumers)->reports = 1;
        dispatch_refresh(node, channel_at(node, at)->consumers);
    }
    if (at.at != 0 && omap_get(&node->arena, &channel_at(node, at)->unacked, frame->tag) != 0) {
        settle_one(step, at, frame->tag, frame->flags);
        return;
    }
    relay_answered(step, frame);
    if (at.at == 0 || (frame->flags & FRAME_LAST))
        return;
    struct consumer_ref consumer = channel_at(node, at)->consumers;
    CHECK(consumer_at(node, consumer)->unacked > 0);
    consumer_at(node, consumer)->unacked--;
    dispatch_refresh(node, consumer);
}

bool relays_evict(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    struct channel_ref next;
    for (struct channel_ref at = connection_at(node, slot)->channels; at.at != 0; at = next) {
        const struct channel *channel = channel_at(node, at);
        next = channel->next;
        if (queue_at(node, consumer_at(node, channel->consumers)->queue)->leads)
            continue;
        if (!step_afford(step, 0))
            return false;
        channel_close(node, slot, at);
    }
    return true;
}

/* ---- frames between nodes ---- */

static bool recv_of_client(struct step *step, uint16_t peer, const struct frame *frame)
{
    uint16_t slot = (uint16_t)(peer_at(step->node, peer)->open - 1);
    switch ((enum frame_kind)frame->kind) {
    case FRAME_CONSUME:
        return relay_consumed(step, slot, frame);
    case FRAME_ACK:
        relay_acked(step, slot, frame);
        return true;
    case FRAME_HELD:
        relay_held(step, slot, frame);
        return true;
    case FRAME_REPORTED:
        relay_heard(step->node, frame->queue, peer);
        return true;
    default:
        relay_cancelled(step, slot, frame);
        return true;
    }
}

static bool recv_for_client(struct step *step, const struct frame *frame)
{
    const struct connection *connection = connection_at(step->node, frame->channel);
    bool ends = frame->kind == FRAME_NOT_LEADER, open = (connection->relay & RELAY_OPEN) != 0;
    if (connection->relayed != frame->queue + 1u || (ends && open))
        return false;
    if (ends)
        relay_ended(step, frame->channel);
    else if (open)
        relay_delivered(step, frame->channel, frame);
    return true;
}

bool relay_received(struct step *step, uint16_t peer, const struct frame *frame)
{
    const struct replica *replica = replica_at(step->node, frame->queue);
    if (frame->epoch != replica->promised)
        return true; /* all relays of an epoch end with it */
    bool answers = frame->kind == FRAME_DELIVER || frame->kind == FRAME_NOT_LEADER;
    if (!answers)
        return replica->role != ROLE_PRIMARY || recv_of_client(step, peer, frame);
    return !replica->has_primary || replica->view.primary != peer || recv_for_client(step, frame);
}
