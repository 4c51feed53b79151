/* Computes the totals of a pipeline (pipeline.h) from the records of its jobs. A message without a record belongs to a
 * job that is done, so it can only be a duplicate. */
#include "analysis/measures/messages/pipeline.h"

#include "analysis/measures/censoring.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/recorder_copy.h"
#include "analysis/measures/series/periods.h"
#include "models/contract/observed_clients.h"
#include "models/contract/pipelines.h"
#include "sim/scenario/pipeline.h"

struct result_sources { /* of a stage's publisher: the producer groups of the originals, which outlive their records */
    uint16_t current;
    GArray *earlier; /* uint16_t, by sequence number. NULL unless producer groups are measured */
};

struct repeats {
    uint64_t count;
    struct witness first;
};

struct pipeline {
    struct result_sources *sources; /* by client */
    uint32_t clients;
    struct repeats *repeats; /* by queue */
    struct repeats duplicates;
    struct message_counts inner;
    struct observation skipped; /* as pipeline_observed() returns it */
    uint64_t consumed;
    struct histogram *latency, *latency_in_load, *unfinished;
    struct witness slowest;
    unsigned censored; /* of the latency; this and the next are set at the end */
    uint64_t gone;
};

struct pipeline *pipeline_new(const struct recorder *recorder)
{
    if (!recorder->scenario->has_pipelines)
        return NULL;
    struct pipeline *pipeline = g_new0(struct pipeline, 1);
    pipeline->clients = recorder->clients;
    pipeline->sources = g_new0(struct result_sources, recorder->clients);
    for (uint32_t client = 0; client < recorder->clients && groups_producer_tally(recorder, 0) != NULL; client++)
        if (record_is_of_stage(&recorder->producers[client]))
            pipeline->sources[client].earlier = g_array_new(FALSE, FALSE, sizeof(uint16_t));
    pipeline->repeats = g_new0(struct repeats, recorder->scenario->queue_count);
    pipeline->latency = histogram_new();
    pipeline->unfinished = histogram_new();
    pipeline->slowest.time_ns = NS_NEVER;
    return pipeline;
}

void pipeline_free(struct pipeline *pipeline)
{
    if (pipeline == NULL)
        return;
    for (uint32_t client = 0; client < pipeline->clients; client++)
        g_clear_pointer(&pipeline->sources[client].earlier, g_array_unref);
    histogram_free(pipeline->latency);
    histogram_free(pipeline->latency_in_load);
    histogram_free(pipeline->unfinished);
    g_free(pipeline->sources);
    g_free(pipeline->repeats);
    g_free(pipeline);
}

/* ---- events ---- */

/* UINT16_MAX: it is not known, or not needed. */
static uint16_t message_source(const struct recorder *recorder, const struct message *message)
{
    uint32_t client = message->producer - recorder->nodes;
    if (message->sequence == 0) /* a log has forgotten the record's name */
        return UINT16_MAX;
    if (!record_is_of_stage(&recorder->producers[client]))
        return (uint16_t)(recorder->producers[client].scenario - recorder->scenario->producers);
    const GArray *sources = recorder->pipeline->sources[client].earlier;
    return sources != NULL ? g_array_index(sources, uint16_t, message->sequence - 1) : UINT16_MAX;
}

static void repeats_add(struct repeats *repeats, int64_t now_ns, const struct message *message)
{
    if (repeats->count++ == 0)
        repeats->first = (struct witness){.time_ns = now_ns, .message = *message};
}

static void branch_finished(struct recorder *recorder, int64_t now_ns, const struct job_record *job,
                            const struct message *message)
{
    struct pipeline *pipeline = recorder->pipeline;
    int64_t due_ns = job->parts->due_ns, latency_ns = now_ns - due_ns;
    pipeline->consumed++;
    timeline_consumed(recorder->timeline, now_ns, latency_ns);
    if (!recorder_counts(recorder, due_ns))
        return;
    if (latency_ns >= histogram_max_ns(pipeline->latency))
        pipeline->slowest = (struct witness){.time_ns = due_ns, .message = *message};
    struct group_tally *group = groups_producer_tally(recorder, job->source);
    FOR_COPIES(recorder, due_ns, copy_ns) {
        recorder->consumed_in_load += now_ns <= recorder->scenario->duration_ns;
        histogram_add(pipeline->latency, latency_ns);
        if (group != NULL)
            groups_sample_add(&group->latency[LATENCY_COMPLETION].measured, latency_ns);
    }
}

/* A duplicate of unknown origin counts for every producer group, so that no expectation can miss it. */
static void duplicate_add(struct recorder *recorder, int64_t now_ns, const struct message *message)
{
    repeats_add(&recorder->pipeline->duplicates, now_ns, message);
    uint32_t source = message_source(recorder, message);
    struct group_tally *tally;
    for (uint32_t group = 0; (tally = groups_producer_tally(recorder, group)) != NULL; group++)
        tally->counts[GROUP_DUPLICATED] += source == group || source == UINT16_MAX;
}

