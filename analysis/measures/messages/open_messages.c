/* Classifies the messages that are unfinished (open) at the end of a run, for example as lost or as still queued. It
 * reads the ledger, which has the state of each message of a producer. */
#include "analysis/measures/censoring.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/dead_letters.h"
#include "analysis/measures/messages/forgotten.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/messages/pipeline.h"
#include "analysis/measures/messages/rules.h"
#include "analysis/measures/messages/topics.h"
#include "analysis/measures/outages.h"
#include "models/base/after_disconnect.h"
#include "sim/scenario/in_sync.h"
#include "sim/world/models.h"

struct open_messages {
    struct recorder *recorder;
    const struct producer_record *record;
    uint32_t producer;   /* actor */
    bool blames;         /* a message that is gone without a trace was lost by its queue */
    uint32_t queue;      /* of the producer */
    bool auto_ack;       /* the queue deletes messages when it sends them */
    bool deserted;       /* the queue works, but its consumers are away */
    uint64_t *lost_from; /* by queue */
    struct lost_series series;
};

/* A request that is unanswered at the end of the run has failed. */
static void open_request(const struct open_messages *open, uint64_t sequence, const struct ledger_entry *entry)
{
    if (!recorder_counts_publish(open->recorder, entry->intended_ns))
        return;
    if ((entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_REJECTED | LEDGER_NO_CONFIRM)) == 0 &&
        !record_is_of_stage(open->record))
        availability_failure(open->record->traffic->publish, entry->intended_ns);
    if ((entry->flags & LEDGER_DELIVERED) != 0 || !recorder_counts(open->recorder, entry->intended_ns))
        return;
    availability_failure(open->record->traffic->delivery, entry->intended_ns);
    if (open->recorder->pipeline != NULL &&
        open->recorder->end_ns - entry->intended_ns > open->record->traffic->serving.thresholds.deadline_ns)
        pipeline_deadline_missed(open->recorder, open->record, sequence);
}

/* Whether a log may still have the message, but a group will not read it any more. A message that one group works on
 * is kept for another one that has not polled it. */
static bool open_is_passed(const struct open_messages *open, const struct ledger_entry *entry)
{
    if (!record_has_topic(open->recorder, open->record) || (entry->flags & LEDGER_REMOVED) != 0 ||
        !topics_passed(open->recorder, open->record, entry))
        return false;
    return (entry->flags & LEDGER_DELIVERED) != 0 || topics_holds(open->recorder, open->record) == 1 ||
           !topics_at_members(open->recorder, open->record, entry);
}

/* A pipeline can still publish while the run drains. An unconfirmed result from its last moments is not lost. */
static bool result_is_in_transit(const struct open_messages *open, const struct ledger_entry *entry)
{
    int64_t recent_ns = open->recorder->end_ns - open->record->traffic->serving.thresholds.transit_ns;
    return record_is_of_stage(open->record) &&
           (entry->flags & (LEDGER_NO_CONFIRM | LEDGER_DELIVERED | LEDGER_REMOVED)) == LEDGER_NO_CONFIRM &&
           entry->intended_ns > MAX(recent_ns, open->recorder->scenario->duration_ns);
}

static enum letter_fate open_end(const struct open_messages *open, uint64_t sequence, const struct ledger_entry *entry)
{
    if ((entry->flags & LEDGER_DISCARDED) != 0)
        return LETTER_REMOVED;
    if (ledger_travels(entry))
        return letter_end(open->recorder, open->record, sequence);
    if (holdings_keep(open->recorder, open->record->partition, entry) && !open_is_passed(open, entry))
        return LETTER_KEPT;
    if (result_is_in_transit(open, entry))
        return LETTER_KEPT;
    return (entry->flags & LEDGER_REMOVED) != 0 ? LETTER_REMOVED : LETTER_LOST;
}

/* With automatic acknowledgements, the queue has deleted a message that its consumer still works on. */
bool holder_works_on(const struct recorder *recorder, struct holder holder)
{
    uint32_t client = holder.actor - recorder->nodes;
    if (client >= recorder->clients || client == recorder->guest)
        return false;
    const struct producer_record *consumer = &recorder->producers[client];
    if (consumer->consumes != NULL && consumer->consumes->acks_first)
        return holder.since_ns > consumer->crashed_ns;
    return consumer->consumes != NULL && consumer->consumes->auto_ack && holder.since_ns > consumer->dropped_ns;
}

