/* Adds up the attempts of each consumer group and the calls of each dependency, by window (attempt_usage.h). */
#include "analysis/measures/workers/attempt_usage.h"

#include "analysis/measures/measures_parts.h"
#include "models/base/check.h"

#define SATURATED 0.95

enum { WORKER_SUCCEEDED = 1 << USAGE_LEVELS }; /* its last attempt did, but the worker can still reject the message */

static uint32_t usage_count(const struct scenario *scenario)
{
    return scenario->consumer_count + scenario->dependency_count;
}

static bool groups_compete(const struct scenario *scenario, uint32_t one, uint32_t other)
{
    const struct scenario_consumer *first = &scenario->consumers[one], *second = &scenario->consumers[other];
    return first->queue == second->queue && first->member.number == second->member.number;
}

/* Only the simulator reports when a worker begins a job. */
static bool balances_load(const struct scenario *scenario)
{
    for (uint32_t one = 0; one < scenario->consumer_count; one++)
        for (uint32_t other = 0; other < one; other++)
            if (groups_compete(scenario, one, other))
                return scenario->guest == NULL && scenario->broker.name == NULL;
    return false;
}

struct attempt_usage *attempt_usage_new(const struct scenario *scenario, uint32_t actors)
{
    if (!scenario->has_job_settings && scenario->dependency_count == 0 && !balances_load(scenario))
        return NULL;
    struct attempt_usage *usage = g_new(struct attempt_usage, 1);
    *usage = (struct attempt_usage){.scenario = scenario,
                                    .window_ns = MAX(1, (scenario->duration_ns - scenario->warm_up_ns) / USAGE_WINDOWS),
                                    .calm = 1,
                                    .groups = g_new0(struct usage, usage_count(scenario)),
                                    .workers = g_new0(uint8_t, actors),
                                    .actors = actors};
    usage->dependencies = usage->groups + scenario->consumer_count;
    return usage;
}

struct attempt_usage *attempt_usage_copy(const struct attempt_usage *usage)
{
    if (usage == NULL)
        return NULL;
    struct attempt_usage *copy = g_memdup2(usage, sizeof *usage);
    copy->groups = g_memdup2(usage->groups, usage_count(usage->scenario) * sizeof *usage->groups);
    copy->dependencies = copy->groups + usage->scenario->consumer_count;
    copy->workers = g_memdup2(usage->workers, usage->actors);
    return copy;
}

void attempt_usage_free(struct attempt_usage *usage)
{
    if (usage == NULL)
        return;
    g_free(usage->groups);
    g_free(usage->workers);
    g_free(usage);
}

/* ---- windows ---- */

static uint32_t window_at(const struct attempt_usage *usage, int64_t time_ns)
{
    int64_t since_ns = time_ns - usage->scenario->warm_up_ns;
    return since_ns < 0 ? 0 : 1 + (uint32_t)MIN(since_ns / usage->window_ns, USAGE_WINDOWS);
}

static void levels_add(struct usage *one, uint32_t window, int64_t now_ns)
{
    for (enum usage_counter level = 0; level < USAGE_LEVELS; level++)
        one->sums[window][level] += (double)one->levels[level] * (double)(now_ns - one->since_ns);
    one->since_ns = now_ns;
}

static void windows_advance(struct attempt_usage *usage, int64_t now_ns)
{
    for (; usage->window <= USAGE_WINDOWS; usage->window++) {
        int64_t end_ns = usage->scenario->warm_up_ns + usage->window * usage->window_ns;
        if (now_ns < end_ns)
            return;
        for (uint32_t i = 0; i < usage_count(usage->scenario); i++)
            levels_add(&usage->groups[i], usage->window, end_ns);
    }
}

double usage_sum(const struct usage *usage, enum usage_counter counter, uint32_t first, uint32_t last)
{
    double sum = 0;
    for (uint32_t window = first; window <= last; window++)
        sum += usage->sums[window][counter];
    return sum;
}

/* ---- workers ---- */

/* NULL: the actor is no worker. */
static struct usage *group_of(const struct recorder *recorder, uint32_t actor)
{
    uint32_t client = actor - recorder->nodes;
    const struct scenario_consumer *group = client < recorder->clients ? recorder->producers[client].consumes : NULL;
    return group != NULL ? &recorder->usage->groups[group - recorder->scenario->consumers] : NULL;
}

/* The sums of the worker's group in the current window. */
static double *worker_sums(const struct recorder *recorder, uint32_t actor)
{
    struct usage *group = group_of(recorder, actor);
    CHECK(group != NULL);
    return group->sums[recorder->usage->window];
}

static void worker_set(const struct recorder *recorder, uint32_t actor, unsigned bits, int64_t now_ns)
{
    struct usage *group = group_of(recorder, actor);
    if (group == NULL)
        return;
    levels_add(group, recorder->usage->window, now_ns);
    for (enum usage_counter level = 0; level < USAGE_LEVELS; level++)
        group->levels[level] += (int)(bits >> level & 1) - (recorder->usage->workers[actor] >> level & 1);
    recorder->usage->workers[actor] = (uint8_t)bits;
}

