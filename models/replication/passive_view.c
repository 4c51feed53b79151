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
 * node has reported its epochs, because the node that received its vote remembers the epoch. */
#include "models/replication/passive_fall_back.h"

bool view_older(const struct view *a, const struct view *b)
{
    return a->epoch < b->epoch || (a->epoch == b->epoch && a->version < b->version);
}

bool position_behind(const struct view *a, const struct view *b)
{
    return a->data_epoch < b->data_epoch || (a->data_epoch == b->data_epoch && a->data_index < b->data_index);
}

bool voters_suffice(const struct node *node, uint32_t mask)
{
    return 2 * bits_count(mask) > node->nodes;
}

void view_append(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    bool copying = replica->unplaced || replica->unlogged;
    struct record record = {
        .kind = RECORD_VIEW,
        .flags = (uint8_t)((copying ? RECORD_COPYING : 0) | (replica->lost ? RECORD_LOST : 0)),
        .queue = queue,
        .index = replica->voted,
        .place = replica->promised,
        .view = replica->view,
    };
    log_append(step, &record);
    log_pin(step->node, queue, step->node->log.end - record.length);
}

/* A message enters a replica, and its log does not hold it. */
void view_omit_message(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    if (replica->unlogged)
        return;
    replica->unlogged = 1;
    view_append(step, queue);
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
    view_append(step, queue);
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

void view_reported(struct step *step, uint16_t queue, uint16_t peer, const struct view *view)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (!replica->lost)
        return;
    replica->reported |= (uint16_t)(1u << peer);
    replica->with_data |= (uint16_t)((view->data_epoch != 0) << peer);
    if (bits_count(replica->reported) < node->nodes)
        return;
    /* A node without a replica can know the first view, although all replicas lost their first record. */
    bool blank = replica->seen <= 1 && replica->view.version == 0 && replica->with_data == 0;
    replica->lost = 0;
    replica->reported = replica->with_data = 0;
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
    return node->ignores || voters_suffice(node, replica->recorded | 1u << node->node);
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

/* A set counts only when a majority has recorded it. While a smaller one is being recorded, that one counts. */
bool view_suffices(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t committed = bits_count(replica->committed), proposed = bits_count(replica->view.in_sync);
    return (committed < proposed ? committed : proposed) >= replica->min_in_sync;
}

/* With CONFIRM_AFTER_ONE, the backup must be in both sets. Otherwise the next election could succeed without it. */
static void commit_advance(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    uint32_t self = 1u << node->node, joining = joining_nodes(node, queue);
    uint32_t set = replica->committed | replica->view.in_sync;
    struct leadership *leadership = leadership_at(node, queue);
    if (leadership->stage < LEAD_ACTIVE)
        return;
    work_add(node, WORK_RELEASE, queue);
    if (replica->delivers_committed) {
        leadership->hidden = acked_by_all(node, queue, (set | joining) & ~self) + 1; /* 0 without a follower */
        work_add(node, WORK_DELIVER, queue);
    }
    leadership->rejects = !view_suffices(node, queue);
    if (leadership->rejects) {
        mark_hit(&node->marks, MARK_TOO_FEW_IN_SYNC);
        leadership->committed = 0;
        return;
    }
    if (replica->confirm_after == CONFIRM_AFTER_ALL) {
        leadership->committed = acked_by_all(node, queue, (set | joining) & ~self);
        return;
    }
    uint64_t one = acked_by_one(node, queue, replica->committed & replica->view.in_sync & ~self);
    uint64_t all = acked_by_all(node, queue, joining & ~replica->view.in_sync & ~self);
    leadership->committed = one < all ? one : all;
}

void view_replicated(struct node *node, uint16_t queue)
{
    struct leadership *leadership = leadership_at(node, queue);
    commit_advance(node, queue);
    if (replica_at(node, queue)->falls_back && leadership->stage >= LEAD_ACTIVE && !leadership->rejects)
        leadership->committed = fall_back_replicated(node, queue, leadership->committed);
}

static uint64_t view_relied(const struct node *node, uint16_t queue)
{
    return replica_at(node, queue)->falls_back ? fall_back_relied(node, queue) : leadership_at(node, queue)->relied;
}

/* Whether the next set contains this node. */
static bool belongs_in_sync(const struct node *node, uint16_t queue, uint16_t peer)
{
    const struct replica *replica = replica_at(node, queue);
    const struct remote *remote = remote_at(node, queue, peer);
    if (peer == node->node)
        return true;
    if (replica->view.in_sync >> peer & 1)
        return (nodes_present(node) >> peer & 1) || !(replica->absent >> peer & 1);
    if (!(remote->flags & REMOTE_GATES))
        return false;
    return replica->confirm_after == CONFIRM_AFTER_PRIMARY || remote->acked >= view_relied(node, queue);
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
        acked_by_one(node, queue, backups) < view_relied(node, queue))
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
    bool minority = !node->ignores && !voters_suffice(node, nodes_met(node, queue));
    view_pause(step, queue, minority);
    if (replica->proposes && !replica->paused && view_is_recorded(node, queue)) {
        replica->proposes = 0;
        replica->committed = replica->view.in_sync;
        for (uint16_t peer = 0; peer < node->nodes; peer++)
            if (replica->committed >> peer & 1)
                remote_at(node, queue, peer)->flags &= (uint8_t)~REMOTE_GATES;
        role_observe(step, queue);
    }
    /* After its first boot, a primary can still lose its own record. Then no node could be elected from a set without
     * the others. */
    if (!replica->proposes && !minority && replica->view_unsafe == 0 &&
        (node->ignores || voters_suffice(node, nodes_present(node))))
        view_propose(step, queue);
    view_replicated(node, queue);
}
