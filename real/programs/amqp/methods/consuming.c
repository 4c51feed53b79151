/* Handles basic.consume, cancel, get and qos in the AMQP server of `crashq serve`, and passes deliveries to the client.
 * Direct reply-to uses a temporary queue that ends with its consumer. */

#include "real/programs/amqp/internal.h"

#define QUORUM_PREFETCH 2000 /* in place of none: UNLIMITED_PREFETCH_COUNT in rabbit_fifo_client.erl */

/* ---- basic.qos ---- */

static void qos_done(struct channel *channel, const struct frame *answer G_GNUC_UNUSED)
{
    reply(channel, AMQP_BASIC_QOS_OK_METHOD, NULL);
}

/* As in RabbitMQ, a limit for each new consumer removes that of the channel. */
void on_basic_qos(struct channel *channel, const void *arguments)
{
    const amqp_basic_qos_t *qos = arguments;
    if (qos->prefetch_size != 0) {
        refuse(channel, AMQP_NOT_IMPLEMENTED, "prefetch_size!=0 (%u)", qos->prefetch_size);
        return;
    }
    bool global = qos->global && !gateway_of(channel)->dialect.denies_deprecated;
    uint16_t shared = global ? qos->prefetch_count : 0;
    if (qos->global && !global)
        note_once(gateway_of(channel), channel->link,
                  "`global` of basic.qos has no effect, as in RabbitMQ 4.3: the prefetch applies to each consumer");
    if (!global)
        channel->prefetch = qos->prefetch_count;
    if (shared == channel->shared_prefetch)
        qos_done(channel, NULL);
    else
        channel_ask(channel, (struct frame){.kind = FRAME_QOS, .count = shared}, qos_done);
    channel->shared_prefetch = shared;
}

/* ---- basic.consume ---- */

static void reader_announce(struct reader *reader)
{
    if (reader->owed_ok)
        reply(reader->channel, AMQP_BASIC_CONSUME_OK_METHOD,
              &(amqp_basic_consume_ok_t){amqp_cstring_bytes(reader->tag)});
    reader->owed_ok = false;
}

static void reader_cancelled(struct reader *reader)
{
    reader_announce(reader);
    if (reader->channel->link->hears_cancels)
        reply(reader->channel, AMQP_BASIC_CANCEL_METHOD, &(amqp_basic_cancel_t){amqp_cstring_bytes(reader->tag), true});
    reader_end(reader, false);
}

static void consume_done(struct channel *channel, const struct frame *answer)
{
    struct reader *reader = reader_numbered(channel, channel->pending.consumer);
    if (reader == NULL)
        return;
    if (!queues_answered(channel, answer))
        reader_end(reader, false);
    else if (reader->cancelled)
        reader_cancelled(reader);
    else
        reader_announce(reader);
}

static struct named_queue *reply_queue_open(struct channel *channel, const amqp_basic_consume_t *consume)
{
    if (!consume->no_ack || channel->reply_queue != NULL) {
        refuse(channel, AMQP_PRECONDITION_FAILED, "reply consumer %s",
               consume->no_ack ? "already set" : "cannot acknowledge");
        return NULL;
    }
    return queues_create(channel, name_invented(channel, REPLY_QUEUE "."),
                         &(amqp_queue_declare_t){.exclusive = true, .auto_delete = true});
}

