/* A vector whose oldest items leave in constant amortised time. Like a vector it moves, so keep no pointers. */
#ifndef CRASHQ_FIFO_H
#define CRASHQ_FIFO_H

#include "sim/run/event_queue/vector.h"

struct fifo {
    struct vector items; /* vector_push() adds one */
    uint64_t taken;      /* the items at its start that have left */
};

static inline uint64_t fifo_count(const struct fifo *fifo)
{
    return fifo->items.count - fifo->taken;
}

static inline void *fifo_at(const struct fifo *fifo, uint64_t index)
{
    return vector_at(&fifo->items, fifo->taken + index);
}

static inline void fifo_drop_oldest(struct fifo *fifo)
{
    if (2 * ++fifo->taken < fifo->items.count)
        return;
    vector_remove(&fifo->items, 0, fifo->taken);
    fifo->taken = 0;
}

#endif
