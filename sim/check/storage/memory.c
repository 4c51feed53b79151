#include "sim/check/storage/memory.h"

#include <stdlib.h>
#include <string.h>

#include "models/base/check.h"
#include "models/base/host.h"

#define LARGE_PAGE_BYTES ((size_t)2 << 20)
#define DENSE_LEAST (LARGE_PAGE_BYTES / 4) /* small pages for more than this cost more time than one large page */

/* The system aligns whole large pages. */
static size_t dense_bytes(size_t bytes)
{
    return (bytes + LARGE_PAGE_BYTES - 1) / LARGE_PAGE_BYTES * LARGE_PAGE_BYTES;
}

static void *piece_allocate(size_t bytes)
{
    if (bytes >= DENSE_LEAST)
        return host_reserve_dense(dense_bytes(bytes));
    void *piece = calloc(1, bytes ? bytes : 1);
    if (piece == NULL)
        host_out_of_memory();
    return piece;
}

static void piece_free(void *piece, size_t bytes)
{
    if (bytes >= DENSE_LEAST)
        host_release(piece, dense_bytes(bytes));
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

static uint64_t steady_range_bytes(const struct steady *array)
{
    return LARGE_PAGE_BYTES + dense_bytes(array->limit * array->item_bytes);
}

/* The first items lie in small pages before the first large one, so that a small check clears little memory. */
void steady_init(struct steady *array, struct memory *memory, size_t item_bytes, uint64_t limit)
{
    *array = (struct steady){.memory = memory, .item_bytes = item_bytes, .limit = limit};
    array->items = array->range = host_reserve_dense(steady_range_bytes(array));
    if (host_prefer_small_pages(array->range, LARGE_PAGE_BYTES))
        array->items += LARGE_PAGE_BYTES - DENSE_LEAST;
}

static uint64_t steady_counted_bytes(const struct steady *array, uint64_t count)
{
    return (count * array->item_bytes + STEADY_STEP_BYTES - 1) / STEADY_STEP_BYTES * STEADY_STEP_BYTES;
}

void steady_clear(struct steady *array)
{
    memory_count(array->memory, 0, steady_counted_bytes(array, array->count) - array->forgotten);
    host_release(array->range, steady_range_bytes(array));
    *array = (struct steady){0};
}

uint64_t steady_append(struct steady *array, uint64_t count)
{
    uint64_t first = __atomic_fetch_add(&array->count, count, __ATOMIC_RELAXED);
    CHECK(first + count <= array->limit);
    uint64_t before = steady_counted_bytes(array, first), after = steady_counted_bytes(array, first + count);
    if (after > before)
        memory_count(array->memory, after, before);
    return first;
}

void steady_forget(struct steady *array, void *item)
{
    CHECK(array->item_bytes % STEADY_STEP_BYTES == 0);
    host_forget(item, array->item_bytes);
    memory_count(array->memory, 0, array->item_bytes);
    array->forgotten += array->item_bytes;
}
