/* Converts the collected description of a NATS cluster into a scenario, for `crashq import`. In that description,
 * `streams` lists the stream configurations, and `consumers` the consumer configurations with their `stream_name`.
 *
 * A stream becomes a queue with one durable consumer, as in the profile. Fields and defaults are those of StreamConfig
 * and ConsumerConfig in nats-server 2.10 (stream.go, consumer.go): a limit of 0 or -1 is no limit. */
#include "commands/deployment/import/internal.h"

enum { STREAM_REPLICAS_MAX = 5 };

struct stream {
    struct import *import;
    const char *name; /* in the scenario */
    const struct tree_node *config;
    struct tree_node *queue;
    struct imported_queue *origin;
};

static const char *word_of(const struct stream *stream, const struct tree_node *config, const char *key,
                           const char *words, const char *otherwise)
{
    g_autofree char *pattern = g_strdup_printf("\\A(%s)\\z", words);
    const char *word = has_any(config, key) ? text_at(config, key, "") : otherwise;
    if (!text_matches(word, pattern))
        problem_add(&stream->import->problems, node_at(config, key)->at, "'%s' must be one of %s", key, words);
    return word;
}

/* Returns whether there is a limit. */
static bool limit_put(const struct stream *stream, const struct tree_node *config, const char *field,
                      struct tree_node *map, const struct key *key)
{
    gint64 limit = import_number(stream->import, config, field, 0);
    if (limit > 0)
        import_amount_put(stream->import, map, key,
                          (struct amount){(guint64)limit, "stream", stream->name, node_at(config, field)->at});
    return limit > 0;
}

static void others_note(const struct stream *stream, const struct tree_node *config)
{
    for (guint i = 0; i < config->items->len; i += 2) {
        const struct tree_node *key = item_at(config, i), *value = item_at(config, i + 1);
        g_autofree char *path = g_strconcat(config == stream->config ? "stream/" : "consumer/", key->text, NULL);
        const struct key_rule *rule = key_rule_find(stream->import, keys_of_nats_stream, path, value);
        if (is_unset(value) || rule->reason == NULL)
            continue;
        g_autofree char *shown = problem_shown(key->text), *reason = g_strdup_printf("'%s' %s", shown, rule->reason);
        notes_add(rule->harmless ? stream->import->notes : stream->import->gaps, key->at, reason, "stream",
                  stream->name, NULL);
    }
}

static void replicas_put(const struct stream *stream)
{
    struct import *import = stream->import;
    gint64 wanted = import_number(import, stream->config, "num_replicas", 1);
    if (wanted < 0 || wanted > STREAM_REPLICAS_MAX) {
        problem_add(&import->problems, node_at(stream->config, "num_replicas")->at, "a stream has 1 to %d replicas",
                    STREAM_REPLICAS_MAX);
        return;
    }
    uint32_t replicas = replicas_fit(import, MAX(wanted, 1), "stream", stream->name);
    if (replicas > 1) {
        put_text(stream->queue, "replication", "quorum");
        put_count(stream->queue, "replicas", replicas);
    }
}

static void limits_put(const struct stream *stream)
{
    const struct tree_node *config = stream->config;
    bool limited = limit_put(stream, config, "max_msgs", stream->queue, key_find(IN_QUEUE, "max-length"));
    limited |= limit_put(stream, config, "max_bytes", stream->queue, key_find(IN_QUEUE, "max-bytes"));
    limit_put(stream, config, "max_age", stream->queue, key_find(IN_QUEUE, "ttl"));
    bool rejects = g_str_equal(word_of(stream, config, "discard", "old|new", "old"), "new");
    if (limited && rejects)
        put_text(stream->queue, "overflow", "reject");
    const char *retention = word_of(stream, config, "retention", "limits|interest|workqueue", "limits");
    if (g_str_equal(retention, "limits"))
        notes_add(limited && rejects ? stream->import->gaps : stream->import->notes, config->at,
                  limited && rejects
                      ? "acknowledged messages stay until the full stream rejects all publishes, which is "
                        "not simulated"
                      : "acknowledged messages stay in the stream, but leave the simulated queue",
                  "stream", stream->name, NULL);
    else if (g_str_equal(retention, "interest"))
        notes_add(stream->import->gaps, config->at,
                  "messages are dropped while the stream has no consumer, which is not simulated", "stream",
                  stream->name, NULL);
}

