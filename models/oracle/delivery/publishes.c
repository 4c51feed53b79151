/* Checks the property `enqueued-once`: a message that its producer has sent once enters its queue at most once, and not
 * behind a later message of the same connection. So a node that forwards publishes must find out which ones the next
 * leader has.
 *
 * A message may enter at a second leader if the first one took it along. Then the second one has no copy of it, and
 * no consumer has received it.
 *
 * The message of an idempotent producer enters once however often it is sent, and not behind a later one. This needs no
 * audit, so a check judges it too. With the audit, it also covers a message that has left the queue. */
#include "models/oracle/audit.h"

bool publishes_repeated(const struct oracle *oracle, const struct message *message)
{
    return seqset_has(&oracle->arena, &message_sender(oracle, message)->sent, SENT_AGAIN + message->sequence);
}

static void producer_sent(struct audit_producer *producer, uint64_t sequence)
{
    if (producer->first == 0 || sequence != producer->sent + 1) /* it gave messages up */
        producer->awaited = sequence;
    if (producer->first == 0)
        producer->first = sequence;
    producer->sent = sequence;
}

void publishes_sent(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    struct client_view *view = observer_view(judgement);
    uint64_t sequence = judgement->seen->message.sequence;
    if (view->config.links > 1)
        return;
    audit_client(oracle, view_number(oracle, view))->tried = 1;
    if (sequence <= audit_client(oracle, view_number(oracle, view))->producer.sent) {
        oracle->full |= !seqset_add(&oracle->arena, &view->sent, SENT_AGAIN + sequence, NULL);
        return;
    }
    for (uint32_t i = 0; i <= view->config.further_count; i++)
        producer_sent(&audit_client(oracle, view_of_queue(oracle, view, i))->producer, sequence);
}

static bool enters_again(const struct oracle *oracle, const struct client_view *view, const struct observation *seen)
{
    const struct live *live = producer_live(oracle, view, seen->message.sequence);
    return (live != NULL && live->at[seen->actor].written + live->at[seen->actor].memory > 1) ||
           seqset_has(&oracle->arena, &view->delivered, seen->message.sequence);
}

static void entry_judge(struct judgement *judgement, const struct client_view *view,
                        const struct audit_producer *producer)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    uint64_t sequence = seen->message.sequence;
    struct observed_operation operation = operation_decode(seen);
    bool same_term = producer->term == operation.term;
    bool late = same_term && producer->first != 0 && producer->first <= sequence && sequence <= producer->entered;
    uint64_t newest = view_message_key(oracle, view_number(oracle, view), producer->entered);
    judge_exercise(judgement, PROPERTY_ENQUEUED_ONCE);
    if ((late || enters_again(oracle, view, seen)) && !publishes_repeated(oracle, &seen->message))
        judge_breach(judgement, PROPERTY_ENQUEUED_ONCE, &seen->message,
                     enters_again(oracle, view, seen) ? MISMATCH(ENTERS_TWICE, operation.id)
                                                      : MISMATCH(ENTERS_LATE, newest));
}

void publishes_entered(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    const struct queue_state *state = queue_state(oracle, seen->queue);
    const struct client_view *view = message_producer(oracle, &seen->message);
    if (view == NULL || (state->config.replication == REPLICATION_PASSIVE && (state->leading >> seen->actor & 1) == 0))
        return;
    struct audit_client *client = audit_client(oracle, view_number(oracle, view));
    struct audit_producer *producer = &client->producer;
    uint64_t sequence = seen->message.sequence;
    if (producer->entered == 0 && audit_judges(oracle, seen->queue, PROPERTY_SERVES))
        judge_exercise(judgement, PROPERTY_SERVES);
    client->served |= sequence <= producer->awaited || producer->first == 0;
    producer->awaited += sequence == producer->awaited;
    if (operation_decode(seen).term < state->epoch) /* the others do not follow a deposed leader */
        return;
    if (audit_judges(oracle, seen->queue, PROPERTY_ENQUEUED_ONCE))
        entry_judge(judgement, view, producer);
    producer->entered = sequence;
    producer->term = operation_decode(seen).term;
}

void publishes_left(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    const struct client_view *view = message_producer(oracle, &seen->message);
    if (view == NULL || !view->config.idempotent || seen->kind == OBSERVE_DISCARDED)
        return;
    struct audit_producer *producer = &audit_client(oracle, view_number(oracle, view))->producer;
    if (seen->message.sequence > producer->left) {
        producer->left = seen->message.sequence;
        producer->left_when = audit_of(oracle)->moment;
        producer->left_at = 0;
    }
    if (seen->message.sequence == producer->left)
        producer->left_at |= node_bit(seen->actor);
}

/* Whether the observing node has removed this message or a later one, in a history that it still has. */
static bool has_left(const struct oracle *oracle, const struct client_view *view, const struct observation *seen)
{
    if (!oracle->config.audits || !audit_judges(oracle, seen->queue, PROPERTY_ENQUEUED_ONCE))
        return false;
    const struct audit_producer *producer = &audit_client(oracle, view_number(oracle, view))->producer;
    return seen->message.sequence <= producer->left && (producer->left_at >> seen->actor & 1) != 0 &&
           audit_replica(oracle, seen->queue, seen->actor)->rewound <= producer->left_when;
}

/* A later message of the same producer that the observing node holds; 0: none. */
static uint64_t later_held(const struct judgement *judgement, const struct client_view *view)
{
    const struct oracle *oracle = judgement->oracle;
    struct live_ref ref;
    for (uint64_t later = judgement->seen->message.sequence + 1;
         omap_ceiling(&oracle->arena, &view->live, later, &later, &ref.at); later++)
        if (live_held_by(live_at(oracle, ref), judgement->seen->actor))
            return later;
    return 0;
}

void idempotence_entered(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    const struct client_view *view = message_producer(oracle, &seen->message);
    if (view == NULL || !view->config.idempotent || seen->message.sequence >= ONE_DEATH)
        return;
    const struct queue_state *state = queue_state(oracle, seen->queue);
    const struct live *live = producer_live(oracle, view, seen->message.sequence);
    if (live == NULL || (state->leading >> seen->actor & 1) == 0 || operation_decode(seen).term < state->epoch)
        return;
    judge_exercise(judgement, PROPERTY_ENQUEUED_ONCE);
    bool hides = state->config.hides && state->exposure != EXPOSURE_OUTLIVED;
    uint64_t later = later_held(judgement, view);
    if (live->at[seen->actor].written + live->at[seen->actor].memory > 1 || has_left(oracle, view, seen) ||
        (hides && seqset_has(&oracle->arena, &view->delivered, seen->message.sequence)))
        judge_breach(judgement, PROPERTY_ENQUEUED_ONCE, &seen->message,
                     MISMATCH(ENTERS_TWICE, operation_decode(seen).id));
    else if (later != 0)
        judge_breach(judgement, PROPERTY_ENQUEUED_ONCE, &seen->message,
                     MISMATCH(ENTERS_LATE, view_message_key(oracle, view_number(oracle, view), later)));
}
