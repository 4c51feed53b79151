/* Checks that a queue divides its messages among its consumers as its dispatch policy says, for example round-robin. A
 * failure violates the property `delivered`.
 *
 * The check sees deliveries and answers at the leader's connections. The leader decides earlier than a delivery leaves,
 * for example before a commit, and it may act on an answer later than that arrives. So at the time of a decision, the
 * load of a consumer was at least what it is now. When the leader reports as many unacknowledged messages as the check
 * counts, nothing waits in between. The answers until then are certain, and give the highest possible load.
 *
 * The judge compares the chosen consumer with one rival that certainly had room, so a delivery costs the same for any
 * number of consumers. A duel lasts for some deliveries, or until the rival may have no room. Then the next consumer
 * becomes the rival. Consumers at other nodes are left out, because their deliveries can leave in any order.
 *
 *   round-robin      in a duel, no consumer gets two messages more than the rival
 *   weighted         the same in proportion to the weights, with one more message of tolerance for each of both
 *   random           no consumer gets RANDOM_WINS_MAX messages while the rival gets none
 *   least-loaded     the chosen consumer holds no more messages than the rival
 *   two-choices      it does not hold more than all others, if one of them has room
 *   consistent-hash  a producer has a fixed order of the consumers, and the first one with room is chosen */
#include "models/oracle/audit.h"

#define DUEL_LENGTH 64     /* and two deliveries for each consumer */
#define RANDOM_WINS_MAX 64 /* by chance, once in 2^64 duels */
#define ROUNDING_SHIFT 15  /* the interval of a weight is rounded down by less than 2^-15 */

/* A delivery to a taker. */
struct choice {
    struct judgement *judgement;
    const struct oracle *oracle;
    struct fair_dispatch *turns;
    uint32_t chosen; /* client */
};

static struct taker *taker_of(const struct oracle *oracle, uint32_t client)
{
    return &audit_client(oracle, client)->taker;
}

static bool policy_is_judged(const struct oracle_queue *queue)
{
    return queue->consumers > 1 && properties_has(queue->promised, PROPERTY_DELIVERED) && !queue->single &&
           !queue->prefers && !queue->retakes;
}

void fair_dispatch_init(struct oracle *oracle)
{
    for (uint32_t client = 0; client < oracle->clients; client++) {
        const struct oracle_client *config = &client_view(oracle, client)->config;
        if (config->kind != ORACLE_CONSUMER || config->queue >= oracle->config.queues ||
            !policy_is_judged(&queue_state(oracle, config->queue)->config))
            continue;
        struct fair_dispatch *turns = &audit_queue(oracle, config->queue)->turns;
        if (turns->era == 0) {
            fair_dispatch_restart(oracle, config->queue);
            turns->era = 1;
            turns->rival = taker_of(oracle, client)->next = client;
        }
        taker_of(oracle, client)->number = (uint16_t)turns->consumers++;
        taker_of(oracle, client)->next = taker_of(oracle, turns->rival)->next;
        taker_of(oracle, turns->rival)->next = client;
    }
}

static void duel_begin(struct fair_dispatch *turns, uint32_t rival)
{
    turns->rival = rival;
    turns->duel++;
    turns->length = 0;
}

void fair_dispatch_restart(const struct oracle *oracle, uint16_t queue)
{
    const struct queue_state *state = queue_state(oracle, queue);
    struct fair_dispatch *turns = &audit_queue(oracle, queue)->turns;
    bool elects = state->config.replication == REPLICATION_PASSIVE;
    turns->node = elects ? state->primary : nodes_first(state->config.replicas);
    turns->era += turns->era != 0;
    turns->held = 0;
    duel_begin(turns, turns->rival);
}

/* ---- takers and their loads ---- */

/* Of the client at this end; NULL: it is no consumer of a queue that is judged. */
static struct fair_dispatch *fair_dispatch_at(const struct oracle *oracle, const struct observation *seen)
{
    const struct oracle_client *config = &client_view(oracle, connected_client(seen))->config;
    if (config->kind != ORACLE_CONSUMER || config->queue >= oracle->config.queues)
        return NULL;
    struct fair_dispatch *turns = &audit_queue(oracle, config->queue)->turns;
    return turns->era != 0 ? turns : NULL;
}

/* NULL: this end belongs to no taker. */
static struct taker *taker_at(const struct oracle *oracle, const struct fair_dispatch *turns,
                              const struct observation *seen)
{
    struct taker *taker = taker_of(oracle, connected_client(seen));
    bool is_taker = turns != NULL && taker->era == turns->era;
    return is_taker && seen->actor == turns->node && seen->connection == taker->slot ? taker : NULL;
}

static uint32_t load_least(const struct taker *taker)
{
    return taker->delivered - taker->answered;
}