/* max_deliver counts the first delivery, too. `backoff` replaces `ack_wait`. */
static void consumer_put(const struct stream *stream, const struct tree_node *config, struct tree_node *consumer)
{
    struct import *import = stream->import;
    gint64 deliveries = import_number(import, config, "max_deliver", 0);
    if (deliveries > 0)
        import_amount_put(import, stream->queue, key_find(IN_QUEUE, "delivery-limit"),
                          (struct amount){(guint64)deliveries - 1, "stream", stream->name, config->at});
    limit_put(stream, config, "ack_wait", stream->queue, key_find(IN_QUEUE, "consumer-timeout"));
    if (limit_put(stream, item_at(list_at(config, "backoff"), 0), "", stream->queue,
                  key_find(IN_QUEUE, "consumer-timeout")))
        notes_add(import->notes, config->at, "the first time of 'backoff' counts for each delivery", "stream",
                  stream->name, NULL);
    if (*text_at(config, "durable_name", "") == '\0' && import_number(import, config, "inactive_threshold", 0) <= 0)
        notes_add(import->gaps, config->at,
                  "its consumer is not durable, and is deleted after 5 s without a client; this is not simulated",
                  "stream", stream->name, NULL);
    if (g_str_equal(word_of(stream, config, "ack_policy", "none|all|explicit|flow_control", "none"), "none"))
        put_text(consumer, "ack", "auto");
    else if (import_number(import, config, "max_ack_pending", 0) < 0)
        put_text(consumer, "prefetch", "unlimited");
    else
        limit_put(stream, config, "max_ack_pending", consumer, key_find(IN_CONSUMER, "prefetch"));
    if (g_str_equal(text_at(config, "ack_policy", ""), "all"))
        notes_add(import->gaps, config->at,
                  "an acknowledgement also covers all earlier messages, which is not simulated", "stream", stream->name,
                  NULL);
}

/* ConsumerConfig.replicas(): 0 stands for those of the stream, or for one if the consumer is ephemeral. */
static void consumer_replicas_note(const struct stream *stream, const struct tree_node *config)
{
    struct import *import = stream->import;
    const char *name = text_at(config, "durable_name", text_at(config, "name", "?"));
    gint64 replicas = import_number(import, config, "num_replicas", 0);
    if (replicas == 0 && *text_at(config, "durable_name", "") == '\0' &&
        g_str_equal(text_at(stream->config, "retention", "limits"), "limits"))
        replicas = 1;
    if (stream->config->at.line > 0 && replicas > MAX(import_number(import, stream->config, "num_replicas", 1), 1))
        notes_add(import->gaps, config->at, "NATS rejects more replicas than its stream has", "consumer", name, NULL);
    gint64 of_stream = import_number(import, stream->queue, "replicas", 1);
    if (replicas < 1 || replicas >= MAX(of_stream, REPLICAS_USUAL))
        return;
    if (replicas < of_stream)
        notes_add(import->gaps, config->at, "it has fewer replicas than its stream, which is not simulated", "consumer",
                  name, NULL);
    if (stream->origin->consumer == NULL || replicas < stream->origin->consumer_replicas) {
        stream->origin->consumer = name;
        stream->origin->consumer_replicas = (uint32_t)replicas;
    }
}

