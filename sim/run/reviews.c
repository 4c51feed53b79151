/* Reviews of liveness. The monitor must notice obligations that stay open for too long
 * (models/oracle/liveness/liveness.c), but it has no clock. So the simulator makes four reviews in the time that
 * recovery may take (world_shape.recovery_ns). Each review reports the circumstances that excuse a queue: nodes that
 * are down or cannot reach each other, faults that hit clients, and backlogs. */
#include <string.h>

#include "models/base/bits.h"
#include "models/base/check.h"
#include "models/oracle/observed_wire.h"
#include "sim/run/clocks.h"
#include "sim/run/sites/sites.h"
#include "sim/run/workers/autoscaler.h"
#include "sim/world/shape/shape_risks.h"

#define REVIEWS_PER_RECOVERY 4

static int64_t review_interval_ns(const struct simulator *sim)
{
    int64_t recovery_ns = sim->shape->recovery_ns;
    return recovery_ns == NS_NEVER ? NS_NEVER : recovery_ns / REVIEWS_PER_RECOVERY;
}

static void review_schedule(struct simulator *sim)
{
    int64_t interval_ns = review_interval_ns(sim);
    if (interval_ns != NS_NEVER)
        event_queue_push(&sim->queue, ns_later(sim->now_ns, interval_ns), &(struct due){.kind = DUE_REVIEW});
}

void reviews_init(struct simulator *sim)
{
    review_schedule(sim);
}

void reviews_disturbed(struct simulator *sim)
{
    sim->disturbed = true;
    sim->totals.disturbed_ns = sim->now_ns;
    FOR_HOOKS(sim, disturbed)
        on->disturbed(sim);
}

/* ---- circumstances ---- */

static bool actor_works(const struct simulator *sim, uint32_t actor)
{
    const struct host_slot *host = &sim->host_slots[actor];
    bool single_threaded =
        shape_is_node(sim->shape, actor) || sim->shape->client[actor - sim->shape->node_count].shares_thread;
    if (single_threaded && host->work.under_way && host->work.until_ns > ns_later(sim->now_ns, review_interval_ns(sim)))
        return false; /* a step or task that began on a slow processor outlasts the fault */
    return world_actor_up(sim->world, actor) && host->pauses == 0 && host->stalls == 0 && !host->silent &&
           !faults_slow_any(sim, actor) && !clocks_mislead(sim, actor);
}

/* Whether no fault cuts or slows the link between two actors. */
static bool actors_reach(const struct simulator *sim, uint32_t one, uint32_t other)
{
    if (sim->targets.count == 0) /* no fault is active */
        return true;
    for (uint32_t turn = 0; turn < 2; turn++) {
        uint32_t connection = shape_connection_between(sim->shape, one, other, turn);
        for (unsigned end = 0; end < 2 && connection != SHAPE_NO_CONNECTION; end++)
            if (lane_of(sim, connection, end)->cuts > 0 || lane_is_slowed(lane_of(sim, connection, end)))
                return false;
    }
    return true;
}

/* The working nodes that `node` can reach; 0 if two of them cannot reach each other. */
static node_set nodes_around(const struct simulator *sim, uint32_t node)
{
    node_set nodes = 0;
    if (!actor_works(sim, node))
        return 0;
    for (uint32_t other = 0; other < sim->shape->node_count; other++)
        if (actor_works(sim, other) && actors_reach(sim, node, other))
            nodes |= node_bit(other);
    for (uint32_t one = 0; one < sim->shape->node_count; one++)
        for (uint32_t other = 0; other < one; other++)
            if ((nodes >> one & nodes >> other & 1) != 0 && !actors_reach(sim, one, other))
                return 0;
    return nodes;
}

/* Whether a frame can pass between two nodes in at least one direction, however slowly. */
static bool nodes_touch(const struct simulator *sim, uint32_t one, uint32_t other)
{
    uint32_t connection = shape_connection_between(sim->shape, one, other, 0);
    return connection != SHAPE_NO_CONNECTION &&
           (lane_of(sim, connection, 0)->cuts == 0 || lane_of(sim, connection, 1)->cuts == 0);
}

