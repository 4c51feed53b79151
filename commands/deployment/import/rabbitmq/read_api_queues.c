/* Reads a saved reply to RabbitMQ's GET /api/queues for `crashq import`: the list, a page of it, or one queue.
 *
 * A queue that no other file declares becomes an entry of the definitions. The answer has the values of its policies,
 * but not their patterns, so these values become a policy whose pattern lists its queues. Members, consumers and rates
 * are no part of definitions, and go to `observed`. */
#include <math.h>
#include <string.h>

#include "commands/deployment/import/facts.h"
#include "models/base/limits.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/yaml/yaml_tree.h"

enum { PATTERN_MAX_BYTES = 16000 /* PCRE2 can compile it */ };

struct listing {
    struct import *import;
    GHashTable *declared; /* names_identity() of the queues of the other files */
    GHashTable *policies; /* the same of their policies, and of those that are added */
    GHashTable *reported; /* host, name and values of a policy -> its entry */
    GHashTable *nodes, *leaders;
    gint64 priority; /* above those of the other files */
    bool hostless;   /* the other files are the export of this virtual host, and do not name it */
};

static const struct tree_node *queue_at(const struct tree_node *root, guint index)
{
    const struct tree_node *list = list_at(root, "items") != NULL ? list_at(root, "items") : list_at(root, "");
    return list != NULL ? item_at(list, index) : index == 0 ? root : NULL;
}

static unsigned api_recognize(const struct document *document)
{
    const struct tree_node *first = queue_at(document_root(document), 0);
    bool is_queue = has_any(first, "name|consumers") && has_any(first, "vhost") && has_any(first, "durable") &&
                    !text_matches(text_at(first, "type", ""), "^(direct|fanout|topic|headers|x-.*)$") &&
                    (!has_any(first, "internal") || has_any(first, "consumers|messages"));
    return document->is_json && is_queue ? BROKERS_OF_AMQP : 0;
}

static const char *host_in(const struct listing *listing, const struct tree_node *entry)
{
    return listing->hostless ? "/" : text_at(entry, "vhost", "/");
}

static void identities_add(GHashTable *set, const struct tree_node *list)
{
    const struct tree_node *entry;
    for (guint i = 0; (entry = item_at(list, i)) != NULL; i++)
        g_hash_table_add(set, names_identity(text_at(entry, "vhost", "/"), text_at(entry, "name", "")));
}

static void others_survey(struct listing *listing, const struct tree_node *root)
{
    const struct tree_node *definitions = listing->import->root, *entry;
    const struct tree_node *first = item_at(list_at(definitions, "queues"), 0);
    listing->hostless = first != NULL && !has_any(first, "vhost");
    for (guint i = 1; (entry = queue_at(root, i)) != NULL; i++)
        if (!g_str_equal(text_at(entry, "vhost", "/"), text_at(queue_at(root, 0), "vhost", "/")))
            listing->hostless = false;
    identities_add(listing->declared, list_at(definitions, "queues"));
    identities_add(listing->policies, list_at(definitions, "policies"));
    for (guint i = 0; (entry = item_at(list_at(definitions, "policies"), i)) != NULL; i++) {
        gint64 priority = 0;
        if (has_any(entry, "priority") && number_read(node_at(entry, "priority"), &priority))
            listing->priority = MAX(listing->priority, MIN(priority, G_MAXINT32) + 1);
    }
}

/* ---- policies ---- */

static struct tree_node *policy_new(struct listing *listing, const struct tree_node *queue, const char *own)
{
    g_autofree char *name = g_strdup(own);
    for (guint number = g_hash_table_size(listing->policies);
         !g_hash_table_add(listing->policies, names_identity(host_in(listing, queue), name)); number++) {
        g_free(name);
        name = g_strdup_printf("%s~%u", own, number);
    }
    struct tree_node *policy = import_entry_add(listing->import, "policies", queue->at);
    put_text_at(policy, "name", name, queue->at);
    if (!listing->hostless)
        put_text_at(policy, "vhost", host_in(listing, queue), queue->at);
    put_text(policy, "apply-to", "queues");
    put_count(policy, "priority", (guint64)listing->priority);
    put_from(policy, "definition", queue, "effective_policy_definition");
    put_text(policy, "reported", "true");
    return policy;
}

static void policy_report(struct listing *listing, const struct tree_node *queue, const char *own)
{
    g_autofree char *values = tree_inline(map_at(queue, "effective_policy_definition"));
    g_autofree char *identity = names_identity(host_in(listing, queue), own);
    g_autofree char *valid = g_utf8_make_valid(text_at(queue, "name", ""), -1);
    g_autofree char *escaped = g_regex_escape_string(valid, -1);
    char *key = g_strconcat(identity, "\n", values, NULL);
    struct tree_node *policy = g_hash_table_lookup(listing->reported, key);
    const char *known = text_at(policy, "pattern", "");
    bool is_new = policy == NULL || strlen(known) > PATTERN_MAX_BYTES;
    g_autofree char *pattern = is_new
                                   ? g_strdup_printf("^(%s)$", escaped)
                                   : g_strdup_printf("%.*s|%s)$", (int)(strlen(known) - strlen(")$")), known, escaped);
    policy = is_new ? policy_new(listing, queue, own) : policy;
    put_text_at(policy, "pattern", pattern, queue->at);
    g_hash_table_insert(listing->reported, key, policy);
}

