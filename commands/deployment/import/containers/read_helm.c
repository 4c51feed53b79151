/* Reads the values of a Helm chart for `crashq import`. It knows Bitnami's charts of RabbitMQ and Kafka, NATS's own
 * chart, and charts with the usual keys `image` and `replicaCount`. In the values of a larger chart, they lie under the
 * name of the broker.
 *
 * Values do not name their chart, and leave out its defaults. So each default that the import assumes has a note. A
 * chart that is none of the known ones can give any key any meaning: its values are a guess, and they are refused if
 * they have a key of their own for replicas or storage. */
#include <string.h>

#include "commands/deployment/import/internal.h"

#define REPLICAS "replicaCount|replicas"
#define OFF_VOLUME "with it, the messages may lie outside the volume; the scenario keeps the disks"
#define ON_KAFKA_VOLUME "\\A(/bitnami/kafka(/[^,.]*)?(,|\\z))+\\z"

struct chart {
    unsigned broker;
    const char *name;  /* its key in a larger chart */
    const char *signs; /* paths that only its values have */
    void (*read)(struct import *import, const struct tree_node *values);
    const struct key_rule *keys;
};

/* The node at the first of these paths that has one. */
static const struct tree_node *first_of(const struct tree_node *values, const char *paths, char **ret_path)
{
    g_auto(GStrv) each = g_strsplit(paths, "|", -1);
    for (char **path = each; *path != NULL; path++) {
        if (node_at(values, *path) == NULL)
            continue;
        if (ret_path != NULL)
            *ret_path = g_strdup(*path);
        return node_at(values, *path);
    }
    return NULL;
}

#define IMAGES "container.image|nats.image|image"

/* REPOSITORY:TAG, from a text or a mapping. Both parts can be empty. */
static char *image_new(const struct tree_node *values)
{
    const struct tree_node *image = first_of(values, IMAGES, NULL);
    const char *name = text_at(image, "", text_at(image, "repository", text_at(image, "name", "")));
    const char *tag = text_at(image, "tag", text_at(values, "imageTag", ""));
    return g_strconcat(name, *tag != '\0' ? ":" : "", tag, NULL);
}

/* A later file of values overrides an earlier one, but its missing keys do not. */
static void nodes_read(struct import *import, const struct tree_node *values, const char *paths, gint64 usual)
{
    g_autofree char *path = NULL;
    const struct tree_node *count = first_of(values, paths, &path);
    if (count != NULL) {
        import_nodes_put(import, import_number(import, values, path, usual), count->at);
    } else if (import->nodes_named == 0 && import->nodes_seen == 0) {
        import_nodes_put(import, usual, values->at);
        g_autofree char *note =
            g_strdup_printf("the chart reads no number of nodes in the values, so the import takes "
                            "the chart's usual %" G_GINT64_FORMAT ": change it with --set cluster.nodes=N",
                            usual);
        if (usual > 1 && import_set_value(import, "cluster.nodes=") == NULL)
            import_unread(import, values->at, "%s", note);
        else
            problem_note(&import->problems, values->at, true, "%s", note);
    }
}

static void volumes_note(struct import *import, const struct tree_node *values, const char *paths)
{
    g_auto(GStrv) each = g_strsplit(paths, "|", -1);
    for (char **path = each; *path != NULL; path++)
        if (!import_flag(import, values, *path, true))
            import_unread(import, node_at(values, *path)->at, WITHOUT_VOLUME);
}

/* The messages lie on the volume only if both have their usual place. */
static void places_note(struct import *import, const struct tree_node *values, const char *paths, const char *usual)
{
    g_auto(GStrv) each = g_strsplit(paths, "|", -1);
    for (char **path = each; *path != NULL; path++)
        if (*text_at(values, *path, "") != '\0' && !text_matches(text_at(values, *path, ""), usual))
            notes_add(import->gaps, node_at(values, *path)->at, OFF_VOLUME, "value", *path, NULL);
}

