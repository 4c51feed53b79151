/* Keeps the test oracle's own copy of each replica of a queue: a shadow queue. The oracle compares each decision of the
 * leader with it, for example whether an expired message was old enough. A hearing bundles the arguments of one such
 * comparison. */
#include "models/oracle/policies/shadow_queue.h"

#include "models/contract/retries.h"

#define ITEM_UNITS (sizeof(struct item) / UNIT_BYTES)
#define RETRY_DEFAULT_NS (180 * NS_PER_S)

static struct hearing hearing_of(struct judgement *judgement, uint16_t queue, uint32_t node)
{
    return (struct hearing){.judgement = judgement,
                            .oracle = judgement->oracle,
                            .seen = judgement->seen,
                            .rules = judged_rules(judgement, queue),
                            .shadow = shadow_at(judgement->oracle, queue, node),
                            .queue = queue,
                            .node = (uint16_t)node,
                            .quorum = queue_is_quorum(queue_state(judgement->oracle, queue))};
}

/* ---- items ---- */

static struct live *item_live(const struct oracle *oracle, const struct item *item)
{
    struct live *live = producer_live(oracle, client_view(oracle, item->view), item->sequence);
    CHECK(live != NULL);
    return live;
}

struct age *item_age(const struct oracle *oracle, const struct item *item)
{
    return live_age(oracle, item_live(oracle, item));
}

static struct item *item_from(const struct hearing *hearing, const struct omap *map, uint64_t key)
{
    uint32_t at = 0;
    return omap_ceiling(&hearing->oracle->arena, map, key, &key, &at) ? arena_at(&hearing->oracle->arena, at) : NULL;
}

const struct item *shadow_next(const struct hearing *hearing, uint64_t key)
{
    return item_from(hearing, &hearing->shadow->ready, key);
}

static void item_enter(const struct hearing *hearing, struct item *item, enum item_state state)
{
    struct arena *arena = &hearing->oracle->arena;
    struct shadow_queue *shadow = hearing->shadow;
    item->state = (uint8_t)state;
    shadow->count[state]++;
    shadow->bytes[state] += item->size_bytes;
    if (state == ITEM_READY && item->returned && hearing->quorum)
        item->turn = 1 + rank_last_turn(hearing);
    if (state == ITEM_READY)
        hearing->oracle->full |=
            !omap_put(arena, &shadow->ready, rank_key(hearing, item), omap_get(arena, &shadow->items, item->place));
    max_length_changed(hearing);
}

static void item_leave(const struct hearing *hearing, const struct item *item)
{
    struct shadow_queue *shadow = hearing->shadow;
    shadow->count[item->state]--;
    shadow->bytes[item->state] -= item->size_bytes;
    if (item->state == ITEM_READY)
        omap_remove(&hearing->oracle->arena, &shadow->ready, rank_key(hearing, item));
    if (item->state == ITEM_HELD)
        subscribers_released(hearing, item);
}

static void item_touch(const struct hearing *hearing, struct item *item, enum item_state state)
{
    item_leave(hearing, item);
    item->returned = item_age(hearing->oracle, item)->touched = 1;
    item_enter(hearing, item, state);
}

static void item_remove(const struct hearing *hearing, const struct item *item)
{
    struct arena *arena = &hearing->oracle->arena;
    item_leave(hearing, item);
    arena_give(arena, omap_remove(arena, &hearing->shadow->items, item->place), ITEM_UNITS);
}

/* The state in which a new leader finds a message. Only quorum queues replicate states, and a death is committed before
 * its dead letter is published. Fair priorities depend on earlier deliveries, of which other replicas know some. */
static enum item_state item_inherit(const struct hearing *hearing, struct item *item)
{
    const struct age *age = item_age(hearing->oracle, item);
    item->inherited = 1;
    if (!hearing->quorum)
        return hearing->rules->fair_priorities ? ITEM_UNSURE : ITEM_READY;
    if (age->known && !age->touched)
        return ITEM_READY;
    bool dead = age->known && age->lettered && age->later_ms == 0 &&
                audit_judges(hearing->oracle, hearing->queue, PROPERTY_REPLICAS_AGREE);
    return dead ? ITEM_DEAD : ITEM_UNSURE;
}

