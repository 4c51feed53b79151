/* Reads the JSON of NATS JetStream's streams and consumers for `crashq import`. It accepts a configuration, the output
 * of `nats stream info --json` and `nats consumer info --json`, the backup.json of a stream, lists of these, and /jsz
 * with `config=true`. */
#include "commands/deployment/import/internal.h"

#define LISTS "streams|consumers|account_details|stream_detail|consumer_detail"

static bool is_consumer(const struct tree_node *config)
{
    return has_any(config, "ack_policy|durable_name");
}

static bool is_stream(const struct tree_node *config)
{
    bool has_subjects = list_at(config, "subjects") != NULL;
    bool has_settings = has_any(config, "num_replicas|max_msgs|duplicate_window") ||
                        text_matches(text_at(config, "retention", ""), "^(limits|interest|workqueue)$");
    return !is_consumer(config) && has_any(config, "name") + has_subjects + has_settings >= 2;
}

/* `nats stream add NAME --config FILE` takes a configuration without a name. */
static void stream_add(struct import *import, const struct tree_node *config, const struct tree_node *info)
{
    struct tree_node *stream = tree_copy(config);
    g_ptr_array_add(collection_in(import->root, "streams", TREE_LIST)->items, stream);
    g_autofree char *name = g_strdup_printf("stream%u", list_length(import->root, "streams"));
    if (text_at(stream, "name", NULL) == NULL) {
        put_text(stream, "name", name);
        notes_add(import->notes, config->at, "it has no name in its file", "stream", name, NULL);
    }
    const struct tree_node *metadata = map_at(config, "metadata"), *replica;
    import_version_put(import, text_of(metadata, "_nats.ver", ""), config->at);
    for (guint i = 0; (replica = item_at(list_at(info, "cluster.replicas"), i)) != NULL; i++)
        if (import_flag(import, replica, "offline", false) || !import_flag(import, replica, "current", true))
            notes_add(import->gaps, replica->at,
                      "a replica is down or out of sync, but the scenario begins with all in sync", "stream",
                      text_at(config, "name", ""), NULL);
    if (import_number(import, info, "state.messages", 0) > 0)
        notes_add(import->notes, info->at, "the scenario begins without the stored messages", "stream",
                  text_at(config, "name", ""), text_at(info, "state.messages", NULL));
}

/* Returns the number of streams and consumers. `import` can be NULL. */
static guint node_visit(struct import *import, const struct tree_node *node)
{
    const struct tree_node *config = map_at(node, "config") != NULL ? map_at(node, "config") : map_at(node, "");
    guint found = is_stream(config) || is_consumer(config);
    if (import != NULL && is_stream(config)) {
        stream_add(import, config, node);
    } else if (import != NULL && is_consumer(config)) {
        struct tree_node *consumer = tree_copy(config);
        put_from(consumer, "stream_name", node, "stream_name");
        g_ptr_array_add(collection_in(import->root, "consumers", TREE_LIST)->items, consumer);
    }
    for (guint i = 0; item_at(list_at(node, ""), i) != NULL; i++) {
        guint inner = node_visit(import, item_at(node, i));
        if (import != NULL && inner == 0 && !has_any(item_at(node, i), "id"))
            notes_add(import->gaps, item_at(node, i)->at, "it has no configuration, and is left out", "item",
                      text_at(item_at(node, i), "name", "?"), NULL);
        found += inner;
    }
    g_auto(GStrv) lists = g_strsplit(LISTS, "|", -1);
    for (char **list = lists; *list != NULL; list++)
        found += list_at(node, *list) != NULL ? node_visit(import, list_at(node, *list)) : 0;
    return found;
}

static unsigned nats_recognize(const struct document *document)
{
    const struct tree_node *root = document_root(document);
    return root != NULL && document->is_json && !has_any(root, "apiVersion|$schema") && node_visit(NULL, root) > 0
               ? BROKER_NATS
               : 0;
}

static void nats_read(struct import *import, const struct document *document)
{
    const struct tree_node *root = document_root(document), *page = list_at(root, "streams");
    node_visit(import, root);
    gint64 all = page != NULL ? import_number(import, root, "total", 0) : 0;
    if (page != NULL && all > page->items->len)
        import_unread(import, root->at, "the list has %u of %" G_GINT64_FORMAT " streams: add the other pages",
                      page->items->len, all);
    if (has_any(root, "meta_cluster.cluster_size"))
        import_nodes_put(import, import_number(import, root, "meta_cluster.cluster_size", 1), root->at);
    if (has_any(root, "server_id"))
        import_unread(import, root->at, "/jsz lists only the streams of one server: add the files of the others");
}

const struct import_format format_nats = {
    .name = "nats-stream",
    .title = "NATS's streams and consumers in JSON",
    .recognize = nats_recognize,
    .read = nats_read,
    .signs = "\"(num_replicas|max_msgs|ack_policy)\"\\s*:",
};
