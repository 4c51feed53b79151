/* Writes the member `reasons` of result.json: the phases of a failover, why messages were lost or duplicated, and the
 * settings that prevent a loss. It repeats no run, so each configuration of a comparison or a sweep has it, too. */
#include "commands/study/explain/reasons/reasons_json.h"

#include <math.h>

#include "analysis/jobs/totals.h"
#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/thresholds.h"
#include "analysis/result/json.h"
#include "analysis/text/score_rows.h"
#include "commands/study/explain/explain.h"
#include "commands/study/explain/reasons/dependency_reasons.h"
#include "commands/study/explain/reasons/duplicate_reasons.h"
#include "commands/study/explain/reasons/loss_reasons.h"
#include "commands/study/explain/reasons/outage_reasons.h"
#include "commands/study/explain/reasons/stages_json.h"
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/profiles/profile.h"
#include "sim/scenario/sites.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/yaml/path_patterns.h"
#include "sim/scenario/yaml/tree.h"
#include "sim/scenario/zones.h"

/* ---- overload ---- */

/* A consumer needs its service time for a message, and a place of its prefetch needs a round trip more. The resulting
 * rate is written if the load exceeds it, and the throughput shows that it was the limit. */
static void capacity_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    if (scenario->queue_count != 1 || scenario->has_logs || scenario->guest != NULL || scenario_is_real(scenario) ||
        bottleneck_find(experiment, 0) != NULL)
        return;
    double round_trip_s = 2 * in_seconds(variate_mean(scenario_slowest_link(scenario, UINT64_MAX / 2)));
    double working = 0, rate = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        double service_s = fmax(job_mean_ns(scenario, consumer), 1) / NS_PER_S;
        service_s += consumer->store.shared ? 2 * in_seconds(variate_mean(&consumer->store.latency)) : 0;
        double places = consumer->prefetch == 0 || consumer->auto_ack ? INFINITY : (double)consumer->prefetch;
        working += consumer->count / service_s;
        rate += consumer->count * fmin(1 / service_s, places / (service_s + round_trip_s));
    }
    double offered = estimate_interval(experiment, "throughput.offered").centre;
    double consumed = estimate_interval(experiment, "throughput.consumed").centre;
    if (!(offered > 1.1 * rate && consumed > 0.8 * rate && consumed < 1.1 * rate))
        return;
    json_open(json, "capacity", '{');
    json_number(json, "rate", rate);
    json_number(json, "round_trip", working > offered ? round_trip_s : NAN);
    json_close(json, '}');
}

/* The mean over the runs that show an overload. 0 if fewer than half of them do. */
static double overload_of(const struct experiment *experiment, uint32_t queue)
{
    g_autofree char *path = queue_measure_path(experiment->scenario, queue, "jobs.overload");
    double sum = 0, hits = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        double share = result_value(experiment->results->pdata[i], path);
        sum += fmax(share, 0);
        hits += share > 0;
    }
    return hits > 0 && 2 * hits >= experiment->results->len ? sum / hits : 0;
}

/* The worst queue. A job waits for the backlog that has piled up before it. */
static void overloaded_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    uint32_t worst = 0;
    double share = 0;
    if (!(estimate_interval(experiment, "jobs.overload").mean > 0))
        return;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        double own = overload_of(experiment, queue);
        worst = own > share ? queue : worst;
        share = fmax(share, own);
    }
    if (share == 0)
        return;
    g_autofree char *count = queue_measure_path(scenario, worst, "jobs.count");
    g_autofree char *automatic = queue_measure_path(scenario, worst, "outage.deadline");
    double load_s = in_seconds(scenario->duration_ns - scenario->warm_up_ns);
    double offered = queue_steady_rate(scenario, worst) * NS_PER_S;
    if (!isfinite(offered) || offered == 0) /* a closed loop */
        offered = estimate_interval(experiment, count).centre / load_s;
    offered *= scale_omits_queues(scenario->tree) ? 1 : scale_factor(scenario->tree);
    double deadline_s = in_seconds(job_deadline_ns(scenario, scenario->queues[worst].on_time_ns));
    deadline_s = deadline_s > 0 ? deadline_s : estimate_interval(experiment, automatic).centre;
    json_open(json, "overloaded", '{');
    if (scenario->queue_count > 1)
        json_string(json, "queue", scenario->queues[worst].name);
    json_number(json, "offered", offered);
    json_number(json, "finished", offered * (1 - share));
    g_autofree char *backlog = queue_measure_path(scenario, worst, "messages.backlog");
    double excess = share * estimate_interval(experiment, count).centre;
    bool piles_up = estimate_interval(experiment, backlog).centre > excess / 2; /* a limit can remove it instead */
    const struct queue_rules *rules = &scenario->queues[worst].rules;
    bool has_priorities = rules->max_priority > 0 || rules->fair_priorities; /* then some jobs wait much longer */
    if (piles_up && !has_priorities) {
        json_number(json, "deadline", deadline_s);
        json_number(json, "late_after", deadline_s * (1 - share) / share);
    }
    json_close(json, '}');
}

