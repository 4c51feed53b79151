/* Connects the records of jobs to the recorder (job_measures.h). */
#include "analysis/measures/workers/job_measures.h"

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/workers/attempt_usage.h"
#include "analysis/measures/workers/failing_work.h"
#include "analysis/measures/workers/overload.h"
#include "analysis/measures/workers/unserved_jobs.h"

/* These changes begin a wait, or judge one. The others matter only during a wait. */
static void delivery_changed(void *recorder, struct job_delivery *delivery, enum delivery_change change, int64_t now_ns)
{
    const struct job_task *task = delivery->task;
    if (change == DELIVERY_RECEIVED || change == DELIVERY_DEFERRED || task->buffered_ns != NS_NEVER)
        buffer_changed(recorder, delivery, change, now_ns);
    if (change == DELIVERY_REVOKED || change == DELIVERY_DEFERRED || task->deferred_ns != NS_NEVER)
        stuck_changed(recorder, delivery, change, now_ns);
}

static void task_unfinished(void *recorder, struct job_task *task)
{
    buffer_unfinished(recorder, task);
    stuck_unfinished(recorder, task);
}

/* The records of a run with a real program do not cover whole jobs. */
static void job_closed(void *context, const struct job_record *record, const struct job_summary *job)
{
    const struct recorder *recorder = context;
    if (recorder->guest != UINT32_MAX)
        return;
    FOR_COPIES(recorder, job->due_ns, due_ns) {
        job_totals_add(recorder->job_totals, record, job);
        unserved_jobs_add(recorder, record, job);
    }
    if (recorder->usage != NULL)
        attempt_usage_job(recorder->usage, record);
    if (recorder->failing_work != NULL)
        failing_work_job(recorder->failing_work, record, job);
    if (recorder->overload != NULL)
        overload_job(recorder->overload, record, job);
    if (recorder->job_visitor != NULL)
        recorder->job_visitor(recorder->job_context, job);
}

struct job_reader job_reader_of(struct recorder *recorder)
{
    return (struct job_reader){delivery_changed, message_holding, task_unfinished, job_closed, recorder};
}

void recorder_watch_jobs(struct recorder *recorder, job_visitor *visit, void *context)
{
    recorder->job_visitor = visit;
    recorder->job_context = context;
}

struct job_witness {
    struct witness witness; /* first, because measures_witness() returns it */
    struct late_job example;
};

/* Takes the path. */
static void example_add(GHashTable *witnesses, char *path, const struct late_job *example)
{
    if (example != NULL && example->job.message.sequence != 0) {
        struct job_witness witness = {{example->job.due_ns, example->job.message}, *example};
        g_hash_table_insert(witnesses, path, g_memdup2(&witness, sizeof witness));
    } else {
        g_free(path);
    }
}

const struct late_job *measures_late_job(const struct measures *measures, const char *path)
{
    const struct job_witness *witness =
        measures->witnesses != NULL && measure_is_on_time(path) ? g_hash_table_lookup(measures->witnesses, path) : NULL;
    return witness != NULL ? &witness->example : NULL;
}

void job_witnesses_add(GHashTable *witnesses, const struct recorder *recorder)
{
    const struct scenario *scenario = recorder->scenario;
    const struct job_totals *totals = recorder->job_totals;
    example_add(witnesses, g_strdup("jobs.time_to_success"),
                &(struct late_job){totals->slowest, .slower_queue = NO_OTHER_BRANCH});
    example_add(witnesses, g_strdup("jobs.on_time"), job_totals_on_time(totals, ALL_GROUPS).example);
    for (uint32_t i = 0; i < scenario->producer_count + scenario->queue_count; i++) {
        uint32_t queue = i - scenario->producer_count;
        bool of_group = i < scenario->producer_count;
        if ((of_group ? scenario->producers[i].on_time_ns : scenario->queues[queue].on_time_ns) == 0)
            continue;
        g_autofree char *subject = of_group ? measures_subject("producers", scenario->producers[i].name)
                                            : measures_subject("queues", scenario->queues[queue].name);
        example_add(witnesses, g_strconcat(subject, ".jobs.on_time", NULL),
                    (of_group ? job_totals_on_time(totals, i) : job_totals_on_time_in(totals, queue)).example);
    }
}

/* ---- counts ---- */

static double if_followed(const struct measured_run *run, uint64_t count)
{
    return run->recorder->guest == UINT32_MAX ? (double)count : NAN;
}

double measured_jobs(const struct measured_run *run)
{
    const struct job_totals *totals = run->recorder->job_totals;
    const uint64_t counts[] = {totals->count, totals->succeeded, totals->open, totals->failed_attempts};
    return if_followed(run, counts[run->name]);
}

