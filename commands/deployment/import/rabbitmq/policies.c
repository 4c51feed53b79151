/* Reads RabbitMQ's policies for `crashq import`, and finds the policy that applies to a queue or an exchange: the match
 * with the highest priority in its virtual host. It also warns about unused policies. */
#include <string.h>

#include "commands/deployment/import/internal.h"

struct policy {
    const char *name;
    guint name_hash;
    const struct tree_node *entry, *definition;
    gint64 priority;
    enum policy_owner owner;
    unsigned targets;
    bool used;
    GRegex *pattern;
    const char *prefix; /* of all matching names; saves most matches if each queue has a policy of its own */
    size_t prefix_length;
};

static void policy_clear(void *policy)
{
    g_regex_unref(((struct policy *)policy)->pattern);
}

static void prefix_find(struct policy *policy, const char *pattern)
{
    policy->prefix = "";
    if (pattern[0] != '^' || strchr(pattern, '|'))
        return;
    policy->prefix = pattern + 1;
    size_t plain = strspn(policy->prefix, G_CSET_A_2_Z G_CSET_a_2_z G_CSET_DIGITS "_-");
    policy->prefix_length = plain > 0 ? plain - 1 : 0; /* a quantifier can follow the last letter */
}

/* 0: an unknown word. */
static unsigned targets_named(const char *word)
{
    static const struct {
        const char *word;
        unsigned targets;
    } rows[] = {
        {"all", TYPE_ANY | POLICY_FOR_EXCHANGES}, {"queues", TYPE_ANY},     {"classic_queues", TYPE_CLASSIC},
        {"quorum_queues", TYPE_QUORUM},           {"streams", TYPE_STREAM}, {"exchanges", POLICY_FOR_EXCHANGES}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (g_str_equal(word, rows[i].word))
            return rows[i].targets;
    return 0;
}

/* A policy with one key that a type of queue lacks does not match such queues at all, and the next policy applies.
 * These are the `unsupported_policies` of the three types in RabbitMQ 3.10.8, 3.13.7, 4.2.5 and 4.3.5. */
static const struct {
    const char *keys;
    unsigned types;
    unsigned since, before; /* versions; 0: open */
} unsupported[] = {
    {" max-age stream-max-segment-size-bytes initial-cluster-size ", .types = TYPE_CLASSIC | TYPE_QUORUM},
    {" delivery-limit dead-letter-strategy ", .types = TYPE_CLASSIC | TYPE_STREAM},
    {" ha-mode ha-params ha-sync-mode ha-promote-on-shutdown ha-promote-on-failure max-priority queue-mode "
     "queue-master-locator ",
     .types = TYPE_QUORUM | TYPE_STREAM},
    {" expires message-ttl dead-letter-exchange dead-letter-routing-key max-length overflow max-in-memory-length "
     "max-in-memory-bytes ",
     .types = TYPE_STREAM},
    {" max-in-memory-length max-in-memory-bytes target-group-size ", TYPE_CLASSIC | TYPE_STREAM,
     .since = VERSION(3, 11)},
    {" single-active-consumer ", TYPE_QUORUM | TYPE_STREAM, .before = VERSION(4, 0)},
    {" queue-leader-locator ", TYPE_CLASSIC, .before = VERSION(4, 0)},
    {" selector-fields selector-field-max-bytes ", TYPE_ANY, .since = VERSION(4, 3)},
};

bool policy_key_applies(unsigned version, unsigned type, const char *key)
{
    g_autofree char *word = g_strconcat(" ", key, " ", NULL);
    for (size_t row = 0; row < G_N_ELEMENTS(unsupported); row++) {
        bool current =
            version >= unsupported[row].since && (unsupported[row].before == 0 || version < unsupported[row].before);
        if (current && (unsupported[row].types & type) != 0 && strstr(unsupported[row].keys, word) != NULL)
            return false;
    }
    return true;
}

/* Notes the key that keeps the policy from the queue. */
static bool policy_is_supported(struct import *import, const struct policy *policy, unsigned type, const char *queue)
{
    for (guint i = 0; import->broker != BROKER_LAVINMQ && i < policy->definition->items->len; i += 2) {
        const struct tree_node *key = policy->definition->items->pdata[i];
        if (policy_key_applies(import->version, type, key->text))
            continue;
        g_autofree char *reason =
            g_strdup_printf("RabbitMQ skips a whole policy with '%s' for this type of queue", key->text);
        notes_add(import->notes, key->at, reason, "queue", queue, policy->name);
        return false;
    }
    return true;
}

/* A later policy replaces one of the same name. */
static void policy_put(GArray *policies, const struct policy *policy)
{
    for (guint i = 0; *policy->name != '\0' && i < policies->len; i++) {
        const struct policy *other = &g_array_index(policies, struct policy, i);
        if (other->name_hash == policy->name_hash && other->owner == policy->owner &&
            g_str_equal(other->name, policy->name)) {
            g_array_remove_index(policies, i);
            break;
        }
    }
    g_array_append_vals(policies, policy, 1);
}

static void policy_read(struct import *import, GArray *policies, const struct tree_node *entry, enum policy_owner owner)
{
    const struct tree_node *value = tree_get(entry, "value") != NULL ? tree_get(entry, "value") : entry;
    const char *pattern = text_of(value, "pattern", ""), *name = text_of(entry, "name", "");
    struct policy policy = {.name = name,
                            .name_hash = g_str_hash(name),
                            .entry = entry,
                            .definition = tree_get(value, "definition"),
                            .owner = owner,
                            .targets = targets_named(text_of(value, "apply-to", "all"))};
    const char *reason = "its pattern is not a regular expression";
    if (policy.targets == 0)
        reason = "its 'apply-to' is unknown";
    else if (policy.definition == NULL || policy.definition->kind != TREE_MAP)
        reason = "it has no 'definition' with keys and values";
    else if (text_of(value, "priority", NULL) != NULL && !number_read(tree_get(value, "priority"), &policy.priority))
        reason = "its 'priority' is not a whole number";
    else if (g_utf8_validate(pattern, -1, NULL))
        policy.pattern = g_regex_new(pattern, 0, 0, NULL);
    if (policy.pattern == NULL) {
        g_autofree char *shown = problem_shown(name);
        import_unread(import, entry->at, "policy '%s' is left out: %s", shown, reason);
        return;
    }
    prefix_find(&policy, pattern);
    policy_put(policies, &policy);
}

/* A new virtual host begins with the operator policies of rabbitmq.conf. */
static GArray *policies_of(struct import *import, const struct tree_node *entry)
{
    const char *host = host_of(import, entry);
    GArray *policies = g_hash_table_lookup(import->policies, host);
    if (policies != NULL)
        return policies;
    policies = g_array_new(FALSE, FALSE, sizeof(struct policy));
    g_array_set_clear_func(policies, policy_clear);
    g_hash_table_insert(import->policies, g_strdup(host), policies);
    g_autofree char *valid = g_utf8_make_valid(host, -1);
    for (guint i = 1; i < import->defaults.policies->items->len; i += 2) {
        const struct tree_node *preset = import->defaults.policies->items->pdata[i];
        if (g_regex_match_simple(text_of(preset, "vhost-pattern", ""), valid, 0, 0))
            policy_read(import, policies, preset, POLICY_OF_OPERATOR);
    }
    return policies;
}

void policy_add(struct import *import, const struct tree_node *entry)
{
    policy_read(import, policies_of(import, entry), entry, POLICY_OF_USER);
}

void operator_policy_add(struct import *import, const struct tree_node *entry)
{
    policy_read(import, policies_of(import, entry), entry, POLICY_OF_OPERATOR);
}

/* `skips`: as the broker does, it passes over a policy with a key that the queue does not support. */
static struct policy *policy_best(struct import *import, const struct tree_node *entry, unsigned target,
                                  enum policy_owner owner, bool skips)
{
    const GArray *policies = policies_of(import, entry);
    g_autofree char *name = g_utf8_make_valid(text_of(entry, "name", ""), -1);
    struct policy *best = NULL;
    bool tied = false;
    for (guint i = 0; i < policies->len; i++) {
        struct policy *policy = &g_array_index(policies, struct policy, i);
        if (policy->owner != owner || (policy->targets & target) == 0 || (best && policy->priority < best->priority) ||
            strncmp(name, policy->prefix, policy->prefix_length) != 0 || !g_regex_match(policy->pattern, name, 0, NULL))
            continue;
        if (skips && !policy_is_supported(import, policy, target, name))
            continue;
        tied = best != NULL && policy->priority == best->priority;
        best = tied ? best : policy;
    }
    if (tied)
        notes_add(import->gaps, best->entry->at, "RabbitMQ may choose another policy of the same priority",
                  target == POLICY_FOR_EXCHANGES ? "exchange" : "queue", name, best->name);
    return best;
}

const struct tree_node *policy_find(struct import *import, const struct tree_node *entry, unsigned target,
                                    enum policy_owner owner)
{
    struct policy *best = policy_best(import, entry, target, owner, true);
    if (best == NULL)
        return NULL;
    best->used = true;
    return best->definition;
}

const struct tree_node *policy_entry_find(struct import *import, const struct tree_node *entry, unsigned target,
                                          bool skips)
{
    const struct policy *best = policy_best(import, entry, target, POLICY_OF_USER, skips);
    return best != NULL ? best->entry : NULL;
}

const struct tree_node *policy_find_mirroring(const struct import *import, const char *host)
{
    const GArray *policies = g_hash_table_lookup(import->policies, host);
    struct policy *best = NULL;
    for (guint i = 0; policies && i < policies->len; i++) {
        struct policy *policy = &g_array_index(policies, struct policy, i);
        bool mirrors = (policy->targets & TYPE_CLASSIC) != 0 && text_of(policy->definition, "ha-mode", NULL);
        if (mirrors && policy->owner == POLICY_OF_USER && (!best || policy->priority > best->priority))
            best = policy;
    }
    if (best == NULL)
        return NULL;
    best->used = true;
    return best->entry;
}

void policies_note_unused(struct import *import)
{
    g_autoptr(GList) hosts = g_list_sort(g_hash_table_get_keys(import->policies), (GCompareFunc)strcmp);
    for (const GList *host = hosts; host != NULL; host = host->next) {
        const GArray *policies = g_hash_table_lookup(import->policies, host->data);
        for (guint i = 0; i < policies->len; i++) {
            const struct policy *policy = &g_array_index(policies, struct policy, i);
            if (!policy->used)
                notes_add(import->notes, policy->entry->at, "policies that apply to no queue or exchange of the file",
                          "name", policy->name, import->several_hosts ? host->data : NULL);
        }
    }
}
