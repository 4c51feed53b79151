/* The class `connection`: protocol header, login, limits and close. The channel of its methods is channel 0. */
#ifndef CRASHQ_AMQP_HANDSHAKE_H
#define CRASHQ_AMQP_HANDSHAKE_H

#include "commands/programs/amqp/state.h"

/* Reads the protocol header. Returns the bytes that it has used. */
size_t handshake_begin(struct link *link, const uint8_t *bytes, size_t count);
void handshake_force_close(struct link *link);

void on_connection_start_ok(struct channel *channel, const void *arguments);
void on_connection_tune_ok(struct channel *channel, const void *arguments);
void on_connection_open(struct channel *channel, const void *arguments);
void on_connection_close(struct channel *channel, const void *arguments);
/* librabbitmq 0.11 lacks this method. */
void on_connection_update_secret(struct channel *channel);

#endif
