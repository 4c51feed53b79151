/* See setting_differences.h. */
#include "commands/lab/run/setting_differences.h"

#include <math.h>
#include <string.h>

#include "sim/scenario/keys/keys.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/path.h"
#include "sim/scenario/yaml/stored_tree.h"
#include "sim/scenario/yaml/yaml_tree.h"

static void difference_clear(void *data)
{
    struct difference *difference = data;
    g_free(difference->path);
    g_free(difference->key);
}

struct config config_read(const struct scenario *base, const struct scenario *scenario)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct tree_node *written = scenario_written_tree(base->source, scenario);
    struct scenario *filled = scenario_load_filled(base->file, written, &problems);
    struct config side = {written, filled != NULL ? tree_copy(filled->tree) : NULL};
    g_clear_pointer(&filled, scenario_free);
    return side;
}

static bool node_is(const struct tree_node *node, enum tree_kind kind)
{
    return node != NULL && node->kind == kind;
}

struct config config_below(struct config side, const char *key)
{
    return (struct config){tree_get(side.written, key),
                           node_is(side.filled, TREE_MAP) ? tree_get(side.filled, key) : NULL};
}

struct tree_node *config_value(struct config side)
{
    return side.written != NULL ? side.written : side.filled;
}

/* The mapping below a key, which it adds if only the defaults have it. */
static struct config config_open(struct config side, const char *key)
{
    if (tree_get(side.written, key) == NULL)
        tree_put(side.written, key, tree_collection(TREE_MAP, side.written->at));
    return config_below(side, key);
}

char *config_text(struct config side, const char *key)
{
    const struct tree_node *node = config_value(config_below(side, key));
    return node != NULL ? tree_inline(node) : NULL;
}

/* 0: it is no list whose entries correspond to those with the defaults. */
static guint config_length(struct config side)
{
    if (side.written == NULL || side.filled == NULL)
        return 0;
    bool lists = side.written->kind == TREE_LIST && side.filled->kind == TREE_LIST;
    return lists && side.written->items->len == side.filled->items->len ? side.written->items->len : 0;
}

static struct config config_item(struct config side, guint index)
{
    g_assert(side.written != NULL && side.filled != NULL);
    return (struct config){side.written->items->pdata[index], side.filled->items->pdata[index]};
}

static char *path_below(const char *prefix, const char *key)
{
    const char *quote = path_name_is_plain(key) ? "" : "\"";
    return g_strconcat(prefix, *prefix != '\0' ? "." : "", quote, key, quote, NULL);
}

/* NOLINTNEXTLINE(misc-no-recursion): the table of keys limits the depth */
static void differences_add(GArray *differences, const char *prefix, struct config worse, struct config better,
                            const char *const *no_settings)
{
    if (worse.written == NULL || better.written == NULL || worse.written->kind != TREE_MAP ||
        better.written->kind != TREE_MAP)
        return;
    const GPtrArray *first = worse.written->items, *second = better.written->items;
    for (guint i = 0, count = first->len; i < count + second->len; i += 2) {
        const char *key = ((const struct tree_node *)(i < count ? first->pdata[i] : second->pdata[i - count]))->text;
        struct config own = config_below(worse, key), other = config_below(better, key);
        g_autofree char *path = path_below(prefix, key), *text = config_text(worse, key),
                        *other_text = config_text(better, key);
        if (g_strv_contains(no_settings, path) || (i >= count && own.written != NULL) ||
            g_strcmp0(text, other_text) == 0)
            continue;
        if (node_is(config_value(own), TREE_MAP) && node_is(config_value(other), TREE_MAP)) {
            differences_add(differences, path, config_open(worse, key), config_open(better, key), no_settings);
        } else if (g_str_equal(path, "faults") && config_length(own) > 0 &&
                   config_length(own) == config_length(other)) {
            for (guint at = 0; at < config_length(own); at++) {
                g_autofree char *fault = path_below(path, stored_tree_text(config_item(own, at).filled, "name"));
                differences_add(differences, fault, config_item(own, at), config_item(other, at), no_settings);
            }
        } else {
            struct difference difference = {g_steal_pointer(&path), g_strdup(key), worse, better, .left = NAN};
            g_array_append_val(differences, difference);
        }
    }
}

GArray *differences_find(struct config worse, struct config better, const char *const *no_settings)
{
    GArray *differences = g_array_new(FALSE, FALSE, sizeof(struct difference));
    g_array_set_clear_func(differences, difference_clear);
    differences_add(differences, "", worse, better, no_settings);
    return differences;
}

/* NULL: the mapping is no fault. */
static const char *action_of(const struct scenario *scenario, struct config root, struct config map)
{
    const struct tree_node *faults = tree_get(root.written, "faults");
    guint at = 0;
    bool found = node_is(faults, TREE_LIST) && faults->items->len == scenario->fault_count &&
                 g_ptr_array_find(faults->items, map.written, &at);
    return found ? scenario->faults[at].kind->keys[0].name : NULL;
}

struct config_pair config_pair_of(const struct scenario *base, const struct experiment *worse,
                                  const struct experiment *better)
{
    static const char *const no_settings[] = {"name", "description", "expect", "figures", "check", "scale", NULL};
    struct config_pair pair = {worse, better,
                               .roots = {config_read(base, worse->scenario), config_read(base, better->scenario)}};
    pair.differences = differences_find(pair.roots[0], pair.roots[1], no_settings);
    for (guint i = 0; i < pair.differences->len; i++) {
        struct difference *one = &g_array_index(pair.differences, struct difference, i);
        if (g_strcmp0(one->key, action_of(worse->scenario, pair.roots[0], one->worse)) == 0)
            one->other_action = action_of(better->scenario, pair.roots[1], one->better);
    }
    return pair;
}

void config_pair_clear(struct config_pair *pair)
{
    for (int i = 0; i < 2; i++) {
        tree_free(pair->roots[i].written);
        tree_free(pair->roots[i].filled);
    }
    g_array_unref(pair->differences);
}
