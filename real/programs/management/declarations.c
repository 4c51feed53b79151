/* Lists, declares and deletes queues and exchanges, and purges queues, in the RabbitMQ management API of
 * `crashq serve`. The counts of a queue are those of its leader at this moment. */
#include <string.h>

#include "real/programs/management/call.h"

enum { PASSWORD_BYTES_MAX = 2048 /* so that a login fits into the smallest frame */ };

/* The queues or the exchanges that the call asks for. The caller frees the list. */
static GList *targets_shown(const struct call *call, bool exchanges, const char *name)
{
    GList *targets = NULL;
    for (guint i = 0; i < call->directory->hosts->len; i++) {
        const struct virtual_host *host = call->directory->hosts->pdata[i];
        GHashTable *table = exchanges ? host->exchanges : host->queues;
        if (call_shows(call, host) && name == NULL)
            targets = g_list_concat(g_hash_table_get_values(table), targets);
        else if (call_shows(call, host) && g_hash_table_contains(table, name))
            targets = g_list_prepend(targets, g_hash_table_lookup(table, name));
    }
    return targets;
}

/* ---- queues ---- */

bool queue_is_hidden(const char *name)
{
    return g_str_has_prefix(name, "amq.rabbitmq.reply-to");
}

/* A deposed leader may not know yet, so the highest epoch counts. */
struct queue_state queue_state_of(const struct call *call, const struct named_queue *queue)
{
    const struct management *management = call->management;
    uint32_t number = queue->target.number;
    struct queue_state state = {.leader = queue->wish.node, .members = node_bit(queue->wish.node)};
    if (number < management->scenario->queue_count)
        state.members |= management->scenario->queues[number].replicas;
    for (uint16_t node = 0; node < (uint16_t)management->scenario->node_count; node++) {
        if (!(state.members >> node & 1) || !management->hooks->runs(management->host, node))
            continue;
        struct queue_view view = management->hooks->queue(management->host, node, (uint16_t)number);
        state.online |= node_bit(node);
        if ((view.role == ROLE_ALONE || (view.role == ROLE_PRIMARY && !view.paused)) &&
            (!state.led || view.epoch > state.view.epoch)) {
            state.view = view;
            state.leader = node;
            state.led = true;
        }
    }
    return state;
}

static json_object *nodes_listed(const struct call *call, node_set nodes)
{
    json_object *list = json_object_new_array();
    for (uint16_t node = 0; node < (uint16_t)call->management->scenario->node_count; node++)
        if (nodes >> node & 1)
            json_object_array_add(list, json_of_text(call_node(call, node)));
    return list;
}

/* Without a leader, the counts are unknown, and left out. */
static void queue_describe(struct call *call, json_object *item, const struct named_queue *queue)
{
    struct queue_state state = queue_state_of(call, queue);
    amqp_table_t arguments = fields_kept(call->pool, queue->arguments);
    bool quorum = queue->wish.quorum || field_spells(field_named(&arguments, "x-queue-type"), "quorum");
    field_put(call->pool, &arguments, "x-queue-type", field_of_text(quorum ? "quorum" : "classic"));
    put_string(item, "name", queue->target.name);
    put_string(item, "vhost", queue->target.host->name);
    put_string(item, "type", quorum ? "quorum" : "classic");
    put_flag(item, "durable", queue->wish.config.durable);
    put_flag(item, "auto_delete", queue->auto_delete);
    put_flag(item, "exclusive", queue->owner != NULL);
    put_json(item, "arguments", json_of_fields(arguments));
    put_string(item, "node", call_node(call, state.leader));
    put_string(item, "state", state.led ? "running" : state.online != 0 && quorum ? "minority" : "down");
    put_string(item, "policy", NULL);
    if (quorum) {
        put_string(item, "leader", state.led ? call_node(call, state.leader) : NULL);
        put_json(item, "members", nodes_listed(call, state.members));
        put_json(item, "online", nodes_listed(call, state.online));
    }
    if (!state.led)
        return;
    put_number(item, "consumers", state.view.consumers);
    put_number(item, "messages", state.view.ready + state.view.unacknowledged);
    put_number(item, "messages_ready", state.view.ready);
    put_number(item, "messages_unacknowledged", state.view.unacknowledged);
}

