/* basic.publish: a message enters each queue that its exchange routes it to, once (AMQP 0-9-1, 3.1.3).
 *
 * A publish gets a pending confirm, and a routed copy for the session of each queue. Its confirm waits for all of them.
 * If one queue rejects the message, the confirm is negative and the other queues keep it, as in RabbitMQ.
 *
 * A message without a queue is confirmed at once, after its return if it is mandatory: a confirm is an answer and does
 * not prove storage. If a publisher has too many unconfirmed messages, or the memory of the node is full, the node
 * closes the connection, and the publisher sends its unconfirmed messages again. */
#include "models/broker/policy_state.h"
#include "models/contract/reroute.h"

/* ---- routed copies ---- */

static struct routed_copy *routed_copy_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static void routed_copy_end(struct node *node, uint32_t at, bool rejected)
{
    const struct routed_copy *routed = routed_copy_at(node, at);
    content_release(&node->pool, routed->content);
    pending_confirm_answer(node, routed->pending, rejected);
    arena_give(&node->pool.arena, at, UNITS_OF(struct routed_copy));
    broker_of(node)->routed_copies--;
}

static uint32_t sent_remove(struct node *node, struct session *session, uint32_t at)
{
    struct routed_copy *routed = routed_copy_at(node, at);
    *(routed->before != 0 ? &routed_copy_at(node, routed->before)->next : &session->sent.first) = routed->next;
    *(routed->next != 0 ? &routed_copy_at(node, routed->next)->before : &session->sent.last) = routed->before;
    routed->next = routed->before = 0;
    session->sent_count--;
    return at;
}

/* A publish without a confirm stays, because its client would not send it again. */
static void unsent_forget(struct node *node, uint16_t queue)
{
    struct list *unsent = &session_at(node, queue)->unsent, kept = {0};
    while (unsent->first != 0) {
        uint32_t at = list_pop(&node->pool.arena, unsent);
        const struct pending_confirm *pending = pending_at(node, routed_copy_at(node, at)->pending);
        bool forgets = pending->channel == 0 && pending->tag != 0 && pending->source == 0;
        mark_if(&node->marks, MARK_FORWARD_FORGOTTEN, forgets);
        if (forgets)
            routed_copy_end(node, at, false);
        else
            list_push(&node->pool.arena, &kept, at);
    }
    *unsent = kept;
    work_change(node, WORK_UNSENT, queue, kept.first != 0);
}

/* The log of a queue that lends has limited room. Further publishes wait here and not in the leader's inbox, where they
 * would hold up consumers and outlive their clients. */
static bool session_takes(const struct node *node, uint16_t queue)
{
    const struct session *session = session_at(node, queue);
    return session->leader != 0 && session->count == COUNT_KNOWN &&
           (!queue_at(node, queue)->lends || session->sent_count < broker_of(node)->sent_max);
}

/* `publish`: the frame of the client; NULL: the node has made the message, or it had to wait for a leader. */
static struct request_forward forward_of(struct content_ref content, const struct frame *publish)
{
    uint8_t flags = publish == NULL ? 0 : publish->flags & (FRAME_EARLY | FRAME_IDEMPOTENT | FRAME_RETRIES);
    return (struct request_forward){.content = content,
                                    .flags = flags,
                                    .gap = flags & FRAME_IDEMPOTENT ? publish->count : 0,
                                    .timeout_ms = flags & FRAME_RETRIES ? publish->epoch : 0};
}

static void routed_copy_send(struct step *step, uint16_t queue, uint32_t at, const struct frame *publish)
{
    struct node *node = step->node;
    struct session *session = session_at(node, queue);
    struct routed_copy *routed = routed_copy_at(node, at);
    struct content_ref content = routed->content;
    bool may_repeat = session->resumes || queue_at(node, queue)->continues;
    routed->content = may_repeat ? content_share(&node->pool, content) : (struct content_ref){0};
    routed->before = session->sent.last;
    list_push(&node->pool.arena, &session->sent, at);
    session->sent_count++;
    session_request(
        step, &(struct request){.kind = REQUEST_FORWARD, .queue = queue, .forward = forward_of(content, publish)});
}

void routed_copies_send(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct session *session = session_at(node, queue);
    bool unknown = session->count == COUNT_UNKNOWN && session->unsent.first != 0;
    if (session->leader != 0 && !session->asked && (unknown || session->count == COUNT_DOUBTED)) {
        session->asked = 1;
        session_request(step,
                        &(struct request){.kind = REQUEST_RESUME, .queue = queue, .resume = {.after_boot = unknown}});
    }
    uint32_t sent = 0;
    for (; session->unsent.first != 0 && session_takes(node, queue); sent++)
        routed_copy_send(step, queue, list_pop(&node->pool.arena, &session->unsent), NULL);
    work_change(node, WORK_UNSENT, queue, session->unsent.first != 0);
    if (session->defers)
        sync_requests_advance(step, queue, sent);
}