/* A configuration without the name of its stream belongs to the only one. */
static void consumers_put(const struct stream *stream, struct tree_node *consumer, bool *used)
{
    struct import *import = stream->import;
    const char *own = text_at(stream->config, "name", ""),
               *only = list_length(import->root, "streams") == 1 ? own : NULL;
    const struct tree_node *config;
    guint found = 0;
    for (guint i = 0; (config = item_at(list_at(import->root, "consumers"), i)) != NULL; i++) {
        if (g_strcmp0(text_at(config, "stream_name", only), own) != 0)
            continue;
        used[i] = true;
        consumer_replicas_note(stream, config);
        if (found++ == 0)
            consumer_put(stream, config, consumer);
        else
            notes_add(import->gaps, config->at, "only the first consumer of a stream is simulated, and not", "consumer",
                      text_at(config, "durable_name", text_at(config, "name", "?")), NULL);
        others_note(stream, config);
    }
    if (found == 0)
        notes_add(import->notes, stream->config->at,
                  "no file has its consumer, so it gets a durable one that acknowledges each message", "stream",
                  stream->name, NULL);
}

/* The settings of the servers (read_nats_conf.c). A stream with `persist_mode: async` never waits for an fsync. */
static void storage_put(const struct stream *stream)
{
    struct import *import = stream->import;
    bool in_memory = g_str_equal(word_of(stream, stream->config, "storage", "file|memory", "file"), "memory");
    gint64 sync_ns = import_number(import, import->settings, "sync", -1);
    const struct tree_node *no_room = node_at(import->settings, in_memory ? "max_mem" : "max_file");
    if (no_room != NULL)
        notes_add(import->gaps, no_room->at, "the limit of its storage is 0, so a server rejects it", "stream",
                  stream->name, NULL);
    if (in_memory)
        put_text(stream->queue, "durable", "false");
    else if (sync_ns >= 0 && import->version < VERSION(2, 10))
        import_unread(import, NOWHERE, "NATS 2.9 does not start with 'sync_interval'; the scenario has its default");
    else if (sync_ns == 0 && !g_str_equal(text_at(stream->config, "persist_mode", ""), "async"))
        put_text(stream->queue, "fsync", "each");
    else if (sync_ns > 0)
        import_amount_put(import, collection_in(stream->queue, "fsync", TREE_MAP), key_find(IN_FSYNC, "background"),
                          (struct amount){(guint64)sync_ns, "stream", stream->name, stream->config->at});
}

/* The command of a container can give a server what its file lacks. Routes can name only a seed, so the replicas of
 * the streams can show more servers. */
static void servers_note(struct import *import)
{
    const struct tree_node *standalone = node_at(import->deployment, "standalone");
    const struct tree_node *store = node_at(import->settings, "store_dir");
    if (has_any(import->settings, "jetstream"))
        import_unread(import, node_at(import->settings, "jetstream")->at, WITHOUT_JETSTREAM);
    else if (store != NULL && is_temporary(store->text) && !has_any(import->deployment, "contained"))
        import_unread(import, store->at, IN_TEMPORARY ": set 'store_dir'");
    const struct tree_node *missing = map_at(import->deployment, "missing");
    for (guint i = 0; !has_any(import->settings, "jetstream") && item_at(missing, i) != NULL; i += 2)
        notes_add(import->gaps, item_at(missing, i)->at,
                  "a cluster with JetStream does not start without it, so add it to the file", "setting",
                  item_at(missing, i)->text, NULL);
    for (guint i = 0; import->nodes_seen > 0 && i < list_length(import->root, "streams"); i++) {
        gint64 replicas = import_number(import, item_at(list_at(import->root, "streams"), i), "num_replicas", 1);
        import->nodes_seen = (uint32_t)MAX(import->nodes_seen, MIN(replicas, STREAM_REPLICAS_MAX));
    }
    if (standalone != NULL && import->nodes_named == 0 && import->nodes_seen == 0)
        import_nodes_put(import, 1, standalone->at);
    else if (standalone != NULL &&
             (import->nodes_seen > 0 || (import->nodes_named > 1 && !has_any(import->deployment, "contained"))))
        import_unread(import, standalone->at, "this server has no 'cluster', but the scenario has one cluster of all");
}

