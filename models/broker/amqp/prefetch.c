/* Enforces the prefetch limit of a whole channel in the simulated broker: the number of unacknowledged messages that
 * its consumers may hold together (AMQP basic.qos with `global`, as RabbitMQ reads it).
 *
 * The queues of its consumers can have different leaders, so only the node of the client can count. It pauses the
 * consumers at the limit, and withholds the messages that were already on their way. Messages of basic.get and
 * consumers with automatic acknowledgements do not count. */
#include "models/broker/session.h"

static bool channel_has_room(const struct node *node, const struct channel *channel)
{
    uint32_t held = 0;
    for (uint32_t at = channel->subscriptions; at != 0; at = subscription_at(node, at)->next)
        held += subscription_at(node, at)->asker ? 0 : subscription_at(node, at)->holds;
    return channel->prefetch == 0 || held < channel->prefetch;
}

uint32_t prefetch_of(const struct channel *channel, const struct subscription *subscription)
{
    bool own = subscription->prefetch != 0 && subscription->prefetch < channel->prefetch;
    return own || channel->prefetch == 0 || subscription->auto_ack ? subscription->prefetch : channel->prefetch;
}

void prefetch_review(struct step *step, struct channel *channel)
{
    struct node *node = step->node;
    while (channel->withheld.first != 0 && channel_has_room(node, channel)) {
        struct reply reply = buffered_pop(node, &channel->withheld).reply;
        subscription_hand(step, subscription_find(node, reply.queue, reply.consumer), &reply.deliver);
    }
    if (channel->limited != channel_has_room(node, channel))
        return;
    channel->limited = !channel->limited;
    subscriptions_flow(step, channel);
}

void prefetch_set(struct step *step, struct channel *channel, uint32_t count)
{
    const struct node *node = step->node;
    channel->prefetch = count < UINT16_MAX ? (uint16_t)count : UINT16_MAX;
    for (uint32_t at = channel->subscriptions; at != 0; at = subscription_at(node, at)->next) {
        const struct subscription *subscription = subscription_at(node, at);
        struct request_qos qos = {.prefetch = prefetch_of(channel, subscription)};
        subscription_request(step, subscription, &(struct request){.kind = REQUEST_QOS, .qos = qos});
    }
    prefetch_review(step, channel);
}

void withheld_return(struct step *step, const struct subscription *subscription)
{
    struct node *node = step->node;
    struct list *withheld = &channel_at(node, subscription->channel)->withheld, kept = {0};
    while (withheld->first != 0) {
        const struct reply *reply = &((const struct buffered *)object_at(node, withheld->first))->reply;
        if (reply->queue != subscription->queue || reply->consumer != subscription->name) {
            list_push(&node->pool.arena, &kept, list_pop(&node->pool.arena, withheld));
            continue;
        }
        struct request_ack ack = {.place = buffered_pop(node, withheld).reply.deliver.place, .outcome = QUEUE_REQUEUED};
        subscription_request(step, subscription, &(struct request){.kind = REQUEST_ACK, .ack = ack});
    }
    *withheld = kept;
}
