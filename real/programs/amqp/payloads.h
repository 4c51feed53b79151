/* Stores the bodies and properties of messages (payloads) for the AMQP server of `crashq serve`. The simulated nodes
 * carry only message identities.
 *
 * A payload is busy while a node has its message, also one that is down, or while its publisher waits for a confirm.
 * Otherwise it is idle, but may still be needed: its message can be on a wire, or return after a power loss. So idle
 * payloads stay until a limit is reached, and then the oldest go. */
#ifndef CRASHQ_AMQP_PAYLOADS_H
#define CRASHQ_AMQP_PAYLOADS_H

#include "models/contract/broker_io.h"
#include "real/programs/amqp/encoding/codec.h"

struct payload {
    struct message message;
    const char *exchange, *routing_key;
    amqp_bytes_t properties; /* as on the wire, with the header BCC */
    GBytes *body;
    bool has_bcc;
    bool one_key;     /* a dead letter whose queue has replaced its keys */
    bool has_died;    /* its header x-death comes from the gateway */
    uint64_t awaited; /* until its confirm: the number of its frame on its link; otherwise 0 */
    uint32_t copies;
    struct copy *copy;
    GList idle; /* data: NULL while it is busy */
};

struct payloads {
    GHashTable *all;
    GQueue idle;
    uint64_t bytes, idle_bytes;
    uint32_t copies[QUEUES_MAX];
};

/* Copies its arguments. The caller sets `body`. */
struct payload *payload_new(const char *exchange, const char *routing_key, amqp_bytes_t properties);
void payload_free(struct payload *payload);
amqp_bytes_t payload_body(const struct payload *payload);
uint64_t payload_bytes(const struct payload *payload);

void payloads_init(struct payloads *payloads);
void payloads_clear(struct payloads *payloads);

/* Takes the payload, whose message has a new identity. */
void payloads_add(struct payloads *payloads, struct payload *payload);
/* Valid until payloads_trim(), or while it is `awaited`. NULL: there is none. */
struct payload *payloads_find(const struct payloads *payloads, const struct message *message);
void payloads_answered(struct payloads *payloads, struct payload *payload);
void payloads_observe(struct payloads *payloads, const struct observation *observation);
void payloads_forget_queue(struct payloads *payloads, uint16_t queue);
/* False: it is busy, and stays. */
bool payloads_drop_idle(struct payloads *payloads, struct payload *payload);
void payloads_trim(struct payloads *payloads);
bool payloads_are_full(const struct payloads *payloads);

#endif
