/* The primary's side of replication: it makes operations and sends them to the nodes that follow it.
 *
 * A replica asks to follow with its position (FRAME_JOIN). If the history of the primary contains that position, the
 * replica continues behind it. If the operations behind it are not in memory any more, the replica gets a copy of the
 * present state, as a difference to its own (passive_copy.c). If its history differs, because it has operations that no
 * later primary knew, it must first go back to the last position that both can have (FRAME_REWIND).
 *
 * Operations can be delayed (ship_every_ns, ship_delay_ns). Their times are only compared with each other, never with
 * the present: a process that was paused arms its timer for times that have passed, and the host fires it at once.
 *
 * An elected node that is not the primary yet notes which nodes ask to follow, and sends nothing. */
#include "models/replication/passive_fall_back.h"

/* ---- making operations ---- */

/* Decides when the operation may be shipped. */
static void operation_schedule(struct step *step, uint16_t queue, struct operation *operation)
{
    struct replica *replica = replica_at(step->node, queue);
    int64_t now = step->in->now_ns;
    if (replica->ship_every_ns > 0)
        operation->due_ns = now - now % replica->ship_every_ns + replica->ship_every_ns;
    else if (replica->ship_delay_ns > 0)
        operation->due_ns = now + replica->ship_delay_ns;
    if (operation->due_ns == 0) {
        replica->released++;
        return;
    }
    if (replica->due_ns == 0)
        replica->due_ns = operation->due_ns;
    work_add(step->node, WORK_DELAY, queue);
}

static void primary_add(struct step *step, uint16_t queue, struct operation operation)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    CHECK(replica->promised <= UINT32_MAX);
    operation.epoch = (uint32_t)replica->promised;
    if (operation.kind == OPERATION_BEGIN)
        replica->released = replica->view.data_index + 1;
    else
        operation_schedule(step, queue, &operation);
    if (replica->falls_back && operation.kind == OPERATION_ENTER)
        fall_back_entered(step, queue, &operation);
    if (replica->ring.count == replica->ring.capacity)
        copies_pass(node, queue, history_first(node, queue));
    history_append(node, queue, &operation);
    peers_send(node, queue);
}

/* Followers do not know who holds a message, so a delivery and a return without a failure are no operations. If
 * consumers must not see uncommitted messages, the place of a message is the number of its operation. */
struct safety passive_record(struct step *step, uint16_t queue, const struct queue_effect *effect, uint16_t sender)
{
    (void)sender;
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    const struct entry *entry = entry_at(&node->pool, effect->entry);
    uint64_t index = replica->view.data_index + 1;
    bool enters = effect->change == CHANGE_ENTERED, leaves = change_removes(effect->change);
    effect_log(step, effect, index);
    if (enters && entry->record == 0)
        view_omit_message(step, queue);
    effect_observe(step, effect, operation_name(node, queue, index));
    if (!enters && !leaves && effect->change != CHANGE_FAILED)
        return (struct safety){0};
    primary_add(step, queue,
                (struct operation){.place = entry->place,
                                   .kind = enters   ? OPERATION_ENTER
                                           : leaves ? OPERATION_LEAVE
                                                    : OPERATION_FAIL,
                                   .content = content_share(&node->pool, entry->content),
                                   .failures = entry->failures});
    leadership_at(node, queue)->next_place += enters || replica->delivers_committed;
    if (leaves)
        log_forget(node, effect->entry);
    if (!enters)
        return (struct safety){0};
    return (struct safety){.record = fsync_before_confirm(node->log.policy) ? entry->record : 0,
                           .index = replica->confirm_after == CONFIRM_AFTER_PRIMARY ? 0 : index};
}

/* The places of an epoch begin with the number of its first operation. No earlier epoch has used a higher place,
 * because each place takes an operation. So places are never used again, although no node remembers all of them. */
void primary_begin(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    primary_add(step, queue, (struct operation){.kind = OPERATION_BEGIN});
    history_observe(step, queue, PLACED_BY_EPOCH);
    uint64_t place = replica_at(node, queue)->view.data_index + replica_at(node, queue)->delivers_committed;
    CHECK(replica_last_place(node, queue) < place);
    leadership_at(node, queue)->next_place = queue_at(node, queue)->doubted = place;
}

