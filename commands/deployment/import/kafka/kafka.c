/* Converts the collected description of a Kafka cluster into a scenario, for `crashq import`. `topics` maps each
 * name to its `partitions`, `replicas` and `config`. The settings of the import are those of server.properties. Its
 * deployment can have the numbers of separate `controllers`, and of `voters` among the brokers. kafka_nodes.c
 * decides whose settings count.
 *
 * A topic becomes a log. A setting of a topic wins over that of the brokers, and that one over the default of the
 * profile. Names and units are those of TopicConfig.java and ServerTopicConfigSynonyms.java in Kafka 4.1.0. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

struct topic {
    struct import *import;
    const char *name; /* in the scenario */
    const struct tree_node *given;
    struct tree_node *queue;
};

/* ---- the description ---- */

struct tree_node *kafka_topic(struct import *import, const char *name, struct place at)
{
    struct tree_node *topics = collection_in(import->root, "topics", TREE_MAP);
    if (tree_get(topics, name) == NULL)
        tree_put(topics, name, tree_collection(TREE_MAP, at));
    collection_in(tree_get(topics, name), "config", TREE_MAP);
    return tree_get(topics, name);
}

/* ---- settings ---- */

static const struct tree_node *value_of(const struct tree_node *map, const char *key)
{
    const struct tree_node *value = map != NULL ? tree_get(map, key) : NULL;
    return value != NULL && !tree_null(value) && *text_at(value, "", "?") != '\0' ? value : NULL;
}

static gint64 number_of(struct import *import, const struct tree_node *map, const char *key, gint64 otherwise)
{
    const struct tree_node *value = value_of(map, key);
    if (value != NULL && !number_read(value, &otherwise))
        problem_add(&import->problems, value->at, "'%s' must be a whole number%s", key,
                    strpbrk(text_at(value, "", "{"), "${<") != NULL ? ": replace the variable by its value" : "");
    return otherwise;
}

static gint64 setting_of(const struct topic *topic, const char *own, const char *of_broker, gint64 otherwise)
{
    gint64 usual = number_of(topic->import, topic->import->settings, of_broker, otherwise);
    return number_of(topic->import, map_at(topic->given, "config"), own, usual);
}

static const struct tree_node *word_of(const struct topic *topic, const char *own, const char *of_broker)
{
    const struct tree_node *value = value_of(map_at(topic->given, "config"), own);
    return value != NULL ? value : value_of(topic->import->settings, of_broker);
}

static void amount_put(const struct topic *topic, struct tree_node *map, enum key_place place, const char *key,
                       guint64 value)
{
    import_amount_put(topic->import, map, key_find(place, key),
                      (struct amount){value, "topic", topic->name, topic->given->at});
}

/* ---- topics ---- */

static void replicas_put(const struct topic *topic)
{
    struct import *import = topic->import;
    gint64 wanted = number_of(import, topic->given, "replicas", -1);
    if (wanted < 1 && value_of(import->settings, "default.replication.factor") == NULL && topic->given->at.line > 0)
        notes_add(import->gaps, topic->given->at, "no file names its replicas, so it has Kafka's default of 1", "topic",
                  topic->name, NULL);
    wanted = wanted > 0 ? wanted : number_of(import, import->settings, "default.replication.factor", 1);
    uint32_t replicas = replicas_fit(import, MAX(wanted, 1), "topic", topic->name);
    gint64 in_sync = setting_of(topic, "min.insync.replicas", "min.insync.replicas", 1);
    const struct tree_node *unclean =
        word_of(topic, "unclean.leader.election.enable", "unclean.leader.election.enable");
    gint64 lag_ms = number_of(import, import->settings, "replica.lag.time.max.ms", -1);
    if (in_sync > replicas)
        notes_add(
            import->gaps, topic->given->at,
            "'min.insync.replicas' exceeds the replicas and is lowered; older brokers reject all writes with acks=all",
            "topic", topic->name, NULL);
    if (replicas == 1)
        return;
    put_text(topic->queue, "replication", "passive");
    put_count(topic->queue, "replicas", replicas);
    if (in_sync > 1)
        put_count(topic->queue, "min-in-sync", (guint64)MIN(in_sync, replicas));
    if (unclean != NULL && !text_matches(text_at(unclean, "", ""), "(?i)\\A(true|false)\\z"))
        problem_add(&import->problems, unclean->at, "'unclean.leader.election.enable' must be true or false");
    if (g_ascii_strcasecmp(text_at(unclean, "", ""), "true") == 0)
        put_text(collection_in(topic->queue, "election", TREE_MAP), "kind", "unclean");
    if (lag_ms >= 0)
        amount_put(topic, topic->queue, IN_QUEUE, "lag-timeout", product_of((guint64)lag_ms, NS_PER_MS));
}

