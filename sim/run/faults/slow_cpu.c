/* slow-cpu: messages take longer at a node, and the work on messages at a consumer. Work that has begun keeps its
 * length. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key slow_cpu_keys[] = {
    {IN_FAULT, "slow-cpu", KEY_OWN,
     .line = "a slow node or slow consumer needs more CPU time for each message, or a dependency for each call"},
    /* The key reference and the schema show this first `factor` for all faults. */
    FAULT_KEY_FACTOR("multiplies the CPU time (slow-cpu), the disk's latencies (slow-disk), the clocks' speed "
                     "(clock-drift) or the rate (overload)"),
    {.name = NULL},
};

static const struct fault_kind slow_cpu_of_dependency = {
    .keys = slow_cpu_keys,
    .checked = STANDS_STALL,
    .effects = FAULT_DELAYS,
    .needs_key = true,
    .ends_with = "for",
    .slows = FAULT_SLOWS_CPU,
};

const struct fault_kind fault_slow_cpu = {
    .keys = slow_cpu_keys,
    .checked = STANDS_SILENCE,
    .needs_key = true,
    .of_dependency = &slow_cpu_of_dependency,
    .targets = FAULT_NODES | FAULT_CONSUMERS,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .slows = FAULT_SLOWS_CPU,
};
