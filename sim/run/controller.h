/* The active one of Kafka's controllers, which decides when sessions end. Private to this folder. */
#ifndef CRASHQ_RUN_CONTROLLER_H
#define CRASHQ_RUN_CONTROLLER_H

#include "sim/run/simulator_state.h"

void controller_init(struct simulator *sim);
void controller_review(struct simulator *sim); /* a fault has begun or ended, or a node has booted */
void controller_crashed(struct simulator *sim, uint32_t node, bool resigns); /* any node, which is `absent` by now */
/* When the controller at this end closes the connection, if its detector suspects the peer from `suspects_ns` on. For
 * any other end, that is `suspects_ns`. */
int64_t controller_verdict_ns(const struct simulator *sim, uint32_t connection, unsigned end, int64_t suspects_ns);

#endif
