/* Converts the queues in exported RabbitMQ definitions into scenario queues with their type, replicas and limits, for
 * `crashq import`. */
#include "commands/deployment/import/internal.h"
#include "models/base/check.h"
#include "models/base/limits.h"

#define QUEUE_KEYS "name|vhost|durable|arguments|type"

enum { ALL_NODES = 0 };

/* Exports write "undefined" for a virtual host without a default. */
static const char *default_type_in(const struct tree_node *host)
{
    const char *type = text_of(tree_get(host, "metadata"), "default_queue_type", "undefined");
    if (g_str_equal(type, "undefined"))
        type = text_of(host, "default_queue_type", type);
    return g_str_equal(type, "undefined") ? NULL : type;
}

void import_host(struct import *import, const struct tree_node *entry)
{
    const char *type = default_type_in(entry);
    if (type != NULL)
        put_text(import->defaults.host_types, text_of(entry, "name", "/"), type);
}

static bool flag_of(const struct tree_node *entry, const char *key, bool otherwise)
{
    return g_ascii_strcasecmp(text_of(entry, key, ""), otherwise ? "false" : "true") == 0 ? !otherwise : otherwise;
}

/* The export of a single virtual host has its default at the top. */
static const char *type_name(const struct import *import, const struct tree_node *entry)
{
    const char *type = text_of(tree_get(entry, "arguments"), "x-queue-type", text_of(entry, "type", "undefined"));
    if (!g_str_equal(type, "undefined"))
        return type;
    if (!flag_of(entry, "durable", true) || flag_of(entry, "auto_delete", false) || flag_of(entry, "exclusive", false))
        return "classic";
    type = text_of(import->defaults.host_types, host_of(import, entry), default_type_in(import->root));
    return type != NULL ? type : import->defaults.queue_type;
}

static void queue_note(const struct settings *settings, struct place at, const char *reason)
{
    notes_add(settings->import->notes, at, reason, "queue", settings->name, NULL);
}

/* Returns false if the queue has a single copy. A cluster of unknown size grows to hold the replicas. */
static bool queue_replicate(const struct settings *settings, gint64 wanted, const char *replication)
{
    struct import *import = settings->import;
    uint32_t most = import->nodes_known ? MIN(import->nodes, REPLICAS_MAX) : REPLICAS_MAX;
    uint32_t replicas = (uint32_t)CLAMP(wanted, 0, most);
    if (wanted > most)
        queue_note(settings, NOWHERE, "the cluster has too few nodes for all replicas");
    if (replicas == 1 || most == 1)
        return false;
    g_autofree char *count = g_strdup_printf("%u", replicas);
    put_text(settings->queue, "replication", replication);
    if (replicas != ALL_NODES)
        put_text(settings->queue, "replicas", count);
    if (!import->nodes_known)
        import->nodes = MAX(import->nodes, MAX(replicas, REPLICAS_USUAL));
    return true;
}

/* The copies that one policy asks for; G_MAXINT64: one on each node. */
static gint64 mirrors_of(const struct settings *settings, const struct tree_node *policy)
{
    const char *mode = text_of(policy, "ha-mode", NULL);
    if (mode == NULL)
        return 1;
    const struct tree_node *parameter = tree_get(policy, "ha-params");
    gint64 count = g_str_equal(mode, "all")     ? G_MAXINT64
                   : g_str_equal(mode, "nodes") ? list_length(policy, "ha-params")
                                                : 0;
    if (g_str_equal(mode, "exactly") && parameter != NULL)
        number_read(parameter, &count);
    if (count < 1)
        problem_add(&settings->import->problems, policy->at,
                    "queue '%s': 'ha-mode' must be all, exactly with a number as 'ha-params', or nodes with a list",
                    settings->name);
    return MAX(count, 1);
}

