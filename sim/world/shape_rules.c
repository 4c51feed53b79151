#include "sim/world/shape_rules.h"

/* Like the time-outs of clients, that of a consumer is armed in a check only if its budget permits one. */
struct queue_rules shape_queue_rules(const struct scenario *scenario, const struct scenario_queue *queue, bool timed)
{
    struct queue_rules rules = queue->rules;
    if (!timed && scenario->check.timeouts == 0)
        rules.consumer_timeout_ns = 0;
    if (!timed)
        rules.consumer_tick_ns = 0;
    return rules;
}

struct alarm_limits shape_alarm_limits(const struct scenario *scenario, bool timed)
{
    struct alarm_limits limits = scenario->alarms;
    if (!timed || (limits.memory_bytes == 0 && limits.disk_bytes == 0))
        limits.check_ns = 0;
    return limits;
}

bool dead_letters_multiply(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->turn_count; i++)
        if (scenario->turns[i].target_count > 1)
            return true;
    return false;
}
