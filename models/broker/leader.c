/* Performs publishes, subscriptions and acknowledgements on the node that leads a queue. Each node passes on the
 * requests of its clients in an ordered stream, a session (session.h), and the leader performs them in the order of
 * their arrival. A request that must wait, for example for room in the log, stays in the inbox, and so do all later
 * ones.
 *
 * A reply to this node can cause the next request at once, so each function replies last. */
#include "models/broker/leader.h"

#include "models/broker/kafka/topics.h"
#include "models/broker/policy_state.h"

static uint8_t node_pauses(const struct node *node, uint16_t of)
{
    return (node->blocked >> of & 1) ? PAUSED_BY_NODE : 0;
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
        rule_state_at(node, queue)->gone |= node_bit(of);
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
    struct reply reply = {.kind = REPLY_DELIVER,
                          .queue = queue,
                          .consumer = effect->consumer,
                          .deliver = {.message = entry_copy(&node->pool, entry),
                                      .place = entry->place,
                                      .settled = account->settled,
                                      .redelivered = effect->redelivered}};
    message_unstamp(&reply.deliver.message);
    account->settled = 0;
    reply_in_order(step, consumer_node(effect->consumer), &reply, safety);
}

/* Returns when the effect is safe. */
static struct safety perform(struct step *step, uint16_t queue, const struct queue_command *command)
{
    struct node *node = step->node;
    CHECK(leader_at(node, queue)->term != 0);
    struct queue_effect effect = queue_apply(&node->pool, queue_at(node, queue), command);
    leader_wake(node, queue_at(node, queue));
    struct safety safety = {0};
    if (queue_at(node, queue)->ruled) {
        safety = policies_record(step, queue, command, &effect);
    } else if (queue_at(node, queue)->keeps) {
        safety = topic_record(step, queue, &effect);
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

static bool has_task(const struct step *step, uint16_t queue, const struct request *next)
{
    return queue_at(step->node, queue)->ruled && policy_task_next(step, queue, next) != TASK_NONE;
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
        if (queue_at(node, queue)->keeps) {
            broker->turn = queue + 1U < node->queues ? (uint16_t)(queue + 1) : 0;
            topic_work(step, queue);
            if (step->exhausted)
                return;
            continue;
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
static void publish_perform(struct step *step, uint16_t from, const struct request *request)
{
    struct node *node = step->node;
    const struct leadership *leadership = leadership_at(node, request->queue);
    const struct queue *queue = queue_at(node, request->queue);
    CHECK(request->forward.content.at != 0);
    struct queue_command command = {
        .kind = QUEUE_ENQUEUE, .node = from, .content = request->forward.content, .place = leadership->next_place};
    struct safety safety = {0};
    if ((request->forward.flags & FRAME_RETRIES) && retry_answer(step, from, request))
        return;
    bool early = (request->forward.flags & FRAME_EARLY) != 0;
    bool rejects = (leadership->rejects && !early) || pool_is_full(&node->pool);
    node->full |= pool_is_full(&node->pool);
    if (queue->ruled && !rejects)
        rejects = !policies_admit(step, request->queue, &command.content);
    if ((queue->lends || queue->ruled) && queue->ready == 0 && leadership->hidden == 0 && pick_afford(step, queue))
        command.tape = step->in->tape;
    if (rejects)
        content_release(&node->pool, request->forward.content);
    else
        safety = perform(step, request->queue, &command);
    if (early)
        safety.index = 0;
    if (rejects && queue->lends && from != node->node) /* RESUMED could not tell of a rejection that got lost */
        connection_close(step, peer_slot(node, from));
    else if (!request->forward.no_reply)
        publish_answer(step, request, from, rejects, safety);
}

static void resume_perform(struct step *step, uint16_t from, const struct request *request)
{
    CHECK(queue_at(step->node, request->queue)->lends);
    struct reply reply = {.kind = REPLY_RESUMED, .queue = request->queue, .resumed = {0}};
    struct safety safety =
        replication_count(step, request->queue, from, request->resume.after_boot, &reply.resumed.entered);
    reply_later(step->node, from, &reply, safety);
}

static void subscribe_perform(struct step *step, uint16_t from, const struct request *request)
{
    const struct request_consume *consume = &request->consume;
    CHECK(consumer_node(request->consumer) == from);
    struct queue_command command = {.kind = QUEUE_SUBSCRIBE,
                                    .pauses = node_pauses(step->node, from),
                                    .priority = consume->priority,
                                    .prefetch = consume->prefetch,
                                    .consumer = request->consumer,
                                    .hint = consume->dispatch_hint};
    struct safety safety = {0};
    command.pauses |= consume->paused ? PAUSED_BY_CLIENT : 0;
    if (consume->retired)
        command.pauses |= PAUSED_FOR_GOOD;
    else
        safety = replication_subscribe(step, request->queue, request->consumer, consume->priority, consume->known,
                                       &command.since);
    if (from != step->node->node)
        work_add(step->node, WORK_REMOTE, request->queue);
    perform(step, request->queue, &command);
    if (safety.index != 0)
        reply_later(step->node, from,
                    &(struct reply){.kind = REPLY_SUBSCRIBED, .queue = request->queue, .consumer = request->consumer},
                    safety);
}

static void ack_perform(struct step *step, uint16_t from, const struct request *request)
{
    const struct request_ack *ack = &request->ack;
    CHECK(ack->late || consumer_node(request->consumer) == from);
    struct queue_command command = {.kind = ack->late ? QUEUE_SETTLE : QUEUE_ANSWER,
                                    .answer = ack->outcome,
                                    .more = ack->more,
                                    .node = from,
                                    .consumer = request->consumer,
                                    .place = ack->place};
    if (session_at(step->node, request->queue)->resumes && command.answer < QUEUE_REQUEUED)
        account_at(step->node, request->queue, from)->settled++;
    if (command.answer == QUEUE_POSTPONED)
        command.due_ms = (uint64_t)step_ms_after(step, ack->wait_ms * NS_PER_MS);
    perform(step, request->queue, &command);
}

/* A delivery that never left the outbox does not count as failed. */
static void deliveries_withdraw(struct step *step, uint16_t queue, uint64_t consumer)
{
    const struct buffered *item;
    for (uint32_t at = leader_at(step->node, queue)->outbox.first; at != 0; at = item->next) {
        item = object_at(step->node, at);
        if (item->reply.kind == REPLY_DELIVER && item->reply.consumer == consumer)
            perform(step, queue,
                    &(struct queue_command){
                        .kind = QUEUE_WITHDRAW, .consumer = consumer, .place = item->reply.deliver.place});
    }
}

/* The requests that are just one command. */
static void command_perform(struct step *step, uint16_t from, const struct request *request)
{
    struct node *node = step->node;
    struct queue_command command = {.node = from, .consumer = request->consumer};
    struct reply reply = {.queue = request->queue, .consumer = request->consumer, .done = {0}};
    switch (request->kind) {
    case REQUEST_PASSED:
        CHECK(from == node->node);
        command.kind = QUEUE_PASSED;
        command.place = request->passed.place;
        command.answer = request->passed.rejected ? QUEUE_REJECTED : QUEUE_ACKNOWLEDGED;
        break;
    case REQUEST_QOS:
        command.kind = QUEUE_PREFETCH;
        command.prefetch = request->qos.prefetch;
        break;
    case REQUEST_FLOW:
        command.kind = QUEUE_PAUSE;
        command.pauses = request->flow.paused ? PAUSED_BY_CLIENT : 0;
        break;
    case REQUEST_HELD:
        command.kind = QUEUE_CLAIM;
        command.place = request->held.place;
        mark_hit(&node->marks, MARK_HELD_MESSAGE_REPORTED);
        mark_if(&node->marks, MARK_HELD_MESSAGE_GONE,
                queue_find(&node->pool, queue_at(node, request->queue), command.place).at == 0);
        break;
    case REQUEST_RETIRE:
        command.kind = QUEUE_RETIRE;
        reply.kind = REPLY_DONE;
        break;
    case REQUEST_CANCEL:
        CHECK(request->cancel.outcome == QUEUE_REQUEUED || request->cancel.outcome == QUEUE_FAILED);
        deliveries_withdraw(step, request->queue, request->consumer);
        command.kind = QUEUE_CANCEL;
        command.answer = request->cancel.outcome;
        command.more = request->cancel.more;
        reply.kind = REPLY_CANCELLED;
        break;
    default:
        CHECK(request->kind == REQUEST_REPORTED);
        command.kind = QUEUE_RECLAIM;
        break;
    }
    struct safety safety = perform(step, request->queue, &command);
    if (reply.kind != REPLY_NONE)
        reply_in_order(step, from, &reply, safety);
    else if (request->kind == REQUEST_REPORTED && queue_at(node, request->queue)->ruled)
        policies_reported(step, request->queue, from);
}

/* The first request in the inbox. A purge stays there, and counts its messages, until it has removed them all. */
static void sync_request_perform(struct step *step, uint16_t number)
{
    struct node *node = step->node;
    struct queue *queue = queue_at(node, number);
    struct buffered *first = object_at(node, leader_at(node, number)->inbox.first);
    CHECK(request_is_sync(&first->request));
    if (first->request.kind == REQUEST_PURGE && queue->ready > 0) {
        first->purged++;
        first->safety = perform(step, number, &(struct queue_command){.kind = QUEUE_DISCARD, .reason = REMOVAL_PURGED});
        return;
    }
    struct buffered item = buffered_pop(node, &leader_at(node, number)->inbox);
    const struct request *request = &item.request;
    if (request->kind == REQUEST_PURGE)
        queue_purged(&node->pool, queue);
    if (request->kind == REQUEST_GET && queue->ready > 0 && head_is_visible(node, queue))
        perform(step, number, &(struct queue_command){.kind = QUEUE_GET, .consumer = request->consumer});
    struct reply reply = {.kind = REPLY_DONE,
                          .queue = number,
                          .consumer = request->consumer,
                          .done = {.messages = request->kind == REQUEST_PURGE ? item.purged : queue->ready}};
    if (request->kind == REQUEST_COUNT)
        reply.done.consumers =
            queue_consumers(&node->pool, queue) + (queue->lends ? queue_holders(&node->pool, queue) : 0);
    reply_in_order(step, (uint16_t)item.node, &reply, item.safety);
}

static void request_perform(struct step *step, uint16_t from, const struct request *request)
{
    if (request->kind == REQUEST_FORWARD)
        publish_perform(step, from, request);
    else if (request->kind == REQUEST_ACK)
        ack_perform(step, from, request);
    else if (request->kind == REQUEST_RESUME)
        resume_perform(step, from, request);
    else if (request->kind == REQUEST_CONSUME)
        subscribe_perform(step, from, request);
    else
        command_perform(step, from, request);
}

static bool request_is_possible(const struct leadership *leadership, const struct request *request)
{
    return leadership->accepts &&
           (leadership->stage == LEAD_SERVING || (request->kind != REQUEST_FORWARD && !request_is_sync(request)));
}

/* A queue with rules must offer a new message to its consumers, which can need a choice. */
static bool lacks_pick(const struct step *step, uint16_t queue)
{
    return step->picks == 0 && queue_at(step->node, queue)->ruled && queue_picks(queue_at(step->node, queue));
}

static bool lacks_note(const struct step *step, uint16_t queue, const struct request *request)
{
    return queue_at(step->node, queue)->keeps && topic_precedes(step, queue, request);
}

static bool request_afford(struct step *step)
{
    bool prepaid = step->prepaid && step_has_room(step, COMMAND_OUTPUTS);
    step->prepaid = false;
    return prepaid || step_afford(step, COMMAND_OUTPUTS);
}

void leader_receive(struct step *step, uint16_t from, const struct request *request)
{
    struct node *node = step->node;
    struct leader *leader = leader_at(node, request->queue);
    const struct leadership *leadership = leadership_at(node, request->queue);
    bool publishes = request->kind == REQUEST_FORWARD;
    if (request->term != leader->term) { /* that session is over */
        mark_if(&node->marks, MARK_FORWARD_REFUSED, publishes);
        if (publishes)
            content_release(&node->pool, request->forward.content);
    } else if (leader->inbox.first == 0 && !queue_must_return(queue_at(node, request->queue)) &&
               request_is_possible(leadership, request) && !request_is_sync(request) &&
               !lacks_note(step, request->queue, request) && !has_task(step, request->queue, request) &&
               !lacks_pick(step, request->queue) && request_afford(step)) {
        request_perform(step, from, request);
    } else {
        CHECK(from == node->node || peer_is_open(node, from));
        mark_if(&node->marks, MARK_ROUTING_WAITS, publishes);
        mark_if(&node->marks, MARK_LOST_WHILE_SETTLING,
                (request->kind == REQUEST_CANCEL || request->kind == REQUEST_RETIRE) && leader->inbox.first != 0);
        struct buffered *item = buffered_add(node, &leader->inbox);
        request_store(&item->request, request);
        item->node = from;
        broker_of(node)->entering += publishes;
        work_add(node, WORK_SERVE, request->queue);
    }
}

/* False: none precedes the next request. */
static bool task_serve(struct step *step, uint16_t queue, const struct request *next)
{
    enum policy_task task = policy_task_next(step, queue, next);
    if (task == TASK_DELIVER)
        deliver(step, queue);
    else if (task != TASK_NONE && step_afford(step, COMMAND_OUTPUTS))
        policy_task_perform(step, queue, task);
    return task != TASK_NONE;
}

/* Returning messages come first, because they precede the next deliveries. Where deliveries need room in the log, they
 * alternate with publishes, which could otherwise take all of it. False: there is nothing to do now. */
static bool serve_next(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct leader *leader = leader_at(node, queue);
    const struct buffered *first = leader->inbox.first == 0 ? NULL : object_at(node, leader->inbox.first);
    if (queue_at(node, queue)->ruled && task_serve(step, queue, first == NULL ? NULL : &first->request))
        return true;
    if (leadership_at(node, queue)->accepts && queue_must_return(queue_at(node, queue))) {
        if (step_afford(step, COMMAND_OUTPUTS))
            perform(step, queue, &(struct queue_command){.kind = QUEUE_RETURN});
    } else if (first == NULL || !request_is_possible(leadership_at(node, queue), &first->request)) {
        return false;
    } else if (first->request.kind == REQUEST_FORWARD && queue_at(node, queue)->lends &&
               leadership_at(node, queue)->next_place % 2 == 0 && can_deliver(node, queue)) {
        deliver(step, queue);
    } else if (lacks_note(step, queue, &first->request)) {
        topic_prepare(step, queue, &first->request);
    } else if (lacks_pick(step, queue)) {
        step->exhausted = true;
    } else if (request_is_sync(&first->request)) {
        if (step_afford(step, DELIVERY_OUTPUTS))
            sync_request_perform(step, queue);
    } else if (step_afford(step, COMMAND_OUTPUTS)) {
        struct buffered item = buffered_pop(node, &leader->inbox);
        broker_of(node)->entering -= item.request.kind == REQUEST_FORWARD;
        request_perform(step, (uint16_t)item.node, &item.request);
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
            policies_schedule(step, queue);
        leader_wake(node, queue_at(node, queue));
        work_done(node, WORK_SERVE, queue);
    }
}

/* ---- for policy_tasks.c and topics.c ---- */

struct safety leader_perform(struct step *step, uint16_t queue, const struct queue_command *command)
{
    return perform(step, queue, command);
}

bool leader_can_deliver(const struct node *node, uint16_t queue)
{
    return can_deliver(node, queue);
}

/* ---- sessions end ---- */

static void inbox_drop(struct node *node, struct list *inbox, uint16_t of)
{
    const struct buffered *item;
    for (uint32_t at = inbox->first; at != 0; at = item->next) {
        item = object_at(node, at);
        if (item->node != of || item->request.kind != REQUEST_FORWARD)
            continue;
        broker_of(node)->entering--;
        content_release(&node->pool, item->request.forward.content);
    }
    buffered_drop(node, inbox, of);
}

void leader_lose_node(struct node *node, uint16_t queue, uint16_t peer)
{
    struct leader *leader = leader_at(node, queue);
    CHECK(peer < node->nodes);
    if (leader->term == 0)
        return;
    inbox_drop(node, &leader->inbox, peer);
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
            policies_end(node, queue);
    }
    if (leadership->stage < LEAD_ACTIVE)
        return;
    node_set reporting = session_at(node, queue)->resumes ? node->open | node_bit(node->node) : 0;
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
