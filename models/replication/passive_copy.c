/* A copy of a replicated queue for a replica that cannot continue with single operations. It contains the messages that
 * exist now, so it is never larger than the queue, and usually much smaller:
 *
 *   COPY with FIRST   the copy begins
 *   KEEP              the messages at these consecutive places still exist, and none of their deliveries has failed.
 *                     Only for places that the replica knows: its history is a part of the primary's, so it has the
 *                     same messages there, and maybe some that have left since
 *   COPY              another message
 *   SHIP              a message that was copied has left meanwhile (SETTLE), or its delivery has failed (REQUEUE)
 *   COPY with LAST    the copy is complete and corresponds to this position
 *
 * The replica may be a member of the in-sync set, and the last one that is left. So it forgets nothing before the copy
 * is complete: it adds new messages to its own and collects the places that exist. Then it removes all messages at
 * other places, a few in each step. Until that is done, its messages correspond to no position. It can still vote and
 * be elected with the last position that it had, but after an interruption it needs a whole copy.
 *
 * If the primary forgets a change before it could send it, the copy begins again. The replica then knows the places
 * that were copied, so KEEP stands for them and the copy still advances.
 *
 * The set of places has one element for each run of consecutive places, so a queue with millions of messages needs only
 * little memory, and a few frames if no messages left out of order. */
#include "models/replication/passive.h"

/* ---- at the primary ---- */

static struct frame copy_frame(const struct node *node, uint16_t queue, enum frame_kind kind, uint8_t flags)
{
    struct frame frame = {.kind = (uint8_t)kind, .flags = flags, .queue = queue};
    frame.term = replica_at(node, queue)->promised;
    return frame;
}

/* Only changes of messages that were copied are news. */
static bool copy_needs(const struct remote *remote, const struct operation *operation)
{
    bool changes = operation->kind == OPERATION_LEAVE || operation->kind == OPERATION_FAIL;
    return changes && operation->place <= remote->copied;
}

void copies_pass(struct node *node, uint16_t queue, uint64_t index)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        if (remote->state == REMOTE_COPIES && remote->next == index &&
            !copy_needs(remote, operation_at(node, queue, index)))
            remote->next++;
    }
}

/* False: the next operation is no news. */
static bool copy_change(const struct node *node, uint16_t queue, struct remote *remote, struct frame *ret_frame)
{
    const struct operation *operation = operation_at(node, queue, remote->next++);
    if (!copy_needs(remote, operation))
        return false;
    *ret_frame = operation_frame(node, queue, remote->next - 1);
    return true;
}

/* The last of the consecutive places from `first` to `most` with messages whose delivery has never failed. */
static uint64_t failures_run_end(const struct node *node, uint16_t queue, uint64_t first, uint64_t most)
{
    const struct omap *index = &queue_at(node, queue)->index;
    uint64_t end = omap_run_end(&node->pool.arena, index, first, most), next = first;
    if (queue_at(node, queue)->failed == 0)
        return end;
    while (next < end &&
           entry_at(&node->pool, (struct entry_ref){omap_get(&node->pool.arena, index, next + 1)})->failures == 0)
        next++;
    return next;
}

static bool copy_message(const struct node *node, uint16_t queue, struct remote *remote, struct frame *ret_frame)
{
    const struct omap *index = &queue_at(node, queue)->index;
    uint64_t place;
    struct entry_ref ref;
    if (!omap_ceiling(&node->pool.arena, index, remote->copied + 1, &place, &ref.at))
        return false;
    if (place <= remote->known && entry_at(&node->pool, ref)->failures == 0) {
        *ret_frame = copy_frame(node, queue, FRAME_KEEP, 0);
        remote->copied = failures_run_end(node, queue, place, remote->known);
        ret_frame->tag = remote->copied;
    } else {
        *ret_frame = copy_frame(node, queue, FRAME_COPY, 0);
        remote->copied = place;
        ret_frame->message = entry_copy(&node->pool, entry_at(&node->pool, ref));
    }
    ret_frame->hint = place;
    return true;
}

