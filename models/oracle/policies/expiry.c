/* Checks the property `ttl`: a message must expire exactly when it is old enough and the next to be delivered, and no
 * consumer may get it then. The test oracle keeps the age itself, so it notices a node that resets the age at a
 * requeue, a failover or a restart.
 *
 * The age is the present reading of the leader's wall clock, minus the reading when the message entered. */
#include "models/oracle/policies/shadow_queue.h"

int64_t expiry_ttl_ns(const struct hearing *hearing)
{
    int64_t own_ns = hearing->judgement->circumstances->ttl_ns;
    int64_t queue_ns = hearing->rules->has_ttl ? hearing->rules->ttl_ns : NS_NEVER;
    bool has_own = own_ns >= 0 && hearing->seen->message.sequence < ONE_DEATH;
    return has_own && own_ns < queue_ns ? own_ns : queue_ns;
}

/* The most that it can be; below 0 if the clock was set back. */
static int64_t oldest_ns(const struct hearing *hearing, const struct item *item)
{
    const struct age *age = item_age(hearing->oracle, item);
    return node_wall_ns(hearing->judgement, hearing->node) - (age->known ? age->first_ns : 0);
}

static uint64_t age_ns(const struct hearing *hearing, const struct item *item)
{
    return oldest_ns(hearing, item) > 0 ? (uint64_t)oldest_ns(hearing, item) : 0;
}

/* A node without a decision waits for a timer, which does not notice that the wall clock was set forward. */
static int64_t unnoticed_ns(const struct hearing *hearing)
{
    if (hearing->seen->kind != OBSERVE_REVIEW)
        return 0;
    return node_advanced_ns(hearing->judgement, hearing->node) - hearing->shadow->advanced_ns;
}

static bool is_overdue(const struct hearing *hearing, const struct item *item)
{
    if (item == NULL || item->ttl_ns == NS_NEVER)
        return false;
    const struct age *age = item_age(hearing->oracle, item);
    int64_t youngest_ns = oldest_ns(hearing, item) - age->later_ms * NS_PER_MS;
    return age->known && youngest_ns - ROUNDING_NS - item->ttl_ns > unnoticed_ns(hearing);
}

void expiry_expired(const struct hearing *hearing, const struct item *item)
{
    const struct circumstances *circumstances = hearing->judgement->circumstances;
    const struct age *age = item_age(hearing->oracle, item);
    bool timed = circumstances->ttl_ns >= 0 && circumstances->now_ns != 0;
    bool bounded = age->known || circumstances->clocks == NULL; /* a wrong clock can read less than 0 */
    bool early = timed && bounded && item->ttl_ns > 0 && oldest_ns(hearing, item) < item->ttl_ns;
    rules_judge(hearing->judgement, PROPERTY_TTL, !early && rank_is_next(hearing, item),
                early ? MISMATCH(EXPIRED_EARLY, (uint64_t)item->ttl_ns, age_ns(hearing, item))
                      : MISMATCH(REMOVED_NOT_NEXT, shadow_head_key(hearing)));
    hearing->shadow->overdue[CHORE_EXPIRE] = 0;
    hearing->shadow->advanced_ns = node_advanced_ns(hearing->judgement, hearing->node);
    rules_mark(hearing->judgement, MARK_EXPIRED, true);
    rules_mark(hearing->judgement, MARK_EXPIRED_AFTER_RETURN, item->returned);
    rules_mark(hearing->judgement, MARK_EXPIRED_AT_SUCCESSOR, item->inherited);
}

void expiry_assigned(const struct hearing *hearing, const struct item *item)
{
    hearing->shadow->advanced_ns = node_advanced_ns(hearing->judgement, hearing->node);
    if (item->ttl_ns != NS_NEVER)
        rules_judge(hearing->judgement, PROPERTY_TTL, !is_overdue(hearing, item),
                    MISMATCH(EXPIRED_DELIVERED, (uint64_t)item->ttl_ns, age_ns(hearing, item)));
}

/* Unless the next message is certain, all that can be the next one must be overdue. */
static bool all_are_overdue(const struct hearing *hearing)
{
    const struct arena *arena = &hearing->oracle->arena;
    uint32_t at = 0;
    for (uint64_t place = 0; omap_ceiling(arena, &hearing->shadow->items, place, &place, &at); place++)
        if (rank_is_next(hearing, arena_at(arena, at)) && !is_overdue(hearing, arena_at(arena, at)))
            return false;
    return true;
}

void expiry_review(const struct hearing *hearing, bool serves)
{
    const struct item *head = shadow_next(hearing, 0);
    bool certain = hearing->shadow->count[ITEM_UNSURE] == 0 && !hearing->rules->fair_priorities;
    bool open = serves && is_overdue(hearing, head) && (certain || all_are_overdue(hearing));
    chore_review(hearing, CHORE_EXPIRE, PROPERTY_TTL, open, head,
                 open ? MISMATCH(NOT_EXPIRED, (uint64_t)head->ttl_ns, age_ns(hearing, head)) : NULL);
}
