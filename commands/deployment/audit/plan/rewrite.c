/* Edits a broker's exported definitions so that they have the changes (remedies) that `crashq audit` proposes. Only one
 * policy applies to a queue, and a queue skips a policy that has one key which its type lacks. So a changed type can
 * change all settings of a queue. The rewrite therefore has three steps:
 *
 *   1. It changes the declaration of each queue, and computes the policy that the queue should have.
 *   2. It removes keys from a policy if all its queues want that.
 *   3. A queue that still gets another policy than the wanted one gets a new policy with a higher priority. */
#include "commands/deployment/audit/internal.h"

#include <string.h>

#include "sim/scenario/yaml/yaml_tree.h"

enum { NAMES_IN_PATTERN_MAX = 40, DELIVERIES_USUAL = 20 };

#define NOWHERE ((struct place){0})

struct draft {
    struct rewritten_queue *queue;
    const char *type;               /* with the remedies */
    struct tree_node *entry;        /* in `after` */
    const struct tree_node *policy; /* its entry in `before`, or NULL */
    struct tree_node *wanted;       /* the definition of its policy */
    GArray *differences;            /* struct rewrite_line: from `policy` to `wanted` */
    remedy_set remedies;
    unsigned remedy; /* that is being applied */
};

struct rewriting {
    struct rewrite *rewrite;
    const struct profile *profile;
    struct rulebook *book; /* of `before` */
    struct draft *drafts;
    bool corrects; /* it knows the keys that the broker refuses */
};

bool rewrite_is_possible(const struct scenario *scenario, const struct imported *imported)
{
    if (imported == NULL || imported->definitions == NULL || scenario->profile == NULL)
        return false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (imported_queue(imported, scenario->queues[queue].name) == NULL)
            return false;
    const struct tree_node *policy;
    for (guint i = 0; (policy = entry_at(imported->definitions, "policies", i)) != NULL; i++)
        if (tree_get(policy, "value") != NULL) /* the form of a parameter, which no broker accepts there */
            return false;
    return true;
}

static bool is_true(const struct tree_node *entry, const char *key)
{
    return g_ascii_strcasecmp(text_of(entry, key, ""), "true") == 0;
}

/* Whether a queue can gain this key of a policy, and remove no more messages than without it. */
static bool is_harmless(const struct tree_node *definition, const char *key)
{
    static const char *const keys[] = {"dead-letter-exchange", "dead-letter-routing-key",
                                       "dead-letter-strategy", "overflow",
                                       "consumer-timeout",     "queue-leader-locator",
                                       "target-group-size",    "max-in-memory-length",
                                       "max-in-memory-bytes",  NULL};
    gint64 value = g_ascii_strtoll(text_of(definition, key, ""), NULL, 10);
    return g_str_equal(key, "delivery-limit") ? value < 0 || value >= DELIVERIES_USUAL : g_strv_contains(keys, key);
}

/* No policy of a user lifts the limit of an operator. */
static remedy_set operator_blocked_remedies(struct rulebook *book, const struct imported_queue *queue)
{
    const struct tree_node *limits = rulebook_operator_policy(book, queue->entry, queue->type);
    remedy_set bars = 0;
    const struct tree_node *as_quorum = rulebook_operator_policy(book, queue->entry, "quorum");
    const char *key;
    for (guint i = 0; (key = entry_key(as_quorum, i)) != NULL; i++)
        if (!is_harmless(as_quorum, key) && !g_str_equal(text_of(as_quorum, key, ""), text_of(limits, key, "")))
            bars |= remedies_named("quorum");
    if (entry_member(limits, "message-ttl") != NULL)
        bars |= remedies_named("no-ttl");
    if (entry_member(limits, "max-length") != NULL || entry_member(limits, "max-length-bytes") != NULL)
        bars |= remedies_named("no-limit");
    if (entry_member(limits, "delivery-limit") != NULL)
        bars |= remedies_named("deliveries");
    return bars;
}

