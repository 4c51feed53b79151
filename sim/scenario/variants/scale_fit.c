/* Decides whether a scaled scenario (scale.h) can still behave like the full system, and how far its times can be off.
 *
 * A small pool of workers or slots lets jobs wait more often than a large one that is just as busy. The mean wait is
 * estimated with Sakasegawa's formula for M/M/c queues, and must stay within the error of the method. */
#include <math.h>

#include "models/base/units.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/zones.h"

enum {
    LINE_MIN = 100,  /* chance alone fills a shorter line, which then overflows more often than the full one */
    NODE_STEPS = 10, /* a message is written on several nodes, and waits there behind others */
};

#define SHORT_LINE "leaves a length limit so low that it would overflow more often"

bool scale_is_even(uint64_t parts, uint64_t places)
{
    uint64_t most = (parts + places - 1) / places;
    return (double)(most * places) <= (double)parts * (1 + SCALE_ERROR);
}

/* `busy` is the mean number of servers that the load needs. An overloaded pool falls behind alike at any size. */
static bool pool_is_small(uint32_t servers, double busy)
{
    double load = busy / servers, waiting = pow(fmin(load, 1), sqrt(2.0 * (servers + 1)) - 1);
    return servers < SCALE_POOL_MIN || waiting > SCALE_ERROR * servers * fabs(1 - load);
}

static double call_ns(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t dependency)
{
    return dependency != 0 ? (double)variate_mean(job_call_time(scenario, producer, dependency - 1)) : 0;
}

struct demand {
    double workers, bytes_per_s;
};

/* The load of a consumer group. It adds the slots that the group needs to each dependency's total. */
static struct demand demand_of(const struct scenario *scenario, const struct scenario_consumer *consumer, double *slots)
{
    struct demand demand = {0};
    double share = consumer_share(scenario, consumer);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!scenario_producer_enters(producer, consumer->queue))
            continue;
        struct job_steps job = job_steps_of(consumer, producer);
        double rate = share * producer_rate(scenario, producer);
        demand.workers += rate * ((double)variate_mean(job.service) + call_ns(scenario, producer, job.dependency));
        demand.bytes_per_s += rate * NS_PER_S * producer->size_bytes;
        slots[job.dependency] += rate * call_ns(scenario, producer, job.dependency);
    }
    return demand;
}

/* Scaling narrows all links, although a client's link carries as much as before. */
static bool link_is_narrow(const struct scenario *scenario, double bytes_per_s)
{
    return scenario->bandwidth != 0 && bytes_per_s > (double)scenario->bandwidth / 2;
}

static const char *producer_misfit(const struct scenario *scenario, const struct scenario_producer *producer)
{
    if (producer->queue >= scenario->queue_count)
        return NULL;
    const struct scenario_queue *queue = &scenario->queues[producer->queue];
    if (!scale_omits_queues(scenario->tree) && producer_lanes(producer) < queue_partitions(queue))
        return "needs even partitions, but this producer uses only some of them";
    double bytes_per_s = producer_rate(scenario, producer) * NS_PER_S * producer->size_bytes;
    return link_is_narrow(scenario, bytes_per_s / producer_clients(producer))
               ? "leaves this producer too little of network.bandwidth"
               : NULL;
}

static bool queue_is_short(const struct scenario *scenario, uint32_t queue)
{
    const struct queue_rules *rules = &scenario->queues[queue].rules;
    bool is_short = rules->has_max_length && rules->max_length < LINE_MIN;
    for (uint32_t i = 0; rules->has_max_bytes && i < scenario->producer_count; i++)
        is_short |= scenario_producer_enters(&scenario->producers[i], queue) &&
                    rules->max_bytes / scenario->producers[i].size_bytes < LINE_MIN;
    return is_short && !scale_omits_queues(scenario->tree);
}

static const char *dependency_misfit(const struct scenario_dependency *dependency, double busy)
{
    if (dependency->concurrency == 0)
        return NULL;
    if (dependency->waiting_max < LINE_MIN)
        return SHORT_LINE;
    return pool_is_small(dependency->concurrency, busy)
               ? "leaves too few slots to behave like the whole dependency at this load"
               : NULL;
}

static const char *consumer_misfit(const struct scenario *scenario, uint32_t group, double *slots)
{
    const struct scenario_consumer *consumer = &scenario->consumers[group];
    const struct scenario_queue *queue = &scenario->queues[consumer->queue];
    struct demand demand = demand_of(scenario, consumer, slots);
    if (link_is_narrow(scenario, demand.bytes_per_s / consumer->count))
        return "leaves these workers too little of network.bandwidth";
    if (scale_omits_queues(scenario->tree))
        return NULL;
    if (queue->dispatch == DISPATCH_CONSISTENT_HASH)
        return "needs even workers, but 'dispatch: consistent-hash' loads them unevenly";
    if (scenario->zones != NULL && !scale_is_even(consumer->count, scenario->zones->of_consumers[group].count))
        return "leaves too few workers to spread them evenly over their zones";
    bool small = pool_is_small(consumer->count, queue->is_log ? 0 : demand.workers); /* partitions share no worker */
    return small ? "leaves too few workers to behave like the whole group at this load" : NULL;
}

static char *misfit_at(const char *text, const struct tree_node *entry, struct place *ret_at)
{
    *ret_at = entry->at;
    return g_strdup(text);
}

char *scale_misfit(const struct scenario *scaled, const struct tree_node *root, struct place *ret_at)
{
    g_autofree double *slots = g_new0(double, 1 + scaled->dependency_count);
    const char *misfit;
    for (uint32_t i = 0; i < scaled->producer_count; i++)
        if (scaled->producers[i].stage == 0 && (misfit = producer_misfit(scaled, &scaled->producers[i])) != NULL)
            return misfit_at(misfit, tree_entry(root, "producers", i), ret_at);
    for (uint32_t i = 0; i < scaled->consumer_count; i++)
        if ((misfit = consumer_misfit(scaled, i, slots)) != NULL)
            return misfit_at(misfit, tree_entry(root, "consumers", i), ret_at);
    for (uint32_t i = 0; i < scaled->dependency_count; i++)
        if ((misfit = dependency_misfit(&scaled->dependencies[i], slots[1 + i])) != NULL)
            return misfit_at(misfit, tree_entry(root, "dependencies", i), ret_at);
    for (uint32_t i = 0; i < scaled->queue_count; i++)
        if (queue_is_short(scaled, i))
            return misfit_at(SHORT_LINE, tree_entry(root, "queues", i), ret_at);
    return NULL;
}

/* The stretched work of the nodes adds to each wait. And a message shares fewer batches and fsyncs with others. */
double scale_slack_s(const struct scenario *scaled)
{
    double linger_ns = 0, size_bytes = 0;
    for (uint32_t i = 0; i < scaled->producer_count; i++) {
        linger_ns = fmax(linger_ns, (double)scaled->producers[i].linger_ns);
        size_bytes = fmax(size_bytes, scaled->producers[i].size_bytes);
    }
    double step_s = ((double)variate_mean(&scaled->cpu) + (double)variate_mean(&scaled->disk_append)) / NS_PER_S;
    step_s += scaled->disk_bandwidth != 0 ? size_bytes / (double)scaled->disk_bandwidth : 0;
    step_s += scaled->bandwidth != 0 ? size_bytes / (double)scaled->bandwidth : 0;
    return NODE_STEPS * step_s + (linger_ns + 2 * (double)variate_mean(&scaled->disk_fsync)) / NS_PER_S;
}
