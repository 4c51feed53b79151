/* Loads the state that the next event needs into the CPU's cache. Private to this folder. */
#ifndef CRASHQ_RUN_PREFETCH_H
#define CRASHQ_RUN_PREFETCH_H

#include "sim/run/simulator_state.h"

void prefetch_next_event(const struct simulator *sim);

#endif