static void task_worked(struct recorder *recorder, int64_t now_ns, const struct observation *seen,
                        const struct scenario_consumer *consumer, const struct job_task *task)
{
    bool repeated = task == NULL || task->worked;
    if (repeated)
        repeats_add(&recorder->pipeline->repeats[consumer->queue], now_ns, &seen->message);
    if (consumer->publisher != 0)
        recorder->pipeline->sources[result_publisher_decode(seen) - recorder->nodes].current =
            message_source(recorder, &seen->message);
    else if (repeated)
        duplicate_add(recorder, now_ns, &seen->message);
    else
        branch_finished(recorder, now_ns, task->part->job, &seen->message);
}

const struct observation *pipeline_observed(struct recorder *recorder, const struct history_event *event)
{
    const struct observation *seen = event->observation;
    struct pipeline *pipeline = recorder->pipeline;
    if (seen->kind == OBSERVE_ATTEMPTED) {
        struct result_sources *sources = &pipeline->sources[seen->message.producer - recorder->nodes];
        if (sources->earlier != NULL)
            g_array_append_val(sources->earlier, sources->current);
    }
    if (seen->kind == OBSERVE_SKIPPED) {
        pipeline->skipped = *seen;
        pipeline->skipped.kind = OBSERVE_COMPLETED;
        return &pipeline->skipped;
    }
    if (seen->kind != OBSERVE_PRODUCED && seen->kind != OBSERVE_COMPLETED)
        return seen;
    const struct scenario_consumer *consumer = recorder->producers[seen->actor - recorder->nodes].consumes;
    const struct job_task *task =
        job_task_find(recorder->jobs, &seen->message, consumer->queue, consumer->member.number);
    if (seen->kind == OBSERVE_COMPLETED && consumer->publisher != 0)
        return task == NULL || job_result_next(task, NULL) != NULL ? seen : NULL;
    task_worked(recorder, event->time_ns, seen, consumer, task);
    return seen;
}

static const struct job_message *message_of(const struct recorder *recorder, const struct producer_record *record,
                                            uint64_t sequence)
{
    struct message message = {.producer = recorder->nodes + record->client, .sequence = sequence};
    return job_message_find(recorder->jobs, &message);
}

void pipeline_deadline_missed(struct recorder *recorder, const struct producer_record *record, uint64_t sequence)
{
    const struct job_message *message = message_of(recorder, record, sequence);
    if (record_is_of_stage(record) && (message == NULL || message->part->job->missed))
        availability_mark_repeated(record->traffic->delivery);
    if (message != NULL)
        message->part->job->missed = true;
}

void pipeline_load_ends(struct pipeline *pipeline)
{
    pipeline->latency_in_load = histogram_copy(pipeline->latency);
}

struct message_counts *pipeline_inner_counts(struct pipeline *pipeline)
{
    return &pipeline->inner;
}

/* ---- the end of the run ---- */

/* Whether the measures count this message as processed, pending or lost, rather than as a failed publish. */
static bool entry_was_accepted(const struct ledger_entry *entry)
{
    return entry == NULL || (entry->flags & (LEDGER_ACKNOWLEDGED | LEDGER_DELIVERED)) != 0;
}

/* Whether another message counts in place of an open one: an accepted result of its task, or a message that is still
 * queued if the open one is gone. The state of `other` is that in this queue, or else in its first queue. */
static bool stands_in(struct recorder *recorder, const struct job_message *other, uint32_t queue, bool is_result,
                      bool goes_on)
{
    struct message message = message_of_own_id(other->id);
    message.route = (uint16_t)queue;
    const struct ledger_entry *entry = holdings_entry(recorder, &message);
    if (is_result && entry_was_accepted(entry))
        return true;
    return !goes_on && entry != NULL && holdings_keep(recorder, recorder_record(recorder, &message)->partition, entry);
}

static bool task_is_covered(struct recorder *recorder, const struct job_message *own, struct job_task *task,
                            bool goes_on)
{
    bool covered = task->done || task->processed;
    for (const struct job_part *result = NULL; (result = job_result_next(task, result)) != NULL;)
        for (const struct job_message *other = &result->messages; other != NULL; other = other->next)
            covered = covered || stands_in(recorder, other, task->branch->queue, true, goes_on);
    for (const struct job_message *other = &task->part->messages; other != NULL; other = other->next)
        covered = covered || (other != own && stands_in(recorder, other, task->branch->queue, false, goes_on));
    if (covered || task->counted)
        return true;
    task->counted = true;
    return false;
}

bool pipeline_result_is_dropped(const struct recorder *recorder, const struct producer_record *record,
                                uint64_t sequence)
{
    if (!record_is_of_stage(record) || !publisher_drops_results(recorder->scenario, record->scenario))
        return false;
    const struct job_message *message = message_of(recorder, record, sequence);
    return message != NULL && !message->crashed && (message->fate == JOB_ABANDONED || message->fate == JOB_REJECTED);
}

