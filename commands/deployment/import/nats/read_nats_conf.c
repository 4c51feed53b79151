/* Reads the configuration file of a NATS server for `crashq import`. Keys, their other names and their defaults are
 * those of server/opts.go in nats-server 2.14.5. Each file that no other one includes is a server.
 * The deployment keeps these files by their names, under `with-jetstream` and `without-jetstream`.
 *
 * The settings of the import get `jetstream`, `store_dir`, `max_file`, `max_mem`, and `sync`: the nanoseconds until an
 * fsync, or 0 for one before each confirm. nats.c applies them. */
#include <string.h>

#include "commands/deployment/import/internal.h"
#include "models/base/limits.h"
#include "models/base/units.h"
#include "sim/scenario/yaml/value.h"

/* In YAML, a key at the margin can have its value in the next lines. */
static unsigned conf_recognize(const struct document *document)
{
    static const char signs[] =
        "(?i)(^|\\A\\s*[{])[ \\t]*\"?(jetstream\"?\\s*[:=]?\\s*([{$]|\"?(en|dis)abled?|true|false|on|off|yes|no)|"
        "(cluster|leafnodes|gateway|accounts|authorization)\\s*=?\\s*[{]|cluster\"?:\\s*[{][^{}]*\\broutes\\b|"
        "(server_name|store_dir)\"?[ \\t]*[:=]|(port|listen)\"?[ \\t]*[:= ].*4222)";
    return document->is_text && document_matches(document, signs) && format_helm.recognize(document) == 0 &&
                   !document_matches(document, "^[\\w.-]+:[ \\t]*(#.*)?\\n(?:[ \\t]*(#.*)?\\n)*+(-|[ \\t]+[^\\s{\\[])|"
                                               "^(services|spring)[:.]|^#!|"
                                               "\\bapiVersion\"?:|\"(server_id|services)\"")
               ? BROKER_NATS
               : 0;
}

/* The server reads keys in any case. `names`: "sync|sync_interval". */
static const struct tree_node *member_of(const struct tree_node *map, const char *names)
{
    g_auto(GStrv) each = g_strsplit(names, "|", -1);
    const struct tree_node *found = NULL;
    for (guint i = 0; item_at(map_at(map, ""), i) != NULL; i += 2)
        for (char **name = each; *name != NULL; name++)
            found = g_ascii_strcasecmp(item_at(map, i)->text, *name) == 0 ? item_at(map, i + 1) : found;
    return found;
}

/* The same, but NULL for a variable of the environment. */
static const struct tree_node *known_of(struct import *import, const struct tree_node *map, const char *names)
{
    const struct tree_node *value = member_of(map, names);
    if (value == NULL || value->quoted || *text_at(value, "", "") != '$')
        return value;
    g_autofree char *name = g_strndup(names, strcspn(names, "|"));
    notes_add(import->gaps, value->at, "its value comes from the environment, so the import takes the default",
              "setting", name, NULL);
    return NULL;
}

/* ---- JetStream ---- */

static bool is_enabled(struct import *import, const struct tree_node *jetstream)
{
    const struct tree_node *value =
        map_at(jetstream, "") != NULL ? known_of(import, jetstream, "enabled|enable") : jetstream;
    if (value == NULL)
        return jetstream != NULL;
    if (!text_matches(text_at(value, "", ""), "(?i)\\A((en|dis)abled?|true|false|yes|no|on|off)\\z"))
        problem_add(&import->problems, value->at, "'jetstream' must be enabled, disabled, or a block in braces");
    return text_matches(text_at(value, "", ""), "(?i)\\A(en|true|yes|on)");
}

/* Negative: the default. */
static gint64 sync_ns(struct import *import, const struct tree_node *value)
{
    const char *text = text_at(value, "", "");
    gint64 seconds = 0;
    int64_t ns = 0;
    if (value == NULL || g_str_equal(text, "0"))
        return -1;
    if (g_ascii_strcasecmp(text, "always") == 0)
        return 0;
    if (!value->quoted && g_ascii_string_to_signed(text, 10, 1, G_MAXINT64, &seconds, NULL)) {
        problem_note(&import->problems, value->at, true,
                     "the server reads this 'sync_interval' as %s seconds: minutes need quotes, as in \"2m\"", text);
        return (gint64)product_of((guint64)seconds, NS_PER_S);
    }
    g_autofree char *problem = value_duration(text, &ns);
    if (problem != NULL || !text_matches(text, "\\A([0-9.]+([nuµm]*s|m|h))+\\z"))
        problem_add(&import->problems, value->at, "'sync_interval' must be always, or a duration such as \"30s\"");
    return ns > 0 ? ns : -1;
}

