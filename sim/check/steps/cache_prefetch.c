/* Speeds up the model checker with CPU prefetch instructions for the table entries that its next transitions will read.
 * A state is a tuple of ids, one for the content of each node, disk or other part. The memo is the cache of executed
 * steps. */
#include "sim/check/steps/cache_prefetch.h"

#define ROUNDS 2 /* a connection or a disk, and then an actor */

void prefetch_states(const struct contents *contents, const uint32_t *const *tuples, uint32_t count, uint32_t width)
{
    const struct content *known = contents_at(contents, 0);
    uint32_t parts = contents->shape->part_count;
    for (uint32_t state = 0; state < count; state++) {
        const uint32_t *tuple = tuples[state];
#pragma GCC unroll 4
        for (uint32_t part = 0; part < parts; part++)
            __builtin_prefetch(known + tuple[part] % CONTENT_INDEXES);
        for (uint32_t i = 0; i < width; i += CACHE_LINE_BYTES / sizeof *tuple)
            __builtin_prefetch(tuple + (size_t)count * width + i);
    }
    atomic_signal_fence(memory_order_seq_cst); /* gcc would drop a call without an effect */
}

struct prefetch {
    const struct memo *memo;
    const struct content_body *bodies[ROUNDS * PREFETCH_PATHS_MAX]; /* on which new steps will be executed */
    uint32_t body_count;
};

/* Loads the step of a path, or else the body of its content. 0: no stored step follows. */
static uint32_t path_look(struct prefetch *prefetch, const struct prefetch_path *path)
{
    uint32_t content = path->tuple[path->next.part];
    uint64_t edge = memo_edge(prefetch->memo, content, path->next.input);
    if ((edge & EDGE_PLAIN) != 0)
        return 0;
    const void *needed = memo_at(prefetch->memo, (uint32_t)edge);
    if ((uint32_t)edge == 0)
        needed = prefetch->bodies[prefetch->body_count++] = contents_at(prefetch->memo->contents, content)->body;
    __builtin_prefetch(needed);
    __builtin_prefetch((const uint8_t *)needed + CACHE_LINE_BYTES - 1);
    return (uint32_t)edge;
}

/* Continues the paths whose first effect is an input of an actor, and returns their number. */
static uint32_t paths_advance(const struct memo *memo, struct prefetch_path *paths, const uint32_t *steps,
                              uint32_t count)
{
    uint32_t kept = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct memo_step *step = memo_at(memo, steps[i]);
        if (steps[i] != 0 && step->effect_count > 0 && step->effects[0].part < memo->contents->shape->actor_count)
            paths[kept++] = (struct prefetch_path){.tuple = paths[i].tuple, .next = step->effects[0]};
    }
    return kept;
}

void prefetch_run(const struct memo *memo, struct prefetch_path *paths, uint32_t count)
{
    struct prefetch prefetch;
    uint32_t steps[PREFETCH_PATHS_MAX];
    prefetch.memo = memo;
    prefetch.body_count = 0;
    for (unsigned round = 0; round < ROUNDS; round++) {
        count = round == 0 ? count : paths_advance(memo, paths, steps, count);
        for (uint32_t i = 0; i < count; i++)
            steps[i] = path_look(&prefetch, &paths[i]);
    }
    for (uint32_t i = 0; i < prefetch.body_count; i++)
        for (uint32_t piece = 0; piece < pieces_count(prefetch.bodies[i]->length); piece++)
            pieces_prefetch(&memo->contents->pieces, prefetch.bodies[i]->pieces[piece]);
}
