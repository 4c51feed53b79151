/* Measures Kafka-style topics, which scenarios call logs. It follows the offsets of each partition and consumer group
 * to find lag and lost or duplicated records. A record counts as consumed when all groups have processed it. */
#include "analysis/measures/messages/topics.h"

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/erased_records.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/outages.h"
#include "models/contract/observed_nodes.h"
#include "models/contract/observed_topics.h"

#define LOOP_TURNS 3

/* A group has gone back to its commit again and again, without a new one. */
struct loop {
    uint64_t turns, reached;
    int64_t since_ns;
};

struct offsets { /* of a partition */
    uint64_t term, start, end;
    uint64_t position[GROUPS_MAX], committed[GROUPS_MAX]; /* by group */
    uint64_t overtaken[GROUPS_MAX]; /* ... `start`, when retention had last removed its position */
    struct loop loop[GROUPS_MAX];
    struct erasures erasures;
    uint32_t coordinator; /* of a replicated group instead: 1 + the node that leads it in `term`; 0: none does */
};

/* Sums over the partitions of a topic, by group. */
struct topic_sums {
    uint64_t unread[GROUPS_MAX], lag[GROUPS_MAX];
};

struct topics_record {
    struct offsets *offsets; /* by queue */
    struct topic_sums *sums; /* by named queue */
};

/* A record of a log has one more hold than there are nodes. Its `position` is 1 + the offset in `branch`, and `copies`
 * has these bits. */
#define POLLED_BY(group) (1U << (group))
#define PROCESSED_BY(group) (1U << (GROUPS_MAX + (group)))
#define FOLDED (1U << 2 * GROUPS_MAX)
#define APPENDED_AGAIN (FOLDED << 1)

void topics_begin(struct recorder *recorder)
{
    if (!recorder->scenario->has_logs)
        return;
    recorder->topics = g_new0(struct topics_record, 1);
    recorder->topics->offsets = g_new0(struct offsets, scenario_queue_total(recorder->scenario));
    recorder->topics->sums = g_new0(struct topic_sums, recorder->scenario->queue_count);
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++)
        recorder->traffic[queue].counts.logs = recorder->scenario->queues[queue].is_log;
}

void topics_end(struct recorder *recorder)
{
    if (recorder->topics == NULL)
        return;
    for (uint32_t queue = 0; queue < scenario_queue_total(recorder->scenario); queue++)
        erasures_clear(&recorder->topics->offsets[queue].erasures);
    g_free(recorder->topics->offsets);
    g_free(recorder->topics->sums);
    g_clear_pointer(&recorder->topics, g_free);
}

/* ---- lengths and lag ---- */

static uint64_t records_from(const struct offsets *offsets, uint64_t offset)
{
    return offsets->end - MIN(offsets->end, MAX(offset, offsets->start));
}

/* Takes a partition out of the sums of its topic with `sign` -1, and adds it with 1. A log without groups has all its
 * records unread. */
static void sums_change(struct recorder *recorder, int64_t now_ns, uint32_t queue, int sign)
{
    const struct topic_config *topic = &recorder->scenario->queues[queue].topic;
    const struct offsets *offsets = &recorder->topics->offsets[queue];
    struct topic_sums *sums = &recorder->topics->sums[topic->first];
    uint64_t unread = 0, lag = 0, open = 0;
    for (uint32_t group = 0; group == 0 || group < topic->groups; group++) {
        sums->unread[group] += (uint64_t)sign * records_from(offsets, offsets->position[group]);
        sums->lag[group] += (uint64_t)sign * records_from(offsets, offsets->committed[group]);
        unread = MAX(unread, sums->unread[group]);
        lag = MAX(lag, sums->lag[group]);
        open = MAX(open, sums->lag[group] - MIN(sums->lag[group], sums->unread[group]));
    }
    if (sign > 0)
        queue_length_set(recorder, &recorder->queues[topic->first], now_ns, unread, open, lag);
}

static void offset_set(struct recorder *recorder, int64_t now_ns, uint32_t queue, uint64_t *offset, uint64_t value)
{
    sums_change(recorder, now_ns, queue, -1);
    *offset = value;
    sums_change(recorder, now_ns, queue, 1);
}

/* ---- observations ---- */

/* NULL: the record is not open, or has no name. */
static struct ledger_hold *record_hold(struct recorder *recorder, const struct observation *seen)
{
    struct ledger_entry *entry = holdings_entry(recorder, &seen->message);
    return entry != NULL ? &entry->hold[recorder->nodes] : NULL;
}

