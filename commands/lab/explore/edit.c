/* Applies a click on the web page of `crashq explore` to the scenario's YAML tree; rewrite.c then updates the text. In
 * the page's protocol, a `strike` is a fault that the page offers, such as "Kill". All variants of a scenario meet the
 * same faults, so an edit of a fault goes to each list of faults. */
#include "commands/lab/explore/internal.h"

#include <string.h>

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/loading.h"
#include "sim/scenario/spellings/spellings.h"
#include "sim/scenario/tables.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

#define FAULT_LASTS "3s"
#define NAMED_NODES_MAX 64 /* the loader refuses a larger count with its own words */

/* How a fault names the part of the picture that was clicked. */
enum aim {
    AIM_TARGET,
    AIM_LINK,
    AIM_ITS_LINKS, /* as the key `of` */
    AIM_NOTHING,
    AIM_WITH_PRODUCERS, /* as a group of a partition; the other group has all other nodes and clients */
    AIM_WITH_CONSUMERS,
};

static const struct injection {
    const char *name, *label;
    const char *action;
    const char *targets; /* the parts of the picture that offer it */
    const char *more;    /* further keys of the fault */
    enum aim aim;
    const char *help; /* NULL: that of the action */
} injections[] = {
    {"kill", "Kill", "kill", "node producer consumer zone dependency", "{}", AIM_TARGET, NULL},
    {"power-off", "Power off", "power-off", "node zone", "{}", AIM_TARGET, NULL},
    {"pause", "Pause", "pause", "node producer consumer zone dependency", "{}", AIM_TARGET, NULL},
    {"stop", "Stop gracefully", "stop", "node producer", "{}", AIM_TARGET, NULL},
    {"isolate", "Isolate", "isolate", "node producer consumer zone", "{}", AIM_TARGET, NULL},
    {"split-producers", "Partition with the producers", "partition", "node zone", "{}", AIM_WITH_PRODUCERS,
     "cuts it and the producers off from the other nodes and the consumers"},
    {"split-consumers", "Partition with the consumers", "partition", "node zone", "{}", AIM_WITH_CONSUMERS,
     "cuts it and the consumers off from the other nodes and the producers"},
    {"disconnect", "Disconnect", "disconnect", "producer consumer", "{}", AIM_TARGET, NULL},
    {"stall", "Stall", "stall", "consumer", "{}", AIM_TARGET, NULL},
    {"slow-node", "Slow down", "slow-cpu", "node", "{factor: 5000}", AIM_TARGET, NULL},
    {"slow-work", "Slow down", "slow-cpu", "consumer dependency", "{factor: 10}", AIM_TARGET, NULL},
    {"cut", "Cut", "cut", "link", "{}", AIM_LINK, NULL},
    {"slow-link", "Slow down", "degrade", "link producer", "{latency: +200ms}", AIM_LINK, NULL},
    {"delay", "Delay its links", "delay", "node consumer zone", "{delay: 200ms}", AIM_ITS_LINKS,
     "adds 200 ms to all of its links, including those of clients"},
    {"delay-all", "Delay every link", "delay", "link node", "{delay: 200ms}", AIM_NOTHING,
     "adds 200 ms to every link, including the clients', so it reaches every design"},
};

static void text_put(struct tree_node *map, const char *key, const char *text)
{
    tree_put(map, key, tree_text(text, map->at));
}

/* ---- faults ---- */

static const struct fault_kind *kind_named(const char *action)
{
    const struct fault_kind *const *kind = scenario_tables.faults;
    while (*kind != NULL && !g_str_equal((*kind)->keys[0].name, action))
        kind++;
    return *kind;
}

const struct fault_kind *fault_entry_kind(const struct tree_node *entry)
{
    const struct fault_kind *const *kind = scenario_tables.faults;
    while (*kind != NULL && stored_tree_member(entry, (*kind)->keys[0].name) == NULL)
        kind++;
    return *kind;
}

char *fault_entry_name(const struct tree_node *entry, guint index)
{
    const struct fault_kind *kind = fault_entry_kind(entry);
    const char *given = stored_tree_text(entry, "name");
    return *given != '\0' || kind == NULL ? g_strdup(given) : g_strdup_printf("%s%u", kind->keys[0].name, index + 1);
}

void injections_write(struct json *json)
{
    json_open(json, "strikes", '[');
    for (const struct injection *injection = injections; injection < injections + G_N_ELEMENTS(injections);
         injection++) {
        json_open(json, NULL, '{');
        json_string(json, "name", injection->name);
        json_string(json, "label", injection->label);
        json_string(json, "targets", injection->targets);
        json_string(json, "help",
                    injection->help != NULL ? injection->help : kind_named(injection->action)->keys[0].line);
        json_close(json, '}');
    }
    json_close(json, ']');
}

