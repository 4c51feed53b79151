/* Opens and closes the channels of the AMQP server of `crashq serve`, and dispatches their commands in order. A channel
 * sends frames to its simulated node (tell), can wait for a reply (ask), and handles the node's frames (hear). */
#include "real/programs/amqp/internal.h"

#define UPDATE_SECRET_METHOD 0x000A0046U

static int tag_compare(const void *one, const void *other)
{
    return ((uintptr_t)one > (uintptr_t)other) - ((uintptr_t)one < (uintptr_t)other);
}

struct channel *channel_create(struct link *link, uint16_t number)
{
    struct channel *channel = g_new(struct channel, 1);
    *channel = (struct channel){.link = link,
                                .number = number,
                                .held.bytes = g_byte_array_new(),
                                .unconfirmed = g_tree_new(tag_compare),
                                .consumers = g_hash_table_new(g_str_hash, g_str_equal),
                                .unacknowledged = g_tree_new(tag_compare)};
    return channel;
}

static void channel_reset(struct channel *channel)
{
    transaction_forget(channel);
    publishing_forget(channel);
    readers_forget(channel);
    g_tree_unref(channel->unacknowledged);
    g_free(channel->pending.name);
    g_free(channel->error_text);
    g_free(channel->last_queue);
    *channel = (struct channel){.link = channel->link,
                                .number = channel->number,
                                .held = channel->held,
                                .unconfirmed = channel->unconfirmed,
                                .consumers = channel->consumers,
                                .unacknowledged = g_tree_new(tag_compare)};
}

void channel_dispose(struct channel *channel)
{
    channel_reset(channel);
    g_byte_array_unref(channel->held.bytes);
    g_tree_unref(channel->unconfirmed);
    g_hash_table_unref(channel->consumers);
    g_tree_unref(channel->unacknowledged);
    g_free(channel);
}

/* ---- the node ---- */

bool channel_waits(const struct channel *channel)
{
    return channel->pending.sequel != NULL || channel->transaction.commits;
}

void channel_report(struct channel *channel, struct frame frame)
{
    struct link *link = channel->link;
    frame.channel = channel->number;
    channel->frames_sent = ++link->frames_sent;
    link->gateway->hooks.send(link->gateway->host, link->socket, &frame);
}

void channel_ask(struct channel *channel, struct frame frame, channel_sequel sequel)
{
    channel_report(channel, frame);
    channel->pending.request = frame.kind;
    channel->pending.sequel = sequel;
    channel->pending.frames_sent = channel->frames_sent;
}

void channel_ask_queue(struct channel *channel, const struct named_queue *queue, struct frame frame,
                       channel_sequel sequel)
{
    g_free(channel->pending.name);
    channel->pending.name = g_strdup(queue->target.name);
    frame.queue = (uint16_t)queue->target.number;
    channel_ask(channel, frame, sequel);
}

/* The answer to an earlier request can precede that to CLOSE. */
static void answer_hear(struct channel *channel, const struct frame *answer)
{
    channel_sequel sequel = channel->pending.sequel;
    if (sequel == NULL || answer->hint != channel->pending.request)
        return;
    channel->link->frames_received = MAX(channel->link->frames_received, channel->pending.frames_sent);
    channel->pending.sequel = NULL;
    sequel(channel, answer);
}

void channel_hear(struct channel *channel, const struct frame *frame)
{
    recycle_amqp_pool(pool_of(channel));
    if (channel->phase != CHANNEL_RUNS && channel->phase != CHANNEL_CLOSES)
        return;
    if (frame->kind == FRAME_DONE)
        answer_hear(channel, frame);
    else if (frame->kind == FRAME_CONFIRM)
        publishing_confirmed(channel, frame);
    else if (frame->kind == FRAME_RETURN)
        publishing_returned(channel, frame);
    else if (frame->kind == FRAME_DELIVER)
        consuming_delivered(channel, frame);
    else if (frame->kind == FRAME_CANCEL)
        consuming_cancelled(channel, frame);
    else if (frame->kind == FRAME_CLOSE)
        answers_failed(channel, frame);
}

/* ---- the class `channel` ---- */

static void channel_closed(struct channel *channel, const struct frame *answer G_GNUC_UNUSED)
{
    amqp_method_number_t method = channel->pending.method;
    bool failed = channel->error != 0;
    if (failed)
        reply(channel, AMQP_CHANNEL_CLOSE_METHOD,
              &(amqp_channel_close_t){channel->error, amqp_cstring_bytes(channel->error_text), (uint16_t)(method >> 16),
                                      (uint16_t)method});
    else if (channel->owes_close_ok)
        reply(channel, AMQP_CHANNEL_CLOSE_OK_METHOD, NULL);
    channel_reset(channel);
    channel->phase = failed ? CHANNEL_FAILED : CHANNEL_UNUSED;
}

void channel_shut(struct channel *channel)
{
    channel->phase = CHANNEL_CLOSES;
    channel_ask(channel, (struct frame){.kind = FRAME_CLOSE}, channel_closed);
}

