/* `election.consumers: separate`: the state of a queue's consumers has a Raft group of its own, as in NATS
 * (processClusterCreateConsumer in jetstream_cluster.go, 2.15.3). It has the same nodes and timeouts as the
 * queue, but nothing makes both elections end at the same time.
 *
 * Nothing is delivered until the later election has ended. An acknowledgement is a plain message to the leader of that
 * group, so it is lost while there is none. Its message then counts against the prefetch until the consumer timeout.
 *
 * The simulator does not run the second group. It draws how much later the group elects, and delays the frames. */
#ifndef CRASHQ_CONSUMER_ELECTION_H
#define CRASHQ_CONSUMER_ELECTION_H

#include "sim/run/simulator_state.h"

void consumer_election_begin(struct simulator *sim, const struct observation *role); /* OBSERVE_ROLE */
/* Whether an acknowledgement that this actor sends now reaches no leader. */
bool consumer_election_loses_ack(const struct simulator *sim, uint32_t actor);

#endif
