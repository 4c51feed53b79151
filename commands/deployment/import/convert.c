/* Converts the configuration files of a broker into a scenario, for `crashq import`, `audit` and `serve`. It recognises
 * and reads the files, chooses the simulator's settings for that broker version (the profile), and builds the
 * scenario. */
#include "commands/deployment/import/import.h"

#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/source.h"
#include "sim/scenario/yaml/text_file.h"
#include "sim/scenario/yaml/yaml_tree.h"

struct part {
    char *name;
    uint32_t lines_before;
    const struct import_format *format;
    unsigned brokers;
    bool is_refused;
};

static void part_clear(void *part)
{
    g_free(((struct part *)part)->name);
}

static void document_release(void *document)
{
    document_free(document);
}

/* ---- the files ---- */

static guint part_at(const GArray *parts, uint32_t line)
{
    guint index = parts->len - 1;
    while (index > 0 && g_array_index(parts, struct part, index).lines_before >= line)
        index--;
    return index;
}

const char *imported_place(const struct imported *imported, struct place *at)
{
    const struct part *part = &g_array_index(imported->parts, struct part, part_at(imported->parts, at->line));
    at->line -= part->lines_before;
    return part->name;
}

/* Gives each problem or note its own file and line. Those of --set have their own name already. */
static GPtrArray *places_restore(const struct imported *imported, GPtrArray *list)
{
    g_autofree char *first = text_escaped(g_array_index(imported->parts, struct part, 0).name, "");
    for (guint i = 0; i < list->len; i++) {
        struct scenario_problem *problem = list->pdata[i];
        struct place at = {.line = problem->line};
        if (!g_str_equal(problem->file, first))
            continue;
        g_free(problem->file);
        problem->file = text_escaped(imported_place(imported, &at), "");
        problem->line = at.line;
    }
    return list;
}

/* A file that is refused already counts as an empty one without a name. */
static GPtrArray *documents_recognize(struct import *import, const struct import_request *request, GArray *parts)
{
    GPtrArray *documents = g_ptr_array_new_with_free_func(document_release);
    uint32_t lines = 0;
    for (guint i = 0; i < request->file_count + (request->config.bytes != NULL); i++) {
        const struct import_file *file = i < request->file_count ? &request->files[i] : &request->config;
        const char *refusal = request->refusals != NULL ? request->refusals[i] : NULL;
        struct document *document = document_new(refusal == NULL ? file : &(struct import_file){"", "", 0}, lines);
        struct part part = {.name = g_strdup(file->name), .lines_before = lines, .is_refused = refusal != NULL};
        g_autofree char *shown = text_escaped(file->name, "");
        part.format = format_find(document, &part.brokers);
        if (part.is_refused) {
            import_unread(import, document_place(document, 1), "%s is invalid and left out (%s)", shown, refusal);
        } else if (part.format == NULL && i == request->file_count) {
            part.format = &format_rabbitmq_conf;
            part.brokers = BROKER_RABBITMQ;
        }
        if (part.format != NULL && document->roots->len > 0)
            document_problems_copy(document, &import->problems);
        lines += document->lines;
        g_array_append_val(parts, part);
        g_ptr_array_add(documents, document);
    }
    return documents;
}

/* A part of the configuration of a NATS server can have any keys. */
static bool is_included(const GPtrArray *documents, const struct document *document)
{
    for (guint i = 0; document->is_text && i < documents->len; i++)
        if (nats_includes(documents->pdata[i], document))
            return true;
    return false;
}

/* A folder of manifests also has secrets, services and the like. They are left out if another file is readable. */
static void strangers_refuse(struct import *import, const GPtrArray *documents, GArray *parts)
{
    bool any_readable = false;
    for (guint i = 0; i < parts->len; i++)
        any_readable |= g_array_index(parts, struct part, i).format != NULL;
    for (guint i = 0; i < parts->len; i++) {
        const struct document *document = documents->pdata[i];
        struct part *part = &g_array_index(parts, struct part, i);
        const struct tree_node *first = document->roots->len > 0 ? document->roots->pdata[0] : NULL;
        if (part->format != NULL)
            continue;
        part->brokers = BROKERS_ALL;
        if (part->is_refused)
            continue;
        if (any_readable && is_included(documents, document))
            part->format = &format_nats_conf;
        else if (any_readable && first != NULL && has_any(first, "apiVersion") && has_any(first, "kind"))
            notes_add(import->gaps, first->at, "a manifest without queues or nodes of an operator is not read", "kind",
                      text_at(first, "kind", "?"), NULL);
        else
            format_refuse(document, &import->problems);
    }
}