/* A temporary queue and a stream are so on purpose. */
static remedy_set blocked_remedies_of(struct rulebook *book, const struct imported_queue *queue)
{
    bool stays = is_true(queue->entry, "auto_delete") || is_true(queue->entry, "exclusive") ||
                 g_str_has_prefix(queue->name, "amq.") || g_str_equal(queue->type, "stream");
    return operator_blocked_remedies(book, queue) | (stays ? remedies_named("quorum durable") : 0);
}

char *rewrite_barring_policy(struct rulebook *book, const struct tree_node *definitions,
                             const struct imported_queue *queue, unsigned remedy)
{
    const char *type = remedy == remedy_named("quorum") ? "quorum" : queue->type;
    if (!remedy_is_in(operator_blocked_remedies(book, queue), remedy))
        return NULL;
    const struct tree_node *definition = rulebook_operator_policy(book, queue->entry, type), *entry;
    static const char *const sections[] = {"parameters", "operator_policies"};
    for (size_t section = 0; section < G_N_ELEMENTS(sections); section++)
        for (guint i = 0; (entry = entry_at(definitions, sections[section], i)) != NULL; i++)
            if (entry_member(entry, "definition") == definition ||
                entry_member(entry_member(entry, "value"), "definition") == definition)
                return problem_shown(text_of(entry, "name", "?"));
    return g_strdup("?");
}

remedy_set *rewrite_blocked_remedies(const struct scenario *scenario, const struct imported *imported,
                                     const GPtrArray *mistakes)
{
    remedy_set *bars = g_new0(remedy_set, scenario->queue_count);
    for (guint i = 0; i < mistakes->len; i++)
        if (((const struct mistake *)mistakes->pdata[i])->kind == MISTAKE_DEAD_END)
            bars[((const struct mistake *)mistakes->pdata[i])->queue] = remedies_named("no-ttl no-limit deliveries");
    if (!rewrite_is_possible(scenario, imported))
        return bars;
    struct rulebook *book = rulebook_new(imported->definitions, scenario->profile);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        bars[queue] |= blocked_remedies_of(book, imported_queue(imported, scenario->queues[queue].name));
    rulebook_free(book);
    return bars;
}

/* ---- step 1: the declaration and the wanted policy ---- */

static struct tree_node *string_new(const char *text)
{
    struct tree_node *node = tree_text(text, NOWHERE);
    node->quoted = true;
    return node;
}

static struct tree_node *value_new(const char *text)
{
    return g_ascii_isdigit(*text) || g_str_equal(text, "true") ? tree_text(text, NOWHERE) : string_new(text);
}

static void line_clear(void *line)
{
    g_free(((struct rewrite_line *)line)->text);
}

static GArray *lines_new(void)
{
    GArray *lines = g_array_new(FALSE, FALSE, sizeof(struct rewrite_line));
    g_array_set_clear_func(lines, line_clear);
    return lines;
}

/* Takes ownership of `text`. */
static void line_add(GArray *lines, unsigned remedy, char *text)
{
    g_array_append_vals(lines, &(struct rewrite_line){remedy, text, false}, 1);
}

/* Sets a key, or removes it if `value` is NULL. Returns the change in words, which the caller frees; NULL: none. */
static char *key_change(struct tree_node *map, const char *key, const char *value)
{
    if (value == NULL ? entry_member(map, key) == NULL : g_strcmp0(text_of(map, key, NULL), value) == 0)
        return NULL;
    if (value == NULL)
        tree_remove(map, key);
    else
        tree_put(map, key, value_new(value));
    return value == NULL ? g_strconcat("remove ", key, NULL) : g_strconcat(key, " = ", value, NULL);
}

static struct tree_node *arguments_of(const struct draft *draft)
{
    const struct tree_node *arguments = tree_get(draft->entry, "arguments");
    if (arguments == NULL || arguments->kind != TREE_MAP)
        tree_put(draft->entry, "arguments", tree_collection(TREE_MAP, NOWHERE));
    return tree_get(draft->entry, "arguments");
}

