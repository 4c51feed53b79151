/* A priority queue of times that hands out its earliest entries in sorted runs. No entry may be earlier than the last
 * run. The data structure is a radix heap (Ahuja, Mehlhorn, Orlin and Tarjan 1990; multi-level buckets, Denardo and Fox
 * 1979) with digits of six bits instead of one.
 *
 * An entry is stored at the level of the highest digit in which its time differs from `base`, in the bucket of that
 * digit's value. So the lowest bucket of the lowest level that is not empty contains the earliest entries. If this
 * bucket is small, it is handed out as a run. Otherwise its entries are moved to the levels below, which are empty
 * then. An entry moves at most once for each level, in practice two to four times. Entries of the same time are always
 * in the same bucket and keep their order, so they leave in the order of their keys.
 *
 * A bucket is a list of chunks from a common pool, so the memory depends only on the number of entries. */
#ifndef CRASHQ_RADIX_HEAP_H
#define CRASHQ_RADIX_HEAP_H

#include <stdbool.h>

#include "sim/run/event_queue/vector.h"

struct due_entry {
    int64_t time_ns;
    uint64_t key; /* sequence << 24 | slot: the order of insertion, and the slot of the event */
};

#define RADIX_DIGIT_BITS 6
#define RADIX_DIGITS (1u << RADIX_DIGIT_BITS)
#define RADIX_LEVELS ((64 + RADIX_DIGIT_BITS - 1) / RADIX_DIGIT_BITS)
#define RADIX_RUN 32u /* entries in one run, at most */

struct radix_bucket {
    uint32_t count;
    uint32_t first, last; /* chunk + 1; undefined in an empty bucket */
    uint16_t begin, end;  /* first entry in the first chunk, end of the entries in the last chunk */
};

struct radix_heap {
    uint64_t base;   /* a time with its sign bit flipped, so that unsigned numbers sort like times */
    uint64_t count;  /* entries */
    uint32_t free_chunk; /* first free chunk + 1; 0: none */
    uint32_t levels; /* bit n: level n is not empty */
    uint64_t filled[RADIX_LEVELS]; /* bit n: the bucket of digit n is not empty */
    struct radix_bucket bucket[RADIX_LEVELS][RADIX_DIGITS];
    struct vector chunks;
};

void radix_heap_init(struct radix_heap *heap);
void radix_heap_free(struct radix_heap *heap);
/* Sets the base of an empty heap: no entry may be earlier than `time_ns`. */
void radix_heap_rebase(struct radix_heap *heap, int64_t time_ns);
int64_t radix_heap_base(const struct radix_heap *heap);
int64_t radix_heap_next_ns(const struct radix_heap *heap); /* no entry is earlier; INT64_MAX: it is empty */
/* Adds an entry at or after the base, whose key is higher than all keys of the same time. */
void radix_heap_push(struct radix_heap *heap, struct due_entry entry);
/* Puts an entry of the last run back. It must be at or after the base, and before all other entries by (time, key). */
void radix_heap_push_front(struct radix_heap *heap, struct due_entry entry);
/* Takes a run of the earliest entries, unless all are later than `until_ns`. The run is sorted with the earliest entry
 * last. The remaining entries follow it and are at *ret_beyond_ns or later. The base becomes the earliest possible time
 * of the run. Returns the number of entries; 0: all are later. */
uint32_t radix_heap_take(struct radix_heap *heap, int64_t until_ns, struct due_entry run[RADIX_RUN],
                         int64_t *ret_beyond_ns);

static inline bool due_entry_before(struct due_entry a, struct due_entry b)
{
    return a.time_ns != b.time_ns ? a.time_ns < b.time_ns : a.key < b.key;
}

#endif
