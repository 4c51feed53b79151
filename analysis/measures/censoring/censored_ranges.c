/* Computes the lower and upper bound (the range) of each censored measure. A measure is censored if the run ends too
 * early: an outage that is 5 s old at the end has the range from 5 s to infinity. The other measures only count events
 * until the end; tests/theory/test_bounds.c lists them. */
#include <string.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/censoring.h"
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/messages/drain_time.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/workers/failing_work.h"
#include "analysis/measures/workers/job_measures.h"
#include "analysis/measures/workers/unserved_jobs.h"

static struct value_range at_least(unsigned censored, double value)
{
    return (struct value_range){censored, value, INFINITY};
}

static struct value_range between(unsigned censored, double value, double low, double high)
{
    return (struct value_range){low == value && high == value ? 0 : censored, low, high};
}

static struct value_range outage_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->outage[run->subject], value);
}

/* It covers only the load phase, so the end of the run cuts it short only by messages that were not yet sent. */
static struct value_range uptime_range(const struct measured_run *run, double value)
{
    return between(run->traffic->censoring->outage[run->subject] & CENSORED_BY_PAUSE, value, 0, value);
}

/* The outage that is cut short counts already, unless it had not begun. */
static struct value_range outage_count_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->further[run->subject], value);
}

/* A longer run may add an outage to a list, or delay one that began after the load. */
static struct value_range start_range(const struct measured_run *run, double value)
{
    bool in_load = value < seconds(run->recorder->scenario->duration_ns);
    return at_least(in_load ? 0 : run->traffic->censoring->further[run->subject], fmax(value, 0));
}

/* The outage that is cut short lasts until the end of the load, or it is the last one and lacks only a sign of life. */
static struct value_range end_range(const struct measured_run *run, double value, const GArray *outages)
{
    const struct censoring *censoring = run->traffic->censoring;
    bool last = run->entry + 1 == outages->len && censoring->further[run->subject] == 0;
    if (isnan(value))
        return start_range(run, value);
    return at_least(
        last || value >= seconds(run->recorder->scenario->duration_ns) ? censoring->outage[run->subject] : 0, value);
}

static struct value_range period_end_range(const struct measured_run *run, double value)
{
    return end_range(run, value, run->traffic->outage[run->subject].list);
}

static struct value_range delay_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->delay[run->subject], value);
}

static struct value_range gap_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->halt[run->subject] | run->traffic->censoring->delay[run->subject], value);
}

static struct value_range waiting_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->outage[run->subject] | run->traffic->censoring->delay[run->subject],
                    value);
}

static struct value_range stuck_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_STUCK], value);
}

static struct value_range hang_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_HANG], value);
}

static struct value_range alarm_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_ALARM], value);
}

static struct value_range two_primaries_range(const struct measured_run *run, double value)
{
    const unsigned *lasting = run->traffic->censoring->lasting;
    return at_least(lasting[LASTING_TWO_PRIMARIES] | lasting[LASTING_ELECTION], value);
}

/* A leader falls back after it has kept publishes waiting. */
static struct value_range fall_back_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->halt[SIDE_PUBLISH], value);
}

static struct value_range risk_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_RISK] | run->traffic->censoring->halt[SIDE_PUBLISH],
                    value);
}

static struct value_range letter_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_LETTER], value);
}

static unsigned backlog_goes_on(const struct measured_run *run)
{
    return run->traffic->processing.goes_on ? CENSORED_BY_RUN_END : 0;
}

static struct value_range processing_range(const struct measured_run *run, double value)
{
    const struct censoring *censoring = run->traffic->censoring;
    unsigned waits =
        censoring->lasting[LASTING_HANG] | censoring->lasting[LASTING_STUCK] | censoring->lasting[LASTING_LETTER];
    bool open = run->traffic->processing.last_ns >= run->recorder->scenario->duration_ns;
    return at_least(censoring->outage[SIDE_DELIVERY] | (open ? waits : 0) | backlog_goes_on(run), value);
}

