/* Publisher confirms (RabbitMQ's extension confirm.select): a publish gets its answer when all its queues have given
 * theirs, and waits for no other queue. One frame with `multiple` answers the oldest publishes of a channel; those
 * behind an unanswered one get a frame each. */
#include "models/broker/rulebook.h"

uint32_t ticket_new(struct node *node, uint32_t channel, uint64_t tag, bool forwarded)
{
    struct channel *owner = channel_at(node, channel);
    struct connection *connection = connection_at(node, owner->slot);
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct ticket));
    *ticket_at(node, at) = (struct ticket){
        .channel = channel, .before = owner->last_ticket, .tag = tag, .waits = 1, .forwarded = forwarded};
    *(owner->last_ticket != 0 ? &ticket_at(node, owner->last_ticket)->after : &owner->first_ticket) = at;
    owner->last_ticket = at;
    connection->unconfirmed += tag != 0;
    connection->forwarded += forwarded;
    broker_of(node)->tickets++;
    return at;
}

void ticket_answer(struct node *node, uint32_t at, bool rejected)
{
    struct ticket *ticket = ticket_at(node, at);
    ticket->rejected |= rejected;
    if (--ticket->waits == 0)
        list_push(&node->pool.arena, &broker_of(node)->answered, at);
}

/* It remembers only whether its client wanted a confirm. */
static void ticket_leave_channel(struct node *node, struct channel *channel, struct ticket *ticket)
{
    struct connection *connection = connection_at(node, channel->slot);
    *(ticket->before != 0 ? &ticket_at(node, ticket->before)->after : &channel->first_ticket) = ticket->after;
    *(ticket->after != 0 ? &ticket_at(node, ticket->after)->before : &channel->last_ticket) = ticket->before;
    connection->unconfirmed -= ticket->tag != 0;
    connection->forwarded -= ticket->forwarded;
    if (connection->first == FIRST_WAITS && connection->forwarded == 0) {
        connection->first = FIRST_ANSWERED;
        broker_of(node)->parked_wait = 0;
    }
    if (connection->parked != 0 && connection->unconfirmed == 0 && broker_of(node)->serial_requests)
        broker_of(node)->parked_wait = 0;
    *ticket = (struct ticket){.next = ticket->next, .tag = ticket->tag != 0, .waits = ticket->waits};
}

void ticket_received(struct node *node, uint32_t at)
{
    if (at == 0 || ticket_at(node, at)->channel == 0)
        return;
    struct connection *connection = connection_at(node, channel_at(node, ticket_at(node, at)->channel)->slot);
    if (connection->first == FIRST_WAITS) {
        connection->first = FIRST_ANSWERED;
        broker_of(node)->parked_wait = 0;
    }
}

void ticket_lapse(struct step *step, uint32_t at)
{
    struct ticket *ticket = ticket_at(step->node, at);
    struct channel *channel = channel_at(step->node, ticket->channel);
    channel->lapsed = 1;
    ticket_leave_channel(step->node, channel, ticket);
    if (connection_at(step->node, channel->slot)->stopped)
        flow_review(step, channel);
}

void tickets_orphan(struct node *node, struct channel *channel)
{
    if (channel->first_ticket == 0)
        return;
    while (channel->first_ticket != 0)
        ticket_leave_channel(node, channel, ticket_at(node, channel->first_ticket));
    parcels_forget(node);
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

static bool ticket_is_confirmed(const struct ticket *ticket)
{
    return ticket->waits == 0 && !ticket->rejected && ticket->tag != 0;
}

static void confirm_send(struct step *step, struct ticket *ticket)
{
    struct node *node = step->node;
    struct channel *channel = channel_at(node, ticket->channel);
    struct frame frame = {.kind = FRAME_CONFIRM,
                          .flags = (ticket->rejected ? FRAME_NEGATIVE : 0) | (ticket->retriable ? FRAME_RETRIES : 0),
                          .tag = ticket->tag,
                          .channel = channel->number};
    bool oldest = ticket->before == 0 && !channel->lapsed && ticket_is_confirmed(ticket);
    connection_at(node, channel->slot)->erred = ticket->retriable && broker_of(node)->serial_requests;
    ticket_leave_channel(node, channel, ticket);
    while (oldest && channel->first_ticket != 0 && ticket_is_confirmed(ticket_at(node, channel->first_ticket))) {
        frame.flags = FRAME_MULTIPLE;
        frame.tag = ticket_at(node, channel->first_ticket)->tag;
        ticket_leave_channel(node, channel, ticket_at(node, channel->first_ticket));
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
        struct ticket *ticket = ticket_at(node, broker->answered.first);
        if (ticket->channel != 0 && ticket->tag != 0 && !step_afford(step, 1))
            return;
        if (ticket->channel != 0)
            confirm_send(step, ticket);
        else if (ticket->source != 0)
            dead_letter_answered(step, ticket);
        arena_give(&node->pool.arena, list_pop(&node->pool.arena, &broker->answered), UNITS_OF(struct ticket));
        broker->tickets--;
    }
}
