/* overload: a producer publishes at a higher rate. Its next message is due already, so the change begins after it. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key overload_keys[] = {
    {IN_FAULT, "overload", KEY_OWN,
     .line = "a burst, spike or surge of traffic: a producer publishes at a higher rate"},
    FAULT_KEY_FACTOR("the rate is multiplied by this number"),
    {.name = NULL},
};

const struct fault_kind fault_overload = {
    .keys = overload_keys,
    .checked = STANDS_STALL,
    .needs_key = true,
    .targets = FAULT_PRODUCERS,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .slows = FAULT_SPEEDS_ARRIVALS,
};
