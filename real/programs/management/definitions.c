/* Loads exported RabbitMQ definitions into `crashq serve`, with one management API request (call) for each entry. As
 * in RabbitMQ, an import keeps the queues and exchanges that exist, and ends at its first error. */
#include "real/programs/management/call.h"

static enum status user_load(struct call *call)
{
    const char *flaw = entry_put_user(call->accounts, call->names[0], call->body);
    return flaw == NULL ? STATUS_OK : call_fail(call, STATUS_BAD_REQUEST, "%s", flaw);
}

static enum status permission_load(struct call *call)
{
    call->names[1] = call->names[0];
    call->names[0] = call->host->name;
    return api_permission_put(call);
}

static enum status queue_load(struct call *call)
{
    return directory_queue(call->host, call->names[0]) != NULL ? STATUS_OK : api_queue_put(call);
}

static enum status exchange_load(struct call *call)
{
    return directory_exchange(call->host, call->names[0]) != NULL ? STATUS_OK : api_exchange_put(call);
}

static enum status binding_load(struct call *call)
{
    call->names[1] = g_str_equal(text_of(call->body, "destination_type", "queue"), "queue") ? "q" : "e";
    call->names[2] = text_of(call->body, "destination", "");
    if (!accounts_name_is_valid(call->names[2]))
        return call_fail(call, STATUS_BAD_REQUEST, "a binding needs a 'destination' of 1 to 255 bytes");
    return api_binding_post(call);
}

struct section {
    const char *key, *name; /* name: the key of an entry that becomes the first name of the call */
    bool in_host;
    route_answer *load;
    bool skips_nameless;
};

/* `usual`: the virtual host of an entry that names none. With `goes_on`, an error skips only its entry. */
static enum status section_load(struct call *call, const struct tree_node *root, const struct section *section,
                                const char *usual, bool goes_on)
{
    for (guint i = 0; (call->body = entry_at(root, section->key, i)) != NULL; i++) {
        enum status status;
        call->names[0] = text_of(call->body, section->name, "");
        call->host = directory_host(call->directory, text_of(call->body, "vhost", usual));
        if (*call->names[0] == '\0' && section->skips_nameless)
            continue; /* the default exchange, and its bindings */
        if (!accounts_name_is_valid(call->names[0]))
            status = call_fail(call, STATUS_BAD_REQUEST, "an entry of '%s' needs a '%s' of 1 to 255 bytes",
                               section->key, section->name);
        else if (section->in_host && call->host == NULL)
            status = call_fail(call, STATUS_BAD_REQUEST, "an entry of '%s' names a virtual host that does not exist",
                               section->key);
        else
            status = section->load(call);
        if (status >= STATUS_BAD_REQUEST && !goes_on)
            return STATUS_BAD_REQUEST;
    }
    return STATUS_NO_CONTENT;
}

enum status api_definitions_post(struct call *call)
{
    static const struct section sections[] = {
        {"users", "name", false, user_load, false},
        {"vhosts", "name", false, api_host_put, false},
        {"permissions", "user", true, permission_load, false},
        {"queues", "name", true, queue_load, false},
        {"exchanges", "name", true, exchange_load, true},
        {"bindings", "source", true, binding_load, true},
    };
    static const char *const unsupported[] = {"policies", "parameters", "topic_permissions"};
    const struct tree_node *root = call->body;
    const char *usual = call->host != NULL ? call->host->name : "/";
    for (size_t i = 0; i < G_N_ELEMENTS(unsupported); i++)
        if (entry_at(root, unsupported[i], 0) != NULL)
            return call_fail(call, STATUS_UNSUPPORTED,
                             "crashq imports no '%s' while it runs. Try: crashq serve definitions.json",
                             unsupported[i]);
    enum status status = STATUS_NO_CONTENT;
    for (size_t i = 0; i < G_N_ELEMENTS(sections) && status == STATUS_NO_CONTENT; i++) {
        if (sections[i].load == queue_load)
            call->user = NULL; /* an administrator needs no permission for an import */
        status = section_load(call, root, &sections[i], usual, false);
    }
    g_clear_pointer(&call->location, g_free);
    return status;
}

/* ---- at the start ---- */

static enum status queue_adopt(struct call *call)
{
    struct named_queue *queue = directory_queue(call->host, call->names[0]);
    amqp_queue_declare_t declare;
    if (queue == NULL || !queue_declaration_read(call, &declare))
        return STATUS_OK;
    declare.durable = queue->wish.config.durable;
    gateway_adopt_queue(call->management->gateway, queue, &declare);
    return STATUS_OK;
}

static enum status exchange_adopt(struct call *call)
{
    struct named_exchange *exchange = directory_exchange(call->host, call->names[0]);
    amqp_exchange_declare_t declare;
    if (exchange == NULL || !exchange_declaration_read(call, &declare))
        return STATUS_OK;
    exchange->auto_delete = declare.auto_delete;
    exchange->internal = declare.internal;
    return STATUS_OK;
}

/* A scenario has the values of headers as texts, which do not match the numbers and flags of real messages. */
static enum status binding_adopt(struct call *call)
{
    const struct named_exchange *exchange = directory_exchange(call->host, call->names[0]);
    amqp_table_t arguments;
    if (exchange == NULL || exchange->type != EXCHANGE_HEADERS || !call_arguments(call, &arguments))
        return STATUS_OK;
    for (int i = 0; i < arguments.num_entries; i++)
        if (arguments.entries[i].value.kind != AMQP_FIELD_KIND_UTF8)
            return binding_load(call);
    return STATUS_OK;
}

/* The import has noted the entries that it has left out. */
void management_adopt(const struct management *management, const struct tree_node *definitions)
{
    static const struct section sections[] = {{"vhosts", "name", false, api_host_put, false},
                                              {"queues", "name", true, queue_adopt, true},
                                              {"exchanges", "name", true, exchange_adopt, true},
                                              {"bindings", "source", true, binding_adopt, true}};
    amqp_pool_t pool;
    init_amqp_pool(&pool, 16384);
    struct call call = {.management = management,
                        .request = &(struct management_request){0},
                        .directory = gateway_directory(management->gateway),
                        .accounts = gateway_accounts(management->gateway),
                        .pool = &pool};
    for (size_t i = 0; i < G_N_ELEMENTS(sections); i++)
        section_load(&call, definitions, &sections[i], call.directory->first_hosts[0], true);
    json_object_put(call.json);
    g_free(call.location);
    empty_amqp_pool(&pool);
}
