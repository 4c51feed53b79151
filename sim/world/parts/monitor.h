/* Passes a reported event (observation) to the test oracle, which checks the broker's guarantees. For features such as
 * TTLs, topics and time-outs, it adds the time and the relevant settings. */
#ifndef CRASHQ_WORLD_MONITOR_H
#define CRASHQ_WORLD_MONITOR_H

#include "sim/world/part.h"

bool monitor_judge_ruled(const struct part_context *context, struct oracle *oracle, const struct observation *seen,
                         struct verdict *ret_verdict);

/* As oracle_step(). context->now_ns 0: the time is unknown. */
static inline bool monitor_judge(const struct part_context *context, struct oracle *oracle,
                                 const struct observation *seen, struct verdict *ret_verdict)
{
    const struct world_shape *shape = context->shape;
    if (shape->oracle.rules | shape->oracle.topics | shape->oracle.timing | shape->goals.asked | shape->program.nodes)
        return monitor_judge_ruled(context, oracle, seen, ret_verdict);
    return oracle_step(oracle, seen, ret_verdict);
}

#endif
