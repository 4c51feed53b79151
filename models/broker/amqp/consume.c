/* basic.consume, with the prefetch of basic.qos, and the answers of consumers: basic.ack, basic.nack, basic.reject. The
 * node of a client numbers its deliveries; the queue knows them by their places.
 *
 * A consumer of a queue that does not exist (404 NOT_FOUND), or with a number that is in use on its connection (530
 * NOT_ALLOWED), closes the connection. So does an unknown delivery tag, which was never delivered or is settled already
 * (406 PRECONDITION_FAILED, 1.8.3.13). As in RabbitMQ, the tag of a multiple acknowledgement must be outstanding; 0
 * covers all. models/contract/requests.h describes the channels whose errors leave their connection open. */
#include "models/broker/kafka/topics.h"
#include "models/broker/policy_state.h"
#include "models/contract/retries.h"

static struct delivery *delivery_at(const struct node *node, uint32_t at)
{
    return object_at(node, at);
}

static uint16_t subscription_number(const struct subscription *subscription)
{
    return (uint16_t)(subscription->name >> 16);
}

void subscription_request(struct step *step, const struct subscription *subscription, struct request *request)
{
    request->queue = subscription->queue;
    request->consumer = subscription->name;
    session_request(step, request);
}

static bool is_paused(const struct node *node, const struct subscription *subscription)
{
    const struct channel *channel = channel_at(node, subscription->channel);
    return connection_at(node, channel->slot)->paused || (channel->limited && !subscription->auto_ack);
}

static void subscribe(struct step *step, const struct subscription *subscription, bool paused)
{
    CHECK(subscription->channel != 0);
    struct request_consume consume = {
        .dispatch_hint = subscription->dispatch_hint,
        .prefetch = prefetch_of(channel_at(step->node, subscription->channel), subscription),
        .priority = subscription->priority,
        .paused = paused,
        .retired = subscription->retired,
        .known = subscription->known,
    };
    subscription_request(step, subscription, &(struct request){.kind = REQUEST_CONSUME, .consume = consume});
}

static void flow_request(struct step *step, const struct subscription *subscription, bool paused)
{
    subscription_request(step, subscription, &(struct request){.kind = REQUEST_FLOW, .flow = {.paused = paused}});
}

/* ---- consumers come and go ---- */

static bool number_is_used(const struct node *node, uint16_t slot, uint16_t number)
{
    for (uint32_t at = connection_at(node, slot)->channels; at != 0; at = channel_at(node, at)->next)
        for (uint32_t of = channel_at(node, at)->subscriptions; of != 0; of = subscription_at(node, of)->next)
            if (subscription_number(subscription_at(node, of)) == number && !subscription_at(node, of)->retired)
                return true;
    return false;
}

/* NULL: there are too many. */
static struct subscription *subscription_new(struct node *node, uint32_t channel, const struct frame *frame)
{
    struct broker *broker = broker_of(node);
    struct omap *all = &session_at(node, frame->queue)->subscriptions;
    uint64_t name = consumer_name(node->node, channel_at(node, channel)->slot, frame->consumer, 0);
    if (omap_get(&node->pool.arena, all, name) != 0) {
        mark_hit(&node->marks, MARK_RELAY_SLOT_REUSED);
        name = omap_run_end(&node->pool.arena, all, name, name + UINT16_MAX) + 1;
    }
    if ((uint16_t)name == UINT16_MAX ||
        broker->subscriptions >= (uint64_t)broker->connections + node->pool.messages_max)
        return NULL;
    uint32_t *link = &channel_at(node, channel)->subscriptions;
    while (*link != 0 && subscription_at(node, *link)->name < name)
        link = &subscription_at(node, *link)->next;
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct subscription));
    bool auto_ack = (frame->flags & FRAME_AUTO_ACK) != 0;
    *subscription_at(node, at) = (struct subscription){.next = *link,
                                                       .channel = channel,
                                                       .name = name,
                                                       .dispatch_hint = frame->hint,
                                                       .prefetch = auto_ack ? 0 : frame->count,
                                                       .queue = frame->queue,
                                                       .auto_ack = auto_ack};
    *link = at;
    pool_put(&node->pool, all, name, at);
    broker->subscriptions++;
    return subscription_at(node, at);
}

struct subscription *subscription_begin(struct step *step, uint32_t channel, const struct frame *frame, bool asker)
{
    struct subscription *subscription = subscription_new(step->node, channel, frame);
    if (subscription == NULL)
        return NULL;
    channel_at(step->node, channel)->consumes = 1;
    subscription->priority = (int16_t)frame->tag;
    subscription->retired = subscription->asker = asker;
    timeout_subscribe(step, subscription);
    subscribe(step, subscription, is_paused(step->node, subscription));
    return subscription;
}