/* A stream has one fsync for all replicas, so it gets the latest one. That of the default depends on the version. */
static void sync_put(struct import *import, const struct tree_node *value, bool is_first)
{
    gint64 own = sync_ns(import, value), others = import_number(import, import->settings, "sync", -1);
    gint64 usual = 120 * NS_PER_S;
    if (!is_first && own != others) {
        notes_add(import->gaps, value != NULL ? value->at : NOWHERE,
                  "the servers differ, and the longest time counts for all", "setting", "sync_interval", NULL);
        own = (own < 0 ? usual : own) > (others < 0 ? usual : others) ? own : others;
    }
    tree_remove(import->settings, "sync");
    if (own >= 0)
        put_count(import->settings, "sync", (guint64)own);
}

/* If the servers differ, the import keeps the least safe setting. */
static void jetstream_read(struct import *import, const struct tree_node *root, bool is_first)
{
    static const char *const limits[][2] = {{"max_file", "max_file_store|max_file"},
                                            {"max_mem", "max_memory_store|max_mem_store|max_mem"}};
    const struct tree_node *jetstream = known_of(import, root, "jetstream");
    const struct tree_node *store = known_of(import, jetstream, "store_dir|storedir|store");
    if (store != NULL && member_of(root, "store_dir|storedir") != NULL)
        import_unread(import, store->at,
                      "NATS does not start with a second 'store_dir' outside 'jetstream': remove it");
    store = store != NULL ? store : known_of(import, root, "store_dir|storedir");
    if (is_first || !is_temporary(text_of(import->settings, "store_dir", "")))
        put_text_at(import->settings, "store_dir", text_at(store, "", "/tmp/nats"), (store != NULL ? store : root)->at);
    const char *others = text_of(import->deployment, "stores", NULL);
    g_autofree char *stores = g_strconcat(text_at(store, "", "/tmp/nats"), others != NULL ? "," : NULL, others, NULL);
    put_text(import->deployment, "stores", stores);
    sync_put(import, known_of(import, jetstream, "sync_interval|sync"), is_first);
    for (size_t i = 0; i < G_N_ELEMENTS(limits); i++) {
        const struct tree_node *limit = member_of(jetstream, limits[i][1]);
        if (limit != NULL && text_matches(text_at(limit, "", "?"), "\\A(0+[KMGT]?)?\\z"))
            put_text_at(import->settings, limits[i][0], "0", limit->at);
        else if (limit != NULL)
            notes_add(import->notes, limit->at, "a full store rejects publishes, which is not simulated", "setting",
                      limits[i][0], NULL);
    }
}

/* ---- the cluster ---- */

/* Whether a route without scheme and user leads to the server of this file. */
static bool is_own(const char *address, const struct tree_node *root, const struct tree_node *cluster)
{
    const char *name = text_at(member_of(root, "server_name"), "", "");
    const char *listen = text_at(member_of(cluster, "listen|port"), "", "");
    const char *port = strrchr(listen, ':') != NULL ? strrchr(listen, ':') + 1 : listen;
    if (text_matches(address, "\\A(localhost|127\\.0\\.0\\.1):"))
        return g_str_equal(strrchr(address, ':') + 1, port);
    return *name != '\0' && g_str_has_prefix(address, name) && strchr(".:", address[strlen(name)]) != NULL;
}

/* Routes can name all servers, the others, or only a seed. Clusters have odd sizes, so an odd number of more than one
 * is taken to include this server. */
