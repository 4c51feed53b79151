/* Promises, views and in-sync sets. They ensure that an epoch has one primary, and that no confirmed message is
 * forgotten.
 *
 * Each node, with or without a replica, stores two facts about a replicated queue in its log, as in Paxos (Lamport,
 * "Paxos Made Simple", 2.2): the epoch that it promised, with its vote in it, and the view that it recorded, ordered by
 * (epoch, version). A promise refuses everything of lower epochs. A vote promises an epoch and does not change the
 * recorded view, because the set of a candidate that fails must not replace the set that a majority has.
 *
 * An in-sync set is committed when a majority of the nodes has recorded it. A primary has at most one set that is not
 * committed, and meanwhile confirms wait for the members of both (PacificA, Lin et al. 2008, section 2; there a
 * configuration manager records the sets, here the nodes do). So every member of a view that a majority of voters knows
 * has all confirmed messages. A member can be removed when its connection is lost. A node that returns is added when it
 * has caught up: from then on confirms wait for it, and when it has everything that was confirmed before, the primary
 * proposes a set with it.
 *
 * A node may learn a view that another node has recorded, which only makes it stricter. The primary does not count this
 * as recording.
 *
 * A node that lost its disk has forgotten its promises. It follows, but neither votes nor records until every other
 * node has reported its epochs, because the node that received its vote remembers the epoch.
 *
 * A quorum queue has no in-sync set: a majority of its replicas has each confirmed message, and elects only a node that
 * is not behind any of them, as in Raft (Ongaro and Ousterhout 2014, 5.4). A replica that lost its disk
 * votes for nodes that are as complete as all others were when they reported, and cannot be elected before it is as
 * complete itself. */
#include "models/broker/broker_core.h"

bool view_older(const struct view *a, const struct view *b)
{
    return a->epoch < b->epoch || (a->epoch == b->epoch && a->version < b->version);
}

bool position_behind(const struct view *a, const struct view *b)
{
    return a->data_epoch < b->data_epoch || (a->data_epoch == b->data_epoch && a->data_index < b->data_index);
}

bool voters_suffice(const struct node *node, uint16_t queue, uint32_t mask)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t voters = replica_is_quorum(replica) ? replica->replicas : (1u << node->nodes) - 1;
    return 2 * bits_count(mask & voters) > bits_count(voters);
}

bool voters_ignored(const struct node *node, uint16_t queue)
{
    return node->ignores && !replica_is_quorum(replica_at(node, queue));
}

void view_initial(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    bool member = (replica->replicas >> node->node & 1) != 0;
    replica->promised = 1;
    replica->voted = (uint16_t)(1 + replica->first);
    replica->view = (struct view){.epoch = 1, .primary = replica->first, .in_sync = replica->replicas};
    history_reset(node, queue, member ? 1 : 0, 0);
}

void view_store(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    log_append_view(step, queue);
    replica_at(node, queue)->view_unsafe = node->log.end;
    work_add(node, WORK_SYNC, queue);
    fsync_hurry(step);
}

void view_promise(struct node *node, uint16_t queue, uint64_t epoch, uint16_t voted)
{
    struct replica *replica = replica_at(node, queue);
    CHECK(epoch > replica->promised);
    replica->promised = epoch;
    replica->voted = voted;
    if (replica->seen < epoch)
        replica->seen = epoch;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        remote_at(node, queue, peer)->notices &= (uint8_t) ~(NOTICE_VOTE | NOTICE_RECORDED | NOTICE_SHIPPED);
    if (replica->asked_epoch <= epoch) {
        replica->asked_epoch = 0;
        replica->asked = (struct view){0};
    }
}

/* Takes over the view, but not the position of the other node. */
static void view_adopt(struct replica *replica, const struct view *view)
{
    replica->view.epoch = view->epoch;
    replica->view.version = view->version;
    replica->view.primary = view->primary;
    replica->view.in_sync = view->in_sync;
}

void view_learn(struct step *step, uint16_t queue, const struct view *view)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (!view_older(&replica->view, view))
        return;
    if (view->epoch > replica->promised) {
        if (role_leads(replica) || replica->role == ROLE_CANDIDATE)
            role_step_down(step, queue);
        follow_lost(node, queue);
        view_promise(node, queue, view->epoch, (uint16_t)(1 + view->primary));
    }
    if (role_leads(replica))
        return;
    view_adopt(replica, view);
    view_store(step, queue);
    replica_changed(node, queue);
}

/* A replica of a quorum queue that lost its disk can be elected when it is as complete as all others were. */
void view_regained(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    struct view reached = {.data_epoch = replica->reached.epoch, .data_index = replica->reached.index};
    if (replica->lost != LOST_MESSAGES || replica->unplaced || position_behind(&replica->view, &reached))
        return;
    replica->lost = LOST_NOTHING;
    mark_hit(&step->node->marks, MARK_LOST_DISK_REGAINED);
    replica->reached = (struct position){0};
    log_append_view(step, queue);
}

