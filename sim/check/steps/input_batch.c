/* Merges several inputs to one part of the simulated system, such as three writes to a disk, into one bundle. The model
 * checker then caches one step for all of them in its memo. Only silent inputs are merged: those that cause no further
 * ones. */
#include "sim/check/steps/input_batch.h"

#include <string.h>

_Static_assert(offsetof(struct bundle, part) == offsetof(struct part_input, part) &&
                   offsetof(struct bundle, kind) == offsetof(struct part_input, kind),
               "a bundle begins like an input");

/* The memo CHECKs that these steps have no effects. */
static bool is_silent(const struct catalogue *catalogue, struct known_input input)
{
    uint8_t kind = catalogue_input_at(catalogue, input.input)->kind;
    return kind == PART_MONITOR_OBSERVE || kind == PART_DISK_APPEND || kind == PART_DISK_FSYNC ||
           kind == PART_CONNECTION_PUSH;
}

/* The inputs of one part keep their order. The monitor comes behind the disks and connections, so it never judges the
 * observations of a step that exceeds their limits. */
static void sort_by_part(struct known_input *inputs, uint32_t count)
{
    for (uint32_t i = 1; i < count; i++) {
        struct known_input input = inputs[i];
        uint32_t at = i;
        for (; at > 0 && inputs[at - 1].part > input.part; at--)
            inputs[at] = inputs[at - 1];
        inputs[at] = input;
    }
}

/* Bundles silent inputs. `ret_inputs` may lie before them in the same list. */
static uint32_t run_bundle(struct catalogue *catalogue, struct known_input *run, uint32_t count,
                           struct known_input *ret_inputs)
{
    uint32_t made = 0;
    sort_by_part(run, count);
    for (uint32_t at = 0; at < count; made++) {
        struct bundle bundle;
        memset(&bundle, 0, offsetof(struct bundle, inputs));
        bundle.part = run[at].part;
        do
            bundle.inputs[bundle.count++] = run[at++].input;
        while (at < count && run[at].part == bundle.part && bundle.count < BUNDLE_INPUTS_MAX);
        size_t bytes = offsetof(struct bundle, inputs) + bundle.count * sizeof *bundle.inputs;
        ret_inputs[made].part = bundle.part;
        ret_inputs[made].input = bundle.count == 1 ? bundle.inputs[0] : intern_put(&catalogue->inputs, &bundle, bytes);
    }
    return made;
}

uint32_t bundles_make(struct catalogue *catalogue, struct known_input *inputs, uint32_t count)
{
    uint32_t made = 0;
    for (uint32_t first = 0, end = 0; first < count; first = ++end) {
        while (end < count && is_silent(catalogue, inputs[end]))
            end++;
        made += run_bundle(catalogue, inputs + first, end - first, inputs + made);
        if (end < count)
            inputs[made++] = inputs[end];
    }
    return made;
}