/* log.retention.ms wins over .minutes, and that over .hours. A negative time is no limit. */
static gint64 retention_ms(const struct topic *topic)
{
    enum { USUAL_HOURS = 168 };
    struct import *import = topic->import;
    gint64 hours = CLAMP(number_of(import, import->settings, "log.retention.hours", USUAL_HOURS), -1, G_MAXINT32);
    gint64 minutes = number_of(import, import->settings, "log.retention.minutes", hours * 60);
    return setting_of(topic, "retention.ms", "log.retention.ms", CLAMP(minutes, -1, INT64_C(1) << 40) * 60000);
}

/* Retention removes only whole segments, and only at a check. The defaults are those of the profile. */
static void segments_put(const struct topic *topic, struct tree_node *retention)
{
    struct import *import = topic->import;
    gint64 hours = CLAMP(number_of(import, import->settings, "log.roll.hours", -1), -1, G_MAXINT32);
    gint64 time_ms = setting_of(topic, "segment.ms", "log.roll.ms", hours * 3600000);
    gint64 bytes = setting_of(topic, "segment.bytes", "log.segment.bytes", -1);
    gint64 check_ms = number_of(import, import->settings, "log.retention.check.interval.ms", -1);
    if (time_ms >= 0)
        amount_put(topic, retention, IN_RETENTION, "segment-time", product_of((guint64)time_ms, NS_PER_MS));
    if (bytes >= 0)
        amount_put(topic, retention, IN_RETENTION, "segment-size", (guint64)bytes);
    if (check_ms >= 0)
        amount_put(topic, retention, IN_RETENTION, "check", product_of((guint64)check_ms, NS_PER_MS));
}

static void retention_put(const struct topic *topic)
{
    const char *policy = text_at(word_of(topic, "cleanup.policy", "log.cleanup.policy"), "", "delete");
    gint64 time_ms = retention_ms(topic), bytes = setting_of(topic, "retention.bytes", "log.retention.bytes", -1);
    if (strstr(policy, "compact") != NULL)
        notes_add(topic->import->gaps, topic->given->at, "compaction is not simulated", "topic", topic->name, NULL);
    struct tree_node *retention = collection_in(topic->queue, "retention", TREE_MAP);
    bool deletes = strstr(policy, "delete") != NULL;
    bool by_time = deletes && time_ms >= 0 && time_ms < DURATION_MAX_NS / NS_PER_MS, by_size = deletes && bytes >= 0;
    if (by_time)
        amount_put(topic, retention, IN_RETENTION, "time", (guint64)time_ms * NS_PER_MS);
    else
        put_text(retention, "time", "unlimited"); /* the profile has a limit */
    if (by_size)
        amount_put(topic, retention, IN_RETENTION, "size", (guint64)bytes);
    if (by_time || by_size)
        segments_put(topic, retention);
}

static void flush_put(const struct topic *topic)
{
    gint64 messages = setting_of(topic, "flush.messages", "log.flush.interval.messages", G_MAXINT64);
    gint64 time_ms = setting_of(topic, "flush.ms", "log.flush.interval.ms", G_MAXINT64);
    if (messages == 1)
        put_text(topic->queue, "fsync", "each");
    else if (messages < G_MAXINT64 || time_ms < G_MAXINT64)
        notes_add(topic->import->notes, topic->given->at,
                  "a flush after some time or some messages is not simulated, so no message is flushed", "topic",
                  topic->name, NULL);
}

