/* Records the jobs of each queue and their waits by window, and decides whether they pile up (overload.h). */
#include "analysis/measures/workers/overload.h"

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/workers/steady_load.h"

enum { WINDOWS = 64, QUARTERS = 4, STRETCH_WINDOWS_MIN = 2 * QUARTERS, JOBS_MIN = 10, JOBS_PER_WORKER = 300 };
#define DEVIATIONS 3    /* chance rarely moves a count by more than this many times its square root */
#define STUCK_SLOPE 0.9 /* a job whose age grows about as fast as the time is stuck, or starved by others */

struct job_counts {
    uint32_t due, started; /* a job that awaits its confirm has not started */
    uint32_t worked_on;    /* with or without a confirm */
    uint32_t shed;         /* removed before a worker started them */
};

struct queue_windows { /* the last window is any time outside the others */
    struct job_counts counts[WINDOWS + 1];
    int64_t oldest_ns[WINDOWS + 1]; /* the highest age of a waiting job */
    int64_t shortest_ns;            /* of all waits: the latency that needs no queueing; 0: none yet */
};

struct overload {
    const struct scenario *scenario;
    int64_t window_ns; /* the windows divide the load phase after the warm-up */
    int32_t faults;    /* active ones */
    int64_t first_fault_ns, last_fault_ns;
    struct queue_windows queues[];
};