void routed_copies_answered(struct step *step, const struct reply *reply)
{
    struct node *node = step->node;
    struct session *session = session_at(node, reply->queue);
    struct reply_committed answer = reply->committed;
    CHECK(reply->kind == REPLY_COMMITTED);
    CHECK((uint64_t)answer.skipped + answer.count <= session->sent_count);
    uint32_t at = answer.skipped == 0 ? session->sent.first : session->sent.last;
    for (uint32_t older = session->sent_count - 1; answer.skipped != 0 && older > answer.skipped; older--)
        at = routed_copy_at(node, at)->before;
    if (answer.count == 0)
        pending_confirm_received(node, routed_copy_at(node, at)->pending);
    if (answer.retriable)
        pending_at(node, routed_copy_at(node, at)->pending)->retriable = 1;
    for (uint32_t i = 0, next; i < answer.count; i++, at = next) {
        next = routed_copy_at(node, at)->next;
        routed_copy_end(node, sent_remove(node, session, at), answer.rejected);
    }
    if (session->resumes && !answer.rejected)
        session->entered = (uint16_t)(session->entered + answer.count);
    if (session->unsent.first != 0 || session->defers)
        routed_copies_send(step, reply->queue);
}

void routed_copies_take_back(struct node *node, uint16_t queue)
{
    struct session *session = session_at(node, queue);
    struct list again = {0};
    while (session->sent.first != 0)
        list_push(&node->pool.arena, &again, sent_remove(node, session, session->sent.first));
    while (session->unsent.first != 0)
        list_push(&node->pool.arena, &again, list_pop(&node->pool.arena, &session->unsent));
    session->unsent = again;
    unsent_forget(node, queue);
}

/* The publishes of a node enter in their order, so the count tells which ones did. It can only be out of range if the
 * queue has lost committed entries. */
void routed_copies_resumed(struct step *step, const struct reply *reply)
{
    struct node *node = step->node;
    struct session *session = session_at(node, reply->queue);
    CHECK(reply->kind == REPLY_RESUMED && session->asked);
    uint32_t entered = (uint16_t)(reply->resumed.entered - session->entered);
    entered = entered <= session->sent_count ? entered : 0;
    mark_if(&node->marks, MARK_FORWARDER_ELECTED, entered > 0 && session->leader == 1 + node->node);
    mark_if(&node->marks, MARK_FORWARD_REPEATED, entered < session->sent_count);
    for (; entered > 0; entered--)
        routed_copy_end(node, sent_remove(node, session, session->sent.first), false);
    routed_copies_take_back(node, reply->queue);
    session->entered = reply->resumed.entered;
    session->count = COUNT_KNOWN;
    session->asked = 0;
    routed_copies_send(step, reply->queue);
}

/* With `unavailable: buffer`, the client must send them again, which it does on its next connection. */
void routed_copies_abandon(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct session *session = session_at(node, queue);
    while (session->sent.first != 0 || session->unsent.first != 0) {
        uint32_t at = session->sent.first != 0 ? sent_remove(node, session, session->sent.first)
                                               : list_pop(&node->pool.arena, &session->unsent);
        struct pending_confirm *pending = pending_at(node, routed_copy_at(node, at)->pending);
        uint32_t channel = pending->channel;
        pending->rejected |= pending->source != 0;
        mark_if(&node->marks, MARK_FORWARD_ABANDONED, channel != 0);
        if (channel != 0 && session->unavailable == UNAVAILABLE_BUFFER)
            connection_close(step, channel_at(node, channel)->slot);
        else if (channel != 0 && session->unavailable == UNAVAILABLE_NO_RESPONDERS)
            pending_confirm_lapse(step, routed_copy_at(node, at)->pending);
        routed_copy_end(node, at, session->unavailable != UNAVAILABLE_DROP || session->refusal == REFUSAL_DOWN);
    }
}

void routed_copies_forget(struct node *node)
{
    for (uint16_t queue = 0; (queue = work_next(node, WORK_UNSENT, queue)) != QUEUE_NONE; queue++)
        unsent_forget(node, queue);
}

/* ---- a publish ---- */

enum way { WAY_HERE, WAY_FORWARD, WAY_REDIRECT, WAY_REJECT, WAY_DROP };

