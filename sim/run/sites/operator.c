/* Carries out the promotions of a run: those of the fault `promote`, and the automatic ones of `promote-after`.
 *
 * The operator wants one site to serve all queues, and repeats its command until it does. So a switchover survives a
 * change of leaders, and a node that was down during a failover gets the command when it is back.
 *
 * The automatic failover runs in the site that does not serve, and needs that site's majority. It has no witness, so it
 * cannot distinguish a lost site from a cut between the sites. */
#include "models/contract/observed_nodes.h"
#include "sim/run/sites/sites.h"

static uint64_t sites_bytes(const struct world_shape *shape)
{
    if (!scenario_has_standby(shape->scenario))
        return 0;
    return sizeof(struct sites) + scenario_queue_total(shape->scenario) * sizeof(uint64_t) +
           shape->client_count * sizeof(struct site_client);
}

static void sites_begin(struct simulator *sim)
{
    sim->sites->unreached_ns = sim->sites->review_ns = NS_NEVER;
    sim->sites->ordered_ns = -1;
    sim->sites->is_planned = sim->sites->watches = true;
}

static void review_by(struct simulator *sim, int64_t time_ns)
{
    struct sites *sites = sim->sites;
    if (time_ns >= sites->review_ns)
        return;
    event_queue_cancel(&sim->queue, sites->review);
    sites->review = event_queue_push(&sim->queue, time_ns, &(struct due){.kind = DUE_SITES});
    sites->review_ns = time_ns;
}

/* A hook runs within a step, so it cannot apply an action itself. */
void sites_review_soon(struct simulator *sim)
{
    review_by(sim, sim->now_ns);
}

/* ---- commands ---- */

static bool site_serves_all(const struct simulator *sim, enum site site)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++) {
        uint32_t leader = world_primary(sim->world, (uint16_t)queue);
        if (leader == UINT32_MAX || scenario_site_of(sim->scenario, leader) != site ||
            sites_serving(sim, queue) != site)
            return false;
    }
    return true;
}

/* A fault calls this for each node of its zone, and only the first call has an effect. */
bool sites_promote(struct simulator *sim, enum site site, bool forced)
{
    struct sites *sites = sim->sites;
    if (sites->wanted == site && sites->ordered_ns == sim->now_ns && sites->is_planned != forced)
        return false;
    if ((sites->wanted == site && (!forced || site_serves_all(sim, site))) || sites->newest + SITES > PROMOTIONS_MAX)
        return false;
    sites->wanted = site;
    sites->ordered_ns = sim->now_ns;
    sites->is_planned = !forced;
    sites->watches = false;
    sites->untold = nodes_below(sim->shape->node_count);
    if (forced)
        sites->forced = sites->newest = promotion_after(sites->newest, site);
    sites_review_soon(sim);
    return true;
}

static bool node_leads_any(const struct simulator *sim, uint32_t node)
{
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++)
        if (world_queue(sim->world, node, (uint16_t)queue).role == ROLE_PRIMARY)
            return true;
    return false;
}

/* A switchover is a command to the leaders, and a failover to all nodes of the promoted site. */
static void commands_send(struct simulator *sim)
{
    struct sites *sites = sim->sites;
    for (node_set left = sites->untold; left != 0 && sim->status == SIMULATOR_RUNNING; left &= left - 1) {
        uint16_t node = nodes_first(left);
        struct action command = {.kind = ACTION_PROMOTE,
                                 .actor = node,
                                 .argument = sites->is_planned ? sites->wanted : PROMOTE_BY_FORCE,
                                 .value = sites->is_planned ? 0 : sites->forced};
        if (sim->host_slots[node].pauses > 0 || !world_is_enabled(sim->world, &command))
            continue;
        sites->untold &= ~node_bit(node);
        if (sites->is_planned ? node_leads_any(sim, node) : scenario_site_of(sim->scenario, node) == sites->wanted)
            simulator_apply(sim, &command);
    }
}

/* ---- the automatic failover ---- */

static bool node_runs(const struct simulator *sim, uint32_t node)
{
    return world_actor_up(sim->world, node) && sim->host_slots[node].pauses == 0;
}

/* The running nodes with which this one can talk, if they include a majority of its site; otherwise none. */
static node_set majority_around(const struct simulator *sim, uint32_t node)
{
    node_set reached = 0, voters = scenario_site_voters(sim->scenario, scenario_site_of(sim->scenario, node));
    for (uint32_t other = 0; other < sim->shape->node_count && node_runs(sim, node); other++)
        if (other == node ||
            (node_runs(sim, other) && link_is_whole(sim, shape_connection_between(sim->shape, node, other, 0))))
            reached |= node_bit(other);
    return 2 * bits_count(reached & voters) > bits_count(voters) ? reached : 0;
}