/* After a truncation, a group has not passed the new records until it polls a later one. */
static void offsets_begin(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct offsets *offsets = &recorder->topics->offsets[seen->queue];
    struct observed_partition span = partition_decode(seen);
    sums_change(recorder, now_ns, seen->queue, -1);
    bool replicated = recorder->scenario->queues[seen->queue].replication == REPLICATION_PASSIVE;
    erasures_branch(&offsets->erasures, span.term, replicated ? span.previous_term : 0, span.end_offset);
    offsets->start = span.start_offset;
    for (uint32_t group = 0; group < GROUPS_MAX; group++) {
        offsets->position[group] = MIN(offsets->position[group], span.end_offset);
        offsets->committed[group] = MIN(offsets->committed[group], span.end_offset);
    }
    sums_change(recorder, now_ns, seen->queue, 1);
}

static void leader_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    struct offsets *offsets = &recorder->topics->offsets[seen->queue];
    struct ledger_hold *hold = seen->kind == OBSERVE_NUMBERED ? record_hold(recorder, seen) : NULL;
    struct observed_partition partition = partition_decode(seen);
    if (partition.term < offsets->term)
        return;
    offsets->term = partition.term;
    if (seen->kind == OBSERVE_SPANS) {
        offsets_begin(recorder, now_ns, seen);
        offset_set(recorder, now_ns, seen->queue, &offsets->end, partition.end_offset);
    } else if (seen->kind == OBSERVE_TRIMMED) {
        offset_set(recorder, now_ns, seen->queue, &offsets->start, partition.start_offset);
        erasures_trim(&offsets->erasures, partition.start_offset);
    } else {
        offset_set(recorder, now_ns, seen->queue, &offsets->end, partition.record_offset + 1);
    }
    if (hold == NULL)
        return;
    hold->copies |= hold->position != 0 ? APPENDED_AGAIN : 0;
    hold->position = 1 + partition.record_offset;
    hold->branch = erasures_newest(&offsets->erasures) & INT32_MAX;
}

/* A later leader can lack the last copy of a record, and have an earlier one. */
static void record_copy_polled(const struct erasures *erasures, struct ledger_hold *hold, uint64_t offset)
{
    if (erasures_owner(erasures, hold->position - 1) == hold->branch)
        return;
    hold->position = 1 + offset;
    hold->branch = erasures_owner(erasures, offset) & INT32_MAX;
}

/* `other` is the flag that the record must have already: it is confirmed and processed with this observation. */
static void record_finished(struct recorder *recorder, const struct observation *seen, uint32_t other)
{
    const struct ledger_entry *entry = holdings_entry(recorder, &seen->message);
    const struct producer_record *producer = recorder_record(recorder, &seen->message);
    if (entry == NULL || !record_has_topic(recorder, producer) ||
        (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_COMPLETED)) != other)
        return;
    const struct ledger_hold *hold = &entry->hold[recorder->nodes];
    if (seen->kind == OBSERVE_ANSWERED || hold->position == 1 + record_offset_decode(seen)) /* or it has another copy */
        erasures_finish(&recorder->topics->offsets[producer->partition].erasures, hold->branch, hold->position - 1);
}

/* With several groups, each has a further hold. Its `copies` is the member that has polled the record and not processed
 * it, or 0, and its `position` is the time of that poll. */
static struct holder holder_of(const struct ledger_hold *hold, uint32_t group)
{
    return (struct holder){hold[1 + group].copies, (int64_t)hold[1 + group].position};
}

static void holder_change(struct ledger_hold *hold, int64_t now_ns, const struct observation *seen, uint32_t group)
{
    bool holds = seen->kind == OBSERVE_DELIVERED && (hold->copies & PROCESSED_BY(group)) == 0;
    hold[1 + group] = (struct ledger_hold){.position = (uint64_t)now_ns, .copies = holds ? seen->actor : 0};
}