/* What can still stop delivery although no outage shows it yet: a frozen consumer, or dead letters that wait. */
static unsigned latent_stop(const struct measured_run *run)
{
    const struct censoring *censoring = run->traffic->censoring;
    if (run->subject == SIDE_PUBLISH)
        return 0;
    unsigned letters = run->all->censoring->lasting[LASTING_LETTER] | run->all->censoring->outage[SIDE_DELIVERY];
    return censoring->lasting[LASTING_STUCK] | censoring->lasting[LASTING_LETTER] | censoring->delay[SIDE_DELIVERY] |
           (run->traffic->processing.of_letters ? letters : 0);
}

/* A run that ends while it is only running late has seen all its stops. */
static struct value_range stop_range(const struct measured_run *run, double value)
{
    unsigned outage = run->traffic->censoring->outage[run->subject];
    bool open = run->traffic->serving.stops[run->subject].last_end_ns >= run->recorder->scenario->duration_ns;
    bool only_late = outage == CENSORED_BY_RUN_END && !open && run->recorder->active_faults->len == 0;
    unsigned censored = (only_late ? 0 : outage) | latent_stop(run);
    if (open && run->recorder->repair_ns > 0 && run->traffic->processing.of_letters)
        value = fmin(value, seconds(run->traffic->outage[run->subject].longest_ns)); /* they might be lost instead */
    return at_least(censored, value);
}

/* Another outage could become the longest one. */
static struct value_range late_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    unsigned buffered = run->subject == SIDE_DELIVERY ? backlog_goes_on(run) : 0;
    return at_least(run->traffic->censoring->outage[run->subject] | latent_stop(run) | buffered, 0);
}

/* Failing work is censored for its own reasons, and whenever the delivery measure that it widens is. */
static struct value_range work_outage_range(const struct measured_run *run, double value)
{
    static range_getter *const narrow[] = {processing_range, stop_range, late_range};
    struct measured_run delivery = *run;
    delivery.subject = SIDE_DELIVERY;
    struct value_range range = narrow[run->name](&delivery, value);
    range.censored |= work_censoring(run);
    return range;
}

static struct value_range work_uptime_range(const struct measured_run *run, double value)
{
    struct measured_run delivery = *run;
    delivery.subject = SIDE_DELIVERY;
    return uptime_range(&delivery, value);
}

static struct value_range dependency_stop_range(const struct measured_run *run, double value)
{
    return at_least(work_censoring(run), value);
}

static struct value_range mistake_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_MISTAKE], value);
}

static struct value_range damage_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[LASTING_DAMAGE], value);
}

/* Without a value, an outage shows the downtime. */
static struct value_range downtime_range(const struct measured_run *run, double value)
{
    return at_least(value > 0 ? run->traffic->censoring->lasting[LASTING_DOWNTIME] : 0, value);
}

/* The worse of two measures is censored whenever one of them is. */
static struct value_range overall_outage_range(const struct measured_run *run, double value)
{
    struct measured_run publishing = *run;
    publishing.subject = SIDE_PUBLISH;
    struct value_range range = work_outage_range(run, value);
    range.censored |= (run->name == 0 ? outage_range : stop_range)(&publishing, value).censored;
    return range;
}

static struct value_range overall_uptime_range(const struct measured_run *run, double value)
{
    struct measured_run publishing = *run;
    publishing.subject = SIDE_PUBLISH;
    return between(uptime_range(&publishing, value).censored | work_uptime_range(run, value).censored, value, 0, value);
}

static struct value_range longest_stop_range(const struct measured_run *run, double value)
{
    struct measured_run stopped = *run;
    stopped.name = 1;
    struct value_range range = overall_outage_range(&stopped, value);
    range.censored |= downtime_range(run, seconds(run->recorder->downtime_ns)).censored;
    return range;
}

/* A job that is still open could wait longer. The drain repairs all faults, which can end a wait early. */
static struct value_range longest_wait_range(const struct measured_run *run, double value)
{
    const struct censoring *all = run->all->censoring;
    struct value_range range = longest_stop_range(run, value);
    unsigned latencies = all->latency[LATENCY_CONFIRM].censored | all->latency[LATENCY_COMPLETION].censored;
    range.censored |= (latencies & (CENSORED_BY_REPAIR | CENSORED_BY_RUN_END)) | all->pause;
    if (run->recorder->job_totals->open > 0)
        range.censored |= CENSORED_BY_RUN_END;
    return range;
}

