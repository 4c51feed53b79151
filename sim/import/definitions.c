/* JSON is read as YAML, which contains it, so errors and notes have a place in the file.
 *
 * Each queue gets a consumer, and each binding a producer whose key matches it. Queues that receive no message then get
 * a producer of their own. To find them, the scenario is loaded once without replication, because messages cannot enter
 * several queues of a cluster yet. */
#include "sim/import/definitions.h"

#include <string.h>

#include "models/base/limits.h"
#include "models/broker/broker.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml_tree.h"

enum { REPLICAS_USUAL = 3 /* of a quorum queue */ };

struct import {
    const struct tree_node *root;
    struct problems problems;
    bool several_hosts; /* names begin with their virtual host */
    uint32_t nodes;
    struct tree_node *queues, *exchanges, *bindings, *producers, *consumers;
};

static const struct place nowhere;

/* ---- reading ---- */

/* The text of a value; `otherwise`: there is none. `map` can be NULL. */
static const char *text_of(const struct tree_node *map, const char *key, const char *otherwise)
{
    const struct tree_node *node = map != NULL && map->kind == TREE_MAP ? tree_get(map, key) : NULL;
    return node != NULL && node->kind == TREE_TEXT && !tree_null(node) ? node->text : otherwise;
}

static guint list_length(const struct tree_node *map, const char *key)
{
    const struct tree_node *list = tree_get(map, key);
    return list != NULL && list->kind == TREE_LIST ? list->items->len : 0;
}

static const struct tree_node *list_entry(const struct tree_node *map, const char *key, guint i)
{
    return g_ptr_array_index(tree_get(map, key)->items, i);
}

static bool is_empty(const struct tree_node *node)
{
    return node->kind == TREE_TEXT ? tree_null(node) || g_str_equal(node->text, "false") : node->items->len == 0;
}

static void note_setting(struct import *import, const char *kind, const char *name, const char *key,
                         const struct tree_node *value)
{
    g_autofree char *shown = problem_shown(name), *setting = problem_shown(key), *text = tree_inline(value);
    problem_note(&import->problems, value->at, true, "%s '%s': '%s: %s' has no equivalent", kind, shown, setting, text);
}

/* Notes the settings of a mapping that are not among the `known` ones. */
static void note_others(struct import *import, const char *kind, const char *name, const struct tree_node *map,
                        const char *known)
{
    g_auto(GStrv) words = g_strsplit(known, "|", -1);
    for (guint i = 0; map != NULL && map->kind == TREE_MAP && i < map->items->len; i += 2) {
        const struct tree_node *key = g_ptr_array_index(map->items, i), *value = g_ptr_array_index(map->items, i + 1);
        if (!g_strv_contains((const char *const *)words, key->text) && !is_empty(value))
            note_setting(import, kind, name, key->text, value);
    }
}

/* Queues and exchanges of different virtual hosts can have the same name. Names of queues must not begin with
 * `amq.`. */
static char *full_name(const struct import *import, const struct tree_node *entry, const char *name, bool of_queue)
{
    if (import->several_hosts)
        return g_strdup_printf("%s:%s", text_of(entry, "vhost", "/"), name);
    return g_strdup(of_queue && g_str_has_prefix(name, "amq.") ? name + strlen("amq.") : name);
}

/* ---- policies ---- */

static bool policy_applies(const struct tree_node *policy, const struct tree_node *entry, const char *kind)
{
    g_auto(GStrv) kinds = g_strsplit(kind, "|", -1);
    return g_str_equal(text_of(policy, "vhost", "/"), text_of(entry, "vhost", "/")) &&
           g_strv_contains((const char *const *)kinds, text_of(policy, "apply-to", "all")) &&
           g_regex_match_simple(text_of(policy, "pattern", ""), text_of(entry, "name", ""), 0, 0);
}

/* The definition of the policy with the highest priority that applies to a queue or exchange, or NULL. `kind`: the
 * values of `apply-to` that include it. */
