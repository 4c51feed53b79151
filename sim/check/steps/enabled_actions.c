/* Lists, sorts and caches offers for the model checker. An offer is an action that one part of the system can take in
 * its present state: for example, a connection can deliver its next frame. Budgets limit the number of faults. */
#include "sim/check/steps/enabled_actions.h"

#include <string.h>

#include "models/base/check.h"

#define ROOM_FIRST 16

static size_t offers_bytes(uint32_t count)
{
    return sizeof(struct offers) + count * sizeof(struct offer);
}

static void lister_allocate(struct offers_lister *lister, uint32_t room)
{
    lister->offered = memory_allocate(lister->catalogue->memory, room * sizeof *lister->offered);
    lister->sorted = memory_allocate(lister->catalogue->memory, offers_bytes(room));
    lister->room = room;
}

void offers_lister_init(struct offers_lister *lister, struct catalogue *catalogue, struct intern *lists)
{
    const struct world_shape *shape = catalogue->shape;
    uint64_t bytes = part_block_bytes(shape, shape_part_budget(shape));
    void *unspent = memory_allocate(catalogue->memory, bytes);
    *lister =
        (struct offers_lister){.catalogue = catalogue, .lists = lists, .empty = budgets_exhausted(shape, unspent)};
    memory_free(catalogue->memory, unspent, bytes);
    lister_allocate(lister, ROOM_FIRST);
}

void offers_lister_clear(struct offers_lister *lister)
{
    memory_free(lister->catalogue->memory, lister->offered, lister->room * sizeof *lister->offered);
    memory_free(lister->catalogue->memory, lister->sorted, offers_bytes(lister->room));
}

static uint32_t lister_fill(struct offers_lister *lister, uint32_t part, const void *block)
{
    uint32_t count = part_offers(lister->catalogue->shape, part, block, lister->offered, lister->room);
    if (count <= lister->room)
        return count;
    offers_lister_clear(lister);
    lister_allocate(lister, count);
    return part_offers(lister->catalogue->shape, part, block, lister->offered, lister->room);
}

static struct offer offer_of(struct catalogue *catalogue, const struct action *action, uint32_t part, const void *block)
{
    const struct world_shape *shape = catalogue->shape;
    struct offer offer = {
        .action = catalogue_action(catalogue, action),
        .order = (uint8_t)action_order(shape, action),
        .progress = action_is_progress(shape, action, part < shape->actor_count ? block : NULL),
        .budgets = (uint16_t)action_budgets(shape, action),
        .frames = action->kind == ACTION_DELIVER ? (uint16_t)part_frames(block, action->end) : 0,
    };
    CHECK(offer.order <= ORDER_FAULT);
    if (action->kind == ACTION_TIMER && shape_timer_is_timeout(shape, action->actor, action->argument))
        offer.timeout = offer.order == ORDER_ANY_TIME ? 0 : 1 + action->early;
    if (action->kind == ACTION_TIMER && part_is_program(shape, part) && action->argument >= BROKER_TIMERS) {
        if (program_part_leads(block))
            offer.program_timer = TIMER_OF_LEADER;
        else if (offer.timeout != 0)
            offer.program_timer = TIMEOUT_OF_FOLLOWER;
    }
    if (action->kind == ACTION_STALL || action->kind == ACTION_RESUME)
        offer.timeout = 1;
    uint32_t node = action_node(shape, action);
    if (node != UINT32_MAX) {
        bool down = action->kind == ACTION_REFUSE || action->kind == ACTION_CORRUPT;
        offer.needs = down ? OFFER_NEEDS_DOWN : OFFER_NEEDS_UP;
        offer.node = (uint16_t)node;
    }
    return offer;
}

/* Other actions stay in the list without a budget, because they keep a state from being quiet. */
static bool is_impossible_fault(const struct offers_lister *lister, const struct action *action)
{
    const struct world_shape *shape = lister->catalogue->shape;
    return (action_budgets(shape, action) & lister->empty) != 0 && action_order(shape, action) == ORDER_FAULT;
}

/* Offers of the same order stay in the order of their arrival. */
static void offers_insert(struct offers *offers, struct offer offer)
{
    uint32_t at = offers->count++;
    for (; at > 0 && offers->list[at - 1].order > offer.order; at--)
        offers->list[at] = offers->list[at - 1];
    offers->list[at] = offer;
    offers->unordered += offer.order <= ORDER_TIMER;
    offers->faults += offer.order < ORDER_FAULT;
}

static uint32_t offers_list(struct offers_lister *lister, uint32_t part, const void *block)
{
    const struct world_shape *shape = lister->catalogue->shape;
    uint32_t count = lister_fill(lister, part, block);
    struct offers *offers = lister->sorted;
    *offers = (struct offers){.up = part < shape->actor_count && part_actor_up(block)};
    if (part == shape_part_budget(shape)) {
        offers->exhausted = (uint16_t)budgets_exhausted(shape, block);
        offers->faultless = !budgets_allow_fault(shape, block);
    }
    for (uint32_t i = 0; i < count; i++)
        if (!is_impossible_fault(lister, &lister->offered[i]))
            offers_insert(offers, offer_of(lister->catalogue, &lister->offered[i], part, block));
    return intern_put(lister->lists, offers, offers_bytes(offers->count));
}

uint32_t offers_put(struct offers_lister *lister, uint32_t part, const void *block)
{
    struct recent_offers wanted = {.part = part};
    uint64_t bytes = part_offering_bytes(lister->catalogue->shape, part);
    if (bytes > sizeof wanted.head || part_is_program(lister->catalogue->shape, part)) /* its role matters too */
        return offers_list(lister, part, block);
    memcpy(wanted.head, block, bytes);
    struct recent_offers *recent = &lister->recent[(ids_hash(block, bytes) + part) % RECENT_OFFERS];
    if (recent->list == 0 || recent->part != part || memcmp(recent->head, wanted.head, sizeof wanted.head) != 0) {
        wanted.list = offers_list(lister, part, block);
        *recent = wanted;
    }
    return recent->list;
}