static void declaration_change(struct draft *draft, struct tree_node *map, const char *key, const char *value)
{
    g_autofree char *change = key_change(map, key, value);
    if (change == NULL)
        return;
    draft->queue->anew = true;
    line_add(draft->queue->lines, draft->remedy,
             g_strdup_printf("%s (%s of the queue)", change, map == draft->entry ? "declaration" : "argument"));
    g_array_index(draft->queue->lines, struct rewrite_line, draft->queue->lines->len - 1).declares = true;
}

static void policy_change(struct draft *draft, const char *key, const char *value, const char *reason)
{
    g_autofree char *change = key_change(draft->wanted, key, value);
    if (change != NULL)
        line_add(draft->differences, draft->remedy, g_strconcat(change, reason, NULL));
}

/* An argument changes only if the queue has it. Otherwise a policy suffices, which needs no new declaration. */
static void setting_change(struct draft *draft, const char *name, const char *value)
{
    g_autofree char *key = g_strconcat("x-", name, NULL);
    bool has_argument = entry_member(entry_member(draft->entry, "arguments"), key) != NULL;
    if (has_argument)
        declaration_change(draft, arguments_of(draft), key, value);
    if (!has_argument || entry_member(draft->wanted, name) != NULL)
        policy_change(draft, name, value, "");
}

/* The keys of a mapping, so that a loop can remove them. The caller frees the list. */
static char **keys_of(const struct tree_node *map)
{
    GPtrArray *keys = g_ptr_array_new();
    for (guint i = 0; entry_key(map, i) != NULL; i++)
        g_ptr_array_add(keys, g_strdup(entry_key(map, i)));
    g_ptr_array_add(keys, NULL);
    return (char **)g_ptr_array_free(keys, FALSE);
}

/* A policy that is meant only for quorum queues now applies too, but without its limits. */
static void quorum_policy_join(const struct rewriting *rewriting, struct draft *draft)
{
    const struct tree_node *policy = rulebook_policy(rewriting->book, draft->queue->origin->entry, "quorum");
    const struct tree_node *definition = entry_member(policy, "definition");
    bool only_quorum = g_str_equal(text_of(policy, "apply-to", ""), "quorum_queues");
    const char *key;
    for (guint i = 0; (key = entry_key(definition, i)) != NULL; i++)
        only_quorum |= !rulebook_key_applies(rewriting->book, "classic", key);
    for (guint i = 0; only_quorum && (key = entry_key(definition, i)) != NULL; i++)
        if (tree_get(draft->wanted, key) == NULL && is_harmless(definition, key))
            tree_put(draft->wanted, key, tree_copy(tree_get(definition, key)));
        else if (tree_get(draft->wanted, key) == NULL)
            line_add(draft->differences, draft->remedy,
                     g_strdup_printf("do not inherit %s from the policy '%s'", key, text_of(policy, "name", "")));
}

static void quorum_make(const struct rewriting *rewriting, struct draft *draft)
{
    const struct imported_queue *origin = draft->queue->origin;
    if (g_str_equal(origin->type, "quorum")) { /* it only lacks replicas */
        if (entry_member(entry_member(draft->entry, "arguments"), "x-quorum-initial-group-size") != NULL)
            declaration_change(draft, arguments_of(draft), "x-quorum-initial-group-size", "3");
        return;
    }
    draft->type = "quorum";
    declaration_change(draft, arguments_of(draft), "x-queue-type", "quorum");
    if (entry_member(draft->entry, "type") != NULL)
        tree_put(draft->entry, "type", string_new("quorum"));
    g_auto(GStrv) arguments = keys_of(arguments_of(draft)), keys = keys_of(draft->wanted);
    for (char **key = arguments; *key != NULL; key++)
        if (argument_is_refused("quorum", *key) || g_str_equal(*key, "x-ha-policy"))
            declaration_change(draft, arguments_of(draft), *key, NULL);
    for (char **key = keys; *key != NULL; key++)
        if (!rulebook_key_applies(rewriting->book, "quorum", *key))
            policy_change(draft, *key, NULL, ", or a quorum queue skips the whole policy");
        else if (g_str_has_prefix(*key, "ha-"))
            policy_change(draft, *key, NULL, "");
    quorum_policy_join(rewriting, draft);
    /* In a quorum queue, the policy wins over this argument. */
    const char *overflow = rulebook_value(rewriting->book, origin->entry, origin->type, "overflow");
    if (overflow != NULL)
        setting_change(draft, "overflow", g_str_equal(overflow, "drop-head") ? overflow : "reject-publish");
}

