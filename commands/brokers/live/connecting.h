/* A connection attempt in a thread of its own. The client libraries connect synchronously, and a client with several
 * connections must not wait for one silent node. */
#ifndef CRASHQ_LIVE_CONNECTING_H
#define CRASHQ_LIVE_CONNECTING_H

#include "commands/brokers/live/broker.h"

/* Writes to the eventfd `wake` when the attempt has ended. `timeout_ns` 0: none. */
struct connecting *connecting_begin(const struct live_broker *broker, const struct session *wanted, uint32_t node,
                                    int64_t timeout_ns, int wake);
bool connecting_has_ended(const struct connecting *connecting);
/* Frees an attempt that has ended, and returns its session. NULL: it has failed. */
struct session *connecting_take(struct connecting *connecting);
/* Frees an attempt and closes its session, now or when it ends. */
void connecting_abandon(struct connecting *connecting);

#endif
