#include "sim/check/symbolic/decision_diagram.h"

#include "sim/check/storage/id_set.h"

#define ROOM_FIRST 4096u
#define CACHE_ROOM_MAX (1u << 24)
#define SIZE_MOST (UINT64_C(1) << 53)

static void heap_init(struct diagrams *store, struct memory *memory)
{
    steady_init(&store->heap, memory, sizeof(uint32_t), CACHE_TAG);
    store->used = 4; /* SET_EMPTY and SET_END have no arcs */
    store->unique_count = 0;
}

void diagrams_init(struct diagrams *store, struct memory *memory)
{
    heap_init(store, memory);
    steady_init(&store->stack, memory, sizeof(struct arc), CACHE_TAG);
    store->unique_room = store->cache_room = ROOM_FIRST;
    store->unique = memory_allocate(memory, ROOM_FIRST * sizeof *store->unique);
    store->cache = memory_allocate(memory, ROOM_FIRST * sizeof *store->cache);
}

void diagrams_clear(struct diagrams *store)
{
    memory_free(store->heap.memory, store->unique, store->unique_room * sizeof *store->unique);
    memory_free(store->heap.memory, store->cache, store->cache_room * sizeof *store->cache);
    diagrams_collect_end(store);
    steady_clear(&store->heap);
    steady_clear(&store->stack);
}

static void unique_grow(struct diagrams *store)
{
    uint32_t room = 2 * store->unique_room;
    store->reserve(store->context, room * sizeof *store->unique);
    struct arc *larger = memory_allocate(store->heap.memory, room * sizeof *larger);
    for (const struct arc *old = store->unique; old < store->unique + store->unique_room; old++) {
        uint32_t at = old->value & (room - 1);
        while (old->child != SET_EMPTY && larger[at].child != SET_EMPTY)
            at = (at + 1) & (room - 1);
        if (old->child != SET_EMPTY)
            larger[at] = *old;
    }
    memory_free(store->heap.memory, store->unique, store->unique_room * sizeof *larger);
    store->unique = larger;
    store->unique_room = room;
    if (store->cache_room >= room / 2 || store->cache_room == CACHE_ROOM_MAX)
        return;
    size_t bytes = store->cache_room * sizeof *store->cache;
    store->reserve(store->context, 2 * bytes);
    store->cache = memory_grow(store->heap.memory, store->cache, bytes, 2 * bytes);
    memcpy(store->cache + store->cache_room, store->cache, bytes); /* an entry now belongs in either half */
    store->cache_room *= 2;
}

uint32_t diagram_pop_list(struct diagrams *store, uint32_t base)
{
    uint32_t list = store->used, count = store->top - base;
    uint64_t bytes = sizeof(struct diagram) + count * sizeof(struct arc), end = list + bytes / sizeof(uint32_t);
    if (end >= store->heap.count) {
        store->reserve(store->context, end + STEADY_STEP_BYTES < CACHE_TAG ? bytes : UINT64_MAX);
        steady_cover(&store->heap, end);
    }
    diagram_at(store, list)->count = count;
    memcpy(diagram_at(store, list)->arcs, diagram_stack(store) + base, count * sizeof(struct arc));
    store->used = (uint32_t)end;
    store->top = base;
    return list;
}

uint32_t diagram_pop_set(struct diagrams *store, uint32_t base)
{
    const struct arc *arcs = diagram_stack(store) + base;
    uint32_t count = store->top - base, mask = store->unique_room - 1;
    if (count == 0)
        return SET_EMPTY;
    uint32_t hash = ids_hash(arcs, count * sizeof *arcs), at = hash & mask;
    for (; store->unique[at].child != SET_EMPTY; at = (at + 1) & mask) {
        const struct diagram *known = diagram_at(store, store->unique[at].child);
        if (store->unique[at].value == hash && known->count == count &&
            memcmp(known->arcs, arcs, count * sizeof *arcs) == 0) {
            store->top = base;
            return store->unique[at].child;
        }
    }
    uint32_t set = diagram_pop_list(store, base);
    store->unique[at] = (struct arc){hash, set};
    if (++store->unique_count > mask / 4 * 3)
        unique_grow(store);
    return set;
}

uint32_t diagram_prepend(struct diagrams *store, uint32_t value, uint32_t child)
{
    uint32_t base = store->top;
    diagram_push(store, value, child);
    return diagram_pop_set(store, base);
}

