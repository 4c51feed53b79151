/* Gives some of the swarm's scenarios a standby site, and adds promotions to each scenario that has one. This runs
 * after the other keys have been drawn, so it does not affect their values. */
#include "commands/lab/search/swarm/generator.h"

#define MIRRORS_RANGE "42*-|1|2|4*3"
#define MIRRORS_OF_CHECK_RANGE "5*-|1"
#define PROMOTIONS_RANGE "0|2*1|2*2|<3..6>"

enum { FIRST_SITE_NODES_MAX = 5 };

static bool all_queues_are_passive(const struct generator *generator)
{
    for (uint32_t i = 0; i < generator_entries(generator, "queues"); i++)
        if (!setting_is(tree_entry(generator->root, "queues", i), "replication", "passive"))
            return false;
    return generator_entries(generator, "queues") > 0;
}

static bool may_get_standby(const struct generator *generator)
{
    const struct tree_node *cluster = setting(generator->root, "cluster");
    return cluster != NULL && !value_is_fixed(cluster) && !value_is_fixed(setting(generator->root, "queues")) &&
           !value_is_fixed(setting(generator->root, "network")) && setting(generator->root, "broker") == NULL &&
           generator_nodes(generator) <= FIRST_SITE_NODES_MAX && all_queues_are_passive(generator);
}

static void member_add(struct tree_node *zones, const char *zone, char prefix, uint32_t number)
{
    g_autofree char *name = g_strdup_printf("%c%u", prefix, number);
    if (tree_get(zones, zone) == NULL)
        tree_put(zones, zone, tree_collection(TREE_LIST, zones->at));
    g_ptr_array_add(tree_get(zones, zone)->items, tree_text(name, zones->at));
}

/* Zone a has the nodes so far, and zone b the new ones. */
static void members_add(struct tree_node *cluster, const char *key, char prefix, uint32_t own, uint32_t added)
{
    struct tree_node *zones = tree_get(cluster, "zones");
    for (uint32_t i = 0; i < own + added; i++)
        member_add(zones, i < own ? "a" : "b", prefix, i + 1);
    g_autofree char *count = g_strdup_printf("%u", own + added);
    tree_put(cluster, key, tree_text(count, zones->at));
}

static void standby_generate(const struct generator *generator, uint64_t path)
{
    struct stream rng = generator_rng(generator, path);
    struct place at = generator_place(path);
    g_autofree char *mirrors =
        generator_text(generator, generator->check ? MIRRORS_OF_CHECK_RANGE : MIRRORS_RANGE, &rng);
    if (mirrors == NULL || generator_gave_up(generator, path) || !may_get_standby(generator))
        return;
    struct tree_node *cluster = tree_get(generator->root, "cluster"), *standby = tree_collection(TREE_MAP, at);
    uint32_t controllers = (uint32_t)g_ascii_strtoull(setting_text(cluster, "controllers"), NULL, 10);
    tree_put(cluster, "zones", tree_collection(TREE_MAP, at));
    members_add(cluster, "nodes", 'n', generator_nodes(generator), (uint32_t)g_ascii_strtoull(mirrors, NULL, 10));
    if (controllers > 0)
        members_add(cluster, "controllers", 'c', controllers, 1);
    tree_remove(cluster, "partition-handling");
    tree_remove(cluster, "minority");
    for (uint32_t i = 0; i < generator_entries(generator, "queues"); i++) {
        tree_remove(tree_entry(generator->root, "queues", i), "ship");
        tree_remove(tree_entry(generator->root, "queues", i), "catch-up");
    }
    tree_put(cluster, "standby", standby);
    tree_put(standby, "zone", tree_text("b", at));
    text_generate(generator, standby, "delay", "-|2*<1..100>ms|2*<100..2000>ms", path);
    text_generate(generator, standby, "promote-after", "3*-|<200..5000>ms", path);
    if (setting_occurs(setting(generator->root, "queues"), "partitions"))
        text_generate(generator, standby, "offsets", "3*-|3*<50..3000>ms|never", path);
}

/* The name of a zone outside the standby. NULL: the zones are not written as a mapping. */
static const char *first_site_zone(const struct tree_node *cluster)
{
    const struct tree_node *zones = setting(cluster, "zones");
    for (guint i = 0; zones != NULL && zones->kind == TREE_MAP && i < zones->items->len; i += 2) {
        const char *name = ((const struct tree_node *)zones->items->pdata[i])->text;
        if (!setting_is(setting(cluster, "standby"), "zone", name))
            return name;
    }
    return NULL;
}

/* Half of the scenarios have only planned promotions, because only those promise to lose nothing. */
static void promotions_generate(const struct generator *generator, struct tree_node *faults, uint64_t path)
{
    const struct tree_node *cluster = setting(generator->root, "cluster");
    const char *zones[] = {setting_text(setting(cluster, "standby"), "zone"), first_site_zone(cluster)};
    struct stream rng = generator_rng(generator, path);
    bool forces = rng_below(&rng, 2) == 0;
    for (uint32_t i = 0, count = generator_count(generator, PROMOTIONS_RANGE, &rng); i < count; i++) {
        uint64_t own = path_below(path, "promotion", i);
        if (zones[i % 2] == NULL || generator_gave_up(generator, own))
            continue;
        struct tree_node *fault = tree_collection(TREE_MAP, generator_place(own));
        g_autofree char *target = g_strconcat("zone ", zones[i % 2], NULL);
        if (!text_generate(generator, fault, "every", "2*-|exponential(<300..3000>ms)", own))
            text_generate(generator, fault, "at", "<time>", own);
        tree_put(fault, "promote", tree_text(target, fault->at));
        text_generate(generator, fault, "force", forces ? "-|true" : "-", own);
        g_ptr_array_add(faults->items, fault);
    }
}

void sites_generate(const struct generator *generator)
{
    uint64_t path = path_below(0, "sites", 0);
    standby_generate(generator, path);
    if (setting(setting(generator->root, "cluster"), "standby") == NULL)
        return;
    struct tree_node *faults = tree_get(generator->root, "faults"), *check = tree_get(generator->root, "check");
    if (generator->check && check != NULL && !value_is_fixed(check))
        text_generate(generator, check, "promotions", "2*1|2", path);
    else if (faults != NULL && !value_is_fixed(faults))
        promotions_generate(generator, faults, path_below(path, "promotions", 0));
}
