/* The history of a replicated queue: the operations that its primaries made, numbered from 1.
 *
 * A position (epoch, number) names an operation and, with it, the whole history up to there. An epoch has one primary,
 * which begins with the history that it was elected with and then only adds operations. So if two histories have an
 * operation in common, they are equal up to it, as in Raft ("log matching", Ongaro and Ousterhout 2014, 5.3).
 *
 * The newest operations are in a ring. They let a replica that missed a few of them continue, and they can be undone
 * (passive_follow.c). Of the operations before the ring, only the ends of the last epochs are known. They are enough to
 * tell whether an old position belongs to this history. */
#include <string.h>

#include "models/replication/passive.h"

const struct operation *operation_at(const struct node *node, uint16_t queue, uint64_t index)
{
    const struct replica *replica = replica_at(node, queue);
    CHECK(index > replica->older[0].index);
    return ring_item(&node->pool.arena, &replica->ring, (uint32_t)(index - replica->older[0].index - 1));
}

uint64_t history_first(const struct node *node, uint16_t queue)
{
    return replica_at(node, queue)->older[0].index + 1;
}

static void operation_free(struct node *node, const struct operation *operation)
{
    if (operation->content.at != 0)
        content_release(&node->pool, operation->content);
}

static void history_drop_first(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    const struct operation *operation = operation_at(node, queue, history_first(node, queue));
    struct position end = {.epoch = operation->epoch, .index = history_first(node, queue)};
    if (replica->older[0].epoch != end.epoch) {
        const struct position *last = &replica->older[EPOCHS_KNOWN - 1];
        replica->known_from = last->epoch != 0 ? last->index : replica->known_from;
        memmove(&replica->older[1], &replica->older[0], sizeof replica->older - sizeof replica->older[0]);
    }
    replica->older[0] = end;
    operation_free(node, operation);
    ring_pop(&node->pool.arena, &replica->ring);
}

void history_append(struct node *node, uint16_t queue, const struct operation *operation)
{
    struct replica *replica = replica_at(node, queue);
    CHECK(operation->epoch >= replica->view.data_epoch);
    if (replica->ring.count == replica->ring.capacity)
        history_drop_first(node, queue);
    struct operation *last = ring_push(&node->pool.arena, &replica->ring);
    *last = *operation;
    replica->view.data_epoch = operation->epoch;
    replica->view.data_index++;
}

struct operation history_remove_last(struct node *node, uint16_t queue)
{
    struct replica *replica = replica_at(node, queue);
    struct operation last = *operation_at(node, queue, replica->view.data_index);
    ring_pop_last(&node->pool.arena, &replica->ring);
    replica->view.data_index--;
    replica->view.data_epoch = history_epoch(node, queue, replica->view.data_index);
    return last;
}

void history_reset(struct node *node, uint16_t queue, uint64_t epoch, uint64_t index)
{
    struct replica *replica = replica_at(node, queue);
    for (uint32_t i = 0; i < replica->ring.count; i++)
        operation_free(node, ring_item(&node->pool.arena, &replica->ring, i));
    ring_clear(&node->pool.arena, &replica->ring);
    memset(replica->older, 0, sizeof replica->older);
    replica->older[0] = (struct position){.epoch = epoch, .index = index};
    replica->known_from = index;
    replica->view.data_epoch = epoch;
    replica->view.data_index = index;
}

uint64_t history_epoch(const struct node *node, uint16_t queue, uint64_t index)
{
    const struct replica *replica = replica_at(node, queue);
    uint64_t epoch = 0;
    if (index > replica->view.data_index)
        return 0;
    if (index > replica->older[0].index)
        return operation_at(node, queue, index)->epoch;
    for (uint32_t i = 0; i < EPOCHS_KNOWN && replica->older[i].epoch != 0 && index <= replica->older[i].index; i++)
        epoch = index > replica->known_from || index == replica->older[i].index ? replica->older[i].epoch : 0;
    return epoch;
}

uint64_t operation_name(const struct node *node, uint16_t queue, uint64_t index)
{
    return index == 0 ? 0 : replica_at(node, queue)->view.data_epoch << 32 | (uint32_t)index;
}

void history_observe(struct step *step, uint16_t queue, enum placed_by why)
{
    const struct node *node = step->node;
    struct observation *seen = &step_output(step, OUTPUT_OBSERVE)->u.observation;
    *seen = (struct observation){.kind = OBSERVE_PLACED, .queue = queue, .value = why};
    seen->tag = operation_name(node, queue, replica_at(node, queue)->view.data_index);
}

struct position history_common(const struct node *node, uint16_t queue, uint64_t epoch, uint64_t index)
{
    uint64_t end = replica_at(node, queue)->view.data_index, low = 0, high = index < end ? index : end;
    while (low < high) { /* epochs never decrease, and unknown ones, at the beginning, count as 0 */
        uint64_t middle = high - (high - low) / 2;
        if (history_epoch(node, queue, middle) <= epoch)
            low = middle;
        else
            high = middle - 1;
    }
    struct position common = {.epoch = history_epoch(node, queue, low), .index = low};
    return common.epoch <= epoch ? common : (struct position){0}; /* this history began later (history_restart()) */
}