/* Only the last group passes a record on to the other measures. They also count the repetitions after that. */
static const struct observation *record_observed(struct recorder *recorder, int64_t now_ns,
                                                 const struct observation *seen, uint32_t group)
{
    const struct topic_config *topic = &recorder->scenario->queues[seen->queue].topic;
    struct ledger_hold *hold = record_hold(recorder, seen);
    bool polled = seen->kind == OBSERVE_DELIVERED, named = seen->message.sequence != 0;
    uint32_t own = polled ? POLLED_BY(group) : PROCESSED_BY(group);
    uint32_t all = (polled ? POLLED_BY(0) : PROCESSED_BY(0)) * ((1U << topic->groups) - 1);
    bool again = hold == NULL || (hold->copies & own) != 0;
    if (hold != NULL)
        hold->copies |= own;
    if (hold != NULL && topic->groups > 1)
        holder_change(hold, now_ns, seen, group);
    if (polled && hold != NULL && (hold->copies & APPENDED_AGAIN))
        record_copy_polled(&recorder->topics->offsets[seen->queue].erasures, hold, record_offset_decode(seen));
    if (!polled && hold != NULL && (hold->copies & all) == all)
        record_finished(recorder, seen, LEDGER_ACKNOWLEDGED);
    if (named && (hold == NULL || (hold->copies & all) == all))
        return seen;
    struct producer_record *member = &recorder->producers[seen->actor - recorder->nodes];
    if (polled && !again)
        outages_polled(recorder, member, &seen->message, holdings_entry(recorder, &seen->message), now_ns);
    struct observation work = *seen;
    work.message.sequence = named ? seen->message.sequence : 1 + record_offset_decode(seen);
    outages_consumer(recorder, now_ns, &work);
    if (polled) {
        recorder->traffic[topic->first].counts.redelivered += again;
        return NULL;
    }
    recorder->completed_by[seen->actor - recorder->nodes]++;
    if (again && named) {
        recorder_duplicate(recorder, now_ns, &seen->message);
    } else if (again) {
        recorder->traffic[topic->first].counts.duplicated++;
        groups_anonymous_duplicate(recorder, seen->queue);
    }
    return NULL;
}

static void loop_review(struct offsets *offsets, uint32_t group, int64_t now_ns, const struct observation *seen)
{
    struct loop *loop = &offsets->loop[group];
    uint64_t offset = seen->kind == OBSERVE_SOUGHT ? seek_decode(seen).offset : committed_offset_decode(seen);
    if (offset != offsets->committed[group]) {
        *loop = (struct loop){0};
    } else if (seen->kind == OBSERVE_SOUGHT && offset < offsets->position[group]) {
        loop->since_ns = loop->turns++ == 0 ? now_ns : loop->since_ns;
        loop->reached = MAX(loop->reached, offsets->position[group]);
    }
}

static const struct observation *member_observed(struct recorder *recorder, int64_t now_ns,
                                                 const struct observation *seen, struct observation *ret_changed)
{
    const struct producer_record *member = &recorder->producers[seen->actor - recorder->nodes];
    struct offsets *offsets = &recorder->topics->offsets[seen->queue];
    uint32_t group = member->consumes->member.number;
    if (seen->kind == OBSERVE_SOUGHT || seen->kind == OBSERVE_COMMITTED)
        loop_review(offsets, group, now_ns, seen);
    switch (seen->kind) {
    case OBSERVE_DELIVERED:
        offset_set(recorder, now_ns, seen->queue, &offsets->position[group], record_offset_decode(seen) + 1);
        return record_observed(recorder, now_ns, seen, group);
    case OBSERVE_COMPLETED:
        return record_observed(recorder, now_ns, seen, group);
    case OBSERVE_IGNORED:
        *ret_changed = *seen;
        ret_changed->kind = OBSERVE_ACKED;
        return ret_changed;
    case OBSERVE_SOUGHT: {
        struct observed_seek seek = seek_decode(seen);
        member->traffic->counts.offset_resets += seek.cause != SEEK_AS_ASKED;
        if (seek.cause == SEEK_REMOVED)
            offsets->overtaken[group] = offsets->start;
        offset_set(recorder, now_ns, seen->queue, &offsets->position[group], seek.offset);
        if (seek.cause == SEEK_AS_ASKED || seek.offset <= offsets->committed[group])
            offset_set(recorder, now_ns, seen->queue, &offsets->committed[group], seek.offset);
        return NULL;
    }
    case OBSERVE_COMMITTED:
        offset_set(recorder, now_ns, seen->queue, &offsets->committed[group], committed_offset_decode(seen));
        return NULL;
    case OBSERVE_OVERDUE:
        member->traffic->counts.poll_timeouts++;
        return NULL;
    case OBSERVE_LOST: /* it keeps its records */
        recorder_connection(recorder, now_ns, seen);
        return NULL;
    default:
        return seen->kind >= OBSERVE_NUMBERED ? NULL : seen;
    }
}

