/* Two hash tables: `intern` gives equal byte strings the same 32-bit id (hash consing; Filliatre and Conchon 2006), and
 * `pairs` maps two such ids to a third. A state of the world is therefore a short tuple of ids, and looking up the
 * result of a step costs one probe.
 *
 * Ids start at 1 and are never removed. Equal hashes are followed by a comparison of the bytes. Stored bytes never
 * move. They are followed by `slack` zero bytes, for readers that expect a whole block. */
#ifndef CRASHQ_CHECK_INTERN_H
#define CRASHQ_CHECK_INTERN_H

#include "sim/check/memory.h"

#define INTERN_IDS_MAX (UINT32_C(1) << 28)

struct intern_entry {
    const uint8_t *bytes;
    uint32_t length;
    uint32_t salt;
};

struct intern_slot {
    uint32_t id; /* 0: empty */
    uint32_t hash;
};

struct intern {
    struct memory *memory;
    struct memory_pool pool;
    size_t slack;
    struct steady entries; /* struct intern_entry [id - 1] */
    uint32_t count;
    struct intern_slot *slots; /* by hash, with linear probing */
    uint64_t slot_count;
};

void intern_init(struct intern *intern, struct memory *memory, size_t slack);
void intern_clear(struct intern *intern);
/* The id of these bytes. The same bytes with another salt have another id. */
uint32_t intern_put(struct intern *intern, uint32_t salt, const void *bytes, size_t length, bool *ret_new);
const void *intern_bytes(const struct intern *intern, uint32_t id, size_t *ret_length);

/* A map from (kind, left id, right id) to an id. It uses open addressing and is at most half full. Key and value share
 * a slot of 16 bytes, so a probe costs at most one cache miss.
 *
 * One thread adds pairs while others look them up. `value` is written last, and makes the slot visible. A thread that
 * misses a new pair must look again before it adds the pair itself, with the lock of the caller. */
struct pairs_slot {
    uint32_t left, right;
    uint32_t kind;
    uint32_t value; /* 0: the slot is empty */
};

struct pairs_table {
    uint64_t mask; /* number of slots - 1; the number is a power of two */
    _Alignas(16) struct pairs_slot slots[];
};

struct pairs {
    struct memory *memory;
    struct pairs_table *table;
    uint64_t count;
};

void pairs_init(struct pairs *pairs, struct memory *memory);
void pairs_clear(struct pairs *pairs);
/* Adds a pair, which must be new. `value` is not 0. */
void pairs_put(struct pairs *pairs, uint32_t kind, uint32_t left, uint32_t right, uint32_t value);

static inline uint64_t pairs_home(const struct pairs_table *table, uint32_t kind, uint32_t left, uint32_t right)
{
    uint64_t both = ((uint64_t)left << 32 | right) + (uint64_t)kind * UINT64_C(0x9e3779b97f4a7c15);
    both = (both ^ both >> 32) * UINT64_C(0xd6e8feb86659fd93);
    return (both ^ both >> 29) & table->mask;
}

/* 0: the pair is not in the map. */
static inline uint32_t pairs_get(const struct pairs *pairs, uint32_t kind, uint32_t left, uint32_t right)
{
    const struct pairs_table *table = __atomic_load_n(&pairs->table, __ATOMIC_ACQUIRE);
    for (uint64_t at = pairs_home(table, kind, left, right);; at = (at + 1) & table->mask) {
        const struct pairs_slot *slot = &table->slots[at];
        uint32_t value = __atomic_load_n(&slot->value, __ATOMIC_ACQUIRE);
        if (value == 0 || (slot->left == left && slot->right == right && slot->kind == kind))
            return value;
    }
}

#endif