enum status api_queues_get(struct call *call)
{
    g_autoptr(GList) queues = targets_shown(call, false, call->names[0]);
    json_object *list = json_object_new_array();
    for (const GList *at = queues; at != NULL; at = at->next) {
        const struct named_queue *queue = at->data;
        if (queue_is_hidden(queue->target.name))
            continue;
        json_object *item = item_new(list);
        queue_describe(call, item, queue);
        if (call->names[0] != NULL)
            put_json(item, "consumer_details", consumers_listed(call, queue));
    }
    return call_found(call, list, call->names[0] != NULL);
}

/* Exports of definitions have the type next to the arguments. */
bool queue_declaration_read(struct call *call, amqp_queue_declare_t *ret_declare)
{
    const char *type = text_of(call->body, "type", "undefined");
    *ret_declare = (amqp_queue_declare_t){.queue = amqp_cstring_bytes(call->names[0])};
    if (!call_flag(call, "durable", &ret_declare->durable) ||
        !call_flag(call, "auto_delete", &ret_declare->auto_delete) || !call_arguments(call, &ret_declare->arguments))
        return false;
    if (field_named(&ret_declare->arguments, "x-queue-type") == NULL &&
        (strstr(type, "quorum") || strstr(type, "classic")))
        field_put(call->pool, &ret_declare->arguments, "x-queue-type",
                  field_of_text(strstr(type, "quorum") ? "quorum" : "classic"));
    return true;
}

enum status api_queue_put(struct call *call)
{
    amqp_queue_declare_t declare;
    bool exists = directory_queue(call->host, call->names[0]) != NULL;
    if (!queue_declaration_read(call, &declare))
        return STATUS_BAD_REQUEST;
    return call_operate(call, AMQP_QUEUE_DECLARE_METHOD, &declare, exists ? STATUS_NO_CONTENT : STATUS_CREATED);
}

enum status api_queue_delete(struct call *call)
{
    const struct named_queue *queue = directory_queue(call->host, call->names[0]);
    if (queue == NULL)
        return call_not_found(call);
    if (queue->wish.quorum && (call_asks(call, "if-empty") || call_asks(call, "if-unused")))
        return call_fail(call, STATUS_BAD_REQUEST,
                         "cannot delete queue '%s' in vhost '%s'. queue.delete operations with %s flag set are not "
                         "supported by quorum queues",
                         call->names[0], call->host->name, call_asks(call, "if-unused") ? "if-unused" : "if-empty");
    struct queue_state state = queue_state_of(call, queue);
    const char *obstacle = NULL;
    if (call_asks(call, "if-empty") && (!state.led || state.view.ready > 0))
        obstacle = "not empty";
    else if (call_asks(call, "if-unused") && (!state.led || state.view.consumers > 0))
        obstacle = "in use";
    if (obstacle != NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "queue '%s' in vhost '%s' %s", call->names[0], call->host->name,
                         state.led ? obstacle : "has no leader");
    amqp_queue_delete_t deletion = {.queue = amqp_cstring_bytes(call->names[0])};
    return call_operate(call, AMQP_QUEUE_DELETE_METHOD, &deletion, STATUS_NO_CONTENT);
}

static GByteArray *purge_spelled(const struct call *call)
{
    GByteArray *bytes = g_byte_array_append(g_byte_array_new(), (const uint8_t *)"AMQP\0\0\11\1", 8);
    g_autofree char *login = g_strdup_printf("%c%s%c%s", 0, call->user, 0, call->password);
    amqp_bytes_t response = {2 + strlen(call->user) + strlen(call->password), login}, none = amqp_cstring_bytes("");
    codec_write_method(bytes, 0, AMQP_CONNECTION_START_OK_METHOD,
                       &(amqp_connection_start_ok_t){amqp_empty_table, amqp_cstring_bytes("PLAIN"), response, none});
    codec_write_method(bytes, 0, AMQP_CONNECTION_TUNE_OK_METHOD,
                       &(amqp_connection_tune_ok_t){1, gateway_dialect(call->management->gateway)->frame_bytes_min, 0});
    codec_write_method(bytes, 0, AMQP_CONNECTION_OPEN_METHOD,
                       &(amqp_connection_open_t){amqp_cstring_bytes(call->host->name), none, false});
    codec_write_method(bytes, 1, AMQP_CHANNEL_OPEN_METHOD, &(amqp_channel_open_t){none});
    codec_write_method(bytes, 1, AMQP_QUEUE_PURGE_METHOD,
                       &(amqp_queue_purge_t){.queue = amqp_cstring_bytes(call->names[0])});
    codec_write_method(bytes, 0, AMQP_CONNECTION_CLOSE_METHOD,
                       &(amqp_connection_close_t){AMQP_REPLY_SUCCESS, none, 0, 0});
    return bytes;
}

