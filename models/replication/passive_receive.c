/* Frames between nodes. Each of them is about one replicated queue.
 *
 * The first frame about a queue on a connection describes the state of its sender: RECORD if it leads the queue,
 * otherwise JOIN, with the primary that it follows. A primary that learns of a higher epoch steps down. A frame that
 * makes no sense closes the connection, and with it everything that was agreed on it ends. */
#include "models/replication/passive.h"

static void epoch_seen(struct replica *replica, uint64_t epoch)
{
    if (replica->seen < epoch)
        replica->seen = epoch;
}

/* The promise of a node that only follows a higher epoch. */
static void recv_promise(struct step *step, uint16_t queue, uint64_t epoch)
{
    struct replica *replica = replica_at(step->node, queue);
    epoch_seen(replica, epoch);
    mark_if(&step->node->marks, MARK_LEADER_FENCED, role_leads(replica) && epoch > replica->promised);
    if (role_leads(replica) && epoch > replica->promised)
        role_step_down(step, queue);
}

static void recv_join(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    struct remote *remote = remote_at(node, queue, peer);
    uint16_t primary = join_primary(frame);
    remote->flags = (uint8_t)(primary != 0 ? remote->flags | REMOTE_LED : remote->flags & ~REMOTE_LED);
    recv_promise(step, queue, frame->term);
    if (replica->has_primary && replica->view.primary == peer)
        follow_lost(node, queue);
    if ((frame->flags & FRAME_LAST) && !replica->has_primary)
        replica->candidacy = CANDIDACY_NOW;
    if (!(frame->flags & FRAME_NEGATIVE))
        view_learn(step, queue, &frame->view);
    view_reported(step, queue, peer, &frame->view);
    replica_changed(node, queue);
    if (!role_leads(replica))
        return;
    if (frame->term == replica->promised && primary == node->node + 1u) {
        primary_joined(node, queue, peer, frame);
        return;
    }
    remote_notify(node, queue, peer, NOTICE_RECORD);
}

static void recv_fenced(struct step *step, uint16_t queue, const struct frame *frame)
{
    struct replica *replica = replica_at(step->node, queue);
    recv_promise(step, queue, frame->hint);
    if (replica->role == ROLE_CANDIDATE && frame->hint > replica->promised)
        role_step_down(step, queue);
    replica_changed(step->node, queue);
}

static bool recv_record(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct replica *replica = replica_at(step->node, queue);
    if (frame->view.epoch != frame->term || frame->view.primary != peer)
        return false;
    if (frame->term == replica->promised && role_leads(replica)) /* an epoch cannot have two primaries */
        return false;
    remote_at(step->node, queue, peer)->flags &= (uint8_t)~REMOTE_LED;
    epoch_seen(replica, frame->term);
    view_reported(step, queue, peer, &frame->view);
    view_received(step, queue, peer, frame);
    return true;
}

/* Data from the primary that this replica follows, on the connection on which it asked to follow. */
static bool recv_data(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    if (frame->term < replica->promised) {
        remote_notify(node, queue, peer, NOTICE_FENCED);
        return true;
    }
    if (!replica->has_primary || !replica->joined || replica->view.primary != peer || frame->term != replica->promised)
        return true; /* it was sent before the primary knew the position of this replica */
    if (frame->kind == FRAME_SHIP)
        return follow_shipped(step, queue, frame);
    return frame->kind == FRAME_REWIND ? follow_rewind(step, queue, frame) : copy_received(step, queue, frame);
}

static bool recv_about(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    switch ((enum frame_kind)frame->kind) {
    case FRAME_JOIN:
        recv_join(step, queue, peer, frame);
        return true;
    case FRAME_ASK_VOTE:
        epoch_seen(replica_at(step->node, queue), frame->term);
        elect_asked(step, queue, peer, frame->term, &frame->view);
        return true;
    case FRAME_VOTE:
        epoch_seen(replica_at(step->node, queue), frame->hint);
        elect_answered(step, queue, peer, frame);
        return true;
    case FRAME_RECORD:
        return recv_record(step, queue, peer, frame);
    case FRAME_RECORDED:
        view_recorded(step, queue, peer, frame);
        return true;
    case FRAME_SHIPPED:
        primary_acknowledged(step, queue, peer, frame);
        return true;
    case FRAME_SHIP:
    case FRAME_COPY:
    case FRAME_KEEP:
    case FRAME_REWIND:
        return recv_data(step, queue, peer, frame);
    case FRAME_FENCED:
        recv_fenced(step, queue, frame);
        return true;
    default:
        return false;
    }
}

bool passive_receive(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    replica_boot(step, queue);
    struct remote *remote = remote_at(step->node, queue, peer);
    if (!(remote->flags & REMOTE_MET)) {
        remote->flags |= REMOTE_MET;
        replica_changed(step->node, queue);
    }
    return recv_about(step, queue, peer, frame);
}
