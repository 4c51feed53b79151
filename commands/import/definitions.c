/* The steps of an import: it reads and checks the files, chooses the profile, and writes the scenario. */
#include "commands/import/definitions.h"

#include <string.h>

#include "commands/import/clients.h"
#include "commands/import/conf_tree.h"
#include "commands/import/config.h"
#include "commands/import/exchanges.h"
#include "commands/import/json_tree.h"
#include "commands/import/policies.h"
#include "commands/import/queues.h"
#include "commands/import/rules.h"
#include "models/base/limits.h"
#include "sim/scenario/load_limits.h"
#include "sim/scenario/pasted.h"
#include "sim/scenario/profile.h"
#include "sim/scenario/source.h"
#include "sim/scenario/text_file.h"
#include "sim/scenario/yaml_tree.h"

static const struct tree_node *list_entry(const struct tree_node *map, const char *key, guint i)
{
    return g_ptr_array_index(tree_get(map, key)->items, i);
}

/* ---- the broker ---- */

/* The value of the last --set with this beginning, or NULL. */
static const char *set_value(const struct import *import, const char *beginning)
{
    const char *value = NULL;
    for (const char *const *set = import->problems.sets; set != NULL && *set != NULL; set++)
        if (g_str_has_prefix(*set, beginning))
            value = *set + strlen(beginning);
    return value;
}

static bool has_mirroring(const struct import *import)
{
    for (guint i = 0; i < list_length(import->root, "policies"); i++)
        if (text_of(tree_get(list_entry(import->root, "policies", i), "definition"), "ha-mode", NULL) != NULL)
            return true;
    return false;
}

static void profile_choose(struct import *import)
{
    static const char broker[] = "RabbitMQ";
    const char *version = text_of(import->root, "rabbitmq_version", text_of(import->root, "rabbit_version", ""));
    const struct profile *profile = profile_find(broker_profiles, set_value(import, "profile="));
    bool chosen = profile != NULL && g_str_equal(profile->title, broker);
    if (!chosen)
        profile = profile_of_version(broker, version + strspn(version, "v "));
    if (profile == NULL) {
        profile = has_mirroring(import) ? &profile_rabbitmq_3_13 : &profile_rabbitmq_4_2;
        problem_note(&import->problems, NOWHERE, true,
                     "the file names no version, so it is read as %s: choose another with --set profile=NAME",
                     profile->name);
    } else if (!chosen && !g_str_has_prefix(version, strchr(profile->name, '-') + 1)) {
        g_autofree char *shown = problem_shown(version);
        problem_note(&import->problems, NOWHERE, true, "the nearest profile for version %s is %s", shown,
                     profile->name);
    }
    import->profile = profile->name;
    import->version = VERSION(profile->from[0], profile->from[1]);
}

static void nodes_choose(struct import *import)
{
    guint64 nodes = MAX(import->defaults.nodes_listed, import->defaults.nodes_hinted);
    const char *given = set_value(import, "cluster.nodes=");
    if (given != NULL)
        g_ascii_string_to_unsigned(given, 10, 1, NODES_MAX, &nodes, NULL); /* the loader judges other values */
    import->nodes_known = nodes > 0;
    import->nodes = (uint32_t)MAX(nodes, 1);
}

/* ---- the scenario ---- */

static void put_copy(struct tree_node *map, const char *key, const struct tree_node *value)
{
    if (value->items->len > 0)
        tree_put(map, key, tree_copy(value));
}

/* NULL after a problem. */
static struct tree_node *scenario_tree(struct import *import, const char *name)
{
    struct tree_node *scenario = tree_collection(TREE_MAP, NOWHERE);
    put_text(scenario, "name", name);
    put_text(scenario, "profile", import->profile);
    g_autofree char *count = g_strdup_printf("%u", import->nodes);
    if (import->nodes > 1)
        put_text(import->cluster, "nodes", count);
    put_copy(scenario, "cluster", import->cluster);
    put_copy(scenario, "queues", import->queues);
    put_copy(scenario, "exchanges", import->exchanges);
    put_copy(scenario, "bindings", import->bindings);
    put_copy(scenario, "producers", import->producers);
    put_copy(scenario, "consumers", import->consumers);
    if (set_value(import, "") != NULL && import->served_hosts == NULL) {
        g_autofree char *plain = tree_yaml(scenario);
        tree_free(scenario);
        scenario = source_read(plain, strlen(plain), import->problems.sets, &import->problems);
    }
    if (!problems_any(&import->problems) && import->served_hosts == NULL)
        scenario_free(import_load(import, scenario));
    if (problems_any(&import->problems))
        g_clear_pointer(&scenario, tree_free);
    return scenario;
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
        notes_add(import->notes, entry->at, "not simulated", "parameter", text_of(entry, "name", "?"), component);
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

static void definitions_read(struct import *import)
{
    hosts_survey(import);
    nodes_choose(import);
    import->notes = notes_new();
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
    }
    policies_note_unused(import);
    if (!import->nodes_known && (import->served_hosts == NULL || import->nodes > 1))
        problem_note(&import->problems, NOWHERE, true,
                     "definitions name no nodes, so the scenario has %u: change it with --set cluster.nodes=N",
                     import->nodes);
    notes_finish(g_steal_pointer(&import->notes), &import->problems);
    g_clear_pointer(&import->policies, g_hash_table_unref);
    g_clear_pointer(&import->exchange_names, names_free);
    g_clear_pointer(&import->queue_names, names_free);
}

