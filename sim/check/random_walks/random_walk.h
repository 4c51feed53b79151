/* Random walks are long schedules with many faults, which the rounds never reach. A walk takes the same transitions as
 * the search, but stores no states. So it covers nothing, and can only fail a check.
 *
 *   random_walk.c            applies its moves
 *   random_walk_choices.c    chooses them
 *   random_walk_reduction.c  shortens a walk that has failed
 *   random_walk_turns.c      divides the time between rounds and walks, and the walks among the threads */
#ifndef CRASHQ_CHECK_RANDOM_WALK_H
#define CRASHQ_CHECK_RANDOM_WALK_H

#include "sim/check/explore.h"

#define WALK_MOVES_MAX 500u

/* One action of a walk. */
struct walk_move {
    uint32_t offered; /* its number in the catalogue */
    uint32_t applied; /* ... with its picks, and with the crash that interrupted it */
    uint32_t crash;   /* the CRASH action that interrupts its step; 0: none */
    bool early;       /* an election timeout that fires while other actions are pending */
    uint64_t seed;    /* of its picks, and of the place of that crash */
};

struct walk_path {
    struct walk_move moves[WALK_MOVES_MAX];
    uint32_t length;
    struct trace_end end;
};

/* An action that can happen in the present state of a walk. */
struct walk_option {
    const struct offer *offer;
    uint32_t part;
    bool early;
};

struct random_walker { /* one for each thread */
    struct worker *worker;
    uint32_t *tuple;
    struct walk_option *options;
    uint32_t option_count, option_room;
};

/* The explorer of `worker` has its start (explorer_start()). */
void random_walker_open(struct random_walker *walker, struct worker *worker);
void random_walker_close(struct random_walker *walker);

/* These two return false if the path ends: it has failed, or has reached a capacity of the world or a bound. */
bool random_walker_begin(struct random_walker *walker, struct walk_path *ret_path);
bool random_walker_move(struct random_walker *walker, struct walk_path *path, struct walk_move move);

/* Takes the walk with this number, which depends on nothing else but the scenario and its seed. */
void random_walk_take(struct random_walker *walker, uint64_t number, struct walk_path *ret_path);
/* Omits as many faults and other moves as it can, while the path fails in the same way. */
void random_walk_reduce(struct random_walker *walker, struct walk_path *path);

static inline bool walk_path_fails(const struct walk_path *path)
{
    return path->end.failure != NULL || properties_any(path->end.stopping);
}

static inline const struct action *walk_action(const struct random_walker *walker, uint32_t number)
{
    return &catalogue_at(&walker->worker->explorer->catalogue, number)->action;
}

/* random_walk_turns.c. The first is called between two waves, and stops the search if a walk fails. */
void random_walks_take_turn(struct explorer *explorer);
/* After the last search of a check: takes the walks that are still due. */
void random_walks_finish(const struct world_shape *shape, const struct check_options *options,
                         struct check_result *result);

#endif