/* ---- reactions to a fault that were still to come ---- */

static const struct censoring *queue_censoring(const struct measured_run *run)
{
    return run->recorder->traffic[run->subject].censoring;
}

static struct value_range connections_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->lasting[run->subject == SIDE_PUBLISH ? LASTING_SILENCE : LASTING_DEAFNESS],
                    value);
}

static struct value_range consumer_changes_range(const struct measured_run *run, double value)
{
    const struct censoring *censoring = queue_censoring(run);
    return at_least(censoring->lasting[LASTING_DEAFNESS] |
                        (censoring->lasting[LASTING_STUCK] & ~(unsigned)CENSORED_BY_LOOP) |
                        censoring->lasting[LASTING_ELECTION] |
                        (censoring->halt[SIDE_DELIVERY] & (CENSORED_BY_REPAIR | CENSORED_BY_DOWNTIME)),
                    value);
}

static struct value_range detections_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->detection.censored, value);
}

static struct value_range elections_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->failover.censored, value);
}

static struct value_range leader_changes_range(const struct measured_run *run, double value)
{
    return at_least(queue_censoring(run)->lasting[LASTING_ELECTION], value);
}

static struct value_range in_sync_range(const struct measured_run *run, double value)
{
    unsigned censored = queue_censoring(run)->lasting[LASTING_ELECTION] | run->traffic->censoring->detection.censored;
    return between(run->recorder->scenario->queues[run->subject].quorum ? 0 : censored, value, 1, value);
}

static struct value_range election_time_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return failover_range(run, STEP_ELECTED);
}

static struct value_range failover_time_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return failover_range(run, run->name);
}

/* ---- messages that wait in a queue, or at a paused producer ---- */

static unsigned pause_censoring(const struct measured_run *run)
{
    return run->traffic->censoring->pause;
}

/* After a repair, the producer has sent them. */
static struct value_range unsent_range(const struct measured_run *run, double value)
{
    return at_least(pause_censoring(run) & ~(unsigned)CENSORED_BY_REPAIR, value);
}

/* A backlog that the end of the run finds without a fault has stopped growing. A repair can release a burst, so
 * `before`, the value at the repair, is then the lower end. */
static struct value_range backlog_range(const struct measured_run *run, double value, double before)
{
    bool of_letters = !run->recorder->watches[run->subject].has_producers; /* they count for their first queues */
    const struct censoring *censoring = of_letters ? run->traffic->censoring : queue_censoring(run);
    unsigned held_up =
        censoring->halt[SIDE_DELIVERY] | censoring->lasting[LASTING_STUCK] | censoring->lasting[LASTING_LETTER];
    held_up |= of_letters && queue_censoring(run)->repair[SIDE_DELIVERY] == REPAIR_OF_ONE ? CENSORED_BY_REPAIR : 0;
    unsigned censored = censoring->halt[SIDE_PUBLISH] |
                        (held_up & (run->recorder->active_faults->len > 0 ? ~0U : ~(unsigned)CENSORED_BY_RUN_END));
    return at_least(censored, (censored & CENSORED_BY_REPAIR) != 0 ? fmin(before, value) : value);
}

/* Whether each producer has a number of messages, and has an answer to all of them. A TTL can still fill a queue. */
static bool load_is_complete(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    for (uint32_t i = 0; i < recorder->producing; i++) {
        const struct producer_record *producer = &recorder->producers[i];
        if (producer->scenario->messages == 0 || producer->ledger == NULL ||
            ledger_attempted(producer->ledger) < producer->scenario->messages)
            return false;
    }
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        const struct queue_rules *rules = &recorder->scenario->queues[queue].rules;
        if (recorder->traffic[queue].censoring->was_down[SIDE_DELIVERY] ||
            (rules->dead_letters != 0 && (rules->has_ttl || rules->message_ttls)))
            return false;
    }
    return run->traffic->counts.acknowledged + run->traffic->counts.rejected == run->traffic->counts.asked;
}

