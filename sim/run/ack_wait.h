/* The deliveries of NATS (trackPending, getNextMsg and checkPending in consumer.go, 2.9.10 and 2.15.3).
 *
 * `lost-prefetch: pending`: a delivery belongs to no connection. It is pending from the moment when it is sent until
 * its acknowledgement arrives or its consumer timeout (ack_wait) is over, whether or not it has reached a consumer. It
 * is not repeated meanwhile, and counts against the sum of all prefetches (max_ack_pending).
 *
 * The broker's core instead delivers the messages of a lost connection again at once. So such a consumer `withholds`
 * each delivery, unseen and unacknowledged, until the simulator releases it with TIMER_RELEASE:
 *
 *   a pending message                    when its time is over
 *   any other message                    when fewer than the limit are pending, and the leader of consumer_election.h
 *                                        can send it
 *   a repetition of a settled message    never. The core's own timeout has begun earlier, and has sent it again */
#ifndef CRASHQ_ACK_WAIT_H
#define CRASHQ_ACK_WAIT_H

#include "sim/run/simulator_state.h"

void ack_wait_init(struct simulator *sim);
void ack_wait_free(struct simulator *sim);
void ack_wait_stops(struct simulator *sim, uint32_t actor); /* in good order */

/* These need sim->ack_waits. */
void ack_wait_sent(struct simulator *sim, const struct world_effects *effects);
void ack_wait_observe(struct simulator *sim, const struct observation *seen);
/* Sets the value of a TIMER_RELEASE. False: no message may be released now, and the timer will be due again. */
bool ack_wait_permits(struct simulator *sim, struct action *timer);

#endif