static const struct tree_node *policy_of(const struct import *import, const struct tree_node *entry, const char *kind)
{
    const struct tree_node *best = NULL;
    gint64 highest = G_MININT64;
    for (guint i = 0; i < list_length(import->root, "policies"); i++) {
        const struct tree_node *policy = list_entry(import->root, "policies", i);
        gint64 priority = g_ascii_strtoll(text_of(policy, "priority", "0"), NULL, 10);
        if (priority > highest && policy_applies(policy, entry, kind)) {
            best = tree_get(policy, "definition");
            highest = priority;
        }
    }
    return best != NULL && best->kind == TREE_MAP ? best : NULL;
}

static void policies_note(struct import *import)
{
    for (guint i = 0; i < list_length(import->root, "policies"); i++) {
        const struct tree_node *policy = list_entry(import->root, "policies", i);
        if (policy->kind == TREE_MAP)
            note_others(import, "policy", text_of(policy, "name", ""), tree_get(policy, "definition"),
                        "ha-mode|ha-params|ha-sync-mode|alternate-exchange");
    }
}

/* ---- queues ---- */

/* Also a text that YAML could read as no value, such as an empty routing key. */
static void put_text(struct tree_node *map, const char *key, const char *text)
{
    struct tree_node *node = tree_text(text, nowhere);
    node->quoted = tree_null(node);
    tree_put(map, key, node);
}

/* `replicas` 0: all nodes */
static void queue_replicate(struct import *import, struct tree_node *queue, guint64 replicas, const char *replication)
{
    if (replicas == 1)
        return;
    g_autofree char *count = g_strdup_printf("%" G_GUINT64_FORMAT, MIN(replicas, NODES_MAX));
    put_text(queue, "replication", replication);
    if (replicas > 0)
        put_text(queue, "replicas", count);
    import->nodes = MAX(import->nodes, (uint32_t)CLAMP(replicas, REPLICAS_USUAL, NODES_MAX));
}

/* A mirrored queue of RabbitMQ 3, whose confirms wait for all mirrors. */
static void queue_mirror(struct import *import, struct tree_node *queue, const struct tree_node *policy)
{
    const char *mode = text_of(policy, "ha-mode", NULL);
    guint64 replicas = 0;
    if (mode == NULL)
        return;
    if (g_str_equal(mode, "exactly"))
        replicas = g_ascii_strtoull(text_of(policy, "ha-params", "0"), NULL, 10);
    else if (g_str_equal(mode, "nodes"))
        replicas = list_length(policy, "ha-params");
    queue_replicate(import, queue, replicas, "passive");
}

static void queue_elect(struct import *import, struct tree_node *queue, const struct tree_node *entry)
{
    const char *size = text_of(tree_get(entry, "arguments"), "x-quorum-initial-group-size", NULL);
    queue_replicate(import, queue, size != NULL ? g_ascii_strtoull(size, NULL, 10) : REPLICAS_USUAL, "quorum");
}

static void queue_add(struct import *import, const struct tree_node *entry)
{
    const char *own = text_of(entry, "name", "");
    const struct tree_node *arguments = tree_get(entry, "arguments");
    const char *type = text_of(arguments, "x-queue-type", text_of(entry, "type", "classic"));
    g_autofree char *name = full_name(import, entry, own, true);
    struct tree_node *queue = tree_collection(TREE_MAP, nowhere);
    const char *read = "";
    if (g_str_equal(text_of(entry, "durable", "true"), "false"))
        put_text(queue, "durable", "false");
    if (g_str_equal(type, "quorum")) {
        queue_elect(import, queue, entry);
        read = "x-queue-type|x-quorum-initial-group-size";
    } else if (g_str_equal(type, "classic")) {
        queue_mirror(import, queue, policy_of(import, entry, "all|queues|classic_queues"));
        read = "x-queue-type";
    }
    note_others(import, "queue", own, entry,
                *read != '\0' ? "name|vhost|durable|arguments|type" : "name|vhost|durable|arguments");
    note_others(import, "queue", own, arguments, read);
    tree_put(import->queues, name, queue);
}