static bool open_at_consumer(const struct open_messages *open, const struct ledger_entry *entry)
{
    if (topics_holds(open->recorder, open->record) > 1)
        return topics_at_members(open->recorder, open->record, entry);
    return holder_works_on(open->recorder, (struct holder){entry->consumer, entry->delivered_ns});
}

void consumer_interrupted(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    uint32_t client = seen->actor - recorder->nodes;
    bool of_node = seen->kind == OBSERVE_CRASHED && seen->actor < recorder->nodes;
    for (uint32_t other = 0; of_node && other < recorder->clients; other++)
        recorder->producers[other].stale |= recorder->producers[other].attached & node_bit(seen->actor);
    for (uint32_t other = recorder->producing; of_node && other < recorder->clients; other++)
        recorder->producers[other].attached &= ~node_bit(seen->actor);
    if (client < recorder->producing && seen->kind == OBSERVE_CRASHED)
        recorder->producers[client].attached = recorder->producers[client].used = recorder->producers[client].stale = 0;
    if (client >= recorder->clients || recorder->producers[client].consumes == NULL)
        return;
    struct producer_record *consumer = &recorder->producers[client];
    if (seen->kind == OBSERVE_CRASHED || consumer->consumes->after_disconnect != AFTER_DISCONNECT_CONTINUE)
        delays_consumer_dropped(consumer, now_ns);
    if (seen->kind == OBSERVE_CRASHED) {
        consumer->attached = 0;
        consumer->crashed_ns = now_ns;
    }
}

static void open_count(const struct open_messages *open, uint64_t *count, enum witness_kind kind, uint64_t sequence,
                       const struct ledger_entry *entry)
{
    struct message message = {.producer = (uint16_t)open->producer, .sequence = sequence};
    traffic_witness(open->record->traffic, kind, entry->intended_ns, &message);
    if (count != NULL)
        ++*count;
}

/* The rows of the scorecard. An accepted message that was not processed is pending, dropped or lost. */
static void open_score(const struct open_messages *open, uint64_t sequence, const struct ledger_entry *entry,
                       enum letter_fate end, bool processed)
{
    struct message_counts *counts = &open->record->traffic->counts;
    bool rejected = (entry->flags & LEDGER_REJECTED) != 0, delivered = (entry->flags & LEDGER_DELIVERED) != 0;
    bool counts_as_sent = (entry->flags & (LEDGER_NO_CONFIRM | LEDGER_UNSENT)) == LEDGER_NO_CONFIRM;
    bool failed = (entry->flags & LEDGER_ACKNOWLEDGED) == 0 && (rejected || !counts_as_sent);
    if (failed && !record_is_of_stage(open->record))
        open_count(open, rejected ? NULL : &counts->never_answered, WITNESS_FAILED, sequence, entry);
    if (failed && !rejected && !record_is_of_stage(open->record))
        groups_count(open->recorder, open->record, GROUP_FAILED);
    groups_message_open(open->recorder, open->record, entry, end == LETTER_KEPT);
    if (processed || (failed && !delivered && !pipeline_result_is_dropped(open->recorder, open->record, sequence)))
        return;
    if (end == LETTER_KEPT) {
        if (scenario_model(open->recorder->scenario)->facts.keeps_messages)
            return;
        open_count(open, &counts->pending, WITNESS_PENDING, sequence, entry);
        groups_count(open->recorder, open->record, GROUP_PENDING);
        pipeline_result_open(open->recorder, open->record, sequence, true);
    } else if (end == LETTER_REMOVED &&
               (entry->flags >> LEDGER_CAUSE_SHIFT == REMOVED_REJECTED || (entry->flags & LEDGER_DISCARDED) != 0)) {
        open_count(open, &counts->dropped, WITNESS_DROPPED, sequence, entry);
    } else {
        open_count(open, &counts->lost_total, WITNESS_LOST_TOTAL, sequence, entry);
        struct message message = {.producer = open->producer, .sequence = sequence, .route = (uint16_t)open->queue};
        forgotten_mark_lost(open->recorder->forgotten, &message);
        groups_count(open->recorder, open->record, GROUP_LOST);
        pipeline_result_open(open->recorder, open->record, sequence, false);
        timeline_mark(open->recorder->timeline, entry->intended_ns, MARK_LOST_TOTAL);
        if (end == LETTER_REMOVED)
            open_count(open, &counts->lost_by_rule, WITNESS_LOST_BY_RULE, sequence, entry);
    }
}

