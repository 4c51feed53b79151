/* Applies the moves of a random walk, and lists the actions that can follow each. */
#include "sim/check/random_walks/random_walk.h"

#include <string.h>

#include "models/base/draw.h"
#include "sim/check/expansion.h"

void random_walker_open(struct random_walker *walker, struct worker *worker)
{
    struct explorer *explorer = worker->explorer;
    *walker = (struct random_walker){.worker = worker};
    walker->tuple = memory_allocate(&explorer->memory, explorer->states.width * sizeof *walker->tuple);
    worker->stepper.writer.walks = true;
}

void random_walker_close(struct random_walker *walker)
{
    struct explorer *explorer = walker->worker->explorer;
    memory_free(&explorer->memory, walker->tuple, explorer->states.width * sizeof *walker->tuple);
    memory_free(&explorer->memory, walker->options, walker->option_room * sizeof *walker->options);
}

/* ---- the options of a state ---- */

/* An election timeout that fires too soon is a wrong suspicion. So walks have them if the bounds allow any number of
 * those, unless the scenario limits early timeouts itself. */
static bool may_fire_early(const struct random_walker *walker, const struct offer *offer)
{
    const struct world_shape *shape = walker->worker->explorer->shape;
    const struct scenario_check *bounds = &shape->scenario->check;
    const struct action *action = walk_action(walker, offer->action);
    if (bounds->timeouts_given || bounds->suspicions != CHECK_UNLIMITED || bounds->faults < CHECK_IN_ROUNDS)
        return false;
    return shape->pair_count > 0 && action->kind == ACTION_TIMER &&
           shape_timer_elects(shape, action->actor, action->argument);
}

static void option_add(struct random_walker *walker, struct walk_option option)
{
    if (walker->option_count == walker->option_room) {
        uint32_t room = 2 * walker->option_room + 64;
        walker->options = memory_grow(&walker->worker->explorer->memory, walker->options,
                                      walker->option_room * sizeof option, room * sizeof option);
        walker->option_room = room;
    }
    walker->options[walker->option_count++] = option;
}

static void options_list(struct random_walker *walker, const struct expansion *state, bool idle)
{
    walker->option_count = 0;
    for (uint32_t part = 0; part < state->explorer->shape->part_count; part++) {
        const struct offers *offers = part_content(state, part);
        for (const struct offer *offer = offers->list; offer < offers->list + offers->count; offer++) {
            bool early = !offer_is_due(offer, idle);
            if (offer_is_allowed(state->explorer, state->tuple, offer) &&
                (!early || (!idle && may_fire_early(walker, offer))))
                option_add(walker, (struct walk_option){offer, part, early});
        }
    }
}

/* ---- moves ---- */

/* Records the outcome of a transition. Returns whether the path continues. */
static bool path_continues(const struct random_walker *walker, struct walk_path *path,
                           const struct successor *successor, uint32_t action)
{
    path->end = (struct trace_end){0};
    if (successor->kind == SUCCESSOR_DONE)
        path->end =
            explorer_breach(walker->worker->explorer, (struct memo_breach){successor->breached, successor->violated});
    if (successor->kind == SUCCESSOR_FAILED)
        path->end.failure = successor->failure;
    path->end.action = action;
    return successor->kind == SUCCESSOR_DONE && !walk_path_fails(path);
}

/* Lists the options, and judges a quiet state as the search does. Returns whether the path continues. */
static bool state_enter(struct random_walker *walker, struct walk_path *path)
{
    struct expansion state;
    expansion_begin(&state, walker->worker, walker->tuple, walker->worker->active);
    bool idle = state_is_idle(&state);
    options_list(walker, &state, idle);
    if (!idle || path->length == 0 || !state_is_quiet(&state))
        return true;
    uint32_t tuple[state.explorer->states.width];
    memcpy(tuple, walker->tuple, sizeof tuple);
    struct successor quiet = {.tuple = tuple, .kind = SUCCESSOR_DONE};
    quiet_judge(&state, &quiet);
    return path_continues(walker, path, &quiet, 0);
}