static bool draft_takes(struct draft *draft, const char *remedy)
{
    draft->remedy = remedy_named(remedy);
    return remedy_is_in(draft->remedies, draft->remedy);
}

static void remedies_write(const struct rewriting *rewriting, struct draft *draft)
{
    if (draft_takes(draft, "quorum"))
        quorum_make(rewriting, draft);
    if ((draft_takes(draft, "quorum") || draft_takes(draft, "durable")) &&
        g_ascii_strcasecmp(text_of(draft->entry, "durable", ""), "false") == 0)
        declaration_change(draft, draft->entry, "durable", "true");
    if (draft_takes(draft, "catch-up"))
        policy_change(draft, "ha-sync-mode", "automatic", "");
    if (draft_takes(draft, "deliveries"))
        setting_change(draft, "delivery-limit", "20");
    if (draft_takes(draft, "letters")) {
        setting_change(draft, "dead-letter-strategy", "at-least-once");
        setting_change(draft, "overflow", "reject-publish");
    }
    if (draft_takes(draft, "no-limit")) {
        setting_change(draft, "max-length", NULL);
        setting_change(draft, "max-length-bytes", NULL);
    }
    if (draft_takes(draft, "no-ttl"))
        setting_change(draft, "message-ttl", NULL);
    if (draft_takes(draft, "consumer-timeout"))
        policy_change(draft, "consumer-timeout", "10000", "");
}

/* `owner` is such as "policy 'ha'"; NULL: the correction is not told. `type` is that of a queue; NULL: a policy. */
static void refused_remove(const struct rewriting *rewriting, struct tree_node *map, const char *type,
                           const char *owner)
{
    g_auto(GStrv) keys = keys_of(map);
    g_autoptr(GString) removed = g_string_new(NULL);
    for (char **key = keys; rewriting->corrects && *key != NULL; key++) {
        if (type != NULL ? !argument_is_refused(type, *key) : !policy_key_is_refused(rewriting->profile, *key))
            continue;
        tree_remove(map, *key);
        g_string_append_printf(removed, "%s%s", removed->len > 0 ? ", " : "", *key);
    }
    if (removed->len > 0 && owner != NULL)
        g_ptr_array_add(rewriting->rewrite->corrections, g_strdup_printf("%s (%s)", removed->str, owner));
}

static void draft_fill(const struct rewriting *rewriting, struct draft *draft)
{
    const struct imported_queue *origin = draft->queue->origin;
    draft->type = origin->type;
    draft->policy = rulebook_policy(rewriting->book, origin->entry, origin->type);
    draft->wanted =
        draft->policy != NULL ? tree_copy(tree_get(draft->policy, "definition")) : tree_collection(TREE_MAP, NOWHERE);
    draft->differences = lines_new();
    refused_remove(rewriting, draft->wanted, NULL, NULL);
    remedies_write(rewriting, draft);
    g_autofree char *owner = g_strdup_printf("queue '%s'", origin->name);
    refused_remove(rewriting, entry_member(draft->entry, "arguments"), draft->type, owner);
}

/* ---- step 2: changed policies ---- */

static bool is_subset(const struct tree_node *some, const struct tree_node *all)
{
    const char *key;
    for (guint i = 0; (key = entry_key(some, i)) != NULL; i++) {
        if (all == NULL || tree_get(all, key) == NULL)
            return false;
        g_autofree char *one = tree_inline(tree_get(some, key)), *other = tree_inline(tree_get(all, key));
        if (!g_str_equal(one, other))
            return false;
    }
    return true;
}

static bool definitions_equal(const struct tree_node *one, const struct tree_node *other)
{
    return is_subset(one, other) && is_subset(other, one);
}

