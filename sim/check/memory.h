/* Memory of a search. It is counted, so that a check can stop at a limit and report the bytes per state.
 *
 * Several threads read the tables while one of them adds to them. Therefore nothing that they can see moves: arrays
 * keep their addresses, and a hash table that was replaced stays readable until no thread works (memory_settle()). */
#ifndef CRASHQ_CHECK_MEMORY_H
#define CRASHQ_CHECK_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct memory {
    uint64_t bytes;     /* in use */
    uint64_t bytes_max; /* the limit; 0: none */
    struct memory_retired *retired;
};

/* Returns zeroed memory. */
void *memory_allocate(struct memory *memory, size_t bytes);
/* Moves `old`, which may be NULL, to a larger allocation. The added bytes are zero. Only for arrays of one thread. */
void *memory_grow(struct memory *memory, void *old, size_t bytes_old, size_t bytes_new);
void memory_free(struct memory *memory, void *old, size_t bytes);
/* Frees the memory at the next memory_settle(), because other threads may still read it. */
void memory_retire(struct memory *memory, void *old, size_t bytes);
/* Frees the retired memory. No other thread may read. */
void memory_settle(struct memory *memory);
/* Sets the limit (0: none), or a lower one that fits into `ulimit -v`. */
void memory_limit(struct memory *memory, uint64_t bytes_max);
/* Whether `more` bytes are within the limit. */
bool memory_fits(const struct memory *memory, uint64_t more);

/* An array that grows without moving. Its addresses are reserved for `limit` items, and memory is committed when an
 * item is first used. New items are zero. */
struct steady {
    struct memory *memory;
    uint8_t *items;
    uint64_t item_bytes, limit;
    uint64_t counted;   /* bytes from the start that have been counted as in use */
    uint64_t forgotten; /* bytes among them that were given back */
};
void steady_init(struct steady *array, struct memory *memory, size_t item_bytes, uint64_t limit);
void steady_clear(struct steady *array);
/* Counts the memory of the first `count` items. */
void steady_reserve(struct steady *array, uint64_t count);
/* Gives back the memory of the items from `first` to before `end`, which are not used any more. Returns the first item
 * that still has memory, because memory consists of pages. */
uint64_t steady_forget(struct steady *array, uint64_t first, uint64_t end);
static inline void *steady_at(const struct steady *array, uint64_t index)
{
    return array->items + index * array->item_bytes;
}

struct memory_pool_chunk;
struct memory_pool {
    struct memory *memory;
    struct memory_pool_chunk *last;
    size_t used;  /* bytes of the last chunk */
    size_t bytes; /* bytes of all chunks */
};
void memory_pool_init(struct memory_pool *pool, struct memory *memory);
void memory_pool_clear(struct memory_pool *pool);
/* Returns zeroed memory, aligned to 16 bytes and valid until memory_pool_clear(). */
void *memory_pool_allocate(struct memory_pool *pool, size_t bytes);

#endif