/* Whether a running node outside the set can still disturb it, or make it wait. */
static bool nodes_are_touched(const struct simulator *sim, node_set nodes)
{
    for (uint32_t other = 0; other < sim->shape->node_count; other++) {
        if ((nodes >> other & 1) != 0 || !world_actor_up(sim->world, other) || sim->host_slots[other].pauses > 0)
            continue;
        for (node_set left = nodes; left != 0; left &= left - 1)
            if (nodes_touch(sim, other, nodes_first(left)))
                return true;
    }
    return false;
}

/* Whether the addresses of a client lead it to one of these nodes in time. A balancer, or a round that does not begin
 * with the next address, may choose a node outside of them again and again. */
static bool client_finds(const struct simulator *sim, uint32_t client, node_set nodes)
{
    const struct client_config *config = &sim->shape->client[client - sim->shape->node_count];
    if (config->balanced == GUIDE_BALANCER)
        return sim->balancer.healthy == nodes;
    node_set known = client_known_nodes(config);
    if (sim->sites != NULL) {
        known = 0;
        for (uint32_t i = 0; i < client_address_count(config); i++)
            known |= node_bit(client_address(config, i)) & sites_client_brokers(sim, client);
    }
    node_set others = config->order == ORDER_NEXT ? 0 : known & ~nodes;
    if (config->balanced == GUIDE_METADATA) /* any of them can name a former leader */
        others = nodes_below(scenario_brokers(sim->scenario)) & ~nodes;
    for (node_set left = others; left != 0; left &= left - 1)
        if (world_actor_up(sim->world, nodes_first(left)))
            return false;
    return config->address_count == 0 || (known & nodes) != 0;
}

static uint32_t clients_hit(const struct simulator *sim, node_set nodes)
{
    uint32_t flags = 0;
    for (uint32_t client = sim->shape->node_count; client < sim->shape->actor_count; client++) {
        if (autoscaler_keeps_off(sim, client))
            continue;
        bool well = actor_works(sim, client) && client_finds(sim, client, nodes) && !behaviours_delay(sim, client);
        for (node_set left = nodes; left != 0 && well; left &= left - 1)
            well = actors_reach(sim, client, nodes_first(left));
        if (!well)
            flags |= sim->shape->actors[client].kind == CLIENT_PRODUCER ? REVIEW_PRODUCERS : REVIEW_CONSUMERS;
        if (!well && client_is_member(&sim->shape->client[client - sim->shape->node_count]) &&
            world_actor_up(sim->world, client))
            flags |= REVIEW_MEMBERS;
    }
    return flags;
}

/* Whether a processor, disk or link has a backlog of more than one review, or a lossy link delays a frame by more than
 * a timeout: then the queue is slow, not stuck. */
static bool is_overloaded(const struct simulator *sim)
{
    int64_t interval_ns = review_interval_ns(sim), late_ns = ns_later(sim->now_ns, interval_ns);
    int64_t cpu_ns = variate_mean(&sim->scenario->cpu);
    for (uint32_t node = 0; node < sim->shape->node_count; node++) {
        const struct host_slot *host = &sim->host_slots[node];
        uint64_t waiting = host->cpu_queue.count - host->cpu_taken;
        if ((double)waiting * (double)cpu_ns > (double)interval_ns || host->disk_until_ns > late_ns)
            return true;
    }
    for (uint32_t lane = 0; lane < 2 * sim->shape->connection_count; lane++)
        if (sim->lanes[lane].free_ns > late_ns ||
            lossy_link_overdue_ns(sim, lane / 2, lane % 2) < sim->now_ns - TCP_TIMEOUT_MIN_NS)
            return true;
    return false;
}