static uint32_t random_bit(uint64_t bits, struct stream *random)
{
    for (uint64_t skip = draw_below(stream_next(random), (uint64_t)__builtin_popcountll(bits)); skip > 0; skip--)
        bits &= bits - 1;
    return (uint32_t)__builtin_ctzll(bits);
}

/* Replaces the whole step by one that `move->crash` interrupts. False: that is impossible, and nothing has changed. */
static bool step_interrupt(struct random_walker *walker, struct successor *whole, struct walk_move *move,
                           struct stream *random)
{
    struct explorer *explorer = walker->worker->explorer;
    struct stepper *stepper = &walker->worker->stepper;
    bool of_node = whole->kind == SUCCESSOR_DONE && whole->actor < explorer->shape->node_count;
    uint64_t cuts = of_node ? successor_cuts(whole, stepper) : 0;
    if (cuts == 0)
        return false;
    uint32_t tuple[explorer->states.width];
    memcpy(tuple, walker->tuple, sizeof tuple);
    struct successor cut = *whole;
    cut.tuple = tuple;
    cut.cut = random_bit(cuts, random);
    successor_apply(&cut, stepper, move->offered);
    if (cut.kind != SUCCESSOR_DONE)
        return false;
    const struct offers *disk =
        contents_offers(&explorer->contents, tuple[shape_part_disk(explorer->shape, cut.actor)]);
    uint32_t first = (uint32_t)draw_below(stream_next(random), disk->count);
    for (uint32_t i = 0; i < disk->count; i++) {
        const struct offer *crash = &disk->list[(first + i) % disk->count];
        if (crash->order != ORDER_FAULT || !offer_is_allowed(explorer, tuple, crash) ||
            walk_action(walker, crash->action)->power != walk_action(walker, move->crash)->power)
            continue;
        uint32_t applied = catalogue_with_crash(&explorer->catalogue, move->applied, cut.cut, crash->action);
        if (applied == 0)
            continue;
        successor_crash(&cut, stepper, crash->action);
        cut.tuple = memcpy(whole->tuple, tuple, sizeof tuple);
        *whole = cut;
        move->applied = applied;
        return true;
    }
    return false;
}

bool random_walker_move(struct random_walker *walker, struct walk_path *path, struct walk_move move)
{
    struct explorer *explorer = walker->worker->explorer;
    uint32_t tuple[explorer->states.width];
    struct successor successor = {.tuple = tuple};
    struct stream random;
    stream_seed(&random, move.seed, DRAW_PICK, 0);
    do {
        if (successor.kind == SUCCESSOR_NEEDS_PICK)
            successor.picks[successor.pick_count++] = (uint16_t)draw_below(stream_next(&random), successor.ways);
        memcpy(tuple, walker->tuple, sizeof tuple);
        successor_apply(&successor, &walker->worker->stepper, move.offered);
    } while (successor.kind == SUCCESSOR_NEEDS_PICK);
    move.applied = move.offered;
    if (successor.pick_count > 0)
        move.applied = catalogue_with_picks(&explorer->catalogue, move.offered, successor.picks, successor.pick_count);
    if (move.crash != 0 && !step_interrupt(walker, &successor, &move, &random))
        move.crash = 0;
    memcpy(walker->tuple, tuple, sizeof tuple);
    path->moves[path->length++] = move;
    return path_continues(walker, path, &successor, move.applied) && state_enter(walker, path);
}

bool random_walker_begin(struct random_walker *walker, struct walk_path *ret_path)
{
    const struct explorer *explorer = walker->worker->explorer;
    const struct states *states = &explorer->states;
    memcpy(walker->tuple, states_tuple(states, explorer->first), states->width * sizeof *walker->tuple);
    ret_path->length = 0;
    ret_path->end = (struct trace_end){0};
    return state_enter(walker, ret_path);
}