static void on_channel_open(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    if (channel->phase == CHANNEL_RUNS) {
        refuse(channel, AMQP_CHANNEL_ERROR, "second 'channel.open' seen");
        return;
    }
    channel->phase = CHANNEL_RUNS;
    reply(channel, AMQP_CHANNEL_OPEN_OK_METHOD, &(amqp_channel_open_ok_t){amqp_cstring_bytes("")});
}

static void on_channel_close(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    channel->owes_close_ok = true;
    channel_shut(channel);
}

static void on_channel_flow(struct channel *channel, const void *arguments)
{
    if (((const amqp_channel_flow_t *)arguments)->active)
        reply(channel, AMQP_CHANNEL_FLOW_OK_METHOD, &(amqp_channel_flow_ok_t){true});
    else
        refuse(channel, AMQP_NOT_IMPLEMENTED, "active=false");
}

static void on_access_request(struct channel *channel, const void *arguments G_GNUC_UNUSED)
{
    reply(channel, AMQP_ACCESS_REQUEST_OK_METHOD, &(amqp_access_request_ok_t){1});
}

/* ---- commands ---- */

static const struct method {
    amqp_method_number_t id;
    const char *layout; /* see codec_read_method() */
    void (*perform)(struct channel *channel, const void *arguments);
    bool travels; /* it only sends frames, so it need not wait for earlier ones */
} methods[] = {
    {AMQP_BASIC_PUBLISH_METHOD, "2nn", on_basic_publish, true},
    {AMQP_BASIC_ACK_METHOD, "", on_basic_ack, true},
    {AMQP_BASIC_NACK_METHOD, "", on_basic_nack, true},
    {AMQP_BASIC_REJECT_METHOD, "", on_basic_reject, true},
    {AMQP_BASIC_GET_METHOD, "2n", on_basic_get, true},
    {AMQP_BASIC_QOS_METHOD, "", on_basic_qos, false},
    {AMQP_BASIC_CONSUME_METHOD, "2nn1t", on_basic_consume, false},
    {AMQP_BASIC_CANCEL_METHOD, "n", on_basic_cancel, false},
    {AMQP_BASIC_RECOVER_METHOD, "", on_basic_recover, false},
    {AMQP_BASIC_RECOVER_ASYNC_METHOD, "", on_basic_recover_async, false},
    {AMQP_QUEUE_DECLARE_METHOD, "2n1t", on_queue_declare, false},
    {AMQP_QUEUE_PURGE_METHOD, "2n", on_queue_purge, true},
    {AMQP_QUEUE_DELETE_METHOD, "2n", on_queue_delete, false},
    {AMQP_QUEUE_BIND_METHOD, "2nnn1t", on_queue_bind, false},
    {AMQP_QUEUE_UNBIND_METHOD, "2nnnt", on_queue_unbind, false},
    {AMQP_EXCHANGE_DECLARE_METHOD, "2nn1t", on_exchange_declare, false},
    {AMQP_EXCHANGE_DELETE_METHOD, "2n", on_exchange_delete, false},
    {AMQP_EXCHANGE_BIND_METHOD, "2nnn1t", on_exchange_bind, false},
    {AMQP_EXCHANGE_UNBIND_METHOD, "2nnn1t", on_exchange_unbind, false},
    {AMQP_CONFIRM_SELECT_METHOD, "", on_confirm_select, false},
    {AMQP_TX_SELECT_METHOD, "", on_tx_select, false},
    {AMQP_TX_COMMIT_METHOD, "", on_tx_commit, false},
    {AMQP_TX_ROLLBACK_METHOD, "", on_tx_rollback, false},
    {AMQP_ACCESS_REQUEST_METHOD, "", on_access_request, false},
    {AMQP_CHANNEL_OPEN_METHOD, "", on_channel_open, false},
    {AMQP_CHANNEL_FLOW_METHOD, "", on_channel_flow, false},
    {AMQP_CHANNEL_CLOSE_METHOD, "", on_channel_close, true},
    {AMQP_CONNECTION_START_OK_METHOD, "tn", on_connection_start_ok, false},
    {AMQP_CONNECTION_TUNE_OK_METHOD, "", on_connection_tune_ok, false},
    {AMQP_CONNECTION_OPEN_METHOD, "n", on_connection_open, false},
    {AMQP_CONNECTION_CLOSE_METHOD, "", on_connection_close, false},
};

static const struct method *method_numbered(amqp_method_number_t id)
{
    for (size_t i = 0; i < G_N_ELEMENTS(methods); i++)
        if (methods[i].id == id)
            return &methods[i];
    return NULL;
}