/* A copy of a text without its templates, and without the lines that they control. Each line keeps its number. */
static struct tree_node *plain_new(struct import *import, const struct tree_node *text, const char *path)
{
    g_auto(GStrv) lines = g_strsplit(text_at(text, "", ""), "\n", -1);
    int depth = 0;
    for (char **line = lines; *line != NULL; line++) {
        bool is_template = strstr(*line, "{{") != NULL && !text_matches(*line, "^\\s*#");
        depth += is_template && text_matches(*line, "\\{\\{-?\\s*(if|range|with)\\b");
        depth -= is_template && depth > 0 && text_matches(*line, "\\{\\{-?\\s*end\\b");
        if (is_template)
            notes_add(import->gaps, text->at, "lines with a Helm template are not read", "value", path, NULL);
        if (is_template || depth > 0)
            **line = '\0';
    }
    g_autofree char *joined = g_strjoinv("\n", lines);
    struct tree_node *plain = tree_text(joined, text != NULL ? text->at : NOWHERE);
    plain->block = text != NULL && text->block;
    return plain;
}

/* ---- RabbitMQ ---- */

/* The chart makes secrets from `extraSecrets`, and one of them can hold definitions. */
static void secrets_search(struct import *import, const struct tree_node *secrets)
{
    for (guint i = 1; item_at(secrets, i) != NULL; i += 2) {
        const struct tree_node *secret = item_at(secrets, i);
        secrets_search(import, map_at(secret, ""));
        if (secret->kind == TREE_TEXT && text_matches(secret->text, "\\A\\s*[{]") &&
            text_matches(secret->text, format_definitions.signs))
            definitions_text_join(import, secret);
    }
}

static void rabbitmq_read(struct import *import, const struct tree_node *values)
{
    static const char *const texts[] = {"rabbitmq.configuration", "configuration", "rabbitmq.extraConfiguration",
                                        "extraConfiguration", "extraConfig"};
    const struct tree_node *handling =
        first_of(values, "clustering.partitionHandling|rabbitmqClusterPartitionHandling", NULL);
    nodes_read(import, values, REPLICAS, 1);
    if (import->nodes_named > 1 && !import_flag(import, values, "clustering.enabled", true)) {
        problem_note(&import->problems, node_at(values, "clustering.enabled")->at, true,
                     "clustering is off, so the %u pods are separate brokers: the scenario has one of them",
                     import->nodes_named);
        import->nodes_named = 1;
    }
    if (handling != NULL) {
        g_autofree char *word = g_strdelimit(g_strdup(text_at(handling, "", "")), "-", '_');
        put_text_at(import->settings, "cluster_partition_handling", word, handling->at);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++) {
        struct tree_node *plain = plain_new(import, node_at(values, texts[i]), texts[i]);
        config_text_add(import, plain);
        tree_free(plain);
    }
    if (import->nodes_named > 1 && tree_get(import->settings, "cluster_partition_handling") == NULL) {
        config_default_put(import, "cluster_partition_handling", "autoheal");
        problem_note(
            &import->problems, values->at, true,
            "the values name no handling of partitions, so the import takes autoheal, as Bitnami's chart does");
    }
    secrets_search(import, map_at(values, "extraSecrets"));
    if (import_flag(import, values, "loadDefinition.enabled", false) ||
        import_flag(import, values, "rabbitmq.loadDefinition.enabled", false))
        config_default_put(import, "load_definitions", "a secret");
    if (import_flag(import, values, "memoryHighWatermark.enabled", false))
        notes_add(import->notes, values->at, "write the limit with --set cluster.memory=SIZE", "value",
                  "memoryHighWatermark", NULL);
    volumes_note(import, values, "persistence.enabled|persistentVolume.enabled");
    places_note(import, values, "persistence.mountPath",
                "\\A(/bitnami/rabbitmq|/opt/bitnami/rabbitmq/.rabbitmq)/mnesia/?\\z");
}

static void lavinmq_read(struct import *import, const struct tree_node *values)
{
    nodes_read(import, values, REPLICAS, 1);
    volumes_note(import, values, "persistence.enabled");
}

/* ---- NATS ---- */

