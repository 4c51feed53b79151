/* Checks the property `fetching`: as in Kafka, a follower gets data from its leader only in answer to its own fetch
 * requests.
 *
 * A follower has one fetch open. The answer has at most the operations that the leader had when it began, and the next
 * one waits for their acknowledgement. Otherwise a paused follower would have more messages than in Kafka.
 *
 * A leader also answers without messages. So a link between them is never idle, and any longer cut costs a packet. */
#include "models/oracle/kafka/timing.h"

#define IDLE_NS_MAX (500 * NS_PER_MS) /* replica.fetch.wait.max.ms */

void fetches_shipped(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct set_view *set = set_view(judgement->oracle, seen->queue);
    struct wire_progress shipped = wire_progress_decode(seen);
    struct follower_view *follower = follower_view(judgement->oracle, seen->queue, shipped.follower);
    if (shipped.operation.term != set->term || set->operation >> 32 != set->term)
        return;
    follower->shipped = shipped.operation.number;
    if (follower->answered == 0)
        follower->answered = (uint32_t)set->operation;
    if (follower->fetches && follower->shipped > follower->answered)
        timing_judge(judgement, PROPERTY_FETCHING, seen->queue, false,
                     MISMATCH(NOT_FETCHED, shipped.follower, follower->answered, follower->shipped));
}

void fetches_acknowledged(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct wire_progress heard = wire_progress_decode(seen);
    struct follower_view *follower = follower_view(judgement->oracle, seen->queue, heard.follower);
    uint64_t term = set_view(judgement->oracle, seen->queue)->term;
    if (wire_event_is(seen, WIRE_JOINED)) {
        follower->fetches = 0;
        follower->shipped = 0;
    } else if (follower->shipped != 0 && heard.operation.id == operation_id(term, follower->shipped)) {
        follower->fetches = 1;
        follower->answered = 0;
    }
}

void fetches_healed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct wire_healed_link link = wire_healed_link_decode(seen);
    if (link.cut_for_ns <= IDLE_NS_MAX)
        return;
    timing_mark(judgement, MARK_FETCH_CUT, true);
    timing_judge(judgement, PROPERTY_FETCHING, seen->queue, link.retransmits,
                 MISMATCH(LINK_IDLE, link.leader, IDLE_NS_MAX, link.cut_for_ns));
}
