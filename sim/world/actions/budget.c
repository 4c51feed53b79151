/* Limits of a check: how many faults of each kind, restarts, early timeouts, reconnections and ticks one schedule may
 * contain. The numbers so far are a part of the world, so that two states are equal only if the same actions remain
 * possible. Actions without a limit are not counted, because the numbers would only multiply the states. A run takes
 * its faults from the scenario and has no limits. */
#include "models/base/check.h"
#include "sim/world/actions/action_kinds.h"

static uint32_t producer_count(const struct world_shape *shape)
{
    uint32_t producers = 0;
    for (uint32_t i = 0; i < shape->scenario->producer_count; i++)
        if (shape->scenario->producers[i].stage == 0)
            producers += producer_clients(&shape->scenario->producers[i]);
    return producers;
}

/* A leader finds a follower lagging at its third look (models/replication/passive_lag.c). */
static uint32_t expiries_max(const struct world_shape *shape)
{
    uint32_t needed = shape->goals.timers >> BROKER_TIMER_LAG & 1 ? 3 : 1;
    return shape->scenario->check.timeouts > needed ? shape->scenario->check.timeouts : needed;
}

static uint32_t budget_limit(const struct world_shape *shape, enum budget_item item)
{
    const struct scenario_check *check = &shape->scenario->check;
    switch (item) {
    case BUDGET_KILLS:
        return check->kills;
    case BUDGET_POWER_OFFS:
        return check->power_offs;
    case BUDGET_STOPS:
        return check->stops;
    case BUDGET_PROMOTIONS:
        return check->promotions;
    case BUDGET_DISK_ERRORS:
        return check->disk_errors;
    case BUDGET_CORRUPTIONS:
        return check->corruptions;
    case BUDGET_RESTARTS:
        return check->restarts;
    case BUDGET_DISCONNECTS:
        return check->disconnects;
    case BUDGET_TIMEOUTS:
        return check->timeouts;
    case BUDGET_SUSPICIONS:
        return shape->pair_count > 0 ? check->suspicions : 0;
    case BUDGET_RECONNECTS:
        return check->reconnects;
    case BUDGET_TICKS:
        return check->ticks;
    case BUDGET_FAULTS:
        return check->faults;
    case BUDGET_ARRIVALS:
        return check->messages * producer_count(shape);
    case BUDGET_STALLS:
        return shape->goals.stalls;
    case BUDGET_EXPIRIES:
        return expiries_max(shape);
    case BUDGET_ITEMS:
        break;
    }
    return CHECK_UNLIMITED;
}

static uint32_t budget_bit(const struct world_shape *shape, enum budget_item item)
{
    return budget_limit(shape, item) < CHECK_IN_ROUNDS ? 1u << item : 0;
}

static enum budget_item timer_item(const struct world_shape *shape, const struct action *action)
{
    if (!shape_is_node(shape, action->actor) && action->argument == TIMER_POLL &&
        client_is_member(&shape->client[action->actor - shape->node_count]))
        return BUDGET_TIMEOUTS; /* it always races with the end of the work */
    if (action->early && shape_timer_has_goal(shape, action->actor, action->argument))
        return BUDGET_EXPIRIES;
    if (shape_timer_is_timeout(shape, action->actor, action->argument))
        return action->early ? BUDGET_TIMEOUTS : BUDGET_NOTHING;
    if (shape_is_node(shape, action->actor))
        return action->argument == BROKER_TIMER_CONNECT ? BUDGET_RECONNECTS : BUDGET_NOTHING;
    /* otherwise the configuration of the producer limits its messages */
    bool continues = shape->scenario->check.from == CHECK_FROM_RUN && action->argument == TIMER_ARRIVAL;
    return continues ? BUDGET_ARRIVALS : BUDGET_NOTHING;
}

uint32_t budget_items_of(const struct world_shape *shape, const struct action *action)
{
    enum budget_item item = (enum budget_item)action_rows[action->kind].budget;
    if (shape->purpose != SHAPE_CHECK)
        return 0;
    if (action->kind == ACTION_TIMER)
        item = timer_item(shape, action);
    else if (action->kind == ACTION_CRASH && action->power)
        item = BUDGET_POWER_OFFS;
    else if (action->kind == ACTION_CRASH && !shape_is_node(shape, action->actor))
        item = BUDGET_DISCONNECTS;
    else if (action->kind == ACTION_RESTART && !shape_is_node(shape, action->actor))
        item = BUDGET_NOTHING; /* a consumer always returns */
    uint32_t items = item != BUDGET_NOTHING ? budget_bit(shape, item) : 0;
    return action_rows[action->kind].order == ORDER_FAULT ? items | budget_bit(shape, BUDGET_FAULTS) : items;
}

bool budget_allows(const struct world_shape *shape, const struct budget *budget, uint32_t items)
{
    for (; items != 0; items &= items - 1) {
        enum budget_item item = (enum budget_item)__builtin_ctz(items);
        if (budget->spent[item] >= budget_limit(shape, item))
            return false;
    }
    return true;
}

uint32_t action_budgets(const struct world_shape *shape, const struct action *action)
{
    return budget_items_of(shape, action);
}

uint32_t budgets_exhausted(const struct world_shape *shape, const void *budget_block)
{
    uint32_t exhausted = 0;
    for (uint32_t item = 0; item < BUDGET_ITEMS; item++)
        exhausted |= (uint32_t)!budget_allows(shape, budget_block, budget_bit(shape, item)) << item;
    return exhausted;
}

bool budgets_allow_fault(const struct world_shape *shape, const void *budget_block)
{
    const uint32_t kinds = 1u << BUDGET_KILLS | 1u << BUDGET_POWER_OFFS | 1u << BUDGET_STOPS |
                           1u << BUDGET_DISCONNECTS | 1u << BUDGET_SUSPICIONS | 1u << BUDGET_DISK_ERRORS |
                           1u << BUDGET_PROMOTIONS;
    uint32_t exhausted = budgets_exhausted(shape, budget_block);
    return (exhausted & 1u << BUDGET_FAULTS) == 0 && (exhausted & kinds) != kinds;
}

void budget_step(struct budget *budget, const struct part_input *in)
{
    CHECK(in->kind == PART_BUDGET_SPEND && in->argument < 1u << BUDGET_ITEMS);
    for (uint32_t items = in->argument; items != 0; items &= items - 1)
        budget->spent[__builtin_ctz(items)]++;
}
