/* The input that creates or deletes a queue, an exchange or a binding while a simulated node runs. The host is the code
 * that runs the node, such as the simulator. Only models/broker accepts this input.
 *
 * The host keeps the definitions and their names; a node knows only numbers, and does not log them. So the host
 *
 *   - reserves queues in the configuration (queue_config.undeclared). It can use the number of a deleted one again at
 *     once, with the next queue_config.generation. Nodes ignore the frames and records of other generations;
 *   - gives each declaration to all nodes that serve, before their next frame;
 *   - boots a node with the queues that exist then. After OBSERVE_RECOVERY_DONE and before the first frame, it gives
 *     the node the later changes of queues, and all exchanges and bindings.
 *
 * A node has no canonical form once a queue was declared to it, so a check takes its queues from the configuration. */
#ifndef CRASHQ_CONTRACT_DECLARATION_H
#define CRASHQ_CONTRACT_DECLARATION_H

#include "models/contract/contract.h"

/* An exchange and a routing key; models/broker/routing/exchange.h describes the words. */
struct address {
    uint32_t exchange;
    uint32_t count;
    const uint32_t *words;
};

/* As the exchange of a publish or a dead letter: the words are its queues, ascending. */
#define ADDRESS_QUEUES (UINT32_MAX - 1)

enum declaration_kind {
    DECLARE_QUEUE,            /* `queue`, as in `config`. If it exists, it stays as it is */
    DECLARE_EXCHANGE,         /* address.exchange, with `type` and `other` as its alternate */
    DECLARE_BINDING,          /* from `address` to `queue` */
    DECLARE_EXCHANGE_BINDING, /* from `address` to the exchange `other` */
};

struct declaration {
    enum declaration_kind kind;
    bool deletes; /* with its bindings and messages. It is no error if it does not exist */
    uint16_t queue;
    enum exchange_type type;
    uint32_t other;
    struct address address;
    const struct broker_config *config; /* of this node */
};

/* The `value` of OBSERVE_DECLARED. After a failure, nothing has changed. */
enum declared {
    DECLARED,         /* also if it existed already */
    DECLARED_UNKNOWN, /* an end of the binding does not exist (AMQP 404) */
    DECLARED_DIFFERS, /* the exchange exists with another type or alternate (406) */
    DECLARED_FULL,    /* the reserved queues or broker_config.exchange_bytes are used up (506) */
};

#endif
