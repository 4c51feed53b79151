/* Batches inputs, to save the model checker time and memory. The memo is its cache of executed steps, the monitor holds
 * the test oracle, and a content is the state of one part, such as a disk.
 *
 * A step of a node often sends several inputs to the monitor, to its disk or to a connection. No state has the contents
 * between them. So these inputs become one bundle, which the memo executes as one step, and it stores only the content
 * at its end.
 *
 * Only silent inputs are bundled: those whose steps have no effects. Silent inputs of different parts commute. No input
 * passes one that is not silent, so each part gets its inputs in the order of world_apply(). */
#ifndef CRASHQ_CHECK_INPUT_BATCH_H
#define CRASHQ_CHECK_INPUT_BATCH_H

#include "sim/check/steps/catalogue.h"

#define BUNDLE_INPUTS_MAX 32

/* An item of catalogue.inputs, which begins like a struct part_input. */
struct bundle {
    uint32_t part;
    uint8_t kind; /* PART_NONE */
    uint8_t count;
    uint16_t reserved;
    uint32_t inputs[BUNDLE_INPUTS_MAX]; /* only `count` are stored */
};

/* Rewrites a list of inputs with bundles, and returns its new length. */
uint32_t bundles_make(struct catalogue *catalogue, struct known_input *inputs, uint32_t count);

/* NULL: it is a single input. */
static inline const struct bundle *bundle_at(const struct catalogue *catalogue, uint32_t input)
{
    const struct bundle *bundle = intern_item(&catalogue->inputs, input);
    return bundle->kind == PART_NONE ? bundle : NULL;
}

#endif
