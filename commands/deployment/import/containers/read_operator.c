/* Reads the resources of RabbitMQ's two Kubernetes operators for `crashq import`. Fields and defaults are those of the
 * cluster operator 2.22 (api/v1beta1, internal/resource/configmap.go) and of the messaging topology operator 1.20
 * (api/v1beta1). */
#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"

/* `pairs`: a key of the definitions, and its key in `spec`. It ends with NULL. */
static struct tree_node *entry_add(struct import *import, const struct tree_node *resource, const char *section,
                                   const char *const pairs[][2])
{
    const struct tree_node *spec = map_at(resource, "spec");
    struct tree_node *entry = import_entry_add(import, section, resource->at);
    for (; (*pairs)[0] != NULL; pairs++)
        put_from(entry, (*pairs)[0], spec, (*pairs)[1]);
    put_text_at(entry, "vhost", text_at(spec, "vhost", "/"), resource->at);
    return entry;
}

static void flags_put(struct import *import, struct tree_node *entry, const struct tree_node *resource, bool durable)
{
    put_text(entry, "durable", import_flag(import, resource, "spec.durable", durable) ? "true" : "false");
    put_text(entry, "auto_delete", import_flag(import, resource, "spec.autoDelete", false) ? "true" : "false");
}

static void cluster_read(struct import *import, const struct tree_node *resource)
{
    const struct tree_node *spec = map_at(resource, "spec");
    gint64 replicas = import_number(import, spec, "replicas", 1);
    import_nodes_put(import, import_number(import, spec, "override.statefulSet.spec.replicas", replicas), resource->at);
    if (has_any(spec, "image"))
        image_version_put(import, text_at(spec, "image", ""), node_at(spec, "image")->at);
    config_text_add(import, node_at(spec, "rabbitmq.additionalConfig"));
    config_default_put(import, "cluster_partition_handling", "pause_minority");
    if (text_matches(text_at(spec, "persistence.storage", ""), "^0([KMGT]i?)?$"))
        import_unread(import, resource->at, WITHOUT_VOLUME);
}

/* The default of `durable` has changed. The import takes the one with which messages get lost. */
static void queue_read(struct import *import, const struct tree_node *resource)
{
    static const char *const pairs[][2] = {{"name", "name"}, {"arguments", "arguments"}, {NULL}};
    struct tree_node *entry = entry_add(import, resource, "queues", pairs);
    const char *type = text_at(resource, "spec.type", "");
    bool replicated =
        text_matches(*type != '\0' ? type : text_at(entry, "arguments.x-queue-type", ""), "^quorum|^stream");
    if (*type != '\0')
        put_text_at(collection_in(entry, "arguments", TREE_MAP), "x-queue-type", type, resource->at);
    flags_put(import, entry, resource, replicated);
    if (!has_any(resource, "spec.durable") && !replicated)
        notes_add(
            import->notes, resource->at,
            "without 'durable', it is transient, as before version 1.20 of the operator; later ones make it durable",
            "queue", text_at(entry, "name", ""), NULL);
    if (replicated && !import_flag(import, resource, "spec.durable", true))
        problem_add(&import->problems, node_at(resource, "spec.durable")->at,
                    "RabbitMQ rejects a quorum queue or a stream that is not durable: write 'durable: true'");
}

static void exchange_read(struct import *import, const struct tree_node *resource)
{
    static const char *const pairs[][2] = {{"name", "name"}, {"type", "type"}, {"arguments", "arguments"}, {NULL}};
    flags_put(import, entry_add(import, resource, "exchanges", pairs), resource, false);
}

static void binding_read(struct import *import, const struct tree_node *resource)
{
    static const char *const pairs[][2] = {
        {"source", "source"},          {"destination", "destination"}, {"destination_type", "destinationType"},
        {"routing_key", "routingKey"}, {"arguments", "arguments"},     {NULL}};
    entry_add(import, resource, "bindings", pairs);
}

static const char *const policy_pairs[][2] = {
    {"name", "name"},         {"pattern", "pattern"},       {"apply-to", "applyTo"},
    {"priority", "priority"}, {"definition", "definition"}, {NULL}};

static void policy_read(struct import *import, const struct tree_node *resource)
{
    entry_add(import, resource, "policies", policy_pairs);
}

static void operator_policy_read(struct import *import, const struct tree_node *resource)
{
    struct tree_node *entry = entry_add(import, resource, "operator_policies", policy_pairs);
    if (!has_any(entry, "apply-to"))
        put_text_at(entry, "apply-to", "queues", resource->at);
}

static void host_read(struct import *import, const struct tree_node *resource)
{
    struct tree_node *entry = import_entry_add(import, "vhosts", resource->at);
    put_from(entry, "name", resource, "spec.name");
    put_from(entry, "default_queue_type", resource, "spec.defaultQueueType");
}

/* A direct exchange, and a stream NAME-KEY for each of its routing keys. */
static void super_stream_read(struct import *import, const struct tree_node *resource)
{
    static const char *const named[][2] = {{"name", "name"}, {NULL}}, *const sourced[][2] = {{"source", "name"},
                                                                                             {NULL}};
    const struct tree_node *given = list_at(resource, "spec.routingKeys");
    gint64 partitions = import_number(import, resource, "spec.partitions", 3);
    if (partitions > QUEUES_MAX - (gint64)list_length(import->root, "queues")) {
        problem_add(&import->problems, resource->at, "a scenario can have at most %d queues: remove some", QUEUES_MAX);
        return;
    }
    entry_add(import, resource, "exchanges", named);
    for (guint i = 0; i < partitions; i++) {
        g_autofree char *number = g_strdup_printf("%u", i);
        const char *key = text_at(item_at(given, i), "", number);
        g_autofree char *name = g_strconcat(text_at(resource, "spec.name", ""), "-", key, NULL);
        struct tree_node *queue = entry_add(import, resource, "queues", named);
        struct tree_node *binding = entry_add(import, resource, "bindings", sourced);
        put_text_at(queue, "name", name, resource->at);
        put_text_at(queue, "type", "stream", resource->at);
        put_text_at(binding, "destination", name, resource->at);
        put_text_at(binding, "routing_key", key, resource->at);
    }
}

static const char *cluster_of(const struct tree_node *resource, const char **space)
{
    *space = text_at(resource, "spec.rabbitmqClusterReference.namespace", *space);
    return text_at(resource, "spec.rabbitmqClusterReference.name", NULL);
}

static const struct resource_row rows[] = {
    {"RabbitmqCluster", cluster_read},
    {"Queue", queue_read},
    {"Exchange", exchange_read},
    {"Binding", binding_read},
    {"Policy", policy_read},
    {"OperatorPolicy", operator_policy_read},
    {"Vhost", host_read},
    {"SuperStream", super_stream_read},
    {"User", NULL},
    {"Permission", NULL},
    {"TopicPermission", NULL},
    {0},
};

static const struct resource_table table = {"rabbitmq.com", "RabbitmqCluster", cluster_of, rows, keys_of_operator};

static unsigned operator_recognize(const struct document *document)
{
    return resources_any(document, &table) ? BROKER_RABBITMQ : 0;
}

static void operator_read(struct import *import, const struct document *document)
{
    resources_read(import, document, &table);
}

const struct import_format format_operator = {
    .name = "operator",
    .title = "the resources of RabbitMQ's operators",
    .recognize = operator_recognize,
    .read = operator_read,
    .signs = "apiVersion\"?:\\s*\"?rabbitmq\\.com/",
};
