/* Decides the fate of each message (fates.h). A message counts once for each queue that its publish enters, and its
 * dead letters count for that queue.
 *
 * A duplicate and a refusal are certain at once. A loss is not, because a delivery, a publish or a dead letter may be
 * on its way. So losses are announced in quiet states, which stand for the end of a run. */
#include "models/oracle/delivery/fates.h"

#include "models/oracle/delivery/lineage.h"
#include "models/oracle/kafka/topics.h"

enum open_flag {
    UNPROCESSED = 1,
    UNANSWERED = 2, /* its producer waits, and may send it again */
    CONFIRMED = 4,
    DELIVERED = 8,
    REMOVED = 16,   /* from its last queue, by a rule or a rejection */
    REJECTED = 32,  /* ... which counts as the decision of a consumer */
    TRAVELS = 64,   /* it has become a dead letter */
    REOPENED = 128, /* a consumer has rejected it after processing it */
    BY_GROUP = 256, /* from here on a bit for each group of a log that has processed it */
};

struct tally {
    struct judgement judgement;
    const struct fate_context *context;
    uint64_t counts[FATES];
    struct message first[FATES];
};

static_assert(sizeof(struct fates) == UNIT_BYTES, "it takes one unit");

struct fates *oracle_fates(const struct oracle *oracle)
{
    CHECK(oracle->config.fates != 0);
    return arena_at(&oracle->arena, oracle->node_table - 1);
}

static uint64_t key_of(uint32_t view, uint64_t sequence)
{
    return (uint64_t)view << 32 | (uint32_t)sequence;
}

static struct message message_of(const struct oracle *oracle, uint64_t key)
{
    return view_message(oracle, (uint32_t)(key >> 32), (uint32_t)key);
}

static uint32_t flags_of(const struct oracle *oracle, uint64_t key)
{
    return omap_get(&oracle->arena, &oracle_fates(oracle)->open, key);
}

/* Finds the first open message from *key on. */
static bool open_next(const struct oracle *oracle, uint64_t *key, uint32_t *ret_flags)
{
    return omap_ceiling(&oracle->arena, &oracle_fates(oracle)->open, *key, key, ret_flags) && *key < LINEAGE_KEYS;
}

/* The past of a processed message is forgotten, so that it keeps no states apart. */
static void flags_change(struct oracle *oracle, uint64_t key, uint32_t set, uint32_t cleared)
{
    uint32_t flags = (flags_of(oracle, key) & ~cleared) | set;
    if (!(flags & UNPROCESSED))
        flags &= UNANSWERED;
    if (flags == 0)
        omap_remove(&oracle->arena, &oracle_fates(oracle)->open, key);
    else
        oracle->full |= !omap_put(&oracle->arena, &oracle_fates(oracle)->open, key, flags);
}

static bool is_watched(const struct tally *tally, enum property fate, uint16_t queue)
{
    const struct oracle *oracle = tally->judgement.oracle;
    return fate_bit(fate) &
           (queue < oracle->config.queues ? queue_state(oracle, queue)->config.fates : tally->context->unrouted);
}

static void tally_add(struct tally *tally, enum property fate, struct message message)
{
    if (fate == PROPERTY_NONE_FAILED && lineage_is_result(tally->judgement.oracle, &message))
        return; /* its stage publishes it again */
    if (is_watched(tally, fate, message.route) && tally->counts[fate - PROPERTY_NONE_LOST]++ == 0)
        tally->first[fate - PROPERTY_NONE_LOST] = message;
}

/* ---- what happens to a message ---- */

static void publish_observed(struct tally *tally)
{
    struct oracle *oracle = tally->judgement.oracle;
    const struct observation *seen = tally->judgement.seen;
    const struct client_view *producer = observer_view(&tally->judgement);
    bool confirmed = seen->kind == OBSERVE_ANSWERED && !(seen->flags & FRAME_NEGATIVE);
    for (uint32_t i = 0; i <= producer->config.further_count; i++) {
        uint64_t key = key_of(view_of_queue(oracle, producer, i), seen->message.sequence);
        if (seen->kind == OBSERVE_ATTEMPTED) {
            flags_change(oracle, key, UNPROCESSED | (producer->config.confirms ? UNANSWERED : 0), 0);
        } else if (flags_of(oracle, key) & UNANSWERED) {
            flags_change(oracle, key, confirmed ? CONFIRMED : 0, UNANSWERED);
            if (!confirmed)
                tally_add(tally, PROPERTY_NONE_FAILED, message_of(oracle, key));
        } else if (seen->kind == OBSERVE_ANSWERED && !producer->config.confirms) { /* it was returned */
            flags_change(oracle, key, 0, UNPROCESSED);
            tally_add(tally, PROPERTY_NONE_FAILED, message_of(oracle, key));
        }
    }
}