/* ---- exchanges and bindings ---- */

static bool type_is_known(const char *type)
{
    return g_str_equal(type, "direct") || g_str_equal(type, "fanout") || g_str_equal(type, "topic");
}

static void exchange_add(struct import *import, const struct tree_node *entry)
{
    const char *own = text_of(entry, "name", ""), *type = text_of(entry, "type", "direct");
    const struct tree_node *arguments = tree_get(entry, "arguments"),
                           *policy = policy_of(import, entry, "all|exchanges");
    g_autofree char *name = full_name(import, entry, own, false);
    if (!type_is_known(type)) {
        g_autofree char *shown = problem_shown(own), *unknown = problem_shown(type);
        problem_note(&import->problems, entry->at, true,
                     "exchange '%s' and its bindings are left out: its type '%s' has no equivalent", shown, unknown);
        return;
    }
    struct tree_node *exchange = tree_collection(TREE_MAP, nowhere);
    put_text(exchange, "type", type);
    const char *alternate = text_of(arguments, "alternate-exchange", text_of(policy, "alternate-exchange", NULL));
    if (alternate != NULL) {
        g_autofree char *full = full_name(import, entry, alternate, false);
        put_text(exchange, "alternate", full);
    }
    note_others(import, "exchange", own, entry, "name|vhost|type|durable|internal|arguments");
    note_others(import, "exchange", own, arguments, "alternate-exchange");
    tree_put(import->exchanges, name, exchange);
}

/* Every broker has these exchanges, so an export does not declare them. */
static void exchange_declare_own(struct import *import, const char *own, const char *name)
{
    static const char *const types[] = {"direct", "fanout", "topic"};
    for (size_t i = 0; i < G_N_ELEMENTS(types) && g_str_has_prefix(own, "amq."); i++)
        if (g_str_equal(own + strlen("amq."), types[i]) && tree_get(import->exchanges, name) == NULL) {
            struct tree_node *exchange = tree_collection(TREE_MAP, nowhere);
            put_text(exchange, "type", types[i]);
            tree_put(import->exchanges, name, exchange);
        }
}

static void binding_add(struct import *import, const struct tree_node *entry)
{
    const char *source = text_of(entry, "source", ""), *destination = text_of(entry, "destination", "");
    bool to_queue = g_str_equal(text_of(entry, "destination_type", "queue"), "queue");
    g_autofree char *from = full_name(import, entry, source, false),
                    *to = full_name(import, entry, destination, to_queue);
    if (*source == '\0') /* the default exchange binds each queue by itself */
        return;
    exchange_declare_own(import, source, from);
    if (!to_queue)
        exchange_declare_own(import, destination, to);
    const struct tree_node *exchange = tree_get(import->exchanges, from);
    if (exchange == NULL || tree_get(to_queue ? import->queues : import->exchanges, to) == NULL) {
        g_autofree char *one = problem_shown(source), *two = problem_shown(destination);
        problem_note(&import->problems, entry->at, true, "the binding from '%s' to '%s' is left out", one, two);
        return;
    }
    struct tree_node *binding = tree_collection(TREE_MAP, nowhere);
    put_text(binding, "exchange", from);
    put_text(binding, to_queue ? "queue" : "to-exchange", to);
    if (!g_str_equal(text_of(exchange, "type", ""), "fanout"))
        put_text(binding, "routing-key", text_of(entry, "routing_key", ""));
    note_others(import, "binding of exchange", source, entry,
                "source|vhost|destination|destination_type|routing_key|properties_key");
    g_ptr_array_add(import->bindings->items, binding);
}

