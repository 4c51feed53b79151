/* The row of passive replication, and the decisions about one queue. To review a queue again has no effect.
 *
 * BROKER_TIMER_ELECTION runs while a queue has no primary and this node could become it, or while a primary waits for a
 * member of its in-sync set that has never connected. After the failure detector gave the primary up, the queue waits
 * for BROKER_TIMER_SUSPICION instead, usually longer. Later events do not shorten this wait, and a new primary ends it.
 * All queues that wait for a timer share it. */
#include "models/base/units.h"
#include "models/replication/passive_fall_back.h"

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
    work_add(node, WORK_SEND + peer, queue);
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
    omap_floor(&node->pool.arena, &queue_at(node, queue)->index, UINT64_MAX, &place, &entry);
    return place;
}

/* ---- configuration and recovery ---- */

static uint32_t operations_max(const struct broker_config *config)
{
    return config->operations_max > 0 ? config->operations_max : 1;
}

static uint64_t replica_bytes(const struct broker_config *config)
{
    return sizeof(struct replica) + config->nodes * sizeof(struct remote);
}

/* Each operation can keep a content, for which a canonical form borrows one more unit. */
static uint64_t passive_units(const struct broker_config *config)
{
    return units_for(replica_bytes(config)) + UNITS_OF(struct fall_back) +
           (uint64_t)operations_max(config) * (UNITS_OF(struct operation) + UNITS_OF(struct message) + 1);
}

static void passive_init(struct node *node, uint16_t queue, const struct broker_config *config,
                         const struct queue_config *settings)
{
    CHECK((settings->replicas >> settings->first & 1) != 0 && settings->replicas >> node->nodes == 0);
    CHECK(settings->min_in_sync <= node->nodes);
    bool falls_back = settings->fall_back_ns > 0 && settings->confirm_after != CONFIRM_AFTER_PRIMARY;
    leadership_at(node, queue)->state =
        node_reserve(node, replica_bytes(config) + falls_back * sizeof(struct fall_back));
    struct replica *replica = replica_at(node, queue);
    replica->falls_back = falls_back;
    if (falls_back)
        fall_back_at(node, queue)->after_ns = settings->fall_back_ns;
    CHECK(ring_init(&node->pool.arena, &replica->ring, UNITS_OF(struct operation), operations_max(config)));
    replica->replicas = settings->replicas;
    replica->first = settings->first;
    replica->confirm_after = settings->confirm_after;
    replica->catch_up = settings->catch_up;
    replica->delivers_committed = settings->delivers_committed;
    replica->unclean = settings->unclean;
    replica->ship_every_ns = settings->ship_every_ns;
    replica->ship_delay_ns = settings->ship_delay_ns;
    replica->election_min_ns = settings->election_min_ns;
    replica->election_max_ns = settings->election_max_ns;
    replica->suspicion_min_ns = settings->suspicion_min_ns;
    replica->suspicion_max_ns = settings->suspicion_max_ns;
    replica->min_in_sync = (uint8_t)settings->min_in_sync;
    log_pin_size(node, queue, 1);
}

/* The newest VIEW contains the promise, the view and the position of this node at that time. The numbered records
 * behind it continue the position; they have the low half of their number. */
static enum refuse_reason passive_recover(struct node *node, const struct record *record)
{
    struct replica *replica = replica_at(node, record->queue);
    if (record->kind != RECORD_VIEW) {
        if (record->flags & RECORD_OPERATION)
            replica->view.data_index += (uint32_t)(record->index - replica->view.data_index);
        return leadership_at(node, record->queue)->durable ? log_replay(node, record) : REFUSE_CORRUPT;
    }
    if (record->index > node->nodes)
        return REFUSE_CORRUPT;
    replica->view = record->view;
    replica->promised = record->place;
    replica->voted = (uint16_t)record->index;
    replica->unplaced = (record->flags & RECORD_COPYING) != 0;
    replica->lost = (record->flags & RECORD_LOST) != 0;
    log_pin(node, record->queue, node->log.end - record->length);
    return REFUSE_NOTHING;
}

