/* Publisher confirms (RabbitMQ's extension confirm.select): a publish gets its answer when all its queues have given
 * theirs, and waits for no other queue. One frame with `multiple` answers the oldest publishes of a channel; those
 * behind an unanswered one get a frame each. */
#include "models/broker/policy_state.h"

uint32_t pending_confirm_new(struct node *node, uint32_t channel, uint64_t tag, bool forwarded)
{
    struct channel *owner = channel_at(node, channel);
    struct connection *connection = connection_at(node, owner->slot);
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct pending_confirm));
    *pending_at(node, at) = (struct pending_confirm){
        .channel = channel, .before = owner->last_pending, .tag = tag, .waits = 1, .forwarded = forwarded};
    *(owner->last_pending != 0 ? &pending_at(node, owner->last_pending)->after : &owner->first_pending) = at;
    owner->last_pending = at;
    connection->unconfirmed += tag != 0;
    connection->forwarded += forwarded;
    broker_of(node)->pending_confirms++;
    return at;
}

void pending_confirm_answer(struct node *node, uint32_t at, bool rejected)
{
    struct pending_confirm *pending = pending_at(node, at);
    pending->rejected |= rejected;
    if (--pending->waits == 0)
        list_push(&node->pool.arena, &broker_of(node)->answered, at);
}

/* It remembers only whether its client wanted a confirm. */
static void pending_confirm_leave_channel(struct node *node, struct channel *channel, struct pending_confirm *pending)
{
    struct connection *connection = connection_at(node, channel->slot);
    *(pending->before != 0 ? &pending_at(node, pending->before)->after : &channel->first_pending) = pending->after;
    *(pending->after != 0 ? &pending_at(node, pending->after)->before : &channel->last_pending) = pending->before;
    connection->unconfirmed -= pending->tag != 0;
    connection->forwarded -= pending->forwarded;
    if (connection->first == FIRST_WAITS && connection->forwarded == 0) {
        connection->first = FIRST_ANSWERED;
        broker_of(node)->parked_wait = 0;
    }
    if (connection->parked != 0 && connection->unconfirmed == 0 && broker_of(node)->serial_requests)
        broker_of(node)->parked_wait = 0;
    *pending = (struct pending_confirm){.next = pending->next, .tag = pending->tag != 0, .waits = pending->waits};
}

void pending_confirm_received(struct node *node, uint32_t at)
{
    if (at == 0 || pending_at(node, at)->channel == 0)
        return;
    struct connection *connection = connection_at(node, channel_at(node, pending_at(node, at)->channel)->slot);
    if (connection->first == FIRST_WAITS) {
        connection->first = FIRST_ANSWERED;
        broker_of(node)->parked_wait = 0;
    }
}

void pending_confirm_lapse(struct step *step, uint32_t at)
{
    struct pending_confirm *pending = pending_at(step->node, at);
    struct channel *channel = channel_at(step->node, pending->channel);
    channel->lapsed = 1;
    pending_confirm_leave_channel(step->node, channel, pending);
    if (connection_at(step->node, channel->slot)->stopped)
        flow_review(step, channel);
}

void pending_confirms_orphan(struct node *node, struct channel *channel)
{
    if (channel->first_pending == 0)
        return;
    while (channel->first_pending != 0)
        pending_confirm_leave_channel(node, channel, pending_at(node, channel->first_pending));
    routed_copies_forget(node);
}

/* A client that publishes faster than other nodes confirm is told to wait (AMQP channel.flow). RabbitMQ stops reading
 * from its connection instead, at the same limit (rabbit.app: quorum_commands_soft_limit). */
void flow_review(struct step *step, const struct channel *channel)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, channel->slot);
    uint32_t many = broker_of(node)->forwarded_many;
    uint32_t open = connection->forwarded + (connection->first != FIRST_NONE ? connection->parked : 0U);
    bool stops = open >= (connection->stopped ? many / 2 + 1 : many);
    if (stops == connection->stopped)
        return;
    mark_if(&node->marks, MARK_PUBLISHER_STOPPED, stops);
    connection->stopped = stops;
    if (connection->alarms == 0)
        flow_send(step, channel->slot, channel->number);
}

void flow_send(struct step *step, uint16_t slot, uint16_t channel)
{
    const struct connection *connection = connection_at(step->node, slot);
    bool goes = !connection->stopped && connection->alarms == 0;
    connection_send(step, slot,
                    &(struct frame){.kind = FRAME_FLOW, .count = goes, .channel = channel, .hint = connection->alarms});
}

static bool pending_is_confirmed(const struct pending_confirm *pending)
{
    return pending->waits == 0 && !pending->rejected && pending->tag != 0;
}

static void confirm_send(struct step *step, struct pending_confirm *pending)
{
    struct node *node = step->node;
    struct channel *channel = channel_at(node, pending->channel);
    struct frame frame = {.kind = FRAME_CONFIRM,
                          .flags = (pending->rejected ? FRAME_NEGATIVE : 0) | (pending->retriable ? FRAME_RETRIES : 0),
                          .tag = pending->tag,
                          .channel = channel->number};
    bool oldest = pending->before == 0 && !channel->lapsed && pending_is_confirmed(pending);
    connection_at(node, channel->slot)->erred = pending->retriable && broker_of(node)->serial_requests;
    pending_confirm_leave_channel(node, channel, pending);
    while (oldest && channel->first_pending != 0 && pending_is_confirmed(pending_at(node, channel->first_pending))) {
        frame.flags = FRAME_MULTIPLE;
        frame.tag = pending_at(node, channel->first_pending)->tag;
        pending_confirm_leave_channel(node, channel, pending_at(node, channel->first_pending));
    }
    if (frame.tag != 0)
        connection_send(step, channel->slot, &frame);
    if (connection_at(node, channel->slot)->stopped)
        flow_review(step, channel);
}

void confirms_send(struct step *step)
{
    struct node *node = step->node;
    struct broker *broker = broker_of(node);
    while (broker->answered.first != 0) {
        struct pending_confirm *pending = pending_at(node, broker->answered.first);
        if (pending->channel != 0 && pending->tag != 0 && !step_afford(step, 1))
            return;
        if (pending->channel != 0)
            confirm_send(step, pending);
        else if (pending->source != 0)
            dead_letter_answered(step, pending);
        arena_give(&node->pool.arena, list_pop(&node->pool.arena, &broker->answered), UNITS_OF(struct pending_confirm));
        broker->pending_confirms--;
    }
}