/* Each group of a log processes a message once, and so does each queue that it enters as a dead letter. */
static void message_processed(struct tally *tally, uint64_t key)
{
    struct oracle *oracle = tally->judgement.oracle;
    const struct member_config *member = tally->context->circumstances->member;
    uint16_t queue = tally->judgement.seen->message.route;
    uint64_t reader = member != NULL ? member->group : queue;
    bool first = true;
    if (!tally->context->has_pipelines && is_watched(tally, PROPERTY_NONE_DUPLICATED, message_of(oracle, key).route))
        oracle->full |= !seqset_add(&oracle->arena, &oracle_fates(oracle)->processed, reader << 48 | key, &first);
    if (!first)
        tally_add(tally, PROPERTY_NONE_DUPLICATED, message_of(oracle, key));
    if (member != NULL)
        flags_change(oracle, key, (uint32_t)BY_GROUP << member->group, 0);
    if (member == NULL || bits_count(flags_of(oracle, key) / BY_GROUP) ==
                              judged_topic(&tally->judgement, tally->judgement.seen->queue)->groups)
        flags_change(oracle, key, 0, UNPROCESSED);
}

static void message_removed(struct tally *tally, uint64_t key, enum removal reason)
{
    struct oracle *oracle = tally->judgement.oracle;
    const struct observation *seen = tally->judgement.seen;
    const struct oracle_queue *queue = &queue_state(oracle, seen->queue)->config;
    bool passes = judged_rules(&tally->judgement, seen->queue)->dead_letters != DEAD_LETTERS_NONE;
    bool refused = reason == REMOVAL_REJECTED || (reason == REMOVAL_EXHAUSTED && queue->rejects_processed);
    if (queue_is_quorum(queue_state(oracle, seen->queue)) && queue_state(oracle, seen->queue)->primary != seen->actor)
        return; /* a deposed leader commits nothing */
    if (reason == REMOVAL_EXPIRED && queue->outlasts_run) {
        flags_change(oracle, key, 0, UNPROCESSED);
        return;
    }
    bool only_a_copy = queue->replication == REPLICATION_ACTIVE && !(queue->rejects_once && reason == REMOVAL_REJECTED);
    if (!(flags_of(oracle, key) & UNPROCESSED) && !only_a_copy) {
        if (refused && !passes)
            tally_add(tally, PROPERTY_NONE_DROPPED, message_of(oracle, key));
        else if (passes && queue->rejects_processed)
            flags_change(oracle, key, UNPROCESSED | DELIVERED | REOPENED, 0);
    }
    if (flags_of(oracle, key) & REOPENED)
        flags_change(oracle, key, refused ? REJECTED : 0, REJECTED);
    else if (message_deaths(&seen->message) == 0 && !(flags_of(oracle, key) & (REMOVED | TRAVELS)))
        flags_change(oracle, key, reason == REMOVAL_REJECTED ? REJECTED : 0, 0);
    flags_change(oracle, key, (passes ? TRAVELS : REMOVED) | (reason == REMOVAL_EXHAUSTED ? DELIVERED : 0), REMOVED);
}

