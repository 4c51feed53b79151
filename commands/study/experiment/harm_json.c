/* Writes the member `harm` of result.json: the amount of each bad effect in the runs, such as losses and outages. */
#include <math.h>

#include "analysis/measures/expect_harm.h"
#include "analysis/result/json.h"
#include "analysis/text/measure_traits.h"
#include "commands/study/experiment/experiment.h"

/* Whether deliveries went on all the time. In a log, one partition can stand still meanwhile. */
static bool is_backlog(const struct scenario *scenario, const struct run_result *run, double outage)
{
    double gap = result_value(run, "availability.delivery.max_gap");
    return !scenario->has_logs && result_value(run, "outage.publish.longest") == 0 && gap <= 1 && 10 * gap < outage;
}

/* A publish without a confirm has no latency, and neither has the time in which a real program is blocked. */
static bool publishes_have_latencies(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (!scenario->producers[i].confirms && scenario_producer_enters(&scenario->producers[i], queue))
            return false;
    return scenario->guest == NULL;
}

/* Whether the latencies show each wait of the outages. They omit the messages of the warm-up, whose waits begin when
 * the warm-up ends. */
static bool latencies_cover_outages(const struct scenario *scenario, const struct run_result *run, bool delivery)
{
    for (uint32_t queue = 0; queue <= scenario->queue_count; queue++) {
        const GArray *outages = measures_outages(run->measures, queue, delivery);
        if (outages->len == 0)
            continue;
        if (scenario->warm_up_ns > 0 && g_array_index(outages, struct outage, 0).start_ns <= scenario->warm_up_ns)
            return false;
        if (!delivery && !publishes_have_latencies(scenario, queue))
            return false;
    }
    return true;
}

/* The longest wait of a message, if all waits ended well, and the outage is a backlog or a series of much shorter
 * waits. Otherwise NAN. */
static double slow_service(const struct experiment *experiment, const struct harm_kind *kind, double outage)
{
    bool delivery = kind == harm_kind_named("delivery_outage");
    bool backlog = delivery;
    double slowest = 0;
    for (guint i = 0; i < experiment->results->len; i++) {
        const struct run_result *run = experiment->results->pdata[i];
        double wait = result_value(run, delivery ? "latency.delivery.max" : "latency.confirm.max");
        if (isnan(wait) || result_value(run, "messages.missing") > 0 || result_value(run, "error_rate.publish") > 0)
            return NAN;
        if (!latencies_cover_outages(experiment->scenario, run, delivery))
            return NAN;
        slowest = fmax(slowest, wait);
        backlog = backlog && is_backlog(experiment->scenario, run, outage);
    }
    bool series = (delivery || kind == harm_kind_named("publish_outage")) && outage > 4 * slowest;
    return series || backlog ? slowest : NAN;
}

/* A rejection and the delivery limit remove only messages that were delivered. */
static double removals_before_delivery(const void *source, const char *path)
{
    const struct experiment *experiment = source;
    double sum = 0;
    for (guint i = 0; i < experiment->results->len; i++)
        sum += fmax(0, result_value(experiment->results->pdata[i], path));
    return measure_is(path, "messages.removed.rejected messages.exhausted") ? 0 : sum;
}

void harm_json(struct json *json, const struct experiment *experiment)
{
    guint runs = experiment->results->len;
    g_autofree double *values = g_new(double, runs + 1);
    g_autofree struct value_range *ranges = g_new(struct value_range, runs + 1);
    reasons_json(json, experiment);
    json_open(json, "harm", '{');
    for (size_t kind = 0; kind < HARM_KINDS; kind++) {
        guint count = 0, hits = 0;
        const char *whole = harm_kinds[kind].parts[0] == NULL ? harm_kinds[kind].path : "";
        for (guint i = 0; i < runs; i++) {
            const struct run_result *run = experiment->results->pdata[i];
            values[count] = run_harm(experiment->scenario, run, kind);
            ranges[count] = measures_get(run->measures, whole).range;
            hits += values[count] > 0;
            count += isnan(values[count]) ? 0 : 1;
        }
        struct interval mean = statistics_within(statistics_mean, values, ranges, count, REPORT_CONFIDENCE);
        if (hits == 0 && count > 0 && mean.range.censored == 0)
            continue;
        json_open(json, harm_kinds[kind].key, '{');
        json_unsigned(json, "hits", hits);
        json_unsigned(json, "runs", count);
        json_number(json, "mean", mean.mean);
        json_number(json, "half_width", mean.half_width);
        json_interval_range(json, &mean);
        double slowest = slow_service(experiment, &harm_kinds[kind], mean.centre);
        if (!isnan(slowest))
            json_number(json, "slow_service", slowest);
        if (hits > 0 && &harm_kinds[kind] == harm_kind_named("expired")) {
            g_autofree char *rules =
                removers_words(removals_before_delivery, experiment, experiment->scenario->has_logs);
            json_string(json, "removed_by", rules);
        }
        json_close(json, '}');
    }
    json_close(json, '}');
    censored_json(json, experiment);
    json_open(json, "not_covered", '['); /* a released field */
    json_close(json, ']');
}
