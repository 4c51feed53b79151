/* Both predictions extend a straight line from the first sample after the start-up through the latest one. A large
 * cluster can start up for minutes. Until then, the size of the scenario gives a lower bound of the time. */
#include "commands/study/runner/forecast.h"

#include <math.h>

#include "models/base/rate_curve.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/profiles/situations.h"

#define START_UP_S 1
#define PACE_KNOWN_S 2 /* after the first sample */
#define LONG_S 30
#define LEFT_LEAST_S 15        /* a later warning saves nothing */
#define GROWTH_LEAST_BYTES 1e8 /* less can be tables that fill at the start of a run, and then stay as they are */
/* For a replicated queue, on a machine that is twice as fast as the Xeon in docs/reference/speed.md. */
#define MESSAGE_S 12e-6
#define START_UP_EVENT_S 2e-6

static struct cost start_up_cost(struct forecast *forecast, struct cost_sample sample)
{
    struct cost cost = {0};
    if (sample.elapsed_s < START_UP_S + PACE_KNOWN_S || sample.seconds_least == 0)
        return cost;
    cost.seconds_least = !forecast->told_bound && sample.seconds_least > LONG_S ? sample.seconds_least : 0;
    cost.bytes = !forecast->told_memory && sample.bytes > forecast->machine_bytes / 2 ? sample.bytes : 0;
    forecast->told_bound |= cost.seconds_least > 0;
    forecast->told_memory |= cost.bytes > 0;
    return cost;
}

struct cost forecast_add(struct forecast *forecast, struct cost_sample sample)
{
    struct cost cost = {0};
    if (sample.done == 0 && forecast->done == 0)
        return start_up_cost(forecast, sample);
    /* A sample without progress would make the pace seem slow. `done` even falls while a run computes its measures. */
    if (sample.done <= forecast->done)
        return cost;
    forecast->done = sample.done;
    if (forecast->first.done == 0 && sample.elapsed_s >= START_UP_S)
        forecast->first = sample;
    const struct cost_sample *first = &forecast->first;
    if (first->done == 0 || sample.elapsed_s - first->elapsed_s < PACE_KNOWN_S)
        return cost;
    double runs = sample.done - first->done, growth = sample.bytes - first->bytes;
    double left_s = (sample.elapsed_s - first->elapsed_s) / runs * (sample.whole - sample.done);
    double seconds = forecast->seconds = sample.elapsed_s + left_s;
    double bytes = sample.bytes;
    if (growth >= GROWTH_LEAST_BYTES)
        bytes += growth / runs * fmax(sample.peak_at - sample.done, 0);
    cost.seconds = !forecast->told_time && seconds > LONG_S && left_s > LEFT_LEAST_S ? seconds : 0;
    cost.bytes = !forecast->told_memory && bytes > forecast->machine_bytes / 2 ? bytes : 0;
    forecast->told_time |= cost.seconds > 0;
    forecast->told_memory |= cost.bytes > 0;
    return cost;
}

double forecast_share(const struct forecast *forecast, struct cost_sample sample)
{
    if (forecast->seconds > 0)
        return fmin(sample.elapsed_s / forecast->seconds, 1);
    return forecast->first.elapsed_s < START_UP_S + PACE_KNOWN_S ? sample.done / sample.whole : 0;
}

/* Each node describes each passive queue to each other node (passive_receive.c), which takes two to four frames. */
double start_up_events(const struct scenario *scenario)
{
    double queues = 0;
    for (uint32_t i = 0; i < scenario_queue_total(scenario); i++)
        queues += scenario->queues[i].replication == REPLICATION_PASSIVE && !scenario->queues[i].quorum;
    return 4 * queues * scenario->node_count * (scenario->node_count - 1);
}

double run_seconds_least(const struct scenario *scenario)
{
    double messages = 0;
    for (uint32_t i = 0; i < scenario->producer_count && scenario->producers[i].stage == 0; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        double due = producer_rate(scenario, producer) * (double)scenario->duration_ns;
        if (producer->arrivals != ARRIVALS_CLOSED_LOOP)
            messages += fmin(due, producer_messages_planned(scenario, producer));
    }
    return START_UP_EVENT_S * start_up_events(scenario) + MESSAGE_S * messages;
}

double load_share(const struct scenario *scenario, int64_t from_ns, int64_t until_ns)
{
    double duration_ns = (double)scenario->duration_ns, due = 0, all = 0;
    until_ns = until_ns < scenario->duration_ns ? until_ns : scenario->duration_ns;
    if (from_ns >= until_ns)
        return 0;
    double time_share = (double)(until_ns - from_ns) / duration_ns;
    for (uint32_t i = 0; i < scenario->producer_count && scenario->producers[i].stage == 0; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (producer->curve != NULL) { /* its `interval` is the mean over the whole curve */
            all += producer->count * duration_ns / (double)variate_mean(&producer->interval);
            due += producer->count * rate_curve_messages(producer->curve, from_ns, until_ns);
        } else {
            double planned = producer_messages_planned(scenario, producer);
            all += planned;
            due += time_share * planned;
        }
    }
    return all > 0 ? due / all : time_share;
}
