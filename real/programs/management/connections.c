/* Answers the requests about connections, channels and consumers in the RabbitMQ management API of `crashq serve`. A
 * user below the rank of monitoring sees only its own. */
#include <string.h>

#include "real/programs/management/call.h"

struct connection {
    const struct link_facts *facts;
    struct endpoints ends;
    const char *name;
};

static const char *end_text(amqp_pool_t *pool, const char *host, uint16_t port)
{
    return codec_printf(pool, strchr(host, ':') != NULL ? "[%s]:%u" : "%s:%u", host, port);
}

/* `name` and `user` can be NULL for any. The caller frees the array of struct connection. */
static GArray *connections_selected(const struct call *call, const char *name, const char *user)
{
    const struct management *management = call->management;
    GArray *connections = g_array_new(FALSE, FALSE, sizeof(struct connection));
    uint32_t count;
    const struct link_facts *all = gateway_links(management->gateway, call->pool, &count);
    for (const struct link_facts *facts = all; facts < all + count; facts++) {
        if (!call_shows(call, facts->host) || (user != NULL && !g_str_equal(user, facts->user)))
            continue;
        struct connection connection = {.facts = facts,
                                        .ends = management->hooks->endpoints(management->host, facts->socket)};
        connection.name = codec_printf(call->pool, "%s -> %s",
                                       end_text(call->pool, connection.ends.peer_host, connection.ends.peer_port),
                                       end_text(call->pool, connection.ends.host, connection.ends.port));
        if (name == NULL || g_str_equal(name, connection.name))
            g_array_append_val(connections, connection);
    }
    return connections;
}

/* The only user whose connections the caller may use, or NULL for all. */
static const char *user_unless(const struct call *call, enum rank rank)
{
    return call->rank >= rank ? NULL : call->user;
}

static void peer_put(json_object *json, const struct connection *connection)
{
    put_string(json, "peer_host", connection->ends.peer_host);
    put_number(json, "peer_port", connection->ends.peer_port);
}

static void owner_put(const struct call *call, json_object *json, const struct link_facts *facts)
{
    put_string(json, "node", call_node(call, facts->node));
    put_string(json, "user", facts->user);
    put_string(json, "vhost", facts->host->name);
}

/* ---- connections ---- */

static enum status connections_answer(struct call *call, const char *name, const char *user)
{
    g_autoptr(GArray) connections = connections_selected(call, name, user);
    json_object *list = json_object_new_array();
    for (guint i = 0; i < connections->len; i++) {
        const struct connection *connection = &g_array_index(connections, struct connection, i);
        const struct link_facts *facts = connection->facts;
        json_object *item = item_new(list);
        put_string(item, "name", connection->name);
        owner_put(call, item, facts);
        peer_put(item, connection);
        put_string(item, "host", connection->ends.host);
        put_number(item, "port", connection->ends.port);
        put_flag(item, "ssl", connection->ends.tls);
        put_string(item, "protocol", "AMQP 0-9-1");
        put_string(item, "type", "network");
        put_string(item, "state", facts->blocked ? "blocked" : "running");
        put_string(item, "auth_mechanism", facts->mechanism);
        put_number(item, "channels", facts->channel_count);
        put_number(item, "channel_max", facts->channels_max);
        put_number(item, "frame_max", facts->frame_bytes);
        put_number(item, "timeout", facts->heartbeat_s);
        put_number(item, "connected_at", (uint64_t)facts->opened_s * 1000);
        put_json(item, "client_properties", json_of_fields(fields_kept(call->pool, facts->properties)));
        if (facts->name != NULL)
            put_string(item, "user_provided_name", facts->name);
    }
    return call_found(call, list, name != NULL);
}

enum status api_connections_get(struct call *call)
{
    return connections_answer(call, call->names[0], user_unless(call, RANK_MONITORING));
}

enum status api_connections_of_user_get(struct call *call)
{
    if (call->rank < RANK_MONITORING && !g_str_equal(call->user, call->names[0]))
        return call_fail(call, STATUS_UNAUTHORIZED, "Not monitor user");
    return connections_answer(call, NULL, call->names[0]);
}

