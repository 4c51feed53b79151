/* A replica that follows a primary: it performs the operations in their order, and acknowledges them when they are
 * safe.
 *
 * It follows the node that recorded a view here and is connected. It reports its position (FRAME_JOIN) as soon as no
 * work from its past is left (enum sweep), and performs the operations that arrive on this connection. A frame
 * that does not fit is a mistake of the primary, and closes the connection.
 *
 * If its history differs from that of the primary, it undoes its last operations: messages that entered are removed,
 * messages that left return, and failed deliveries do not count. No node relies on these operations, because a majority
 * elected the primary without them. While it does so, and in the log until it is done, its messages correspond to no
 * position.
 *
 * An acknowledgement covers all messages up to its operation. The last settlements need not be safe, because a lost one
 * only causes a redelivery. */
#include "models/replication/passive.h"

/* ---- the primary comes and goes ---- */

/* Takes back the acknowledgements that were not sent yet: the operations with their numbers will be other ones. */
void follow_withdraw(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    replica->acks = 0;
    replica->shipped = 0;
    replica->writing = replica->owes = 0;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        remote_at(node, queue, peer)->notices &= (uint8_t)~NOTICE_SHIPPED;
}

void follow_lost(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    if (!replica->has_primary)
        return;
    replica->has_primary = replica->joined = 0;
    role_serve(node, queue);
    follow_withdraw(node, queue);
    if (replica->candidacy == CANDIDACY_NONE)
        replica->candidacy = CANDIDACY_IN_TURN;
    if (replica->sweeping == SWEEP_RECEIVES) {
        mark_hit(&node->marks, MARK_COPY_INTERRUPTED);
        replica->sweeping = SWEEP_FORGETS;
        replica_changed(node, queue);
    }
    remotes_notify(node, queue, NOTICE_JOIN);
    replica_changed(node, queue);
}

void follow_begin(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    CHECK(!replica->has_primary);
    replica->has_primary = replica->had_primary = 1;
    replica->candidacy = CANDIDACY_NONE;
    replica->retried = replica->suspects = 0;
    if (replica->role == ROLE_SEEKING)
        role_take(step, queue, ROLE_BACKUP);
    role_serve(node, queue);
    remotes_notify(node, queue, NOTICE_JOIN);
    replica_changed(node, queue);
}

/* ---- positions ---- */

/* The messages correspond to the position of the view again. */
static void follow_placed(struct step *step, uint16_t queue, enum placed_by why)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    replica->unplaced = 0;
    history_observe(step, queue, why);
    view_append(step, queue);
    if (!fsync_before_confirm(node->log.policy))
        return;
    replica->data_unsafe = node->log.end;
    work_add(node, WORK_SYNC, queue);
    fsync_want(&node->log);
}

static void acknowledge(struct node *node, uint16_t queue, uint64_t index)
{
    struct replica *replica = replica_at(node, queue);
    replica->shipped = index;
    replica->acks = 1;
    remote_notify(node, queue, replica->view.primary, NOTICE_SHIPPED);
}

static void follow_acknowledge(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    if (!replica->joined || replica->unplaced)
        return;
    replica->owes = replica->data_unsafe != 0;
    if (!replica->owes)
        acknowledge(step->node, queue, replica->view.data_index);
}

void follow_synced(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    if (replica->owes && replica->data_unsafe == 0)
        acknowledge(node, queue, replica->view.data_index);
    else if (replica->writing != 0)
        acknowledge(node, queue, replica->writing - 1);
    replica->owes = replica->owes && replica->data_unsafe != 0;
    replica->writing = 0;
}

void follow_joined(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    replica->joined = 1;
    follow_withdraw(step->node, queue);
    follow_acknowledge(step, queue);
}

/* ---- messages ---- */

static struct entry_ref follow_find(const struct node *node, uint16_t queue, uint64_t place)
{
    return queue_find(&node->pool, queue_at(node, queue), place);
}

/* The next acknowledgement waits for the record of this change. */
static void follow_log(struct step *step, uint16_t queue, struct entry_ref ref, uint8_t change, uint64_t index)
{
    struct node *node = step->node;
    effect_log(step, &(struct queue_effect){.change = change, .entry = ref}, index);
    if (entry_at(&node->pool, ref)->record == 0 || !fsync_before_confirm(node->log.policy))
        return;
    replica_at(node, queue)->data_unsafe = node->log.end;
    work_add(node, WORK_SYNC, queue);
}

bool follow_enter(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint64_t index)
{
    struct node *node = step->node;
    bool full = pool_is_full(&node->pool);
    node->full |= full;
    if (full || place == 0 || place > COUNTER_MASK || follow_find(node, queue, place).at != 0) {
        content_release(&node->pool, content);
        return false;
    }
    struct entry_ref ref = queue_insert(&node->pool, queue_at(node, queue), content, place, 0);
    follow_log(step, queue, ref, CHANGE_ENTERED, index);
    if (entry_at(&node->pool, ref)->record == 0)
        view_omit_message(step, queue);
    step_observe(step, OBSERVE_APPENDED, entry_at(&node->pool, ref))->tag = operation_name(node, queue, index);
    return true;
}

