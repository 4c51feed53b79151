/* Defines the scenario fault `packet-loss`: the affected links drop a share of their packets, independently of
 * `network.loss` and of other faults. TCP retransmits, so frames arrive late but are never lost or reordered. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key packet_loss_keys[] = {
    {IN_FAULT, "packet-loss", KEY_SHARE, FAULT_FIELD(loss_ppm), .max = 990000,
     .line = "extra packet loss on every link, including the clients'; TCP retransmits",
     .not_drawn = FAULT_LIKE_DEGRADE, .tier = TIER_BASIC},
    FAULT_KEY_OF,
    {.name = NULL},
};

const struct fault_kind fault_packet_loss = {
    .keys = packet_loss_keys,
    .checked = STANDS_SILENCE,
    .scope = FAULT_OF_LINK,
    .effects = FAULT_DELAYS,
    .ends_with = "for",
    .change_lane = fault_impair_lane,
    .impairs = true,
};
