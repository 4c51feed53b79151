/* Applies actions to whole sets of states. A level performs its own tasks, passes tasks down to the lower levels, and
 * returns the remaining work to its caller. The states in a set can respond differently, so the result is a set for
 * each remaining work. */
#include "sim/check/symbolic/symbolic.h"

#define WORK_SEVERAL UINT32_MAX /* in place of work: the child is a list of arcs (work, set) */
#define INSERTION_SORT_MAX 12

static struct move *moves_of(const struct symbolic *search)
{
    return (void *)search->moves.items;
}

void image_push(struct symbolic *search, struct move move)
{
    steady_cover(&search->moves, 2 * (uint64_t)search->move_count); /* with room for sorting */
    moves_of(search)[search->move_count++] = move;
}

static uint64_t move_key(const struct move *move)
{
    return (uint64_t)move->work << 32 | move->value;
}

static void moves_sort(struct move *moves, uint32_t count, struct move *spare)
{
    if (count > INSERTION_SORT_MAX) {
        struct move *left = spare, *right = moves + count / 2, *end = moves + count;
        moves_sort(moves, count / 2, spare);
        moves_sort(right, count - count / 2, spare);
        memcpy(spare, moves, count / 2 * sizeof *moves);
        while (left < spare + count / 2)
            *moves++ = right < end && move_key(right) < move_key(left) ? *right++ : *left++;
        return;
    }
    for (uint32_t i = 1, at; i < count; i++) {
        struct move move = moves[i];
        for (at = i; at > 0 && move_key(&moves[at - 1]) > move_key(&move); at--)
            moves[at] = moves[at - 1];
        moves[at] = move;
    }
}

void image_group(struct symbolic *search, uint32_t first)
{
    struct diagrams *store = &search->store;
    struct move *move = moves_of(search) + first, *end = moves_of(search) + search->move_count;
    moves_sort(move, search->move_count - first, end);
    for (uint32_t base = store->top; move < end; move++) {
        if (move + 1 < end && move_key(move + 1) == move_key(move)) {
            move[1].child = diagram_union(store, move->child, move[1].child);
            continue;
        }
        diagram_push(store, move->value, move->child);
        if (move + 1 == end || move[1].work != move->work) {
            diagram_push(store, move->work, diagram_pop_set(store, base));
            base = store->top;
        }
    }
    search->move_count = first;
}

static struct arc work_apply(struct symbolic *search, uint32_t level, uint32_t set, uint32_t work);
static void plan_run(struct symbolic *search, uint32_t level, const struct plan *plan, struct arc arc,
                     enum wanted wanted);

/* Runs work on an arc as far as this level and the lower levels can, and pushes the resulting moves. WANT_LEAVING is
 * used on closed sets, whose staying steps have all been run. So settling work can leave only as a known report. */
static inline void work_run(struct symbolic *search, uint32_t level, uint32_t work, struct arc arc, enum wanted wanted)
{
    if (work == WORK_DONE) {
        if (wanted != WANT_LEAVING)
            image_push(search, (struct move){work, arc.value, arc.child});
        return;
    }
    const struct plan *plan = work_plan(search, level, work);
    if ((wanted == WANT_STAYING && plan->leaves) || (wanted == WANT_LEAVING && plan->settles && !search->has_reports))
        return;
    if (plan->place == PLAN_ABOVE)
        image_push(search, (struct move){work, arc.value, arc.child});
    else
        plan_run(search, level, plan, arc, wanted);
}

static void plan_run(struct symbolic *search, uint32_t level, const struct plan *plan, struct arc arc,
                     enum wanted wanted)
{
    if (plan->place == PLAN_HERE) {
        for (const struct level_outcome *to = steps_outcomes(search, level, arc.value, plan->now); to->value != 0; to++)
            work_run(search, level, work_resume(search, plan, to->work), (struct arc){to->value, arc.child}, wanted);
    } else {
        struct arc only = work_apply(search, level + 1, arc.child, plan->now);
        const struct diagram *list = diagram_at(&search->store, only.child);
        const struct arc *to = only.value == WORK_SEVERAL ? list->arcs : &only;
        for (uint32_t left = only.value == WORK_SEVERAL ? list->count : 1; left > 0; left--, to++)
            work_run(search, level, work_resume(search, plan, to->value), (struct arc){arc.value, to->child}, wanted);
    }
}

static struct arc work_apply(struct symbolic *search, uint32_t level, uint32_t set, uint32_t work)
{
    struct diagrams *store = &search->store;
    const struct diagram *from = diagram_at(store, set);
    __builtin_prefetch(from);
    const struct arc *known = diagram_recall(store, set, work | CACHE_TAG);
    if (known != NULL)
        return *known;
    uint32_t first = search->move_count, base = store->top;
    const struct plan *plan = work_plan(search, level, work);
    const struct pairs_table *outcomes = search->outcome_of.table;
    for (const struct arc *arc = from->arcs; arc < from->arcs + from->count; arc++) {
        if (plan->place == PLAN_BELOW)
            __builtin_prefetch(diagram_cached(store, arc->child, plan->now | CACHE_TAG));
        else
            __builtin_prefetch(&outcomes->slots[pairs_home(outcomes, 0, arc->value, plan->now)]);
    }
    for (uint32_t i = 0; i < from->count; i++)
        plan_run(search, level, plan, from->arcs[i], WANT_ALL);
    image_group(search, first);
    struct arc result = {WORK_SEVERAL, SET_EMPTY};
    if (store->top == base + 1)
        result = diagram_stack(store)[--store->top];
    else if (store->top > base)
        result.child = diagram_pop_list(store, base);
    diagram_remember(store, set, work | CACHE_TAG, result.value, result.child);
    return result;
}

void image_fire(struct symbolic *search, uint32_t level, struct arc arc, uint32_t selection, enum wanted wanted)
{
    for (const struct level_outcome *to = steps_outcomes(search, level, arc.value, selection); to->value != 0; to++)
        work_run(search, level, to->work, (struct arc){to->value, arc.child}, wanted);
    const struct diagram *exits = diagram_at(&search->store, image_exits(search, level + 1, arc.child, selection));
    for (const struct arc *to = exits->arcs; to < exits->arcs + exits->count; to++)
        work_run(search, level, to->value, (struct arc){arc.value, to->child}, wanted);
}

uint32_t image_exits(struct symbolic *search, uint32_t level, uint32_t set, uint32_t selection)
{
    struct diagrams *store = &search->store;
    struct diagram *from = diagram_at(store, set);
    bool is_free = selection == SELECT_FREE;
    if (set <= SET_END || (is_free && from->exits != 0))
        return from->exits;
    const struct arc *known = is_free ? NULL : diagram_recall(store, set | CACHE_TAG, store->passes | CACHE_TAG);
    if (known != NULL)
        return known->child;
    uint32_t first = search->move_count, base = store->top;
    for (uint32_t i = 0; i < from->count; i++)
        image_fire(search, level, from->arcs[i], selection, is_free ? WANT_LEAVING : WANT_ALL);
    image_group(search, first);
    if (is_free)
        return from->exits = diagram_pop_list(store, base);
    return diagram_remember(store, set | CACHE_TAG, store->passes | CACHE_TAG, 0, diagram_pop_list(store, base));
}