static void message_observed(struct tally *tally)
{
    struct oracle *oracle = tally->judgement.oracle;
    const struct observation *seen = tally->judgement.seen;
    struct message original = seen->message;
    original.route = tally->context->origin;
    const struct client_view *producer = original.sequence != 0 ? message_producer(oracle, &original) : NULL;
    if (producer == NULL || message_is_note(&original)) {
        if (seen->kind == OBSERVE_COMPLETED) /* a log forgets the names of the records that all groups have passed */
            tally_add(tally, PROPERTY_NONE_DUPLICATED, (struct message){.route = seen->queue});
        return;
    }
    uint64_t key = key_of(view_number(oracle, producer), original.sequence);
    switch (seen->kind) {
    case OBSERVE_DELIVERED:
        flags_change(oracle, key, DELIVERED, 0);
        break;
    case OBSERVE_COMPLETED:
        message_processed(tally, key);
        break;
    case OBSERVE_EXHAUSTED:
        message_removed(tally, key, REMOVAL_EXHAUSTED);
        break;
    case OBSERVE_DROPPED:
    case OBSERVE_DIED:
        if (seen->reason != REMOVAL_PASSED_ON)
            message_removed(tally, key, (enum removal)seen->reason);
        break;
    case OBSERVE_DEAD_LETTERED:
        flags_change(oracle, key, TRAVELS, 0);
        break;
    case OBSERVE_DEAD_END:
        /* A cycle has no rejection, so a processed message stays processed. */
        if (dead_end_decode(seen) == DEAD_END_CYCLE)
            flags_change(oracle, key, REMOVED, flags_of(oracle, key) & REOPENED ? UNPROCESSED : 0);
        break;
    default:
        break;
    }
}

/* ---- quiet states ---- */

/* Whether a group has come to the end of the partition without processing the record. */
static bool record_is_passed(const struct judgement *judgement, const struct live *live, uint16_t queue, uint32_t flags)
{
    const struct oracle *oracle = judgement->oracle;
    if (judged_topic(judgement, queue)->role != TOPIC_PARTITION ||
        !(live_holders(oracle, live) & queue_servers(queue_state(oracle, queue))))
        return false;
    for (uint32_t group = 0; group < judged_topic(judgement, queue)->groups; group++) {
        const struct share_view *share = share_view(oracle, queue, group);
        if (!(flags / BY_GROUP >> group & 1) && share->owner != 0 && share->position == topic_view(oracle, queue)->end)
            return true;
    }
    return false;
}

static bool letter_is_kept(const struct oracle *oracle, const struct message *message)
{
    for (uint32_t number = oracle->clients + oracle->config.further; number < oracle->views; number++) {
        const struct client_view *view = client_view(oracle, number);
        struct live_ref ref;
        if (oracle->config.nodes + view_client(oracle, number) != message->producer)
            continue;
        for (uint64_t at = 0; omap_ceiling(&oracle->arena, &view->live, at, &at, &ref.at); at++)
            if (at % ONE_DEATH == message->sequence &&
                live_held_by_nodes(oracle, live_at(oracle, ref), view->config.queue))
                return true;
    }
    return false;
}

static bool message_is_kept(const struct judgement *judgement, const struct message *message, uint32_t flags)
{
    const struct oracle *oracle = judgement->oracle;
    const struct live *live = message->route < oracle->config.queues ? message_live(oracle, message) : NULL;
    if (live != NULL && live_held_by_nodes(oracle, live, message->route))
        return !record_is_passed(judgement, live, message->route, flags);
    return (flags & TRAVELS) && letter_is_kept(oracle, message);
}

/* Whether a pipeline has done this group's task with another message, or still has a message that stands for it. */
static bool task_is_covered(const struct judgement *judgement, const struct message *message, uint32_t queue,
                            uint32_t group)
{
    const struct oracle *oracle = judgement->oracle;
    uint32_t flags;
    for (uint64_t key = 0; open_next(oracle, &key, &flags); key++) {
        struct message other = message_of(oracle, key);
        if (lineage_replaces(oracle, &other, message, queue, group) &&
            ((flags & UNANSWERED) || message_is_kept(judgement, &other, flags)))
            return true;
    }
    return lineage_is_done(oracle, message, queue, group);
}

static bool message_is_covered(const struct judgement *judgement, const struct message *message)
{
    if (message->route >= judgement->oracle->config.queues)
        return false;
    const struct topic_config *topic = judged_topic(judgement, message->route);
    for (uint32_t group = 0; group == 0 || group < topic->groups; group++)
        if (!task_is_covered(judgement, message, topic->role != TOPIC_NONE ? topic->first : message->route, group))
            return false;
    return true;
}

