/* Classifies each finished job as served, unserved or doubtful (unserved_jobs.h). For its producer group, the whole job
 * counts. For each queue, only the job's task in that queue counts, so that one slow branch of a fanout is not blamed
 * on the other queues. */
#include "analysis/measures/workers/unserved_jobs.h"

#include "analysis/jobs/totals.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/recorder_copy.h"
#include "models/base/inlining.h"
#include "models/contract/pipelines.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/spellings/formats.h"
#include "sim/world/models.h"

/* Healthy workers at 90 % load can make a job wait for tens of job times, but hardly ever for this many. */
#define PATIENT_JOB_TIMES 100

struct group_service {
    uint64_t jobs, shortfalls[SHORTFALLS];
    int64_t failed_due_ns[SHORTFALLS]; /* of its latest job that ended this way; -1: none */
};

enum period_kind {
    PERIOD_WAIT,     /* of one job */
    PERIOD_LOSSES,   /* the jobs that came due in it were all lost later, so the workers may have been busy meanwhile */
    PERIOD_FAILURES, /* they all failed in another way, which is a stop */
    PERIOD_KINDS,
};

struct queue_service {
    uint64_t shortfalls[SHORTFALLS];
    GArray *periods[SHORTFALLS][PERIOD_KINDS]; /* united; NULL: none */
    int64_t patience_ns;                       /* a longer wait is doubtful */
    uint16_t fates_known, fates_permitted;     /* a bit for each enum job_fate */
};

struct unserved_jobs {
    const struct scenario *scenario;
    int64_t plain_ns; /* a job that succeeds within this time is served, whatever its queues are */
    struct group_service *groups;
    struct queue_service *queues; /* the last one is for jobs without a queue */
};

/* ---- limits ---- */

/* The deadline that decides whether a job is served; NS_NEVER: none. `on-time` has its own limit for late jobs. */
static int64_t deadline_ns(const struct scenario *scenario, uint32_t group)
{
    bool is_left = scenario->on_time_ns != 0 || scenario->producers[group].on_time_ns != 0;
    return scenario->sets_deadline && !is_left ? scenario->deadline_ns : NS_NEVER;
}

static bool has_deadline(const struct scenario *scenario, uint32_t group, uint32_t queue)
{
    return job_deadline_ns(scenario, scenario->producers[group].on_time_ns) != 0 ||
           (queue < scenario->queue_count && scenario->queues[queue].on_time_ns != 0);
}

/* The mean time of the quickest kind of job at these workers. */
static double quickest_job_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    double quickest_ns = job_mean_ns(scenario, consumer);
    for (uint32_t i = 0; scenario->has_job_settings && i < scenario->producer_count; i++)
        if (producer_feeds(scenario, &scenario->producers[i], consumer->queue))
            quickest_ns = fmin(quickest_ns, job_kind_mean_ns(scenario, consumer, &scenario->producers[i]));
    return quickest_ns;
}

static void patience_set(struct unserved_jobs *jobs, const struct recorder *recorder)
{
    const struct scenario *scenario = jobs->scenario;
    for (uint32_t queue = 0; queue <= scenario->queue_count; queue++) {
        const struct thresholds *thresholds = &recorder->traffic[queue].serving.thresholds;
        int64_t limit_ns = thresholds->stop_limit_ns != NS_NEVER ? thresholds->stop_limit_ns : DEADLINE_DEFAULT_NS;
        jobs->queues[queue].patience_ns =
            MAX(MAX(limit_ns, thresholds->min_length_ns), thresholds->accepted_ns[SIDE_DELIVERY]);
    }
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        double cycle_ns = quickest_job_ns(scenario, consumer) + worker_overhead_ns(scenario, consumer);
        int64_t *patience_ns = &jobs->queues[consumer->queue].patience_ns;
        *patience_ns = MAX(*patience_ns, (int64_t)fmin(PATIENT_JOB_TIMES * cycle_ns, 1e18));
    }
    jobs->plain_ns = scenario->sets_deadline ? scenario->deadline_ns : NS_NEVER;
    for (uint32_t queue = 0; queue < scenario->queue_count && !scenario->sets_deadline; queue++)
        jobs->plain_ns = MIN(jobs->plain_ns, jobs->queues[queue].patience_ns);
}

/* ---- life cycle ---- */

