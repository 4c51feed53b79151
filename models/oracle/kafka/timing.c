/* Passes each reported event to the checks of Kafka's time-outs, for example "a follower leaves the in-sync set only
 * after the lag time-out". It also tracks the in-sync set of each partition for them. timing.h lists the checks. */
#include "models/oracle/kafka/timing.h"

#include <string.h>

#include "models/contract/observed_topics.h"

void timing_judge(struct judgement *judgement, enum property property, uint16_t queue, bool holds,
                  const struct mismatch *mismatch)
{
    judge_exercise(judgement, PROPERTY_DETECTION);
    judge_exercise(judgement, property);
    if (!holds)
        judge_breach(judgement, property, &(struct message){.route = queue}, mismatch);
}

/* A node that has lost its log records no set until all nodes are back. */
bool set_must_change(const struct judgement *judgement, uint16_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_state *state = queue_state(oracle, queue);
    const struct set_view *set = set_view(oracle, queue);
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        if (node_view(oracle, node)->blank || node_view(oracle, node)->refused)
            return false;
    return (judgement->seen->flags & (REVIEW_DISTURBED | REVIEW_BUSY)) == 0 && set->term != 0 &&
           !queue_awaits_site(state) && audit_judges(oracle, queue, PROPERTY_LEADER_RETURNS) &&
           state->damage.unsound == 0;
}

/* ---- in-sync sets ---- */

static bool set_is_timed(const struct judgement *judgement, uint32_t queue)
{
    return queue < judgement->oracle->config.queues &&
           (queue_state(judgement->oracle, (uint16_t)queue)->config.fences || judged_lag_ns(judgement, queue) != 0);
}

static void set_role(struct judgement *judgement, struct set_view *set)
{
    const struct observation *seen = judgement->seen;
    const struct queue_state *state = queue_state(judgement->oracle, seen->queue);
    struct observed_role change = role_decode(seen);
    if (change.role == ROLE_PRIMARY && change.term > set->term) {
        uint64_t operation = audit_replica(judgement->oracle, seen->queue, seen->actor)->operation;
        /* After a loss, the judge does not watch which operations are made and acknowledged. */
        bool doubtful = set->term == 0 && (set->operation != 0 || (uint32_t)operation != 0);
        follower_lag_begins(judgement, doubtful);
        *set = (struct set_view){.term = (uint32_t)change.term, .leader = seen->actor, .members = change.in_sync};
        set->operation = doubtful ? operation : 0;
    } else if (judgement->oracle->config.standby != 0 &&
               promotion_of_term(change.term) != promotion_of_term(set->term)) {
        return; /* a promotion waits for no session */
    } else if (change.role == ROLE_CANDIDATE && state->config.fences) {
        fences_contested(judgement);
    } else if (change.role == ROLE_ELECT && state->config.fences && (state->in_sync >> seen->actor & 1)) {
        fences_elected(judgement);
    } else if (change.role == ROLE_ELECT && state->config.fences) {
        timing_mark(judgement, state->eligible >> seen->actor & 1 ? MARK_ELIGIBLE_ELECTED : MARK_UNCLEAN_ELECTED, true);
    }
}

static void set_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct set_view *set = set_view(judgement->oracle, seen->queue);
    if (seen->kind == OBSERVE_ROLE)
        set_role(judgement, set);
    if (seen->kind == OBSERVE_LOSS) /* the next leader may repeat a term */
        *set = (struct set_view){.operation = set->operation};
    if (wire_event_is(seen, WIRE_COPY))
        follower_lag_copied(judgement);
    if (wire_event_is(seen, WIRE_HEALED))
        fetches_healed(judgement);
    if (set->term == 0 || seen->actor != set->leader)
        return;
    if (seen->kind == OBSERVE_PROPOSED && role_decode(seen).term == set->term) {
        if ((seen->flags & PROPOSED_FOR_SWITCHOVER) == 0)
            fences_removed(judgement, set->members & ~role_decode(seen).in_sync);
        set->members = role_decode(seen).in_sync;
    } else if (seen->kind == OBSERVE_LAGGING) {
        follower_lag_reported(judgement);
    } else if (seen->kind != OBSERVE_WIRE) {
        follower_lag_performed(judgement);
    } else if (wire_event_is(seen, WIRE_ACKNOWLEDGED) || wire_event_is(seen, WIRE_JOINED)) {
        follower_lag_heard(judgement);
        fetches_acknowledged(judgement);
    } else if (wire_event_is(seen, WIRE_SHIPPED)) {
        fetches_shipped(judgement);
    }
}