/* Whether a section has a key without quotes. Earlier releases accepted definitions in YAML. */
static bool is_yaml(const char *text)
{
    return g_regex_match_simple("\\A---|^[ {]*queues:|, queues: \\[", text, G_REGEX_MULTILINE | G_REGEX_RAW, 0);
}

struct tree_node *definitions_parse(const char *bytes, gsize length, struct problems *problems)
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

/* The scenario behind its notes as comments. */
static char *commented_text(const char *scenario, const GPtrArray *notes)
{
    GString *written =
        g_string_new("# The producers and consumers are examples: set their numbers, rates and service times.\n");
    if (notes->len > 0)
        g_string_append(written, "# Not imported, or changed:\n");
    for (guint i = 0; i < notes->len; i++)
        g_string_append_printf(written, "#   %s\n", ((const struct scenario_problem *)notes->pdata[i])->message);
    return g_string_free(g_string_append(written, scenario), FALSE);
}

/* NULL after a problem in either file. */
static struct tree_node *import_run(struct import *import, const struct tree_node *config, struct problems *of_config)
{
    if (!problems_any(&import->problems))
        definitions_check(import);
    if (problems_any(&import->problems))
        return NULL;
    profile_choose(import);
    config_apply(import, config, of_config);
    if (problems_any(of_config))
        return NULL;
    definitions_read(import);
    config_trim(import);
    if (!problems_any(&import->problems) && import->served_hosts == NULL)
        example_clients_add(import);
    g_autofree char *base = g_path_get_basename(import->problems.file), *name = text_escaped(base, "");
    g_autofree char *title = g_strdup_printf("imported from %s", name);
    return problems_any(&import->problems) ? NULL : scenario_tree(import, title);
}

struct tree_node *definitions_convert(const struct import_request *request, GPtrArray **ret_notes)
{
    struct import import = {.defaults = {.queue_type = "classic", .quorum_size = REPLICAS_USUAL},
                            .served_hosts = request->hosts};
    struct tree_node **const parts[] = {
        &import.cluster,          &import.queues,    &import.exchanges,           &import.bindings,
        &import.producers,        &import.consumers, &import.defaults.host_types, &import.defaults.policies,
        &import.defaults.settings};
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++)
        *parts[i] = tree_collection(parts[i] == &import.bindings ? TREE_LIST : TREE_MAP, NOWHERE);
    struct problems of_config;
    problems_init(&of_config, request->config.name);
    problems_init(&import.problems, request->definitions.name);
    struct tree_node *config =
        conf_tree_read(request->config.bytes != NULL ? request->config.bytes : "", request->config.length, &of_config);
    struct tree_node *root =
        definitions_parse(request->definitions.bytes, request->definitions.length, &import.problems);
    import.root = root;
    import.problems.sets = request->sets;
    struct tree_node *scenario = import_run(&import, config, &of_config);
    *ret_notes = scenario != NULL ? problems_notes(&import.problems) : problems_list(&import.problems);
    g_ptr_array_extend_and_steal(*ret_notes, scenario != NULL ? problems_notes(&of_config) : problems_list(&of_config));
    problems_clear(&import.problems);
    problems_clear(&of_config);
    tree_free(root);
    tree_free(config);
    for (size_t i = 0; i < G_N_ELEMENTS(parts); i++)
        tree_free(*parts[i]);
    return scenario;
}

char *definitions_import(const struct import_request *request, GPtrArray **ret_notes)
{
    struct tree_node *scenario = definitions_convert(request, ret_notes);
    g_autofree char *text = scenario != NULL ? tree_yaml_short(scenario) : NULL;
    tree_free(scenario);
    return text != NULL ? commented_text(text, *ret_notes) : NULL;
}

bool definitions_recognize(const struct import_file *file)
{
    struct problems problems;
    problems_init(&problems, file->name);
    struct tree_node *root = definitions_parse(file->bytes, file->length, &problems);
    const struct tree_node *queues = root != NULL ? tree_get(root, "queues") : NULL;
    bool scenario =
        root != NULL && (tree_get(root, "producers") != NULL || (queues != NULL && queues->kind == TREE_MAP));
    bool json = g_regex_match_simple("\\A\\s*[{]\\s*\"", file->bytes, G_REGEX_RAW, 0);
    bool recognized = root != NULL ? !scenario : json || g_str_has_suffix(file->name, ".json");
    tree_free(root);
    problems_clear(&problems);
    return recognized;
}
