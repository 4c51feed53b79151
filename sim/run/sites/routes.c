/* Makes the clients follow a promotion, as a runbook does that changes a DNS name and then reconnects them.
 *
 * A client moves when its queue has a leader in the promoted site, and it can reach that site. So a client that is cut
 * off together with the old site keeps using it. The consumers of a log restart after a failover, because their
 * positions and their group belong to the old site. In a switchover, the brokers send them on as usual. */
#include "sim/run/faults.h"
#include "sim/run/sites/sites.h"

static const struct client_config *config_of(const struct simulator *sim, uint32_t actor)
{
    return &sim->shape->client[actor - sim->shape->node_count];
}

/* A producer of an exchange follows the first queue of the scenario. */
static uint16_t queue_of(const struct simulator *sim, uint32_t actor)
{
    uint16_t queue = config_of(sim, actor)->queue;
    return queue < scenario_queue_total(sim->scenario) ? queue : 0;
}

static bool client_reaches(const struct simulator *sim, uint32_t actor, uint32_t node)
{
    uint32_t connection = shape_connection_between(sim->shape, actor, node, 0);
    return connection != SHAPE_NO_CONNECTION && link_is_whole(sim, connection) && world_actor_up(sim->world, node) &&
           sim->host_slots[node].pauses == 0;
}

/* ---- connections to the other site ---- */

/* A consumer of a log asks any broker for the leaders, and during a switchover its partitions are in both sites. So it
 * may use each broker that answers, and that knows of the promotion. */
static bool client_may_use(const struct simulator *sim, uint32_t actor, uint32_t node)
{
    if ((sites_client_brokers(sim, actor) >> node & 1) != 0)
        return true;
    return client_is_member(config_of(sim, actor)) && client_reaches(sim, actor, node) &&
           promotion_of_term(world_queue(sim->world, node, queue_of(sim, actor)).epoch) >= sim->sites->forced;
}

/* The client notices at once, even if the node is silent. */
static void connection_end(struct simulator *sim, uint32_t connection)
{
    bool is_open = world_end_is_open(sim->world, connection, 0);
    if (simulator_try(sim, (struct action){.kind = ACTION_REFUSE, .connection = connection}))
        return;
    simulator_try(sim, (struct action){.kind = ACTION_BREAK, .connection = connection});
    if (is_open)
        network_notice_at(sim, connection, 0, sim->now_ns, true);
}

void routes_enforce(struct simulator *sim, uint32_t actor)
{
    if (!world_actor_up(sim->world, actor) || sim->host_slots[actor].pauses > 0)
        return;
    for (uint32_t slot = 0; slot < shape_slots(sim->shape, actor) && sim->status == SIMULATOR_RUNNING; slot++) {
        uint32_t connection = shape_connection_of(sim->shape, actor, slot);
        if (connection != SHAPE_NO_CONNECTION && !client_may_use(sim, actor, slot / 2))
            connection_end(sim, connection);
    }
}

static void backoff_skip(struct simulator *sim, uint32_t actor)
{
    struct site_client *client = site_client_of(sim, actor);
    if (client->hurries && sim->host_slots[actor].timer[TIMER_RECONNECT] != 0) {
        pending_timer_again(sim, actor, TIMER_RECONNECT, 0);
        client->hurries = false;
    }
}

void routes_stepped(struct simulator *sim, uint32_t actor, const struct action *action,
                    const struct world_effects *effects)
{
    if (shape_is_node(sim->shape, actor))
        return;
    if (action->kind == ACTION_NOTICE || action->kind == ACTION_REFUSE || action->kind == ACTION_DELIVER)
        backoff_skip(sim, actor);
    for (uint32_t i = 0; i < effects->pending_count; i++) {
        const struct pending *pending = &effects->pending[i];
        if (pending->kind != PENDING_ACCEPT)
            continue;
        site_client_of(sim, actor)->hurries = false;
        if (!client_may_use(sim, actor, shape_actor_at(sim->shape, pending->connection, 1)))
            event_queue_push(&sim->queue, sim->now_ns, &(struct due){.kind = DUE_SITES, .actor = (uint16_t)actor});
    }
}

/* A balancer and a client's metadata choose the node themselves, among sites_client_brokers(). */
bool routes_permit(struct simulator *sim, const struct due *due, struct action *action)
{
    if (action->kind == ACTION_TIMER && action->argument == TIMER_RECONNECT && !shape_is_node(sim->shape, due->actor) &&
        config_of(sim, due->actor)->balanced == GUIDE_NONE && !client_is_member(config_of(sim, due->actor)))
        action->value = sites_client_brokers(sim, due->actor);
    return true;
}

/* ---- moves ---- */

static void member_restart(struct simulator *sim, uint32_t actor)
{
    if (sim->host_slots[actor].stop != 0 ||
        !simulator_try(sim, (struct action){.kind = ACTION_CRASH, .actor = (uint16_t)actor}))
        return; /* a fault restarts it */
    fault_end_of_process(sim, actor);
    if (sim->status == SIMULATOR_RUNNING)
        stop_apply(sim, actor, ACTION_RESTART);
}

static bool is_connected_to(const struct simulator *sim, uint32_t actor, node_set nodes)
{
    for (; nodes != 0; nodes &= nodes - 1)
        if (network_connection(sim, actor, nodes_first(nodes)) != SHAPE_NO_CONNECTION)
            return true;
    return false;
}

static void client_move(struct simulator *sim, uint32_t actor, uint32_t promotion, uint32_t node)
{
    struct site_client *client = site_client_of(sim, actor);
    bool has_failed_over = client->promotion < sim->sites->forced && sim->sites->forced <= promotion;
    client->promotion = promotion;
    if (!world_actor_up(sim->world, actor))
        return;
    struct event event = event_new(EVENT_MOVED, actor);
    event.peer = node;
    simulator_record(sim, &(struct history_event){.kind = HISTORY_CONTROLLED, .told = &event});
    if (client_is_member(config_of(sim, actor))) {
        if (has_failed_over)
            member_restart(sim, actor);
        return;
    }
    client->hurries = !is_connected_to(sim, actor, sites_client_brokers(sim, actor));
    if (!is_connected_to(sim, actor, nodes_below(scenario_brokers(sim->scenario))) && client->hurries) {
        backoff_skip(sim, actor);
        client->hurries = true;
    }
    routes_enforce(sim, actor);
}

void routes_review(struct simulator *sim)
{
    for (uint32_t actor = sim->shape->node_count; actor < sim->shape->actor_count; actor++) {
        uint32_t promotion = promotion_of_term(sim->sites->terms[queue_of(sim, actor)]);
        if (promotion == site_client_of(sim, actor)->promotion || sim->host_slots[actor].pauses > 0)
            continue;
        node_set brokers = scenario_site_brokers(sim->scenario, site_of_promotion(promotion));
        while (brokers != 0 && !client_reaches(sim, actor, nodes_first(brokers)))
            brokers &= brokers - 1;
        if (brokers != 0 && sim->status == SIMULATOR_RUNNING)
            client_move(sim, actor, promotion, nodes_first(brokers));
    }
}