static bool queue_admits(struct channel *channel, const struct named_queue *queue, const amqp_basic_consume_t *consume,
                         int64_t *ret_priority)
{
    const char *name = queue->target.name;
    const amqp_field_value_t *priority = field_named(&consume->arguments, "x-priority");
    bool shared = queue->consumers.length > 0 || queue->simulated_consumers || queue->wish.config.rules.single_active;
    if (priority != NULL && !field_is_integer(priority, ret_priority))
        return refuse(channel, AMQP_PRECONDITION_FAILED,
                      "invalid arg 'x-priority' for " THE_QUEUE ": \"expected integer, got %s\"", name,
                      host_of(channel)->name, field_type_name(priority));
    if (*ret_priority < INT16_MIN || *ret_priority > INT16_MAX)
        return refuse(channel, AMQP_NOT_IMPLEMENTED, "crashq takes an x-priority from %d to %d", INT16_MIN, INT16_MAX);
    if (queue->wish.quorum && channel->shared_prefetch != 0)
        return refuse(channel, AMQP_NOT_IMPLEMENTED, THE_QUEUE " does not support global qos", name,
                      host_of(channel)->name);
    if (queue->one_consumer || (consume->exclusive && shared && !queue->wish.quorum))
        return refuse(channel, AMQP_ACCESS_REFUSED, THE_QUEUE " in exclusive use", name, host_of(channel)->name);
    if (consume->exclusive && queue->wish.quorum)
        note_once(gateway_of(channel), channel->link,
                  "a quorum queue ignores `exclusive` of a consumer, as in RabbitMQ");
    if (consume->no_local)
        note_once(gateway_of(channel), channel->link, "`no-local` of a consumer has no effect, as in RabbitMQ");
    note_unused(channel, "a consumer", &consume->arguments, "x-priority");
    return true;
}

static bool tag_is_free(struct channel *channel, const char *tag)
{
    if (g_hash_table_contains(channel->consumers, tag))
        return refuse(channel, AMQP_NOT_ALLOWED, "attempt to reuse consumer tag '%s'", tag);
    return g_hash_table_size(channel->link->consumers) < CONSUMERS_MAX ||
           refuse(channel, AMQP_NOT_ALLOWED, "reached maximum (%u) of consumers per connection", CONSUMERS_MAX);
}

void on_basic_consume(struct channel *channel, const void *arguments)
{
    const amqp_basic_consume_t *consume = arguments;
    const char *tag = consume->consumer_tag.len > 0 ? codec_text(pool_of(channel), consume->consumer_tag)
                                                    : name_invented(channel, "amq.ctag-");
    bool takes_replies = bytes_spell(consume->queue, REPLY_QUEUE);
    int64_t priority = 0;
    if (queues_name(channel, consume->queue) == NULL || !tag_is_free(channel, tag))
        return;
    struct named_queue *queue =
        takes_replies ? reply_queue_open(channel, consume) : queues_find(channel, consume->queue);
    if (queue == NULL || !queue_admits(channel, queue, consume, &priority))
        return;
    struct reader *reader = reader_new(channel, queue, tag);
    reader->no_ack = consume->no_ack;
    reader->prefetch = channel->prefetch;
    reader->owed_ok = !consume->nowait;
    reader->takes_replies = takes_replies;
    if (takes_replies)
        channel->reply_queue = g_strdup(queue->target.name);
    queue->one_consumer = consume->exclusive && !queue->wish.quorum;
    channel->pending.consumer = (uint16_t)reader->number;
    uint16_t prefetch = channel->prefetch == 0 && queue->wish.quorum ? QUORUM_PREFETCH : channel->prefetch;
    channel_report(
        channel, (struct frame){.kind = FRAME_CONSUME,
                                .flags = (consume->no_ack ? FRAME_AUTO_ACK : 0) | (reader->holds > 0 ? FRAME_FIRST : 0),
                                .queue = (uint16_t)queue->target.number,
                                .count = prefetch,
                                .tag = (uint16_t)priority,
                                .consumer = channel->pending.consumer});
    channel_ask_queue(channel, queue, (struct frame){.kind = FRAME_COUNT}, consume_done);
}

/* ---- basic.cancel ---- */

static void cancel_done(struct channel *channel, const struct frame *answer G_GNUC_UNUSED)
{
    struct reader *reader = reader_numbered(channel, channel->pending.consumer);
    CHECK(reader != NULL);
    if (!channel->pending.nowait)
        reply(channel, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){amqp_cstring_bytes(reader->tag)});
    reader_end(reader, true);
}

