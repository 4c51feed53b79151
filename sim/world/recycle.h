/* Lets the simulator reuse the memory of a finished simulation (a world) for the next run. Each part of a new world
 * costs page faults, which are a large share of a short run. */
#ifndef CRASHQ_WORLD_RECYCLE_H
#define CRASHQ_WORLD_RECYCLE_H

#include "sim/world/world.h"

/* As world_free(), but the next world of this thread may use the memory. Not after a failed CHECK or a reached limit,
 * which can leave bytes behind the used ones. */
void world_recycle(struct world *world);

#endif
