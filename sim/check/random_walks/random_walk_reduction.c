/* Shortens a failing random walk, which has some hundred moves and dozens of faults. It omits ever smaller blocks of
 * moves, as in delta debugging, and keeps each path that still fails in the same way. */
#include <string.h>

#include "sim/check/random_walks/random_walk.h"

#define TRIES_MAX 20000u
#define SMALL_BLOCK 8u /* up to this size, each size and each position is tried */

struct reduction {
    struct random_walker *walker;
    struct walk_path *best;
    struct walk_path tried;
    uint32_t tries;
};

/* How well an action can stand in for a move of the old path; 0: not at all. After an omission, a connection may use
 * its other slot, and fewer records or frames may exist. */
static uint32_t action_likeness(const struct action *wanted, const struct action *offered)
{
    if (wanted->kind != offered->kind || wanted->end != offered->end || wanted->actor != offered->actor ||
        wanted->connection / 2 != offered->connection / 2 || wanted->power != offered->power ||
        (wanted->kind == ACTION_TIMER && wanted->argument != offered->argument))
        return 0;
    uint32_t same_values = (uint32_t)(wanted->argument == offered->argument) + (wanted->keep[0] == offered->keep[0]) +
                           (wanted->keep[1] == offered->keep[1]) + (wanted->kept == offered->kept) +
                           (wanted->torn == offered->torn);
    return 1 + 2 * same_values + (wanted->connection == offered->connection);
}

/* NULL: the move has become impossible. */
static const struct walk_option *option_most_like(const struct random_walker *walker, const struct walk_move *move)
{
    const struct walk_option *best = NULL;
    uint32_t best_likeness = 0;
    for (const struct walk_option *option = walker->options; option < walker->options + walker->option_count;
         option++) {
        uint32_t likeness =
            action_likeness(walk_action(walker, move->offered), walk_action(walker, option->offer->action));
        if (likeness > best_likeness) {
            best = option;
            best_likeness = likeness;
        }
    }
    return best;
}

/* A fault is harder to understand than several other moves. */
static uint32_t path_cost(const struct random_walker *walker, const struct walk_path *path)
{
    uint32_t cost = path->length;
    for (const struct walk_move *move = path->moves; move < path->moves + path->length; move++)
        if (move->early || move->crash != 0 ||
            action_order(walker->worker->explorer->shape, walk_action(walker, move->offered)) == ORDER_FAULT)
            cost += SMALL_BLOCK;
    return cost;
}

static bool paths_fail_alike(const struct walk_path *tried, const struct walk_path *old)
{
    const struct host_failure *failure = tried->end.failure, *old_failure = old->end.failure;
    if (old_failure == NULL)
        return properties_has(tried->end.stopping, properties_first(old->end.stopping));
    return failure != NULL && failure->line == old_failure->line && strcmp(failure->file, old_failure->file) == 0;
}

/* Follows the best path without `count` moves from `first` on. With a count of 0, it omits only the crash inside that
 * move. Returns whether the result has replaced the best path. */
static bool omission_try(struct reduction *reduction, uint32_t first, uint32_t count)
{
    struct random_walker *walker = reduction->walker;
    const struct walk_path *best = reduction->best;
    reduction->tries++;
    bool continues = random_walker_begin(walker, &reduction->tried);
    for (uint32_t at = 0; continues && at < best->length; at++) {
        struct walk_move move = best->moves[at];
        const struct walk_option *option = option_most_like(walker, &move);
        if (option == NULL || (at >= first && at < first + count))
            continue;
        move.offered = option->offer->action;
        move.early = option->early;
        if (at == first)
            move.crash = 0;
        continues = random_walker_move(walker, &reduction->tried, move);
    }
    if (!paths_fail_alike(&reduction->tried, best) || path_cost(walker, &reduction->tried) >= path_cost(walker, best))
        return false;
    *reduction->best = reduction->tried;
    return true;
}

/* It begins at the end, because an omission there changes fewer later moves. */
static bool blocks_omit(struct reduction *reduction, uint32_t size)
{
    const struct walk_path *best = reduction->best;
    uint32_t stride = size > SMALL_BLOCK ? size / 2 : 1;
    bool improved = false;
    for (uint32_t first = best->length; first >= stride && reduction->tries < TRIES_MAX;) {
        first -= stride;
        if (first + size <= best->length && first < best->length && (size > 0 || best->moves[first].crash != 0))
            improved |= omission_try(reduction, first, size);
    }
    return improved;
}

void random_walk_reduce(struct random_walker *walker, struct walk_path *path)
{
    struct reduction reduction = {.walker = walker, .best = path};
    for (bool improved = true; improved;) {
        improved = false;
        for (uint32_t size = path->length / 2; size > SMALL_BLOCK; size /= 2)
            improved |= blocks_omit(&reduction, size);
        for (uint32_t size = SMALL_BLOCK + 1; size-- > 0;)
            improved |= blocks_omit(&reduction, size);
    }
}
