/* Answers the requests for the overview, the nodes and the health checks in the RabbitMQ management API of
 * `crashq serve`. A node that answers at all passes the simple checks. */
#include "models/contract/broker_io.h"
#include "real/programs/management/call.h"
#include "sim/scenario/version.h"

#define CLUSTER_NAME "crashq"

static const struct listener *listener_at(const struct call *call, guint index)
{
    const GArray *listeners = call->management->listeners;
    return index < listeners->len ? &g_array_index(listeners, struct listener, index) : NULL;
}

static void totals_put(const struct call *call, json_object *json)
{
    uint64_t ready = 0, unacknowledged = 0, consumers = 0, queues = 0, exchanges = 0, connections = 0, channels = 0;
    for (uint32_t number = 0; number < call->directory->numbered->len; number++) {
        const struct named_queue *queue = directory_queue_at(call->directory, number);
        if (queue == NULL || !call_shows(call, queue->target.host) || queue_is_hidden(queue->target.name))
            continue;
        struct queue_view view = queue_state_of(call, queue).view;
        queues++;
        ready += view.ready;
        unacknowledged += view.unacknowledged;
        consumers += view.consumers;
    }
    for (guint i = 0; i < call->directory->hosts->len; i++) {
        const struct virtual_host *host = call->directory->hosts->pdata[i];
        exchanges += call_shows(call, host) ? g_hash_table_size(host->exchanges) : 0;
    }
    uint32_t count;
    const struct link_facts *links = gateway_links(call->management->gateway, call->pool, &count);
    for (uint32_t i = 0; i < count; i++) {
        connections += call_shows(call, links[i].host);
        channels += call_shows(call, links[i].host) ? links[i].channel_count : 0;
    }
    json_object *objects = member_new(json, "object_totals"), *messages = member_new(json, "queue_totals");
    put_number(objects, "channels", channels);
    put_number(objects, "consumers", consumers);
    put_number(objects, "exchanges", exchanges);
    put_number(objects, "queues", queues);
    put_number(objects, "connections", connections);
    put_number(messages, "messages", ready + unacknowledged);
    put_number(messages, "messages_ready", ready);
    put_number(messages, "messages_unacknowledged", unacknowledged);
}

enum status api_overview_get(struct call *call)
{
    const char *version = gateway_dialect(call->management->gateway)->version;
    json_object *json = json_object_new_object(), *listeners = json_object_new_array(),
                *types = json_object_new_array();
    put_string(json, "product_name", "RabbitMQ");
    put_string(json, "product_version", version);
    put_string(json, "rabbitmq_version", version);
    put_string(json, "management_version", version);
    put_string(json, "crashq_version", CRASHQ_VERSION);
    put_string(json, "cluster_name", CLUSTER_NAME);
    put_string(json, "node", call_node(call, call->request->node));
    put_string(json, "rates_mode", "none");
    member_new(json, "message_stats");
    totals_put(call, json);
    for (size_t i = 0; i < G_N_ELEMENTS(exchange_type_names); i++) {
        json_object *type = item_new(types);
        put_string(type, "name", exchange_type_names[i]);
        put_flag(type, "enabled", true);
    }
    put_json(json, "exchange_types", types);
    const struct listener *listener;
    for (guint i = 0; (listener = listener_at(call, i)) != NULL; i++) {
        json_object *item = item_new(listeners);
        put_string(item, "node", call_node(call, listener->node));
        put_string(item, "protocol", listener->protocol);
        put_string(item, "ip_address", listener->address);
        put_number(item, "port", listener->port);
    }
    put_json(json, "listeners", listeners);
    return call_ok(call, json);
}

enum status api_cluster_name_get(struct call *call)
{
    call_ok(call, json_object_new_object());
    put_string(call->json, "name", CLUSTER_NAME);
    return STATUS_OK;
}

enum status api_nodes_get(struct call *call)
{
    const struct management *management = call->management;
    json_object *list = json_object_new_array();
    for (uint16_t node = 0; node < (uint16_t)management->scenario->node_count; node++) {
        if (call->names[0] != NULL && !g_str_equal(call->names[0], call_node(call, node)))
            continue;
        json_object *item = item_new(list);
        put_string(item, "name", call_node(call, node));
        put_string(item, "type", "disc");
        put_flag(item, "running", management->hooks->runs(management->host, node));
        put_flag(item, "mem_alarm", (gateway_alarms(management->gateway, node) & ALARM_MEMORY) != 0);
        put_flag(item, "disk_free_alarm", (gateway_alarms(management->gateway, node) & ALARM_DISK) != 0);
    }
    return call_found(call, list, call->names[0] != NULL);
}

/* ---- health ---- */

