/* The address and the headers of a dead letter, as in rabbit_dead_letter.erl and mc.erl of RabbitMQ 4.2.5. The node
 * decides when a message dies, and whether it waits for the targets. */
#ifndef CRASHQ_AMQP_DEAD_LETTERS_H
#define CRASHQ_AMQP_DEAD_LETTERS_H

#include "commands/programs/amqp/state.h"

/* For OBSERVE_DEAD_LETTERED. */
void dead_letter_answer(struct gateway *gateway, const struct observation *death);

#endif