/* Whether one of these nodes reaches a leader of each queue, and that leader has its own majority. */
static bool leaders_are_reached(const struct simulator *sim, node_set watchers)
{
    node_set reached = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        reached |= (node_set)((majority_around(sim, node) & watchers) != 0) << node;
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++) {
        uint32_t leader = world_primary(sim->world, (uint16_t)queue);
        if (leader == UINT32_MAX || (reached >> leader & 1) == 0 ||
            promotion_of_term(world_queue(sim->world, leader, (uint16_t)queue).epoch) < sim->sites->forced)
            return false;
    }
    return true;
}

/* A site that was cut off when it lost its queues does not know that it is the standby now. So it watches only after it
 * has reached the new leaders. Otherwise the sites would take the queues from each other until the cut ends. */
static void failover_review(struct simulator *sim)
{
    struct sites *sites = sim->sites;
    enum site other = sites->wanted == SITE_FIRST ? SITE_STANDBY : SITE_FIRST;
    node_set watchers = 0;
    for (node_set left = scenario_site_nodes(sim->scenario, other); left != 0; left &= left - 1)
        watchers |= majority_around(sim, nodes_first(left)) != 0 ? node_bit(nodes_first(left)) : 0;
    bool is_served = leaders_are_reached(sim, watchers);
    sites->watches |= is_served;
    if (is_served || watchers == 0 || !sites->watches) {
        sites->unreached_ns = NS_NEVER;
        return;
    }
    if (sites->unreached_ns == NS_NEVER)
        sites->unreached_ns = sim->now_ns;
    int64_t due_ns = ns_later(sites->unreached_ns, sim->scenario->standby.promote_ns);
    if (due_ns > sim->now_ns) {
        review_by(sim, due_ns);
    } else if (sites_promote(sim, other, true)) {
        struct event event = event_new(EVENT_FAILOVER_DUE, nodes_first(watchers));
        simulator_record(sim, &(struct history_event){.kind = HISTORY_CONTROLLED, .told = &event});
        reviews_disturbed(sim);
    }
}

/* If all disks are lost, no node remembers the promotions, and the first site leads again. */
static void forgotten_promotions_review(struct simulator *sim, uint16_t queue)
{
    struct sites *sites = sim->sites;
    uint32_t leader = world_primary(sim->world, queue), promotion = promotion_of_term(sites->terms[queue]);
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        if (leader == UINT32_MAX || !world_actor_up(sim->world, node) ||
            promotion_of_term(world_queue(sim->world, node, queue).epoch) >= promotion)
            return;
    sites->terms[queue] = world_queue(sim->world, leader, queue).epoch;
    sites->untold |= node_bit(leader);
}

/* ---- hooks ---- */

/* `actor` is a client whose connections need a look, or 0 for a review of everything. */
static void sites_due(struct simulator *sim, const struct due *due)
{
    if (due->actor != 0) {
        routes_enforce(sim, due->actor);
        return;
    }
    sim->sites->review_ns = NS_NEVER;
    for (uint32_t queue = 0; queue < scenario_queue_total(sim->scenario); queue++)
        forgotten_promotions_review(sim, (uint16_t)queue);
    if (sim->scenario->standby.promote_ns != 0)
        failover_review(sim);
    commands_send(sim);
    routes_review(sim);
}

static void sites_observed(struct simulator *sim, const struct observation *seen)
{
    struct sites *sites = sim->sites;
    if (seen->kind == OBSERVE_RECOVERY_DONE && !sites->is_planned)
        sites->untold |= node_bit(seen->actor);
    if (seen->kind == OBSERVE_ROLE) {
        struct observed_role change = role_decode(seen);
        if (promotion_of_term(change.term) > sites->newest)
            sites->newest = promotion_of_term(change.term);
        if (change.role == ROLE_PRIMARY && change.term > sites->terms[seen->queue]) {
            sites->terms[seen->queue] = change.term;
            if (scenario_site_of(sim->scenario, seen->actor) != sites->wanted)
                sites->untold |= node_bit(seen->actor);
        }
    }
    if (seen->kind == OBSERVE_RECOVERY_DONE || seen->kind == OBSERVE_ROLE)
        sites_review_soon(sim);
}

static void sites_woken(struct simulator *sim, uint32_t node)
{
    (void)node;
    sites_review_soon(sim);
}

const struct behaviour behaviour_sites = {
    .bytes = sites_bytes,
    .begin = sites_begin,
    .due = sites_due,
    .progresses = true,
    .on.observed = sites_observed,
    .on.stepped = routes_stepped,
    .on.permits = routes_permit,
    .on.disturbed = sites_review_soon,
    .on.crashed = sites_woken,
    .on.woken = sites_woken,
};
