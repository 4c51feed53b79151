/* Implements the replication mode (mode.h) of quorum queues, which use Raft: it passes the events of a simulated node
 * to models/raft, and reports the node's role to the broker.
 *
 * A new leader serves when its first entry is committed, because only then does it know all that its predecessors have
 * committed. A leader that has lost the connections to a majority pauses, and continues when they return. It steps down
 * only if it still has a follower, whose vote the others may need.
 *
 * A `patient` replica waits long after a pre-vote that has found no majority, as in Ra (pre_vote/3 in
 * ra_server_proc.erl, 2.17.2). So the next election usually begins with the first timeout of a node that returns. */
#include "models/replication/quorum_consumer_list.h"

#define ENTRIES_MIN 16U /* half of them are for the first entries of leaders that commit nothing */
#define STRIDE_MAX 16U
#define ENTRIES_SPARE 240U /* for more such leaders, if a scenario shortens the log */

/* ---- configuration ---- */

static struct raft_config raft_config_of(const struct broker_config *config)
{
    uint32_t entries = config->operations_max > ENTRIES_MIN ? config->operations_max : ENTRIES_MIN;
    return (struct raft_config){.node = config->node,
                                .nodes = config->nodes,
                                .entries_max = entries,
                                /* the send window of the connection is the limit */
                                .window = config->operations_grow ? UINT32_MAX : entries,
                                .spare = config->sizes.operations != 0 ? ENTRIES_SPARE : 0,
                                .speculative = 1};
}

static uint64_t quorum_bytes(const struct broker_config *config)
{
    return sizeof(struct quorum) + config->nodes * sizeof(struct outgoing_copy) +
           sender_pages(config->nodes) * sizeof(struct sender_page);
}

static uint64_t consumer_list_bytes(uint32_t nodes)
{
    return sizeof(struct consumer_list) + nodes * sizeof(uint64_t);
}

static uint64_t quorum_units(const struct broker_config *config)
{
    struct raft_config raft = raft_config_of(config);
    return (uint64_t)units_for(quorum_bytes(config) + consumer_list_bytes(NODES_MAX)) + raft_units(&raft);
}

static void quorum_init(struct node *node, uint16_t queue, const struct broker_config *config,
                        const struct queue_config *settings)
{
    CHECK((settings->replicas >> settings->first & 1) != 0 && settings->replicas <= nodes_below(node->nodes));
    struct raft_config raft = raft_config_of(config);
    bool has_consumer_list = settings->rules.single_active != 0;
    leadership_at(node, queue)->state =
        node_reserve(node, quorum_bytes(config) + has_consumer_list * consumer_list_bytes(node->nodes));
    queue_at(node, queue)->lends = 1;
    struct quorum *quorum = quorum_at(node, queue);
    quorum->election = (struct wait){settings->election_min_ns, settings->election_max_ns};
    quorum->suspicion = (struct wait){settings->suspicion_min_ns, settings->suspicion_max_ns};
    quorum->replicas = raft.members = settings->replicas;
    quorum->has_consumer_list = has_consumer_list;
    quorum->founder = settings->first;
    quorum->forgetful = !settings->durable || !fsync_before_confirm(settings->fsync);
    quorum->stride = STRIDE_MAX;
    while (quorum->stride > raft.entries_max / 4)
        quorum->stride /= 2;
    raft.commit_lag = STRIDE_MAX;
    raft.pre_vote = !settings->hasty;
    raft.votes_by_log = settings->votes_by_log;
    raft.patient = quorum->patient = settings->patient != 0;
    quorum->backs_off = settings->backs_off;
    quorum->raft = raft_init(&node->pool.arena, &raft);
    CHECK(quorum->raft != 0);
}

/* ---- roles ---- */

static uint16_t trusted_leader(const struct node *node, const struct raft_view *view)
{
    return view->leader != 0 && (node->suspected >> (view->leader - 1) & 1) ? 0 : view->leader;
}

