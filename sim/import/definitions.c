/* Maps the queues, exchanges and bindings of the definitions to those of a scenario, and notes all other settings. */
#include "sim/import/definitions.h"

#include <string.h>

#include "models/base/limits.h"
#include "sim/import/clients.h"
#include "sim/import/json_tree.h"
#include "sim/import/policies.h"
#include "sim/scenario/load_limits.h"
#include "sim/scenario/pasted.h"
#include "sim/scenario/text_file.h"
#include "sim/scenario/yaml_tree.h"

enum { REPLICAS_USUAL = 3 /* of a quorum queue */ };

/* ---- reading ---- */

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

static void declaration_put(struct import *import, struct tree_node *section, const char *name, struct tree_node *value,
                            struct place at)
{
    if (tree_get(section, name) != NULL)
        problem_note(&import->problems, at, true, "'%s' is declared again: only the last declaration is imported",
                     name);
    tree_put(section, name, value);
}

/* ---- policies ---- */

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
    const char *name = names_declare(import->queue_names, host_of(import, entry), own, entry->at);
    struct tree_node *queue = tree_collection(TREE_MAP, NOWHERE);
    const char *read = "";
    if (g_str_equal(text_of(entry, "durable", "true"), "false"))
        put_text(queue, "durable", "false");
    if (g_str_equal(type, "quorum")) {
        queue_elect(import, queue, entry);
        read = "x-queue-type|x-quorum-initial-group-size";
    } else if (g_str_equal(type, "classic")) {
        queue_mirror(import, queue, policy_find(import, entry, NAMES_OF_QUEUES));
        read = "x-queue-type";
    }
    note_others(import, "queue", own, entry,
                *read != '\0' ? "name|vhost|durable|arguments|type" : "name|vhost|durable|arguments");
    note_others(import, "queue", own, arguments, read);
    declaration_put(import, import->queues, name, queue, entry->at);
}

/* ---- exchanges and bindings ---- */

static bool type_is_known(const char *type)
{
    return g_str_equal(type, "direct") || g_str_equal(type, "fanout") || g_str_equal(type, "topic");
}

static void exchange_add(struct import *import, const struct tree_node *entry)
{
    const char *own = text_of(entry, "name", ""), *type = text_of(entry, "type", "direct");
    if (*own == '\0') /* the default exchange */
        return;
    const char *name = names_declare(import->exchange_names, host_of(import, entry), own, entry->at);
    if (!type_is_known(type)) {
        g_autofree char *shown = problem_shown(own), *unknown = problem_shown(type);
        problem_note(&import->problems, entry->at, true,
                     "exchange '%s' and its bindings are left out: its type '%s' has no equivalent", shown, unknown);
        return;
    }
    struct tree_node *exchange = tree_collection(TREE_MAP, NOWHERE);
    put_text(exchange, "type", type);
    note_others(import, "exchange", own, entry, "name|vhost|type|durable|internal|arguments");
    note_others(import, "exchange", own, tree_get(entry, "arguments"), "alternate-exchange");
    declaration_put(import, import->exchanges, name, exchange, entry->at);
}

/* The name in the scenario of an exchange that `entry` refers to, or NULL. Every broker has amq.direct and its like,
 * so an export does not declare them. */
static const char *exchange_resolve(struct import *import, const struct tree_node *entry, const char *own)
{
    const char *name = names_find(import->exchange_names, host_of(import, entry), own);
    if (name == NULL && g_str_has_prefix(own, "amq.") && type_is_known(own + strlen("amq."))) {
        struct tree_node *exchange = tree_collection(TREE_MAP, NOWHERE);
        name = names_declare(import->exchange_names, host_of(import, entry), own, entry->at);
        put_text(exchange, "type", own + strlen("amq."));
        tree_put(import->exchanges, name, exchange);
    }
    return name != NULL && tree_get(import->exchanges, name) != NULL ? name : NULL;
}

/* Why the scenario lacks a queue or an exchange that `entry` refers to. */
static char *absence_text(const struct import *import, const struct tree_node *entry, const char *own, bool of_queue)
{
    static const char *const of_headers[] = {"amq.headers", "amq.match", NULL};
    const char *host = host_of(import, entry), *kind = of_queue ? "queue" : "exchange";
    g_autofree char *shown = problem_shown(own), *where = problem_shown(host);
    if (!of_queue && (names_find(import->exchange_names, host, own) != NULL || g_strv_contains(of_headers, own)))
        return g_strdup_printf("the type of exchange '%s' has no equivalent", shown);
    if (import->several_hosts || g_strcmp0(host, import->first_host) != 0)
        return g_strdup_printf("there is no %s '%s' in the virtual host '%s'", kind, shown, where);
    return g_strdup_printf("there is no %s '%s'", kind, shown);
}