/* The mappings that can have faults: the scenario, and each variant with a list of its own. The caller frees it. */
static GPtrArray *fault_owners(struct tree_node *root)
{
    GPtrArray *owners = g_ptr_array_new();
    const struct tree_node *variants = tree_get(root, "variants");
    g_ptr_array_add(owners, root);
    for (guint i = 1; variants != NULL && variants->kind == TREE_MAP && i < variants->items->len; i += 2)
        if (stored_tree_member(variants->items->pdata[i], "faults") != NULL)
            g_ptr_array_add(owners, variants->items->pdata[i]);
    return owners;
}

/* The index of a fault in the list of its owner, or -1. */
static int fault_find(const struct tree_node *owner, const char *name)
{
    const struct tree_node *list = tree_get(owner, "faults");
    for (guint i = 0, before = 0; list != NULL && list->kind == TREE_LIST && i < list->items->len; i++) {
        g_autofree char *own = fault_entry_name(list->items->pdata[i], before);
        before += !fault_is_ending(list->items->pdata[i]);
        if (fault_entry_kind(list->items->pdata[i]) != NULL && g_str_equal(own, name))
            return (int)i;
    }
    return -1;
}

static char *fault_name_unused(const GPtrArray *owners, const char *action)
{
    for (guint number = 1;; number++) {
        g_autofree char *name = g_strdup_printf("%s%u", action, number);
        bool used = false;
        for (guint i = 0; i < owners->len; i++)
            used |= fault_find(owners->pdata[i], name) >= 0;
        if (!used)
            return g_steal_pointer(&name);
    }
}

static void fault_append(const GPtrArray *owners, const struct tree_node *fault)
{
    for (guint i = 0; i < owners->len; i++) {
        struct tree_node *owner = owners->pdata[i], *list = tree_get(owner, "faults");
        if (list == NULL || list->kind != TREE_LIST)
            tree_put(owner, "faults", list = tree_collection(TREE_LIST, owner->at));
        g_ptr_array_add(list->items, tree_copy(fault));
    }
}

/* A producer of a log is one actor for each partition, as in "producer web.1p0". A fault hits them all. */
static char *selector_of(const char *target)
{
    const char *dot = strchr(target, ' ') != NULL ? strrchr(target, '.') : NULL;
    return g_strndup(target,
                     dot != NULL ? (size_t)(dot + 1 - target) + strspn(dot + 1, G_CSET_DIGITS) : strlen(target));
}

/* `first` and each group of a section, which is "producers" or "consumers". */
static struct tree_node *partition_side(const struct tree_node *root, const char *first, const char *section)
{
    struct tree_node *side = tree_collection(TREE_LIST, root->at);
    const struct tree_node *groups = tree_get(root, section);
    g_ptr_array_add(side->items, tree_text(first, root->at));
    for (guint i = 0; i < tree_count(groups); i++) {
        g_autofree char *group = g_strdup_printf("%.*s %s", (int)strlen(section) - 1, section, tree_name_at(groups, i));
        g_ptr_array_add(side->items, tree_text(group, root->at));
    }
    return side;
}

static struct tree_node *partition_of(const struct tree_node *root, const char *target, bool with_producers)
{
    struct tree_node *sides = tree_collection(TREE_LIST, root->at);
    g_ptr_array_add(sides->items, partition_side(root, target, with_producers ? "producers" : "consumers"));
    g_ptr_array_add(sides->items, partition_side(root, "all", with_producers ? "consumers" : "producers"));
    return sides;
}

