#include "sim/import/policies.h"

#include <string.h>

struct policy {
    const struct tree_node *entry;
    gint64 priority;
    bool of_queues, of_exchanges;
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

void policy_add(struct import *import, const struct tree_node *entry)
{
    const char *pattern = text_of(entry, "pattern", ""), *to = text_of(entry, "apply-to", "all");
    const char *host = host_of(import, entry);
    bool all = g_str_equal(to, "all");
    struct policy policy = {
        .entry = entry,
        .priority = g_ascii_strtoll(text_of(entry, "priority", "0"), NULL, 10),
        .of_queues = all || g_str_equal(to, "queues") || g_str_equal(to, "classic_queues"),
        .of_exchanges = all || g_str_equal(to, "exchanges"),
        .pattern = g_utf8_validate(pattern, -1, NULL) ? g_regex_new(pattern, 0, 0, NULL) : NULL,
    };
    if (!policy.pattern) {
        g_autofree char *shown = problem_shown(text_of(entry, "name", ""));
        problem_note(&import->problems, entry->at, true,
                     "policy '%s' is left out: its pattern is not a regular expression", shown);
        return;
    }
    prefix_find(&policy, pattern);
    GArray *policies = g_hash_table_lookup(import->policies, host);
    if (!policies) {
        policies = g_array_new(FALSE, FALSE, sizeof(struct policy));
        g_array_set_clear_func(policies, policy_clear);
        g_hash_table_insert(import->policies, g_strdup(host), policies);
    }
    g_array_append_val(policies, policy);
}

const struct tree_node *policy_find(const struct import *import, const struct tree_node *entry, enum names_kind kind)
{
    const GArray *policies = g_hash_table_lookup(import->policies, host_of(import, entry));
    g_autofree char *name = g_utf8_make_valid(text_of(entry, "name", ""), -1);
    const struct policy *best = NULL;
    for (guint i = 0; policies && i < policies->len; i++) {
        const struct policy *policy = &g_array_index(policies, struct policy, i);
        bool applies = kind == NAMES_OF_QUEUES ? policy->of_queues : policy->of_exchanges;
        if (applies && (!best || policy->priority > best->priority) &&
            strncmp(name, policy->prefix, policy->prefix_length) == 0 && g_regex_match(policy->pattern, name, 0, NULL))
            best = policy;
    }
    return best ? tree_get(best->entry, "definition") : NULL;
}

const struct tree_node *policy_find_mirroring(const struct import *import, const char *host)
{
    const GArray *policies = g_hash_table_lookup(import->policies, host);
    const struct policy *best = NULL;
    for (guint i = 0; policies && i < policies->len; i++) {
        const struct policy *policy = &g_array_index(policies, struct policy, i);
        bool mirrors = policy->of_queues && text_of(tree_get(policy->entry, "definition"), "ha-mode", NULL);
        if (mirrors && (!best || policy->priority > best->priority))
            best = policy;
    }
    return best ? best->entry : NULL;
}