static void age_note(const struct hearing *hearing, const struct item *item, bool is_new)
{
    const struct oracle *oracle = hearing->oracle;
    int64_t now_ns = node_wall_ns(hearing->judgement, hearing->node);
    struct age *age = item_age(oracle, item);
    if (is_new) {
        age->first_ns = now_ns;
        age->known = !(item_live(oracle, item)->flags & LIVE_DONE) &&
                     item->sequence > client_view(oracle, item->view)->forgotten;
        return;
    }
    int64_t last_ns = age->first_ns + age->later_ms * NS_PER_MS;
    if (now_ns < age->first_ns) /* another clock, or one that was set back */
        age->first_ns = now_ns;
    int64_t later_ms = ((now_ns < last_ns ? last_ns - 1 : now_ns) - age->first_ns) / NS_PER_MS + 1;
    age->later_ms = (uint32_t)later_ms;
    age->known &= later_ms <= UINT32_MAX;
}

static void item_add(const struct hearing *hearing, bool is_new)
{
    struct oracle *oracle = hearing->oracle;
    const struct observation *seen = hearing->seen;
    const struct client_view *producer = message_producer(oracle, &seen->message);
    if (producer == NULL || oracle->full)
        return;
    uint64_t place = entry_decode(seen).place;
    uint32_t at = arena_take(&oracle->arena, ITEM_UNITS);
    if (at == 0 || !omap_put(&oracle->arena, &hearing->shadow->items, place, at)) {
        oracle->full = 1;
        return;
    }
    struct item *item = arena_at(&oracle->arena, at);
    *item = (struct item){.sequence = seen->message.sequence,
                          .place = place,
                          .ttl_ns = expiry_ttl_ns(hearing),
                          .view = view_number(oracle, producer),
                          .size_bytes = seen->message.size_bytes,
                          .priority = seen->message.priority};
    const struct queue_state *state = queue_state(oracle, hearing->queue);
    bool published =
        seen->kind == OBSERVE_APPENDED && (state->config.replication != REPLICATION_PASSIVE ||
                                           ((state->leading >> seen->actor & 1) && operation_decode(seen).id != 0));
    if (published) {
        age_note(hearing, item, is_new);
        max_length_published(hearing);
    }
    item_enter(hearing, item, published ? ITEM_READY : item_inherit(hearing, item));
}

/* ---- decisions ---- */

static void item_assigned(const struct hearing *hearing, struct item *item)
{
    if (!(hearing->seen->flags & ASSIGNED_AGAIN)) {
        expiry_assigned(hearing, item);
        priorities_assigned(hearing, item);
    }
    if (item->state == ITEM_DEAD)
        rules_judge(hearing->judgement, PROPERTY_DEAD_LETTER, false, MISMATCH(DEAD_DELIVERED, 0));
    item_touch(hearing, item, ITEM_HELD);
    subscribers_assigned(hearing, item);
}

static void item_dies(const struct hearing *hearing, struct item *item, uint8_t reason)
{
    bool stays = hearing->seen->kind == OBSERVE_DIED;
    if (reason == REMOVAL_EXPIRED)
        expiry_expired(hearing, item);
    if (reason == REMOVAL_OVERFLOW)
        max_length_dropped(hearing, item);
    if (reason == REMOVAL_PASSED_ON)
        hearing->shadow->lettered_ns = node_now_ns(hearing->judgement, hearing->node);
    if (reason < REMOVAL_PURGED && hearing->rules->dead_letters != DEAD_LETTERS_NONE) {
        rules_judge(hearing->judgement, PROPERTY_DEAD_LETTER,
                    stays == queue_state(hearing->oracle, hearing->queue)->config.passes_on,
                    MISMATCH(DEAD_KEPT, stays));
        hearing->shadow->unlettered += !stays;
    }
    if (stays)
        item_touch(hearing, item, ITEM_DEAD);
    else
        item_remove(hearing, item);
}