struct unserved_jobs *unserved_jobs_new(const struct recorder *recorder)
{
    const struct scenario *scenario = recorder->scenario;
    struct unserved_jobs *jobs = g_new(struct unserved_jobs, 1);
    *jobs = (struct unserved_jobs){.scenario = scenario,
                                   .groups = g_new0(struct group_service, scenario->producer_count),
                                   .queues = g_new0(struct queue_service, scenario->queue_count + 1)};
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        for (enum shortfall kind = 0; kind < SHORTFALLS; kind++)
            jobs->groups[group].failed_due_ns[kind] = -1;
    patience_set(jobs, recorder);
    return jobs;
}

struct unserved_jobs *unserved_jobs_copy(const struct unserved_jobs *jobs)
{
    struct unserved_jobs *copy = g_memdup2(jobs, sizeof *jobs);
    OWN(copy->groups, jobs->scenario->producer_count);
    OWN(copy->queues, jobs->scenario->queue_count + 1);
    for (uint32_t queue = 0; queue <= jobs->scenario->queue_count; queue++)
        for (enum shortfall kind = 0; kind < SHORTFALLS; kind++)
            for (enum period_kind period = 0; period < PERIOD_KINDS; period++)
                array_own(&copy->queues[queue].periods[kind][period]);
    return copy;
}

void unserved_jobs_free(struct unserved_jobs *jobs)
{
    for (uint32_t queue = 0; queue <= jobs->scenario->queue_count; queue++)
        for (enum shortfall kind = 0; kind < SHORTFALLS; kind++)
            for (enum period_kind period = 0; period < PERIOD_KINDS; period++)
                g_clear_pointer(&jobs->queues[queue].periods[kind][period], g_array_unref);
    g_free(jobs->queues);
    g_free(jobs->groups);
    g_free(jobs);
}

/* ---- one job ---- */

struct sorting {
    const struct recorder *recorder;
    struct unserved_jobs *jobs;
    const struct job_record *record;
    const struct job_summary *job;
    unsigned found;         /* a bit for each shortfall of its tasks */
    uint32_t counted_queue; /* the groups of a log follow each other, and count once */
    unsigned counted;       /* the shortfalls that this queue has counted */
};

static bool task_is_poison(const struct scenario *scenario, const struct job_task *task)
{
    uint64_t sequence = message_of_own_id(task->part->messages.id).sequence;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue == task->branch->queue && consumer->poison_every > 0 &&
            sequence % consumer->poison_every == 0)
            return true;
    }
    return false;
}

static bool fate_is_permitted(const struct sorting *sorting, uint32_t queue)
{
    struct queue_service *service = &sorting->jobs->queues[queue];
    uint16_t bit = (uint16_t)(1U << sorting->job->fate);
    if ((service->fates_known & bit) == 0 && expectations_permit(sorting->jobs->scenario, queue, sorting->job->fate))
        service->fates_permitted |= bit;
    service->fates_known |= bit;
    return (service->fates_permitted & bit) != 0;
}

/* Without a confirm, only the nodes' reports show whether a lost message ever arrived. */
static bool was_never_stored(const struct recorder *recorder, const struct job_task *task)
{
    struct message message = message_of_own_id(task->part->messages.id);
    message.route = task->branch->origin;
    const struct ledger_entry *entry = ledger_find(recorder_record(recorder, &message)->ledger, message.sequence);
    return recorder->view == VIEW_ALL && entry != NULL && entry->delivered_ns == 0 &&
           (entry->flags & (LEDGER_NO_CONFIRM | LEDGER_DELIVERED | LEDGER_REMOVED)) == LEDGER_NO_CONFIRM;
}

/* `task` is NULL for a job without a queue. */
static enum shortfall failure_kind(const struct sorting *sorting, const struct job_task *task)
{
    switch (sorting->job->fate) {
    case JOB_DEAD_LETTERED:
        return DOUBT_DEAD_LETTERED;
    case JOB_UNROUTABLE:
        return task != NULL ? DOUBT_UNCONSUMED : UNSERVED_WORK;
    case JOB_REJECTED:
    case JOB_ABANDONED:
        return UNSERVED_PUBLISH;
    case JOB_LOST:
        return task != NULL && was_never_stored(sorting->recorder, task) ? UNSERVED_PUBLISH : UNSERVED_WORK;
    default:
        return UNSERVED_WORK;
    }
}

