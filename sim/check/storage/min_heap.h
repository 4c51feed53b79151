/* A priority queue of numbers. It uses the items of a uint64_t array from `base` on, so nested queues can share it. */
#ifndef CRASHQ_CHECK_MIN_HEAP_H
#define CRASHQ_CHECK_MIN_HEAP_H

#include "sim/check/storage/memory.h"

struct min_heap {
    struct steady *array;
    uint32_t base, count;
};

static inline void min_heap_put(struct min_heap *heap, uint32_t priority, uint32_t number)
{
    uint64_t *keys = steady_at(heap->array, heap->base), key = (uint64_t)priority << 32 | number;
    uint32_t at = ++heap->count;
    steady_cover(heap->array, heap->base + at);
    for (; at > 1 && keys[at / 2] > key; at /= 2)
        keys[at] = keys[at / 2];
    keys[at] = key;
}

static inline uint32_t min_heap_take(struct min_heap *heap)
{
    uint64_t *keys = steady_at(heap->array, heap->base), first = keys[1], last = keys[heap->count--];
    uint32_t at = 1;
    for (uint32_t child = 2; child <= heap->count; at = child, child *= 2) {
        child += child < heap->count && keys[child + 1] < keys[child];
        if (keys[child] >= last)
            break;
        keys[at] = keys[child];
    }
    keys[at] = last;
    return (uint32_t)first;
}

#endif