/* `item` is NULL if the message has left. */
static void letter_published(const struct hearing *hearing, struct item *item)
{
    struct shadow_queue *shadow = hearing->shadow;
    shadow->overdue[CHORE_PASS] = 0;
    shadow->lettered_ns = node_now_ns(hearing->judgement, hearing->node);
    if (item == NULL) {
        rules_judge(hearing->judgement, PROPERTY_DEAD_LETTER, shadow->unlettered > 0 || shadow->leftover > 0,
                    MISMATCH(LETTER_WITHOUT_DEATH, 0));
        if (shadow->unlettered > 0)
            shadow->unlettered--;
        else if (shadow->leftover > 0)
            shadow->leftover--;
        return;
    }
    bool dead = item->state == ITEM_DEAD || item->state == ITEM_UNSURE;
    if (!dead && shadow->leftover > 0) { /* in a passive queue, its death has ended with that term */
        shadow->leftover--;
        return;
    }
    rules_judge(hearing->judgement, PROPERTY_DEAD_LETTER, dead, MISMATCH(LETTER_WITHOUT_DEATH, 0));
    item_touch(hearing, item, ITEM_DEAD);
    item_age(hearing->oracle, item)->lettered = 1;
}

static void item_seen(const struct hearing *hearing, struct item *item)
{
    const struct observation *seen = hearing->seen;
    if (item->state != ITEM_HELD && (seen->kind != OBSERVE_ASSIGNED || (seen->flags & ASSIGNED_AGAIN)))
        hearing->shadow->favoured = hearing->shadow->owed = 0; /* this can take a turn, too */
    if (seen->kind == OBSERVE_ASSIGNED)
        item_assigned(hearing, item);
    else if (seen->kind == OBSERVE_REQUEUED)
        item_touch(hearing, item, ITEM_READY);
    else if (seen->kind == OBSERVE_POSTPONED)
        item_touch(hearing, item, ITEM_POSTPONED);
    else if (seen->kind == OBSERVE_DROPPED || seen->kind == OBSERVE_DIED)
        item_dies(hearing, item, seen->reason);
    else if (seen->kind == OBSERVE_EXHAUSTED)
        item_dies(hearing, item, REMOVAL_EXHAUSTED);
    else if (seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DISCARDED)
        item_remove(hearing, item);
}

static void message_seen(const struct hearing *hearing)
{
    uint32_t at = omap_get(&hearing->oracle->arena, &hearing->shadow->items, entry_decode(hearing->seen).place);
    struct item *item = at == 0 ? NULL : arena_at(&hearing->oracle->arena, at);
    if (hearing->seen->kind == OBSERVE_DEAD_LETTERED)
        letter_published(hearing, item);
    else if (item != NULL)
        item_seen(hearing, item);
}

/* ---- terms ---- */

/* A busy node can learn of a new term between the commit of a death and its dead letter. It then still publishes the
 * letter. The shadow queue does not see commits, so it permits the open letters of the old term, and demands none. */
static void letters_leave_over(const struct hearing *hearing, bool crashed)
{
    struct shadow_queue *shadow = hearing->shadow;
    if (crashed)
        shadow->leftover = 0;
    else if (queue_state(hearing->oracle, hearing->queue)->config.passes_on)
        shadow->leftover += shadow->count[ITEM_DEAD] + shadow->count[ITEM_UNSURE];
    else
        shadow->leftover += shadow->unlettered;
    shadow->rested = 0;
}

static void shadow_restart(const struct hearing *hearing, bool crashed)
{
    letters_leave_over(hearing, crashed);
    struct shadow_queue *shadow = hearing->shadow;
    struct item *item = NULL;
    for (uint64_t place = 0; (item = item_from(hearing, &shadow->items, place)) != NULL;) {
        place = item->place + 1;
        if (crashed) {
            item_remove(hearing, item);
        } else {
            item_leave(hearing, item);
            item_enter(hearing, item, item_inherit(hearing, item));
        }
    }
    subscribers_remove(hearing, 0, UINT64_MAX);
    shadow->term = crashed ? 0 : role_decode(hearing->seen).term;
    shadow->unlettered = shadow->favoured = shadow->owed = 0;
}

uint64_t shadow_head_key(const struct hearing *hearing)
{
    const struct item *head = shadow_next(hearing, 0);
    return head == NULL ? 0 : view_message_key(hearing->oracle, head->view, head->sequence);
}

/* ---- reviews ---- */

void chore_review(const struct hearing *hearing, enum chore chore, enum property property, bool open,
                  const struct item *item, const struct mismatch *mismatch)
{
    struct message subject = {.route = hearing->queue};
    if (item != NULL)
        subject = view_message(hearing->oracle, item->view, item->sequence);
    if (rules_overdue(hearing->judgement, &hearing->shadow->overdue[chore], open))
        judge_breach(hearing->judgement, property, &subject, mismatch);
}