static guint servers_least(const struct tree_node *root, const struct tree_node *cluster,
                           const struct tree_node *routes)
{
    g_autoptr(GHashTable) addresses = g_hash_table_new(g_str_hash, g_str_equal);
    bool has_own = false;
    for (guint i = 0; item_at(routes, i) != NULL && g_hash_table_size(addresses) <= NODES_MAX; i++) {
        const char *address = text_at(item_at(routes, i), "", "");
        address =
            strrchr(address, '/') != NULL && !g_str_has_suffix(address, "/") ? strrchr(address, '/') + 1 : address;
        address = strrchr(address, '@') != NULL ? strrchr(address, '@') + 1 : address;
        if (g_hash_table_add(addresses, (char *)address))
            has_own |= is_own(address, root, cluster);
    }
    guint count = g_hash_table_size(addresses);
    return has_own || (count > 1 && count % 2 == 1) ? count : count + 1;
}

/* In a mixed cluster, the routes also name the servers without JetStream. */
static void cluster_read(struct import *import, const struct tree_node *root, guint servers, bool is_mixed)
{
    const struct tree_node *cluster = map_at(known_of(import, root, "cluster"), "");
    const struct tree_node *routes = list_at(known_of(import, cluster, "routes"), "");
    if (cluster == NULL) {
        put_text_at(import->deployment, "standalone", "true", root->at);
        return;
    }
    struct tree_node *missing = collection_in(import->deployment, "missing", TREE_MAP); /* a command can have them */
    if (member_of(root, "server_name") == NULL)
        put_text_at(missing, "server_name", "true", cluster->at);
    if (member_of(cluster, "name") == NULL && member_of(root, "gateway") == NULL)
        put_text_at(missing, "cluster.name", "true", cluster->at);
    if (member_of(cluster, "routes") == NULL && member_of(root, "gateway|leafnodes|leaf") == NULL)
        put_text_at(missing, "cluster.routes", "true", cluster->at);
    guint least = is_mixed ? servers : MAX(servers_least(root, cluster, routes), servers);
    if (item_at(routes, 0) != NULL)
        put_text(import->deployment, "joined", "true");
    if (least > 1)
        import->nodes_seen = MAX(import->nodes_seen, MIN(least, NODES_MAX));
}

/* ---- the file ---- */

/* The server accepts an unknown key if it serves as a variable. */
static void variables_blank(struct tree_node *map, const struct tree_node *variables)
{
    for (guint i = 0; item_at(map_at(map, ""), i) != NULL; i += 2) {
        g_autofree char *variable = g_strdup_printf("%u:%s", item_at(map, i + 1)->at.line, item_at(map, i)->text);
        if (tree_get(variables, variable) != NULL)
            put_text(map, item_at(map, i)->text, "");
        else
            variables_blank(map->items->pdata[i + 1], variables);
    }
}

static void conf_read(struct import *import, const struct document *document)
{
    struct tree_node *root = nats_tree_read(import, document);
    bool is_included = false;
    for (guint i = 0; i < import->documents->len; i++)
        is_included |= nats_includes(import->documents->pdata[i], document);
    if (root != NULL && !is_included) {
        bool stores = is_enabled(import, known_of(import, root, "jetstream"));
        tree_put(collection_in(import->deployment, stores ? "with-jetstream" : "without-jetstream", TREE_MAP),
                 document->name, tree_copy(root));
        variables_blank(root, map_at(import->deployment, "variables"));
        keys_note(import, keys_of_nats_conf, "setting", root);
    }
    tree_free(root);
}

/* Only the servers with JetStream hold streams, so only they are nodes. If there is none, the command of a container
 * may still enable it. */
void nats_servers_choose(struct import *import)
{
    const struct tree_node *servers = map_at(import->deployment, "with-jetstream"), *root;
    const struct tree_node *others = map_at(import->deployment, "without-jetstream");
    if (servers == NULL && others != NULL) {
        servers = g_steal_pointer(&others);
        put_text_at(import->settings, "jetstream", "false", item_at(servers, 1)->at);
    }
    for (guint i = 0; (root = item_at(servers, 2 * i + 1)) != NULL; i++) {
        jetstream_read(import, root, i == 0);
        cluster_read(import, root, i + 1, others != NULL);
    }
    for (guint i = 0; (root = item_at(others, i + 1)) != NULL; i += 2) {
        g_autofree char *name = g_path_get_basename(item_at(others, i)->text);
        notes_add(import->notes, root->at, ONLY_FORWARDS, "file", name, NULL);
    }
}

const struct import_format format_nats_conf = {
    .name = "nats-conf",
    .title = "the configuration of a NATS server",
    .recognize = conf_recognize,
    .read = conf_read,
};
