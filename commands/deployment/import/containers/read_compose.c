/* Reads a Docker Compose file for `crashq import`: each service with the image of a broker becomes a node. The file
 * names their version, and the variables of Kafka's images are its settings. A variable of Compose has its default,
 * ${NAME:-DEFAULT}; crashq does not look at its own environment, so such a default is a guess. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define UNREAD_COMMAND "a command that can change queues or settings is not read"

static const struct tree_node *services_of(const struct document *document)
{
    const struct tree_node *root = document_root(document), *first = item_at(map_at(root, ""), 1);
    if (has_any(root, "services"))
        return map_at(root, "services");
    return text_at(first, "image", NULL) != NULL && list_at(first, "ports") != NULL ? root : NULL; /* version 1 */
}

char *compose_interpolated(const char *text)
{
    g_autoptr(GRegex) variable = g_regex_new("\\$\\{\\w+:?-([^{}]*)\\}", G_REGEX_RAW, 0, NULL);
    char *result = g_regex_replace(variable, text, -1, 0, "\\1", 0, NULL);
    return result != NULL ? result : g_strdup(text);
}

/* ---- a service ---- */

/* Its variables, from a mapping or from a list of NAME=VALUE. The caller frees the mapping. */
static struct tree_node *environment_new(struct import *import, const struct tree_node *service)
{
    const struct tree_node *given = node_at(service, "environment"), *item;
    struct tree_node *variables = tree_collection(TREE_MAP, service->at);
    for (guint i = 0; (item = item_at(given, i)) != NULL; i += given->kind == TREE_MAP ? 2 : 1) {
        const char *text = text_at(item, "", "");
        size_t length = strcspn(text, "=");
        g_autofree char *name = g_strndup(text, length);
        const char *written =
            given->kind == TREE_MAP ? text_at(item_at(given, i + 1), "", "") : text + length + (text[length] == '=');
        g_autofree char *value = compose_interpolated(written);
        if (!text_matches(name, "\\A([A-Z][A-Z0-9_]*|[A-Za-z]+[_.][\\w.]+)\\z"))
            continue;
        if (*value != '\0')
            put_text_at(variables, name, value, item->at);
        if ((*written == '\0' || strchr(written, '$') != NULL) && text_matches(name, DECIDING_VARIABLES))
            notes_add(import->gaps, item->at, "the environment can set it, so save 'docker compose config'", "variable",
                      name, NULL);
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

#define TOOLS                                                                                                          \
    "kafka-(topics|console|configs|acls|mirror)|zookeeper-server|connect-(dist|stand)|kafka-ready|rabbitmq(admin|ctl)" \
    "|"                                                                                                                \
    "lavinmqctl|tail -f|sleep infinity"
#define JOINS "rabbitmqctl +join_cluster" /* without the name of another node */

/* A service can use the image of the broker for its tools. */
static bool is_tool(const struct tree_node *service)
{
    g_autofree char *command = command_new(service);
    return text_matches(command, TOOLS) &&
           !text_matches(command, "kafka-server-start|docker/run|run\\.sh|start-kafka|rabbitmq-server|" JOINS);
}

/* An image that the user builds has no known name, so the name of its service counts. */
static unsigned service_broker(const struct tree_node *name, const struct tree_node *service)
{
    g_autofree char *image = compose_interpolated(text_at(service, "image", ""));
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

/* ---- the nodes of each broker ---- */

static void options_note(struct import *import, const struct tree_node *service, const char *command)
{
    g_auto(GStrv) parts = g_regex_split_simple("\\s--?([a-zA-Z][a-zA-Z_-]*)(?=[\\s=]|\\z)", command, G_REGEX_RAW, 0);
    for (char **part = parts; part[0] != NULL && part[1] != NULL; part += 2)
        key_note(import, key_rule_find(import, keys_of_command, part[1], service), "option", part[1], service->at);
}

#define JETSTREAM_OPTION " --?(js|jetstream)\\b(?!=false)"

/* How well a service names one of these configuration files of NATS: by the file's name, as the source of a mount, and
 * by its folder. 0: it names none. */
static guint conf_match(const struct import *import, const char *service, const char *files)
{
    const struct tree_node *file;
    guint best = 0;
    for (guint i = 0; (file = item_at(map_at(import->deployment, files), i)) != NULL; i += 2) {
        g_autofree char *folder = g_path_get_dirname(file->text);
        g_autofree char *base = g_path_get_basename(file->text), *parent = g_path_get_basename(folder);
        g_autofree char *name = g_regex_escape_string(base, -1), *place = g_regex_escape_string(parent, -1);
        g_autofree char *named = g_strdup_printf("(?<![\\w.-])%s\\b", name);
        g_autofree char *mounted = g_strdup_printf("/%s:/", name), *in_folder = g_strdup_printf("/%s[/:]", place);
        if (text_matches(service, named))
            best = MAX(best, 1U + text_matches(service, mounted) + text_matches(service, in_folder));
    }
    return best;
}

/* Whether a service is certain to be a NATS server without JetStream. */
static bool only_forwards(const struct import *import, const struct tree_node *service)
{
    g_autofree char *command = command_new(service), *text = tree_inline(service);
    if (import->broker != BROKER_NATS || text_matches(command, JETSTREAM_OPTION "|\\$") ||
        text_matches(text, "JETSTREAM|EXTRA_|env_file|extends"))
        return false;
    if (text_matches(command, "\\A\\s*(\\S*nats-server\\s+)?-") && !text_matches(command, " --?(c|config)[ =]"))
        return true;
    return conf_match(import, text, "without-jetstream") > conf_match(import, text, "with-jetstream");
}

/* The options of a server win over its file. Returns the directory of its streams, which the caller frees. */
static char *nats_command_read(struct import *import, const char *name, const struct tree_node *service,
                               const char *command)
{
    bool has_file = has_any(import->deployment, "with-jetstream|without-jetstream");
    bool reads_file = text_matches(command, " --?(c|config)[ =]") || (has_file && !text_matches(command, "\\S"));
    g_auto(GStrv) store = g_regex_split_simple(" --?(?:sd|store_dir)[ =]+[\"']?([^\\s\"']+)", command, G_REGEX_RAW, 0);
    if (reads_file != has_file)
        notes_add(import->gaps, service->at,
                  has_file ? "its command names no configuration, but the import applies the given one"
                           : "the configuration of its server is not read, so add it to the command",
                  "service", name, NULL);
    g_autofree char *text = tree_inline(service);
    if (has_any(import->deployment, "with-jetstream") && has_any(import->deployment, "without-jetstream") &&
        conf_match(import, text, "with-jetstream") <= conf_match(import, text, "without-jetstream"))
        notes_add(import->gaps, service->at, "it counts as a node, but names no configuration that enables JetStream",
                  "service", name, NULL);
    if (text_matches(command, JETSTREAM_OPTION))
        tree_remove(import->settings, "jetstream");
    else if (!reads_file)
        notes_add(import->gaps, service->at, WITHOUT_JETSTREAM, "service", name, NULL);
    static const char *const options[][2] = {{" --?(n|name|server_name)[ =]", "server_name"},
                                             {" --?cluster_name[ =]", "cluster.name"},
                                             {" --?routes[ =]", "cluster.routes"}};
    for (size_t i = 0; i < G_N_ELEMENTS(options); i++)
        if (text_matches(command, options[i][0]))
            tree_remove(collection_in(import->deployment, "missing", TREE_MAP), options[i][1]);
    if (store[0] != NULL && store[1] != NULL)
        return g_strdup(store[1]);
    return g_strdup(reads_file ? text_of(import->deployment, "stores", NULL) : "/tmp/nats");
}

/* The name of the node is the last part of its directory (rabbit_env.erl at 019cc01e), so another name begins without
 * messages. Docker's image 4.1.6 has RabbitMQ's defaults. Bitnami's has its own (rabbitmq-env.sh in 4.1). NULL:
 * another image. */
static char *rabbitmq_directory(const char *image, const struct tree_node *service, const struct tree_node *variables)
{
    bool is_bitnami = text_matches(image, "(^|/)bitnami\\w*/");
    if (!is_bitnami && !text_matches(image, DOCKER_RABBITMQ))
        return NULL;
    if (has_any(variables, "RABBITMQ_MNESIA_DIR"))
        return g_strdup(text_at(variables, "RABBITMQ_MNESIA_DIR", ""));
    const char *base = text_at(variables, "RABBITMQ_MNESIA_BASE", "/var/lib/rabbitmq/mnesia");
    const char *usual = is_bitnami ? text_at(variables, "RABBITMQ_NODE_NAME", "rabbit@localhost") : "rabbit";
    const char *node = text_at(variables, "RABBITMQ_NODENAME", usual);
    g_autofree char *host = compose_interpolated(text_at(service, "hostname", ""));
    if (!text_matches(text_at(variables, "RABBITMQ_USE_LONGNAME", ""), "(?i)\\A(true|yes|1)\\z"))
        host[strcspn(host, ".")] = '\0';
    return g_strconcat(is_bitnami ? "/bitnami/rabbitmq/mnesia" : base, "/", node,
                       strchr(node, '@') == NULL ? "@" : NULL, host, NULL);
}

/* An option, a variable or a file can name another directory than that of the image. */
static const char *lavinmq_directory(const struct import *import, const char *command,
                                     const struct tree_node *variables)
{
    bool is_named = text_matches(command, " (-D|--data-dir)") || has_any(variables, "LAVINMQ_DATADIR");
    for (guint i = 0; i < import->documents->len; i++)
        is_named |= document_matches(import->documents->pdata[i], "^\\s*data_dir\\s*=(?!\\s*/var/lib/lavinmq\\s*$)");
    return is_named ? NULL : "/var/lib/lavinmq";
}

/* ---- the file ---- */

/* Returns whether the service is only a controller. */
static bool node_read(struct import *import, const char *name, const struct tree_node *service,
                      const struct tree_node *file)
{
    struct tree_node *variables = environment_new(import, service), *settings = NULL;
    g_autofree char *image = compose_interpolated(text_at(service, "image", "")), *command = command_new(service),
                    *own = NULL;
    const char *directories = NULL;
    if (image_broker(image) != 0)
        image_version_put(import, image, node_at(service, "image")->at);
    else
        notes_add(import->gaps, service->at, "its image is unknown, so its name makes it a node", "service", name,
                  NULL);
    if (import->broker == BROKER_KAFKA) {
        settings = kafka_variables_read(import, image, variables, &directories);
        kafka_settings_add(import, settings, "containers");
    } else if (import->broker == BROKER_NATS) {
        directories = own = nats_command_read(import, name, service, command);
    } else if (import->broker == BROKER_RABBITMQ) {
        directories = own = rabbitmq_directory(image, service, variables);
    } else {
        directories = lavinmq_directory(import, command, variables);
    }
    if (text_matches(command, JOINS "| --?routes[ =]") ||
        has_any(variables, "RABBITMQ_CLUSTER_NODE_NAME|NATS_CLUSTER_ROUTES|NATS_CLUSTER_SEEDS"))
        put_text(import->deployment, "joined", "true");
    if (text_matches(command, "--override|--ram\\b|\\.properties|kafka-(topics|configs)|rabbitmqadmin|set_\\w*policy|"
                              "import_definitions"))
        notes_add(import->gaps, service->at, UNREAD_COMMAND, "service", name, NULL);
    keys_note(import, keys_of_service, "field", service);
    mounts_note(import, &(struct container){name, image, directories, service, file});
    if (import->broker != BROKER_KAFKA)
        keys_note(import, keys_of_environment, "variable", variables);
    if (import->broker == BROKER_NATS || import->broker == BROKER_LAVINMQ)
        options_note(import, service, command);
    bool only_controls = kafka_only_controls(settings);
    tree_free(settings);
    tree_free(variables);
    return only_controls;
}

static bool any_stores(const struct import *import, const struct tree_node *services)
{
    for (guint i = 0; item_at(services, i) != NULL; i += 2) {
        const struct tree_node *service = item_at(services, i + 1);
        if (service_broker(item_at(services, i), service) == import->broker && !only_forwards(import, service))
            return true;
    }
    return false;
}

static void compose_read(struct import *import, const struct document *document)
{
    const struct tree_node *services = services_of(document), *file = document_root(document), *name;
    gint64 nodes = 0, controllers = 0;
    bool stores = any_stores(import, services);
    tree_remove(import->deployment, "volume-users"); /* another file can be that of another machine */
    for (guint i = 0; (name = item_at(services, i)) != NULL; i += 2) {
        const struct tree_node *service = item_at(services, i + 1);
        unsigned broker = service_broker(name, service);
        if (broker != 0 && broker != import->broker) {
            notes_add(import->notes, name->at, "a scenario has one broker, so others are left out", "service",
                      name->text, NULL);
        } else if (broker != 0 && is_tool(service)) {
            notes_add(import->gaps, name->at, UNREAD_COMMAND, "service", name->text, NULL);
        } else if (broker != 0 && only_forwards(import, service) && stores) {
            notes_add(import->notes, name->at, ONLY_FORWARDS, "service", name->text, NULL);
            import->nodes_seen = 0; /* the routes have counted it */
        } else if (broker != 0) {
            gint64 count =
                import_number(import, service, "deploy.replicas", import_number(import, service, "scale", 1));
            *(node_read(import, name->text, service, file) ? &controllers : &nodes) += CLAMP(count, 0, G_MAXINT32);
        }
    }
    if (has_any(file, "include"))
        notes_add(import->gaps, services->at, "a node depends on files or options that are not read", "field",
                  "include", NULL);
    g_autofree char *count = g_strdup_printf("%" G_GINT64_FORMAT, nodes);
    put_text(import->deployment, "contained", "true");
    if (nodes > 1 && import->broker != BROKER_KAFKA)
        put_text_at(import->deployment, "containers", count, services->at);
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
