/* Measures `outage.processing`: the periods in which messages waited too long to be processed. Reports show it as the
 * outage of delivery. The narrower `outage.delivery` ends when a message first reaches a consumer, or leaves its queue.
 * But work also waits in the buffer of a consumer, as dead letters, and while a TTL or a length limit removes messages
 * that no consumer takes. This file collects these waits, and joins them with `outage.delivery` at the end of the
 * run. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/outages.h"
#include "analysis/measures/workers/failing_work.h"
#include "analysis/measures/workers/unserved_jobs.h"

void processing_waited(const struct recorder *recorder, struct queue_traffic *traffic, const struct serving *consumers,
                       struct time_span wait)
{
    struct processing *processing = &traffic->processing;
    wait = (struct time_span){MAX(wait.start_ns, recorder->scenario->warm_up_ns), wait_end_ns(recorder, wait.end_ns)};
    if (!wait_stood_still(traffic, consumers, wait) && span_ns(wait) < traffic->serving.thresholds.min_length_ns)
        return;
    if (processing->waits == NULL)
        processing->waits = periods_new();
    periods_add(processing->waits, wait.start_ns, wait.end_ns);
    processing->last_ns = MAX(processing->last_ns, wait.end_ns);
}

/* A TTL or a length limit cuts each wait short. So the messages that it removes while no consumer works form one. */
void processing_removed(const struct recorder *recorder, struct queue_traffic *traffic, int64_t since_ns,
                        int64_t now_ns)
{
    const struct serving *serving = &traffic->serving;
    struct processing *processing = &traffic->processing;
    if (since_ns == NS_NEVER || serving->working > 0 || !delivery_is_measured(recorder, traffic))
        return;
    int64_t idle_ns = MAX(serving->spare.idle_since_ns, serving->subscribed_ns);
    if (processing->removed_ns <= idle_ns)
        processing->removing_since_ns = MAX(since_ns, idle_ns);
    processing->removed_ns = now_ns;
    processing_waited(recorder, traffic, serving, (struct time_span){processing->removing_since_ns, now_ns});
}

static int64_t load_end_ns(const struct recorder *recorder)
{
    return MIN(recorder->scenario->duration_ns, recorder->waits_end_ns > 0 ? recorder->waits_end_ns : recorder->end_ns);
}

int64_t periods_in_load_ns(const struct recorder *recorder, const GArray *periods)
{
    int64_t sum_ns = 0;
    for (guint i = 0; i < periods->len; i++) {
        const struct outage *period = &g_array_index(periods, struct outage, i);
        sum_ns += MAX(0, MIN(period->end_ns, load_end_ns(recorder)) - period->start_ns);
    }
    return sum_ns;
}

double load_share_without(const struct recorder *recorder, int64_t down_ns)
{
    int64_t load_ns = load_end_ns(recorder) - scenario_publish_warm_up_ns(recorder->scenario);
    return ratio((double)MAX(0, load_ns - down_ns), (double)load_ns);
}

void processing_judge(const struct recorder *recorder, struct processing *all, const GArray *faults)
{
    g_autoptr(GArray) of_all = g_array_new(FALSE, FALSE, sizeof(struct outage));
    if (recorder->failing_work != NULL)
        failing_work_end(recorder);
    for (uint32_t queue = 0; queue <= recorder->scenario->queue_count; queue++) {
        struct processing *own = &recorder->traffic[queue].processing;
        struct serving *serving = &recorder->traffic[queue].serving;
        g_autoptr(GArray) periods = g_array_copy(outages_of(serving, SIDE_DELIVERY));
        if (own->waits != NULL)
            periods_unite(g_array_append_vals(periods, own->waits->data, own->waits->len));
        work_outages_join(recorder, queue, periods, faults);
        stops_settle(&serving->stops[SIDE_DELIVERY], periods, faults, &serving->thresholds);
        own->longest_ns = span_ns(serving->stops[SIDE_DELIVERY].outage);
        own->in_load_ns = periods_in_load_ns(recorder, periods);
        all->longest_ns = MAX(all->longest_ns, own->longest_ns);
        all->last_ns = MAX(all->last_ns, own->last_ns);
        all->goes_on |= own->goes_on;
        all->of_letters |= own->of_letters;
        g_array_append_vals(of_all, periods->data, periods->len);
    }
    periods_unite(of_all);
    all->in_load_ns = periods_in_load_ns(recorder, of_all);
}

double measured_processing_outage(const struct measured_run *run)
{
    const struct queue_traffic *traffic = run->traffic;
    bool measured = traffic->outage[SIDE_DELIVERY].measured || traffic->processing.of_letters;
    return measured ? seconds(traffic->processing.longest_ns) : NAN;
}

double measured_uptime(const struct measured_run *run)
{
    const struct outage_report *publishing = &run->traffic->outage[SIDE_PUBLISH];
    bool measured = run->subject == SIDE_PUBLISH ? publishing->measured : !isnan(measured_processing_outage(run));
    int64_t down_ns = run->subject == SIDE_PUBLISH ? publishing->in_load_ns : run->traffic->processing.in_load_ns;
    double uptime = measured ? load_share_without(run->recorder, down_ns) : NAN;
    return run->subject == SIDE_PUBLISH && uptime > 0 ? fmin(uptime, 1 - unserved_share(run, UNSERVED_PUBLISH))
                                                      : uptime;
}
