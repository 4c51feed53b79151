/* Follows the calls of each queue to each dependency, and records when they stopped (failing_work.h). */
#include "analysis/measures/workers/failing_work.h"

#define ONE_IN_A_MILLION (UINT64_MAX - UINT64_MAX / 1000000)
#define NO_SPAN ((struct time_span){-1, -1})

/* ---- life cycle ---- */

static size_t flow_count(const struct failing_work *work)
{
    return (size_t)work->scenario->consumer_count * (work->own_work + 1);
}

static uint32_t team_of(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    const struct scenario_consumer *first = scenario->consumers;
    while (first->queue != consumer->queue || first->member.number != consumer->member.number)
        first++;
    return (uint32_t)(first - scenario->consumers);
}

struct failing_work *failing_work_new(const struct recorder *recorder)
{
    const struct scenario *scenario = recorder->scenario;
    if (scenario->dependency_count == 0)
        return NULL;
    struct failing_work *work = g_new(struct failing_work, 1);
    *work = (struct failing_work){scenario, scenario->dependency_count, .clients = recorder->clients};
    work->dependencies = g_new(struct dependency_health, work->own_work + 1);
    for (uint32_t i = 0; i <= work->own_work; i++)
        work->dependencies[i] = (struct dependency_health){.halted = NO_SPAN, .impaired = NO_SPAN};
    work->flows = g_new(struct call_flow, flow_count(work));
    for (size_t i = 0; i < flow_count(work); i++)
        work->flows[i] = (struct call_flow){.calling = NO_SPAN, .failing = NO_SPAN};
    work->workers = g_new0(struct worker_call, work->clients);
    for (uint32_t client = 0; client < work->clients; client++) {
        const struct scenario_consumer *consumer = recorder->producers[client].consumes;
        work->workers[client].team = consumer != NULL ? team_of(scenario, consumer) : 0;
        work->workers[client].dependency = work->own_work;
    }
    work->queues = g_new0(struct queue_work, scenario->queue_count + 1);
    for (uint32_t queue = 0; queue <= scenario->queue_count; queue++)
        work->queues[queue].stops = periods_new();
    for (uint32_t group = 0; group < scenario->consumer_count; group++) {
        const struct scenario_consumer *consumer = &scenario->consumers[group];
        int64_t deadline_ns = recorder->traffic[consumer->queue].serving.thresholds.deadline_ns;
        int64_t *patience_ns = &work->queues[consumer->queue].patience_ns;
        *patience_ns = MAX(*patience_ns, ns_later(deadline_ns, job_longest_ns(scenario, consumer, ONE_IN_A_MILLION)));
    }
    return work;
}

struct failing_work *failing_work_copy(const struct failing_work *work)
{
    if (work == NULL)
        return NULL;
    struct failing_work *copy = g_memdup2(work, sizeof *work);
    copy->dependencies = g_memdup2(work->dependencies, (work->own_work + 1) * sizeof *work->dependencies);
    copy->flows = g_memdup2(work->flows, flow_count(work) * sizeof *work->flows);
    copy->workers = g_memdup2(work->workers, work->clients * sizeof *work->workers);
    copy->queues = g_memdup2(work->queues, (work->scenario->queue_count + 1) * sizeof *work->queues);
    for (uint32_t queue = 0; queue <= work->scenario->queue_count; queue++)
        copy->queues[queue].stops = g_array_copy(work->queues[queue].stops);
    return copy;
}

void failing_work_free(struct failing_work *work)
{
    if (work == NULL)
        return;
    for (uint32_t queue = 0; queue <= work->scenario->queue_count; queue++)
        g_array_unref(work->queues[queue].stops);
    g_free(work->dependencies);
    g_free(work->flows);
    g_free(work->workers);
    g_free(work->queues);
    g_free(work);
}

/* ---- stops ---- */

static struct call_flow *flow_of(const struct failing_work *work, uint32_t team, uint32_t dependency)
{
    return &work->flows[(size_t)team * (work->own_work + 1) + dependency];
}

struct stop {
    uint32_t team, dependency;
    enum trouble trouble;
    struct time_span span;
    int64_t seen_over_ns; /* when the run showed that it was over; NS_NEVER: it did not */
};

static unsigned stop_censoring(const struct recorder *recorder, const struct stop *stop)
{
    int64_t load_end_ns = recorder->scenario->duration_ns;
    if (stop->seen_over_ns == NS_NEVER && stop->span.end_ns == recorder->end_ns)
        return CENSORED_BY_RUN_END;
    bool outlasts_load = stop->span.start_ns < load_end_ns && stop->seen_over_ns >= load_end_ns;
    if (outlasts_load && recorder->scenario->heal && stop->trouble != TROUBLE_BUSY)
        return CENSORED_BY_REPAIR;
    return outlasts_load && stop->trouble == TROUBLE_BUSY ? CENSORED_BY_LOAD_END : 0;
}