static uint32_t load_most(const struct fair_dispatch *turns, const struct taker *taker)
{
    return taker->delivered - (taker->agreed == turns->agreed ? taker->certain : taker->answered);
}

/* Its first delivery proves that the leader has its subscription. */
static bool is_subscribed(const struct choice *choice, uint32_t client)
{
    const struct taker *taker = taker_of(choice->oracle, client);
    return taker->era == choice->turns->era && taker->delivered != 0;
}

static bool has_room(const struct choice *choice, uint32_t client)
{
    const struct oracle_client *config = &client_view(choice->oracle, client)->config;
    return is_subscribed(choice, client) &&
           (config->auto_ack || config->prefetch == 0 ||
            load_most(choice->turns, taker_of(choice->oracle, client)) < config->prefetch);
}

static void taker_leave(struct fair_dispatch *turns, struct taker *taker)
{
    if (taker->era == turns->era)
        turns->held -= load_least(taker);
    taker->era = 0;
}

void fair_dispatch_opened(const struct oracle *oracle, const struct observation *seen)
{
    struct fair_dispatch *turns = fair_dispatch_at(oracle, seen);
    if (turns == NULL)
        return;
    uint32_t client = connected_client(seen);
    const struct queue_state *state = queue_state(oracle, client_view(oracle, client)->config.queue);
    if (seen->actor != turns->node) {
        turns->doubtful |= state->config.forwards || queue_is_quorum(state);
        return;
    }
    struct taker *taker = taker_of(oracle, client);
    turns->doubtful |= audit_end(oracle, seen->actor, seen->connection ^ 1U)->state == END_IS_OPEN;
    taker_leave(turns, taker);
    *taker = (struct taker){.era = turns->era, .next = taker->next, .slot = seen->connection, .number = taker->number};
    if (client == turns->rival)
        duel_begin(turns, client);
}

void fair_dispatch_left(const struct oracle *oracle, const struct observation *seen)
{
    struct fair_dispatch *turns = fair_dispatch_at(oracle, seen);
    struct taker *taker = taker_at(oracle, turns, seen);
    if (taker != NULL)
        taker_leave(turns, taker);
}

static void taker_answer(struct fair_dispatch *turns, struct taker *taker, uint32_t tag)
{
    if (tag - taker->answered > load_least(taker)) /* it names no open delivery */
        return;
    if (taker->agreed != turns->agreed)
        taker->certain = taker->answered;
    taker->agreed = turns->agreed;
    turns->held -= tag - taker->answered;
    taker->answered = tag;
}

void fair_dispatch_answered(const struct oracle *oracle, const struct observation *seen)
{
    struct fair_dispatch *turns = fair_dispatch_at(oracle, seen);
    struct taker *taker = taker_at(oracle, turns, seen);
    if (taker != NULL)
        taker_answer(turns, taker, (uint32_t)wire_delivery_decode(seen).delivery_tag);
}

/* ---- the policies ---- */

static void choice_breach(const struct choice *choice, const struct mismatch *mismatch)
{
    judge_breach(choice->judgement, PROPERTY_DELIVERED, &choice->judgement->seen->message, mismatch);
}

static uint32_t actor_of(const struct choice *choice, uint32_t client)
{
    return choice->oracle->config.nodes + client;
}

static uint64_t wins_of(const struct choice *choice, uint32_t client)
{
    const struct taker *taker = taker_of(choice->oracle, client);
    return taker->duel == choice->turns->duel ? taker->wins : 0;
}

static uint64_t weight_of(const struct choice *choice, uint32_t client)
{
    uint16_t weight = client_view(choice->oracle, client)->config.weight;
    return weight > 0 ? weight : 1;
}

/* The deliveries that the chosen consumer may get in this duel, with the present one. */
static uint64_t wins_permitted(const struct choice *choice, enum dispatch_policy policy)
{
    uint64_t rounds = wins_of(choice, choice->turns->rival) + 1;
    if (policy != DISPATCH_WEIGHTED)
        return policy == DISPATCH_RANDOM ? RANDOM_WINS_MAX - 1 : rounds;
    uint64_t share = rounds * weight_of(choice, choice->chosen);
    return 1 + (share + (share >> ROUNDING_SHIFT)) / weight_of(choice, choice->turns->rival);
}

static void shares_judge(const struct choice *choice, enum dispatch_policy policy)
{
    struct fair_dispatch *turns = choice->turns;
    struct taker *chosen = taker_of(choice->oracle, choice->chosen);
    bool over = policy == DISPATCH_RANDOM ? choice->chosen == turns->rival
                                          : turns->length == DUEL_LENGTH + 2 * turns->consumers;
    if (over || !has_room(choice, turns->rival))
        duel_begin(turns, taker_of(choice->oracle, turns->rival)->next);
    if (!has_room(choice, turns->rival))
        return;
    turns->length++;
    chosen->wins = (uint32_t)wins_of(choice, choice->chosen) + 1;
    chosen->duel = turns->duel;
    if (choice->chosen == turns->rival || chosen->wins == 1 || chosen->wins <= wins_permitted(choice, policy))
        return;
    choice_breach(choice, MISMATCH(OUT_OF_TURN, actor_of(choice, turns->rival), actor_of(choice, choice->chosen),
                                   chosen->wins, wins_of(choice, turns->rival)));
    duel_begin(turns, turns->rival);
}

