#include "sim/check/memory.h"

#include <stdlib.h>
#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"

#define CHUNK_BYTES ((size_t)64 << 10)
#define CHUNK_DENSE_BYTES ((size_t)8 << 20) /* for pools that hold at least this much */
#define DENSE_LEAST ((size_t)4 << 20)       /* larger allocations use large pages, if the system has them */

struct memory_pool_chunk {
    struct memory_pool_chunk *before;
    size_t size; /* of `bytes` */
    _Alignas(16) uint8_t bytes[];
};

static void *piece_allocate(size_t bytes)
{
    if (bytes >= DENSE_LEAST)
        return host_reserve_dense(bytes);
    void *piece = calloc(1, bytes ? bytes : 1);
    if (piece == NULL)
        host_out_of_memory();
    return piece;
}

static void piece_free(void *piece, size_t bytes)
{
    if (bytes >= DENSE_LEAST)
        host_release(piece, bytes);
    else
        free(piece);
}

static void memory_count(struct memory *memory, uint64_t more, uint64_t less)
{
    uint64_t bytes = __atomic_add_fetch(&memory->bytes, more - less, __ATOMIC_RELAXED);
    CHECK(bytes < UINT64_MAX / 2); /* more was freed than allocated */
}

void *memory_allocate(struct memory *memory, size_t bytes)
{
    memory_count(memory, bytes, 0);
    return piece_allocate(bytes);
}

void *memory_grow(struct memory *memory, void *old, size_t bytes_old, size_t bytes_new)
{
    CHECK(bytes_new >= bytes_old && bytes_new > 0);
    void *piece = piece_allocate(bytes_new);
    if (old != NULL) {
        memcpy(piece, old, bytes_old);
        piece_free(old, bytes_old);
    }
    memory_count(memory, bytes_new, bytes_old);
    return piece;
}

void memory_free(struct memory *memory, void *old, size_t bytes)
{
    memory_count(memory, 0, bytes);
    if (old != NULL)
        piece_free(old, bytes);
}

struct memory_retired {
    struct memory_retired *next;
    void *piece;
    size_t bytes;
};

void memory_retire(struct memory *memory, void *old, size_t bytes)
{
    struct memory_retired *retired = memory_allocate(memory, sizeof *retired);
    retired->piece = old;
    retired->bytes = bytes;
    retired->next = __atomic_load_n(&memory->retired, __ATOMIC_RELAXED);
    while (!__atomic_compare_exchange_n(&memory->retired, &retired->next, retired, true, __ATOMIC_RELEASE,
                                        __ATOMIC_RELAXED))
        ;
}

void memory_settle(struct memory *memory)
{
    while (memory->retired != NULL) {
        struct memory_retired *retired = memory->retired;
        memory->retired = retired->next;
        memory_free(memory, retired->piece, retired->bytes);
        memory_free(memory, retired, sizeof *retired);
    }
}

#define PROGRAM_BYTES (UINT64_C(64) << 20) /* addresses for the code, the libraries and the scenario */

/* A third is left for stacks, heaps, and tables that grow between two looks at the limit. */
void memory_limit(struct memory *memory, uint64_t bytes_max)
{
    uint64_t limit = host_limit_bytes();
    uint64_t room = limit > 2 * PROGRAM_BYTES ? (limit - PROGRAM_BYTES) / 3 * 2 : limit / 3;
    bool lower = limit != HOST_UNLIMITED && (bytes_max == 0 || room < bytes_max);
    memory->bytes_max = lower ? room : bytes_max;
}

bool memory_fits(const struct memory *memory, uint64_t more)
{
    return memory->bytes_max == 0 || __atomic_load_n(&memory->bytes, __ATOMIC_RELAXED) + more <= memory->bytes_max;
}

/* ---- arrays that never move ---- */

#define STEADY_STEP_BYTES (UINT64_C(1) << 16) /* memory is counted in steps of this size */
#define PAGE_BYTES UINT64_C(4096)

void steady_init(struct steady *array, struct memory *memory, size_t item_bytes, uint64_t limit)
{
    *array = (struct steady){.memory = memory, .item_bytes = item_bytes, .limit = limit};
    array->items = host_reserve_dense(limit * item_bytes);
}

void steady_clear(struct steady *array)
{
    memory_count(array->memory, 0, array->counted - array->forgotten);
    host_release(array->items, array->limit * array->item_bytes);
    *array = (struct steady){0};
}

void steady_reserve(struct steady *array, uint64_t count)
{
    CHECK(count <= array->limit);
    uint64_t bytes = count * array->item_bytes;
    if (bytes <= array->counted)
        return;
    bytes = (bytes + STEADY_STEP_BYTES - 1) / STEADY_STEP_BYTES * STEADY_STEP_BYTES;
    memory_count(array->memory, bytes, array->counted);
    array->counted = bytes;
}

uint64_t steady_forget(struct steady *array, uint64_t first, uint64_t end)
{
    uint64_t from = (first * array->item_bytes + PAGE_BYTES - 1) / PAGE_BYTES * PAGE_BYTES;
    uint64_t to = end * array->item_bytes / PAGE_BYTES * PAGE_BYTES;
    if (to < from + STEADY_STEP_BYTES)
        return first;
    host_forget(array->items + from, to - from);
    memory_count(array->memory, 0, to - from);
    array->forgotten += to - from;
    return (to + array->item_bytes - 1) / array->item_bytes;
}

void memory_pool_init(struct memory_pool *pool, struct memory *memory)
{
    *pool = (struct memory_pool){.memory = memory};
}

void memory_pool_clear(struct memory_pool *pool)
{
    while (pool->last != NULL) {
        struct memory_pool_chunk *before = pool->last->before;
        memory_free(pool->memory, pool->last, sizeof *pool->last + pool->last->size);
        pool->last = before;
    }
    pool->used = pool->bytes = 0;
}

void *memory_pool_allocate(struct memory_pool *pool, size_t bytes)
{
    bytes = (bytes + 15) & ~(size_t)15;
    if (pool->last == NULL || pool->last->size - pool->used < bytes) {
        size_t usual =
            pool->bytes < CHUNK_DENSE_BYTES ? CHUNK_BYTES : CHUNK_DENSE_BYTES - sizeof(struct memory_pool_chunk);
        size_t size = bytes > usual ? bytes : usual;
        struct memory_pool_chunk *chunk = memory_allocate(pool->memory, sizeof *chunk + size);
        chunk->before = pool->last;
        chunk->size = size;
        pool->bytes += size;
        pool->last = chunk;
        pool->used = 0;
    }
    void *piece = pool->last->bytes + pool->used;
    pool->used += bytes;
    return piece;
}
