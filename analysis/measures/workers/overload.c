/* Counts the due and the started jobs of each queue by window, and decides whether they pile up (overload.h). */
#include "analysis/measures/workers/overload.h"

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/workers/steady_load.h"

enum { WINDOWS = 64, QUARTERS = 4, STRETCH_WINDOWS_MIN = 2 * QUARTERS };
#define DEVIATIONS 3  /* chance rarely moves a count by more than this many times its square root */
#define LN_THOUSAND 7 /* a healthy backlog rarely exceeds its mean by this factor */

struct job_counts {
    uint32_t due, started;
    uint32_t shed; /* removed before a worker started them */
};

struct overload {
    const struct scenario *scenario;
    int64_t window_ns; /* the windows divide the load phase after the warm-up */
    int32_t faults;    /* active ones */
    int64_t first_fault_ns, last_fault_ns;
    struct job_counts queues[][WINDOWS + 1]; /* the last window is any time outside the others */
};

static size_t overload_bytes(const struct scenario *scenario)
{
    return sizeof(struct overload) + scenario->queue_count * sizeof(struct job_counts[WINDOWS + 1]);
}

static bool load_changes(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool ends = producer->messages != 0 || producer->arrivals == ARRIVALS_TRACE;
        if (producer->stage == 0 && (ends || producer->curve != NULL))
            return true;
    }
    return false;
}

bool overload_is_observable(const struct scenario *scenario)
{
    return !load_changes(scenario) && !scenario->has_autoscaling && scenario->guest == NULL &&
           scenario->broker.name == NULL;
}

struct overload *overload_new(const struct scenario *scenario)
{
    if (!overload_is_observable(scenario))
        return NULL;
    struct overload *overload = g_malloc0(overload_bytes(scenario));
    overload->scenario = scenario;
    overload->window_ns = MAX(1, (scenario->duration_ns - scenario->warm_up_ns) / WINDOWS);
    overload->first_fault_ns = NS_NEVER;
    return overload;
}

struct overload *overload_copy(const struct overload *overload)
{
    return overload != NULL ? g_memdup2(overload, overload_bytes(overload->scenario)) : NULL;
}

/* ---- events ---- */

static uint32_t window_at(const struct overload *overload, int64_t time_ns)
{
    uint64_t since_ns = (uint64_t)(time_ns - overload->scenario->warm_up_ns); /* huge in the warm-up */
    return (uint32_t)MIN(since_ns / (uint64_t)overload->window_ns, WINDOWS);
}

void overload_fault(struct overload *overload, const struct history_event *event)
{
    const struct scenario *scenario = overload->scenario;
    if (event->time_ns >= scenario->duration_ns || fault_is_distance(scenario, &scenario->faults[event->fault]))
        return;
    overload->faults += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    overload->first_fault_ns = MIN(overload->first_fault_ns, event->time_ns);
    overload->last_fault_ns = event->time_ns;
}

/* The groups of a log follow each other, and the slowest one stands for them all. */
static void part_count(struct overload *overload, const struct job_part *part, const struct job_summary *job)
{
    const struct job_task *end = part->tasks + part->route->count;
    for (const struct job_task *task = part->tasks; task < end; task++) {
        const struct job_task *slowest = task;
        while (task + 1 < end && task[1].branch->queue == task->branch->queue) {
            task++;
            slowest = task->started_ns > slowest->started_ns ? task : slowest;
        }
        if (!slowest->branch->required)
            continue;
        struct job_counts *windows = overload->queues[slowest->branch->queue];
        windows[window_at(overload, part->due_ns + slowest->spent_ns[JOB_DELAYED])].due++;
        if (slowest->started_ns != NS_NEVER)
            windows[window_at(overload, slowest->started_ns)].started++;
        else if (job->fate != JOB_OPEN && job->fate != JOB_LOST) /* a lost job waited until a fault */
            windows[window_at(overload, job->ended_ns)].shed++;
    }
}

void overload_job(struct overload *overload, const struct job_record *record, const struct job_summary *job)
{
    for (const struct job_part *part = record->parts; part != NULL; part = part->next)
        part_count(overload, part, job);
}

/* ---- the measure ---- */

struct stretch {
    uint32_t first, length; /* windows */
};