static void cancel_send(struct step *step, uint16_t slot, uint16_t channel, uint16_t queue, uint16_t consumer)
{
    connection_send(step, slot,
                    &(struct frame){.kind = FRAME_CANCEL, .queue = queue, .channel = channel, .consumer = consumer});
}

/* False: no such consumer holds messages. A classic queue of RabbitMQ gives the new consumer its whole prefetch, and
 * more for each answer with its tag (ack_from_queue/3 in rabbit_limiter.erl). */
static bool subscription_continue(struct step *step, const struct channel *channel, const struct frame *frame)
{
    const struct node *node = step->node;
    for (uint32_t at = channel->subscriptions; at != 0; at = subscription_at(node, at)->next) {
        struct subscription *subscription = subscription_at(node, at);
        if (subscription_number(subscription) != frame->consumer || subscription->queue != frame->queue ||
            subscription->asker || subscription->asks != FRAME_NONE)
            continue;
        subscription->auto_ack = (frame->flags & FRAME_AUTO_ACK) != 0;
        subscription->prefetch = frame->count;
        if (!queue_at(node, frame->queue)->lends)
            subscription->prefetch =
                subscription->auto_ack || frame->count == 0 ? 0 : frame->count + subscription->holds;
        subscription->priority = (int16_t)frame->tag;
        subscription->retired = subscription->known = 0;
        subscribe(step, subscription, is_paused(node, subscription));
        return true;
    }
    return false;
}

/* RabbitMQ closes the channel with 404 NOT_FOUND (with/4 in rabbit_amqqueue.erl), and the client tries another node. A
 * node that has not met the queue's node since its boot does not know whether it is away. */
static bool queue_is_absent(const struct node *node, uint16_t queue)
{
    const struct leadership *leadership = leadership_at(node, queue);
    uint8_t refusal = session_at(node, queue)->refusal;
    if (refusal == REFUSAL_NEVER || leadership->leader != 0 || !leadership->had_leader)
        return false;
    return refusal == REFUSAL_DOWN || (broker_of(node)->leaving >> (replication_hint(node, queue) - 1) & 1) != 0;
}

void recv_consume(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct node *node = step->node;
    if (!queue_exists(node, frame->queue) && channel_has_errors(node, frame->channel)) {
        cancel_send(step, slot, frame->channel, frame->queue, frame->consumer);
        return;
    }
    uint32_t channel = queue_exists(node, frame->queue) ? channel_find(node, slot, frame->channel) : 0;
    if (channel != 0 && leadership_at(node, frame->queue)->stage != LEAD_SERVING &&
        session_at(node, frame->queue)->redirects) {
        connection_refuse(step, slot, frame->queue, 0);
        return;
    }
    if (channel != 0 && queue_is_absent(node, frame->queue)) {
        step_send(step, slot, &(struct frame){.kind = FRAME_NOT_LEADER, .queue = frame->queue});
        connection_close(step, slot);
        return;
    }
    bool valid = channel != 0 && !number_is_used(node, slot, frame->consumer);
    if (valid && (frame->flags & FRAME_FIRST) && subscription_continue(step, channel_at(node, channel), frame))
        return;
    if (!valid || !subscription_begin(step, channel, frame, false))
        connection_close(step, slot);
}

void subscription_free(struct node *node, uint16_t queue, uint64_t name)
{
    uint32_t at = omap_remove(&node->pool.arena, &session_at(node, queue)->subscriptions, name);
    CHECK(subscription_at(node, at)->channel == 0);
    arena_give(&node->pool.arena, at, UNITS_OF(struct subscription));
    broker_of(node)->subscriptions--;
}

/* It has left channel.unacked. Returns whether it was overdue. */
static bool delivery_leave(const struct node *node, struct delivery *delivery)
{
    subscription_at(node, delivery->subscription)->holds--;
    delivery->due_ms = 0;
    if (!delivery->overdue)
        return false;
    delivery->overdue = 0;
    policy_state_of(node)->overdue--;
    return true;
}

