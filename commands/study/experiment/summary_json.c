/* Writes the `summary` member of result.json, which covers the runs of a scenario with all seeds.
 * analysis/result/summary.c reads it for the report. */
#include <math.h>

#include "analysis/result/json.h"
#include "analysis/result/result.h"
#include "commands/study/experiment/experiment.h"
#include "sim/world/models.h"

bool scenario_has_headers(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->exchange_count; i++)
        if (scenario->exchanges[i].type == EXCHANGE_HEADERS)
            return true;
    return false;
}

/* The facts of the scenario that a reader needs to interpret the measures. */
static void settings_json(struct json *json, const struct scenario *scenario)
{
    bool fans_out = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        fans_out = fans_out || scenario->producers[i].further_count > 0;
    bool requeues = false, attempts_fail = false;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        requeues |= consumer->requeue && (consumer->reject_ppm > 0 || consumer->poison_every > 0);
        attempts_fail |= consumer->job_retry.given || consumer->attempts_may_fail;
    }
    json_open(json, "settings", '{');
    json_number(json, "deadline", in_seconds(scenario->deadline_ns));
    json_number(json, "window", in_seconds(scenario->window_ns));
    json_number(json, "threshold", scenario->threshold_ppm / 1e6);
    json_number(json, "warm_up", in_seconds(scenario->warm_up_ns));
    json_bool(json, "keeps_messages", scenario_model(scenario)->facts.keeps_messages);
    json_bool(json, "dead_letters", scenario->has_dead_letters);
    json_bool(json, "routes_by_headers", scenario_has_headers(scenario));
    json_bool(json, "fans_out", fans_out);
    if (scenario->has_fault_set)
        json_bool(json, "fault_set", true);
    if (requeues)
        json_bool(json, "requeues", true);
    if (attempts_fail)
        json_bool(json, "attempts_fail", true);
    if (scenario->has_logs)
        json_bool(json, "logs", true);
    json_close(json, '}');
}

static void differing_json(struct json *json, const GPtrArray *results)
{
    const struct measures *first = ((const struct run_result *)results->pdata[0])->measures;
    guint count = results->len > 1 ? measures_count(first) : 0;
    g_autofree struct over_runs *over = g_new0(struct over_runs, count + 1);
    for (guint run = 0; run < results->len; run++) {
        const struct run_result *result = results->pdata[run];
        for (guint i = 0; i < count; i++) {
            struct measure measure = measures_at(result->measures, i);
            over_runs_add_within(&over[i], result->seed, measure.value, measure.range);
        }
    }
    json_open(json, "measures", '{');
    for (guint i = 0; i < count; i++)
        if (over_runs_differ(&over[i]))
            over_runs_json(json, measures_at(first, i).path, &over[i]);
    json_close(json, '}');
}

struct backlog {
    const struct run_result *run;
    uint32_t queue;
    double messages, since_s, gone_s; /* INFINITY: it stayed */
};

/* Keeps the backlog that was gone last. One that is gone within a window is ordinary queueing. A busy log always has
 * messages on their way to a member, so there a message must also have waited that long. */
static void backlogs_offer(const struct experiment *experiment, uint32_t queue, struct backlog *last)
{
    const struct scenario *scenario = experiment->scenario;
    g_autofree char *length = queue_measure_path(scenario, queue, "length_max");
    g_autofree char *since = queue_measure_path(scenario, queue, "backlog_since");
    g_autofree char *gone = queue_measure_path(scenario, queue, "backlog_gone");
    g_autofree char *slowest = queue_measure_path(scenario, queue, "latency.delivery.max");
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        struct backlog backlog = {run, queue, result_value(run, length), result_value(run, since),
                                  fmin(result_value(run, gone), INFINITY)};
        bool flows = scenario->queues[queue].is_log && isfinite(backlog.gone_s) &&
                     result_value(run, slowest) <= in_seconds(scenario->window_ns);
        if (!flows && backlog.gone_s - backlog.since_s > in_seconds(scenario->window_ns) && backlog.messages > 1 &&
            backlog.gone_s > last->gone_s)
            *last = backlog;
    }
}

static void backlog_json(struct json *json, const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    struct backlog last = {0};
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        backlogs_offer(experiment, scenario->consumers[i].queue, &last);
    if (last.run == NULL)
        return;
    json_open(json, "backlog", '{');
    json_string(json, "queue", scenario->queues[last.queue].name);
    json_unsigned(json, "seed", last.run->seed);
    json_number(json, "length", last.messages);
    json_number(json, "since", last.since_s);
    json_number(json, "gone", last.gone_s);
    json_close(json, '}');
}

static void tests_json(struct json *json, const GPtrArray *results)
{
    json_open(json, "tests", '{');
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++) {
        guint64 tests = 0;
        for (guint i = 0; i < results->len; i++)
            tests += ((const struct run_result *)results->pdata[i])->totals.exercised[property];
        json_unsigned(json, property_name((enum property)property), tests);
    }
    json_close(json, '}');
}

void summary_json(struct json *json, const struct experiment *experiment)
{
    json_open(json, "summary", '{');
    json_unsigned(json, "runs", experiment->results->len);
    json_unsigned(json, "first_seed", ((const struct run_result *)experiment->results->pdata[0])->seed);
    settings_json(json, experiment->scenario);
    harm_json(json, experiment);
    outages_json(json, experiment);
    proof_json(json, experiment);
    fix_json(json, explanation_of(experiment)->fix);
    reruns_skipped_json(json, experiment->scenario);
    faults_json(json, experiment);
    backlog_json(json, experiment);
    tests_json(json, experiment->results);
    differing_json(json, experiment->results);
    json_close(json, '}');
}
