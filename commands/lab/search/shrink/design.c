/* The design of a system is its scenario without the faults, the load and the times. A fix changes the design, so only
 * a reduced scenario with the same design can test one. A new key belongs to the design unless it is listed here. */
#include "commands/lab/search/internal.h"

static const char *const test_keys[] = {"schema",           "name",     "description", "seed",   "duration", "warm-up",
                                        "delivery-warm-up", "drain",    "faults",      "expect", "check",    "figures",
                                        "load-offset",      "load-ends"};
static const char *const load_keys[] = {"count",    "rate",     "rate-unit",   "rate-column", "every",
                                        "messages", "arrivals", "closed-loop", "size"};

struct tree_node *design_extract(const struct tree_node *scenario)
{
    struct tree_node *design = tree_copy(scenario), *producers = tree_get(design, "producers");
    for (size_t i = 0; i < G_N_ELEMENTS(test_keys); i++)
        tree_remove(design, test_keys[i]);
    for (guint at = 1; producers != NULL && at < producers->items->len; at += 2)
        for (size_t i = 0; i < G_N_ELEMENTS(load_keys); i++)
            tree_remove(producers->items->pdata[at], load_keys[i]);
    if (tree_get(design, "broker") != NULL)
        tree_remove(tree_get(design, "broker"), "workload");
    return design;
}

/* A failure replaces some keys at the top. */
/* NOLINTNEXTLINE(misc-no-recursion): the table of keys limits the depth */
static void changes_add(GPtrArray *changes, const char *path, const struct tree_node *wanted,
                        const struct tree_node *tree)
{
    static const char *const replaced[] = {"name", "description", "seed", "expect", NULL};
    if (g_strv_contains(replaced, path))
        return;
    if (tree == NULL || tree->kind != wanted->kind ||
        (wanted->kind == TREE_TEXT && !g_str_equal(tree->text, wanted->text)) ||
        (wanted->kind == TREE_LIST && tree->items->len != wanted->items->len)) {
        g_ptr_array_add(changes, g_strconcat(path, wanted->kind == TREE_TEXT ? "=" : NULL, wanted->text, NULL));
        return;
    }
    for (guint i = 0; wanted->kind == TREE_LIST && i < wanted->items->len; i++) {
        g_autofree char *inner = g_strdup_printf("%s.%u", path, i + 1);
        changes_add(changes, inner, wanted->items->pdata[i], tree->items->pdata[i]);
    }
    for (guint i = 0; wanted->kind == TREE_MAP && i < wanted->items->len; i += 2) {
        const char *key = ((const struct tree_node *)wanted->items->pdata[i])->text;
        g_autofree char *inner = g_strconcat(path, *path != '\0' ? "." : "", key, NULL);
        changes_add(changes, inner, wanted->items->pdata[i + 1], tree_get(tree, key));
    }
}

GPtrArray *settings_missing(const struct tree_node *wanted, const struct scenario *scenario)
{
    GPtrArray *changes = g_ptr_array_new_with_free_func(g_free);
    changes_add(changes, "", wanted, scenario->tree);
    return changes;
}
