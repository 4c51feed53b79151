/* The first request of a connection to a quorum queue, with `call-timeout`. Private to this folder. */
#ifndef CRASHQ_LEADER_CALL_H
#define CRASHQ_LEADER_CALL_H

#include "sim/run/simulator_state.h"

void leader_call_begin(struct simulator *sim, uint32_t connection); /* a node has accepted it */
/* Whether this token, which has reached its running actor, is taken because of a call. */
bool leader_call_holds(struct simulator *sim, const struct due *due);
void leader_call_due(struct simulator *sim, const struct due *due);
bool leader_call_blocks(const struct simulator *sim, uint32_t client);

#endif
