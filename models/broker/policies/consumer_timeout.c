/* Enforces the consumer timeout in the simulated broker: it takes back deliveries that stay unacknowledged for too
 * long. As in RabbitMQ 4.2 (evaluate_consumer_timeout/1 in rabbit_channel.erl), the node of the client watches the
 * oldest delivery of each channel, so a change of the leader does not prolong it.
 *
 * One timer serves all channels, and an answer leaves it alone. So consumers that answer in time cost one look at the
 * channels per timeout. */
#include "models/broker/policy_state.h"

#define TICK_MS_MAX INT64_C(86400000)
static_assert(TIMEOUT_MS_MAX + TICK_MS_MAX < INT32_MAX, "a delivery keeps the low half of its time");

static int64_t tick_ms(const struct queue_rules *rules)
{
    int64_t ms = ms_rounded_up(rules->consumer_tick_ns);
    if (ms == 0)
        return 1;
    return ms < TICK_MS_MAX ? ms : TICK_MS_MAX;
}

void timeout_subscribe(const struct step *step, struct subscription *subscription)
{
    const struct queue_rules *rules = rules_of(&step->node->pool, subscription->queue);
    if (rules->consumer_timeout_ns == 0 || ms_rounded_up(rules->consumer_timeout_ns) > TIMEOUT_MS_MAX)
        return;
    subscription->timed = 1;
    subscription->phase_ms = (uint32_t)(step_ms(step) % tick_ms(rules));
}

void timeout_begin(const struct step *step, const struct subscription *subscription, struct delivery *delivery)
{
    int64_t due_ms = step_ms_after(step, rules_of(&step->node->pool, subscription->queue)->consumer_timeout_ns);
    delivery->due_ms = (uint32_t)due_ms;
    bell_want(&policy_state_of(step->node)->consumer_bell, due_ms);
}

/* The first tick at which it is overdue. */
static int64_t noticed_ms(const struct step *step, const struct subscription *subscription,
                          const struct delivery *delivery)
{
    int64_t due_ms = step_ms(step) + (int32_t)(delivery->due_ms - (uint32_t)step_ms(step));
    int64_t every_ms = tick_ms(rules_of(&step->node->pool, subscription->queue));
    return due_ms + (subscription->phase_ms + every_ms - due_ms % every_ms) % every_ms;
}

/* False: the channel has failed. */
static bool delivery_time_out(struct step *step, struct channel *channel, uint64_t tag, struct delivery *delivery)
{
    struct node *node = step->node;
    struct subscription *subscription = subscription_at(node, delivery->subscription);
    bool spares = queue_at(node, subscription->queue)->spares_timeouts;
    bool room = policy_state_of(node)->overdue < node->pool.messages_max;
    struct observation seen = timeout_encode(tag, delivery->place, !step_has_room(step, 1));
    seen.connection = channel->slot;
    seen.queue = subscription->queue;
    observe_or_defer(step, &seen);
    node->full |= !room;
    if (!room || !rules_of(&node->pool, subscription->queue)->timeout_redelivers) {
        subscription->spared = spares;
        channel_fail(step, channel, CHANNEL_TIMED_OUT, tag);
        return false;
    }
    policy_state_of(node)->overdue++;
    delivery->overdue = 1;
    struct request_ack ack = {.place = delivery->place, .outcome = spares ? QUEUE_REQUEUED : QUEUE_FAILED};
    subscription_request(step, subscription, &(struct request){.kind = REQUEST_ACK, .ack = ack});
    return true;
}

static void channel_watch(struct step *step, struct channel *channel, int64_t at_ms)
{
    const struct node *node = step->node;
    uint32_t at;
    for (uint64_t *tag = &channel->watched; omap_ceiling(&node->pool.arena, &channel->unacked, *tag, tag, &at);
         ++*tag) {
        struct delivery *delivery = object_at(node, at);
        const struct subscription *subscription = subscription_at(node, delivery->subscription);
        if (!subscription->timed || delivery->overdue)
            continue;
        if (noticed_ms(step, subscription, delivery) > at_ms) {
            bell_want(&policy_state_of(node)->consumer_bell, noticed_ms(step, subscription, delivery));
            return;
        }
        if (!delivery_time_out(step, channel, *tag, delivery))
            return;
    }
}

void timeouts_timer(struct step *step)
{
    const struct node *node = step->node;
    int64_t at_ms = bell_rung(step, &policy_state_of(node)->consumer_bell);
    for (uint16_t slot = 0; slot < broker_of(node)->peer_slots; slot++) {
        const struct connection *connection = connection_at(node, slot);
        for (uint32_t at = connection->channels; at != 0;) {
            channel_watch(step, channel_at(node, at), at_ms);
            at = connection->state == CONNECTION_OPEN ? channel_at(node, at)->next : 0;
        }
    }
}
