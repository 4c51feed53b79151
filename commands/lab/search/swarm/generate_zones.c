/* Adds zones to some of the swarm's scenarios, and aims some of their random faults at zones. This runs after all other
 * keys have been drawn, so it does not affect their values. */
#include "commands/lab/search/swarm/generator.h"
#include "sim/scenario/zones.h"

#define ZONES_RANGE "36*-|2|2*3"
#define LATENCY_RANGE "<1..30>ms|uniform(1ms..<2..60>ms)"

bool text_generate(const struct generator *generator, struct tree_node *map, const char *key, const char *range,
                   uint64_t path)
{
    path = path_below(path, key, 0);
    struct stream rng = generator_rng(generator, path);
    g_autofree char *text = generator_gave_up(generator, path) ? NULL : generator_text(generator, range, &rng);
    if (text != NULL)
        tree_put(map, key, tree_text(text, generator_place(path)));
    return text != NULL;
}

static void layout_generate(const struct generator *generator, uint64_t path)
{
    struct tree_node *root = generator->root;
    bool has_standby = setting(setting(root, "cluster"), "standby") != NULL;
    if (!has_standby && !text_generate(generator, tree_get(root, "cluster"), "zones", ZONES_RANGE, path))
        return;
    for (uint32_t i = 0; i < generator_entries(generator, "queues") && !has_standby; i++)
        if (!value_is_fixed(tree_entry(root, "queues", i)))
            text_generate(generator, tree_entry(root, "queues", i), "zone", "10*-|a|b", path_below(path, "queues", i));
    struct tree_node *pairs = tree_collection(TREE_MAP, generator_place(path));
    text_generate(generator, pairs, "default", LATENCY_RANGE, path);
    text_generate(generator, pairs, "a -> b", "2*-|" LATENCY_RANGE, path);
    if (setting(root, "network") == NULL)
        tree_put(root, "network", tree_collection(TREE_MAP, generator_place(path)));
    tree_put(tree_get(root, "network"), "between-zones", pairs);
    for (const char *const *section = (const char *[]){"producers", "consumers", NULL}; *section != NULL; section++)
        for (uint32_t i = 0; i < generator_entries(generator, *section); i++)
            if (!value_is_fixed(tree_entry(root, *section, i)))
                text_generate(generator, tree_entry(root, *section, i), "zone", "2*-|a|b",
                              path_below(path, *section, i));
}

/* Lists "zone a", "zone b" and so on. The loader has not checked `zones` yet, so it can have any form. */
static GPtrArray *selectors_list(const struct tree_node *zones)
{
    GPtrArray *selectors = g_ptr_array_new_with_free_func(g_free);
    guint64 count = zones->kind == TREE_TEXT ? g_ascii_strtoull(zones->text, NULL, 10) : 0;
    for (guint i = 0; i < MIN(count, ZONES_MAX); i++)
        g_ptr_array_add(selectors, g_strdup_printf("zone %c", 'a' + i));
    for (guint i = 0; zones->kind != TREE_TEXT && i < zones->items->len; i += zones->kind == TREE_MAP ? 2 : 1)
        g_ptr_array_add(selectors, g_strconcat("zone ", ((struct tree_node *)zones->items->pdata[i])->text, NULL));
    return selectors;
}

/* Replaces the target of every other fault, on average. Permanent faults keep their targets, which spare a majority. */
static void fault_aim(const struct generator *generator, struct tree_node *fault, const struct fault_kind *kind,
                      const GPtrArray *selectors, uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    struct place at = generator_place(path);
    bool permanent = kind->ends_with != NULL && tree_get(fault, kind->ends_with) == NULL;
    if (permanent || generator_gave_up(generator, path) || rng_below(&rng, 2) == 0)
        return;
    uint32_t first = rng_below(&rng, selectors->len);
    const char *action = kind->keys[0].name, *zone = selectors->pdata[first];
    const char *next = selectors->pdata[(first + 1) % selectors->len];
    if (kind->part != NULL) {
        if (key_find(kind->keys[0].inner, "of") != NULL)
            tree_put(tree_get(fault, action), "of", tree_text(zone, at));
    } else if (kind->scope == FAULT_OF_GROUPS) {
        tree_put(fault, action, tree_collection(TREE_LIST, at));
        g_ptr_array_add(tree_get(fault, action)->items, tree_text(zone, at));
        g_ptr_array_add(tree_get(fault, action)->items, tree_text(next, at));
    } else {
        g_autofree char *link = g_strconcat(zone, rng_below(&rng, 3) == 0 ? " -> " : " <-> ", next, NULL);
        tree_put(fault, action, tree_text(kind->scope == FAULT_OF_LINK ? link : zone, at));
    }
}

void zones_generate(const struct generator *generator)
{
    const struct tree_node *cluster = setting(generator->root, "cluster"), *faults = setting(generator->root, "faults");
    uint64_t path = path_below(0, "zones", 0);
    bool described = value_is_fixed(cluster) || value_is_fixed(setting(generator->root, "network"));
    if (!described && !generator->check && setting(generator->root, "broker") == NULL && generator_nodes(generator) > 1)
        layout_generate(generator, path);
    if (setting(cluster, "zones") == NULL || faults == NULL || value_is_fixed(faults))
        return;
    g_autoptr(GPtrArray) selectors = selectors_list(setting(cluster, "zones"));
    for (guint i = 0; selectors->len > 1 && i < faults->items->len; i++)
        for (const struct fault_kind *const *kind = fault_kinds; *kind != NULL; kind++)
            if ((*kind)->checked != STANDS_PROMOTION && setting(faults->items->pdata[i], (*kind)->keys[0].name) != NULL)
                fault_aim(generator, faults->items->pdata[i], *kind, selectors, path_below(path, "fault", i));
}
