/* Reads the output of `kafka-topics.sh --describe` (TopicCommand.java, in 3.8.0) for `crashq import`. A topic has one
 * line, and then a line for each partition:
 *
 *     Topic: parcels  TopicId: ...  PartitionCount: 2  ReplicationFactor: 3  Configs: min.insync.replicas=2
 *         Topic: parcels  Partition: 0  Leader: 1  Replicas: 1,2,3  Isr: 1,2,3
 *
 * `Configs` has each setting that differs from Kafka's default, also those of the broker. Older versions have no space
 * after a colon, and a copy from a terminal has spaces for tabs. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "sim/scenario/yaml/paste_repair.h"

#define TOPIC_LINE "(?i)^[^#\\n]*?\\bTopic: *\\S+\\s+(TopicId|PartitionCount|Partition):"

struct listing {
    struct import *import;
    GHashTable *brokers;   /* their ids */
    GHashTable *described; /* the topics that have their first line */
    GRegex *field, *comma;
    struct place stray; /* the first line that is no part of the output */
    guint strays;
    char *name; /* of the last topic, for a partition that does not repeat it */
};

static unsigned describe_recognize(const struct document *document)
{
    return document->is_text && document_matches(document, TOPIC_LINE) &&
                   !document_matches(document, "^(services|apiVersion):")
               ? BROKER_KAFKA
               : 0;
}

/* Maps the names in lower case to their values. A value can be empty, as in "Isr: Elr:". */
static struct tree_node *fields_new(const struct listing *listing, const char *line, struct place at)
{
    struct tree_node *fields = tree_collection(TREE_MAP, at);
    g_auto(GStrv) parts = g_regex_split(listing->field, line, 0);
    for (guint i = 1; parts[0] != NULL && parts[i] != NULL; i += 2) {
        g_autofree char *name = g_ascii_strdown(parts[i], -1);
        put_text_at(fields, name, parts[i + 1] != NULL ? g_strstrip(parts[i + 1]) : "", at);
        if (parts[i + 1] == NULL)
            break;
    }
    return fields;
}

/* A value can have commas, too. */
static void configs_read(const struct listing *listing, struct tree_node *config, const struct tree_node *configs)
{
    g_auto(GStrv) pairs = g_regex_split(listing->comma, configs->text, 0);
    for (char **pair = pairs; *pair != NULL; pair++) {
        char *sign = strchr(*pair, '=');
        if (sign == NULL && **pair != '\0')
            problem_add(&listing->import->problems, configs->at, "'Configs' needs NAME=VALUE: copy the whole line");
        if (sign == NULL)
            continue;
        *sign = '\0';
        put_text_at(config, *pair, sign + 1, configs->at);
    }
}

static void topic_read(struct listing *listing, struct tree_node *topic, const struct tree_node *fields)
{
    struct import *import = listing->import;
    if (import_number(import, fields, "partitioncount", 0) < 1 ||
        import_number(import, fields, "replicationfactor", 0) < 1)
        problem_add(&import->problems, fields->at,
                    "a topic needs 'PartitionCount' and 'ReplicationFactor': copy the whole line");
    put_from(topic, "partitions", fields, "partitioncount");
    put_from(topic, "replicas", fields, "replicationfactor");
    if (has_any(fields, "configs")) { /* other files cannot make the running topic safer */
        put_text(tree_get(topic, "config"), "min.insync.replicas", "1");
        put_count(tree_get(topic, "config"), "flush.messages", G_MAXINT64);
        configs_read(listing, tree_get(topic, "config"), node_at(fields, "configs"));
        put_text(topic, "complete", "true");
    }
    g_hash_table_add(listing->described, topic);
}

static guint brokers_count(struct listing *listing, const char *list)
{
    g_auto(GStrv) ids = g_strsplit_set(list, ", ", -1);
    guint count = 0;
    for (char **id = ids; *id != NULL; id++) {
        if (**id == '\0' || (*id)[strspn(*id, G_CSET_DIGITS)] != '\0')
            continue;
        g_hash_table_add(listing->brokers, g_strdup(*id));
        count++;
    }
    return count;
}

