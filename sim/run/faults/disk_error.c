/* Defines the scenario fault `disk-error`: the writes or the fsyncs of a simulated node fail. The node stops at the
 * first failure, and starts again when the disk works. Its connections close as after a kill, and its disk is as after
 * a power loss, because the operating system drops the data that it could not write. An idle node notices nothing. */
#include "sim/run/faults.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/keys/keys.h"

static const struct key disk_error_keys[] = {
    {IN_FAULT, "disk-error", KEY_OWN,
     .line = "the disk fails; the node stops at its first error, and starts again when the fault ends"},
    {IN_FAULT, "fails", KEY_WORD, FAULT_FIELD(fails_writes), .words = "fsyncs|writes", .fallback = "fsyncs",
     .line = "the operations that fail"},
    {.name = NULL},
};

static bool disk_error_begin(struct simulator *sim, uint32_t fault, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    if (host->disk_error != 0)
        return false;
    host->disk_error = 1 + fault;
    host->failed_writes = 0;
    return true;
}

static void disk_error_end(struct simulator *sim, uint32_t fault, uint32_t node)
{
    sim->host_slots[node].disk_error = 0;
    fault_restart(sim, fault, node);
}

void disk_error_written(struct simulator *sim, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    if (sim->scenario->faults[host->disk_error - 1].fails_writes && host->failed_writes++ == 0)
        apply_at(sim, sim->now_ns, node, ACTION_DISK_ERROR);
}

/* The first failed write leaves a part of its record. */
bool disk_error_applies(struct simulator *sim, uint32_t node)
{
    struct host_slot *host = &sim->host_slots[node];
    if (host->disk_error == 0)
        return false;
    uint32_t fault = host->disk_error - 1, unsynced = world_unsynced_records(sim->world, node);
    struct action action = {.kind = ACTION_DISK_ERROR, .actor = (uint16_t)node};
    if (!sim->scenario->faults[fault].fails_writes) {
        fault_draw_loss(sim, fault, &action);
    } else if (host->failed_writes > 0 && unsynced > 0) {
        action.kept = unsynced > host->failed_writes ? unsynced - host->failed_writes : 0;
        action.torn = TORN_SHORT;
    } else {
        return false;
    }
    simulator_apply(sim, &action);
    if (world_actor_up(sim->world, node))
        return false;
    reviews_disturbed(sim);
    fault_end_of_process(sim, node);
    return true;
}

const struct fault_kind fault_disk_error = {
    .keys = disk_error_keys,
    .checked = STANDS_DISK_ERROR,
    .targets = FAULT_NODES,
    .effects = FAULT_CRASHES | FAULT_LOSES_POWER,
    .disk = FAULT_FAILS_DISK,
    .ends_with = "for",
    .begin = disk_error_begin,
    .end = disk_error_end,
};