static void passive_recovered(struct node *node, uint16_t queue, bool first)
{
    replica_at(node, queue)->founds = first;
    replica_changed(node, queue);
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
    replica->had_primary = 1;
    leadership_at(step->node, queue)->next_place = 1;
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
    if (replica->promised == 0 && replica->founds) {
        replica_boot_first(step, queue);
    } else if (replica->promised == 0) {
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
    replica->founds = 0;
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
        return (replica->view.in_sync & ~replica->absent & ~nodes_present(node)) != 0;
    return replica->role == ROLE_CANDIDATE || elect_is_possible(node, queue);
}

static void replica_review(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    replica_boot(step, queue);
    if (replica->role == ROLE_BACKUP && !replica_is_led(node, replica))
        role_take(step, queue, ROLE_SEEKING);
    if (replica->role == ROLE_SEEKING && replica_is_led(node, replica))
        role_take(step, queue, ROLE_BACKUP);
    if (replica->asked_epoch != 0 && !replica_is_led(node, replica)) {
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
    if (replica->role == ROLE_PRIMARY && replica->falls_back)
        fall_back_review(step, queue);
    if (replica->role == ROLE_PRIMARY && replica->leaves)
        hand_over(step, queue);
    if (replica->candidacy != CANDIDACY_NONE)
        elect_stand(step, queue);
    bool seeks = replica_seeks(node, queue);
    work_change(node, WORK_SEEK, queue, seeks && !replica->suspects);
    work_change(node, WORK_SUSPECT, queue, seeks && replica->suspects);
    peers_send(node, queue);
    if (replica->sweeping != SWEEP_NONE && replica->sweeping != SWEEP_RECEIVES)
        follow_sweep(step, queue);
}

/* ---- fsyncs ---- */

static void passive_syncing(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    replica->writing = replica->owes ? 1 + replica->view.data_index : 0;
}

static void passive_synced(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    if (replica->data_unsafe <= node->log.synced)
        replica->data_unsafe = 0;
    if (replica->view_unsafe != 0 && replica->view_unsafe <= node->log.synced) {
        replica->view_unsafe = 0;
        replica_changed(node, queue);
    }
    follow_synced(node, queue);
    work_change(node, WORK_SYNC, queue, replica->data_unsafe != 0 || replica->view_unsafe != 0);
}

/* ---- timers ---- */

static void passive_timeout(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    replica->retried = replica->suspects = 0;
    if (replica->role == ROLE_PRIMARY)
        replica->absent |= (uint16_t)~nodes_present(node);
    else
        replica->candidacy = CANDIDACY_NOW;
    replica_changed(node, queue);
}

static struct wait passive_wait(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (!replica_waits_to_stand(replica))
        return (struct wait){ELECTION_NS_MIN, ELECTION_NS_MAX};
    return replica->suspects ? (struct wait){replica->suspicion_min_ns, replica->suspicion_max_ns}
                             : (struct wait){replica->election_min_ns, replica->election_max_ns};
}

/* ---- the row ---- */

static void passive_view(const struct node *node, uint16_t queue, struct queue_view *view)
{
    const struct replica *replica = replica_at(node, queue);
    view->epoch = replica->view.epoch;
    view->in_sync = replica->role == ROLE_PRIMARY ? replica->committed : 0;
    view->role = replica->role;
    view->paused = replica->paused;
    view->leaves = replica->leaves;
}

static void passive_end(struct node *node, uint16_t queue)
{
    history_reset(node, queue, 0, 0);
    seqset_clear(&node->pool.arena, &replica_at(node, queue)->kept);
}

static void passive_move(struct mover *mover, struct node *node, uint16_t queue, uint64_t by)
{
    struct replica *replica = replica_at(node, queue);
    mover_map(mover, &replica->kept.runs, 0, 0, NULL, NULL);
    mover_ring(mover, &replica->ring);
    for (uint32_t i = 0; i < replica->ring.count; i++)
        content_move(mover, &((struct operation *)ring_item(mover->to, &replica->ring, i))->content);
    replica->view_unsafe = position_lowered(replica->view_unsafe, by);
    replica->data_unsafe = position_lowered(replica->data_unsafe, by);
}

const struct mode passive_mode = {
    .units = passive_units,
    .init = passive_init,
    .recover = passive_recover,
    .recovered = passive_recovered,
    .record = passive_record,
    .peer = passive_peer,
    .view = passive_view,
    .receive = passive_receive,
    .send = passive_send,
    .syncing = passive_syncing,
    .synced = passive_synced,
    .wait = passive_wait,
    .timeout = passive_timeout,
    .hand_over = passive_hand_over,
    .end = passive_end,
    .move = passive_move,
    .review = replica_review,
    .checkpoint = view_append,
};