/* A purge is a command for the leader, so it needs a connection to the node. */
enum status api_queue_purge(struct call *call)
{
    const struct management *management = call->management;
    const struct named_queue *queue = directory_queue(call->host, call->names[0]);
    const struct permission *permission = user_permission(accounts_user(call->accounts, call->user), call->host->name);
    if (queue == NULL)
        return call_not_found(call);
    if (!permission_covers(permission, RIGHT_READ, call->names[0]))
        return call_fail(call, STATUS_UNAUTHORIZED, "Access refused.");
    if (queue->owner != NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "the queue is exclusive to a connection");
    if (strlen(call->password) > PASSWORD_BYTES_MAX)
        return call_fail(call, STATUS_BAD_REQUEST, "a purge needs a password of at most %d bytes", PASSWORD_BYTES_MAX);
    if (!queue_state_of(call, queue).led)
        return call_fail(call, STATUS_UNAVAILABLE, "the queue has no leader");
    g_autoptr(GByteArray) commands = purge_spelled(call);
    g_autoptr(GByteArray) replies = management->hooks->converse(management->host, call->request->node, commands);
    for (size_t at = 0; at + PACKET_HEAD_BYTES + 4 <= replies->len;) {
        struct packet packet = codec_packet(replies->data + at);
        if (packet.type == AMQP_FRAME_METHOD && codec_number(packet.bytes.bytes, 4) == AMQP_QUEUE_PURGE_OK_METHOD)
            return STATUS_NO_CONTENT;
        at += packet.bytes.len + PACKET_EXTRA_BYTES;
    }
    return call_fail(call, STATUS_UNAVAILABLE, "the leader of the queue has not answered");
}

/* ---- exchanges ---- */

const char *exchange_in_path(const char *name)
{
    return g_strcmp0(name, "amq.default") == 0 ? "" : name;
}

enum status api_exchanges_get(struct call *call)
{
    g_autoptr(GList) exchanges = targets_shown(call, true, exchange_in_path(call->names[0]));
    json_object *list = json_object_new_array();
    for (const GList *at = exchanges; at != NULL; at = at->next) {
        const struct named_exchange *exchange = at->data;
        json_object *item = item_new(list);
        put_string(item, "name", exchange->target.name);
        put_string(item, "vhost", exchange->target.host->name);
        put_string(item, "type", exchange_type_names[exchange->type]);
        put_flag(item, "durable", exchange->durable || exchange->target.of_scenario);
        put_flag(item, "auto_delete", exchange->auto_delete);
        put_flag(item, "internal", exchange->internal);
        json_object *arguments = member_new(item, "arguments");
        if (exchange->alternate != NULL)
            put_string(arguments, "alternate-exchange", exchange->alternate);
    }
    return call_found(call, list, call->names[0] != NULL);
}

bool exchange_declaration_read(struct call *call, amqp_exchange_declare_t *ret_declare)
{
    *ret_declare = (amqp_exchange_declare_t){.exchange = amqp_cstring_bytes(exchange_in_path(call->names[0])),
                                             .type = amqp_cstring_bytes(text_of(call->body, "type", "direct"))};
    return call_flag(call, "durable", &ret_declare->durable) &&
           call_flag(call, "auto_delete", &ret_declare->auto_delete) &&
           call_flag(call, "internal", &ret_declare->internal) && call_arguments(call, &ret_declare->arguments);
}

enum status api_exchange_put(struct call *call)
{
    amqp_exchange_declare_t declare;
    bool exists = directory_exchange(call->host, call->names[0]) != NULL;
    if (!exchange_declaration_read(call, &declare))
        return STATUS_BAD_REQUEST;
    return call_operate(call, AMQP_EXCHANGE_DECLARE_METHOD, &declare, exists ? STATUS_NO_CONTENT : STATUS_CREATED);
}

enum status api_exchange_delete(struct call *call)
{
    const char *name = exchange_in_path(call->names[0]);
    amqp_exchange_delete_t deletion = {.exchange = amqp_cstring_bytes(name), .if_unused = call_asks(call, "if-unused")};
    if (directory_exchange(call->host, name) == NULL)
        return call_not_found(call);
    return call_operate(call, AMQP_EXCHANGE_DELETE_METHOD, &deletion, STATUS_NO_CONTENT);
}
