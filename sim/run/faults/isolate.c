/* isolate: no packet passes between its targets and all others. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key isolate_keys[] = {
    {IN_FAULT, "isolate", KEY_OWN, .line = "it is unreachable: no network packet passes to or from it",
     .tier = TIER_BASIC},
    {.name = NULL},
};

const struct fault_kind fault_isolate = {
    .keys = isolate_keys,
    .checked = STANDS_SILENCE,
    .scope = FAULT_OF_BORDER,
    .targets = FAULT_NODES | FAULT_PRODUCERS | FAULT_CONSUMERS,
    .effects = FAULT_SILENCES,
    .ends_with = "for",
    .change_lane = fault_cut_lane,
};
