/* A part of a system can miss what decides the whole. It may see too few of some job or event, one worker can disturb
 * all others, and the nodes keep limits that only the full load reaches. */
#include "analysis/measures/expect/scale_doubts.h"

#include <math.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/measures/thresholds.h"
#include "analysis/text/numbers.h"
#include "models/base/rate_curve.h"
#include "models/base/window_sizes.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/variants/scale.h"
#include "sim/scenario/zones.h"

enum { JOBS_MIN = 20 }; /* with this many due on average, a run without any is rarer than one in a hundred million */
enum { FRAME_OVERHEAD_BYTES = 65 }; /* as in network_frame_bytes() */
#define LAG_MESSAGES_MAX 1e6 /* each is published and acknowledged, and a replica keeps 2 million such operations */
#define P99 (UINT64_MAX - UINT64_MAX / 100)
#define ONE_IN_A_MILLION (UINT64_MAX - UINT64_MAX / 1000000)

static bool was_changed(const struct scenario *scaled, const struct scenario_producer *producer, const char *key)
{
    g_autofree char *path = g_strconcat("producers.", producer->name, ".", key, NULL);
    return tree_get(tree_get(tree_get(scaled->tree, "scale"), "changes"), path) != NULL;
}

/* ---- too few jobs ---- */

static double jobs_expected(const struct scenario *scaled, const struct scenario_producer *producer)
{
    double jobs = producer->curve != NULL
                      ? producer->count * rate_curve_messages(producer->curve, scaled->warm_up_ns, scaled->duration_ns)
                      : producer_rate(scaled, producer) * (double)(scaled->duration_ns - scaled->warm_up_ns);
    return producer->messages > 0 ? fmin(jobs, (double)producer->count * (double)producer->messages) : jobs;
}

static char *producer_doubt(const struct scenario *scaled, const struct scenario_producer *producer)
{
    if (producer->stage != 0 || scale_omits_queues(scaled->tree))
        return NULL;
    if (jobs_expected(scaled, producer) < JOBS_MIN)
        return g_strdup_printf("producer %s has fewer than %d jobs in the scaled run", producer->name, JOBS_MIN);
    bool meets_others = producer->count > 1;
    for (uint32_t i = 0; i < scaled->fault_count; i++)
        meets_others |= scaled->faults[i].recurring;
    if (meets_others && was_changed(scaled, producer, "every") &&
        variate_mean(&producer->interval) > outage_min_length_ns(scaled, MIN(producer->queue, scaled->queue_count)))
        return g_strdup_printf("scaling stretches the period of producer %s, which changes its bursts and how they "
                               "meet faults",
                               producer->name);
    return NULL;
}

/* ---- events at single clients ---- */

static char *consumer_doubt(const struct scenario *scaled, const struct scenario_consumer *consumer)
{
    for (uint32_t i = 0; i < scaled->producer_count && consumer->poison_every > 0; i++) {
        const struct scenario_producer *producer = &scaled->producers[i];
        if (producer->stage == 0 &&
            jobs_expected(scaled, producer) / producer_clients(producer) < (double)JOBS_MIN * consumer->poison_every)
            return g_strdup_printf("consumer %s gets too few poison messages in the scaled run", consumer->name);
    }
    if (!scaled->queues[consumer->queue].is_log)
        return NULL;
    double batch_ns = job_mean_ns(scaled, consumer) * consumer->member.poll_records +
                      (double)job_longest_ns(scaled, consumer, ONE_IN_A_MILLION);
    bool leaves = consumer->reject_method == REJECT_BY_CRASH || (batch_ns > (double)consumer->member.poll_ns);
    return leaves ? g_strdup_printf("workers of consumer %s can leave their group, and a smaller group rebalances less "
                                    "often",
                                    consumer->name)
                  : NULL;
}

static bool hits_single_clients(const struct scenario_fault *fault)
{
    bool of_clients = fault->target.kind == SELECT_PRODUCER || fault->target.kind == SELECT_CONSUMER ||
                      fault->other.kind == SELECT_PRODUCER || fault->other.kind == SELECT_CONSUMER;
    return fault->renews && !fault->together && of_clients;
}

/* ---- limits of the nodes ---- */

static double peak_rate_per_s(const struct scenario *scaled, const struct scenario_producer *producer)
{
    double rate = producer->curve == NULL ? producer_rate(scaled, producer) * NS_PER_S : 0;
    for (uint32_t point = 0; producer->curve != NULL && point < producer->curve->count; point++)
        rate = fmax(rate, producer->count * producer->curve->points[point].rate);
    return rate * (1 + producer->further_count);
}