static bool draft_is_served(struct rulebook *book, const struct draft *draft)
{
    return definitions_equal(entry_member(rulebook_policy(book, draft->entry, draft->type), "definition"),
                             draft->wanted);
}

/* `policy` is such as "policy 'lazy'". */
static void differences_report(struct draft *draft, const char *policy)
{
    for (guint i = 0; i < draft->differences->len; i++) {
        const struct rewrite_line *line = &g_array_index(draft->differences, struct rewrite_line, i);
        line_add(draft->queue->lines, line->remedy, g_strdup_printf("%s (%s)", line->text, policy));
    }
    g_array_set_size(draft->differences, 0);
}

/* A policy can also serve queues that the file lacks. These must keep their mirrors, and must not meet a new key. */
static void policy_reduce(struct rewriting *rewriting, const struct tree_node *old, struct tree_node *policy)
{
    const struct tree_node *definition = entry_member(policy, "definition"), *wanted = NULL;
    uint32_t count = rewriting->rewrite->queue_count;
    for (const struct draft *draft = rewriting->drafts; draft < rewriting->drafts + count; draft++) {
        if (draft->policy != old)
            continue;
        if (wanted != NULL && !definitions_equal(wanted, draft->wanted))
            return;
        wanted = draft->wanted;
    }
    if (wanted == NULL || !is_subset(wanted, definition) ||
        (entry_member(definition, "ha-mode") != NULL && entry_member(wanted, "ha-mode") == NULL))
        return;
    g_autofree char *name = g_strdup_printf("policy '%s'", text_of(policy, "name", ""));
    tree_put(policy, "definition", tree_copy(wanted));
    for (struct draft *draft = rewriting->drafts; draft < rewriting->drafts + count; draft++)
        if (draft->policy == old)
            differences_report(draft, name);
}

/* RabbitMQ refuses an empty policy. */
static void policies_reduce(struct rewriting *rewriting)
{
    struct rewrite *rewrite = rewriting->rewrite;
    const struct tree_node *old;
    for (guint i = 0, at = 0; (old = entry_at(rewrite->before, "policies", i)) != NULL; i++) {
        struct tree_node *policy = entry_at(rewrite->after, "policies", at);
        g_autofree char *owner = g_strdup_printf("policy '%s'", text_of(old, "name", ""));
        refused_remove(rewriting, entry_member(policy, "definition"), NULL, owner);
        policy_reduce(rewriting, old, policy);
        if (entry_key(entry_member(policy, "definition"), 0) != NULL ||
            entry_key(entry_member(old, "definition"), 0) == NULL) {
            at++;
            continue;
        }
        g_ptr_array_add(rewrite->cleared, (void *)old);
        g_ptr_array_remove_index(tree_get(rewrite->after, "policies")->items, at);
    }
}

/* ---- step 3: new policies ---- */

static char *unused_name(const struct rewrite *rewrite, const char *stem)
{
    char *name = g_strdup(stem);
    guint number = 1;
    for (guint i = 0; entry_at(rewrite->after, "policies", i) != NULL; i++) {
        if (!g_str_equal(text_of(entry_at(rewrite->after, "policies", i), "name", ""), name))
            continue;
        g_free(name);
        name = g_strdup_printf("%s-%u", stem, ++number);
        i = G_MAXUINT; /* begins again */
    }
    return name;
}

static gint64 priority_above_all(const struct tree_node *definitions)
{
    gint64 highest = 0;
    const struct tree_node *policy;
    for (guint i = 0; (policy = entry_at(definitions, "policies", i)) != NULL; i++)
        highest = MAX(highest, g_ascii_strtoll(text_of(policy, "priority", "0"), NULL, 10));
    return MIN(highest, G_MAXINT64 - 1) + 1;
}

