/* Exchanges: the queues that a message enters, from its exchange and routing key (AMQP 0-9-1, 3.1.3).
 *
 *   direct    a binding matches the same key
 *   fanout    each binding matches every key
 *   topic     keys consist of words between dots. In a binding, `*` matches one word, and `#` any number of words, even
 *             none
 *
 * The default exchange is a direct exchange with a binding for each queue, whose key is the name of the queue.
 *
 * A binding leads to a queue or to another exchange, which routes the message further. If no binding of an exchange
 * matches, its alternate exchange receives the message, as in RabbitMQ. Each exchange routes a message only once, so
 * cycles do no harm, and a message enters each queue once, no matter how many bindings lead there.
 *
 * Words are numbers. The caller gives equal words the same number. */
#ifndef CRASHQ_EXCHANGE_H
#define CRASHQ_EXCHANGE_H

#include "models/broker/broker.h"

#define EXCHANGE_NONE UINT32_MAX

/* The numbers of the wildcards. They have a meaning only in the bindings of topic exchanges. */
enum exchange_word {
    WORD_ONE = 1,   /* `*` */
    WORD_ANY = 2,   /* `#` */
    WORD_FIRST = 3, /* of all other words */
};

struct exchange_config {
    uint32_t type;      /* enum exchange_type */
    uint32_t alternate; /* exchange, or EXCHANGE_NONE */
};

/* word[first .. first + count) of struct exchanges_config. The empty key has no word. */
struct exchange_key {
    uint32_t first, count;
};

struct binding_config {
    uint32_t exchange;
    uint32_t to; /* queue, or exchange if `to_exchange` */
    bool to_exchange;
    struct exchange_key key; /* fanout: ignored */
};

struct exchanges_config {
    uint32_t exchanges, bindings, queues;
    const struct exchange_config *exchange;
    const struct binding_config *binding;
    const uint32_t *word;
};

/* Lies in memory of the caller, and contains pointers into it. */
struct exchanges;

uint64_t exchanges_bytes(const struct exchanges_config *config);
/* `memory` is zeroed and aligned for any type. The pointers of `config` are not kept. */
struct exchanges *exchanges_init(void *memory, const struct exchanges_config *config);
/* Writes the queues that a message enters in ascending order, and returns their number. `ret_queues` has room for all
 * queues. */
uint32_t exchanges_route(struct exchanges *exchanges, uint32_t exchange, const uint32_t *words, uint32_t count,
                         uint16_t *ret_queues);

#endif
