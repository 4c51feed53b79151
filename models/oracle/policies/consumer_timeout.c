/* Checks the property `consumer-timeout`: a node takes a delivery back when it has had no answer for the time of its
 * queue, and not before.
 *
 * rules.deliveries has the unanswered deliveries by node, slot and tag. The time counts from the frame. If the send
 * window was ever full, the node may have begun to count earlier. */
#include "models/oracle/rules.h"

struct timed_delivery {
    int64_t due_ns;
    uint64_t sequence;
    uint64_t view;
    uint64_t unsent; /* 1: it timed out while its frame waited for the send window */
};
#define DELIVERY_UNITS (sizeof(struct timed_delivery) / UNIT_BYTES)

static uint64_t delivery_key(uint64_t node, uint64_t slot, uint64_t tag)
{
    return node << 48 | slot << 32 | (uint32_t)tag;
}

static void deliveries_forget(struct oracle *oracle, uint64_t first, uint64_t last)
{
    struct omap *deliveries = &rules_state(oracle)->deliveries;
    uint32_t at = 0;
    while (omap_ceiling(&oracle->arena, deliveries, first, &first, &at) && first <= last)
        arena_give(&oracle->arena, omap_remove(&oracle->arena, deliveries, first), DELIVERY_UNITS);
}

static void delivery_add(struct oracle *oracle, uint64_t key, const struct timed_delivery *delivery)
{
    uint32_t at = arena_take(&oracle->arena, DELIVERY_UNITS);
    if (at != 0 && omap_put(&oracle->arena, &rules_state(oracle)->deliveries, key, at))
        *(struct timed_delivery *)arena_at(&oracle->arena, at) = *delivery;
    else
        oracle->full = 1;
}

static void delivery_sent(const struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    const struct client_view *producer = message_producer(oracle, &seen->message);
    if (!audit_judges(oracle, seen->queue, PROPERTY_CONSUMER_TIMEOUT) || producer == NULL ||
        client_view(oracle, connected_client(seen))->config.auto_ack)
        return;
    uint64_t key = delivery_key(seen->actor, seen->connection, wire_delivery_decode(seen).delivery_tag);
    uint32_t at = omap_get(&oracle->arena, &rules_state(oracle)->deliveries, key);
    int64_t timeout_ns = judged_rules(judgement, seen->queue)->consumer_timeout_ns;
    if (at != 0 && ((struct timed_delivery *)arena_at(&oracle->arena, at))->unsent)
        deliveries_forget(oracle, key, key);
    else
        delivery_add(oracle, key,
                     &(struct timed_delivery){.due_ns = ns_later(node_now_ns(judgement, seen->actor), timeout_ns),
                                              .sequence = seen->message.sequence,
                                              .view = view_number(oracle, producer)});
}

/* If only the message returns, its consumer still has it in addition to the next one. */
static void delivery_timed_out(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct observed_timeout timeout = timeout_decode(seen);
    uint64_t key = delivery_key(seen->actor, seen->connection, timeout.delivery_tag);
    uint32_t at = omap_get(&oracle->arena, &rules_state(oracle)->deliveries, key);
    struct message subject = view_message(oracle, connected_client(seen), 0);
    bool early = !timeout.deferred; /* a report that had to wait can follow the end of its delivery */
    rules_mark(judgement, MARK_DELIVERY_TIMED_OUT, true);
    if (!audit_judges(oracle, subject.route, PROPERTY_CONSUMER_TIMEOUT))
        return;
    uint64_t timeout_ns = (uint64_t)judged_rules(judgement, subject.route)->consumer_timeout_ns, held_ns = 0;
    if (at != 0 && !((struct timed_delivery *)arena_at(&oracle->arena, at))->unsent) {
        const struct timed_delivery *delivery = arena_at(&oracle->arena, at);
        subject = view_message(oracle, (uint32_t)delivery->view, delivery->sequence);
        int64_t now_ns = node_now_ns(judgement, seen->actor);
        early = now_ns != 0 && now_ns < delivery->due_ns;
        held_ns = (uint64_t)(now_ns - delivery->due_ns) + timeout_ns;
        struct live *live = message_live(oracle, &subject);
        if (live != NULL && queue_state(oracle, subject.route)->config.retakes)
            live_claim(oracle, live)->shared = 1;
    }
    judge_exercise(judgement, PROPERTY_CONSUMER_TIMEOUT);
    if (early && audit_end(oracle, seen->actor, seen->connection)->blocked == 0)
        judge_breach(judgement, PROPERTY_CONSUMER_TIMEOUT, &subject,
                     MISMATCH(TIMEOUT_EARLY, timeout_ns, held_ns, slot_client(oracle, seen->connection)));
    if (!queue_state(oracle, subject.route)->config.retakes)
        return;
    deliveries_forget(oracle, key, key);
    if (at == 0 && audit_end(oracle, seen->actor, seen->connection)->blocked != 0)
        delivery_add(oracle, key, &(struct timed_delivery){.unsent = 1});
}

/* A timer needs no other node, so one calm interval is enough. */
static void deliveries_review(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct rules *rules = rules_state(oracle);
    uint32_t at = 0;
    for (uint64_t key = 0; omap_ceiling(&oracle->arena, &rules->deliveries, key, &key, &at); key++) {
        const struct timed_delivery *oldest = arena_at(&oracle->arena, at);
        if (oldest->unsent)
            continue;
        key |= UINT32_MAX;
        struct message subject = view_message(oracle, (uint32_t)oldest->view, oldest->sequence);
        int64_t timeout_ns = judged_rules(judgement, subject.route)->consumer_timeout_ns;
        int64_t slack_ns = judged_rules(judgement, subject.route)->consumer_tick_ns + ROUNDING_NS;
        uint32_t node = (uint32_t)(key >> 48);
        if ((review_decode(judgement->seen).working >> node & 1) &&
            ns_later(oldest->due_ns, slack_ns) < node_time_ns(judgement, node, rules->calm_ns))
            judge_breach(judgement, PROPERTY_CONSUMER_TIMEOUT, &subject,
                         MISMATCH(NO_TIMEOUT, (uint64_t)timeout_ns,
                                  (uint64_t)(node_now_ns(judgement, node) - oldest->due_ns + timeout_ns),
                                  slot_client(oracle, (uint16_t)(key >> 32))));
    }
}

static void wire_seen(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    uint64_t first = delivery_key(seen->actor, seen->connection, 0);
    enum wire_event event = wire_event_decode(seen);
    if (event == WIRE_DELIVERY) {
        delivery_sent(judgement);
    } else if (event == WIRE_ANSWER) {
        struct wire_delivery answer = wire_delivery_decode(seen);
        uint64_t answered = first | (uint32_t)answer.delivery_tag;
        deliveries_forget(judgement->oracle, answer.skips_earlier ? answered : first, answered);
    } else if (event == WIRE_LOST || event == WIRE_CLOSED || event == WIRE_CANCEL) {
        deliveries_forget(judgement->oracle, first, first | UINT32_MAX);
    }
}

void timeouts_step(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if (seen->kind == OBSERVE_WIRE)
        wire_seen(judgement);
    else if (seen->kind == OBSERVE_TIMED_OUT)
        delivery_timed_out(judgement);
    else if (seen->kind == OBSERVE_CRASHED)
        deliveries_forget(judgement->oracle, delivery_key(seen->actor, 0, 0),
                          delivery_key(seen->actor, UINT16_MAX, UINT32_MAX));
    else if (seen->kind == OBSERVE_REVIEW && review_is_calm(judgement) && !(seen->flags & REVIEW_LAST))
        deliveries_review(judgement);
}