/* Has no effect if the stop is too short. */
static void stop_add(const struct recorder *recorder, struct stop stop)
{
    uint32_t index = recorder->scenario->consumers[stop.team].queue;
    struct queue_work *queue = &recorder->failing_work->queues[index];
    int64_t least_ns = recorder->traffic[index].serving.thresholds.least_ns;
    stop.span.start_ns = MAX(stop.span.start_ns, recorder->scenario->warm_up_ns);
    if (span_ns(stop.span) < least_ns || (stop.trouble == TROUBLE_BUSY && span_ns(stop.span) <= queue->patience_ns))
        return;
    periods_add(queue->stops, stop.span.start_ns, stop.span.end_ns);
    struct dependency_health *health = &recorder->failing_work->dependencies[stop.dependency];
    health->longest_ns[stop.trouble] = MAX(health->longest_ns[stop.trouble], span_ns(stop.span));
    unsigned censored = stop_censoring(recorder, &stop);
    if (censored == 0)
        return;
    queue->censored |= censored;
    bool repeats = stop.trouble != TROUBLE_BUSY && health->repeats;
    queue->censored_ns = MAX(queue->censored_ns, repeats ? span_ns(stop.span) : NS_NEVER);
}

/* The dependency serves again, or the run ends. */
static void halt_end(const struct recorder *recorder, uint32_t dependency, int64_t now_ns, int64_t seen_over_ns)
{
    const struct dependency_health *health = &recorder->failing_work->dependencies[dependency];
    struct time_span halted = {health->halted.start_ns, now_ns};
    for (uint32_t team = 0; team < recorder->scenario->consumer_count; team++)
        if (flow_of(recorder->failing_work, team, dependency)->calling.end_ns >= halted.start_ns)
            stop_add(recorder, (struct stop){team, dependency, health->halt, halted, seen_over_ns});
}

/* Records how long the open calls have gone without a success, unless a halt explains that. */
static void hang_end(const struct recorder *recorder, uint32_t team, uint32_t dependency, int64_t now_ns,
                     int64_t seen_over_ns)
{
    const struct dependency_health *health = &recorder->failing_work->dependencies[dependency];
    const struct call_flow *flow = flow_of(recorder->failing_work, team, dependency);
    struct time_span hung = {MAX(flow->calling.start_ns, flow->succeeded_ns), now_ns};
    if (health->halts == 0)
        hung.start_ns = MAX(hung.start_ns, health->halted.end_ns);
    else
        hung.end_ns = health->halted.start_ns;
    if (flow->open > 0 && health->impaired.end_ns >= hung.start_ns)
        stop_add(recorder, (struct stop){team, dependency, TROUBLE_BUSY, hung, seen_over_ns});
}

static void failures_end(const struct recorder *recorder, uint32_t team, uint32_t dependency, int64_t seen_over_ns)
{
    struct call_flow *flow = flow_of(recorder->failing_work, team, dependency);
    stop_add(recorder, (struct stop){team, dependency, TROUBLE_BUSY, flow->failing, seen_over_ns});
    flow->failing = NO_SPAN;
}

/* ---- events ---- */

static void call_close(const struct recorder *recorder, struct worker_call *worker, int64_t now_ns)
{
    struct failing_work *work = recorder->failing_work;
    if (worker->dependency == work->own_work)
        return;
    struct call_flow *flow = flow_of(work, worker->team, worker->dependency);
    hang_end(recorder, worker->team, worker->dependency, now_ns, now_ns);
    span_track(&flow->calling, --flow->open > 0, now_ns);
    worker->dependency = work->own_work;
}

static void impairment_track(struct dependency_health *health, int64_t now_ns)
{
    span_track(&health->impaired, health->halts + health->slowdowns > 0 || health->has_line, now_ns);
}

static void call_changed(const struct recorder *recorder, const struct history_event *event)
{
    struct failing_work *work = recorder->failing_work;
    const struct call_report *call = event->call;
    struct dependency_health *health = &work->dependencies[call->dependency];
    health->has_line = call->waiting > 0 || call->change == CALL_FOUND_FULL;
    impairment_track(health, event->time_ns);
    if (call->change != CALL_ACCEPTED && call->change != CALL_FOUND_FULL && call->change != CALL_FOUND_DOWN)
        return;
    struct worker_call *worker = &work->workers[event->actor - recorder->nodes];
    call_close(recorder, worker, event->time_ns);
    *worker = (struct worker_call){worker->team, call->dependency, event->time_ns};
    struct call_flow *flow = flow_of(work, worker->team, call->dependency);
    span_track(&flow->calling, ++flow->open > 0, event->time_ns);
}