bool pipeline_covers(struct recorder *recorder, const struct producer_record *record, uint64_t sequence, bool goes_on)
{
    const struct job_message *message = message_of(recorder, record, sequence);
    const struct ledger_entry *entry = ledger_find(record->ledger, sequence);
    if ((entry->flags & LEDGER_COMPLETED) != 0 || !(entry_was_accepted(entry) || record->without_confirms))
        return false;
    if (message == NULL)
        return record->queue < recorder->scenario->queue_count;
    if (message->crashed && !entry_was_accepted(entry))
        return true; /* its worker died before sending it, so the input counts */
    struct job_part *part = message->part;
    bool covered = part->route->count > 0;
    for (struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++)
        if (task->branch->queue == record->queue)
            covered &= task_is_covered(recorder, message, task, goes_on);
    int64_t due_ns = part->job->parts->due_ns;
    if (!covered && goes_on && record->traffic->consumed && recorder_counts(recorder, due_ns))
        histogram_add(recorder->pipeline->unfinished, recorder->end_ns - due_ns);
    return covered;
}

void pipeline_result_open(struct recorder *recorder, const struct producer_record *record, uint64_t sequence,
                          bool pending)
{
    const struct job_message *message = record_is_of_stage(record) ? message_of(recorder, record, sequence) : NULL;
    const struct job_record *job = message != NULL ? message->part->job : NULL;
    struct group_tally *tally = job != NULL ? groups_producer_tally(recorder, job->source) : NULL;
    if (tally == NULL)
        return;
    tally->counts[pending ? GROUP_PENDING : GROUP_LOST]++;
    if (pending)
        groups_sample_add(&tally->latency[LATENCY_COMPLETION].waiting, recorder->end_ns - job->parts->due_ns);
    else
        tally->latency[LATENCY_COMPLETION].gone++;
}

static void duplicates_replace(struct queue_traffic *traffic, const struct repeats *repeats)
{
    traffic->counts.duplicated = repeats->count;
    traffic->witness[WITNESS_DUPLICATED] = repeats->count > 0 ? repeats->first : (struct witness){.time_ns = NS_NEVER};
}

static void histogram_replace(struct histogram **histogram, const struct histogram *by)
{
    histogram_free(*histogram);
    *histogram = histogram_copy(by);
}

static void latency_replace(struct pipeline *pipeline, struct queue_traffic *all)
{
    histogram_replace(&all->latency[LATENCY_COMPLETION], pipeline->latency);
    all->slowest_ns[LATENCY_COMPLETION] = histogram_max_ns(pipeline->latency);
    all->witness[WITNESS_SLOWEST + LATENCY_COMPLETION] = pipeline->slowest;
    struct latency_censoring *bounds = &all->censoring->latency[LATENCY_COMPLETION];
    pipeline->censored = bounds->censored;
    pipeline->gone = bounds->gone;
    if (bounds->censored == 0)
        return;
    bool repaired = (bounds->censored & CENSORED_BY_REPAIR) != 0;
    histogram_replace(&bounds->exact, repaired ? pipeline->latency_in_load : pipeline->latency);
    histogram_replace(&bounds->least, pipeline->latency);
    histogram_merge(bounds->least, pipeline->unfinished);
}

void pipeline_close(struct recorder *recorder, struct queue_traffic *all)
{
    struct pipeline *pipeline = recorder->pipeline;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++)
        duplicates_replace(&recorder->traffic[queue], &pipeline->repeats[queue]);
    duplicates_replace(all, &pipeline->duplicates);
    latency_replace(pipeline, all);
    struct group_tally *tally;
    for (uint32_t group = 0; (tally = groups_producer_tally(recorder, group)) != NULL; group++)
        tally->latency[LATENCY_COMPLETION].censored |= pipeline->censored & CENSORED_BY_REPAIR;
    all->counts.consumed = pipeline->consumed;
    all->counts.attempted -= pipeline->inner.attempted;
    all->counts.rejected -= pipeline->inner.rejected;
    all->counts.asked -= pipeline->inner.asked;
    all->counts.acknowledged -= pipeline->inner.acknowledged;
    all->counts.delivered -= pipeline->inner.delivered;
    all->counts.acknowledged_delivered -= pipeline->inner.acknowledged_delivered;
}

void pipeline_stops_join(struct stops *all)
{
    if (all->list == NULL)
        return;
    periods_unite(all->list);
    all->late_ns = periods_outside_ns(all->list, all->outage);
}

void pipeline_bins_add(const struct pipeline *pipeline, uint64_t *all, uint64_t *exact, uint64_t *arrived)
{
    histogram_bins_add(pipeline->latency, arrived);
    histogram_bins_add(pipeline->censored & CENSORED_BY_REPAIR ? pipeline->latency_in_load : pipeline->latency, exact);
    histogram_bins_add(pipeline->latency, all);
    histogram_bins_add(pipeline->censored != 0 ? pipeline->unfinished : NULL, all);
    all[HISTOGRAM_BINS] += pipeline->gone;
}
