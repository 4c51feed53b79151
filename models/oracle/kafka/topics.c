/* Passes each reported event to the checks of Kafka topics (topics.h), and checks these properties of partitions:
 *
 *   durability  a record that a group has skipped is lost, too
 *   ttl         no record leaves before its retention time, and none stays much longer than its segment requires
 *   max-length  the same for the retention size */
#include "models/oracle/kafka/topics.h"

void topic_judge(struct judgement *judgement, uint32_t queue, uint32_t actor, enum property property, bool holds,
                 const struct mismatch *mismatch)
{
    if (!topic_promises(judgement, queue, property))
        return;
    judge_exercise(judgement, property);
    if (holds)
        return;
    struct message subject = judgement->seen->message;
    subject.producer = subject.sequence != 0 ? subject.producer : actor;
    subject.route = (uint16_t)queue;
    judge_breach(judgement, property, &subject, mismatch);
}

/* A node that runs apart from the others may keep members, so all other nodes must be down. */
bool topic_is_led(const struct judgement *judgement, uint32_t queue)
{
    const struct oracle *oracle = judgement->oracle;
    bool quiet = judgement->seen->kind == OBSERVE_QUIET;
    node_set up = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        up |= (node_set)(!node_view(oracle, node)->down) << node;
    if (quiet ? quiet_decode(judgement->seen).timeout_pending
              : !review_is_calm(judgement) || review_decode(judgement->seen).working != up)
        return false;
    up = nodes_with_a_log(oracle, up);
    return liveness_leader(oracle, (uint16_t)queue, up) != NODES_MAX && liveness_confirms(oracle, (uint16_t)queue, up);
}

/* ---- partitions ---- */

static void record_numbered(const struct judgement *judgement, struct topic_view *view)
{
    const struct observation *seen = judgement->seen;
    uint64_t offset = partition_decode(seen).record_offset;
    view->end = offset + 1;
    if (!judgement->oracle->config.reviews || judged_topic(judgement, seen->queue)->retention.check_ns == 0)
        return;
    if (view->probe.offset == 0)
        view->probe = (struct probe){.offset = 1 + offset, .entered_ns = judgement->circumstances->now_ns};
    view->probe.bytes += seen->message.size_bytes;
    if (seen->message.size_bytes > view->largest_bytes)
        view->largest_bytes = seen->message.size_bytes;
}

static void partition_was_trimmed(struct judgement *judgement, struct topic_view *view)
{
    const struct observation *seen = judgement->seen;
    const struct retention *retention = &judged_topic(judgement, seen->queue)->retention;
    int64_t age_ns = judgement->circumstances->now_ns - view->probe.entered_ns;
    if (view->probe.offset == 0 || partition_decode(seen).start_offset < view->probe.offset)
        return;
    if (seen->reason == REMOVAL_EXPIRED)
        topic_judge(judgement, seen->queue, 0, PROPERTY_TTL, age_ns + ROUNDING_NS >= retention->time_ns,
                    MISMATCH(RETAINED_BRIEFLY, (uint64_t)retention->time_ns, (uint64_t)age_ns, view->probe.offset - 1));
    else
        topic_judge(judgement, seen->queue, 0, PROPERTY_MAX_LENGTH, view->probe.bytes > retention->bytes,
                    MISMATCH(RETAINS_LITTLE, retention->bytes, view->probe.bytes, view->probe.offset - 1));
    view->probe = (struct probe){0};
}

static void partition_observed(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    struct topic_view *view = topic_view(judgement->oracle, seen->queue);
    struct observed_partition partition = partition_decode(seen);
    view->start = partition.start_offset > view->start ? partition.start_offset : view->start;
    if (seen->kind == OBSERVE_SPANS) /* also of a lower term: after the loss of all disks, the terms begin again */
        view->probe = (struct probe){0};
    if (partition.term < view->term)
        return;
    view->term = partition.term;
    if (seen->kind == OBSERVE_NUMBERED) {
        record_numbered(judgement, view);
    } else if (seen->kind == OBSERVE_TRIMMED) {
        partition_was_trimmed(judgement, view);
    } else {
        view->end = partition.end_offset;
        truncation_led(judgement);
    }
}

/* Whether a follower is in a copy, or lacks more operations than its leader keeps. It acknowledges nothing until the
 * copy is complete. Retention stops at the high watermark, which also waits for a follower that is joining. */
static bool follower_needs_copy(const struct judgement *judgement, uint16_t queue)
{
    const struct queue_state *state = queue_state(judgement->oracle, queue);
    if (state->config.replication != REPLICATION_PASSIVE || state->config.confirm_after == CONFIRM_AFTER_MAJORITY)
        return false;
    const struct history_view *histories = history_views(judgement->oracle, queue);
    uint64_t newest = (uint32_t)histories[state->primary].last;
    node_set awaited = state->in_sync | (queue_members(state) & review_decode(judgement->seen).working);
    for (node_set left = awaited & ~node_bit(state->primary); left != 0 && newest != 0; left &= left - 1) {
        uint64_t last = (uint32_t)histories[nodes_first(left)].last;
        if (last == 0 || last + judgement->circumstances->broker->operations_max < newest)
            return true;
    }
    return false;
}