static void leftover_review(const struct hearing *hearing, uint32_t node)
{
    bool calm = review_is_calm(hearing->judgement) && (review_decode(hearing->seen).working >> node & 1);
    if (rules_overdue(hearing->judgement, &hearing->shadow->rested, calm))
        hearing->shadow->leftover = 0;
}

static void shadow_review(const struct hearing *hearing, bool serves)
{
    struct shadow_queue *shadow = hearing->shadow;
    int64_t now_ns = node_now_ns(hearing->judgement, hearing->node);
    int64_t retry_ns = hearing->rules->dead_letter_retry_ns;
    if (!serves || shadow->count[ITEM_DEAD] == 0 || !dead_letters_can_pass(hearing->judgement, hearing->queue))
        shadow->lettered_ns = now_ns;
    bool waits = now_ns - shadow->lettered_ns > (retry_ns != 0 ? retry_ns : RETRY_DEFAULT_NS);
    chore_review(hearing, CHORE_PASS, PROPERTY_DEAD_LETTER, waits || (serves && shadow->unlettered > 0), NULL,
                 MISMATCH(LETTERS_WAIT, shadow->count[ITEM_DEAD] + shadow->unlettered));
    expiry_review(hearing, serves);
    max_length_review(hearing, serves);
}

/* ---- observations ---- */

static bool has_shadows(const struct judgement *judgement, uint16_t queue)
{
    return queue_is_there(judgement->oracle, queue) && rules_are_observed(judged_rules(judgement, queue));
}

static void shadows_visit(struct judgement *judgement)
{
    for (uint16_t queue = 0; queue < judgement->oracle->config.queues; queue++)
        for (uint32_t node = 0; node < judgement->oracle->config.nodes && has_shadows(judgement, queue); node++) {
            struct hearing hearing = hearing_of(judgement, queue, node);
            if (judgement->seen->kind == OBSERVE_REVIEW) {
                leftover_review(&hearing, node);
                shadow_review(&hearing, review_leader(judgement, queue) == node);
            } else if (judgement->seen->kind == OBSERVE_STARTED) {
                max_length_node_returns(&hearing);
            } else if (judgement->seen->actor == node) {
                shadow_restart(&hearing, true);
            }
        }
}

static void shadow_step(const struct hearing *hearing)
{
    const struct observation *seen = hearing->seen;
    const uint64_t of_node = seen->flags & FRAME_MULTIPLE ? UINT64_MAX >> 16 : 0;
    switch (seen->kind) {
    case OBSERVE_ASSIGNED:
    case OBSERVE_REQUEUED:
    case OBSERVE_POSTPONED:
    case OBSERVE_DROPPED:
    case OBSERVE_DIED:
    case OBSERVE_EXHAUSTED:
    case OBSERVE_SETTLED:
    case OBSERVE_DISCARDED:
    case OBSERVE_DEAD_LETTERED:
        message_seen(hearing);
        break;
    case OBSERVE_REFUSED:
        max_length_refused(hearing);
        break;
    case OBSERVE_SUBSCRIBED:
        subscribers_add(hearing);
        break;
    case OBSERVE_UNSUBSCRIBED:
        subscribers_remove(hearing, consumer_decode(seen).name & ~of_node, consumer_decode(seen).name | of_node);
        break;
    case OBSERVE_WIRE:
        if (wire_event_is(seen, WIRE_DELIVERY))
            subscribers_delivered(hearing);
        break;
    case OBSERVE_ROLE:
        if (role_decode(seen).term != hearing->shadow->term)
            shadow_restart(hearing, false);
        break;
    default:
        break;
    }
}

void shadows_step(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    bool returns = seen->kind == OBSERVE_STARTED && seen->actor < judgement->oracle->config.nodes;
    if (seen->kind == OBSERVE_REVIEW || seen->kind == OBSERVE_CRASHED || returns) {
        shadows_visit(judgement);
    } else if (seen->actor < judgement->oracle->config.nodes && has_shadows(judgement, seen->queue)) {
        struct hearing hearing = hearing_of(judgement, seen->queue, seen->actor);
        shadow_step(&hearing);
    }
}

void shadows_add(struct judgement *judgement, bool is_new)
{
    if (!has_shadows(judgement, judgement->seen->queue))
        return;
    struct hearing hearing = hearing_of(judgement, judgement->seen->queue, judgement->seen->actor);
    item_add(&hearing, is_new);
}