static void nats_read(struct import *import, const struct tree_node *values)
{
    g_autofree char *clustered = NULL, *jetstream = NULL;
    first_of(values, "config.cluster.enabled|cluster.enabled", &clustered);
    first_of(values, "config.jetstream.enabled|nats.jetstream.enabled|jetstream.enabled", &jetstream);
    if (clustered != NULL && import_flag(import, values, clustered, false))
        nodes_read(import, values, "config.cluster.replicas|cluster.replicas|" REPLICAS, 3);
    else if (clustered != NULL)
        import_nodes_put(import, 1, node_at(values, clustered)->at);
    else
        nodes_read(import, values, REPLICAS, 1);
    g_autofree char *replicas = NULL;
    const struct tree_node *count = first_of(values, "config.cluster.replicas|cluster.replicas", &replicas);
    if (count != NULL && clustered == NULL && import->nodes_named == 1)
        notes_add(import->notes, count->at, "it has no effect unless 'enabled: true' is also set", "value", replicas,
                  NULL);
    if (jetstream == NULL || !import_flag(import, values, jetstream, false))
        notes_add(import->gaps, values->at, WITHOUT_JETSTREAM, "value", jetstream != NULL ? jetstream : "jetstream",
                  NULL);
    volumes_note(import, values,
                 "config.jetstream.fileStore.enabled|config.jetstream.fileStore.pvc.enabled|"
                 "nats.jetstream.fileStorage.enabled|persistence.enabled");
}

/* ---- Kafka ---- */

static void kafka_texts_read(struct import *import, struct tree_node *settings, const struct tree_node *values,
                             const char *prefix)
{
    static const char *const names[] = {"config", "extraConfig", "extraConfigYaml", "overrideConfiguration",
                                        "configurationOverrides"};
    for (size_t i = 0; i < G_N_ELEMENTS(names); i++) {
        g_autofree char *path = g_strconcat(prefix, names[i], NULL);
        const struct tree_node *map = map_at(values, path);
        struct tree_node *plain = plain_new(import, node_at(values, path), path);
        if (i == 0 && (*plain->text != '\0' || item_at(map, 0) != NULL))
            notes_add(import->gaps, node_at(values, path)->at,
                      "it replaces the chart's settings, so the roles, the directory and other values are a guess",
                      "value", path, NULL);
        properties_read(settings, plain->text, plain->at, false);
        tree_free(plain);
        for (guint key = 0; item_at(map, key) != NULL; key += 2)
            tree_put(settings, item_at(map, key)->text, tree_copy(item_at(map, key + 1)));
    }
}

/* The settings of the pods under `prefix`. Up to its version 23, the chart has `replicaCount`, keys of its own for
 * some settings, large numbers behind an underscore, and one replica of the offsets. */
static void kafka_pods_read(struct import *import, const struct tree_node *values, const char *prefix,
                            const char *roles)
{
    static const char *const known[][2] = {{"defaultReplicationFactor", "default.replication.factor"},
                                           {"offsetsTopicReplicationFactor", "offsets.topic.replication.factor"},
                                           {"numPartitions", "num.partitions"},
                                           {"logRetentionHours", "log.retention.hours"},
                                           {"logRetentionBytes", "log.retention.bytes"},
                                           {"logRetentionCheckIntervalMs", "log.retention.check.interval.ms"},
                                           {"logSegmentBytes", "log.segment.bytes"},
                                           {"logFlushIntervalMessages", "log.flush.interval.messages"}};
    struct tree_node *settings = tree_collection(TREE_MAP, NOWHERE);
    if (has_any(values, "replicaCount") && has_any(import->deployment, "chart") && import->settings->items->len == 0)
        put_text_at(settings, "offsets.topic.replication.factor", "1", values->at);
    for (size_t i = 0; i < G_N_ELEMENTS(known); i++) {
        const char *text = text_at(values, known[i][0], NULL);
        if (text != NULL)
            put_text_at(settings, known[i][1], text + (*text == '_'), node_at(values, known[i][0])->at);
    }
    kafka_texts_read(import, settings, values, "");
    kafka_texts_read(import, settings, values, prefix);
    const char *directories = text_of(settings, "log.dirs", text_of(settings, "log.dir", NULL));
    if (directories != NULL && !text_matches(directories, ON_KAFKA_VOLUME))
        notes_add(import->gaps, values->at, OFF_VOLUME, "setting", "log.dirs", NULL);
    if (roles != NULL)
        put_text(settings, "process.roles", roles);
    kafka_settings_add(import, settings, roles != NULL ? "pods" : NULL);
    tree_free(settings);
}