/* NATS routes a publish to the leader as long as it knows its subscription, and a silent node cannot end that. */
static bool leader_is_only_silent(const struct node *node, const struct session *session)
{
    return session->unavailable == UNAVAILABLE_NO_RESPONDERS && session->leader != 0 &&
           (node->suspected >> (session->leader - 1) & 1) != 0;
}

/* A node that has not met a leader since its boot does not know whether the queue is unavailable. */
static enum way way_to(const struct node *node, uint16_t queue)
{
    const struct leadership *leadership = leadership_at(node, queue);
    const struct session *session = session_at(node, queue);
    if (leadership->stage == LEAD_SERVING)
        return WAY_HERE;
    if (!queue_exists(node, queue))
        return WAY_DROP;
    bool keeps_subscription = session->unavailable == UNAVAILABLE_NO_RESPONDERS; /* also without a majority */
    bool refuses = leadership->stage != LEAD_NONE && !keeps_subscription;
    bool away = leadership->had_leader && (leadership->leader == 0 || refuses);
    if (away && session->unavailable != UNAVAILABLE_BUFFER && !leader_is_only_silent(node, session))
        return session->unavailable == UNAVAILABLE_DROP ? WAY_DROP : WAY_REJECT;
    return session->redirects ? WAY_REDIRECT : WAY_FORWARD;
}

/* `pending` 0: nothing waits for the answer. */
static void routed_copy_post(struct step *step, uint16_t queue, struct content_ref content, uint32_t pending,
                             const struct frame *publish)
{
    struct node *node = step->node;
    struct session *session = session_at(node, queue);
    if (pending == 0) {
        struct request_forward forward = forward_of(content, publish);
        forward.no_reply = true;
        session_request(step, &(struct request){.kind = REQUEST_FORWARD, .queue = queue, .forward = forward});
        return;
    }
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct routed_copy));
    *routed_copy_at(node, at) = (struct routed_copy){.pending = pending, .content = content};
    broker_of(node)->routed_copies++;
    pending_at(node, pending)->waits++;
    if (session->unsent.first == 0 && session_takes(node, queue)) {
        routed_copy_send(step, queue, at, publish);
        return;
    }
    list_push(&node->pool.arena, &session->unsent, at);
    routed_copies_send(step, queue);
}

void refusal_observe(struct step *step, uint16_t queue, struct message message)
{
    message_unstamp(&message);
    message.route = queue;
    message.failures = 0;
    observe_or_defer(step, &(struct observation){.kind = OBSERVE_REFUSED, .queue = queue, .message = message});
}

static void routed_copy_refuse(struct step *step, uint16_t queue, const struct message *message, uint32_t pending)
{
    refusal_observe(step, queue, *message);
    pending_at(step->node, pending)->rejected = 1;
}

static bool has_room(struct node *node, uint32_t count)
{
    const struct broker *broker = broker_of(node);
    uint64_t most = node->pool.messages_max;
    bool room = (uint64_t)node->pool.messages + broker->entering + count <= most &&
                (uint64_t)broker->routed_copies + count <= most && broker->pending_confirms < most;
    node->full |= !room;
    return room;
}

/* A full quorum queue stops only the publishers that wait for its answers. */
bool publish_for(struct step *step, uint32_t pending, const struct message *message, const uint16_t *queues,
                 uint32_t count)
{
    struct node *node = step->node;
    bool reaches = true;
    if (!has_room(node, count))
        return false;
    struct content_ref content = content_new(&node->pool, message);
    for (uint32_t i = 0; i < count; i++) {
        const struct session *session = session_at(node, queues[i]);
        enum way way = way_to(node, queues[i]);
        if (way > WAY_REDIRECT || (way == WAY_REDIRECT && !session->forwards))
            reaches = false;
        else if (session->full && pending_at(node, pending)->source != 0)
            routed_copy_refuse(step, queues[i], message, pending);
        else
            routed_copy_post(step, queues[i], content_share(&node->pool, content), pending, NULL);
    }
    content_release(&node->pool, content);
    return reaches;
}

/* The channel of a publish; 0: the node cannot take it. */
static uint32_t publish_admit(struct node *node, uint16_t slot, const struct frame *frame, uint32_t count)
{
    const struct broker *broker = broker_of(node);
    const struct connection *connection = connection_at(node, slot);
    if (!has_room(node, count) || connection->unconfirmed + connection->unsent_count >= broker->unconfirmed_max)
        return 0;
    return channel_find(node, slot, frame->channel);
}

