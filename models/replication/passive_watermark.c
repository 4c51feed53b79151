/* Maintains Kafka's high watermark in a primary-backup queue: consumers get only the messages that all awaited
 * followers have. With Kafka's controller (passive_fencing.c), the watermark stands still while too few replicas are in
 * sync, so that an eligible replica has all that a consumer got (Partition.scala: maybeIncrementLeaderHW, in 3.8.0 and
 * 4.1.0).
 *
 * A follower hears the watermark with each operation, and begins with it when it is elected. So a new leader with too
 * few replicas withholds the messages that the old one was still waiting for. After a boot, it withholds none. */
#include "models/replication/passive.h"

static bool watermark_can_stand(const struct replica *replica)
{
    return replica->settings.fences && replica->settings.delivers_committed && replica->settings.min_in_sync > 1;
}

void watermark_advance(struct node *node, uint16_t queue, uint64_t replicated, bool enough_in_sync)
{
    const struct replica *replica = replica_at(node, queue);
    struct leadership *leadership = leadership_at(node, queue);
    uint64_t *shown = &as_leader(replica)->shown, last = replica->history.last.index;
    uint64_t visible = leadership->hidden == 0 ? last : leadership->hidden - 1;
    if ((replica->settings.extended || queue_at(node, queue)->keeps) && *shown < visible)
        *shown = visible;
    leadership->hidden = replicated + 1; /* 0 without a follower */
    if (!watermark_can_stand(replica))
        return;
    uint64_t *watermark = &extension_at(node, queue)->watermark;
    if (*watermark == 0 || *watermark > last)
        *watermark = last + 1;
    if (!enough_in_sync)
        leadership->hidden = *watermark;
    else if (*watermark < leadership->hidden)
        *watermark = leadership->hidden;
}

uint16_t watermark_told(const struct node *node, uint16_t queue, uint64_t index)
{
    if (!watermark_can_stand(replica_at(node, queue)))
        return 0;
    uint64_t watermark = extension_at(node, queue)->watermark, hidden = index < watermark ? 0 : index + 1 - watermark;
    return hidden < UINT16_MAX ? (uint16_t)(1 + hidden) : 0;
}

void watermark_heard(struct node *node, uint16_t queue, const struct passive_operation *shipped)
{
    if (watermark_can_stand(replica_at(node, queue)) && shipped->hidden != 0)
        extension_at(node, queue)->watermark = shipped->position.index + 2 - shipped->hidden;
}

/* The leader waits no longer for the members that have left. Kafka says so in the next answer, even an empty one. */
void watermark_new_set(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (watermark_can_stand(replica) && bits_count(replica->view.in_sync) >= replica->settings.min_in_sync)
        extension_at(node, queue)->watermark = replica->history.last.index + 1;
}
