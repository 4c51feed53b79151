/* A table that tells which queues each message of a simulated producer goes to. These queues change during a run if a
 * real program under test adds or removes bindings.
 *
 * A message keeps the queues that it has when its producer makes it. So a table of the changes tells them to everybody:
 * to the node that takes the publish, to the oracle, and to the measures. */
#ifndef CRASHQ_CONTRACT_REROUTE_H
#define CRASHQ_CONTRACT_REROUTE_H

#include <stddef.h>
#include <stdint.h>

struct reroute {
    uint32_t producer; /* an actor */
    uint32_t count;
    uint64_t from;    /* the sequence of its first message. The first entry of a producer has 0 */
    uint16_t *queues; /* ascending */
};

struct reroutes {
    struct reroute *list; /* ascending by producer and `from` */
    uint32_t count;
};

/* The number of entries up to that of this message. */
static inline uint32_t reroutes_rank(const struct reroutes *table, uint32_t producer, uint64_t sequence)
{
    uint32_t low = 0, high = table->count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct reroute *entry = &table->list[middle];
        if (entry->producer < producer || (entry->producer == producer && entry->from <= sequence))
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

/* NULL: the queues of this producer never change. */
static inline const struct reroute *reroutes_find(const struct reroutes *table, uint32_t producer, uint64_t sequence)
{
    uint32_t rank = reroutes_rank(table, producer, sequence);
    return rank > 0 && table->list[rank - 1].producer == producer ? &table->list[rank - 1] : NULL;
}

#endif