/* A node that is still suspected when it becomes known as the leader has just been heard, so clients can use it. */
static uint16_t usable_leader(const struct node *node, struct quorum *quorum, const struct raft_view *view)
{
    if (quorum->silent != view->leader || trusted_leader(node, view) != 0)
        quorum->silent = 0;
    return quorum->silent != 0 ? 0 : view->leader;
}

/* Term 1 has no first entry, because it has no predecessor. */
static bool has_begun(const struct node *node, const struct raft *raft, const struct raft_view *view)
{
    return view->term == 1 || raft_applied_term(raft, &node->pool.arena) == view->term;
}

static enum broker_role role_of(const struct node *node, const struct quorum *quorum, const struct raft_view *view)
{
    if (view->role == RAFT_LEADER)
        return has_begun(node, quorum_raft(node, quorum), view) ? ROLE_LEADER : ROLE_ELECT;
    if (!(quorum->replicas >> node->node & 1))
        return ROLE_NONE;
    if (view->role == RAFT_CANDIDATE)
        return ROLE_CANDIDATE;
    return trusted_leader(node, view) != 0 ? ROLE_FOLLOWER : ROLE_SEEKING;
}

static void role_observe(struct step *step, uint16_t queue, enum broker_role role, uint64_t term)
{
    struct quorum *quorum = quorum_at(step->node, queue);
    if (role == quorum->role && term == quorum->term && quorum->booted)
        return;
    quorum->role = (uint8_t)role;
    quorum->term = (uint32_t)term;
    role_encode(step_report(step, OBSERVE_ROLE, queue),
                (struct observed_role){.role = role, .term = term, .in_sync = quorum->replicas});
}

/* Without an fsync before the confirm, the status of a delivered message can be lost. So every message of an earlier
 * leader carries the redelivered flag. */
static void lead_begin(struct step *step, uint16_t queue, uint64_t last)
{
    struct quorum *quorum = quorum_at(step->node, queue);
    CHECK(leadership_at(step->node, queue)->stage < LEAD_ACTIVE);
    for (uint32_t page = 0; page < sender_pages(step->node->nodes); page++)
        sender_page_at(step->node, queue, page)->entered = sender_page_at(step->node, queue, page)->committed;
    queue_at(step->node, queue)->doubted = last;
    leadership_at(step->node, queue)->next_place = last + 1;
    step_touch(step, queue);
    if (quorum->has_consumer_list)
        consumer_list_lead_begin(step->node, queue);
}

/* The successor must have all entries on its disk, which a last entry brings about. */
static void lead_hand_over(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    struct leadership *leadership = leadership_at(node, queue);
    if (!leadership->accepts && !quorum->lost_connection)
        return;
    if (leadership->accepts && quorum->awaited + 1 < leadership->next_place &&
        leadership->committed + 1 < leadership->next_place)
        quorum_propose_nothing(step, queue);
    quorum->hands_over = 0;
    if (!quorum->lost_connection && raft_hand_over(quorum_raft(node, quorum)))
        leadership->accepts = 0;
    work_add(node, WORK_REVIEW, queue);
}

static void lead_advance(struct node *node, uint16_t queue, const struct raft *raft, bool transfers)
{
    struct leadership *leadership = leadership_at(node, queue);
    bool accepts = !raft_wants_room(raft) && !transfers;
    if (accepts && !leadership->accepts)
        work_add(node, WORK_SERVE, queue);
    leadership->accepts = accepts;
    if (leadership->committed == raft_applied(raft))
        return;
    leadership->committed = raft_applied(raft);
    work_add(node, WORK_RELEASE, queue);
}

