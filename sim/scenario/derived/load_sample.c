/* See load_sample.h. */
#include "sim/scenario/derived/load_sample.h"

#include <glib.h>
#include <math.h>

#include "models/base/rate_curve.h"
#include "models/base/units.h"
#include "sim/scenario/derived/offered_load.h"
#include "sim/scenario/tables.h"

enum {
    PERIOD_MESSAGES = 100, /* their mean time is then within about 10 % of its true value */
    PERIOD_JOBS = 20,      /* hardly any job takes this many times the mean */
};
#define PERIOD_LEAST_NS (100 * NS_PER_MS)
#define RATE_CHANGE_MAX 1.1 /* of a rate curve in the time that a sample stands for */

/* The groups of a log each read every record, but the consumers of a queue share its messages. */
static uint32_t queue_readers(const struct scenario *scenario, uint32_t queue)
{
    uint32_t groups = 0;
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        groups += scenario->consumers[i].queue == queue;
    return scenario->queues[queue].is_log ? MIN(groups, scenario->queues[queue].topic.groups) : MIN(groups, 1);
}

static uint32_t message_dues(const struct scenario *scenario, const struct scenario_producer *producer)
{
    uint32_t dues = producer->confirms;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (scenario_producer_enters(producer, queue))
            dues += queue_readers(scenario, queue);
    return dues;
}

/* A queue without readers grows for as long as the load lasts. */
static bool producer_is_steady(const struct scenario *scenario, const struct scenario_producer *producer)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (scenario_producer_enters(producer, queue) && queue_readers(scenario, queue) == 0)
            return false;
    bool has_rate = producer->arrivals == ARRIVALS_POISSON || producer->arrivals == ARRIVALS_PERIODIC;
    return producer->stage != 0 || (has_rate && producer->messages == 0);
}

/* Such a worker can fail a job at any time, so a shortened load would undercount the failures. */
static bool consumer_fails_by_chance(const struct scenario_consumer *consumer)
{
    return consumer->reject_ppm > 0 || consumer->poison_every > 0 || consumer->ack_again_ppm > 0 ||
           consumer->attempts_may_fail;
}

/* A percentage needs all messages of the load phase as its denominator. */
static bool expectation_covers_window(const struct scenario_expectation *expectation)
{
    return expectation->percentages == 0 &&
           (expectation->list == EXPECT_HARM || scenario_tables.covers_window(expectation->path));
}

static bool may_end_early(const struct scenario *scenario)
{
    bool may = scenario->ends_when_recovered && scenario->guest == NULL && !scenario->has_autoscaling &&
               !scenario->has_alarms && scenario->loss_ppm == 0 && scenario_tables.covers_window != NULL;
    for (uint32_t i = 0; may && i < scenario->producer_count; i++)
        may = producer_is_steady(scenario, &scenario->producers[i]);
    for (uint32_t i = 0; may && i < scenario->consumer_count; i++)
        may = !consumer_fails_by_chance(&scenario->consumers[i]);
    for (uint32_t i = 0; may && i < scenario->expectation_count; i++)
        may = expectation_covers_window(&scenario->expectations[i]);
    return may;
}

static bool curve_is_flat(const struct rate_curve *curve, struct load_period period)
{
    double least = rate_curve_at(curve, period.until_ns), most = least;
    for (uint32_t i = 0; i <= curve->count; i++) {
        int64_t time_ns = i < curve->count ? curve->points[i].time_ns : 0;
        double rate = rate_curve_at(curve, CLAMP(time_ns, period.from_ns, period.until_ns));
        least = fmin(least, rate);
        most = fmax(most, rate);
    }
    return most <= RATE_CHANGE_MAX * least;
}

static bool curves_are_flat(const struct scenario *scenario, struct load_period period)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].curve != NULL && !curve_is_flat(scenario->producers[i].curve, period))
            return false;
    return true;
}

/* A curve that is flat from some time on is also flat from any later one, so this can bisect. */
static int64_t steady_ns(const struct scenario *scenario)
{
    int64_t low_ns = 0, high_ns = scenario->duration_ns - 1;
    while (high_ns - low_ns > PERIOD_LEAST_NS) {
        int64_t middle_ns = low_ns + (high_ns - low_ns) / 2;
        if (curves_are_flat(scenario, (struct load_period){middle_ns, scenario->duration_ns}))
            high_ns = middle_ns;
        else
            low_ns = middle_ns;
    }
    return offered_utilisation(scenario, (struct load_period){high_ns, scenario->duration_ns}) < 1 ? high_ns : NS_NEVER;
}

/* A deadline of 0 is none. */
static int64_t earlier_ns(int64_t ns, int64_t deadline_ns)
{
    return deadline_ns > 0 ? MIN(ns, deadline_ns) : ns;
}

static int64_t shortest_deadline_ns(const struct scenario *scenario)
{
    int64_t ns = earlier_ns(scenario->sets_deadline ? scenario->deadline_ns : NS_NEVER, scenario->on_time_ns);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        ns = earlier_ns(ns, scenario->producers[i].on_time_ns);
    for (uint32_t i = 0; i < scenario->queue_count; i++)
        ns = earlier_ns(ns, scenario->queues[i].on_time_ns);
    return ns;
}

void load_sample_plan(struct scenario *scenario)
{
    if (!may_end_early(scenario))
        return;
    double period_ns = fmax(PERIOD_MESSAGES / offered_rate_max(scenario), PERIOD_JOBS * offered_job_ns_max(scenario));
    scenario->sample = (struct load_sample){
        .period_ns = (int64_t)fmin(fmax(period_ns, PERIOD_LEAST_NS), (double)scenario->duration_ns),
        .steady_ns = steady_ns(scenario),
        .deadline_ns = shortest_deadline_ns(scenario)};
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        scenario->producers[i].dues = message_dues(scenario, &scenario->producers[i]);
}
