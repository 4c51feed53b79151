/* The replies of a leader, which wait in its outbox until they are safe.
 *
 * A confirm waits until its message is safe. A delivery waits only in a queue that lends, until the replicas know its
 * holder. So a leader of such a queue that is cut off from the others neither confirms nor delivers.
 *
 * A reply to this node can cause the next request at once, so each function replies last. */
#include "models/broker/leader.h"
#include "models/broker/session.h"

static void reply_now(struct step *step, uint16_t to, struct reply *reply, struct safety safety)
{
    struct leadership *leadership = leadership_at(step->node, reply->queue);
    reply->term = leadership->term;
    if (leadership->relied < safety.index)
        leadership->relied = safety.index;
    if (to == step->node->node) {
        session_receive(step, to, reply);
        return;
    }
    struct frame frame = reply_encode(reply);
    connection_send(step, peer_slot(step->node, to), &frame);
}

void reply_later(struct node *node, uint16_t to, const struct reply *reply, struct safety safety)
{
    CHECK(to < node->nodes);
    struct buffered *item = buffered_add(node, &leader_at(node, reply->queue)->outbox);
    reply_store(&item->reply, reply);
    item->node = to;
    item->safety = safety;
    if (safety.record != 0)
        work_add(node, WORK_OWED, reply->queue);
    if (replication_is_safe(node, reply->queue, safety))
        work_add(node, WORK_RELEASE, reply->queue);
}

void reply_in_order(struct step *step, uint16_t to, struct reply *reply, struct safety safety)
{
    CHECK(reply->kind != REPLY_COMMITTED); /* see publish_answer() */
    if (queue_at(step->node, reply->queue)->lends)
        reply_later(step->node, to, reply, safety);
    else
        reply_now(step, to, reply, (struct safety){0}); /* it does not wait, so it relies on nothing */
}

/* Publishes that wait only for the same fsync share a reply. */
void publish_answer(struct step *step, uint16_t queue, uint16_t to, bool rejected, struct safety safety)
{
    struct node *node = step->node;
    struct account *account = account_at(node, queue, to);
    uint32_t at = leader_at(node, queue)->outbox.last;
    struct buffered *last = at == 0 ? NULL : object_at(node, at);
    struct reply reply = {.kind = REPLY_COMMITTED, .queue = queue, .committed = {.count = 1, .rejected = rejected}};
    if (safety.record == 0 && safety.index == 0) {
        reply.committed.skipped = account->unanswered;
        reply_now(step, to, &reply, safety);
        return;
    }
    CHECK(!rejected); /* a rejection waits for nothing, so the replies in the outbox can be merged */
    /* Behind other confirms, an answer for no publish tells that the leader is not silent. */
    struct reply receipt = {.kind = REPLY_COMMITTED, .queue = queue, .committed = {.skipped = account->unanswered}};
    if (last != NULL && to != node->node && replication_has_ring(node, queue))
        reply_now(step, to, &receipt, (struct safety){0});
    account->unanswered++;
    if (last == NULL || last->node != to || last->safety.record <= node->log.asked || safety.index != 0 ||
        last->safety.index != 0) {
        reply_later(node, to, &reply, safety);
        return;
    }
    CHECK(last->reply.kind == REPLY_COMMITTED);
    last->reply.committed.count++;
    last->safety = safety;
}

void publish_turn_back(struct step *step, uint16_t queue, uint16_t to)
{
    CHECK(to == step->node->node);
    struct reply_committed answer = {
        .skipped = account_at(step->node, queue, to)->unanswered, .count = 1, .rejected = true, .retriable = true};
    reply_now(step, to, &(struct reply){.kind = REPLY_COMMITTED, .queue = queue, .committed = answer},
              (struct safety){0});
}

static const struct buffered *outbox_due(const struct node *node, uint16_t queue)
{
    uint32_t first = leader_at(node, queue)->outbox.first;
    const struct buffered *item = first == 0 ? NULL : object_at(node, first);
    return item != NULL && replication_is_safe(node, queue, item->safety) ? item : NULL;
}

static void release_first(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct list *outbox = &leader_at(node, queue)->outbox;
    struct buffered item = buffered_pop(node, outbox);
    if (item.reply.kind == REPLY_COMMITTED) {
        const struct buffered *next;
        while ((next = outbox_due(node, queue)) && next->reply.kind == REPLY_COMMITTED && next->node == item.node) {
            item.reply.committed.count += next->reply.committed.count;
            uint64_t index = buffered_pop(node, outbox).safety.index;
            item.safety.index = index > item.safety.index ? index : item.safety.index;
        }
        account_at(node, queue, (uint16_t)item.node)->unanswered -= item.reply.committed.count;
        step->work += item.node == node->node; /* confirms_send() counts it */
    }
    reply_now(step, (uint16_t)item.node, &item.reply, item.safety);
}

void leaders_release(struct step *step)
{
    struct node *node = step->node;
    for (uint16_t queue; (queue = work_next(node, WORK_RELEASE, 0)) != QUEUE_NONE;) {
        for (; outbox_due(node, queue) != NULL; release_first(step, queue))
            if (!step_afford(step, DELIVERY_OUTPUTS))
                return;
        work_done(node, WORK_RELEASE, queue);
        if (leader_at(node, queue)->outbox.first == 0)
            work_done(node, WORK_OWED, queue);
    }
}

void leaders_synced(struct node *node)
{
    for (uint16_t queue = 0; (queue = work_next(node, WORK_OWED, queue)) != QUEUE_NONE; queue++)
        work_add(node, WORK_RELEASE, queue);
}
