/* Merges the settings of Kafka's brokers and controllers for `crashq import`, also from container variables. A process
 * reads only the settings of its roles, and an image passes on only the variables with its prefix, so a setting in the
 * wrong place has no effect.
 *
 * The settings of the import are those of the brokers. Its deployment keeps `controller-settings`, until
 * kafka_settings_join() takes the values that the controllers decide. */
#include <string.h>

#include "commands/deployment/import/internal.h"

#define ROLES "\\A([\\s,'\"]|broker|controller)*+\\z"
/* Nodes that differ in the last two are not one cluster. */
#define SHARED_KEYS KAFKA_BROKER_KEYS "|^(controller\\.quorum\\.voters|zookeeper\\.connect)$"

/* ---- roles ---- */

/* `absent`: a key that `other` lacks differs, too. */
static void differences_note(struct import *import, const struct tree_node *own, const struct tree_node *other,
                             bool absent)
{
    for (guint i = 0; item_at(own, i) != NULL; i += 2) {
        const struct tree_node *key = item_at(own, i), *value = item_at(own, i + 1);
        const char *known = text_of(other, key->text, NULL);
        if ((known != NULL ? !g_str_equal(known, text_at(value, "", "")) : absent) &&
            text_matches(key->text, SHARED_KEYS))
            notes_add(import->gaps, value->at, "the nodes differ, and the last value counts for all", "setting",
                      key->text, NULL);
    }
}

static void role_add(struct import *import, struct tree_node *known, const struct tree_node *settings, const char *role,
                     const char *peers)
{
    g_autofree char *name = g_strconcat(role, " of ", peers, NULL);
    const struct tree_node *peer = peers != NULL ? tree_get(import->deployment, name) : NULL;
    differences_note(import, settings, known, false);
    if (peer != NULL) {
        differences_note(import, settings, peer, true);
        differences_note(import, peer, settings, true);
    }
    if (peers != NULL)
        tree_put(import->deployment, name, tree_copy(settings));
    for (guint i = 0; item_at(settings, i) != NULL; i += 2)
        tree_put(known, item_at(settings, i)->text, tree_copy(item_at(settings, i + 1)));
}

void kafka_settings_add(struct import *import, const struct tree_node *settings, const char *peers)
{
    const char *roles = text_of(settings, "process.roles", "");
    if (!text_matches(roles, ROLES))
        problem_add(&import->problems, tree_get(settings, "process.roles")->at,
                    "'process.roles' must be broker, controller or broker,controller");
    keys_note(import, keys_of_kafka_node, "setting", settings);
    if (!kafka_only_controls(settings))
        role_add(import, import->settings, settings, "broker", peers);
    if (strstr(roles, "broker") == NULL || strstr(roles, "controller") != NULL)
        role_add(import, collection_in(import->deployment, "controller-settings", TREE_MAP), settings, "controller",
                 peers);
}

bool kafka_only_controls(const struct tree_node *settings)
{
    return text_matches(text_of(settings, "process.roles", ""), "\\A[\\s'\"]*controller[\\s'\"]*\\z");
}

/* With their defaults (ControllerServer.scala in 3.8.0). The first one counts in a cluster that was formatted with 4.1
 * (measured). In others, each broker uses its own (Partition.scala), and the files do not tell them apart. */
static const char *const of_controllers[][2] = {
    {"min.insync.replicas", "1"},
    {"default.replication.factor", "1"},
    {"num.partitions", "1"},
    {"unclean.leader.election.enable", "false"},
    {"broker.session.timeout.ms", "9000"},
};

void kafka_settings_join(struct import *import)
{
    const struct tree_node *controllers = map_at(import->deployment, "controller-settings");
    const struct tree_node *roles = entry_member(import->settings, "process.roles");
    const char *version = import->named_version != NULL ? import->named_version : "";
    bool is_old = import->version < VERSION(4, 0) || g_str_has_prefix(version, "4.0");
    if (controllers == NULL && roles != NULL)
        import_unread(import, roles->at,
                      "separate controllers decide 'min.insync.replicas' and the elections, but the import has only "
                      "broker settings: add a controller's settings");
    else if (kafka_only_controls(controllers) && import->settings->items->len == 0)
        import_unread(import, NOWHERE, "the import has only controller settings: add a broker's settings");
    for (size_t i = 0; controllers != NULL && i < G_N_ELEMENTS(of_controllers); i++) {
        const char *key = of_controllers[i][0], *usual = of_controllers[i][1];
        const struct tree_node *own = entry_member(controllers, key), *other = entry_member(import->settings, key);
        if (g_str_equal(text_at(own, "", usual), text_at(other, "", usual)))
            continue;
        bool brokers_decide = i == 0 && is_old;
        notes_add(i == 0 && !is_old ? import->gaps : import->notes, (other != NULL ? other : own)->at,
                  brokers_decide ? "brokers and controllers differ, and in this version the brokers' value counts"
                                 : "brokers and controllers differ, and the controllers' value counts",
                  "setting", key, NULL);
        if (!brokers_decide && own != NULL)
            tree_put(import->settings, key, tree_copy(own));
        else if (!brokers_decide)
            tree_remove(import->settings, key);
    }
    for (guint i = 0; item_at(controllers, i) != NULL; i += 2) {
        const char *key = item_at(controllers, i)->text;
        if (g_str_has_prefix(key, "controller.") && tree_get(import->settings, key) == NULL)
            tree_put(import->settings, key, tree_copy(item_at(controllers, i + 1)));
    }
}

/* ---- images ---- */

