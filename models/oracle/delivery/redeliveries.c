/* Checks the property `redelivery-cause`: a node sends a message to a consumer again only if, since its last delivery,
 *
 *   - the consumer has requeued it
 *   - the consumer's connection has ended before its answer reached the node
 *   - that node has crashed, has cancelled the consumer, or has taken the delivery back after its timeout
 *   - the node of either consumer had no connection to the leader, had left it, or was in an older term
 *   - the leader has changed, and only the old one knew the acknowledgement
 *
 * or if its producer has sent it more than once. A change of the leader alone is no cause: a follower
 * must tell the next leader that its consumer holds it, or has acknowledged it.
 *
 * Deliveries count when they leave the node, because those on two connections can arrive in any order. */
#include "models/contract/retries.h"
#include "models/oracle/audit.h"

enum cause {
    CAUSE_NONE,
    CAUSE_FAILED,   /* the consumer has requeued it, or is lost */
    CAUSE_SPARED,   /* it has requeued it in a way that does not count as a failure */
    CAUSE_RETURNED, /* for another reason, the consumer does not have it any more */
    CAUSE_APART,    /* the consumer may still have it */
};

static bool claim_is_answered(const struct claim *claim, const struct audit_end *end)
{
    return (int32_t)(end->answered - claim->tag) >= 0;
}

static bool claim_is_connected(const struct claim *claim, const struct audit_end *end)
{
    return end->state == END_IS_OPEN && end->opened <= claim->moment;
}

bool claim_is_open(const struct oracle *oracle, const struct claim *claim)
{
    const struct audit_end *end = audit_end(oracle, claim->node, claim->slot);
    return claim_is_connected(claim, end) && !claim_is_answered(claim, end);
}

/* Once a consumer has answered out of order, the answer to a later delivery says nothing about this one. */
bool claim_may_be_overtaken(const struct oracle *oracle, const struct claim *claim)
{
    const struct audit_end *end = audit_end(oracle, claim->node, claim->slot);
    return claim_is_connected(claim, end) && end->skipped;
}

static uint32_t claims_since(const struct claim *last, const struct claim *next)
{
    return last->moment < next->moment ? last->moment : next->moment;
}

static bool claims_are_apart(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                             const struct claim *next)
{
    uint32_t since = claims_since(last, next);
    return audit_replica(oracle, queue, last->node)->apart > since || node_is_apart(oracle, queue, next->node) ||
           audit_replica(oracle, queue, next->node)->apart > since;
}

bool claim_holder_stays(const struct oracle *oracle, uint16_t queue, const struct claim *last, const struct claim *next)
{
    const struct audit_end *end = audit_end(oracle, last->node, last->slot);
    bool changed = audit_queue(oracle, queue)->changed > claims_since(last, next);
    return end->state == END_IS_OPEN && end->opened <= last->moment && !last->shared && !(last->fragile && changed) &&
           !claims_are_apart(oracle, queue, last, next);
}

/* A delivery can time out while it waits for a full window. */
static bool timeout_may_be_unseen(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                                  const struct claim *next)
{
    return queue_state(oracle, queue)->config.retakes && (audit_end(oracle, last->node, last->slot)->blocked != 0 ||
                                                          audit_end(oracle, next->node, next->slot)->blocked != 0);
}

static enum cause cause_find(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                             const struct claim *next)
{
    const struct audit_end *end = audit_end(oracle, last->node, last->slot);
    uint32_t since = claims_since(last, next);
    bool changed = audit_queue(oracle, queue)->changed > since;
    if (claims_are_apart(oracle, queue, last, next) || timeout_may_be_unseen(oracle, queue, last, next))
        return CAUSE_APART;
    if (audit_of(oracle)->crashed[last->node] > since || end->opened > last->moment ||
        (end->state != END_IS_OPEN && end->skipped))
        return CAUSE_RETURNED;
    bool uncounted = changed || last->inherited; /* a node does not repeat a failure to the next leader */
    if (end->state != END_IS_OPEN && !claim_is_answered(last, end))
        return end->state == END_IS_CLOSED || uncounted ? CAUSE_RETURNED : CAUSE_FAILED;
    if (last->requeued)
        return uncounted ? CAUSE_RETURNED : (enum cause)last->requeued;
    return last->fragile && changed ? CAUSE_APART : CAUSE_NONE;
}

static bool any_node_was_apart(const struct oracle *oracle, uint16_t queue, uint32_t since)
{
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        if (audit_replica(oracle, queue, node)->apart > since)
            return true;
    return false;
}

/* A failed delivery counts towards the limit, and one that its consumer still holds does not. But a delivery can also
 * fail unseen: on its way to a follower whose consumer is gone, or in the leader while it waits for its commit. If lost
 * nodes count, it can also fail on its way to any of them. */
static bool failures_fit(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                         const struct claim *next, enum cause cause)
{
    if (cause == CAUSE_FAILED) /* a leader counts none while it drains for a switchover */
        return next->failures > last->failures || (oracle->config.standby != 0 && next->failures == last->failures);
    if (queue_state(oracle, queue)->config.counts_lost_nodes &&
        (cause == CAUSE_APART || any_node_was_apart(oracle, queue, claims_since(last, next))))
        return true;
    bool spared = cause == CAUSE_SPARED || claim_is_open(oracle, last);
    const struct audit_queue *audited = audit_queue(oracle, queue);
    bool unseen = audited->cancelled || (audited->deserted > claims_since(last, next) &&
                                         queue_state(oracle, queue)->config.replication == REPLICATION_PASSIVE);
    return next->failures <= last->failures || !spared || unseen || timeout_may_be_unseen(oracle, queue, last, next);
}