static char *injection_add(struct tree_node *root, const struct edit *edit)
{
    const struct injection *injection = injections, *end = injections + G_N_ELEMENTS(injections);
    while (injection < end && !g_str_equal(injection->name, edit->name))
        injection++;
    if (injection == end)
        return g_strdup("there is no such fault");
    g_autoptr(GPtrArray) owners = fault_owners(root);
    g_autofree char *name = fault_name_unused(owners, injection->action);
    g_autofree char *target = selector_of(edit->target), *peer = selector_of(*edit->peer != '\0' ? edit->peer : "all");
    g_autofree char *link = g_strconcat(target, " <-> ", peer, NULL);
    struct tree_node *fault = tree_collection(TREE_MAP, root->at), *more = yaml_map_read(injection->more, NULL);
    text_put(fault, "name", name);
    text_put(fault, "at", edit->at);
    if (injection->aim == AIM_TARGET || injection->aim == AIM_LINK)
        text_put(fault, injection->action, injection->aim == AIM_LINK ? link : target);
    if (injection->aim == AIM_WITH_PRODUCERS || injection->aim == AIM_WITH_CONSUMERS)
        tree_put(fault, injection->action, partition_of(root, target, injection->aim == AIM_WITH_PRODUCERS));
    for (guint i = 0; i < more->items->len; i++)
        g_ptr_array_add(fault->items, tree_copy(more->items->pdata[i]));
    if (injection->aim == AIM_ITS_LINKS)
        text_put(fault, "of", target);
    const char *ends_with = kind_named(injection->action)->ends_with;
    if (ends_with != NULL)
        text_put(fault, ends_with, FAULT_LASTS);
    fault_append(owners, fault);
    tree_free(fault);
    tree_free(more);
    return NULL;
}

static void fault_move(struct tree_node *fault, const struct edit *edit)
{
    const char *ends_with = fault_entry_kind(fault)->ends_with;
    if (*edit->at != '\0')
        text_put(fault, "at", edit->at);
    if (*edit->length != '\0' && ends_with != NULL && spelling_adopt(fault, ends_with, false))
        text_put(fault, ends_with, edit->length);
}

static char *fault_change(struct tree_node *root, const struct edit *edit)
{
    g_autoptr(GPtrArray) owners = fault_owners(root);
    bool found = false;
    for (guint i = 0; i < owners->len; i++) {
        int index = fault_find(owners->pdata[i], edit->name);
        if (index < 0)
            continue;
        found = true;
        GPtrArray *list = tree_get(owners->pdata[i], "faults")->items;
        if (g_str_equal(edit->action, "move"))
            fault_move(list->pdata[index], edit);
        else
            tree_free(g_ptr_array_steal_index(list, (guint)index));
        if (list->len == 0 && owners->pdata[i] == root)
            tree_remove(root, "faults");
    }
    return found ? NULL : g_strdup("the scenario has no such fault");
}

static char *lesson_fault(struct tree_node *root, const struct edit *edit)
{
    struct tree_node *lesson = lesson_tree(edit->name);
    if (lesson == NULL)
        return g_strdup("there is no such lesson");
    tree_put(root, "faults", tree_take(lesson, "faults"));
    tree_free(lesson);
    return NULL;
}

/* ---- settings ---- */

/* Replaces the entries of `map` by those that it has after the overlay `{path: value}`. An overlay removes the keys
 * that the new value excludes, such as `confirm-after` for a quorum queue. */
static void value_lay(struct tree_node *map, const struct tree_node *root, const char *path, const char *value,
                      struct problems *problems)
{
    struct tree_node *read = tree_read(value, strlen(value), root->at, problems);
    if (read == NULL)
        return;
    struct tree_node *overlay = tree_collection(TREE_MAP, root->at);
    tree_put(overlay, path, read);
    overlay_expand(overlay, root, problems);
    struct tree_node *laid = overlay_laid(map, overlay), before = *map;
    *map = *laid;
    *laid = before;
    tree_free(laid);
    tree_free(overlay);
}

/* The value of `cluster.nodes` for a count. Named nodes keep their names, because faults and clients refer to them. */
static char *nodes_value(const struct tree_node *map, const struct tree_node *root, const char *count)
{
    const struct tree_node *own = stored_tree_member(tree_get(map, "cluster"), "nodes");
    const struct tree_node *nodes = own != NULL ? own : stored_tree_member(tree_get(root, "cluster"), "nodes");
    guint64 wanted;
    if (nodes == NULL || nodes->kind != TREE_LIST ||
        !g_ascii_string_to_unsigned(count, 10, 1, NAMED_NODES_MAX, &wanted, NULL))
        return g_strdup(count);
    struct tree_node *list = tree_collection(TREE_LIST, root->at);
    for (guint i = 0; i < MIN(wanted, nodes->items->len); i++)
        g_ptr_array_add(list->items, tree_copy(nodes->items->pdata[i]));
    for (guint number = list->items->len + 1; list->items->len < wanted; number++) {
        g_autofree char *name = g_strdup_printf("n%u", number);
        bool used = false;
        for (guint i = 0; i < nodes->items->len; i++)
            used |= g_strcmp0(((const struct tree_node *)nodes->items->pdata[i])->text, name) == 0;
        if (!used)
            g_ptr_array_add(list->items, tree_text(name, root->at));
    }
    char *value = tree_inline(list);
    tree_free(list);
    return value;
}

