/* The work of a link: its packets, the frames of its node, its timers and its end. */
#ifndef CRASHQ_AMQP_LINK_H
#define CRASHQ_AMQP_LINK_H

#include "commands/programs/amqp/state.h"

/* gateway_run() then calls link_run(). */
void link_wake(struct link *link);
void link_run(struct link *link);

/* Creates it if necessary. */
struct channel *link_channel(struct link *link, uint16_t number);
/* Begins the end. Unless it is LINK_REFUSED, the channels first perform the commands that they hold. */
void link_leave(struct link *link, enum link_end end);
/* Ends the link without a word to the client. */
void link_hang_up(struct link *link, enum link_end end, const char *reason);

#endif
