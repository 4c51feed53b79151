/* Defines the scenario fault `alarm`: a simulated node raises a memory alarm, even without a backlog, and so blocks the
 * publishers (sim/run/alarms.c). A restart frees the memory. */
#include "sim/run/faults/kinds.h"
#include "sim/run/simulator_state.h"
#include "sim/scenario/keys/keys.h"

static const struct key alarm_keys[] = {
    {IN_FAULT, "alarm", KEY_OWN, .line = "a memory alarm blocks the publishers of all nodes; consumers continue"},
    {.name = NULL},
};

const struct fault_kind fault_alarm = {
    .keys = alarm_keys,
    .checked = STANDS_NOTHING,
    .targets = FAULT_NODES,
    .effects = FAULT_DELAYS | FAULT_BLOCKS,
    .ends_with = "for",
    .of_process = true,
    .alarm = ALARM_MEMORY,
    .begin = alarm_begin,
    .end = alarm_end,
};