static void sets_review(struct judgement *judgement)
{
    for (uint16_t queue = 0; queue < judgement->oracle->config.queues; queue++) {
        if (judged_lag_ns(judgement, queue) != 0)
            follower_lag_review(judgement, queue);
        if (queue_state(judgement->oracle, queue)->config.fences)
            fences_review(judgement, queue);
    }
    fences_reviewed(judgement);
}

static void sets_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct timing *timing = timing_of(judgement->oracle);
    if (seen->kind == OBSERVE_REVIEW)
        sets_review(judgement);
    else if (wire_event_is(seen, WIRE_FAULT))
        fences_fault(judgement);
    else if (wire_event_is(seen, WIRE_CONTROL))
        memcpy(&timing->control, &seen->message, sizeof timing->control);
    else if (wire_event_is(seen, WIRE_FENCED))
        timing->fenced |= wire_nodes_decode(seen);
    else if (wire_event_is(seen, WIRE_STOP_FORCED))
        controllers_stop_forced(judgement);
    else if (wire_event_is(seen, WIRE_RETURNED))
        controllers_returned(judgement);
    else if (seen->kind == OBSERVE_STARTED)
        timing->restarted |= node_bit(seen->actor);
    else if (set_is_timed(judgement, seen->queue))
        set_observed(judgement);
}

/* ---- the step ---- */

static void topics_mark(const struct judgement *judgement)
{
    static const uint8_t resets[] = {[SEEK_REMOVED] = MARK_OFFSET_REMOVED,
                                     [SEEK_BEYOND] = MARK_OFFSET_BEYOND_END,
                                     [SEEK_TRUNCATED] = MARK_TRUNCATION_DETECTED};
    const struct observation *seen = judgement->seen;
    if (seen->kind == OBSERVE_TRIMMED)
        timing_mark(judgement, seen->reason == REMOVAL_EXPIRED ? MARK_SEGMENT_EXPIRED : MARK_SEGMENT_DROPPED, true);
    else if (seen->kind == OBSERVE_EXPELLED && membership_decode(seen).expulsion != EXPELLED_LEFT)
        timing_mark(judgement,
                    membership_decode(seen).expulsion == EXPELLED_SILENT ? MARK_MEMBER_SILENT : MARK_MEMBER_OVERDUE,
                    true);
    else if (seen->kind == OBSERVE_SOUGHT && seek_decode(seen).cause != SEEK_AS_ASKED &&
             seek_decode(seen).cause <= SEEK_TRUNCATED)
        timing_mark(judgement, (enum mark)resets[seek_decode(seen).cause], true);
    else
        timing_mark(judgement, MARK_POLL_TIMED_OUT, seen->kind == OBSERVE_OVERDUE);
}

void oracle_step_timing(struct oracle *oracle, const struct circumstances *circumstances,
                        const struct observation *seen, struct verdict *verdict)
{
    struct judgement judgement = {.oracle = oracle, .seen = seen, .verdict = verdict, .circumstances = circumstances};
    if (seen->actor < oracle->config.nodes && (oracle->config.timing & TIMING_BOOTS))
        broker_restarts_observed(&judgement);
    if (seen->kind > OBSERVE_SPANS)
        topics_mark(&judgement);
    else if (seen->kind == OBSERVE_REPEATED)
        timing_mark(&judgement, MARK_PUBLISH_DEDUPLICATED, true);
    else if (circumstances->retries)
        retries_observed(&judgement);
    else if (circumstances->socket_ns[0] != 0)
        sockets_observed(&judgement);
    else if (seen->actor < oracle->config.nodes && (oracle->config.timing & TIMING_SETS))
        sets_observed(&judgement);
}
