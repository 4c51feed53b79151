/* Switches a node between follower, candidate and leader of a primary-backup (passive) queue, and reports its role to
 * the broker and the correctness checks. A view names the leader and its in-sync set.
 *
 *   role        state       meaning
 *   NONE        follower    The node keeps no messages of the queue, but it votes and records views.
 *   SEEKING     follower    The replica has no leader, or it suspects its leader.
 *   FOLLOWER    follower    It follows a leader.
 *   CANDIDATE   candidate   It asks for votes.
 *   ELECT       leader      It was elected, and waits until a majority has recorded its view.
 *   LEADER      leader      It makes operations and serves clients.
 *
 * The checker compares replicas as bytes. So a change to a role with another state clears the old state. */
#include "models/replication/passive.h"

#include <string.h>

static_assert(ROLE_NONE < ROLE_CANDIDATE && ROLE_SEEKING < ROLE_CANDIDATE && ROLE_FOLLOWER < ROLE_CANDIDATE &&
                  ROLE_ELECT > ROLE_CANDIDATE && ROLE_LEADER > ROLE_CANDIDATE,
              "role_follows() and role_leads() compare roles");

static const bool transitions[ROLE_LEADER + 1][ROLE_LEADER + 1] = {
    [ROLE_NONE] = {[ROLE_NONE] = true, [ROLE_SEEKING] = true}, /* at a boot */
    [ROLE_SEEKING] = {[ROLE_FOLLOWER] = true,
                      [ROLE_CANDIDATE] = true,
                      [ROLE_ELECT] = true,   /* PARTITION_IGNORE needs no votes */
                      [ROLE_LEADER] = true}, /* the configured leader of a new queue */
    [ROLE_FOLLOWER] = {[ROLE_SEEKING] = true},
    [ROLE_CANDIDATE] = {[ROLE_SEEKING] = true, [ROLE_ELECT] = true},
    [ROLE_ELECT] = {[ROLE_SEEKING] = true, [ROLE_LEADER] = true},
    [ROLE_LEADER] = {[ROLE_SEEKING] = true},
};

void role_observe(struct step *step, uint16_t queue)
{
    const struct replica *replica = replica_at(step->node, queue);
    bool serves = replica->role == ROLE_LEADER;
    struct observed_role change = {.role = serves && as_leader(replica)->paused ? ROLE_SEEKING
                                                                                : (enum broker_role)replica->role,
                                   .term = replica->term,
                                   .in_sync = serves ? as_leader(replica)->committed : replica->view.in_sync,
                                   .eligible = replicas_pack(replica->settings.replicas, replica->view.eligible)};
    role_encode(step_report(step, OBSERVE_ROLE, queue), change);
}

void role_update_leadership(struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    enum lead_stage stage = replica->role == ROLE_ELECT ? LEAD_ELECTED : LEAD_NONE;
    if (replica->role == ROLE_LEADER)
        stage = as_leader(replica)->paused || leader_leaves(as_leader(replica)) ? LEAD_ACTIVE : LEAD_SERVING;
    bool known = stage != LEAD_NONE || replica_trusts_leader(node, replica);
    leadership_set(node, queue, stage, known ? (uint16_t)(1 + replica->view.leader) : 0, replica->view.term);
    leadership_at(node, queue)->accepts = stage >= LEAD_ACTIVE;
    if (stage >= LEAD_ACTIVE)
        commit_update(node, queue);
}

/* A follower may drop its state only if that state owns no memory and the node owes no work. */
static void follower_check_idle(const struct replica *replica)
{
    const struct follower_state *follower = as_follower(replica);
    CHECK(!follower->has_leader);
    CHECK(follower->repair.phase == REPAIR_NONE);
    CHECK(follower->repair.kept.runs.count == 0);
    CHECK(follower->deferred.term == 0);
    CHECK(!replica->disk_lost);
}

void role_change(struct step *step, uint16_t queue, enum broker_role role)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    CHECK(role <= ROLE_LEADER && transitions[replica->role][role]);
    bool followed = role_follows(replica), led = role_leads(replica);
    if (followed && role >= ROLE_CANDIDATE)
        follower_check_idle(replica);
    replica->role = (uint8_t)role;
    if (followed != role_follows(replica) || led != role_leads(replica))
        memset(&replica->as, 0, sizeof replica->as);
    if (role == ROLE_LEADER)
        as_leader(replica)->committed = replica->view.in_sync;
    role_update_leadership(node, queue);
    if (role == ROLE_LEADER)
        step_touch(step, queue);
    role_observe(step, queue);
    replica_changed(node, queue);
}

void role_step_down(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    CHECK(!role_follows(replica));
    bool at_risk = role_leads(replica) && as_leader(replica)->fall_back.risk != 0;
    mark_if(&node->marks, MARK_DEPOSED_BEFORE_SERVING, replica->role == ROLE_ELECT);
    mark_if(&node->marks, MARK_DEPOSED_WHILE_PROPOSING, role_leads(replica) && as_leader(replica)->proposes);
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        struct remote *remote = remote_at(node, queue, peer);
        uint8_t notices = remote->notices & (uint8_t)~(NOTICE_VOTE_REQUEST | NOTICE_VIEW_REQUEST);
        *remote = (struct remote){.notices = notices, .flags = remote->flags & (REMOTE_HEARD | REMOTE_HAS_LEADER)};
    }
    /* Two replicas that reach a voter, but not each other, could depose each other for ever. So after the second
     * defeat in a row, a replica waits for its election timer. */
    bool duels = replica->role == ROLE_ELECT && replica->election.deposed;
    if (replica->role == ROLE_ELECT)
        replica->election.deposed = 1;
    if (replica->election.candidacy == CANDIDACY_NONE && !duels)
        replica->election.candidacy = CANDIDACY_IN_TURN;
    role_change(step, queue, ROLE_SEEKING);
    if (replica->settings.fall_back_ns != 0)
        fall_back_end(step, queue, at_risk);
    remotes_notify(node, queue, NOTICE_JOIN);
}
