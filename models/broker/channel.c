/* Channels and their consumers (AMQP 0-9-1, 4.3). A channel begins with the first frame that names it.
 *
 * A channel outlives its connection while something refers to it: unacknowledged messages that are on their way back to
 * their queues (settle.c), or publishes whose confirms are not needed any more (confirm.c). Meanwhile, its slot can
 * already belong to a new connection. */
#include "models/broker/broker_core.h"

/* Each connection has memory for one channel and one consumer, and those of a lost connection are counted with the
 * messages and answers that keep them. */
static uint64_t channels_max(const struct node *node)
{
    return node->connections + UINT64_C(2) * node->messages_max;
}

bool channel_find(struct node *node, uint16_t slot, uint16_t number, struct channel_ref *ret_channel)
{
    struct channel_ref *at = &connection_at(node, slot)->channels;
    while (at->at != 0 && channel_at(node, *at)->number < number)
        at = &channel_at(node, *at)->next;
    if (at->at == 0 || channel_at(node, *at)->number != number) {
        if (node->channels >= channels_max(node))
            return false;
        struct channel_ref ref = {node_take(node, UNITS_OF(struct channel))};
        *channel_at(node, ref) = (struct channel){.next = *at, .slot = slot, .number = number, .next_tag = 1};
        *at = ref;
        node->channels++;
    }
    *ret_channel = *at;
    return true;
}

static bool consumer_exists(const struct node *node, uint16_t slot, uint16_t number)
{
    for (struct channel_ref at = connection_at(node, slot)->channels; at.at != 0; at = channel_at(node, at)->next)
        for (struct consumer_ref of = channel_at(node, at)->consumers; of.at != 0; of = consumer_at(node, of)->next)
            if (consumer_at(node, of)->number == number)
                return true;
    return false;
}

bool channel_consume(struct node *node, struct channel_ref ref, uint16_t number, struct consumer_ref *ret_consumer)
{
    if (consumer_exists(node, channel_at(node, ref)->slot, number) || node->consumers >= channels_max(node))
        return false;
    struct consumer_ref *at = &channel_at(node, ref)->consumers;
    while (at->at != 0 && consumer_at(node, *at)->number < number)
        at = &consumer_at(node, *at)->next;
    ret_consumer->at = node_take(node, UNITS_OF(struct consumer));
    *consumer_at(node, *ret_consumer) = (struct consumer){.next = *at, .channel = ref, .number = number};
    *at = *ret_consumer;
    node->consumers++;
    return true;
}

bool channel_holds(const struct node *node, struct channel_ref ref, uint64_t tag)
{
    const struct channel *channel = channel_at(node, ref);
    if (channel->last_job.at != 0 && tag <= job_at(node, channel->last_job)->up_to)
        return false;
    return omap_get(&node->arena, &channel->unacked, tag) != 0;
}

/* Frees a channel that belongs to no connection and that nothing refers to. */
static void channel_free(struct node *node, struct channel_ref ref)
{
    struct channel *channel = channel_at(node, ref);
    if (channel->slot != SLOT_NONE || channel->uses > 0 || channel->settles || channel->unacked.count > 0)
        return;
    while (channel->consumers.at != 0) {
        struct consumer_ref consumer = channel->consumers;
        channel->consumers = consumer_at(node, consumer)->next;
        arena_give(&node->arena, consumer.at, UNITS_OF(struct consumer));
        node->consumers--;
    }
    arena_give(&node->arena, ref.at, UNITS_OF(struct channel));
    node->channels--;
}

void channel_release(struct node *node, struct channel_ref ref)
{
    CHECK(channel_at(node, ref)->uses > 0);
    channel_at(node, ref)->uses--;
    channel_free(node, ref);
}

void channel_settled(struct node *node, struct channel_ref ref)
{
    channel_at(node, ref)->settles = 0;
    channel_free(node, ref);
}

void channel_close(struct node *node, uint16_t slot, struct channel_ref ref)
{
    struct channel_ref *at = &connection_at(node, slot)->channels;
    while (at->at != ref.at)
        at = &channel_at(node, *at)->next;
    struct channel *channel = channel_at(node, ref);
    *at = channel->next;
    channel->next.at = 0;
    for (struct consumer_ref of = channel->consumers; of.at != 0; of = consumer_at(node, of)->next)
        dispatch_leave(node, of);
    if (channel->forwarded > 0)
        forward_forget(node, ref);
    mark_if(&node->marks, MARK_LOST_WHILE_SETTLING, channel->first_job.at != 0);
    channel->slot = SLOT_NONE;
    if (channel->unacked.count > 0)
        settle_add(node, ref);
    else
        channel_free(node, ref);
}

void channels_close(struct node *node, uint16_t slot)
{
    while (connection_at(node, slot)->channels.at != 0) {
        struct channel_ref ref = connection_at(node, slot)->channels;
        channel_at(node, ref)->excused = peer_is_slot(node, slot);
        channel_close(node, slot, ref);
    }
}

void channels_refresh(struct node *node, uint16_t slot)
{
    if (connection_is_relayed(connection_at(node, slot)))
        return; /* another node serves its consumer */
    for (struct channel_ref at = connection_at(node, slot)->channels; at.at != 0; at = channel_at(node, at)->next)
        for (struct consumer_ref of = channel_at(node, at)->consumers; of.at != 0; of = consumer_at(node, of)->next)
            dispatch_refresh(node, of);
}
