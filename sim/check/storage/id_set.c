/* A concurrent hash set of 32-bit ids, with which the threads of the model checker store equal objects only once. Only
 * the growth of the table takes a lock (id_set.h). */
#include "sim/check/storage/id_set.h"

#include "models/base/check.h"

#define SLOTS_FIRST 256
/* An empty slot of a table that is being replaced. No id can get there and be left behind. */
#define SLOT_SEALED (UINT64_C(1) << 32)

static size_t table_bytes(uint64_t slots)
{
    return sizeof(struct ids_table) + slots * sizeof(uint64_t);
}

static struct ids_table *table_new(struct memory *memory, uint64_t slots)
{
    struct ids_table *table = memory_allocate(memory, table_bytes(slots));
    table->mask = slots - 1;
    return table;
}

void ids_init(struct ids *ids, struct memory *memory)
{
    ids->memory = memory;
    atomic_init(&ids->table, table_new(memory, SLOTS_FIRST));
    CHECK(pthread_mutex_init(&ids->growing, NULL) == 0);
}

void ids_clear(struct ids *ids)
{
    struct ids_table *table = atomic_load(&ids->table);
    memory_free(ids->memory, table, table_bytes(table->mask + 1));
    pthread_mutex_destroy(&ids->growing);
}

/* No other thread knows `to` yet. */
static void table_move(struct ids_table *from, struct ids_table *to)
{
    for (uint64_t i = 0; i <= from->mask; i++) {
        uint64_t slot = atomic_load_explicit(&from->slots[i], memory_order_acquire);
        if (slot == 0 && atomic_compare_exchange_strong(&from->slots[i], &slot, SLOT_SEALED))
            continue;
        uint64_t at = slot >> 32 & to->mask;
        while (atomic_load_explicit(&to->slots[at], memory_order_relaxed) != 0)
            at = (at + 1) & to->mask;
        atomic_store_explicit(&to->slots[at], slot, memory_order_relaxed);
    }
}

/* Returns when `full` is replaced, by this thread or by another one. */
static void ids_grow(struct ids *ids, struct ids_table *full)
{
    pthread_mutex_lock(&ids->growing);
    if (atomic_load_explicit(&ids->table, memory_order_relaxed) == full) {
        struct ids_table *table = table_new(ids->memory, (full->mask + 1) * 2);
        table_move(full, table);
        atomic_store_explicit(&ids->table, table, memory_order_release);
        memory_retire(ids->memory, full, table_bytes(full->mask + 1));
    }
    pthread_mutex_unlock(&ids->growing);
}

/* 0: the table is being replaced. */
static uint32_t table_add(struct ids_table *table, uint32_t hash, uint32_t id, ids_match matches, const void *wanted)
{
    for (uint64_t at = hash & table->mask;; at = (at + 1) & table->mask) {
        uint64_t slot = atomic_load_explicit(&table->slots[at], memory_order_acquire);
        if (slot == 0 && atomic_compare_exchange_strong(&table->slots[at], &slot, (uint64_t)hash << 32 | id))
            return id;
        if (slot == SLOT_SEALED || (slot >> 32 == hash && matches(wanted, (uint32_t)slot)))
            return (uint32_t)slot;
    }
}

uint32_t ids_add(struct ids *ids, uint32_t hash, uint32_t id, uint32_t serial, ids_match matches, const void *wanted)
{
    CHECK(id != 0);
    for (;;) {
        struct ids_table *table = atomic_load_explicit(&ids->table, memory_order_acquire);
        uint32_t added = serial <= table->mask / 2 ? table_add(table, hash, id, matches, wanted) : 0;
        if (added != 0)
            return added;
        ids_grow(ids, table);
    }
}
