/* Checks the property `dead-letter`. A dead letter is a message that a queue passes on, for example after it has
 * expired. It must enter only the queues of its route, and all of them while no fault disturbs the cluster. A queue
 * that passes its messages on at least once removes one only when each target has it. The dead letter then counts as
 * confirmed there, so `durability` protects the message at each moment.
 *
 * The shadow queues judge that each death leads to a dead letter, and `enqueued-once` that it enters once. */
#include "models/oracle/rules.h"

struct targets {
    const uint16_t *queue;
    uint32_t count;
};

static struct targets turn_targets(const struct broker_config *broker, const struct dead_turn *turn)
{
    if (turn->route < broker->queues)
        return (struct targets){&turn->route, 1};
    uint32_t route = (uint32_t)turn->route - broker->queues;
    if (route >= broker->routes || broker->route[route].count == 0)
        return (struct targets){0};
    return (struct targets){broker->queue_number + broker->route[route].first, broker->route[route].count};
}

static uint64_t turn_key(uint64_t trail, uint64_t queue, bool rejected)
{
    return trail << 17 | queue << 1 | rejected;
}

/* None if the host routes the message. */
static struct targets targets_find(const struct judgement *judgement, bool rejected)
{
    const struct dead_routes *routes = &judgement->circumstances->broker->dead_routes;
    const struct message *message = &judgement->seen->message;
    if (message->producer >= routes->producers)
        return (struct targets){0};
    uint16_t trail = message_deaths(message) > 0 ? message->trail : routes->producer_trail[message->producer];
    uint64_t wanted = turn_key(trail, judgement->seen->queue, rejected);
    for (uint32_t low = 0, high = routes->turns; low < high;) {
        uint32_t middle = (low + high) / 2;
        const struct dead_turn *turn = &routes->turn[middle];
        uint64_t key = turn_key(turn->trail, turn->queue, turn->rejected);
        if (key == wanted)
            return turn_targets(judgement->circumstances->broker, turn);
        if (key < wanted)
            low = middle + 1;
        else
            high = middle;
    }
    return (struct targets){0};
}

/* `letter` is the observation, with the dead letter in this target as its message. */
typedef void (*target_visitor)(struct judgement *letter, struct client_view *view, const struct message *source);

static void targets_foreach(struct judgement *judgement, bool rejected, target_visitor visit)
{
    struct oracle *oracle = judgement->oracle;
    const struct message *source = &judgement->seen->message;
    struct targets targets = targets_find(judgement, rejected);
    struct observation seen = {.actor = judgement->seen->actor, .message = *source};
    struct judgement letter = *judgement;
    letter.seen = &seen;
    seen.message.sequence = source->sequence % ONE_DEATH + (message_deaths(source) % UINT16_MAX + 1U) * ONE_DEATH;
    for (uint32_t i = 0; i < targets.count; i++) {
        seen.queue = seen.message.route = targets.queue[i];
        struct client_view *view = spare_view_make(oracle, &seen.message);
        if (view != NULL)
            visit(&letter, view, source);
    }
}

/* ---- letters on their way ---- */

static void letter_sent(struct judgement *letter, struct client_view *view, const struct message *source)
{
    struct oracle *oracle = letter->oracle;
    uint64_t sequence = letter->seen->message.sequence;
    bool first = true;
    oracle->full |= !seqset_add(&oracle->arena, &view->sent, sequence, &first);
    if (!first)
        oracle->full |= !seqset_add(&oracle->arena, &view->sent, SENT_AGAIN + sequence, NULL);
    if (oracle->config.audits)
        oracle->full |= !seqset_add(&oracle->arena, &view->sent, SENT_AND_OWED + sequence, NULL);
    if (view->attempted < sequence)
        view->attempted = sequence;
    rules_mark(letter, MARK_DEAD_LETTER_REPEATED, !first);
    rules_mark(letter, MARK_DEAD_LETTER_DIES, message_deaths(source) > 0);
}

static void letter_excused(struct judgement *letter, struct client_view *view, const struct message *source)
{
    (void)source;
    struct oracle *oracle = letter->oracle;
    oracle->full |= !seqset_remove(&oracle->arena, &view->sent, SENT_AND_OWED + letter->seen->message.sequence);
}

/* With a guest, the host routes dead letters, and the judge learns of them only here. */
static void letter_arrived(struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    struct client_view *view = message_producer(judgement->oracle, message);
    if (judgement->oracle->config.guests) {
        view = spare_view_make(judgement->oracle, message);
        if (view != NULL && view->attempted < message->sequence)
            view->attempted = message->sequence;
        return;
    }
    bool sent = view != NULL && seqset_has(&judgement->oracle->arena, &view->sent, message->sequence);
    rules_judge(judgement, PROPERTY_DEAD_LETTER, sent, MISMATCH(LETTER_STRAYS, 0));
    if (sent)
        letter_excused(judgement, view, message);
    rules_mark(judgement, MARK_DEAD_LETTER_REFUSED, judgement->seen->kind == OBSERVE_REFUSED);
}

/* ---- at least once ---- */

static void message_dies(const struct judgement *judgement)
{
    struct live *live = message_live(judgement->oracle, &judgement->seen->message);
    if (live == NULL)
        return;
    if (judgement->seen->reason == REMOVAL_REJECTED)
        live->rejected = 1;
    else
        live->died = 1;
}

