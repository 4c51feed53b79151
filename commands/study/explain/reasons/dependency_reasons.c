/* Derives the reasons about dependencies and repeated work, such as `storm` and `bottleneck`, from the measures. */
#include "commands/study/explain/reasons/dependency_reasons.h"

#include <math.h>

#include "analysis/measures/thresholds.h"
#include "analysis/result/json.h"
#include "commands/study/explain/explain.h"
#include "sim/scenario/job_settings.h"

/* Over the runs that have a value. */
static double mean_of(const struct experiment *experiment, const char *path)
{
    double sum = 0, count = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        double value = result_value(experiment->results->pdata[i], path);
        sum += isnan(value) ? 0 : value;
        count += !isnan(value);
    }
    return count > 0 ? sum / count : NAN;
}

static double named_mean(const struct experiment *experiment, const char *kind, const char *name, const char *measure)
{
    g_autofree char *subject = measures_subject(kind, name), *path = g_strconcat(subject, ".", measure, NULL);
    return mean_of(experiment, path);
}

static double dependency_mean(const struct experiment *experiment, const struct scenario_dependency *dependency,
                              const char *measure)
{
    return named_mean(experiment, "dependencies", dependency->name, measure);
}

const struct scenario_dependency *bottleneck_find(const struct experiment *experiment, uint32_t queue)
{
    const struct scenario *scenario = experiment->scenario;
    if (scenario->dependency_count == 0 || queue >= scenario->queue_count)
        return NULL;
    g_autofree char *path = queue_measure_path(scenario, queue, "availability.delivery.uptime");
    double outage_s = (1 - mean_of(experiment, path)) * in_seconds(scenario->duration_ns - scenario->warm_up_ns);
    for (uint32_t i = 0; i < scenario->dependency_count && outage_s > 0; i++)
        if (queue_calls(scenario, queue, i) &&
            dependency_mean(experiment, &scenario->dependencies[i], "saturated") > outage_s / 2)
            return &scenario->dependencies[i];
    return NULL;
}

const struct scenario_dependency *rate_limit_find(const struct experiment *experiment, double *ret_share)
{
    const double least = 0.1;
    const struct scenario *scenario = experiment->scenario;
    for (uint32_t index = 0; index < scenario->dependency_count; index++) {
        double limited = 0;
        for (guint i = 0; i < experiment->results->len; i++) {
            const struct history_totals *totals = &((const struct run_result *)experiment->results->pdata[i])->totals;
            limited += totals->limited_dependency == index ? (double)totals->limited_calls : 0;
        }
        if (limited == 0)
            continue;
        *ret_share =
            limited / experiment->results->len / dependency_mean(experiment, &scenario->dependencies[index], "calls");
        if (*ret_share >= least)
            return &scenario->dependencies[index];
    }
    return NULL;
}

static void rate_limit_json(struct json *json, const struct experiment *experiment)
{
    double share = 0;
    const struct scenario_dependency *limited = rate_limit_find(experiment, &share);
    if (limited == NULL)
        return;
    json_open(json, "rate_limit", '{');
    json_string(json, "dependency", limited->name);
    json_number(json, "rejected_share", share);
    json_close(json, '}');
}

static void storm_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    guint runs = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        runs += result_value(experiment->results->pdata[i], "storm.count") > 0;
    if (runs == 0)
        return;
    json_open(json, "storm", '{');
    json_string(json, "by", mean_of(experiment, "storm.failure_share") > 0.2 ? "retries" : "redeliveries");
    json_unsigned(json, "runs", runs);
    json_number(json, "success_share", mean_of(experiment, "storm.success_share"));
    json_number(json, "waste_share", mean_of(experiment, "storm.waste_share"));
    json_number(json, "attempts_per_job", mean_of(experiment, "storm.attempts_per_job"));
    json_number(json, "repeating_workers", mean_of(experiment, "storm.repeating_workers"));
    const struct scenario_dependency *worst = scenario->dependencies;
    for (uint32_t i = 1; i < scenario->dependency_count; i++)
        if (dependency_mean(experiment, &scenario->dependencies[i], "wasted_calls") >
            dependency_mean(experiment, worst, "wasted_calls"))
            worst = &scenario->dependencies[i];
    if (mean_of(experiment, "storm.waste_share") > 0)
        json_string(json, "dependency", worst->name);
    json_close(json, '}');
}