static bool open_is_covered(const struct open_messages *open, uint64_t sequence, const struct ledger_entry *entry)
{
    return open->recorder->pipeline != NULL &&
           pipeline_covers(open->recorder, open->record, sequence,
                           open_end(open, sequence, entry) == LETTER_KEPT || open_at_consumer(open, entry));
}

static void open_message(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    struct open_messages *open = context;
    open_request(open, sequence, entry);
    if ((entry->flags & LEDGER_SUPERSEDED) != 0)
        return;
    if (open_is_covered(open, sequence, entry)) {
        open_score(open, sequence, entry, LETTER_LOST, true);
        return;
    }
    bool acknowledged = (entry->flags & LEDGER_ACKNOWLEDGED) != 0;
    bool delivered = (entry->flags & LEDGER_DELIVERED) != 0;
    struct message_counts *counts = &open->record->traffic->counts;
    rules_unanswered(open->recorder, open->record, sequence, entry);
    enum letter_fate end = open_end(open, sequence, entry);
    bool held = end == LETTER_KEPT, removed = end == LETTER_REMOVED;
    bool kept = acknowledged && !delivered && held;
    bool kept_unconfirmed = !delivered && held && (entry->flags & LEDGER_NO_CONFIRM) != 0;
    bool abandoned =
        open->deserted && (kept || kept_unconfirmed || (delivered && held && (entry->flags & LEDGER_COMPLETED) == 0));
    bool expired = acknowledged && !delivered && removed;
    bool lost = acknowledged && !delivered && !held && !removed;
    bool unprocessed = delivered && (entry->flags & LEDGER_COMPLETED) == 0 && !held &&
                       (removed || !letter_stood_in(open->recorder, open->record, sequence));
    bool in_progress = unprocessed && !removed && open_at_consumer(open, entry);
    bool skipped = lost && open_is_passed(open, entry);
    bool routed = open->queue < open->recorder->scenario->queue_count;
    censoring_message_open(open->recorder, open->record, sequence, entry,
                           removed               ? OPEN_REMOVED
                           : held || in_progress ? OPEN_GOES_ON
                                                 : OPEN_GONE);
    outages_message_open(open->recorder, open->record, sequence, entry, held, &open->series);
    bool processed = (entry->flags & LEDGER_COMPLETED) != 0 || (delivered && !held && !unprocessed);
    open_score(open, sequence, entry, in_progress ? LETTER_KEPT : end, processed);
    counts->kept += kept;
    counts->kept_unconfirmed += kept_unconfirmed;
    counts->abandoned += abandoned;
    counts->lost += lost;
    counts->skipped += skipped;
    if (lost)
        g_array_append_vals(open->recorder->lost, &(struct lost_message){entry->intended_ns, open->queue}, 1);
    counts->expired += expired;
    counts->unprocessed += unprocessed;
    counts->discarded += unprocessed && removed;
    counts->in_progress += in_progress;
    counts->unroutable += !routed;
    if (lost || unprocessed)
        timeline_mark(open->recorder->timeline, entry->intended_ns, lost ? MARK_LOST : MARK_UNPROCESSED);
    if (routed && open->blames && !ledger_travels(entry) && !open_is_passed(open, entry))
        open->lost_from[open->queue] += lost || (acknowledged && unprocessed && !removed && !open->auto_ack);
    const struct {
        enum witness_kind kind;
        bool shown;
    } rows[] = {{WITNESS_UNANSWERED, (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_REJECTED)) == 0},
                {WITNESS_LOST, lost},
                {WITNESS_SKIPPED, skipped},
                {WITNESS_KEPT, kept},
                {WITNESS_ABANDONED, abandoned},
                {WITNESS_MISSING, !delivered},
                {WITNESS_RECOVERED, delivered && !acknowledged},
                {WITNESS_EXPIRED, expired},
                {WITNESS_DISCARDED, unprocessed && removed},
                {WITNESS_UNROUTABLE, !routed},
                {WITNESS_IN_PROGRESS, in_progress},
                {WITNESS_LOST_AFTER_DELIVERY, unprocessed && !removed && !in_progress},
                {WITNESS_UNDELIVERED,
                 !delivered && !held && (entry->flags & (LEDGER_NO_CONFIRM | LEDGER_UNSENT)) == LEDGER_NO_CONFIRM},
                {WITNESS_UNFINISHED, delivered && held && (entry->flags & LEDGER_COMPLETED) == 0},
                {WITNESS_UNPROCESSED, unprocessed}};
    struct message message = {.producer = (uint16_t)open->producer, .sequence = sequence};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (rows[i].shown)
            traffic_witness(open->record->traffic, rows[i].kind, entry->intended_ns, &message);
}

