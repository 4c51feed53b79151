/* Reads a file of Docker Compose: the services with the image of a broker are its nodes. The file names their version,
 * and the variables of Kafka's images are its settings. A variable of Compose has its default, ${NAME:-DEFAULT}; crashq
 * does not look at its own environment. */
#include <string.h>

#include "commands/brokers/import/parts.h"

static const struct tree_node *services_of(const struct document *document)
{
    const struct tree_node *root = document_root(document), *first = item_at(map_at(root, ""), 1);
    if (has_any(root, "services"))
        return map_at(root, "services");
    return text_at(first, "image", NULL) != NULL && list_at(first, "ports") != NULL ? root : NULL; /* version 1 */
}

static char *interpolated(const char *text)
{
    g_autoptr(GRegex) variable = g_regex_new("\\$\\{\\w+:?-([^{}]*)\\}", G_REGEX_RAW, 0, NULL);
    char *result = g_regex_replace(variable, text, -1, 0, "\\1", 0, NULL);
    return result != NULL ? result : g_strdup(text);
}

/* ---- a service ---- */

/* Its variables, from a mapping or from a list of NAME=VALUE. The caller frees the mapping. */
static struct tree_node *environment_new(const struct tree_node *service)
{
    const struct tree_node *given = node_at(service, "environment"), *item;
    struct tree_node *variables = tree_collection(TREE_MAP, NOWHERE);
    for (guint i = 0; (item = item_at(given, i)) != NULL; i += given->kind == TREE_MAP ? 2 : 1) {
        const char *text = text_at(item, "", "");
        size_t length = strcspn(text, "=");
        g_autofree char *name = g_strndup(text, length);
        g_autofree char *value = interpolated(given->kind == TREE_MAP ? text_at(item_at(given, i + 1), "", "")
                                                                      : text + length + (text[length] == '='));
        if (text_matches(name, "\\A[A-Z][A-Z0-9_]*\\z") && *value != '\0')
            put_text_at(variables, name, value, item->at);
    }
    return variables;
}

static char *command_new(const struct tree_node *service)
{
    const struct tree_node *parts[] = {node_at(service, "entrypoint"), node_at(service, "command")};
    GString *command = g_string_new(NULL);
    for (size_t part = 0; part < G_N_ELEMENTS(parts); part++) {
        g_string_append_printf(command, " %s", text_at(parts[part], "", ""));
        for (guint i = 0; item_at(parts[part], i) != NULL; i++)
            g_string_append_printf(command, " %s", text_at(item_at(parts[part], i), "", ""));
    }
    return g_string_free(command, FALSE);
}

/* A service can use the image of the broker for its tools. */
static bool is_tool(const struct tree_node *service)
{
    g_autofree char *command = command_new(service);
    return text_matches(command, "kafka-(topics|console|configs|acls|mirror)|zookeeper-server|connect-(dist|stand)|"
                                 "kafka-ready|rabbitmq(admin|ctl)|lavinmqctl|tail -f|sleep infinity") &&
           !text_matches(command, "kafka-server-start|docker/run|run\\.sh|start-kafka|rabbitmq-server");
}

/* An image that the user builds has no known name, so the name of its service counts. */
static unsigned service_broker(const struct tree_node *name, const struct tree_node *service)
{
    g_autofree char *image = interpolated(text_at(service, "image", ""));
    g_autofree char *plain = g_strndup(name->text, strcspn(name->text, "-_" G_CSET_DIGITS));
    if (image_broker(image) != 0)
        return image_broker(image);
    if ((*image != '\0' && !has_any(service, "build") && strchr(image, '$') == NULL) ||
        !has_any(service, "image|build|extends") ||
        !text_matches(name->text, "^[a-z]+([-_]?(node|server|broker)?[-_]?[0-9]*)$"))
        return 0;
    return g_str_equal(plain, "rabbit") || g_str_equal(plain, "rmq") ? BROKER_RABBITMQ : image_broker(plain);
}

