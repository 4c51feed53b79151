/* redelivery-cause: a node sends a message to a consumer again only if, since its last delivery,
 *
 *   - the consumer has requeued it
 *   - the consumer's connection has ended before its answer reached the node
 *   - that node has crashed
 *   - the node of either consumer had no connection to the leader, had left it, or was in an older term
 *   - the leader has changed, and only the old one knew the acknowledgement
 *
 * or if its producer has sent it more than once. A change of the leader alone is no cause: a follower that has the
 * message must tell the next leader that its consumer holds it, or has acknowledged it.
 *
 * Deliveries count when they leave the node, because those on two connections can arrive in any order. */
#include "models/oracle/audit.h"

enum cause {
    CAUSE_NONE,
    CAUSE_FAILED,   /* the consumer has requeued it, or is lost */
    CAUSE_RETURNED, /* for another reason, the consumer does not have it any more */
    CAUSE_APART,    /* the consumer may still have it */
};

static bool claim_is_answered(const struct claim *claim, const struct audit_end *end)
{
    return (int32_t)(end->answered - claim->tag) >= 0;
}

bool claim_is_open(const struct oracle *oracle, const struct claim *claim)
{
    const struct audit_end *end = audit_end(oracle, claim->node, claim->slot);
    return end->state == END_IS_OPEN && end->opened <= claim->moment && !claim_is_answered(claim, end);
}

static bool node_is_apart(const struct oracle *oracle, uint16_t queue, uint32_t node)
{
    return (audit_queue(oracle, queue)->apart >> node & 1) != 0 ||
           audit_replica(oracle, queue, node)->term < queue_state(oracle, queue)->epoch;
}

static enum cause cause_find(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                             const struct claim *next)
{
    const struct audit_end *end = audit_end(oracle, last->node, last->slot);
    uint32_t since = last->moment < next->moment ? last->moment : next->moment;
    bool changed = audit_queue(oracle, queue)->changed > since;
    if (audit_replica(oracle, queue, last->node)->apart > since || node_is_apart(oracle, queue, next->node) ||
        audit_replica(oracle, queue, next->node)->apart > since)
        return CAUSE_APART;
    if (audit_of(oracle)->crashed[last->node] > since || end->opened > last->moment)
        return CAUSE_RETURNED;
    if (end->state != END_IS_OPEN && !claim_is_answered(last, end))
        return end->state == END_IS_CLOSED || changed ? CAUSE_RETURNED : CAUSE_FAILED;
    if (last->requeued)
        return changed ? CAUSE_RETURNED : CAUSE_FAILED;
    return last->fragile && changed ? CAUSE_APART : CAUSE_NONE;
}

/* A failed delivery counts towards the limit, and one that its consumer still holds does not. But a delivery can also
 * fail on its way to a follower whose consumer is gone. */
static bool failures_fit(const struct oracle *oracle, uint16_t queue, const struct claim *last,
                         const struct claim *next, enum cause cause)
{
    if (cause == CAUSE_FAILED)
        return next->failures > last->failures;
    return next->failures <= last->failures || !claim_is_open(oracle, last) || audit_queue(oracle, queue)->cancelled;
}

/* A follower keeps the leader's deliveries while the window to the consumer is full, so they can be that old. */
static struct claim claim_new(const struct oracle *oracle, const struct observation *seen, const struct live *live)
{
    const struct queue_state *state = queue_state(oracle, seen->queue);
    const struct audit_end *end = audit_end(oracle, seen->actor, seen->connection);
    bool quorum = state->config.confirm_after == CONFIRM_AFTER_MAJORITY;
    bool kept = end->blocked != 0 && (quorum || state->config.forwards);
    return (struct claim){
        .moment = kept ? end->blocked : audit_of(oracle)->moment,
        .tag = (uint32_t)seen->tag,
        .node = seen->actor,
        .slot = seen->connection,
        .failures = (uint8_t)seen->message.failures,
        .fragile = kept || (state->config.forwards && !quorum) || state->primary == seen->actor ||
                   !live_held_by(live, seen->actor),
        .shared = node_is_apart(oracle, seen->queue, seen->actor),
    };
}

static void claim_replace(struct judgement *judgement, struct claim *last, struct claim next)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (last->shared || publishes_repeated(oracle, &seen->message) ||
        !audit_judges(oracle, seen->queue, PROPERTY_REDELIVERY_CAUSE)) {
        *last = next;
        last->shared = 1;
        return;
    }
    enum cause cause = cause_find(oracle, seen->queue, last, &next);
    if (cause == CAUSE_NONE)
        judge_breach(judgement, PROPERTY_REDELIVERY_CAUSE, &seen->message);
    else if (audit_judges(oracle, seen->queue, PROPERTY_DELIVERY_LIMIT) &&
             !failures_fit(oracle, seen->queue, last, &next, cause))
        judge_breach(judgement, PROPERTY_DELIVERY_LIMIT, &seen->message);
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
    end->delivered = (uint32_t)seen->tag;
    if (client_view(oracle, seen->connection / 2U)->config.auto_ack)
        end->answered = end->delivered;
    audit_client(oracle, seen->connection / 2U)->served = 1;
    audit_queue(oracle, seen->queue)->deliveries++;
    struct live *live = message_live(oracle, &seen->message);
    if (live == NULL)
        return;
    struct claim *claim = live_claim(oracle, live);
    if (claim->moment == 0)
        *claim = claim_new(oracle, seen, live);
    else
        claim_replace(judgement, claim, claim_new(oracle, seen, live));
}

void redeliveries_requeued(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct live *live = message_live(oracle, &seen->message);
    if (live != NULL && live_claim(oracle, live)->slot / 2 == seen->actor - oracle->config.nodes &&
        live_claim(oracle, live)->tag == (uint32_t)seen->tag)
        live_claim(oracle, live)->requeued = 1;
}

/* With the message, a follower forgets the acknowledgement. The next leader may lack the removal. */
void redeliveries_removed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (queue_state(oracle, seen->queue)->config.confirm_after != CONFIRM_AFTER_MAJORITY)
        return;
    struct live *live = message_live(oracle, &seen->message);
    if (live != NULL && live_claim(oracle, live)->node == seen->actor)
        live_claim(oracle, live)->fragile = 1;
}
