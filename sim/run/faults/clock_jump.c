/* Defines the scenario fault `clock-jump`: the wall clock of a simulated node is set to a wrong time, and set back when
 * the fault ends (sim/run/clocks.c). Timers and failure detectors use the monotonic clock, so all guarantees of the
 * broker must still hold. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

#define JUMP_NS_MAX (UINT64_C(7) * 86400 * 1000000000) /* with the longest TTL, within the range of an expiry time */

static const struct key clock_jump_keys[] = {
    {IN_FAULT, "clock-jump", KEY_OWN,
     .line = "clock skew: the wall clock of a node is wrong, so messages expire early or late"},
    {IN_FAULT, "by", KEY_OFFSET, FAULT_FIELD(jump_ns), .max = JUMP_NS_MAX,
     .line = "+30s sets the clock forward, -30s sets it back",
     .range = "3*+<1..9000>ms|3*-<1..9000>ms|+<1..9000>us|-<1..9000>us|+<1..100>h|-<1..100>h"},
    {.name = NULL},
};

const struct fault_kind fault_clock_jump = {
    .keys = clock_jump_keys,
    .checked = STANDS_TIMERS,
    .needs_key = true,
    .targets = FAULT_NODES,
    .ends_with = "for",
    .clock = FAULT_CLOCK_JUMPS,
    .unmodelled = "the reaction to a wrong clock",
};