static unsigned compose_recognize(const struct document *document)
{
    const struct tree_node *services = services_of(document);
    unsigned brokers = 0;
    for (guint i = 0; item_at(services, i) != NULL; i += 2)
        if (!is_tool(item_at(services, i + 1)))
            brokers |= service_broker(item_at(services, i), item_at(services, i + 1));
    return brokers;
}

static bool is_given(const struct import *import, const char *name)
{
    for (guint i = 0; i < import->request->file_count + (import->request->config.bytes != NULL); i++) {
        const struct import_file *file =
            i < import->request->file_count ? &import->request->files[i] : &import->request->config;
        g_autofree char *base = g_path_get_basename(file->name);
        if (g_str_equal(base, name))
            return true;
    }
    return false;
}

/* Returns whether it holds the data of the broker. */
static bool mount_read(struct import *import, const struct tree_node *mount)
{
    g_auto(GStrv) parts = g_strsplit(text_at(mount, "", ""), ":", -1);
    const char *source = text_at(mount, "source", parts[0] != NULL ? parts[0] : "");
    const char *target = text_at(mount, "target", parts[0] != NULL && parts[1] != NULL ? parts[1] : source);
    g_autofree char *name = g_path_get_basename(source);
    bool configures =
        text_matches(target,
                     "\\.(conf|config|json|ini|properties)$|/(conf\\.d|config|etc/(rabbitmq|lavinmq|nats|kafka))/?$") &&
        !text_matches(target, "jaas|log4j|jmx|client|ssl|cert");
    if (configures && !is_given(import, name))
        notes_add(import->gaps, mount->at, "a node mounts settings or definitions, so add them to the command", "file",
                  name, NULL);
    return !configures && !text_matches(target, "/etc/|plugins|/log/?|cert|ssl|tls|secret|cookie|\\.(sh|sock|jar|ez)$");
}

static void files_note(struct import *import, const char *name, const struct tree_node *service)
{
    static const char *const lists[] = {"volumes", "configs"}, *const others[] = {"env_file", "extends", "build"};
    bool keeps_data = false;
    for (size_t list = 0; list < G_N_ELEMENTS(lists); list++)
        for (guint i = 0; item_at(list_at(service, lists[list]), i) != NULL; i++)
            keeps_data |= mount_read(import, item_at(list_at(service, lists[list]), i)) && list == 0;
    for (size_t i = 0; i < G_N_ELEMENTS(others); i++)
        if (has_any(service, others[i]))
            notes_add(import->gaps, service->at, "a node can get settings from files that are not read", "field",
                      others[i], NULL);
    if (!keeps_data)
        notes_add(import->gaps, service->at,
                  "without a volume, a new container begins without messages; the scenario keeps the disk", "service",
                  name, NULL);
}

/* ---- the variables of each broker ---- */

/* The image of wurstmeister: NAME:PARTITIONS:REPLICAS[:CLEANUP], with commas between topics. */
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

/* Images that users build often leave out the prefix. Returns whether the service is only a controller. */
static bool kafka_variables_read(struct import *import, const struct tree_node *variables)
{
    struct tree_node *settings = tree_collection(TREE_MAP, NOWHERE);
    for (guint i = 0; i < variables->items->len; i += 2) {
        const char *name = item_at(variables, i)->text;
        const struct tree_node *value = item_at(variables, i + 1);
        if (g_str_equal(name, "KAFKA_CREATE_TOPICS")) {
            topics_create(import, value);
        } else if (g_str_has_prefix(name, "KAFKA_") ||
                   text_matches(name, "REPLICA|QUORUM|ROLES|PARTITIONS|RETENTION")) {
            name += g_str_has_prefix(name, "KAFKA_") ? strlen("KAFKA_") : 0;
            name += g_str_has_prefix(name, "CFG_") ? strlen("CFG_") : 0;
            g_autofree char *key = g_strdelimit(g_ascii_strdown(name, -1), "_", '.');
            tree_put(settings, key, tree_copy(value));
        }
    }
    bool only_controls = kafka_only_controls(settings);
    kafka_settings_add(import, settings);
    tree_free(settings);
    return only_controls;
}

