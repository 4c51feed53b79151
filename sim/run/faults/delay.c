/* Defines the scenario fault `delay`: each packet on the affected links takes longer. Delays add up, on top of the
 * network's latency and any `degrade`. A connection still delivers all its frames in order. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key delay_keys[] = {
    {IN_FAULT, "delay", KEY_CHANGE, FAULT_FIELD(latency),
     .line = "a slow network: extra one-way latency or jitter on every link, including the clients'; several delays "
             "add up",
     .not_drawn = FAULT_LIKE_DEGRADE, .tier = TIER_BASIC},
    FAULT_KEY_OF,
    {.name = NULL},
};

const struct fault_kind fault_delay = {
    .keys = delay_keys,
    .checked = STANDS_SILENCE,
    .scope = FAULT_OF_LINK,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .change_lane = fault_impair_lane,
    .impairs = true,
};
