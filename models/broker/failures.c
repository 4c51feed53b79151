/* Failed deliveries. A queue with a delivery limit removes a message when its delivery has failed more often than the
 * limit, so that a message that no consumer can process does not return for ever (a "poison message").
 *
 * A delivery fails if the consumer rejects the message with requeue, or if its client is lost before it answers. Other
 * returns do not count: those by basic.nack (FRAME_MULTIPLE), those after a lost connection between nodes, and those of
 * a leader that stops serving. Quorum queues of RabbitMQ 4.3 do the same:
 * https://www.rabbitmq.com/docs/quorum-queues#poison-message-handling ("When is delivery count incremented?") and
 * return_one() in deps/rabbit/src/rabbit_fifo.erl. With a limit of 20, a message can be delivered 21 times.
 *
 * A replicated queue has an operation for each failed delivery, so that the next leader knows the count. A quorum queue
 * delivers the message again when this operation is safe. So each delivery contains the true count, whichever leader
 * sends it. The log has a record with the count. */
#include "models/broker/broker_core.h"

#define FAILURES_MAX 511u /* struct entry */

void failures_set(struct node *node, struct entry *entry, uint32_t failures)
{
    struct queue *queue = queue_at(node, entry->queue);
    queue->failed -= entry->failures > 0;
    entry->failures = (failures < FAILURES_MAX ? failures : FAILURES_MAX) & FAILURES_MAX;
    queue->failed += entry->failures > 0;
}

/* Counts the failure, as operation `operation` of a replicated queue. */
static void failure_add(struct step *step, struct entry *entry, uint64_t operation)
{
    failures_set(step->node, entry, entry->failures + 1u);
    log_append_failure(step, entry, operation);
    if (operation != 0)
        primary_perform(step, entry, OPERATION_FAIL, 0);
}

void failures_return(struct step *step, struct entry_ref ref)
{
    struct node *node = step->node;
    struct entry *entry = entry_at(node, ref);
    const struct queue *queue = queue_at(node, entry->queue);
    if (queue->delivery_limit == 0 || !queue->serves) {
        queue_return(step, ref, 0);
        return;
    }
    if (entry->failures >= queue->delivery_limit) {
        mark_hit(&node->marks, MARK_DELIVERY_LIMIT_REACHED);
        queue_end(step, ref, OBSERVE_EXHAUSTED);
        return;
    }
    uint64_t operation = primary_next(node, entry->queue);
    failure_add(step, entry, operation);
    bool waits = operation != 0 && entry->record != 0 && replica_is_quorum(replica_at(node, entry->queue));
    struct observation *seen = queue_return(step, ref, waits ? (uint32_t)operation : 0);
    seen->flags = FRAME_NEGATIVE;
    seen->tag = operation_name(node, seen->queue, operation);
}

void failures_follow(struct step *step, uint16_t queue, uint64_t place, uint32_t failures, uint64_t index)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    struct entry_ref ref = {omap_get(&node->arena, &replica->index, place)};
    if (ref.at == 0) /* it was not persistent, and a restart has lost it */
        return;
    struct entry *entry = entry_at(node, ref);
    failures_set(node, entry, failures);
    log_append_failure(step, entry, index);
    if (entry->record != 0 && fsync_before_confirm(node->log.policy)) {
        replica->data_unsafe = node->log.end;
        work_add(node, WORK_SYNC, queue);
    }
    step_observe(step, OBSERVE_FAILED, entry)->tag = operation_name(node, queue, index);
}

uint64_t failures_run_end(const struct node *node, uint16_t queue, uint64_t first, uint64_t most)
{
    const struct omap *index = &replica_at(node, queue)->index;
    uint64_t end = omap_run_end(&node->arena, index, first, most), next = first;
    if (queue_at(node, queue)->failed == 0)
        return end;
    while (next < end && entry_at(node, (struct entry_ref){omap_get(&node->arena, index, next + 1)})->failures == 0)
        next++;
    return next;
}