/* A record waits for the newest one of its segment, for the next check, and until enough replicas have it. */
static void retention_review(struct judgement *judgement, uint16_t queue)
{
    const struct topic_config *config = judged_topic(judgement, queue);
    const struct retention *retention = &config->retention;
    struct topic_view *view = topic_view(judgement->oracle, queue);
    struct probe *probe = &view->probe;
    int64_t now_ns = judgement->circumstances->now_ns, age_ns = now_ns - probe->entered_ns;
    bool old = retention->time_ns != 0 && age_ns - retention->segment_ns > retention->time_ns;
    bool full =
        retention->bytes != 0 && probe->bytes > retention->bytes + retention->segment_bytes + view->largest_bytes;
    const struct queue_state *state = queue_state(judgement->oracle, queue);
    bool few =
        state->config.replication == REPLICATION_PASSIVE && bits_count(state->in_sync) < state->config.min_in_sync;
    if (probe->offset == 0 || (!old && !full) || few || !topic_is_led(judgement, queue) ||
        follower_needs_copy(judgement, queue)) {
        probe->due_ns = 0;
        return;
    }
    probe->due_ns = probe->due_ns != 0 ? probe->due_ns : now_ns;
    topic_judge(judgement, queue, 0, old ? PROPERTY_TTL : PROPERTY_MAX_LENGTH,
                now_ns - probe->due_ns - retention->check_ns <= config->patience_ns,
                old ? MISMATCH(RETAINED_LONG, (uint64_t)retention->time_ns, (uint64_t)age_ns, probe->offset - 1)
                    : MISMATCH(RETAINS_MUCH, retention->bytes, probe->bytes, probe->offset - 1));
}

/* ---- the step ---- */

/* A rule that never had to act has held, too. */
static void topics_review(struct judgement *judgement)
{
    struct property_set promised = {0};
    for (uint16_t queue = 0; queue < judgement->oracle->config.queues; queue++) {
        if (judged_topic(judgement, queue)->role == TOPIC_NONE)
            continue;
        properties_join(&promised, queue_state(judgement->oracle, queue)->config.promised);
        if (judged_topic(judgement, queue)->retention.check_ns != 0 && judgement->seen->kind == OBSERVE_REVIEW)
            retention_review(judgement, queue);
    }
    for (promised = properties_and(promised, PROPERTIES_OF_RULES); properties_any(promised);)
        judge_exercise(judgement, properties_take(&promised));
    members_review(judgement);
}

/* The ordinary review has cleared the oracle's excuses, such as a node's backlog. They apply to topics, too. */
static void topics_review_excused(struct judgement judgement, uint32_t excuses)
{
    struct observation review = *judgement.seen;
    review.flags |= (uint8_t)excuses;
    judgement.seen = &review;
    topics_review(&judgement);
}

/* Whether it is about an entry of a topic. The rules of queues do not apply to those. */
static bool is_about_entry(const struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    bool of_entry = seen->kind == OBSERVE_APPENDED || seen->kind == OBSERVE_SETTLED || seen->kind == OBSERVE_DROPPED ||
                    seen->kind == OBSERVE_DISCARDED || seen->kind == OBSERVE_RECOVERED || seen->kind == OBSERVE_MOVED;
    return of_entry && judged_topic(judgement, seen->queue)->role != TOPIC_NONE;
}

/* The first group that has not processed a record; see record_settled(). */
static uint32_t group_lacking(const struct live *live)
{
    return (uint32_t)__builtin_ctz(~(uint32_t)live->held);
}

static bool may_skip(const struct judgement *judgement, uint16_t queue)
{
    return !topic_promises(judgement, queue, PROPERTY_REDELIVERY_CAUSE) || topic_view(judgement->oracle, queue)->skips;
}

/* The log has kept its promise, but the record counts as lost. */
static void record_skipped(struct judgement *judgement, struct live *live, const struct message *message,
                           uint32_t group)
{
    live->flags |= LIVE_LOST;
    judge_finding(judgement, PROPERTY_DURABILITY, message,
                  MISMATCH(SKIPPED, topic_group_queue(judged_topic(judgement, message->route), group)));
}

/* A group that has come to the end of a partition will not process the records that it lacks. */
static void record_at_end(struct judgement *judgement, struct live *live, const struct message *message)
{
    const struct oracle *oracle = judgement->oracle;
    const struct queue_state *state = queue_state(oracle, message->route);
    if (!live_is_owed(live) || (live_holders(oracle, live) & queue_servers(state)) == 0)
        return;
    for (uint32_t group = 0; group < judged_topic(judgement, message->route)->groups && live_is_owed(live); group++) {
        const struct share_view *share = share_view(oracle, message->route, group);
        if (!(live->held >> group & 1) && share->owner != 0 && member_view(oracle, share->owner)->batch == 0 &&
            share->position == topic_view(oracle, message->route)->end)
            record_skipped(judgement, live, message, group);
    }
}

