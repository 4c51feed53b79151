/* The canonical form of a node: its memory does not depend on its past, so equivalent states are equal bytes.
 *
 * All objects are allocated anew in a fixed order (models/base/mover.h), and counters are lowered to their anchors.
 * Terms, indexes and places that other nodes know stay as they are. */
#include "models/broker/policy_state.h"
#include "models/broker/amqp/declare.h"
#include "models/broker/kafka/topics.h"

/* ---- anchors: the lowest live value of each counter ---- */

struct anchors {
    struct anchor *anchor;
    int count;
};

static void anchor_add(struct anchors *anchors, enum anchor_space space, uint16_t of, uint64_t lowest)
{
    if (lowest == UINT64_MAX)
        return;
    CHECK(anchors->count < ANCHORS_MAX);
    anchors->anchor[anchors->count++] = (struct anchor){.space = (uint16_t)space, .connection = of, .lowest = lowest};
}

static uint64_t lower_of(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

static const struct buffered *buffered_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static bool channel_consumes(const struct channel *channel)
{
    return channel->consumes;
}

/* The channels of a connection have common anchors. */
static void tags_anchor(const struct node *node, uint16_t slot, struct anchors *anchors)
{
    uint64_t delivery = UINT64_MAX, publish = UINT64_MAX;
    for (uint32_t at = connection_at(node, slot)->channels, held; at != 0; at = channel_at(node, at)->next) {
        const struct channel *channel = channel_at(node, at);
        uint64_t tag = channel->next_tag;
        omap_ceiling(&node->pool.arena, &channel->unacked, 0, &tag, &held);
        delivery = channel_consumes(channel) ? lower_of(delivery, tag) : delivery;
        for (uint32_t of = channel->first_pending; of != 0; of = pending_at(node, of)->after)
            publish = pending_at(node, of)->tag != 0 ? lower_of(publish, pending_at(node, of)->tag) : publish;
    }
    for (uint32_t at = connection_at(node, slot)->unsent.first; at != 0; at = buffered_at(node, at)->next) {
        const struct frame *frame = &buffered_at(node, at)->frame;
        publish = frame->kind == FRAME_CONFIRM ? lower_of(publish, frame->tag) : publish;
        delivery = frame->kind == FRAME_DELIVER ? lower_of(delivery, frame->tag) : delivery;
    }
    for (uint32_t at = broker_of(node)->parked.first; at != 0; at = buffered_at(node, at)->next)
        if (buffered_at(node, at)->slot == slot && buffered_at(node, at)->frame.tag != 0)
            publish = lower_of(publish, buffered_at(node, at)->frame.tag);
    anchor_add(anchors, ANCHOR_DELIVERY_TAG, slot, delivery);
    anchor_add(anchors, ANCHOR_PUBLISH_TAG, slot, publish);
}

/* A confirm can wait for a record that is trimmed already. */
static uint64_t lowest_position(const struct node *node)
{
    uint64_t lowest = node->log.start;
    for (uint16_t queue = 0; queue < node->queues; queue++)
        for (uint32_t at = leader_at(node, queue)->outbox.first; at != 0; at = buffered_at(node, at)->next)
            if (buffered_at(node, at)->safety.record > node->log.synced)
                lowest = lower_of(lowest, buffered_at(node, at)->safety.record - RECORD_MESSAGE_BYTES);
    return lowest;
}

int broker_anchors(const struct node *node, struct anchor ret_anchors[ANCHORS_MAX])
{
    struct anchors anchors = {.anchor = ret_anchors};
    if (broker_of(node)->phase != PHASE_SERVING)
        return 0; /* it still reads its log by position */
    for (uint16_t slot = 0; slot < broker_of(node)->peer_slots; slot++)
        tags_anchor(node, slot, &anchors);
    anchor_add(&anchors, ANCHOR_LOG, 0, lowest_position(node));
    anchor_add(&anchors, ANCHOR_RECORD, 0, node->log.next_sequence);
    for (uint16_t queue = 0; queue < node->queues; queue++) {
        if (!queue_exists(node, queue) || queue_at(node, queue)->indexed || session_at(node, queue)->forwards)
            continue;
        if (queue_at(node, queue)->ruled || rules_of(&node->pool, queue)->timeout_redelivers)
            continue; /* dead letters and overdue deliveries name places, too */
        uint64_t lowest = queue_lowest_place(&node->pool, queue_at(node, queue));
        anchor_add(&anchors, ANCHOR_PLACE, queue, lower_of(lowest, leadership_at(node, queue)->next_place));
    }
    return anchors.count;
}

/* ---- the copy ---- */

struct canonical {
    struct mover mover;
    const struct node *from;
    struct node *to;
    const struct anchor *anchors;
    int count;
    uint16_t slot; /* of the connection that is being copied */
};

/* The number to subtract from a counter. Modulo 2^64, because the lowest position can be 0 and then becomes 1. */
static uint64_t lowered_by(const struct canonical *canonical, enum anchor_space space, uint16_t of)
{
    for (int i = 0; i < canonical->count; i++)
        if (canonical->anchors[i].space == space && canonical->anchors[i].connection == of)
            return canonical->anchors[i].lowest - 1;
    return 0;
}

static void delivery_moved(void *context, void *copy)
{
    struct canonical *canonical = context;
    struct delivery *delivery = copy;
    uint16_t queue = subscription_at(canonical->from, delivery->subscription)->queue;
    mover_follow(&canonical->mover, &delivery->subscription);
    delivery->place = (delivery->place - lowered_by(canonical, ANCHOR_PLACE, queue)) & PLACE_MASK;
}

static void subscription_moved(void *context, void *copy)
{
    mover_follow(&((struct canonical *)context)->mover, &((struct subscription *)copy)->channel);
}

/* A list that has no reference to its last object. */
static void chain_move(struct canonical *canonical, uint32_t *first, uint32_t units, mover_visitor visit)
{
    struct list list = {.first = *first};
    mover_list(&canonical->mover, &list, units, visit, canonical);
    *first = list.first;
}

static void withheld_moved(void *context, void *copy)
{
    struct reply *reply = &((struct buffered *)copy)->reply;
    reply->deliver.place -= lowered_by(context, ANCHOR_PLACE, reply->queue);
}

static void parked_moved(void *context, void *copy)
{
    struct buffered *item = copy;
    if (item->frame.tag != 0)
        item->frame.tag -= lowered_by(context, ANCHOR_PUBLISH_TAG, (uint16_t)item->slot);
}

static void channel_moved(void *context, void *copy)
{
    struct canonical *canonical = context;
    struct mover *mover = &canonical->mover;
    struct channel *channel = copy;
    uint64_t by = lowered_by(canonical, ANCHOR_DELIVERY_TAG, channel->slot);
    channel->next_tag -= channel_consumes(channel) ? by : 0;
    chain_move(canonical, &channel->subscriptions, UNITS_OF(struct subscription), subscription_moved);
    mover_map(mover, &channel->unacked, by, UNITS_OF(struct delivery), delivery_moved, canonical);
    for (uint32_t *link = &channel->first_pending; *link != 0;) {
        struct pending_confirm *pending = mover_object(mover, link, UNITS_OF(struct pending_confirm));
        mover_follow(mover, &pending->channel);
        mover_follow(mover, &pending->before);
        pending->tag -= pending->tag != 0 ? lowered_by(canonical, ANCHOR_PUBLISH_TAG, channel->slot) : 0;
        link = &pending->after;
    }
    mover_follow(mover, &channel->last_pending);
    mover_list(mover, &channel->withheld, UNITS_OF(struct buffered), withheld_moved, canonical);
    channel->watched = 0;
}

static void unsent_moved(void *context, void *copy)
{
    const struct canonical *canonical = context;
    struct frame *frame = &((struct buffered *)copy)->frame;
    if (frame->kind == FRAME_CONFIRM)
        frame->tag -= lowered_by(canonical, ANCHOR_PUBLISH_TAG, canonical->slot);
    else if (frame->kind == FRAME_DELIVER)
        frame->tag -= lowered_by(canonical, ANCHOR_DELIVERY_TAG, canonical->slot);
}

static void routed_copy_moved(void *context, void *copy)
{
    struct mover *mover = context;
    struct routed_copy *routed = copy;
    mover_follow(mover, &routed->before);
    mover_object(mover, &routed->pending, UNITS_OF(struct pending_confirm));
    content_move(mover, &routed->content);
}

/* log.synced and log.asked matter only for the replies that they cover, and for ends_keep(). */
static void safety_moved(void *context, void *copy)
{
    struct canonical *canonical = context;
    struct buffered *item = copy;
    const struct log *log = &canonical->from->log;
    uint64_t record = item->safety.record;
    item->safety.record = record <= log->synced ? 0 : record - lowered_by(canonical, ANCHOR_LOG, 0);
    if (record <= log->asked && canonical->to->log.asked < item->safety.record)
        canonical->to->log.asked = item->safety.record;
}

static void request_moved(void *context, void *copy)
{
    struct canonical *canonical = context;
    struct request *request = &((struct buffered *)copy)->request;
    if (request->kind == REQUEST_FORWARD)
        content_move(&canonical->mover, &request->forward.content);
    else if (request->kind == REQUEST_ACK)
        request->ack.place -= lowered_by(canonical, ANCHOR_PLACE, request->queue);
    safety_moved(context, copy);
}

static void queue_copy(struct canonical *canonical, uint16_t queue)
{
    struct mover *mover = &canonical->mover;
    struct node *node = canonical->to;
    struct session *session = session_at(node, queue);
    uint64_t by = lowered_by(canonical, ANCHOR_PLACE, queue);
    queue_move(mover, queue_at(node, queue), by);
    leadership_at(node, queue)->next_place -= by;
    if (session->unavailable == UNAVAILABLE_BUFFER && session->refusal == REFUSAL_NEVER)
        leadership_at(node, queue)->had_leader = 0;
    replication_move(mover, node, queue, lowered_by(canonical, ANCHOR_LOG, 0));
    mover_list(mover, &session->sent, UNITS_OF(struct routed_copy), routed_copy_moved, mover);
    mover_list(mover, &session->unsent, UNITS_OF(struct routed_copy), routed_copy_moved, mover);
    mover_list(mover, &session->settled, UNITS_OF(struct delivery), NULL, NULL);
    mover_map(mover, &session->subscriptions, 0, UNITS_OF(struct subscription), NULL, NULL);
    mover_list(mover, &leader_at(node, queue)->inbox, UNITS_OF(struct buffered), request_moved, canonical);
    mover_list(mover, &leader_at(node, queue)->outbox, UNITS_OF(struct buffered), safety_moved, canonical);
    if (queue_at(node, queue)->ruled)
        mover_map(mover, &rule_state_at(node, queue)->absent, 0, 0, NULL, NULL);
    if (queue_at(node, queue)->buffers_acks)
        ack_buffer_move(mover, ack_buffer_at(node, queue));
}

/* The confirm of a repeated publish waits for the end of the log (replication_repeat()). */
static void ends_keep(const struct node *node, struct log *copy)
{
    if (node->log.synced >= node->log.end)
        copy->synced = copy->end;
    if (node->log.asked >= node->log.end)
        copy->asked = copy->end;
}

void broker_canonical(const struct node *node, const struct anchor *anchors, int count, struct node *ret_node,
                      uint64_t block_bytes)
{
    CHECK(block_bytes / UNIT_BYTES == node->pool.arena.limit);
    CHECK(broker_of(node)->fixed != 0); /* nothing was declared while it served */
    struct canonical canonical = {.from = node, .to = ret_node, .anchors = anchors, .count = count};
    struct mover *mover = &canonical.mover;
    *mover = mover_begin(&node->pool.arena, &ret_node->pool.arena, broker_of(node)->fixed);
    ret_node->log.asked = ret_node->log.synced = 0;
    for (; canonical.slot < broker_of(node)->connections; canonical.slot++) {
        struct connection *connection = connection_at(ret_node, canonical.slot);
        if (connection->channels == 0 && connection->unsent.first == 0)
            continue;
        chain_move(&canonical, &connection->channels, UNITS_OF(struct channel), channel_moved);
        mover_list(mover, &connection->unsent, UNITS_OF(struct buffered), unsent_moved, &canonical);
    }
    for (uint16_t queue = 0; queue < node->queues; queue++)
        queue_copy(&canonical, queue);
    if (node_has_topics(node))
        topics_move(mover, ret_node);
    mover_list(mover, &broker_of(ret_node)->answered, UNITS_OF(struct pending_confirm), NULL, NULL);
    mover_list(mover, &broker_of(ret_node)->deferred, UNITS_OF(struct buffered), NULL, NULL);
    mover_list(mover, &broker_of(ret_node)->parked, UNITS_OF(struct buffered), parked_moved, &canonical);
    if (broker_of(node)->rulebook_table != 0)
        mover_map(mover, &policy_state_of(ret_node)->admitted, 0, 0, NULL, NULL);
    log_move(mover, ret_node, lowered_by(&canonical, ANCHOR_LOG, 0), lowered_by(&canonical, ANCHOR_RECORD, 0));
    if (node->nodes > 1)
        ends_keep(node, &ret_node->log);
    if (broker_of(node)->topology_table != 0)
        topology_canonical(node, ret_node);
    mover_end(mover);
}
