/* Reads the resources of Strimzi, Kafka's Kubernetes operator, for `crashq import`: KafkaTopic, Kafka and
 * KafkaNodePool. */
#include "commands/deployment/import/internal.h"

static const char *cluster_of(const struct tree_node *resource, G_GNUC_UNUSED const char **space)
{
    return text_of(map_at(resource, "metadata.labels"), "strimzi.io/cluster", NULL);
}

static void label_note(struct import *import, const struct tree_node *resource, const char *kind, const char *name)
{
    const char *cluster = cluster_of(resource, NULL);
    if (cluster == NULL || *cluster == '\0')
        notes_add(import->gaps, resource->at,
                  "without the label 'strimzi.io/cluster', the operator ignores it, so the broker may differ", kind,
                  name, NULL);
}

/* The cluster and its topics can come in either order, and from different files. */
static void operator_note(struct import *import)
{
    if (has_any(import->deployment, "topic-resource") && has_any(import->deployment, "no-topic-operator"))
        import_unread(import, node_at(import->deployment, "no-topic-operator")->at,
                      "no topic operator applies the KafkaTopic resources, so the broker may differ: set "
                      "spec.entityOperator.topicOperator for their namespace, or import 'kafka-topics.sh --describe'");
}

static void fact_put(struct import *import, const char *fact, struct place at)
{
    if (has_any(import->deployment, fact))
        return;
    put_text_at(import->deployment, fact, "true", at);
    operator_note(import);
}

static bool has_topic_operator(const struct tree_node *cluster)
{
    const struct tree_node *settings = tree_get(map_at(cluster, "spec.entityOperator"), "topicOperator");
    const char *own = text_at(cluster, "metadata.namespace", "");
    return settings != NULL && settings->kind == TREE_MAP &&
           g_str_equal(text_at(settings, "watchedNamespace", own), own);
}

static void topic_read(struct import *import, const struct tree_node *resource)
{
    const char *name = text_at(resource, "spec.topicName", text_at(resource, "metadata.name", NULL));
    if (name == NULL) {
        problem_add(&import->problems, resource->at, "a KafkaTopic needs 'metadata.name'");
        return;
    }
    if (g_str_equal(text_of(map_at(resource, "metadata.annotations"), "strimzi.io/managed", ""), "false"))
        notes_add(import->gaps, resource->at, "the operator does not apply it, so the broker may differ", "topic", name,
                  NULL);
    label_note(import, resource, "topic", name);
    fact_put(import, "topic-resource", resource->at);
    struct tree_node *topic = kafka_topic(import, name, resource->at);
    put_from(topic, "partitions", resource, "spec.partitions");
    put_from(topic, "replicas", resource, "spec.replicas");
    put_from(topic, "config", resource, "spec.config");
}

static void storage_note(struct import *import, const struct tree_node *storage)
{
    if (g_str_equal(text_at(storage, "type", ""), "ephemeral"))
        import_unread(import, storage->at, WITHOUT_VOLUME);
    for (guint i = 0; item_at(list_at(storage, "volumes"), i) != NULL; i++)
        storage_note(import, item_at(list_at(storage, "volumes"), i));
}

/* Node pools replace the replicas of the cluster. */
static void cluster_read(struct import *import, const struct tree_node *resource)
{
    const struct tree_node *kafka = map_at(resource, "spec.kafka");
    if (has_any(kafka, "version"))
        import_version_put(import, text_at(kafka, "version", ""), node_at(kafka, "version")->at);
    else if (has_any(kafka, "image"))
        image_version_put(import, text_at(kafka, "image", ""), node_at(kafka, "image")->at);
    if (has_any(kafka, "replicas") && !has_any(import->deployment, "pools"))
        import_nodes_put(import, import_number(import, kafka, "replicas", 1), node_at(kafka, "replicas")->at);
    kafka_settings_add(import, map_at(kafka, "config"), NULL);
    storage_note(import, map_at(kafka, "storage"));
    if (!has_topic_operator(resource))
        fact_put(import, "no-topic-operator", resource->at);
    if (has_any(resource, "spec.zookeeper"))
        put_text_at(import->settings, "zookeeper.connect", "Strimzi's", node_at(resource, "spec.zookeeper")->at);
}

static bool has_role(const struct tree_node *pool, const char *role)
{
    for (guint i = 0; item_at(list_at(pool, "roles"), i) != NULL; i++)
        if (g_str_equal(text_at(item_at(list_at(pool, "roles"), i), "", ""), role))
            return true;
    return false;
}

static void pool_read(struct import *import, const struct tree_node *resource)
{
    struct tree_node *pools = collection_in(import->deployment, "pools", TREE_MAP);
    const struct tree_node *pool;
    gint64 brokers = 0, controllers = 0, voters = 0;
    label_note(import, resource, "node pool", text_at(resource, "metadata.name", ""));
    put_from(pools, text_at(resource, "metadata.name", ""), resource, "spec");
    for (guint i = 1; (pool = item_at(pools, i)) != NULL; i += 2) {
        gint64 replicas = CLAMP(import_number(import, pool, "replicas", 1), 0, G_MAXINT32);
        brokers += has_role(pool, "broker") ? replicas : 0;
        *(has_role(pool, "broker") ? &voters : &controllers) += has_role(pool, "controller") ? replicas : 0;
    }
    import->nodes_named = 0;
    if (brokers > 0)
        import_nodes_put(import, brokers, resource->at);
    put_count(import->deployment, "controllers", (guint64)controllers);
    if (voters > 0)
        put_count(import->deployment, "voters", (guint64)voters);
    storage_note(import, map_at(resource, "spec.storage"));
}

static const struct resource_row rows[] = {
    {"KafkaTopic", topic_read}, {"Kafka", cluster_read}, {"KafkaNodePool", pool_read}, {"KafkaUser", NULL}, {0},
};

static const struct resource_table table = {"kafka.strimzi.io", "Kafka", cluster_of, rows, keys_of_strimzi};

static unsigned strimzi_recognize(const struct document *document)
{
    return resources_any(document, &table) ? BROKER_KAFKA : 0;
}

static void strimzi_read(struct import *import, const struct document *document)
{
    resources_read(import, document, &table);
}

const struct import_format format_strimzi = {
    .name = "strimzi",
    .title = "Strimzi's resources",
    .recognize = strimzi_recognize,
    .read = strimzi_read,
    .signs = "apiVersion\"?:\\s*\"?kafka\\.strimzi\\.io/",
};
