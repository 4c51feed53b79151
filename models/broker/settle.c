/* Settlement: delivered messages are acknowledged, rejected or returned to their queue.
 *
 * The unacknowledged messages of a channel are in a map by delivery tag. A single acknowledgement settles one of them
 * at once. A multiple acknowledgement (AMQP 0-9-1 basic.ack, 1.8.3.13) can cover thousands, so it becomes a job that
 * settles a few messages in each step, in the order of their tags. The tags that it covers count as settled from its
 * arrival on, and later jobs cover higher tags. After the loss of its connection, a channel completes its jobs, and all
 * other messages return.
 *
 * A multiple negative acknowledgement is a basic.nack, a single one a basic.reject, which counts as a failure of the
 * message (failures.c). */
#include "models/broker/broker_core.h"

void settle_add(struct node *node, struct channel_ref ref)
{
    struct channel *channel = channel_at(node, ref);
    if (channel->settles)
        return;
    channel->settles = 1;
    if (node->first_settling.at == 0)
        node->first_settling = ref;
    else
        channel_at(node, node->last_settling)->next_settling = ref;
    node->last_settling = ref;
}

void settle_one(struct step *step, struct channel_ref ref, uint64_t tag, uint8_t flags)
{
    struct node *node = step->node;
    struct channel *channel = channel_at(node, ref);
    struct entry_ref entry = {omap_remove(&node->arena, &channel->unacked, tag)};
    CHECK(entry.at != 0);
    struct consumer_ref consumer = entry_at(node, entry)->consumer;
    CHECK(consumer_at(node, consumer)->unacked > 0);
    consumer_at(node, consumer)->unacked--;
    if (entry_at(node, entry)->state == ENTRY_GONE || !queue_at(node, entry_at(node, entry)->queue)->leads)
        relay_settled(step, channel, tag, entry, flags);
    else if (!(flags & FRAME_NEGATIVE))
        queue_end(step, entry, OBSERVE_SETTLED);
    else if ((flags & FRAME_REQUEUE) && (flags & FRAME_MULTIPLE))
        queue_return(step, entry, 0);
    else if (flags & FRAME_REQUEUE)
        failures_return(step, entry);
    else
        queue_end(step, entry, OBSERVE_DROPPED);
    if (channel->slot != SLOT_NONE && !connection_is_relayed(connection_at(node, channel->slot)))
        dispatch_refresh(node, consumer);
}

void settle_up_to(struct step *step, struct channel_ref ref, uint64_t tag, uint8_t flags)
{
    struct node *node = step->node;
    struct channel *channel = channel_at(node, ref);
    struct job *last = channel->last_job.at != 0 ? job_at(node, channel->last_job) : NULL;
    if (last != NULL && last->flags == flags) {
        last->up_to = tag;
        return;
    }
    struct job_ref job = {node_take(node, UNITS_OF(struct job))};
    *job_at(node, job) = (struct job){.flags = flags, .up_to = tag};
    if (last == NULL)
        channel->first_job = job;
    else
        last->next = job;
    channel->last_job = job;
    settle_add(node, ref);
}

static void job_end(struct node *node, struct channel *channel)
{
    struct job_ref ref = channel->first_job;
    channel->first_job = job_at(node, ref)->next;
    if (channel->first_job.at == 0)
        channel->last_job.at = 0;
    arena_give(&node->arena, ref.at, UNITS_OF(struct job));
}

/* The next message of this channel to settle, and how. False: there is none. */
static bool channel_next(struct node *node, struct channel *channel, uint64_t *ret_tag, uint8_t *ret_flags)
{
    uint32_t entry;
    bool any = omap_ceiling(&node->arena, &channel->unacked, 0, ret_tag, &entry);
    while (channel->first_job.at != 0) {
        const struct job *job = job_at(node, channel->first_job);
        *ret_flags = job->flags;
        if (any && *ret_tag <= job->up_to)
            return true;
        job_end(node, channel);
    }
    *ret_flags = (uint8_t)(FRAME_NEGATIVE | FRAME_REQUEUE | (channel->excused ? FRAME_MULTIPLE : 0));
    return any && channel->slot == SLOT_NONE;
}

static void settling_remove_first(struct node *node)
{
    struct channel_ref ref = node->first_settling;
    struct channel *channel = channel_at(node, ref);
    node->first_settling = channel->next_settling;
    if (node->first_settling.at == 0)
        node->last_settling.at = 0;
    channel->next_settling.at = 0;
    channel_settled(node, ref);
}

/* Sends the CANCEL that has waited for the jobs of a channel. False: the next step must do it. */
static bool settling_cancel(struct step *step, struct channel *channel)
{
    if (channel->cancels == 0)
        return true;
    if (!step_afford(step, 1))
        return false;
    relay_cancel(step, (uint16_t)(channel->cancels - 1));
    channel->cancels = 0;
    return true;
}

void settle_backlog(struct step *step)
{
    struct node *node = step->node;
    while (node->first_settling.at != 0) {
        struct channel_ref ref = node->first_settling;
        uint64_t tag;
        uint8_t flags;
        if (!channel_next(node, channel_at(node, ref), &tag, &flags)) {
            if (!settling_cancel(step, channel_at(node, ref)))
                return;
            settling_remove_first(node);
            continue;
        }
        if (!step_afford(step, 2))
            return;
        settle_one(step, ref, tag, flags);
    }
}
