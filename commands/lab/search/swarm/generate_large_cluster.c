/* Moves a few of the swarm's scenarios into a cluster of more than 16 nodes. The spare nodes s1, s2, ... come first, so
 * the queues and the named faults are on the highest numbers. This runs after the other keys have been drawn, so it
 * does not affect their values. */
#include "commands/lab/search/swarm/generator.h"

/* Heartbeats grow with the square of the nodes, so most sizes only just exceed 16 or 32. */
#define NODES_RANGE "294*-|4*<17..20>|<33..35>|64"

static void replicas_keep(const struct generator *generator, uint32_t nodes, struct place at)
{
    g_autofree char *count = g_strdup_printf("%u", nodes);
    for (uint32_t i = 0; i < generator_entries(generator, "queues"); i++) {
        struct tree_node *queue = tree_entry(generator->root, "queues", i);
        bool replicated = setting(queue, "replication") != NULL && !setting_is(queue, "replication", "none");
        if (replicated && setting(queue, "replicas") == NULL)
            tree_put(queue, "replicas", tree_text(count, at));
    }
}

void large_cluster_generate(const struct generator *generator)
{
    uint64_t path = path_below(0, "large cluster", 0);
    struct stream rng = generator_rng(generator, path);
    struct place at = generator_place(path);
    struct tree_node *cluster = tree_get(generator->root, "cluster");
    g_autofree char *size = generator_text(generator, NODES_RANGE, &rng);
    if (size == NULL || cluster == NULL || value_is_fixed(cluster) || generator->check ||
        value_is_fixed(setting(generator->root, "queues")) || setting(generator->root, "broker") != NULL ||
        generator_model(generator) != MODEL_BROKER || generator_gave_up(generator, path))
        return;
    uint32_t own = generator_nodes(generator);
    uint32_t brokers =
        (uint32_t)(g_ascii_strtoull(size, NULL, 10) - g_ascii_strtoull(setting_text(cluster, "controllers"), NULL, 10));
    if (own < 2 || own >= brokers || setting(cluster, "standby") != NULL)
        return;
    struct tree_node *names = tree_collection(TREE_LIST, at);
    for (uint32_t spare = brokers - own, node = 0; node < brokers; node++) {
        g_autofree char *name =
            node < spare ? g_strdup_printf("s%u", node + 1) : generator_node_name(generator, node - spare);
        g_ptr_array_add(names->items, tree_text(name, at));
    }
    replicas_keep(generator, own, at);
    tree_put(cluster, "nodes", names);
    tree_put(cluster, "placement", tree_text("n1", at));
}
