/* The fingerprints of all states that a check visited, for later searches. */
#ifndef CRASHQ_TESTS_STATE_LIST_H
#define CRASHQ_TESTS_STATE_LIST_H

#include <stdlib.h>

#include "models/base/check.h"
#include "sim/check/check.h"

struct state_list {
    struct digest *states;
    size_t count, room;
};

static inline void state_list_add(void *context, struct digest fingerprint)
{
    struct state_list *list = context;
    if (list->count == list->room) {
        list->room = list->room ? list->room * 2 : 4096;
        list->states = realloc(list->states, list->room * sizeof *list->states);
        CHECK(list->states != NULL);
    }
    list->states[list->count++] = fingerprint;
}

static inline int digest_order(const void *one, const void *other)
{
    const struct digest *a = one, *b = other;
    if (a->high != b->high)
        return a->high < b->high ? -1 : 1;
    return a->low < b->low ? -1 : a->low > b->low;
}

/* Sorts the list and keeps each state once. In rounds, a state can be visited before the turns of several timers. */
static inline void state_list_sort(struct state_list *list)
{
    size_t kept = 0;
    qsort(list->states, list->count, sizeof *list->states, digest_order);
    for (size_t i = 0; i < list->count; i++)
        if (kept == 0 || !digest_equal(list->states[i], list->states[kept - 1]))
            list->states[kept++] = list->states[i];
    list->count = kept;
}

/* Runs a check to its end. The caller reads and clears the result, and frees list->states. */
static inline struct check_result state_list_make_with(struct state_list *list, const struct world_shape *shape,
                                                       struct check_options options)
{
    struct check_result result;
    *list = (struct state_list){0};
    options.visited = state_list_add;
    options.context = list;
    options.disks_off = true; /* the list must have each fingerprint */
    check_run(shape, &options, &result);
    state_list_sort(list);
    return result;
}

static inline struct check_result state_list_make(struct state_list *list, const struct world_shape *shape)
{
    return state_list_make_with(list, shape, (struct check_options){0});
}

/* NULL: the state was not visited. */
static inline const struct digest *state_list_find(const struct state_list *list, struct digest fingerprint)
{
    return bsearch(&fingerprint, list->states, list->count, sizeof fingerprint, digest_order);
}

static inline bool state_list_has(const struct state_list *list, struct digest fingerprint)
{
    return state_list_find(list, fingerprint) != NULL;
}

#endif