struct image {
    const char *names;
    const char *reads;     /* the variables that become settings, with the setting in the first group */
    const char *directory; /* without log.dirs; see struct container */
    bool creates_topics;
    bool has_bare_defaults; /* it sets no log.dirs, so log.dir counts; without any variable it has Kafka's sample */
    bool has_sample;        /* it changes Kafka's sample of server.properties, which has one replica of the offsets */
};

/* Apache: KafkaDockerWrapper.scala in 3.8.0. Confluent: `configure` in kafka-images 04b9b1b7. Bitnami: libkafka.sh in
 * 3.7, which copies the sample and also has some older names. wurstmeister: start-kafka.sh. Images that users build
 * often leave out the prefix. */
static const struct image images[] = {
    {"(^|/)apache/kafka", "^KAFKA_(?!CFG_|CREATE_TOPICS)(.*)", "/tmp/kafka-logs", .has_bare_defaults = true},
    {"(^|/)cp-[\\w-]+(:|@|$)", "^KAFKA_(?!CFG_|CREATE_TOPICS)(.*)", .directory = "/var/lib/kafka/data"},
    {"(^|/)bitnami\\w*/",
     "^KAFKA_(?:CFG_|(?=(?:(?:BROKER|NODE)_ID|CONTROLLER_QUORUM_VOTERS|PROCESS_ROLES|NUM_PARTITIONS|ZOOKEEPER_CONNECT|"
     "(?:DEFAULT|OFFSETS_TOPIC)_REPLICATION_FACTOR|LOG_(?:FLUSH_INTERVAL_\\w+|RETENTION_(?:BYTES|HOURS))|LOGS?_DIRS|"
     "(?:LOG_)?SEGMENT_BYTES)$))(.*)",
     "/bitnami/kafka/data", .has_sample = true},
    {"(^|/)wurstmeister/", "^KAFKA_(?!CFG_)(.*)", "/kafka/kafka-logs-", .creates_topics = true, .has_sample = true},
    {"", "^(?:KAFKA_(?:CFG_)?|(?=.*(?:REPLICA|QUORUM|ROLES|PARTITIONS|RETENTION)))(.*)", .creates_topics = true},
};

/* NAME:PARTITIONS:REPLICAS[:CLEANUP], with commas between topics. */
static void topics_create(struct import *import, const struct tree_node *value)
{
    g_auto(GStrv) topics = g_strsplit_set(value->text, ",\n", -1);
    for (char **each = topics; *each != NULL; each++) {
        g_auto(GStrv) parts = g_strsplit(g_strstrip(*each), ":", 4);
        if (**each == '\0')
            continue;
        struct tree_node *topic = kafka_topic(import, parts[0], value->at);
        static const char *const fields[] = {"partitions", "replicas", "cleanup.policy"};
        for (guint i = 1; i <= G_N_ELEMENTS(fields) && parts[i] != NULL; i++)
            put_text_at(i < 3 ? topic : tree_get(topic, "config"), fields[i - 1], parts[i], value->at);
    }
}

/* Bitnami's image lets an older name win over that with KAFKA_CFG_, and two of them are not those of the setting. */
static void variable_put(struct tree_node *settings, const struct image *image, const struct tree_node *variables,
                         const char *name, const struct tree_node *value)
{
    g_autofree char *older = g_strconcat("KAFKA_", name, NULL);
    g_autofree char *key = g_strdelimit(g_ascii_strdown(name, -1), "_", '.');
    bool is_bitnami = strstr(image->names, "bitnami") != NULL;
    if (is_bitnami && has_any(variables, older) && text_matches(older, image->reads))
        value = node_at(variables, older);
    tree_put(settings,
             is_bitnami && g_str_equal(key, "logs.dirs")       ? "log.dirs"
             : is_bitnami && g_str_equal(key, "segment.bytes") ? "log.segment.bytes"
                                                               : key,
             tree_copy(value));
}

struct tree_node *kafka_variables_read(struct import *import, const char *name, const struct tree_node *variables,
                                       const char **ret_directories)
{
    const struct image *image = images;
    while (!text_matches(name, image->names))
        image++;
    if (image->directory == NULL)
        import_unread(import, variables->at, "the image of Kafka is unknown, so it may read other variables");
    g_autoptr(GRegex) reads = g_regex_new(image->reads, G_REGEX_RAW, 0, NULL);
    struct tree_node *settings = tree_collection(TREE_MAP, NOWHERE);
    if (image->has_sample)
        put_text_at(settings, "offsets.topic.replication.factor", "1", variables->at);
    for (guint i = 0; i < variables->items->len; i += 2) {
        const char *variable = item_at(variables, i)->text;
        const struct tree_node *value = item_at(variables, i + 1);
        g_auto(GStrv) parts = g_regex_split(reads, variable, 0);
        if (image->creates_topics && g_str_equal(variable, "KAFKA_CREATE_TOPICS")) {
            topics_create(import, value);
        } else if (parts[0] != NULL && parts[1] != NULL) {
            variable_put(settings, image, variables, parts[1], value);
        } else if (text_matches(variable, DECIDING_VARIABLES)) {
            notes_add(import->notes, value->at, "warning: this image ignores it", "variable", variable, NULL);
        } else {
            key_note(import, key_rule_find(import, keys_of_environment, variable, value), "variable", variable,
                     value->at);
        }
    }
    const char *usual = image->directory;
    if (image->has_bare_defaults)
        usual = settings->items->len == 0 ? "/tmp/kraft-combined-logs" : text_of(settings, "log.dir", usual);
    *ret_directories = text_of(settings, "log.dirs", usual);
    return settings;
}
