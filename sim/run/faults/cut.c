/* cut: no packet passes on a link, in one direction or both. TCP retransmits with back-off. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key cut_keys[] = {
    {IN_FAULT, "cut", KEY_OWN, .line = "a link fails, both ways or one way (asymmetric); TCP retransmits"},
    {.name = NULL},
};

const struct fault_kind fault_cut = {
    .keys = cut_keys,
    .checked = STANDS_SILENCE,
    .scope = FAULT_OF_LINK,
    .effects = FAULT_SILENCES,
    .ends_with = "for",
    .change_lane = fault_cut_lane,
};
