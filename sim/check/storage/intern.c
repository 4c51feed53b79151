#include "sim/check/storage/intern.h"

#include <string.h>

#include "models/base/check.h"

void intern_init(struct intern *intern, struct memory *memory)
{
    ids_init(&intern->ids, memory);
    atomic_init(&intern->count, 0);
    steady_init(&intern->units, memory, sizeof(uint64_t), INTERN_UNITS_MAX);
}

void intern_clear(struct intern *intern)
{
    ids_clear(&intern->ids);
    steady_clear(&intern->units);
}

struct wanted_key {
    const struct intern *intern;
    const void *bytes;
    size_t length;
};

static bool key_matches(const void *wanted, uint32_t id)
{
    const struct wanted_key *key = wanted;
    return intern_key_bytes(key->intern, id) == key->length &&
           memcmp(intern_item(key->intern, id), key->bytes, key->length) == 0;
}

uint32_t intern_find(const struct intern *intern, const void *key, size_t key_bytes)
{
    struct wanted_key wanted = {.intern = intern, .bytes = key, .length = key_bytes};
    return ids_find(&intern->ids, ids_hash(key, key_bytes), key_matches, &wanted);
}

uint32_t intern_add(struct intern *intern, const void *item, size_t key_bytes, size_t item_bytes)
{
    CHECK(key_bytes <= item_bytes);
    uint64_t first = steady_append(&intern->units, 1 + (item_bytes + sizeof(uint64_t) - 1) / sizeof(uint64_t));
    uint64_t *units = steady_at(&intern->units, first);
    units[0] = key_bytes;
    memcpy(units + 1, item, item_bytes);
    struct wanted_key wanted = {.intern = intern, .bytes = item, .length = key_bytes};
    uint32_t serial = atomic_fetch_add_explicit(&intern->count, 1, memory_order_relaxed);
    return ids_add(&intern->ids, ids_hash(item, key_bytes), (uint32_t)first + 1, serial, key_matches, &wanted);
}

uint32_t intern_put_hashed(struct intern *intern, const void *key, size_t key_bytes, uint32_t hash)
{
    struct wanted_key wanted = {.intern = intern, .bytes = key, .length = key_bytes};
    uint32_t id = ids_find(&intern->ids, hash, key_matches, &wanted);
    return id != 0 ? id : intern_add(intern, key, key_bytes, key_bytes);
}

uint32_t intern_put(struct intern *intern, const void *key, size_t key_bytes)
{
    return intern_put_hashed(intern, key, key_bytes, ids_hash(key, key_bytes));
}

/* ---- map from a pair of ids to an id ---- */

#define SLOTS_FIRST 1024

static size_t table_bytes(uint64_t slots)
{
    return sizeof(struct pairs_table) + slots * sizeof(struct pairs_slot);
}

static struct pairs_table *table_new(struct memory *memory, uint64_t slots)
{
    struct pairs_table *table = memory_allocate(memory, table_bytes(slots));
    table->mask = slots - 1;
    return table;
}

void pairs_init(struct pairs *pairs, struct memory *memory)
{
    *pairs = (struct pairs){.memory = memory, .table = table_new(memory, SLOTS_FIRST)};
    CHECK(pthread_mutex_init(&pairs->lock, NULL) == 0);
}

void pairs_clear(struct pairs *pairs)
{
    memory_free(pairs->memory, pairs->table, table_bytes(pairs->table->mask + 1));
    pthread_mutex_destroy(&pairs->lock);
    *pairs = (struct pairs){0};
}

static void table_place(struct pairs_table *table, struct pairs_slot pair)
{
    uint64_t at = pairs_home(table, pair.kind, pair.left, pair.right);
    while (table->slots[at].value != 0)
        at = (at + 1) & table->mask;
    struct pairs_slot *slot = &table->slots[at];
    slot->left = pair.left;
    slot->right = pair.right;
    slot->kind = pair.kind;
    __atomic_store_n(&slot->value, pair.value, __ATOMIC_RELEASE);
}

static void pairs_grow(struct pairs *pairs)
{
    struct pairs_table *old = pairs->table, *table = table_new(pairs->memory, (old->mask + 1) * 2);
    for (uint64_t i = 0; i <= old->mask; i++)
        if (old->slots[i].value != 0)
            table_place(table, old->slots[i]);
    __atomic_store_n(&pairs->table, table, __ATOMIC_RELEASE);
    memory_retire(pairs->memory, old, table_bytes(old->mask + 1));
}

uint32_t pairs_put(struct pairs *pairs, uint32_t kind, uint32_t left, uint32_t right, uint32_t value)
{
    CHECK(value != 0);
    pthread_mutex_lock(&pairs->lock);
    uint32_t known = pairs_get(pairs, kind, left, right);
    if (known == 0) {
        if (++pairs->count * 2 > pairs->table->mask)
            pairs_grow(pairs);
        table_place(pairs->table, (struct pairs_slot){.left = left, .right = right, .kind = kind, .value = value});
    }
    pthread_mutex_unlock(&pairs->lock);
    return known != 0 ? known : value;
}