void view_reported(struct step *step, uint16_t queue, uint16_t peer, const struct view *view)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica->lost != LOST_EPOCHS)
        return;
    replica->reported |= (uint16_t)(1u << peer);
    if (view->data_epoch > replica->reached.epoch ||
        (view->data_epoch == replica->reached.epoch && view->data_index > replica->reached.index))
        replica->reached = (struct position){.epoch = view->data_epoch, .index = view->data_index};
    if (bits_count(replica->reported) < node->nodes)
        return;
    /* A node without a replica can know the first view, although all replicas lost their first record. */
    bool blank = replica->seen <= 1 && replica->view.version == 0 && replica->reached.epoch == 0;
    if (!replica_is_quorum(replica))
        replica->reached = (struct position){0};
    replica->lost = replica->reached.epoch != 0 ? LOST_MESSAGES : LOST_NOTHING;
    replica->reported = 0;
    if (blank) { /* no node has any data */
        view_initial(node, queue);
        replica->seen = 1;
    } else if (replica->seen > replica->promised) {
        follow_lost(node, queue);
        view_promise(node, queue, replica->seen, 0);
    }
    view_store(step, queue);
    replica_changed(node, queue);
}

/* ---- recording ---- */

void view_received(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (frame->term < replica->promised) {
        remote_notify(node, queue, peer, NOTICE_FENCED);
        return;
    }
    if (role_leads(replica) || replica->role == ROLE_CANDIDATE)
        role_step_down(step, queue);
    bool raised = frame->term > replica->promised, newer = view_older(&replica->view, &frame->view);
    bool changes = raised || !replica->has_primary || replica->view.primary != peer;
    if (changes)
        follow_lost(node, queue);
    if (raised)
        view_promise(node, queue, frame->term, (uint16_t)(1 + peer));
    if (newer)
        view_adopt(replica, &frame->view);
    if (raised || newer)
        view_store(step, queue);
    remote_notify(node, queue, peer, NOTICE_RECORDED);
    if (changes)
        follow_begin(step, queue);
}

void view_recorded(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (!role_leads(replica) || frame->term != replica->promised || frame->count != replica->view.version)
        return;
    replica->recorded |= (uint16_t)(1u << peer);
    replica_changed(node, queue);
}

bool view_is_recorded(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (replica->view_unsafe != 0)
        return false;
    return voters_ignored(node, queue) || voters_suffice(node, queue, replica->recorded | 1u << node->node);
}

/* ---- the in-sync set of a primary ---- */

/* Nodes that have caught up and are not in the set yet. */
static uint16_t joining_nodes(const struct node *node, uint16_t queue)
{
    uint32_t mask = 0;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        mask |= (uint32_t)((remote_at(node, queue, peer)->flags & REMOTE_GATES) != 0) << peer;
    return (uint16_t)mask;
}

/* The operations that are safe at a node. */
static uint64_t operations_written(const struct node *node, uint16_t queue, uint16_t of)
{
    const struct replica *replica = replica_at(node, queue);
    const struct remote *remote = remote_at(node, queue, of);
    if (of != node->node)
        return (remote->flags & REMOTE_ACKED) != 0 ? remote->acked : 0;
    return fsync_before_confirm(node->log.policy) ? replica->written : replica->view.data_index;
}

static uint64_t acked_by_all(const struct node *node, uint16_t queue, uint32_t mask)
{
    uint64_t least = UINT64_MAX;
    for (; mask != 0; mask &= mask - 1) {
        const struct remote *remote = remote_at(node, queue, (uint16_t)__builtin_ctz(mask));
        uint64_t acked = (remote->flags & REMOTE_ACKED) != 0 ? remote->acked : 0;
        least = acked < least ? acked : least;
    }
    return least;
}

static uint64_t acked_by_one(const struct node *node, uint16_t queue, uint32_t mask)
{
    uint64_t most = 0;
    for (; mask != 0; mask &= mask - 1) {
        const struct remote *remote = remote_at(node, queue, (uint16_t)__builtin_ctz(mask));
        if ((remote->flags & REMOTE_ACKED) != 0 && remote->acked > most)
            most = remote->acked;
    }
    return most;
}

/* The last operation that a majority of the replicas has on disk. One of an earlier epoch does not count alone, because
 * a later primary could still replace it (Ongaro and Ousterhout 2014, 5.4.2). */
static uint64_t written_by_majority(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint64_t most = 0;
    for (uint32_t left = replica->replicas; left != 0; left &= left - 1) {
        uint64_t index = operations_written(node, queue, (uint16_t)__builtin_ctz(left));
        uint32_t with = 0;
        for (uint16_t peer = 0; peer < node->nodes; peer++)
            with |= (uint32_t)(operations_written(node, queue, peer) >= index) << peer;
        if (index > most && voters_suffice(node, queue, with))
            most = index;
    }
    return most >= replica->begun ? most : 0;
}