static void variables_note(struct import *import, const struct tree_node *variables)
{
    for (guint i = 0; i < variables->items->len; i += 2) {
        const char *name = item_at(variables, i)->text;
        if (text_matches(name, "^RABBITMQ_.*(ERL_ARGS|WATERMARK|DISK_FREE|PARTITION|HEARTBEAT|TICKTIME|QUEUE|TIMEOUT|"
                               "DEFINITIONS)|^LAVINMQ_.*(SYNC|TIMEOUT|HEARTBEAT)|^NATS_.*(ARGS|JETSTREAM)"))
            notes_add(import->gaps, item_at(variables, i)->at, "not read", "variable", name, NULL);
    }
}

static void nats_command_note(struct import *import, const char *name, const struct tree_node *service)
{
    g_autofree char *command = command_new(service);
    if (text_matches(command, " --?(c|config)[ =]"))
        notes_add(import->gaps, service->at, "the configuration of a NATS server is not read", "service", name, NULL);
    else if (!text_matches(command, " --?(js|jetstream)\\b"))
        notes_add(import->gaps, service->at, WITHOUT_JETSTREAM, "service", name, NULL);
}

/* ---- the file ---- */

/* Returns whether the service is only a controller. */
static bool node_read(struct import *import, const char *name, const struct tree_node *service)
{
    struct tree_node *variables = environment_new(service);
    g_autofree char *image = interpolated(text_at(service, "image", ""));
    if (image_broker(image) != 0)
        image_version_put(import, image, node_at(service, "image")->at);
    else
        notes_add(import->notes, service->at, "its image is unknown, so its name makes it a node", "service", name,
                  NULL);
    files_note(import, name, service);
    variables_note(import, variables);
    if (import->broker == BROKER_NATS)
        nats_command_note(import, name, service);
    bool only_controls = import->broker == BROKER_KAFKA && kafka_variables_read(import, variables);
    tree_free(variables);
    return only_controls;
}

static void compose_read(struct import *import, const struct document *document)
{
    const struct tree_node *services = services_of(document), *name;
    gint64 nodes = 0, controllers = 0;
    for (guint i = 0; (name = item_at(services, i)) != NULL; i += 2) {
        const struct tree_node *service = item_at(services, i + 1);
        unsigned broker = service_broker(name, service);
        if (broker != 0 && broker != import->broker) {
            notes_add(import->notes, name->at, "a scenario has one broker, so others are left out", "service",
                      name->text, NULL);
        } else if (broker != 0 && is_tool(service)) {
            notes_add(import->gaps, name->at, "a command that can create or change queues is not read", "service",
                      name->text, NULL);
        } else if (broker != 0) {
            gint64 count =
                import_number(import, service, "deploy.replicas", import_number(import, service, "scale", 1));
            *(node_read(import, name->text, service) ? &controllers : &nodes) += CLAMP(count, 0, G_MAXINT32);
        }
    }
    if (has_any(document_root(document), "include"))
        notes_add(import->gaps, services->at, "a node can get settings from files that are not read", "field",
                  "include", NULL);
    if (nodes > 1 && import->broker != BROKER_KAFKA)
        problem_note(
            &import->problems, services->at, true,
            "the %" G_GINT64_FORMAT " containers are taken as one cluster: otherwise add --set cluster.nodes=1", nodes);
    if (nodes > 0)
        import_nodes_put(import, nodes, services->at);
    if (controllers > 0)
        put_count(import->deployment, "controllers", (guint64)controllers);
}

const struct import_format format_compose = {
    .name = "compose",
    .title = "Docker Compose",
    .recognize = compose_recognize,
    .read = compose_read,
    .signs = "^services:",
};
