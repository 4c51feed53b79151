/* The targets of a fault: actors and links. They are selected when the fault begins, because the leader of a queue is
 * only known then. */
#include "models/base/check.h"
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/run/guest/guest_connections.h"
#include "sim/run/sites/sites.h"
#include "sim/world/shape/shape_pipeline.h"
#include "sim/world/shape/shape_zones.h"

uint64_t fault_draw(const struct simulator *sim, uint32_t fault, enum fault_question question, uint64_t target)
{
    const struct fault_state *it = &sim->faults[fault];
    uint64_t identity = digest_u64(digest_u64(it->identity, (uint64_t)question), target);
    return draw_keyed(sim->options.seed, DRAW_FAULT, identity, it->struck);
}

/* Selects `count` of these nodes at random; 0: all. */
static uint64_t selector_random(const struct simulator *sim, uint32_t fault, enum fault_question question,
                                uint64_t from, uint32_t count)
{
    uint64_t chosen = 0;
    uint32_t left = 0;
    for (uint64_t nodes = from; nodes != 0; nodes &= nodes - 1)
        left++;
    if (count == 0)
        return from;
    for (uint32_t i = 0; i < count && left > 0; i++, left--) {
        uint32_t pick = (uint32_t)draw_below(fault_draw(sim, fault, question, i), left);
        uint32_t node = 0;
        for (;; node++)
            if (((from & ~chosen) >> node & 1) != 0 && pick-- == 0)
                break;
        chosen |= UINT64_C(1) << node;
    }
    return chosen;
}

/* The current leader of a queue as a set of nodes; empty if there is none. */
static uint64_t queue_primary(const struct simulator *sim, uint32_t queue)
{
    uint32_t node = world_primary(sim->world, (uint16_t)queue);
    return node == UINT32_MAX ? 0 : UINT64_C(1) << node;
}

static node_set serving_replicas(const struct simulator *sim, uint32_t queue)
{
    return queue_site_replicas(&sim->scenario->queues[queue], sites_serving(sim, queue));
}

static bool selector_has(const struct simulator *sim, const struct scenario_selector *selector, uint64_t nodes,
                         uint32_t actor)
{
    const struct shape_actor *candidate = &sim->shape->actors[actor];
    switch ((enum scenario_selector_kind)selector->kind) {
    case SELECT_ALL_NODES:
        return candidate->is_node;
    case SELECT_NODES:
    case SELECT_RANDOM_NODES:
    case SELECT_PRIMARY:
    case SELECT_BACKUPS:
    case SELECT_REPLICAS:
    case SELECT_PROGRAM_NODE:
    case SELECT_PROGRAM_NODES:
        return candidate->is_node && (nodes >> actor & 1) != 0;
    case SELECT_PRODUCER:
    case SELECT_CONSUMER: {
        enum client_kind kind = selector->kind == SELECT_PRODUCER ? CLIENT_PRODUCER : CLIENT_CONSUMER;
        return !candidate->is_node && candidate->kind == kind && candidate->group == selector->client &&
               (selector->member == 0 || selector->member == candidate->member + 1U);
    }
    case SELECT_DEPENDENCY:
        return false;
    }
    check_failed(__FILE__, __LINE__, "a selector");
}

/* One node is that of the event for which the fault has waited, or else that of the connection that was used last. */
static uint64_t program_nodes(const struct simulator *sim, uint32_t fault, bool all)
{
    uint64_t latest, nodes = wires_nodes(sim, &latest), awaited = nodes & sim->faults[fault].nodes;
    return all ? nodes : awaited != 0 ? awaited : latest;
}

static uint64_t selector_nodes(const struct simulator *sim, uint32_t fault, enum fault_question question,
                               const struct scenario_selector *selector)
{
    uint64_t all = nodes_below(sim->shape->node_count);
    uint32_t count = selector->count;
    if (selector->up_to)
        count = 1 + (uint32_t)draw_below(fault_draw(sim, fault, ASK_COUNT, 0), count);
    switch ((enum scenario_selector_kind)selector->kind) {
    case SELECT_RANDOM_NODES:
        return selector_random(sim, fault, question, all, count);
    case SELECT_PRIMARY:
        return queue_primary(sim, selector->queue);
    case SELECT_BACKUPS:
        return selector_random(sim, fault, question,
                               serving_replicas(sim, selector->queue) & ~queue_primary(sim, selector->queue),
                               selector->count);
    case SELECT_REPLICAS:
        return selector_random(sim, fault, question, serving_replicas(sim, selector->queue), selector->count);
    case SELECT_PROGRAM_NODE:
    case SELECT_PROGRAM_NODES:
        return program_nodes(sim, fault, selector->kind == SELECT_PROGRAM_NODES);
    default:
        return selector->nodes;
    }
}

