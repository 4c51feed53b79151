/* Removes slow followers from the in-sync set of a primary-backup (passive) queue. An operation is one replicated
 * change.
 *
 * A follower leaves the in-sync set if it lacks an operation that its leader had `lag_ns` ago, although it may still be
 * connected (replica.lag.time.max.ms; Partition.scala: maybeShrinkIsr, in Kafka 4.1.0).
 *
 * Like Kafka, a leader checks this every half of that time, so a follower that stands still leaves after 1 to 1.5 times
 * `lag_ns`. The leader needs no clock: it notes its last operation at each check, and demands it two checks later.
 *
 * A follower that was fenced has left the set, but it counts as caught up until it lags. If the controllers admit it
 * again before, confirms wait for it, although the leader may not reach it yet (maybeIncrementLeaderHW:
 * shouldWaitForReplicaToJoinIsr).
 *
 * All queues share the timer, which runs only while a follower is behind. */
#include "models/replication/passive.h"

/* The followers for which confirms wait, and which lack an operation up to `index`. */
static node_set followers_behind(const struct node *node, uint16_t queue, uint64_t index)
{
    node_set behind = 0;
    for (uint16_t peer = 0; peer < node->nodes; peer++) {
        const struct remote *remote = remote_at(node, queue, peer);
        bool awaited =
            (replica_at(node, queue)->view.in_sync >> peer & 1) || (remote->flags & (REMOTE_CAUGHT_UP | REMOTE_RECENT));
        behind |= (node_set)(awaited && peer != node->node && remote->acked < index) << peer;
    }
    return behind;
}

/* The checks of a real broker began with its boot, so the first one can come at any time. */
void lag_review(struct step *step, uint16_t queue, bool in_step)
{
    const struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    if (peers_at(node)->lag_armed ||
        (followers_behind(node, queue, replica->history.last.index) & ~as_leader(replica)->lagging) == 0)
        return;
    struct broker_output *output = step_output(step, OUTPUT_ARM);
    output->timer = BROKER_TIMER_LAG;
    output->flags = OUTPUT_TIMEOUT;
    output->u.arm.max_ns = extension_at(node, queue)->lag_ns / 2;
    output->u.arm.min_ns = in_step ? output->u.arm.max_ns : 0;
    peers_at(node)->lag_armed = 1;
}

/* Confirms wait no longer for a follower that was about to join. */
static void lag_give_up(struct node *node, uint16_t queue, node_set followers)
{
    for (; followers != 0; followers &= followers - 1) {
        struct remote *remote = remote_at(node, queue, nodes_first(followers));
        remote->flags &= (uint8_t)~(REMOTE_CAUGHT_UP | REMOTE_RECENT);
        if (remote->state == REMOTE_FOLLOWS)
            remote->target = replica_at(node, queue)->history.last.index;
    }
}

void lag_check(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    const struct replica *replica = replica_at(node, queue);
    struct leader_state *leader = as_leader(replica);
    node_set lagging = followers_behind(node, queue, leader->lag.older);
    if (lagging != leader->lagging)
        replica_changed(node, queue);
    lag_give_up(node, queue, lagging & ~replica->view.in_sync);
    leader->lagging = lagging & replica->view.in_sync;
    leader->lag =
        (struct lag){.newest = replica->history.last.index, .older = leader->lag.newest, .overdue = leader->lag.older};
    uint64_t kept = leader->lagging != 0 ? leader->lag.overdue : 0;
    if ((followers_behind(node, queue, leader->lag.newest) & ~leader->lagging) == 0) /* the timer may stop */
        leader->lag = (struct lag){.newest = kept, .older = kept, .overdue = kept};
    lag_review(step, queue, true);
}

void lag_acknowledged(struct node *node, uint16_t queue, uint16_t peer)
{
    struct leader_state *leader = as_leader(replica_at(node, queue));
    if (remote_at(node, queue, peer)->acked < leader->lag.overdue)
        return;
    leader->lagging &= ~node_bit(peer);
    replica_changed(node, queue);
}

void lag_fenced(struct node *node, uint16_t queue, node_set members)
{
    for (members &= ~as_leader(replica_at(node, queue))->lagging; members != 0; members &= members - 1) {
        struct remote *remote = remote_at(node, queue, nodes_first(members));
        if (remote->state == REMOTE_FOLLOWS)
            remote->flags |= REMOTE_RECENT;
    }
}

void lag_removed(struct step *step, uint16_t queue)
{
    struct leader_state *leader = as_leader(replica_at(step->node, queue));
    if (leader->lagging == 0)
        return;
    lagging_nodes_encode(step_report(step, (enum observation_kind)OBSERVE_LAGGING, queue), leader->lagging);
    lag_give_up(step->node, queue, leader->lagging);
    leader->lagging = 0;
}