/* `group`: struct draft, which all want the same. An empty policy gets a key that changes nothing. */
static void policy_add_for(struct rewriting *rewriting, const GPtrArray *group)
{
    struct rewrite *rewrite = rewriting->rewrite;
    const struct draft *first = group->pdata[0];
    const char *old = text_of(first->policy, "name", NULL);
    g_autofree char *stem = g_strdup_printf("%s-%s", old != NULL ? old : "plan", first->type);
    g_autofree char *name = unused_name(rewrite, stem);
    g_autofree char *priority = g_strdup_printf("%" G_GINT64_FORMAT, priority_above_all(rewrite->before));
    g_autofree char *told = old != NULL ? g_strdup_printf("new policy '%s' that overrides '%s'", name, old)
                                        : g_strdup_printf("new policy '%s'", name);
    g_autoptr(GString) pattern = g_string_new("^(");
    for (guint i = 0; i < group->len; i++) {
        struct draft *draft = group->pdata[i];
        g_autofree char *escaped = g_regex_escape_string(draft->queue->origin->name, -1);
        g_string_append_printf(pattern, "%s%s", escaped, i + 1 < group->len ? "|" : ")$");
        if (draft->differences->len == 0 && draft->remedies != 0)
            line_add(draft->differences, (unsigned)__builtin_ctzll(draft->remedies), g_strdup("keep its settings"));
        differences_report(draft, told);
    }
    struct tree_node *policy = tree_collection(TREE_MAP, NOWHERE), *definition = tree_copy(first->wanted);
    if (entry_key(definition, 0) == NULL && g_str_equal(first->type, "stream"))
        tree_put(definition, "queue-leader-locator", string_new("client-local"));
    else if (entry_key(definition, 0) == NULL)
        tree_put(definition, "overflow",
                 string_new(text_of(entry_member(first->entry, "arguments"), "x-overflow", "drop-head")));
    if (entry_member(first->entry, "vhost") != NULL)
        tree_put(policy, "vhost", string_new(first->queue->origin->host));
    tree_put(policy, "name", string_new(name));
    tree_put(policy, "pattern", string_new(pattern->str));
    tree_put(policy, "apply-to", string_new("queues"));
    tree_put(policy, "definition", definition);
    tree_put(policy, "priority", tree_text(priority, NOWHERE));
    if (entry_at(rewrite->after, "policies", 0) == NULL)
        tree_put(rewrite->after, "policies", tree_collection(TREE_LIST, NOWHERE));
    g_ptr_array_add(tree_get(rewrite->after, "policies")->items, policy);
}

static void policies_add(struct rewriting *rewriting)
{
    struct rulebook *book = rulebook_new(rewriting->rewrite->after, rewriting->profile);
    g_autoptr(GPtrArray) groups = g_ptr_array_new_with_free_func((GDestroyNotify)g_ptr_array_unref);
    g_autoptr(GHashTable) open = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (uint32_t i = 0; i < rewriting->rewrite->queue_count; i++) {
        struct draft *draft = &rewriting->drafts[i];
        if (draft_is_served(book, draft))
            continue;
        g_autofree char *wanted = tree_inline(draft->wanted);
        char *key = g_strjoin("\n", draft->queue->origin->host, draft->type, text_of(draft->policy, "name", ""),
                              text_of(entry_member(draft->entry, "arguments"), "x-overflow", ""), wanted, NULL);
        GPtrArray *group = g_hash_table_lookup(open, key);
        if (group == NULL || group->len == NAMES_IN_PATTERN_MAX)
            g_ptr_array_add(groups, group = g_ptr_array_new());
        g_hash_table_insert(open, key, group);
        g_ptr_array_add(group, draft);
    }
    rulebook_free(book);
    for (guint i = 0; i < groups->len; i++)
        policy_add_for(rewriting, groups->pdata[i]);
}

/* ---- the rewrite ---- */

