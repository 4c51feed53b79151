/* Checks the behaviour of Kafka's consumer groups. A member is one consumer of a group.
 *
 * The properties of consumer groups:
 *
 *   single-active-consumer  a partition has one reader in each group. A member that was removed may not know it yet
 *   redelivery-cause        a member reads on from its position, and a new one from the commit of its group
 *   delivered               no member skips a record or commits an unprocessed one, and no partition stays unread
 *   prefetch                a poll returns at most poll-records
 *   consumer-timeout        a member is removed, or gives up, after its session or poll timeout, and not before */
#include "models/oracle/kafka/topics.h"
#include "models/oracle/unread_records.h"

/* A member and the partition that it reports about. */
struct reading {
    struct judgement *judgement;
    const struct member_config *config;
    struct member_view *member;
    struct share_view *share;
    uint32_t actor, queue;
};

static bool is_expelled(const struct member_view *member)
{
    return member->generation < member->expelled;
}

static void expel(struct member_view *member, uint64_t generation)
{
    if (generation + 1 > member->expelled)
        member->expelled = (uint32_t)generation + 1;
}

static void reach(struct share_view *share, uint64_t offset)
{
    share->reached = offset > share->reached ? offset : share->reached;
}

static void reading_judge(const struct reading *reading, enum property property, bool holds,
                          const struct mismatch *mismatch)
{
    bool stable = topic_promises(reading->judgement, reading->queue, PROPERTY_REDELIVERY_CAUSE);
    if (stable || property == PROPERTY_PREFETCH)
        topic_judge(reading->judgement, reading->queue, reading->actor, property, holds, mismatch);
}

static void share_moves(const struct reading *reading)
{
    if (!reading->judgement->oracle->config.reviews)
        return;
    reading->share->moved = 1;
    reading->member->busy |= reading->member->batch >= reading->config->poll_records;
}

/* A member that resets to the latest offset can come to the end without some records. */
static void jump_review(const struct reading *reading)
{
    struct share_view *share = reading->share;
    if (!share->jumped || reading->member->batch > 0 ||
        share->position != topic_view(reading->judgement->oracle, reading->queue)->end)
        return;
    share->jumped = 0;
    partition_find_skipped(reading->judgement, (uint16_t)reading->queue);
}

/* The other members get its partitions only after the next rebalance. */
static void member_leaves(const struct reading *reading)
{
    const struct oracle *oracle = reading->judgement->oracle;
    topic_view(oracle, reading->queue)->waits = oracle->config.reviews;
    expel(reading->member, generation_decode(reading->judgement->seen));
}

/* ---- records ---- */

/* `live->held` has a bit for each group that has processed the record. */
static void record_settled(const struct reading *reading)
{
    struct judgement *judgement = reading->judgement;
    uint32_t all = (1U << judged_topic(judgement, reading->queue)->groups) - 1, done = 1U << reading->config->group;
    struct live *live = done != all ? message_live(judgement->oracle, &judgement->seen->message) : NULL;
    reach(reading->share, record_offset_decode(judgement->seen) + 1);
    if (live != NULL && (live->flags & LIVE_DONE) == 0) {
        done |= live->held;
        live->held = done & 0xffU;
    }
    if (done == all)
        durability_acked(judgement);
}

static void record_polled(const struct reading *reading)
{
    struct judgement *judgement = reading->judgement;
    const struct observation *seen = judgement->seen;
    struct share_view *share = reading->share;
    uint64_t offset = record_offset_decode(seen);
    bool owns = share->owner == reading->actor;
    if (poll_decode(seen).number_in_poll == 1) {
        reading->member->polled_ns = judgement->circumstances->now_ns;
        reading->member->left = 0;
    }
    reading->member->batch++;
    truncation_polled(judgement);
    if (seen->message.sequence != 0) {
        no_phantom_delivered(judgement);
        replicas_agree_delivered(judgement);
        fifo_delivered(judgement);
    }
    reading_judge(reading, PROPERTY_PREFETCH, reading->member->batch <= reading->config->poll_records,
                  MISMATCH(PREFETCH, reading->config->poll_records, reading->member->batch));
    reading_judge(reading, PROPERTY_SINGLE_ACTIVE_CONSUMER, owns || is_expelled(reading->member),
                  MISMATCH(NOT_OWNER, reading->actor));
    if (owns) {
        reading_judge(reading, PROPERTY_REDELIVERY_CAUSE, !share->unplaced, MISMATCH(NOT_RESET, offset));
        reading_judge(reading, offset > share->position ? PROPERTY_DELIVERED : PROPERTY_REDELIVERY_CAUSE,
                      offset == share->position, MISMATCH(OFFSET, reading->actor, share->position, offset));
        share->position = offset + 1;
    }
    if (!observer_view(judgement)->config.auto_ack)
        return;
    reading->member->commits = judgement->oracle->config.reviews && reading->config->commits_manually;
    record_settled(reading);
}

