#include "sim/amqp/transactions.h"

#include "sim/amqp/channels.h"
#include "sim/amqp/publishing.h"
#include "sim/amqp/replies.h"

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

void transaction_continue(struct channel *channel)
{
    struct transaction *transaction = &channel->transaction;
    if (!transaction->commits || channel->phase != CHANNEL_RUNS)
        return;
    while (transaction->publishes.length > 0) {
        if (!publishing_may(channel->link))
            return;
        recycle_amqp_pool(pool_of(channel));
        publishing_send(channel, g_queue_pop_head(&transaction->publishes));
    }
    for (struct frame *answer; (answer = g_queue_pop_head(&transaction->answers)) != NULL; g_free(answer))
        channel_tell(channel, *answer);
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
        publishing_discard(channel, g_queue_pop_head(&transaction->publishes));
    for (struct frame *answer; (answer = g_queue_pop_head(&transaction->answers)) != NULL; g_free(answer))
        g_tree_insert(channel->unacknowledged, GSIZE_TO_POINTER(answer->tag), GUINT_TO_POINTER(answer->queue));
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
