/* Indexes the bindings of a scenario's exchanges, so that routes.c finds the few that can match a routing key without
 * scanning all of them.
 *
 * Each binding is filed under one label, which every matching key leads to:
 *
 *   its whole key      if it has no wildcard
 *   one of its words   if it has wildcards; the word with the fewest bindings so far
 *   its exchange       if it has only wildcards, or belongs to a fanout or headers exchange */
#include "models/contract/contract.h"
#include "sim/scenario/loading.h"

enum label_kind { BY_KEY, BY_WORD, BY_EXCHANGE };

static char *label_new(uint32_t exchange, enum label_kind kind, const char *text)
{
    return g_strdup_printf("%u %d %s", exchange, (int)kind, text);
}

static GPtrArray *filed_under(GHashTable *index, uint32_t exchange, enum label_kind kind, const char *text)
{
    g_autofree char *label = label_new(exchange, kind, text);
    return g_hash_table_lookup(index, label);
}

static char *label_choose(GHashTable *index, const struct scenario_binding *binding, enum exchange_type type)
{
    g_auto(GStrv) words = g_strsplit(type == EXCHANGE_TOPIC ? binding->routing_key : "", ".", -1);
    const char *rarest = NULL;
    guint fewest = G_MAXUINT;
    bool exact = exchange_reads_keys((uint8_t)type);
    for (char **word = words; *word; word++) {
        if (g_str_equal(*word, "*") || g_str_equal(*word, "#")) {
            exact = false;
            continue;
        }
        const GPtrArray *filed = filed_under(index, binding->exchange, BY_WORD, *word);
        guint count = filed ? filed->len : 0;
        rarest = count < fewest ? *word : rarest;
        fewest = MIN(fewest, count);
    }
    if (exact)
        return label_new(binding->exchange, BY_KEY, binding->routing_key);
    return rarest ? label_new(binding->exchange, BY_WORD, rarest) : label_new(binding->exchange, BY_EXCHANGE, "");
}

GHashTable *binding_index_new(const struct scenario *scenario)
{
    GHashTable *index = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_ptr_array_unref);
    for (uint32_t i = 0; i < scenario->binding_count; i++) {
        struct scenario_binding *binding = &scenario->bindings[i];
        g_autofree char *label = label_choose(index, binding, scenario->exchanges[binding->exchange].type);
        if (!g_hash_table_contains(index, label))
            g_hash_table_insert(index, g_strdup(label), g_ptr_array_new());
        g_ptr_array_add(g_hash_table_lookup(index, label), binding);
    }
    return index;
}

static void found_add(GPtrArray *found, GPtrArray *filed)
{
    if (filed)
        g_ptr_array_extend(found, filed, NULL, NULL);
}

GPtrArray *binding_index_find(GHashTable *index, uint32_t exchange, const char *key)
{
    GPtrArray *found = g_ptr_array_new();
    g_auto(GStrv) words = g_strsplit(key, ".", -1);
    found_add(found, filed_under(index, exchange, BY_EXCHANGE, ""));
    found_add(found, filed_under(index, exchange, BY_KEY, key));
    for (char **word = words; *word; word++)
        found_add(found, filed_under(index, exchange, BY_WORD, *word));
    return found;
}