static void lead_review(struct step *step, uint16_t queue, const struct raft_view *view)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    CHECK(view->role == RAFT_LEADER && view->leader == 1 + node->node);
    bool begins = leadership_at(node, queue)->stage < LEAD_ACTIVE;
    if (begins) {
        lead_begin(step, queue, view->last);
        role_observe(step, queue, ROLE_LEADER, view->term);
    }
    mark_if(&node->marks, MARK_LEADER_PAUSES, quorum->lost_connection);
    mark_if(&node->marks, MARK_LEADER_RESUMES, !quorum->lost_connection && quorum->role == ROLE_SEEKING);
    role_observe(step, queue, quorum->lost_connection ? ROLE_SEEKING : ROLE_LEADER, view->term);
    bool serves = !quorum->lost_connection && !view->leaves;
    leadership_set(node, queue, serves ? LEAD_SERVING : LEAD_ACTIVE, view->leader, view->term);
    lead_advance(node, queue, quorum_raft(node, quorum), view->leaves);
    if (quorum->has_consumer_list)
        consumer_list_lead_review(step, queue);
    if (quorum->hands_over)
        lead_hand_over(step, queue);
}

static void timer_review(struct node *node, uint16_t queue, const struct raft_view *view)
{
    struct quorum *quorum = quorum_at(node, queue);
    bool anew, wants = raft_wants_timer(quorum_raft(node, quorum), &anew);
    if (view->role == RAFT_LEADER && !view->leaves)
        wants = quorum->lost_connection && (node->open & quorum->replicas) != 0;
    if (trusted_leader(node, view) != 0) /* a follower that doubts its leader waits as long as after a suspicion */
        quorum->suspects = wants && view->role != RAFT_LEADER;
    else if (quorum->patient && view->role != RAFT_FOLLOWER)
        quorum->suspects = view->role == RAFT_PRE_CANDIDATE;
    else if (view->role == RAFT_FOLLOWER && view->leader != 0) /* or two that suspect each other would lead in turn */
        quorum->suspects |= quorum->suspicion.min_ns > quorum->election.min_ns;
    if (anew && quorum->suspicion.min_ns < quorum->election.min_ns) /* a voter gives its candidate a whole timeout */
        quorum->suspects = 0;
    if (!wants || view->role == RAFT_LEADER)
        quorum->stood = quorum->doublings = 0;
    node->election_anew |= anew;
    work_change(node, WORK_SEEK, queue, wants && !quorum->suspects);
    work_change(node, WORK_SUSPECT, queue, wants && quorum->suspects);
}

/* The records that a recovery has read may not be safe yet. */
static void boot(struct step *step, uint16_t queue, const struct raft_view *view)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    role_observe(step, queue, (quorum->replicas >> node->node & 1) ? ROLE_SEEKING : ROLE_NONE, view->term);
    quorum->booted = 1;
    mark_if(&node->marks, MARK_RECOVERED_WITHOUT_POSITION, view->voided);
    if (view->last != 0)
        quorum_observe_place(step, queue, PLACED_BY_COPY, view->last_term, view->last);
    if (raft_wants_sync(quorum_raft(node, quorum))) {
        work_add(node, WORK_SYNC, queue);
        fsync_hurry(step);
    }
}

/* A deposed leader gives up its consumers before it performs an entry of its successor. */
static void lead_end(struct node *node, uint16_t queue)
{
    struct quorum *quorum = quorum_at(node, queue);
    mark_if(&node->marks, MARK_DEPOSED_BEFORE_SERVING, leadership_at(node, queue)->stage == LEAD_ELECTED);
    leadership_set(node, queue, LEAD_NONE, 0, 0);
    quorum_forget_entered(node, queue);
    quorum->awaited = quorum->lost_connection = quorum->hands_over = 0;
    if (quorum->has_consumer_list)
        consumer_list_lead_end(node, queue);
}