/* A follower keeps the leader's deliveries while the window to the consumer is full, so they can be that old. */
struct claim claim_new(const struct oracle *oracle, const struct observation *seen)
{
    const struct queue_state *state = queue_state(oracle, seen->queue);
    const struct audit_end *end = audit_end(oracle, seen->actor, seen->connection);
    bool quorum = state->config.confirm_after == CONFIRM_AFTER_MAJORITY;
    bool kept = end->blocked != 0 && (quorum || state->config.forwards);
    return (struct claim){
        .moment = kept ? end->blocked : audit_of(oracle)->moment,
        .tag = (uint32_t)wire_delivery_decode(seen).delivery_tag,
        .node = seen->actor,
        .slot = seen->connection,
        .failures = (uint8_t)seen->message.failures,
        .fragile = kept || (state->config.forwards && !quorum) || state->primary == seen->actor,
        .inherited = quorum && audit_replica(oracle, seen->queue, seen->actor)->followed < state->epoch,
        .shared = node_is_apart(oracle, seen->queue, seen->actor),
    };
}

static void claim_replace(struct judgement *judgement, struct claim *last, struct claim next)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    next.buffered = last->buffered;
    if (last->shared || publishes_repeated(oracle, &seen->message) ||
        !audit_judges(oracle, seen->queue, PROPERTY_REDELIVERY_CAUSE)) {
        *last = next;
        last->shared = 1;
        return;
    }
    enum cause cause = cause_find(oracle, seen->queue, last, &next);
    if (cause == CAUSE_NONE)
        judge_breach(
            judgement, PROPERTY_REDELIVERY_CAUSE, &seen->message,
            MISMATCH(REDELIVERED, slot_client(oracle, last->slot), last->node, slot_client(oracle, next.slot)));
    else if (audit_judges(oracle, seen->queue, PROPERTY_DELIVERY_LIMIT) &&
             !failures_fit(oracle, seen->queue, last, &next, cause))
        judge_breach(judgement, PROPERTY_DELIVERY_LIMIT, &seen->message,
                     MISMATCH(REDELIVERED_COUNT, last->failures, next.failures));
    *last = next;
    last->shared |= cause == CAUSE_APART;
}

void redeliveries_delivered(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct audit_end *end = audit_end(oracle, seen->actor, seen->connection);
    if (end->delivered == 0 && audit_judges(oracle, seen->queue, PROPERTY_DELIVERED))
        judge_exercise(judgement, PROPERTY_DELIVERED);
    if (audit_judges(oracle, seen->queue, PROPERTY_REDELIVERY_CAUSE))
        judge_exercise(judgement, PROPERTY_REDELIVERY_CAUSE);
    end->delivered = (uint32_t)wire_delivery_decode(seen).delivery_tag;
    if (client_view(oracle, connected_client(seen))->config.auto_ack)
        end->answered = end->delivered;
    audit_client(oracle, connected_client(seen))->served = 1;
    audit_queue(oracle, seen->queue)->deliveries += audit_of(oracle)->together >> seen->actor & 1;
    struct live *live = message_live(oracle, &seen->message);
    if (live == NULL)
        return;
    struct claim *claim = live_claim(oracle, live);
    if (claim->moment == 0)
        *claim = claim_new(oracle, seen);
    else
        claim_replace(judgement, claim, claim_new(oracle, seen));
}

static bool requeue_counts(const struct judgement *judgement)
{
    uint8_t counts = queue_state(judgement->oracle, observer_view(judgement)->config.queue)->config.counts;
    if (judgement->seen->flags & FRAME_DELAYED)
        return false;
    return counts == COUNTS_ALL ||
           (counts == COUNTS_REJECTS && !(judgement->seen->flags & (FRAME_NACK | FRAME_MULTIPLE)));
}

void redeliveries_requeued(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct live *live = message_live(oracle, &seen->message);
    if (live != NULL && live_claim(oracle, live)->slot / 2 == seen->actor - oracle->config.nodes &&
        live_claim(oracle, live)->tag == (uint32_t)delivery_tag_decode(seen))
        live_claim(oracle, live)->requeued = requeue_counts(judgement) ? CAUSE_FAILED : CAUSE_SPARED;
}

/* A cancellation permits redeliveries, so it needs a cause itself: the node has lost the leader. The consumers of a
 * quorum queue outlast that. */
void redeliveries_cancelled(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    const struct audit_end *end = audit_end(oracle, seen->actor, seen->connection);
    struct message consumer = view_message(oracle, connected_client(seen), 0);
    bool lost = end->shaken || session_may_end(oracle, seen->queue, seen->actor) ||
                audit_replica(oracle, seen->queue, seen->actor)->apart > end->opened ||
                audit_queue(oracle, seen->queue)->changed > end->opened;
    if (audit_judges(oracle, seen->queue, PROPERTY_REDELIVERY_CAUSE) &&
        (!lost || queue_is_quorum(queue_state(oracle, seen->queue))))
        judge_breach(judgement, PROPERTY_REDELIVERY_CAUSE, &consumer,
                     MISMATCH(CANCELLED, queue_state(oracle, seen->queue)->primary));
}
