/* Defines the scenario fault `clock-drift`: the wall clock and the monotonic clock of a simulated node run too fast or
 * too slowly (sim/run/clocks.c). Heartbeats then seem late, either to this node or to its peers. */
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key clock_drift_keys[] = {
    {IN_FAULT, "clock-drift", KEY_OWN,
     .line = "the clocks of a node run at a wrong rate, and with them its timers, detectors and TTLs"},
    {IN_FAULT, "factor", KEY_NUMBER, FAULT_FIELD(factor_ppm), .min = 10000, .max = 100000000,
     .line = "seconds that the clocks count in a true second; 1.0001 gains 100 ppm",
     .range = "2*<2..10>|2*0.<1..9>|1.<1..9>|1.00<1..9>|0.99<1..9>"},
    {.name = NULL},
};

const struct fault_kind fault_clock_drift = {
    .keys = clock_drift_keys,
    .checked = STANDS_SILENCE,
    .needs_key = true,
    .targets = FAULT_NODES,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .clock = FAULT_CLOCK_DRIFTS,
    .unmodelled = "the reaction to a wrong clock",
};
