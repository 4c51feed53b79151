/* The scenario as real clients see it: its definitions, and the messages of its producers. */
#ifndef CRASHQ_AMQP_SIMULATED_H
#define CRASHQ_AMQP_SIMULATED_H

#include "commands/programs/amqp/state.h"

/* Its message-id is GROUP.MEMBER/SEQUENCE. Without a file of bodies, its body is that text, cut or filled with spaces
 * to the size of the message. NULL: no simulated producer has published it. */
struct payload *simulated_payload(struct gateway *gateway, const struct message *message);

#endif
