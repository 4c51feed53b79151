#include "sim/check/storage/visited.h"

#include "models/base/check.h"

#define ROOM_FIRST 4096

static struct visited_table *table_new(struct memory *memory, uint64_t room)
{
    struct visited_table *table = memory_allocate(memory, sizeof *table + room * sizeof *table->slots);
    table->room = room;
    return table;
}

void visited_init(struct visited *visited, struct memory *memory, unsigned bits_kept, bool numbered)
{
    CHECK(bits_kept >= 1 && bits_kept <= 128);
    *visited = (struct visited){.memory = memory, .table = table_new(memory, ROOM_FIRST)};
    visited->mask.high = bits_kept >= 64 ? UINT64_MAX : ~(UINT64_MAX >> bits_kept);
    visited->mask.low = bits_kept <= 64 ? 0 : bits_kept == 128 ? UINT64_MAX : ~(UINT64_MAX >> (bits_kept - 64));
    if (numbered)
        visited->states = memory_allocate(memory, ROOM_FIRST * sizeof *visited->states);
}

void visited_clear(struct visited *visited)
{
    uint64_t room = visited->table->room;
    memory_free(visited->memory, visited->table, sizeof *visited->table + room * sizeof *visited->table->slots);
    if (visited->states != NULL)
        memory_free(visited->memory, visited->states, room * sizeof *visited->states);
    *visited = (struct visited){0};
}

struct digest visited_key(const struct visited *visited, struct digest fingerprint)
{
    struct digest key = {fingerprint.low & visited->mask.low, fingerprint.high & visited->mask.high};
    if (key.low == 0)
        key.low = 1; /* 0 marks an empty slot */
    return key;
}

/* The slot of the key, or the empty slot where it would be stored. */
static uint64_t table_find(const struct visited_table *table, struct digest key)
{
    uint64_t at = visited_home(table, key);
    while (table->slots[at].low != 0 && !digest_equal(table->slots[at], key))
        at = at + 1 == table->room ? 0 : at + 1;
    return at;
}

static void visited_resize(struct visited *visited, uint64_t room)
{
    struct visited_table *old = visited->table, *table = table_new(visited->memory, room);
    uint32_t *states =
        visited->states != NULL ? memory_allocate(visited->memory, room * sizeof *visited->states) : NULL;
    for (uint64_t i = 0; i < old->room; i++) {
        if (old->slots[i].low == 0)
            continue;
        uint64_t at = table_find(table, old->slots[i]);
        table->slots[at] = old->slots[i];
        if (states != NULL)
            states[at] = visited->states[i];
    }
    if (states != NULL)
        memory_free(visited->memory, visited->states, old->room * sizeof *visited->states);
    visited->states = states;
    __atomic_store_n(&visited->table, table, __ATOMIC_RELEASE);
    memory_retire(visited->memory, old, sizeof *old + old->room * sizeof *old->slots);
}

bool visited_reserve(struct visited *visited, uint64_t more)
{
    /* The table grows by half when it is three quarters full, so a state takes 21 to 32 bytes. */
    uint64_t wanted = visited->count + more, room = visited->table->room;
    if (wanted <= room / 4 * 3)
        return true;
    while (wanted > room / 4 * 3)
        room += visited->doubles ? room : room / 2;
    uint64_t slot_bytes = sizeof *visited->table->slots + (visited->states != NULL ? sizeof *visited->states : 0);
    if (!memory_fits(visited->memory, room * slot_bytes))
        return false;
    visited_resize(visited, room);
    return true;
}

bool visited_add(struct visited *visited, struct digest key, uint32_t state, uint32_t *ret_state)
{
    struct visited_table *table = visited->table;
    CHECK(key.low != 0);
    CHECK(visited->count < table->room);
    uint64_t at = table_find(table, key);
    if (table->slots[at].low != 0) {
        if (visited->states != NULL)
            *ret_state = visited->states[at];
        return false;
    }
    __atomic_store_n(&table->slots[at].high, key.high, __ATOMIC_RELAXED);
    __atomic_store_n(&table->slots[at].low, key.low, __ATOMIC_RELEASE); /* makes the slot visible */
    if (visited->states != NULL)
        visited->states[at] = state;
    visited->count++;
    return true;
}