static void publish_forwarded(struct step *step, const struct channel *channel)
{
    const struct node *node = step->node;
    struct connection *connection = connection_at(node, channel->slot);
    if (broker_of(node)->first_publish_blocks && connection->first == FIRST_NONE &&
        !channel_has_errors(node, channel->number))
        connection->first = FIRST_WAITS;
    flow_review(step, channel);
}

void publish_to(struct step *step, uint16_t slot, const struct frame *frame, const uint16_t *queues, uint32_t count)
{
    struct node *node = step->node;
    uint32_t channel = publish_admit(node, slot, frame, count), ways = 0;
    bool tracked = frame->tag != 0, ring = false;
    if (channel == 0) {
        connection_close(step, slot);
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        ways |= 1U << way_to(node, queues[i]);
        tracked |= session_at(node, queues[i])->forwards || queue_at(node, queues[i])->lends;
        ring |= replication_has_ring(node, queues[i]);
        if (ways >> WAY_REDIRECT & 1) {
            connection_refuse(step, slot, queues[i], frame->tag);
            return;
        }
    }
    if (count == 0 && (frame->message.flags & MESSAGE_MANDATORY))
        connection_send(step, slot,
                        &(struct frame){.kind = FRAME_RETURN, .message = frame->message, .channel = frame->channel});
    uint32_t pending = tracked ? pending_confirm_new(node, channel, frame->tag, ring || (ways >> WAY_FORWARD & 1)) : 0;
    struct content_ref content = content_new(&node->pool, &frame->message);
    if (frame->hint != 0 && frame->hint <= TTL_MS_MAX + 1)
        message_stamp(content_at(&node->pool, content), (int64_t)frame->hint - 1);
    for (uint32_t i = 0; i < count; i++) {
        enum way way = way_to(node, queues[i]);
        if (way == WAY_HERE)
            channel_at(node, channel)->published = (uint16_t)(1 + queues[i]);
        if (way <= WAY_FORWARD && queue_at(node, queues[i])->ruled &&
            admission_refuses(node, channel_at(node, channel), queues[i], frame->flags & FRAME_MORE))
            routed_copy_refuse(step, queues[i], &frame->message, pending);
        else if (way <= WAY_FORWARD)
            routed_copy_post(step, queues[i], content_share(&node->pool, content), pending, frame);
    }
    content_release(&node->pool, content);
    if (pending != 0)
        pending_confirm_answer(node, pending, ways >> WAY_REJECT & 1);
    if (ways >> WAY_FORWARD & 1)
        publish_forwarded(step, channel_at(node, channel));
    else if (ring && pending != 0)
        flow_review(step, channel_at(node, channel));
    if (frame->flags & FRAME_LAST)
        admissions_end_commit(node, channel_at(node, channel));
}

/* The table of routes contains the end of each route's queues, then the queues. */
uint32_t route_queues(const struct node *node, const uint16_t *route, const uint16_t **ret_queues)
{
    const struct broker *broker = broker_of(node);
    uint32_t row = *route - node->queues;
    if (*route < node->queues || row >= broker->routes) {
        *ret_queues = route;
        return queue_exists(node, *route);
    }
    const uint32_t *ends = node_table(node, broker->route_table);
    uint32_t first = row == 0 ? 0 : ends[row - 1];
    *ret_queues = (const uint16_t *)(ends + broker->routes) + first;
    return ends[row] - first;
}

/* A producer without confirms would lose what it sends to another node than the leader. Kafka's clients know the leader
 * from their metadata. */
void recv_lookup(struct step *step, uint16_t slot, const struct frame *frame)
{
    const uint16_t *queues;
    uint32_t channel = channel_find(step->node, slot, frame->channel);
    if (channel == 0) {
        connection_close(step, slot);
        return;
    }
    uint32_t count = route_queues(step->node, &frame->queue, &queues);
    for (uint32_t i = 0; i < count; i++) {
        if (way_to(step->node, queues[i]) == WAY_REDIRECT) {
            connection_refuse(step, slot, queues[i], 0);
            return;
        }
        channel_at(step->node, channel)->published = (uint16_t)(1 + queues[i]);
    }
    flow_send(step, slot, frame->channel);
}

void recv_publish(struct step *step, uint16_t slot, const struct frame *frame)
{
    const uint16_t *queues;
    uint32_t count = route_queues(step->node, &frame->message.route, &queues);
    const struct reroutes *table = step->in->reroutes;
    const struct reroute *other =
        table == NULL ? NULL : reroutes_find(table, frame->message.producer, frame->message.sequence);
    if (other != NULL && other->from > 0) {
        queues = other->queues;
        count = other->count;
    }
    publish_to(step, slot, frame, queues, count);
}