/* A message without a record has succeeded before. */
static bool is_repeated(const struct recorder *recorder, const struct transition *start)
{
    const struct scenario_consumer *group = recorder->producers[start->actor - recorder->nodes].consumes;
    const struct job_task *task = job_task_find(recorder->jobs, &start->message, group->queue, group->member.number);
    return task == NULL || task->done || task->attempts > 0;
}

static void transition_count(const struct recorder *recorder, const struct transition *transition, int64_t now_ns)
{
    double *sums = worker_sums(recorder, transition->actor);
    enum transition_kind kind = transition->kind;
    sums[USAGE_BEGUN] += (kind == TRANSITION_START) - (kind == TRANSITION_POSTPONEMENT);
    if (kind == TRANSITION_START || kind == TRANSITION_BACKOFF) {
        bool repeats = kind == TRANSITION_BACKOFF || is_repeated(recorder, transition);
        worker_set(recorder, transition->actor, 1u << USAGE_BUSY | (unsigned)repeats << USAGE_REPEATING, now_ns);
    } else if (kind == TRANSITION_INTERRUPTION || kind == TRANSITION_POSTPONEMENT) {
        worker_set(recorder, transition->actor, 0, now_ns);
    } else if (kind == TRANSITION_FAILURE || kind == TRANSITION_DISCARD) {
        sums[USAGE_REJECTED] += recorder->usage->workers[transition->actor] == WORKER_SUCCEEDED;
        if (!recorder->scenario->has_job_settings) /* no event reports its attempt */
            worker_set(recorder, transition->actor, 0, now_ns);
    }
}

static void attempt_count(const struct recorder *recorder, const struct history_event *event)
{
    double *sums = worker_sums(recorder, event->actor);
    enum attempt_outcome outcome = event->attempt->outcome;
    sums[USAGE_TIMED_OUT] += outcome == ATTEMPT_TIMED_OUT;
    sums[USAGE_CALL_FAILED] += outcome == ATTEMPT_CALL_FAILED;
    sums[USAGE_REJECTED] += outcome == ATTEMPT_REJECTED;
    sums[USAGE_REFUSED] += outcome == ATTEMPT_REJECTED && !event->attempt->is_retried;
    worker_set(recorder, event->actor, outcome == ATTEMPT_SUCCEEDED ? WORKER_SUCCEEDED : 0, event->time_ns);
}

/* ---- events ---- */

static void call_count(struct attempt_usage *usage, const struct call_report *call, int64_t now_ns)
{
    struct usage *dependency = &usage->dependencies[call->dependency];
    double *sums = dependency->sums[usage->window];
    bool refused = call->change == CALL_FOUND_FULL || call->change == CALL_FOUND_DOWN;
    int64_t ended = call->change == CALLS_KILLED ? dependency->open : call->change == CALL_WAITED_TOO_LONG;
    levels_add(dependency, usage->window, now_ns);
    dependency->levels[USAGE_BUSY] = call->running;
    dependency->levels[USAGE_WAITING] = call->waiting;
    dependency->waiting_max = MAX(dependency->waiting_max, call->waiting);
    dependency->open += call->change == CALL_ACCEPTED;
    dependency->open -= ended + (call->change == CALL_ANSWERED || call->change == CALL_WASTED);
    sums[USAGE_BEGUN] += refused || call->change == CALL_ACCEPTED;
    sums[USAGE_CALL_FAILED] += (double)(refused + ended);
    sums[USAGE_ANSWERED] += call->change == CALL_ANSWERED;
    sums[USAGE_WASTED] += call->change == CALL_WASTED;
}

static void fault_count(struct attempt_usage *usage, const struct history_event *event)
{
    if (usage->window > USAGE_WINDOWS || fault_is_distance(usage->scenario, &usage->scenario->faults[event->fault]))
        return;
    usage->faults += event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    usage->calm = 1 + (usage->faults > 0 ? USAGE_WINDOWS : usage->window);
}

void attempt_usage_event(const struct recorder *recorder, const struct history_event *event)
{
    struct attempt_usage *usage = recorder->usage;
    const struct observation *seen = event->kind == HISTORY_OBSERVED ? event->observation : NULL;
    windows_advance(usage, event->time_ns);
    if (event->kind == HISTORY_TRANSITION)
        transition_count(recorder, event->transition, event->time_ns);
    else if (event->kind == HISTORY_ATTEMPT)
        attempt_count(recorder, event);
    else if (event->kind == HISTORY_CALL)
        call_count(usage, event->call, event->time_ns);
    else if (seen != NULL && (seen->kind == OBSERVE_CRASHED || seen->kind == OBSERVE_STARTED))
        worker_set(recorder, seen->actor, seen->kind == OBSERVE_CRASHED ? 1u << USAGE_DOWN : 0, event->time_ns);
    else if (seen != NULL && seen->kind == OBSERVE_COMPLETED && !usage->scenario->has_job_settings)
        worker_set(recorder, seen->actor, 0, event->time_ns);
    else if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS)
        fault_count(usage, event);
    else if (event->kind == HISTORY_PHASE)
        for (uint32_t i = 0; i < usage_count(usage->scenario); i++)
            levels_add(&usage->groups[i], usage->window, event->time_ns);
}

