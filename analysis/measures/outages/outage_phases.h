/* Divides outages into their two parts: stopped, and running late.
 *
 *     outage           |-------------------------------|
 *     nothing moves |------------------|                     |---|
 *     stop             |---------------|
 *     late                             |---------------|
 *
 * outages.c reports the standstills: the periods in which a producer got no confirm, or no consumer had work. A stop is
 * the part of a standstill that lies in an outage. Standstills of different clients are never joined, because many
 * short ones that overlap are a slow service and not a long stop. */
#ifndef CRASHQ_OUTAGE_PHASES_H
#define CRASHQ_OUTAGE_PHASES_H

#include "analysis/measures/series/periods.h"
#include "analysis/measures/thresholds.h"

struct stops {          /* of one side of a queue */
    GArray *list;       /* the standstills; after stops_settle(), the united stops. NULL: none */
    int64_t longest_ns; /* stops_settle() sets this member and the following ones */
    int64_t last_end_ns;
    struct time_span outage; /* the longest one */
    int64_t late_ns;         /* the part of it that is not stopped */
};

void stops_add(struct stops *stops, struct time_span standstill);
/* Once, at the end of the run. `outages` is united, and `faults` has each struct fault_span in the order of time. */
void stops_settle(struct stops *stops, const GArray *outages, const GArray *faults,
                  const struct thresholds *thresholds);
/* Adds one queue's stops to the run's totals. The caller must unite the list afterwards. */
void stops_merge(struct stops *all, const struct stops *own);

#endif
