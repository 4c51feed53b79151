/* Memoised steps. A step of a part is a pure function of its content and its input, so each step is executed once and
 * later looked up.
 *
 * Some steps also read the disk of their node, or make choices. Such a step is stored as STEP_NEEDS_DISK or
 * STEP_NEEDS_PICK, and the disk or the pick leads to the next entry, so the entries form a tree:
 *
 *     (content, input) -> [crash after k outputs ->] [disk ->] [pick ->]* done
 *
 * Nearly all steps need neither and cost one probe. A content holds its first few edges itself. Most steps of disks,
 * connections and the monitor only change their part. Their edges are plain: they lead directly to the next content.
 *
 * Each thread executes new steps with a stepper of its own. If two execute the same one, both use the result that was
 * stored first. */
#ifndef CRASHQ_CHECK_MEMO_H
#define CRASHQ_CHECK_MEMO_H

#include <string.h>

#include "models/base/host.h"
#include "sim/check/steps/contents.h"

enum edge { EDGE_INPUT, EDGE_CUT, EDGE_DISK, EDGE_PICK };

enum step_kind {
    STEP_DONE,
    STEP_NEEDS_DISK,
    STEP_NEEDS_PICK,
    STEP_FAILED, /* a CHECK in the code of the part failed */
};

struct memo_step {
    uint32_t content;                       /* DONE: the content of the part after the step */
    uint8_t kind;                           /* enum step_kind */
    uint8_t truncated;                      /* DONE: enum part_bound; if not 0, the other results are invalid */
    uint8_t outputs;                        /* DONE: number of outputs of the whole step, for actors */
    uint8_t breaks;                         /* DONE, of the monitor: a struct memo_breach follows instead of effects */
    uint32_t effect_count;
    uint32_t term;                 /* DONE: see step_term() */
    struct property_set exercised; /* DONE, of the monitor */
    union {
        _Atomic uint64_t cuts;              /* DONE: memo_cuts() + 1; 0: not computed yet */
        uint32_t ways;                      /* NEEDS_PICK: number of options */
        const struct host_failure *failure; /* FAILED */
    } u;
    struct known_input effects[]; /* DONE: inputs of other parts, in depth-first order */
};

/* Few steps break a property, so the others have no room for these sets. */
struct memo_breach {
    struct property_set breached, violated;
};

static inline struct memo_breach memo_breach_of(const struct memo_step *step)
{
    struct memo_breach breach = {0};
    if (step->breaks)
        memcpy(&breach, step->effects, sizeof breach);
    return breach;
}

struct memo_query {
    uint32_t content, input;
    uint32_t cut;  /* crash after this many outputs; 0: no crash */
    uint32_t disk; /* content of the node's disk; 0: the part has no disk */
    const uint16_t *picks;
    uint32_t pick_count; /* the step uses as many as it needs, from the first one on */
};

struct memo {
    struct contents *contents;
    struct catalogue *catalogue;
    bool always_execute; /* execute stored steps again and compare the results */
    bool forms_off;      /* see struct check_options */
    bool cuts_off;       /* ... */
    uint32_t elections;  /* the bound of the current search (election_bound.h) */
    uint32_t term_max;   /* ... which omits steps with a higher term */
    struct pairs edges;  /* those that no content holds */
    struct steady steps; /* units of STEP_UNIT_BYTES; the number of a step is the index of its first unit */
};

struct stepper {
    struct memo *memo;
    struct contents_writer writer;
    struct stretch steps;
    uint8_t *block, *disk; /* for the part that steps, and for the disk that it reads; all zero between steps */
    struct part_effects *effects;
    uint64_t executed;
};

void memo_init(struct memo *memo, struct contents *contents, bool always_execute);
void memo_clear(struct memo *memo);
void stepper_init(struct stepper *stepper, struct memo *memo);
void stepper_clear(struct stepper *stepper);

/* The number of the content in these `bytes` bytes of `part`. */
uint32_t memo_content(struct stepper *stepper, uint32_t part, const void *used, uint64_t bytes);

/* A content with its share of the fingerprint. */
static inline const struct content *memo_fingerprinted(struct stepper *stepper, uint32_t content)
{
    const struct content *known = contents_at(stepper->memo->contents, content);
    if (__builtin_expect(atomic_load_explicit(&known->anchors, memory_order_acquire) == 0, 0))
        contents_add_fingerprint(&stepper->writer, content, stepper->block);
    return known;
}

/* Returns the number of the step. Its kind is NEEDS_PICK or NEEDS_DISK if the query lacks those, otherwise DONE or
 * FAILED. If its edge is plain, the number is valid only until the next call. */
uint32_t memo_find(struct stepper *stepper, const struct memo_query *query, uint32_t *ret_picks_used);
#define STEP_UNIT_BYTES 8
static inline const struct memo_step *memo_at(const struct memo *memo, uint32_t step)
{
    return (const void *)(memo->steps.items + (uint64_t)step * STEP_UNIT_BYTES);
}

/* An edge that a content holds is input << 32 | step, or EDGE_PLAIN | input << 32 | content. */
#define EDGE_PLAIN (UINT64_C(1) << 63)
_Static_assert(INTERN_UNITS_MAX < UINT64_C(1) << 31, "no input has this bit");

static inline uint32_t edge_input(uint64_t edge)
{
    return (uint32_t)((edge & ~EDGE_PLAIN) >> 32);
}

/* The edge of an input. Its lower half is 0 if it is not stored yet. */
static inline uint64_t memo_edge(const struct memo *memo, uint32_t content, uint32_t input)
{
    const struct content *from = contents_at(memo->contents, content);
    for (unsigned i = 0; i < CONTENT_EDGES; i++) {
        uint64_t own = atomic_load_explicit(&from->edges[i], memory_order_acquire);
        if (edge_input(own) == input || own == 0)
            return own;
    }
    return pairs_get(&memo->edges, EDGE_INPUT, content, input);
}

/* The crashes in the middle of this step that must be explored: bit k stands for a crash after output k.
 *
 * Such a crash differs from others only by the outputs that already reached another part (send, close, append, fsync,
 * truncate, trim, observe), so one k for each of these outputs is enough. Crashes before the first and after the last
 * output are transitions of their own. */
uint64_t memo_cuts(struct stepper *stepper, const struct memo_query *query, uint32_t step);

#endif
