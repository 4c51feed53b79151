/* `election.consumers: separate`: the state of a queue's consumers has a Raft group of its own, as in NATS
 * (processClusterCreateConsumer in jetstream_cluster.go, 2.9.10 and 2.15.3). It has the same nodes and timeouts as the
 * queue, but its elections end at other times, and often with another leader.
 *
 * That leader sends the deliveries, from its own replica of the queue. An acknowledgement is a plain message to it, so
 * it is lost if there is none, or if it arrives after the next election.
 *
 * The group exchanges no frames. The simulator keeps its terms, votes and timers, and lets two members hear each other
 * whenever the connection between their nodes works. It looks at a group only from a fault until all follow again. */
#ifndef CRASHQ_CONSUMER_ELECTION_H
#define CRASHQ_CONSUMER_ELECTION_H

#include "sim/run/simulator_state.h"

void consumer_election_init(struct simulator *sim);
void consumer_election_free(struct simulator *sim);
void consumer_election_wake(struct simulator *sim); /* a fault begins or ends */
void consumer_election_due(struct simulator *sim, const struct due *due);
void consumer_election_hand_over(struct simulator *sim, uint32_t actor);

/* Whether a new message of the queue can be sent to a consumer on this node. NODES_MAX: on any node. */
bool consumer_election_serves(struct simulator *sim, uint32_t queue, uint32_t node);
/* Whether an acknowledgement that this actor sends now is lost. It needs sim->consumer_groups. */
bool consumer_election_loses_ack(struct simulator *sim, uint32_t actor);

#endif
