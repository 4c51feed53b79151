/* Checks the property `priority`: a queue delivers the oldest of its ready messages with the highest priority. With
 * fair priorities, returned messages come first, and an older normal message gets exactly each third turn among the
 * high ones. A quorum queue always delivers returned messages first, in the order of their return. */
#include "models/oracle/policies/shadow_queue.h"

#define RANK_SHIFT 48
#define NORMAL_PRIORITY_MAX 4
#define HIGH_TURNS 2

enum { FAIR_RETURNED, FAIR_HIGH, FAIR_NORMAL };

static uint64_t item_rank(const struct hearing *hearing, const struct item *item)
{
    const struct queue_rules *rules = hearing->rules;
    if ((rules->fair_priorities || hearing->quorum) && (item->returned || item->state == ITEM_UNSURE))
        return FAIR_RETURNED;
    if (!rules->fair_priorities)
        return item->priority >= rules->max_priority ? 1 : 1 + (uint64_t)rules->max_priority - item->priority;
    return item->priority > NORMAL_PRIORITY_MAX ? FAIR_HIGH : FAIR_NORMAL;
}

/* A message that an earlier leader has returned can precede all others. */
uint64_t rank_key(const struct hearing *hearing, const struct item *item)
{
    uint64_t rank = item_rank(hearing, item);
    if (hearing->quorum && rank == FAIR_RETURNED)
        return item->state == ITEM_UNSURE ? 0 : item->turn;
    return rank << RANK_SHIFT | item->place;
}

uint32_t rank_last_turn(const struct hearing *hearing)
{
    uint64_t key;
    uint32_t at;
    return omap_floor(&hearing->oracle->arena, &hearing->shadow->ready, UINT32_MAX, &key, &at) ? (uint32_t)key : 0;
}

static const struct item *rank_first(const struct hearing *hearing, uint64_t rank)
{
    return shadow_next(hearing, rank << RANK_SHIFT);
}

bool rank_is_next(const struct hearing *hearing, const struct item *item)
{
    const struct queue_rules *rules = hearing->rules;
    const struct item *head = shadow_next(hearing, 0);
    if (item->state != ITEM_READY && item->state != ITEM_UNSURE)
        return false;
    if (head == NULL || rank_key(hearing, item) <= rank_key(hearing, head))
        return true;
    return rules->fair_priorities && item_rank(hearing, head) == FAIR_HIGH &&
           item == rank_first(hearing, FAIR_NORMAL) && item->place < head->place;
}

/* Counts the turn. Returns whether it is fair. */
static bool turn_take(const struct hearing *hearing, const struct item *item, bool overtakes)
{
    struct shadow_queue *shadow = hearing->shadow;
    if (item->state == ITEM_UNSURE)
        shadow->favoured = shadow->owed = 0;
    if (item_rank(hearing, item) == FAIR_RETURNED)
        return true;
    bool yields = item != shadow_next(hearing, 0);
    bool fair = yields ? shadow->owed == 0 : !overtakes || shadow->favoured < HIGH_TURNS;
    shadow->favoured = overtakes ? (uint8_t)(shadow->favoured + 1) : 0;
    shadow->owed = yields ? HIGH_TURNS : (uint8_t)(shadow->owed - (shadow->owed > 0));
    return fair;
}

void priorities_assigned(const struct hearing *hearing, const struct item *item)
{
    const struct queue_rules *rules = hearing->rules;
    if (rules->max_priority == 0 && !rules->fair_priorities)
        return;
    const struct item *lower = rank_first(hearing, item_rank(hearing, item) + 1);
    bool overtakes = lower != NULL && lower->place < item->place;
    const struct item *head = shadow_next(hearing, 0);
    bool next = rank_is_next(hearing, item);
    uint8_t favoured = hearing->shadow->favoured;
    rules_judge(hearing->judgement, PROPERTY_PRIORITY,
                next && (!rules->fair_priorities || turn_take(hearing, item, overtakes)),
                next ? MISMATCH(UNFAIR, favoured)
                     : MISMATCH(PRIORITY, shadow_head_key(hearing), head != NULL ? head->priority : 0, item->priority));
    rules_mark(hearing->judgement, MARK_PRIORITY_OVERTAKES, overtakes);
}