/* An exchange of a type without equivalent can still be the alternate of another one. */
static void alternates_check(struct import *import)
{
    for (guint i = 0; i < import->exchanges->items->len; i += 2) {
        const struct tree_node *name = g_ptr_array_index(import->exchanges->items, i);
        struct tree_node *exchange = g_ptr_array_index(import->exchanges->items, i + 1);
        const char *alternate = text_of(exchange, "alternate", NULL);
        if (alternate == NULL || tree_get(import->exchanges, alternate) != NULL)
            continue;
        g_autofree char *shown = problem_shown(name->text), *missing = problem_shown(alternate);
        problem_note(&import->problems, nowhere, true, "exchange '%s': its alternate exchange '%s' is left out", shown,
                     missing);
        tree_remove(exchange, "alternate");
    }
}

/* ---- example clients ---- */

static void client_add(struct tree_node *clients, const char *kind, struct tree_node *client)
{
    guint number = clients->items->len / 2 + 1;
    g_autofree char *name = g_strdup_printf("%s%u", kind, number);
    while (tree_get(clients, name) != NULL) { /* another client was removed */
        g_free(name);
        name = g_strdup_printf("%s%u", kind, ++number);
    }
    tree_put(clients, name, client);
}

/* A key that matches the pattern of a binding. */
static char *key_for(const char *pattern)
{
    g_auto(GStrv) words = g_strsplit(pattern, ".", -1);
    for (guint i = 0; words[i] != NULL; i++)
        if (g_str_equal(words[i], "*") || g_str_equal(words[i], "#")) {
            g_free(words[i]);
            words[i] = g_strdup("any");
        }
    return g_strjoinv(".", words);
}

/* Whether messages come from another exchange. Clients seldom publish to such an exchange themselves. */
static bool exchange_is_fed(const struct import *import, const char *name)
{
    bool fed = false;
    for (guint i = 0; i < import->bindings->items->len; i++)
        fed = fed || g_str_equal(text_of(g_ptr_array_index(import->bindings->items, i), "to-exchange", ""), name);
    for (guint i = 1; i < import->exchanges->items->len; i += 2)
        fed = fed || g_str_equal(text_of(g_ptr_array_index(import->exchanges->items, i), "alternate", ""), name);
    return fed;
}

static void binding_producer_add(struct import *import, const char *exchange, const char *key)
{
    struct tree_node *producer = tree_collection(TREE_MAP, nowhere);
    put_text(producer, "exchange", exchange);
    if (key != NULL)
        put_text(producer, "routing-key", key);
    put_text(producer, "rate", "10/s");
    client_add(import->producers, "producer", producer);
}

/* One producer for each exchange and key. */
static void binding_producers_add(struct import *import)
{
    g_autoptr(GHashTable) done = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (guint i = 0; i < import->bindings->items->len; i++) {
        const struct tree_node *binding = g_ptr_array_index(import->bindings->items, i);
        const char *exchange = text_of(binding, "exchange", ""), *pattern = text_of(binding, "routing-key", NULL);
        const char *type = text_of(tree_get(import->exchanges, exchange), "type", "");
        g_autofree char *key = g_str_equal(type, "topic") ? key_for(pattern) : g_strdup(pattern);
        bool first = g_hash_table_add(done, g_strdup_printf("%s\n%s", exchange, key != NULL ? key : ""));
        if (first && !exchange_is_fed(import, exchange))
            binding_producer_add(import, exchange, key);
    }
}

static void queue_producer_add(struct import *import, const char *queue)
{
    struct tree_node *producer = tree_collection(TREE_MAP, nowhere);
    put_text(producer, "queue", queue);
    put_text(producer, "rate", "10/s");
    client_add(import->producers, "producer", producer);
}

static void consumers_add(struct import *import)
{
    for (guint i = 0; i < import->queues->items->len; i += 2) {
        struct tree_node *consumer = tree_collection(TREE_MAP, nowhere);
        put_text(consumer, "queue", ((const struct tree_node *)g_ptr_array_index(import->queues->items, i))->text);
        client_add(import->consumers, "consumer", consumer);
    }
}

/* ---- the scenario ---- */

static void put_copy(struct tree_node *map, const char *key, const struct tree_node *value)
{
    if (value->items->len > 0)
        tree_put(map, key, tree_copy(value));
}

