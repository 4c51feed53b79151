/* Handles basic.publish and its content in the AMQP server of `crashq serve`, and sends returns, confirms and
 * connection.blocked to the publisher. */
#include <inttypes.h>
#include <string.h>

#include "real/programs/amqp/internal.h"

/* ---- flow ---- */

static uint32_t link_alarms(const struct link *link)
{
    return link->alarms | link->gateway->alarms[link->node] |
           (payloads_are_full(&link->gateway->payloads) ? ALARM_MEMORY : 0);
}

bool link_is_blocked(const struct link *link, bool *ret_by_limit)
{
    *ret_by_limit = payloads_are_full(&link->gateway->payloads);
    return link->stalled && link_alarms(link) != 0;
}

bool publishing_may(struct link *link)
{
    static const char *const reasons[] = {NULL, "low on memory", "low on disk", "low on disk & memory"};
    uint32_t alarms = link_alarms(link);
    if (payloads_are_full(&link->gateway->payloads)) {
        link->gateway->full = true;
        note_once(link->gateway, NULL, "publishers are blocked: the queues hold %u MiB, which is the limit of crashq",
                  QUEUED_BYTES_MAX / MEBIBYTE);
    }
    if (alarms != 0 && link->hears_blocks && !link->told_blocked) {
        link->told_blocked = true;
        reply(link_channel(link, 0), AMQP_CONNECTION_BLOCKED_METHOD,
              &(amqp_connection_blocked_t){amqp_cstring_bytes(reasons[alarms])});
    }
    return alarms == 0 && !link->stopped && link->unconfirmed < UNCONFIRMED_MAX;
}

/* As in RabbitMQ, an alarm stops all commands of a publisher, also its acknowledgements and its close. */
void publishing_resume(struct link *link)
{
    if (link->told_blocked && link_alarms(link) == 0) {
        link->told_blocked = false;
        reply(link_channel(link, 0), AMQP_CONNECTION_UNBLOCKED_METHOD, NULL);
    }
    link->stalled = link->phase == LINK_RUNS && link->alarms != 0 && !publishing_may(link);
    for (guint i = 1; link->commits > 0 && i < link->channels->len; i++)
        if (link->channels->pdata[i] != NULL)
            transaction_continue(link->channels->pdata[i]);
}

/* ---- to the node ---- */

static void unstage(struct link *link, const struct payload *payload)
{
    link->staged_bytes -= payload_bytes(payload);
    link->gateway->staged_bytes -= payload_bytes(payload);
}

void publishing_discard(struct channel *channel, struct payload *payload)
{
    unstage(channel->link, payload);
    payload_free(payload);
}

/* NULL: it is valid. */
static const char *expiration_read(amqp_pool_t *pool, amqp_bytes_t expiration, int64_t *ret_ms)
{
    char *text = codec_text(pool, expiration), *rest;
    *ret_ms = g_ascii_strtoll(text, &rest, 10);
    if (rest == text || g_ascii_isspace(*text))
        return "no_integer";
    if (rest != text + expiration.len)
        return codec_printf(pool, "{leftover_string,\"%s\"}", rest);
    if (*ret_ms < 0 || *ret_ms > EXPIRY_MS_MAX)
        return codec_printf(pool, "{value_%s,%s}", *ret_ms < 0 ? "negative" : "too_large", text);
    return NULL;
}

/* The queue with this name, if it lasts only as long as its consumer. */
static const struct named_queue *temporary_queue(const struct link *link, const char *name)
{
    const struct named_queue *queue = directory_queue(link->host, name);
    return queue != NULL && (queue->owner != NULL || queue->auto_delete) ? queue : NULL;
}

static bool link_consumes(const struct link *link, const struct named_queue *queue)
{
    for (const GList *at = queue != NULL ? queue->consumers.head : NULL; at != NULL; at = at->next)
        if (((const struct reader *)at->data)->channel->link == link)
            return true;
    return false;
}

/* aiormq, the library below aio-pika, sets `mandatory` unless the program turns it off. */
static struct publication publication_of(struct channel *channel, const struct payload *payload,
                                         const amqp_basic_properties_t *properties)
{
    const struct link *link = channel->link;
    bool asks = (properties->_flags & AMQP_BASIC_REPLY_TO_FLAG) != 0;
    return (struct publication){
        .virtual_host = link->host->name,
        .node = link->node,
        .guarded = (payload->message.flags & MESSAGE_MANDATORY) != 0 && g_strcmp0(link_product(link), "aiormq") != 0,
        .is_call =
            asks && link_consumes(link, temporary_queue(link, codec_text(pool_of(channel), properties->reply_to))),
        .is_reply = !asks && (properties->_flags & AMQP_BASIC_CORRELATION_ID_FLAG) != 0 && *payload->exchange == '\0' &&
                    temporary_queue(link, payload->routing_key) != NULL};
}