static struct imported_queue stream_put(struct import *import, const struct tree_node *config, const char *name,
                                        bool *used)
{
    struct imported_queue origin = {.name = text_at(config, "name", "")};
    struct stream stream = {import, name, config, tree_collection(TREE_MAP, NOWHERE), &origin};
    replicas_put(&stream);
    storage_put(&stream);
    limits_put(&stream);
    others_note(&stream, config);
    consumers_put(&stream, example_pair_add(import, name), used);
    tree_put(import->queues, name, stream.queue);
    return origin;
}

static bool is_bucket(const struct tree_node *stream)
{
    return text_matches(text_at(stream, "name", ""), "\\A(KV|OBJ|\\$MQTT)_");
}

static void bucket_keep(struct import *import, struct tree_node *bucket)
{
    static const char *const limits[] = {"max_age", "max_msgs", "max_bytes", "max_msgs_per_subject", "discard"};
    for (size_t i = 0; i < G_N_ELEMENTS(limits); i++)
        tree_remove(bucket, limits[i]);
    put_text(import->deployment, "only-buckets", "true");
    notes_add(import->gaps, bucket->at,
              "there is no queue to change: buckets, object stores and MQTT state need their limits, so only their "
              "storage and replicas are simulated",
              "stream", text_at(bucket, "name", ""), NULL);
}

/* The limits of these streams are part of their meaning, such as the TTL of a lock. They stay only if the files have
 * nothing else to simulate. */
static void buckets_remove(struct import *import)
{
    struct tree_node *streams = collection_in(import->root, "streams", TREE_LIST);
    bool has_queue = false;
    for (guint i = 0; i < streams->items->len; i++)
        has_queue |= !is_bucket(item_at(streams, i));
    for (guint i = 0; i < streams->items->len; i++) {
        struct tree_node *stream = streams->items->pdata[i];
        if (!has_queue) {
            bucket_keep(import, stream);
        } else if (is_bucket(stream)) {
            notes_add(import->gaps, stream->at,
                      "buckets, object stores and MQTT state are not queues, and are left out", "stream",
                      text_at(stream, "name", ""), NULL);
            g_ptr_array_remove_index(streams->items, i--);
        }
    }
}

void nats_convert(struct import *import)
{
    const struct tree_node *streams = collection_in(import->root, "streams", TREE_LIST), *config;
    g_autofree bool *used = g_new0(bool, list_length(import->root, "consumers") + 1);
    buckets_remove(import);
    if (!queues_fit(import, streams->items->len, "streams"))
        return;
    bool is_example = streams->items->len == 0;
    if (is_example) {
        const struct tree_node *first = item_at(list_at(import->root, "consumers"), 0);
        struct tree_node *example = import_entry_add(import, "streams", NOWHERE);
        put_text(example, "name", text_at(first, "stream_name", EXAMPLE_QUEUE));
        put_text(example, "retention", "workqueue");
        import_unread(import, NOWHERE,
                      "the files have no streams, so the scenario has an example with one replica: add the output of "
                      "'nats stream info NAME --json'");
    }
    servers_note(import);
    nodes_choose(import);
    struct names *names = names_new(NAMES_OF_QUEUES, false, NULL, &import->problems);
    for (guint i = 0; (config = item_at(streams, i)) != NULL; i++) {
        const char *own = text_at(config, "name", ""), *name = names_declare(names, "", own, config->at);
        if (tree_get(import->queues, name) != NULL) {
            notes_add(import->gaps, config->at, "it is described again, and only the first is imported", "stream", own,
                      NULL);
            continue;
        }
        struct imported_queue origin = stream_put(import, config, name, used);
        if (!is_example)
            import_origin_put(import, name, origin, config->at);
    }
    for (guint i = 0; (config = item_at(list_at(import->root, "consumers"), i)) != NULL; i++)
        if (!used[i])
            notes_add(import->gaps, config->at, "no file has its stream, so it is left out", "consumer",
                      text_at(config, "durable_name", text_at(config, "name", "?")), NULL);
    names_free(names);
    nodes_note(import);
}
