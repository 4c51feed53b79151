/* Hunts for failures in given and in drawn scenarios, and shrinks them. */
#ifndef CRASHQ_SEARCH_DOOR_H
#define CRASHQ_SEARCH_DOOR_H

#include "commands/search/explicit_faults.h"
#include "commands/search/hunt.h"
#include "commands/search/shrink.h"
#include "commands/search/swarm.h"

#endif
