/* Channels (AMQP 0-9-1, 4.3). A channel begins with the first frame that names it, and ends with a CLOSE or with
 * its connection. */
#include "models/broker/policy_state.h"

uint32_t channel_find(struct node *node, uint16_t slot, uint16_t number)
{
    struct broker *broker = broker_of(node);
    uint32_t *link = &connection_at(node, slot)->channels;
    while (*link != 0 && channel_at(node, *link)->number < number)
        link = &channel_at(node, *link)->next;
    if (*link != 0 && channel_at(node, *link)->number == number)
        return *link;
    if (broker->channels >= (uint64_t)broker->connections + node->pool.messages_max)
        return 0;
    uint32_t at = pool_take(&node->pool, UNITS_OF(struct channel));
    *channel_at(node, at) = (struct channel){.next = *link, .slot = slot, .number = number, .next_tag = 1};
    *link = at;
    broker->channels++;
    return at;
}

void channels_close(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    struct connection *connection = connection_at(node, slot);
    while (connection->channels != 0) {
        uint32_t at = connection->channels;
        struct channel *channel = channel_at(node, at);
        pending_confirms_orphan(node, channel);
        subscriptions_close(step, channel);
        admissions_forget(node, channel);
        connection->channels = channel->next;
        arena_give(&node->pool.arena, at, UNITS_OF(struct channel));
        broker_of(node)->channels--;
    }
}

/* Its publishes count as ones without a confirm from now on, so none of them is forgotten. */
static void channel_empty(struct step *step, struct channel *channel)
{
    struct node *node = step->node;
    for (uint32_t at = channel->first_pending; at != 0; at = pending_at(node, at)->after) {
        connection_at(node, channel->slot)->unconfirmed -= pending_at(node, at)->tag != 0;
        pending_at(node, at)->tag = 0;
    }
    for (uint32_t at = broker_of(node)->parked.first; at != 0; at = *list_link(&node->pool.arena, at)) {
        struct buffered *item = object_at(node, at);
        if (item->slot == channel->slot && item->frame.channel == channel->number)
            item->frame.tag = 0;
    }
    pending_confirms_orphan(node, channel);
    subscriptions_close(step, channel);
    admissions_forget(node, channel);
    flow_review(step, channel);
}

void channel_close(struct step *step, uint32_t at)
{
    struct node *node = step->node;
    struct channel *channel = channel_at(node, at);
    uint32_t *link = &connection_at(node, channel->slot)->channels;
    channel_empty(step, channel);
    while (*link != at)
        link = &channel_at(node, *link)->next;
    *link = channel->next;
    arena_give(&node->pool.arena, at, UNITS_OF(struct channel));
    broker_of(node)->channels--;
}

void channel_fail(struct step *step, struct channel *channel, enum channel_error error, uint64_t tag)
{
    if (!channel_has_errors(step->node, channel->number)) {
        connection_close(step, channel->slot);
        return;
    }
    channel_empty(step, channel);
    channel->failed = 1;
    connection_send(step, channel->slot,
                    &(struct frame){.kind = FRAME_CLOSE, .count = error, .tag = tag, .channel = channel->number});
}

bool channel_ignores(struct node *node, uint16_t slot, const struct frame *frame)
{
    uint32_t at = channel_find(node, slot, frame->channel);
    return at != 0 && channel_at(node, at)->failed && frame->kind != FRAME_CLOSE;
}