static void record_processed(const struct reading *reading)
{
    struct judgement *judgement = reading->judgement;
    reading->member->batch--;
    reading->member->commits = 0;
    if (judgement->seen->kind == OBSERVE_COMPLETED)
        no_duplicate_completed(judgement);
    else
        no_duplicate_acked(judgement);
    if (!observer_view(judgement)->config.auto_ack)
        record_settled(reading);
}

/* ---- partitions and offsets ---- */

static void partition_taken(const struct reading *reading)
{
    const struct observation *seen = reading->judgement->seen;
    struct share_view *share = reading->share;
    struct observed_seek seek = seek_decode(seen);
    uint32_t generation = generation_decode(seen);
    reading->member->generation = generation;
    bool vacant = share->owner == 0 || is_expelled(member_view(reading->judgement->oracle, share->owner));
    reading_judge(reading, PROPERTY_SINGLE_ACTIVE_CONSUMER, vacant || is_expelled(reading->member),
                  MISMATCH(SECOND_OWNER, share->owner, reading->actor));
    reading_judge(reading, PROPERTY_DELIVERED, seek.offset <= share->reached,
                  MISMATCH(BEGINS_BEYOND, reading->actor, share->reached, seek.offset));
    reach(share, seek.offset);
    if (generation < share->generation)
        return;
    reading_judge(reading, PROPERTY_REDELIVERY_CAUSE, seek.offset >= share->committed,
                  MISMATCH(BEGINS_BEFORE, reading->actor, share->committed, seek.offset));
    share->owner = reading->actor;
    share->generation = generation;
    share->position = seek.offset;
    share->unplaced = reading->config->begins_at_end && reading->config->is_new && seek.offset == 0 && generation > 1;
}

/* With a stable history, a member moves only after retention, without a commit, or at a deposed leader. */
static void offset_reset(const struct reading *reading)
{
    const struct observation *seen = reading->judgement->seen;
    struct topic_view *view = topic_view(reading->judgement->oracle, reading->queue);
    struct observed_seek seek = seek_decode(seen);
    bool forwards = seek.offset > seek.from_offset;
    bool excused = seek.cause == SEEK_REMOVED && seek.from_offset < view->start && forwards &&
                   (seek.offset <= view->start || reading->config->resets_to_latest);
    if (seek.cause == SEEK_BEYOND && !reading->config->detects_truncation && view->term > 1) {
        excused = reading->config->resets_to_latest || seek.offset <= view->start;
        reading->share->committed = seek.offset < reading->share->committed ? seek.offset : reading->share->committed;
    }
    excused |= reading->config->begins_at_end && seek.from_offset == 0;
    reading_judge(
        reading, forwards ? PROPERTY_DELIVERED : PROPERTY_REDELIVERY_CAUSE, excused,
        MISMATCH(OFFSET, reading->actor, seek.from_offset > view->start ? seek.from_offset : view->start, seek.offset));
    truncation_reset(reading->judgement);
    view->skips |= excused && reading->config->resets_to_latest;
    if (excused && forwards && reading->config->resets_to_latest) /* another member may still read the gap */
        properties_remove(&queue_state(reading->judgement->oracle, seen->queue)->config.promised, PROPERTY_FIFO);
    reach(reading->share, seek.offset);
    if (reading->share->owner == reading->actor) {
        reading->share->position = seek.offset;
        reading->share->unplaced = 0;
    }
    reading->share->jumped = reading->judgement->oracle->config.reviews && reading->config->resets_to_latest;
    jump_review(reading);
}

/* A member that is back in its group has no excuse for reading the partitions of others. */
static void generation_shown(const struct reading *reading)
{
    uint32_t generation = generation_decode(reading->judgement->seen);
    if (generation > reading->member->generation)
        reading->member->generation = generation;
}

static void offset_committed(const struct reading *reading)
{
    uint64_t offset = committed_offset_decode(reading->judgement->seen);
    reading_judge(reading, PROPERTY_DELIVERED, offset <= reading->share->reached,
                  MISMATCH(COMMITS_EARLY, reading->actor, reading->share->reached, offset));
    if (reading->share->owner == reading->actor)
        reading->share->committed = offset;
    generation_shown(reading);
}

/* ---- members come and go ---- */

