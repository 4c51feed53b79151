/* Translates a scenario's queue features (rules), election waits and alarm limits into the configuration of the nodes.
 * The model checker ("a check") has no clock, so some timers are left out unless `timed` is set. */
#include "sim/world/shape/shape_rules.h"

#include "models/base/units.h"

#define CHECK_DELIVERY_LIMIT_MAX 3u

/* A search has too few faults to reach a higher limit, and counting multiplies its states. Rejections reach any. */
uint16_t shape_delivery_limit(const struct world_shape *shape, const struct scenario_queue *queue, bool timed)
{
    bool reached =
        shape->goals.asked && consumers_requeue(shape->scenario, (uint32_t)(queue - shape->scenario->queues));
    return timed || reached || queue->delivery_limit <= CHECK_DELIVERY_LIMIT_MAX ? (uint16_t)queue->delivery_limit : 0;
}

/* The time-out of a consumer is armed in a check only if its budget permits one, or if it is a goal. */
struct queue_rules shape_queue_rules(const struct world_shape *shape, const struct scenario_queue *queue, bool timed)
{
    struct queue_rules rules = queue->rules;
    if (!timed && shape->scenario->check.timeouts == 0 &&
        !goals_have(shape, GOAL_CONSUMER_TIMEOUT, (uint32_t)(queue - shape->scenario->queues)))
        rules.consumer_timeout_ns = 0;
    if (!timed)
        rules.consumer_tick_ns = 0;
    return rules;
}

/* A pending timer would excuse other queues in a check. A node whose queues come and go has no buffers. */
struct ack_buffer_config shape_ack_buffer(const struct scenario *scenario, const struct scenario_queue *queue,
                                          bool timed)
{
    struct ack_buffer_config buffer = queue->ack_buffer;
    buffer.interval_ms = (uint16_t)(queue->ack_interval_ns / NS_PER_MS);
    if (!timed)
        buffer.idle_ns = buffer.interval_ms = 0;
    return queue->replication == REPLICATION_NONE && scenario->guest == NULL ? buffer : (struct ack_buffer_config){0};
}

/* How long a follower waits after its node closed the silent connection to the leader: for the rest of its timeout, if
 * it has one. A check has no clock, and needs no further wait. As in RabbitMQ, a detector of kind `heartbeat` belongs
 * to the connection, which it closes like any other error. */
struct variate shape_suspicion_wait(const struct world_shape *shape, const struct scenario_queue *queue, bool timed)
{
    const struct variate *timeout = &queue->timeout;
    if (variate_at(timeout, 0) > 0 && timed)
        return (struct variate){.kind = VARIATE_UNIFORM,
                                .a = variate_at(timeout, 0) - shape->silence_ns,
                                .b = variate_at(timeout, UINT64_MAX) - shape->silence_ns};
    return scenario_uses_on_suspect(shape->scenario) ? queue->on_suspect : queue->on_disconnect;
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
