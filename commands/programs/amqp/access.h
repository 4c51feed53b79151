/* The permissions of a link's user, for each command. A change of them takes effect at once. */
#ifndef CRASHQ_AMQP_ACCESS_H
#define CRASHQ_AMQP_ACCESS_H

#include "commands/programs/amqp/state.h"

/* False: they have refused the command. */
bool access_queue(struct channel *channel, enum right right, const char *name);
bool access_exchange(struct channel *channel, enum right right, const char *name);

#endif