static void member_crashed(const struct reading *reading)
{
    const struct oracle *oracle = reading->judgement->oracle;
    uint16_t first = observer_view(reading->judgement)->config.queue;
    for (uint32_t partition = 0; partition < reading->config->partitions; partition++) {
        uint16_t queue = topic_partition_queue(first, reading->config->further, partition);
        struct share_view *share = share_view(oracle, queue, reading->config->group);
        share->owner = share->owner == reading->actor ? 0 : share->owner;
    }
    reading->member->batch = 0;
    reading->member->down = 1;
}

static void member_expelled(const struct reading *reading)
{
    const struct observation *seen = reading->judgement->seen;
    const struct member_view *member = reading->member;
    struct observed_membership expelled = membership_decode(seen);
    int64_t silent_ns = reading->judgement->circumstances->now_ns - member->heard_ns;
    if (expelled.expulsion == EXPELLED_SILENT && member->id == expelled.member_id && member->heard_by == seen->actor)
        topic_judge(
            reading->judgement, reading->queue, reading->actor, PROPERTY_CONSUMER_TIMEOUT,
            silent_ns + ROUNDING_NS >= reading->config->session_ns,
            MISMATCH(EXPELLED_EARLY, (uint64_t)reading->config->session_ns, (uint64_t)silent_ns, reading->actor));
    member_leaves(reading);
}

/* With a store, a member is still at work after its last record, until the store has marked that job. */
static void member_overdue(const struct reading *reading)
{
    bool may_mark = properties_has(reading->judgement->oracle->config.promised, PROPERTY_REPEAT_CAUSE);
    int64_t held_ns = reading->judgement->circumstances->now_ns - reading->member->polled_ns;
    topic_judge(reading->judgement, reading->queue, reading->actor, PROPERTY_CONSUMER_TIMEOUT,
                (reading->member->batch > 0 || may_mark) && held_ns >= reading->config->poll_ns,
                MISMATCH(LEAVES_EARLY, (uint64_t)reading->config->poll_ns, (uint64_t)held_ns, reading->actor));
    member_leaves(reading);
}

static void member_abandons(const struct reading *reading)
{
    int64_t silent_ns = reading->judgement->circumstances->now_ns - reading->member->renewed_ns;
    topic_judge(reading->judgement, reading->queue, reading->actor, PROPERTY_CONSUMER_TIMEOUT,
                silent_ns >= reading->config->session_ns,
                MISMATCH(ABANDONS_EARLY, (uint64_t)reading->config->session_ns, (uint64_t)silent_ns, reading->actor));
    reading->member->left = reading->judgement->oracle->config.reviews != 0;
}

void members_observed(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    const struct observation *seen = judgement->seen;
    if (seen->kind == OBSERVE_REBALANCED || seen->kind == OBSERVE_REQUESTED)
        return;
    struct reading reading = {.judgement = judgement, .config = judgement->circumstances->member, .queue = seen->queue};
    reading.actor = seen->actor < oracle->config.nodes ? seen->connection : seen->actor;
    reading.member = member_view(oracle, reading.actor);
    reading.share = share_view(oracle, seen->queue, reading.config->group);
    switch (seen->kind) {
    case OBSERVE_DELIVERED:
        record_polled(&reading);
        share_moves(&reading);
        break;
    case OBSERVE_COMPLETED:
    case OBSERVE_IGNORED:
        record_processed(&reading);
        jump_review(&reading);
        share_moves(&reading);
        break;
    case OBSERVE_SOUGHT:
        (seek_decode(seen).cause == SEEK_AS_ASKED ? partition_taken : offset_reset)(&reading);
        break;
    case OBSERVE_RELEASED:
        reading.share->owner = reading.share->owner == reading.actor ? 0 : reading.share->owner;
        break;
    case OBSERVE_COMMITTED:
        offset_committed(&reading);
        break;
    case OBSERVE_HEARD:
        reading.member->id = membership_decode(seen).member_id;
        reading.member->heard_by = seen->actor;
        reading.member->heard_ns = judgement->circumstances->now_ns;
        break;
    case OBSERVE_EXPELLED:
        member_expelled(&reading);
        break;
    case OBSERVE_OVERDUE:
        member_overdue(&reading);
        break;
    case OBSERVE_RENEWED:
        reading.member->renewed_ns = judgement->circumstances->now_ns;
        generation_shown(&reading);
        break;
    case OBSERVE_ABANDONS:
        member_abandons(&reading);
        break;
    case OBSERVE_STARTED:
        reading.member->down = 0;
        break;
    default:
        member_crashed(&reading);
        break;
    }
}

/* ---- reviews ---- */

bool oracle_has_unread(const struct oracle *oracle, uint16_t queue, uint32_t group)
{
    return share_view(oracle, queue, group)->reached < topic_view(oracle, queue)->end;
}