static void provisioning_read(struct import *import, const struct tree_node *provisioning)
{
    const struct tree_node *given;
    for (guint i = 0; (given = item_at(list_at(provisioning, "topics"), i)) != NULL; i++) {
        struct tree_node *topic = kafka_topic(import, text_at(given, "name", ""), given->at);
        put_text(topic, "partitions", "1");
        put_text(topic, "replicas", "1");
        put_from(topic, "partitions", provisioning, "numPartitions");
        put_from(topic, "replicas", provisioning, "replicationFactor");
        put_from(topic, "partitions", given, "partitions");
        put_from(topic, "replicas", given, "replicationFactor");
        put_from(topic, "config", given, "config");
    }
}

/* From version 24 of the chart on, controllers are brokers too, unless they are `controllerOnly`. */
static void kafka_read(struct import *import, const struct tree_node *values)
{
    gint64 controllers = CLAMP(import_number(import, values, "controller.replicaCount", 3), 0, G_MAXINT32);
    gint64 brokers = CLAMP(import_number(import, values, "broker.replicaCount", 0), 0, G_MAXINT32);
    bool separate = import_flag(import, values, "controller.controllerOnly", false);
    if (has_any(values, "controller.replicaCount|broker.replicaCount"))
        import_nodes_put(import, separate ? brokers : brokers + controllers, values->at);
    else
        nodes_read(import, values, REPLICAS, 3);
    if (separate)
        put_count(import->deployment, "controllers", (guint64)controllers);
    else if (brokers > 0 && controllers > 0)
        put_count(import->deployment, "voters", (guint64)controllers);
    if (import_flag(import, values, "zookeeper.enabled", false))
        put_text_at(import->settings, "zookeeper.connect", "the chart's", values->at);
    kafka_pods_read(import, values, "controller.", separate ? "controller" : brokers > 0 ? "broker,controller" : NULL);
    if (separate || brokers > 0)
        kafka_pods_read(import, values, "broker.", "broker");
    if (import_flag(import, values, "provisioning.enabled", false))
        provisioning_read(import, map_at(values, "provisioning"));
    else if (item_at(list_at(values, "provisioning.topics"), 0) != NULL)
        notes_add(import->gaps, node_at(values, "provisioning.topics")->at, "not read", "value", "provisioning.topics",
                  NULL);
    places_note(import, values, "logsDirs", ON_KAFKA_VOLUME);
    places_note(import, values, "persistence.mountPath", "\\A/bitnami/kafka/?\\z");
    volumes_note(import, values, "persistence.enabled|controller.persistence.enabled|broker.persistence.enabled");
}

/* ---- the file ---- */

static const struct chart charts[] = {
    {BROKER_RABBITMQ, "rabbitmq",
     "auth.erlangCookie|auth.existingErlangSecret|clustering.partitionHandling|clustering.forceBoot|clustering."
     "rebalance|"
     "clustering.addressType|extraPlugins|communityPlugins|loadDefinition|memoryHighWatermark|rabbitmqErlangCookie|"
     "rabbitmqUsername|rabbitmq.erlangCookie|service.managerPortEnabled",
     rabbitmq_read, keys_of_rabbitmq_chart},
    {BROKER_LAVINMQ, "lavinmq", "lavinmqVersion", lavinmq_read, keys_of_lavinmq_chart},
    {BROKER_NATS, "nats", "config.jetstream|natsBox|natsbox|nats.jetstream|config.leafnodes", nats_read,
     keys_of_nats_chart},
    {BROKER_KAFKA, "kafka",
     "kraft|controller.controllerOnly|provisioning.topics|listeners.client|listeners.interbroker|sasl.client|"
     "offsetsTopicReplicationFactor|defaultReplicationFactor|auth.clientProtocol",
     kafka_read, keys_of_kafka_chart},
};

/* NULL: the file has no values of this chart. The settings of a client also lie under the name of its broker. */
static const struct tree_node *values_of(const struct tree_node *root, const struct chart *chart)
{
    const struct tree_node *inner = map_at(root, chart->name);
    g_autofree char *image = image_new(root);
    bool is_other = *image != '\0' && *image != ':' && image_broker(image) != chart->broker;
    if (image_broker(image) == chart->broker && (inner == NULL || !has_any(inner, "config.jetstream|nats|cluster")))
        return root;
    if (has_any(root, chart->signs) && !(is_other && inner != NULL) && !has_any(inner, "enabled"))
        return root;
    if (has_any(root, "replicas") && !has_any(inner, REPLICAS "|image|enabled") &&
        has_any(inner, "configuration|plugins|extraPlugins|loadDefinition|clustering"))
        return root; /* the chart of RabbitMQ up to its version 6 */
    bool is_chart = has_any(inner, chart->signs) ||
                    has_any(inner, REPLICAS "|image|persistence|auth.username|controller.replicaCount|config.cluster");
    return is_chart && !g_str_equal(text_at(inner, "enabled", ""), "false") ? inner : NULL;
}

