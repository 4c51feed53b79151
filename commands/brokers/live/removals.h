/* The witness reports expired and dropped messages only at the end of a run, so they would seem to wait until then.
 * But a queue keeps the order of each producer. When it delivers a message, it has removed the earlier ones that it
 * has skipped. */
#ifndef CRASHQ_LIVE_REMOVALS_H
#define CRASHQ_LIVE_REMOVALS_H

#include "commands/brokers/live/log.h"

struct removals;

struct removals *removals_new(const struct live_log *log);
void removals_free(struct removals *removals);
/* Sets the index in the log of the next removal that this delivery has passed. It names each one once. False: none. */
bool removals_next(struct removals *removals, const struct message *delivered, uint64_t *ret_index);

#endif
