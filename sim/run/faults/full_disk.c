/* Defines the scenario fault `full-disk`: the free space of a simulated node falls below its limit, so a disk alarm
 * blocks the publishers (sim/run/alarms.c). The node can still write its log. */
#include "sim/run/faults/kinds.h"
#include "sim/run/simulator_state.h"
#include "sim/scenario/keys/keys.h"

static const struct key full_disk_keys[] = {
    {IN_FAULT, "full-disk", KEY_OWN, .line = "a disk alarm blocks the publishers of all nodes, also after a restart"},
    {.name = NULL},
};

const struct fault_kind fault_full_disk = {
    .keys = full_disk_keys,
    .checked = STANDS_NOTHING,
    .targets = FAULT_NODES,
    .effects = FAULT_DELAYS | FAULT_BLOCKS,
    .ends_with = "for",
    .alarm = ALARM_DISK,
    .begin = alarm_begin,
    .end = alarm_end,
};
