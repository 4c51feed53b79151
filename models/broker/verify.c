/* Checks a simulated broker node for wrong counters and memory leaks, by recounting its channels, subscriptions and
 * other objects. With the setting `cluster.verify`, sim/run/verify/verify.c calls it periodically to find bugs.
 *
 * A short run with a wrong counter or a leaked object still keeps the broker's guarantees, so their checks miss the
 * bug. In a long run, the node refuses work although it has room, or stops a producer for ever. */
#include <string.h>

#include "models/broker/leader.h"
#include "models/broker/policy_state.h"

struct recount {
    const struct node *node;
    uint32_t buffered, channels, subscriptions, routed_copies, entering, flushing;
};

static uint32_t length_of(const struct node *node, const struct list *list)
{
    uint32_t length = 0, last = 0;
    for (uint32_t at = list->first; at != 0; at = *(const uint32_t *)object_at(node, at), length++)
        last = at;
    CHECK(length == 0 || list->last == last);
    return length;
}

static void channel_count(struct recount *recount, const struct channel *channel, struct connection *sums)
{
    const struct node *node = recount->node;
    uint32_t holds = 0, before = 0;
    for (uint32_t at = channel->first_pending; at != 0; before = at, at = pending_at(node, at)->after) {
        CHECK(pending_at(node, at)->before == before);
        sums->unconfirmed += pending_at(node, at)->tag != 0;
        sums->forwarded += pending_at(node, at)->forwarded;
    }
    CHECK(channel->last_pending == before);
    for (uint32_t at = channel->subscriptions; at != 0; at = subscription_at(node, at)->next)
        holds += subscription_at(node, at)->holds;
    CHECK(channel->unacked.count == holds);
    recount->buffered += length_of(node, &channel->withheld);
    recount->channels++;
}

static void connection_count(struct recount *recount, const struct connection *connection)
{
    struct connection sums = {0};
    for (uint32_t at = connection->channels; at != 0; at = channel_at(recount->node, at)->next)
        channel_count(recount, channel_at(recount->node, at), &sums);
    CHECK(connection->unconfirmed == sums.unconfirmed);
    CHECK(connection->forwarded == sums.forwarded);
    CHECK(connection->unsent_count == length_of(recount->node, &connection->unsent));
    recount->buffered += connection->unsent_count;
    recount->flushing +=
        connection->state == CONNECTION_CLOSING || (connection->unsent_count > 0 && !connection->blocked);
}

static void session_count(struct recount *recount, uint16_t queue)
{
    const struct node *node = recount->node;
    const struct session *session = session_at(node, queue);
    const struct leader *leader = leader_at(node, queue);
    CHECK(session->sent_count == length_of(node, &session->sent));
    recount->routed_copies += session->sent_count + length_of(node, &session->unsent);
    recount->subscriptions += session->subscriptions.count;
    recount->buffered += length_of(node, &leader->inbox) + length_of(node, &leader->outbox);
    for (uint32_t at = leader->inbox.first; at != 0; at = ((const struct buffered *)object_at(node, at))->next)
        recount->entering += ((const struct buffered *)object_at(node, at))->request.kind == REQUEST_FORWARD;
}

/* A queue still counts the entries of its ack buffer, but cannot reach them. */
static void messages_verify(const struct node *node, uint16_t number, struct queue_sums *sums)
{
    struct queue queue = *queue_at(node, number);
    const struct omap *unwritten = queue.buffers_acks ? &ack_buffer_at(node, number)->unwritten : &(struct omap){0};
    struct entry_ref ref;
    for (uint64_t place = 0; omap_ceiling(&node->pool.arena, unwritten, place, &place, &ref.at); place++) {
        CHECK(entry_at(&node->pool, ref)->state == ENTRY_GONE);
        queue.failed -= entry_at(&node->pool, ref)->failures > 0;
        sums->messages++;
    }
    queue_verify(&node->pool, &queue, sums);
}

static void counters_verify(const struct node *node)
{
    const struct broker *broker = broker_of(node);
    struct recount recount = {.node = node};
    struct queue_sums sums = {0};
    for (uint16_t slot = 0; slot < broker->connections; slot++)
        connection_count(&recount, connection_at(node, slot));
    for (uint16_t queue = 0; queue < (uint16_t)node->queues; queue++) {
        session_count(&recount, queue);
        messages_verify(node, queue, &sums);
        replication_verify(node, queue);
    }
    recount.buffered += length_of(node, &broker->deferred) + length_of(node, &broker->parked);
    CHECK(broker->buffered == recount.buffered);
    CHECK(broker->channels == recount.channels);
    CHECK(broker->subscriptions == recount.subscriptions);
    CHECK(broker->routed_copies == recount.routed_copies);
    CHECK(broker->entering == recount.entering);
    CHECK(broker->flushing == recount.flushing);
    CHECK(node->pool.messages == sums.messages);
    CHECK(node->pool.memory_bytes == sums.memory_bytes);
    CHECK(node->pool.disk_bytes == sums.disk_bytes);
}

/* The canonical form has each object to which something refers, and a map takes the same room in both. It leaves out
 * the returned messages of a queue that can find them in its index. */
static void memory_verify(const struct node *node, struct node *scratch, uint64_t block_bytes)
{
    broker_canonical(node, NULL, 0, scratch, block_bytes);
    uint32_t reachable_units = scratch->pool.arena.top;
    memset(scratch, 0, arena_used_bytes(&scratch->pool.arena));
    for (uint16_t number = 0; number < (uint16_t)node->queues; number++) {
        const struct queue *queue = queue_at(node, number);
        if (queue->indexed && !queue->lends && queue->returned.count > 0)
            reachable_units += 2 * queue->returned.count - 1;
    }
    CHECK(node->pool.arena.top - node->pool.arena.freed_units == reachable_units);
}

void broker_verify(const struct node *node, struct node *scratch, uint64_t block_bytes)
{
    if (broker_of(node)->phase != PHASE_SERVING)
        return;
    counters_verify(node);
    bool has_room = node->pool.arena.top < node->pool.arena.limit / 2; /* for the copy and its table */
    if (broker_of(node)->fixed != 0 && !node->has_grown && has_room)
        memory_verify(node, scratch, block_bytes);
}
