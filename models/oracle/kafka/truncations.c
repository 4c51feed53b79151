/* Checks the property `log-matching`: a Kafka consumer (member) must notice when a new leader has truncated the
 * partition. It guards the offsets where a leader can lack records that a member has read. Elsewhere, consumer_groups.c
 * demands more.
 *
 *   offset           0   1   2   3
 *   the old leader   a   b   c       in term 1. A member has read all three
 *   the new leader   a   x   y   z   x, y and z are of term 2
 *
 * The first record of term 2 that the member polls must be x. It can notice the truncation only because the term is
 * new, so a partition without replication must not repeat a term either. */
#include "models/oracle/kafka/topics.h"

static uint64_t group_bit(const struct judgement *judgement)
{
    return UINT64_C(1) << judgement->circumstances->member->group;
}

/* A node begins to lead the partition. The records that it appends will carry `record_term`. */
void truncation_led(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct topic_view *view = topic_view(judgement->oracle, seen->queue);
    uint64_t term = partition_decode(seen).record_term;
    if (!topic_promises(judgement, seen->queue, PROPERTY_LOG_MATCHING) ||
        topic_promises(judgement, seen->queue, PROPERTY_REDELIVERY_CAUSE))
        return;
    if (queue_state(judgement->oracle, seen->queue)->config.replication == REPLICATION_NONE)
        topic_judge(judgement, seen->queue, 0, PROPERTY_LOG_MATCHING, term > view->record_term,
                    MISMATCH(TERM_REPEATED, view->record_term, term));
    view->unpolled = 0;
    if (term <= view->record_term)
        return;
    view->record_term = term;
    view->first_offset = partition_decode(seen).end_offset;
    view->unpolled = (UINT64_C(1) << judged_topic(judgement, seen->queue)->groups) - 1;
}

/* Retention can take the first record, or the term before the offset of a member. */
void truncation_polled(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct topic_view *view = topic_view(judgement->oracle, seen->queue);
    if (!(view->unpolled & group_bit(judgement)) || poll_decode(seen).record_term != view->record_term)
        return;
    view->unpolled &= ~group_bit(judgement);
    uint64_t offset = record_offset_decode(seen);
    if (judgement->circumstances->member->detects_truncation && view->start <= view->first_offset)
        topic_judge(judgement, seen->queue, seen->actor, PROPERTY_LOG_MATCHING, offset == view->first_offset,
                    MISMATCH(TRUNCATION_MISSED, view->record_term, view->first_offset, offset));
}

/* `offset-reset` may skip records. */
void truncation_reset(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct topic_view *view = topic_view(judgement->oracle, seen->queue);
    struct observed_seek seek = seek_decode(seen);
    if (seek.cause != SEEK_TRUNCATED && seek.offset > view->first_offset)
        view->unpolled &= ~group_bit(judgement);
}
