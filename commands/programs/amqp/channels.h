/* Channels: their life, their commands in order, and their requests to the node. */
#ifndef CRASHQ_AMQP_CHANNELS_H
#define CRASHQ_AMQP_CHANNELS_H

#include "commands/programs/amqp/state.h"

struct channel *channel_create(struct link *link, uint16_t number);
void channel_dispose(struct channel *channel);

/* False: the packet must wait. */
bool channel_perform(struct channel *channel, struct packet packet);
void channel_hear(struct channel *channel, const struct frame *frame);
bool channel_waits(const struct channel *channel);

void channel_tell(struct channel *channel, struct frame frame);
/* Sends a request of requests.h. The channel waits until `sequel` gets the answer, or until it is shut. */
void channel_ask(struct channel *channel, struct frame frame, channel_sequel sequel);
/* The same about a queue, whose name the errand keeps. */
void channel_ask_queue(struct channel *channel, const struct named_queue *queue, struct frame frame,
                       channel_sequel sequel);
/* Closes it at the node. Then the client gets its error or close-ok, behind all deliveries and confirms. */
void channel_shut(struct channel *channel);

#endif
