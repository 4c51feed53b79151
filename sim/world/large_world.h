/* Keeps a world with thousands of clients fast. Its state is far larger than the CPU's caches, so most of the time of a
 * step goes into waiting for memory. Nothing here changes a result. */
#ifndef CRASHQ_WORLD_LARGE_WORLD_H
#define CRASHQ_WORLD_LARGE_WORLD_H

#include "sim/world/world.h"

#define MANY_CLIENTS 100

static inline bool shape_is_large(const struct world_shape *shape)
{
    return shape->purpose == SHAPE_RUN && shape->client_count >= MANY_CLIENTS;
}

void world_prefer_large_pages(const struct world *world);
/* Begins to load the first bytes of a part into the cache. */
void world_prefetch(const struct world *world, uint32_t part, uint32_t bytes);
/* False: no window is full, so no connection needs a look. */
bool world_had_full_window(const struct world *world);

#endif
