/* Tells `crashq audit` which RabbitMQ policy and settings apply to a queue, so that it can check and rewrite exported
 * definitions. A rulebook is a struct import that has only the policies, and whose warnings are never read. */
#include "commands/deployment/import/import.h"

#include "commands/deployment/import/internal.h"

struct rulebook {
    struct import import;
};

static const struct tree_node *entry_at(const struct tree_node *definitions, const char *section, guint index)
{
    return tree_get(definitions, section)->items->pdata[index];
}

struct rulebook *rulebook_new(const struct tree_node *definitions, const struct profile *profile)
{
    struct rulebook *book = g_new0(struct rulebook, 1);
    struct import *import = &book->import;
    problems_init(&import->problems, "");
    import->notes = notes_new();
    import->unread = g_ptr_array_new_with_free_func(g_free);
    import->version = VERSION(profile->from[0], profile->from[1]);
    import->broker = profile == &profile_lavinmq ? BROKER_LAVINMQ : BROKER_RABBITMQ;
    import->defaults.policies = tree_collection(TREE_MAP, NOWHERE);
    import->defaults.settings = tree_collection(TREE_MAP, NOWHERE);
    import->policies = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    for (guint i = 0; i < list_length(definitions, "queues"); i++) {
        const char *host = text_of(entry_at(definitions, "queues", i), "vhost", "/");
        import->first_host = i == 0 ? host : import->first_host;
        import->several_hosts |= !g_str_equal(host, import->first_host);
    }
    for (guint i = 0; i < list_length(definitions, "policies"); i++)
        policy_add(import, entry_at(definitions, "policies", i));
    for (guint i = 0; i < list_length(definitions, "parameters"); i++)
        if (g_str_equal(text_of(entry_at(definitions, "parameters", i), "component", ""), "operator_policy"))
            operator_policy_add(import, entry_at(definitions, "parameters", i));
    for (guint i = 0; i < list_length(definitions, "operator_policies"); i++)
        operator_policy_add(import, entry_at(definitions, "operator_policies", i));
    return book;
}

void rulebook_free(struct rulebook *book)
{
    notes_finish(book->import.notes, &book->import.problems);
    problems_clear(&book->import.problems);
    g_ptr_array_unref(book->import.unread);
    g_hash_table_unref(book->import.policies);
    tree_free(book->import.defaults.policies);
    tree_free(book->import.defaults.settings);
    g_free(book);
}

static unsigned target_of(const struct rulebook *book, const char *type)
{
    return g_str_equal(type, "exchange") ? POLICY_FOR_EXCHANGES : queue_type_in(&book->import, queue_type_named(type));
}

const char *rulebook_host(const struct rulebook *book, const struct tree_node *entry)
{
    return host_of(&book->import, entry);
}

const struct tree_node *rulebook_policy(struct rulebook *book, const struct tree_node *entry, const char *type)
{
    return policy_entry_find(&book->import, entry, target_of(book, type), true);
}

const struct tree_node *rulebook_skipped(struct rulebook *book, const struct tree_node *entry, const char *type)
{
    const struct tree_node *first = policy_entry_find(&book->import, entry, target_of(book, type), false);
    return first != rulebook_policy(book, entry, type) ? first : NULL;
}

const struct tree_node *rulebook_operator_policy(struct rulebook *book, const struct tree_node *entry, const char *type)
{
    return policy_find(&book->import, entry, target_of(book, type), POLICY_OF_OPERATOR);
}

const char *rulebook_value(struct rulebook *book, const struct tree_node *entry, const char *type, const char *name)
{
    struct settings settings = {.import = &book->import,
                                .type = target_of(book, type),
                                .arguments = tree_get(entry, "arguments"),
                                .policy = policy_find(&book->import, entry, target_of(book, type), POLICY_OF_USER),
                                .operator_policy = rulebook_operator_policy(book, entry, type)};
    return settings_word(&settings, name, NULL);
}

bool rulebook_key_applies(const struct rulebook *book, const char *type, const char *key)
{
    return book->import.broker == BROKER_LAVINMQ ||
           policy_key_applies(book->import.version, target_of(book, type), key);
}