void publishing_send(struct channel *channel, struct payload *payload, uint8_t flags)
{
    struct link *link = channel->link;
    const amqp_basic_properties_t *properties = client_message_properties(pool_of(channel), payload);
    struct frame frame = {
        .kind = FRAME_PUBLISH, .flags = flags, .message = payload->message, .channel = channel->number};
    int64_t ttl_ms;
    if ((properties->_flags & AMQP_BASIC_EXPIRATION_FLAG) &&
        expiration_read(pool_of(channel), properties->expiration, &ttl_ms) == NULL)
        frame.hint = 1 + (uint64_t)ttl_ms;
    if (channel->mode != MODE_PLAIN) {
        frame.tag = ++channel->published;
        g_tree_insert(channel->unconfirmed, GSIZE_TO_POINTER(frame.tag), payload);
        payload->awaited = link->frames_sent + 1;
        link->unconfirmed++;
    }
    unstage(link, payload);
    channel->frames_sent = ++link->frames_sent;
    if (flags == 0)
        client_message_address(link->gateway, link->host, payload, &properties->headers);
    client_message_post(link->gateway, link->socket, payload, properties, &frame,
                        publication_of(channel, payload, properties));
}

/* ---- from the client ---- */

void on_basic_publish(struct channel *channel, const void *arguments)
{
    const amqp_basic_publish_t *publish = arguments;
    if (publish->immediate)
        refuse(channel, AMQP_NOT_IMPLEMENTED, "immediate=true");
    else
        channel->arrival = (struct arrival){.exchange = g_strdup(codec_text(pool_of(channel), publish->exchange)),
                                            .routing_key = g_strdup(codec_text(pool_of(channel), publish->routing_key)),
                                            .mandatory = publish->mandatory};
}

static bool exchange_accepts(struct channel *channel, const char *name)
{
    const struct named_exchange *exchange = directory_exchange(host_of(channel), name);
    if (!access_exchange(channel, RIGHT_WRITE, name))
        return false;
    if (exchange == NULL)
        return refuse_missing(channel, name, true);
    return !exchange->internal || refuse(channel, AMQP_ACCESS_REFUSED, "cannot publish to internal " THE_EXCHANGE, name,
                                         host_of(channel)->name);
}

static bool keys_are_valid(struct channel *channel, const amqp_table_t *headers, const char *name)
{
    const amqp_field_value_t *keys = field_named(headers, name);
    if (keys != NULL && keys->kind != AMQP_FIELD_KIND_ARRAY)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid message: {unacceptable_type_in_header,\"%s\",%s}",
                      name, field_type_name(keys));
    return keys == NULL || keys->value.array.num_entries <= ROUTING_FIELDS_MAX ||
           refuse(channel, AMQP_PRECONDITION_FAILED, "crashq takes at most %d keys in %s", ROUTING_FIELDS_MAX, name);
}

static bool wants_fast_reply(const amqp_basic_properties_t *properties)
{
    return (properties->_flags & AMQP_BASIC_REPLY_TO_FLAG) && bytes_spell(properties->reply_to, REPLY_QUEUE);
}

static bool properties_are_valid(struct channel *channel, const amqp_basic_properties_t *properties)
{
    amqp_pool_t *pool = pool_of(channel);
    const char *user = channel->link->user, *flaw = NULL;
    if (wants_fast_reply(properties) && channel->reply_queue == NULL)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "fast reply consumer does not exist");
    if (properties->_flags & AMQP_BASIC_EXPIRATION_FLAG)
        flaw = expiration_read(pool, properties->expiration, &(int64_t){0});
    if (flaw != NULL)
        return refuse(channel, AMQP_PRECONDITION_FAILED, "invalid expiration '%s': %s",
                      codec_text(pool, properties->expiration), flaw);
    if (!keys_are_valid(channel, &properties->headers, "CC") || !keys_are_valid(channel, &properties->headers, "BCC"))
        return false;
    return !(properties->_flags & AMQP_BASIC_USER_ID_FLAG) || bytes_spell(properties->user_id, user) ||
           user_has_tag(accounts_user(gateway_of(channel)->accounts, user), "impersonator") ||
           refuse(channel, AMQP_PRECONDITION_FAILED, "user_id property set to '%s' but authenticated user was '%s'",
                  codec_text(pool, properties->user_id), user);
}

