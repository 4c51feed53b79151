/* Checks the property `replicas-agree` in the middle of a run: two replicas with the same last operation hold the same
 * messages at the same places. A faulty copy, undo or recovery would otherwise stay unnoticed if consumers empty the
 * queue before the run ends.
 *
 * The audit adds up the digests of the messages of each replica, so a comparison costs the same for any length. It
 * keeps the sums after the newest operations of the queue, and after the last one of each replica. */
#include "models/base/digest.h"
#include "models/oracle/audit.h"

static uint32_t copies_at(const struct live *live, uint32_t node)
{
    return (uint32_t)live->at[node].written + live->at[node].memory;
}

/* A message that only one of the nodes has; sequence 0: they differ in a place. */
static struct message difference_find(const struct oracle *oracle, uint16_t queue, uint32_t one, uint32_t other)
{
    for (uint32_t view = 0; view < oracle->views; view++) {
        const struct client_view *producer = client_view(oracle, view);
        struct live_ref ref;
        if (producer->config.queue != queue)
            continue;
        for (uint64_t next = 0; omap_ceiling(&oracle->arena, &producer->live, next, &next, &ref.at); next++)
            if (copies_at(live_at(oracle, ref), one) != copies_at(live_at(oracle, ref), other))
                return view_message(oracle, view, next);
    }
    return (struct message){.route = queue};
}

void contents_changed(const struct judgement *judgement, bool added)
{
    const struct observation *seen = judgement->seen;
    if (!audit_judges(judgement->oracle, seen->queue, PROPERTY_REPLICAS_AGREE))
        return;
    uint64_t digest = digest_u64(digest_u64(seen->message.producer, entry_decode(seen).place), seen->message.sequence);
    audit_replica(judgement->oracle, seen->queue, seen->actor)->contents += added ? digest : 0 - digest;
}

/* The message can be named only while another replica is at the same operation. */
static void contents_breach(struct judgement *judgement, uint64_t operation)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct message subject = {.route = seen->queue};
    uint32_t node = 0;
    while (node < oracle->config.nodes &&
           (node == seen->actor || history_views(oracle, seen->queue)[node].last != operation))
        node++;
    if (node < oracle->config.nodes)
        subject = difference_find(oracle, seen->queue, node, seen->actor);
    const struct live *live = subject.sequence != 0 ? message_live(oracle, &subject) : NULL;
    judge_breach(judgement, PROPERTY_REPLICAS_AGREE, &subject,
                 live != NULL ? MISMATCH(COPIES, node, copies_at(live, node), seen->actor, copies_at(live, seen->actor))
                              : MISMATCH(CONTENTS, operation));
}

void contents_compare(struct judgement *judgement, uint64_t operation)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct audit_queue *queue = audit_queue(oracle, seen->queue);
    if (queue->uneven || !audit_judges(oracle, seen->queue, PROPERTY_REPLICAS_AGREE))
        return;
    const struct audit_replica *replica = audit_replica(oracle, seen->queue, seen->actor);
    struct audit_sum *sum = audit_sum(oracle, seen->queue, operation % SUMS_KEPT);
    if (sum->operation != operation && replica->operation != operation) {
        if (sum->operation < operation)
            *sum = (struct audit_sum){.operation = operation, .contents = replica->contents};
        return;
    }
    judge_exercise(judgement, PROPERTY_REPLICAS_AGREE);
    if (replica->contents == (sum->operation == operation ? sum->contents : replica->placed))
        return;
    contents_breach(judgement, operation);
    queue->uneven = 1;
}