/* Options such as --under-replicated-partitions print only the lines of partitions. */
static void partition_read(struct listing *listing, struct tree_node *topic, const struct tree_node *fields)
{
    struct import *import = listing->import;
    const char *name = text_at(fields, "topic", "");
    gint64 number = CLAMP(import_number(import, fields, "partition", 0), 0, G_MAXINT32);
    guint replicas = brokers_count(listing, text_at(fields, "replicas", ""));
    if (replicas == 0 || !has_any(fields, "isr")) {
        problem_add(&import->problems, fields->at, "a partition needs 'Replicas' and 'Isr': copy the whole line");
        return;
    }
    if (brokers_count(listing, text_at(fields, "isr", "")) < replicas)
        notes_add(import->gaps, fields->at,
                  "a replica is down or out of sync, but the scenario begins with all in sync", "topic", name, NULL);
    gint64 known = import_number(import, topic, "replicas", replicas);
    if (known != replicas)
        notes_add(import->gaps, fields->at, "its partitions differ in their replicas, and all get the lowest number",
                  "topic", name, NULL);
    put_count(topic, "replicas", (guint64)CLAMP(known, 1, replicas));
    if (!g_hash_table_contains(listing->described, topic))
        put_count(topic, "partitions", (guint64)MAX(import_number(import, topic, "partitions", 1), number + 1));
}

static void line_read(struct listing *listing, const char *line, struct place at)
{
    struct tree_node *fields = fields_new(listing, line, at);
    if (!has_any(fields, "topic") && has_any(fields, "partition") && listing->name != NULL)
        put_text_at(fields, "topic", listing->name, at);
    const char *name = text_at(fields, "topic", "");
    const char *first = line + strspn(line, " \t");
    if (*first == '#' || *first == '\0' || (*name == '\0' && strstr(line, "kafka-topics") != NULL)) {
        /* a comment, or the command itself */
    } else if (*name == '\0' || !has_any(fields, "topicid|partitioncount|partition")) {
        listing->stray = listing->strays++ == 0 ? at : listing->stray;
    } else if (!text_matches(name, "\\A[\\w.-]+\\z")) {
        problem_add(&listing->import->problems, at, "the name of a topic has only letters, digits, '.', '_' and '-'");
    } else if (has_any(fields, "partition")) {
        keys_note(listing->import, keys_of_kafka_describe, "field", fields);
        partition_read(listing, kafka_topic(listing->import, name, at), fields);
    } else {
        keys_note(listing->import, keys_of_kafka_describe, "field", fields);
        topic_read(listing, kafka_topic(listing->import, name, at), fields);
        g_free(listing->name);
        listing->name = g_strdup(name);
    }
    tree_free(fields);
}

static void describe_read(struct import *import, const struct document *document)
{
    g_autoptr(GHashTable) brokers = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) described = g_hash_table_new(NULL, NULL);
    g_autoptr(GRegex) field = g_regex_new(
        "(?:^|\\s)(Topic|TopicId|PartitionCount|ReplicationFactor|Configs|MarkedForDeletion|Partition|Leader|"
        "(?:Adding |Removing )?Replicas|Isr|Elr|LastKnownElr|Offline|Observers|LeaderEpoch|(?<=\\t)[a-z]+):",
        G_REGEX_CASELESS | G_REGEX_RAW, 0, NULL);
    g_autoptr(GRegex) comma = g_regex_new(",\\s*(?=[a-z][\\w.]*=)", G_REGEX_RAW, 0, NULL);
    struct listing listing = {import, brokers, described, field, comma, .strays = 0};
    g_autofree char *repaired = pasted_repaired(document->text, strlen(document->text), &(struct place){0});
    g_auto(GStrv) lines = g_strsplit(repaired != NULL ? repaired : document->text, "\n", -1);
    for (uint32_t i = 0; lines[i] != NULL && !problems_full(&import->problems); i++)
        line_read(&listing, lines[i], document_place(document, i + 1));
    g_free(listing.name);
    import->looks_old |= document_matches(document, "PartitionCount:[0-9]");
    const struct tree_node *topics = map_at(import->root, "topics"), *name;
    for (guint i = 0; (name = item_at(topics, i)) != NULL; i += 2)
        if (name->at.line > document->lines_before && !has_any(item_at(topics, i + 1), "complete"))
            notes_add(import->gaps, name->at, "the file lacks the line with its settings", "topic", name->text, NULL);
    if (listing.strays > 0)
        import_unread(import, listing.stray, "lines that are not output from kafka-topics.sh are not read: %u",
                      listing.strays);
    if (g_hash_table_size(brokers) > NODES_MAX)
        import_nodes_put(import, g_hash_table_size(brokers), document_place(document, 1));
    import->nodes_seen = MAX(import->nodes_seen, MIN(g_hash_table_size(brokers), NODES_MAX));
}

const struct import_format format_kafka_describe = {
    .name = "kafka-describe",
    .title = "the output of 'kafka-topics.sh --describe'",
    .recognize = describe_recognize,
    .read = describe_read,
};
