/* The socket of a producer with shape_fills_socket(). Private to this folder. */
#ifndef CRASHQ_RUN_SEND_BUFFER_H
#define CRASHQ_RUN_SEND_BUFFER_H

#include "sim/run/simulator_state.h"

void send_buffer_stepped(struct simulator *sim, uint32_t actor, const struct world_effects *effects);
void send_buffer_due(struct simulator *sim, const struct due *due); /* DUE_SEND_BUFFER */

#endif
