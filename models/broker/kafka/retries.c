/* Decides how the leader of a queue answers a Kafka-style producer, which retries publishes after errors. In these
 * cases, the leader answers a publish without enqueuing it:
 *
 *   too few replicas are in sync      a retriable error (NOT_ENOUGH_REPLICAS), unless its confirm waits for none
 *   idempotent, and its predecessor   a retriable error (OUT_OF_ORDER_SEQUENCE_NUMBER)
 *   has not entered
 *   idempotent, and it has entered    a confirm, when its first copy is safe
 *
 * Other rejections, such as those of a full queue, are final. */
#include "models/broker/leader.h"

static void repetition_observe(struct step *step, uint16_t queue, struct message message)
{
    message_unstamp(&message);
    message.route = queue;
    step_report(step, (enum observation_kind)OBSERVE_REPEATED, queue)->message = message;
}

bool retry_answer(struct step *step, uint16_t from, const struct request *request)
{
    struct node *node = step->node;
    const struct request_forward *forward = &request->forward;
    bool too_few = leadership_at(node, request->queue)->rejects && !(forward->flags & FRAME_EARLY);
    if (forward->no_reply || (!too_few && !(forward->flags & FRAME_IDEMPOTENT)))
        return false;
    struct message message = content_message(&node->pool, forward->content);
    enum sequence_order order =
        too_few ? SEQUENCE_EARLY : replication_sequence(node, request->queue, &message, forward->gap);
    if (order == SEQUENCE_NEXT)
        return false;
    content_release(&node->pool, forward->content);
    if (order == SEQUENCE_EARLY) {
        publish_turn_back(step, request->queue, from);
    } else {
        repetition_observe(step, request->queue, message);
        publish_answer(step, request, from, false, replication_repeat(step, request->queue));
    }
    return true;
}
