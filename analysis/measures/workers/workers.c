/* Integrates the number of running workers over time. */
#include "analysis/measures/workers/workers.h"

#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"

static struct worker_usage usage_until(const struct recorder *recorder, size_t group, int64_t now_ns)
{
    struct worker_usage usage = recorder->workers[group];
    uint32_t running = recorder->scenario->consumers[group].count - usage.down;
    if (now_ns > usage.changed_ns)
        usage.peak = MAX(usage.peak, running);
    usage.total_s += running * seconds(MAX(0, MIN(now_ns, recorder->scenario->duration_ns) - usage.changed_ns));
    usage.changed_ns = now_ns;
    return usage;
}

void workers_observed(struct recorder *recorder, int64_t now_ns, const struct observation *seen)
{
    if (!recorder->scenario->has_autoscaling || seen->actor < recorder->nodes)
        return;
    struct producer_record *worker = &recorder->producers[seen->actor - recorder->nodes];
    if (worker->consumes == NULL || worker->consumes->autoscale == NULL)
        return;
    size_t group = (size_t)(worker->consumes - recorder->scenario->consumers);
    int change = seen->kind == OBSERVE_CRASHED ? 1 : -1;
    recorder->workers[group] = usage_until(recorder, group, now_ns);
    recorder->workers[group].down += (uint32_t)change;
    recorder->workers[group].interrupted += seen->kind == OBSERVE_CRASHED && worker->work.works;
    waits_client_blocked(worker, change, now_ns);
}

/* A member of a log's group can exit with polled records that it has not started, so its count is unknown. */
double measured_interrupted_jobs(const struct measured_run *run)
{
    const struct scenario_consumer *group = &run->recorder->scenario->consumers[run->subject];
    bool known = group->autoscale != NULL && !run->recorder->scenario->queues[group->queue].is_log;
    return known ? (double)run->recorder->workers[run->subject].interrupted : NAN;
}

double measured_peak_workers(const struct measured_run *run)
{
    bool scales = run->recorder->scenario->consumers[run->subject].autoscale != NULL;
    return scales ? (double)usage_until(run->recorder, run->subject, run->recorder->end_ns).peak : NAN;
}

double measured_worker_time(const struct measured_run *run)
{
    bool scales = run->recorder->scenario->consumers[run->subject].autoscale != NULL;
    return scales ? usage_until(run->recorder, run->subject, run->recorder->end_ns).total_s : NAN;
}