static void period_add(const struct sorting *sorting, GArray **periods, struct time_span span)
{
    if (*periods == NULL)
        *periods = periods_new();
    periods_add(*periods, MAX(span.start_ns, sorting->jobs->scenario->warm_up_ns), span.end_ns);
}

static void shortfall_add(struct sorting *sorting, uint32_t queue, enum shortfall kind, struct time_span wait)
{
    struct queue_service *service = &sorting->jobs->queues[queue];
    sorting->counted = sorting->counted_queue == queue ? sorting->counted : 0;
    sorting->counted_queue = queue;
    service->shortfalls[kind] += (sorting->counted >> kind & 1) == 0;
    sorting->counted |= 1U << kind;
    sorting->found |= 1U << kind;
    if (span_ns(wait) >= sorting->recorder->traffic[queue].serving.thresholds.min_length_ns)
        period_add(sorting, &service->periods[kind][PERIOD_WAIT], wait);
}

/* Whether the previous job of its group ended in the same way. */
static bool follows_failure(const struct sorting *sorting, enum shortfall kind)
{
    int64_t failed_ns = sorting->jobs->groups[sorting->job->source].failed_due_ns[kind];
    return failed_ns >= 0 && sorting->record->previous_due_ns <= failed_ns && failed_ns <= sorting->job->due_ns;
}

/* A failed publish adds no wait here. The outage measures already track it until it fails, and count a long wait for
 * the broker's response as a delay. */
static void failure_add(struct sorting *sorting, uint32_t queue, enum shortfall kind, struct time_span wait)
{
    const struct job_summary *job = sorting->job;
    shortfall_add(sorting, queue, kind, kind == UNSERVED_PUBLISH ? (struct time_span){0} : wait);
    enum period_kind series = kind == UNSERVED_WORK && job->fate == JOB_LOST ? PERIOD_LOSSES : PERIOD_FAILURES;
    if (follows_failure(sorting, kind))
        period_add(sorting, &sorting->jobs->queues[queue].periods[kind][series],
                   (struct time_span){sorting->jobs->groups[job->source].failed_due_ns[kind], job->due_ns});
}

/* The time for which a task was neither in a delay queue nor worked on, joined into one span. A pipeline result
 * inherits the time totals of the stage that produced it, so these are subtracted. */
static struct time_span task_wait(const struct job_task *task, int64_t end_ns)
{
    const struct job_task *stage = task->part->parent;
    int64_t delayed_ns = task->spent_ns[JOB_DELAYED] - (stage != NULL ? stage->spent_ns[JOB_DELAYED] : 0);
    int64_t work_ns = task->spent_ns[JOB_WORKING] - (stage != NULL ? stage->spent_ns[JOB_WORKING] : 0);
    if (!task->done && (task->state == JOB_WORKING || task->state == JOB_DELAYED))
        end_ns = MIN(end_ns, task->since_ns);
    int64_t start_ns = task->part->due_ns + MAX(0, delayed_ns);
    return (struct time_span){start_ns, MAX(start_ns, end_ns - MAX(0, work_ns))};
}

/* The wait for a confirm is left out, because the outage measures already cover it. */
static bool is_doubtfully_long(const struct sorting *sorting, const struct job_task *task, struct time_span wait)
{
    uint32_t queue = task->branch->queue;
    bool is_unpublished = !task->done && task->state == JOB_PUBLISHING;
    return !is_unpublished && !has_deadline(sorting->jobs->scenario, sorting->job->source, queue) &&
           span_ns(wait) - task->spent_ns[JOB_PUBLISHING] > sorting->jobs->queues[queue].patience_ns;
}

/* Returns false if the task has failed, but is excused. */
static bool task_sort(struct sorting *sorting, const struct job_task *task)
{
    const struct scenario *scenario = sorting->jobs->scenario;
    const struct job_summary *job = sorting->job;
    uint32_t queue = task->branch->queue;
    bool is_done = task->worked_ns != NS_NEVER && (task->done || job_result_next(task, NULL) != NULL);
    bool has_failed = !is_done && job->fate != JOB_OPEN && job->fate != JOB_SUCCEEDED;
    if (!is_done && task_is_poison(scenario, task))
        return false;
    int64_t end_ns = is_done ? task->worked_ns : job->fate == JOB_OPEN ? job->ended_ns : task->since_ns;
    struct time_span wait = task_wait(task, end_ns);
    if (has_failed && fate_is_permitted(sorting, queue))
        return false;
    if (has_failed)
        failure_add(sorting, queue, failure_kind(sorting, task), wait);
    else if (end_ns - task->part->due_ns > deadline_ns(scenario, job->source))
        shortfall_add(sorting, queue, UNSERVED_WORK, wait);
    else if (is_doubtfully_long(sorting, task, wait))
        shortfall_add(sorting, queue, DOUBT_WAITING, wait);
    return true;
}

