/* The description of a RabbitMQ or LavinMQ broker, which has the form of exported definitions.
 *
 * Joins and checks the definitions of all files, and turns their sections into those of the scenario. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "sim/scenario/load_limits.h"

static const struct tree_node *list_entry(const struct tree_node *map, const char *key, guint i)
{
    return g_ptr_array_index(tree_get(map, key)->items, i);
}

/* A section that is no list stays, so that the check refuses it. */
void definitions_join(struct import *import, const struct tree_node *export)
{
    for (guint i = 0; i < export->items->len; i += 2) {
        const struct tree_node *key = item_at(export, i), *value = item_at(export, i + 1);
        struct tree_node *known = tree_get(import->root, key->text);
        if (known == NULL) {
            g_ptr_array_add(import->root->items, tree_copy(key));
            g_ptr_array_add(import->root->items, tree_copy(value));
        } else if (known->kind == TREE_LIST && value->kind == TREE_LIST) {
            for (guint entry = 0; entry < value->items->len; entry++)
                g_ptr_array_add(known->items, tree_copy(item_at(value, entry)));
        } else if (!is_unset(value) && (is_unset(known) || known->kind == TREE_LIST)) {
            tree_put(import->root, key->text, tree_copy(value));
        }
    }
    const char *version = text_of(export, "rabbitmq_version", text_of(export, "rabbit_version", ""));
    if (import->broker == BROKER_RABBITMQ)
        import_version_put(import, version, export->at);
    keys_note(import, keys_of_definitions, "field", export);
    import->has_export = true;
}

static void places_set(struct tree_node *node, struct place at)
{
    node->at = at;
    for (guint i = 0; node->items != NULL && i < node->items->len; i++)
        places_set(node->items->pdata[i], at);
}

void definitions_text_join(struct import *import, const struct tree_node *text)
{
    struct document *document = document_new(&(struct import_file){"", text->text, strlen(text->text)}, 0);
    if (map_at(document_root(document), "") != NULL) {
        places_set(document->roots->pdata[0], text->at);
        definitions_join(import, document_root(document));
    } else {
        import_unread(import, text->at,
                      "the definitions in this file are not valid JSON, and are not read: export them");
    }
    document_free(document);
}

static void entries_visit(struct import *import, const char *key,
                          void (*visit)(struct import *import, const struct tree_node *entry))
{
    for (guint i = 0; i < list_length(import->root, key); i++)
        visit(import, list_entry(import->root, key, i));
}

/* `needed`: a key that each entry has. */
static void section_check(struct import *import, const char *key, const char *needed, guint most)
{
    const struct tree_node *list = tree_get(import->root, key);
    guint count = list_length(import->root, key);
    if (list != NULL && list->kind != TREE_LIST && !is_unset(list))
        problem_add(&import->problems, list->at, "'%s' must be a list: put its entries in [ ]", key);
    if (list != NULL && count > most)
        problem_add(&import->problems, list->at,
                    "the file has %u %s, but a scenario can have at most %u: export one virtual host, or remove some",
                    count, key, most);
    for (guint i = 0; i < count; i++) {
        const struct tree_node *entry = list_entry(import->root, key, i);
        if (entry->kind != TREE_MAP)
            problem_add(&import->problems, entry->at, "an entry of '%s' needs keys and values", key);
        else if (needed != NULL && text_of(entry, needed, NULL) == NULL)
            problem_add(&import->problems, entry->at, "an entry of '%s' needs a '%s'", key, needed);
    }
}

static void definitions_check(struct import *import)
{
    section_check(import, "queues", "name", QUEUES_MAX);
    section_check(import, "exchanges", "name", EXCHANGES_MAX);
    section_check(import, "bindings", NULL, BINDINGS_MAX);
    section_check(import, "policies", NULL, G_MAXUINT);
    section_check(import, "operator_policies", NULL, G_MAXUINT);
}

static void host_compare(struct import *import, const struct tree_node *entry)
{
    const char *host = text_of(entry, "vhost", "/");
    if (import->first_host == NULL)
        import->first_host = host;
    import->several_hosts = import->several_hosts || !g_str_equal(host, import->first_host);
}

static void queue_reserve(struct import *import, const struct tree_node *entry)
{
    names_reserve(import->queue_names, host_of(import, entry), text_of(entry, "name", ""));
}

/* A queue can send its dead letters to one that follows it. */
static void queue_name_give(struct import *import, const struct tree_node *entry)
{
    names_declare(import->queue_names, host_of(import, entry), text_of(entry, "name", ""), entry->at);
}

static void exchange_reserve(struct import *import, const struct tree_node *entry)
{
    names_reserve(import->exchange_names, host_of(import, entry), text_of(entry, "name", ""));
}

