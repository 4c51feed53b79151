/* The other nodes, and the frames that wait for them. models/node/peers.h describes the connections to them.
 *
 * Frames between nodes are not queued. A node only notes which kinds it must send (enum notice) and which operation is
 * next, and composes each frame when the connection has room. */
#include "models/replication/passive.h"

/* ---- connections ---- */

static void replica_connected(struct node *node, uint16_t queue, uint16_t peer)
{
    struct replica *replica = replica_at(node, queue);
    replica->absent &= (uint16_t) ~(1u << peer);
    remote_notify(node, queue, peer, role_leads(replica) ? NOTICE_RECORD : NOTICE_JOIN);
    if (replica->role == ROLE_CANDIDATE)
        remote_notify(node, queue, peer, NOTICE_ASK);
    replica_changed(node, queue);
}

static void replica_disconnected(struct node *node, uint16_t queue, uint16_t peer)
{
    struct replica *replica = replica_at(node, queue);
    struct remote *remote = remote_at(node, queue, peer);
    /* operations that are safe there stay safe */
    *remote = (struct remote){.acked = remote->acked, .flags = remote->flags & REMOTE_ACKED};
    if (replica->has_primary && replica->view.primary == peer)
        follow_lost(node, queue);
    if (replica->asked_epoch != 0 && replica->asked_node == peer) {
        replica->asked_epoch = replica->asked_node = 0;
        replica->asked = (struct view){0};
    }
    if (role_leads(replica)) {
        replica->absent |= (uint16_t)(1u << peer);
        replica->unsure = 1;
        view_replicated(node, queue);
    }
    replica_changed(node, queue);
}

/* Equal waits need no distinction, which would only multiply the states of a check. */
static bool suspicion_matters(const struct replica *replica)
{
    return replica->suspicion_min_ns != replica->election_min_ns ||
           replica->suspicion_max_ns != replica->election_max_ns;
}

/* The other nodes learn whether this one suspects its primary. A suspected follower leaves the in-sync set. */
static void replica_doubted(struct node *node, uint16_t queue, uint16_t peer, bool suspected)
{
    struct replica *replica = replica_at(node, queue);
    if (replica->has_primary && replica->view.primary == peer) {
        replica->candidacy = suspected ? CANDIDACY_IN_TURN : CANDIDACY_NONE;
        replica->suspects = suspected && replica->suspects;
        role_serve(node, queue);
        for (uint16_t other = 0; other < node->nodes; other++)
            if (other != peer)
                remote_notify(node, queue, other, NOTICE_JOIN);
    }
    if (role_leads(replica))
        replica->absent = (uint16_t)(suspected ? replica->absent | 1u << peer : replica->absent & ~(1u << peer));
    if (suspected)
        remote_at(node, queue, peer)->flags &= (uint8_t)~REMOTE_GATES;
    else
        primary_gate(node, queue, peer);
    replica_changed(node, queue);
}

void passive_peer(struct node *node, uint16_t queue, uint16_t peer, enum peer_event event)
{
    struct replica *replica = replica_at(node, queue);
    if ((event == PEER_GIVEN_UP || event == PEER_SUSPECTED) && leadership_at(node, queue)->leader == 1 + peer)
        replica->suspects = suspicion_matters(replica);
    if (event == PEER_CONNECTED)
        replica_connected(node, queue, peer);
    else if (event == PEER_CLOSED || event == PEER_GIVEN_UP)
        replica_disconnected(node, queue, peer);
    else
        replica_doubted(node, queue, peer, event == PEER_SUSPECTED);
}

/* ---- notices ---- */

/* The notices that may be sent now. */
static uint8_t notices_due(const struct node *node, uint16_t queue, uint16_t peer)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t notices = remote_at(node, queue, peer)->notices;
    bool primary = replica->has_primary && replica->view.primary == peer;
    if (replica->view_unsafe != 0)
        notices &= ~(uint32_t)(NOTICE_ASK | NOTICE_VOTE | NOTICE_RECORDED);
    if (replica->view_unsafe != 0 && node->ignores) /* no majority records it */
        notices &= ~(uint32_t)NOTICE_RECORD;
    if (replica->lost)
        notices &= ~(uint32_t)(NOTICE_RECORDED | NOTICE_SHIPPED);
    if (primary && replica->sweeping != SWEEP_NONE)
        notices &= ~(uint32_t)NOTICE_JOIN;
    return (uint8_t)notices;
}

static void join_compose(const struct node *node, uint16_t queue, uint16_t peer, struct frame *frame)
{
    const struct replica *replica = replica_at(node, queue);
    bool unplaced = replica->unplaced || replica->view.data_epoch == 0;
    bool led = peer == replica->view.primary ? replica->has_primary : replica_is_led(node, replica);
    frame->kind = FRAME_JOIN;
    frame->flags = (uint8_t)((replica->lost ? FRAME_NEGATIVE : 0) | (unplaced ? FRAME_FIRST : 0));
    frame->hint = replica_last_place(node, queue) << JOIN_PLACE_SHIFT | (led ? replica->view.primary + 1u : 0);
}

static struct frame notice_frame(const struct node *node, uint16_t queue, uint16_t peer, enum notice notice)
{
    const struct replica *replica = replica_at(node, queue);
    struct frame frame = {.queue = queue, .view = replica->view};
    frame.term = replica->promised;
    switch (notice) {
    case NOTICE_JOIN:
        join_compose(node, queue, peer, &frame);
        break;
    case NOTICE_FENCED:
        frame.kind = FRAME_FENCED;
        frame.hint = replica->promised;
        break;
    case NOTICE_ASK:
        frame.kind = FRAME_ASK_VOTE;
        break;
    case NOTICE_VOTE:
        frame.kind = FRAME_VOTE;
        break;
    case NOTICE_REFUSAL:
        frame.kind = FRAME_VOTE;
        frame.flags = FRAME_NEGATIVE;
        frame.hint = replica->promised;
        break;
    case NOTICE_RECORD:
        frame.kind = FRAME_RECORD;
        break;
    case NOTICE_RECORDED:
        frame.kind = FRAME_RECORDED;
        frame.count = replica->view.version;
        break;
    case NOTICE_SHIPPED:
        frame.kind = FRAME_SHIPPED;
        frame.tag = replica->shipped;
        frame.hint = history_epoch(node, queue, replica->shipped);
        break;
    }
    return frame;
}

static void notice_send(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot, enum notice notice)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    struct frame frame = notice_frame(node, queue, peer, notice);
    struct remote *remote = remote_at(node, queue, peer);
    if (notice == NOTICE_JOIN && (remote->flags & REMOTE_SUCCEEDS) != 0) {
        frame.flags |= FRAME_LAST;
        remote->flags &= (uint8_t)~REMOTE_SUCCEEDS;
    }
    remote->notices &= (uint8_t)~notice;
    step_send(step, slot, &frame);
    if (notice == NOTICE_JOIN && replica->has_primary && replica->view.primary == peer)
        follow_joined(step, queue);
}

bool passive_send(struct step *step, uint16_t queue, uint16_t peer)
{
    struct node *node = step->node;
    uint8_t notices = remote_at(node, queue, peer)->notices == 0 ? 0 : notices_due(node, queue, peer);
    if (notices != 0)
        notice_send(step, queue, peer, peer_slot(node, peer), (enum notice)(notices & -notices));
    else if (primary_sends(node, queue, peer))
        primary_send(step, queue, peer, peer_slot(node, peer));
    else
        return false;
    return true;
}