/* `plain`: one node, and queues without settings. */
static char *scenario_text(const struct import *import, const char *name, bool plain)
{
    struct tree_node *scenario = tree_collection(TREE_MAP, nowhere), *queues = tree_copy(import->queues);
    for (guint i = 1; plain && i < queues->items->len; i += 2) {
        tree_free(g_ptr_array_index(queues->items, i));
        g_ptr_array_index(queues->items, i) = tree_collection(TREE_MAP, nowhere);
    }
    put_text(scenario, "name", name);
    if (!plain && import->nodes > 1) {
        g_autofree char *count = g_strdup_printf("%u", import->nodes);
        struct tree_node *cluster = tree_collection(TREE_MAP, nowhere);
        put_text(cluster, "nodes", count);
        tree_put(scenario, "cluster", cluster);
    }
    tree_put(scenario, "queues", queues);
    put_copy(scenario, "exchanges", import->exchanges);
    put_copy(scenario, "bindings", import->bindings);
    put_copy(scenario, "producers", import->producers);
    put_copy(scenario, "consumers", import->consumers);
    char *text = tree_yaml_short(scenario);
    tree_free(scenario);
    return text;
}

/* Keeps the producers of exchanges that the cluster supports, and adds one for each queue without messages. */
static void producers_complete(struct import *import, const struct scenario *scenario)
{
    g_autofree bool *reached = g_new0(bool, scenario->queue_count + 1);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->exchange != SCENARIO_NO_EXCHANGE && producer->further_count > 0 && import->nodes > 1) {
            g_autofree char *shown = problem_shown(scenario->exchanges[producer->exchange].name);
            problem_note(&import->problems, nowhere, true,
                         "exchange '%s' has no producer: messages cannot enter several queues of a cluster yet", shown);
            tree_remove(import->producers, producer->name);
            continue;
        }
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            reached[queue] = reached[queue] || scenario_producer_enters(producer, queue);
    }
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (!reached[queue])
            queue_producer_add(import, scenario->queues[queue].name);
}

/* ---- the import ---- */

static void entries_visit(struct import *import, const char *key,
                          void (*visit)(struct import *import, const struct tree_node *entry))
{
    for (guint i = 0; i < list_length(import->root, key); i++) {
        const struct tree_node *entry = list_entry(import->root, key, i);
        if (entry->kind == TREE_MAP)
            visit(import, entry);
        else
            problem_add(&import->problems, entry->at, "an entry of '%s' needs keys and values", key);
    }
}

static void host_compare(struct import *import, const struct tree_node *entry)
{
    const char *first = text_of(list_entry(import->root, "queues", 0), "vhost", "/");
    import->several_hosts = import->several_hosts || !g_str_equal(text_of(entry, "vhost", "/"), first);
}

/* The names of the entries of a list. */
static char *names_of(const struct tree_node *list)
{
    GString *names = g_string_new(NULL);
    for (guint i = 0; i < list->items->len; i++) {
        const struct tree_node *entry = g_ptr_array_index(list->items, i);
        const char *name = text_of(entry, "name", text_of(entry, "user", "?"));
        g_string_append_printf(names, "%s%s", i > 0 ? ", " : "", name);
    }
    return g_string_free(names, FALSE);
}

/* Lists such as users and permissions. Texts, such as the version of the broker, are no settings. */
static void sections_note(struct import *import)
{
    static const char *const read[] = {"queues", "exchanges", "bindings", "policies", "vhosts", NULL};
    for (guint i = 0; i < import->root->items->len; i += 2) {
        const struct tree_node *key = g_ptr_array_index(import->root->items, i),
                               *value = g_ptr_array_index(import->root->items, i + 1);
        if (value->kind != TREE_LIST || value->items->len == 0 || g_strv_contains(read, key->text))
            continue;
        g_autofree char *shown = problem_shown(key->text), *names = names_of(value), *entries = problem_shown(names);
        problem_note(&import->problems, key->at, true, "'%s' has no equivalent: %s", shown, entries);
    }
}