/* By queue, and false for messages to no queue. Free it with g_free(). */
static bool *queues_with_auto_ack(const struct scenario *scenario)
{
    bool *auto_ack = g_new0(bool, scenario->queue_count + 1);
    for (uint32_t consumer = 0; consumer < scenario->consumer_count; consumer++)
        auto_ack[scenario->consumers[consumer].queue] |=
            scenario->consumers[consumer].auto_ack || scenario->consumers[consumer].acks_first;
    return auto_ack;
}

/* A consumer that runs may be about to reconnect, and a member of a group may wait for a rebalance. */
static bool consumer_is_away(const struct recorder *recorder, const struct producer_record *consumer, uint32_t actor)
{
    if (recorder->down[actor] || consumer->hangs > 0)
        return true;
    return !recorder->scenario->queues[consumer->consumes->queue].is_log && consumer->attached == 0 &&
           !consumer->work.works &&
           recorder->end_ns - consumer->work.spare.idle_since_ns > recorder->scenario->deadline_ns;
}

/* By queue, a bit for each group whose consumers are all away. Only a log has several groups. A real program may end
 * when it likes. Free it with g_free(). */
static uint32_t *groups_away(const struct recorder *recorder)
{
    uint32_t *away = g_new0(uint32_t, recorder->scenario->queue_count + 1);
    g_autofree uint32_t *present = g_new0(uint32_t, recorder->scenario->queue_count + 1);
    for (uint32_t client = recorder->producing; client < recorder->clients && recorder->guest == UINT32_MAX; client++) {
        const struct producer_record *consumer = &recorder->producers[client];
        if (consumer->consumes == NULL)
            continue;
        uint32_t queue = consumer->consumes->queue, group = 1U << consumer->consumes->member.number;
        present[queue] |= consumer_is_away(recorder, consumer, recorder->nodes + client) ? 0 : group;
        away[queue] = (away[queue] | group) & ~present[queue];
    }
    return away;
}

/* A queue can promise durability to its other producers. Only the oracle knows whether it does to this one. */
static bool may_be_at_risk(const struct recorder *recorder, const struct producer_record *producer)
{
    return producer->scenario != NULL && scenario_confirms_early(recorder->scenario, producer->scenario);
}

void messages_close(struct recorder *recorder, uint64_t *lost_from)
{
    struct open_messages open = {.recorder = recorder, .lost_from = lost_from};
    g_autofree bool *auto_ack = queues_with_auto_ack(recorder->scenario);
    g_autofree uint32_t *away = groups_away(recorder);
    for (uint32_t record = 0; record < recorder->records; record++) {
        const struct producer_record *producer = &recorder->producers[record];
        if (producer->ledger == NULL)
            continue;
        open.producer = recorder->nodes + producer->client;
        open.queue = producer->queue;
        open.auto_ack = auto_ack[MIN(open.queue, recorder->scenario->queue_count)];
        open.deserted = away[MIN(open.queue, recorder->scenario->queue_count)] != 0 &&
                        (recorder->view != VIEW_ALL || !service_is_down(recorder, producer->partition));
        open.record = producer;
        open.blames = recorder->guest == UINT32_MAX && recorder->view != VIEW_CLIENTS;
        open.blames = open.blames && !disks_excuse(recorder, open.queue) && !may_be_at_risk(recorder, producer);
        ledger_foreach_open(producer->ledger, open_message, &open);
        outages_series_end(recorder, producer->traffic, &open.series);
    }
    censoring_unsent(recorder, CENSORED_BY_RUN_END);
    delays_settle(recorder);
}