/* A list of known sections, because an unknown one can hold secrets. */
static struct tree_node *sections_copy(const struct tree_node *definitions)
{
    static const char *const kept[] = {"rabbit_version",
                                       "rabbitmq_version",
                                       "lavinmq_version",
                                       "default_queue_type",
                                       "metadata",
                                       "vhosts",
                                       "parameters",
                                       "policies",
                                       "operator_policies",
                                       "exchanges",
                                       "queues",
                                       "bindings",
                                       NULL};
    struct tree_node *copy = tree_collection(TREE_MAP, definitions->at);
    const char *key;
    for (guint i = 0; (key = entry_key(definitions, i)) != NULL; i++)
        if (g_strv_contains(kept, key))
            tree_put(copy, key, tree_copy(tree_get(definitions, key)));
    struct tree_node *operators = tree_collection(TREE_LIST, NOWHERE);
    const struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(copy, "parameters", i)) != NULL; i++)
        if (g_str_equal(text_of(entry, "component", ""), "operator_policy"))
            g_ptr_array_add(operators->items, tree_copy(entry));
    tree_put(copy, "parameters", operators);
    if (operators->items->len == 0)
        tree_remove(copy, "parameters");
    return copy;
}

/* Of two declarations of a queue, the importer reads the last one and RabbitMQ the first. Only the last one stays. */
static void drafts_place(struct rewriting *rewriting)
{
    g_autoptr(GHashTable) drafts = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    for (uint32_t i = 0; i < rewriting->rewrite->queue_count; i++) {
        const struct imported_queue *origin = rewriting->drafts[i].queue->origin;
        g_hash_table_insert(drafts, g_strconcat(origin->host, "\n", origin->name, NULL), &rewriting->drafts[i]);
    }
    struct tree_node *entry;
    for (guint i = 0; (entry = entry_at(rewriting->rewrite->after, "queues", i)) != NULL; i++) {
        g_autofree char *key =
            g_strconcat(rulebook_host(rewriting->book, entry), "\n", text_of(entry, "name", ""), NULL);
        struct draft *draft = g_hash_table_lookup(drafts, key);
        if (draft == NULL)
            continue;
        if (draft->entry == NULL) {
            draft->entry = entry;
            continue;
        }
        struct tree_node swapped = *draft->entry;
        *draft->entry = *entry;
        *entry = swapped;
        g_ptr_array_remove_index(tree_get(rewriting->rewrite->after, "queues")->items, i--);
    }
}

struct rewrite *rewrite_new(const struct scenario *scenario, const struct imported *imported, const remedy_set *wanted)
{
    bool rabbitmq = imported->broker == BROKER_RABBITMQ;
    struct rewrite *rewrite = g_new(struct rewrite, 1);
    *rewrite = (struct rewrite){
        .before = sections_copy(imported->definitions),
        .after = sections_copy(imported->definitions),
        .remedies = remedies_named(rabbitmq ? "quorum catch-up durable deliveries letters no-limit no-ttl "
                                              "consumer-timeout"
                                            : "durable no-limit no-ttl"),
        .queues = g_new(struct rewritten_queue, scenario->queue_count),
        .queue_count = scenario->queue_count,
        .corrections = g_ptr_array_new_with_free_func(g_free),
        .cleared = g_ptr_array_new()};
    g_autofree struct draft *drafts = g_new(struct draft, scenario->queue_count);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        rewrite->queues[i] =
            (struct rewritten_queue){imported_queue(imported, scenario->queues[i].name), lines_new(), false};
        drafts[i] = (struct draft){.queue = &rewrite->queues[i], .remedies = wanted[i] & rewrite->remedies};
    }
    struct rewriting rewriting = {rewrite, scenario->profile, rulebook_new(rewrite->before, scenario->profile), drafts,
                                  rabbitmq};
    drafts_place(&rewriting);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        draft_fill(&rewriting, &drafts[i]);
    policies_reduce(&rewriting);
    policies_add(&rewriting);
    for (uint32_t i = 0; i < scenario->queue_count; i++) {
        tree_free(drafts[i].wanted);
        g_array_unref(drafts[i].differences);
    }
    rulebook_free(rewriting.book);
    return rewrite;
}

void rewrite_free(struct rewrite *rewrite)
{
    if (rewrite == NULL)
        return;
    for (uint32_t i = 0; i < rewrite->queue_count; i++)
        g_array_unref(rewrite->queues[i].lines);
    g_free(rewrite->queues);
    g_ptr_array_unref(rewrite->corrections);
    g_ptr_array_unref(rewrite->cleared);
    tree_free(rewrite->before);
    tree_free(rewrite->after);
    g_free(rewrite);
}