struct chosen fault_choose(const struct simulator *sim, uint32_t fault, enum fault_question question,
                           const struct scenario_selector *selector)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    bool of_connections = scenario->kind->scope != FAULT_OF_ACTORS || scenario->kind == &fault_disconnect;
    return (struct chosen){.selector = selector,
                           .with_publishers = of_connections && selector != &scenario->when.of,
                           .nodes = selector_nodes(sim, fault, question, selector),
                           .in_zone = selector == &scenario->when.of ? UINT8_MAX : zone_fault_targets(scenario->kind)};
}

static enum fault_targets actor_as_target(const struct shape_actor *actor)
{
    return actor->is_node ? FAULT_NODES : actor->kind == CLIENT_PRODUCER ? FAULT_PRODUCERS : FAULT_CONSUMERS;
}

bool chosen_has(const struct simulator *sim, const struct chosen *chosen, uint32_t actor)
{
    if (shape_process_of(sim->shape, actor) != actor)
        return chosen->with_publishers && chosen_has(sim, chosen, shape_process_of(sim->shape, actor));
    if (chosen->selector->zone != 0)
        return shape_zone_of(sim->shape, actor) + 1 == chosen->selector->zone &&
               (chosen->in_zone & actor_as_target(&sim->shape->actors[actor])) != 0;
    return selector_has(sim, chosen->selector, chosen->nodes, actor);
}

/* ---- links ----
 *
 * Faults of links cut a link, slow it down or make it lose packets. They apply between two sets of actors, between a
 * set and all others, or between groups. Each pair of actors is a target of its own. */

void fault_cut_lane(struct lane *lane, uint32_t fault, bool begins)
{
    (void)fault;
    lane->cuts = (uint16_t)(lane->cuts + (begins ? 1 : -1));
}

void fault_impair_lane(struct lane *lane, uint32_t fault, bool begins)
{
    (void)fault;
    CHECK(begins || lane->impairments > 0);
    lane->impairments = (uint16_t)(lane->impairments + (begins ? 1 : -1));
}

bool fault_change_link(const struct simulator *sim, uint32_t fault, uint32_t from, uint32_t to, bool begins)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    if (shape_connection_between(sim->shape, from, to, 0) == SHAPE_NO_CONNECTION)
        return false;
    for (uint32_t turn = 0; turn < 2; turn++) {
        uint32_t connection = shape_connection_between(sim->shape, from, to, turn);
        for (unsigned end = 0; end < 2; end++)
            if (!scenario->one_way || shape_end_of(sim->shape, connection, to) == end)
                scenario->kind->change_lane(lane_of(sim, connection, end), fault, begins);
    }
    return true;
}

static bool fault_begin_link(struct simulator *sim, uint32_t fault, uint32_t from, uint32_t to)
{
    if (!fault_change_link(sim, fault, from, to, true))
        return false;
    fault_started(sim, fault, from, to);
    fault_ends_later(sim, fault, from, to);
    return true;
}

static bool link_is_chosen(const struct simulator *sim, const struct scenario_fault *fault, const struct chosen *target,
                           const struct chosen *other, uint32_t from, uint32_t to)
{
    if (!chosen_has(sim, target, from))
        return false;
    if (fault->kind->scope == FAULT_OF_BORDER)
        return !chosen_has(sim, target, to);
    return fault->any_peer || chosen_has(sim, other, to);
}

bool fault_begin_between(struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    bool once = scenario->kind->impairs && !scenario->one_way; /* even if a link is chosen from both its ends */
    struct chosen target = fault_choose(sim, fault, ASK_TARGETS, &scenario->target);
    struct chosen other = fault_choose(sim, fault, ASK_OTHERS, &scenario->other);
    bool hit = false;
    for (uint32_t from = 0; from < sim->shape->actor_count; from++)
        for (uint32_t to = 0; to < sim->shape->actor_count && chosen_has(sim, &target, from); to++) {
            if (once && to < from && link_is_chosen(sim, scenario, &target, &other, to, from))
                continue;
            bool meant = link_is_chosen(sim, scenario, &target, &other, from, to);
            hit = (meant && fault_begin_link(sim, fault, from, to)) || hit;
        }
    return hit;
}

