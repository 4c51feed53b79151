/* The primary's side of replication: it makes operations and sends them to the nodes that follow it.
 *
 * A replica asks to follow with its position (FRAME_JOIN). If the history of the primary contains that position, the
 * replica continues behind it. If the operations behind it are not in memory any more, the replica gets a copy of the
 * present state, as a difference to its own (copy.c). If its history differs, because it has operations that no later
 * primary knew, it must first go back to the last position that both can have (FRAME_REWIND).
 *
 * Operations can be delayed (ship_every_ns, ship_delay_ns). Their times are only compared with each other, never with
 * the present: a process that was paused arms its timer for times that have passed, and the host fires it at once.
 *
 * An elected node that is not the primary yet notes which nodes ask to follow, and sends nothing. */
#include "models/broker/broker_core.h"

/* ---- making operations ---- */

uint64_t primary_next(const struct node *node, uint16_t queue)
{
    return queue_is_passive(node, queue) ? replica_at(node, queue)->view.data_index + 1 : 0;
}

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
    if (replica->ring.count == replica->ring.capacity)
        copies_pass(node, queue, history_first(node, queue));
    history_append(node, queue, &operation);
    peers_send(node, queue);
    if (replica_is_quorum(replica))
        work_add(node, WORK_SYNC, queue);
}

void primary_perform(struct step *step, const struct entry *entry, enum operation_kind kind, uint8_t sender)
{
    CHECK(replica_at(step->node, entry->queue)->role == ROLE_PRIMARY);
    primary_add(step, entry->queue,
                (struct operation){.place = entry->place,
                                   .kind = kind,
                                   .sender = sender,
                                   .content = content_share(step->node, entry->content),
                                   .failures = entry->failures});
}

/* The places of an epoch begin with the number of its first operation. No earlier epoch has used a higher place,
 * because each place takes an operation. So places are never used again, although no node remembers all of them. */
void primary_begin(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    primary_add(step, queue, (struct operation){.kind = OPERATION_BEGIN});
    replica_at(node, queue)->begun = replica_at(node, queue)->view.data_index;
    history_observe(step, queue, PLACED_BY_EPOCH);
    queue_at(node, queue)->next_place = replica_at(node, queue)->view.data_index;
    CHECK(replica_last_place(node, queue) < queue_at(node, queue)->next_place);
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
    if (node->forwards && replica_is_quorum(replica))
        remote->tells = REMOTE_ASKS | REMOTE_FORWARDS;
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
        remote->known = join_place(frame);
    }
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
    if (!member && remote->acked >= remote->target)
        remote->flags |= REMOTE_GATES;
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

/* SHIP contains two numbers in its hint. */
uint64_t ship_place(const struct frame *frame)
{
    return frame->hint & COUNTER_MASK;
}

uint8_t ship_sender(const struct frame *frame)
{
    return (uint8_t)(frame->hint >> COUNTER_BITS);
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
        .hint = operation->place | (uint64_t)operation->sender << COUNTER_BITS,
    };
    frame.term = replica->promised;
    if (operation->content.at != 0)
        frame.message = content_message(node, operation->content);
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

void primary_restart(const struct node *node, uint16_t queue, uint16_t peer)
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
    for (uint32_t queue = 0; (queue = work_next(node, WORK_DELAY, queue)) != BITSET_NONE; queue++) {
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
    for (uint32_t queue = 0; (queue = work_next(node, WORK_DELAY, queue)) != BITSET_NONE; queue++) {
        int64_t due = replica_at(node, queue)->due_ns;
        if (due != 0 && due <= at)
            primary_release(node, (uint16_t)queue, at);
        work_change(node, WORK_DELAY, queue, replica_at(node, queue)->due_ns != 0);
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
