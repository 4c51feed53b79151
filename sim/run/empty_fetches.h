/* A leader of Kafka answers a fetch in time, even without messages. So after a cut, TCP soon backs off on an idle link,
 * too. The simulator sends such an answer only when a cut can hold it up. Private to this folder. */
#ifndef CRASHQ_RUN_EMPTY_FETCHES_H
#define CRASHQ_RUN_EMPTY_FETCHES_H

#include "sim/run/simulator_state.h"

/* Both have an effect only if `node` follows `peer`. */
void empty_fetches_cut(struct simulator *sim, uint32_t node, uint32_t peer);
/* Tells the oracle whether the cut, which began at `cut_ns`, has held up a packet. */
void empty_fetches_healed(struct simulator *sim, uint32_t node, uint32_t peer, int64_t cut_ns);

#endif
