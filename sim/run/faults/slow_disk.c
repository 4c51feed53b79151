/* slow-disk: writes and fsyncs of a node take longer. If it begins or ends during one, the rest
 * continues at the new speed. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key slow_disk_keys[] = {
    {IN_FAULT, "slow-disk", KEY_OWN, .line = "the disk is slower"},
    FAULT_KEY_FACTOR("the latencies of writes and fsyncs are multiplied by this number"),
    {.name = NULL},
};

const struct fault_kind fault_slow_disk = {
    .keys = slow_disk_keys,
    .checked = STANDS_SILENCE,
    .needs_key = true,
    .targets = FAULT_NODES,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .slows = FAULT_SLOWS_DISK,
};
