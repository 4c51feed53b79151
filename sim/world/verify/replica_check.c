#include "sim/world/verify/replica_check.h"

#include <string.h>

#include "models/client/producer_progress.h"
#include "models/invariants/invariants.h"
#include "models/replication/replica_state.h"
#include "sim/world/inside.h"

/* NULL: the node is down, or is still reading its disk. */
static const struct node *serving_node(const struct world *world, uint32_t node)
{
    const struct actor *actor = world_block(world, node);
    return actor->up && !actor->recovering ? actor_core(actor) : NULL;
}

/* Without idempotence, a message can enter twice, and undoing its second copy leaves a number that is too low. No
 * publish is ever compared with that number. */
static uint64_t unused_numbers(const void *world, uint64_t producer)
{
    const struct world_shape *shape = world_shape(world);
    return producer < shape->actor_count && shape->oracle_client[producer - shape->node_count].idempotent ? 0
                                                                                                          : UINT64_MAX;
}

/* A message that was given up, rejected or lost leaves a gap in the numbers. An undo leaves a replica's number at the
 * end of such a gap, and the others are at its start. Both are right, because no message of the gap is sent again. */
static uint64_t finished_numbers(const void *world, uint64_t producer)
{
    if (unused_numbers(world, producer) != 0 || !world_actor_up(world, (uint32_t)producer))
        return UINT64_MAX;
    return producer_finished_up_to(world_client(world, (uint32_t)producer));
}

/* Returns the first part that differs, or STATE_PARTS. Replicas at different positions cannot be compared. */
static uint32_t differing_part(struct producer_filter filter, const struct node *a, const struct node *b,
                               uint16_t queue)
{
    struct replica_state first = replica_position(a, queue), second = replica_position(b, queue);
    if (first.term == 0 || first.term != second.term || first.index != second.index)
        return STATE_PARTS;
    if (!replica_messages_agree(a, b, queue))
        return STATE_MESSAGES;
    first = replica_state(a, queue, filter);
    second = replica_state(b, queue, filter);
    uint32_t part = 0;
    while (part < STATE_PARTS && first.digests[part] == second.digests[part])
        part++;
    return part;
}

struct mismatch replica_check_peers(const struct world *world, uint32_t node)
{
    const struct world_shape *shape = world->shape;
    const struct node *own = serving_node(world, node);
    for (uint32_t peer = 0; own != NULL && peer < shape->node_count; peer++) {
        const struct node *other = peer != node ? serving_node(world, peer) : NULL;
        for (uint16_t queue = 0; other != NULL && queue < shape->oracle.queues; queue++) {
            if (!properties_has(shape->oracle_queue[queue].promised, PROPERTY_REPLICAS_AGREE))
                continue;
            uint32_t part = differing_part((struct producer_filter){finished_numbers, world}, own, other, queue);
            if (part != STATE_PARTS)
                return invariants_divergence(node, queue, part, replica_position(own, queue).index, peer);
        }
    }
    return (struct mismatch){0};
}

/* Boots the scratch node as after a kill, and discards its outputs. */
static void scratch_recover(const struct world *world, uint32_t node, struct node *scratch)
{
    const struct world_shape *shape = world->shape;
    struct disk_view disk;
    struct tape tape;
    part_disk_view(world_block(world, shape_part_disk(shape, node)), &disk);
    tape_read(&tape, NULL, 0);
    shape->model->init(scratch, &shape->broker[node], actor_core_bytes(shape, node));
    for (struct broker_input in = {.kind = INPUT_BOOT, .disk = &disk, .tape = &tape};; in.kind = INPUT_CONTINUE) {
        struct broker_output outputs[OUTPUTS_MAX];
        int count = shape->model->step(scratch, &in, outputs);
        for (int i = 0; i < count; i++)
            if (outputs[i].kind == OUTPUT_OBSERVE && outputs[i].u.observation.kind == OBSERVE_RECOVERY_DONE)
                return;
    }
}

struct mismatch replica_check_disk(const struct world *world, uint32_t node, void *scratch)
{
    const struct node *own = serving_node(world, node);
    struct mismatch found = {0};
    if (own == NULL)
        return found;
    scratch_recover(world, node, scratch);
    for (uint16_t queue = 0; queue < world->shape->oracle.queues && found.kind == MISMATCH_NONE; queue++) {
        uint32_t part = differing_part((struct producer_filter){unused_numbers, world}, own, scratch, queue);
        if (part != STATE_PARTS)
            found = invariants_divergence(node, queue, part, replica_position(own, queue).index, node);
    }
    memset(scratch, 0, arena_used_bytes(scratch));
    return found;
}

struct mismatch replica_check_joiners(const struct world *world, uint32_t node, bool checked)
{
    const struct node *own = serving_node(world, node);
    for (uint16_t queue = 0; own != NULL && queue < world->shape->oracle.queues; queue++) {
        node_set overdue = replica_overdue_joiners(own, queue, checked);
        if (overdue != 0)
            return invariants_overdue(node, queue, overdue);
    }
    return (struct mismatch){0};
}
