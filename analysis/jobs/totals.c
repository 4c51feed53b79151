/* Adds up the jobs of a run (totals.h). For the time in each state, it sorts them by the length of their lives into
 * bins that are at most 6 % wide. */
#include "analysis/jobs/totals.h"

#include <math.h>

#include "analysis/measures/recorder_copy.h"
#include "models/base/inlining.h"
#include "models/base/units.h"
#include "sim/scenario/variants/scale.h"

enum { BIN_BITS = 4, OCTAVE_BINS = 1 << BIN_BITS };

struct life_bin {
    double count, spent_ns[JOB_STATES];
};

static struct job_tally tally_empty(uint32_t source)
{
    return (struct job_tally){.source = source, .example.job.due_ns = NS_NEVER};
}

struct job_totals *job_totals_new(const struct scenario *scenario)
{
    struct job_totals *totals = g_new0(struct job_totals, 1);
    totals->scenario = scenario;
    totals->scale = scale_factor(scenario->tree);
    totals->slack_ns = totals->scale > 1 ? scale_slack_s(scenario) * NS_PER_S : 0;
    totals->groups = g_new(struct job_tally, scenario->producer_count);
    for (uint32_t group = 0; group < scenario->producer_count; group++)
        totals->groups[group] = tally_empty(group);
    totals->unsent = g_new0(uint64_t, scenario->producer_count);
    totals->queues = g_new0(struct queue_jobs, scenario->queue_count);
    totals->in_load = histogram_new();
    totals->successes = histogram_new();
    totals->lives = histogram_new();
    return totals;
}

struct job_totals *job_totals_copy(const struct job_totals *totals)
{
    const struct scenario *scenario = totals->scenario;
    struct job_totals *copy = g_memdup2(totals, sizeof *totals);
    copy->groups = g_memdup2(totals->groups, scenario->producer_count * sizeof *totals->groups);
    copy->unsent = g_memdup2(totals->unsent, scenario->producer_count * sizeof *totals->unsent);
    copy->queues = g_memdup2(totals->queues, scenario->queue_count * sizeof *totals->queues);
    for (struct queue_jobs *queue = copy->queues; queue < copy->queues + scenario->queue_count; queue++) {
        queue->tallies = queue->tallies != NULL ? g_array_copy(queue->tallies) : NULL;
        queue->stage_time = histogram_copy(queue->stage_time);
    }
    copy->in_load = histogram_copy(totals->in_load);
    copy->successes = histogram_copy(totals->successes);
    copy->lives = histogram_copy(totals->lives);
    for (size_t i = 0; i < G_N_ELEMENTS(totals->octaves); i++)
        copy->octaves[i] = g_memdup2(totals->octaves[i], OCTAVE_BINS * sizeof(struct life_bin));
    return copy;
}

size_t job_totals_bytes(const struct job_totals *totals)
{
    size_t bytes =
        histogram_bytes(totals->in_load) + histogram_bytes(totals->successes) + histogram_bytes(totals->lives);
    for (uint32_t queue = 0; queue < totals->scenario->queue_count; queue++)
        bytes += array_bytes(totals->queues[queue].tallies) + histogram_bytes(totals->queues[queue].stage_time);
    for (size_t i = 0; i < G_N_ELEMENTS(totals->octaves); i++)
        bytes += totals->octaves[i] != NULL ? OCTAVE_BINS * sizeof(struct life_bin) : 0;
    return bytes;
}

void job_totals_free(struct job_totals *totals)
{
    for (uint32_t queue = 0; queue < totals->scenario->queue_count; queue++) {
        g_clear_pointer(&totals->queues[queue].tallies, g_array_unref);
        histogram_free(totals->queues[queue].stage_time);
    }
    for (size_t i = 0; i < G_N_ELEMENTS(totals->octaves); i++)
        g_free(totals->octaves[i]);
    histogram_free(totals->in_load);
    histogram_free(totals->successes);
    histogram_free(totals->lives);
    g_free(totals->groups);
    g_free(totals->unsent);
    g_free(totals->queues);
    g_free(totals);
}

/* ---- deadlines ---- */

int64_t job_deadline_ns(const struct scenario *scenario, int64_t own_ns)
{
    if (own_ns != 0 || scenario->on_time_ns != 0)
        return own_ns != 0 ? own_ns : scenario->on_time_ns;
    return scenario->sets_deadline ? scenario->deadline_ns : 0;
}

