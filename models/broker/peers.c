/* The other nodes, and the frames that wait for them. models/node/peers.h describes the connections to them.
 *
 * Frames between nodes are not queued. A node only notes which kinds it must send (enum notice) and which operation is
 * next, and composes each frame when the connection has room. Queues take turns, one frame each. */
#include "models/broker/broker_core.h"

bool peer_is_slot(const struct node *node, uint16_t slot)
{
    return slot >= node->peer_slots;
}

uint16_t peer_of(const struct node *node, uint16_t slot)
{
    return peers_node_of(peers_at(node), slot);
}

bool peer_is_open(const struct node *node, uint16_t peer)
{
    return peer_at(node, peer)->open != 0;
}

uint16_t peer_open_mask(const struct node *node)
{
    uint32_t mask = 1u << node->node;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        mask |= (uint32_t)peer_is_open(node, peer) << peer;
    return (uint16_t)mask;
}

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

void peer_opened(struct step *step, uint16_t slot)
{
    struct node *node = step->node;
    uint16_t index = peer_of(node, slot);
    const struct peer *peer = peer_at(node, index);
    if (peer->open != 0)
        connection_close(step, (uint16_t)(peer->open - 1));
    peers_opened(peers_at(node), slot);
    node->met |= (uint16_t)(1u << index);
    for (uint16_t queue = 0; queue < node->queues; queue++)
        if (queue_is_passive(node, queue))
            replica_connected(node, queue, index);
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
    relay_heard(node, queue, peer);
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

void peer_suspected(struct node *node, uint16_t slot)
{
    uint16_t index = peer_of(node, slot);
    for (uint16_t queue = 0; queue < node->queues && peer_at(node, index)->open == slot + 1; queue++) {
        struct replica *replica = queue_is_passive(node, queue) ? replica_at(node, queue) : NULL;
        if (replica != NULL && replica->has_primary && replica->view.primary == index)
            replica->suspects = suspicion_matters(replica);
    }
}

void peer_forget(struct node *node, uint16_t slot)
{
    uint16_t index = peer_of(node, slot);
    if (peer_at(node, index)->open != slot + 1)
        return;
    peers_lost(peers_at(node), slot);
    for (uint16_t queue = 0; queue < node->queues; queue++)
        if (queue_is_passive(node, queue))
            replica_disconnected(node, queue, index);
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
    if (replica->view_unsafe != 0 && voters_ignored(node, queue)) /* no majority records it */
        notices &= ~(uint32_t)NOTICE_RECORD;
    if (replica->lost == LOST_EPOCHS)
        notices &= ~(uint32_t)(NOTICE_RECORDED | NOTICE_SHIPPED);
    if (primary && (replica->withdraws || replica->sweeping != SWEEP_NONE))
        notices &= ~(uint32_t)NOTICE_JOIN;
    return (uint8_t)notices;
}

/* JOIN contains two numbers in its hint. */
#define JOIN_PLACE_SHIFT 16

uint64_t join_place(const struct frame *frame)
{
    return frame->hint >> JOIN_PLACE_SHIFT;
}

static void join_compose(const struct node *node, uint16_t queue, struct frame *frame)
{
    const struct replica *replica = replica_at(node, queue);
    bool unplaced = replica->unplaced || replica->view.data_epoch == 0;
    frame->kind = FRAME_JOIN;
    frame->flags = (uint8_t)((replica->lost == LOST_EPOCHS ? FRAME_NEGATIVE : 0) | (unplaced ? FRAME_FIRST : 0));
    frame->hint =
        replica_last_place(node, queue) << JOIN_PLACE_SHIFT | (replica->has_primary ? replica->view.primary + 1u : 0);
}

static struct frame notice_frame(const struct node *node, uint16_t queue, enum notice notice)
{
    const struct replica *replica = replica_at(node, queue);
    struct frame frame = {.queue = queue, .view = replica->view};
    frame.term = replica->promised;
    switch (notice) {
    case NOTICE_JOIN:
        join_compose(node, queue, &frame);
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
    struct frame frame = notice_frame(node, queue, notice);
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

/* ---- sending ---- */

static bool peer_is_writable(const struct node *node, uint16_t index, uint16_t *ret_slot)
{
    const struct peer *peer = peer_at(node, index);
    if (peer->open == 0 || connection_at(node, (uint16_t)(peer->open - 1))->blocked)
        return false;
    *ret_slot = (uint16_t)(peer->open - 1);
    return true;
}

bool peer_awaits(const struct node *node, uint16_t queue, uint16_t peer)
{
    return notices_due(node, queue, peer) != 0 || forward_sends(node, queue, peer) || primary_sends(node, queue, peer);
}

bool peers_await_view(const struct node *node, uint16_t queue)
{
    uint16_t slot;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        if (peer_is_writable(node, peer, &slot) && (notices_due(node, queue, peer) & NOTICE_RECORD) != 0)
            return true;
    return false;
}

void peer_sends(struct node *node, uint16_t queue, uint16_t peer)
{
    work_add(node, WORK_SEND + peer, queue);
}

void peers_send(struct node *node, uint16_t queue)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        if (peer_is_open(node, peer))
            peer_sends(node, queue, peer);
}

/* The next queue with a frame for this peer, in turn; BITSET_NONE: there is none. */
static uint32_t peer_next_queue(struct node *node, uint16_t peer)
{
    uint32_t queue;
    while ((queue = work_next_in_turn(node, WORK_SEND + peer, peer_at(node, peer)->queue)) != BITSET_NONE) {
        if (peer_awaits(node, (uint16_t)queue, peer))
            return queue;
        work_done(node, WORK_SEND + peer, queue);
    }
    return queue;
}

bool peers_wait(struct node *node)
{
    uint16_t slot;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        if (work_exists(node, WORK_SEND + peer) && peer_is_writable(node, peer, &slot) &&
            peer_next_queue(node, peer) != BITSET_NONE)
            return true;
    return false;
}

/* Sends one frame about a queue. */
static void peer_flush(struct step *step, uint16_t queue, uint16_t peer, uint16_t slot)
{
    struct node *node = step->node;
    uint8_t notices = notices_due(node, queue, peer);
    if (notices != 0)
        notice_send(step, queue, peer, slot, (enum notice)(notices & -notices));
    else if (forward_sends(node, queue, peer))
        forward_send(step, queue, peer, slot);
    else
        primary_send(step, queue, peer, slot);
    peer_at(node, peer)->queue = queue + 1u < node->queues ? (uint16_t)(queue + 1) : 0;
}

void peers_flush(struct step *step)
{
    struct node *node = step->node;
    uint16_t slot;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        while (work_exists(node, WORK_SEND + peer) && peer_is_writable(node, peer, &slot)) {
            uint32_t queue = peer_next_queue(node, peer);
            if (queue == BITSET_NONE)
                break;
            if (!step_afford(step, 1))
                return;
            peer_flush(step, (uint16_t)queue, peer, slot);
        }
}
