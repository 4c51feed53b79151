/* basic.publish with its content, returns, confirms and connection.blocked. */
#ifndef CRASHQ_AMQP_PUBLISHING_H
#define CRASHQ_AMQP_PUBLISHING_H

#include "commands/programs/amqp/state.h"

void on_basic_publish(struct channel *channel, const void *arguments);
void on_confirm_select(struct channel *channel, const void *arguments);
/* A packet of content, or any packet where content is due. */
void publishing_continue(struct channel *channel, struct packet packet);

/* Whether the link may publish now. If an alarm forbids it, the client is told. */
bool publishing_may(struct link *link);
/* After frames of the node: lets publishes and commits that wait try again. */
void publishing_resume(struct link *link);

/* Both take a staged payload. In a commit, `flags` is FRAME_MORE or FRAME_LAST, and the payload goes to the present
 * address of the gateway, not to its own. Otherwise it is 0. */
void publishing_send(struct channel *channel, struct payload *payload, uint8_t flags);
void publishing_discard(struct channel *channel, struct payload *payload);

/* If both frames are confirms that one with `multiple` can replace, `first` becomes that one. */
bool publishing_merge(struct link *link, struct frame *first, const struct frame *second);
void publishing_confirmed(struct channel *channel, const struct frame *frame);
void publishing_returned(struct channel *channel, const struct frame *frame);
void publishing_forget(struct channel *channel);

#endif
