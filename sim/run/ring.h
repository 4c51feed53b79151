/* `ring: true`: RabbitMQ's mirrors form a ring in a random order (gm.erl, join_group), and each operation of the leader
 * passes from one to the next. A channel also sends each publish to all mirrors itself, and a mirror confirms it when
 * it has both copies (rabbit_mirror_queue_slave.erl, maybe_enqueue_message). So a cut link between two mirrors can stop
 * all confirms, although the leader reaches both.
 *
 * The core sends from the leader to each follower, with a delay of 1 ns. The simulator holds that timer back while such
 * a link is cut, until TCP's next retransmission. */
#ifndef CRASHQ_RING_H
#define CRASHQ_RING_H

#include "sim/run/simulator_state.h"

/* False: the timer will be due again. */
bool ring_permits(struct simulator *sim, const struct action *timer);

#endif