static void letter_confirmed(struct judgement *letter, struct client_view *view, const struct message *source)
{
    const struct oracle *oracle = letter->oracle;
    uint64_t sequence = letter->seen->message.sequence;
    if (producer_live(oracle, view, sequence) != NULL || seqset_has(&oracle->arena, &view->settled, sequence) ||
        sequence <= view->forgotten || queue_state(oracle, view->config.queue)->config.drops)
        durability_answered(letter);
    else
        judge_breach(letter, PROPERTY_DEAD_LETTER, source, MISMATCH(LETTER_MISSING, view->config.queue));
}

/* Two copies of a message can die for different reasons. The route after a rejection includes the other one. */
static void message_passed_on(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct live *live = message_live(oracle, &judgement->seen->message);
    if (live == NULL)
        return;
    rules_judge(judgement, PROPERTY_DEAD_LETTER, live_is_dying(live), MISMATCH(LETTER_WITHOUT_DEATH, 0));
    rules_mark(judgement, MARK_DEAD_LETTER_CONFIRMED, true);
    targets_foreach(judgement, !live->died, letter_confirmed);
}

/* ---- observations ---- */

static bool is_unrest(const struct oracle *oracle, const struct observation *seen)
{
    if (seen->kind == OBSERVE_WIRE)
        return (wire_event_is(seen, WIRE_LOST) || wire_event_is(seen, WIRE_CLOSED)) &&
               seen->connection >= 2 * oracle->clients;
    return seen->kind == OBSERVE_ROLE ? role_decode(seen).term > 1 : seen->kind == OBSERVE_CRASHED;
}

void dead_letters_step(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if (judgement->oracle->config.audits && is_unrest(judgement->oracle, seen))
        rules_state(judgement->oracle)->unrest = REVIEWS;
    switch (seen->kind) {
    case OBSERVE_DIED:
        message_dies(judgement);
        break;
    case OBSERVE_DEAD_LETTERED:
        if (dead_letter_decode(seen).kept_place != 0)
            message_dies(judgement);
        targets_foreach(judgement, seen->reason == REMOVAL_REJECTED, letter_sent);
        break;
    case OBSERVE_DEAD_END:
        rules_mark(judgement, MARK_DEAD_LETTER_CYCLE, dead_end_decode(seen) == DEAD_END_CYCLE);
        rules_mark(judgement, MARK_DEAD_LETTER_STRANDED, dead_end_decode(seen) == DEAD_END_UNAVAILABLE);
        for (int rejected = 0; rejected < 2 && dead_end_decode(seen) == DEAD_END_UNAVAILABLE; rejected++)
            targets_foreach(judgement, rejected, letter_excused);
        break;
    case OBSERVE_APPENDED:
    case OBSERVE_REFUSED:
        if (seen->message.sequence >= ONE_DEATH)
            letter_arrived(judgement);
        break;
    case OBSERVE_DROPPED:
        if (seen->reason == REMOVAL_PASSED_ON)
            message_passed_on(judgement);
        break;
    default:
        break;
    }
}

/* ---- reviews ---- */

static bool target_answers(const struct judgement *judgement, uint16_t queue)
{
    return review_leader(judgement, queue) != NODES_MAX &&
           liveness_confirms(judgement->oracle, queue, review_decode(judgement->seen).working);
}

bool dead_letters_can_pass(const struct judgement *judgement, uint16_t queue)
{
    const struct broker_config *broker = judgement->circumstances->broker;
    for (uint32_t turn = 0; turn < broker->dead_routes.turns; turn++) {
        struct targets targets = turn_targets(broker, &broker->dead_routes.turn[turn]);
        for (uint32_t i = 0; broker->dead_routes.turn[turn].queue == queue && i < targets.count; i++)
            if (!target_answers(judgement, targets.queue[i]))
                return false;
    }
    return true;
}

/* 0: all have arrived. */
static uint64_t owed_first(const struct oracle *oracle, const struct client_view *view)
{
    uint64_t key = 0;
    uint32_t length = 0;
    bool found = omap_ceiling(&oracle->arena, &view->sent.runs, SENT_AND_OWED, &key, &length) && key < SENT_AGAIN;
    return found ? key - SENT_AND_OWED : 0;
}

static void target_review(struct judgement *judgement, uint32_t number)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *view = client_view(oracle, number);
    struct audit_client *client = audit_client(oracle, number);
    bool may_miss = rules_state(oracle)->unrest > 0 || queue_state(oracle, view->config.queue)->config.min_in_sync > 1;
    while (may_miss && owed_first(oracle, view) != 0)
        omap_remove(&oracle->arena, &view->sent.runs, SENT_AND_OWED + owed_first(oracle, view));
    struct message owed = view_message(oracle, number, owed_first(oracle, view));
    bool same = owed.sequence != 0 && owed.sequence == client->producer.oldest && !client->served;
    if (rules_overdue(judgement, &client->stuck, same && target_answers(judgement, owed.route)))
        judge_breach(judgement, PROPERTY_DEAD_LETTER, &owed, MISMATCH(LETTER_OWED, 0));
    client->producer.oldest = owed.sequence;
    client->served = 0;
}

void dead_letters_review(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    struct rules *rules = rules_state(oracle);
    if (bits_count(review_decode(judgement->seen).working) < oracle->config.nodes ||
        (judgement->seen->flags & REVIEW_DISTURBED))
        rules->unrest = REVIEWS;
    for (uint32_t view = oracle->clients + oracle->config.further; view < oracle->views; view++)
        target_review(judgement, view);
    if (rules->unrest > 0 && review_is_calm(judgement))
        rules->unrest--;
}
