/* Interns names, parts of routing keys and headers as numbers (words), by which the simulated nodes route messages
 * (models/broker/routing/exchange.h).
 *
 * Only definitions keep words, so messages cannot fill the memory. All other texts share one number, which only
 * wildcards match. A number is never used again, because an address with it may still be on its way. */
#ifndef CRASHQ_AMQP_INTERNED_NAMES_H
#define CRASHQ_AMQP_INTERNED_NAMES_H

#include "models/broker/routing/exchange.h"
#include "real/programs/amqp/encoding/fields.h"

struct words {
    GHashTable *by_text, *by_number;
    uint32_t next;
    uint64_t bytes;
};

void words_init(struct words *words);
void words_clear(struct words *words);

/* With `keeps`, these three hold each word until words_release(). `list` is an array of uint32_t. */
uint32_t words_number(struct words *words, amqp_bytes_t text, bool keeps);
void words_add_key(struct words *words, GArray *list, amqp_bytes_t key, bool keeps);
/* Without `keeps`, it leaves out a header whose name no definition has. */
void words_add_header(struct words *words, amqp_pool_t *pool, GArray *list, const amqp_table_entry_t *header,
                      bool keeps);

void words_add(GArray *list, uint32_t word);
void words_release(struct words *words, const uint32_t *list, size_t count);

#endif
