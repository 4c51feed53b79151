/* Reads the clocks of a simulated node for the checks of deadlines. A fault can make these clocks drift or jump.
 *
 * A node can follow only its own clocks, so each rule is judged by the clock that it uses: a TTL by the wall clock, and
 * everything else by the monotonic one. A wrong clock thus moves a deadline by its error, and excuses nothing else.
 * Private to this folder. */
#ifndef CRASHQ_ORACLE_NODE_CLOCKS_H
#define CRASHQ_ORACLE_NODE_CLOCKS_H

#include "models/contract/node_clock.h"
#include "models/oracle/oracle_block.h"

/* NULL: it is right. */
static inline const struct node_clock *judged_clock(const struct judgement *judgement, uint32_t node)
{
    const struct node_clock *clocks = judgement->circumstances->clocks;
    return clocks != NULL && node < judgement->oracle->config.nodes ? &clocks[node] : NULL;
}

/* The node's monotonic time at `true_ns`, since when no fault has changed its rate. 0 stands for an unknown time. */
static inline int64_t node_time_ns(const struct judgement *judgement, uint32_t node, int64_t true_ns)
{
    const struct node_clock *clock = judged_clock(judgement, node);
    return clock != NULL && true_ns != 0 ? node_clock_monotonic_ns(clock, true_ns) : true_ns;
}

static inline int64_t node_now_ns(const struct judgement *judgement, uint32_t node)
{
    return node_time_ns(judgement, node, judgement->circumstances->now_ns);
}

static inline int64_t node_wall_ns(const struct judgement *judgement, uint32_t node)
{
    const struct node_clock *clock = judged_clock(judgement, node);
    return node_now_ns(judgement, node) + (clock != NULL ? clock->wall_lead_ns : 0);
}

/* See node_clock.advanced_ns. */
static inline int64_t node_advanced_ns(const struct judgement *judgement, uint32_t node)
{
    const struct node_clock *clock = judged_clock(judgement, node);
    return clock != NULL ? clock->advanced_ns : 0;
}

#endif
