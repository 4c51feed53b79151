/* Handles transactions (tx.select, commit and rollback) in the AMQP server of `crashq serve`. As in RabbitMQ, a publish
 * finds its queues at once. A commit sends the publishes and acknowledgements of its channel, and succeeds when all
 * these queues have confirmed. It is not atomic. */
#include <string.h>

#include "real/programs/amqp/internal.h"

/* An uncommitted publish. */
struct routed {
    struct payload *payload;
    uint64_t bytes; /* of this struct, with its names */
    uint32_t count;
    struct {
        char *name;
        uint16_t number;
        bool quorum;
    } queues[];
};

/* ---- publishes ---- */

void transaction_add_publish(struct channel *channel, struct payload *payload)
{
    struct gateway *gateway = gateway_of(channel);
    uint16_t numbers[QUEUES_MAX];
    client_message_address(gateway, host_of(channel), payload,
                           &client_message_properties(&gateway->pool, payload)->headers);
    uint32_t count = client_message_route(gateway, numbers);
    size_t bytes = offsetof(struct routed, queues[count]);
    struct routed *routed = g_malloc(bytes);
    *routed = (struct routed){payload, bytes, count};
    for (uint32_t i = 0; i < count; i++) {
        const struct named_queue *queue = directory_queue_at(&gateway->directory, numbers[i]);
        routed->queues[i].name = g_strdup(queue->target.name);
        routed->queues[i].number = numbers[i];
        routed->queues[i].quorum = queue->wish.quorum;
        routed->bytes += strlen(queue->target.name);
    }
    channel->link->staged_bytes += routed->bytes;
    gateway->staged_bytes += routed->bytes;
    g_queue_push_tail(&channel->transaction.publishes, routed);
}

/* Returns its payload. */
static struct payload *routed_free(struct channel *channel, struct routed *routed)
{
    struct payload *payload = routed->payload;
    channel->link->staged_bytes -= routed->bytes;
    gateway_of(channel)->staged_bytes -= routed->bytes;
    for (uint32_t i = 0; i < routed->count; i++)
        g_free(routed->queues[i].name);
    g_free(routed);
    return payload;
}

/* False: a queue was deleted meanwhile. If it was declared again, only a quorum queue takes the place of the old one,
 * because RabbitMQ addresses it by its name. */
static bool routed_address(struct channel *channel, const struct routed *routed)
{
    struct gateway *gateway = gateway_of(channel);
    client_message_address_nowhere(gateway, host_of(channel));
    for (uint32_t i = 0; i < routed->count; i++) {
        const char *name = routed->queues[i].name;
        const struct named_queue *queue = directory_queue(host_of(channel), name);
        if (queue == NULL)
            return refuse(channel, AMQP_RESOURCE_ERROR,
                          "failed to deliver message: {not_found,{resource,<<\"%s\">>,queue,<<\"%s\">>}}",
                          host_of(channel)->name, name);
        if (queue->target.number == routed->queues[i].number || (queue->wish.quorum && routed->queues[i].quorum))
            client_message_address_queue(gateway, name);
        else
            channel->transaction.failed = true;
    }
    return true;
}

/* False: some must wait, or the channel has failed. */
static bool publishes_commit(struct channel *channel)
{
    GQueue *publishes = &channel->transaction.publishes;
    while (publishes->length > 0) {
        recycle_amqp_pool(pool_of(channel));
        if (!publishing_may(channel->link) || !routed_address(channel, g_queue_peek_head(publishes)))
            return false;
        struct routed *routed = g_queue_pop_head(publishes);
        if (routed->count > 0)
            routed->payload->message.flags &= (uint8_t)~MESSAGE_MANDATORY;
        publishing_send(channel, routed_free(channel, routed), publishes->length > 0 ? FRAME_MORE : FRAME_LAST);
    }
    return true;
}

/* ---- answers ---- */

void transaction_add_answers(struct channel *channel, const GArray *frames)
{
    if (channel->transaction.answers == NULL)
        channel->transaction.answers = g_array_new(FALSE, FALSE, sizeof(struct frame));
    g_array_append_vals(channel->transaction.answers, frames->data, frames->len);
}

/* Sends those for quorum queues, or all that are left. Successive answers with the same effect count as one. */
static void answers_commit(struct channel *channel, bool all)
{
    GArray *answers = channel->transaction.answers;
    g_autoptr(GArray) alike = g_array_new(FALSE, FALSE, sizeof(struct frame));
    for (guint i = 0; answers != NULL && i < answers->len; i++) {
        struct frame *frame = &g_array_index(answers, struct frame, i);
        const struct named_queue *queue = directory_queue_at(directory_of(channel), frame->queue);
        if (frame->kind != FRAME_NONE && (all || (queue != NULL && queue->wish.quorum))) {
            g_array_append_vals(alike, frame, 1);
            frame->kind = FRAME_NONE;
        }
        if (i + 1 < answers->len && ((frame[0].flags ^ frame[1].flags) & ~FRAME_NACK) == 0)
            continue;
        answers_send(channel, (struct frame *)alike->data, alike->len);
        g_array_set_size(alike, 0);
    }
    if (all)
        g_clear_pointer(&channel->transaction.answers, g_array_unref);
}

/* ---- commands ---- */

void on_tx_select(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    if (channel->mode == MODE_CONFIRMS) {
        refuse(channel, AMQP_PRECONDITION_FAILED, "cannot switch from confirm to tx mode");
        return;
    }
    channel->mode = MODE_TRANSACTIONS;
    reply(channel, AMQP_TX_SELECT_OK_METHOD, NULL);
}

static bool is_transactional(struct channel *channel)
{
    return channel->mode == MODE_TRANSACTIONS ||
           refuse(channel, AMQP_PRECONDITION_FAILED, "channel is not transactional");
}

void on_tx_commit(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    if (!is_transactional(channel))
        return;
    channel->transaction.commits = true;
    channel->link->commits++;
    transaction_continue(channel);
}

/* RabbitMQ gives publishes a low priority in Raft (rabbit_fifo_client.erl), so answers reach a quorum queue first. */
void transaction_continue(struct channel *channel)
{
    struct transaction *transaction = &channel->transaction;
    if (!transaction->commits || channel->phase != CHANNEL_RUNS || channel->link->end == LINK_REFUSED)
        return;
    if (transaction->publishes.length > 0 && publishing_may(channel->link))
        answers_commit(channel, false);
    if (!publishes_commit(channel))
        return;
    answers_commit(channel, true);
    if (g_tree_nnodes(channel->unconfirmed) > 0)
        return;
    if (transaction->failed)
        refuse(channel, AMQP_PRECONDITION_FAILED, "partial tx completion");
    else
        reply(channel, AMQP_TX_COMMIT_OK_METHOD, NULL);
    transaction_forget(channel);
}

void transaction_forget(struct channel *channel)
{
    struct transaction *transaction = &channel->transaction;
    while (transaction->publishes.length > 0)
        publishing_discard(channel, routed_free(channel, g_queue_pop_head(&transaction->publishes)));
    g_autoptr(GArray) answers = transaction->answers;
    for (guint i = 0; answers != NULL && i < answers->len; i++)
        answers_await(channel, &g_array_index(answers, struct frame, i));
    channel->link->commits -= transaction->commits;
    *transaction = (struct transaction){0};
}

void on_tx_rollback(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    if (!is_transactional(channel))
        return;
    transaction_forget(channel);
    reply(channel, AMQP_TX_ROLLBACK_OK_METHOD, NULL);
}
