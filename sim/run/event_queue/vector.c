/* See vector.h. */
#include "sim/run/event_queue/vector.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"
#include "models/base/inlining.h"

#define FIRST_BYTES 512u /* small, because each lossy connection has six vectors */

void vector_init(struct vector *vector, uint32_t item_bytes)
{
    CHECK(item_bytes > 0);
    *vector = (struct vector){.item_bytes = item_bytes};
}

void vector_free(struct vector *vector)
{
    if (vector->items != NULL)
        host_release(vector->items, vector->capacity * vector->item_bytes);
    vector_init(vector, vector->item_bytes);
}

static void vector_grow(struct vector *vector, uint64_t capacity)
{
    unsigned char *items = host_reserve_dense(capacity * vector->item_bytes);
    if (vector->items != NULL) {
        memcpy(items, vector->items, vector->count * vector->item_bytes);
        host_release(vector->items, vector->capacity * vector->item_bytes);
    }
    vector->items = items;
    vector->capacity = capacity;
}

NOT_INLINED
void vector_double(struct vector *vector)
{
    uint64_t first = (FIRST_BYTES + vector->item_bytes - 1) / vector->item_bytes;
    vector_grow(vector, vector->capacity == 0 ? first : vector->capacity * 2);
}

void vector_remove(struct vector *vector, uint64_t index, uint64_t count)
{
    CHECK(index <= vector->count && count <= vector->count - index);
    unsigned char *gap = vector->items + index * vector->item_bytes;
    vector->count -= count;
    if (vector->count > index)
        memmove(gap, gap + count * vector->item_bytes, (vector->count - index) * vector->item_bytes);
}