static char *setting_change(struct tree_node *root, const struct edit *edit)
{
    bool base = *edit->variant == '\0' || g_str_equal(edit->variant, SCENARIO_BASE);
    const struct tree_node *variants = tree_get(root, "variants");
    struct tree_node *map = base                                          ? root
                            : stored_tree_member(variants, edit->variant) ? tree_get(variants, edit->variant)
                                                                          : NULL;
    if (map == NULL || map->kind != TREE_MAP)
        return g_strdup("the scenario has no such variant");
    struct problems problems;
    problems_init(&problems, "");
    if (!base)
        overlay_expand(map, root, &problems);
    /* A variant does not repeat the replication that it inherits, so `none` alone would not look like a change. */
    if (!base && g_str_has_suffix(edit->name, ".replication"))
        value_lay(map, root, edit->name, "quorum", &problems);
    g_autofree char *value =
        g_str_equal(edit->name, "cluster.nodes") ? nodes_value(map, root, edit->value) : g_strdup(edit->value);
    value_lay(map, root, edit->name, value, &problems);
    g_autoptr(GPtrArray) list = problems_list(&problems);
    problems_clear(&problems);
    return list->len > 0 ? g_strdup(((const struct scenario_problem *)list->pdata[0])->message) : NULL;
}

/* Adds a copy of a variant with the name `value`. */
static char *variant_copy(struct tree_node *root, const struct edit *edit)
{
    struct tree_node *variants = tree_get(root, "variants");
    const struct tree_node *original = stored_tree_member(variants, edit->variant);
    if (original == NULL || tree_get(variants, edit->value) != NULL)
        return g_strdup("the scenario has no such variant, or the new name is taken");
    tree_put(variants, edit->value, tree_copy(original));
    return NULL;
}

/* Gives a scenario without variants one with active and one with passive replication. */
static char *variants_add(struct tree_node *root, G_GNUC_UNUSED const struct edit *edit)
{
    const struct tree_node *queues = tree_get(root, "queues");
    if (tree_get(root, "variants") != NULL || queues == NULL || queues->kind != TREE_MAP)
        return g_strdup("the scenario needs queues, and must not have variants yet");
    struct tree_node *variants = yaml_map_read("{active: {}, passive: {}}", NULL);
    bool alone = g_strv_contains((const char *[]){"", "1", NULL}, stored_tree_text(tree_get(root, "cluster"), "nodes"));
    const struct tree_node *nodes = stored_tree_member(tree_get(root, "cluster"), "nodes");
    for (guint i = 0; i < variants->items->len; i += 2) {
        const struct tree_node *name = variants->items->pdata[i];
        struct tree_node *variant = variants->items->pdata[i + 1];
        if (alone && (nodes == NULL || nodes->kind == TREE_TEXT))
            text_put(variant, "cluster.nodes", "3");
        for (guint queue = 0; queue < queues->items->len; queue += 2) {
            g_autofree char *path =
                setting_path("queues", ((struct tree_node *)queues->items->pdata[queue])->text, "replication");
            text_put(variant, path, name->text);
        }
    }
    tree_put(root, "variants", variants);
    return NULL;
}

char *setting_path(const char *section, const char *entry, const char *key)
{
    const char *quote = path_name_is_plain(entry) ? "" : "\"";
    return g_strconcat(section, ".", quote, entry, quote, ".", key, NULL);
}

static const struct edit_action {
    const char *name;
    char *(*apply)(struct tree_node *root, const struct edit *edit); /* returns NULL or the problem */
} actions[] = {
    {"strike", injection_add}, {"move", fault_change},  {"delete", fault_change}, {"set", setting_change},
    {"lesson", lesson_fault},  {"split", variants_add}, {"copy", variant_copy},
};

char *edit_apply(const char *text, const struct edit *edit, char **ret_problem)
{
    const struct edit_action *action = actions, *end = actions + G_N_ELEMENTS(actions);
    while (action < end && !g_str_equal(action->name, edit->action))
        action++;
    struct tree_node *old = yaml_map_read(text, ret_problem);
    if (old == NULL)
        return NULL;
    struct tree_node *root = tree_copy(old);
    *ret_problem = action < end ? action->apply(root, edit) : g_strdup("there is no such action");
    char *edited = *ret_problem == NULL ? yaml_rewritten(text, old, root) : NULL;
    tree_free(root);
    tree_free(old);
    return edited;
}