/* A write that needs no fsync delays no message, so a disk can fall behind unnoticed until an election waits for it. */
static void disk_load_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    double capacity = (double)scenario->disk_bandwidth * in_seconds(scenario->duration_ns), load = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        load +=
            (double)((const struct run_result *)experiment->results->pdata[i])->totals.busiest_disk_bytes / capacity;
    load /= experiment->results->len;
    if (capacity > 0 && load > 1 && scenario->guest == NULL && !scenario_is_real(scenario))
        json_number(json, "disk_load", load);
}

bool only_poison_loops(const struct scenario *scenario)
{
    bool has_poison = false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        const struct scenario_queue *queue = &scenario->queues[consumer->queue];
        bool ends = !consumer->requeue || queue->delivery_limit > 0 || scenario_queue_expires(queue);
        if (consumer->reject_ppm > 0 || consumer->job_retry.given || consumer->attempts_may_fail ||
            (consumer->poison_every > 0 && ends))
            return false;
        has_poison |= consumer->poison_every > 0;
    }
    return has_poison;
}

/* ---- failure detectors ---- */

/* Whether a detector, or one in a list, has a value that is neither the default nor its profile's. */
static bool detector_is_tuned(const struct tree_node *node, enum key_place place)
{
    bool tuned = false;
    for (guint i = 0; node != NULL && node->kind == TREE_LIST && i < node->items->len; i++)
        tuned |= detector_is_tuned(node->items->pdata[i], place);
    for (guint i = 0; node != NULL && node->kind == TREE_MAP && i < node->items->len; i += 2) {
        const struct tree_node *name = node->items->pdata[i], *value = node->items->pdata[i + 1];
        const struct key *key = key_find(place, name->text);
        if (key != NULL && !value->supplied)
            tuned |= g_strcmp0(value->text, value->row != NULL ? value->row->value : key->fallback) != 0;
    }
    return tuned;
}

static bool tunes_detector(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->varied_count; i++) /* a point of a sweep has no tree */
        if (path_list_matches(scenario->varied[i].path, DETECTOR_KEYS))
            return true;
    const struct tree_node *cluster = tree_get(scenario->tree, "cluster");
    return detector_is_tuned(tree_get(cluster, "detector"), IN_DETECTOR) ||
           detector_is_tuned(tree_get(cluster, "client-detector"), IN_CLIENT_DETECTOR);
}

/* Whether the user has configured a detector, but nodes only fail by kills, which their peers notice without it. */
static bool kills_bypass_detector(const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    bool kills = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        if ((fault_effects(&scenario->faults[i]) & (FAULT_SILENCES | FAULT_LOSES_POWER)) != 0)
            return false;
    if (scenario->ignores_kills || scenario->fencing || scenario_is_real(scenario) || !tunes_detector(scenario))
        return false;
    for (guint run = 0; run < experiment->results->len; run++) {
        const GArray *spans = ((const struct run_result *)experiment->results->pdata[run])->measures->fault_spans;
        for (guint i = 0; i < spans->len; i++) {
            const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
            if (span->targets[0].actor >= scenario->node_count)
                continue;
            if (!g_str_equal(scenario->faults[span->fault].kind->keys[0].name, "kill"))
                return false;
            kills = true;
        }
    }
    return kills;
}

void reasons_json(struct json *json, const struct experiment *experiment)
{
    json_open(json, "reasons", '{');
    outage_reasons_json(json, experiment);
    if (experiment->scenario->guest == NULL) /* a real program chooses its own settings */
        loss_reasons_json(json, experiment);
    duplicate_reasons_json(json, experiment);
    capacity_json(json, experiment);
    overloaded_json(json, experiment);
    disk_load_json(json, experiment);
    if (only_poison_loops(experiment->scenario) && estimate_interval(experiment, "jobs.failed_attempts").centre >
                                                       estimate_interval(experiment, "jobs.succeeded").centre)
        json_string(json, "requeues", "poison");
    stage_reasons_json(json, experiment);
    dependency_reasons_json(json, experiment);
    overload_reason_json(json, experiment);
    if (scenario_has_standby(experiment->scenario)) {
        json_open(json, "sites", '{');
        json_string(json, "first", scenario_site_name(experiment->scenario, SITE_FIRST));
        json_string(json, "standby", scenario_site_name(experiment->scenario, SITE_STANDBY));
        json_close(json, '}');
    }
    if (kills_bypass_detector(experiment))
        json_string(json, "detector", "bypassed");
    json_close(json, '}');
}
