/* Checks the property `lag-timeout`, for the lag of followers. A leader removes a follower as lagging only if it has
 * waited the whole lag time-out for an acknowledgement. It looks every half of that time, so after one and a half of
 * it, the follower must leave the in-sync set.
 *
 * The check keeps one unacknowledged operation of each follower. The oldest one was made between `caught_ns` and
 * `owed_ns`, and each judgement takes the time that favours the leader. All times are those of the leader's clock. */
#include "models/oracle/kafka/timing.h"

static void follower_owes(const struct judgement *judgement, struct follower_view *follower)
{
    uint16_t leader = judgement->seen->actor;
    follower->owed = (uint32_t)set_view(judgement->oracle, judgement->seen->queue)->operation;
    follower->owed_ns = node_now_ns(judgement, leader);
}

void follower_lag_begins(const struct judgement *judgement, bool doubtful)
{
    for (uint32_t node = 0; node < judgement->oracle->config.nodes; node++)
        *follower_view(judgement->oracle, judgement->seen->queue, node) = (struct follower_view){.unknown = doubtful};
}

void follower_lag_performed(const struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    uint16_t queue = judgement->seen->queue;
    struct set_view *set = set_view(oracle, queue);
    uint64_t operation = audit_replica(oracle, queue, set->leader)->operation;
    if (operation == set->operation || operation >> 32 != set->term)
        return;
    set->operation = operation;
    for (node_set left = queue_state(oracle, queue)->config.replicas; left != 0; left &= left - 1) {
        struct follower_view *follower = follower_view(oracle, queue, nodes_first(left));
        if (follower->owed != 0)
            continue;
        follower_owes(judgement, follower);
        follower->caught_ns = follower->owed_ns;
    }
}

/* A follower that joins again may have less than before, and the leader forgets its acknowledgements. It also
 * ignores those of a follower that needs operations which it no longer has. */
void follower_lag_heard(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct set_view *set = set_view(judgement->oracle, seen->queue);
    struct wire_progress heard = wire_progress_decode(seen);
    struct follower_view *follower = follower_view(judgement->oracle, seen->queue, heard.follower);
    if (wire_event_is(seen, WIRE_JOINED)) {
        follower_owes(judgement, follower);
        follower->caught_ns = 0;
    } else if (heard.operation.term == set->term && heard.operation.number >= (uint32_t)set->operation) {
        follower->owed = 0;
    } else if (heard.operation.term == set->term && heard.operation.number >= follower->owed && follower->owed != 0) {
        if (set->operation - heard.operation.id <= judgement->circumstances->broker->operations_max)
            follower->caught_ns = follower->owed_ns;
        follower_owes(judgement, follower);
    }
}

void follower_lag_copied(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    if (set_view(judgement->oracle, seen->queue)->members >> seen->actor & 1)
        follower_view(judgement->oracle, seen->queue, seen->actor)->unknown = 1;
}

static int64_t lag_at_most_ns(const struct judgement *judgement, uint32_t node)
{
    const struct follower_view *follower = follower_view(judgement->oracle, judgement->seen->queue, node);
    return follower->owed == 0 ? 0 : node_now_ns(judgement, judgement->seen->actor) - follower->caught_ns;
}

bool lag_is_over(const struct judgement *judgement, uint32_t follower)
{
    uint16_t queue = judgement->seen->queue;
    return follower_view(judgement->oracle, queue, follower)->unknown ||
           lag_at_most_ns(judgement, follower) + ROUNDING_NS >= judged_lag_ns(judgement, queue);
}

void follower_lag_reported(struct judgement *judgement)
{
    uint16_t queue = judgement->seen->queue;
    timing_mark(judgement, MARK_FOLLOWER_LAGS, true);
    for (node_set left = lagging_nodes_decode(judgement->seen); left != 0; left &= left - 1) {
        uint32_t node = (uint32_t)__builtin_ctzll(left);
        timing_judge(judgement, PROPERTY_LAG_TIMEOUT, queue, lag_is_over(judgement, node),
                     MISMATCH(LAGS_BRIEFLY, (uint64_t)judged_lag_ns(judgement, queue),
                              (uint64_t)lag_at_most_ns(judgement, node), node));
    }
}

void follower_lag_review(struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    const struct set_view *set = set_view(oracle, queue);
    node_set able = queue_state(oracle, queue)->leading & timing_of(oracle)->control.able;
    bool must_act = set_must_change(judgement, queue) && (able >> set->leader & 1) != 0;
    int64_t lag_ns = judged_lag_ns(judgement, queue), now_ns = node_now_ns(judgement, set->leader);
    for (uint32_t node = 0; node < oracle->config.nodes; node++) {
        struct follower_view *follower = follower_view(oracle, queue, node);
        int64_t lags_ns = follower->owed == 0 || node == set->leader ? 0 : now_ns - follower->owed_ns;
        bool open = must_act && (set->members >> node & 1) != 0 && lags_ns > lag_ns + lag_ns / 2;
        if (rules_overdue(judgement, &follower->lag_reviews, open))
            timing_judge(judgement, PROPERTY_LAG_TIMEOUT, queue, false,
                         MISMATCH(LAGS_LONG, (uint64_t)lag_ns, (uint64_t)lags_ns, node, set->leader));
    }
}