void follow_failures(struct step *step, uint16_t queue, uint64_t place, uint32_t failures, uint64_t index)
{
    struct node *node = step->node;
    struct entry_ref ref = follow_find(node, queue, place);
    if (ref.at == 0) /* it was not persistent, and a restart has lost it */
        return;
    queue_set_status(&node->pool, queue_at(node, queue), ref, status_failures(failures));
    follow_log(step, queue, ref, CHANGE_FAILED, index);
    step_observe(step, OBSERVE_FAILED, entry_at(&node->pool, ref))->tag = operation_name(node, queue, index);
}

bool follow_again(struct step *step, uint16_t queue, struct content_ref content, uint64_t place, uint32_t failures)
{
    if (!follow_enter(step, queue, content, place, 0))
        return false;
    if (failures > 0)
        follow_failures(step, queue, place, failures, 0);
    return true;
}

void follow_leave(struct step *step, uint16_t queue, struct entry_ref ref, uint64_t index, enum observation_kind why)
{
    struct node *node = step->node;
    queue_remove(&node->pool, queue_at(node, queue), ref);
    effect_log(step, &(struct queue_effect){.change = CHANGE_SETTLED, .entry = ref}, index);
    step_observe(step, why, entry_at(&node->pool, ref))->tag = operation_name(node, queue, index);
    log_forget(node, ref);
}

/* ---- operations ---- */

static enum operation_kind frame_operation(const struct frame *frame)
{
    if (frame->flags & FRAME_FIRST)
        return OPERATION_BEGIN;
    if (frame->flags & FRAME_REQUEUE)
        return OPERATION_FAIL;
    return frame->flags & FRAME_SETTLE ? OPERATION_LEAVE : OPERATION_ENTER;
}

/* A message has left. Its content is needed to undo this. */
static struct content_ref follow_settled(struct step *step, uint16_t queue, const struct frame *frame, uint64_t index)
{
    struct node *node = step->node;
    struct entry_ref ref = follow_find(node, queue, frame->hint);
    if (ref.at == 0) /* it was not persistent, and a restart has lost it */
        return content_new(&node->pool, &frame->message);
    struct content_ref content = content_share(&node->pool, entry_at(&node->pool, ref)->content);
    follow_leave(step, queue, ref, index, OBSERVE_SETTLED);
    return content;
}

/* The next operation of the history. */
static bool follow_in_order(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    uint64_t epoch = frame->term - frame->count;
    enum operation_kind kind = frame_operation(frame);
    uint64_t place = frame->hint;
    if (replica->unplaced || frame->tag != replica->view.data_index + 1 || epoch < replica->view.data_epoch ||
        epoch > UINT32_MAX || (epoch > replica->view.data_epoch && kind != OPERATION_BEGIN))
        return false;
    struct operation operation = {
        .place = place & COUNTER_MASK, .kind = kind, .epoch = (uint32_t)epoch, .failures = frame->message.failures};
    if (kind == OPERATION_ENTER) {
        if (!follow_enter(step, queue, content_new(&node->pool, &frame->message), place, frame->tag))
            return false;
        const struct entry *entry = entry_at(&node->pool, follow_find(node, queue, place));
        operation.content = content_share(&node->pool, entry->content);
    } else if (kind == OPERATION_LEAVE) {
        operation.content = follow_settled(step, queue, frame, frame->tag);
    } else if (kind == OPERATION_FAIL) {
        follow_failures(step, queue, place, operation.failures, frame->tag);
    }
    history_append(node, queue, &operation);
    if (kind == OPERATION_BEGIN) /* the view record tells a recovery the epoch of the next operations */
        follow_placed(step, queue, PLACED_BY_EPOCH);
    follow_acknowledge(step, queue);
    return true;
}

/* An operation that follows a complete copy, while messages outside the copy are still being removed. */
static bool follow_after_copy(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    enum operation_kind kind = frame_operation(frame);
    uint64_t place = frame->hint;
    struct entry_ref ref = follow_find(node, queue, place);
    if (frame->count != 0 || frame->tag != replica->target.index + 1 || kind == OPERATION_BEGIN)
        return false;
    replica->target.index++;
    if (kind == OPERATION_FAIL) {
        follow_failures(step, queue, place, frame->message.failures, 0);
        return true;
    }
    if (ref.at != 0)
        follow_leave(step, queue, ref, 0, kind == OPERATION_LEAVE ? OBSERVE_SETTLED : OBSERVE_DISCARDED);
    return kind == OPERATION_LEAVE || (copy_keep(node, queue, place, place) &&
                                       follow_enter(step, queue, content_new(&node->pool, &frame->message), place, 0));
}