static void topic_put(struct import *import, const struct tree_node *given, const char *name)
{
    struct topic topic = {import, name, given, tree_collection(TREE_MAP, NOWHERE)};
    gint64 partitions = number_of(import, given, "partitions", -1);
    partitions = partitions > 0 ? partitions : number_of(import, import->settings, "num.partitions", 1);
    put_text(topic.queue, "kind", "log");
    if (partitions > 1)
        amount_put(&topic, topic.queue, IN_QUEUE, "partitions", (guint64)partitions);
    replicas_put(&topic);
    retention_put(&topic);
    flush_put(&topic);
    if (has_any(given, "config") && map_at(given, "config") == NULL)
        problem_add(&import->problems, node_at(given, "config")->at, "'config' needs keys and values");
    keys_note(import, keys_of_kafka_topic, "setting", map_at(given, "config"));
    example_pair_add(import, name);
    tree_put(import->queues, name, topic.queue);
}

/* ---- the cluster ---- */

/* The detector of the profile waits for one interval, and then for `alpha`. */
static void session_put(struct import *import)
{
    gint64 interval_ms = number_of(import, import->settings, "broker.heartbeat.interval.ms", 2000);
    gint64 session_ms = number_of(import, import->settings, "broker.session.timeout.ms", 9000);
    const struct tree_node *given = value_of(import->settings, "broker.session.timeout.ms");
    given = given != NULL ? given : value_of(import->settings, "broker.heartbeat.interval.ms");
    if (given == NULL || import->nodes == 1)
        return;
    if (interval_ms < 1 || session_ms <= interval_ms) {
        problem_add(&import->problems, given->at,
                    "'broker.session.timeout.ms' must exceed 'broker.heartbeat.interval.ms'");
        return;
    }
    struct tree_node *detector = collection_in(import->cluster, "detector", TREE_MAP);
    struct amount amount = {product_of((guint64)interval_ms, NS_PER_MS), "setting", "broker.session.timeout.ms",
                            given->at};
    import_amount_put(import, detector, key_find(IN_DETECTOR, "interval"), amount);
    amount.value = product_of((guint64)(session_ms - interval_ms), NS_PER_MS);
    import_amount_put(import, detector, key_find(IN_DETECTOR, "alpha"), amount);
}

static guint voters_of(const struct import *import)
{
    const char *list = text_of(import->settings, "controller.quorum.voters",
                               text_of(import->settings, "controller.quorum.bootstrap.servers", ""));
    guint voters = *list != '\0';
    for (; *list != '\0'; list++)
        voters += *list == ',' && list[1] != '\0';
    return voters;
}

/* The voters are brokers too, unless the roles of the nodes say otherwise. */
static void controllers_put(struct import *import)
{
    gint64 separate = import_number(import, import->deployment, "controllers", 0);
    gint64 voters = import_number(import, import->deployment, "voters", voters_of(import));
    const struct tree_node *zookeeper = value_of(import->settings, "zookeeper.connect");
    if (separate > 0 || text_matches(text_of(import->settings, "process.roles", ""), "\\A\\s*broker\\s*\\z"))
        separate = has_any(import->deployment, "voters") ? 0 : MAX(separate, voters);
    if (zookeeper != NULL) {
        import_unread(import, zookeeper->at,
                      "ZooKeeper is not simulated: the brokers elect the leaders, as with KRaft");
    } else if (separate > NODES_MAX - import->nodes) {
        import_unread(import, NOWHERE, "a scenario has at most %d nodes, so the brokers are the controllers",
                      NODES_MAX);
    } else if (separate > 0 && import->nodes == 1) {
        problem_note(&import->problems, NOWHERE, true, "one broker needs no election, so its controllers are left out");
    } else if (separate > 0) {
        put_count(import->cluster, "controllers", (guint64)separate);
    } else if (voters > 0 && voters < import->nodes) {
        import_unread(import, NOWHERE,
                      "only %" G_GINT64_FORMAT
                      " of the %u brokers are controllers, but in the scenario all of them are",
                      voters, import->nodes);
    } else if (voters == 0 && import->nodes > 1) {
        problem_note(&import->problems, NOWHERE, true,
                     "no file names the controllers, so the brokers are: change it with --set cluster.controllers=N");
    }
}