static void deliveries_forget(struct node *node, uint32_t at)
{
    struct arena *block = &node->pool.arena;
    const struct subscription *subscription = subscription_at(node, at);
    struct channel *channel = channel_at(node, subscription->channel);
    uint32_t held;
    for (uint64_t tag = 0; subscription->holds > 0 && omap_ceiling(block, &channel->unacked, tag, &tag, &held); tag++) {
        if (delivery_at(node, held)->subscription != at)
            continue;
        delivery_leave(node, delivery_at(node, held));
        arena_give(block, omap_remove(block, &channel->unacked, tag), UNITS_OF(struct delivery));
    }
}

/* Takes a consumer and its deliveries from its channel. The queue returns these messages by itself. */
static void subscription_cancel(struct step *step, uint32_t at, bool more)
{
    struct node *node = step->node;
    struct subscription *subscription = subscription_at(node, at);
    struct channel *channel = channel_at(node, subscription->channel);
    uint32_t *link = &channel->subscriptions;
    bool evicted = leadership_at(node, subscription->queue)->stage == LEAD_ACTIVE;
    struct request_cancel cancel = {.outcome = evicted ? QUEUE_REQUEUED : QUEUE_FAILED, .more = more};
    if (subscription->spared)
        cancel.outcome = QUEUE_REQUEUED;
    withheld_return(step, subscription);
    deliveries_requeue(step, at, cancel.outcome);
    deliveries_forget(node, at);
    while (*link != at)
        link = &subscription_at(node, *link)->next;
    *link = subscription->next;
    subscription->next = subscription->channel = 0;
    if (session_at(node, subscription->queue)->leader == 0)
        subscription_free(node, subscription->queue, subscription->name);
    else
        subscription_request(step, subscription, &(struct request){.kind = REQUEST_CANCEL, .cancel = cancel});
}

void subscription_tidy(struct step *step, uint32_t at)
{
    const struct subscription *subscription = subscription_at(step->node, at);
    if (subscription->retired && subscription->holds == 0 && subscription->asks == FRAME_NONE)
        subscription_cancel(step, at, false);
}

static bool queue_recurs(const struct node *node, const struct subscription *subscription)
{
    for (uint32_t at = subscription->next; at != 0; at = subscription_at(node, at)->next)
        if (subscription_at(node, at)->queue == subscription->queue)
            return true;
    return false;
}

/* Each queue takes all messages of the channel back before it drops or delivers one. */
void subscriptions_close(struct step *step, struct channel *channel)
{
    for (uint32_t at; (at = channel->subscriptions) != 0;)
        subscription_cancel(step, at, queue_recurs(step->node, subscription_at(step->node, at)));
}

void subscriptions_flow(struct step *step, const struct channel *channel)
{
    const struct node *node = step->node;
    for (uint32_t of = channel->subscriptions; of != 0; of = subscription_at(node, of)->next)
        flow_request(step, subscription_at(node, of), is_paused(node, subscription_at(node, of)));
}

void subscriptions_pause(struct step *step, uint16_t slot, bool paused)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    if (connection->paused == paused)
        return;
    connection->paused = paused;
    if (!paused && node_has_topics(node))
        topics_resume(node, slot);
    for (uint32_t at = connection->channels; at != 0; at = channel_at(node, at)->next)
        subscriptions_flow(step, channel_at(node, at));
}

/* ---- deliveries and answers ---- */

/* Translates the flags of a client's ACK. An overdue answer could not end a batch, so a queue whose timeout redelivers
 * has no batches. */
static struct request_ack ack_of_client(const struct node *node, uint16_t queue, const struct frame *frame)
{
    uint8_t flags = frame->flags;
    bool multiple = (flags & FRAME_MULTIPLE) != 0, nack = (flags & FRAME_NACK) != 0;
    if (!(flags & FRAME_NEGATIVE) || !(flags & FRAME_REQUEUE))
        return (struct request_ack){.outcome = flags & FRAME_NEGATIVE ? QUEUE_REJECTED : QUEUE_ACKNOWLEDGED,
                                    .by_multiple = multiple,
                                    .by_nack = nack};
    const struct queue_rules *rules = rules_of(&node->pool, queue);
    if (flags & FRAME_DELAYED) {
        uint32_t wait_ms = queue_delays_retries(&node->pool, queue) ? frame->count : 0;
        return (struct request_ack){.outcome = wait_ms != 0 ? QUEUE_POSTPONED : QUEUE_REQUEUED, .wait_ms = wait_ms};
    }
    bool rejects = !multiple && !nack;
    bool counts = rules->counted_requeues == COUNTS_ALL || (rules->counted_requeues == COUNTS_REJECTS && rejects);
    return (struct request_ack){.outcome = counts ? QUEUE_FAILED : QUEUE_REQUEUED,
                                .more = (flags & FRAME_MORE) && !multiple && !rules->timeout_redelivers};
}

