/* The nodes and clients that a fault hit, as text. */
#include "analysis/measures/series/timeline.h"
#include "models/base/limits.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/zones.h"

static void put_member(GString *text, const char *group, uint32_t member)
{
    g_string_append_printf(text, "%s.%u", group, member + 1);
}

/* Actors are numbered in the order nodes, producers, consumers, dependencies. */
static void put_actor(GString *text, const struct scenario *scenario, uint32_t actor)
{
    if (actor < scenario->node_count) {
        g_string_append(text, scenario->nodes[actor].name);
        return;
    }
    uint32_t client = actor - scenario->node_count;
    for (uint32_t i = 0; i < scenario->producer_count; client -= producer_clients(&scenario->producers[i++]))
        if (client < producer_clients(&scenario->producers[i])) {
            put_member(text, scenario->producers[i].name, client / producer_lanes(&scenario->producers[i]));
            if (scenario->producers[i].lanes > 0)
                g_string_append_printf(text, "p%u", lane_partition(&scenario->producers[i], client));
            return;
        }
    for (uint32_t i = 0; i < scenario->consumer_count; client -= scenario->consumers[i++].count)
        if (client < scenario->consumers[i].count) {
            put_member(text, scenario->consumers[i].name, client);
            return;
        }
    if (client < scenario->dependency_count)
        g_string_append_printf(text, "dependency %s", scenario->dependencies[client].name);
}

/* ---- partitions ----
 *
 * The targets are the links between nodes of different groups. Nodes without a link between them are in the same
 * group. */

/* For each node, a bit for each node of another group. Returns false if the nodes have no connections. */
static bool groups_read(const struct scenario *scenario, const struct fault_span *span, node_set apart[NODES_MAX])
{
    bool found = false;
    for (uint32_t i = 0; i < MIN(span->target_count, SPAN_TARGETS); i++) {
        uint32_t one = span->targets[i].actor, other = span->targets[i].other;
        if (one >= scenario->node_count || other >= scenario->node_count)
            continue;
        apart[one] |= node_bit(other);
        apart[other] |= node_bit(one);
        found = true;
    }
    return found;
}

static void put_groups(GString *text, const struct scenario *scenario, const node_set apart[NODES_MAX],
                       const char *separator)
{
    node_set written = 0;
    for (uint32_t first = 0; first < scenario->node_count; first++) {
        if (apart[first] == 0 || (written >> first & 1) != 0)
            continue;
        g_string_append(text, written == 0 ? "" : " | ");
        for (uint32_t node = first; node < scenario->node_count; node++) {
            if (apart[node] == 0 || (apart[first] >> node & 1) != 0)
                continue;
            g_string_append(text, node == first ? "" : separator);
            put_actor(text, scenario, node);
            written |= node_bit(node);
        }
    }
}

/* ---- all faults ---- */

#define SHOWN_MAX 5u

static void put_target(GString *text, const struct scenario *scenario, const struct scenario_fault *fault,
                       struct fault_target target)
{
    put_actor(text, scenario, target.actor);
    if (target.actor == target.other)
        return;
    g_string_append(text, fault->one_way ? " -> " : " <-> ");
    put_actor(text, scenario, target.other);
}

/* Returns false unless the fault hits a whole zone, or the link between two zones. */
static bool put_zones(GString *text, const struct scenario *scenario, const struct scenario_fault *fault)
{
    bool is_link = fault->kind->scope == FAULT_OF_LINK && !fault->any_peer;
    if (fault->target.zone == 0 || fault->kind->in_turn || (is_link && fault->other.zone == 0))
        return false;
    g_string_append_printf(text, "zone %s", scenario->zones->names[fault->target.zone - 1]);
    if (is_link)
        g_string_append_printf(text, " %s zone %s", fault->one_way ? "->" : "<->",
                               scenario->zones->names[fault->other.zone - 1]);
    return true;
}

void fault_targets_text(GString *text, const struct scenario *scenario, const struct fault_span *span,
                        const char *separator)
{
    const struct scenario_fault *fault = &scenario->faults[span->fault];
    node_set apart[NODES_MAX] = {0};
    if (fault_hits_every_link(fault)) {
        g_string_append(text, "all links");
        return;
    }
    if (put_zones(text, scenario, fault))
        return;
    if (fault->kind->scope == FAULT_OF_GROUPS && groups_read(scenario, span, apart)) {
        put_groups(text, scenario, apart, separator);
        return;
    }
    uint32_t shown = span->target_count > SHOWN_MAX ? SHOWN_MAX - 1 : span->target_count;
    for (uint32_t i = 0; i < shown; i++) {
        g_string_append(text, i == 0 ? "" : separator);
        put_target(text, scenario, fault, span->targets[i]);
    }
    if (span->target_count > shown)
        g_string_append_printf(text, " and %u more", span->target_count - shown);
}