/* Returns their number. */
static guint connections_close(const struct call *call, const char *name, const char *user)
{
    g_autoptr(GArray) connections = connections_selected(call, name, user);
    const char *reason = call->request->reason != NULL ? call->request->reason : "Closed via management plugin";
    for (guint i = 0; i < connections->len; i++)
        link_force_close(g_array_index(connections, struct connection, i).facts->link, reason);
    return connections->len;
}

enum status api_connection_delete(struct call *call)
{
    guint closed = connections_close(call, call->names[0], user_unless(call, RANK_ADMINISTRATOR));
    return closed > 0 ? STATUS_NO_CONTENT : call_not_found(call);
}

enum status api_connections_of_user_delete(struct call *call)
{
    if (call->rank < RANK_ADMINISTRATOR && !g_str_equal(call->user, call->names[0]))
        return call_fail(call, STATUS_UNAUTHORIZED, "Not administrator user");
    connections_close(call, NULL, call->names[0]);
    return STATUS_NO_CONTENT;
}

/* ---- channels and consumers ---- */

static void channel_name_put(const struct call *call, json_object *json, const struct connection *connection,
                             uint16_t number)
{
    put_string(json, "name", codec_printf(call->pool, "%s (%u)", connection->name, number));
    put_number(json, "number", number);
    owner_put(call, json, connection->facts);
}

enum status api_channels_get(struct call *call)
{
    g_autoptr(GArray) connections = connections_selected(call, call->names[0], user_unless(call, RANK_MONITORING));
    if (call->names[0] != NULL && connections->len == 0)
        return call_not_found(call);
    json_object *list = json_object_new_array();
    for (guint i = 0; i < connections->len; i++) {
        const struct connection *connection = &g_array_index(connections, struct connection, i);
        for (uint32_t index = 0; index < connection->facts->channel_count; index++) {
            const struct channel_facts *channel = &connection->facts->channels[index];
            json_object *item = item_new(list);
            channel_name_put(call, item, connection, channel->number);
            put_string(item, "state", "running");
            put_flag(item, "confirm", channel->confirms);
            put_flag(item, "transactional", channel->transactions);
            put_number(item, "prefetch_count", channel->prefetch);
            put_number(item, "consumer_count", channel->consumer_count);
            put_number(item, "messages_unacknowledged", channel->unacknowledged);
            put_number(item, "messages_unconfirmed", channel->unconfirmed);
            json_object *details = member_new(item, "connection_details");
            put_string(details, "name", connection->name);
            peer_put(details, connection);
        }
    }
    return call_ok(call, list);
}

static void consumers_add(const struct call *call, json_object *list, const struct connection *connection,
                          const struct channel_facts *channel, const struct named_queue *only)
{
    for (uint32_t i = 0; i < channel->consumer_count; i++) {
        const struct consumer_facts *consumer = &channel->consumers[i];
        if (only != NULL && consumer->queue != only)
            continue;
        json_object *item = item_new(list), *queue = member_new(item, "queue"),
                    *details = member_new(item, "channel_details");
        put_string(queue, "name", consumer->queue->target.name);
        put_string(queue, "vhost", consumer->queue->target.host->name);
        channel_name_put(call, details, connection, channel->number);
        put_string(details, "connection_name", connection->name);
        peer_put(details, connection);
        put_string(item, "consumer_tag", consumer->tag);
        put_flag(item, "ack_required", consumer->acknowledges);
        put_flag(item, "exclusive", consumer->queue->one_consumer);
        put_number(item, "prefetch_count", consumer->prefetch);
    }
}

json_object *consumers_listed(struct call *call, const struct named_queue *queue)
{
    g_autoptr(GArray) connections = connections_selected(call, NULL, NULL);
    json_object *list = json_object_new_array();
    for (guint i = 0; i < connections->len; i++) {
        const struct connection *connection = &g_array_index(connections, struct connection, i);
        for (uint32_t index = 0; index < connection->facts->channel_count; index++)
            consumers_add(call, list, connection, &connection->facts->channels[index], queue);
    }
    return list;
}

enum status api_consumers_get(struct call *call)
{
    return call_ok(call, consumers_listed(call, NULL));
}
