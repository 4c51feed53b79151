/* partition: no packet passes between groups. Nodes and clients outside the groups reach all. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key partition_keys[] = {
    {IN_FAULT, "partition", KEY_OWN,
     .line = "network split: no packet passes between the groups; a last 'all' is the other nodes", .tier = TIER_BASIC},
    {.name = NULL},
};

const struct fault_kind fault_partition = {
    .keys = partition_keys,
    .checked = STANDS_SILENCE,
    .scope = FAULT_OF_GROUPS,
    .effects = FAULT_SILENCES,
    .ends_with = "for",
    .change_lane = fault_cut_lane,
};