static bool arrival_stage(struct channel *channel, amqp_basic_properties_t *properties, amqp_bytes_t bytes,
                          uint32_t size_bytes)
{
    struct link *link = channel->link;
    struct arrival *arrival = &channel->arrival;
    if (wants_fast_reply(properties)) {
        properties->reply_to = amqp_cstring_bytes(channel->reply_queue);
        bytes = codec_properties_bytes(pool_of(channel), properties);
    }
    bool persistent = (properties->_flags & AMQP_BASIC_DELIVERY_MODE_FLAG) && properties->delivery_mode == 2;
    struct payload *payload = arrival->payload = payload_new(arrival->exchange, arrival->routing_key, bytes);
    payload->has_bcc = field_named(&properties->headers, "BCC") != NULL;
    payload->message = (struct message){
        .size_bytes = size_bytes,
        .flags = (uint8_t)((persistent ? MESSAGE_PERSISTENT : 0) | (arrival->mandatory ? MESSAGE_MANDATORY : 0)),
        .priority = properties->_flags & AMQP_BASIC_PRIORITY_FLAG ? properties->priority : 0};
    link->staged_bytes += payload_bytes(payload);
    link->gateway->staged_bytes += payload_bytes(payload);
    /* One message always has room, so that other clients cannot stop this one. */
    bool alone = link->staged_bytes == payload_bytes(payload);
    return alone || (link->staged_bytes <= STAGED_BYTES_MAX && link->gateway->staged_bytes <= ALL_STAGED_BYTES_MAX) ||
           refuse(channel, AMQP_RESOURCE_ERROR, "crashq has no room for more incomplete or uncommitted messages");
}

static bool header_read(struct channel *channel, struct packet packet)
{
    uint8_t *head = packet.bytes.bytes;
    if (packet.type != AMQP_FRAME_HEADER || packet.bytes.len < CONTENT_HEAD_BYTES)
        return refuse(channel, AMQP_UNEXPECTED_FRAME,
                      "expected content header for class 60, got non content header frame instead");
    if (codec_number(head, 2) != AMQP_BASIC_CLASS)
        return refuse(channel, AMQP_UNEXPECTED_FRAME,
                      "expected content header for class 60, got one for class %" PRIu64 " instead",
                      codec_number(head, 2));
    uint64_t size_bytes = codec_number(head + 4, 8);
    uint32_t most = gateway_of(channel)->dialect.body_bytes_max;
    if (size_bytes > most)
        return refuse(channel, AMQP_PRECONDITION_FAILED,
                      "message size %" PRIu64 " is larger than configured max size %u", size_bytes, most);
    amqp_bytes_t bytes = {packet.bytes.len - CONTENT_HEAD_BYTES, head + CONTENT_HEAD_BYTES};
    amqp_basic_properties_t *properties = codec_read_properties(pool_of(channel), bytes);
    if (properties == NULL)
        return refuse(channel, AMQP_FRAME_ERROR,
                      "cannot decode the properties: they are malformed, or a table is deeper than %d",
                      TABLE_DEPTH_MAX);
    return exchange_accepts(channel, channel->arrival.exchange) && properties_are_valid(channel, properties) &&
           arrival_stage(channel, properties, bytes, (uint32_t)size_bytes);
}

static bool body_read(struct channel *channel, struct packet packet)
{
    struct arrival *arrival = &channel->arrival;
    uint32_t size_bytes = arrival->payload->message.size_bytes;
    if (packet.type != AMQP_FRAME_BODY)
        return refuse(channel, AMQP_UNEXPECTED_FRAME, "expected content body, got non content body frame instead");
    if (packet.bytes.len > size_bytes - arrival->body_bytes)
        return refuse(channel, AMQP_FRAME_ERROR, "the body is longer than its header says");
    if (arrival->body == NULL)
        arrival->body = g_malloc(size_bytes);
    memcpy(arrival->body + arrival->body_bytes, packet.bytes.bytes, packet.bytes.len);
    arrival->body_bytes += packet.bytes.len;
    return true;
}

