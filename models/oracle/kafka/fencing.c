/* Checks the property `fencing`: Kafka's controller must exclude (fence) a silent broker after its session timeout, and
 * not before. The oracle takes the times from the faults, and not from heartbeats.
 *
 * Not early: a silent fault needs a session to take effect. Until then no election begins, and a follower leaves the
 * in-sync set only if it lags or has restarted. Without a lag time-out, a leader also removes a follower that only it
 * has lost, so only elections are judged.
 *
 * Not never: a broker that no controller reaches leaves the in-sync sets, and loses its leaderships. */
#include "models/oracle/kafka/timing.h"

void fences_fault(const struct judgement *judgement)
{
    struct timing *timing = timing_of(judgement->oracle);
    struct wire_fault fault = wire_fault_decode(judgement->seen);
    if (timing->spared_ns != 0 && timing->spared_ns <= fault.earliest_expiry_ns)
        return;
    timing->fault_ns = fault.begins_ns;
    timing->spared_ns = fault.earliest_expiry_ns;
}

static void fencing_judge(struct judgement *judgement, uint32_t broker)
{
    const struct timing *timing = timing_of(judgement->oracle);
    int64_t now_ns = judgement->circumstances->now_ns;
    if (!(judgement->oracle->config.timing & TIMING_SESSIONS))
        return;
    timing_judge(
        judgement, PROPERTY_FENCING, judgement->seen->queue, timing->spared_ns != 0 && now_ns + 1 >= timing->spared_ns,
        timing->spared_ns == 0 ? MISMATCH(FENCED_IN_VAIN, broker)
                               : MISMATCH(FENCED_EARLY, broker, (uint64_t)(timing->spared_ns - timing->fault_ns),
                                          (uint64_t)(now_ns - timing->fault_ns)));
}

void fences_removed(struct judgement *judgement, node_set followers)
{
    uint16_t queue = judgement->seen->queue;
    if (!queue_state(judgement->oracle, queue)->config.fences || judged_lag_ns(judgement, queue) == 0)
        return;
    for (followers &= ~timing_of(judgement->oracle)->restarted; followers != 0; followers &= followers - 1) {
        uint32_t node = nodes_first(followers);
        if (lag_is_over(judgement, node))
            continue;
        timing_mark(judgement, MARK_FOLLOWER_FENCED, true);
        fencing_judge(judgement, node);
    }
}

/* A node that has just started knows no leader for a moment, so it may support an election. Slow elections can go on
 * long after their fault. Where a session is a connection, the restart of the leader ends it. */
void fences_contested(struct judgement *judgement)
{
    const struct set_view *set = set_view(judgement->oracle, judgement->seen->queue);
    const struct circumstances *given = judgement->circumstances;
    struct timing *timing = timing_of(judgement->oracle);
    bool leads = (queue_state(judgement->oracle, judgement->seen->queue)->leading >> set->leader & 1) != 0;
    node_set restarted = timing->restarted & ~((node_set)given->broker->gets_sessions << set->leader);
    node_set site = queue_state(judgement->oracle, judgement->seen->queue)->site;
    bool is_alone = (site & nodes_below(judgement->oracle->config.nodes)) == node_bit(set->leader);
    if (given->now_ns < given->broker->queue[judgement->seen->queue].session_ns)
        timing->spared_ns = 1 + given->now_ns;
    else if (set->term != 0 && restarted == 0 && !is_alone && (leads || timing->spared_ns != 0))
        fencing_judge(judgement, set->leader);
}

/* The controller notices a crash only when the session ends. Until then it passes over no preferred replica. */
void fences_elected(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct broker_config *broker = judgement->circumstances->broker;
    const struct set_view *set = set_view(judgement->oracle, seen->queue);
    const struct timing *timing = timing_of(judgement->oracle);
    node_set rivals = set->members & queue_state(judgement->oracle, seen->queue)->in_sync &
                      ~(timing->fenced | timing->restarted | node_bit(set->leader));
    if (!broker->gets_sessions || role_decode(seen).term != set->term + UINT64_C(1))
        return;
    for (uint32_t node = broker->queue[seen->queue].first; node != seen->actor; node = (node + 1) % NODES_MAX)
        if (rivals >> node & 1)
            timing_judge(judgement, PROPERTY_FENCING, seen->queue, false, MISMATCH(PASSED_OVER, node));
}

void fences_review(struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    const struct control *control = &timing_of(oracle)->control;
    const struct queue_state *state = queue_state(oracle, queue);
    const struct set_view *set = set_view(oracle, queue);
    bool led = ((state->leading & control->heard) >> set->leader & 1) != 0;
    bool replaceable = (state->in_sync & state->proposed & ~state->doubted & control->heard) != 0;
    node_set due = set_must_change(judgement, queue) ? set->members & control->lost : 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++) {
        bool open = (due >> node & 1) != 0 && (node == set->leader ? replaceable : led);
        if (rules_overdue(judgement, &follower_view(oracle, queue, node)->lost_reviews, open))
            timing_judge(judgement, PROPERTY_FENCING, queue, false, MISMATCH(NOT_FENCED, node, node == set->leader));
    }
}

/* The effects of a fault last for at most a recovery time after its end. */
void fences_reviewed(const struct judgement *judgement)
{
    struct timing *timing = timing_of(judgement->oracle);
    bool calm = timing->control.faultless && judgement->seen->flags == 0 &&
                review_decode(judgement->seen).working == nodes_below(judgement->oracle->config.nodes);
    if (!rules_overdue(judgement, &timing->calm, calm))
        return;
    timing->fault_ns = timing->spared_ns = 0;
    timing->restarted = timing->fenced = 0;
}