bool job_group_is_covered(const struct scenario *scenario, uint32_t group)
{
    const struct scenario_producer *producer = &scenario->producers[group];
    return producer->stage == 0 && (scenario->on_time_ns == 0 || producer->on_time_ns == 0);
}

enum job_timing job_timing(const struct job_summary *job, int64_t deadline_ns)
{
    if (job->ended_ns - job->due_ns > deadline_ns)
        return JOB_LATE;
    return job->fate == JOB_SUCCEEDED ? JOB_ON_TIME : job->fate == JOB_OPEN ? JOB_UNDECIDED : JOB_LATE;
}

/* ---- adding a job ---- */

/* The later stages of a pipeline belong to the branch of `own`. */
static uint32_t slower_queue_find(const struct job_task *own)
{
    const struct job_record *record = own->part->job;
    const struct job_task *slowest = record->last;
    for (const struct job_part *part = record->parts; part != NULL && slowest == NULL && own->done; part = part->next)
        for (const struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++)
            if (task->branch->required && !task->done && job_result_next(task, NULL) == NULL)
                slowest = task;
    for (const struct job_task *task = slowest; task != NULL; task = task->part->parent)
        if (task->branch->queue == own->branch->queue)
            return NO_OTHER_BRANCH;
    return slowest != NULL ? slowest->branch->queue : NO_OTHER_BRANCH;
}

NOT_INLINED
static void late_add(struct late_job *late, const struct job_summary *job, const struct job_task *task,
                     int64_t deadline_ns)
{
    static const enum lateness by_fate[] = {
        [JOB_OPEN] = LATE_SLOW,           [JOB_SUCCEEDED] = LATE_SLOW,       [JOB_LOST] = LATE_LOST,
        [JOB_EXPIRED] = LATE_LOST,        [JOB_DROPPED] = LATE_DROPPED,      [JOB_DEAD_LETTERED] = LATE_DROPPED,
        [JOB_UNROUTABLE] = LATE_UNSERVED, [JOB_REJECTED] = LATE_UNPUBLISHED, [JOB_ABANDONED] = LATE_UNPUBLISHED};
    late->all.counts[by_fate[job->fate]]++;
    for (enum job_state state = 0; state < JOB_STATES && by_fate[job->fate] == LATE_SLOW; state++)
        late->all.spent_ns[state] += (double)job->spent_ns[state];
    if (job->due_ns >= late->job.due_ns)
        return;
    late->job = *job;
    late->deadline_ns = deadline_ns;
    late->slower_queue = task != NULL ? slower_queue_find(task) : NO_OTHER_BRANCH;
}

/* `task` is NULL for the tally of a producer group. */
static void tally_add(struct job_tally *tally, const struct job_totals *totals, const struct job_summary *job,
                      const struct job_task *task, int64_t deadline_ns)
{
    enum job_timing timing = job_timing(job, deadline_ns);
    tally->jobs++;
    tally->on_time += timing == JOB_ON_TIME;
    tally->drained += timing == JOB_ON_TIME && job->done_ns > totals->scenario->duration_ns;
    tally->undecided += timing == JOB_UNDECIDED;
    double life_ns = (double)(job->ended_ns - job->due_ns);
    if (totals->scale > 1 && fabs(life_ns - (double)deadline_ns) <= life_ns * SCALE_TIME_ERROR + totals->slack_ns) {
        tally->barely_on_time += timing == JOB_ON_TIME;
        tally->barely_late += timing == JOB_LATE && (job->fate == JOB_SUCCEEDED || job->fate == JOB_OPEN);
    }
    if (timing == JOB_LATE)
        late_add(&tally->example, job, task, deadline_ns);
}

static struct job_tally *queue_tally(struct queue_jobs *queue, uint32_t source)
{
    if (queue->tallies == NULL)
        queue->tallies = g_array_new(FALSE, FALSE, sizeof(struct job_tally));
    guint at = 0;
    while (at < queue->tallies->len && g_array_index(queue->tallies, struct job_tally, at).source != source)
        at++;
    if (at == queue->tallies->len)
        g_array_append_vals(queue->tallies, (struct job_tally[]){tally_empty(source)}, 1);
    return &g_array_index(queue->tallies, struct job_tally, at);
}

