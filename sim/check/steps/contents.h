/* The model checker's table of contents. A content is the state of one part of the system, such as a node or a disk.
 * Each is stored once, with its hash and its possible actions (offers), so a state of the whole system is a short tuple
 * of numbers.
 *
 * All threads share the table, and each adds to it through a writer of its own. Numbers depend on the timing of the
 * threads, so no result may depend on their values. */
#ifndef CRASHQ_CHECK_CONTENTS_H
#define CRASHQ_CHECK_CONTENTS_H

#include "sim/check/steps/enabled_actions.h"
#include "sim/check/storage/state_compression.h"

/* The number of a content is its index, which is not 0, and a summary of its offers in the highest bits. So the search
 * finds the parts that can act without a look at the others. The summary is 0 if the content offers only faults. */
#define CONTENT_INDEXES (UINT32_C(1) << 28)
#define CONTENT_UNORDERED CONTENT_INDEXES /* it has an offer that is neither in the usual order nor a fault */
#define CONTENT_ORDER_SHIFT 29            /* CONTENT_ORDER_NONE - content_order() */
#define CONTENT_ORDER_NONE (ORDER_TIMER + 1)
_Static_assert(CONTENT_ORDER_NONE < 1 << (32 - CONTENT_ORDER_SHIFT), "the order fits into the number");

#define CONTENT_EDGES 4

struct content {
    _Atomic uint64_t edges[CONTENT_EDGES]; /* of the memo; 0: none, here and behind */
    struct digest digest;                  /* of its struct part_fingerprint; valid if it has `anchors` */
    _Atomic uint32_t anchors;              /* id in the lists, equal for equal ones; 0: only walks have met it */
    uint32_t offers;                       /* id in the lists */
    const struct content_body *body;
};
_Static_assert(sizeof(struct content) == CACHE_LINE_BYTES, "a look at a content costs one cache miss");

struct content_body {
    uint32_t part;
    uint32_t length;   /* part_used_bytes() */
    uint32_t pieces[]; /* of these bytes */
};

struct contents {
    const struct world_shape *shape;
    struct catalogue *catalogue;
    struct memory *memory;
    uint64_t block_bytes; /* of the largest part, in whole pieces */
    struct pieces pieces;
    struct ids numbers;
    struct steady known;   /* struct content, by index */
    struct steady bodies;  /* uint32_t */
    struct intern anchors; /* lists of struct part_anchor */
    struct intern offers;  /* struct offers */
    pthread_mutex_t lock;  /* for a fingerprint that is added later */
};

struct contents_writer {
    struct contents *contents;
    struct stretch known, bodies, pieces;
    struct offers_lister lister;
    uint64_t created;
    bool walks;                /* its thread walks (depth_first.h), so new contents need no fingerprint */
    struct content_body *body; /* of the prepared content */
    uint32_t hash;             /* ... */
    uint32_t unchanged;        /* ... its number, if it equals the similar content; else 0 */
    uint8_t *scratch;          /* a block for canonical forms; all zero between uses */
};

void contents_init(struct contents *contents, struct catalogue *catalogue);
void contents_clear(struct contents *contents);
void contents_writer_init(struct contents_writer *writer, struct contents *contents);
void contents_writer_clear(struct contents_writer *writer);

/* Begins to look for the content in this block of `part`, which has `block_bytes`. `before` is a similar content of the
 * part, or 0; it only saves time. */
void contents_prepare(struct contents_writer *writer, uint32_t part, const uint8_t *block, uint32_t before);
/* The number of the prepared content. Other work between the two calls hides a cache miss. */
uint32_t contents_put(struct contents_writer *writer, const uint8_t *block);
/* Adds the fingerprint to a content that a walk has made. `block` is zeroed, also on return. */
void contents_add_fingerprint(struct contents_writer *writer, uint32_t content, uint8_t *block);
/* Writes a content into a zeroed block, and returns its used bytes. */
uint32_t contents_read(const struct contents *contents, uint32_t content, uint8_t *ret_block);

/* The order of its first offer; CONTENT_ORDER_NONE: no offer has a place in the usual order. */
static inline uint32_t content_order(uint32_t content)
{
    return CONTENT_ORDER_NONE - (content >> CONTENT_ORDER_SHIFT);
}

static inline struct content *contents_at(const struct contents *contents, uint32_t content)
{
    return (struct content *)(void *)contents->known.items + content % CONTENT_INDEXES;
}

static inline const struct offers *contents_offers(const struct contents *contents, uint32_t content)
{
    return intern_item(&contents->offers, contents_at(contents, content)->offers);
}

static inline struct part_fingerprint contents_fingerprint(const struct contents *contents, uint32_t content)
{
    const struct content *known = contents_at(contents, content);
    return (struct part_fingerprint){
        .digest = known->digest,
        .anchor_count = (int)(intern_key_bytes(&contents->anchors, known->anchors) / sizeof(struct part_anchor)),
        .anchors = intern_item(&contents->anchors, known->anchors),
    };
}

#endif