static struct value_range length_range(const struct measured_run *run, double value)
{
    struct value_range range = backlog_range(run, value, (double)queue_censoring(run)->length.ready_max);
    bool reached = range.censored != 0 && range.at_least == value && load_is_complete(run);
    return reached ? (struct value_range){0} : range;
}

static struct value_range unacked_range(const struct measured_run *run, double value)
{
    return backlog_range(run, value, (double)queue_censoring(run)->length.unacked_max);
}

static struct value_range lag_range(const struct measured_run *run, double value)
{
    return backlog_range(run, value, (double)queue_censoring(run)->length.held_max);
}

static struct value_range peak_backlog_range(const struct measured_run *run, double value)
{
    const struct recorder *recorder = run->recorder;
    bool of_run = run->traffic == run->all;
    struct value_range peak = at_least(0, 0);
    struct measured_run own = *run;
    own.traffic = run->all;
    uint32_t first = of_run ? 0 : (uint32_t)(run->traffic - recorder->traffic);
    uint32_t end = of_run ? recorder->scenario->queue_count : first + 1;
    for (own.subject = first; own.subject < end; own.subject++) {
        struct value_range range = backlog_range(&own, (double)recorder->queues[own.subject].backlog_max,
                                                 (double)queue_censoring(&own)->length.backlog_max);
        peak = at_least(peak.censored | range.censored, fmin(value, fmax(peak.at_least, range.at_least)));
    }
    return peak;
}

/* A backlog that would have grown would also have taken longer to clear. */
static struct value_range clearing_range(const struct measured_run *run, double value)
{
    struct value_range range = drain_time_range(run, value);
    unsigned growth = peak_backlog_range(run, 0).censored;
    return growth != 0 ? at_least(range.censored | growth, value) : range;
}

static struct value_range backlog_time_range(const struct measured_run *run, double value)
{
    const struct queue_length *length = &queue_censoring(run)->length;
    return backlog_range(
        run, value,
        seconds(run->name == 0 ? length->backlog_since_ns : MIN(length->backlog_gone_ns, run->recorder->repair_ns)));
}

static struct value_range priority_range(const struct measured_run *run, double value)
{
    return at_least(queue_censoring(run)->latency[LATENCY_DELIVERY].censored & ~(unsigned)CENSORED_BY_LOSS, value);
}

/* ---- availability ----
 *
 * Without the repair, each request that was open then might have failed. After the end of the run, each request within
 * its deadline might have succeeded. The requests of a paused producer might do either. */

static unsigned repair_censoring(const struct measured_run *run)
{
    return (run->traffic->censoring->halt[run->subject] | run->traffic->censoring->delay[run->subject]) &
           CENSORED_BY_REPAIR;
}

static const struct availability_report *worst_report(const struct measured_run *run)
{
    return repair_censoring(run) != 0 ? &run->traffic->censoring->before[run->subject]
                                      : &run->traffic->availability[run->subject];
}

static const struct availability_report *best_report(const struct measured_run *run)
{
    const struct censoring *censoring = run->traffic->censoring;
    return censoring->hope[run->subject] != 0 ? &censoring->best[run->subject]
                                              : &run->traffic->availability[run->subject];
}

static struct value_range share_range(const struct measured_run *run, double value, double low, double high)
{
    unsigned censored = repair_censoring(run) | run->traffic->censoring->hope[run->subject] | pause_censoring(run);
    return between(censored, value, fmin(fmax(low, 0), value), fmax(high, value));
}

static struct value_range requests_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    const struct availability_report *report = &run->traffic->availability[run->subject];
    double unsent = (double)run->traffic->censoring->unsent, all = (double)report->attempted + unsent;
    return share_range(run, report->requests, (double)worst_report(run)->succeeded / all,
                       ((double)best_report(run)->succeeded + unsent) / all);
}

static struct value_range nines_range(const struct measured_run *run, double value)
{
    struct value_range share = requests_range(run, value);
    return (struct value_range){share.censored, -log10(1 - share.at_least), -log10(1 - share.at_most)};
}

static struct value_range time_range(const struct measured_run *run, double value)
{
    bool paused = pause_censoring(run) != 0;
    return share_range(run, value, paused ? 0 : worst_report(run)->time, paused ? 1 : best_report(run)->time);
}

