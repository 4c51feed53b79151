/* A growing array of plain items. It moves when it grows, so keep indexes, not pointers. */
#ifndef CRASHQ_VECTOR_H
#define CRASHQ_VECTOR_H

#include <stddef.h>
#include <stdint.h>

struct vector {
    unsigned char *items; /* NULL until the first item */
    uint64_t count, capacity;
    uint32_t item_bytes;
};

void vector_init(struct vector *vector, uint32_t item_bytes);
void vector_free(struct vector *vector);
void vector_double(struct vector *vector); /* for vector_push */
void vector_remove(struct vector *vector, uint64_t index, uint64_t count); /* moves the later items down */
static inline void *vector_at(const struct vector *vector, uint64_t index)
{
    return vector->items + index * vector->item_bytes;
}
/* Adds an item at the end and returns it uncleared. */
static inline void *vector_push(struct vector *vector)
{
    if (vector->count == vector->capacity)
        vector_double(vector);
    return vector_at(vector, vector->count++);
}

#endif