/* Otherwise a publish or a dead letter can wait in a buffer that the oracle does not see. */
static bool queues_accept(const struct oracle *oracle)
{
    node_set up = 0;
    for (uint32_t node = 0; node < oracle->config.nodes; node++)
        up |= (node_set)!node_view(oracle, node)->down << node;
    for (uint16_t queue = 0; queue < oracle->config.queues; queue++) {
        const struct oracle_queue *config = &queue_state(oracle, queue)->config;
        if (config->replication == REPLICATION_PASSIVE ? liveness_leader(oracle, queue, up) == NODES_MAX
                                                       : (config->replicas & ~up) != 0)
            return false;
    }
    return !alarms_block(oracle);
}

static bool nodes_rest(const struct judgement *judgement)
{
    for (uint32_t node = 0; node < judgement->oracle->config.nodes; node++)
        if (node_view(judgement->oracle, node)->down)
            return false;
    return !quiet_decode(judgement->seen).timeout_pending;
}

static void message_at_rest(struct tally *tally, uint64_t key, uint32_t flags, bool accepting)
{
    const struct oracle *oracle = tally->judgement.oracle;
    struct message message = message_of(oracle, key);
    if (flags & UNANSWERED) {
        if (!nodes_rest(&tally->judgement))
            return;
        tally_add(tally, PROPERTY_NONE_FAILED, message);
    }
    bool owed = (flags & (CONFIRMED | DELIVERED)) || !message_sender(oracle, &message)->config.confirms;
    bool arrived = accepting || (flags & REMOVED) || ((flags & (CONFIRMED | DELIVERED)) && !(flags & TRAVELS));
    if (!(flags & UNPROCESSED) || !owed || !arrived || message_is_kept(&tally->judgement, &message, flags))
        return;
    if (tally->context->has_pipelines && message_is_covered(&tally->judgement, &message))
        return;
    bool dropped = (flags & REMOVED) && (flags & REJECTED);
    tally_add(tally, dropped ? PROPERTY_NONE_DROPPED : PROPERTY_NONE_LOST, message);
    if ((flags & REMOVED) && !dropped)
        tally_add(tally, PROPERTY_NONE_LOST_BY_RULE, message);
    if ((flags & (CONFIRMED | DELIVERED | REMOVED)) == CONFIRMED)
        tally_add(tally, PROPERTY_NONE_VANISHED, message);
}

static void messages_at_rest(struct tally *tally)
{
    const struct oracle *oracle = tally->judgement.oracle;
    bool accepting = queues_accept(oracle);
    uint32_t flags;
    for (uint64_t key = 0; open_next(oracle, &key, &flags); key++)
        message_at_rest(tally, key, flags, accepting);
    if (accepting && oracle->clients > 0)
        properties_join(&tally->judgement.verdict->exercised, PROPERTIES_OF_FATES);
}

bool oracle_step_fates(struct oracle *oracle, const struct fate_context *context, const struct observation *seen,
                       struct verdict *verdict)
{
    struct tally tally = {
        .judgement = {.oracle = oracle, .seen = seen, .verdict = verdict, .circumstances = context->circumstances},
        .context = context};
    if (lineage_lacks_result(oracle, context, seen))
        return true;
    if (context->has_pipelines && lineage_observe(oracle, context, seen) && !context->may_repeat)
        tally_add(&tally, PROPERTY_NONE_DUPLICATED, seen->message);
    if (seen->kind == OBSERVE_ATTEMPTED || seen->kind == OBSERVE_ANSWERED || seen->kind == OBSERVE_ABANDONED)
        publish_observed(&tally);
    else if (seen->kind != OBSERVE_QUIET)
        message_observed(&tally);
    else if (context->announces && !quiet_decode(seen).repeats_forever)
        messages_at_rest(&tally);
    for (uint32_t i = 0; context->announces && i < FATES; i++)
        if (tally.counts[i] > 0)
            judge_finding(&tally.judgement, PROPERTY_NONE_LOST + i, &tally.first[i],
                          &(struct mismatch){.kind = MISMATCH_FATE_LOST + i, .values = {tally.counts[i]}});
    return !oracle->full;
}