/* The first group that contains an actor, counted from 1; 0: none. A client's name overrides its zone. */
static uint32_t partition_group(const struct simulator *sim, uint32_t fault, uint32_t actor)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    uint32_t by_zone = 0;
    for (uint32_t group = 0; group < scenario->group_count; group++)
        for (uint32_t i = 0; i < scenario->groups[group].count; i++) {
            struct chosen member = fault_choose(sim, fault, ASK_TARGETS, &scenario->groups[group].members[i]);
            if (!chosen_has(sim, &member, actor))
                continue;
            if (member.selector->zone == 0 || shape_is_node(sim->shape, actor))
                return group + 1;
            by_zone = by_zone != 0 ? by_zone : group + 1;
        }
    return by_zone;
}

bool fault_begin_partition(struct simulator *sim, uint32_t fault)
{
    bool hit = false;
    for (uint32_t to = 0; to < sim->shape->actor_count; to++) {
        uint32_t there = partition_group(sim, fault, to);
        for (uint32_t from = 0; from < to && there != 0; from++) {
            uint32_t here = partition_group(sim, fault, from);
            hit = (here != 0 && here != there && fault_begin_link(sim, fault, from, to)) || hit;
        }
    }
    return hit;
}

/* ---- without effect ---- */

/* The first actor that a selector selects, or preferably the first one that is up. UINT32_MAX: none. */
static uint32_t selector_first(const struct simulator *sim, uint32_t fault, enum fault_question question,
                               const struct scenario_selector *selector)
{
    struct chosen chosen = fault_choose(sim, fault, question, selector);
    uint32_t first = UINT32_MAX;
    for (uint32_t actor = sim->shape->actor_count; actor-- > 0;)
        if (chosen_has(sim, &chosen, actor) &&
            (first == UINT32_MAX || world_actor_up(sim->world, actor) || !world_actor_up(sim->world, first)))
            first = actor;
    return first;
}

static bool partition_lacks_leader(const struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    for (uint32_t group = 0; group < scenario->group_count; group++)
        for (uint32_t i = 0; i < scenario->groups[group].count; i++)
            if (selector_first(sim, fault, ASK_TARGETS, &scenario->groups[group].members[i]) == UINT32_MAX)
                return true;
    return false;
}

static bool selects_program_nodes(const struct scenario_selector *selector)
{
    return selector->kind == SELECT_PROGRAM_NODE || selector->kind == SELECT_PROGRAM_NODES;
}

static bool fault_lacks_connection(const struct simulator *sim, uint32_t fault)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    bool needs = selects_program_nodes(&scenario->target) || selects_program_nodes(&scenario->other);
    for (uint32_t group = 0; group < scenario->group_count; group++)
        for (uint32_t i = 0; i < scenario->groups[group].count; i++)
            needs |= selects_program_nodes(&scenario->groups[group].members[i]);
    return needs && program_nodes(sim, fault, true) == 0;
}

/* A selector selects nothing only if it needs the leader of a queue, or a connection of the program. */
enum fault_skip fault_skip_reason(const struct simulator *sim, uint32_t fault, uint32_t *ret_actor)
{
    const struct scenario_fault *scenario = &sim->scenario->faults[fault];
    enum fault_scope scope = (enum fault_scope)scenario->kind->scope;
    if (fault_signals_program(scenario) || fault_lacks_connection(sim, fault)) {
        *ret_actor = sim->shape->guest;
        return fault_signals_program(scenario) ? SKIP_DOWN : SKIP_DISCONNECTED;
    }
    if (scenario->kind == &fault_promote && sim->sites == NULL)
        return SKIP_ONE_SITE;
    if (scope == FAULT_OF_GROUPS)
        return partition_lacks_leader(sim, fault) ? SKIP_NO_LEADER : SKIP_NO_LINK;
    uint32_t actor = selector_first(sim, fault, ASK_TARGETS, &scenario->target);
    if (actor == UINT32_MAX ||
        (scope == FAULT_OF_LINK && selector_first(sim, fault, ASK_OTHERS, &scenario->other) == UINT32_MAX))
        return SKIP_NO_LEADER;
    if (scope != FAULT_OF_ACTORS)
        return SKIP_NO_LINK;
    *ret_actor = actor;
    if (scenario->kind->disk == FAULT_DAMAGES_DISK)
        return SKIP_NO_DATA;
    if (scenario->kind->disk == FAULT_FAILS_DISK && world_actor_up(sim->world, actor))
        return SKIP_ACTIVE;
    if (scenario->kind == &fault_promote && sim->sites->wanted == scenario_site_of(sim->scenario, actor))
        return SKIP_SERVES;
    bool down = !world_actor_up(sim->world, actor) || sim->host_slots[actor].stop != 0; /* or stops */
    return down ? SKIP_DOWN : SKIP_DISCONNECTED;
}