/* At most this many messages a second cross one connection of the full system. A stage sends each of them again. */
static double full_rate_per_s(const struct scenario *scaled)
{
    double rate = 0, passes = 1, burst = 1;
    for (uint32_t i = 0; i < scaled->producer_count; i++) {
        passes += scaled->producers[i].stage != 0;
        rate += scaled->producers[i].stage == 0 ? peak_rate_per_s(scaled, &scaled->producers[i]) : 0;
    }
    for (uint32_t i = 0; i < scaled->fault_count; i++)
        if (scaled->faults[i].kind->slows == FAULT_SPEEDS_ARRIVALS)
            burst = fmax(burst, (double)scaled->faults[i].factor_ppm / 1e6);
    return rate * passes * burst * scale_factor(scaled->tree);
}

/* After a stop, the backlog needs the rest of the window. So the load may fill only a small part of it. */
static bool window_may_fill(const struct scenario *scaled)
{
    double size_bytes = 0, one_way_ns = (double)variate_at(scenario_slowest_link(scaled, P99), P99);
    for (uint32_t i = 0; i < scaled->producer_count; i++)
        size_bytes = fmax(size_bytes, scaled->producers[i].size_bytes);
    for (uint32_t i = 0; i < scaled->fault_count; i++)
        one_way_ns += scaled->faults[i].latency.given ? (double)variate_at(&scaled->faults[i].latency.by, P99) : 0;
    double frames = CLAMP(WINDOW_BYTES / (size_bytes + FRAME_OVERHEAD_BYTES), WINDOW_FRAMES, WINDOW_SMALL_FRAMES);
    return full_rate_per_s(scaled) * 2 * one_way_ns / NS_PER_S > SCALE_ERROR * frames;
}

/* A partition, and a queue among fewer queues, has the same load at both sizes. */
static bool follower_may_need_snapshot(const struct scenario *scaled, const struct measures *run)
{
    bool is_smaller = false;
    for (uint32_t i = 0; i < scaled->queue_count && !scale_omits_queues(scaled->tree); i++)
        is_smaller |= !scaled->queues[i].is_log && scaled->queues[i].replication == REPLICATION_PASSIVE;
    for (guint i = 0; is_smaller && run->fault_spans != NULL && i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        double length_s = in_seconds(MIN(span->end_ns, scaled->duration_ns) - span->begin_ns);
        if (span->targets[0].actor < scaled->node_count && full_rate_per_s(scaled) * length_s > LAG_MESSAGES_MAX)
            return true;
    }
    return false;
}

/* The limit is divided only if the scenario states it. */
static bool dead_letters_may_wait(const struct scenario *scaled, const struct measures *run)
{
    bool is_limited = false;
    for (uint32_t i = 0; i < scaled->queue_count && scaled->sizes.dead_letters == 0; i++)
        is_limited |= scaled->queues[i].rules.dead_letters == DEAD_LETTERS_AT_LEAST_ONCE;
    return is_limited && measures_get(run, "messages.dead_lettered").value > 0;
}

char *scale_doubt(const struct scenario *scaled, const struct measures *run)
{
    char *doubt = NULL;
    for (uint32_t i = 0; i < scaled->producer_count && doubt == NULL; i++)
        doubt = producer_doubt(scaled, &scaled->producers[i]);
    for (uint32_t i = 0; i < scaled->consumer_count && doubt == NULL; i++)
        doubt = consumer_doubt(scaled, &scaled->consumers[i]);
    for (uint32_t i = 0; i < scaled->fault_count && doubt == NULL; i++)
        if (hits_single_clients(&scaled->faults[i]))
            doubt = g_strdup("fewer clients fail less often, and each failure hits a larger share of them");
    if (doubt == NULL && window_may_fill(scaled))
        doubt = g_strdup("only the full load may fill the window of a connection (cluster.sizes.window)");
    if (doubt == NULL && follower_may_need_snapshot(scaled, run))
        doubt = g_strdup("only the full load may leave a follower in need of a snapshot (cluster.sizes.operations)");
    if (doubt == NULL && dead_letters_may_wait(scaled, run))
        doubt = g_strdup("only the full load may make dead letters wait (cluster.sizes.dead-letters)");
    return doubt;
}
