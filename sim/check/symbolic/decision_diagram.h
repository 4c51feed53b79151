/* Sets of tuples, stored as multi-valued decision diagrams. A set is a sorted array of arcs. Each arc pairs a value of
 * the first position with the set of the tails that follow it. Equal sets are stored once, and have the same number. */
#ifndef CRASHQ_CHECK_DECISION_DIAGRAM_H
#define CRASHQ_CHECK_DECISION_DIAGRAM_H

#include "sim/check/storage/memory.h"

enum { SET_EMPTY, SET_END /* contains only the tuple of length 0 */ };

struct arc {
    uint32_t value, child;
};

struct diagram {
    uint32_t count;
    uint32_t closure, exits; /* cached by saturation.c and symbolic_image.c; 0: unknown */
    struct arc arcs[];
};

/* The cache may forget results. The top bits of the two operands select the operation. */
#define CACHE_TAG (UINT32_C(1) << 31)
struct cached {
    uint32_t left, right;
    struct arc result;
};

struct diagrams {
    struct steady heap, old_heap; /* uint32_t; a set's number is its index */
    struct steady stack;          /* struct arc, for the sets under construction */
    struct arc *unique;           /* hash and set */
    struct cached *cache;
    uint32_t used, top; /* of the heap and the stack */
    uint32_t unique_count, unique_room, cache_room;
    uint32_t passes; /* numbers the traversals whose cached results are valid only once */
    void (*reserve)(void *context, uint64_t bytes); /* called before any growth; does not return at a limit */
    void *context;
};

/* The caller has set `reserve` and `context`, and zeroed the rest. */
void diagrams_init(struct diagrams *store, struct memory *memory);
void diagrams_clear(struct diagrams *store);
/* Pops the arcs from `base` on. For a set they must be sorted. A list can have any order, and is not shared. */
uint32_t diagram_pop_set(struct diagrams *store, uint32_t base);
uint32_t diagram_pop_list(struct diagrams *store, uint32_t base);
uint32_t diagram_prepend(struct diagrams *store, uint32_t value, uint32_t child);
uint32_t diagram_union(struct diagrams *store, uint32_t a, uint32_t b);
uint32_t diagram_minus(struct diagrams *store, uint32_t a, uint32_t b);
/* The tuples in which every value passes the test. */
typedef bool (*diagram_test)(void *context, uint32_t value);
uint32_t diagram_filter(struct diagrams *store, uint32_t set, diagram_test keeps, void *context);
uint64_t diagram_size(struct diagrams *store, uint32_t set); /* capped at 2^53 */

/* Garbage collection: begin, renumber each set that is still needed with diagram_keep(), and end. */
void diagrams_collect_begin(struct diagrams *store);
uint32_t diagram_keep(struct diagrams *store, uint32_t set);
void diagrams_collect_end(struct diagrams *store);

static inline struct diagram *diagram_at(const struct diagrams *store, uint32_t set)
{
    return (void *)(store->heap.items + set * sizeof(uint32_t));
}

static inline struct arc *diagram_stack(const struct diagrams *store)
{
    return (void *)store->stack.items;
}

/* Skips an arc to the empty set. */
static inline void diagram_push(struct diagrams *store, uint32_t value, uint32_t child)
{
    steady_cover(&store->stack, store->top);
    diagram_stack(store)[store->top] = (struct arc){value, child};
    store->top += child != SET_EMPTY;
}

/* The entry can hold another operation. The pointer is valid until the next set is made. */
static inline struct cached *diagram_cached(const struct diagrams *store, uint32_t left, uint32_t right)
{
    uint64_t hash = left * UINT64_C(0x9e3779b97f4a7c15) + right * UINT64_C(0xd6e8feb86659fd93);
    return &store->cache[hash >> 36 & (store->cache_room - 1)];
}

static inline const struct arc *diagram_recall(const struct diagrams *store, uint32_t left, uint32_t right)
{
    const struct cached *entry = diagram_cached(store, left, right);
    return entry->left == left && entry->right == right ? &entry->result : NULL;
}

/* Returns `child`. */
static inline uint32_t diagram_remember(struct diagrams *store, uint32_t left, uint32_t right, uint32_t value,
                                        uint32_t child)
{
    *diagram_cached(store, left, right) = (struct cached){left, right, {value, child}};
    return child;
}

#endif
