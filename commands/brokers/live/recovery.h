/* Finds the queues that no client saw return after a fault.
 *
 * An outage ends with the last message that waited, so its measure says nothing about a queue that stays down. The
 * simulator looks into the nodes. A real run has only the last message of each producer as its proof. */
#ifndef CRASHQ_LIVE_RECOVERY_H
#define CRASHQ_LIVE_RECOVERY_H

#include "analysis/measures/measures.h"
#include "commands/brokers/live/log.h"
#include "commands/brokers/live/tally.h"

/* Adds a struct downtime that lasts for each such queue. The tally has the whole log. */
void recovery_judge(const struct live_log *log, const struct tally *tally, struct measures *measures);

#endif