/* An export fits RabbitMQ and LavinMQ, and is RabbitMQ's unless another file says otherwise. */
static void broker_choose(struct import *import, const GArray *parts)
{
    unsigned brokers = BROKERS_ALL;
    for (guint i = 0; i < parts->len; i++) {
        const struct part *part = &g_array_index(parts, struct part, i);
        if ((brokers & part->brokers) == 0) {
            problem_add(&import->problems, (struct place){.line = part->lines_before + 1, .column = 1},
                        "this file describes %s, but the files before it describe %s: give the files of one broker",
                        broker_row_of(part->brokers)->title, broker_row_of(brokers)->title);
            return;
        }
        brokers &= part->brokers;
    }
    if (brokers != BROKERS_OF_AMQP && (brokers & broker_wanted(import)) != 0)
        brokers &= broker_wanted(import);
    import->broker = broker_row_of(brokers)->broker;
    g_autofree char *names = brokers_named(brokers & BROKER_RABBITMQ ? brokers & ~(unsigned)BROKER_LAVINMQ : brokers);
    if (brokers == BROKERS_ALL)
        problem_add(&import->problems, NOWHERE,
                    "these settings name no broker: name it with --set profile=NAME, or add a file with its queues");
    else if (brokers != BROKERS_OF_AMQP && brokers != import->broker)
        problem_add(&import->problems, NOWHERE,
                    "the file has %s: choose one with --set profile=NAME, or add a file with its queues", names);
}

static void files_read(struct import *import, const struct import_request *request, GArray *parts)
{
    g_autoptr(GPtrArray) documents = documents_recognize(import, request, parts);
    strangers_refuse(import, documents, parts);
    if (!problems_any(&import->problems))
        broker_choose(import, parts);
    if (problems_any(&import->problems))
        return;
    import->documents = documents;
    for (size_t row = 0; import_formats[row] != NULL; row++) {
        const struct import_format *format = import_formats[row];
        for (guint i = 0; i < parts->len; i++)
            if (g_array_index(parts, struct part, i).format == format)
                format->read(import, documents->pdata[i]);
        if (format == &format_nats_conf)
            nats_servers_choose(import);
    }
    import->documents = NULL;
    if (request->definitions != NULL) {
        tree_free(import->root);
        import->root = tree_copy(request->definitions);
    }
}

/* ---- the scenario ---- */

static void put_copy(struct tree_node *map, const char *key, const struct tree_node *value)
{
    if (value->items->len > 0)
        tree_put(map, key, tree_copy(value));
}

