/* See offered_load.h. */
#include "sim/scenario/derived/offered_load.h"

#include <glib.h>
#include <math.h>

#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/zones.h"

#define MEDIAN (UINT64_MAX / 2)

/* ---- producers ---- */

/* The time that a message and its reply need through a leader and a follower, each with an fsync. */
static double round_trip_ns(const struct scenario *scenario)
{
    double link_ns = (double)variate_mean(scenario_slowest_link(scenario, MEDIAN));
    return 4 * link_ns + 2 * (double)variate_mean(&scenario->disk_fsync);
}

/* Of a producer without a curve or a trace. */
static double interval_ns(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->arrivals == ARRIVALS_CLOSED_LOOP)
        return fmax(1, round_trip_ns(scenario) / producer->in_flight_max);
    return fmax(1, (double)variate_mean(&producer->interval));
}

static int64_t last_message_ns(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->arrivals == ARRIVALS_TRACE)
        return producer->trace_count > 0 ? producer->trace_ns[producer->trace_count - 1] : 0;
    if (producer->messages == 0)
        return NS_NEVER;
    if (producer->curve != NULL)
        return rate_curve_reach_ns(producer->curve, 0, (double)producer->messages);
    double ns = (double)producer->messages * interval_ns(scenario, producer);
    return ns < (double)NS_NEVER ? (int64_t)ns : NS_NEVER;
}

uint64_t trace_messages_before(const struct scenario_producer *producer, int64_t time_ns)
{
    uint64_t low = 0, high = producer->trace_count;
    while (low < high) {
        uint64_t middle = low + (high - low) / 2;
        if (producer->trace_ns[middle] < time_ns)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

static double source_rate(const struct scenario *scenario, const struct scenario_producer *producer,
                          struct load_period period)
{
    int64_t until_ns = CLAMP(last_message_ns(scenario, producer), period.from_ns, period.until_ns);
    double messages;
    if (producer->arrivals == ARRIVALS_TRACE)
        messages = (double)(trace_messages_before(producer, period.until_ns) -
                            trace_messages_before(producer, period.from_ns));
    else if (producer->curve != NULL)
        messages = rate_curve_messages(producer->curve, period.from_ns, until_ns);
    else
        messages = (double)(until_ns - period.from_ns) / interval_ns(scenario, producer);
    return producer->count * messages / (double)(period.until_ns - period.from_ns);
}

double offered_rate(const struct scenario *scenario, struct load_period period)
{
    double rate = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0)
            rate += source_rate(scenario, &scenario->producers[i], period);
    return rate;
}

static double client_rate_max(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->arrivals == ARRIVALS_TRACE)
        return (double)producer->trace_count / fmax(1, (double)last_message_ns(scenario, producer));
    if (producer->curve == NULL)
        return 1 / interval_ns(scenario, producer);
    double per_s = 0;
    for (uint32_t point = 0; point < producer->curve->count; point++)
        per_s = fmax(per_s, producer->curve->points[point].rate);
    return per_s / NS_PER_S;
}

double offered_rate_max(const struct scenario *scenario)
{
    double rate = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0)
            rate += scenario->producers[i].count * client_rate_max(scenario, &scenario->producers[i]);
    return rate;
}

int64_t offered_until_ns(const struct scenario *scenario)
{
    int64_t until_ns = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].stage == 0)
            until_ns = MAX(until_ns, last_message_ns(scenario, &scenario->producers[i]));
    return until_ns;
}

/* ---- queues ---- */

static double queue_rate(const struct scenario *scenario, const double *rates, uint32_t queue)
{
    double rate = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario_producer_enters(&scenario->producers[i], queue))
            rate += rates[i];
    return rate;
}

/* By producer group, including those that publish the results of a stage. The caller frees it. */
static double *rates_new(const struct scenario *scenario, struct load_period period)
{
    double *rates = g_new0(double, scenario->producer_count);
    uint32_t sources = 0;
    for (; sources < scenario->producer_count && scenario->producers[sources].stage == 0; sources++)
        rates[sources] = source_rate(scenario, &scenario->producers[sources], period);
    for (uint32_t pass = sources; pass < scenario->producer_count; pass++) /* each pass adds one pipeline stage */
        for (uint32_t i = sources; i < scenario->producer_count; i++) {
            const struct scenario_consumer *stage = &scenario->consumers[scenario->producers[i].stage - 1];
            rates[i] = consumer_share(scenario, stage) * queue_rate(scenario, rates, stage->queue);
        }
    return rates;
}