/* Values that only say how many pods there are fit any broker. */
static unsigned helm_recognize(const struct document *document)
{
    const struct tree_node *root = document_root(document);
    unsigned brokers = 0;
    if (map_at(root, "") == NULL || has_any(root, "apiVersion|services|producers|jobs|spring"))
        return 0;
    for (size_t i = 0; i < G_N_ELEMENTS(charts); i++)
        brokers |= values_of(root, &charts[i]) != NULL ? charts[i].broker : 0;
    g_autofree char *image = image_new(root);
    return brokers == 0 && has_any(root, "replicaCount") && (*image == '\0' || *image == ':') ? BROKERS_ALL : brokers;
}

/* No known chart has these paths. */
#define OWN_KEYS                                                                                                       \
    "(?i)(^|\\.)(min_?in_?sync\\w*|minIsr|unclean\\w*|persistent|ephemeral)$|^storage(\\.|$)|"                         \
    "\\.\\w*(default|offsets)\\w*Replication"
/* Other paths that can decide about messages, and those of them that all charts use alike. */
#define DECIDING_KEYS                                                                                                  \
    "(?i)replica|sync|isr$|persist|durab|quorum|retention|flush|mirror|(topic|queue|stream)s\\b|^ha\\b"
#define USUAL_KEYS                                                                                                     \
    "^(" REPLICAS "|(persistence|persistentVolume|autoscaling|provisioning|jetstream)\\..*|cluster\\.replicas|"        \
    "log(Retention|Flush)\\w+)$"

/* Keys with a dot are the broker's own. */
static void own_keys_refuse(struct import *import, const struct tree_node *map, const char *prefix, bool is_known)
{
    enum { PATH_MAX_BYTES = 200 };
    for (guint i = 0; item_at(map, i) != NULL && !problems_full(&import->problems); i += 2) {
        const struct tree_node *key = item_at(map, i), *value = item_at(map, i + 1);
        g_autofree char *path = g_strconcat(prefix, key->text, NULL), *inner = g_strconcat(path, ".", NULL);
        if (strchr(key->text, '.') != NULL || strlen(path) > PATH_MAX_BYTES || tree_null(value) ||
            g_str_equal(path, "zookeeper") || g_str_equal(path, "metrics"))
            continue;
        if (value->kind == TREE_MAP) {
            own_keys_refuse(import, value, inner, is_known);
        } else if ((value->kind == TREE_TEXT || value->items->len > 0) &&
                   (text_matches(path, OWN_KEYS) ||
                    (!is_known && text_matches(path, DECIDING_KEYS) && !text_matches(path, USUAL_KEYS)))) {
            g_autofree char *shown = problem_shown(path);
            problem_add(&import->problems, key->at,
                        "crashq does not know the chart that has '%s': give the broker's own files, which 'helm "
                        "template' prints, or ask the running broker for its queues",
                        shown);
        }
    }
}

static void helm_read(struct import *import, const struct document *document)
{
    const struct chart *chart = charts;
    while (chart->broker != import->broker)
        chart++;
    const struct tree_node *root = document_root(document), *values = values_of(root, chart);
    values = values != NULL ? values : root;
    g_autofree char *image = image_new(values);
    if (*image != '\0')
        image_version_put(import, image, document_place(document, 1));
    if (has_any(values, chart->signs) || has_any(values, "auth.username|controller.replicaCount|config.cluster") ||
        strstr(image, "bitnami") != NULL)
        put_text(import->deployment, "chart", chart->name);
    own_keys_refuse(import, values, "", has_any(import->deployment, "chart"));
    struct tree_node *own = chart_values_new(import, values);
    chart->read(import, own);
    keys_note(import, chart->keys, "value", own);
    tree_free(own);
}

const struct import_format format_helm = {
    .name = "helm",
    .title = "the values of a Helm chart",
    .recognize = helm_recognize,
    .read = helm_read,
    .signs = "^(replicaCount|image|rabbitmq|kafka|nats|clustering|controller):",
};
