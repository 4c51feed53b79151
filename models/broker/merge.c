/* A replica with a part of a copy prepares for an election.
 *
 * Its messages come from two histories: its own, and that of the leader which sent the copy. A node forwards a publish
 * again if the next leader lacks it (forward.c), so one publish can be in both histories, at different places. The end
 * of the copy would have removed one of them. Without it, the replica does so before it stands for election.
 *
 * It keeps the first place of each message. All later leaders agree on the places up to a confirmed one, so no later
 * copy can replace the message that stays if the removed one was confirmed.
 *
 * The set of a copy (`kept`) is empty at this time, and has room for one key of each message. */
#include "models/broker/merge.h"

#include "models/base/digest.h"

bool merge_begin(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    if (!replica->unplaced || !forward_covers(node, queue) || forward_at(node, queue)->merged)
        return false;
    CHECK(replica->sweeping == SWEEP_NONE && replica->kept.runs.count == 0);
    forward_at(node, queue)->merged = 1;
    replica->sweeping = SWEEP_MERGES;
    work_add(node, WORK_SWEEP, queue);
    return true;
}

void merge_expire(struct node *node, uint16_t queue)
{
    if (node->forwards)
        forward_at(node, queue)->merged = 0;
}

/* Below UINT64_MAX, because a walk through a map continues behind each key. */
static uint64_t message_key(const struct message *message)
{
    return digest_u64((uint64_t)message->producer << 32 | message->epoch, message->sequence) >> 1;
}

bool merge_sweep(struct step *step, uint16_t queue)
{
    struct node *node = step->node;
    struct replica *replica = replica_at(node, queue);
    uint64_t place;
    struct entry_ref ref;
    while (omap_ceiling(&node->arena, &replica->index, replica->sweep, &place, &ref.at)) {
        if (!step_afford(step, 2))
            return false;
        replica->sweep = place + 1;
        const struct entry *entry = entry_at(node, ref);
        uint64_t key = message_key(entry_message(node, entry));
        if (omap_get(&node->arena, &replica->kept.runs, key) == 0) {
            bool put = omap_put(&node->arena, &replica->kept.runs, key, 1);
            CHECK(put);
        } else if (entry->state == ENTRY_FOLLOWED) { /* a delivered one is committed: its producer sent it twice */
            follow_leave(step, queue, ref, 0, OBSERVE_DISCARDED);
        }
    }
    replica->sweeping = SWEEP_FORGETS;
    return true;
}