/* A busy member can leave a partition unread while it works on its other ones. */
static bool share_is_idle(const struct judgement *judgement, uint16_t queue, uint16_t group, uint32_t number)
{
    const struct oracle *oracle = judgement->oracle;
    const struct share_view *share = share_view(oracle, queue, number);
    bool busy = topic_promises(judgement, queue, PROPERTY_REDELIVERY_CAUSE)
                    ? share->owner != 0 && member_view(oracle, share->owner)->busy
                    : topic_view(oracle, group)->busy;
    return !share->moved && !busy && oracle_has_unread(oracle, queue, number) &&
           topic_promises(judgement, queue, PROPERTY_DELIVERED) && topic_is_led(judgement, queue);
}

/* For the first half of its patience, a group may only be waiting for the end of a session. */
static void share_review(struct judgement *judgement, uint16_t queue, uint16_t number, bool excused)
{
    const struct topic_config *group = judged_topic(judgement, number);
    struct share_view *share = share_view(judgement->oracle, queue, group->number);
    bool idle = !excused && share_is_idle(judgement, queue, number, group->number);
    int64_t now_ns = judgement->circumstances->now_ns;
    share->moved = 0;
    share->idle_ns = !idle ? 0 : share->idle_ns != 0 ? share->idle_ns : now_ns;
    if (!idle)
        return;
    bool patient = judgement->seen->kind == OBSERVE_REVIEW && now_ns - share->idle_ns <= group->patience_ns;
    if (patient && now_ns - share->idle_ns > group->patience_ns / 2)
        properties_add(&judgement->verdict->pending, PROPERTY_DELIVERED);
    if (!patient)
        topic_judge(judgement, queue, 0, PROPERTY_DELIVERED, false,
                    MISMATCH(UNREAD, number, share->reached, topic_view(judgement->oracle, queue)->end));
}

/* The members that are left must take over the partitions of those that are down. */
static void group_review(struct judgement *judgement, uint16_t number)
{
    const struct topic_config *group = judged_topic(judgement, number);
    struct topic_view *view = topic_view(judgement->oracle, number);
    bool excused = view->waits || !view->alive || (judgement->seen->flags & REVIEW_MEMBERS) != 0 ||
                   !topic_is_led(judgement, number);
    for (uint32_t partition = 0; partition < group->partitions; partition++)
        share_review(judgement, topic_partition_queue(group->first, group->further, partition), number, excused);
    view->waits = view->busy = view->alive = 0;
    view->reviewed_ns = judgement->circumstances->now_ns;
}

/* A member in a long poll holds a rebalance up, until its poll timeout. That timeout does not run out while the
 * member waits for a commit, or after it has ended its session. */
static void member_review(struct judgement *judgement, uint32_t client)
{
    const struct oracle *oracle = judgement->oracle;
    const struct oracle_client *config = &client_view(oracle, client)->config;
    const struct member_view *member = member_view(oracle, oracle->config.nodes + client);
    if (config->kind != ORACLE_MEMBER)
        return;
    uint16_t group = topic_group_queue(judged_topic(judgement, config->queue), config->group);
    struct topic_view *view = topic_view(oracle, group);
    int64_t held_ns = judgement->circumstances->now_ns - member->polled_ns, poll_ns = config->poll_ms * NS_PER_MS;
    view->alive |= !member->down;
    view->busy |= member->busy != 0;
    view->waits |= member->batch > 0 && member->polled_ns <= view->reviewed_ns;
    if (member->batch > 0 && !member->commits && !member->left && !is_expelled(member) &&
        (judgement->seen->flags & (REVIEW_MEMBERS | REVIEW_DISTURBED)) == 0 &&
        topic_promises(judgement, config->queue, PROPERTY_REDELIVERY_CAUSE))
        topic_judge(judgement, group, oracle->config.nodes + client, PROPERTY_CONSUMER_TIMEOUT,
                    held_ns <= poll_ns + ROUNDING_NS,
                    MISMATCH(STAYS_MEMBER, (uint64_t)poll_ns, (uint64_t)held_ns, oracle->config.nodes + client));
}

void members_review(struct judgement *judgement)
{
    const struct oracle *oracle = judgement->oracle;
    for (uint32_t client = 0; client < oracle->clients; client++)
        member_review(judgement, client);
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++)
        if (judged_topic(judgement, queue)->role == TOPIC_GROUP)
            group_review(judgement, queue);
    for (uint32_t actor = oracle->config.nodes; actor < oracle->config.actors; actor++)
        member_view(oracle, actor)->busy = 0;
}