/* Whether a send window between two of these nodes limits their speed. A sender continues when it is half empty. */
static bool window_is_busy(const struct simulator *sim, node_set nodes)
{
    for (uint32_t one = 0; one < sim->shape->node_count && sim->shape->pair_count > 0; one++)
        for (uint32_t other = 0; other < one; other++)
            for (uint32_t lane = 0; lane < 4 && (nodes >> one & nodes >> other & 1) != 0; lane++) {
                uint32_t connection = shape_connection_between(sim->shape, one, other, lane / 2);
                if (world_end_is_open(sim->world, connection, lane % 2) &&
                    world_frames_under_way(sim->world, connection, lane % 2) > sim->shape->window_frames / 2)
                    return true;
            }
    return false;
}

/* ---- brokers and controllers ---- */

static bool node_controls(const struct simulator *sim, uint32_t node)
{
    return sim->scenario->controllers == 0 || node >= scenario_brokers(sim->scenario);
}

static node_set controllers_of(const struct simulator *sim, uint32_t node)
{
    return scenario_site_voters(sim->scenario, scenario_site_of(sim->scenario, node));
}

static bool node_is_lost(const struct simulator *sim, uint32_t node)
{
    if (!world_actor_up(sim->world, node) || sim->host_slots[node].pauses > 0)
        return true;
    uint32_t others = 0;
    for (uint32_t other = 0; other < sim->shape->node_count; other++) {
        if (other == node || (controllers_of(sim, node) >> other & 1) == 0)
            continue;
        if (nodes_touch(sim, node, other))
            return false;
        others++;
    }
    return others > 0;
}

/* The working controllers that a node reaches; 0: it does not work itself. */
static node_set controllers_reached(const struct simulator *sim, uint32_t node)
{
    node_set reached = 0;
    for (uint32_t other = 0; other < sim->shape->node_count && actor_works(sim, node); other++)
        if ((controllers_of(sim, node) >> other & 1) != 0 && actor_works(sim, other) && actors_reach(sim, node, other))
            reached |= node_bit(other);
    return reached;
}

static struct control control_find(const struct simulator *sim)
{
    node_set able = 0, heard = 0, lost = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        lost |= (node_set)node_is_lost(sim, node) << node;
    for (uint32_t node = 0; node < sim->shape->node_count; node++) {
        node_set reached = controllers_reached(sim, node), controllers = controllers_of(sim, node);
        able |= (node_set)(2 * bits_count(reached) > bits_count(controllers)) << node;
        heard |= (node_set)(reached == (controllers & ~lost)) << node;
    }
    for (enum site site = SITE_FIRST; site < SITES; site++)
        if ((scenario_site_voters(sim->scenario, site) & ~lost & ~heard) != 0)
            heard &= ~scenario_site_nodes(sim->scenario, site);
    return (struct control){.able = able, .heard = heard & able, .lost = lost, .faultless = sim->targets.count == 0};
}

static void session_may_end(struct simulator *sim, int64_t ends_ns)
{
    simulator_judge(sim, &(struct observation){.kind = OBSERVE_WIRE,
                                               .value = WIRE_FAULT,
                                               .position = (uint64_t)sim->now_ns,
                                               .tag = (uint64_t)ends_ns});
}

/* A fault of a client, or of the link between two mere brokers, ends no session. A fault that the other nodes notice at
 * once may end one at once, and so may a clock that runs fast. */
void reviews_fault(struct simulator *sim, const struct fault_target *target)
{
    const struct scenario_fault *fault = &sim->scenario->faults[target->fault];
    const struct host_slot *host = &sim->host_slots[target->actor];
    if (!(sim->shape->oracle.timing & TIMING_SESSIONS) || !shape_is_node(sim->shape, target->actor) ||
        !shape_is_node(sim->shape, target->other) ||
        (target->actor != target->other && !node_controls(sim, target->actor) && !node_controls(sim, target->other)))
        return;
    bool noticed = (fault_effects(fault) & FAULT_DISCONNECTS) != 0 || fault->kind->clock == FAULT_CLOCK_DRIFTS ||
                   ((fault_effects(fault) & FAULT_CRASHES) != 0 && !host->silent && !host->unnoticed);
    int64_t ends_ns = ns_later(sim->now_ns, noticed ? 1 : shape_session_end_min_ns(sim->shape));
    session_may_end(sim, ends_ns);
}

