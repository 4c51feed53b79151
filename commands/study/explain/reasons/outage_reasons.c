#include "commands/study/explain/reasons/outage_reasons.h"

#include <math.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/result/json.h"
#include "analysis/text/score_rows.h"
#include "commands/study/explain/explain.h"
#include "commands/study/explain/reasons/majority.h"
#include "sim/scenario/keys/keys.h"

/* ---- the parts of a failover ---- */

/* NULL: publishing had no outage. */
static const struct outage *longest_outage(const struct scenario *scenario, const struct measures *measures,
                                           uint32_t *ret_queue)
{
    const struct outage *longest = NULL;
    for (uint32_t queue = 0; queue <= scenario->queue_count; queue++) {
        const GArray *outages = measures_outages(measures, queue, false);
        for (guint i = 0; i < outages->len; i++) {
            const struct outage *outage = &g_array_index(outages, struct outage, i);
            if (longest != NULL && outage->end_ns - outage->start_ns <= longest->end_ns - longest->start_ns)
                continue;
            longest = outage;
            *ret_queue = queue;
        }
    }
    return longest;
}

/* The last election within the outage. NULL: there is none, the elections have several faults, or the outage began well
 * before the fault. The partitions of a log have numbers of their own. */
static const struct failover *failover_within(const struct scenario *scenario, const GArray *failovers, uint32_t queue,
                                              const struct outage *outage)
{
    const struct failover *last = NULL;
    for (guint i = 0; failovers != NULL && i < failovers->len; i++) {
        const struct failover *one = &g_array_index(failovers, struct failover, i);
        if ((one->queue != queue && scenario->queue_count > 1) || one->elected_ns <= outage->start_ns ||
            one->elected_ns > outage->end_ns)
            continue;
        if (last != NULL && last->at_ns != one->at_ns)
            return NULL;
        last = one;
    }
    return last != NULL && last->at_ns - outage->start_ns < (outage->end_ns - outage->start_ns) / 10 ? last : NULL;
}

/* With several nodes down, a failover can wait for a repair, which is none of its parts. */
static bool has_single_failure(const struct scenario *scenario, const GArray *spans, const struct outage *outage)
{
    uint32_t failures = 0;
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        if (span->begin_ns < outage->end_ns && span->end_ns >= outage->start_ns &&
            span->targets[0].actor < scenario->node_count)
            failures += scenario->faults[span->fault].kind->scope == FAULT_OF_ACTORS ? span->target_count : 1;
    }
    return failures <= 1;
}

static void failover_json(struct json *json, const struct experiment *experiment)
{
    double detection_s = 0, election_s = 0, resumption_s = 0, runs = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        uint32_t queue = 0;
        const struct outage *outage = longest_outage(experiment->scenario, run->measures, &queue);
        runs += !isnan(result_value(run, "outage.publish.longest"));
        if (outage == NULL)
            continue;
        const struct failover *failover =
            failover_within(experiment->scenario, run->measures->failovers, queue, outage);
        if (failover == NULL || outage->censored != 0 || !isnan(result_value(run, "sites.takeover")) ||
            !has_single_failure(experiment->scenario, run->measures->fault_spans, outage))
            return;
        int64_t detected_ns = MAX(failover->detected_ns, outage->start_ns);
        detection_s += in_seconds(detected_ns - outage->start_ns);
        election_s += in_seconds(failover->elected_ns - detected_ns);
        resumption_s += in_seconds(outage->end_ns - failover->elected_ns);
    }
    if (detection_s + election_s == 0)
        return;
    json_open(json, "failover", '{');
    json_number(json, "detection", detection_s / runs);
    json_number(json, "election", election_s / runs);
    json_number(json, "resumption", resumption_s / runs);
    json_close(json, '}');
}

/* ---- outages without a failover. NULL: the reason is not known ---- */

/* Whether the only fault of the run stopped or froze one node. */
static bool one_node_stopped(const struct scenario *scenario, const GArray *spans)
{
    if (spans->len != 1)
        return false;
    const struct fault_span *span = &g_array_index(spans, struct fault_span, 0);
    const struct scenario_fault *fault = &scenario->faults[span->fault];
    return span->target_count == 1 && span->targets[0].actor < scenario->node_count &&
           ((fault_effects(fault) & FAULT_CRASHES) != 0 || g_str_equal(fault->kind->keys[0].name, "pause"));
}

/* Without a lost majority, the result has no voters. */
static struct majority majority_of(const struct scenario *scenario, const struct measures *measures)
{
    uint32_t queue = 0;
    const struct outage *outage = scenario->has_logs ? NULL : longest_outage(scenario, measures, &queue);
    return outage != NULL ? majority_lost(scenario, queue, measures, outage) : (struct majority){0};
}

static bool lacked_replicas_in_sync(const struct scenario *scenario, const struct run_result *run)
{
    uint32_t queue = 0;
    if (longest_outage(scenario, run->measures, &queue) == NULL || queue >= scenario->queue_count)
        return false;
    g_autofree char *fewest = queue_measure_path(scenario, queue, "in_sync_min");
    bool had_leader = (1 - result_value(run, "availability.service.up")) * in_seconds(scenario->duration_ns) <
                      result_value(run, "outage.publish.longest") / 2;
    return result_value(run, fewest) < scenario->queues[queue].min_in_sync && had_leader;
}

/* Whether most of the longest outage passed before the standby site took over by force. */
static bool waited_for_promotion(const struct scenario *scenario, const struct run_result *run)
{
    uint32_t queue = 0;
    const struct outage *outage = longest_outage(scenario, run->measures, &queue);
    double takeover_s = result_value(run, "sites.takeover");
    return outage != NULL && result_value(run, "sites.failovers") > 0 && takeover_s <= in_seconds(outage->end_ns) &&
           takeover_s > in_seconds(outage->start_ns + outage->end_ns) / 2;
}

