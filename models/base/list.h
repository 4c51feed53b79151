/* Implements an intrusive, singly linked FIFO list for the simulated brokers, clients and network. Its objects lie in
 * an arena, a block of memory with offsets instead of pointers. The first member of each object refers to the next
 * one. */
#ifndef CRASHQ_BASE_LIST_H
#define CRASHQ_BASE_LIST_H

#include "models/base/arena.h"

struct list {
    uint32_t first, last; /* 0: it is empty */
};

static inline uint32_t *list_link(const struct arena *block, uint32_t at)
{
    return arena_at(block, at);
}

static inline void list_push(const struct arena *block, struct list *list, uint32_t at)
{
    *(list->first == 0 ? &list->first : list_link(block, list->last)) = at;
    list->last = at;
}

/* Removes the first object and returns it. The list must not be empty. */
static inline uint32_t list_pop(const struct arena *block, struct list *list)
{
    uint32_t at = list->first, *link = list_link(block, at);
    list->first = *link;
    *link = 0;
    if (list->first == 0)
        list->last = 0;
    return at;
}

/* Moves the object behind `before` to the front. With 0, the first one stays there. */
static inline void list_promote(const struct arena *block, struct list *list, uint32_t before)
{
    if (before == 0)
        return;
    uint32_t at = *list_link(block, before);
    *list_link(block, before) = *list_link(block, at);
    *list_link(block, at) = list->first;
    list->first = at;
    list->last = list->last == at ? before : list->last;
}

#endif