double offered_to_queue(const struct scenario *scenario, uint32_t queue, struct load_period period)
{
    g_autofree double *rates = rates_new(scenario, period);
    return queue_rate(scenario, rates, queue);
}

uint32_t offered_busiest_queue(const struct scenario *scenario, struct load_period period)
{
    const double rounding = 1 + 1e-9; /* a sum depends on the order of the producers */
    g_autofree double *rates = rates_new(scenario, period);
    uint32_t busiest = 0;
    for (uint32_t queue = 1; queue < scenario->queue_count; queue++)
        if (queue_rate(scenario, rates, queue) > rounding * queue_rate(scenario, rates, busiest))
            busiest = queue;
    return busiest;
}

/* ---- workers ---- */

static uint32_t workers_in_use(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    const struct scenario_queue *queue = &scenario->queues[consumer->queue];
    if (queue->rules.single_active)
        return 1;
    return queue->is_log ? MIN(consumer->count, queue->partitions) : consumer->count;
}

/* The time for which one job keeps a worker from the next. A small prefetch makes it wait for the broker, too. */
static double job_ns(const struct scenario *scenario, const struct scenario_consumer *consumer,
                     const struct scenario_producer *producer)
{
    struct job_steps steps = job_steps_of(consumer, producer);
    double ns = (double)variate_mean(steps.service);
    if (steps.dependency != 0)
        ns += (double)variate_mean(job_call_time(scenario, producer, steps.dependency - 1));
    if (consumer->store.shared) /* a claim and its completion */
        ns += 2 * (double)variate_mean(&consumer->store.latency);
    if (consumer->publisher != 0)
        ns += round_trip_ns(scenario);
    return consumer->prefetch > 0 ? fmax(ns, (ns + round_trip_ns(scenario)) / consumer->prefetch) : ns;
}

double offered_job_ns_max(const struct scenario *scenario)
{
    double ns = 0;
    for (uint32_t group = 0; group < scenario->consumer_count; group++)
        for (uint32_t i = 0; i < scenario->producer_count; i++)
            if (scenario_producer_enters(&scenario->producers[i], scenario->consumers[group].queue))
                ns = fmax(ns, job_ns(scenario, &scenario->consumers[group], &scenario->producers[i]));
    return ns;
}

/* The time for which one call keeps the whole dependency from the next. */
static double call_ns(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t index)
{
    const struct scenario_dependency *dependency = &scenario->dependencies[index];
    double ns = (double)variate_mean(job_call_time(scenario, producer, index));
    return fmax((double)dependency->token_every_ns, dependency->concurrency > 0 ? ns / dependency->concurrency : 0);
}

double offered_utilisation(const struct scenario *scenario, struct load_period period)
{
    g_autofree double *rates = rates_new(scenario, period);
    double of_dependencies[DEPENDENCIES_MAX] = {0}, most = 0;
    for (uint32_t group = 0; group < scenario->consumer_count; group++) {
        const struct scenario_consumer *consumer = &scenario->consumers[group];
        double share = consumer_share(scenario, consumer), busy_workers = 0;
        for (uint32_t i = 0; i < scenario->producer_count; i++) {
            const struct scenario_producer *producer = &scenario->producers[i];
            uint32_t called = job_steps_of(consumer, producer).dependency;
            if (!scenario_producer_enters(producer, consumer->queue))
                continue;
            busy_workers += share * rates[i] * job_ns(scenario, consumer, producer);
            if (called != 0)
                of_dependencies[called - 1] += share * rates[i] * call_ns(scenario, producer, called - 1);
        }
        most = fmax(most, busy_workers / workers_in_use(scenario, consumer));
    }
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        most = fmax(most, of_dependencies[i]);
    return most;
}
