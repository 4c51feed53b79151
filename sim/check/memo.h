/* Memoised steps. A step of a part is a pure function of its content and its input, so each step is executed once and
 * later looked up. In a check of a cluster, ten million states had only a few hundred different contents of nodes.
 *
 * Some steps also read the disk of their node, or make choices. Such a step is stored as STEP_NEEDS_DISK or
 * STEP_NEEDS_PICK, and the disk or the pick leads to the next entry, so the entries form a tree:
 *
 *     (content, input) -> [crash after k outputs ->] [disk ->] [pick ->]* done
 *
 * Nearly all steps need neither and cost one probe. A content holds its first few edges itself. */
#ifndef CRASHQ_CHECK_MEMO_H
#define CRASHQ_CHECK_MEMO_H

#include "models/base/host.h"
#include "sim/check/catalogue.h"

enum edge { EDGE_INPUT, EDGE_CUT, EDGE_DISK, EDGE_PICK };

enum step_kind {
    STEP_DONE,
    STEP_NEEDS_DISK,
    STEP_NEEDS_PICK,
    STEP_FAILED, /* a CHECK in the code of the part failed */
};

struct memo_step {
    uint32_t content;  /* DONE: the content of the part after the step */
    uint8_t kind;      /* enum step_kind */
    uint8_t truncated; /* DONE: enum part_bound; if not 0, the other results are invalid */
    uint8_t cuts_known;
    uint8_t outputs;                        /* DONE: number of outputs of the whole step, for actors */
    uint32_t breached, violated, exercised; /* DONE, of the monitor: bits of enum property */
    uint32_t ways;                          /* NEEDS_PICK: number of options */
    union {
        uint64_t cuts;                      /* DONE, valid if cuts_known: see memo_cuts() */
        const struct host_failure *failure; /* FAILED */
    } u;
    uint32_t effect_count;
    struct known_input effects[]; /* DONE: inputs of other parts, in depth-first order */
};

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
    struct memory *memory;
    struct pairs edges;
    struct memory_pool pool;
    struct steady steps; /* units of STEP_UNIT_BYTES; the number of a step is that of its first unit, plus 1 */
    uint32_t unit_count;
    uint8_t **scratch; /* a zeroed block for each part */
    struct part_effects *effects;
    struct memo_step *last; /* buffer for the last executed step */
    uint32_t last_room;     /* for effects */
    bool always_execute;    /* execute stored steps again and compare the results */
    uint64_t executed;
};

void memo_init(struct memo *memo, struct contents *contents, bool always_execute);
void memo_clear(struct memo *memo);

/* The number of the content in these `bytes` bytes of `part`. */
uint32_t memo_content(struct memo *memo, uint32_t part, const void *used, uint64_t bytes);

/* Returns the number of the step. Its kind is NEEDS_PICK if there are too few picks, otherwise DONE or FAILED. */
uint32_t memo_find(struct memo *memo, const struct memo_query *query, uint32_t *ret_picks_used);
#define STEP_UNIT_BYTES 16
static inline const struct memo_step *memo_at(const struct memo *memo, uint32_t step)
{
    return (const void *)(memo->steps.items + (uint64_t)(step - 1) * STEP_UNIT_BYTES);
}

/* The step at the end of an edge; 0: it is not stored yet. */
static inline uint32_t memo_edge(const struct memo *memo, enum edge kind, uint32_t left, uint32_t right)
{
    if (kind == EDGE_INPUT) {
        const uint64_t *steps = contents_at(memo->contents, left)->steps;
        uint64_t own = __atomic_load_n(&steps[right % CONTENT_STEPS], __ATOMIC_ACQUIRE);
        if (own >> 32 == right || own == 0)
            return (uint32_t)own;
    }
    return pairs_get(&memo->edges, kind, left, right);
}

/* The crashes in the middle of this step that must be explored: bit k stands for a crash after output k.
 *
 * Such a crash differs from others only by the outputs that already reached another part (send, close, append, fsync,
 * truncate, trim), so one k for each of these outputs is enough. Crashes before the first and after the last output are
 * transitions of their own. */
uint64_t memo_cuts(struct memo *memo, const struct memo_query *query, uint32_t step);

#endif
