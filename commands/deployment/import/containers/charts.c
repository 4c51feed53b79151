/* Identifies the Helm chart of a values file for `crashq import`, and drops the keys that this chart ignores. Helm
 * ignores a key that a chart lacks, and versions of one chart have different keys, so a key counts only if each chart
 * that fits the values reads it.
 *
 * The keys are those of the templates and the notes on upgrades in Bitnami's charts of Kafka 32.4.4 and RabbitMQ
 * 16.0.16, and of NATS's charts 0.19.17 and 2.14.2. */
#include <string.h>

#include "commands/deployment/import/internal.h"

enum { /* bits. Each has the last or the first version with its keys */
       KAFKA_23 = 1,
       KAFKA_31 = 2,
       KAFKA_32 = 4,
       NATS_0 = 8,
       NATS_1 = 16,
       RABBITMQ_7 = 32,
};

#define KAFKA_23_KEYS "(default|offsetsTopic)ReplicationFactor|numPartitions|log(Retention|Flush|Segment)\\w+"

/* The paths that the import reads in some chart, and those that look like them. */
#define WATCHED                                                                                                        \
    "(^|\\.)(replicas|replicaCount|replicationFactor|(extra|override|custom)Config(uration|Yaml)?|" KAFKA_23_KEYS "|"  \
    "configurationOverrides|(persistence|persistentVolume|jetstream|cluster|clustering|fileStor(e|age)|pvc)\\.enabled" \
    ")$|^(rabbitmq\\.)?config(uration)?$|PartitionHandling$|^peerDiscovery|"                                           \
    "(?i:insync.replicas|replication[._]factor|unclean.leader)"

static const struct {
    unsigned charts;
    const char *paths;
} readers[] = {
    {KAFKA_23, "^(replicaCount|persistence\\.enabled|" KAFKA_23_KEYS ")$"},
    {KAFKA_23 | KAFKA_31 | KAFKA_32, "^(config|provisioning)(\\.|$)"},
    {KAFKA_31 | KAFKA_32, "^(controller|broker)\\.(replicaCount|persistence\\.enabled|config)(\\.|$)"},
    {KAFKA_31, "^(controller\\.|broker\\.)?extraConfig(Yaml)?(\\.|$)"},
    {KAFKA_32, "^(controller\\.|broker\\.)?overrideConfiguration(\\.|$)"},
    {NATS_0, "^(cluster\\.(enabled|replicas)|nats\\.jetstream\\.(fileStorage\\.)?enabled)$"},
    {NATS_1, "^config($|\\.(merge|resolver)\\.|\\.cluster\\.(enabled|replicas)$|"
             "\\.jetstream\\.(fileStore\\.(pvc\\.)?)?enabled$)"},
    {RABBITMQ_7, "^(replicaCount|(extraC|c)onfiguration|(persistence|clustering)\\.enabled)$"},
};

/* The strongest signs come first. People keep old keys in the values of a new chart, so an old key alone does not
 * exclude the new chart. */
static const struct {
    unsigned broker;
    const char *paths;   /* one of them is in the values; or NULL */
    const char *version; /* or the broker has such a version. That alone shows no chart */
    unsigned charts;
} signs[] = {
    {BROKER_KAFKA, "defaultInitContainers", .charts = KAFKA_32},
    {BROKER_KAFKA,
     "controller.replicaCount|broker.replicaCount|controller.controllerOnly|listeners.client|listeners.interbroker|"
     "sasl.client",
     .charts = KAFKA_31 | KAFKA_32},
    {BROKER_KAFKA,
     "kraft|provisioning.topics|offsetsTopicReplicationFactor|defaultReplicationFactor|auth.clientProtocol",
     .charts = KAFKA_23 | KAFKA_31 | KAFKA_32},
    {BROKER_KAFKA, .version = "^v?[4-9]", .charts = KAFKA_32},
    {BROKER_KAFKA, .version = "^v?3\\.[6-9]", .charts = KAFKA_31},
    {BROKER_KAFKA, .version = "^v?([0-2]|3\\.[0-4])", .charts = KAFKA_23},
    {BROKER_NATS, "config.jetstream|config.cluster|config.leafnodes|natsBox", .charts = NATS_1},
    {BROKER_NATS, "bootconfig", .charts = NATS_0},
    {BROKER_NATS, "nats.jetstream|natsbox", .charts = NATS_0 | NATS_1},
    {BROKER_NATS, .version = "^v?2\\.[0-9](\\D|$)", .charts = NATS_0},
    {BROKER_RABBITMQ,
     "auth.username|auth.erlangCookie|auth.existingErlangSecret|clustering|extraPlugins|communityPlugins|"
     "loadDefinition|memoryHighWatermark|service.managerPortEnabled",
     .charts = RABBITMQ_7},
};