/* NULL after a problem. */
static struct tree_node *scenario_tree(struct import *import)
{
    struct tree_node *scenario = tree_collection(TREE_MAP, NOWHERE);
    g_autofree char *base = g_path_get_basename(import->problems.file), *name = text_escaped(base, "");
    g_autofree char *title = g_strdup_printf("imported from %s", name);
    put_text(scenario, "name", title);
    put_text(scenario, "profile", import->profile);
    if (import->nodes > 1)
        put_count(import->cluster, "nodes", import->nodes);
    put_copy(scenario, "cluster", import->cluster);
    put_copy(scenario, "queues", import->queues);
    put_copy(scenario, "exchanges", import->exchanges);
    put_copy(scenario, "bindings", import->bindings);
    put_copy(scenario, "producers", import->producers);
    put_copy(scenario, "consumers", import->consumers);
    if (import_set_value(import, "") != NULL && import->served_hosts == NULL) {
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

/* The scenario behind its notes as comments. */
static char *commented_text(const struct import *import, const struct imported *imported)
{
    GString *written = g_string_new(
        import->has_traffic
            ? "# Rates and consumers come from the files where they have them. All else about clients is an example.\n"
            : "# The producers and consumers are examples: set their numbers, rates and service times.\n");
    if (imported->notes->len > 0)
        g_string_append(written, "# Not imported, or changed:\n");
    for (guint i = 0; i < imported->notes->len; i++)
        g_string_append_printf(written, "#   %s\n", ((struct scenario_problem *)imported->notes->pdata[i])->message);
    g_autofree char *scenario = tree_yaml_short(imported->tree);
    return g_string_free(g_string_append(written, scenario), FALSE);
}

static void origins_complete(const struct import *import, const GArray *parts)
{
    GHashTableIter each;
    gpointer value;
    for (g_hash_table_iter_init(&each, import->origins); g_hash_table_iter_next(&each, NULL, &value);) {
        struct origin *origin = value;
        origin->queue.file = part_at(parts, origin->at.line);
        while (g_array_index(parts, struct part, origin->queue.file).format == NULL) /* a replacement has no lines */
            origin->queue.file = (origin->queue.file + 1) % parts->len;
        origin->queue.format = g_array_index(parts, struct part, origin->queue.file).format;
    }
}

static void scenario_make(struct import *import, struct imported *imported)
{
    profile_choose(import);
    broker_row_of(import->broker)->convert(import);
    spring_apply(import);
    import_notes_finish(import);
    imported->tree = problems_any(&import->problems) ? NULL : scenario_tree(import);
    if (imported->tree == NULL)
        return;
    origins_complete(import, imported->parts);
    imported->profile = import->profile;
    imported->only_buckets = has_any(import->deployment, "only-buckets");
    imported->has_clients = has_any(import->deployment, "spring");
    if (has_any(import->deployment, "spring-names"))
        imported->spring_names = tree_copy(node_at(import->deployment, "spring-names"));
    if (has_any(import->deployment, "pools")) {
        imported->pool_controllers = (uint32_t)import_number(import, import->deployment, "controllers", 0);
        imported->pool_voters = (uint32_t)import_number(import, import->deployment, "voters", 0);
    }
    imported->version_guessed = import->version_guessed;
    imported->nodes_guessed = !import->nodes_known;
    imported->notes = places_restore(imported, problems_notes(&import->problems));
    imported->text = import->served_hosts == NULL ? commented_text(import, imported) : NULL;
}

/* ---- the import ---- */

static void nodes_find(struct import *import)
{
    profile_choose(import);
    if (import->broker == BROKER_RABBITMQ)
        config_apply(import, import->settings, &import->problems);
    nodes_choose(import);
}

static struct imported *import_run(const struct import_request *request, bool converts, GPtrArray **ret_problems)
{
    struct imported *imported = g_new0(struct imported, 1);
    g_autoptr(GHashTable) patterns = g_hash_table_new_full(NULL, NULL, NULL, (GDestroyNotify)g_regex_unref);
    struct import import = {.defaults = {.queue_type = "classic", .quorum_size = REPLICAS_USUAL},
                            .served_hosts = request->hosts,
                            .request = request,
                            .notes = notes_new(),
                            .gaps = notes_new(),
                            .patterns = patterns,
                            .root = tree_collection(TREE_MAP, NOWHERE)};
    struct tree_node **const trees[] = {&import.cluster,
                                        &import.queues,
                                        &import.exchanges,
                                        &import.bindings,
                                        &import.producers,
                                        &import.consumers,
                                        &import.defaults.host_types,
                                        &import.defaults.policies,
                                        &import.defaults.settings,
                                        &import.settings,
                                        &import.observed,
                                        &import.deployment};
    for (size_t i = 0; i < G_N_ELEMENTS(trees); i++)
        *trees[i] = tree_collection(trees[i] == &import.bindings ? TREE_LIST : TREE_MAP, NOWHERE);
    import.unread = imported->unread = g_ptr_array_new_with_free_func(g_free);
    import.origins = imported->queues = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, g_free);
    imported->parts = g_array_new(FALSE, FALSE, sizeof(struct part));
    g_array_set_clear_func(imported->parts, part_clear);
    problems_init(&import.problems, request->files[0].name);
    import.problems.sets = request->sets;
    files_read(&import, request, imported->parts);
    if (converts && !problems_any(&import.problems))
        scenario_make(&import, imported);
    else if (!problems_any(&import.problems))
        nodes_find(&import);
    if (import.notes != NULL)
        import_notes_finish(&import);
    imported->broker = import.broker;
    imported->version = import.named_version;
    imported->nodes = import.nodes_known ? import.nodes : 0;
    imported->description = import.root;
    imported->definitions = (import.broker & BROKERS_OF_AMQP) != 0 ? import.root : NULL;
    if (problems_any(&import.problems)) {
        *ret_problems = places_restore(imported, problems_list(&import.problems));
        g_clear_pointer(&imported, imported_free);
    }
    problems_clear(&import.problems);
    for (size_t i = 0; i < G_N_ELEMENTS(trees); i++)
        tree_free(*trees[i]);
    return imported;
}

struct imported *import_convert(const struct import_request *request, GPtrArray **ret_problems)
{
    return import_run(request, true, ret_problems);
}

struct imported *import_gather(const struct import_request *request, GPtrArray **ret_problems)
{
    return import_run(request, false, ret_problems);
}

void imported_free(struct imported *imported)
{
    if (imported == NULL)
        return;
    g_free(imported->version);
    g_ptr_array_unref(imported->unread);
    g_array_unref(imported->parts);
    tree_free(imported->tree);
    tree_free(imported->spring_names);
    g_free(imported->text);
    g_clear_pointer(&imported->notes, g_ptr_array_unref);
    g_hash_table_unref(imported->queues);
    tree_free(imported->description);
    g_free(imported);
}

const struct imported_queue *imported_queue(const struct imported *imported, const char *name)
{
    const struct origin *origin = g_hash_table_lookup(imported->queues, name);
    return origin != NULL ? &origin->queue : NULL;
}
