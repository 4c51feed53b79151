/* A confirm waits until its message is safe. A delivery waits only in a queue that lends, until the replicas know its
 * holder. So a leader of such a queue that is cut off from the others neither confirms nor delivers.
 *
 * A reply to this node can cause the next request at once, so each function replies last. */
#include "models/broker/leader.h"

#include "models/broker/rulebook.h"

#define COMMAND_OUTPUTS (RECORD_OUTPUTS + 1)
#define DELIVERY_OUTPUTS (COMMAND_OUTPUTS + 3) /* with an automatic acknowledgement */

static struct account *account_at(const struct node *node, uint16_t queue, uint16_t of)
{
    return (struct account *)node_table(node, broker_of(node)->account_table) + queue * node->nodes + of;
}

static uint8_t node_pauses(const struct node *node, uint16_t of)
{
    return (node->blocked >> of & 1) ? PAUSED_BY_NODE : 0;
}

/* ---- replies ---- */

static void reply_now(struct step *step, uint16_t to, struct frame *frame, struct safety safety)
{
    struct leadership *leadership = leadership_at(step->node, frame->queue);
    frame->term = leadership->term;
    if (leadership->relied < safety.index)
        leadership->relied = safety.index;
    if (to == step->node->node)
        session_receive(step, to, frame);
    else
        connection_send(step, peer_slot(step->node, to), frame);
}

static void reply_later(struct node *node, uint16_t to, const struct frame *frame, struct safety safety)
{
    struct buffered *item = buffered_push(node, &leader_at(node, frame->queue)->outbox, frame);
    item->node = to;
    item->safety = safety;
    if (safety.record != 0)
        work_add(node, WORK_OWED, frame->queue);
    if (replication_is_safe(node, frame->queue, safety))
        work_add(node, WORK_RELEASE, frame->queue);
}

/* Replies about consumers keep their order. */
static void reply_in_order(struct step *step, uint16_t to, struct frame *frame, struct safety safety)
{
    if (queue_at(step->node, frame->queue)->lends)
        reply_later(step->node, to, frame, safety);
    else
        reply_now(step, to, frame, (struct safety){0}); /* it does not wait, so it relies on nothing */
}