uint32_t diagram_union(struct diagrams *store, uint32_t a, uint32_t b)
{
    if (a == b || a == SET_EMPTY || b == SET_EMPTY)
        return a | b;
    if (a > b)
        return diagram_union(store, b, a);
    const struct diagram *left = diagram_at(store, a), *right = diagram_at(store, b);
    __builtin_prefetch(left);
    __builtin_prefetch(right);
    const struct arc *known = diagram_recall(store, a, b);
    if (known != NULL)
        return known->child;
    const struct arc *x = left->arcs, *x_end = x + left->count, *y = right->arcs, *y_end = y + right->count;
    uint32_t base = store->top;
    bool is_a = true, is_b = true;
    while (x < x_end || y < y_end) {
        uint32_t value = y == y_end || (x < x_end && x->value < y->value) ? x->value : y->value;
        uint32_t in_a = x < x_end && x->value == value ? x++->child : SET_EMPTY;
        uint32_t in_b = y < y_end && y->value == value ? y++->child : SET_EMPTY;
        bool trivial = in_a == in_b || in_a == SET_EMPTY || in_b == SET_EMPTY;
        uint32_t child = trivial ? in_a | in_b : diagram_union(store, in_a, in_b);
        is_a &= child == in_a;
        is_b &= child == in_b;
        diagram_push(store, value, child);
    }
    uint32_t set = is_a ? a : is_b ? b : diagram_pop_set(store, base);
    store->top = base;
    if (left->closure == a && right->closure == b) /* a union of closed sets is closed */
        diagram_at(store, set)->closure = set;
    return diagram_remember(store, a, b, 0, set);
}

uint32_t diagram_minus(struct diagrams *store, uint32_t a, uint32_t b)
{
    if (a == b || a == SET_EMPTY || b == SET_EMPTY)
        return a == b ? SET_EMPTY : a;
    const struct arc *known = diagram_recall(store, a | CACHE_TAG, b);
    if (known != NULL)
        return known->child;
    const struct diagram *left = diagram_at(store, a), *right = diagram_at(store, b);
    const struct arc *y = right->arcs, *y_end = y + right->count;
    uint32_t base = store->top;
    for (const struct arc *x = left->arcs; x < left->arcs + left->count; x++) {
        while (y < y_end && y->value < x->value)
            y++;
        uint32_t removed = y < y_end && y->value == x->value ? y->child : SET_EMPTY;
        diagram_push(store, x->value, diagram_minus(store, x->child, removed));
    }
    return diagram_remember(store, a | CACHE_TAG, b, 0, diagram_pop_set(store, base));
}

static uint32_t filter_pass(struct diagrams *store, uint32_t set, diagram_test keeps, void *context)
{
    const struct arc *known = diagram_recall(store, set | CACHE_TAG, store->passes | CACHE_TAG);
    if (known != NULL || set <= SET_END)
        return known != NULL ? known->child : set;
    const struct diagram *from = diagram_at(store, set);
    uint32_t base = store->top;
    for (const struct arc *arc = from->arcs; arc < from->arcs + from->count; arc++)
        if (keeps(context, arc->value))
            diagram_push(store, arc->value, filter_pass(store, arc->child, keeps, context));
    return diagram_remember(store, set | CACHE_TAG, store->passes | CACHE_TAG, 0, diagram_pop_set(store, base));
}

uint32_t diagram_filter(struct diagrams *store, uint32_t set, diagram_test keeps, void *context)
{
    store->passes++;
    return filter_pass(store, set, keeps, context);
}

uint64_t diagram_size(struct diagrams *store, uint32_t set)
{
    const struct arc *known = diagram_recall(store, set | CACHE_TAG, CACHE_TAG);
    if (known != NULL || set <= SET_END)
        return known != NULL ? (uint64_t)known->value << 32 | known->child : set;
    uint64_t size = 0;
    for (uint32_t i = 0; i < diagram_at(store, set)->count && size < SIZE_MOST; i++)
        size += diagram_size(store, diagram_at(store, set)->arcs[i].child);
    size = size < SIZE_MOST ? size : SIZE_MOST;
    diagram_remember(store, set | CACHE_TAG, CACHE_TAG, (uint32_t)(size >> 32), (uint32_t)size);
    return size;
}

void diagrams_collect_begin(struct diagrams *store)
{
    store->old_heap = store->heap;
    heap_init(store, store->heap.memory);
    memset(store->unique, 0, store->unique_room * sizeof *store->unique);
    memset(store->cache, 0, store->cache_room * sizeof *store->cache);
}

/* A set that has moved has no arcs, and its new number in `exits`. */
uint32_t diagram_keep(struct diagrams *store, uint32_t set)
{
    struct diagram *old = steady_at(&store->old_heap, set);
    if (old->count == 0)
        return set <= SET_END ? set : old->exits;
    uint32_t base = store->top;
    for (uint32_t i = 0; i < old->count; i++)
        diagram_push(store, old->arcs[i].value, diagram_keep(store, old->arcs[i].child));
    old->count = 0;
    old->exits = diagram_pop_set(store, base);
    diagram_at(store, old->exits)->closure = old->closure == set ? old->exits : 0;
    return old->exits;
}

void diagrams_collect_end(struct diagrams *store)
{
    if (store->old_heap.memory != NULL)
        steady_clear(&store->old_heap);
}
