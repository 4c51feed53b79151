/* Two events that move the election timer of a follower in a quorum queue, as in NATS (raft.go, 2.9.10 and 2.15.3).
 *
 * `election.on-refusal`: the timer begins anew when the node refuses a candidate whose log is behind
 * (processVoteRequest).
 *
 * With `election.timeout` and without a pre-vote, the timer also expires during a pause. When the process continues,
 * the timer is due before the messages of the leader are read (runAsFollower). So the follower deposes its leader. */
#ifndef CRASHQ_ELECTION_TIMERS_H
#define CRASHQ_ELECTION_TIMERS_H

#include "sim/run/simulator_state.h"

void election_timers_init(struct simulator *sim);
/* Before an action: the wait that follows it if it brings such a request. Otherwise NULL. */
const struct variate *election_refusal(const struct simulator *sim, const struct action *action);
void election_refused(struct simulator *sim, uint32_t node, const struct variate *wait); /* after that action */
void election_after_pause(struct simulator *sim, uint32_t node);

#endif
