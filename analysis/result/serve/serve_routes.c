/* Records which queues the messages of simulated producers reach in `crashq serve`. These routes change when the real
 * client program changes bindings (models/contract/reroute.h). */
#include <string.h>

#include "analysis/result/serve/serve_session.h"

/* Actors are nodes, then the members of each group. *ret_first: the first actor of the group. */
static struct scenario_producer *group_of(const struct scenario *scenario, uint32_t actor, uint32_t *ret_first)
{
    struct scenario_producer *group = scenario->producers;
    for (*ret_first = scenario->node_count; actor >= *ret_first + group->count; group++)
        *ret_first += group->count;
    return group;
}

static uint32_t filed_queues(const struct scenario_producer *group, uint16_t *ret_queues)
{
    if (group->queue == SCENARIO_UNROUTABLE)
        return 0;
    ret_queues[0] = (uint16_t)group->queue;
    for (uint32_t i = 0; i < group->further_count; i++)
        ret_queues[1 + i] = (uint16_t)group->further[i];
    return 1 + group->further_count;
}

static bool route_is(const struct reroute *route, const uint16_t *queues, uint32_t count)
{
    return route->count == count && (count == 0 || memcmp(route->queues, queues, count * sizeof *queues) == 0);
}

static void route_insert(struct served *served, struct reroute route)
{
    struct reroutes *table = &served->guest.reroutes;
    route.queues = g_memdup2(route.queues, route.count * sizeof *route.queues);
    g_array_insert_val(served->routes, reroutes_rank(table, route.producer, route.from), route);
    *table = (struct reroutes){&g_array_index(served->routes, struct reroute, 0), served->routes->len};
    served->route_numbers += 1 + route.count;
}

/* The members of a group share their place in the scenario, so they all get an entry with the queues of the file. */
bool served_add_route(struct scenario *scenario, const struct reroute *route)
{
    struct served *served = served_of(scenario);
    uint16_t queues[QUEUES_MAX];
    struct reroute filed = {.queues = queues};
    const struct scenario_producer *group = group_of(scenario, route->producer, &filed.producer);
    const struct reroute *last = reroutes_find(&served->guest.reroutes, route->producer, route->from);
    filed.count = filed_queues(group, queues);
    if (route_is(last != NULL ? last : &filed, route->queues, route->count))
        return true;
    uint64_t further = 1 + route->count + (last != NULL ? 0 : (uint64_t)group->count * (1 + filed.count));
    served->routes_full |= served->route_numbers + further > SERVED_ROUTE_NUMBERS_MAX;
    if (served->routes_full)
        return false;
    for (uint32_t member = 0; last == NULL && member < group->count; member++, filed.producer++)
        route_insert(served, filed);
    route_insert(served, *route);
    return true;
}

/* As for the guest, `further` lists each queue that a message of the group has entered. */
void served_routes_end(struct scenario *scenario)
{
    const struct reroutes *table = &scenario->guest->reroutes;
    for (const struct reroute *route = table->list; route != NULL && route < table->list + table->count;) {
        uint32_t first;
        struct scenario_producer *group = group_of(scenario, route->producer, &first);
        g_autofree bool *entered = g_new0(bool, scenario->queue_count + 1);
        for (; route < table->list + table->count && route->producer < first + group->count; route++)
            for (uint32_t i = 0; i < route->count; i++)
                entered[route->queues[i]] = true;
        group->queue = SCENARIO_UNROUTABLE;
        group->further = g_renew(uint32_t, group->further, scenario->queue_count + 1);
        group->further_count = 0;
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
            if (entered[queue])
                group->further[group->further_count++] = queue;
    }
}