void partition_find_skipped(struct judgement *judgement, uint16_t queue)
{
    if (may_skip(judgement, queue))
        live_foreach_in(judgement, queue, record_at_end);
}

static void partitions_end(struct judgement *judgement)
{
    for (uint16_t queue = 0; queue < judgement->oracle->config.queues; queue++)
        if (judged_topic(judgement, queue)->role == TOPIC_PARTITION && topic_is_led(judgement, queue))
            partition_find_skipped(judgement, queue);
}

/* A deposed leader applies retention, too, while a confirm may still be on its way. Then the replicas differ. */
static void record_expired(struct judgement *judgement)
{
    const struct queue_state *state = queue_state(judgement->oracle, judgement->seen->queue);
    struct live *live = message_live(judgement->oracle, &judgement->seen->message);
    if (live != NULL && state->config.replication == REPLICATION_PASSIVE && state->primary != judgement->seen->actor)
        live->flags |= LIVE_UNEVEN;
    durability_exhausted(judgement);
}

/* Only retention may remove a record that a group has not processed. Where a group may skip records, the leader also
 * folds such records, which are still in the log. */
static void record_leaves(struct judgement *judgement)
{
    const struct observation *seen = judgement->seen;
    const struct topic_config *topic = judged_topic(judgement, seen->queue);
    const struct queue_state *state = queue_state(judgement->oracle, seen->queue);
    bool retains = seen->reason == REMOVAL_EXPIRED ? topic->retention.time_ns != 0 : topic->retention.bytes != 0;
    if (seen->kind == OBSERVE_DROPPED && retains)
        record_expired(judgement);
    if (seen->kind != OBSERVE_SETTLED || !may_skip(judgement, seen->queue) || topic->groups == 0 ||
        (state->config.replication == REPLICATION_PASSIVE && state->primary != seen->actor))
        return;
    struct live *live = message_live(judgement->oracle, &seen->message);
    if (live != NULL && live_is_owed(live))
        record_skipped(judgement, live, &seen->message, group_lacking(live));
    durability_exhausted(judgement);
}

/* The records that a member has read may be gone, so nothing follows from its offsets any more. */
static void exposure_review(const struct judgement *judgement)
{
    struct queue_state *state = queue_state(judgement->oracle, judgement->seen->queue);
    if (state->exposure == EXPOSURE_OUTLIVED && judged_topic(judgement, judgement->seen->queue)->role != TOPIC_NONE)
        properties_drop(&state->config.promised, PROPERTIES_OF_OFFSETS);
}

bool oracle_step_topics(struct oracle *oracle, const struct circumstances *circumstances,
                        const struct observation *seen, struct verdict *ret_verdict)
{
    struct judgement judgement = {
        .oracle = oracle, .seen = seen, .verdict = ret_verdict, .circumstances = circumstances};
    bool by_member = seen->actor >= oracle->config.nodes && circumstances->member != NULL;
    verdict_clear(ret_verdict);
    if (seen->kind == OBSERVE_WIRE || seen->kind == OBSERVE_EXPELLED || seen->kind == OBSERVE_REBALANCED)
        removed_members_observed(&judgement);
    if (seen->kind >= OBSERVE_NUMBERED && seen->kind <= OBSERVE_TRIMMED) {
        partition_observed(&judgement);
        return !oracle->full;
    }
    if (seen->kind > OBSERVE_TRIMMED ||
        (by_member && (seen->kind == OBSERVE_DELIVERED || seen->kind == OBSERVE_COMPLETED))) {
        members_observed(&judgement);
        return !oracle->full;
    }
    uint32_t excuses = oracle->excuses;
    if (is_about_entry(&judgement))
        record_leaves(&judgement);
    if (oracle->config.rules && !is_about_entry(&judgement))
        oracle_step_ruled(oracle, circumstances, seen, ret_verdict);
    else
        judge_observation(&judgement);
    if (by_member && (seen->kind == OBSERVE_CRASHED || seen->kind == OBSERVE_STARTED))
        members_observed(&judgement);
    else if (seen->kind == OBSERVE_ROLE || seen->kind == OBSERVE_PROPOSED)
        exposure_review(&judgement);
    else if (seen->kind == (enum observation_kind)OBSERVE_LOSS)
        topic_view(oracle, seen->queue)->term = 0; /* the next leader may repeat a term */
    else if (seen->kind == OBSERVE_REVIEW)
        topics_review_excused(judgement, excuses);
    else if (seen->kind == OBSERVE_QUIET)
        topics_review(&judgement);
    if (seen->kind == OBSERVE_QUIET || (seen->kind == OBSERVE_REVIEW && (seen->flags & REVIEW_LAST) != 0))
        partitions_end(&judgement);
    return !oracle->full;
}
