/* Finds out from a run's faults whether a queue lacked the majority that it needs to confirm messages. */
#ifndef CRASHQ_EXPERIMENT_MAJORITY_H
#define CRASHQ_EXPERIMENT_MAJORITY_H

#include "analysis/measures/measures.h"

struct majority {
    const char *replication; /* of the queue, as a scenario spells it */
    uint32_t voters;         /* the nodes of which it needs a majority; 0: it needs none, or did not lose it */
    uint32_t connected;      /* the most voters that ran and reached each other while the majority was missing */
    bool permanent;          /* only the end of the run would have brought it back */
};

/* The majority must be missing for most of the outage. Slow nodes and links still count as reachable. */
struct majority majority_lost(const struct scenario *scenario, uint32_t queue, const struct measures *run,
                              const struct outage *outage);

#endif