/* Where a connection stands for a session, a restarted machine resets it even before its process has booted. */
void reviews_restart(struct simulator *sim, uint32_t actor)
{
    if ((sim->shape->oracle.timing & TIMING_SESSIONS) && !sim->shape->keeps_sessions &&
        shape_is_node(sim->shape, actor))
        session_may_end(sim, sim->now_ns + 1);
}

/* ---- the observations ---- */

/* A node that is slow, paused or apart from `nodes` counts as busy. */
static void review_logs(struct simulator *sim, uint32_t flags, node_set nodes)
{
    for (uint32_t node = 0; node < sim->shape->node_count; node++) {
        if (!world_actor_up(sim->world, node))
            continue;
        struct observation seen = world_log(sim->world, node);
        seen.tag = 1;
        seen.flags = (uint8_t)(flags | ((nodes >> node & 1) != 0 ? 0 : REVIEW_BUSY));
        simulator_judge(sim, &seen);
    }
}

/* A log of the default size holds more entries than a send window, so it does not limit the rate of its queue. */
static bool node_is_crowded(const struct simulator *sim, uint16_t node)
{
    const struct scenario *scenario = sim->shape->scenario;
    for (uint16_t queue = 0; queue < scenario_queue_total(scenario) && scenario->sizes.operations != 0; queue++)
        if (world_queue(sim->world, node, queue).crowded)
            return true;
    return false;
}

static void review_backlogs(struct simulator *sim, node_set nodes)
{
    for (node_set left = nodes; left != 0; left &= left - 1) {
        uint16_t node = nodes_first(left);
        if (world_is_enabled(sim->world, &(struct action){.kind = ACTION_CONTINUE, .actor = node}) ||
            node_is_crowded(sim, node))
            simulator_judge(sim, &(struct observation){.kind = OBSERVE_WIRE, .actor = node, .value = WIRE_BACKLOG});
    }
}

/* The oracle grants the time of a recovery for each silent node, but a connection attempt can take longer. */
static int64_t connect_overtime_ns(const struct simulator *sim, const struct client_config *config)
{
    return config->connect_timeout_ns > sim->shape->recovery_ns ? config->connect_timeout_ns : 0;
}

/* The number of reviews during which a producer backs off while it tries each node once. */
static uint64_t backoff_reviews(const struct simulator *sim)
{
    int64_t longest_ns = 0;
    for (uint32_t client = 0; client < sim->shape->client_count; client++) {
        const struct client_config *config = &sim->shape->client[client];
        int64_t attempt_ns = ns_later(config->backoff_max_ns, connect_overtime_ns(sim, config));
        if (sim->hooks->slowest_ns != NULL)
            attempt_ns = ns_later(attempt_ns, sim->hooks->slowest_ns(sim, sim->shape->node_count + client));
        if (config->kind == CLIENT_PRODUCER && attempt_ns > longest_ns)
            longest_ns = attempt_ns;
    }
    return (uint64_t)longest_ns / ((uint64_t)(review_interval_ns(sim) / sim->shape->node_count) + 1);
}

/* The active controller fences the nodes that it cannot reach. While it still reaches others, a group without it may
 * have to wait. */
static bool group_is_overruled(const struct simulator *sim, node_set group)
{
    for (node_set left = group; left != 0 && sim->shape->keeps_sessions; left &= left - 1) {
        uint32_t node = nodes_first(left), active = controller_active(sim, node);
        if (active != NODES_MAX && (group >> active & 1) == 0 && (controllers_reached(sim, active) >> node & 1) != 0)
            return true;
    }
    return false;
}

/* The latency up to which a slow link still works. No detector may take its round trip for a failure. */
static int64_t slow_link_limit_ns(const struct scenario *scenario)
{
    int64_t limit_ns = SLOW_LINK_MAX_NS;
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++) {
        const struct detector_config *detector = scenario_detector(scenario, i);
        if (detector_watches(detector) && detector_tolerance_ns(detector) / 4 < limit_ns)
            limit_ns = detector_tolerance_ns(detector) / 4;
    }
    return limit_ns;
}

