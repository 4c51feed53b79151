/* Decisions about replicated queues, one queue after the other.
 *
 * One input can concern many queues, such as the loss of a connection between nodes. So the handlers of inputs only
 * store the new facts and note which queues have changed. replicas_review() then decides about each of these queues in
 * a fixed order, as far as the step permits. To review a queue again has no effect.
 *
 * BROKER_TIMER_ELECTION runs while a queue has no primary and this node could become it, or while a primary waits for a
 * member of its in-sync set that has never connected. After the failure detector gave the primary up, the queue waits
 * for BROKER_TIMER_SUSPICION instead, usually longer. Later events do not shorten this wait, and a new primary ends it.
 * All queues that wait for a timer share it. */
#include "models/base/units.h"
#include "models/broker/broker_core.h"

#define REVIEW_OUTPUTS 12

/* Without a configured time, the other members ask again after this one. */
#define ELECTION_NS_MIN (150 * NS_PER_MS)
#define ELECTION_NS_MAX (300 * NS_PER_MS)

void replica_changed(struct node *node, uint16_t queue)
{
    work_add(node, WORK_REVIEW, queue);
}

void remote_notify(struct node *node, uint16_t queue, uint16_t peer, enum notice notice)
{
    if (peer == node->node || !peer_is_open(node, peer))
        return;
    remote_at(node, queue, peer)->notices |= (uint8_t)notice;
    peer_sends(node, queue, peer);
}

void remotes_notify(struct node *node, uint16_t queue, enum notice notice)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        remote_notify(node, queue, peer, notice);
}

uint64_t replica_last_place(const struct node *node, uint16_t queue)
{
    uint64_t place = 0;
    uint32_t entry;
    omap_floor(&node->arena, &replica_at(node, queue)->index, UINT64_MAX, &place, &entry);
    return place;
}

uint16_t queue_hint(const struct node *node, uint16_t queue)
{
    if (!queue_is_passive(node, queue))
        return queue_at(node, queue)->hint;
    const struct replica *replica = replica_at(node, queue);
    return replica->has_primary ? (uint16_t)(1 + replica->view.primary) : 0;
}

/* ---- the first review after a boot ---- */

static void replica_boot_first(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    view_initial(step->node, queue);
    view_store(step, queue);
    if (replica->first != step->node->node)
        return;
    replica->committed = replica->view.in_sync;
    replica->prepared = replica->had_primary = 1;
    role_take(step, queue, ROLE_PRIMARY);
}

void replica_boot(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica->booted)
        return;
    replica->booted = 1;
    role_take(step, queue, (replica->replicas >> node->node & 1) != 0 ? ROLE_SEEKING : ROLE_NONE);
    if (replica->view_end == 0 && node->first_boot) {
        replica_boot_first(step, queue);
    } else if (replica->view_end == 0) {
        mark_hit(&node->marks, MARK_DISK_LOST);
        replica->lost = 1;
    } else { /* the records that were read may not be safe yet */
        mark_if(&node->marks, MARK_RECOVERED_WITHOUT_POSITION, replica->unplaced);
        history_reset(node, queue, replica->view.data_epoch, replica->view.data_index);
        replica->view_unsafe = replica->data_unsafe = node->log.end;
        work_add(node, WORK_SYNC, queue);
        fsync_hurry(step);
    }
    replica->seen = replica->promised;
    if (node->nodes == 1)
        replica->candidacy = CANDIDACY_NOW;
    view_reported(step, queue, node->node, &replica->view);
}

/* ---- reviews ---- */

/* Whether this queue needs the election timer. */
static bool replica_seeks(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (replica->role == ROLE_PRIMARY)
        return (replica->view.in_sync & ~replica->absent & ~peer_open_mask(node)) != 0;
    return replica->role == ROLE_CANDIDATE || elect_is_possible(node, queue);
}

static void replica_review(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    replica_boot(step, queue);
    view_regained(step, queue);
    if (replica->role == ROLE_BACKUP && !replica->has_primary)
        role_take(step, queue, ROLE_SEEKING);
    if (replica->asked_epoch != 0 && !replica->has_primary) {
        uint64_t epoch = replica->asked_epoch;
        struct view view = replica->asked;
        replica->asked_epoch = 0;
        replica->asked = (struct view){0};
        elect_asked(step, queue, replica->asked_node, epoch, &view);
    }
    if (replica->role == ROLE_CANDIDATE)
        elect_count(step, queue);
    if (replica->role == ROLE_ELECT)
        elect_finish(step, queue);
    if (replica->role == ROLE_PRIMARY)
        view_settle(step, queue);
    if (replica->role == ROLE_PRIMARY && replica->leaves)
        hand_over(step, queue);
    if (replica->candidacy != CANDIDACY_NONE)
        elect_stand(step, queue);
    bool seeks = replica_seeks(node, queue);
    work_change(node, WORK_SEEK, queue, seeks && !replica->suspects);
    work_change(node, WORK_SUSPECT, queue, seeks && replica->suspects);
    peers_send(node, queue);
}

