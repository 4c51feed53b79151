/* Elections: which node can become the primary, and how a majority agrees on it.
 *
 * Only a member of the recorded in-sync set can be elected, because it has all confirmed messages (passive_view.c).
 * When a majority has lost the primary, the other member with the lowest number and an open connection asks for votes
 * at once. All other members wait for BROKER_TIMER_ELECTION, and ask if there is still no primary. All members wait if
 * the configuration has a time for this, as in Kafka.
 *
 * A node that loses only its own connection, or returns after an interruption, must not depose a primary that the
 * others follow. So a node asks for votes only if a majority reports that it has no primary (the pre-vote of Raft,
 * Ongaro 2014, 9.6; FRAME_JOIN contains this report).
 *
 * A candidate promises itself a higher epoch and votes for itself, and asks when this is safe. Each node votes at most
 * once in an epoch, and answers when its vote is safe. It refuses a candidate whose view is older than its own, or that
 * is not in the in-sync set of the view that it presents. A member of that set also refuses a candidate that is behind
 * it, and then asks for votes itself. A node that still follows a primary keeps the request until it loses the primary.
 *
 * A majority of all nodes elects. The new in-sync set contains the members of the old one that voted; the others are
 * not waited for. With CONFIRM_AFTER_ONE, only two members may have a confirmed message. Then all members but one must
 * vote, and a member that lost its disk counts as absent, unless all members voted. The new set then contains only
 * members that are as complete as the new primary, because any of them could be the next one.
 *
 * An unclean election, if the queue permits it, chooses any replica when no member of the in-sync set is present.
 *
 * With PARTITION_IGNORE, none of this applies: the member whose turn it is takes over with an epoch of its own (one
 * modulo the number of nodes), so that positions stay unique. After a boot it first waits for all other members. It
 * also waits while a connected node follows a primary. Otherwise two nodes that reach a third, but not each other,
 * would depose each other for ever. */
#include "models/replication/passive.h"

bool elect_is_possible(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    bool unclean = replica->unclean && !node->ignores && (replica->view.in_sync & nodes_present(node)) == 0;
    bool member = (unclean ? replica->replicas : replica->replicas & replica->view.in_sync) >> node->node & 1;
    return replica->booted && member && replica->view.epoch != 0 && replica->view.data_epoch != 0 && !replica->lost &&
           !replica_is_led(node, replica) && !role_leads(replica) && replica->sweeping == SWEEP_NONE;
}

/* The member whose turn it is; NODES_MAX: none. The last primary comes last. */
static uint16_t elect_next_in_turn(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t present = replica->view.in_sync & (uint32_t)nodes_present(node);
    uint32_t others = present & ~(1u << replica->view.primary);
    if (present == 0)
        return NODES_MAX;
    return (uint16_t)__builtin_ctz(others != 0 ? others : present);
}

/* Connected nodes that have reported that they have no primary. */
static uint32_t nodes_without_primary(const struct node *node, uint16_t queue)
{
    uint32_t mask = 1u << node->node;
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        uint8_t flags = remote_at(node, queue, peer)->flags & (REMOTE_MET | REMOTE_LED);
        mask |= (uint32_t)(flags == REMOTE_MET) << peer;
    }
    return mask & nodes_present(node);
}

/* Whether a connected node has reported that it follows a primary. */
static bool others_have_primary(const struct node *node, uint16_t queue)
{
    for (uint16_t peer = 0; peer < node->nodes; peer++)
        if ((remote_at(node, queue, peer)->flags & REMOTE_LED) != 0 && !(node->suspected >> peer & 1))
            return true;
    return false;
}

static bool elect_may_stand(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t open = nodes_present(node);
    bool next = elect_next_in_turn(node, queue) == node->node, waited = replica->candidacy == CANDIDACY_NOW;
    bool in_turn = next && !replica_waits_to_stand(replica);
    if (node->ignores)
        return (in_turn || (next && waited)) && !others_have_primary(node, queue) &&
               (replica->had_primary || (replica->view.in_sync & ~open) == 0);
    return (in_turn || waited) && voters_suffice(node, nodes_without_primary(node, queue));
}

static uint64_t elect_epoch(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint64_t epoch = (replica->seen > replica->promised ? replica->seen : replica->promised) + 1;
    while (node->ignores && epoch % node->nodes != node->node)
        epoch++;
    return epoch;
}

/* Messages without a position become the beginning of a new history. Its position is not below any place. */
static void history_restart(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    uint64_t index = replica->view.data_index, place = replica_last_place(node, queue);
    mark_hit(&node->marks, MARK_ELECTED_WITHOUT_POSITION);
    replica->unplaced = 0;
    history_reset(node, queue, replica->promised, index > place ? index : place);
}

static void elected(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool one = replica->confirm_after == CONFIRM_AFTER_ONE;
    uint32_t with = one ? replica->as_complete : replica->with_data;
    if (node->ignores)
        with = nodes_present(node);
    if (replica->unplaced)
        history_restart(node, queue);
    replica->view.epoch = replica->promised;
    replica->view.version = 0;
    replica->view.in_sync = (uint16_t)((replica->view.in_sync & with) | 1u << node->node);
    replica->view.primary = node->node;
    replica->granted = replica->with_data = replica->as_complete = replica->recorded = 0;
    replica->candidacy = CANDIDACY_NONE;
    replica->had_primary = 1;
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        remote->notices &= (uint8_t) ~(NOTICE_ASK | NOTICE_JOIN);
        remote->flags &= REMOTE_MET | REMOTE_LED;
        remote->state = REMOTE_WAITS;
        remote->acked = 0;
    }
    role_take(step, queue, ROLE_ELECT);
    view_store(step, queue);
    remotes_notify(node, queue, NOTICE_RECORD);
}