/* Whether the job must succeed in this task. If the job has no required task, each queue that its message entered
 * directly counts as required. */
static bool task_is_owed(const struct job_task *task, const struct job_summary *job)
{
    if (job->fate == JOB_UNROUTABLE && task->part->route->required == 0)
        return task->entered && job_branch_is_direct(task->branch);
    return task->branch->required;
}

NOT_INLINED
static void job_sort(const struct recorder *recorder, const struct job_record *record, const struct job_summary *job)
{
    struct sorting sorting = {recorder, recorder->unserved, record, job, .counted_queue = UINT32_MAX};
    const struct scenario *scenario = recorder->scenario;
    bool is_excused = false, has_task = false;
    for (const struct job_part *part = record->parts; part != NULL; part = part->next)
        for (const struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++)
            if (task_is_owed(task, job)) {
                is_excused |= !task_sort(&sorting, task);
                has_task = true;
            }
    bool has_failed = job->fate != JOB_OPEN && job->fate != JOB_SUCCEEDED;
    if (has_failed && !is_excused && (!has_task || sorting.found == 0) &&
        !fate_is_permitted(&sorting, scenario->queue_count)) /* no queue, or a result without a route */
        failure_add(&sorting, scenario->queue_count, failure_kind(&sorting, NULL), (struct time_span){0});
    if (!has_failed && !is_excused && job->ended_ns - job->due_ns > deadline_ns(scenario, job->source))
        sorting.found |= 1U << UNSERVED_WORK; /* a job can be late although none of its stages is */
    struct group_service *group = &sorting.jobs->groups[job->source];
    for (enum shortfall kind = 0; kind < SHORTFALLS; kind++) {
        bool has = (sorting.found >> kind & 1) != 0;
        group->shortfalls[kind] += has;
        if (has_failed && (has || (is_excused && follows_failure(&sorting, kind)))) /* a bad request ends no series */
            group->failed_due_ns[kind] = job->due_ns;
    }
}

void unserved_jobs_add(const struct recorder *recorder, const struct job_record *record, const struct job_summary *job)
{
    struct unserved_jobs *jobs = recorder->unserved;
    if (job->due_ns < recorder->scenario->warm_up_ns)
        return;
    jobs->groups[job->source].jobs++;
    if (job->fate == JOB_SUCCEEDED && job->ended_ns - job->due_ns <= jobs->plain_ns)
        return;
    if (job->fate != JOB_UNROUTABLE || !scenario_model(recorder->scenario)->facts.keeps_messages)
        job_sort(recorder, record, job);
}

/* ---- results ---- */

static void long_periods_append(GArray *list, const GArray *periods, int64_t min_length_ns)
{
    for (guint i = 0; periods != NULL && i < periods->len; i++) {
        struct time_span span = periods_at(periods, i);
        if (span_ns(span) >= min_length_ns)
            periods_append(list, span.start_ns, span.end_ns);
    }
}

/* Adds the periods of unserved jobs to `united`. A series of failures ends with its last job, just before the next job
 * begins to wait, so short gaps next to unserved jobs are bridged. Other gaps are kept, because a failed job must not
 * change an outage at another time. */
static void periods_merge(GArray *united, GArray *const *lists, guint count, int64_t min_length_ns)
{
    g_autoptr(GArray) unserved = periods_new();
    for (guint i = 0; i < count; i++)
        long_periods_append(unserved, lists[i], min_length_ns);
    if (unserved->len == 0)
        return;
    periods_unite(g_array_append_vals(united, unserved->data, unserved->len));
    periods_bridge(united, unserved, min_length_ns);
}

