/* Renames keys: the first step of spellings.h. */
#include "sim/scenario/spellings/spellings.h"

#include "sim/scenario/spellings/formats.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

/* The rows of faults come last. */
const struct spelling spellings[] = {
    {IN_CLUSTER, "brokers", "nodes"},
    {IN_NETWORK, "packet-loss", "loss"},
    {IN_NETWORK, "delay", "latency"},
    {IN_QUEUE, "load-balancing", "dispatch"},
    {IN_QUEUE, "replication-factor", "replicas"},
    {IN_QUEUE, "min-insync-replicas", "min-in-sync"},
    {IN_QUEUE, "min-isr", "min-in-sync"},
    {IN_PRODUCER, "confirm", "confirms"},
    {IN_PRODUCER, "message-size", "size"},
    {IN_CONSUMER, "prefetch-count", "prefetch"},
    {IN_CONSUMER, "service-time", "service"},
    {IN_CONSUMER, "processing-time", "service"},
    {IN_EXPECT, "duplicates", "duplicated"},
    {IN_EXPECT, "longest-outage", "max-outage"},
    {IN_FAULT, "time", "at"},
    {IN_FAULT, "duration", "for"},
    {IN_FAULT, "between", "of"},
    {IN_FAULT, "node", "of"},
    {IN_FAULT, "target", "of"},
    {IN_FAULT, "crash", NULL}, /* formats.c translates it */
    {IN_FAULT, "type", NULL},
    {IN_FAULT, "heal", NULL},
    {.name = NULL},
};

const char *spelling_standard(enum key_place place, const char *name)
{
    for (const struct spelling *row = spellings; row->name; row++)
        if (row->place == place && row->standard && g_str_equal(row->name, name))
            return row->standard;
    return name;
}

const char *spelled_path_part(const GArray *parts, guint index)
{
    const char *name = path_at(parts, index)->text;
    const struct key *section = key_find(IN_SCENARIO, path_at(parts, 0)->text);
    if (!section || index != (section->shape == KEY_MAP ? 1 : 2))
        return name;
    return section->inner == IN_FAULT && g_str_equal(name, "restart") ? "for" : spelling_standard(section->inner, name);
}

/* ---- faults, whose standard keys depend on their kind ---- */

static const struct fault_kind *kind_named(const char *action)
{
    const struct fault_kind *const *kind = scenario_tables.faults;
    while (*kind && !g_str_equal((*kind)->keys[0].name, g_str_equal(action, "crash") ? "kill" : action))
        kind++;
    return *kind;
}

const struct fault_kind *spelled_fault_kind(const struct tree_node *fault)
{
    const struct fault_kind *const *kind = scenario_tables.faults;
    while (*kind && !tree_get(fault, (*kind)->keys[0].name))
        kind++;
    return *kind;
}

/* The length of a rolling restart could be the time of each node, or of all nodes. */
const char *fault_length_key(const struct fault_kind *kind)
{
    return kind && !kind->in_turn ? kind->ends_with : NULL;
}

/* `kind` is NULL if the action is missing or misspelt. */
static const char *fault_standard(const struct fault_kind *kind, const char *name)
{
    const char *standard = spelling_standard(IN_FAULT, name);
    if (kind && g_str_equal(standard, "for"))
        return fault_length_key(kind) ? fault_length_key(kind) : name;
    if (g_str_equal(standard, "of") && standard != name && !(kind && kind->impairs))
        return kind && !kind->part ? kind->keys[0].name : name;
    return standard;
}

/* [a, b] becomes a <-> b, in which each end can be a list. Returns false if the value is no such pair. */
static bool link_join(struct tree_node *fault)
{
    const struct tree_node *pair = tree_get(fault, "between");
    if (pair->kind != TREE_LIST || pair->items->len != 2)
        return false;
    g_autoptr(GString) link = g_string_new(NULL);
    for (guint i = 0; i < 2; i++) {
        const struct tree_node *end = pair->items->pdata[i];
        g_autofree char *text = end->kind == TREE_TEXT ? g_strdup(end->text) : tree_inline(end);
        g_string_append_printf(link, "%s%s", i > 0 ? " <-> " : "", text);
    }
    tree_put(fault, "between", tree_text(link->str, pair->at));
    return true;
}

/* `between` needs two sides. One side, or three nodes, could also mean their links to all others. */
static bool between_prepare(struct tree_node *fault, const struct fault_kind *kind)
{
    return kind && (kind->scope == FAULT_OF_GROUPS || (kind->scope == FAULT_OF_LINK && link_join(fault)));
}