/* A stage lasts from the end of the previous stage's work to the end of its own, so stages do not overlap. */
static void task_add(struct job_totals *totals, const struct job_task *task, const struct job_summary *job)
{
    const struct scenario *scenario = totals->scenario;
    struct queue_jobs *queue = &totals->queues[task->branch->queue];
    if (scenario->has_pipelines && task->worked_ns != NS_NEVER && job->due_ns >= scenario->warm_up_ns) {
        queue->stage_time = queue->stage_time != NULL ? queue->stage_time : histogram_new();
        histogram_add(queue->stage_time, task->worked_ns - task->part->due_ns);
    }
    if (queue->last == totals->count)
        return;
    queue->last = totals->count;
    queue->count++;
    int64_t deadline_ns = job_deadline_ns(scenario, scenario->queues[task->branch->queue].on_time_ns);
    if (deadline_ns != 0)
        tally_add(queue_tally(queue, job->source), totals, job, task, deadline_ns);
}

static void life_add(struct job_totals *totals, const struct job_summary *job)
{
    uint64_t life_ns = (uint64_t)(job->ended_ns - job->due_ns);
    unsigned octave = 63 - (unsigned)__builtin_clzll(life_ns | OCTAVE_BINS);
    if (totals->octaves[octave] == NULL)
        totals->octaves[octave] = g_new0(struct life_bin, OCTAVE_BINS);
    struct life_bin *bin = &totals->octaves[octave][(life_ns >> (octave - BIN_BITS)) % OCTAVE_BINS];
    bin->count++;
#pragma GCC unroll 8
    for (enum job_state state = 0; state < JOB_STATES; state++)
        bin->spent_ns[state] += (double)job->spent_ns[state];
}

/* In a delivery warm-up, a job is timed only until it is published. A publishing outage thus still makes it late. */
NOT_INLINED
static struct job_summary job_until_published(struct job_summary job)
{
    if (job.fate != JOB_SUCCEEDED)
        return job;
    for (enum job_state state = 0; state < JOB_STATES; state++)
        if (state != JOB_PUBLISHING)
            job.spent_ns[state] = 0;
    job.done_ns = job.ended_ns = job.due_ns + job.spent_ns[JOB_PUBLISHING];
    return job;
}

FLATTENED void job_totals_add(struct job_totals *totals, const struct job_record *record, const struct job_summary *job)
{
    const struct scenario *scenario = totals->scenario;
    struct job_summary published;
    if (job->due_ns < scenario->warm_up_ns) {
        bool left_backlog = job->fate == JOB_LOST || job->fate == JOB_EXPIRED; /* the message counts have it */
        if (job->due_ns < scenario_publish_warm_up_ns(scenario) || left_backlog)
            return;
        published = job_until_published(*job);
        job = &published;
    }
    totals->count++;
    totals->failed_attempts += job->failed_attempts;
    totals->lost += job->fate == JOB_LOST;
    int64_t deadline_ns = job_deadline_ns(scenario, scenario->producers[job->source].on_time_ns);
    if (deadline_ns != 0)
        tally_add(&totals->groups[job->source], totals, job, NULL, deadline_ns);
    for (const struct job_part *part = record->parts; part != NULL; part = part->next)
        for (const struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++)
            if (task->entered)
                task_add(totals, task, job);
    if (job->spent_ns[JOB_WORKING] + job->spent_ns[JOB_CALLING] > totals->longest_work_ns) {
        totals->longest_work_ns = job->spent_ns[JOB_WORKING] + job->spent_ns[JOB_CALLING];
        totals->longest_source = job->source;
    }
    int64_t life_ns = job->ended_ns - job->due_ns;
    if (job->fate == JOB_OPEN) {
        totals->open++;
        histogram_add(totals->lives, life_ns);
    } else if (job->fate == JOB_SUCCEEDED) {
        if (totals->succeeded++ == 0 || life_ns > totals->slowest.ended_ns - totals->slowest.due_ns)
            totals->slowest = *job;
        histogram_add(job->done_ns <= scenario->duration_ns ? totals->in_load : totals->successes, life_ns);
    } else {
        return;
    }
    totals->longest_wait_ns = MAX(totals->longest_wait_ns, job_wait_ns(job));
    life_add(totals, job);
}