/* Operator policies, shovels, upstreams of federation and limits. */
static void parameter_read(struct import *import, const struct tree_node *entry)
{
    const char *component = text_of(entry, "component", "?");
    if (g_str_equal(component, "operator_policy"))
        operator_policy_add(import, entry);
    else
        notes_add(text_matches(component, "^(shovel|federation)") ? import->gaps : import->notes, entry->at,
                  "not simulated", "parameter", text_of(entry, "name", "?"), component);
}

/* Lists such as users and permissions. Texts, such as the version of the broker, are no settings. */
static void sections_note(struct import *import)
{
    static const char *const read[] = {"queues", "exchanges",  "bindings",          "policies",
                                       "vhosts", "parameters", "operator_policies", NULL};
    static const char *const served[] = {"users", "permissions", NULL};
    for (guint i = 0; i < import->root->items->len; i += 2) {
        const struct tree_node *key = import->root->items->pdata[i], *value = import->root->items->pdata[i + 1];
        if (value->kind == TREE_LIST && value->items->len > 0 && !g_strv_contains(read, key->text) &&
            (import->served_hosts == NULL || !g_strv_contains(served, key->text)))
            notes_add(import->notes, key->at, "not imported", "section", key->text, NULL);
    }
}

static void hosts_survey(struct import *import)
{
    if (import->served_hosts != NULL) {
        import->first_host = import->served_hosts[0];
        return;
    }
    entries_visit(import, "queues", host_compare);
    entries_visit(import, "exchanges", host_compare);
    if (import->first_host == NULL)
        entries_visit(import, "policies", host_compare);
}

/* To heal a partition, RabbitMQ restarts the nodes of one side. Only a quorum keeps what that side has accepted. */
static void healing_note(struct import *import)
{
    const char *mode = text_of(import->settings, "cluster_partition_handling", "");
    if (import->nodes == 1 || import->version >= VERSION(4, 3) || !text_matches(mode, "^(autoheal|pause_if_all_down)$"))
        return;
    for (guint i = 1; i < import->queues->items->len; i += 2)
        if (!g_str_equal(text_of(import->queues->items->pdata[i], "replication", ""), "quorum")) {
            g_ptr_array_add(import->unread,
                            g_strdup_printf("'%s' is not simulated, and can lose messages of classic queues", mode));
            return;
        }
}

static void definitions_read(struct import *import)
{
    hosts_survey(import);
    nodes_choose(import);
    import->queue_names = names_new(NAMES_OF_QUEUES, import->several_hosts, import->served_hosts, &import->problems);
    import->exchange_names =
        names_new(NAMES_OF_EXCHANGES, import->several_hosts, import->served_hosts, &import->problems);
    import->policies = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    entries_visit(import, "queues", queue_reserve);
    entries_visit(import, "exchanges", exchange_reserve);
    entries_visit(import, "policies", policy_add);
    sections_note(import);
    entries_visit(import, "parameters", parameter_read);
    entries_visit(import, "operator_policies", operator_policy_add);
    entries_visit(import, "vhosts", import_host);
    entries_visit(import, "queues", queue_name_give);
    entries_visit(import, "exchanges", import_exchange);
    entries_visit(import, "queues", import_queue);
    entries_visit(import, "bindings", import_binding);
    rules_keep_keys(import);
    entries_visit(import, "exchanges", import_alternate);
    if (import->queues->items->len == 0 && import->served_hosts == NULL) {
        import_example_queue(import);
        import_bindings_to(import, EXAMPLE_QUEUE);
        g_ptr_array_add(import->unread, g_strdup("the files have no queues, so the scenario has an example"));
    }
    healing_note(import);
    policies_note_unused(import);
    nodes_note(import);
    if (import->nodes_seen > 0 && import->nodes > 1 && !import->has_spread_leaders &&
        g_hash_table_size(import->origins) > 1)
        put_text(import->cluster, "placement", "n1");
    if (import->has_spread_leaders)
        problem_note(&import->problems, NOWHERE, true,
                     "the scenario spreads the leaders of the queues evenly over the nodes");
    g_clear_pointer(&import->policies, g_hash_table_unref);
    g_clear_pointer(&import->exchange_names, names_free);
    g_clear_pointer(&import->queue_names, names_free);
}

void definitions_convert(struct import *import)
{
    definitions_check(import);
    config_apply(import, import->settings, &import->problems);
    if (problems_any(&import->problems))
        return;
    definitions_read(import);
    config_trim(import);
    if (!problems_any(&import->problems) && import->served_hosts == NULL)
        example_clients_add(import);
}