static bool nodes_reach_slowly(const struct simulator *sim, uint32_t one, uint32_t other, int64_t limit_ns)
{
    uint32_t connection = shape_connection_between(sim->shape, one, other, 0);
    for (unsigned end = 0; end < 2 && connection != SHAPE_NO_CONNECTION; end++) {
        const struct lane *lane = lane_of(sim, connection, end);
        if (lane->cuts > 0 || (lane_is_slowed(lane) && network_steady_latency_ns(sim, lane) > limit_ns))
            return false;
    }
    return true;
}

/* Slow links excuse a late answer, but no election that never ends. So this reports all working nodes as a further
 * group, if nothing but a steady delay is between them. */
static void review_slow_group(struct simulator *sim, node_set largest)
{
    int64_t limit_ns = slow_link_limit_ns(sim->scenario);
    node_set group = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++)
        group |= (node_set)actor_works(sim, node) << node;
    if (group == largest || nodes_are_touched(sim, group))
        return;
    for (node_set left = group; left != 0; left &= left - 1)
        for (node_set others = left & (left - 1); others != 0; others &= others - 1)
            if (!nodes_reach_slowly(sim, nodes_first(left), nodes_first(others), limit_ns))
                return;
    struct observation seen = wire_observation(WIRE_GROUP, 0);
    wire_nodes_encode(&seen, group);
    seen.flags = REVIEW_BUSY;
    simulator_judge(sim, &seen);
}

/* Reports each group of working nodes that can all reach each other, and returns the largest. */
static node_set review_groups(struct simulator *sim)
{
    node_set largest = 0;
    for (uint32_t node = 0; node < sim->shape->node_count; node++) {
        node_set group = nodes_around(sim, node);
        if (group == 0 || group == largest || group_is_overruled(sim, group))
            continue;
        struct observation seen = wire_observation(WIRE_GROUP, 0);
        wire_nodes_encode(&seen, group);
        seen.flags = nodes_are_touched(sim, group) ? REVIEW_PARTIAL : 0;
        if (group != nodes_below(sim->shape->node_count)) /* then there is no other */
            simulator_judge(sim, &seen);
        if (bits_count(group) > bits_count(largest))
            largest = group;
    }
    return largest;
}

static void review(struct simulator *sim, uint32_t flags)
{
    node_set nodes = review_groups(sim);
    review_slow_group(sim, nodes);
    flags |= clients_hit(sim, nodes);
    node_set excused = nodes_below(sim->shape->node_count) & ~nodes;
    if (sim->disturbed || excused != sim->excused) /* a slow step can end long after its fault */
        flags |= (flags & REVIEW_LAST) != 0 ? REVIEW_RECENT : REVIEW_DISTURBED;
    sim->excused = excused;
    flags |= nodes_are_touched(sim, nodes) ? REVIEW_PARTIAL : 0;
    flags |= is_overloaded(sim) || window_is_busy(sim, nodes) ? REVIEW_BUSY : 0;
    sim->disturbed = false;
    sim->totals.pending = PROPERTIES_NONE;
    review_backlogs(sim, nodes);
    if (sim->shape->oracle.timing & TIMING_SETS) {
        struct observation seen = {.kind = OBSERVE_WIRE, .value = WIRE_CONTROL};
        struct control control = control_find(sim);
        memcpy(&seen.message, &control, sizeof control);
        simulator_judge(sim, &seen);
    }
    simulator_judge(sim, &(struct observation){.kind = OBSERVE_REVIEW,
                                               .flags = (uint8_t)flags,
                                               .tag = backoff_reviews(sim),
                                               .value = (uint64_t)sim->now_ns,
                                               .position = nodes});
    review_logs(sim, flags, nodes);
}

void reviews_due(struct simulator *sim)
{
    review(sim, 0);
    review_schedule(sim);
}

void reviews_end(struct simulator *sim)
{
    review(sim, REVIEW_LAST);
}
