/* Rewrites a fault between nodes as one that also hits the links of clients. It reads only the loaded fault, because
 * the points of a sweep do not keep their YAML. */
#include "commands/study/runs/unlinked_nodes.h"

#include <glib.h>

#include "models/base/bits.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/value.h"
#include "sim/scenario/zones.h"

static bool names_nodes(const struct scenario_selector *selector)
{
    return selector->kind < SELECT_PRODUCER;
}

bool fault_needs_node_links(const struct world_shape *shape, const struct scenario_fault *fault)
{
    if (shape->pair_count > 0)
        return false;
    uint32_t groups = 0;
    for (uint32_t i = 0; i < fault->group_count; i++)
        groups += names_nodes(&fault->groups[i].members[0]);
    if (fault->kind->scope == FAULT_OF_LINK)
        return !fault->any_peer && names_nodes(&fault->target) && names_nodes(&fault->other);
    return groups > 1;
}

/* ---- the nodes whose links to clients are added ---- */

/* Only orders selectors: a role that can have several nodes counts as more than any list. */
static uint32_t selector_size(const struct scenario_selector *selector)
{
    if (selector->kind == SELECT_NODES)
        return bits_count(selector->nodes);
    if (selector->kind == SELECT_ALL_NODES || !names_nodes(selector))
        return UINT32_MAX;
    return selector->kind == SELECT_PRIMARY || selector->count == 1 ? 1 : NODES_MAX;
}

/* The smaller end of a link, or the smallest group of a partition. A group is represented by its first member. */
static const struct scenario_selector *smallest_side(const struct scenario_fault *fault)
{
    if (fault->group_count == 0)
        return selector_size(&fault->other) < selector_size(&fault->target) ? &fault->other : &fault->target;
    const struct scenario_selector *smallest = fault->groups[0].members;
    for (uint32_t i = 1; i < fault->group_count; i++)
        if (selector_size(fault->groups[i].members) < selector_size(smallest))
            smallest = fault->groups[i].members;
    return smallest;
}

static char *nodes_text(const struct scenario *scenario, node_set nodes)
{
    g_autoptr(GString) names = g_string_new(NULL);
    for (uint32_t node = 0; node < scenario->node_count; node++)
        if ((nodes & node_bit(node)) != 0)
            g_string_append_printf(names, "%s%s", names->len > 0 ? ", " : "", scenario->nodes[node].name);
    return g_strdup_printf(bits_count(nodes) > 1 ? "[%s]" : "%s", names->str);
}

static char *role_text(const struct scenario *scenario, const struct scenario_selector *selector)
{
    const char *role = selector->kind == SELECT_PRIMARY   ? "leader"
                       : selector->kind == SELECT_BACKUPS ? "followers"
                                                          : "replicas";
    g_autofree char *some = selector->count > 0 ? g_strdup_printf("%u random ", selector->count) : g_strdup("");
    return g_strdup_printf("%s%s of %s", some, role, scenario->queues[selector->queue].name);
}

/* As a scenario writes it. The caller frees it. */
static char *side_text(const struct scenario *scenario, const struct scenario_selector *side)
{
    if (side->zone != 0)
        return g_strconcat("zone ", scenario->zones->names[side->zone - 1], NULL);
    if (side->kind == SELECT_NODES)
        return nodes_text(scenario, side->nodes);
    if (side->kind == SELECT_RANDOM_NODES)
        return side->count > 1 ? g_strdup_printf("%u random", side->count) : g_strdup("random");
    bool is_role = side->kind == SELECT_PRIMARY || side->kind == SELECT_BACKUPS || side->kind == SELECT_REPLICAS;
    return is_role ? role_text(scenario, side) : g_strdup("all");
}

/* ---- the replacement ---- */

static bool degrades_a_client(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (fault->kind == &fault_degrade && !(names_nodes(&fault->target) && names_nodes(&fault->other)))
            return true;
    }
    return false;
}

static char *degrade_replacement(const struct scenario *scenario, const struct scenario_fault *fault, const char *side)
{
    const struct variate *latency = &fault->latency.by;
    g_autofree char *of = g_str_equal(side, "all") ? g_strdup("") : g_strconcat(", of: ", side, NULL);
    g_autofree char *delay = latency->kind == VARIATE_CONSTANT ? duration_text(latency->a) : g_strdup("DISTRIBUTION");
    g_autofree char *loss = share_text(fault->loss_ppm);
    const char *twice = degrades_a_client(scenario) ? ". It adds to any 'degrade' of a client, so remove those" : "";
    if (!fault->latency.given)
        return g_strdup_printf("replace 'degrade' and 'loss' by 'packet-loss: %s%s'%s", loss, of, twice);
    if (fault->loss_ppm == 0)
        return g_strdup_printf("replace 'degrade' and 'latency' by 'delay: %s%s'%s", delay, of, twice);
    return g_strdup_printf("replace it by two faults, with 'delay: %s%s' and 'packet-loss: %s%s'%s", delay, of, loss,
                           of, twice);
}

static char *replacement(const struct scenario *scenario, const struct scenario_fault *fault)
{
    const char *action = fault->kind->keys[0].name;
    if (fault->random != NULL)
        return g_strdup_printf("replace '%s' by 'isolate'%s", action,
                               fault->renews ? ", with nodes in place of any link in 'of'" : "");
    g_autofree char *side = side_text(scenario, smallest_side(fault));
    if (fault->kind == &fault_degrade)
        return degrade_replacement(scenario, fault, side);
    if (fault->kind->impairs)
        return g_strdup_printf("write 'of: %s'", side);
    return g_strdup_printf("replace '%s' by 'isolate: %s'", action, side);
}

char *unlinked_nodes_reason(const struct scenario *scenario, const struct scenario_fault *fault)
{
    g_autofree char *fix = replacement(scenario, fault);
    bool active = false;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        active |= scenario->queues[queue].replication == REPLICATION_ACTIVE;
    return g_strdup_printf("%s have no links to each other. To include the clients' links, %s",
                           active ? "active nodes" : "nodes without replication", fix);
}