void job_totals_end(struct job_totals *totals)
{
    histogram_merge(totals->successes, totals->in_load);
    histogram_merge(totals->lives, totals->successes);
    for (uint32_t group = 0; group < totals->scenario->producer_count; group++) {
        totals->groups[group].example.longest_source = totals->longest_source;
        totals->groups[group].example.longest_work_ns = totals->longest_work_ns;
    }
}

/* ---- results ---- */

static const struct on_time unmeasured = {NAN, NAN, NAN, NAN, 0, NULL, false};

/* The fewest (`sign` -1) or most (+1) late jobs per K-th of the full system. A count is a sample whose square root has
 * a standard deviation of 1/2, so `sampling` is its 99.9 % interval. The sampled jobs exist in any case. */
static double late_bound(const struct job_totals *totals, uint64_t late, uint64_t barely, int sign)
{
    const double sampling = 3.29 / 2;
    if (totals->scale == 1)
        return (double)late;
    double count = (double)late + sign * (double)barely, root = fmax(0, sqrt(count) + sign * sampling);
    return fmax(root * root * (1 + sign * SCALE_ERROR), count / totals->scale);
}

/* An unsent job is undecided, but it is not in the value, because their number is only an estimate. */
static void worst_update(struct on_time *worst, const struct job_totals *totals, const struct job_tally *tally,
                         int64_t deadline_ns)
{
    uint64_t unsent = totals->unsent[tally->source];
    double all = (double)(tally->jobs + unsent), value = (double)tally->on_time / (double)MAX(tally->jobs, 1);
    if (deadline_ns == 0 || all == 0)
        return;
    if (tally->jobs > 0 && !(value >= worst->value)) {
        worst->value = value;
        worst->deadline_ns = deadline_ns;
        worst->example = tally->example.job.due_ns != NS_NEVER ? &tally->example : NULL;
    }
    uint64_t late = tally->jobs - tally->on_time - tally->undecided, open = tally->undecided + unsent;
    double least = all - late_bound(totals, late + open, tally->barely_on_time, +1);
    worst->has_open |= open > 0;
    worst->least = fmin(worst->least, fmax(0, least) / all);
    worst->most = fmin(worst->most, (all - late_bound(totals, late, tally->barely_late, -1)) / all);
    worst->without_drain = fmin(worst->without_drain, fmax(0, least - (double)tally->drained) / all);
}

struct on_time job_totals_on_time(const struct job_totals *totals, uint32_t group)
{
    const struct scenario *scenario = totals->scenario;
    struct on_time worst = unmeasured;
    bool all = group == ALL_GROUPS;
    for (uint32_t i = all ? 0 : group; i < (all ? scenario->producer_count : group + 1); i++)
        if (!all || job_group_is_covered(scenario, i))
            worst_update(&worst, totals, &totals->groups[i],
                         job_deadline_ns(scenario, scenario->producers[i].on_time_ns));
    return worst;
}

struct on_time job_totals_on_time_in(const struct job_totals *totals, uint32_t queue)
{
    const GArray *tallies = totals->queues[queue].tallies;
    int64_t deadline_ns = job_deadline_ns(totals->scenario, totals->scenario->queues[queue].on_time_ns);
    struct on_time worst = unmeasured;
    for (guint i = 0; tallies != NULL && i < tallies->len; i++) {
        const struct job_tally *tally = &g_array_index(tallies, struct job_tally, i);
        worst_update(&worst, totals, tally, deadline_ns);
    }
    for (uint32_t group = 0; tallies != NULL && group < totals->scenario->producer_count; group++)
        if (totals->groups[group].jobs == 0) /* its first job might have entered the queue */
            worst_update(&worst, totals, &totals->groups[group], deadline_ns);
    return worst;
}

double job_totals_spent_ns(const struct job_totals *totals, enum job_state state, double from, double to)
{
    double all = (double)(totals->succeeded + totals->open), before = 0, sum_ns = 0;
    for (size_t octave = 0; octave < G_N_ELEMENTS(totals->octaves); octave++)
        for (size_t i = 0; totals->octaves[octave] != NULL && i < OCTAVE_BINS; i++) {
            const struct life_bin *bin = &totals->octaves[octave][i];
            double taken = MIN(before + bin->count, to * all) - MAX(before, from * all);
            if (taken > 0)
                sum_ns += bin->spent_ns[state] * taken / bin->count;
            before += bin->count;
        }
    return all > 0 ? sum_ns / ((to - from) * all) : NAN;
}