static void quorum_review(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    struct raft_view view = raft_view(raft, &node->pool.arena);
    if (!quorum->booted)
        boot(step, queue, &view);
    if (view.role != RAFT_LEADER && leadership_at(node, queue)->stage != LEAD_NONE)
        lead_end(node, queue);
    quorum_commit(step, queue);
    if (raft_must_undo(raft)) {
        quorum_undo(step, queue);
        work_add(node, WORK_REVIEW, queue);
    }
    quorum_copy_review(step, queue);
    quorum->lost_connection = quorum->lost_connection && view.role == RAFT_LEADER && !raft_reaches_majority(raft);
    enum broker_role role = role_of(node, quorum, &view);
    if (role == ROLE_LEADER) {
        lead_review(step, queue, &view);
    } else {
        role_observe(step, queue, role, view.term);
        leadership_set(node, queue, role == ROLE_ELECT ? LEAD_ELECTED : LEAD_NONE, usable_leader(node, quorum, &view),
                       view.term);
    }
    timer_review(node, queue, &view);
    if (quorum->damage.stage != DAMAGE_NONE)
        quorum_damage_review(step, queue);
    raft_move_marks(raft, &node->marks);
    peers_send(node, queue, UINT64_MAX);
}

/* ---- events ---- */

static void quorum_peer(struct node *node, uint16_t queue, uint16_t peer, enum peer_event event)
{
    struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    if (event != PEER_CONNECTED && event != PEER_TRUSTED && leadership_at(node, queue)->leader == 1 + peer) {
        /* Equal waits need no distinction, which would only multiply the states of a check. */
        quorum->suspects =
            event != PEER_CLOSED && memcmp(&quorum->election, &quorum->suspicion, sizeof(struct wait)) != 0;
        quorum->silent = (uint8_t)(1 + peer);
        leadership_set(node, queue, LEAD_NONE, 0, 0);
    }
    if (event == PEER_CONNECTED) {
        raft_connected(raft, peer);
        quorum->damage.forgot = 0; /* the roll call begins again */
    } else if (event == PEER_SUSPECTED || event == PEER_TRUSTED) {
        raft_suspect(raft, peer, event == PEER_SUSPECTED);
    } else {
        raft_disconnected(raft, peer);
        quorum->lost_connection = 1;
    }
    work_add(node, WORK_REVIEW, queue);
}

/* Whether this message can only add or commit entries, as most do. It then needs no whole review. */
static bool is_routine(const struct node *node, uint16_t queue, uint16_t peer, const struct raft_message *message)
{
    const struct leadership *leadership = leadership_at(node, queue);
    bool distrusts = quorum_at(node, queue)->suspects && !(node->suspected >> peer & 1);
    if (message->term != leadership->term || message->flags != 0)
        return false;
    if (message->kind == RAFT_ENTRY)
        return leadership->leader == 1 + peer && !distrusts;
    return message->kind == RAFT_APPENDED && leadership->stage == LEAD_SERVING && !quorum_at(node, queue)->hands_over &&
           leadership->hidden == 0;
}

static void raft_message_receive(struct step *step, uint16_t queue, uint16_t peer, const struct raft_message *message)
{
    struct node *node = step->node;
    struct raft *raft = quorum_raft(node, quorum_at(node, queue));
    uint64_t last = raft_last(raft), applied = raft_applied(raft);
    if (message->kind == RAFT_TERM && quorum_at(node, queue)->damage.stage != DAMAGE_NONE)
        quorum_damage_hear(step, queue, peer, message);
    raft_receive(raft, &node->pool.arena, peer, message);
    if (!is_routine(node, queue, peer, message) || (message->kind == RAFT_ENTRY && raft_last(raft) == last)) {
        quorum_review(step, queue);
        if (raft_wants_sync(raft)) /* the leader may wait for entries that had no fsync of their own */
            quorum_want_sync(node, queue);
        return;
    }
    quorum_commit(step, queue);
    work_add(node, WORK_SEND + peer, queue);
    if (message->kind == RAFT_ENTRY || raft_applied(raft) == applied)
        return;
    lead_advance(node, queue, raft, false);
    peers_send(node, queue, UINT64_MAX);
}

/* Whether a node with a full memory refuses this message. A copy cannot succeed there, so it does not begin either. */
static bool needs_memory(const struct quorum_message *message)
{
    if (message->kind == QUORUM_RAFT)
        return message->raft.kind == RAFT_ENTRY && quorum_entry_of(&message->raft.entry).change.kind == QUORUM_ENTER;
    return message->kind == QUORUM_COPY_BEGIN || message->kind == QUORUM_COPY_MESSAGE ||
           message->kind == QUORUM_COPY_END;
}

