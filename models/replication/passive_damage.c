/* Recovers a node of a primary-backup (passive) queue after its log on disk was corrupted, and reports when confirmed
 * messages may be lost. A view names the leader and its in-sync set, and a history is a replica's sequence of changes.
 *
 * The node discards the log, and behaves like a node that lost its disk (passive_view.c): it does not vote until it
 * knows the terms of all nodes, and it cannot be elected without a history. It also asks for no copy before that,
 * because a deposed leader could give it a history without the newest confirmed messages.
 *
 * The node reports a loss if it finds that the sound nodes may lack a confirmed message:
 *
 * - A majority of the nodes has forgotten its votes. Only they may have known the newest view.
 * - With CONFIRM_AFTER_ONE, another member of the in-sync set has no history either.
 * - No member has a history. The queue would never have a leader again, so one of the members is elected all the same.
 *   If replicas outside the set have a history, it only makes them the in-sync set and steps down, because an
 *   incomplete copy is better than none. Otherwise it leads with no messages. */
#include "models/replication/passive.h"

void passive_damaged(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    replica->view = (struct passive_view){0};
    replica->history.last = (struct position){0};
    replica->term = replica->voted = replica->unplaced = replica->disk_lost = 0;
    log_unpin(step->node, queue);
    if (replica->settings.fences)
        extension_at(step->node, queue)->flushed = 0;
    if (replica->settings.remembers)
        producers_clear(step->node, queue);
}

void passive_repair(struct node *node, uint16_t queue)
{
    replica_at(node, queue)->damage.stage = DAMAGE_REPAIRS;
}

void damage_hear(struct replica *replica, uint16_t peer, bool forgot, const struct position *last)
{
    struct damage *damage = &replica->damage;
    node_set others = ~node_bit(peer);
    if (damage->stage == DAMAGE_NONE && !replica->disk_lost)
        return;
    damage->forgot = (damage->forgot & others) | (node_set)forgot << peer;
    damage->blank = (damage->blank & others) | (node_set)(last->term == 0) << peer;
}

/* The other nodes may be damaged too, and then need this view. */
void damage_terms_known(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    if (replica->view.term == 0)
        replica->view = (struct passive_view){
            .term = 1, .leader = replica->settings.first, .in_sync = replica->settings.replicas & ~nodes_standby(node)};
    if (replica->term_seen == 0)
        replica->term_seen = 1;
    remotes_notify(node, queue, NOTICE_JOIN);
}

static node_set blank_members(const struct node *node, const struct replica *replica)
{
    node_set self = (node_set)(replica->history.last.term == 0) << node->node;
    return replica->view.in_sync & (replica->damage.blank | self);
}

bool damage_leaves_no_history(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    return replica->damage.stage != DAMAGE_NONE &&
           (blank_members(node, replica) & nodes_present(node)) == replica->view.in_sync;
}

node_set damage_last_copies(struct step *step, uint16_t queue)
{
    struct replica *replica = replica_at(step->node, queue);
    damage_report_loss(step, queue, &replica->damage);
    return replica->settings.replicas & nodes_of_own_site(step->node) &
           ~(replica->damage.blank | replica->view.in_sync);
}

void damage_judge(struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    node_set blank = blank_members(node, replica);
    bool views = replica->disk_lost && is_majority(node, replica->damage.forgot | node_bit(node->node));
    bool copies =
        replica->settings.confirm_after == CONFIRM_AFTER_ONE && (blank >> node->node & 1) != 0 && bits_count(blank) > 1;
    if (views || copies)
        damage_report_loss(step, queue, &replica->damage);
}

/* The record of the view follows those of the copy, so its fsync covers them. */
void damage_review(struct step *step, uint16_t queue)
{
    const struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool lacks_messages = (replica->settings.replicas >> node->node & 1) != 0 && replica->history.last.term == 0;
    damage_judge(step, queue);
    if (replica->disk_lost || lacks_messages)
        return;
    if (replica->damage.stage == DAMAGE_REPAIRS) {
        replica->damage.stage = DAMAGE_SYNCS;
        view_store(step, queue);
    } else if (replica->view_unsafe == 0) {
        damage_report_repair(step, queue, &replica->damage);
    }
}
