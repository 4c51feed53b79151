/* Decides which AMQP channels may still publish to a quorum queue that has reached its length limit. All are refused
 * while it is beyond a limit. From then until it has room again, RabbitMQ admits the channels that publish to it for
 * the first time (register_enqueuer in rabbit_fifo.erl). Only nodes for real clients, with `channel_errors`, tell
 * channels apart like this.
 *
 * rule_state.crossings counts how often the queue has gone beyond its limits or back, so it is odd while it is beyond
 * them. policy state.admitted maps a channel and a queue to this number at their first publish.
 *
 * RabbitMQ sends all messages of a transaction's commit before it can hear that the queue is full. So a queue that has
 * admitted one of them admits the others, too. */
#include "models/broker/policy_state.h"

#define PRESENT (UINT32_C(1) << 31) /* a map has no value 0 */
#define COMMITS (UINT32_C(1) << 30) /* the queue has admitted a message of the commit that goes on */
#define MESSAGES_PER_ADMISSION 8    /* bounds the map; further channels count as old ones */

static uint64_t admission_key(const struct channel *channel, uint16_t queue)
{
    return (uint64_t)channel->slot << 32 | (uint64_t)channel->number << 16 | queue;
}

void admission_hear(struct node *node, const struct reply *reply)
{
    CHECK(reply->kind == REPLY_FULL && reply->full.fullness <= FULL_STILL);
    struct rule_state *state = rule_state_at(node, reply->queue);
    session_at(node, reply->queue)->full = reply->full.fullness != FULL_NOT;
    if (broker_of(node)->channel_errors && state->crossings % 2 != (reply->full.fullness == FULL_BEYOND))
        state->crossings++;
}

bool admission_refuses(struct node *node, const struct channel *channel, uint16_t queue, bool more)
{
    bool full = session_at(node, queue)->full;
    if (!broker_of(node)->channel_errors || !queue_at(node, queue)->lends ||
        rules_of(&node->pool, queue)->overflow == OVERFLOW_DROP_HEAD)
        return full;
    struct omap *admitted = &policy_state_of(node)->admitted;
    uint32_t now = rule_state_at(node, queue)->crossings % COMMITS;
    uint64_t key = admission_key(channel, queue);
    if (omap_get(&node->pool.arena, admitted, key) == 0 &&
        admitted->count < node->pool.messages_max / MESSAGES_PER_ADMISSION)
        pool_put(&node->pool, admitted, key, now | PRESENT);
    uint32_t since = omap_get(&node->pool.arena, admitted, key);
    bool refuses = full && !(since & COMMITS) && (now % 2 != 0 || since != (now | PRESENT));
    if (more && !refuses && since != 0)
        pool_put(&node->pool, admitted, key, since | COMMITS);
    return refuses;
}

void admissions_end_commit(struct node *node, const struct channel *channel)
{
    uint32_t since;
    for (uint64_t key = admission_key(channel, 0);
         broker_of(node)->rulebook_table != 0 &&
         omap_ceiling(&node->pool.arena, &policy_state_of(node)->admitted, key, &key, &since) &&
         key <= admission_key(channel, UINT16_MAX);
         key++)
        if (since & COMMITS)
            pool_put(&node->pool, &policy_state_of(node)->admitted, key, since & ~COMMITS);
}

void admissions_forget(struct node *node, const struct channel *channel)
{
    uint64_t key;
    uint32_t since;
    while (broker_of(node)->rulebook_table != 0 &&
           omap_ceiling(&node->pool.arena, &policy_state_of(node)->admitted, admission_key(channel, 0), &key, &since) &&
           key <= admission_key(channel, UINT16_MAX))
        omap_remove(&node->pool.arena, &policy_state_of(node)->admitted, key);
}
