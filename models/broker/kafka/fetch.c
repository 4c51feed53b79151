/* Serves Kafka's fetch requests: the leader of a partition sends its records to the consumers (members) of a group. A
 * reader is the position of one consumer in the partition.
 *
 * Kafka holds a fetch until it has data, and the member asks again at once. Here a member grants credit, and the leader
 * sends each record as soon as all replicas in sync have it. FRAME_MORE joins the frames of one response.
 *
 * A follower answers fetches, too, unless they name an old term (Partition.scala: checkCurrentLeaderEpoch). So a member
 * without FETCH_DETECTS stays at a former leader, and gets nothing until this node has the records of the new one. Here
 * the node then sends it to the leader. */
#include "models/broker/kafka/topics.h"

static struct reader *reader_find(const struct node *node, uint16_t queue, uint16_t slot)
{
    uint32_t at = omap_get(&node->pool.arena, &topic_at(&node->pool, queue)->readers, slot);
    return at == 0 ? NULL : object_at(node, at);
}

void reader_forget(struct node *node, uint16_t queue, uint16_t slot)
{
    uint32_t at = omap_remove(&node->pool.arena, &topic_at(&node->pool, queue)->readers, slot);
    if (at != 0)
        arena_give(&node->pool.arena, at, UNITS_OF(struct reader));
    topic_use(node, slot, queue, false);
}

void readers_dismiss(struct step *step, uint16_t queue, bool all)
{
    struct node *node = step->node;
    const struct omap *readers = &topic_at(&node->pool, queue)->readers;
    uint64_t slot = 0;
    for (uint32_t at; omap_ceiling(&node->pool.arena, readers, slot, &slot, &at); slot++) {
        const struct reader *reader = object_at(node, at);
        if (!all && !(reader->flags & FETCH_DETECTS))
            continue;
        topic_refer(step, (uint16_t)slot, queue, reader->round);
        reader_forget(node, queue, (uint16_t)slot);
    }
}

static void reader_seek(struct step *step, uint16_t queue, uint16_t slot, uint64_t offset, uint64_t term)
{
    const struct node *node = step->node;
    struct reader *reader = reader_find(node, queue, slot);
    struct seek seek = partition_seek(&node->pool, queue_at(node, queue), offset, term, (uint8_t)reader->flags,
                                      leadership_at(node, queue)->hidden);
    uint64_t before = partition_term_before(&node->pool, topic_at(&node->pool, queue), seek.cursor.offset);
    reader->cursor = seek.cursor;
    struct cursor ahead = seek.cursor;
    bool more = reader->credit > 0 && partition_read(&node->pool, queue_at(node, queue), &ahead,
                                                     leadership_at(node, queue)->hidden, &(struct message){0});
    struct frame frame = fetch_reply_encode((struct fetch_reply){.more = more,
                                                                 .queue = queue,
                                                                 .round = reader->round,
                                                                 .term = (uint32_t)before,
                                                                 .cause = seek.cause,
                                                                 .offset = seek.cursor.offset});
    connection_send(step, slot, &frame);
}

/* A member that has read from a later leader shows that this one is deposed, and may lack records. Without
 * FETCH_DETECTS it names no term, so it can find its offset out of range. */
static bool fetch_begin(struct step *step, uint16_t slot, const struct fetch_request *fetch)
{
    struct node *node = step->node;
    struct topic *topic = topic_at(&node->pool, fetch->queue);
    reader_forget(node, fetch->queue, slot);
    bool deposed = (fetch->flags & FETCH_DETECTS) && fetch->term > topic->partition.term &&
                   replication_view(node, fetch->queue).role != ROLE_ALONE;
    if (!topic_is_served(node, fetch->queue) || deposed) {
        topic_refer(step, slot, fetch->queue, fetch->round);
        return false;
    }
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct reader));
    *(struct reader *)object_at(node, at) =
        (struct reader){.round = fetch->round, .credit = fetch->credit, .flags = fetch->flags};
    pool_put(&node->pool, &topic->readers, slot, at);
    topic_use(node, slot, fetch->queue, true);
    reader_seek(step, fetch->queue, slot, fetch->offset, fetch->term);
    return true;
}

/* After a truncation, the commit of a group can lie beyond records that it will still read. */
void recv_fetch(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct fetch_request fetch = fetch_request_decode(frame);
    struct node *node = step->node;
    if (fetch.flags & FETCH_ENDS)
        reader_forget(node, fetch.queue, slot);
    if ((fetch.flags & FETCH_BEGINS) && !fetch_begin(step, slot, &fetch))
        return;
    struct reader *reader = reader_find(node, fetch.queue, slot);
    if (reader == NULL || reader->round != fetch.round || topic_at(&node->pool, fetch.queue)->term == 0)
        return;
    reader->credit += (fetch.flags & FETCH_BEGINS) ? 0 : fetch.credit;
    topic_at(&node->pool, fetch.queue)->partition.read[fetch.group] =
        fetch.committed < reader->cursor.offset ? fetch.committed : reader->cursor.offset;
    work_add(node, WORK_DELIVER, fetch.queue);
}

static void reader_send(struct step *step, uint16_t queue, uint16_t slot, struct reader *reader)
{
    const struct node *node = step->node;
    const struct topic *topic = topic_at(&node->pool, queue);
    uint64_t hidden = leadership_at(node, queue)->hidden;
    if (reader->cursor.offset < topic->partition.start.offset)
        reader_seek(step, queue, slot, reader->cursor.offset, 0);
    struct cursor ahead = reader->cursor;
    struct message next;
    bool more = partition_read(&node->pool, queue_at(node, queue), &ahead, hidden, &next);
    while (more && step_afford(step, 1)) {
        struct fetch_reply reply = {.has_record = true,
                                    .queue = queue,
                                    .round = reader->round,
                                    .term = (uint32_t)partition_term_before(&node->pool, topic, ahead.offset),
                                    .offset = reader->cursor.offset,
                                    .record = next};
        reader->cursor = ahead;
        more = --reader->credit > 0 && partition_read(&node->pool, queue_at(node, queue), &ahead, hidden, &next);
        reply.more = more;
        struct frame frame = fetch_reply_encode(reply);
        connection_send(step, slot, &frame);
    }
}

bool readers_lack_credit(const struct node *node, uint16_t queue)
{
    const struct topic *topic = topic_at(&node->pool, queue);
    uint32_t at;
    for (uint64_t slot = 0; omap_ceiling(&node->pool.arena, &topic->readers, slot, &slot, &at); slot++)
        if (((const struct reader *)object_at(node, at))->credit == 0)
            return true;
    return false;
}

void readers_send(struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    const struct omap *readers = &topic_at(&node->pool, queue)->readers;
    uint64_t slot = 0;
    uint32_t at;
    for (uint32_t left = readers->count; left > 0 && omap_ceiling(&node->pool.arena, readers, slot, &slot, &at);
         left--, slot++) {
        struct reader *reader = object_at(node, at);
        if (reader->credit > 0 && !connection_at(node, (uint16_t)slot)->paused)
            reader_send(step, queue, (uint16_t)slot, reader);
    }
}