/* The higher number wins, but `exactly` always wins over `nodes` (3.13.7, rabbit_mirror_queue_misc.erl). */
static gint64 mirrors_merged(const struct settings *settings)
{
    const struct tree_node *policies[] = {settings->policy, settings->operator_policy};
    gint64 copies = 1;
    for (int i = 0; i < 2; i++)
        if (!g_str_equal(text_of(policies[i], "ha-mode", ""), "nodes") ||
            !g_str_equal(text_of(policies[1 - i], "ha-mode", ""), "exactly")) {
            gint64 wanted = mirrors_of(settings, policies[i]);
            copies = MAX(copies, wanted);
        }
    return copies;
}

/* A mirrored queue of RabbitMQ 3, whose confirms wait for all mirrors. */
static void queue_mirror(const struct settings *settings)
{
    const struct tree_node *mode = settings_value(settings, "ha-mode");
    if (mode == NULL)
        return;
    if (settings->import->version >= VERSION(4, 0)) {
        queue_note(settings, mode->at, "warning: 'ha-mode' has no effect since RabbitMQ 4.0, which keeps one copy");
        return;
    }
    gint64 copies = mirrors_merged(settings);
    if (!queue_replicate(settings, copies == G_MAXINT64 ? ALL_NODES : copies, "passive"))
        return;
    bool automatic = g_str_equal(settings_word(settings, "ha-sync-mode", "manual"), "automatic");
    put_text(settings->queue, "catch-up", automatic ? "true" : "false");
    if (!automatic)
        queue_note(settings, mode->at,
                   "'ha-sync-mode' is manual, so a mirror that was away stays out of sync; in RabbitMQ it is in sync "
                   "again when the older messages are consumed");
    if (g_str_equal(settings_word(settings, "ha-promote-on-failure", "always"), "always") ||
        g_str_equal(settings_word(settings, "ha-promote-on-shutdown", "when-synced"), "always"))
        notes_add(settings->import->gaps, mode->at,
                  "RabbitMQ can promote a mirror that is out of sync, and lose messages; this is not simulated",
                  "queue", settings->name, NULL);
}

/* Members can be added and removed after the declaration. */
static gint64 members_of(const struct settings *settings, const char *initial, gint64 otherwise)
{
    const struct origin *origin = g_hash_table_lookup(settings->import->origins, settings->name);
    gint64 declared = settings_number(settings, initial, otherwise);
    if (declared < 1 && settings_value(settings, initial) != NULL)
        settings_refuse(settings, initial, "at least 1");
    return import_number(settings->import, origin != NULL ? origin->observed : NULL, "replicas", declared);
}

/* A cluster of LavinMQ replicates all queues, as its profile says (2.9.1, queue_factory.cr and amqp/queue/queue.cr). */
static void lavinmq_note(const struct settings *settings, const char *type)
{
    static const char *const ignored[] = {"ha-mode", "quorum-initial-group-size", "dead-letter-strategy"};
    if (settings->type == TYPE_STREAM)
        queue_note(settings, settings->entry->at,
                   "a stream becomes a queue; offsets, retention and repeated reading are not simulated");
    if (queue_type_named(type) == TYPE_QUORUM)
        queue_note(settings, settings->entry->at, "LavinMQ has no quorum queues, and makes an ordinary one");
    for (size_t i = 0; i < G_N_ELEMENTS(ignored); i++)
        if (settings_value(settings, ignored[i]) != NULL)
            import_note_setting(settings->import, "queue", settings->name, ignored[i], "has no effect in LavinMQ",
                                settings_value(settings, ignored[i]));
}

/* A single member still syncs before each confirm (ra_log_wal.erl), which a classic queue of version 4 does not. The
 * imitation of RabbitMQ keeps its released behaviour. */
static void queue_quorum(const struct settings *settings)
{
    const struct import *import = settings->import;
    gint64 members = members_of(settings, "quorum-initial-group-size", import->defaults.quorum_size);
    if (!queue_replicate(settings, members, "quorum") && import->version >= VERSION(4, 0) &&
        import->served_hosts == NULL)
        put_text(settings->queue, "fsync", "each");
}

