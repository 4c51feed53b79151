/* Reads the server.properties of a Kafka node for `crashq import`, in the syntax of java.util.Properties. Several files
 * with different ids are several nodes. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "sim/scenario/yaml/paste_repair.h"

#define BLANKS " \t\f"

/* Joins a line with those that continue it, and moves *rest behind them. */
static char *line_take(const char **rest, uint32_t *lines)
{
    GString *line = g_string_new(NULL);
    for (bool continues = true; continues && **rest != '\0'; ++*lines) {
        const char *start = *rest + strspn(*rest, BLANKS);
        size_t length = strcspn(start, "\n"), slashes = 0;
        while (slashes < length && start[length - 1 - slashes] == '\\')
            slashes++;
        bool is_comment = line->len == 0 && (*start == '#' || *start == '!');
        continues = !is_comment && slashes % 2 == 1;
        g_string_append_len(line, start, is_comment ? 0 : (gssize)(length - continues));
        *rest = start + length + (start[length] == '\n');
    }
    return g_string_free(line, FALSE);
}

void properties_read(struct tree_node *map, const char *text, struct place origin, bool spans)
{
    g_autofree char *repaired = pasted_repaired(text, strlen(text), &(struct place){0});
    const char *rest = repaired != NULL ? repaired : text;
    for (uint32_t lines = 0; *rest != '\0';) {
        struct place at = {.line = origin.line + (spans ? lines : 0), .column = 1};
        g_autofree char *line = line_take(&rest, &lines);
        size_t length = strcspn(line, BLANKS "=:");
        char *value = line + length + strspn(line + length, BLANKS);
        value += *value == '=' || *value == ':';
        g_autofree char *key = g_strndup(line, length);
        if (length > 0)
            put_text_at(map, key, g_strstrip(value), at);
    }
}

/* Clients and Kafka Connect have properties, too, but none of these. */
static unsigned properties_recognize(const struct document *document)
{
    static const char known[] =
        "^[ \\t]*((broker|node)\\.id|process\\.roles|log\\.dirs?|controller\\.quorum\\.voters|num\\.partitions|"
        "min\\.insync\\.replicas|(default|offsets\\.topic)\\.replication\\.factor|log\\.retention\\.\\w+|"
        "unclean\\.leader\\.election\\.enable|advertised\\.listeners|replica\\.lag\\.time\\.max\\.ms)[ \\t]*[=:]";
    return document->is_text && !document->is_json && document_matches(document, known) &&
                   !document_matches(document, "^[\\w-]+:[ \\t]*$|^bootstrap\\.servers|^directory\\.id|^#!")
               ? BROKER_KAFKA
               : 0;
}

static void properties_file_read(struct import *import, const struct document *document)
{
    struct tree_node *settings = tree_collection(TREE_MAP, NOWHERE);
    properties_read(settings, document->text, document_place(document, 1), true);
    const char *id = text_of(settings, "node.id", text_of(settings, "broker.id", ""));
    const struct tree_node *directories = entry_member(settings, "log.dirs");
    directories = directories != NULL ? directories : entry_member(settings, "log.dir");
    if (kafka_only_controls(settings) && entry_member(settings, "metadata.log.dir") != NULL)
        directories = entry_member(settings, "metadata.log.dir");
    kafka_settings_add(import, settings, *id != '\0' ? "properties" : NULL);
    if (directories != NULL && is_temporary(directories->text) && !has_any(import->deployment, "contained"))
        import_unread(import, directories->at, IN_TEMPORARY);
    else if (directories == NULL && !has_any(import->deployment, "contained"))
        import_unread(import, document_place(document, 1),
                      "without 'log.dirs', Kafka uses /tmp/kafka-logs: " IN_TEMPORARY);
    struct tree_node *ids =
        collection_in(import->deployment, kafka_only_controls(settings) ? "controller-ids" : "broker-ids", TREE_MAP);
    put_text(ids, id, "true");
    guint count = ids->items->len / 2;
    if (kafka_only_controls(settings))
        put_count(import->deployment, "controllers", count);
    else if (count > 1)
        import->nodes_seen = MAX(import->nodes_seen, MIN(count, NODES_MAX));
    tree_free(settings);
}

const struct import_format format_kafka_properties = {
    .name = "kafka-properties",
    .title = "Kafka's server.properties",
    .recognize = properties_recognize,
    .read = properties_file_read,
};