/* Policies that another file declares apply by their patterns. */
static void policy_read(struct listing *listing, const struct tree_node *queue, GHashTable *declared_policies)
{
    struct import *import = listing->import;
    const char *own = text_at(queue, "policy", ""), *of_operator = text_at(queue, "operator_policy", "");
    const char *name = text_at(queue, "name", "");
    g_autofree char *identity = names_identity(host_in(listing, queue), own);
    bool has_own = *own == '\0' || g_hash_table_contains(declared_policies, identity);
    bool has_operators = *of_operator == '\0' || has_any(import->root, "parameters|operator_policies");
    bool has_values = item_at(map_at(queue, "effective_policy_definition"), 0) != NULL;
    if (has_own && has_operators && (*own != '\0' || *of_operator != '\0' || !has_values))
        return;
    if (!has_values) {
        notes_add(import->gaps, queue->at, "the file lacks the values of a policy, so add the exported definitions",
                  "queue", name, *own != '\0' ? own : of_operator);
        return;
    }
    own = *own != '\0' ? own : *of_operator != '\0' ? of_operator : "effective";
    policy_report(listing, queue, own);
    notes_add(import->notes, queue->at,
              "the file has the values of a policy but not its pattern, so it applies to the listed queues only",
              "name", own, NULL);
}

/* ---- queues ---- */

static void entry_add(struct listing *listing, const struct tree_node *queue)
{
    static const char *const copied[] = {"name", "vhost", "durable", "auto_delete", "type", "arguments"};
    struct tree_node *entry = import_entry_add(listing->import, "queues", queue->at);
    for (size_t i = 0; i < G_N_ELEMENTS(copied); i++)
        put_from(entry, copied[i], queue, copied[i]);
    if (listing->hostless)
        tree_remove(entry, "vhost");
    if (!has_any(entry, "type|arguments.x-queue-type")) /* versions with a default type also report the type */
        put_text_at(entry, "type", "classic", queue->at);
}

static void nodes_add(GHashTable *set, const struct tree_node *nodes)
{
    if (nodes != NULL && nodes->kind == TREE_TEXT && *nodes->text != '\0')
        g_hash_table_add(set, nodes->text);
    for (guint i = 0; item_at(nodes, i) != NULL; i++)
        nodes_add(set, item_at(nodes, i));
}

static void rate_observe(struct import *import, struct tree_node *observed, const struct tree_node *queue)
{
    static const char path[] = "message_stats.publish_details.rate";
    const struct tree_node *value = node_at(queue, path);
    const char *text = value != NULL ? text_at(value, "", "") : "0";
    char *end;
    double rate = g_ascii_strtod(text, &end);
    if (end == text || *end != '\0' || !(rate >= 0 && rate <= 1e9)) {
        problem_add(&import->problems, value != NULL ? value->at : queue->at, "'%s' must be a number of messages",
                    path);
    } else if (rate > 0) {
        g_autofree char *written = decimal_text((guint64)fmax(round(rate * 1000), 1), 3);
        put_text(observed, "rate", written);
    }
}

/* Equal consumers form a group, with their `count`, and their `ack` or `prefetch`. */
static void consumers_observe(struct import *import, struct tree_node *observed, const struct tree_node *queue)
{
    struct tree_node *groups = collection_in(observed, "groups", TREE_MAP);
    const struct tree_node *consumer;
    for (guint i = 0; (consumer = item_at(list_at(queue, "consumer_details"), i)) != NULL; i++) {
        bool acknowledges = import_flag(import, consumer, "ack_required", true);
        gint64 prefetch = MAX(import_number(import, consumer, "prefetch_count", -1), -1);
        g_autofree char *kind = acknowledges ? g_strdup_printf("%" G_GINT64_FORMAT, prefetch) : g_strdup("auto");
        struct tree_node *group = collection_in(groups, kind, TREE_MAP);
        put_count(group, "count", (guint64)import_number(import, group, "count", 0) + 1);
        put_text(group, acknowledges ? "prefetch" : "ack", kind);
    }
    double unacknowledged = g_ascii_strtod(text_at(queue, "message_stats.deliver_no_ack_details.rate", "0"), NULL) +
                            g_ascii_strtod(text_at(queue, "message_stats.get_no_ack_details.rate", "0"), NULL);
    if (unacknowledged > 0 && tree_get(groups, "auto") == NULL)
        notes_add(import->gaps, queue->at,
                  "a client takes messages without acknowledgements, but the file does not list it", "queue",
                  text_at(queue, "name", ""), NULL);
}

