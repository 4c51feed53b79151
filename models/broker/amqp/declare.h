/* Lets a running simulated node create and delete queues, exchanges and bindings, and route publishes by their key. The
 * topology is its table of exchanges and bindings, and an address has the exchange and the key of a publish. Private to
 * this folder. */
#ifndef CRASHQ_BROKER_DECLARE_H
#define CRASHQ_BROKER_DECLARE_H

#include "models/broker/broker_block.h"

/* Exchanges and bindings have an arena of their own among the tables, so they take no room from messages. */
void topology_init(struct node *node, uint32_t bytes);
/* For broker_canonical(), after the tables were copied. */
void topology_canonical(const struct node *node, struct node *ret_node);

void recv_declare(struct step *step, const struct declaration *declaration);
/* `ret_queues` has room for all queues. Returns their number. */
uint32_t address_queues(const struct node *node, const struct address *address, uint16_t *ret_queues);
/* A publish to an unknown exchange closes the connection (AMQP 404), unless channel_has_errors(). */
void recv_addressed(struct step *step, uint16_t slot, const struct frame *frame, const struct address *address);

#endif
