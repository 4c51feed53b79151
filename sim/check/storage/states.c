#include "sim/check/storage/states.h"

#include <string.h>

#include "models/base/check.h"

#define WAVES_MAX (UINT32_C(1) << 26)
#define LEVELS_MAX (UINT32_C(1) << 20)

void states_init(struct states *states, struct memory *memory, uint32_t width)
{
    CHECK(width > 0);
    *states = (struct states){.memory = memory, .width = width};
    uint64_t blocks = STATES_LIMIT / BLOCK_STATES + 1, bytes = (uint64_t)BLOCK_STATES * width * sizeof(uint32_t);
    steady_init(&states->blocks, memory, (bytes + STEADY_STEP_BYTES - 1) / STEADY_STEP_BYTES * STEADY_STEP_BYTES,
                blocks);
    steady_init(&states->block_of, memory, sizeof(uint32_t *), blocks);
    steady_init(&states->links, memory, sizeof(struct state_link), blocks * BLOCK_STATES);
    steady_init(&states->waves, memory, sizeof(struct wave), WAVES_MAX);
    steady_init(&states->levels, memory, sizeof(struct level), LEVELS_MAX);
}

void states_clear(struct states *states)
{
    steady_clear(&states->blocks);
    steady_clear(&states->block_of);
    steady_clear(&states->links);
    steady_clear(&states->waves);
    steady_clear(&states->levels);
    *states = (struct states){0};
}

static struct wave *last_wave(const struct states *states)
{
    CHECK(states->wave_count > 0);
    return steady_at(&states->waves, states->wave_count - 1);
}

static void states_begin_block(struct states *states)
{
    uint32_t **block = steady_at(&states->block_of, steady_append(&states->block_of, 1));
    *block = states->spare_count > 0 ? states->spare[--states->spare_count]
                                     : steady_at(&states->blocks, steady_append(&states->blocks, 1));
    steady_append(&states->links, BLOCK_STATES);
}

uint32_t states_add(struct states *states, const uint32_t *tuple, struct state_link link)
{
    uint32_t state = states->count++;
    if (state % BLOCK_STATES == 0)
        states_begin_block(states);
    memcpy(states_tuple(states, state), tuple, states->width * sizeof *tuple);
    *states_link(states, state) = link;
    last_wave(states)->count++;
    return state;
}

void states_begin_level(struct states *states, uint32_t depth)
{
    steady_append(&states->levels, 1);
    *states_level(states, states->level_count++) =
        (struct level){.depth = depth, .wave_first = states->wave_count, .kept = states->count};
}

void states_begin_wave(struct states *states)
{
    CHECK(states->level_count > 0);
    steady_append(&states->waves, 1);
    states->wave_count++;
    *last_wave(states) = (struct wave){.first = states->count};
    states_level(states, states->level_count - 1)->wave_count++;
}

struct wave states_wave(const struct states *states, uint32_t cost, uint32_t depth)
{
    CHECK(cost < states->level_count);
    const struct level *level = states_level(states, cost);
    if (depth < level->depth || depth - level->depth >= level->wave_count)
        return (struct wave){0};
    return *(struct wave *)steady_at(&states->waves, level->wave_first + depth - level->depth);
}

void states_forget(struct states *states, uint32_t cost, uint32_t depth)
{
    struct wave wave = states_wave(states, cost, depth);
    struct level *level = states_level(states, cost);
    uint64_t block = ((uint64_t)level->kept + BLOCK_STATES - 1) / BLOCK_STATES;
    for (; block < (wave.first + wave.count) / BLOCK_STATES; block++) {
        uint32_t *tuples = states_tuple(states, (uint32_t)block * BLOCK_STATES);
        if (states->spare_count < SPARE_BLOCKS_MAX)
            states->spare[states->spare_count++] = tuples;
        else
            steady_forget(&states->blocks, tuples);
        level->kept = ((uint32_t)block + 1) * BLOCK_STATES;
    }
}