bool copy_next(const struct node *node, uint16_t queue, struct remote *remote, struct frame *ret_frame)
{
    const struct replica *replica = replica_at(node, queue);
    if (remote->next < history_first(node, queue)) { /* departures were missed: it begins again */
        remote->next = replica->view.data_index + 1;
        remote->known = remote->copied > remote->known ? remote->copied : remote->known;
        remote->flags &= (uint8_t)~REMOTE_BEGUN;
    }
    if (!(remote->flags & REMOTE_BEGUN)) {
        remote->flags |= REMOTE_BEGUN;
        remote->copied = 0;
        *ret_frame = copy_frame(node, queue, FRAME_COPY, FRAME_FIRST);
        return true;
    }
    if (remote->next <= replica->view.data_index)
        return copy_change(node, queue, remote, ret_frame);
    if (copy_message(node, queue, remote, ret_frame))
        return true;
    *ret_frame = copy_frame(node, queue, FRAME_COPY, FRAME_LAST);
    ret_frame->tag = remote->target = replica->view.data_index;
    remote->state = REMOTE_FOLLOWS;
    remote->flags &= (uint8_t)~REMOTE_BEGUN;
    remote->copied = remote->known = 0;
    return true;
}

/* ---- at the replica ---- */

static void copy_begin(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    mark_hit(&node->marks, MARK_COPY_BEGINS);
    replica->sweeping = SWEEP_RECEIVES;
    follow_withdraw(node, queue);
    if (replica->unplaced)
        return;
    replica->unplaced = 1;
    view_append(step, queue);
}

bool copy_keep(struct node *node, uint16_t queue, uint64_t first, uint64_t last)
{
    struct seqset *kept = &replica_at(node, queue)->kept;
    uint64_t end = 0;
    seqset_max(&node->pool.arena, kept, &end);
    return first > end && first <= last && last <= COUNTER_MASK && seqset_append(&node->pool.arena, kept, first, last);
}

static bool copy_enter(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    struct entry_ref ref = {omap_get(&node->pool.arena, &queue_at(node, queue)->index, frame->hint)};
    if (!copy_keep(node, queue, frame->hint, frame->hint))
        return false;
    if (ref.at != 0 && message_same(content_at(&node->pool, entry_at(&node->pool, ref)->content), &frame->message)) {
        if (entry_at(&node->pool, ref)->failures != frame->message.failures)
            follow_failures(step, queue, frame->hint, frame->message.failures, 0);
        return true;
    }
    mark_if(&node->marks, MARK_COPY_REPLACES, ref.at != 0);
    if (ref.at != 0)
        follow_leave(step, queue, ref, 0, OBSERVE_DISCARDED);
    return follow_again(step, queue, content_new(&node->pool, &frame->message), frame->hint, frame->message.failures);
}

bool copy_received(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (frame->flags & FRAME_FIRST) {
        if (replica->sweeping == SWEEP_RECEIVES) {
            mark_hit(&node->marks, MARK_COPY_OVERTAKEN);
            seqset_clear(&node->pool.arena, &replica->kept);
            return true;
        }
        if (replica->sweeping != SWEEP_NONE)
            return false;
        copy_begin(step, queue);
        return true;
    }
    if (replica->sweeping != SWEEP_RECEIVES)
        return false;
    mark_if(&node->marks, MARK_COPY_KEEPS, frame->kind == FRAME_KEEP);
    if (frame->kind == FRAME_KEEP)
        return copy_keep(node, queue, frame->hint, frame->tag);
    if (!(frame->flags & FRAME_LAST))
        return copy_enter(step, queue, frame);
    replica->sweeping = SWEEP_REMOVES;
    replica->sweep = 0;
    replica->target = (struct position){.epoch = frame->term, .index = frame->tag};
    replica_changed(node, queue);
    return true;
}

/* Removes messages before place `end`. False: this step can do no more. */
static bool copy_remove(struct step *step, uint16_t queue, uint64_t end)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    uint64_t place;
    struct entry_ref ref;
    while (omap_ceiling(&node->pool.arena, &queue_at(node, queue)->index, replica->sweep, &place, &ref.at) &&
           place < end) {
        if (!step_afford(step, 2))
            return false;
        replica->sweep = place + 1;
        follow_leave(step, queue, ref, 0, OBSERVE_DISCARDED);
    }
    return true;
}

bool copy_sweep(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool removes = replica->sweeping == SWEEP_REMOVES;
    uint64_t first;
    uint32_t length;
    while (omap_ceiling(&node->pool.arena, &replica->kept.runs, 0, &first, &length)) {
        if ((removes && !copy_remove(step, queue, first)) || !step_afford(step, 0))
            return false;
        omap_remove(&node->pool.arena, &replica->kept.runs, first);
        replica->sweep = first + length;
    }
    return !removes || copy_remove(step, queue, UINT64_MAX);
}