static void binding_put(struct import *import, const char *from, bool to_queue, const char *to, const char *key)
{
    struct tree_node *binding = tree_collection(TREE_MAP, NOWHERE);
    put_text(binding, "exchange", from);
    put_text(binding, to_queue ? "queue" : "to-exchange", to);
    if (!g_str_equal(text_of(tree_get(import->exchanges, from), "type", ""), "fanout"))
        put_text(binding, "routing-key", key);
    g_ptr_array_add(import->bindings->items, binding);
}

static void binding_add(struct import *import, const struct tree_node *entry)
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
    const char *from = exchange_resolve(import, entry, source);
    const char *to = to_queue ? names_find(import->queue_names, host_of(import, entry), destination)
                              : exchange_resolve(import, entry, destination);
    g_autofree char *reason = from == NULL                  ? absence_text(import, entry, source, false)
                              : to == NULL                  ? absence_text(import, entry, destination, to_queue)
                              : strstr(key, JSON_TREE_ZERO) ? g_strdup("its routing key contains a zero byte")
                                                            : NULL;
    if (reason != NULL) {
        g_autofree char *one = problem_shown(source), *two = problem_shown(destination);
        problem_note(&import->problems, entry->at, true, "the binding from '%s' to '%s' is left out: %s", one, two,
                     reason);
        return;
    }
    binding_put(import, from, to_queue, to, key);
    note_others(import, "binding of exchange", source, entry,
                "source|vhost|destination|destination_type|routing_key|properties_key");
}

/* An alternate exchange can be declared after the exchange that uses it. */
static void alternate_add(struct import *import, const struct tree_node *entry)
{
    const char *of_policy = text_of(policy_find(import, entry, NAMES_OF_EXCHANGES), "alternate-exchange", NULL);
    const char *own = text_of(tree_get(entry, "arguments"), "alternate-exchange", of_policy);
    const char *name = exchange_resolve(import, entry, text_of(entry, "name", ""));
    if (name == NULL || own == NULL)
        return;
    const char *alternate = exchange_resolve(import, entry, own);
    if (alternate == NULL) {
        g_autofree char *reason = absence_text(import, entry, own, false);
        problem_note(&import->problems, entry->at, true, "exchange '%s': its alternate exchange is left out: %s", name,
                     reason);
    } else if (!g_str_equal(alternate, name)) { /* a policy for all exchanges also matches the alternate one */
        put_text(tree_get(import->exchanges, name), "alternate", alternate);
    }
}

/* For definitions without queues, whose clients declare them. */
static void example_queue_add(struct import *import)
{
    static const char name[] = "example";
    const struct tree_node *policy = policy_find_mirroring(import, import->first_host ? import->first_host : "/");
    struct tree_node *queue = tree_collection(TREE_MAP, NOWHERE);
    tree_put(import->queues, name, queue);
    problem_note(&import->problems, NOWHERE, true,
                 "the file has no queues: replace the queue '%s'%s by those that your clients declare", name,
                 import->exchanges->items->len > 0 ? " and its bindings" : "");
    if (policy != NULL) {
        g_autofree char *shown = problem_shown(text_of(policy, "name", ""));
        queue_mirror(import, queue, tree_get(policy, "definition"));
        problem_note(&import->problems, policy->at, true, "queue '%s' follows the policy '%s'", name, shown);
    }
    for (guint i = 0; i < import->exchanges->items->len; i += 2)
        binding_put(import, ((const struct tree_node *)import->exchanges->items->pdata[i])->text, true, name, name);
}

/* ---- the scenario ---- */

static void put_copy(struct tree_node *map, const char *key, const struct tree_node *value)
{
    if (value->items->len > 0)
        tree_put(map, key, tree_copy(value));
}

/* NULL after a problem. */
static char *scenario_text(struct import *import, const char *name)
{
    struct tree_node *scenario = tree_collection(TREE_MAP, NOWHERE);
    put_text(scenario, "name", name);
    if (import->nodes > 1) {
        g_autofree char *count = g_strdup_printf("%u", import->nodes);
        struct tree_node *cluster = tree_collection(TREE_MAP, NOWHERE);
        put_text(cluster, "nodes", count);
        tree_put(scenario, "cluster", cluster);
    }
    put_copy(scenario, "queues", import->queues);
    put_copy(scenario, "exchanges", import->exchanges);
    put_copy(scenario, "bindings", import->bindings);
    put_copy(scenario, "producers", import->producers);
    put_copy(scenario, "consumers", import->consumers);
    struct scenario *loaded = import_load(import, scenario);
    char *text = loaded != NULL ? tree_yaml_short(scenario) : NULL;
    scenario_free(loaded);
    tree_free(scenario);
    return text;
}

