/* Channels (AMQP 0-9-1, 4.3). A channel begins with the first frame that names it, and ends with its connection. */
#include "models/broker/session.h"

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
        tickets_orphan(node, channel);
        subscriptions_close(step, channel);
        connection->channels = channel->next;
        arena_give(&node->pool.arena, at, UNITS_OF(struct channel));
        broker_of(node)->channels--;
    }
}
