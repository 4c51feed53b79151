/* Lists, creates and deletes users, permissions and virtual hosts in the RabbitMQ management API of `crashq serve`. No
 * reply has the hash of a password. */
#include "real/programs/management/call.h"

/* ---- users ---- */

static json_object *user_described(json_object *json, const struct user *user)
{
    json_object *tags = json_object_new_array();
    for (char **tag = user->tags; *tag != NULL; tag++)
        json_object_array_add(tags, json_of_text(*tag));
    put_string(json, "name", user->name);
    put_json(json, "tags", tags);
    return json;
}

enum status api_whoami_get(struct call *call)
{
    call_ok(call, user_described(json_object_new_object(), accounts_user(call->accounts, call->user)));
    put_flag(call->json, "is_internal_user", true);
    return STATUS_OK;
}

static bool is_named(const struct user *user, const char *name)
{
    return name == NULL || g_str_equal(user->name, name);
}

enum status api_users_get(struct call *call)
{
    json_object *list = json_object_new_array();
    for (GTreeNode *node = g_tree_node_first(call->accounts->users); node != NULL; node = g_tree_node_next(node)) {
        const struct user *user = g_tree_node_value(node);
        if (!is_named(user, call->names[0]))
            continue;
        json_object *item = user_described(item_new(list), user);
        put_string(item, "hashing_algorithm", password_hash_algorithm(&user->hash));
        member_new(item, "limits");
    }
    return call_found(call, list, call->names[0] != NULL);
}

enum status api_user_put(struct call *call)
{
    bool exists = accounts_user(call->accounts, call->names[0]) != NULL;
    if (call->body == NULL || tree_get(call->body, "tags") == NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "tags_not_present");
    const char *flaw = entry_put_user(call->accounts, call->names[0], call->body);
    if (flaw != NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "%s", flaw);
    return exists ? STATUS_NO_CONTENT : STATUS_CREATED;
}

enum status api_user_delete(struct call *call)
{
    if (accounts_user(call->accounts, call->names[0]) == NULL)
        return call_not_found(call);
    gateway_delete_user(call->management->gateway, call->names[0]);
    return STATUS_NO_CONTENT;
}

/* ---- permissions ---- */

static json_object *permissions_listed(const struct call *call)
{
    json_object *list = json_object_new_array();
    for (GTreeNode *node = g_tree_node_first(call->accounts->users); node != NULL; node = g_tree_node_next(node)) {
        const struct user *user = g_tree_node_value(node);
        for (GTreeNode *at = g_tree_node_first(user->permissions); at != NULL; at = g_tree_node_next(at)) {
            const struct permission *permission = g_tree_node_value(at);
            const char *host = g_tree_node_key(at);
            if (!is_named(user, call->names[0]) || (call->host != NULL && !g_str_equal(host, call->host->name)))
                continue;
            json_object *item = item_new(list);
            put_string(item, "user", user->name);
            put_string(item, "vhost", host);
            for (enum right right = 0; right < RIGHTS; right++)
                put_string(item, right_names[right], permission->patterns[right]);
        }
    }
    return list;
}

enum status api_permissions_get(struct call *call)
{
    if (call->names[0] != NULL && accounts_user(call->accounts, call->names[0]) == NULL)
        return call_not_found(call);
    return call_ok(call, permissions_listed(call));
}

enum status api_permission_get(struct call *call)
{
    return call_found(call, permissions_listed(call), true);
}

enum status api_permission_put(struct call *call)
{
    const char *host = call->names[0];
    struct user *user = accounts_user(call->accounts, call->names[1]);
    if (user == NULL || directory_host(call->directory, host) == NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "vhost_or_user_not_found");
    bool exists = user_permission(user, host) != NULL;
    const char *flaw = entry_put_permission(call->accounts, user, host, call->body);
    if (flaw != NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "%s", flaw);
    return exists ? STATUS_NO_CONTENT : STATUS_CREATED;
}

enum status api_permission_delete(struct call *call)
{
    struct user *user = accounts_user(call->accounts, call->names[0]);
    if (user_permission(user, call->host->name) == NULL)
        return call_not_found(call);
    accounts_forbid(call->accounts, user, call->host->name);
    return STATUS_NO_CONTENT;
}

/* ---- virtual hosts ---- */

enum status api_hosts_get(struct call *call)
{
    const struct management *management = call->management;
    json_object *list = json_object_new_array();
    for (guint i = 0; i < call->directory->hosts->len; i++) {
        const struct virtual_host *host = call->directory->hosts->pdata[i];
        if (!call_shows(call, host))
            continue;
        json_object *item = item_new(list);
        put_string(item, "name", host->name);
        put_string(item, "description", "");
        put_json(item, "tags", json_object_new_array());
        put_string(item, "default_queue_type", host->quorum_by_default ? "quorum" : "classic");
        put_flag(item, "tracing", false);
        json_object *states = member_new(item, "cluster_state");
        for (uint16_t node = 0; node < (uint16_t)management->scenario->node_count; node++)
            put_string(states, call_node(call, node),
                       management->hooks->runs(management->host, node) ? "running" : "nodedown");
    }
    return call_found(call, list, call->host != NULL);
}

/* The user who creates a virtual host gets all permissions in it. */
enum status api_host_put(struct call *call)
{
    const struct tree_node *metadata = call->body != NULL ? tree_get(call->body, "metadata") : NULL;
    const char *type = text_of(metadata, "default_queue_type", "undefined");
    if (g_str_equal(type, "undefined"))
        type = text_of(call->body, "default_queue_type", type);
    if (!g_str_equal(type, "undefined") && !g_str_equal(type, "classic") && !g_str_equal(type, "quorum"))
        return call_fail(call, STATUS_BAD_REQUEST, "crashq has the queue types classic and quorum");
    struct virtual_host *old = directory_host(call->directory, call->names[0]);
    struct virtual_host *host = old != NULL ? old : gateway_add_host(call->management->gateway, call->names[0]);
    if (host == NULL)
        return call_fail(call, STATUS_BAD_REQUEST, "crashq has no room for more virtual hosts");
    if (!g_str_equal(type, "undefined"))
        host->quorum_by_default = g_str_equal(type, "quorum");
    if (old != NULL)
        return STATUS_NO_CONTENT;
    const char *flaw = call->user == NULL ? NULL
                                          : accounts_permit(call->accounts, accounts_user(call->accounts, call->user),
                                                            host->name, NULL);
    return flaw == NULL ? STATUS_CREATED : call_fail(call, STATUS_BAD_REQUEST, "%s", flaw);
}

enum status api_host_delete(struct call *call)
{
    gateway_delete_host(call->management->gateway, g_steal_pointer(&call->host));
    return STATUS_NO_CONTENT;
}