/* A set counts only when a majority has recorded it. While a smaller one is being recorded, that one counts. */
bool view_suffices(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t committed = bits_count(replica->committed), proposed = bits_count(replica->view.in_sync);
    return (committed < proposed ? committed : proposed) >= replica->min_in_sync;
}

/* With CONFIRM_AFTER_ONE, the backup must be in both sets. Otherwise the next election could succeed without it. */
void view_replicated(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    uint32_t self = 1u << node->node, joining = joining_nodes(node, queue);
    uint32_t set = replica->committed | replica->view.in_sync;
    if (replica->batches.first.at != 0)
        work_add(node, WORK_CONFIRM, queue);
    if (replica_is_quorum(replica)) {
        uint64_t before = replica->replicated;
        replica->replicated = written_by_majority(node, queue);
        queue_review_delivery(node, queue);
        if (node->forwards && replica->replicated > before)
            forward_replicated(node, queue);
        return;
    }
    if (!view_suffices(node, queue)) {
        mark_hit(&node->marks, MARK_TOO_FEW_IN_SYNC);
        replica->replicated = 0;
        return;
    }
    if (replica->confirm_after == CONFIRM_AFTER_ALL) {
        replica->replicated = acked_by_all(node, queue, (set | joining) & ~self);
        return;
    }
    uint64_t one = acked_by_one(node, queue, replica->committed & replica->view.in_sync & ~self);
    uint64_t all = acked_by_all(node, queue, joining & ~replica->view.in_sync & ~self);
    replica->replicated = one < all ? one : all;
}

/* Whether the next set contains this node. */
static bool belongs_in_sync(const struct node *node, uint16_t queue, uint16_t peer)
{
    const struct replica *replica = replica_at(node, queue);
    const struct remote *remote = remote_at(node, queue, peer);
    if (peer == node->node)
        return true;
    if (replica->view.in_sync >> peer & 1)
        return peer_is_open(node, peer) || !(replica->absent >> peer & 1);
    if (!(remote->flags & REMOTE_GATES))
        return false;
    return replica->confirm_after == CONFIRM_AFTER_PRIMARY || remote->acked >= replica->confirmed;
}

static void view_propose(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    uint32_t set = 0, backups;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        set |= (uint32_t)((replica->replicas >> peer & 1) != 0 && belongs_in_sync(node, queue, peer)) << peer;
    if (set == replica->view.in_sync)
        return;
    backups = set & ~(1u << node->node);
    if (replica->confirm_after == CONFIRM_AFTER_ONE && backups != 0 &&
        acked_by_one(node, queue, backups) < replica->confirmed)
        return; /* one of the remaining members must have all confirmed messages; its acknowledgement will come */
    replica->view.in_sync = (uint16_t)set;
    replica->view.version++;
    replica->recorded = 0;
    replica->proposes = 1;
    role_propose(step, queue);
    view_store(step, queue);
    remotes_notify(node, queue, NOTICE_RECORD);
    replica_changed(node, queue);
}

static uint32_t nodes_met(const struct node *node, uint16_t queue)
{
    uint32_t mask = 1u << node->node;
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        mask |= (uint32_t)((remote_at(node, queue, peer)->flags & REMOTE_MET) != 0) << peer;
    return mask;
}

/* A primary pauses when it has lost connections and reaches no majority any more. */
static void view_pause(struct step *step, uint16_t queue, bool minority)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (!minority)
        replica->unsure = 0;
    bool pauses = minority && (replica->unsure || replica->paused);
    if (pauses == replica->paused)
        return;
    mark_if(&node->marks, MARK_LEADER_PAUSES, pauses);
    mark_if(&node->marks, MARK_LEADER_RESUMES, !pauses);
    replica->paused = pauses;
    role_serve(node, queue);
    if (replica->role == ROLE_PRIMARY)
        role_observe(step, queue);
}

void view_settle(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool minority = !voters_ignored(node, queue) && !voters_suffice(node, queue, nodes_met(node, queue));
    view_pause(step, queue, minority);
    if (replica->proposes && view_is_recorded(node, queue)) {
        replica->proposes = 0;
        replica->committed = replica->view.in_sync;
        for (uint16_t peer = 0; peer < node->nodes; peer++)
            if (replica->committed >> peer & 1)
                remote_at(node, queue, peer)->flags &= (uint8_t)~REMOTE_GATES;
        role_observe(step, queue);
    }
    /* After its first boot, a primary can still lose its own record. Then no node could be elected from a set without
     * the others. */
    if (!replica->proposes && !minority && replica->view_unsafe == 0 && !replica_is_quorum(replica))
        view_propose(step, queue);
    view_replicated(node, queue);
}