void attempt_usage_job(struct attempt_usage *usage, const struct job_record *job)
{
    const struct scenario *scenario = usage->scenario;
    for (const struct job_part *part = job->parts; part != NULL; part = part->next)
        for (const struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++) {
            uint32_t group = 0;
            while (group < scenario->consumer_count && scenario->consumers[group].queue != task->branch->queue)
                group++;
            if (!task->branch->required || group == scenario->consumer_count)
                continue;
            usage->groups[group].sums[window_at(usage, part->due_ns)][USAGE_DUE]++;
            usage->groups[group].sums[window_at(usage, task->worked_ns)][USAGE_WORKED]++;
        }
}

/* ---- measures ---- */

static double utilisation(const struct recorder *recorder, const struct usage *one, uint32_t places)
{
    int64_t load_ns =
        MIN(recorder->end_ns - recorder->scenario->warm_up_ns, USAGE_WINDOWS * recorder->usage->window_ns);
    return ratio(usage_sum(one, USAGE_BUSY, 1, USAGE_WINDOWS),
                 (double)load_ns * places - usage_sum(one, USAGE_DOWN, 1, USAGE_WINDOWS));
}

static double group_utilisation(const struct recorder *recorder, uint32_t group)
{
    return utilisation(recorder, &recorder->usage->groups[group], recorder->scenario->consumers[group].count);
}

double measured_worker_utilisation(const struct measured_run *run)
{
    return run->recorder->scenario->has_job_settings ? group_utilisation(run->recorder, run->subject) : NAN;
}

double measured_busy_share(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    bool applies = recorder->usage != NULL && !recorder->scenario->has_job_settings;
    return applies ? group_utilisation(recorder, run->subject) : NAN;
}

double measured_work_share(const struct measured_run *run)
{
    const struct attempt_usage *usage = run->recorder->usage;
    double begun = 0;
    uint32_t groups = 0;
    for (uint32_t group = 0; usage != NULL && group < usage->scenario->consumer_count; group++)
        if (groups_compete(usage->scenario, group, run->subject)) {
            begun += usage_sum(&usage->groups[group], USAGE_BEGUN, 1, USAGE_SLOTS - 1);
            groups++;
        }
    return groups > 1 ? ratio(usage_sum(&usage->groups[run->subject], USAGE_BEGUN, 1, USAGE_SLOTS - 1), begun) : NAN;
}

double measured_repeat_share(const struct measured_run *run)
{
    if (!run->recorder->scenario->has_job_settings)
        return NAN;
    const struct usage *group = &run->recorder->usage->groups[run->subject];
    return ratio(usage_sum(group, USAGE_REPEATING, 1, USAGE_WINDOWS), usage_sum(group, USAGE_BUSY, 1, USAGE_WINDOWS));
}

double measured_failed_attempts(const struct measured_run *run)
{
    if (!run->recorder->scenario->has_job_settings)
        return NAN;
    return usage_sum(&run->recorder->usage->groups[run->subject], USAGE_TIMED_OUT + run->name, 0, USAGE_SLOTS - 1);
}

double measured_dependency_utilisation(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    return utilisation(recorder, &recorder->usage->dependencies[run->subject],
                       recorder->scenario->dependencies[run->subject].concurrency);
}

double measured_calls(const struct measured_run *run)
{
    static const enum usage_counter counters[] = {USAGE_BEGUN, USAGE_CALL_FAILED, USAGE_WASTED};
    const struct usage *dependency = &run->recorder->usage->dependencies[run->subject];
    return run->name < G_N_ELEMENTS(counters) ? usage_sum(dependency, counters[run->name], 0, USAGE_SLOTS - 1)
                                              : (double)dependency->waiting_max;
}

double measured_saturation(const struct measured_run *run)
{
    const struct attempt_usage *usage = run->recorder->usage;
    double full_ns = SATURATED * (double)usage->window_ns * usage->scenario->dependencies[run->subject].concurrency;
    int64_t windows = 0;
    for (uint32_t window = 1; window <= USAGE_WINDOWS; window++)
        windows += usage->dependencies[run->subject].sums[window][USAGE_BUSY] >= full_ns;
    return full_ns > 0 ? seconds(windows * usage->window_ns) : NAN;
}