enum status api_health_get(struct call *call)
{
    call_ok(call, json_object_new_object());
    put_string(call->json, "status", "ok");
    return STATUS_OK;
}

/* Takes the list, which a failure shows under `key`. */
static enum status health_judge(struct call *call, bool failed, const char *reason, const char *key, json_object *list)
{
    api_health_get(call);
    if (!failed) {
        json_object_put(list);
        return STATUS_OK;
    }
    put_string(call->json, "status", "failed");
    put_string(call->json, "reason", reason);
    put_json(call->json, key, list);
    return STATUS_UNAVAILABLE;
}

static enum status alarms_check(struct call *call, uint16_t first, uint16_t end, const char *reason)
{
    json_object *list = json_object_new_array();
    for (uint16_t node = first; node < end; node++)
        for (uint32_t alarm = ALARM_MEMORY; alarm <= ALARM_DISK; alarm++) {
            if (!(gateway_alarms(call->management->gateway, node) & alarm))
                continue;
            json_object *item = item_new(list);
            put_string(item, "node", call_node(call, node));
            put_string(item, "resource", alarm == ALARM_MEMORY ? "memory" : "disk");
        }
    return health_judge(call, json_object_array_length(list) > 0, reason, "alarms", list);
}

enum status api_health_alarms_get(struct call *call)
{
    return alarms_check(call, 0, (uint16_t)call->management->scenario->node_count,
                        "There are alarms in effect in the cluster");
}

enum status api_health_local_alarms_get(struct call *call)
{
    return alarms_check(call, call->request->node, (uint16_t)(call->request->node + 1),
                        "There are alarms in effect on the node");
}

enum status api_health_quorum_get(struct call *call)
{
    json_object *list = json_object_new_array();
    for (uint32_t number = 0; call->management->scenario->node_count > 1 && number < call->directory->numbered->len;
         number++) {
        const struct named_queue *queue = directory_queue_at(call->directory, number);
        if (queue == NULL || !queue->wish.quorum)
            continue;
        struct queue_state state = queue_state_of(call, queue);
        if (!(state.online >> call->request->node & 1) || bits_count(state.online) > bits_count(state.members) / 2 + 1)
            continue;
        json_object *item = item_new(list);
        put_string(item, "name", queue->target.name);
        put_string(item, "virtual_host", queue->target.host->name);
        put_string(item, "type", "quorum");
    }
    return health_judge(call, json_object_array_length(list) > 0,
                        "There are quorum queues that would lose their quorum if the target node is shut down",
                        "queues", list);
}

/* RabbitMQ knows each protocol by several names. */
static const char *protocol_named(const char *name)
{
    static const char *const names[][9] = {
        {"amqp", "amqp091", "amqp0.9.1", "amqp0-9-1", "amqp0_9_1", "amqp10", "amqp1.0", "amqp1-0", "amqp1_0"},
        {"amqp/ssl", "amqps"},
        {"http", "http1", "http1.1", "http_api", "management", "management_ui", "ui"},
        {"https"}};
    for (size_t row = 0; row < G_N_ELEMENTS(names); row++)
        for (size_t i = 0; i < G_N_ELEMENTS(names[row]) && names[row][i] != NULL; i++)
            if (g_ascii_strcasecmp(name, names[row][i]) == 0)
                return names[row][0];
    return name;
}

/* The node must have all listeners of a list with commas. */
static enum status listeners_check(struct call *call, bool by_port)
{
    g_auto(GStrv) wanted = g_strsplit(call->names[0], ",", -1);
    json_object *list = json_object_new_array();
    const struct listener *listener, *found = NULL;
    guint missing = g_strv_length(wanted);
    for (guint i = 0; (listener = listener_at(call, i)) != NULL; i++) {
        if (listener->node != call->request->node)
            continue;
        json_object *value = by_port ? json_object_new_int(listener->port) : json_of_text(listener->protocol);
        for (char **name = wanted; *name != NULL; name++)
            if (g_str_equal(json_object_get_string(value), protocol_named(*name)) && --missing == 0)
                found = listener;
        json_object_array_add(list, value);
    }
    enum status status = health_judge(call, found == NULL, "No active listener", by_port ? "ports" : "protocols", list);
    if (found != NULL && by_port)
        put_number(call->json, "port", found->port);
    return status;
}

enum status api_health_port_get(struct call *call)
{
    if (!g_ascii_string_to_signed(call->names[0], 10, G_MININT64, G_MAXINT64, NULL, NULL))
        return call_fail(call, STATUS_BAD_REQUEST, "Invalid port");
    return listeners_check(call, true);
}

enum status api_health_protocol_get(struct call *call)
{
    return listeners_check(call, false);
}