/* ---- replicas that ask to follow, and acknowledge ---- */

void primary_joined(struct node *node, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    const struct replica *replica = replica_at(node, queue);
    struct remote *remote = remote_at(node, queue, peer);
    uint64_t epoch = frame->view.data_epoch, index = frame->view.data_index;
    *remote = (struct remote){.notices = remote->notices,
                              .flags = remote->flags & (REMOTE_MET | REMOTE_LED),
                              .target = replica->view.data_index};
    if (!(replica->replicas >> peer & 1) || (!replica->catch_up && !(replica->view.in_sync >> peer & 1)))
        return;
    bool unplaced = (frame->flags & FRAME_FIRST) != 0;
    struct position common = unplaced ? (struct position){0} : history_common(node, queue, epoch, index);
    remote->state = REMOTE_COPIES;
    remote->next = replica->view.data_index + 1;
    if (common.epoch == 0)
        return; /* a copy that begins with nothing */
    if (common.epoch != epoch || common.index != index) {
        remote->state = REMOTE_REWINDS;
        remote->next = common.index;
        remote->copied = common.epoch;
    } else if (index + 1 >= history_first(node, queue)) {
        remote->state = REMOTE_FOLLOWS;
        remote->next = index + 1;
    } else {
        remote->known = frame->hint >> JOIN_PLACE_SHIFT;
    }
}

void primary_gate(struct node *node, uint16_t queue, uint16_t peer)
{
    struct remote *remote = remote_at(node, queue, peer);
    bool outside = !((replica_at(node, queue)->view.in_sync | node->suspected) >> peer & 1);
    if (outside && remote->state == REMOTE_FOLLOWS && (remote->flags & REMOTE_ACKED) && remote->acked >= remote->target)
        remote->flags |= REMOTE_GATES;
}

void primary_acknowledged(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    struct remote *remote = remote_at(node, queue, peer);
    if (replica->role != ROLE_PRIMARY || frame->term != replica->promised || remote->state != REMOTE_FOLLOWS ||
        frame->tag >= remote->next)
        return;
    if (frame->hint != history_epoch(node, queue, frame->tag)) /* of the history that it had before a copy */
        return;
    remote->flags |= REMOTE_ACKED;
    if (remote->acked < frame->tag)
        remote->acked = frame->tag;
    bool member = (replica->view.in_sync >> peer & 1) != 0;
    primary_gate(node, queue, peer);
    view_replicated(node, queue);
    if (!member || replica->confirm_after == CONFIRM_AFTER_ONE || replica->leaves)
        replica_changed(node, queue);
}

/* ---- sending ---- */

bool primary_sends(const struct node *node, uint16_t queue, uint16_t peer)
{
    const struct replica *replica = replica_at(node, queue);
    const struct remote *remote = remote_at(node, queue, peer);
    if (replica->role != ROLE_PRIMARY || remote->state == REMOTE_WAITS)
        return false;
    return remote->state != REMOTE_FOLLOWS || remote->next <= replica->released ||
           remote->next < history_first(node, queue);
}

struct frame operation_frame(const struct node *node, uint16_t queue, uint64_t index)
{
    const struct replica *replica = replica_at(node, queue);
    const struct operation *operation = operation_at(node, queue, index);
    static const uint8_t flags[] = {[OPERATION_BEGIN] = FRAME_FIRST,
                                    [OPERATION_ENTER] = 0,
                                    [OPERATION_LEAVE] = FRAME_SETTLE,
                                    [OPERATION_FAIL] = FRAME_REQUEUE};
    struct frame frame = {
        .kind = FRAME_SHIP,
        .flags = flags[operation->kind],
        .queue = queue,
        .count = (uint32_t)(replica->promised - operation->epoch),
        .tag = index,
        .hint = operation->place,
    };
    frame.term = replica->promised;
    if (operation->content.at != 0)
        frame.message = content_message(&node->pool, operation->content);
    frame.message.failures = operation->failures;
    return frame;
}

static struct frame rewind_frame(const struct node *node, uint16_t queue, struct remote *remote)
{
    struct frame frame = {.kind = FRAME_REWIND, .queue = queue, .tag = remote->next, .hint = remote->copied};
    frame.term = replica_at(node, queue)->promised;
    remote->state = REMOTE_WAITS;
    remote->next = remote->copied = 0;
    return frame;
}

