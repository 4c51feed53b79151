/* A node hands over its leadership before it stops, so that clients need not wait for an election.
 *
 * The primary stops serving, which soon ends the changes of its queue. As soon as a replica in sync has all
 * operations, the primary steps down and asks this replica to stand for election at once, as in Raft (Ongaro 2014,
 * 3.10). The others learn at the same time that they have no primary, so they can vote. This is an ordinary election:
 * if the replica fails, the others stand when their wait is over.
 *
 * Without a connected replica that could take over, the node keeps the leadership. */
#include "models/replication/passive.h"

void passive_hand_over(struct node *node, uint16_t queue)
{
    replica_at(node, queue)->leaves = 1;
    role_serve(node, queue);
    replica_changed(node, queue);
}

/* The replica that takes over; NODES_MAX: none can yet. Of replicas that stand without a wait, only the next one in
 * turn takes over, because it stands in any case. *ret_possible: one of them may catch up. */
static uint16_t successor_find(const struct node *node, uint16_t queue, bool *ret_possible)
{
    const struct replica *replica = replica_at(node, queue);
    uint32_t members = replica->committed & replica->view.in_sync & nodes_present(node) & ~(1u << node->node);
    *ret_possible = members != 0;
    for (; members != 0; members &= members - 1) {
        uint16_t peer = (uint16_t)__builtin_ctz(members);
        const struct remote *remote = remote_at(node, queue, peer);
        if ((remote->flags & REMOTE_ACKED) != 0 && remote->acked >= replica->view.data_index &&
            (replica->recorded >> peer & 1) != 0)
            return peer;
        if (!replica_waits_to_stand(replica))
            break;
    }
    return NODES_MAX;
}

void hand_over(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    bool possible;
    uint16_t successor = successor_find(node, queue, &possible);
    if (possible && successor == NODES_MAX)
        return;
    replica->leaves = 0;
    if (!possible) {
        role_serve(node, queue);
        return;
    }
    mark_hit(&node->marks, MARK_LEADERSHIP_HANDED_OVER);
    role_step_down(step, queue);
    remote_at(node, queue, successor)->flags |= REMOTE_SUCCEEDS;
}