void replicas_review(struct step *step)
{
    struct node *node = step->node;
    for (uint32_t queue; (queue = work_next(node, WORK_REVIEW, 0)) != BITSET_NONE;) {
        if (!step_afford(step, REVIEW_OUTPUTS))
            return;
        work_done(node, WORK_REVIEW, queue);
        replica_review(step, (uint16_t)queue);
    }
}

/* ---- fsyncs ---- */

bool replica_awaits_sync(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    bool writes =
        replica->role == ROLE_PRIMARY && replica_is_quorum(replica) && replica->written < replica->view.data_index;
    return replica->data_unsafe != 0 || replica->view_unsafe != 0 || replica->batches.first.at != 0 || writes;
}

void replicas_syncing(struct node *node)
{
    for (uint32_t queue = 0; node->clustered && (queue = work_next(node, WORK_SYNC, queue)) != BITSET_NONE; queue++) {
        struct replica *replica = replica_at(node, queue);
        if (replica->role == ROLE_PRIMARY && replica_is_quorum(replica))
            replica->writing = replica->view.data_index;
    }
}

void replicas_synced(struct node *node)
{
    for (uint32_t queue = 0; node->clustered && (queue = work_next(node, WORK_SYNC, queue)) != BITSET_NONE; queue++) {
        struct replica *replica = replica_at(node, queue);
        if (replica->data_unsafe <= node->log.synced)
            replica->data_unsafe = 0;
        if (replica->role == ROLE_PRIMARY && replica_is_quorum(replica)) {
            replica->written = replica->writing;
            view_replicated(node, (uint16_t)queue);
        }
        if (replica->view_unsafe != 0 && replica->view_unsafe <= node->log.synced) {
            replica->view_unsafe = 0;
            replica_changed(node, (uint16_t)queue);
        }
        if (replica->batches.first.at != 0)
            work_add(node, WORK_CONFIRM, queue);
        work_change(node, WORK_SYNC, queue, replica_awaits_sync(node, (uint16_t)queue));
    }
}

/* ---- timers ---- */

/* Whether a timer is armed, and the queues that wait for it. */
static uint8_t *election_waits(struct node *node, enum broker_timer timer, enum work *ret_work)
{
    *ret_work = timer == BROKER_TIMER_SUSPICION ? WORK_SUSPECT : WORK_SEEK;
    return timer == BROKER_TIMER_SUSPICION ? &node->suspicion : &node->election;
}

void replicas_election_timer(struct node *node, enum broker_timer timer)
{
    enum work work;
    uint8_t *armed = election_waits(node, timer, &work);
    CHECK(*armed);
    *armed = 0;
    for (uint32_t queue = 0; (queue = work_next(node, work, queue)) != BITSET_NONE; queue++) {
        struct replica *replica = replica_at(node, queue);
        replica->retried = replica->suspects = 0;
        if (replica->role == ROLE_PRIMARY)
            replica->absent |= (uint16_t)~peer_open_mask(node);
        else
            replica->candidacy = CANDIDACY_NOW;
        replica_changed(node, (uint16_t)queue);
    }
}

/* Arms a timer with the range of the first queue that waits for it. */
static void election_arm_for(struct step *step, enum broker_timer timer, const struct replica *first)
{
    struct broker_output *output = step_output(step, OUTPUT_ARM);
    output->flags = OUTPUT_TIMEOUT;
    output->timer = (uint16_t)timer;
    output->u.arm.min_ns = first->suspects ? first->suspicion_min_ns : first->election_min_ns;
    output->u.arm.max_ns = first->suspects ? first->suspicion_max_ns : first->election_max_ns;
    if (replica_waits_to_stand(first))
        return;
    output->u.arm.min_ns = ELECTION_NS_MIN;
    output->u.arm.max_ns = ELECTION_NS_MAX;
}

static void election_arm(struct step *step, enum broker_timer timer, bool anew)
{
    struct node *node = step->node;
    enum work work;
    uint8_t *armed = election_waits(node, timer, &work);
    bool wanted = work_exists(node, work);
    if (wanted && (!*armed || anew))
        election_arm_for(step, timer, replica_at(node, work_next(node, work, 0)));
    else if (!wanted && *armed)
        step_output(step, OUTPUT_CANCEL)->timer = (uint16_t)timer;
    *armed = wanted;
}

void replicas_timers(struct step *step)
{
    election_arm(step, BROKER_TIMER_ELECTION, step->node->election_anew);
    election_arm(step, BROKER_TIMER_SUSPICION, false);
    step->node->election_anew = 0;
    primary_arm(step);
    peers_arm(peers_at(step->node), &step->out);
}
