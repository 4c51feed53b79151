#include "sim/amqp/answers.h"

#include <inttypes.h>

#include "sim/amqp/channels.h"
#include "sim/amqp/replies.h"

static void refuse_tag(struct channel *channel, uint64_t tag)
{
    refuse(channel, AMQP_PRECONDITION_FAILED, "unknown delivery tag %" PRIu64, tag);
}

/* With transactions, each delivery gets a frame of its own: one with MULTIPLE would cover uncommitted answers. */
static void deliveries_answer(struct channel *channel, uint64_t first, uint64_t last, uint8_t flags, bool at_once)
{
    struct frame frame = {.kind = FRAME_ACK, .flags = flags};
    for (GTreeNode *node; (node = g_tree_lower_bound(channel->unacknowledged, GSIZE_TO_POINTER(first))) != NULL &&
                          GPOINTER_TO_SIZE(g_tree_node_key(node)) <= last;) {
        frame.tag = GPOINTER_TO_SIZE(g_tree_node_key(node));
        frame.queue = (uint16_t)GPOINTER_TO_UINT(g_tree_node_value(node));
        g_tree_remove(channel->unacknowledged, g_tree_node_key(node));
        if (channel->mode == MODE_TRANSACTIONS && at_once)
            channel_tell(channel, frame);
        else if (channel->mode == MODE_TRANSACTIONS)
            g_queue_push_tail(&channel->transaction.answers, g_memdup2(&frame, sizeof frame));
    }
    if (first != last)
        frame.flags = (uint8_t)((flags & ~FRAME_NACK) | FRAME_MULTIPLE);
    if (channel->mode != MODE_TRANSACTIONS && frame.tag != 0)
        channel_tell(channel, frame);
}

static void answer(struct channel *channel, uint64_t tag, bool multiple, uint8_t flags)
{
    if (multiple && tag == 0)
        deliveries_answer(channel, 0, UINT64_MAX, flags, false);
    else if (g_tree_lookup_node(channel->unacknowledged, GSIZE_TO_POINTER(tag)) != NULL)
        deliveries_answer(channel, multiple ? 0 : tag, tag, flags, false);
    else
        refuse_tag(channel, tag);
}

void on_basic_ack(struct channel *channel, const void *arguments)
{
    const amqp_basic_ack_t *ack = arguments;
    answer(channel, ack->delivery_tag, ack->multiple, 0);
}

void on_basic_nack(struct channel *channel, const void *arguments)
{
    const amqp_basic_nack_t *nack = arguments;
    answer(channel, nack->delivery_tag, nack->multiple,
           FRAME_NEGATIVE | FRAME_NACK | (nack->requeue ? FRAME_REQUEUE : 0));
}

void on_basic_reject(struct channel *channel, const void *arguments)
{
    const amqp_basic_reject_t *reject = arguments;
    answer(channel, reject->delivery_tag, false, FRAME_NEGATIVE | (reject->requeue ? FRAME_REQUEUE : 0));
}

static bool recover(struct channel *channel, bool requeue)
{
    if (requeue)
        deliveries_answer(channel, 0, UINT64_MAX, FRAME_NEGATIVE | FRAME_NACK | FRAME_REQUEUE, true);
    return requeue || refuse(channel, AMQP_NOT_IMPLEMENTED, "requeue=false");
}

void on_basic_recover(struct channel *channel, const void *arguments)
{
    if (recover(channel, ((const amqp_basic_recover_t *)arguments)->requeue))
        reply(channel, AMQP_BASIC_RECOVER_OK_METHOD, NULL);
}

void on_basic_recover_async(struct channel *channel, const void *arguments)
{
    recover(channel, ((const amqp_basic_recover_async_t *)arguments)->requeue);
}

void answers_failed(struct channel *channel, const struct frame *frame)
{
    void *number = g_tree_lookup(channel->unacknowledged, GSIZE_TO_POINTER(frame->tag));
    const struct named_queue *queue = directory_queue_at(directory_of(channel), GPOINTER_TO_UINT(number));
    if (channel->phase != CHANNEL_RUNS)
        return;
    channel->errand.method = 0;
    if (frame->count == CHANNEL_UNKNOWN_TAG)
        refuse_tag(channel, frame->tag);
    else
        refuse(channel, AMQP_PRECONDITION_FAILED,
               "delivery acknowledgement on channel %u timed out. Timeout value used: %" PRId64
               " ms. This timeout value can be configured, see consumers doc guide to learn more",
               channel->number, queue == NULL ? 0 : queue->wish.config.rules.consumer_timeout_ns / MILLISECOND_NS);
}
