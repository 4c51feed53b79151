/* Declares the limits and error codes (the dialect) with which `crashq serve` imitates RabbitMQ. They depend on the
 * scenario: its heartbeat, and the RabbitMQ version that its profile names. */
#ifndef CRASHQ_AMQP_DIALECT_H
#define CRASHQ_AMQP_DIALECT_H

#include "sim/scenario/scenario.h"

struct dialect {
    const char *version;
    uint16_t heartbeat_s;      /* that the server proposes; 0: none */
    uint32_t heartbeat_misses; /* silent checks in a row that end a connection */
    uint32_t frame_bytes_min, body_bytes_max;
    uint16_t unknown_type_error; /* for the type of an exchange */
    bool names_right;            /* a refusal of access begins with "read", "write" or "configure" */
    bool denies_deprecated;      /* transient shared queues, prefetch for a channel, and x-queue-master-locator */
};

struct dialect dialect_of(const struct scenario *scenario);

#endif
