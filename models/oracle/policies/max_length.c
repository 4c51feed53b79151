/* Checks the property `max-length`: a queue drops its next message or refuses a publish exactly when it is full.
 * Messages that consumers hold do not count. The nodes of a quorum queue refuse by themselves, and learn late when it
 * closes and opens. */
#include "models/oracle/policies/shadow_queue.h"

#define OPENS_AT_PERCENT 80

struct load {
    uint64_t count, bytes;
};

static struct load load_least(const struct shadow_queue *shadow)
{
    return (struct load){shadow->count[ITEM_READY] + shadow->count[ITEM_DEAD],
                         shadow->bytes[ITEM_READY] + shadow->bytes[ITEM_DEAD]};
}

static struct load load_most(const struct shadow_queue *shadow)
{
    struct load least = load_least(shadow);
    return (struct load){least.count + shadow->count[ITEM_UNSURE], least.bytes + shadow->bytes[ITEM_UNSURE]};
}

static struct load load_with(struct load load, const struct message *message)
{
    return (struct load){load.count + 1, load.bytes + message->size_bytes};
}

static bool exceeds(const struct queue_rules *rules, struct load load)
{
    return (rules->has_max_length && load.count > rules->max_length) ||
           (rules->has_max_bytes && load.bytes > rules->max_bytes);
}

/* Compares the load with the limit of messages, unless only that of bytes exists or is exceeded. */
static struct mismatch load_mismatch(enum mismatch_kind kind, const struct queue_rules *rules, struct load load)
{
    bool bytes = !rules->has_max_length || (load.count <= rules->max_length && exceeds(rules, load));
    return (struct mismatch){
        .kind = kind, .values = {bytes ? rules->max_bytes : rules->max_length, bytes ? load.bytes : load.count, bytes}};
}

static void load_judge(const struct hearing *hearing, struct load load)
{
    struct mismatch mismatch = load_mismatch(MISMATCH_OVERFULL, hearing->rules, load);
    rules_judge(hearing->judgement, PROPERTY_MAX_LENGTH, !exceeds(hearing->rules, load), &mismatch);
}

static bool stays_closed(const struct queue_rules *rules, struct load load)
{
    return exceeds(rules, (struct load){(load.count * 100 + OPENS_AT_PERCENT - 1) / OPENS_AT_PERCENT,
                                        (load.bytes * 100 + OPENS_AT_PERCENT - 1) / OPENS_AT_PERCENT});
}

void max_length_changed(const struct hearing *hearing)
{
    struct shadow_queue *shadow = hearing->shadow;
    if (hearing->quorum && exceeds(hearing->rules, load_most(shadow)))
        shadow->closed = REVIEWS + 1;
}

void max_length_published(const struct hearing *hearing)
{
    const struct queue_rules *rules = hearing->rules;
    struct shadow_queue *shadow = hearing->shadow;
    struct load load = load_least(shadow);
    if (!rules->has_max_length && !rules->has_max_bytes)
        return;
    if (rules->overflow == OVERFLOW_DROP_HEAD)
        load_judge(hearing, load);
    else if (!hearing->quorum)
        load_judge(hearing, load_with(load, &hearing->seen->message));
    else if (exceeds(rules, load))
        shadow->overfilled |= hearing->seen->message.sequence < ONE_DEATH; /* a dead letter need not ask */
    else
        shadow->overdue[CHORE_DROP] = 0;
}

void max_length_dropped(const struct hearing *hearing, const struct item *item)
{
    bool drops = hearing->rules->overflow == OVERFLOW_DROP_HEAD;
    bool full = exceeds(hearing->rules, load_most(hearing->shadow));
    struct mismatch room = load_mismatch(MISMATCH_NOT_FULL, hearing->rules, load_most(hearing->shadow));
    rules_judge(hearing->judgement, PROPERTY_MAX_LENGTH, drops && full && rank_is_next(hearing, item),
                !drops  ? MISMATCH(OVERFLOW_RULE, 0)
                : !full ? &room
                        : MISMATCH(REMOVED_NOT_NEXT, shadow_head_key(hearing)));
    hearing->shadow->overdue[CHORE_DROP] = 0;
    rules_mark(hearing->judgement, MARK_HEAD_DROPPED, true);
}

void max_length_refused(const struct hearing *hearing)
{
    const struct queue_rules *rules = hearing->rules;
    bool full = !hearing->quorum && exceeds(rules, load_with(load_most(hearing->shadow), &hearing->seen->message));
    for (uint32_t node = 0; node < hearing->oracle->config.nodes; node++)
        full |= shadow_at(hearing->oracle, hearing->queue, node)->closed > 0;
    struct mismatch room = load_mismatch(MISMATCH_NOT_FULL, rules, load_most(hearing->shadow));
    rules_judge(hearing->judgement, PROPERTY_MAX_LENGTH, full && rules->overflow != OVERFLOW_DROP_HEAD,
                rules->overflow == OVERFLOW_DROP_HEAD ? MISMATCH(OVERFLOW_RULE, 1) : &room);
    hearing->shadow->unlettered +=
        !hearing->quorum && rules->overflow == OVERFLOW_REJECT_DEAD_LETTER && rules->dead_letters != DEAD_LETTERS_NONE;
    rules_mark(hearing->judgement, MARK_PUBLISH_REFUSED, true);
}

void max_length_node_returns(const struct hearing *hearing)
{
    bool rejects = hearing->rules->overflow != OVERFLOW_DROP_HEAD && hearing->node != hearing->seen->actor;
    rules_mark(hearing->judgement, MARK_RETURN_TO_FULL_QUEUE,
               rejects && exceeds(hearing->rules, load_with(load_least(hearing->shadow), &(struct message){0})));
}

void max_length_review(const struct hearing *hearing, bool serves)
{
    struct shadow_queue *shadow = hearing->shadow;
    bool grows = hearing->rules->overflow == OVERFLOW_DROP_HEAD || shadow->overfilled;
    bool together = bits_count(review_decode(hearing->seen).working) == hearing->oracle->config.nodes &&
                    review_leader(hearing->judgement, hearing->queue) != NODES_MAX;
    struct mismatch excess = load_mismatch(MISMATCH_OVERFULL, hearing->rules, load_least(shadow));
    chore_review(hearing, CHORE_DROP, PROPERTY_MAX_LENGTH,
                 serves && grows && exceeds(hearing->rules, load_least(shadow)), shadow_next(hearing, 0), &excess);
    shadow->overfilled = 0;
    if (shadow->closed > 0)
        shadow->closed =
            together && !stays_closed(hearing->rules, load_most(shadow)) ? (uint8_t)(shadow->closed - 1) : REVIEWS + 1;
}