/* A job that its worker rejects has still been served by its dependency. */
static void attempt_ended(const struct recorder *recorder, const struct history_event *event)
{
    struct failing_work *work = recorder->failing_work;
    const struct producer_record *client = &recorder->producers[event->actor - recorder->nodes];
    struct worker_call *worker = &work->workers[event->actor - recorder->nodes];
    uint32_t dependency = worker->dependency;
    const struct dependency_health *health = &work->dependencies[dependency];
    struct call_flow *flow = flow_of(work, worker->team, dependency);
    bool failed = event->attempt->outcome == ATTEMPT_TIMED_OUT || event->attempt->outcome == ATTEMPT_CALL_FAILED;
    bool has_cause = failed && (health->impaired.end_ns >= worker->since_ns || client->hindrances > 0);
    call_close(recorder, worker, event->time_ns);
    if (!failed) {
        failures_end(recorder, worker->team, dependency, event->time_ns);
        failures_end(recorder, worker->team, work->own_work, event->time_ns);
        flow->succeeded_ns = event->time_ns;
    } else if (has_cause && health->halted.end_ns < worker->since_ns) {
        flow->failing.start_ns = flow->failing.start_ns < 0 ? event->time_ns : flow->failing.start_ns;
        flow->failing.end_ns = event->time_ns;
    }
    struct job_task *task = job_task_find(recorder->jobs, &event->attempt->message, client->consumes->queue,
                                          client->consumes->member.number);
    if (task == NULL)
        return;
    task->thwarted = has_cause;
    if (has_cause) /* the job is back where it was, so it still counts as waiting (overload.h) */
        task->started_ns = NS_NEVER;
}

static void fault_changed(const struct recorder *recorder, const struct history_event *event)
{
    const struct scenario_fault *fault = &recorder->scenario->faults[event->fault];
    if (fault->target.kind != SELECT_DEPENDENCY)
        return;
    struct dependency_health *health = &recorder->failing_work->dependencies[fault->target.client];
    int change = event->kind == HISTORY_FAULT_BEGINS ? 1 : -1;
    if (fault->kind->slows != FAULT_SLOWS_NOTHING) {
        health->slowdowns += change;
    } else {
        if (health->halts == 0) {
            health->halt = fault->kind->fails_calls ? TROUBLE_DOWN : TROUBLE_PAUSED;
            health->repeats = fault->recurring && fault->ends;
        }
        health->halts += change;
        span_track(&health->halted, health->halts > 0, event->time_ns);
        if (health->halts == 0)
            halt_end(recorder, fault->target.client, event->time_ns, event->time_ns);
    }
    impairment_track(health, event->time_ns);
}

void failing_work_end(const struct recorder *recorder)
{
    const struct failing_work *work = recorder->failing_work;
    for (uint32_t dependency = 0; dependency <= work->own_work; dependency++) {
        if (work->dependencies[dependency].halts > 0)
            halt_end(recorder, dependency, recorder->end_ns, NS_NEVER);
        for (uint32_t team = 0; team < recorder->scenario->consumer_count; team++) {
            hang_end(recorder, team, dependency, recorder->end_ns, NS_NEVER);
            failures_end(recorder, team, dependency, NS_NEVER);
        }
    }
}

void failing_work_event(const struct recorder *recorder, const struct history_event *event)
{
    uint32_t interrupted = UINT32_MAX;
    if (event->kind == HISTORY_CALL)
        call_changed(recorder, event);
    else if (event->kind == HISTORY_ATTEMPT)
        attempt_ended(recorder, event);
    else if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS)
        fault_changed(recorder, event);
    else if (event->kind == HISTORY_TRANSITION && event->transition->kind == TRANSITION_INTERRUPTION)
        interrupted = event->transition->actor;
    else if (event->kind == HISTORY_OBSERVED && event->observation->kind == OBSERVE_CRASHED)
        interrupted = event->observation->actor;
    if (interrupted - recorder->nodes < recorder->clients)
        call_close(recorder, &recorder->failing_work->workers[interrupted - recorder->nodes], event->time_ns);
}

void failing_work_job(struct failing_work *work, const struct job_record *record, const struct job_summary *job)
{
    if (job->fate == JOB_SUCCEEDED || job->fate == JOB_OPEN || job->due_ns < work->scenario->warm_up_ns)
        return;
    uint32_t counted = UINT32_MAX; /* the groups of a log follow each other */
    for (const struct job_part *part = record->parts; part != NULL; part = part->next)
        for (const struct job_task *task = part->tasks; task < part->tasks + part->route->count; task++)
            if (task->thwarted && !task->done && task->branch->queue != counted) {
                counted = task->branch->queue;
                work->queues[counted].given_up++;
            }
    work->given_up += counted != UINT32_MAX;
}
