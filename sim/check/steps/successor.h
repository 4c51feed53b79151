/* Applies an action to a tuple of contents. The order is that of world_apply(): each input is followed by all of its
 * effects, depth first, before the next input. Bundles (input_batch.h) change only the order of steps that commute. */
#ifndef CRASHQ_CHECK_SUCCESSOR_H
#define CRASHQ_CHECK_SUCCESSOR_H

#include "sim/check/steps/memo.h"

enum successor_kind {
    SUCCESSOR_DONE,
    SUCCESSOR_NEEDS_PICK, /* run it again with each of the `ways` possible picks; the tuple is invalid */
    SUCCESSOR_TRUNCATED,  /* the capacity `bound` was reached; the tuple is invalid */
    SUCCESSOR_FAILED,     /* a CHECK failed: `failure`; the tuple is invalid */
};

struct successor {
    uint32_t *tuple; /* one content for each part; changed in place */
    uint16_t picks[PICKS_MAX];
    uint32_t pick_count, picks_used;
    uint32_t actor; /* UINT32_MAX: none */
    uint32_t cut;   /* the acting step crashes after this many outputs; 0: no crash */

    enum successor_kind kind;
    uint32_t ways;
    uint32_t bound;
    const struct host_failure *failure;
    struct property_set breached, violated, exercised;
    uint64_t stepped;                       /* bit (part % 64) for each part that has made a step */
    uint32_t acting_step;                   /* 0 until the actor has made its step */
    uint32_t acting_content, acting_input, acting_disk;
    uint32_t acting_picks_from; /* number of picks used before the acting step */
};

/* Applies `action`. With `cut`, it stops where the node crashes; successor_crash() must follow. */
void successor_apply(struct successor *successor, struct stepper *stepper, uint32_t action);
/* Applies a CRASH action to the tuple of an interrupted step. */
void successor_crash(struct successor *successor, struct stepper *stepper, uint32_t crash);
/* Passes one more observation to the monitor, given by its number in the catalogue. */
void successor_observe(struct successor *successor, struct stepper *stepper, uint32_t input);
/* The crashes in the middle of the acting step that must be explored (memo_cuts). */
uint64_t successor_cuts(const struct successor *successor, struct stepper *stepper);

#endif
