/* A promise of liveness yields to settings such as `min-in-sync` or `catch-up: false`. A property that the user names
 * in a check does not: a working majority must be enough, once no time-out is pending. */
#ifndef CRASHQ_ORACLE_REQUIRED_LIVENESS_H
#define CRASHQ_ORACLE_REQUIRED_LIVENESS_H

#include "models/oracle/oracle_block.h"

/* Both are for a state at rest. */
bool liveness_is_demanded(const struct judgement *judgement, uint16_t queue);
void required_liveness_at_rest(struct judgement *judgement, uint16_t queue);

#endif