/* `loss` and `latency` are keys of `degrade`. Without that action, they are the amount of another one. */
static void amount_rename(struct tree_node *fault, struct problems *problems)
{
    const char *type = stored_tree_text(fault, "type");
    if (g_str_equal(type, "delay"))
        format_rename(fault, "latency", "delay", problems);
    if (g_str_equal(type, "packet-loss") || (!*type && !spelled_fault_kind(fault)))
        format_rename(fault, "loss", "packet-loss", problems);
}

static void fault_rename(struct tree_node *fault, struct problems *problems)
{
    amount_rename(fault, problems);
    const struct fault_kind *typed = kind_named(stored_tree_text(fault, "type")), *kind = spelled_fault_kind(fault);
    kind = kind ? kind : typed;
    for (guint i = tree_count(fault); i-- > 0;) {
        g_autofree char *name = g_strdup(tree_name_at(fault, i));
        if (!g_str_equal(name, "between") || between_prepare(fault, kind))
            format_rename(fault, name, fault_standard(kind, name), problems);
    }
    if (typed && typed == spelled_fault_kind(fault))
        tree_remove(fault, "type");
}

/* Without `at`, `until` ends a series, and not each fault. */
static const char *fault_purpose(const struct tree_node *fault, const char *name)
{
    bool ends = g_str_equal(name, "until") && tree_get(fault, "at");
    const struct fault_kind *kind = spelled_fault_kind(fault);
    return ends && fault_length_key(kind) ? fault_length_key(kind) : fault_standard(kind, name);
}

bool spelling_adopt(struct tree_node *fault, const char *name, bool of_variant)
{
    if (of_variant && g_str_equal(name, "for") && tree_get(fault, "restart"))
        return false;
    const char *purpose = fault_purpose(fault, name);
    for (guint i = 0; i < tree_count(fault) && !tree_get(fault, name); i++)
        if (g_str_equal(fault_purpose(fault, tree_name_at(fault, i)), purpose))
            tree_rename(fault, tree_name_at(fault, i), name);
    return key_find(IN_FAULT, purpose) != NULL;
}

/* ---- the whole tree ---- */

GPtrArray *spelled_maps(const struct tree_node *root, enum key_place place)
{
    const struct key *section = keys_of(IN_SCENARIO);
    while (section->inner != place)
        section++;
    struct tree_node *map = tree_get(root, section->name);
    GPtrArray *maps = g_ptr_array_new();
    bool has_entries = section->shape == KEY_NAMED && place != IN_EXPECT;
    for (guint i = 0; has_entries && i < tree_count(map); i++)
        g_ptr_array_add(maps, tree_value_at(map, i));
    if (!has_entries && map)
        g_ptr_array_add(maps, map);
    return maps;
}

/* A list of expectations becomes one mapping, unless it has another kind of entry or repeats a measure. */
static void expectations_join(struct tree_node *root)
{
    const struct tree_node *list = tree_get(root, "expect");
    if (!list || list->kind != TREE_LIST || list->items->len == 0)
        return;
    struct tree_node *joined = tree_collection(TREE_MAP, list->at);
    for (guint i = 0; i < list->items->len; i++) {
        const struct tree_node *entry = list->items->pdata[i];
        if (tree_count(entry) != 1 || tree_get(joined, tree_name_at(entry, 0))) {
            tree_free(joined);
            return;
        }
        tree_put(joined, tree_name_at(entry, 0), tree_copy(tree_value_at(entry, 0)));
    }
    tree_put(root, "expect", joined);
}

/* NOLINTNEXTLINE(misc-no-recursion): the parser limits the depth */
void spellings_rename(struct tree_node *root, struct problems *problems)
{
    expectations_join(root);
    for (const struct spelling *row = spellings; row->place != IN_FAULT; row++) {
        g_autoptr(GPtrArray) maps = spelled_maps(root, row->place);
        for (guint i = 0; i < maps->len; i++)
            format_rename(maps->pdata[i], row->name, row->standard, problems);
    }
    for (const char *const *key = (const char *[]){"prepare", "faults", NULL}; *key; key++) {
        const struct tree_node *faults = tree_get(root, *key);
        for (guint i = 0; faults && faults->kind == TREE_LIST && i < faults->items->len; i++)
            fault_rename(faults->items->pdata[i], problems);
    }
    for (const char *const *section = (const char *[]){"variants", "fault-sets", NULL}; *section; section++)
        for (guint i = 0; i < tree_count(tree_get(root, *section)); i++)
            spellings_rename(tree_entry(root, *section, i), problems);
}
