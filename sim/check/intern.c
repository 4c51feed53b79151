#include "sim/check/intern.h"

#include <string.h>

#include "models/base/check.h"
#include "models/base/digest.h"

static uint64_t intern_home(const struct intern *intern, uint32_t hash)
{
    return (uint64_t)hash * intern->slot_count >> 32;
}

static uint64_t intern_next(const struct intern *intern, uint64_t slot)
{
    return slot + 1 == intern->slot_count ? 0 : slot + 1;
}

static struct intern_entry *intern_entry(const struct intern *intern, uint32_t id)
{
    return steady_at(&intern->entries, id - 1);
}

static void intern_grow_slots(struct intern *intern)
{
    uint64_t old_count = intern->slot_count;
    struct intern_slot *old = intern->slots;
    intern->slot_count = old_count ? old_count * 2 : 256;
    intern->slots = memory_allocate(intern->memory, intern->slot_count * sizeof *intern->slots);
    for (uint64_t i = 0; i < old_count; i++) {
        if (old[i].id == 0)
            continue;
        uint64_t slot = intern_home(intern, old[i].hash);
        while (intern->slots[slot].id != 0)
            slot = intern_next(intern, slot);
        intern->slots[slot] = old[i];
    }
    memory_free(intern->memory, old, old_count * sizeof *old);
}

void intern_init(struct intern *intern, struct memory *memory, size_t slack)
{
    *intern = (struct intern){.memory = memory, .slack = slack};
    memory_pool_init(&intern->pool, memory);
    steady_init(&intern->entries, memory, sizeof(struct intern_entry), INTERN_IDS_MAX);
    intern_grow_slots(intern);
}

void intern_clear(struct intern *intern)
{
    memory_free(intern->memory, intern->slots, intern->slot_count * sizeof *intern->slots);
    steady_clear(&intern->entries);
    memory_pool_clear(&intern->pool);
    *intern = (struct intern){0};
}

static bool entry_holds(const struct intern_entry *entry, uint32_t salt, const void *bytes, size_t length)
{
    return entry->salt == salt && entry->length == length && memcmp(entry->bytes, bytes, length) == 0;
}

uint32_t intern_put(struct intern *intern, uint32_t salt, const void *bytes, size_t length, bool *ret_new)
{
    CHECK(length <= UINT32_MAX && intern->count < INTERN_IDS_MAX);
    uint32_t hash = (uint32_t)digest_bytes(bytes, length, salt).low;
    uint64_t slot = intern_home(intern, hash);
    for (; intern->slots[slot].id != 0; slot = intern_next(intern, slot)) {
        uint32_t id = intern->slots[slot].id;
        if (intern->slots[slot].hash == hash && entry_holds(intern_entry(intern, id), salt, bytes, length)) {
            *ret_new = false;
            return id;
        }
    }

    uint8_t *copy = memory_pool_allocate(&intern->pool, length + intern->slack);
    memcpy(copy, bytes, length);
    steady_reserve(&intern->entries, ++intern->count);
    *intern_entry(intern, intern->count) =
        (struct intern_entry){.bytes = copy, .length = (uint32_t)length, .salt = salt};
    intern->slots[slot] = (struct intern_slot){.id = intern->count, .hash = hash};
    if ((uint64_t)intern->count * 2 > intern->slot_count)
        intern_grow_slots(intern);
    *ret_new = true;
    return intern->count;
}

const void *intern_bytes(const struct intern *intern, uint32_t id, size_t *ret_length)
{
    CHECK(id >= 1);
    const struct intern_entry *entry = intern_entry(intern, id);
    if (ret_length != NULL)
        *ret_length = entry->length;
    return entry->bytes;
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
}

void pairs_clear(struct pairs *pairs)
{
    memory_free(pairs->memory, pairs->table, table_bytes(pairs->table->mask + 1));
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

void pairs_put(struct pairs *pairs, uint32_t kind, uint32_t left, uint32_t right, uint32_t value)
{
    CHECK(value != 0);
    CHECK(pairs_get(pairs, kind, left, right) == 0);
    if ((pairs->count + 1) * 2 > pairs->table->mask)
        pairs_grow(pairs);
    table_place(pairs->table, (struct pairs_slot){.left = left, .right = right, .kind = kind, .value = value});
    pairs->count++;
}