/* A settlement is kept until it is committed. A requeue need not be: the next leader returns all unreported
 * messages. */
static void delivery_answer(struct step *step, uint32_t at, const struct frame *ack)
{
    struct node *node = step->node;
    struct delivery *delivery = delivery_at(node, at);
    uint32_t holder = delivery->subscription;
    const struct subscription *subscription = subscription_at(node, delivery->subscription);
    struct session *session = session_at(node, subscription->queue);
    CHECK(holder != 0);
    if (delivery->place == 0) {
        delivery_leave(node, delivery);
        arena_give(&node->pool.arena, at, UNITS_OF(struct delivery));
        return;
    }
    struct request request = {.kind = REQUEST_ACK, .ack = ack_of_client(node, subscription->queue, ack)};
    request.ack.place = delivery->place;
    request.ack.late = delivery_leave(node, delivery);
    mark_if(&node->marks, MARK_ANSWER_DURING_REPORT, session->leader == 0);
    if (session->resumes && request.ack.outcome < QUEUE_REQUEUED) {
        delivery->subscription = 0;
        delivery->outcome = request.ack.outcome;
        list_push(&node->pool.arena, &session->settled, at);
    } else {
        arena_give(&node->pool.arena, at, UNITS_OF(struct delivery));
    }
    subscription_request(step, subscription, &request);
    subscription_tidy(step, holder);
}

void recv_ack(struct step *step, uint16_t slot, const struct frame *frame)
{
    struct arena *block = &step->node->pool.arena;
    uint32_t at = channel_find(step->node, slot, frame->channel);
    if (at == 0) {
        connection_close(step, slot);
        return;
    }
    struct channel *channel = channel_at(step->node, at);
    bool multiple = (frame->flags & FRAME_MULTIPLE) != 0, all = multiple && frame->tag == 0;
    uint32_t named = omap_remove(block, &channel->unacked, frame->tag);
    uint64_t tag;
    if (named == 0 && !all && !(channel->cancelled && frame->tag < channel->next_tag)) {
        channel_fail(step, channel, CHANNEL_UNKNOWN_TAG, frame->tag);
        return;
    }
    while (multiple && omap_ceiling(block, &channel->unacked, 0, &tag, &at) && (all || tag < frame->tag))
        delivery_answer(step, omap_remove(block, &channel->unacked, tag), frame);
    if (named != 0)
        delivery_answer(step, named, frame);
    if (channel->prefetch != 0)
        prefetch_review(step, channel);
}

static void settled_forget_first(struct node *node, struct session *session)
{
    arena_give(&node->pool.arena, list_pop(&node->pool.arena, &session->settled), UNITS_OF(struct delivery));
}

void subscription_delivered(struct step *step, const struct reply *reply)
{
    struct node *node = step->node;
    struct session *session = session_at(node, reply->queue);
    CHECK(reply->kind == REPLY_DELIVER);
    uint32_t taker = subscription_find(node, reply->queue, reply->consumer);
    const struct subscription *subscription = subscription_at(node, taker);
    for (uint32_t i = 0; i < reply->deliver.settled; i++)
        settled_forget_first(node, session);
    mark_if(&node->marks, MARK_DELIVERY_AFTER_CANCEL, subscription->channel == 0);
    if (subscription->channel == 0)
        return;
    struct channel *channel = channel_at(node, subscription->channel);
    if (channel->limited && !subscription->auto_ack && !subscription->asker)
        reply_store(&buffered_add(node, &channel->withheld)->reply, reply);
    else
        subscription_hand(step, taker, &reply->deliver);
    if (channel->prefetch != 0)
        prefetch_review(step, channel);
}