static void state_observe(struct listing *listing, const struct tree_node *queue, const char *identity)
{
    struct import *import = listing->import;
    const char *name = text_at(queue, "name", "");
    struct tree_node *observed = tree_collection(TREE_MAP, queue->at);
    gint64 messages = import_number(import, queue, "messages", 0);
    gint64 bytes = import_number(import, queue, "message_bytes", 0);
    rate_observe(import, observed, queue);
    if (list_length(queue, "members") > 0)
        put_count(observed, "replicas", list_length(queue, "members"));
    if (has_any(queue, "consumers"))
        put_count(observed, "consumers", (guint64)MAX(import_number(import, queue, "consumers", 0), 0));
    consumers_observe(import, observed, queue);
    if (messages > 0 && bytes >= messages)
        put_count(observed, "size", (guint64)(bytes / messages));
    tree_put(import->observed, identity, observed);
    if (messages > 0)
        notes_add(import->notes, queue->at, "the scenario begins without the stored messages", "queue", name,
                  text_at(queue, "messages", NULL));
    bool lacks_members =
        list_at(queue, "online") != NULL && list_length(queue, "online") < list_length(queue, "members");
    bool lacks_mirrors = list_at(queue, "synchronised_slave_nodes") != NULL &&
                         list_length(queue, "synchronised_slave_nodes") < list_length(queue, "slave_nodes");
    if (lacks_members || lacks_mirrors ||
        text_matches(text_at(queue, "state", ""), "^(down|crashed|stopped|minority)$"))
        notes_add(import->gaps, queue->at, "a replica is down or out of sync, but the scenario begins with all in sync",
                  "queue", name, NULL);
    import->looks_old |= has_any(queue, "backing_queue_status|slave_nodes|recoverable_slaves");
    nodes_add(listing->leaders, node_at(queue, "node"));
    static const char *const places[] = {"node", "members", "slave_nodes", "recoverable_slaves"};
    for (size_t i = 0; i < G_N_ELEMENTS(places); i++)
        nodes_add(listing->nodes, node_at(queue, places[i]));
}

static void queue_read(struct listing *listing, const struct tree_node *queue, GHashTable *declared_policies)
{
    struct import *import = listing->import;
    const char *name = text_at(queue, "name", NULL);
    if (name == NULL) {
        problem_add(&import->problems, queue->at, "a queue of /api/queues needs a 'name'");
        return;
    }
    if (import_flag(import, queue, "exclusive", false)) {
        notes_add(import->gaps, queue->at, "an exclusive queue ends with its connection, and is left out", "queue",
                  name, NULL);
        return;
    }
    g_autofree char *identity = names_identity(host_in(listing, queue), name);
    if (tree_get(import->observed, identity) != NULL)
        notes_add(import->gaps, queue->at, "it is listed again, and its last state counts", "queue", name, NULL);
    if (g_hash_table_add(listing->declared, g_strdup(identity))) {
        entry_add(listing, queue);
        if (!has_any(queue, "arguments"))
            notes_add(import->gaps, queue->at, "the file lacks the arguments, so ask the API without 'columns'",
                      "queue", name, NULL);
    }
    policy_read(listing, queue, declared_policies);
    state_observe(listing, queue, identity);
}

static void api_read(struct import *import, const struct document *document)
{
    const struct tree_node *root = document_root(document), *queue;
    g_autoptr(GHashTable) declared = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) policies = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) declared_policies = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) reported = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    g_autoptr(GHashTable) nodes = g_hash_table_new(g_str_hash, g_str_equal);
    g_autoptr(GHashTable) leaders = g_hash_table_new(g_str_hash, g_str_equal);
    struct listing listing = {import, declared, policies, reported, nodes, leaders, .priority = 0};
    others_survey(&listing, root);
    for (guint i = 0; (queue = item_at(list_at(import->root, "policies"), i)) != NULL; i++)
        if (!has_any(queue, "reported"))
            g_hash_table_add(declared_policies,
                             names_identity(text_at(queue, "vhost", "/"), text_at(queue, "name", "")));
    for (guint i = 0; (queue = queue_at(root, i)) != NULL; i++)
        queue_read(&listing, queue, declared_policies);
    gint64 all = import_number(import, root, "total_count", 0);
    if (all > list_length(root, "items"))
        import_unread(import, document_place(document, 1),
                      "a page of /api/queues has %u of %" G_GINT64_FORMAT " queues: ask the API without 'page'",
                      list_length(root, "items"), all);
    if (!import->has_export && !has_any(import->root, "bindings"))
        problem_note(&import->problems, document_place(document, 1), true,
                     "/api/queues has no exchanges and bindings: add the exported definitions to get them");
    import->has_spread_leaders |= g_hash_table_size(leaders) > 1;
    import->nodes_seen = MAX(import->nodes_seen, MIN(g_hash_table_size(nodes), NODES_MAX));
    import->lists_operator_policies = true;
}

const struct import_format format_api_queues = {
    .name = "api-queues",
    .title = "/api/queues",
    .recognize = api_recognize,
    .read = api_read,
    .signs = "\"(effective_policy_definition|message_stats|messages_ready)\"\\s*:",
};
