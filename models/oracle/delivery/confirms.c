/* Checks that a producer counts its confirms correctly with `replication: active`, where the clients replicate a queue.
 * The producer sends each message to all replicas, and takes it for confirmed
 *
 *   one, majority   when so many replicas have confirmed it
 *   all             when one replica has, and each other one to which the producer is connected
 *
 * It must not do so earlier, nor take the message for rejected then (one-answer), and it must not wait on (answered).
 * The judge follows a message from its first publish until the producer has finished it. */
#include "models/contract/observed_clients.h"
#include "models/oracle/oracle_block.h"

#define FOLLOWED (1U << REPLICAS_MAX) /* in client_view.confirms, above the packed replicas: values cannot be 0 */
/* Only to save time: the search for a message that waits in vain. */
#define SEARCH_EVERY 16 /* messages, after as many first ones */
#define SEARCH_DEPTH 4

struct tally {
    node_set confirmed, connected;
    uint32_t needed; /* 0: all that are connected */
};

static struct tally tally_of(const struct oracle *oracle, const struct client_view *producer, uint32_t confirms)
{
    const struct oracle_queue *queue = &queue_state(oracle, producer->config.queue)->config;
    struct tally tally = {.confirmed = replicas_unpack(queue->replicas, (uint16_t)confirms),
                          .needed = queue->min_in_sync};
    for (uint32_t node = 0; node < producer->config.links && tally.needed == 0; node++)
        tally.connected |= (node_set)link_view(oracle, producer, node)->open << node;
    return tally;
}

static bool tally_suffices(struct tally tally)
{
    if (tally.needed == 0)
        return tally.confirmed != 0 && (tally.connected & ~tally.confirmed) == 0;
    return bits_count(tally.confirmed) >= tally.needed;
}

/* ---- producers that wait on ---- */

/* One of the oldest messages that has enough confirms; 0: none. */
static uint64_t message_owed(const struct oracle *oracle, const struct client_view *producer)
{
    uint64_t sequence = 0;
    uint32_t confirms = 0;
    for (int i = 0;
         i < SEARCH_DEPTH && omap_ceiling(&oracle->arena, &producer->confirms, sequence + 1, &sequence, &confirms); i++)
        if (tally_suffices(tally_of(oracle, producer, confirms)))
            return sequence;
    return 0;
}

static void owed_breach(struct judgement *judgement, const struct client_view *producer, uint64_t owed)
{
    const struct oracle *oracle = judgement->oracle;
    struct message message = view_message(oracle, view_number(oracle, producer), owed);
    struct tally tally = tally_of(oracle, producer, omap_get(&oracle->arena, &producer->confirms, owed));
    judge_breach(judgement, PROPERTY_ANSWERED, &message, MISMATCH(CONFIRMS_IGNORED, tally.confirmed, 0));
}

static bool producer_is_overdue(const struct judgement *judgement, struct client_view *producer, uint64_t owed)
{
    if (judgement->seen->kind == OBSERVE_QUIET)
        return owed != 0;
    bool excused = (judgement->seen->flags & (REVIEW_DISTURBED | REVIEW_BUSY | REVIEW_PRODUCERS | REVIEW_LAST)) != 0;
    bool same = owed != 0 && !excused && (uint16_t)owed == producer->owed;
    producer->owed = (uint16_t)owed;
    producer->owed_reviews = same ? (uint16_t)(producer->owed_reviews % REVIEWS + 1) : 0;
    return producer->owed_reviews == REVIEWS;
}

void confirms_review(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    for (uint32_t client = 0; client < oracle->clients; client++) {
        struct client_view *producer = client_view(oracle, client);
        if (!client_counts_confirms(producer))
            continue;
        uint64_t owed = message_owed(oracle, producer);
        if (producer_is_overdue(judgement, producer, owed))
            owed_breach(judgement, producer, owed);
    }
}

/* ---- the way of a message ---- */

/* A producer sends new messages in order, and reads its confirms before. */
void confirms_sent(struct judgement *judgement, struct client_view *producer, struct link_view *link)
{
    struct oracle *oracle = judgement->oracle;
    uint64_t sequence = judgement->seen->message.sequence;
    if ((uint32_t)sequence == 0) /* no message has this number */
        return;
    oracle->full |=
        !omap_put(&oracle->arena, &link->flying, publish_decode(judgement->seen).confirm_tag, (uint32_t)sequence);
    if (sequence <= producer->sent_max)
        return;
    producer->sent_max = sequence;
    uint64_t owed = sequence <= SEARCH_EVERY || sequence % SEARCH_EVERY == 0 ? message_owed(oracle, producer) : 0;
    if (owed != 0)
        owed_breach(judgement, producer, owed);
    oracle->full |= !omap_put(&oracle->arena, &producer->confirms, sequence, FOLLOWED);
}

void confirms_answering(struct judgement *judgement, struct link_view *link, uint64_t tag)
{
    struct oracle *oracle = judgement->oracle;
    struct omap *all = &observer_view(judgement)->confirms;
    uint64_t sequence = omap_remove(&oracle->arena, &link->flying, tag);
    uint32_t confirms = judgement->seen->flags & FRAME_NEGATIVE ? 0 : omap_get(&oracle->arena, all, sequence);
    if (confirms == 0)
        return;
    node_set replicas = queue_state(oracle, observer_view(judgement)->config.queue)->config.replicas;
    confirms |= replicas_pack(replicas, node_bit(connected_node(judgement->seen)));
    oracle->full |= !omap_put(&oracle->arena, all, sequence, confirms);
}

void confirms_answered(struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    struct client_view *producer = observer_view(judgement);
    struct tally tally = tally_of(judgement->oracle, producer,
                                  omap_remove(&judgement->oracle->arena, &producer->confirms, message->sequence));
    bool rejected = (judgement->seen->flags & FRAME_NEGATIVE) != 0;
    if (!rejected && !tally_suffices(tally))
        judge_breach(judgement, PROPERTY_ONE_ANSWER, message,
                     tally.needed == 0 ? MISMATCH(NOT_ALL_CONFIRMS, tally.connected, tally.confirmed)
                                       : MISMATCH(FEW_CONFIRMS, tally.needed, tally.confirmed));
    else if (rejected && tally.needed != 0 && tally_suffices(tally)) /* with `all`, one rejection is enough */
        judge_breach(judgement, PROPERTY_ONE_ANSWER, message, MISMATCH(CONFIRMS_IGNORED, tally.confirmed, 1));
}

void confirms_abandoned(struct judgement *judgement)
{
    omap_remove(&judgement->oracle->arena, &observer_view(judgement)->confirms, judgement->seen->message.sequence);
}