void subscription_hand(struct step *step, uint32_t taker, const struct reply_deliver *deliver)
{
    struct node *node = step->node;
    struct subscription *subscription = subscription_at(node, taker);
    struct channel *channel = channel_at(node, subscription->channel);
    CHECK(subscription->channel != 0);
    subscription->holds++;
    if (subscription->asker)
        subscription->got = 1;
    uint64_t tag = channel->next_tag++;
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct delivery));
    *delivery_at(node, at) = (struct delivery){.subscription = taker, .place = deliver->place & PLACE_MASK};
    connection_send(step, channel->slot,
                    &(struct frame){.kind = FRAME_DELIVER,
                                    .flags = (deliver->redelivered ? FRAME_REDELIVERED : 0) |
                                             (subscription->asker ? FRAME_FIRST : 0) |
                                             (deliver->place == 0 ? FRAME_LAST : 0),
                                    .queue = subscription->queue,
                                    .tag = tag,
                                    .message = deliver->message,
                                    .channel = channel->number,
                                    .consumer = subscription_number(subscription)});
    if (!subscription->auto_ack) {
        pool_put(&node->pool, &channel->unacked, tag, at);
        delivery_at(node, at)->overdue = deliver->place == 0;
        if (deliver->place == 0)
            policy_state_of(node)->overdue++;
        else if (subscription->timed)
            timeout_begin(step, subscription, delivery_at(node, at));
        return;
    }
    struct observation *seen = step_report(step, OBSERVE_DISPATCHED, subscription->queue);
    seen->connection = channel->slot;
    seen->tag = tag;
    seen->value = deliver->place;
    seen->message = deliver->message;
    step->prepaid = true;
    static const struct frame automatic_ack = {.kind = FRAME_ACK};
    delivery_answer(step, at, &automatic_ack);
}

/* ---- sessions begin and end ---- */

/* The consumer is paused until the leader has counted its messages. */
static void subscription_report(struct step *step, uint32_t at)
{
    const struct node *node = step->node;
    const struct subscription *subscription = subscription_at(node, at);
    const struct channel *channel = channel_at(node, subscription->channel);
    bool paused = is_paused(node, subscription), holds = channel->unacked.count > 0;
    uint32_t held;
    subscribe(step, subscription, paused || holds);
    for (uint64_t tag = 0; omap_ceiling(&node->pool.arena, &channel->unacked, tag, &tag, &held); tag++)
        if (delivery_at(node, held)->subscription == at && !delivery_at(node, held)->overdue)
            subscription_request(step, subscription,
                                 &(struct request){.kind = REQUEST_HELD, .held = {delivery_at(node, held)->place}});
    if (holds && !paused)
        flow_request(step, subscription, false);
}

/* The leader of term 1 has made all deliveries itself, so it needs no REPORTED. */
void subscriptions_report(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    const struct session *session = session_at(node, queue);
    uint32_t at;
    CHECK(session->leader != 0);
    mark_if(&node->marks, MARK_ANSWER_REPORTED, session->settled.first != 0);
    for (at = session->settled.first; at != 0; at = delivery_at(node, at)->next) {
        const struct delivery *delivery = delivery_at(node, at);
        struct request_ack ack = {.place = delivery->place, .outcome = delivery->outcome, .late = true};
        session_request(step, &(struct request){.kind = REQUEST_ACK, .queue = queue, .ack = ack});
    }
    for (uint64_t name = 0; omap_ceiling(&node->pool.arena, &session->subscriptions, name, &name, &at); name++)
        subscription_report(step, at);
    if (session->resumes && (session->term > 1 || session->reports))
        session_request(step, &(struct request){.kind = REQUEST_REPORTED, .queue = queue});
}

static void subscription_interrupt(struct step *step, uint32_t at)
{
    struct subscription *subscription = subscription_at(step->node, at);
    struct channel *channel = channel_at(step->node, subscription->channel);
    if (subscription->asks != FRAME_NONE)
        sync_request_interrupt(step, subscription);
    if (session_at(step->node, subscription->queue)->resumes) {
        subscription->outlived = queue_at(step->node, subscription->queue)->repeats_missed;
        subscription_tidy(step, at);
        return;
    }
    channel->cancelled = 1;
    if (subscription->retired) {
        subscription_cancel(step, at, false);
    } else if (queue_at(step->node, subscription->queue)->continues) {
        deliveries_forget(step->node, at);
        subscription->known = 0;
    } else {
        cancel_send(step, channel->slot, channel->number, subscription->queue, subscription_number(subscription));
        subscription_cancel(step, at, false);
    }
    prefetch_review(step, channel);
}

void subscriptions_interrupt(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct session *session = session_at(node, queue);
    uint32_t at;
    CHECK(session->leader == 0);
    for (uint64_t name = 0; omap_ceiling(&node->pool.arena, &session->subscriptions, name, &name, &at); name++) {
        if (subscription_at(node, at)->channel == 0)
            subscription_free(node, queue, name);
        else
            withheld_return(step, subscription_at(node, at));
    }
    for (uint64_t name = 0; omap_ceiling(&node->pool.arena, &session->subscriptions, name, &name, &at); name++)
        subscription_interrupt(step, at);
    while (!session->resumes && session->settled.first != 0)
        settled_forget_first(node, session);
}