static double windowed_share(const struct availability_report *report, uint32_t name)
{
    return (const double[]){report->worst_second, report->worst_minute, report->worst_hour}[name];
}

static struct value_range windowed_range(const struct measured_run *run, double value)
{
    return share_range(run, value, pause_censoring(run) != 0 ? 0 : windowed_share(worst_report(run), run->name),
                       windowed_share(best_report(run), run->name));
}

/* The bits that leave open which windows fail. */
static unsigned windows_cut(const struct measured_run *run)
{
    return time_range(run, run->traffic->availability[run->subject].time).censored;
}

static struct value_range failed_period_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->halt[run->subject] | windows_cut(run),
                    fmin(value, best_report(run)->max_outage_s));
}

/* A further failed window can add a short outage, or join two. */
static struct value_range mttr_range(const struct measured_run *run, double value)
{
    return at_least(run->traffic->censoring->halt[run->subject] | windows_cut(run), windows_cut(run) != 0 ? 0 : value);
}

static struct value_range mttf_range(const struct measured_run *run, G_GNUC_UNUSED double value)
{
    return at_least(windows_cut(run), 0);
}

/* The requests that were open at the cut came due within the last deadline of the load. */
static struct value_range failed_start_range(const struct measured_run *run, double value)
{
    if (isnan(value))
        return at_least(windows_cut(run) | run->traffic->censoring->further[run->subject], 0);
    const struct scenario *scenario = run->recorder->scenario;
    double open_s = fmax(0, seconds(scenario->duration_ns - scenario->deadline_ns - scenario->window_ns));
    return at_least(value >= open_s ? windows_cut(run) : 0, pause_censoring(run) != 0 ? 0 : open_s);
}

static struct value_range failed_end_range(const struct measured_run *run, double value)
{
    const GArray *outages = run->traffic->availability[run->subject].outages;
    if (isnan(value))
        return failed_start_range(run, value);
    bool open = run->entry + 1 == outages->len || value >= seconds(run->recorder->scenario->duration_ns);
    if (!open || windows_cut(run) == 0)
        return end_range(run, value, outages);
    double start_s = seconds(g_array_index(outages, struct outage, run->entry).start_ns);
    return at_least(windows_cut(run), run->traffic->censoring->hope[run->subject] != 0 ? start_s : value);
}

/* ---- latencies ---- */

struct value_range statistic_range(const struct latency_censoring *latency, uint32_t name, double value)
{
    if (latency->censored == 0)
        return (struct value_range){0};
    uint64_t lacking = histogram_count(latency->least) - histogram_count(latency->exact) + latency->gone;
    return between(latency->censored, value, latency_value(latency->least, name, 0),
                   latency_value(latency->exact, name, lacking));
}

static struct value_range latency_range(const struct measured_run *run, double value)
{
    return statistic_range(&run->traffic->censoring->latency[run->subject], run->name, value);
}

/* The other statistics are about the messages of this load, but later messages could only raise a maximum. */
static struct value_range slowest_range(const struct measured_run *run, double value)
{
    struct value_range range = latency_range(run, value);
    unsigned growth = run->traffic->censoring->growth[run->subject == LATENCY_CONFIRM ? SIDE_PUBLISH : SIDE_DELIVERY];
    return growth != 0 && !isnan(value) ? at_least(range.censored | growth, range_low(value, range)) : range;
}

static struct value_range latency_by_fault_range(const struct measured_run *run, double value)
{
    return statistic_range(&run->traffic->censoring->latency[LATENCY_FAULTS + run->subject], run->name, value);
}

/* A wait goes on for as long as the outage that causes it. */
static struct value_range doubtful_outage_range(const struct measured_run *run, double value)
{
    return run->name == DOUBT_WAITING ? processing_range(run, value) : at_least(0, value);
}