/* Whether a group has gone past a record without a poll, while the log had it. */
static bool record_was_skipped(const struct recorder *recorder, uint32_t queue, const struct ledger_hold *hold)
{
    const struct offsets *offsets = &recorder->topics->offsets[queue];
    bool skipped = false;
    for (uint32_t group = 0; group < recorder->scenario->queues[queue].topic.groups; group++)
        skipped |= (hold->copies & POLLED_BY(group)) == 0 && hold->position > offsets->overtaken[group] &&
                   hold->position <= offsets->position[group];
    return skipped;
}

/* Retention counts as a removal only for a record that some group has neither processed nor skipped. */
static const struct observation *entry_left(struct recorder *recorder, const struct observation *seen,
                                            struct observation *ret_changed)
{
    struct ledger_entry *entry = holdings_entry(recorder, &seen->message);
    if (entry == NULL)
        return NULL;
    *ret_changed = *seen;
    ret_changed->message.route = (uint16_t)scenario_topic(recorder->scenario, seen->queue);
    struct ledger_hold *hold = &entry->hold[recorder->nodes];
    if (seen->kind == OBSERVE_SETTLED ||
        ((entry->flags & LEDGER_REMOVED) == 0 && record_was_skipped(recorder, seen->queue, hold)))
        hold->copies |= FOLDED;
    if ((hold->copies & FOLDED) != 0 || (entry->flags & LEDGER_COMPLETED) != 0)
        ret_changed->kind = OBSERVE_SETTLED;
    return ret_changed;
}

static void coordinator_observed(struct recorder *recorder, const struct observation *seen)
{
    struct offsets *group = &recorder->topics->offsets[seen->queue];
    struct observed_role change = role_decode(seen);
    if (change.role == ROLE_PRIMARY && change.term >= group->term) {
        group->term = change.term;
        group->coordinator = 1U + seen->actor;
    } else if (group->coordinator == 1U + seen->actor) {
        group->coordinator = 0;
    }
}

static bool lacks_coordinator(const struct recorder *recorder, uint32_t queue)
{
    const struct offsets *group = &recorder->topics->offsets[queue];
    return scenario_role(recorder->scenario, queue) == TOPIC_GROUP && group->term != 0 &&
           (group->coordinator == 0 || !(recorder->serving >> (group->coordinator - 1) & 1));
}

const struct observation *topics_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen,
                                          struct observation *ret_changed)
{
    const struct scenario *scenario = recorder->scenario;
    if (recorder->view != VIEW_ALL && seen->kind != OBSERVE_SETTLED) /* a real run has one group, and no offsets */
        return seen;
    if (seen->actor >= recorder->nodes) {
        const struct scenario_consumer *consumer = recorder->producers[seen->actor - recorder->nodes].consumes;
        bool is_member = consumer != NULL && scenario->queues[consumer->queue].is_log;
        if (seen->kind == OBSERVE_ANSWER && (seen->flags & FRAME_RETRIES) != 0)
            recorder->producers[seen->actor - recorder->nodes].traffic->counts.retriable_errors++;
        if (seen->kind == OBSERVE_ANSWERED && (seen->flags & FRAME_NEGATIVE) == 0)
            record_finished(recorder, seen, LEDGER_COMPLETED);
        return is_member ? member_observed(recorder, now_ns, seen, ret_changed) : seen;
    }
    enum topic_role role = scenario_role(scenario, seen->queue);
    if (role == TOPIC_NONE)
        return seen;
    switch (seen->kind) {
    case OBSERVE_NUMBERED:
    case OBSERVE_SPANS:
    case OBSERVE_TRIMMED:
        leader_observed(recorder, now_ns, seen);
        return NULL;
    case OBSERVE_REBALANCED:
        recorder->traffic[scenario_topic(scenario, seen->queue)].counts.rebalances += generation_decode(seen) > 1;
        return NULL;
    case OBSERVE_SETTLED:
    case OBSERVE_DROPPED:
        return entry_left(recorder, seen, ret_changed);
    case OBSERVE_ROLE:
        if (role == TOPIC_GROUP)
            coordinator_observed(recorder, seen);
        return role == TOPIC_PARTITION ? seen : NULL;
    case OBSERVE_QUEUE:
    case OBSERVE_HEARD:
    case OBSERVE_EXPELLED:
        return NULL;
    default:
        if (seen->queue < scenario->queue_count || seen->kind < OBSERVE_ACTIVATED)
            return seen;
        *ret_changed = *seen;
        ret_changed->queue = (uint16_t)scenario_topic(scenario, seen->queue);
        return ret_changed;
    }
}