/* The first group whose queue fell behind while it spent a quarter of its time on repeated jobs. */
static void repeats_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const char *group = scenario->consumers[i].name, *queue = scenario->queues[scenario->consumers[i].queue].name;
        double share = named_mean(experiment, "consumers", group, "repeat_share");
        if (!(share > 0.25 && named_mean(experiment, "queues", queue, "outage.processing") > 0))
            continue;
        double failed = named_mean(experiment, "consumers", group, "failed_attempts.timeout") +
                        named_mean(experiment, "consumers", group, "failed_attempts.call") +
                        named_mean(experiment, "consumers", group, "failed_attempts.rejection");
        double taken_back = named_mean(experiment, "queues", queue, "messages.timed_out");
        json_open(json, "repeats", '{');
        json_string(json, "by", failed > taken_back ? "retries" : "redeliveries");
        json_string(json, "consumer", group);
        json_number(json, "share", share);
        json_close(json, '}');
        return;
    }
}

/* Without job settings, `messages.pending` leaves out a message whose first attempt has ended, even if that failed. */
static void failing_jobs_json(struct json *json, const struct experiment *experiment)
{
    double open = mean_of(experiment, "jobs.open");
    if (mean_of(experiment, "jobs.failed_attempts") > 0 && open > mean_of(experiment, "messages.pending"))
        json_number(json, "failing_jobs", open);
}

/* The dependency behind the longest stop of failing work. Without one, a fault has hindered the workers themselves. */
static void failing_work_json(struct json *json, const struct experiment *experiment)
{
    static const char *const states[] = {"down", "paused", "busy"};
    const struct scenario *scenario = experiment->scenario;
    if (!(mean_of(experiment, "outage.work.stopped") > mean_of(experiment, "outage.delivery.stopped")))
        return;
    const char *name = NULL, *state = NULL;
    double longest_s = 0;
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        for (size_t at = 0; at < G_N_ELEMENTS(states); at++) {
            g_autofree char *measure = g_strconcat("longest_stop.", states[at], NULL);
            double stop_s = dependency_mean(experiment, &scenario->dependencies[i], measure);
            if (stop_s > longest_s) {
                longest_s = stop_s;
                name = scenario->dependencies[i].name;
                state = states[at];
            }
        }
    bool blames_dependency = longest_s > mean_of(experiment, "outage.work.stopped") / 2;
    if (!blames_dependency && !(mean_of(experiment, "jobs.failed_attempts") > 0))
        return; /* the jobs failed without an attempt */
    json_open(json, "failing_work", '{');
    if (blames_dependency) {
        json_string(json, "dependency", name);
        json_string(json, "state", state);
    }
    json_close(json, '}');
}

void dependency_reasons_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario_dependency *bottleneck = NULL;
    failing_jobs_json(json, experiment);
    if (!experiment->scenario->has_job_settings)
        return;
    failing_work_json(json, experiment);
    rate_limit_json(json, experiment);
    storm_json(json, experiment);
    repeats_json(json, experiment);
    for (uint32_t queue = 0; queue < experiment->scenario->queue_count && bottleneck == NULL; queue++)
        bottleneck = bottleneck_find(experiment, queue);
    if (bottleneck == NULL || mean_of(experiment, "jobs.on_time") == 1)
        return;
    json_open(json, "bottleneck", '{');
    json_string(json, "dependency", bottleneck->name);
    json_number(json, "saturated", dependency_mean(experiment, bottleneck, "saturated"));
    guint groups = 0;
    for (uint32_t i = 0; i < experiment->scenario->consumer_count; i++)
        groups += consumer_calls(experiment->scenario, &experiment->scenario->consumers[i],
                                 (uint32_t)(bottleneck - experiment->scenario->dependencies));
    json_unsigned(json, "groups", groups);
    double served =
        dependency_mean(experiment, bottleneck, "calls") - dependency_mean(experiment, bottleneck, "failed_calls");
    json_number(json, "waste_share", dependency_mean(experiment, bottleneck, "wasted_calls") / fmax(1, served));
    json_close(json, '}');
}
