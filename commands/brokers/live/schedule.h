/* Applies the faults of a scenario to real processes and links. A seed gives the times that it gives in the simulator.
 *
 * The schedule keeps a list of hits: a fault and one of its targets. After each change it derives the state of all
 * lanes and processes from this list, so faults can overlap in any way. */
#ifndef CRASHQ_LIVE_SCHEDULE_H
#define CRASHQ_LIVE_SCHEDULE_H

#include "commands/brokers/live/cluster.h"

/* It lives as long as its process. */
struct schedule *schedule_new(struct cluster *cluster);
/* Begins and ends the faults that are due. */
void schedule_advance(struct schedule *schedule);
/* Ends all faults for ever. */
void schedule_heal(struct schedule *schedule);
/* Whether a fault will begin or end. */
bool schedule_has_more(const struct schedule *schedule);

/* The kind that hits each target: that of the fault, or the way of a rolling restart. */
static inline const struct fault_kind *fault_applied(const struct scenario_fault *fault)
{
    return fault->kind->ways != NULL ? fault->kind->ways[fault->how] : fault->kind;
}

#endif
