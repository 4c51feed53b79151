/* Methods and errors for the client, and notes for the user. Errors have the codes and texts of RabbitMQ 4.2. */
#ifndef CRASHQ_AMQP_REPLIES_H
#define CRASHQ_AMQP_REPLIES_H

#include "commands/programs/amqp/state.h"

#define THE_QUEUE "queue '%s' in vhost '%s'"
#define THE_EXCHANGE "exchange '%s' in vhost '%s'"

/* `method` can be NULL if it has no arguments. Nothing follows a connection.close. */
void reply(struct channel *channel, amqp_method_number_t id, void *method);
void reply_content(struct channel *channel, amqp_bytes_t properties, amqp_bytes_t body);

/* Closes the channel, or the connection if the code demands it. All return false. */
bool refuse(struct channel *channel, uint16_t code, const char *format, ...) G_GNUC_PRINTF(3, 4);
bool refuse_missing(struct channel *channel, const char *name, bool is_exchange);
bool refuse_for_room(struct channel *channel);
/* `feature` is RabbitMQ's name for it. */
bool refuse_deprecated(struct channel *channel, const char *feature);

/* Refuses a second declaration of `subject` whose argument differs. The values can be NULL. */
bool demand_same(struct channel *channel, const char *subject, const char *name, const amqp_field_value_t *received,
                 const amqp_field_value_t *current);
bool demand_same_flag(struct channel *channel, const char *subject, const char *name, bool received, bool current);

/* `link` can be NULL. */
void note_once(struct gateway *gateway, const struct link *link, const char *format, ...) G_GNUC_PRINTF(3, 4);
/* Says that the arguments, except `used` if it is not NULL, have no effect on `subject`, such as "a binding". */
void note_unused(struct channel *channel, const char *subject, const amqp_table_t *arguments, const char *used);

/* The name of a queue or exchange in a declaration, from which RabbitMQ removes line breaks. It lies in the pool. */
char *name_declared(const struct channel *channel, amqp_bytes_t name);
char *name_invented(const struct channel *channel, const char *prefix);

#endif
