/* Checks that nodes recover correctly from corrupted logs and disk errors (models/contract/disk_faults.h). A failure
 * violates the property `recovery`.
 *
 * A node is unsound in a queue from the moment at which its damaged log is its only memory, until it reports the repair
 * of that queue. A queue keeps all its promises while its confirms guarantee a sound copy:
 *
 *   unreplicated  no node is unsound
 *   active        fewer replicas are unsound than a confirm needs. They are never repaired
 *   passive       a member of the in-sync set is sound; all members but one, if one follower confirms. And less than a
 *                 majority of the controllers is unsound, because they store the views
 *   quorum        less than a majority of the replicas is unsound
 *
 * So any number of damaged disks must lose nothing if each one is repaired in time. Beyond that limit the queue is
 * exposed, and promises nothing about its history any more. It must still get a leader again, and if it loses a
 * confirmed message, it must report a loss. */
#include "models/oracle/audit.h"

#define PROMISES_OF_HISTORY                                                                                            \
    PROPERTIES(PROPERTY_SINGLE_LEADER, PROPERTY_LOG_MATCHING, PROPERTY_REPLICAS_AGREE, PROPERTY_LEADER_COMPLETENESS,   \
               PROPERTY_STATE_MACHINE, PROPERTY_ENQUEUED_ONCE, PROPERTY_REDELIVERY_CAUSE)

static bool is_replicated(const struct queue_state *state)
{
    return state->config.replication == REPLICATION_PASSIVE;
}

static void queue_breach(struct judgement *judgement, uint16_t queue, const struct mismatch *mismatch)
{
    judge_breach(judgement, PROPERTY_RECOVERY, &(struct message){.route = queue}, mismatch);
}

/* ---- damage ---- */

static bool set_is_exposed(const struct queue_state *state, node_set members)
{
    bool one = state->config.confirm_after == CONFIRM_AFTER_ONE;
    return (members & ~state->damage.unsound) == 0 || (one && bits_count(members & state->damage.unsound) > 1);
}

static bool queue_is_exposed(const struct oracle *oracle, const struct queue_state *state)
{
    uint32_t unsound = bits_count(state->damage.unsound);
    if (!is_replicated(state))
        return state->config.replication == REPLICATION_NONE || unsound >= state->config.min_in_sync;
    if (queue_is_quorum(state))
        return 2 * unsound > bits_count(state->config.replicas);
    return controllers_agree(oracle, state->site, state->damage.unsound) || set_is_exposed(state, state->in_sync) ||
           set_is_exposed(state, state->proposed);
}

/* A candidate that has forgotten its term can never win it, so a damaged voter may forget its vote for it. */
static void votes_forget(const struct oracle *oracle, uint16_t queue)
{
    node_set unsound = queue_state(oracle, queue)->damage.unsound;
    for (node_set left = unsound; left != 0 && oracle->config.audits; left &= left - 1) {
        struct audit_replica *replica = audit_replica(oracle, queue, nodes_first(left));
        if (unsound >> replica->vote & 1)
            replica->vote_term = 0;
    }
}

static void queue_damaged(const struct oracle *oracle, uint16_t queue, uint16_t node, bool wiped)
{
    struct queue_state *state = queue_state(oracle, queue);
    struct damage_view *damage = &state->damage;
    bool votes = is_replicated(state) && !queue_is_quorum(state);
    if (!votes && (state->config.replicas >> node & 1) == 0)
        return;
    damage->unsound |= node_bit(node);
    damage->awaited = (damage->awaited & ~node_bit(node)) | (node_set)!wiped << node;
    damage->several |= bits_count(damage->unsound) > 1;
    damage->overdue = 0;
    votes_forget(oracle, queue);
    if (damage->exposed || !queue_is_exposed(oracle, state))
        return;
    damage->exposed = 1;
    /* A node with a new disk cannot know that it had an old one. */
    damage->must_report = is_replicated(state) && properties_has(state->config.promised, PROPERTY_DURABILITY) &&
                          damage->awaited == damage->unsound && !queue_awaits_site(state);
    properties_remove(&state->config.promised, PROPERTY_DURABILITY);
    if (is_replicated(state))
        properties_drop(&state->config.promised, PROMISES_OF_HISTORY);
}

void damage_crashed(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    struct observed_crash crash = crash_decode(seen);
    if (!oracle->config.damages || (!crash.damaged && !crash.wiped))
        return;
    oracle->damaged = (oracle->damaged & ~node_bit(seen->actor)) | (node_set)!crash.wiped << seen->actor;
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++) {
        queue_damaged(oracle, queue, seen->actor, crash.wiped);
        queue_state(oracle, queue)->damage.must_report &= !crash.wiped;
    }
}

/* For the copies on its disk, this is a second crash. */
static void damage_while_down(struct judgement *judgement)
{
    struct observation crash = {.kind = OBSERVE_CRASHED, .actor = judgement->seen->actor};
    crash_encode(&crash, (struct observed_crash){.power_lost = true, .damaged = true});
    struct judgement again = {.oracle = judgement->oracle, .seen = &crash, .verdict = judgement->verdict};
    damage_crashed(&again);
    recovery_crashed(&again);
    durability_crashed(&again);
}

/* A member of a proposed in-sync set can still be elected. */
void damage_lost(struct judgement *judgement, const struct live *live, uint16_t queue)
{
    if (queue >= judgement->oracle->config.queues)
        return;
    struct queue_state *state = queue_state(judgement->oracle, queue);
    state->damage.lost |= state->damage.must_report && (live_holders(judgement->oracle, live) & state->proposed) == 0;
}