void on_basic_cancel(struct channel *channel, const void *arguments)
{
    const amqp_basic_cancel_t *cancel = arguments;
    struct reader *reader = g_hash_table_lookup(channel->consumers, codec_text(pool_of(channel), cancel->consumer_tag));
    if (reader != NULL) {
        channel->pending.nowait = cancel->nowait;
        channel->pending.consumer = (uint16_t)reader->number;
        channel_ask(channel, (struct frame){.kind = FRAME_CANCEL, .consumer = channel->pending.consumer}, cancel_done);
    } else if (!cancel->nowait) {
        reply(channel, AMQP_BASIC_CANCEL_OK_METHOD, &(amqp_basic_cancel_ok_t){cancel->consumer_tag});
    }
}

void consuming_cancelled(struct channel *channel, const struct frame *frame)
{
    struct reader *reader = reader_numbered(channel, frame->consumer);
    const struct pending_command *pending = &channel->pending;
    if (reader == NULL)
        return;
    if ((pending->sequel == cancel_done || pending->sequel == consume_done) && pending->consumer == frame->consumer)
        reader->cancelled = true;
    else
        reader_cancelled(reader);
}

/* ---- deliveries ---- */

static void delivery_complete(struct channel *channel, const struct frame *frame, const struct payload *payload)
{
    const struct named_queue *queue = directory_queue_at(directory_of(channel), frame->queue);
    client_message_reply(channel, payload, queue != NULL && queue->wish.quorum ? frame->message.failures : 0);
}

void consuming_delivered(struct channel *channel, const struct frame *frame)
{
    if (frame->flags & FRAME_FIRST) {
        channel->pending.got = *frame;
        return;
    }
    struct reader *reader = reader_numbered(channel, frame->consumer);
    const struct payload *payload = reader == NULL ? NULL : client_message_for(channel, &frame->message);
    if (payload == NULL)
        return;
    reader_announce(reader);
    reply(channel, AMQP_BASIC_DELIVER_METHOD,
          &(amqp_basic_deliver_t){amqp_cstring_bytes(reader->tag), frame->tag, (frame->flags & FRAME_REDELIVERED) != 0,
                                  amqp_cstring_bytes(payload->exchange), amqp_cstring_bytes(payload->routing_key)});
    delivery_complete(channel, frame, payload);
    if (!reader->no_ack) {
        reader->holds++;
        answers_await(channel, frame);
    }
}

static void get_done(struct channel *channel, const struct frame *answer)
{
    const struct frame *got = &channel->pending.got;
    if (got->kind == FRAME_NONE) {
        if (queues_answered(channel, answer))
            reply(channel, AMQP_BASIC_GET_EMPTY_METHOD, &(amqp_basic_get_empty_t){amqp_cstring_bytes("")});
        return;
    }
    const struct payload *payload = client_message_for(channel, &got->message);
    if (payload == NULL)
        return;
    reply(channel, AMQP_BASIC_GET_OK_METHOD,
          &(amqp_basic_get_ok_t){got->tag, (got->flags & FRAME_REDELIVERED) != 0, amqp_cstring_bytes(payload->exchange),
                                 amqp_cstring_bytes(payload->routing_key), answer->count});
    delivery_complete(channel, got, payload);
    if (!channel->pending.no_ack)
        answers_await(channel, &(struct frame){.queue = got->queue, .tag = got->tag, .consumer = READER_NONE});
}

void on_basic_get(struct channel *channel, const void *arguments)
{
    const amqp_basic_get_t *get = arguments;
    struct named_queue *queue = queues_find(channel, get->queue);
    if (queue == NULL)
        return;
    if (queue->wish.quorum && queue->wish.config.rules.single_active) {
        refuse(channel, AMQP_RESOURCE_LOCKED,
               "cannot obtain access to locked " THE_QUEUE
               ". basic.get operations are not supported by <<\"quorum\">> queues with single active consumer",
               queue->target.name, host_of(channel)->name);
        return;
    }
    queues_use(gateway_of(channel), queue);
    channel->pending.got = (struct frame){0};
    channel->pending.no_ack = get->no_ack;
    channel_ask_queue(channel, queue, (struct frame){.kind = FRAME_GET, .flags = get->no_ack ? FRAME_AUTO_ACK : 0},
                      get_done);
}