static bool quorum_receive(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct quorum_message message;
    CHECK(peer < node->nodes && peer != node->node);
    if (!quorum_decode(frame, &message))
        return false;
    if (pool_is_full(&node->pool) && needs_memory(&message)) {
        node->full = 1;
        return false;
    }
    if (bitset_has(work_set(node, WORK_REVIEW), queue))
        quorum_review(step, queue);
    if (message.kind == QUORUM_RAFT) {
        raft_message_receive(step, queue, peer, &message.raft);
    } else {
        quorum_copy_receive(step, queue, peer, &message);
        quorum_review(step, queue);
    }
    return true;
}

static bool quorum_send(struct step *step, uint16_t queue, uint16_t peer)
{
    struct node *node = step->node;
    struct raft *raft = quorum_raft(node, quorum_at(node, queue));
    struct quorum_message message;
    if (!raft_next_message(raft, &node->pool.arena, peer, &message.raft)) {
        raft_move_marks(raft, &node->marks);
        return quorum_copy_send(step, queue, peer);
    }
    if (message.raft.kind == RAFT_TERM && quorum_at(node, queue)->damage.stage != DAMAGE_NONE)
        quorum_damage_report(node, queue, &message.raft);
    message.kind = QUORUM_RAFT;
    quorum_encode(&message, queue, frame_for_peer(step, peer));
    return true;
}

static void quorum_syncing(struct node *node, uint16_t queue)
{
    raft_syncing(quorum_raft(node, quorum_at(node, queue)));
}

static void quorum_synced(struct node *node, uint16_t queue)
{
    const struct quorum *quorum = quorum_at(node, queue);
    struct raft *raft = quorum_raft(node, quorum);
    raft_synced(raft, &node->pool.arena);
    if (!raft_wants_sync(raft))
        work_done(node, WORK_SYNC, queue);
    if (quorum->role == ROLE_FOLLOWER && quorum->damage.stage == DAMAGE_NONE)
        peers_send(node, queue, UINT64_MAX);
    else
        work_add(node, WORK_REVIEW, queue);
}

static struct wait quorum_wait(const struct node *node, uint16_t queue)
{
    const struct quorum *quorum = quorum_at(node, queue);
    if (quorum->suspects)
        return quorum->suspicion;
    return (struct wait){quorum->election.min_ns << quorum->doublings, quorum->election.max_ns << quorum->doublings};
}

static void quorum_timeout(struct node *node, uint16_t queue)
{
    struct quorum *quorum = quorum_at(node, queue);
    bool reaches_majority =
        2 * bits_count((node->open | node_bit(node->node)) & quorum->replicas) > bits_count(quorum->replicas);
    if (quorum->backs_off && reaches_majority && quorum->stood && quorum->doublings < ELECTION_DOUBLINGS_MAX)
        quorum->doublings++;
    quorum->stood = quorum->backs_off;
    quorum->suspects = 0;
    raft_timeout(quorum_raft(node, quorum), &node->pool.arena);
    leadership_at(node, queue)->accepts = 0; /* it may have stepped down */
    work_add(node, WORK_REVIEW, queue);
}

/* Ra elects a successor only when the leader has stopped, and so none if the others are no majority. */
static void quorum_hand_over(struct node *node, uint16_t queue)
{
    struct quorum *quorum = quorum_at(node, queue);
    if (quorum->patient && 2 * bits_count(node->open & quorum->replicas) <= bits_count(quorum->replicas))
        return;
    quorum->hands_over = 1;
    work_add(node, WORK_REVIEW, queue);
}

