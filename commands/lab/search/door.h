/* Hunts for failures in given and in drawn scenarios, and shrinks them. */
#ifndef CRASHQ_SEARCH_DOOR_H
#define CRASHQ_SEARCH_DOOR_H

#include "commands/lab/search/explicit_faults.h"
#include "commands/lab/search/hunt.h"
#include "commands/lab/search/shrink.h"
#include "commands/lab/search/swarm.h"

#endif
