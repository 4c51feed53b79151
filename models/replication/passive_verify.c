/* A self-check of primary-backup (passive) replication, for the setting `cluster.verify`. It asserts that the log
 * positions which a replica caches agree with its history, the list of recent changes (operations) of the queue. With
 * `fall-back-after`, it also asserts that a leader has a deadline for the confirms that wait for followers
 * (passive_fall_back.c).
 *
 * The checks of the broker's guarantees would miss such bugs. They only make a follower get a copy of the queue where
 * the missing operations would do, or make the leader switch to asynchronous replication at the wrong time. */
#include "models/replication/passive.h"

static void history_verify(const struct node *node, uint16_t queue)
{
    const struct history *history = &replica_at(node, queue)->history;
    CHECK(history->last.index == history->older[0].index + history->ring.count);
    CHECK(history_term(node, queue, history->last.index) == history->last.term);
    CHECK(history_term(node, queue, history->last.index + 1) == 0);
    for (uint32_t i = 0; i < TERMS_KNOWN && history->older[i].term != 0; i++)
        CHECK(history_term(node, queue, history->older[i].index) == history->older[i].term);
}

/* The last operation of this term that added a message; 0: the history has none. */
static uint64_t last_publish(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    for (uint64_t index = replica->history.last.index; index >= history_first(node, queue); index--) {
        const struct operation *operation = operation_at(node, queue, index);
        if (operation->term != replica->term)
            break;
        if (operation->kind == OPERATION_ENTER)
            return index;
    }
    return 0;
}

static void fall_back_verify(const struct node *node, uint16_t queue)
{
    const struct leader_state *leader = as_leader(replica_at(node, queue));
    const struct leadership *leadership = leadership_at(node, queue);
    const struct fall_back *state = &leader->fall_back;
    uint64_t published = state->published;
    CHECK(last_publish(node, queue) <= published && published <= replica_at(node, queue)->history.last.index);
    if (work_next(node, WORK_REVIEW, queue) == queue)
        return;
    bool waits = published > state->replicated && published > leadership->relied;
    bool may_fall_back = state->risk == 0 && !leadership->rejects && !leader->paused;
    CHECK(!waits || !may_fall_back || (state->deadline_ns != 0 && work_next(node, WORK_DELAY, queue) == queue));
}

void passive_verify(const struct node *node, uint16_t queue)
{
    const struct replica *replica = replica_at(node, queue);
    if (!replica->booted)
        return;
    history_verify(node, queue);
    if (replica->role == ROLE_LEADER && replica->settings.fall_back_ns != 0)
        fall_back_verify(node, queue);
}
