/* degrade: a link becomes slow or lossy. If several such faults hit a link, the latest one applies. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key degrade_keys[] = {
    {IN_FAULT, "degrade", KEY_OWN,
     .line = "a flaky network link, which is slow or lossy; of several such faults, the latest one applies"},
    {IN_FAULT, "latency", KEY_CHANGE, FAULT_FIELD(latency), .line = "40ms replaces the latency, +40ms is added to it",
     .range = "+<5..1500>ms"},
    {IN_FAULT, "loss", KEY_SHARE, FAULT_FIELD(loss_ppm), .max = 990000, .fallback = "0%",
     .line = "packet loss, in addition to network.loss", .range = "3*-|<1..30>%"},
    {.name = NULL},
};

static void degrade_change_lane(struct lane *lane, uint32_t fault, bool begins)
{
    if (begins)
        lane->degraded = (uint16_t)(fault + 1);
    else if (lane->degraded == fault + 1)
        lane->degraded = 0;
}

const struct fault_kind fault_degrade = {
    .keys = degrade_keys,
    .checked = STANDS_SILENCE,
    .needs_key = true,
    .scope = FAULT_OF_LINK,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .change_lane = degrade_change_lane,
    .replaces = true,
};
