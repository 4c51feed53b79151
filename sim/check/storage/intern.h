/* Two hash tables: `intern` gives equal byte strings the same 32-bit id (hash consing; Filliatre and Conchon 2006), and
 * `pairs` maps two such ids to a third. All threads look up and add at the same time.
 *
 * An item of `intern` begins with its key, and may continue with facts that follow from the key. Ids are not 0 and are
 * never removed. Equal hashes are followed by a comparison of the keys. Stored items never move. */
#ifndef CRASHQ_CHECK_INTERN_H
#define CRASHQ_CHECK_INTERN_H

#include "sim/check/storage/id_set.h"

#define INTERN_UNITS_MAX (UINT64_C(1) << 30)

struct intern {
    struct ids ids;
    struct steady units; /* uint64_t: for each item the length of its key, then its bytes. An id is their index */
    _Atomic uint32_t count;
};

void intern_init(struct intern *intern, struct memory *memory);
void intern_clear(struct intern *intern);
/* The id of the item with this key. 0: there is none, or another thread is adding it. */
uint32_t intern_find(const struct intern *intern, const void *key, size_t key_bytes);
/* Adds an item, unless one has the same key. Returns the id of the one that is stored. */
uint32_t intern_add(struct intern *intern, const void *item, size_t key_bytes, size_t item_bytes);
/* The id of an item that is only a key. */
uint32_t intern_put(struct intern *intern, const void *key, size_t key_bytes);
/* The same with ids_hash() of the key. */
uint32_t intern_put_hashed(struct intern *intern, const void *key, size_t key_bytes, uint32_t hash);

/* It is aligned to 8 bytes. */
static inline const void *intern_item(const struct intern *intern, uint32_t id)
{
    return intern->units.items + id * sizeof(uint64_t);
}

static inline size_t intern_key_bytes(const struct intern *intern, uint32_t id)
{
    return ((const uint64_t *)intern_item(intern, id))[-1];
}

/* A map from (kind, left id, right id) to an id. It uses open addressing and is at most half full. Key and value share
 * a slot of 16 bytes, so a probe costs at most one cache miss.
 *
 * A thread that adds a pair holds the lock, and a look-up needs none. `value` is written last, and makes the slot
 * visible. */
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
    _Alignas(CACHE_LINE_BYTES) pthread_mutex_t lock;
    uint64_t count;
};

void pairs_init(struct pairs *pairs, struct memory *memory);
void pairs_clear(struct pairs *pairs);
/* Adds a pair, unless it is in the map. `value` is not 0. Returns the value that is in the map. */
uint32_t pairs_put(struct pairs *pairs, uint32_t kind, uint32_t left, uint32_t right, uint32_t value);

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