bool replication_preview(const struct node *node, const struct frame *frame, struct preview *ret_preview)
{
    struct quorum_message message;
    uint16_t queue = addressed_queue(frame);
    CHECK(queue_at(node, queue)->lends);
    if (!quorum_decode(frame, &message) || message.kind != QUORUM_RAFT ||
        (message.raft.kind != RAFT_APPEND && message.raft.kind != RAFT_ENTRY))
        return false;
    *ret_preview = (struct preview){.committed = message.raft.commit};
    if (message.raft.kind != RAFT_ENTRY || message.raft.index != raft_last(quorum_raft(node, quorum_at(node, queue))))
        return true;
    union quorum_entry entry = quorum_entry_of(&message.raft.entry);
    struct entry_ref ref = {0};
    if (entry.change.kind == QUORUM_STATUS && !status_is_lent(entry.change.before, node->node))
        ref = queue_find(&node->pool, queue_at(node, queue), entry.change.place);
    if ((entry.change.kind != QUORUM_ENTER && ref.at == 0) || !status_is_lent(entry.change.status, node->node))
        return true;
    ret_preview->lending = message.raft.index + 1;
    ret_preview->message = ref.at != 0 ? entry_copy(&node->pool, entry_at(&node->pool, ref)) : entry.message;
    ret_preview->message.failures = status_failures(entry.change.status);
    message_unstamp(&ret_preview->message);
    return true;
}

/* ---- the row ---- */

static void quorum_view(const struct node *node, uint16_t queue, struct queue_view *view)
{
    const struct quorum *quorum = quorum_at(node, queue);
    struct raft_view raft = raft_view(quorum_raft(node, quorum), &node->pool.arena);
    view->role = quorum->booted ? (uint8_t)role_of(node, quorum, &raft) : ROLE_NONE;
    view->epoch = raft.term;
    view->known_leader = (uint8_t)raft.leader;
    view->in_sync = view->role == ROLE_LEADER ? quorum->replicas : 0;
    view->paused = view->role == ROLE_LEADER && quorum->lost_connection;
    view->leaves = quorum->hands_over || raft.leaves;
    view->pending = quorum_pinned(node, queue);
    view->stored = raft.lost || raft.voided ? 0 : raft.last;
    view->committed = raft.committed;
    view->crowded = view->role == ROLE_LEADER && raft_wants_room(quorum_raft(node, quorum));
    for (uint16_t peer = 0; view->role == ROLE_LEADER && peer < node->nodes; peer++)
        view->overrun |= raft_needs_copy(quorum_raft(node, quorum), peer, &(uint64_t){0}) &&
                         raft.last >= raft_capacity(quorum_raft(node, quorum));
}

static void quorum_end(struct node *node, uint16_t queue)
{
    seqset_clear(&node->pool.arena, &quorum_at(node, queue)->incoming.kept);
    if (!quorum_at(node, queue)->has_consumer_list)
        return;
    consumer_list_lead_end(node, queue);
    consumer_list_clear(node, queue);
}

static void quorum_move(struct mover *mover, struct node *node, uint16_t queue, uint64_t by)
{
    struct quorum *quorum = quorum_at(node, queue);
    raft_move(mover, quorum_raft(node, quorum));
    mover_map(mover, &quorum->incoming.kept.runs, 0, 0, NULL, NULL);
    if (quorum->has_consumer_list)
        consumer_list_move(mover, consumer_list_at(node, queue));
    quorum->checkpoint_at = position_lowered(quorum->checkpoint_at, by);
    leadership_at(node, queue)->relied = 0;
}

const struct mode quorum_mode = {
    .units = quorum_units,
    .init = quorum_init,
    .recover = quorum_recover,
    .recovered = quorum_recovered,
    .discard = quorum_damaged,
    .repair = quorum_repair,
    .record = quorum_record,
    .peer = quorum_peer,
    .view = quorum_view,
    .receive = quorum_receive,
    .review = quorum_review,
    .send = quorum_send,
    .syncing = quorum_syncing,
    .synced = quorum_synced,
    .wait = quorum_wait,
    .timeout = quorum_timeout,
    .hand_over = quorum_hand_over,
    .checkpoint = quorum_checkpoint,
    .end = quorum_end,
    .move = quorum_move,
};