double measured_queue_jobs(const struct measured_run *run)
{
    return if_followed(run, run->recorder->job_totals->queues[run->subject].count);
}

double measured_job_timing(const struct measured_run *run)
{
    uint64_t judged = 0, counts[2] = {0};
    for (uint32_t group = 0; group < run->recorder->scenario->producer_count; group++) {
        const struct job_tally *tally = &run->recorder->job_totals->groups[group];
        judged += tally->jobs;
        counts[0] += tally->jobs - tally->on_time - tally->undecided;
        counts[1] += tally->undecided;
    }
    return judged > 0 ? (double)counts[run->name] : NAN;
}

/* ---- the share on time ---- */

/* Whether the drain has ended a fault that was holding up messages. */
static unsigned repair_censoring(const struct measured_run *run)
{
    const struct censoring *all = run->all->censoring;
    return (all->latency[LATENCY_CONFIRM].censored | all->latency[LATENCY_COMPLETION].censored | all->pause) &
           CENSORED_BY_REPAIR;
}

static struct value_range share_range(const struct measured_run *run, struct on_time share)
{
    unsigned repair = share.without_drain < share.least ? repair_censoring(run) : 0;
    const struct job_totals *totals = run->recorder->job_totals;
    bool is_open = share.least < share.most && (totals->scale == 1 || share.has_open);
    unsigned open = is_open ? CENSORED_BY_RUN_END | (run->all->censoring->pause & CENSORED_BY_PAUSE) : 0;
    unsigned scale = totals->scale > 1 && !isnan(share.value) ? CENSORED_BY_SCALE : 0;
    return (struct value_range){repair | open | scale, repair != 0 ? share.without_drain : share.least, share.most};
}

double measured_on_time(const struct measured_run *run)
{
    return job_totals_on_time(run->recorder->job_totals, ALL_GROUPS).value;
}

struct value_range on_time_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return share_range(run, job_totals_on_time(run->recorder->job_totals, ALL_GROUPS));
}

double measured_group_on_time(const struct measured_run *run)
{
    return job_totals_on_time(run->recorder->job_totals, run->subject).value;
}

struct value_range group_on_time_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return share_range(run, job_totals_on_time(run->recorder->job_totals, run->subject));
}

double measured_queue_on_time(const struct measured_run *run)
{
    return job_totals_on_time_in(run->recorder->job_totals, run->subject).value;
}

struct value_range queue_on_time_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return share_range(run, job_totals_on_time_in(run->recorder->job_totals, run->subject));
}

double measured_job_deadline(const struct measured_run *run)
{
    struct on_time share = job_totals_on_time(run->recorder->job_totals, ALL_GROUPS);
    return isnan(share.value) ? NAN : seconds(share.deadline_ns);
}

/* ---- times ---- */

double measured_time_to_success(const struct measured_run *run)
{
    return latency_value(run->recorder->job_totals->successes, run->name, 0);
}

/* At best, the open jobs succeed as the run ends. At worst, no job without an exact time ever succeeds. */
struct value_range time_to_success_range(const struct measured_run *run, double value)
{
    const struct job_totals *totals = run->recorder->job_totals;
    unsigned repair = repair_censoring(run);
    struct latency_censoring bounds = {.censored = repair | (totals->open > 0 ? CENSORED_BY_RUN_END : 0) |
                                                   (totals->lost > 0 ? CENSORED_BY_LOSS : 0),
                                       .exact = repair != 0 ? totals->in_load : totals->successes,
                                       .least = totals->lives,
                                       .gone = totals->lost};
    struct value_range range = statistic_range(&bounds, run->name, value);
    if ((run->all->censoring->pause & CENSORED_BY_PAUSE) == 0)
        return range;
    return (struct value_range){range.censored | run->all->censoring->pause, range_low(value, range), INFINITY};
}

double measured_typical_state(const struct measured_run *run)
{
    return job_totals_spent_ns(run->recorder->job_totals, run->name, 0.25, 0.75) / NS_PER_S;
}

double measured_slowest_state(const struct measured_run *run)
{
    return job_totals_spent_ns(run->recorder->job_totals, run->name, 0.99, 1) / NS_PER_S;
}

double measured_stage_time(const struct measured_run *run)
{
    static const uint32_t names[] = {0, 3, 6}; /* mean, p50 and p99, as latency_value() numbers them */
    return latency_value(run->recorder->job_totals->queues[run->subject].stage_time, names[run->name], 0);
}
