/* Raises and clears the memory and disk alarms of a node for the faults `alarm` and `full-disk`. An
 * alarm blocks publishers. A paused node learns of them when it continues, a booting one after its recovery. */
#include "sim/run/simulator_state.h"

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

bool alarm_begin(struct simulator *sim, uint32_t fault, uint32_t node)
{
    (void)fault;
    apply_at(sim, sim->now_ns, node, ACTION_ALARM);
    return true;
}

void alarm_end(struct simulator *sim, uint32_t fault, uint32_t node)
{
    (void)fault;
    apply_at(sim, sim->now_ns, node, ACTION_ALARM);
}

void alarms_recovered(struct simulator *sim, uint32_t node)
{
    if (alarms_of(sim, node) != 0)
        apply_at(sim, sim->now_ns, node, ACTION_ALARM);
}

bool alarms_due(const struct simulator *sim, struct action *action)
{
    action->argument = alarms_of(sim, action->actor);
    return world_is_enabled(sim->world, action);
}