static const char *publishing_reason(const struct scenario *scenario, const struct run_result *run)
{
    double outage_s = result_value(run, "outage.publish.longest");
    if (waited_for_promotion(scenario, run))
        return "promotion";
    if (outage_s > 0 && majority_of(scenario, run->measures).voters > 0)
        return "no-majority";
    if (outage_s > 0 && lacked_replicas_in_sync(scenario, run))
        return "min-in-sync";
    if (scenario->queue_count != 1 || scenario->has_logs || !(outage_s > 0))
        return NULL;
    const struct scenario_queue *queue = &scenario->queues[0];
    g_autofree char *changes = queue_measure_path(scenario, 0, "leader_changes");
    if (run->measures->fault_spans->len == 0)
        return result_value(run, changes) > 0 && result_value(run, "detector.mistakes") > 0 ? "false-suspicion" : NULL;
    bool waits =
        queue->replication == REPLICATION_PASSIVE && !queue->quorum && queue->confirm_after == CONFIRM_AFTER_ALL;
    bool leader_served = result_value(run, changes) == 0 && result_value(run, "availability.service.up") == 1 &&
                         result_value(run, "outage.delivery.longest") < outage_s / 2;
    bool at_fault = one_node_stopped(scenario, run->measures->fault_spans) &&
                    result_value(run, "outage.publish.count") == 1 && result_value(run, "messages.rejected") == 0;
    return waits && leader_served && at_fault ? "follower" : NULL;
}

/* An outage that is shorter than the deadline is latency, not queueing. */
static const char *delivery_reason(G_GNUC_UNUSED const struct scenario *scenario, const struct run_result *run)
{
    double outage_s = result_value(run, "outage.processing");
    bool mostly_late = result_value(run, "outage.delivery.late") > 0.75 * outage_s;
    bool is_own = result_value(run, "outage.publish.longest") < outage_s / 3;
    return mostly_late && is_own && outage_s > result_value(run, "outage.deadline") ? "backlog" : NULL;
}

/* Writes the reason if each run with such an outage has it, and returns it. */
static const char *outage_json(struct json *json, const char *key, enum score_id row,
                               const struct experiment *experiment,
                               const char *(*reason_of)(const struct scenario *scenario, const struct run_result *run))
{
    const char *reason = NULL;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        if (!(result_value(run, score_rows[row].path) > 0))
            continue;
        const char *own = reason_of(experiment->scenario, run);
        if (own == NULL || (reason != NULL && !g_str_equal(own, reason)))
            return NULL;
        reason = own;
    }
    if (reason != NULL)
        json_string(json, key, reason);
    return reason;
}

/* Describes the run in which the fewest voters were left. */
static void majority_json(struct json *json, const struct experiment *experiment)
{
    struct majority worst = {0};
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        struct majority own = majority_of(experiment->scenario, run->measures);
        if (own.voters - own.connected > worst.voters - worst.connected)
            worst = own;
    }
    json_open(json, "majority", '{');
    json_string(json, "replication", worst.replication);
    json_unsigned(json, "voters", worst.voters);
    json_unsigned(json, "connected", worst.connected);
    json_bool(json, "permanent", worst.permanent);
    json_close(json, '}');
}

static const char *overload_reason(const struct scenario *scenario, const struct run_result *run)
{
    return redeliveries_sustain_overload(scenario, run->measures) ? "redeliveries" : NULL;
}

/* Whether most windows of the longest delivery stop had finished work, but no delivery. Work that the broker will
 * deliver again does not end a stop. With several queues or partitions, the work could belong to another one. */
static bool worked_during_stop(const struct scenario *scenario, const struct measures *measures)
{
    if (measures->timeline == NULL || scenario->queue_count != 1 || scenario->has_logs)
        return false;
    const GArray *stops = measures_stops(measures, OUTAGES_OF_ALL, true);
    struct outage longest = {0};
    for (guint i = 0; stops != NULL && i < stops->len; i++) {
        struct outage stop = g_array_index(stops, struct outage, i);
        longest = stop.end_ns - stop.start_ns > longest.end_ns - longest.start_ns ? stop : longest;
    }
    int64_t row_ns = timeline_row_ns(scenario), first = longest.start_ns / row_ns + 1, busy = 0;
    int64_t end = MIN(longest.end_ns / row_ns, (int64_t)measures->timeline->len);
    for (int64_t i = first; i < end; i++) {
        const struct timeline_row *row = &g_array_index(measures->timeline, struct timeline_row, i);
        busy += row->consumed > 0 && row->delivered == 0;
    }
    return busy > 0 && 2 * busy > end - first;
}

void outage_reasons_json(struct json *json, const struct experiment *experiment)
{
    failover_json(json, experiment);
    const char *publishing = outage_json(json, "publishing", SCORE_PUBLISH_OUTAGE, experiment, publishing_reason);
    if (g_strcmp0(publishing, "no-majority") == 0)
        majority_json(json, experiment);
    outage_json(json, "delivery", SCORE_DELIVERY_OUTAGE, experiment, delivery_reason);
    if (experiment->results->len == 1 &&
        worked_during_stop(experiment->scenario, experiment_telling_run(experiment)->measures))
        json_bool(json, "worked_during_stop", true);
}

void overload_reason_json(struct json *json, const struct experiment *experiment)
{
    outage_json(json, "overload", SCORE_UNFINISHED, experiment, overload_reason);
}
