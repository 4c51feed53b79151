/* Memory of a search. It is counted, so that a check can stop at a limit and report the bytes per state.
 *
 * Several threads read the tables while others add to them. Therefore nothing that they can see moves: arrays
 * keep their addresses, and a hash table that was replaced stays readable until no thread works (memory_settle()). */
#ifndef CRASHQ_CHECK_MEMORY_H
#define CRASHQ_CHECK_MEMORY_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A field that threads change often has a line of its own, so that it does not slow the readers of its neighbours. */
#define CACHE_LINE_BYTES 64

struct memory {
    _Alignas(CACHE_LINE_BYTES) uint64_t bytes; /* in use */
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
    uint8_t *range, *items;
    uint64_t item_bytes, limit;
    _Alignas(CACHE_LINE_BYTES) uint64_t count; /* items in use */
    uint64_t forgotten;                        /* bytes among them that were given back */
};
#define STEADY_STEP_BYTES (UINT64_C(1) << 16) /* memory is counted in steps of this size, which are whole pages */
void steady_init(struct steady *array, struct memory *memory, size_t item_bytes, uint64_t limit);
void steady_clear(struct steady *array);
/* Appends `count` items, and returns the index of the first one. Any thread may call it. */
uint64_t steady_append(struct steady *array, uint64_t count);
/* Gives back the memory of an item that is not used any more. Its size is a multiple of STEADY_STEP_BYTES. */
void steady_forget(struct steady *array, void *item);
static inline void *steady_at(const struct steady *array, uint64_t index)
{
    return array->items + index * array->item_bytes;
}

/* Appends items until the array includes `index`. Only for arrays of one thread. */
static inline void steady_cover(struct steady *array, uint64_t index)
{
    if (__builtin_expect(index >= array->count, 0))
        steady_append(array, index - array->count + STEADY_STEP_BYTES / array->item_bytes);
}

/* Items of a shared array that one thread has appended in advance, and fills one after the other. */
struct stretch {
    uint64_t next, end;
};
#define STRETCH_BYTES 4096

/* Returns the index of `count` items in a row. They count as used when the caller adds them to `next`. */
static inline uint64_t stretch_room(struct stretch *stretch, struct steady *array, uint64_t count)
{
    if (stretch->end - stretch->next < count) {
        uint64_t ahead = 8 * count * array->item_bytes > STRETCH_BYTES ? 8 * count : STRETCH_BYTES / array->item_bytes;
        uint64_t first = steady_append(array, ahead);
        stretch->next = first == stretch->end ? stretch->next : first;
        stretch->end = first + ahead;
    }
    const uint8_t *soon = (const uint8_t *)steady_at(array, stretch->next) + 4 * CACHE_LINE_BYTES;
    __builtin_prefetch(soon, 1); /* an atomic operation waits for all earlier writes */
    __builtin_prefetch(soon + CACHE_LINE_BYTES, 1);
    return stretch->next;
}

#endif