void elect_stand(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica_is_led(node, replica) || role_leads(replica))
        replica->candidacy = CANDIDACY_NONE;
    if (replica->candidacy == CANDIDACY_NONE || !elect_is_possible(node, queue) || !elect_may_stand(node, queue))
        return;
    follow_lost(node, queue);
    replica->candidacy = CANDIDACY_NONE;
    replica->suspects = 0;
    view_promise(node, queue, elect_epoch(node, queue), (uint16_t)(1 + node->node));
    replica->granted = replica->with_data = replica->as_complete = 0;
    if (node->ignores) {
        elected(step, queue);
        return;
    }
    if (replica->role != ROLE_CANDIDATE)
        role_take(step, queue, ROLE_CANDIDATE);
    view_store(step, queue);
    replica_changed(node, queue);
}

/* ---- votes ---- */

static bool candidate_is_eligible(const struct node *node, uint16_t queue, uint16_t peer, const struct view *view)
{
    const struct replica *replica = replica_at(node, queue);
    bool unclean = replica->unclean && (view->in_sync & nodes_present(node)) == 0;
    return !view_older(view, &replica->view) && (unclean || (view->in_sync >> peer & 1) != 0);
}

/* Whether this voter is a member and has operations that the candidate lacks. */
static bool candidate_is_behind(const struct node *node, uint16_t queue, const struct view *view)
{
    const struct replica *replica = replica_at(node, queue);
    return (view->in_sync >> node->node & 1) != 0 && position_behind(view, &replica->view);
}

static void elect_grant(struct step *step, uint16_t queue, uint16_t peer, uint64_t epoch)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica->role == ROLE_CANDIDATE)
        role_step_down(step, queue);
    follow_lost(node, queue);
    view_promise(node, queue, epoch, (uint16_t)(1 + peer));
    replica->candidacy = CANDIDACY_NONE;
    node->election_anew = 1;
    view_store(step, queue);
    remote_notify(node, queue, peer, NOTICE_VOTE);
}

void elect_asked(struct step *step, uint16_t queue, uint16_t peer, uint64_t epoch, const struct view *view)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica->lost || node->ignores)
        return;
    if (epoch == replica->promised && replica->voted == peer + 1) {
        remote_notify(node, queue, peer, NOTICE_VOTE);
        return;
    }
    if (epoch <= replica->promised) {
        remote_notify(node, queue, peer, NOTICE_REFUSAL);
        return;
    }
    if (replica_is_led(node, replica)) {
        mark_hit(&node->marks, MARK_VOTE_DEFERRED);
        replica->asked_node = peer;
        replica->asked_epoch = epoch;
        replica->asked = *view;
        return;
    }
    if (role_leads(replica)) /* the candidate does not follow it any more */
        role_step_down(step, queue);
    bool eligible = candidate_is_eligible(node, queue, peer, view), behind = candidate_is_behind(node, queue, view);
    if (eligible && !behind) {
        elect_grant(step, queue, peer, epoch);
        return;
    }
    remote_notify(node, queue, peer, NOTICE_REFUSAL);
    mark_if(&node->marks, MARK_CANDIDATE_BEHIND, behind);
    if (eligible)
        replica->candidacy = CANDIDACY_NOW;
    replica_changed(node, queue);
}

/* Members that wait for the same fixed time split the votes again and again, unless one of them goes first. */
static bool elect_breaks_tie(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    return replica->election_max_ns > 0 && replica->election_min_ns == replica->election_max_ns &&
           elect_next_in_turn(node, queue) == node->node;
}

void elect_answered(struct step *step, uint16_t queue, uint16_t peer, const struct frame *frame)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool refused = (frame->flags & FRAME_NEGATIVE) != 0;
    if (replica->role != ROLE_CANDIDATE)
        return;
    if (refused) {
        uint64_t epoch = replica->promised;
        view_learn(step, queue, &frame->view);
        if ((frame->hint > epoch || (frame->hint == epoch && elect_breaks_tie(node, queue))) &&
            !replica->retried) { /* only its epoch was too low. Two nodes must not race for ever */
            mark_hit(&node->marks, MARK_CANDIDACY_REPEATED);
            replica->retried = 1;
            replica->candidacy = CANDIDACY_NOW;
        }
    } else if (frame->term == replica->promised) {
        uint16_t bit = (uint16_t)(1u << peer);
        replica->granted |= bit;
        replica->with_data |= frame->view.data_epoch != 0 ? bit : 0;
        replica->as_complete |= !position_behind(&frame->view, &replica->view) ? bit : 0;
    }
    replica_changed(node, queue);
}

static bool elect_wins(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t members = replica->view.in_sync;
    if (!voters_suffice(node, replica->granted))
        return false;
    if (replica->unclean)
        return true;
    return replica->confirm_after != CONFIRM_AFTER_ONE || (members & ~(uint32_t)replica->granted) == 0 ||
           bits_count(replica->with_data & members) + 1 >= bits_count(members);
}

void elect_count(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (replica->view_unsafe != 0)
        return;
    if (!elect_is_possible(node, queue)) { /* it has learnt of an in-sync set without itself */
        role_step_down(step, queue);
        return;
    }
    uint16_t self = (uint16_t)(1u << node->node);
    if (!(replica->granted & self)) {
        replica->granted |= self;
        replica->with_data |= self;
        remotes_notify(node, queue, NOTICE_ASK);
    }
    if (elect_wins(node, queue))
        elected(step, queue);
}

void elect_finish(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    if (!view_is_recorded(node, queue))
        return;
    replica->committed = replica->view.in_sync;
    replica->absent = (uint16_t)~nodes_present(node);
    replica->unsure = 1;
    primary_begin(step, queue);
    view_append(step, queue);
    role_take(step, queue, ROLE_PRIMARY);
}
