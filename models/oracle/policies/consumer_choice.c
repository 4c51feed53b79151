/* Checks that the leader of a queue delivers to the right consumer, if consumers have priorities or only one may be
 * active.
 *
 * The consumers of a queue, as its leader knows them:
 *
 *   single-active-consumer  only the oldest consumer gets messages. In a quorum queue, a higher priority replaces it
 *                           when it holds none, and a change of the leader does not
 *   priority                a consumer gets no message while one with a higher priority has room */
#include "models/oracle/policies/shadow_queue.h"

struct subscriber {
    uint32_t since; /* its number in the shadow queue */
    uint32_t held;
    int32_t priority;
    uint32_t moment; /* of its subscription, in an audit */
};

/* NULL: there is none. */
static struct subscriber *subscriber_find(const struct hearing *hearing, uint64_t name)
{
    uint32_t at = omap_get(&hearing->oracle->arena, &hearing->shadow->subscribers, name);
    return at == 0 ? NULL : arena_at(&hearing->oracle->arena, at);
}

/* The first one from *name on. */
static const struct subscriber *subscriber_from(const struct hearing *hearing, uint64_t *name)
{
    uint32_t at = 0;
    bool found = omap_ceiling(&hearing->oracle->arena, &hearing->shadow->subscribers, *name, name, &at);
    return found ? arena_at(&hearing->oracle->arena, at) : NULL;
}

void subscribers_remove(const struct hearing *hearing, uint64_t first, uint64_t last)
{
    struct arena *arena = &hearing->oracle->arena;
    while (subscriber_from(hearing, &first) != NULL && first <= last)
        arena_give(arena, omap_remove(arena, &hearing->shadow->subscribers, first), 1);
}

void subscribers_add(const struct hearing *hearing)
{
    struct arena *arena = &hearing->oracle->arena;
    struct observed_consumer consumer = consumer_decode(hearing->seen);
    uint32_t at = arena_take(arena, 1);
    if (at == 0 || !omap_put(arena, &hearing->shadow->subscribers, consumer.name, at)) {
        hearing->oracle->full = 1;
        return;
    }
    *(struct subscriber *)arena_at(arena, at) =
        (struct subscriber){.since = ++hearing->shadow->subscribed,
                            .priority = consumer.priority,
                            .moment = hearing->oracle->config.audits ? audit_of(hearing->oracle)->moment : 0};
}

void subscribers_released(const struct hearing *hearing, const struct item *item)
{
    struct subscriber *holder = subscriber_find(hearing, item->holder);
    if (holder != NULL && holder->since == item->since)
        holder->held--;
}

static uint32_t name_client(const struct hearing *hearing, uint64_t name)
{
    return slot_client(hearing->oracle, (uint16_t)(name >> 32));
}

/* ---- the single active consumer ---- */

/* Consumers report to a later leader of a quorum queue in any order. subscribers_delivered() judges there. */
static bool must_yield(const struct hearing *hearing, const struct subscriber *taker, const struct subscriber *other)
{
    if (other->held > 0)
        return true;
    if (hearing->quorum && other->priority != taker->priority)
        return other->priority > taker->priority;
    return other->since < taker->since && (!hearing->quorum || hearing->shadow->term <= 1);
}

static void single_judge(const struct hearing *hearing, const struct subscriber *taker)
{
    const struct subscriber *other = NULL;
    bool alone = taker != NULL;
    uint64_t name = 0;
    for (; alone && (other = subscriber_from(hearing, &name)) != NULL; name += alone)
        alone = other == taker || !must_yield(hearing, taker, other);
    uint32_t client = name_client(hearing, consumer_decode(hearing->seen).name);
    rules_judge(hearing->judgement, PROPERTY_SINGLE_ACTIVE_CONSUMER, alone,
                taker == NULL ? MISMATCH(NOT_SUBSCRIBED, client)
                              : MISMATCH(SECOND_CONSUMER, name_client(hearing, name), client));
}

bool successor_may_wait(const struct oracle *oracle, uint16_t queue)
{
    const struct queue_state *state = queue_state(oracle, queue);
    for (uint32_t client = 0; client < oracle->clients && state->config.single && queue_is_quorum(state); client++) {
        const struct client_view *view = client_view(oracle, client);
        if (view->config.queue == queue && link_view(oracle, view, 0)->unacked.count > 0)
            return true;
    }
    return false;
}

void subscribers_delivered(const struct hearing *hearing)
{
    const struct oracle *oracle = hearing->oracle;
    if (!hearing->rules->single_active || !audit_judges(oracle, hearing->queue, PROPERTY_REDELIVERY_CAUSE))
        return;
    struct claim *last = rules_claim(oracle, hearing->queue);
    struct claim next = claim_new(oracle, hearing->seen);
    bool changes = last->moment != 0 && (last->node != next.node || last->slot != next.slot);
    if (changes && !hearing->rules->consumer_priorities)
        rules_judge(hearing->judgement, PROPERTY_SINGLE_ACTIVE_CONSUMER,
                    !claim_holder_stays(oracle, hearing->queue, last, &next),
                    MISMATCH(SECOND_CONSUMER, slot_client(oracle, last->slot), slot_client(oracle, next.slot)));
    rules_mark(hearing->judgement, MARK_STANDBY_ACTIVATED, changes && last->slot / 2 != next.slot / 2);
    *last = next;
}

/* ---- priorities ---- */

/* Certain only for a consumer at the leader whose window was never full, and that holds no message of another one.
 * A busy leader can still have the consumer of an earlier connection in the same slot, whose window is not known. */
static bool has_room(const struct hearing *hearing, uint64_t name, const struct subscriber *subscriber)
{
    const struct oracle *oracle = hearing->oracle;
    uint16_t slot = (uint16_t)(name >> 32);
    if (!oracle->config.audits || name >> 48 != hearing->seen->actor || hearing->rules->timeout_redelivers ||
        (hearing->quorum && hearing->shadow->term > 1))
        return false;
    const struct oracle_client *client = &client_view(oracle, slot / 2U)->config;
    const struct audit_end *end = audit_end(oracle, hearing->seen->actor, slot);
    return end->state == END_IS_OPEN && end->opened <= subscriber->moment && end->blocked == 0 &&
           (client->auto_ack || client->prefetch == 0 || subscriber->held < client->prefetch);
}

static void priorities_judge(const struct hearing *hearing, const struct subscriber *taker)
{
    const struct subscriber *other = NULL;
    bool highest = taker != NULL;
    uint64_t name = 0;
    for (; highest && (other = subscriber_from(hearing, &name)) != NULL; name += highest)
        highest = other->priority <= taker->priority || !has_room(hearing, name, other);
    uint32_t client = name_client(hearing, consumer_decode(hearing->seen).name);
    rules_judge(hearing->judgement, PROPERTY_PRIORITY, highest,
                taker == NULL ? MISMATCH(NOT_SUBSCRIBED, client)
                              : MISMATCH(CONSUMER_PRIORITY, name_client(hearing, name), client));
}

void subscribers_assigned(const struct hearing *hearing, struct item *item)
{
    struct subscriber *taker = subscriber_find(hearing, consumer_decode(hearing->seen).name);
    bool chosen = !(hearing->seen->flags & (ASSIGNED_AGAIN | ASSIGNED_BY_GET));
    if (chosen && hearing->rules->single_active)
        single_judge(hearing, taker);
    else if (chosen && hearing->rules->consumer_priorities)
        priorities_judge(hearing, taker);
    item->holder = consumer_decode(hearing->seen).name;
    item->since = taker == NULL ? 0 : taker->since;
    if (taker != NULL)
        taker->held++;
}