/* During a copy, only changes of copied messages arrive. */
static bool follow_during_copy(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct entry_ref ref = follow_find(step->node, queue, frame->hint);
    enum operation_kind kind = frame_operation(frame);
    if (kind == OPERATION_FAIL)
        follow_failures(step, queue, frame->hint, frame->message.failures, 0);
    else if (kind == OPERATION_LEAVE && ref.at != 0)
        follow_leave(step, queue, ref, 0, OBSERVE_SETTLED);
    return kind == OPERATION_LEAVE || kind == OPERATION_FAIL;
}

bool follow_shipped(struct step *step, uint16_t queue, const struct frame *frame)
{
    switch ((enum sweep)replica_at(step->node, queue)->sweeping) {
    case SWEEP_NONE:
        return follow_in_order(step, queue, frame);
    case SWEEP_RECEIVES:
        mark_hit(&step->node->marks, MARK_CHANGE_DURING_COPY);
        return follow_during_copy(step, queue, frame);
    case SWEEP_REMOVES:
        mark_hit(&step->node->marks, MARK_CHANGE_AFTER_COPY);
        return follow_after_copy(step, queue, frame);
    case SWEEP_FORGETS:
    case SWEEP_REWINDS:
        break;
    }
    return false;
}

/* ---- undoing operations ---- */

bool follow_rewind(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if ((replica->sweeping != SWEEP_NONE && replica->sweeping != SWEEP_REMOVES) || frame->hint == 0)
        return false;
    replica->joined = 0;
    remote_notify(node, queue, replica->view.primary, NOTICE_JOIN);
    if (replica->sweeping == SWEEP_REMOVES) /* it has nothing to undo, and joins again when the copy is in place */
        return true;
    replica->target = (struct position){.epoch = frame->hint, .index = frame->tag};
    if (replica->view.data_index <= frame->tag && replica->view.data_epoch <= frame->hint)
        return true;
    replica->sweeping = SWEEP_REWINDS;
    follow_withdraw(node, queue);
    replica_changed(node, queue);
    replica->unplaced = 1;
    view_append(step, queue);
    return true;
}

/* False: the message cannot return, because the memory is full. */
static bool operation_undo(struct step *step, uint16_t queue, const struct operation *operation)
{
    struct node *node = step->node;
    if (operation->kind == OPERATION_LEAVE)
        return follow_again(step, queue, content_share(&node->pool, operation->content), operation->place,
                            operation->failures);
    if (operation->kind == OPERATION_FAIL)
        follow_failures(step, queue, operation->place, operation->failures - 1, 0);
    if (operation->kind == OPERATION_ENTER)
        follow_leave(step, queue, follow_find(node, queue, operation->place), 0, OBSERVE_DISCARDED);
    return true;
}

/* False: this step can do no more. */
static bool rewind_sweep(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    while (replica->view.data_index > replica->target.index || replica->view.data_epoch > replica->target.epoch) {
        if (replica->ring.count == 0) { /* too long ago: it needs a copy */
            mark_hit(&node->marks, MARK_UNDO_TOO_LONG);
            replica->target.epoch = 0;
            return true;
        }
        const struct operation *next = operation_at(node, queue, replica->view.data_index);
        if (!step_afford(step, next->failures > 0 ? 4 : 2))
            return false;
        struct operation last = history_remove_last(node, queue);
        mark_if(&node->marks, MARK_PUBLISH_UNDONE, last.kind == OPERATION_ENTER);
        mark_if(&node->marks, MARK_SETTLEMENT_UNDONE, last.kind == OPERATION_LEAVE);
        mark_if(&node->marks, MARK_FAILURE_UNDONE, last.kind == OPERATION_FAIL);
        if (!operation_undo(step, queue, &last))
            replica->target.epoch = 0;
        if (last.content.at != 0)
            content_release(&node->pool, last.content);
        if (replica->target.epoch == 0)
            return true;
    }
    return true;
}

/* ---- work of several steps ---- */

static void sweep_end(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    enum sweep sweep = (enum sweep)replica->sweeping;
    struct position target = replica->target;
    replica->sweeping = SWEEP_NONE;
    replica->sweep = 0;
    replica->target = (struct position){0};
    replica_changed(node, queue);
    if (sweep == SWEEP_REMOVES)
        history_reset(node, queue, target.epoch, target.index);
    if (sweep == SWEEP_FORGETS || target.epoch == 0)
        return;
    follow_placed(step, queue, PLACED_BY_COPY);
    follow_acknowledge(step, queue);
}

void follow_sweep(struct step *step, uint16_t queue)
{
    bool rewinds = replica_at(step->node, queue)->sweeping == SWEEP_REWINDS;
    if ((rewinds ? rewind_sweep(step, queue) : copy_sweep(step, queue)) && step_afford(step, 3))
        sweep_end(step, queue);
    else
        replica_changed(step->node, queue);
}