static void definitions_read(struct import *import)
{
    entries_visit(import, "queues", host_compare);
    entries_visit(import, "exchanges", host_compare);
    sections_note(import);
    policies_note(import);
    entries_visit(import, "queues", queue_add);
    entries_visit(import, "exchanges", exchange_add);
    entries_visit(import, "bindings", binding_add);
    alternates_check(import);
}

/* Loads a text that this file has written. Its problems are those of the definitions, such as a cycle of alternate
 * exchanges. */
static struct scenario *scenario_reload(struct import *import, const char *text)
{
    GPtrArray *problems;
    struct scenario *scenario = scenario_load_bytes("imported", text, strlen(text), NULL, &problems);
    for (guint i = 0; scenario == NULL && i < problems->len; i++)
        problem_add(&import->problems, nowhere, "%s", ((const struct scenario_problem *)problems->pdata[i])->message);
    g_ptr_array_unref(problems);
    return scenario;
}

static void clients_make(struct import *import)
{
    consumers_add(import);
    binding_producers_add(import);
    if (import->producers->items->len == 0) {
        for (guint i = 0; i < import->queues->items->len; i += 2)
            queue_producer_add(import, ((const struct tree_node *)g_ptr_array_index(import->queues->items, i))->text);
        return;
    }
    g_autofree char *plain = scenario_text(import, "plain", true);
    struct scenario *scenario = scenario_reload(import, plain);
    if (scenario != NULL)
        producers_complete(import, scenario);
    scenario_free(scenario);
}

/* The scenario behind its notes as comments. NULL after a problem. */
static char *definitions_write(struct import *import, const char *file)
{
    g_autofree char *name = g_path_get_basename(file), *title = g_strdup_printf("imported from %s", name);
    g_autofree char *text = scenario_text(import, title, false);
    struct scenario *scenario = scenario_reload(import, text);
    if (scenario == NULL)
        return NULL;
    scenario_free(scenario);
    GString *written =
        g_string_new("# The producers and consumers are examples: set their numbers, rates and service times.\n");
    g_autoptr(GPtrArray) notes = problems_notes(&import->problems);
    if (notes->len > 0)
        g_string_append(written, "# Not imported, or changed:\n");
    for (guint i = 0; i < notes->len; i++)
        g_string_append_printf(written, "#   %s\n", ((const struct scenario_problem *)notes->pdata[i])->message);
    g_string_append(written, text);
    return g_string_free(written, FALSE);
}

char *definitions_import(const char *file, const char *bytes, gsize length, GPtrArray **ret_notes)
{
    struct import import = {.nodes = 1,
                            .queues = tree_collection(TREE_MAP, nowhere),
                            .exchanges = tree_collection(TREE_MAP, nowhere),
                            .bindings = tree_collection(TREE_LIST, nowhere),
                            .producers = tree_collection(TREE_MAP, nowhere),
                            .consumers = tree_collection(TREE_MAP, nowhere)};
    problems_init(&import.problems, file);
    struct tree_node *root = tree_read(bytes, length, (struct place){0, 1, 1}, &import.problems);
    import.root = root;
    char *text = NULL;
    bool has_queues = root != NULL && root->kind == TREE_MAP && list_length(root, "queues") > 0;
    if (!has_queues && !problems_any(&import.problems))
        problem_add(&import.problems, (struct place){0, 1, 1},
                    "the file has no queues: export it with 'rabbitmqctl export_definitions FILE'");
    if (!problems_any(&import.problems))
        definitions_read(&import);
    if (!problems_any(&import.problems))
        clients_make(&import);
    if (!problems_any(&import.problems))
        text = definitions_write(&import, file);
    *ret_notes = text != NULL ? problems_notes(&import.problems) : problems_list(&import.problems);
    problems_clear(&import.problems);
    struct tree_node *const trees[] = {
        root, import.queues, import.exchanges, import.bindings, import.producers, import.consumers};
    for (size_t i = 0; i < G_N_ELEMENTS(trees); i++)
        tree_free(trees[i]);
    return text;
}