void unserved_periods_join(const struct recorder *recorder, uint32_t queue, enum shortfall kind, GArray *outages,
                           GArray **standstills)
{
    GArray *const *periods = recorder->unserved->queues[queue].periods[kind];
    int64_t min_length_ns = recorder->traffic[queue].serving.thresholds.min_length_ns;
    periods_merge(outages, periods, PERIOD_KINDS, min_length_ns);
    if (standstills == NULL || periods[PERIOD_FAILURES] == NULL)
        return;
    if (*standstills == NULL)
        *standstills = periods_new();
    periods_merge(*standstills, &periods[PERIOD_FAILURES], 1, min_length_ns);
}

double unserved_share(const struct measured_run *run, enum shortfall kind)
{
    const struct recorder *recorder = run->recorder;
    if (run->traffic != run->all) {
        ptrdiff_t queue = run->traffic - recorder->traffic;
        double count = (double)recorder->unserved->queues[queue].shortfalls[kind];
        return count > 0 ? count / fmax(count, (double)recorder->job_totals->queues[queue].count) : 0;
    }
    double worst = 0;
    for (uint32_t i = 0; i < recorder->scenario->producer_count; i++) {
        const struct group_service *group = &recorder->unserved->groups[i];
        worst = fmax(worst, ratio((double)group->shortfalls[kind], (double)group->jobs));
    }
    return worst;
}

struct queue_range measured_queue_range(const struct measured_run *run)
{
    if (run->traffic == run->all)
        return (struct queue_range){0, run->recorder->scenario->queue_count + 1};
    uint32_t queue = (uint32_t)(run->traffic - run->recorder->traffic);
    return (struct queue_range){queue, queue + 1};
}

/* The share of the long waits that no outage contains. The others already count against availability. */
static double unexplained_share(const struct measured_run *run)
{
    struct queue_range queues = measured_queue_range(run);
    int64_t all_ns = 0, unexplained_ns = 0;
    for (uint32_t queue = queues.first; queue < queues.end; queue++) {
        const GArray *waits = run->recorder->unserved->queues[queue].periods[DOUBT_WAITING][PERIOD_WAIT];
        for (guint i = 0; waits != NULL && i < waits->len; i++) {
            all_ns += span_ns(periods_at(waits, i));
            unexplained_ns += periods_outside_ns(run->recorder->traffic[queue].work.list, periods_at(waits, i));
        }
    }
    return all_ns > 0 ? (double)unexplained_ns / (double)all_ns : 0;
}

/* Whether messages enter a queue without consumers. Job records do not show this, because a job still succeeds if
 * another of its queues has consumers. */
static bool has_unread_queue(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    const struct scenario *scenario = recorder->scenario;
    struct queue_range queues = measured_queue_range(run);
    for (uint32_t queue = queues.first; queue < MIN(queues.end, scenario->queue_count); queue++) {
        if (recorder->traffic[queue].consumed || recorder->traffic[queue].counts.attempted == 0 ||
            scenario->queues[queue].rules.dead_letters != DEAD_LETTERS_NONE ||
            scenario_model(scenario)->facts.keeps_messages || expectations_permit(scenario, queue, JOB_UNROUTABLE))
            continue;
        for (uint32_t i = 0; i < scenario->producer_count; i++) /* the results of a last stage may stay */
            if (scenario->producers[i].stage == 0 && scenario_producer_enters(&scenario->producers[i], queue))
                return true;
    }
    return false;
}

double measured_doubtful_share(const struct measured_run *run)
{
    if (run->recorder->guest != UINT32_MAX)
        return NAN;
    if (run->name == DOUBT_UNCONSUMED && has_unread_queue(run))
        return 1;
    return unserved_share(run, run->name) * (run->name == DOUBT_WAITING ? unexplained_share(run) : 1);
}

double measured_doubtful_outage(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    struct queue_range queues = measured_queue_range(run);
    int64_t longest_ns = 0;
    if (run->name == DOUBT_UNCONSUMED && has_unread_queue(run))
        longest_ns = recorder->scenario->duration_ns - recorder->scenario->warm_up_ns;
    for (uint32_t queue = queues.first; queue < queues.end; queue++) {
        if (recorder->unserved->queues[queue].shortfalls[run->name] == 0)
            continue;
        g_autoptr(GArray) periods = periods_new();
        unserved_periods_join(recorder, queue, run->name, periods, NULL);
        for (guint i = 0; i < periods->len; i++)
            longest_ns = MAX(longest_ns, span_ns(periods_at(periods, i)));
    }
    return recorder->guest == UINT32_MAX ? seconds(longest_ns) : NAN;
}
