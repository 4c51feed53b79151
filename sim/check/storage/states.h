/* The states of a search, numbered in the order in which they were found.
 *
 * Each state has a cost: how unusual the shortest usual way to it is (rounds.h). And it has a depth: the number of
 * actions on that way. The states of one cost and one depth are a wave, the waves of one cost are a level, and both are
 * ranges of numbers.
 *
 * A state is a tuple of contents, one for each part, and the turn of the timers. The tuples are forgotten when all
 * their successors are known. The parent of each state and the action that led to it remain, to rebuild the way. */
#ifndef CRASHQ_CHECK_STATES_H
#define CRASHQ_CHECK_STATES_H

#include "sim/check/storage/memory.h"

#define STATES_LIMIT (UINT32_MAX - 1)
/* Tuples lie in blocks. A forgotten block serves later states, because it is still mapped, and often in the cache. */
#define BLOCK_STATES 2048u
#define SPARE_BLOCKS_MAX 32u /* further ones give their memory back */

struct state_link {
    uint32_t parent; /* UINT32_MAX: none, this is the first state */
    uint32_t action;
};

struct wave {
    uint32_t first, count;
};

struct level {
    uint32_t depth;      /* of its first wave */
    uint32_t wave_first; /* in states.waves */
    uint32_t wave_count; /* some waves may be empty */
    uint32_t kept;       /* the first state whose tuple was not forgotten */
};

struct states {
    struct memory *memory;
    uint32_t width; /* numbers in a tuple */
    struct steady blocks;   /* of tuples */
    struct steady block_of; /* uint32_t * [state / BLOCK_STATES] */
    struct steady links, waves, levels;
    uint32_t count;
    uint32_t spare_count;
    uint32_t *spare[SPARE_BLOCKS_MAX];
    uint32_t wave_count, level_count;
};

void states_init(struct states *states, struct memory *memory, uint32_t width);
void states_clear(struct states *states);
/* Adds a state to the last wave, and returns its number. */
uint32_t states_add(struct states *states, const uint32_t *tuple, struct state_link link);

/* Begins the next level, whose first wave will have this depth. */
void states_begin_level(struct states *states, uint32_t depth);
/* Begins the next wave of the last level. */
void states_begin_wave(struct states *states);
/* The wave of this cost and depth; an empty one if there is none. */
struct wave states_wave(const struct states *states, uint32_t cost, uint32_t depth);
/* Frees the tuples of this level up to this depth. */
void states_forget(struct states *states, uint32_t cost, uint32_t depth);

static inline uint32_t *states_tuple(const struct states *states, uint32_t state)
{
    uint32_t *const *blocks = (const void *)states->block_of.items;
    return blocks[state / BLOCK_STATES] + (size_t)(state % BLOCK_STATES) * states->width;
}
static inline struct state_link *states_link(const struct states *states, uint32_t state)
{
    return steady_at(&states->links, state);
}
static inline struct level *states_level(const struct states *states, uint32_t cost)
{
    return steady_at(&states->levels, cost);
}

#endif