/* Publishes that wait only for the same fsync share a reply. */
static void publish_answer(struct step *step, uint16_t queue, uint16_t to, uint8_t flags, struct safety safety)
{
    struct node *node = step->node;
    struct account *account = account_at(node, queue, to);
    uint32_t at = leader_at(node, queue)->outbox.last;
    struct buffered *last = at == 0 ? NULL : object_at(node, at);
    struct frame frame = {.kind = FRAME_COMMITTED, .flags = flags, .queue = queue, .count = 1};
    if (safety.record == 0 && safety.index == 0) {
        frame.tag = account->unanswered;
        reply_now(step, to, &frame, safety);
        return;
    }
    account->unanswered++;
    if (last == NULL || last->node != to || last->safety.record <= node->log.asked || safety.index != 0) {
        reply_later(node, to, &frame, safety);
        return;
    }
    last->frame.count++;
    last->safety = safety;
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
    if (item.frame.kind == FRAME_COMMITTED) {
        const struct buffered *next;
        while ((next = outbox_due(node, queue)) && next->frame.kind == FRAME_COMMITTED && next->node == item.node) {
            item.frame.count += next->frame.count;
            item.safety = buffered_pop(node, outbox).safety;
        }
        account_at(node, queue, (uint16_t)item.node)->unanswered -= item.frame.count;
        step->work += item.node == node->node; /* confirms_send() counts it */
    }
    reply_now(step, (uint16_t)item.node, &item.frame, item.safety);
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

/* ---- commands ---- */

static void leader_wake(struct node *node, const struct queue *queue)
{
    if (queue_must_return(queue))
        work_add(node, WORK_SERVE, queue->number);
    else if (queue_can_deliver(queue))
        work_add(node, WORK_DELIVER, queue->number);
}

/* A command about a node, which changes no message yet. */
static void node_apply(struct node *node, uint16_t queue, enum queue_command_kind kind, uint16_t of)
{
    struct queue_command command = {.kind = (uint8_t)kind, .node = of, .pauses = node_pauses(node, of)};
    if (kind == QUEUE_NODE_DOWN && queue_at(node, queue)->ruled) {
        rule_state_at(node, queue)->gone |= (uint16_t)(1U << of);
        replication_node_down(node, queue, of);
    }
    queue_apply(&node->pool, queue_at(node, queue), &command);
    leader_wake(node, queue_at(node, queue));
}

static void delivery_reply(struct step *step, uint16_t queue, const struct queue_effect *effect, struct safety safety)
{
    struct node *node = step->node;
    const struct entry *entry = entry_at(&node->pool, effect->entry);
    struct account *account = account_at(node, queue, consumer_node(effect->consumer));
    struct frame frame = {.kind = FRAME_DELIVER,
                          .flags = effect->redelivered ? FRAME_REDELIVERED : 0,
                          .queue = queue,
                          .count = account->settled,
                          .tag = entry->place,
                          .message = entry_copy(&node->pool, entry),
                          .hint = effect->consumer};
    message_unstamp(&frame.message);
    account->settled = 0;
    reply_in_order(step, consumer_node(effect->consumer), &frame, safety);
}

/* Returns when the effect is safe. */
static struct safety perform(struct step *step, uint16_t queue, const struct queue_command *command)
{
    struct node *node = step->node;
    struct queue_effect effect = queue_apply(&node->pool, queue_at(node, queue), command);
    leader_wake(node, queue_at(node, queue));
    struct safety safety = {0};
    if (queue_at(node, queue)->ruled) {
        safety = rules_record(step, queue, command, &effect);
    } else if (effect.change != CHANGE_NONE) {
        step_touch(step, queue);
        safety = replication_record(step, queue, &effect, command->node);
    }
    if (effect.delivers)
        delivery_reply(step, queue, &effect, safety);
    return safety;
}

/* ---- deliveries ---- */

static bool head_is_visible(const struct node *node, struct queue *queue)
{
    uint64_t hidden = leadership_at(node, queue->number)->hidden;
    return hidden == 0 || entry_at(&node->pool, queue_head(&node->pool, queue))->place < hidden;
}

static bool has_task(const struct step *step, uint16_t queue, const struct frame *next)
{
    return queue_at(step->node, queue)->ruled && rule_task_next(step, queue, next) != TASK_NONE;
}

static bool can_deliver(const struct node *node, uint16_t number)
{
    const struct leadership *leadership = leadership_at(node, number);
    struct queue *queue = queue_at(node, number);
    return queue_can_deliver(queue) && leadership->stage == LEAD_SERVING && leadership->accepts &&
           head_is_visible(node, queue);
}

/* Reserves the choice of the next consumer, if there is one to make. */
static bool pick_afford(struct step *step, const struct queue *queue)
{
    if (queue_picks(queue) && step->picks == 0)
        return false;
    step->picks -= queue_picks(queue);
    return true;
}

static void deliver(struct step *step, uint16_t queue)
{
    step->exhausted |= !pick_afford(step, queue_at(step->node, queue));
    if (step_afford(step, DELIVERY_OUTPUTS))
        perform(step, queue, &(struct queue_command){.kind = QUEUE_DELIVER, .tape = step->in->tape});
}

/* Queues take turns, one message each. */
void leaders_deliver(struct step *step)
{
    struct node *node = step->node;
    struct broker *broker = broker_of(node);
    for (uint16_t queue; (queue = work_next_in_turn(node, WORK_DELIVER, broker->turn)) != QUEUE_NONE;) {
        if (has_task(step, queue, NULL)) {
            work_add(node, WORK_SERVE, queue);
            return;
        }
        if (can_deliver(node, queue)) {
            deliver(step, queue);
            if (step->exhausted)
                return;
            broker->turn = queue + 1U < node->queues ? (uint16_t)(queue + 1) : 0;
        }
        if (!can_deliver(node, queue))
            work_done(node, WORK_DELIVER, queue);
    }
}

/* ---- requests ---- */

/* If the holder is replicated, a consumer that is free gets the message in the same entry. It also does so before a
 * rule can remove the message. */
static void publish_perform(struct step *step, uint16_t from, const struct frame *frame, struct content_ref content)
{
    struct node *node = step->node;
    const struct leadership *leadership = leadership_at(node, frame->queue);
    const struct queue *queue = queue_at(node, frame->queue);
    struct queue_command command = {
        .kind = QUEUE_ENQUEUE, .node = from, .content = content, .place = leadership->next_place};
    struct safety safety = {0};
    bool rejects = leadership->rejects || pool_is_full(&node->pool);
    node->full |= pool_is_full(&node->pool);
    if (queue->ruled && !rejects)
        rejects = !rules_admit(step, frame->queue, &command.content);
    if ((queue->lends || queue->ruled) && queue->ready == 0 && leadership->hidden == 0 && pick_afford(step, queue))
        command.tape = step->in->tape;
    if (rejects)
        content_release(&node->pool, content);
    else
        safety = perform(step, frame->queue, &command);
    if (rejects && queue->lends && from != node->node) /* RESUMED could not tell of a rejection that got lost */
        connection_close(step, peer_slot(node, from));
    else if (!(frame->flags & FRAME_AUTO_ACK))
        publish_answer(step, frame->queue, from, rejects ? FRAME_NEGATIVE : 0, safety);
}

static void resume_perform(struct step *step, uint16_t from, const struct frame *frame)
{
    uint16_t count;
    struct safety safety = replication_count(step, frame->queue, from, frame->flags & FRAME_FIRST, &count);
    reply_later(step->node, from, &(struct frame){.kind = FRAME_RESUMED, .queue = frame->queue, .count = count},
                safety);
}

static uint8_t answer_of(uint8_t flags)
{
    if (!(flags & FRAME_NEGATIVE))
        return QUEUE_ACKNOWLEDGED;
    if (!(flags & FRAME_REQUEUE))
        return QUEUE_REJECTED;
    return flags & FRAME_MULTIPLE ? QUEUE_REQUEUED : QUEUE_FAILED;
}

static void deliveries_withdraw(struct step *step, uint16_t queue, uint64_t consumer)
{
    const struct buffered *item;
    for (uint32_t at = leader_at(step->node, queue)->outbox.first; at != 0; at = item->next) {
        item = object_at(step->node, at);
        if (item->frame.kind == FRAME_DELIVER && item->frame.hint == consumer)
            perform(step, queue,
                    &(struct queue_command){.kind = QUEUE_WITHDRAW, .consumer = consumer, .place = item->frame.tag});
    }
}

static void subscribe_perform(struct step *step, uint16_t from, const struct frame *frame)
{
    struct queue_command command = {.kind = QUEUE_SUBSCRIBE,
                                    .pauses = node_pauses(step->node, from),
                                    .priority = (int16_t)frame->message.route,
                                    .prefetch = frame->count,
                                    .consumer = frame->hint,
                                    .hint = frame->tag};
    struct safety safety = {0};
    command.pauses |= frame->flags & FRAME_NEGATIVE ? PAUSED_BY_CLIENT : 0;
    if (frame->flags & FRAME_LAST)
        command.pauses |= PAUSED_FOR_GOOD;
    else
        safety = replication_subscribe(step, frame->queue, frame->hint, command.priority, frame->flags & FRAME_FIRST,
                                       &command.since);
    if (from != step->node->node)
        work_add(step->node, WORK_REMOTE, frame->queue);
    perform(step, frame->queue, &command);
    if (safety.index != 0)
        reply_later(step->node, from,
                    &(struct frame){.kind = FRAME_SUBSCRIBED, .queue = frame->queue, .hint = frame->hint}, safety);
}

static void consumer_perform(struct step *step, uint16_t from, const struct frame *frame)
{
    struct node *node = step->node;
    struct queue_command command = {
        .more = (frame->flags & FRAME_MORE) != 0, .node = from, .consumer = frame->hint, .place = frame->tag};
    switch (frame->kind) {
    case FRAME_ACK:
        command.kind = frame->flags & FRAME_FIRST ? QUEUE_SETTLE : QUEUE_ANSWER;
        command.answer = answer_of(frame->flags);
        if (session_at(node, frame->queue)->resumes && command.answer < QUEUE_REQUEUED)
            account_at(node, frame->queue, from)->settled++;
        break;
    case FRAME_CONFIRM:
        command.kind = QUEUE_PASSED;
        command.answer = answer_of(frame->flags);
        break;
    case FRAME_QOS:
        command.kind = QUEUE_PREFETCH;
        command.prefetch = frame->count;
        break;
    case FRAME_FLOW:
        command.kind = QUEUE_PAUSE;
        command.pauses = frame->count == 0 ? PAUSED_BY_CLIENT : 0;
        break;
    case FRAME_HELD:
        command.kind = QUEUE_CLAIM;
        mark_hit(&node->marks, MARK_HELD_MESSAGE_REPORTED);
        mark_if(&node->marks, MARK_HELD_MESSAGE_GONE,
                queue_find(&node->pool, queue_at(node, frame->queue), frame->tag).at == 0);
        break;
    case FRAME_CANCEL:
        if (!(frame->flags & FRAME_LAST))
            deliveries_withdraw(step, frame->queue, frame->hint);
        command.kind = frame->flags & FRAME_LAST ? QUEUE_RETIRE : QUEUE_CANCEL;
        command.answer = frame->flags & FRAME_MULTIPLE ? QUEUE_REQUEUED : QUEUE_FAILED;
        break;
    default:
        command.kind = QUEUE_RECLAIM;
        break;
    }
    struct safety safety = perform(step, frame->queue, &command);
    if (frame->kind == FRAME_CANCEL) {
        uint8_t kind = frame->flags & FRAME_LAST ? FRAME_DONE : FRAME_CANCELLED;
        reply_in_order(step, from, &(struct frame){.kind = kind, .queue = frame->queue, .hint = frame->hint}, safety);
    } else if (frame->kind == FRAME_REPORTED && queue_at(node, frame->queue)->ruled) {
        rules_reported(step, frame->queue, from);
    }
}

/* The first request in the inbox. A purge stays there, and counts its messages, until it has removed them all. */
static void question_perform(struct step *step, uint16_t number)
{
    struct node *node = step->node;
    struct queue *queue = queue_at(node, number);
    struct buffered *first = object_at(node, leader_at(node, number)->inbox.first);
    if (first->frame.kind == FRAME_PURGE && queue->ready > 0) {
        first->frame.count++;
        first->safety = perform(step, number, &(struct queue_command){.kind = QUEUE_DISCARD, .reason = REMOVAL_PURGED});
        return;
    }
    struct buffered item = buffered_pop(node, &leader_at(node, number)->inbox);
    if (item.frame.kind == FRAME_PURGE)
        queue_purged(&node->pool, queue);
    if (item.frame.kind == FRAME_GET && queue->ready > 0 && head_is_visible(node, queue))
        perform(step, number, &(struct queue_command){.kind = QUEUE_GET, .consumer = item.frame.hint});
    struct frame done = {.kind = FRAME_DONE,
                         .queue = number,
                         .count = item.frame.kind == FRAME_PURGE ? item.frame.count : queue->ready,
                         .tag = item.frame.kind == FRAME_COUNT ? queue_consumers(&node->pool, queue) : 0,
                         .hint = item.frame.hint};
    if (item.frame.kind == FRAME_COUNT && queue->lends)
        done.tag += queue_holders(&node->pool, queue);
    reply_in_order(step, (uint16_t)item.node, &done, item.safety);
}

static void request_perform(struct step *step, uint16_t from, const struct frame *frame, struct content_ref content)
{
    if (frame->kind == FRAME_FORWARD)
        publish_perform(step, from, frame, content);
    else if (frame->kind == FRAME_RESUME)
        resume_perform(step, from, frame);
    else if (frame->kind == FRAME_CONSUME)
        subscribe_perform(step, from, frame);
    else
        consumer_perform(step, from, frame);
}

static bool request_is_possible(const struct leadership *leadership, const struct frame *frame)
{
    return leadership->accepts &&
           (leadership->stage == LEAD_SERVING || (frame->kind != FRAME_FORWARD && !frame_is_question(frame)));
}

/* A queue with rules must offer a new message to its consumers, which can need a choice. */
static bool lacks_pick(const struct step *step, uint16_t queue)
{
    return step->picks == 0 && queue_at(step->node, queue)->ruled && queue_picks(queue_at(step->node, queue));
}

static bool request_afford(struct step *step)
{
    bool prepaid = step->prepaid && step_has_room(step, COMMAND_OUTPUTS);
    step->prepaid = false;
    return prepaid || step_afford(step, COMMAND_OUTPUTS);
}

void leader_receive(struct step *step, uint16_t from, const struct frame *frame, struct content_ref content)
{
    struct node *node = step->node;
    struct leader *leader = leader_at(node, frame->queue);
    const struct leadership *leadership = leadership_at(node, frame->queue);
    if (frame->term != leader->term) { /* that session is over */
        mark_if(&node->marks, MARK_FORWARD_REFUSED, frame->kind == FRAME_FORWARD);
        content_release(&node->pool, content);
    } else if (leader->inbox.first == 0 && !queue_must_return(queue_at(node, frame->queue)) &&
               request_is_possible(leadership, frame) && !frame_is_question(frame) &&
               !has_task(step, frame->queue, frame) && !lacks_pick(step, frame->queue) && request_afford(step)) {
        request_perform(step, from, frame, content);
    } else {
        mark_if(&node->marks, MARK_ROUTING_WAITS, frame->kind == FRAME_FORWARD);
        mark_if(&node->marks, MARK_LOST_WHILE_SETTLING, frame->kind == FRAME_CANCEL && leader->inbox.first != 0);
        struct buffered *item = buffered_push(node, &leader->inbox, frame);
        item->node = from;
        item->content = content;
        broker_of(node)->entering += content.at != 0;
        work_add(node, WORK_SERVE, frame->queue);
    }
}

/* False: none precedes the next request. */
static bool task_serve(struct step *step, uint16_t queue, const struct frame *next)
{
    enum rule_task task = rule_task_next(step, queue, next);
    if (task == TASK_DELIVER)
        deliver(step, queue);
    else if (task != TASK_NONE && step_afford(step, COMMAND_OUTPUTS))
        rule_task_perform(step, queue, task);
    return task != TASK_NONE;
}

/* Returning messages come first, because they precede the next deliveries. Where deliveries need room in the log, they
 * alternate with publishes, which could otherwise take all of it. False: there is nothing to do now. */
static bool serve_next(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct leader *leader = leader_at(node, queue);
    const struct buffered *first = leader->inbox.first == 0 ? NULL : object_at(node, leader->inbox.first);
    if (queue_at(node, queue)->ruled && task_serve(step, queue, first == NULL ? NULL : &first->frame))
        return true;
    if (leadership_at(node, queue)->accepts && queue_must_return(queue_at(node, queue))) {
        if (step_afford(step, COMMAND_OUTPUTS))
            perform(step, queue, &(struct queue_command){.kind = QUEUE_RETURN});
    } else if (first == NULL || !request_is_possible(leadership_at(node, queue), &first->frame)) {
        return false;
    } else if (first->frame.kind == FRAME_FORWARD && queue_at(node, queue)->lends &&
               leadership_at(node, queue)->next_place % 2 == 0 && can_deliver(node, queue)) {
        deliver(step, queue);
    } else if (lacks_pick(step, queue)) {
        step->exhausted = true;
    } else if (frame_is_question(&first->frame)) {
        if (step_afford(step, DELIVERY_OUTPUTS))
            question_perform(step, queue);
    } else if (step_afford(step, COMMAND_OUTPUTS)) {
        struct buffered item = buffered_pop(node, &leader->inbox);
        broker_of(node)->entering -= item.content.at != 0;
        request_perform(step, (uint16_t)item.node, &item.frame, item.content);
    }
    return true;
}

void leaders_serve(struct step *step)
{
    struct node *node = step->node;
    for (uint16_t queue; (queue = work_next(node, WORK_SERVE, 0)) != QUEUE_NONE;) {
        while (serve_next(step, queue))
            if (step->exhausted)
                return;
        if (queue_at(node, queue)->ruled)
            rules_schedule(step, queue);
        leader_wake(node, queue_at(node, queue));
        work_done(node, WORK_SERVE, queue);
    }
}

/* ---- for rule_tasks.c ---- */

struct safety leader_perform(struct step *step, uint16_t queue, const struct queue_command *command)
{
    return perform(step, queue, command);
}

void leader_reply(struct step *step, uint16_t to, struct frame *frame, struct safety safety)
{
    reply_in_order(step, to, frame, safety);
}

bool leader_can_deliver(const struct node *node, uint16_t queue)
{
    return can_deliver(node, queue);
}

/* ---- sessions end ---- */

void buffered_drop(struct node *node, struct list *list, uint16_t of)
{
    struct list kept = {0};
    while (list->first != 0) {
        if (((const struct buffered *)object_at(node, list->first))->node != of) {
            list_push(&node->pool.arena, &kept, list_pop(&node->pool.arena, list));
            continue;
        }
        struct content_ref content = buffered_pop(node, list).content;
        broker_of(node)->entering -= content.at != 0;
        content_release(&node->pool, content);
    }
    *list = kept;
}

void leader_lose_node(struct node *node, uint16_t queue, uint16_t peer)
{
    struct leader *leader = leader_at(node, queue);
    if (leader->term == 0)
        return;
    buffered_drop(node, &leader->inbox, peer);
    buffered_drop(node, &leader->outbox, peer);
    *account_at(node, queue, peer) = (struct account){0};
    if (leader->leads)
        node_apply(node, queue, QUEUE_NODE_DOWN, peer);
    work_add(node, WORK_SERVE, queue);
    work_add(node, WORK_RELEASE, queue);
}

/* A new leader leaves lent messages with every node that is connected, suspected or not, until that node reports. */
void leader_review(struct node *node, uint16_t queue)
{
    const struct leadership *leadership = leadership_at(node, queue);
    struct leader *leader = leader_at(node, queue);
    uint32_t term = leadership->stage == LEAD_NONE ? 0 : leadership->term;
    if (leader->term != term) {
        leader->leads = 0;
        for (uint16_t of = 0; of < node->nodes; of++)
            leader_lose_node(node, queue, of);
        work_done(node, WORK_REMOTE, queue);
        leader->term = term;
        if (queue_at(node, queue)->ruled)
            rules_end(node, queue);
    }
    if (leadership->stage < LEAD_ACTIVE)
        return;
    uint32_t reporting = session_at(node, queue)->resumes ? node->open | 1U << node->node : 0;
    for (uint16_t of = 0; of < node->nodes && !leader->leads; of++)
        if (!(reporting >> of & 1))
            node_apply(node, queue, QUEUE_NODE_DOWN, of);
    leader->leads = 1;
    work_add(node, WORK_SERVE, queue);
}

void leaders_pause(struct node *node, uint16_t peer)
{
    for (uint16_t queue = 0; (queue = work_next(node, WORK_REMOTE, queue)) != QUEUE_NONE; queue++)
        node_apply(node, queue, QUEUE_PAUSE_NODE, peer);
}
