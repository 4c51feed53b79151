/* Gives an observation to the oracle, with the circumstances that it needs to judge rules. */
#ifndef CRASHQ_WORLD_MONITOR_H
#define CRASHQ_WORLD_MONITOR_H

#include "sim/world/shape.h"

bool monitor_judge_ruled(const struct world_shape *shape, struct oracle *oracle, const struct observation *seen,
                         int64_t now_ns, struct verdict *ret_verdict);

/* As oracle_step(). now_ns 0: the time is unknown. */
static inline bool monitor_judge(const struct world_shape *shape, struct oracle *oracle, const struct observation *seen,
                                 int64_t now_ns, struct verdict *ret_verdict)
{
    if (shape->oracle.rules)
        return monitor_judge_ruled(shape, oracle, seen, now_ns, ret_verdict);
    return oracle_step(oracle, seen, ret_verdict);
}

#endif
