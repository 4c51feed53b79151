#include "sim/world/monitor.h"

#include "models/base/units.h"
#include "sim/world/guest.h"

static int64_t message_ttl_ns(const struct world_shape *shape, const struct message *message)
{
    if (message->producer < shape->node_count || message->producer >= shape->actor_count)
        return NS_NEVER;
    uint8_t kind = shape->oracle_client[message->producer - shape->node_count].kind;
    if (kind != ORACLE_PRODUCER)
        return kind == ORACLE_GUEST ? -1 : NS_NEVER;
    const struct scenario_producer *producer = &shape->scenario->producers[shape->actors[message->producer].group];
    return producer->has_ttl ? producer->ttl_ns : NS_NEVER;
}

bool monitor_judge_ruled(const struct part_context *context, struct oracle *oracle, const struct observation *seen,
                         struct verdict *ret_verdict)
{
    const struct world_shape *shape = context->shape;
    const struct reroute *route = guest_route(shape->scenario, &seen->message);
    const struct circumstances circumstances = {
        .broker = &shape->broker[0],
        .now_ns = seen->kind == OBSERVE_REVIEW ? (int64_t)seen->value : context->now_ns,
        .clocks = context->clocks,
        .ttl_ns = message_ttl_ns(shape, &seen->message),
        .rerouted = route != NULL,
        .queue_count = route != NULL ? route->count : 0,
        .queues = route != NULL ? route->queues : NULL,
    };
    return oracle_step_ruled(oracle, &circumstances, seen, ret_verdict);
}