/* The nodes of an exposed queue may have forgotten its newest terms. */
void damage_role(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct queue_state *state = queue_state(judgement->oracle, seen->queue);
    if (state->damage.exposed && role_decode(seen).role >= ROLE_ELECT && (state->leading >> state->primary & 1) == 0)
        state->epoch = state->proposed_epoch = 0;
}

/* ---- reports ---- */

static bool loss_is_silent(const struct damage_view *damage)
{
    return damage->lost && damage->must_report && !damage->reported;
}

/* A node that is repaired in all queues counts for a majority again. */
static void node_review(const struct oracle *oracle, uint16_t node)
{
    for (uint16_t queue = oracle->config.queues; queue-- > 0;)
        if (queue_state(oracle, queue)->damage.awaited >> node & 1)
            return;
    node_view(oracle, node)->blank = 0;
}

static void damage_found(struct judgement *judgement)
{
    struct oracle *oracle = judgement->oracle;
    uint16_t node = judgement->seen->actor;
    if ((oracle->damaged >> node & 1) == 0)
        queue_breach(judgement, UINT16_MAX, MISMATCH(NO_DAMAGE, 0));
    oracle->damaged &= ~node_bit(node);
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++) {
        const struct queue_state *state = queue_state(oracle, queue);
        if (!is_replicated(state) && (state->damage.awaited >> node & 1) != 0)
            queue_breach(judgement, queue, MISMATCH(SILENT_LOSS, UINT64_C(1) << node));
    }
    node_review(oracle, node);
}

void damage_recovery_done(struct judgement *judgement)
{
    if (judgement->oracle->damaged >> judgement->seen->actor & 1)
        queue_breach(judgement, UINT16_MAX, MISMATCH(DAMAGE_MISSED, 0));
}

/* A replica learns late of the repair of another one, so two that were unsound together may report too much. A queue of
 * another kind has similar doubts about nodes that an early power loss has left without a log. */
static void loss_reported(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct queue_state *state = queue_state(judgement->oracle, seen->queue);
    state->damage.reported |= state->damage.unsound != 0;
    if (!is_replicated(state))
        state->damage.awaited &= ~node_bit(seen->actor);
    else if (queue_is_quorum(state) && !state->damage.exposed && !state->damage.several)
        queue_breach(judgement, seen->queue, MISMATCH(FALSE_LOSS, state->damage.unsound));
}

static void repair_reported(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct damage_view *damage = &queue_state(judgement->oracle, seen->queue)->damage;
    node_set node = node_bit(seen->actor);
    if ((damage->awaited & node) == 0)
        return;
    if (damage->unsound == node && loss_is_silent(damage))
        queue_breach(judgement, seen->queue, MISMATCH(SILENT_LOSS, node));
    damage->unsound &= ~node;
    damage->awaited &= ~node;
    damage->reported &= damage->unsound != 0 || damage->exposed;
    node_review(judgement->oracle, seen->actor);
}

void damage_observed(struct judgement *judgement)
{
    switch ((enum disk_observation)judgement->seen->kind) {
    case OBSERVE_DAMAGED:
        damage_while_down(judgement);
        break;
    case OBSERVE_DISK_FAILED:
        judge_exercise(judgement, PROPERTY_RECOVERY);
        if (disk_error_ignored_decode(judgement->seen))
            queue_breach(judgement, UINT16_MAX, MISMATCH(GOES_ON, 0));
        break;
    case OBSERVE_DAMAGE_FOUND:
        damage_found(judgement);
        break;
    case OBSERVE_LOSS:
        loss_reported(judgement);
        break;
    case OBSERVE_REPAIRED:
        repair_reported(judgement);
        break;
    }
}

/* ---- reports that never come ---- */

static void queue_review(struct judgement *judgement, uint16_t queue, bool calm)
{
    struct queue_state *state = queue_state(judgement->oracle, queue);
    struct damage_view *damage = &state->damage;
    node_set repairable = state->config.catch_up || queue_is_quorum(state) ? damage->awaited : 0;
    bool open =
        (loss_is_silent(damage) || repairable != 0) && properties_has(state->config.promised, PROPERTY_LEADER_RETURNS);
    bool review = judgement->seen->kind == OBSERVE_REVIEW;
    if (!open || !calm || (review && state->progress != 0) || queue_site_is_empty(judgement->oracle, state)) {
        damage->overdue = 0;
        return;
    }
    if (review && damage->overdue < REVIEWS) {
        damage->overdue++;
        return;
    }
    queue_breach(judgement, queue,
                 loss_is_silent(damage) ? MISMATCH(SILENT_LOSS, damage->unsound) : MISMATCH(NO_REPAIR, repairable));
}

/* A repair needs all nodes. */
void damage_overdue(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (!oracle->config.damages)
        return;
    bool review = seen->kind == OBSERVE_REVIEW;
    bool calm = review ? ((seen->flags | oracle->excuses) & (REVIEW_DISTURBED | REVIEW_BUSY | REVIEW_LAST)) == 0 &&
                             bits_count(review_decode(seen).working) == oracle->config.nodes
                       : !quiet_decode(seen).timeout_pending;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        calm = calm && !node_view(oracle, node)->down;
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++)
        queue_review(judgement, queue, calm);
}