static void arrival_forget(struct channel *channel)
{
    if (channel->arrival.payload != NULL)
        publishing_discard(channel, channel->arrival.payload);
    g_free(channel->arrival.exchange);
    g_free(channel->arrival.routing_key);
    g_free(channel->arrival.body);
    channel->arrival = (struct arrival){0};
}

void publishing_continue(struct channel *channel, struct packet packet)
{
    struct arrival *arrival = &channel->arrival;
    if (arrival->exchange == NULL) {
        channel->pending.method = 0;
        refuse(channel, AMQP_UNEXPECTED_FRAME, "expected method frame, got non method frame instead");
        return;
    }
    if (!(arrival->payload == NULL ? header_read(channel, packet) : body_read(channel, packet)) ||
        arrival->body_bytes < arrival->payload->message.size_bytes)
        return;
    struct payload *payload = g_steal_pointer(&arrival->payload);
    payload->body = g_bytes_new_take(g_steal_pointer(&arrival->body), arrival->body_bytes);
    arrival_forget(channel);
    if (channel->mode == MODE_TRANSACTIONS)
        transaction_add_publish(channel, payload);
    else
        publishing_send(channel, payload, 0);
}

void on_confirm_select(struct channel *channel, const void *arguments)
{
    if (channel->mode == MODE_TRANSACTIONS) {
        refuse(channel, AMQP_PRECONDITION_FAILED, "cannot switch from tx to confirm mode");
        return;
    }
    channel->mode = MODE_CONFIRMS;
    if (!((const amqp_confirm_select_t *)arguments)->nowait)
        reply(channel, AMQP_CONFIRM_SELECT_OK_METHOD, NULL);
}

/* ---- from the node ---- */

static void unconfirmed_remove(struct channel *channel, uint64_t first, uint64_t last)
{
    for (GTreeNode *node; (node = g_tree_lower_bound(channel->unconfirmed, GSIZE_TO_POINTER(first))) != NULL &&
                          GPOINTER_TO_SIZE(g_tree_node_key(node)) <= last;) {
        payloads_answered(&gateway_of(channel)->payloads, g_tree_node_value(node));
        g_tree_remove(channel->unconfirmed, g_tree_node_key(node));
        channel->link->unconfirmed--;
    }
}

bool publishing_merge(struct link *link, struct frame *first, const struct frame *second)
{
    if (first->kind != FRAME_CONFIRM || second->kind != FRAME_CONFIRM || first->channel != second->channel ||
        ((first->flags | second->flags) & FRAME_NEGATIVE) || second->tag != first->tag + 1)
        return false;
    GTreeNode *oldest = g_tree_node_first(link_channel(link, first->channel)->unconfirmed);
    if (oldest == NULL || (!(first->flags & FRAME_MULTIPLE) && GPOINTER_TO_SIZE(g_tree_node_key(oldest)) != first->tag))
        return false;
    first->flags |= FRAME_MULTIPLE;
    first->tag = second->tag;
    return true;
}

void publishing_confirmed(struct channel *channel, const struct frame *frame)
{
    struct link *link = channel->link;
    bool multiple = frame->flags & FRAME_MULTIPLE, negative = frame->flags & FRAME_NEGATIVE;
    const struct payload *payload = g_tree_lookup(channel->unconfirmed, GSIZE_TO_POINTER(frame->tag));
    CHECK(payload != NULL);
    link->frames_received = MAX(link->frames_received, payload->awaited);
    unconfirmed_remove(channel, multiple ? 0 : frame->tag, frame->tag);
    if (channel->mode == MODE_TRANSACTIONS)
        channel->transaction.failed |= negative;
    else if (negative)
        reply(channel, AMQP_BASIC_NACK_METHOD, &(amqp_basic_nack_t){frame->tag, multiple, true});
    else
        reply(channel, AMQP_BASIC_ACK_METHOD, &(amqp_basic_ack_t){frame->tag, multiple});
}

void publishing_returned(struct channel *channel, const struct frame *frame)
{
    const struct payload *payload = client_message_for(channel, &frame->message);
    if (payload == NULL)
        return;
    reply(channel, AMQP_BASIC_RETURN_METHOD,
          &(amqp_basic_return_t){AMQP_NO_ROUTE, amqp_cstring_bytes("NO_ROUTE"), amqp_cstring_bytes(payload->exchange),
                                 amqp_cstring_bytes(payload->routing_key)});
    client_message_reply(channel, payload, 0);
}

void publishing_forget(struct channel *channel)
{
    arrival_forget(channel);
    unconfirmed_remove(channel, 0, UINT64_MAX);
}
