/* See large_world.h. */
#include "sim/world/large_world.h"

#include "models/base/host.h"
#include "sim/world/inside.h"

#define CACHE_LINE_BYTES 64U

/* Each quorum queue reserves room for its log among the node's tables, and an idle queue uses almost none of it. */
static uint64_t sparse_bytes(const struct world_shape *shape, uint32_t node)
{
    for (uint32_t queue = 0; queue < shape->scenario->queue_count; queue++)
        if (shape->scenario->queues[queue].quorum)
            return shape->model->block_bytes(&shape->broker[node], 0);
    return 0;
}

/* The messages of many clients are scattered over the blocks of nodes, disks and oracle, so that most accesses to small
 * pages would miss the TLB. */
void world_prefer_large_pages(const struct world *world)
{
    const struct world_shape *shape = world->shape;
    uint32_t monitor = shape_part_monitor(shape);
    host_prefer_large_pages(world_block(world, monitor), part_block_bytes(shape, monitor));
    for (uint32_t node = 0; node < shape->node_count; node++) {
        uint64_t sparse = sparse_bytes(shape, node);
        host_prefer_large_pages((char *)world_block(world, node) + sparse, part_block_bytes(shape, node) - sparse);
        host_prefer_large_pages(world_block(world, shape_part_disk(shape, node)), shape->disk_bytes);
    }
}

void world_prefetch(const struct world *world, uint32_t part, uint32_t bytes)
{
    for (uint32_t at = 0; at < bytes; at += CACHE_LINE_BYTES)
        __builtin_prefetch((const char *)world_block(world, part) + at, 1);
}

bool world_had_full_window(const struct world *world)
{
    return world->had_full_window;
}
