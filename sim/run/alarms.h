/* The alarms that faults impose on a node. A paused node learns of them when it continues, a booting one after its
 * recovery. */
#ifndef CRASHQ_RUN_ALARMS_H
#define CRASHQ_RUN_ALARMS_H

#include "sim/run/simulator_state.h"

/* `begin` and `end` of the kinds of faults with an `alarm`. */
bool alarm_begin(struct simulator *sim, uint32_t fault, uint32_t node);
void alarm_end(struct simulator *sim, uint32_t fault, uint32_t node);
void alarms_recovered(struct simulator *sim, uint32_t node);
/* Completes an ACTION_ALARM that is due. False: the node cannot take it. */
bool alarms_due(const struct simulator *sim, struct action *action);

#endif