/* The longer of two times: before the first fault, and from the recovery after the last one to the end of the load. */
static struct stretch calm_stretch(const struct overload *overload)
{
    const struct scenario *scenario = overload->scenario;
    struct stretch before = {0, window_at(overload, MAX(overload->first_fault_ns, scenario->warm_up_ns))};
    if (before.length == WINDOWS || overload->faults > 0)
        return before;
    int64_t calm_ns = MAX(overload->last_fault_ns + OVERLOAD_RECOVERY_NS, scenario->warm_up_ns);
    uint32_t first = MIN(window_at(overload, calm_ns) + 1, WINDOWS);
    return WINDOWS - first > before.length ? (struct stretch){first, WINDOWS - first} : before;
}

static struct job_counts counts_sum(const struct job_counts *windows, uint32_t first, uint32_t end)
{
    struct job_counts sum = {0};
    for (const struct job_counts *window = windows + first; window < windows + end; window++)
        sum = (struct job_counts){sum.due + window->due, sum.started + window->started, sum.shed + window->shed};
    return sum;
}

struct queue_use {
    double load;     /* 1 is the capacity */
    double overload; /* NAN: the run cannot tell */
};

/* A queue that starts nothing in a quarter has stopped, which is an outage. */
static bool backlog_grows(const struct job_counts *windows, struct stretch calm)
{
    bool grows = true;
    for (uint32_t quarter = 0; quarter < QUARTERS; quarter++) {
        struct job_counts part = counts_sum(windows, calm.first + calm.length * quarter / QUARTERS,
                                            calm.first + calm.length * (quarter + 1) / QUARTERS);
        grows &= part.due > part.started + part.shed && part.started > 0;
    }
    return grows;
}

/* Compares the estimate from the scenario with what the run shows. */
static struct queue_use use_observed(const struct overload *overload, uint32_t queue, struct steady_load known)
{
    const struct job_counts *windows = overload->queues[queue];
    struct stretch calm = calm_stretch(overload);
    if (calm.length < STRETCH_WINDOWS_MIN)
        return (struct queue_use){known.estimate, NAN};
    struct job_counts all = counts_sum(windows, calm.first, calm.first + calm.length);
    double by_chance = DEVIATIONS * sqrt((double)all.due + all.started), left_behind = (double)all.due - all.started;
    bool grows = backlog_grows(windows, calm);
    if (grows && left_behind - all.shed > by_chance) {
        double due = counts_sum(windows, 0, WINDOWS).due;
        double load = (due / WINDOWS) / ((double)all.started / calm.length);
        return (struct queue_use){load, fmax(0, 1 - 1 / load)};
    }
    double load = known.estimate;
    if (load > FULL_LOAD) {
        double predicted = all.due * (1 - 1 / load) - known.workers;
        if (predicted - left_behind <= by_chance)
            return (struct queue_use){load, NAN};
        load = fmin(1, known.least); /* the workers have kept up, so the estimate was wrong */
    } else if (grows && left_behind - all.shed > known.workers * (1 + LN_THOUSAND * load / fmax(1 - load, 1e-3))) {
        return (struct queue_use){(double)all.due / all.started, NAN};
    }
    return (struct queue_use){load, left_behind > by_chance ? NAN : 0};
}

static struct queue_use queue_use(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    if (!recorder->traffic[run->subject].consumed || recorder->scenario->guest != NULL)
        return (struct queue_use){NAN, NAN};
    struct steady_load known = steady_load_of(recorder->scenario, run->subject);
    struct queue_use use = {known.estimate, NAN};
    if (recorder->overload != NULL && recorder->view == VIEW_ALL)
        use = use_observed(recorder->overload, run->subject, known);
    if (known.least > FULL_LOAD && !(use.overload > 0))
        use = (struct queue_use){fmax(use.load, known.least), 1 - 1 / known.least};
    return use;
}

double measured_queue_overload(const struct measured_run *run)
{
    return queue_use(run).overload;
}

double measured_queue_load(const struct measured_run *run)
{
    return queue_use(run).load;
}

double measured_load(const struct measured_run *run)
{
    struct measured_run own = *run;
    double worst = NAN;
    for (own.subject = 0; own.subject < run->recorder->scenario->queue_count; own.subject++)
        worst = fmax(worst, measured_queue_load(&own));
    return worst;
}

/* The worst queue decides. The run keeps up only if each of its queues is known to. */
double measured_overload(const struct measured_run *run)
{
    struct measured_run own = *run;
    double worst = NAN;
    bool all_known = true;
    for (own.subject = 0; own.subject < run->recorder->scenario->queue_count; own.subject++) {
        double share = measured_queue_overload(&own);
        all_known &= !isnan(share) || !run->recorder->traffic[own.subject].consumed;
        worst = fmax(worst, share);
    }
    return worst > 0 || all_known ? worst : NAN;
}
