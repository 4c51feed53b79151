#include "sim/run/alarms.h"

static uint32_t alarms_of(const struct simulator *sim, uint32_t node)
{
    uint32_t alarms = 0;
    for (uint64_t i = 0; i < sim->targets.count; i++) {
        const struct fault_target *target = vector_at(&sim->targets, i);
        if (target->actor == node)
            alarms |= sim->scenario->faults[target->fault].kind->alarm;
    }
    return alarms;
}

static void alarms_schedule(struct simulator *sim, uint32_t node)
{
    struct due due = {.kind = DUE_APPLY,
                      .argument = ACTION_ALARM,
                      .actor = (uint16_t)node,
                      .generation = sim->host_slots[node].generation};
    event_queue_push(&sim->queue, sim->now_ns, &due);
}

bool alarm_begin(struct simulator *sim, uint32_t fault, uint32_t node)
{
    (void)fault;
    alarms_schedule(sim, node);
    return true;
}

void alarm_end(struct simulator *sim, uint32_t fault, uint32_t node)
{
    (void)fault;
    alarms_schedule(sim, node);
}

void alarms_recovered(struct simulator *sim, uint32_t node)
{
    if (alarms_of(sim, node) != 0)
        alarms_schedule(sim, node);
}

bool alarms_due(const struct simulator *sim, struct action *action)
{
    action->argument = alarms_of(sim, action->actor);
    return world_is_enabled(sim->world, action);
}
