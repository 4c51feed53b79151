/* The answers to publishes:
 *
 *   one-answer    each publish on an open connection gets exactly one confirm (for active queues, see confirms.c)
 *   routing       a mandatory message that no queue accepts is returned before its confirm, once for each publish; no
 *                 other message is returned. A message for an exchange enters exactly the queues that the bindings
 *                 select, once for each publish and before its confirm */
#include "models/oracle/oracle_block.h"

/* ---- one-answer ----
 *
 * A confirm must name an unanswered publish. With `multiple`, it also answers all earlier ones. */

void one_answer_sent(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    if (judgement->seen->tag == 0)
        return;
    struct client_view *producer = observer_view(judgement);
    struct link_view *link = observer_link(judgement);
    oracle->full |= !seqset_add(&oracle->arena, &link->unanswered, judgement->seen->tag, NULL);
    if (client_counts_confirms(producer))
        confirms_sent(judgement, producer, link);
}

static void answered(struct judgement *judgement, struct link_view *link, uint64_t tag)
{
    struct oracle *oracle = judgement->oracle;
    if (link->flying.count > 0)
        confirms_answering(judgement, link, tag);
    if (!seqset_remove(&oracle->arena, &link->unanswered, tag))
        oracle->full = 1;
}

void one_answer_answer(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct oracle *oracle = judgement->oracle;
    struct link_view *link = observer_link(judgement);
    struct message message = {.producer = seen->actor, .route = observer_view(judgement)->config.queue};
    uint64_t lowest;
    uint32_t length;
    judge_exercise(judgement, PROPERTY_ONE_ANSWER);
    if (!seqset_has(&oracle->arena, &link->unanswered, seen->tag))
        judge_breach(judgement, PROPERTY_ONE_ANSWER, &message, MISMATCH(ANSWER, seen->tag, seen->connection / 2U));
    answered(judgement, link, seen->tag);
    while ((seen->flags & FRAME_MULTIPLE) != 0 && !oracle->full &&
           omap_ceiling(&oracle->arena, &link->unanswered.runs, 0, &lowest, &length) && lowest < seen->tag)
        answered(judgement, link, lowest);
}

void one_answer_forget(struct judgement *judgement)
{
    seqset_clear(&judgement->oracle->arena, &observer_link(judgement)->unanswered);
    omap_clear(&judgement->oracle->arena, &observer_link(judgement)->flying);
}

/* ---- routing ----
 *
 * For each connection, the judge keeps the sequence numbers of the messages that must still be returned. A return of
 * any other message is a breach. */

static bool must_be_returned(const struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    const struct client_view *producer = observer_view(judgement);
    uint16_t queue = producer->config.bound ? producer->config.queue : message->route;
    const struct circumstances *given = judgement->circumstances;
    bool rerouted = given != NULL && given->rerouted;
    return (message->flags & MESSAGE_MANDATORY) != 0 &&
           (rerouted ? given->queue_count == 0 : queue >= judgement->oracle->config.queues);
}

/* The judge does not rely on the number of the attempt, because a check does not count attempts. */
static void sent_add(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct seqset *sent = &observer_view(judgement)->sent;
    uint64_t sequence = judgement->seen->message.sequence;
    bool first = true;
    if (!seqset_add(&oracle->arena, sent, sequence, &first) ||
        (!first && !seqset_add(&oracle->arena, sent, SENT_AGAIN + sequence, NULL)))
        oracle->full = 1;
}

void routing_sent(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    if (must_be_returned(judgement) &&
        !seqset_add(&oracle->arena, &observer_link(judgement)->unreturned, judgement->seen->message.sequence, NULL))
        oracle->full = 1;
    if (observer_view(judgement)->config.bound)
        sent_add(judgement);
}

/* Whether the message is or was in the queue that its route names. Messages that a crash has destroyed are not
 * remembered. */
static bool has_entered(const struct oracle *oracle, const struct client_view *producer, const struct message *message)
{
    return message_live(oracle, message) != NULL || seqset_has(&oracle->arena, &producer->settled, message->sequence);
}

/* A message that was sent several times may enter its queues as often. Replicated queues are not judged, because their
 * copies come from other nodes, too. */
void routing_appended(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct message *message = &judgement->seen->message;
    uint32_t client = message->producer - oracle->config.nodes;
    if (message->producer < oracle->config.nodes || client >= oracle->clients || message->sequence >= ONE_DEATH ||
        !client_view(oracle, client)->config.bound)
        return;
    const struct client_view *producer = message_producer(oracle, message);
    judge_exercise(judgement, PROPERTY_ROUTING);
    if (producer == NULL ||
        (queue_state(oracle, message->route)->config.replication == REPLICATION_NONE &&
         has_entered(oracle, producer, message) &&
         !seqset_has(&oracle->arena, &message_sender(oracle, message)->sent, SENT_AGAIN + message->sequence)))
        judge_breach(judgement, PROPERTY_ROUTING, message,
                     producer == NULL ? MISMATCH(NOT_BOUND, 0) : MISMATCH(ROUTED_TWICE, 0));
}

/* Removes the message from those that must be returned. Returns false when it was not among them. */
static bool unreturned_remove(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct seqset *unreturned = &observer_link(judgement)->unreturned;
    uint64_t sequence = judgement->seen->message.sequence;
    if (!seqset_has(&oracle->arena, unreturned, sequence))
        return false;
    if (!seqset_remove(&oracle->arena, unreturned, sequence))
        oracle->full = 1;
    return true;
}

void routing_returned(struct judgement *judgement)
{
    judge_exercise(judgement, PROPERTY_ROUTING);
    if (!unreturned_remove(judgement))
        judge_breach(judgement, PROPERTY_ROUTING, &judgement->seen->message, MISMATCH(RETURNED, 0));
}

/* Whether a message for an exchange was confirmed, but never entered the queue that its route names. */
static bool is_missing(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct message *message = &judgement->seen->message;
    if (!observer_view(judgement)->config.bound || (judgement->seen->flags & FRAME_NEGATIVE) != 0 ||
        message->route >= oracle->config.queues || queue_state(oracle, message->route)->config.drops)
        return false;
    const struct client_view *producer = message_producer(oracle, message);
    return !has_entered(oracle, producer, message) && message->sequence > producer->forgotten;
}

bool routing_answered(struct judgement *judgement)
{
    const struct message *message = &judgement->seen->message;
    judge_exercise(judgement, PROPERTY_ROUTING);
    bool missing = is_missing(judgement);
    if (unreturned_remove(judgement) || missing)
        judge_breach(judgement, PROPERTY_ROUTING, message,
                     missing ? MISMATCH(NOT_ROUTED, 0) : MISMATCH(NOT_RETURNED, 0));
    return !missing;
}
