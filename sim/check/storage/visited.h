/* The set of visited states: a hash table of 128-bit fingerprints, 16 bytes per slot.
 *
 * The table is much larger than the processor's cache, so a probe costs a cache miss. visited_prefetch() starts to load
 * the slot before it is needed. The home slot is the key scaled to the size of the table. The table may therefore have
 * any size, and growing it reads and writes memory in order.
 *
 * Two states with equal fingerprints count as one. With n states, the probability of such a pair is about n^2 / 2^129.
 * Tests reduce `bits_kept` to provoke collisions. With `numbered`, the set also stores the number of each state, for
 * the exact comparison.
 *
 * One thread adds keys while others call visited_has(). They may miss the newest keys. */
#ifndef CRASHQ_CHECK_VISITED_H
#define CRASHQ_CHECK_VISITED_H

#include "models/base/digest.h"
#include "sim/check/storage/memory.h"

struct visited_table {
    uint64_t room;
    _Alignas(16) struct digest slots[]; /* low: 0: empty */
};

struct visited {
    struct memory *memory;
    struct visited_table *table;
    uint32_t *states; /* state of each slot; NULL unless numbered */
    struct digest mask;
    bool doubles; /* the table grows in larger steps, which takes less time and more memory */
    _Alignas(CACHE_LINE_BYTES) uint64_t count;
};

void visited_init(struct visited *visited, struct memory *memory, unsigned bits_kept, bool numbered);
void visited_clear(struct visited *visited);
/* The key of a fingerprint: its kept bits, with `low` not 0. */
struct digest visited_key(const struct visited *visited, struct digest fingerprint);
/* Makes room for `more` keys. False: the memory limit does not allow it. */
bool visited_reserve(struct visited *visited, uint64_t more);
/* Adds the key with the number of its state. False: the key was in the set; *ret_state is then the number of its state,
 * if the set is numbered. */
bool visited_add(struct visited *visited, struct digest key, uint32_t state, uint32_t *ret_state);

static inline uint64_t visited_home(const struct visited_table *table, struct digest key)
{
    return (uint64_t)(__extension__((unsigned __int128)key.high * table->room >> 64));
}

static inline void visited_prefetch(const struct visited *visited, struct digest key)
{
    const struct visited_table *table = __atomic_load_n(&visited->table, __ATOMIC_ACQUIRE);
    const struct digest *home = &table->slots[visited_home(table, key)];
    __builtin_prefetch(home);
    __builtin_prefetch(home + 3); /* a probe often reaches the next line */
}

/* Whether the key is in the set. For other threads than the one that adds keys. */
static inline bool visited_has(const struct visited *visited, struct digest key)
{
    const struct visited_table *table = __atomic_load_n(&visited->table, __ATOMIC_ACQUIRE);
    for (uint64_t at = visited_home(table, key);; at = at + 1 == table->room ? 0 : at + 1) {
        uint64_t low = __atomic_load_n(&table->slots[at].low, __ATOMIC_ACQUIRE);
        if (low == 0)
            return false;
        if (low == key.low && __atomic_load_n(&table->slots[at].high, __ATOMIC_RELAXED) == key.high)
            return true;
    }
}

#endif
