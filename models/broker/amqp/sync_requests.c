/* Handles the synchronous AMQP requests of clients, such as basic.get, basic.cancel and queue.purge
 * (models/contract/requests.h). The leader of the queue must answer them.
 *
 * A request to a queue belongs to a subscription that takes no messages by itself: a consumer that its client has
 * cancelled, or an asker, which stands for the channel. So the messages of basic.get are held, reported and returned
 * like all others. The subscription ends when it has neither a request nor a message. */
#include "models/broker/session.h"

static void done_send(struct step *step, uint16_t slot, const struct frame *request, uint8_t flags)
{
    connection_send(step, slot,
                    &(struct frame){.kind = FRAME_DONE,
                                    .flags = flags,
                                    .queue = request->queue,
                                    .channel = request->channel,
                                    .consumer = request->consumer,
                                    .hint = request->kind});
}

/* ---- requests go to the leader ---- */

/* A GET whose message has arrived in an earlier session lacks only the count. */
static enum request_kind sync_request_kind(const struct subscription *subscription)
{
    if (subscription->asks == FRAME_CANCEL)
        return REQUEST_RETIRE;
    if (subscription->asks == FRAME_COUNT || subscription->got)
        return REQUEST_COUNT;
    CHECK(subscription->asks == FRAME_GET || subscription->asks == FRAME_PURGE);
    return subscription->asks == FRAME_GET ? REQUEST_GET : REQUEST_PURGE;
}

static void sync_request_send(struct step *step, struct subscription *subscription)
{
    subscription->behind = 0;
    subscription_request(step, subscription, &(struct request){.kind = (uint16_t)sync_request_kind(subscription)});
}

static bool session_is_clear(const struct session *session)
{
    return session->leader != 0 && session->unsent.first == 0 && session->count != COUNT_DOUBTED;
}

/* Publishes that were sent may have to be sent again. */
static void sync_request_defer(const struct node *node, struct subscription *subscription)
{
    struct session *session = session_at(node, subscription->queue);
    session->defers = 1;
    subscription->behind = 1 + session->sent_count;
    for (uint32_t at = session->unsent.first; at != 0; at = *list_link(&node->pool.arena, at))
        subscription->behind++;
}

void sync_requests_advance(struct step *step, uint16_t queue, uint32_t sent)
{
    const struct node *node = step->node;
    struct session *session = session_at(node, queue);
    uint32_t at;
    session->defers = 0;
    for (uint64_t name = 0; omap_ceiling(&node->pool.arena, &session->subscriptions, name, &name, &at); name++) {
        struct subscription *subscription = subscription_at(node, at);
        if (subscription->behind == 0 || subscription->channel == 0)
            continue;
        if (subscription->behind <= sent || session_is_clear(session)) {
            sync_request_send(step, subscription);
        } else {
            subscription->behind -= sent;
            session->defers = 1;
        }
    }
}

/* ---- answers ---- */

static void sync_request_end(struct step *step, struct subscription *subscription, struct reply_done answer,
                             bool failed)
{
    CHECK(subscription->asks != FRAME_NONE);
    const struct channel *channel = channel_at(step->node, subscription->channel);
    connection_send(step, channel->slot,
                    &(struct frame){.kind = FRAME_DONE,
                                    .flags = failed && subscription->asker && !subscription->got ? FRAME_NEGATIVE : 0,
                                    .queue = subscription->queue,
                                    .count = answer.messages,
                                    .tag = answer.consumers,
                                    .channel = channel->number,
                                    .consumer = subscription->asker ? 0 : (uint16_t)(subscription->name >> 16),
                                    .hint = subscription->asks});
    subscription->asks = FRAME_NONE;
    subscription->behind = 0;
    subscription->got = 0;
}

void sync_request_answered(struct step *step, uint32_t at, struct reply_done answer)
{
    struct subscription *subscription = subscription_at(step->node, at);
    if (subscription->channel == 0)
        return;
    withheld_return(step, subscription);
    sync_request_end(step, subscription, answer, false);
    subscription_tidy(step, at);
}