/* 0: none of the known ones. Later files of values have the chart of the earlier ones. */
static unsigned charts_find(struct import *import, const struct tree_node *values)
{
    unsigned charts = (unsigned)import_number(import, import->deployment, "charts", 0);
    const char *version = import->named_version != NULL ? import->named_version : "";
    for (size_t i = 0; i < G_N_ELEMENTS(signs); i++) {
        bool shows = signs[i].paths != NULL ? has_any(values, signs[i].paths)
                                            : charts != 0 && text_matches(version, signs[i].version);
        if (signs[i].broker == import->broker && shows && (charts == 0 || (charts & signs[i].charts) != 0))
            charts = charts == 0 ? signs[i].charts : charts & signs[i].charts;
    }
    if (has_any(values, "kraft|zookeeper") && (charts & ~(unsigned)KAFKA_32) != 0)
        charts &= ~(unsigned)KAFKA_32;
    put_count(import->deployment, "charts", charts);
    return charts;
}

static unsigned readers_of(const char *path)
{
    unsigned charts = 0;
    for (size_t i = 0; i < G_N_ELEMENTS(readers); i++)
        charts |= text_matches(path, readers[i].paths) ? readers[i].charts : 0;
    return charts;
}

static void strangers_remove(struct import *import, struct tree_node *map, const char *prefix, unsigned charts)
{
    enum { PATH_MAX_BYTES = 200 };
    for (guint i = 0; item_at(map, i) != NULL; i += 2) {
        const struct tree_node *key = item_at(map, i);
        struct tree_node *value = map->items->pdata[i + 1];
        g_autofree char *path = g_strconcat(prefix, key->text, NULL), *inner = g_strconcat(path, ".", NULL);
        bool is_empty = value->kind == TREE_TEXT ? tree_null(value) || *value->text == '\0' : value->items->len == 0;
        if (is_empty || strlen(path) > PATH_MAX_BYTES ||
            text_matches(path, "^(zookeeper|metrics|service|extraSecrets)$"))
            continue;
        unsigned reading = text_matches(path, WATCHED) ? readers_of(path) & charts : charts;
        if (reading == 0) {
            notes_add(import->gaps, key->at, "the chart of the other values has no such key, so it is left out",
                      "value", path, NULL);
            map->items->pdata[i + 1] = tree_text("", value->at);
            tree_free(value);
        } else if (reading != charts) {
            notes_add(
                import->gaps, key->at,
                "only some versions of the chart read it, so save all values with 'helm get values RELEASE --all'",
                "value", path, NULL);
        } else if (value->kind == TREE_MAP) {
            strangers_remove(import, value, inner, charts);
        }
    }
}

struct tree_node *chart_values_new(struct import *import, const struct tree_node *values)
{
    struct tree_node *own = tree_copy(values);
    unsigned charts = charts_find(import, values);
    if (charts != 0)
        strangers_remove(import, own, "", charts);
    else
        import_unread(import, values->at,
                      "the values do not show their chart, so its cluster and its volumes are a guess: save all values "
                      "with 'helm get values RELEASE --all'");
    return own;
}