static void least_loaded_judge(const struct choice *choice)
{
    struct fair_dispatch *turns = choice->turns;
    uint32_t load = load_least(taker_of(choice->oracle, choice->chosen));
    if (load == 0)
        return;
    turns->rival = taker_of(choice->oracle, turns->rival)->next;
    if (turns->rival == choice->chosen)
        turns->rival = taker_of(choice->oracle, turns->rival)->next;
    uint32_t lower = load_most(turns, taker_of(choice->oracle, turns->rival));
    if (lower < load && has_room(choice, turns->rival))
        choice_breach(choice, MISMATCH(NOT_LEAST_LOADED, actor_of(choice, turns->rival), lower,
                                       actor_of(choice, choice->chosen), load));
}

/* The search usually ends at the first or second consumer. */
static void two_choices_judge(const struct choice *choice)
{
    const struct taker *chosen = taker_of(choice->oracle, choice->chosen);
    uint32_t rival = choice->chosen;
    if (choice->turns->doubtful)
        return;
    for (uint32_t other = chosen->next; other != choice->chosen; other = taker_of(choice->oracle, other)->next) {
        if (!is_subscribed(choice, other) ||
            load_most(choice->turns, taker_of(choice->oracle, other)) >= load_least(chosen))
            return;
        rival = has_room(choice, other) ? other : rival;
    }
    if (rival != choice->chosen)
        choice_breach(choice, MISMATCH(MOST_LOADED, actor_of(choice, rival),
                                       load_most(choice->turns, taker_of(choice->oracle, rival)),
                                       actor_of(choice, choice->chosen), load_least(chosen)));
}

/* The first 64 consumers are judged. */
static uint64_t taker_bit(const struct choice *choice, uint32_t client)
{
    uint16_t number = taker_of(choice->oracle, client)->number;
    return number < 64 ? UINT64_C(1) << number : 0;
}

static void affinity_judge(const struct choice *choice)
{
    const struct client_view *producer = message_producer(choice->oracle, &choice->judgement->seen->message);
    if (producer == NULL || producer->config.queue != choice->judgement->seen->queue)
        return;
    struct affinity *affinity = &audit_client(choice->oracle, view_number(choice->oracle, producer))->affinity;
    uint32_t best = affinity->best - 1;
    if (affinity->best != 0 && (best == choice->chosen || !has_room(choice, best)))
        return;
    if ((affinity->beaten & taker_bit(choice, choice->chosen)) != 0) {
        choice_breach(choice, MISMATCH(OTHER_HASH, actor_of(choice, best), actor_of(choice, choice->chosen)));
        return;
    }
    affinity->beaten |= affinity->best != 0 ? taker_bit(choice, best) : 0;
    affinity->best = 1 + choice->chosen;
}

static void choice_judge(const struct choice *choice, enum dispatch_policy policy)
{
    switch (policy) {
    case DISPATCH_ROUND_ROBIN:
    case DISPATCH_WEIGHTED:
    case DISPATCH_RANDOM:
        shares_judge(choice, policy);
        break;
    case DISPATCH_LEAST_LOADED:
        least_loaded_judge(choice);
        break;
    case DISPATCH_TWO_CHOICES:
        two_choices_judge(choice);
        break;
    case DISPATCH_CONSISTENT_HASH:
        affinity_judge(choice);
        break;
    }
}

void fair_dispatch_delivered(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct choice choice = {judgement, oracle, fair_dispatch_at(oracle, seen), connected_client(seen)};
    struct taker *taker = taker_at(oracle, choice.turns, seen);
    if (taker == NULL)
        return;
    uint32_t delivery_tag = (uint32_t)wire_delivery_decode(seen).delivery_tag;
    if (taker->delivered == 0) /* after a cancellation, the tags of a connection go on */
        taker->answered = taker->certain = delivery_tag - 1;
    else
        choice_judge(&choice, (enum dispatch_policy)queue_state(oracle, seen->queue)->config.dispatch);
    taker->delivered = delivery_tag;
    choice.turns->held++;
    if (client_view(oracle, choice.chosen)->config.auto_ack)
        taker_answer(choice.turns, taker, taker->delivered);
    if (choice.chosen == choice.turns->rival && !has_room(&choice, choice.chosen))
        duel_begin(choice.turns, taker->next);
}
