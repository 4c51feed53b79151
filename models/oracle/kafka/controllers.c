/* Checks the property `hand-over`: while a majority of Kafka's controllers works, two changes of leadership must not
 * wait for a time-out. A stopped broker hands its partitions over, even if it was paused. A controller that was active
 * at its crash resigns at its boot. */
#include "models/oracle/kafka/timing.h"

static void cluster_judge(struct judgement *judgement, bool holds, const struct mismatch *mismatch)
{
    for (uint16_t queue = 0; queue < judgement->oracle->config.queues; queue++) {
        if (!queue_state(judgement->oracle, queue)->config.fences)
            continue;
        timing_judge(judgement, PROPERTY_HAND_OVER, queue, holds, mismatch);
        return;
    }
}

static bool observer_has_majority(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    node_set reachable = wire_controllers_decode(seen).reachable;
    node_set site = site_nodes_around(judgement->oracle->config.standby, seen->actor);
    return (reachable >> seen->actor & 1) != 0 && controllers_agree(judgement->oracle, site, reachable);
}

void controllers_stop_forced(struct judgement *judgement)
{
    timing_mark(judgement, MARK_STOP_FORCED, true);
    cluster_judge(judgement, !observer_has_majority(judgement),
                  MISMATCH(STOP_FORCED, wire_controllers_decode(judgement->seen).reachable));
}

void controllers_returned(struct judgement *judgement)
{
    if (!observer_has_majority(judgement))
        return;
    timing_mark(judgement, MARK_CONTROLLER_RESIGNS, true);
    struct wire_controllers controllers = wire_controllers_decode(judgement->seen);
    cluster_judge(judgement, controllers.one_is_active, MISMATCH(NOT_RESIGNED, controllers.reachable));
}