range_getter *censoring_range_getter(const char *pattern)
{
    static const struct {
        const char *pattern; /* the first one that matches counts */
        range_getter *get;
    } rows[] = {{"outage.work.*", work_outage_range},
                {"outage.overall.*", overall_outage_range},
                {"availability.overall.uptime", overall_uptime_range},
                {"outage.doubtful.*", doubtful_outage_range},
                {"availability.work.uptime", work_uptime_range},
                {"availability.work.requests", NULL},
                {"dependencies.*.longest_stop.*", dependency_stop_range},
                {"outage.*.longest", outage_range},
                {"outage.*.total", outage_range},
                {"outage.*.stopped", stop_range},
                {"outage.*.late", late_range},
                {"outage.*.count", outage_count_range},
                {"outage.*.periods[].start", start_range},
                {"outage.*.periods[].end", period_end_range},
                {"outage.*.delayed", delay_range},
                {"outage.*.longest_delay", delay_range},
                {"outage.*.waiting", waiting_range},
                {"outage.processing", processing_range},
                {"outage.dead_letter_wait", letter_range},
                {"outage.drain_time", clearing_range},
                {"availability.*.max_outage", failed_period_range},
                {"availability.*.uptime", uptime_range},
                {"availability.*.mttr", mttr_range},
                {"availability.*.mttf", mttf_range},
                {"availability.*.max_gap", gap_range},
                {"availability.*.requests", requests_range},
                {"availability.*.nines", nines_range},
                {"availability.*.time", time_range},
                {"availability.*.windowed.*", windowed_range},
                {"availability.*.outages[].end", failed_end_range},
                {"availability.*.outages[]*", failed_start_range},
                {"availability.*.connections_lost", connections_range},
                {"availability.fall_back.count", fall_back_range},
                {"availability.fall_back.at_risk", risk_range},
                {"latency.*.count", NULL},
                {"latency.confirm_*", latency_by_fault_range},
                {"latency.*.max", slowest_range},
                {"latency.*", latency_range},
                {"system.longest_stop", longest_stop_range},
                {"system.longest_wait", longest_wait_range},
                {"jobs.on_time", on_time_range},
                {"jobs.time_to_success.*", time_to_success_range},
                {"producers.*.jobs.on_time", group_on_time_range},
                {"queues.*.jobs.on_time", queue_on_time_range},
                {"producers.*.latency.confirm.*", group_confirm_range},
                {"producers.*.latency.delivery.*", group_delivery_range},
                {"producers.*.latency.completion.*", group_completion_range},
                {"partitions.*.latency.delivery.*", group_delivery_range},
                {"partitions.*.latency.completion.*", group_completion_range},
                {"producers.*.messages.pending", unsent_range},
                {"messages.backlog", peak_backlog_range},
                {"messages.stuck", hang_range},
                {"messages.missing", unsent_range},
                {"messages.unanswered", unsent_range},
                {"messages.pending", unsent_range},
                {"throughput.offered", unsent_range},
                {"queues.*.length_max", length_range},
                {"queues.*.unacked_max", unacked_range},
                {"queues.*.lag_max", lag_range},
                {"queues.*.backlog_*", backlog_time_range},
                {"queues.*.wait_*", priority_range},
                {"queues.*.leader_changes", leader_changes_range},
                {"queues.*.in_sync_min", in_sync_range},
                {"queues.*.rebalances", consumer_changes_range},
                {"queues.*.offset_resets", consumer_changes_range},
                {"queues.*.poll_timeouts", consumer_changes_range},
                {"queues.*.active_changes", consumer_changes_range},
                {"queues.*.consumers_cancelled", consumer_changes_range},
                {"detector.detections", detections_range},
                {"detector.detection_time.*", detection_range},
                {"detector.mistake_duration", mistake_range},
                {"disks.repair_time", damage_range},
                {"elections.*", elections_range},
                {"failover[]", election_time_range},
                {"failover[].*", failover_time_range},
                {"longest_failover.*", longest_failover_range},
                {"system.stuck_max", stuck_range},
                {"system.downtime", downtime_range},
                {"alarms.blocked", alarm_range},
                {"two_primaries", two_primaries_range}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        if (strncmp(rows[i].pattern, pattern, strcspn(rows[i].pattern, "*")) == 0 && /* much faster than the match */
            g_pattern_match_simple(rows[i].pattern, pattern))
            return rows[i].get;
    return NULL;
}
