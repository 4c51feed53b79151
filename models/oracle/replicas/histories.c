/* log-matching for passive queues: two replicas that have an operation with the same number and epoch have the same
 * history up to it (models/replication/passive_history.c).
 *
 * Nodes report each operation that they perform. The judge adds up their digests for each replica. Whenever two
 * replicas have the same last operation, their digests must be equal, so one comparison covers all operations that both
 * have performed. Only the last operation and the digest are stored.
 *
 * After a restart, a copy or an undo, the judge does not know which operations led to the messages of a replica. It
 * then takes over the digest of the next replica that has the same last operation. */
#include "models/base/digest.h"
#include "models/oracle/oracle_block.h"

static bool operation_continues(const struct observation *seen, uint64_t last)
{
    bool begins = seen->kind == OBSERVE_PLACED && seen->value == PLACED_BY_EPOCH;
    if (seen->kind == OBSERVE_PLACED && seen->value == PLACED_BY_COPY) /* even if it replaces a single operation */
        return false;
    return (uint32_t)seen->tag == (uint32_t)last + 1 && (begins || seen->tag >> 32 == last >> 32);
}

static uint64_t operation_digest(const struct observation *seen)
{
    bool enters = seen->kind == OBSERVE_APPENDED;
    uint64_t message = digest_u64(seen->message.sequence, (uint64_t)seen->message.producer << 1 | enters);
    return digest_u64(seen->tag, digest_u64(message, seen->value));
}

/* Two replicas have the same last operation. `other` is that of `node`. */
static void history_compare(struct judgement *judgement, struct history_view *one, struct history_view *other,
                            uint16_t node)
{
    struct message subject = judgement->seen->message;
    subject.route = judgement->seen->queue;
    if (!one->known)
        *one = *other;
    if (!other->known)
        *other = *one;
    if (!one->known)
        return;
    judge_exercise(judgement, PROPERTY_LOG_MATCHING);
    if (one->digest != other->digest)
        judge_breach(judgement, PROPERTY_LOG_MATCHING, &subject, MISMATCH(LOGS_DIFFER, one->last, UINT64_C(1) << node));
}

void histories_performed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (oracle->history_table == 0 || seen->queue >= oracle->config.queues)
        return;
    struct history_view *histories = history_views(oracle, seen->queue), *own = &histories[seen->actor];
    bool continues = own->known && operation_continues(seen, own->last), known = false;
    *own = (struct history_view){
        .last = seen->tag, .digest = continues ? own->digest + operation_digest(seen) : 0, .known = continues};
    for (uint16_t node = 0; node < oracle->config.nodes; node++)
        known = known || histories[node].known;
    own->known |= !known && own->last != 0; /* all others will be compared with this replica */
    for (uint16_t node = 0; node < oracle->config.nodes && own->last != 0; node++)
        if (histories[node].last == own->last && node != seen->actor)
            history_compare(judgement, own, &histories[node], node);
}

void histories_crashed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    for (uint16_t queue = 0; queue < oracle->config.queues && oracle->history_table != 0; queue++)
        history_views(oracle, queue)[judgement->seen->actor] = (struct history_view){0};
}
