/* Helpers for one HTTP request (a call) to the RabbitMQ management API that `crashq serve` imitates, such as its
 * JSON error replies. */
#include "real/programs/management/call.h"

enum status call_ok(struct call *call, json_object *json)
{
    json_object_put(call->json);
    call->json = json;
    return STATUS_OK;
}

static const char *error_name(enum status status)
{
    switch (status) {
    case STATUS_BAD_REQUEST:
        return "bad_request";
    case STATUS_UNAUTHORIZED:
        return "not_authorised";
    case STATUS_NOT_FOUND:
        return "not_found";
    case STATUS_UNAVAILABLE:
        return "service_unavailable";
    default:
        return "not_supported";
    }
}

enum status call_fail(struct call *call, enum status status, const char *format, ...)
{
    va_list arguments;
    va_start(arguments, format);
    g_autofree char *reason = g_strdup_vprintf(format, arguments);
    va_end(arguments);
    call_ok(call, json_object_new_object());
    put_string(call->json, "error", error_name(status));
    put_string(call->json, "reason", reason);
    return status;
}

enum status call_not_found(struct call *call)
{
    call_fail(call, STATUS_NOT_FOUND, "Not Found");
    put_string(call->json, "error", "Object Not Found");
    return STATUS_NOT_FOUND;
}

enum status call_found(struct call *call, json_object *list, bool one)
{
    call_ok(call, list);
    if (!one)
        return STATUS_OK;
    if (json_object_array_length(list) == 0)
        return call_not_found(call);
    return call_ok(call, json_object_get(json_object_array_get_idx(list, 0)));
}

enum status call_operate(struct call *call, amqp_method_number_t method, const void *arguments, enum status success)
{
    struct operation operation = {call->user, call->host, call->request->node, method, arguments};
    g_autofree char *reason = NULL;
    uint16_t code = gateway_operate(call->management->gateway, &operation, &reason);
    if (code == 0)
        return success;
    if (code == AMQP_ACCESS_REFUSED)
        return call_fail(call, STATUS_UNAUTHORIZED, "Access refused.");
    return call_fail(call, code == AMQP_NOT_FOUND ? STATUS_NOT_FOUND : STATUS_BAD_REQUEST, "%s", reason);
}

bool call_shows(const struct call *call, const struct virtual_host *host)
{
    if (call->host != NULL)
        return call->host == host;
    return call->rank >= RANK_MONITORING ||
           user_permission(accounts_user(call->accounts, call->user), host->name) != NULL;
}

bool call_asks(const struct call *call, const char *parameter)
{
    return g_strcmp0(g_hash_table_lookup(call->query, parameter), "true") == 0;
}

bool call_flag(struct call *call, const char *key, amqp_boolean_t *flag)
{
    const char *text = text_of(call->body, key, *flag ? "true" : "false");
    *flag = g_str_equal(text, "true");
    if (*flag || g_str_equal(text, "false"))
        return true;
    call_fail(call, STATUS_BAD_REQUEST, "'%s' must be true or false", key);
    return false;
}

/* PHP and Erlang write an empty table as a list. */
bool call_arguments(struct call *call, amqp_table_t *ret_arguments)
{
    const struct tree_node *node = call->body != NULL ? tree_get(call->body, "arguments") : NULL;
    *ret_arguments = amqp_empty_table;
    if (node == NULL || tree_null(node) || (node->kind == TREE_LIST && node->items->len == 0) ||
        (node->kind == TREE_MAP && fields_of_tree(call->pool, node, ret_arguments)))
        return true;
    call_fail(call, STATUS_BAD_REQUEST,
              "'arguments' must be an object with at most 1000 values, keys of at most 255 bytes, and no NUL");
    return false;
}

const char *call_node(const struct call *call, uint16_t node)
{
    return codec_printf(call->pool, "rabbit@%s", call->management->scenario->nodes[node].name);
}