void sync_request_interrupt(struct step *step, struct subscription *subscription)
{
    if (subscription->asker && session_at(step->node, subscription->queue)->resumes)
        sync_request_defer(step->node, subscription);
    else
        sync_request_end(step, subscription, (struct reply_done){0}, true);
}

/* ---- requests of clients ---- */

static bool queue_is_away(const struct node *node, uint16_t queue)
{
    if (!queue_exists(node, queue))
        return true;
    const struct session *session = session_at(node, queue);
    bool gives_up = leadership_at(node, queue)->had_leader && session->unavailable != UNAVAILABLE_BUFFER;
    return session->leader == 0 && !session->redirects && (gives_up || !queue_at(node, queue)->indexed);
}

/* NULL: there are too many. */
static struct subscription *asker_find(struct step *step, uint32_t channel, uint16_t queue)
{
    const struct node *node = step->node;
    for (uint32_t at = channel_at(node, channel)->subscriptions; at != 0; at = subscription_at(node, at)->next) {
        struct subscription *subscription = subscription_at(node, at);
        if (subscription->asker && subscription->queue == queue && subscription->asks == FRAME_NONE)
            return subscription;
    }
    return subscription_begin(step, channel, &(struct frame){.queue = queue, .consumer = ASKER_NUMBER}, true);
}

static void recv_sync_request(struct step *step, uint16_t slot, uint32_t channel, const struct frame *frame)
{
    const struct node *node = step->node;
    if (queue_is_away(node, frame->queue)) {
        done_send(step, slot, frame, FRAME_NEGATIVE);
        return;
    }
    if (leadership_at(node, frame->queue)->stage != LEAD_SERVING && session_at(node, frame->queue)->redirects) {
        connection_refuse(step, slot, frame->queue, 0);
        return;
    }
    struct subscription *asker = asker_find(step, channel, frame->queue);
    if (asker == NULL) {
        connection_close(step, slot);
        return;
    }
    asker->asks = frame->kind;
    asker->auto_ack = (frame->flags & FRAME_AUTO_ACK) != 0;
    if (session_is_clear(session_at(node, frame->queue)))
        sync_request_send(step, asker);
    else
        sync_request_defer(node, asker);
}

static void recv_cancel(struct step *step, const struct channel *channel, const struct frame *frame)
{
    const struct node *node = step->node;
    for (uint32_t at = channel->subscriptions; at != 0; at = subscription_at(node, at)->next) {
        struct subscription *subscription = subscription_at(node, at);
        if (subscription->retired || (uint16_t)(subscription->name >> 16) != frame->consumer)
            continue;
        subscription->retired = 1;
        subscription->asks = FRAME_CANCEL;
        if (session_at(node, subscription->queue)->leader != 0)
            sync_request_send(step, subscription);
        else
            sync_request_answered(step, at, (struct reply_done){0});
        return;
    }
    done_send(step, channel->slot, frame, 0);
}

bool recv_request(struct step *step, uint16_t slot, const struct frame *frame)
{
    uint32_t channel = channel_find(step->node, slot, frame->channel);
    if (channel == 0)
        return false;
    if (frame->kind == FRAME_GET || frame->kind == FRAME_COUNT || frame->kind == FRAME_PURGE) {
        recv_sync_request(step, slot, channel, frame);
    } else if (frame->kind == FRAME_CANCEL) {
        recv_cancel(step, channel_at(step->node, channel), frame);
    } else if (frame->kind == FRAME_QOS) {
        done_send(step, slot, frame, 0);
        prefetch_set(step, channel_at(step->node, channel), frame->count);
    } else if (frame->kind == FRAME_CLOSE) {
        channel_close(step, channel);
        done_send(step, slot, frame, 0);
    } else {
        return false; /* 503 COMMAND_INVALID */
    }
    return true;
}