static size_t overload_bytes(const struct scenario *scenario)
{
    return sizeof(struct overload) + scenario->queue_count * sizeof(struct queue_windows);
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

static void wait_add(const struct overload *overload, struct queue_windows *queue, int64_t due_ns, int64_t end_ns)
{
    int64_t warm_up_ns = overload->scenario->warm_up_ns;
    if (queue->shortest_ns == 0 || end_ns - due_ns < queue->shortest_ns)
        queue->shortest_ns = MAX(end_ns - due_ns, 1);
    for (uint32_t window = window_at(overload, MAX(due_ns, warm_up_ns)); window < WINDOWS; window++) {
        int64_t window_end_ns = warm_up_ns + (window + 1) * overload->window_ns;
        queue->oldest_ns[window] = MAX(queue->oldest_ns[window], MIN(end_ns, window_end_ns) - due_ns);
        if (end_ns <= window_end_ns)
            return;
    }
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
        struct queue_windows *queue = &overload->queues[slowest->branch->queue];
        int64_t due_ns = part->due_ns + slowest->spent_ns[JOB_DELAYED];
        bool asks = part->due_ns == job->due_ns && overload->scenario->producers[job->source].confirms;
        if (!slowest->branch->required && !asks)
            continue;
        int64_t work_ns = slowest->branch->required ? slowest->started_ns : due_ns;
        int64_t start_ns = MAX(work_ns, asks ? job->confirmed_ns : 0);
        bool is_shed = job->fate != JOB_OPEN && job->fate != JOB_SUCCEEDED && job->fate != JOB_UNROUTABLE;
        queue->counts[window_at(overload, due_ns)].due++;
        queue->counts[window_at(overload, MIN(work_ns, start_ns))].worked_on++;
        if (start_ns != NS_NEVER)
            queue->counts[window_at(overload, start_ns)].started++;
        else if (is_shed && job->fate != JOB_LOST) /* a lost job waited until a fault */
            queue->counts[window_at(overload, job->ended_ns)].shed++;
        wait_add(overload, queue, due_ns, is_shed ? MIN(start_ns, job->ended_ns) : start_ns);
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
        sum = (struct job_counts){sum.due + window->due, sum.started + window->started,
                                  sum.worked_on + window->worked_on, sum.shed + window->shed};
    return sum;
}

struct queue_use {
    double load;     /* 1 is the capacity */
    double overload; /* NAN: the run cannot tell */
};

/* A queue that starts nothing in a quarter has stopped, which is an outage. */
static bool keeps_working(const struct job_counts *windows, struct stretch calm)
{
    bool works = true;
    for (uint32_t quarter = 0; quarter < QUARTERS; quarter++)
        works &= counts_sum(windows, calm.first + calm.length * quarter / QUARTERS,
                            calm.first + calm.length * (quarter + 1) / QUARTERS)
                     .worked_on > 0;
    return works;
}

struct ages {                       /* of the oldest waiting job, as shares of the stretch */
    double first_half, second_half; /* the highest */
    double lasting;                 /* each window of the last quarter has reached it */
};

static struct ages ages_in(const struct overload *overload, const struct queue_windows *queue, struct stretch calm)
{
    struct ages ages = {.lasting = INFINITY};
    for (uint32_t i = 0; i < calm.length; i++) {
        double age = (double)(queue->oldest_ns[calm.first + i] - queue->shortest_ns) /
                     ((double)overload->window_ns * calm.length);
        double *half = i < calm.length / 2 ? &ages.first_half : &ages.second_half;
        *half = fmax(*half, age);
        if (i >= calm.length - calm.length / QUARTERS)
            ages.lasting = fmin(ages.lasting, age);
    }
    return ages;
}

/* Compares the estimate from the scenario with what the run shows. */
static struct queue_use use_observed(const struct overload *overload, uint32_t index, struct steady_load known)
{
    const struct queue_windows *queue = &overload->queues[index];
    struct stretch calm = calm_stretch(overload);
    if (calm.length < STRETCH_WINDOWS_MIN)
        return (struct queue_use){known.estimate, NAN};
    struct job_counts all = counts_sum(queue->counts, calm.first, calm.first + calm.length);
    double by_chance = DEVIATIONS * sqrt((double)all.due + all.started), left_behind = (double)all.due - all.started;
    struct ages ages = ages_in(overload, queue, calm);
    double slope = 2 * (ages.second_half - ages.first_half);
    bool grows = ages.lasting > ages.first_half && keeps_working(queue->counts, calm);
    if (grows && left_behind - all.shed > by_chance) {
        double due = counts_sum(queue->counts, 0, WINDOWS).due;
        double load = (due / WINDOWS) / ((double)MAX(all.started, 1) / calm.length);
        return (struct queue_use){load, fmax(0, 1 - 1 / load)};
    }
    /* The counts miss a bottleneck that only some jobs use. It can be a single worker, whose backlog varies far more
     * than that of a pool, so each worker needs many jobs. */
    bool is_long = all.due >= JOBS_PER_WORKER * fmax(known.workers, 1);
    if (grows && is_long && slope * all.due > by_chance && slope < STUCK_SLOPE)
        return (struct queue_use){1 / (1 - slope), slope};
    double load = known.estimate;
    if (load > FULL_LOAD) {
        double predicted = all.due * (1 - 1 / load) - known.workers;
        if (predicted - left_behind <= by_chance)
            return (struct queue_use){load, NAN};
        load = fmin(1, known.least); /* the workers have kept up, so the estimate was wrong */
    }
    bool has_enough_jobs = all.due == 0 || all.due >= 2 * known.workers + JOBS_MIN;
    bool keeps_up = has_enough_jobs && ages.second_half <= SHORT_WAIT_SHARE && left_behind <= by_chance;
    return (struct queue_use){load, keeps_up ? 0 : NAN};
}

static struct queue_use queue_use(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    if (recorder->scenario->guest != NULL)
        return (struct queue_use){NAN, NAN};
    bool is_consumed = recorder->traffic[run->subject].consumed;
    struct steady_load known = is_consumed ? steady_load_of(recorder->scenario, run->subject) : (struct steady_load){0};
    struct queue_use use = {known.estimate, NAN};
    if (recorder->overload != NULL && recorder->view == VIEW_ALL)
        use = use_observed(recorder->overload, run->subject, known);
    if (known.least > FULL_LOAD && !(use.overload > 0))
        use = (struct queue_use){fmax(use.load, known.least), 1 - 1 / known.least};
    return is_consumed || use.overload > 0 ? use : (struct queue_use){NAN, NAN};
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
