/* Bounds the downtime that a run with a low message rate can miss, so that an expected availability does not pass
 * wrongly. A measured outage begins only when a message has to wait. So a sparse load measures each outage too short,
 * and misses some. */
#ifndef CRASHQ_MISSED_DOWNTIME_H
#define CRASHQ_MISSED_DOWNTIME_H

#include "analysis/measures/measures.h"

#define SPARSE_LOAD_REASON "outages can hide between two messages"
#define SPARSE_LOAD_ADVICE ". Raise the producers' 'rate'"

double producer_steady_rate(const struct scenario_producer *producer); /* 0: it ends, or has no rate */
/* The same, but a rate curve counts with its lowest rate from the end of the load on, which a longer run would have. */
double producer_lasting_rate(const struct scenario *scenario, const struct scenario_producer *producer);
/* The mean time between the messages of a queue, or of the sparsest one (OUTAGES_OF_ALL). 0: it is shorter than any
 * outage, or there is no steady load. */
double message_gap_s(const struct scenario *scenario, uint32_t queue);
/* The share of the load phase that may have been an outage, beyond the `outages` that were measured. */
double unseen_outage_share(const struct scenario *scenario, const struct measures *run, uint32_t queue, double outages);
bool load_is_steady(const struct scenario *scenario); /* each producer has a constant rate */

#endif