/* The replica must report its position again. */
static void primary_restart(const struct node *node, uint16_t queue, uint16_t peer)
{
    struct remote *remote = remote_at(node, queue, peer);
    remote->flags &= (uint8_t)~REMOTE_GATES;
    remote->state = REMOTE_REWINDS;
    remote->next--;
    remote->copied = history_epoch(node, queue, remote->next);
    if (remote->copied == 0) /* forgotten; the replica has nothing to undo, so an upper bound serves as well */
        remote->copied = replica_at(node, queue)->promised;
}

void primary_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot)
{
    struct node *node = step->node;
    struct remote *remote = remote_at(node, queue, peer);
    struct frame frame;
    mark_if(&node->marks, MARK_FOLLOWER_OVERTAKEN,
            remote->state == REMOTE_FOLLOWS && remote->next < history_first(node, queue));
    if (remote->state == REMOTE_FOLLOWS && remote->next < history_first(node, queue))
        primary_restart(node, queue, peer); /* the operations that it needs next are not in memory any more */
    if (remote->state == REMOTE_REWINDS)
        frame = rewind_frame(node, queue, remote);
    else if (remote->state == REMOTE_FOLLOWS)
        frame = operation_frame(node, queue, remote->next++);
    else if (!copy_next(node, queue, remote, &frame))
        return;
    step_send(step, slot, &frame);
}

/* ---- delayed operations ---- */

static void primary_release(struct node *node, uint16_t queue, int64_t at_ns)
{
    struct replica *replica = replica_at(node, queue);
    replica->due_ns = 0;
    if (replica->released + 1 < history_first(node, queue))
        replica->released = history_first(node, queue) - 1;
    if (replica->ship_every_ns > 0) /* a batch, however late the timer is: the clock determines the next one */
        replica->released = replica->view.data_index;
    while (replica->released < replica->view.data_index) {
        const struct operation *next = operation_at(node, queue, replica->released + 1);
        if (next->due_ns > at_ns) {
            replica->due_ns = next->due_ns;
            break;
        }
        replica->released++;
    }
    peers_send(node, queue);
}

static int64_t primary_earliest(const struct node *node)
{
    int64_t earliest = 0;
    for (uint32_t queue = 0; (queue = work_next(node, WORK_DELAY, queue)) != QUEUE_NONE; queue++) {
        int64_t due = replica_at(node, queue)->due_ns;
        if (due != 0 && (earliest == 0 || due < earliest))
            earliest = due;
    }
    return earliest;
}

static void primary_arm_for(struct step *step, int64_t due_ns)
{
    struct broker_output *output = step_output(step, OUTPUT_ARM);
    output->timer = BROKER_TIMER_SHIP;
    output->u.arm.min_ns = output->u.arm.max_ns = due_ns - step->in->now_ns;
    step->node->ship_armed_ns = due_ns;
}

void primary_timer(struct step *step)
{
    struct node *node = step->node;
    int64_t at = node->ship_armed_ns;
    CHECK(at != 0);
    node->ship_armed_ns = 0;
    for (uint32_t queue = 0; (queue = work_next(node, WORK_DELAY, queue)) != QUEUE_NONE; queue++) {
        int64_t due = replica_at(node, queue)->due_ns;
        if (due != 0 && due <= at)
            primary_release(node, (uint16_t)queue, at);
        work_change(node, WORK_DELAY, queue, replica_is_timed(node, (uint16_t)queue));
    }
    int64_t next = primary_earliest(node);
    if (next != 0)
        primary_arm_for(step, next);
}

void primary_arm(struct step *step)
{
    struct node *node = step->node;
    int64_t earliest = primary_earliest(node), armed = node->ship_armed_ns;
    if (earliest == 0 && armed != 0) {
        step_output(step, OUTPUT_CANCEL)->timer = BROKER_TIMER_SHIP;
        node->ship_armed_ns = 0;
    } else if (earliest != 0 && (armed == 0 || earliest < armed)) {
        primary_arm_for(step, earliest);
    }
}
