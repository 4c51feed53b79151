/* Converts the exchanges and bindings in exported RabbitMQ definitions into scenario entries, for `crashq import`. */
#include <string.h>

#include "commands/deployment/import/import.h"
#include "commands/deployment/import/internal.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define EXCHANGE_KEYS "name|vhost|type|durable|internal|arguments"
#define BINDING_KEYS "source|vhost|destination|destination_type|routing_key|properties_key"
#define TYPE_NOTE "this type of exchange is not simulated, so it is left out with its bindings"

static bool type_is_known(const char *type)
{
    return g_str_equal(type, "direct") || g_str_equal(type, "fanout") || g_str_equal(type, "topic") ||
           g_str_equal(type, "headers");
}

void import_exchange(struct import *import, const struct tree_node *entry)
{
    const char *own = text_of(entry, "name", ""), *type = text_of(entry, "type", "direct");
    if (*own == '\0') /* the default exchange */
        return;
    const char *name = names_declare(import->exchange_names, host_of(import, entry), own, entry->at);
    const struct tree_node *arguments = tree_get(entry, "arguments");
    bool delayed = g_str_equal(type, "x-delayed-message");
    if (delayed)
        type = text_of(arguments, "x-delayed-type", type);
    if (!type_is_known(type)) {
        notes_add(import->gaps, entry->at, TYPE_NOTE, "exchange", name, type);
        return;
    }
    struct tree_node *exchange = tree_collection(TREE_MAP, NOWHERE);
    put_text(exchange, "type", type);
    if (delayed)
        notes_add(import->gaps, entry->at,
                  "the delay is not simulated, nor the loss of delayed messages; they are routed at once", "exchange",
                  name, NULL);
    if (g_str_equal(text_of(entry, "durable", ""), "false"))
        notes_add(import->gaps, entry->at, "'durable: false' is not simulated, so it survives each restart", "exchange",
                  name, NULL);
    import_note_others(import, "exchange", name, entry,
                       import->served_hosts != NULL ? EXCHANGE_KEYS "|auto_delete" : EXCHANGE_KEYS);
    import_note_others(import, "exchange", name, arguments, "alternate-exchange|x-delayed-type");
    const struct tree_node *policy = policy_find(import, entry, POLICY_FOR_EXCHANGES, POLICY_OF_USER);
    for (guint i = 0; policy != NULL && policy->kind == TREE_MAP && i < policy->items->len; i += 2) {
        const char *key = ((const struct tree_node *)policy->items->pdata[i])->text;
        if (!settings_has_row(key)) /* a policy for all also has the settings of queues */
            import_note_setting(import, "exchange", name, key, "is not simulated", policy->items->pdata[i + 1]);
    }
    import_declare(import, import->exchanges, name, exchange, entry->at);
}

/* Every broker has amq.direct and its like, so an export does not declare them. */
const char *import_exchange_find(struct import *import, const struct tree_node *entry, const char *own)
{
    const char *name = names_find(import->exchange_names, host_of(import, entry), own);
    const char *type = g_str_has_prefix(own, "amq.") ? own + strlen("amq.") : "";
    if (g_str_equal(type, "match"))
        type = "headers";
    if (name == NULL && type_is_known(type)) {
        struct tree_node *exchange = tree_collection(TREE_MAP, NOWHERE);
        name = names_declare(import->exchange_names, host_of(import, entry), own, entry->at);
        put_text(exchange, "type", type);
        tree_put(import->exchanges, name, exchange);
    }
    return name != NULL && tree_get(import->exchanges, name) != NULL ? name : NULL;
}

/* Why the scenario lacks a queue or an exchange that `entry` refers to. */
static char *absence_text(const struct import *import, const struct tree_node *entry, const char *own, bool of_queue)
{
    const char *host = host_of(import, entry), *kind = of_queue ? "queue" : "exchange";
    g_autofree char *shown = problem_shown(own), *where = problem_shown(host);
    if (!of_queue && names_find(import->exchange_names, host, own) != NULL)
        return g_strdup_printf("the type of exchange '%s' is not simulated", shown);
    if (import->several_hosts || g_strcmp0(host, import->first_host) != 0)
        return g_strdup_printf("there is no %s '%s' in the virtual host '%s'", kind, shown, where);
    return g_strdup_printf("there is no %s '%s'", kind, shown);
}

static bool exchange_is(const struct import *import, const char *name, const char *type)
{
    return g_str_equal(text_of(tree_get(import->exchanges, name), "type", ""), type);
}

