/* Exchanges: the queues that a message enters, from its exchange and routing key (AMQP 0-9-1, 3.1.3).
 *
 *   direct    a binding matches the same key
 *   fanout    each binding matches every key
 *   topic     keys consist of words between dots. In a binding, `*` matches one word, and `#` any number of words, even
 *             none
 *   headers   a binding matches if the message has all, or any, of its headers. The key has no effect
 *
 * The default exchange is a direct exchange with a binding for each queue, whose key is the name of the queue.
 *
 * A binding leads to a queue or to another exchange, which routes the message further. If no binding of an exchange
 * matches, its alternate exchange receives the message, as in RabbitMQ. Each exchange routes a message only once, so
 * cycles do no harm, and a message enters each queue once, no matter how many bindings lead there.
 *
 * Words, queues and exchanges are numbers that the caller chooses; equal words have the same one. The empty key has no
 * word. Separators add the optional parts, in this order:
 *
 *   message   KEY [WORD_OR KEY]... [WORD_HEADERS NAME VALUE NAME VALUE ...] [WORD_EXCEPT QUEUE...]
 *   binding   KEY [WORD_MATCH + enum headers_match NAME VALUE NAME VALUE ...]     only at a headers exchange
 *
 * Two bindings are the same if all their words are, so a caller that unbinds gives the headers in a fixed order. */
#ifndef CRASHQ_EXCHANGE_H
#define CRASHQ_EXCHANGE_H

#include "models/base/omap.h"
#include "models/contract/declaration.h"

#define EXCHANGE_NONE UINT32_MAX
#define EXCHANGES_MAX (UINT32_C(1) << 31)

/* The numbers of the wildcards. They have a meaning only in the bindings of topic exchanges. */
enum exchange_word {
    WORD_ONE = 1,   /* `*` */
    WORD_ANY = 2,   /* `#` */
    WORD_FIRST = 3, /* of all other words */
};

#define HEADER_VOID 0U               /* a value. In a binding, it matches every value */
#define HEADER_X (UINT32_C(1) << 31) /* added to a name that begins with "x-" */

#define WORD_SEPARATORS (UINT32_MAX - 6) /* all other words are lower */
#define WORD_OR WORD_SEPARATORS          /* a further key, as in the headers CC and BCC of RabbitMQ */
#define WORD_HEADERS (WORD_SEPARATORS + 1)
#define WORD_EXCEPT (WORD_SEPARATORS + 2) /* queues that the message does not enter, although a binding matches */
#define WORD_MATCH (WORD_SEPARATORS + 3)

/* The argument `x-match` of a binding, which is not among its headers. The first two ignore names with HEADER_X. If no
 * header is left, `all` matches every message, and `any` none. */
enum headers_match { MATCH_ALL, MATCH_ANY, MATCH_ALL_WITH_X, MATCH_ANY_WITH_X };

/* The table of exchanges and bindings, whose entries lie in an arena. All zero: empty. */
struct exchanges {
    struct omap declared; /* number -> struct exchange */
    struct omap bound;    /* target << 32 | trie node, for each binding */
    uint64_t round;       /* see exchange.c */
};

struct binding_config {
    uint32_t exchange;
    uint32_t to; /* queue, or exchange if `to_exchange` */
    bool to_exchange;
    uint32_t count;
    const uint32_t *words; /* of the key; not kept */
};

/* `alternate` is EXCHANGE_NONE or any number. While that exchange is not declared, it receives nothing. */
enum declared exchanges_declare(struct arena *block, struct exchanges *exchanges, uint32_t number,
                                enum exchange_type type, uint32_t alternate);
enum declared exchanges_bind(struct arena *block, struct exchanges *exchanges, const struct binding_config *binding);

/* These three free the memory, and do nothing about an entry that does not exist. */
void exchanges_unbind(struct arena *block, struct exchanges *exchanges, const struct binding_config *binding);
/* Also removes the bindings from it and to it. */
void exchanges_delete(struct arena *block, struct exchanges *exchanges, uint32_t number);
/* Removes the bindings to a queue. */
void exchanges_forget_queue(struct arena *block, struct exchanges *exchanges, uint32_t queue);

bool exchanges_has(const struct arena *block, const struct exchanges *exchanges, uint32_t number);
/* Writes the queues that a message enters in ascending order, and returns their number: 0 if the exchange is not
 * declared. `ret_queues` has room for all queues. It allocates nothing. */
uint32_t exchanges_route(struct arena *block, struct exchanges *exchanges, uint32_t number, const uint32_t *words,
                         uint32_t count, uint16_t *ret_queues);

/* Copies the table into an arena with enough room. Tables with the same exchanges and bindings give equal bytes. */
void exchanges_copy(const struct arena *block, const struct exchanges *exchanges, struct arena *ret_block,
                    struct exchanges *ret);

#endif
