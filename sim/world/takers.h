/* Tells a scheduler among how many consumers the built-in broker chooses. Other models do not report this. */
#ifndef CRASHQ_WORLD_TAKERS_H
#define CRASHQ_WORLD_TAKERS_H

#include "sim/world/world.h"

/* The consumers to which this leader could send a message now. The node is up. */
uint32_t world_queue_takers(const struct world *world, uint32_t node, uint16_t queue);

#endif
