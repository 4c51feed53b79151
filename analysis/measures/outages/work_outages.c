/* Computes `outage.work` and `availability.work`: the delivery measures, with the stops of failing_work.h and the jobs
 * of unserved_jobs.h added. */
#include "analysis/jobs/totals.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/workers/failing_work.h"
#include "analysis/measures/workers/unserved_jobs.h"

void work_outages_join(const struct recorder *recorder, uint32_t queue, const GArray *outages, const GArray *faults)
{
    struct queue_traffic *traffic = &recorder->traffic[queue];
    struct work_outages *work = &traffic->work;
    const GArray *standstills = traffic->serving.stops[SIDE_DELIVERY].list;
    work->list =
        recorder->failing_work != NULL ? g_array_copy(recorder->failing_work->queues[queue].stops) : periods_new();
    work->parts.list = g_array_copy(work->list);
    work->downtime = g_array_append_vals(g_array_copy(work->list), outages->data, outages->len);
    unserved_periods_join(recorder, queue, UNSERVED_WORK, work->list, &work->parts.list);
    work->has_own = work->list->len > 0;
    if (standstills != NULL)
        g_array_append_vals(work->parts.list, standstills->data, standstills->len);
    periods_unite(work->parts.list);
    periods_unite(g_array_append_vals(work->list, outages->data, outages->len));
    stops_settle(&work->parts, work->list, faults, &traffic->serving.thresholds);
}

struct outages work_periods_listed(const struct recorder *recorder, bool stops)
{
    GArray *all = periods_new();
    bool differs = recorder->failing_work != NULL;
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++)
        differs |= recorder->traffic[queue].work.has_own;
    for (uint32_t queue = 0; differs && queue <= recorder->scenario->queue_count; queue++) {
        const struct work_outages *work = &recorder->traffic[queue].work;
        const GArray *own = stops ? work->parts.list : work->list;
        if (own != NULL)
            g_array_append_vals(all, own->data, own->len);
    }
    periods_unite(all);
    periods_keep_longest(&all, OUTAGES_LISTED);
    return (struct outages){OUTAGES_OF_WORK, true, all};
}

double measured_work_outage(const struct measured_run *run)
{
    bool needs_stops = run->name > 0; /* the clients of a real broker do not see them */
    if (isnan(measured_processing_outage(run)) || (needs_stops && run->recorder->view != VIEW_ALL))
        return NAN;
    struct stops worst = run->traffic->serving.stops[SIDE_DELIVERY];
    struct queue_range queues = measured_queue_range(run);
    for (uint32_t queue = queues.first; queue < queues.end; queue++) {
        const struct stops *own = &run->recorder->traffic[queue].work.parts;
        if (!run->recorder->traffic[queue].work.has_own)
            continue;
        worst.longest_ns = MAX(worst.longest_ns, own->longest_ns);
        bool is_same = own->outage.start_ns == worst.outage.start_ns && own->outage.end_ns == worst.outage.end_ns;
        if (span_ns(own->outage) > span_ns(worst.outage) || (is_same && own->late_ns < worst.late_ns)) {
            worst.outage = own->outage;
            worst.late_ns = own->late_ns;
        }
    }
    const int64_t parts_ns[] = {MAX(span_ns(worst.outage), run->traffic->processing.longest_ns), worst.longest_ns,
                                worst.late_ns};
    return seconds(parts_ns[run->name]);
}

/* Unserved jobs count with their share, and not with their waits: one late job is no downtime for the others. */
double measured_work_uptime(const struct measured_run *run)
{
    if (isnan(measured_processing_outage(run)))
        return NAN;
    g_autoptr(GArray) outages = periods_new();
    struct queue_range queues = measured_queue_range(run);
    for (uint32_t queue = queues.first; queue < queues.end; queue++) {
        const GArray *own = run->recorder->traffic[queue].work.downtime;
        g_array_append_vals(outages, own->data, own->len);
    }
    periods_unite(outages);
    double uptime = load_share_without(run->recorder, periods_in_load_ns(run->recorder, outages));
    return isnan(uptime) ? NAN : fmin(uptime, 1 - unserved_share(run, UNSERVED_WORK));
}

double measured_work_requests(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    if (isnan(measured_processing_outage(run)) || recorder->guest != UINT32_MAX)
        return NAN;
    if (recorder->view != VIEW_ALL) /* a real broker has no `uptime` that could count them */
        return 1 - unserved_share(run, UNSERVED_WORK);
    if (recorder->failing_work == NULL)
        return NAN;
    if (run->traffic == run->all)
        return 1 - ratio((double)recorder->failing_work->given_up, (double)recorder->job_totals->count);
    ptrdiff_t queue = run->traffic - recorder->traffic;
    return 1 - ratio((double)recorder->failing_work->queues[queue].given_up,
                     (double)recorder->job_totals->queues[queue].count);
}

double measured_dependency_stop(const struct measured_run *run)
{
    return seconds(run->recorder->failing_work->dependencies[run->subject].longest_ns[run->name]);
}

/* The last occurrence of a repeating fault cuts nothing short if an earlier one did more harm. */
unsigned work_censoring(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    struct queue_range queues = measured_queue_range(run);
    unsigned censored = 0;
    for (uint32_t queue = queues.first; recorder->failing_work != NULL && queue < queues.end; queue++) {
        const struct queue_traffic *traffic = &recorder->traffic[queue];
        const struct queue_work *work = &recorder->failing_work->queues[queue];
        if (work->censored == 0 || work->censored_ns < traffic->work.parts.longest_ns)
            continue;
        bool is_repaired = traffic->censoring->repair[SIDE_DELIVERY] != REPAIR_NONE;
        censored |= work->censored & (is_repaired ? ~0U : ~(unsigned)CENSORED_BY_REPAIR);
    }
    return censored;
}
