/* See steady_load.h. */
#include "analysis/measures/workers/steady_load.h"

#include <math.h>

#include "analysis/measures/series/missed_downtime.h"
#include "analysis/measures/thresholds.h"
#include "sim/scenario/job_settings.h"

struct resource {
    enum { WORKERS, CALL_SLOTS, CALL_TOKENS } kind;
    uint32_t dependency; /* its index, for the last two */
};

static double direct_rate(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t queue)
{
    bool is_direct = producer->stage == 0 && scenario_producer_enters(producer, queue);
    return is_direct ? producer_lasting_rate(scenario, producer) / NS_PER_S : 0;
}

/* The time for which one of the producer's jobs occupies a worker, or the whole capacity of a dependency. */
static double job_cost_ns(const struct scenario *scenario, const struct scenario_consumer *consumer,
                          const struct scenario_producer *producer, struct resource resource)
{
    if (resource.kind == WORKERS) /* a timeout can make a job far shorter than its mean */
        return consumer->job_timeout_ns == 0 ? job_kind_mean_ns(scenario, consumer, producer) : 0;
    if (job_steps_of(consumer, producer).dependency != resource.dependency + 1)
        return 0;
    const struct scenario_dependency *called = &scenario->dependencies[resource.dependency];
    if (resource.kind == CALL_TOKENS)
        return (double)called->token_every_ns;
    double call_ns = (double)variate_mean(job_call_time(scenario, producer, resource.dependency));
    return called->concurrency != 0 ? call_ns / called->concurrency : 0;
}

/* The demand on a resource if this consumer group got all jobs of its queue. `passed_on` is the rate at which pipeline
 * results and dead letters arrive. Their kind of job is unknown, so they count as the cheapest possible kind. */
static double group_demand(const struct scenario *scenario, const struct scenario_consumer *consumer,
                           struct resource resource, double passed_on)
{
    double demand = 0, cheapest_ns = INFINITY;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool enters = scenario_producer_enters(producer, consumer->queue);
        bool can_be_passed_on = (enters && producer->stage != 0) || scenario->queues[consumer->queue].receives_letters;
        if (!enters && !can_be_passed_on)
            continue;
        double cost_ns = job_cost_ns(scenario, consumer, producer, resource);
        demand += direct_rate(scenario, producer, consumer->queue) * cost_ns;
        if (can_be_passed_on)
            cheapest_ns = fmin(cheapest_ns, cost_ns);
    }
    return isfinite(cheapest_ns) && cheapest_ns > 0 ? demand + passed_on * cheapest_ns : demand;
}

/* A retry loop without an end has no rate. */
static double passed_on_rate(const struct scenario *scenario, uint32_t queue)
{
    double rate = queue_steady_rate(scenario, queue);
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        rate -= direct_rate(scenario, &scenario->producers[i], queue);
    return isfinite(rate) ? fmax(0, rate) : 0;
}

static uint32_t group_count(const struct scenario *scenario, uint32_t queue)
{
    return MAX(1, scenario->queues[queue].topic.groups);
}

/* The load of the consumers that share a queue's messages. Only a log has several such groups. If competing consumers
 * use a dependency differently, the lowest demand counts. */
static double pool_load(const struct scenario *scenario, uint32_t queue, uint32_t group, struct resource resource,
                        double passed_on)
{
    double speed = 0, least = NAN;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue != queue || consumer->member.number != group || consumer->count == 0)
            continue;
        double demand = group_demand(scenario, consumer, resource, passed_on);
        least = fmin(least, demand);
        speed += demand > 0 ? consumer->count / demand : INFINITY;
    }
    if (isnan(least))
        return 0;
    return resource.kind == WORKERS ? 1 / speed : least;
}

static void dependency_load_raise(struct steady_load *load, const struct scenario *scenario, struct resource resource)
{
    double least = 0, estimate = 0;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        if (!queue_calls(scenario, queue, resource.dependency))
            continue;
        for (uint32_t group = 0; group < group_count(scenario, queue); group++) {
            least += pool_load(scenario, queue, group, resource, 0);
            estimate += pool_load(scenario, queue, group, resource, passed_on_rate(scenario, queue));
        }
    }
    load->least = fmax(load->least, least);
    load->estimate = fmax(load->estimate, estimate);
}

/* The estimated capacity is for the mix of all jobs, which a burst of special ones distorts. */
static bool has_unsteady_job_kind(const struct scenario *scenario, uint32_t queue)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        bool is_special = producer->job.sets_service || producer->job.sets_dependency || producer->job.sets_call_time;
        bool is_steady = producer->curve == NULL && producer_steady_rate(producer) > 0;
        if (is_special && producer->stage == 0 && !is_steady && producer_feeds(scenario, producer, queue))
            return true;
    }
    return false;
}

struct steady_load steady_load_of(const struct scenario *scenario, uint32_t queue)
{
    struct steady_load load = {0};
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        load.workers += scenario->consumers[i].queue == queue ? scenario->consumers[i].count : 0;
    double rate = queue_steady_rate(scenario, queue);
    for (uint32_t group = 0; group < group_count(scenario, queue); group++) {
        load.least = fmax(load.least, pool_load(scenario, queue, group, (struct resource){WORKERS, 0}, 0));
        double capacity = queue_capacity(scenario, queue, group);
        if (capacity > 0 && isfinite(rate) && !has_unsteady_job_kind(scenario, queue))
            load.estimate = fmax(load.estimate, rate / capacity);
    }
    for (uint32_t i = 0; i < scenario->dependency_count; i++)
        if (queue_calls(scenario, queue, i)) {
            dependency_load_raise(&load, scenario, (struct resource){CALL_SLOTS, i});
            dependency_load_raise(&load, scenario, (struct resource){CALL_TOKENS, i});
        }
    load.estimate = fmax(load.estimate, load.least);
    return load;
}