/* __consumer_offsets keeps the replicas with which it was created, and has the min.insync.replicas of any topic. */
static void offsets_put(struct import *import)
{
    enum { USUAL_REPLICAS = 3 };
    const struct topic topic = {.import = import, .given = map_at(import->root, "topics.__consumer_offsets")};
    gint64 replicas = number_of(import, import->settings, "offsets.topic.replication.factor", USUAL_REPLICAS);
    replicas = CLAMP(number_of(import, topic.given, "replicas", replicas), 1, REPLICAS_MAX);
    gint64 in_sync = setting_of(&topic, "min.insync.replicas", "min.insync.replicas", 1);
    bool is_named = topic.given != NULL || value_of(import->settings, "offsets.topic.replication.factor") != NULL;
    if (topic.given == NULL && is_named && import->nodes_named > 0 && replicas > import->nodes)
        import_unread(import, NOWHERE,
                      "'offsets.topic.replication.factor' exceeds the brokers, so no group can begin; in the scenario "
                      "they work");
    else if (!is_named && import->nodes > 1 && !has_any(import->deployment, "controller-settings") &&
             import->settings->items->len == 0 && import_set_value(import, "cluster.offset-replicas=") == NULL)
        import_unread(import, NOWHERE,
                      "no file names the replicas of __consumer_offsets, so it has Kafka's default of 3: add the "
                      "settings of a broker, or --set cluster.offset-replicas=N");
    else if (in_sync > replicas && import->version < VERSION(4, 0))
        import_unread(import, NOWHERE,
                      "'min.insync.replicas' exceeds the replicas of __consumer_offsets and is lowered; older brokers "
                      "reject all commits");
    if (replicas != USUAL_REPLICAS)
        put_count(import->cluster, "offset-replicas", (guint64)replicas);
    if (in_sync > 1)
        put_count(import->cluster, "offset-min-in-sync", (guint64)MIN(in_sync, REPLICAS_MAX));
}

/* The settings of one node show the least size of its cluster. 0: they do not, or a file names the size. */
static uint32_t nodes_needed(struct import *import)
{
    static const char *const counts[] = {"default.replication.factor", "offsets.topic.replication.factor",
                                         "min.insync.replicas"};
    gint64 nodes =
        text_matches(text_of(import->settings, "process.roles", ""), "broker *,|, *broker") ? voters_of(import) : 0;
    for (size_t i = 0; i < G_N_ELEMENTS(counts); i++) {
        gint64 count = number_of(import, import->settings, counts[i], 0);
        nodes = count > 1 ? MAX(nodes, count) : nodes;
    }
    return import->nodes_named > 0 ? 0 : (uint32_t)MIN(nodes, NODES_MAX);
}

void kafka_convert(struct import *import)
{
    const struct tree_node *topics = collection_in(import->root, "topics", TREE_MAP), *own;
    if (!queues_fit(import, topics->items->len / 2, "topics"))
        return;
    import->nodes_seen = MAX(import->nodes_seen, nodes_needed(import));
    nodes_choose(import);
    kafka_settings_join(import);
    struct names *names = names_new(NAMES_OF_QUEUES, false, NULL, &import->problems);
    for (guint i = 0; (own = item_at(topics, i)) != NULL; i += 2) {
        if (g_str_has_prefix(own->text, "__")) {
            notes_add(import->notes, own->at, "Kafka's own topics are left out", "topic", own->text, NULL);
            continue;
        }
        const char *name = names_declare(names, "", own->text, own->at);
        topic_put(import, item_at(topics, i + 1), name);
        import_origin_put(import, name, (struct imported_queue){.name = own->text}, own->at);
    }
    names_free(names);
    if (import->queues->items->len == 0) {
        topic_put(import, kafka_topic(import, EXAMPLE_QUEUE, NOWHERE), EXAMPLE_QUEUE);
        import_unread(
            import, NOWHERE,
            "the files have no topics, so the scenario has an example with the defaults of the brokers: add the "
            "output of 'kafka-topics.sh --describe'");
    }
    session_put(import);
    controllers_put(import);
    offsets_put(import);
    if (!has_any(import->deployment, "spring"))
        problem_note(
            &import->problems, NOWHERE, true,
            "the files have no settings of clients, so these have the defaults of the profile, such as acks=all");
    nodes_note(import);
}