/* The ledger closes a message that was processed and then rejected, and it cannot see one that is on the network. */
enum job_holding message_holding(void *context, const struct message *message)
{
    struct recorder *recorder = context;
    const struct producer_record *record = recorder_record(recorder, message);
    if (recorder->view == VIEW_CLIENTS || recorder->guest != UINT32_MAX)
        return HELD_PERHAPS;
    if (letter_is_known(record, message))
        return letter_end(recorder, record, message->sequence) == LETTER_KEPT ? HELD_PERHAPS : HELD_NOWHERE;
    const struct ledger_entry *entry = ledger_find(record->ledger, message->sequence);
    if (entry == NULL || (entry->flags & LEDGER_COMPLETED) != 0)
        return HELD_PERHAPS;
    const struct open_messages open = {.recorder = recorder, .record = record};
    if ((entry->flags & LEDGER_DISCARDED) != 0)
        return HELD_PERHAPS; /* for the other groups of a log */
    if (open_end(&open, message->sequence, entry) == LETTER_KEPT || open_at_consumer(&open, entry))
        return HELD_IN_QUEUE;
    bool recent = recorder->end_ns - entry->intended_ns < record->traffic->serving.thresholds.transit_ns;
    return recent && (entry->flags & LEDGER_DELIVERED) == 0 ? HELD_PERHAPS : HELD_NOWHERE;
}

struct fate_search {
    struct open_messages open;
    enum letter_fate fate;
    void (*visit)(void *context, const struct message *message);
    void *context;
};

static void fate_offer(void *context, uint64_t sequence, struct ledger_entry *entry)
{
    const struct fate_search *search = context;
    struct message message = {.producer = search->open.producer,
                              .sequence = sequence,
                              .route = (uint16_t)MIN(search->open.queue, UINT16_MAX)};
    if ((search->fate == LETTER_KEPT || (entry->flags & (LEDGER_DELIVERED | LEDGER_DEAD_LETTERED)) == 0) &&
        open_end(&search->open, sequence, entry) == search->fate)
        search->visit(search->context, &message);
}

static void fates_search(struct recorder *recorder, uint32_t actor, struct fate_search search)
{
    for (uint32_t i = 0; i < recorder->records; i++) {
        const struct producer_record *record = &recorder->producers[i];
        search.open =
            (struct open_messages){.recorder = recorder, .record = record, .producer = actor, .queue = record->queue};
        if (record->ledger != NULL && recorder->nodes + record->client == actor)
            ledger_foreach_open(record->ledger, fate_offer, &search);
    }
}

void recorder_foreach_gone(struct recorder *recorder, uint32_t actor,
                           void (*visit)(void *context, const struct message *message), void *context)
{
    fates_search(recorder, actor, (struct fate_search){.fate = LETTER_LOST, .visit = visit, .context = context});
}

void recorder_foreach_kept(struct recorder *recorder, uint32_t actor,
                           void (*visit)(void *context, const struct message *message), void *context)
{
    fates_search(recorder, actor, (struct fate_search){.fate = LETTER_KEPT, .visit = visit, .context = context});
}

void recorder_supersede(struct recorder *recorder, const struct message *message)
{
    const struct producer_record *record = recorder_record(recorder, message);
    struct ledger_entry *entry = ledger_find(record->ledger, message->sequence);
    if ((entry->flags & LEDGER_SUPERSEDED) != 0)
        return;
    entry->flags |= LEDGER_SUPERSEDED;
    record->traffic->counts.acknowledged -= (entry->flags & LEDGER_ACKNOWLEDGED) != 0;
    record->traffic->counts.attempted--;
    record->traffic->counts.asked -= (entry->flags & LEDGER_NO_CONFIRM) == 0;
    record->traffic->counts.rejected -= (entry->flags & LEDGER_REJECTED) != 0;
}

double measured_lost(const struct measured_run *run)
{
    return (double)(run->name == 0 ? run->traffic->counts.lost_total : run->traffic->counts.lost_by_rule);
}

double measured_not_lost(const struct measured_run *run)
{
    return (double)(run->name == 0 ? run->traffic->counts.dropped : run->traffic->counts.pending);
}

double measured_failed(const struct measured_run *run)
{
    return (double)(run->traffic->counts.rejected + run->traffic->counts.never_answered);
}
