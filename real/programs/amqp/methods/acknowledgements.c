/* Handles basic.ack, basic.nack and basic.reject (the answers to deliveries) in the AMQP server of `crashq serve`.
 * The channel checks their tags itself, so that no later command runs after an error, and tag 0 does not cover
 * deliveries that the client has not got yet. */
#include <inttypes.h>

#include "real/programs/amqp/internal.h"

static void refuse_tag(struct channel *channel, uint64_t tag)
{
    refuse(channel, AMQP_PRECONDITION_FAILED, "unknown delivery tag %" PRIu64, tag);
}

void answers_await(struct channel *channel, const struct frame *delivery)
{
    uint64_t packed = (uint64_t)delivery->message.priority << 32 | (uint64_t)delivery->consumer << 16 | delivery->queue;
    g_tree_insert(channel->unacknowledged, GSIZE_TO_POINTER(delivery->tag), GSIZE_TO_POINTER(packed));
}

/* Removes the first delivery from *frame's tag to `last`, and describes it there. False: there is none. */
static bool delivery_take(struct channel *channel, uint64_t last, struct frame *frame)
{
    GTreeNode *node = g_tree_lower_bound(channel->unacknowledged, GSIZE_TO_POINTER(frame->tag));
    if (node == NULL || GPOINTER_TO_SIZE(g_tree_node_key(node)) > last)
        return false;
    frame->tag = GPOINTER_TO_SIZE(g_tree_node_key(node));
    uint64_t packed = GPOINTER_TO_SIZE(g_tree_node_value(node));
    frame->queue = (uint16_t)packed;
    frame->consumer = (uint16_t)(packed >> 16);
    frame->message.priority = (uint8_t)(packed >> 32);
    g_tree_remove(channel->unacknowledged, g_tree_node_key(node));
    return true;
}

/* A classic queue makes dead letters of its highest priority first (ackfold/4 in rabbit_priority_queue.erl). */
static int answer_rank(const struct channel *channel, const struct frame *answer)
{
    const struct named_queue *queue = directory_queue_at(directory_of(channel), answer->queue);
    bool ranks = queue != NULL && !queue->wish.quorum && answer->consumer != READER_NONE;
    return ranks ? MIN(answer->message.priority, queue->wish.config.rules.max_priority) : 0;
}

/* As in foreach_per_queue/3 of rabbit_channel.erl: the gets of a queue, then its consumers by their tags. */
static int answer_compare(const void *one, const void *other, void *channel)
{
    const struct frame *a = one, *b = other;
    int order = a->queue - b->queue;
    if (order == 0)
        order = g_strcmp0(reader_tag(channel, a->consumer), reader_tag(channel, b->consumer));
    if (order == 0)
        order = answer_rank(channel, b) - answer_rank(channel, a);
    return order != 0 ? order : (a->tag > b->tag) - (a->tag < b->tag);
}

void answers_send(struct channel *channel, struct frame *frames, guint count)
{
    if (count > 1)
        g_qsort_with_data(frames, (gint)count, sizeof *frames, answer_compare, channel);
    for (guint i = 0; i < count; i++) {
        struct frame frame = frames[i];
        bool more = i + 1 < count && frames[i + 1].consumer == frame.consumer && frame.consumer != READER_NONE;
        frame.flags |= more && (frame.flags & FRAME_REQUEUE) ? FRAME_MORE : 0;
        reader_release(channel, frame.consumer);
        channel_report(channel,
                       (struct frame){.kind = FRAME_ACK, .flags = frame.flags, .queue = frame.queue, .tag = frame.tag});
    }
}

/* One frame suffices for acknowledgements, whose order has no effect. */
static void deliveries_acknowledge(struct channel *channel, uint64_t first, uint64_t last)
{
    struct frame frame = {.kind = FRAME_ACK, .flags = first != last ? FRAME_MULTIPLE : 0, .tag = first};
    while (delivery_take(channel, last, &frame))
        reader_release(channel, frame.consumer);
    if (frame.tag != 0)
        channel_report(channel,
                       (struct frame){.kind = FRAME_ACK, .flags = frame.flags, .queue = frame.queue, .tag = frame.tag});
}

static void deliveries_answer(struct channel *channel, uint64_t first, uint64_t last, uint8_t flags, bool at_once)
{
    bool waits = channel->mode == MODE_TRANSACTIONS && !at_once;
    if (flags == 0 && !waits) {
        deliveries_acknowledge(channel, first, last);
        return;
    }
    g_autoptr(GArray) frames = g_array_new(FALSE, FALSE, sizeof(struct frame));
    for (struct frame frame = {.kind = FRAME_ACK, .flags = flags, .tag = first}; delivery_take(channel, last, &frame);)
        g_array_append_val(frames, frame);
    if (waits)
        transaction_add_answers(channel, frames);
    else
        answers_send(channel, (struct frame *)frames->data, frames->len);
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
    const struct named_queue *queue = directory_queue_at(directory_of(channel), (uint16_t)GPOINTER_TO_UINT(number));
    if (channel->phase != CHANNEL_RUNS)
        return;
    channel->pending.method = 0;
    if (frame->count == CHANNEL_UNKNOWN_TAG)
        refuse_tag(channel, frame->tag);
    else
        refuse(channel, AMQP_PRECONDITION_FAILED,
               "delivery acknowledgement on channel %u timed out. Timeout value used: %" PRId64
               " ms. This timeout value can be configured, see consumers doc guide to learn more",
               channel->number, queue == NULL ? 0 : queue->wish.config.rules.consumer_timeout_ns / MILLISECOND_NS);
}