static struct tree_node *binding_put(struct import *import, const char *from, bool to_queue, const char *to,
                                     const char *key)
{
    struct tree_node *binding = tree_collection(TREE_MAP, NOWHERE);
    put_text(binding, "exchange", from);
    put_text(binding, to_queue ? "queue" : "to-exchange", to);
    if (!exchange_is(import, from, "fanout") && !exchange_is(import, from, "headers"))
        put_text(binding, "routing-key", key);
    g_ptr_array_add(import->bindings->items, binding);
    return binding;
}

static void arguments_put(struct import *import, struct tree_node *binding, const struct tree_node *given)
{
    static const char *const matches[] = {"all", "any", "all-with-x", "any-with-x", NULL};
    if (given == NULL || given->kind != TREE_MAP || given->items->len == 0)
        return;
    if (!g_strv_contains(matches, text_of(given, "x-match", "all")))
        problem_add(&import->problems, tree_get(given, "x-match")->at,
                    "'x-match' must be all, any, all-with-x or any-with-x");
    struct tree_node *arguments = tree_collection(TREE_MAP, NOWHERE);
    for (guint i = 0; i < given->items->len; i += 2) {
        const struct tree_node *name = given->items->pdata[i], *value = given->items->pdata[i + 1];
        g_autofree char *text = value->kind == TREE_TEXT ? g_strdup(value->text) : tree_inline(value);
        if (tree_null(value))
            tree_put(arguments, name->text, tree_text("null", NOWHERE));
        else
            put_text(arguments, name->text, text);
    }
    tree_put(binding, "arguments", arguments);
}

void import_binding(struct import *import, const struct tree_node *entry)
{
    const char *source = text_of(entry, "source", ""), *destination = text_of(entry, "destination", "");
    const char *key = text_of(entry, "routing_key", "");
    const char *type = text_of(entry, "destination_type", "queue");
    bool to_queue = g_str_equal(type, "queue");
    if (!to_queue && !g_str_equal(type, "exchange"))
        problem_add(&import->problems, tree_get(entry, "destination_type")->at,
                    "'destination_type' must be 'queue' or 'exchange'");
    if (*source == '\0') /* the default exchange binds each queue by itself */
        return;
    const char *from = import_exchange_find(import, entry, source);
    const char *to = to_queue ? names_find(import->queue_names, host_of(import, entry), destination)
                              : import_exchange_find(import, entry, destination);
    g_autofree char *reason = from == NULL                  ? absence_text(import, entry, source, false)
                              : to == NULL                  ? absence_text(import, entry, destination, to_queue)
                              : strstr(key, JSON_TREE_ZERO) ? g_strdup("its routing key contains a zero byte")
                                                            : NULL;
    if (from == NULL && names_find(import->exchange_names, host_of(import, entry), source) != NULL)
        return; /* the note of the exchange covers it */
    if (reason != NULL) {
        g_autofree char *one = problem_shown(source), *two = problem_shown(destination);
        import_unread(import, entry->at, "the binding from '%s' to '%s' is left out: %s", one, two, reason);
        return;
    }
    struct tree_node *binding = binding_put(import, from, to_queue, to, key);
    bool by_headers = exchange_is(import, from, "headers");
    if (by_headers)
        arguments_put(import, binding, tree_get(entry, "arguments"));
    import_note_others(import, "binding of exchange", source, entry,
                       by_headers ? BINDING_KEYS "|arguments" : BINDING_KEYS);
}

/* An alternate exchange can be declared after the exchange that uses it. */
void import_alternate(struct import *import, const struct tree_node *entry)
{
    const char *of_policy =
        text_of(policy_find(import, entry, POLICY_FOR_EXCHANGES, POLICY_OF_USER), "alternate-exchange", NULL);
    const char *own = text_of(tree_get(entry, "arguments"), "alternate-exchange", of_policy);
    const char *name = import_exchange_find(import, entry, text_of(entry, "name", ""));
    if (name == NULL || own == NULL)
        return;
    const char *alternate = import_exchange_find(import, entry, own);
    if (alternate == NULL) {
        g_autofree char *reason = absence_text(import, entry, own, false);
        import_unread(import, entry->at, "exchange '%s': its alternate exchange is left out: %s", name, reason);
    } else if (!g_str_equal(alternate, name)) { /* a policy for all exchanges also matches the alternate one */
        put_text(tree_get(import->exchanges, name), "alternate", alternate);
    }
}

void import_bindings_to(struct import *import, const char *queue)
{
    for (guint i = 0; i < import->exchanges->items->len; i += 2)
        binding_put(import, ((const struct tree_node *)import->exchanges->items->pdata[i])->text, true, queue, queue);
}
