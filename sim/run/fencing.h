/* With fencing, a restarted node is admitted only when its old session is over. Private to this folder. */
#ifndef CRASHQ_RUN_FENCING_H
#define CRASHQ_RUN_FENCING_H

#include "sim/run/simulator_state.h"

void fencing_forget_sessions(struct simulator *sim); /* those that are over, before the others begin anew */
void fencing_crashed(struct simulator *sim, uint32_t node);
void fencing_register(struct simulator *sim, const struct due *due); /* DUE_REGISTER */
/* For an opening that arrives, with separate controllers. True: it arrives again later. */
bool fencing_delays(struct simulator *sim, const struct due *due);
/* Also without fencing: when the peer learns that a connection is gone, after the restart of a silent actor. */
int64_t fencing_notice_ns(const struct simulator *sim, uint32_t actor, uint32_t connection);
/* Also without fencing: how much later than the other ends this one learns that its peer has stopped. */
int64_t fencing_linger_ns(const struct simulator *sim, uint32_t connection, unsigned end);

#endif
