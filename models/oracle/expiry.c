/* ttl: a message expires only when it is old enough and the next to be delivered. It then does, and no consumer gets
 * it. The judge keeps the age itself, so it notices a node that resets it at a requeue, a failover or a restart. */
#include "models/oracle/ledger.h"

int64_t expiry_ttl_ns(const struct hearing *hearing)
{
    int64_t own_ns = hearing->judgement->circumstances->ttl_ns;
    int64_t queue_ns = hearing->rules->has_ttl ? hearing->rules->ttl_ns : NS_NEVER;
    bool has_own = own_ns >= 0 && hearing->seen->message.sequence < ONE_DEATH;
    return has_own && own_ns < queue_ns ? own_ns : queue_ns;
}

static uint64_t age_ns(const struct hearing *hearing, const struct item *item)
{
    const struct age *age = item_age(hearing->oracle, item);
    return (uint64_t)(hearing->judgement->circumstances->now_ns - (age->known ? age->first_ns : 0));
}

static bool is_overdue(const struct hearing *hearing, const struct item *item)
{
    if (item == NULL || item->ttl_ns == NS_NEVER)
        return false;
    const struct age *age = item_age(hearing->oracle, item);
    int64_t entered_ns = age->first_ns + age->later_ms * NS_PER_MS;
    return age->known && hearing->judgement->circumstances->now_ns - entered_ns - ROUNDING_NS > item->ttl_ns;
}

void expiry_expired(const struct hearing *hearing, const struct item *item)
{
    const struct circumstances *circumstances = hearing->judgement->circumstances;
    const struct age *age = item_age(hearing->oracle, item);
    bool timed = circumstances->ttl_ns >= 0 && circumstances->now_ns != 0;
    bool early = timed && circumstances->now_ns - (age->known ? age->first_ns : 0) < item->ttl_ns;
    rules_judge(hearing->judgement, PROPERTY_TTL, !early && rank_is_next(hearing, item),
                early ? MISMATCH(EXPIRED_EARLY, (uint64_t)item->ttl_ns, age_ns(hearing, item))
                      : MISMATCH(REMOVED_NOT_NEXT, ledger_head_key(hearing)));
    hearing->ledger->overdue[CHORE_EXPIRE] = 0;
    rules_mark(hearing->judgement, MARK_EXPIRED, true);
    rules_mark(hearing->judgement, MARK_EXPIRED_AFTER_RETURN, item->returned);
    rules_mark(hearing->judgement, MARK_EXPIRED_AT_SUCCESSOR, item->inherited);
}

void expiry_assigned(const struct hearing *hearing, const struct item *item)
{
    if (item->ttl_ns != NS_NEVER)
        rules_judge(hearing->judgement, PROPERTY_TTL, !is_overdue(hearing, item),
                    MISMATCH(EXPIRED_DELIVERED, (uint64_t)item->ttl_ns, age_ns(hearing, item)));
}

/* Unless the next message is certain, all that can be the next one must be overdue. */
static bool all_are_overdue(const struct hearing *hearing)
{
    const struct arena *arena = &hearing->oracle->arena;
    uint32_t at = 0;
    for (uint64_t place = 0; omap_ceiling(arena, &hearing->ledger->items, place, &place, &at); place++)
        if (rank_is_next(hearing, arena_at(arena, at)) && !is_overdue(hearing, arena_at(arena, at)))
            return false;
    return true;
}

void expiry_review(const struct hearing *hearing, bool serves)
{
    const struct item *head = ledger_next(hearing, 0);
    bool certain = hearing->ledger->count[ITEM_UNSURE] == 0 && !hearing->rules->fair_priorities;
    bool open = serves && is_overdue(hearing, head) && (certain || all_are_overdue(hearing));
    chore_review(hearing, CHORE_EXPIRE, PROPERTY_TTL, open, head,
                 open ? MISMATCH(NOT_EXPIRED, (uint64_t)head->ttl_ns, age_ns(hearing, head)) : NULL);
}
