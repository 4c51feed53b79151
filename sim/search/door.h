/* Hunts for failures in given and in drawn scenarios, and shrinks them. */
#ifndef CRASHQ_SEARCH_DOOR_H
#define CRASHQ_SEARCH_DOOR_H

#include "sim/search/explicit_faults.h"
#include "sim/search/hunt.h"
#include "sim/search/shrink.h"
#include "sim/search/swarm.h"

#endif
