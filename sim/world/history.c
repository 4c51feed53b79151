/* The fingerprint of a run. It is computed at every step, so it must cost little, and it is only compared with the
 * fingerprints of a few other runs, so the fast digest is good enough. */
#include "sim/world/history.h"

static_assert(sizeof(struct broker_output) % 16 == 0 && sizeof(struct action) % 16 == 0, "whole units");

/* Folds all bytes of each output. Unused fields are 0, and folding them is faster than selecting the used ones. */
struct digest history_outputs(const struct broker_output *outputs, uint32_t count)
{
    struct digest digest = {0};
    for (uint32_t i = 0; i < count; i++)
        digest = digest_fold_units(digest, &outputs[i], sizeof outputs[i] / 16);
    return digest;
}

struct digest history_fold(struct digest running, int64_t time_ns, const struct action *action, struct digest outputs)
{
    struct digest mixed = {running.low ^ outputs.low, running.high ^ outputs.high ^ (uint64_t)time_ns};
    return digest_fold_units(mixed, action, sizeof *action / 16);
}
