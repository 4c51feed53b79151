/* The facts that the search needs about each action, each part input and each content of a part. They depend on nothing
 * else, so they are computed once, and the search handles only numbers. Millions of states are combinations of a few
 * thousand contents.
 *
 * All threads of a search share these tables. A thread that adds to them holds `lock`; reading needs no lock.
 *
 * An action has its first inputs, its actor and node, and its variants with a crash or with picks. A content has the
 * actions that it offers, its share of the fingerprint, whether the actor is up, and the readable range of a disk. */
#ifndef CRASHQ_CHECK_CATALOGUE_H
#define CRASHQ_CHECK_CATALOGUE_H

#include <pthread.h>

#include "sim/check/intern.h"
#include "sim/world/part.h"

struct known_action {
    const struct action *action;
    const struct known_input *inputs; /* the first inputs of its cascade, in order */
    uint32_t input_count;
    uint32_t actor; /* action_actor(); UINT32_MAX: none */
    uint32_t node;  /* action_node(); UINT32_MAX: none */
};

struct known_input {
    uint32_t part;
    uint32_t input; /* number in catalogue.inputs */
};

struct catalogue {
    const struct world_shape *shape;
    struct memory *memory;
    pthread_mutex_t lock; /* recursive */
    struct intern actions, inputs;
    struct pairs variants;
    struct memory_pool pool;
    struct steady known;          /* struct known_action [action - 1] */
    struct part_effects *effects; /* buffer for the first inputs of an action */
};

void catalogue_init(struct catalogue *catalogue, const struct world_shape *shape, struct memory *memory);
void catalogue_clear(struct catalogue *catalogue);
/* Both return a number from 1 on, the same for equal arguments. They take the lock, like the functions below. */
uint32_t catalogue_action(struct catalogue *catalogue, const struct action *action);
uint32_t catalogue_input(struct catalogue *catalogue, const struct part_input *input);
const struct part_input *catalogue_input_at(const struct catalogue *catalogue, uint32_t input);

static inline const struct known_action *catalogue_at(const struct catalogue *catalogue, uint32_t action)
{
    return steady_at(&catalogue->known, action - 1);
}

/* The action with these picks appended. */
uint32_t catalogue_with_picks(struct catalogue *catalogue, uint32_t action, const uint16_t *picks, uint32_t pick_count);
/* The action whose node crashes after its first `cut` outputs, in the way of the CRASH action `crash`. 0: a cut cannot
 * express this crash, because action_crash_of_cut() would return another one. */
uint32_t catalogue_with_crash(struct catalogue *catalogue, uint32_t action, uint32_t cut, uint32_t crash);

/* An action that a part offers while it has a certain content. */
struct offer {
    uint32_t action;  /* number in the catalogue */
    uint8_t order;    /* enum action_order */
    uint8_t progress; /* action_is_progress() */
    uint8_t timeout;  /* 1: a timeout that expires when only timers are pending; 2: one that expires earlier */
    uint8_t needs;    /* enum offer_needs */
    uint16_t budgets; /* action_budgets() */
    uint16_t node;    /* action_node(); only if `needs` is set */
    uint16_t frames;  /* of a delivery: the frames on their way to this end */
};
enum offer_needs { OFFER_NEEDS_NOTHING, OFFER_NEEDS_UP, OFFER_NEEDS_DOWN };

#define CONTENT_STEPS 8

struct content { /* the first cache line is enough to list the actions of a state */
    const struct offer *offers; /* in the usual order */
    uint32_t offer_count;
    uint32_t unordered; /* the first offer without a place in the usual order: restarts and ticks, then faults */
    uint32_t faults;    /* the first fault */
    uint8_t order;      /* of the first offer; UINT8_MAX: there is none */
    bool up;            /* of actors */
    uint16_t exhausted; /* of the budgets: budgets_exhausted() */
    bool faultless;     /* of the budgets: they allow no further fault */
    struct part_fingerprint fingerprint;
    uint64_t steps[CONTENT_STEPS]; /* of the memo: input << 32 | step, at the input's remainder; 0: none */
} __attribute__((aligned(64)));
_Static_assert(sizeof(struct content) == 128, "two cache lines");

struct content_body {
    uint32_t part;
    uint32_t length;
    const void *stored;    /* its bytes, which may be packed */
    struct disk_view view; /* of disks */
};

struct contents {
    const struct world_shape *shape;
    struct catalogue *catalogue;
    struct memory *memory;
    struct intern intern;
    struct intern anchors; /* lists of them: many contents share one, so equal lists have equal addresses */
    struct intern offers;  /* lists of them, which are shared too */
    uint8_t **patterns;    /* for each part, a block with its first packed content (packing.h); NULL: none yet */
    uint32_t *packed;      /* buffer */
    struct steady bodies;  /* struct content_body [content - 1] */
    struct steady known;  /* struct content [content - 1] */
    struct steady orders; /* uint8_t [content - 1]: content.order, close together because each search reads them */
    uint8_t *scratch;     /* all zero between uses; for canonical forms */
    uint64_t scratch_bytes;
    struct action *offered; /* buffer for the actions that one part offers */
    struct offer *sorted;   /* ... and for its offers */
    uint32_t offered_room;
};

void contents_init(struct contents *contents, struct catalogue *catalogue);
void contents_clear(struct contents *contents);
/* The number, from 1 on, of the content in this block of `part`. The block has part_block_bytes() bytes. */
uint32_t contents_put(struct contents *contents, uint32_t part, const uint8_t *block);

/* Writes the used bytes of a content. */
void contents_read(const struct contents *contents, uint32_t content, uint8_t *ret_block);

static inline const struct content_body *contents_body(const struct contents *contents, uint32_t content)
{
    return (const struct content_body *)(const void *)contents->bodies.items + (content - 1);
}

static inline uint8_t contents_order(const struct contents *contents, uint32_t content)
{
    return contents->orders.items[content - 1];
}

static inline const struct content *contents_at(const struct contents *contents, uint32_t content)
{
    return (const struct content *)(const void *)contents->known.items + (content - 1);
}

static inline __attribute__((always_inline)) void contents_prefetch(const struct contents *contents, uint32_t content)
{
    __builtin_prefetch(contents_at(contents, content));
    __builtin_prefetch(contents_at(contents, content)->steps);
}

#endif