/* ---- the import ---- */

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
    if (list != NULL && list->kind != TREE_LIST && !is_empty(list))
        problem_add(&import->problems, list->at, "'%s' must be a list: put its entries in [ ]", key);
    if (count > most)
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
    static const char *const sections[] = {"queues", "exchanges",   "bindings",   "policies",      "vhosts",
                                           "users",  "permissions", "parameters", "rabbit_version"};
    bool known = false;
    for (size_t i = 0; import->root != NULL && i < G_N_ELEMENTS(sections); i++)
        known = known || tree_get(import->root, sections[i]) != NULL;
    if (!known) {
        problem_add(&import->problems, (struct place){0, 1, 1},
                    "the file has no definitions of a broker: export them with 'rabbitmqctl export_definitions FILE'");
        return;
    }
    section_check(import, "queues", "name", QUEUES_MAX);
    section_check(import, "exchanges", "name", EXCHANGES_MAX);
    section_check(import, "bindings", NULL, BINDINGS_MAX);
    section_check(import, "policies", NULL, G_MAXUINT);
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

static void exchange_reserve(struct import *import, const struct tree_node *entry)
{
    names_reserve(import->exchange_names, host_of(import, entry), text_of(entry, "name", ""));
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
    if (import->first_host == NULL)
        entries_visit(import, "policies", host_compare);
    import->queue_names = names_new(NAMES_OF_QUEUES, import->several_hosts, &import->problems);
    import->exchange_names = names_new(NAMES_OF_EXCHANGES, import->several_hosts, &import->problems);
    import->policies = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, (GDestroyNotify)g_array_unref);
    entries_visit(import, "queues", queue_reserve);
    entries_visit(import, "exchanges", exchange_reserve);
    entries_visit(import, "policies", policy_add);
    sections_note(import);
    policies_note(import);
    entries_visit(import, "queues", queue_add);
    entries_visit(import, "exchanges", exchange_add);
    entries_visit(import, "bindings", binding_add);
    entries_visit(import, "exchanges", alternate_add);
    if (import->queues->items->len == 0)
        example_queue_add(import);
    g_clear_pointer(&import->policies, g_hash_table_unref);
    g_clear_pointer(&import->exchange_names, names_free);
    g_clear_pointer(&import->queue_names, names_free);
}

/* Whether a section has a key without quotes. Earlier releases accepted definitions in YAML. */
static bool is_yaml(const char *text)
{
    return g_regex_match_simple("\\A---|^[ {]*queues:|, queues: \\[", text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
}

static struct tree_node *definitions_parse(const char *bytes, gsize length, struct problems *problems)
{
    struct place first = {0, 1, 1};
    g_autoptr(GError) error = NULL;
    g_autofree char *text = text_decode(bytes, length, &length, &error);
    if (text == NULL) {
        problem_add(problems, first, "%s", error->message);
        return NULL;
    }
    pasted_fence_blank(text);
    struct tree_node *root = json_tree_read(text, length, problems);
    if (root == NULL && is_yaml(text)) {
        problems_forget(problems);
        return tree_read(text, length, first, problems);
    }
    g_autofree char *repaired = root == NULL ? pasted_repaired(text, length, &first) : NULL;
    if (repaired == NULL)
        return root;
    problems_forget(problems);
    problem_note(problems, first, true, PASTED_NOTE);
    return json_tree_read(repaired, strlen(repaired), problems);
}

/* The scenario behind its notes as comments. NULL after a problem. */
static char *definitions_write(struct import *import, const char *file)
{
    g_autofree char *base = g_path_get_basename(file), *name = text_escaped(base, "");
    g_autofree char *title = g_strdup_printf("imported from %s", name), *text = scenario_text(import, title);
    if (text == NULL)
        return NULL;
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
                            .queues = tree_collection(TREE_MAP, NOWHERE),
                            .exchanges = tree_collection(TREE_MAP, NOWHERE),
                            .bindings = tree_collection(TREE_LIST, NOWHERE),
                            .producers = tree_collection(TREE_MAP, NOWHERE),
                            .consumers = tree_collection(TREE_MAP, NOWHERE)};
    problems_init(&import.problems, file);
    struct tree_node *root = definitions_parse(bytes, length, &import.problems);
    import.root = root;
    char *text = NULL;
    if (!problems_any(&import.problems))
        definitions_check(&import);
    if (!problems_any(&import.problems))
        definitions_read(&import);
    if (!problems_any(&import.problems))
        example_clients_add(&import);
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