static bool method_is_expected(struct channel *channel, amqp_method_number_t id)
{
    static const amqp_method_number_t awaited[LINK_ENDED] = {[AWAITS_START_OK] = AMQP_CONNECTION_START_OK_METHOD,
                                                             [AWAITS_TUNE_OK] = AMQP_CONNECTION_TUNE_OK_METHOD,
                                                             [AWAITS_OPEN] = AMQP_CONNECTION_OPEN_METHOD};
    if (channel->number == 0)
        return id == awaited[channel->link->phase] || id == AMQP_CONNECTION_CLOSE_METHOD ||
               refuse(channel, AMQP_CHANNEL_ERROR, "unexpected method in connection state %s",
                      channel->link->phase == LINK_RUNS ? "running" : "starting");
    if (channel->phase == CHANNEL_UNUSED)
        return id == AMQP_CHANNEL_OPEN_METHOD || refuse(channel, AMQP_CHANNEL_ERROR, "expected 'channel.open'");
    return (method_numbered(id) != NULL && id >> 16 != AMQP_CONNECTION_CLASS) ||
           refuse(channel, AMQP_COMMAND_INVALID, "unimplemented method");
}

static void caught_up(struct channel *channel G_GNUC_UNUSED, const struct frame *answer G_GNUC_UNUSED)
{
}

/* The node answers at once that a queue does not exist. */
static bool method_must_wait(struct channel *channel, const struct method *method)
{
    struct link *link = channel->link;
    if (method->id == AMQP_BASIC_PUBLISH_METHOD && !publishing_may(link))
        return link->stalled = true;
    bool ahead = method->travels ? link->frames_sent - link->frames_received >= FRAMES_AHEAD_MAX
                                 : channel->frames_sent > link->frames_received;
    if (ahead)
        channel_ask(channel, (struct frame){.kind = FRAME_COUNT, .queue = UINT16_MAX}, caught_up);
    return ahead;
}

static void method_call(struct channel *channel, const struct method *method, struct packet packet)
{
    amqp_bytes_t bytes = {packet.bytes.len - 4, (uint8_t *)packet.bytes.bytes + 4};
    const void *arguments = codec_read_method(pool_of(channel), method->id, method->layout, bytes);
    if (arguments != NULL)
        method->perform(channel, arguments);
    else
        refuse(channel, AMQP_FRAME_ERROR,
               "cannot decode the method: it is too short, a name is not UTF-8 without NUL, "
               "or a table is malformed or deeper than %d",
               TABLE_DEPTH_MAX);
}

static bool method_perform(struct channel *channel, amqp_method_number_t id, struct packet packet)
{
    const struct method *method = method_numbered(id);
    channel->pending.method = id;
    if (!method_is_expected(channel, id))
        return true;
    CHECK(method != NULL);
    if (method_must_wait(channel, method))
        return false;
    queues_bury(gateway_of(channel));
    method_call(channel, method, packet);
    return true;
}

/* All else was sent before the client knew of the error. */
static void failed_perform(struct channel *channel, amqp_method_number_t id)
{
    if (id == AMQP_CHANNEL_CLOSE_METHOD)
        reply(channel, AMQP_CHANNEL_CLOSE_OK_METHOD, NULL);
    else if (id == AMQP_CHANNEL_CLOSE_OK_METHOD)
        channel->phase = CHANNEL_UNUSED;
    else if (id == AMQP_CHANNEL_OPEN_METHOD)
        refuse(channel, AMQP_CHANNEL_ERROR, "second 'channel.open' seen");
}

static void abandoned_perform(struct channel *channel, struct packet packet, amqp_method_number_t id)
{
    if (id == AMQP_CHANNEL_OPEN_METHOD) {
        channel_reset(channel);
        channel->phase = CHANNEL_RUNS;
    } else if (channel->phase != CHANNEL_RUNS) {
        return;
    } else if (channel->arrival.exchange != NULL) {
        publishing_continue(channel, packet);
    } else if (id == AMQP_BASIC_PUBLISH_METHOD || id == AMQP_CONFIRM_SELECT_METHOD || id == AMQP_TX_SELECT_METHOD) {
        method_call(channel, method_numbered(id), packet);
    }
}

bool channel_perform(struct channel *channel, struct packet packet)
{
    bool is_method = packet.type == AMQP_FRAME_METHOD;
    amqp_method_number_t id = is_method && packet.bytes.len >= 4 ? (uint32_t)codec_number(packet.bytes.bytes, 4) : 0;
    if (!channel->link->abandoned && (channel_waits(channel) || channel->link->end == LINK_REFUSED))
        return false;
    recycle_amqp_pool(pool_of(channel));
    if (channel->link->abandoned)
        abandoned_perform(channel, packet, id);
    else if (channel->phase == CHANNEL_FAILED)
        failed_perform(channel, id);
    else if (channel->arrival.exchange != NULL || !is_method)
        publishing_continue(channel, packet);
    else if (id == UPDATE_SECRET_METHOD && channel->number == 0 && channel->link->phase == LINK_RUNS)
        on_connection_update_secret(channel);
    else if (amqp_method_name(id) == NULL)
        link_hang_up(channel->link, LINK_REFUSED, "the client has sent a method that AMQP 0-9-1 does not have");
    else
        return method_perform(channel, id, packet);
    return true;
}
