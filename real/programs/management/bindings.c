/* Lists, creates and deletes bindings in the RabbitMQ management API of `crashq serve`. Their `properties_key` is the
 * escaped routing key, with a digest of the arguments behind a tilde. */
#include <string.h>

#include "real/programs/management/call.h"

/* NULL stands for any. */
struct selection {
    const char *source, *type, *destination, *properties; /* type: "q" or "e" */
};

/* A binding with one set of arguments. */
struct variant {
    const struct named_binding *binding;
    amqp_table_t arguments;
    const char *properties;
};

/* As in rabbit_mgmt_format.erl: only letters, digits and "-._" stay, and a space becomes a plus sign. */
static const char *properties_key(amqp_pool_t *pool, const char *key, amqp_table_t arguments)
{
    g_autoptr(GString) text = g_string_new(NULL);
    for (; *key != '\0'; key++)
        if (g_ascii_isalnum(*key) || strchr("-._ ", *key) != NULL)
            g_string_append_c(text, *key == ' ' ? '+' : *key);
        else
            g_string_append_printf(text, "%%%02X", (guchar)*key);
    if (arguments.num_entries == 0)
        return codec_printf(pool, "%s", text->len > 0 ? text->str : "~");
    size_t bytes = (size_t)arguments.num_entries * sizeof *arguments.entries;
    arguments.entries = memcpy(codec_allocate(pool, bytes), arguments.entries, bytes);
    qsort(arguments.entries, (size_t)arguments.num_entries, sizeof *arguments.entries, amqp_table_entry_cmp);
    amqp_bytes_t encoded = codec_value_bytes(pool, &(amqp_field_value_t){AMQP_FIELD_KIND_TABLE, {.table = arguments}});
    g_autofree char *digest = g_compute_checksum_for_data(G_CHECKSUM_SHA256, encoded.bytes, encoded.len);
    return codec_printf(pool, "%s~%.12s", text->str, digest);
}

static bool fits(const char *wanted, const char *text)
{
    return wanted == NULL || g_str_equal(wanted, text);
}

/* The caller frees the array of struct variant. */
static GArray *variants_selected(const struct call *call, struct selection selection)
{
    GArray *variants = g_array_new(FALSE, FALSE, sizeof(struct variant));
    g_autoptr(GList) bindings = g_hash_table_get_keys(call->directory->bindings);
    for (const GList *at = bindings; at != NULL; at = at->next) {
        const struct named_binding *binding = at->data;
        if (!call_shows(call, binding->to->host) || !fits(selection.source, binding->from->target.name) ||
            !fits(selection.type, binding->to->is_exchange ? "e" : "q") ||
            !fits(selection.destination, binding->to->name) || queue_is_hidden(binding->to->name))
            continue;
        g_autoptr(GList) kept = g_hash_table_get_values(binding->variants);
        for (const GList *each = kept; each != NULL; each = each->next) {
            struct variant variant = {.binding = binding, .arguments = fields_kept(call->pool, each->data)};
            variant.properties = properties_key(call->pool, binding->key, variant.arguments);
            if (fits(selection.properties, variant.properties))
                g_array_append_val(variants, variant);
        }
    }
    return variants;
}

static enum status bindings_answer(struct call *call, struct selection selection)
{
    g_autoptr(GArray) variants = variants_selected(call, selection);
    json_object *list = json_object_new_array();
    for (guint i = 0; i < variants->len; i++) {
        const struct variant *variant = &g_array_index(variants, struct variant, i);
        const struct named_binding *binding = variant->binding;
        json_object *item = item_new(list);
        put_string(item, "source", binding->from->target.name);
        put_string(item, "vhost", binding->to->host->name);
        put_string(item, "destination", binding->to->name);
        put_string(item, "destination_type", binding->to->is_exchange ? "exchange" : "queue");
        put_string(item, "routing_key", binding->key);
        put_json(item, "arguments", json_of_fields(variant->arguments));
        put_string(item, "properties_key", variant->properties);
    }
    return call_found(call, list, selection.properties != NULL);
}

static struct selection selection_of(const struct call *call)
{
    return (struct selection){exchange_in_path(call->names[0]), call->names[1], call->names[2], call->names[3]};
}

enum status api_bindings_get(struct call *call)
{
    return bindings_answer(call, selection_of(call));
}

enum status api_bindings_of_queue_get(struct call *call)
{
    if (directory_queue(call->host, call->names[0]) == NULL)
        return call_not_found(call);
    return bindings_answer(call, (struct selection){.type = "q", .destination = call->names[0]});
}

enum status api_bindings_of_exchange_get(struct call *call)
{
    const char *name = exchange_in_path(call->names[0]);
    bool of_source = g_str_equal(call->names[1], "source");
    if (directory_exchange(call->host, name) == NULL || (!of_source && !g_str_equal(call->names[1], "destination")))
        return call_not_found(call);
    return bindings_answer(call, of_source ? (struct selection){.source = name}
                                           : (struct selection){.type = "e", .destination = name});
}

static enum status binding_change(struct call *call, const char *key, amqp_table_t arguments, bool binds)
{
    amqp_bytes_t from = amqp_cstring_bytes(exchange_in_path(call->names[0])), to = amqp_cstring_bytes(call->names[2]);
    amqp_bytes_t words = amqp_cstring_bytes(key);
    enum status success = binds ? STATUS_CREATED : STATUS_NO_CONTENT;
    if (*call->names[1] == 'q' && binds)
        return call_operate(call, AMQP_QUEUE_BIND_METHOD, &(amqp_queue_bind_t){0, to, from, words, true, arguments},
                            success);
    if (*call->names[1] == 'q')
        return call_operate(call, AMQP_QUEUE_UNBIND_METHOD, &(amqp_queue_unbind_t){0, to, from, words, arguments},
                            success);
    if (binds)
        return call_operate(call, AMQP_EXCHANGE_BIND_METHOD,
                            &(amqp_exchange_bind_t){0, to, from, words, true, arguments}, success);
    return call_operate(call, AMQP_EXCHANGE_UNBIND_METHOD,
                        &(amqp_exchange_unbind_t){0, to, from, words, true, arguments}, success);
}

enum status api_binding_post(struct call *call)
{
    const char *key = text_of(call->body, "routing_key", "");
    amqp_table_t arguments;
    if (*key != '\0' && !accounts_name_is_valid(key))
        return call_fail(call, STATUS_BAD_REQUEST, "'routing_key' has at most 255 bytes, and no NUL");
    if (!call_arguments(call, &arguments))
        return STATUS_BAD_REQUEST;
    enum status status = binding_change(call, key, arguments, true);
    if (status != STATUS_CREATED)
        return status;
    g_autofree char *to = g_uri_escape_string(call->names[2], NULL, FALSE);
    g_autofree char *properties = g_uri_escape_string(properties_key(call->pool, key, arguments), NULL, FALSE);
    g_free(call->location);
    call->location = g_strconcat(to, "/", properties, NULL);
    return status;
}

/* The deletion frees the key and the arguments of the binding, so the command gets copies. */
enum status api_binding_delete(struct call *call)
{
    g_autoptr(GArray) variants = variants_selected(call, selection_of(call));
    if (variants->len == 0)
        return call_not_found(call);
    const struct variant *variant = &g_array_index(variants, struct variant, 0);
    g_autoptr(GBytes) arguments = fields_keep(call->pool, variant->arguments);
    g_autofree char *key = g_strdup(variant->binding->key);
    return binding_change(call, key, fields_kept(call->pool, arguments), false);
}
