/* Estimates how many copies of messages a simulation can hold at most, to size the memory of the simulated nodes. */
#ifndef CRASHQ_WORLD_SHAPE_COPIES_H
#define CRASHQ_WORLD_SHAPE_COPIES_H

#include "sim/scenario/scenario.h"

/* The most copies of messages in a run whose producers have a limit; UINT64_MAX: one of them has none. A restart clears
 * the memory of its node, so a small world makes runs with many crashes faster. */
uint64_t shape_run_copies(const struct scenario *scenario);

#endif
