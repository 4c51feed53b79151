/* Holds back the replies of a queue's leader, such as publisher confirms, until they are safe: the change is stored and
 * replicated as the queue demands. A queue "lends" if it also replicates which node holds each delivered message, as a
 * quorum queue does.
 *
 * A confirm waits until its message is safe. A delivery waits only in a queue that lends, until the replicas know its
 * holder. So a leader of such a queue that is cut off from the others neither confirms nor delivers.
 *
 * Two kinds of answers pass the others: an early confirm, which needs only the fsync, and the retriable error for a
 * publish whose followers take too long. That message stays in the log (DelayedProduce.scala: onExpiration, in Kafka
 * 4.1.0).
 *
 * A reply to this node can cause the next request at once, so each function replies last. */
#include <string.h>

#include "models/broker/kafka/topics.h"
#include "models/broker/session.h"

#define DUE_MODULUS (INT64_C(1) << 31)
#define DUE_NOW UINT32_MAX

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

/* The timer of the topics is armed for the earliest time-out only, so most publishes leave it as it is. */
static void confirm_limit(struct step *step, uint16_t queue, uint32_t timeout_ms)
{
    struct buffered *confirm = object_at(step->node, leader_at(step->node, queue)->outbox.last);
    int64_t due_ms = step_ms_after(step, timeout_ms * NS_PER_MS);
    confirm->due_ms = 1 + (uint32_t)(due_ms % DUE_MODULUS);
    bell_want(&topics_of(step->node)->bell, due_ms);
}

/* Publishes that wait only for the same fsync share a reply. */
void publish_answer(struct step *step, const struct request *request, uint16_t to, bool rejected, struct safety safety)
{
    struct node *node = step->node;
    uint16_t queue = request->queue;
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
    if (last != NULL && (request->forward.flags & FRAME_EARLY))
        leader_at(node, queue)->passes = 1;
    if (last == NULL || last->node != to || last->safety.record <= node->log.asked || safety.index != 0 ||
        last->safety.index != 0) {
        reply_later(node, to, &reply, safety);
        if (request->forward.timeout_ms != 0 && safety.index != 0 && queue_at(node, queue)->keeps)
            confirm_limit(step, queue, request->forward.timeout_ms);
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

/* A time-out ends within days, so its low bits suffice. */
int64_t publishes_time_out(const struct step *step, uint16_t queue, int64_t at_ms)
{
    struct leader *leader = leader_at(step->node, queue);
    struct buffered *item = NULL;
    int64_t next_ms = 0;
    for (uint32_t at = leader->outbox.first; at != 0; at = item->next) {
        item = object_at(step->node, at);
        if (item->due_ms == 0 || item->due_ms == DUE_NOW)
            continue;
        int64_t left_ms = (item->due_ms - 1 - at_ms % DUE_MODULUS + DUE_MODULUS) % DUE_MODULUS;
        if (left_ms != 0 && left_ms < DUE_MODULUS / 2) {
            next_ms = ms_earlier(next_ms, at_ms + left_ms);
            continue;
        }
        item->due_ms = DUE_NOW;
        leader->passes = 1;
        work_add(step->node, WORK_RELEASE, queue);
    }
    return next_ms;
}

/* Answers the first publish that has timed out, or has its fsync and needs no follower. False: there is none, or the
 * step is exhausted. */
static bool release_passing(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct list *outbox = &leader_at(node, queue)->outbox;
    uint32_t skipped[NODES_MAX], before = 0, at = outbox->first;
    memset(skipped, 0, node->nodes * sizeof *skipped);
    for (const struct buffered *item; at != 0; before = at, at = item->next) {
        item = object_at(node, at);
        if (item->reply.kind != REPLY_COMMITTED)
            continue;
        if (item->due_ms == DUE_NOW || (item->safety.index == 0 && item->safety.record <= node->log.synced))
            break;
        skipped[item->node] += item->reply.committed.count;
    }
    if (at == 0 || !step_afford(step, DELIVERY_OUTPUTS))
        return false;
    list_promote(&node->pool.arena, outbox, before);
    struct buffered passing = buffered_pop(node, outbox);
    struct reply_committed *answer = &passing.reply.committed;
    answer->skipped = skipped[passing.node];
    answer->rejected = answer->retriable = passing.due_ms == DUE_NOW;
    account_at(node, queue, (uint16_t)passing.node)->unanswered -= answer->count;
    reply_now(step, (uint16_t)passing.node, &passing.reply, (struct safety){0});
    return true;
}

static bool outbox_has_early(const struct node *node, uint16_t queue)
{
    const struct buffered *item = NULL;
    for (uint32_t at = leader_at(node, queue)->outbox.first; at != 0; at = item->next) {
        item = object_at(node, at);
        if (item->reply.kind == REPLY_COMMITTED && item->safety.index == 0)
            return true;
    }
    return false;
}

void leaders_release(struct step *step)
{
    struct node *node = step->node;
    for (uint16_t queue; (queue = work_next(node, WORK_RELEASE, 0)) != QUEUE_NONE;) {
        for (; outbox_due(node, queue) != NULL; release_first(step, queue))
            if (!step_afford(step, DELIVERY_OUTPUTS))
                return;
        while (leader_at(node, queue)->passes && release_passing(step, queue))
            continue;
        if (step->exhausted && leader_at(node, queue)->passes)
            return;
        if (leader_at(node, queue)->passes)
            leader_at(node, queue)->passes = outbox_has_early(node, queue);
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
