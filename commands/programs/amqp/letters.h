/* Messages between their two forms: an identity and an address for the nodes, and a payload for clients. */
#ifndef CRASHQ_AMQP_LETTERS_H
#define CRASHQ_AMQP_LETTERS_H

#include "commands/programs/amqp/state.h"

amqp_basic_properties_t *letter_properties(amqp_pool_t *pool, const struct payload *payload);
/* The further routing keys in the header CC or BCC. Only those for which field_is_name() holds count. */
amqp_array_t letter_keys(const struct payload *payload, const amqp_table_t *headers, const char *name);

/* Writes the exchange, the keys and the headers into the address of the gateway. */
void letter_address(struct gateway *gateway, const struct virtual_host *host, const struct payload *payload,
                    const amqp_table_t *headers);
/* An address that names its queues: none at first, and one more with each call of the second. */
void letter_address_nowhere(struct gateway *gateway, const struct virtual_host *host);
void letter_address_queue(struct gateway *gateway, const char *name);
/* The queues of that address, see gateway_hooks.route. */
uint32_t letter_route(struct gateway *gateway, uint16_t *ret_queues);
/* Publishes to that address, and takes the payload. The caller has set `virtual_host`, `node` and `dead`. */
void letter_post(struct gateway *gateway, void *socket, struct payload *payload,
                 const amqp_basic_properties_t *properties, struct frame *frame, struct publication publication);

/* NULL: it was freed, and the user is told. letter_for() then also closes the connection. */
const struct payload *letter_find(struct gateway *gateway, const struct message *message);
const struct payload *letter_for(struct channel *channel, const struct message *message);
/* Sends the content. `failures` above 0 become the header x-delivery-count. */
void letter_reply(struct channel *channel, const struct payload *payload, uint32_t failures);

#endif