static void queue_stream(const struct settings *settings, struct place at)
{
    if (queue_replicate(settings, members_of(settings, "initial-cluster-size", ALL_NODES), "quorum"))
        put_text(settings->queue, "delivery-limit", "unlimited");
    put_text(settings->queue, "fsync", "never");
    queue_note(settings, at,
               "a stream becomes a quorum queue without fsync; offsets, retention, repeated reading and its own "
               "elections are not simulated");
}

/* `policy`: the definition that applies to every name; NULL: the name decides. */
static void queue_add(struct import *import, const struct tree_node *entry, const char *name,
                      const struct tree_node *policy)
{
    CHECK(entry != NULL);
    const char *type = type_name(import, entry);
    struct settings settings = {.import = import,
                                .name = name,
                                .type = queue_type_named(type),
                                .entry = entry,
                                .arguments = tree_get(entry, "arguments"),
                                .queue = tree_collection(TREE_MAP, NOWHERE)};
    if (settings.type == 0) {
        notes_add(import->gaps, entry->at, "an unknown type is imported as classic", "queue", name, type);
        settings.type = TYPE_CLASSIC;
    }
    settings.type = queue_type_in(import, settings.type);
    settings.policy = policy != NULL ? policy : policy_find(import, entry, settings.type, POLICY_OF_USER);
    settings.operator_policy = policy_find(import, entry, settings.type, POLICY_OF_OPERATOR);
    if (!import_flag(import, entry, "durable", true))
        put_text(settings.queue, "durable", "false");
    if (import->broker == BROKER_LAVINMQ)
        lavinmq_note(&settings, type);
    else if (settings.type == TYPE_QUORUM)
        queue_quorum(&settings);
    else if (settings.type == TYPE_STREAM)
        queue_stream(&settings, entry->at);
    else
        queue_mirror(&settings);
    settings_apply(&settings);
    import_note_others(import, "queue", name, entry,
                       import->served_hosts != NULL ? QUEUE_KEYS "|auto_delete" : QUEUE_KEYS);
    import_declare(import, import->queues, name, settings.queue, entry->at);
}

static void observed_find(struct import *import, const char *name)
{
    struct origin *origin = g_hash_table_lookup(import->origins, name);
    g_autofree char *identity = names_identity(text_of(origin->queue.entry, "vhost", "/"), origin->queue.name);
    origin->observed = tree_get(import->observed, identity);
    origin->queue.measured = has_any(origin->observed, "rate");
}

void import_queue(struct import *import, const struct tree_node *entry)
{
    const char *own = text_of(entry, "name", "");
    const char *host = host_of(import, entry), *name = names_declare(import->queue_names, host, own, entry->at);
    enum queue_type type = queue_type_named(type_name(import, entry));
    struct imported_queue origin = {.name = own, .host = host, .entry = entry};
    origin.type = type == TYPE_QUORUM ? "quorum" : type == TYPE_STREAM ? "stream" : "classic";
    import_origin_put(import, name, origin, entry->at);
    observed_find(import, name);
    queue_add(import, entry, name, NULL);
}

void import_example_queue(struct import *import)
{
    const char *host = import->first_host != NULL ? import->first_host : "/";
    const struct tree_node *policy = policy_find_mirroring(import, host);
    struct tree_node *entry = tree_collection(TREE_MAP, NOWHERE);
    put_text(entry, "name", EXAMPLE_QUEUE);
    put_text(entry, "vhost", host);
    problem_note(&import->problems, NOWHERE, true,
                 "the file has no queues: replace the queue '" EXAMPLE_QUEUE "'%s by those that your clients declare",
                 import->exchanges->items->len > 0 ? " and its bindings" : "");
    if (policy != NULL) {
        g_autofree char *shown = problem_shown(text_of(policy, "name", ""));
        problem_note(&import->problems, policy->at, true, "queue '" EXAMPLE_QUEUE "' follows the policy '%s'", shown);
    }
    queue_add(import, entry, EXAMPLE_QUEUE, policy != NULL ? tree_get(policy, "definition") : NULL);
    tree_free(entry);
}