/* A member that has polled a record can still die, and then its successor reads on from the commit.
 *
 * A record of a deposed leader has no position. If that leader returns, it lies somewhere before the end. */
static bool group_passed(const struct offsets *offsets, const struct ledger_hold *hold, uint32_t group)
{
    uint64_t next = (hold->copies & POLLED_BY(group)) != 0 ? offsets->committed[group] : offsets->position[group];
    uint64_t position = hold->position != 0 ? hold->position : offsets->end;
    return (hold->copies & PROCESSED_BY(group)) == 0 && position != 0 && position <= next;
}

bool topics_passed(const struct recorder *recorder, const struct producer_record *producer,
                   const struct ledger_entry *entry)
{
    const struct ledger_hold *hold = &entry->hold[recorder->nodes];
    if ((hold->copies & FOLDED) != 0 || !holdings_keep(recorder, producer->partition, entry))
        return (hold->copies & FOLDED) != 0;
    bool passed = false;
    for (uint32_t group = 0; group < recorder->scenario->queues[producer->queue].topic.groups; group++)
        passed |= group_passed(&recorder->topics->offsets[producer->partition], hold, group);
    return passed;
}

bool topics_at_members(const struct recorder *recorder, const struct producer_record *producer,
                       const struct ledger_entry *entry)
{
    const struct ledger_hold *hold = &entry->hold[recorder->nodes];
    bool gone = (hold->copies & FOLDED) != 0 || !holdings_keep(recorder, producer->partition, entry);
    for (uint32_t group = 0; group < recorder->scenario->queues[producer->queue].topic.groups; group++) {
        bool passed = gone ? (hold->copies & PROCESSED_BY(group)) == 0
                           : group_passed(&recorder->topics->offsets[producer->partition], hold, group);
        if (passed && !holder_works_on(recorder, holder_of(hold, group)))
            return false;
    }
    return true;
}

/* ---- the measures ---- */

/* The records that such a group repeats are stuck. */
static void loops_close(struct recorder *recorder, uint32_t queue)
{
    const struct offsets *offsets = &recorder->topics->offsets[queue];
    struct message_counts *counts = &recorder->traffic[scenario_topic(recorder->scenario, queue)].counts;
    uint64_t most = 0;
    for (uint32_t group = 0; group < GROUPS_MAX; group++) {
        const struct loop *loop = &offsets->loop[group];
        if (loop->turns < LOOP_TURNS)
            continue;
        most = MAX(most, loop->reached - MIN(loop->reached, offsets->committed[group]));
        recorder->stuck_max_ns = MAX(recorder->stuck_max_ns, recorder->end_ns - loop->since_ns);
    }
    counts->looping += most > 0;
    counts->stuck += most;
}

void topics_close(struct recorder *recorder, uint64_t *lost_from)
{
    const struct scenario *scenario = recorder->scenario;
    for (uint32_t queue = 0; recorder->topics != NULL && queue < scenario_queue_total(scenario); queue++) {
        uint32_t topic = scenario_topic(scenario, queue);
        uint64_t erased = erasures_count(&recorder->topics->offsets[queue].erasures);
        recorder->traffic[topic].counts.erased += erased;
        recorder->traffic[topic].counts.uncoordinated += lacks_coordinator(recorder, queue);
        loops_close(recorder, queue);
        if (!scenario->queues[topic].confirms_early && !disks_excuse(recorder, topic))
            lost_from[topic] += erased;
    }
}

double measured_erased(const struct measured_run *run)
{
    const struct message_counts *counts = &run->traffic->counts;
    return counts->logs > 0 ? (double)counts->erased : NAN;
}

double measured_skipped(const struct measured_run *run)
{
    const struct message_counts *counts = &run->traffic->counts;
    return run->recorder->topics != NULL && counts->logs > 0 ? (double)counts->skipped : NAN;
}

double measured_group_changes(const struct measured_run *run)
{
    const struct message_counts *counts = &run->recorder->traffic[run->subject].counts;
    const uint64_t changes[] = {counts->rebalances,    counts->offset_resets, counts->poll_timeouts,
                                counts->uncoordinated, counts->looping,       counts->retriable_errors};
    return counts->logs > 0 ? (double)changes[run->name] : NAN;
}
