/* Computes the outage thresholds of a queue from its network, disks, load and expectations. The arithmetic uses only
 * the four basic operations, which give the same result on every machine. */
#include "analysis/measures/thresholds.h"

#include <math.h>

#include "analysis/measures/expect_harm.h"
#include "analysis/measures/measures.h"
#include "analysis/measures/outages/link_overlap.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/text/measure_traits.h"
#include "sim/scenario/changing_load.h"
#include "sim/scenario/job_settings.h"
#include "sim/scenario/logs.h"
#include "sim/scenario/pipeline.h"
#include "sim/scenario/profiles/situations.h"
#include "sim/scenario/zones.h"

#define MEDIAN (UINT64_MAX / 2)
#define P999 (UINT64_MAX - UINT64_MAX / 1000)
#define ONE_IN_A_MILLION (UINT64_MAX - UINT64_MAX / 1000000)
#define LN_MILLION 13.8
#define STABLE_LOAD_MAX 0.99 /* a finite run cannot distinguish a higher load from an overload */
#define THRESHOLD_MAX_NS (1e7 * NS_PER_S)

enum { TRIPS = 8, FSYNCS = 3 }; /* that a message needs if its client must connect first */
enum { SERIAL_TRIPS = 10 };     /* a request can wait while five earlier requests are replicated */

static int64_t whole_ms(double time_ns)
{
    return ((int64_t)fmin(time_ns, THRESHOLD_MAX_NS) + NS_PER_MS - 1) / NS_PER_MS * NS_PER_MS;
}

/* ---- distance ---- */

bool fault_is_distance(const struct scenario *scenario, const struct scenario_fault *fault)
{
    return fault->latency.given && fault->loss_ppm == 0 && !fault->recurring && !fault->when.given &&
           variate_at(&fault->at, UINT64_MAX) == 0 &&
           (!fault->ends || variate_at(&fault->length, 0) >= scenario->duration_ns);
}

static int64_t step_ns(const struct variate *time, uint64_t quantile)
{
    return MIN(variate_at(time, quantile), 3600 * NS_PER_S);
}

static double link_mean_ns(const struct scenario *scenario)
{
    return (double)variate_mean(scenario_slowest_link(scenario, MEDIAN));
}

/* The sum of the permanent `delay` faults that can share a link with this fault, including the fault itself. */
static int64_t delays_ns(const struct scenario *scenario, const struct scenario_fault *fault, uint64_t quantile)
{
    int64_t sum_ns = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *delay = &scenario->faults[i];
        if (delay->kind->impairs && fault_is_distance(scenario, delay) && faults_may_share_link(fault, delay))
            sum_ns += step_ns(&delay->latency.by, quantile);
    }
    return sum_ns;
}

/* One way, on the slowest link. */
static int64_t link_ns(const struct scenario *scenario, uint64_t quantile)
{
    int64_t base_ns = step_ns(scenario_slowest_link(scenario, quantile), quantile), slowest_ns = base_ns;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (!fault_is_distance(scenario, fault))
            continue;
        int64_t own_ns = fault->latency.adds ? base_ns : 0;
        if (!fault->kind->impairs)
            own_ns += step_ns(&fault->latency.by, quantile);
        slowest_ns = MAX(slowest_ns, own_ns + delays_ns(scenario, fault, quantile));
    }
    return slowest_ns;
}

/* The intervals for which a message can wait until its batch is sent, replicated and synced. */
static int64_t batches_ns(const struct scenario *scenario, uint32_t index)
{
    int64_t wait_ns = 0;
    if (index == scenario->queue_count)
        return 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        if (scenario->producers[i].linger_ns > wait_ns && scenario_producer_enters(&scenario->producers[i], index))
            wait_ns = scenario->producers[i].linger_ns;
    const struct scenario_queue *queue = &scenario->queues[index];
    if (queue->replication == REPLICATION_PASSIVE &&
        (queue->confirm_after != CONFIRM_AFTER_PRIMARY || queue->delivers_committed))
        wait_ns += queue->ship_every_ns + queue->ship_delay_ns;
    return wait_ns + (queue->fsync == FSYNC_GROUP ? queue->fsync_interval_ns : 0);
}

static int64_t transit_ns(const struct scenario *scenario, uint64_t quantile)
{
    int64_t trips = TRIPS + (scenario->serial_requests ? SERIAL_TRIPS : 0);
    return trips * link_ns(scenario, quantile) + FSYNCS * step_ns(&scenario->disk_fsync, quantile);
}

/* The fewest trips until a client has a response. A quorum queue first commits each publish and each ack. */
static double response_trips(const struct scenario *scenario, uint32_t queue)
{
    bool quorum = queue < scenario->queue_count && scenario->queues[queue].quorum;
    return quorum && bits_count(scenario->queues[queue].replicas) > 1 ? 4 : 2;
}

/* ---- queueing ---- */

struct flow {
    double rate;     /* messages per nanosecond */
    double variance; /* of the number of messages, per nanosecond */
};

/* The squared coefficient of variation. */
static double variability(const struct variate *time, double mean_ns)
{
    enum { POINTS = 32 };
    if (time->kind == VARIATE_CONSTANT || time->kind == VARIATE_EXPONENTIAL)
        return time->kind == VARIATE_EXPONENTIAL;
    double sum = 0;
    for (uint64_t i = 0; i < POINTS; i++) {
        double deviation = (double)variate_at(time, UINT64_MAX / POINTS / 2 * (2 * i + 1)) / mean_ns - 1;
        sum += deviation * deviation;
    }
    return sum / POINTS;
}

#define STEADY (-1) /* only the load that goes on for as long as a run lasts */

enum { ANY_TRAIL = 0, VISITS_MAX = 1000, TURNS_READ_MAX = 200000 };

struct load {
    struct flow arrivals;
    double senders;
    double size_bytes; /* of the largest message */
    int visits_left;   /* limits the search for the sources of the messages */
    int64_t at_ns;     /* the moment at which rate curves are read; or STEADY */
};

/* A closed loop sends as fast as the broker confirms. Only the network time counts, so this is its highest rate. */
static double closed_loop_rate(const struct scenario *scenario, const struct scenario_producer *producer)
{
    double in_flight = (double)producer_clients(producer) * producer->in_flight_max;
    return in_flight / fmax(1, response_trips(scenario, producer->queue) * link_mean_ns(scenario));
}

static struct flow producer_flow(const struct scenario *scenario, const struct scenario_producer *producer,
                                 int64_t at_ns)
{
    if (at_ns == STEADY && producer->stage == 0)
        return (struct flow){producer_lasting_rate(scenario, producer) / NS_PER_S, 0};
    if (producer->curve != NULL) { /* never 0, because even a rare message can wait for a long job */
        double rate = producer->count * fmax(1e-9, rate_curve_at(producer->curve, at_ns)) / NS_PER_S;
        return (struct flow){rate, rate};
    }
    if (producer->arrivals == ARRIVALS_CLOSED_LOOP)
        return (struct flow){closed_loop_rate(scenario, producer), 0};
    if (producer->arrivals == ARRIVALS_TRACE) {
        double rate = producer_rate(scenario, producer);
        return (struct flow){rate, rate};
    }
    double mean_ns = fmax(1, (double)variate_mean(&producer->interval)), rate = producer->count / mean_ns;
    return (struct flow){rate, rate * variability(&producer->interval, mean_ns)};
}

/* The share of a queue's messages that leave it by this turn while there is no fault. In a queue without consumers,
 * all of them expire. */
static double dead_letter_share(const struct scenario *scenario, const struct scenario_turn *turn)
{
    double workers = 0, failing = 0;
    uint32_t limit = scenario->queues[turn->queue].delivery_limit;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue != turn->queue)
            continue;
        workers += consumer->count;
        if (turn->rejected == consumer->requeue || (consumer->requeue && limit == 0))
            continue;
        double rejected = consumer->reject_ppm / 1e6;
        uint32_t retries = consumer->requeue ? limit : consumer->job_retry.given ? consumer->job_retry.attempts - 1 : 0;
        for (uint32_t retry = 0; retry < MIN(retries, 100); retry++)
            rejected *= consumer->reject_ppm / 1e6;
        failing += consumer->count * fmin(1, rejected + (consumer->poison_every ? 1.0 / consumer->poison_every : 0));
    }
    return workers > 0 ? failing / workers : !turn->rejected;
}

/* Adds `share` of the messages that enter a queue, by following them back to their producers. A retry loop ends when
 * its share is negligible. If it does not end in time, it counts as an overload. */
static void arrivals_add(struct load *load, const struct scenario *scenario, uint32_t queue, uint16_t trail,
                         double share)
{
    if (share < 1e-6)
        return;
    if (load->visits_left-- <= 0) {
        load->arrivals.rate = INFINITY;
        return;
    }
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!scenario_producer_enters(producer, queue) || (trail != ANY_TRAIL && producer->trail != trail))
            continue;
        struct flow flow = producer_flow(scenario, producer, load->at_ns);
        if (producer->stage != 0) { /* its workers finish at random times */
            const struct scenario_consumer *stage = &scenario->consumers[producer->stage - 1];
            struct load input = {.visits_left = load->visits_left, .at_ns = load->at_ns};
            arrivals_add(&input, scenario, stage->queue, ANY_TRAIL, consumer_share(scenario, stage));
            flow = (struct flow){input.arrivals.rate, fmax(input.arrivals.rate, input.arrivals.variance)};
            load->visits_left = input.visits_left;
        }
        load->arrivals.rate += share * flow.rate;
        load->arrivals.variance += share * (share * flow.variance + (1 - share) * flow.rate);
        load->senders += share * producer->count;
        load->size_bytes = fmax(load->size_bytes, producer->size_bytes);
    }
    bool has_letters = queue < scenario->queue_count && scenario->queues[queue].receives_letters;
    for (uint32_t i = 0; has_letters && i < scenario->turn_count && load->visits_left >= 0; i++) {
        const struct scenario_turn *turn = &scenario->turns[i];
        for (uint32_t at = 0; at < turn->target_count && (trail == ANY_TRAIL || turn->next_trail == trail); at++)
            if (turn->targets[at] == queue)
                arrivals_add(load, scenario, turn->queue, turn->trail, share * dead_letter_share(scenario, turn));
    }
}

static struct load queue_load_at(const struct scenario *scenario, uint32_t queue, int64_t at_ns)
{
    struct load load = {.visits_left = (int)MIN(VISITS_MAX, TURNS_READ_MAX / (scenario->turn_count + 1))};
    load.at_ns = at_ns;
    arrivals_add(&load, scenario, queue, ANY_TRAIL, 1);
    return load;
}

/* Returns the highest load. A sum of linear curves has its extremes at their points, or at an end of the load phase. */
static struct load queue_load(const struct scenario *scenario, uint32_t queue, struct load *ret_lowest)
{
    struct load highest = *ret_lowest = queue_load_at(scenario, queue, 0);
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct rate_curve *curve = scenario->producers[i].curve;
        struct load load = {0};
        for (uint32_t point = 0; curve != NULL && point < curve->count && load.at_ns < scenario->duration_ns; point++) {
            load = queue_load_at(scenario, queue, MIN(curve->points[point].time_ns, scenario->duration_ns));
            if (load.arrivals.rate > highest.arrivals.rate)
                highest = load;
            if (load.arrivals.rate < ret_lowest->arrivals.rate)
                *ret_lowest = load;
        }
    }
    return highest;
}

/* Kingman's approximation: the chance of a wait beyond t is at most exp(-t / scale). NAN: the server is overloaded. */
static double queueing_scale_ns(struct flow arrivals, struct flow service)
{
    if (arrivals.rate == 0 || arrivals.rate > STABLE_LOAD_MAX * service.rate)
        return NAN;
    return (arrivals.variance / arrivals.rate + service.variance / service.rate) / (2 * (service.rate - arrivals.rate));
}

/* The longest normal time for which a message occupies, or waits for, CPUs, disks and links. */
static double handling_ns(const struct scenario *scenario, const struct load *load)
{
    double byte_s = (scenario->bandwidth > 0 ? 1 / (double)scenario->bandwidth : 0) +
                    (scenario->disk_bandwidth > 0 ? 1 / (double)scenario->disk_bandwidth : 0);
    double work_ns = 1 + load->size_bytes * byte_s * NS_PER_S + (double)step_ns(&scenario->cpu, MEDIAN) +
                     (double)step_ns(&scenario->disk_append, MEDIAN);
    double scale_ns = queueing_scale_ns(load->arrivals, (struct flow){1 / work_ns, 1 / work_ns});
    return isnan(scale_ns) ? 0 : TRIPS * work_ns + LN_MILLION * scale_ns;
}

struct pool { /* the consumers that share the messages of a queue */
    struct flow service;
    double workers;
    double longest_job_ns;
    double target_wait_ns; /* behind the backlog that an autoscaler aims for */
    bool buffers;          /* a message can wait at a busy worker while another one is idle */
};

/* The round trip from a queue's first leader to a zone. */
static double leader_trip_ns(const struct scenario *scenario, const struct scenario_queue *queue, uint32_t zone)
{
    const struct zones *zones = scenario->zones;
    uint32_t home = zones->of_node[queue->first];
    return (double)variate_mean(&zones->latency[home][zone]) + (double)variate_mean(&zones->latency[zone][home]);
}

/* With zones, an ack travels to the leader, and then to the nearest majority if the queue needs a quorum. */
static double zone_refill_ns(const struct scenario *scenario, const struct scenario_consumer *consumer,
                             const struct scenario_queue *queue)
{
    double workers_ns = 0, majority_ns = queue->quorum ? INFINITY : 0;
    for (uint32_t member = 0, group = (uint32_t)(consumer - scenario->consumers); member < consumer->count; member++)
        workers_ns += leader_trip_ns(scenario, queue, zone_of_client(scenario, false, group, member));
    for (uint32_t zone = 0; queue->quorum && zone < scenario->zones->count; zone++) {
        double trip_ns = leader_trip_ns(scenario, queue, zone);
        node_set reached = 0;
        for (uint32_t other = 0; other < scenario->zones->count; other++)
            reached |= leader_trip_ns(scenario, queue, other) <= trip_ns ? zone_nodes(scenario, other) : 0;
        if (2 * bits_count(reached & queue->replicas) > bits_count(queue->replicas))
            majority_ns = fmin(majority_ns, trip_ns);
    }
    return workers_ns / consumer->count + majority_ns;
}

/* From an ack to the next delivery. If nodes forward, most consumers are two more trips away from the leader. */
static double refill_ns(const struct scenario *scenario, const struct scenario_consumer *consumer, uint32_t queue)
{
    if (scenario->zones != NULL && queue < scenario->queue_count)
        return zone_refill_ns(scenario, consumer, &scenario->queues[queue]);
    double forwarded = scenario_forwards(scenario, queue) ? 1 - 1.0 / scenario->node_count : 0;
    double inner_trips = response_trips(scenario, queue) - 2 + 2 * forwarded;
    return 2 * (double)link_ns(scenario, MEDIAN) + inner_trips * link_mean_ns(scenario);
}

double stage_confirm_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    if (consumer->publisher == 0 || !scenario->producers[consumer->publisher - 1].confirms)
        return 0;
    uint32_t output = MIN(scenario->producers[consumer->publisher - 1].queue, scenario->queue_count);
    bool mirrored = output < scenario->queue_count && !scenario->queues[output].quorum &&
                    scenario->queues[output].replication == REPLICATION_PASSIVE &&
                    scenario->queues[output].confirm_after != CONFIRM_AFTER_PRIMARY;
    return refill_ns(scenario, consumer, output) + 2 * mirrored * link_mean_ns(scenario) +
           (double)(variate_mean(&scenario->disk_fsync) + batches_ns(scenario, output));
}

/* The mean time per message that a worker waits for its store and for the confirm of its result. */
static double overhead_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    const struct scenario_queue *input = &scenario->queues[consumer->queue];
    double copies = queue_writes_all(input) ? bits_count(input->replicas) : 1;
    double store_ns = consumer->store.shared ? 2 * copies * (double)variate_mean(&consumer->store.latency) : 0;
    return store_ns + stage_confirm_ns(scenario, consumer);
}

bool queue_calls(const struct scenario *scenario, uint32_t queue, uint32_t dependency)
{
    for (uint32_t group = 0; group < scenario->consumer_count; group++)
        if (scenario->consumers[group].queue == queue &&
            consumer_calls(scenario, &scenario->consumers[group], dependency))
            return true;
    return false;
}

bool producer_feeds(const struct scenario *scenario, const struct scenario_producer *producer, uint32_t queue)
{
    return scenario->has_job_settings &&
           (scenario_producer_enters(producer, queue) || scenario->queues[queue].receives_letters);
}

double job_kind_mean_ns(const struct scenario *scenario, const struct scenario_consumer *consumer,
                        const struct scenario_producer *producer)
{
    struct job_steps steps = job_steps_of(consumer, producer);
    double time_ns = (double)variate_mean(steps.service);
    if (steps.dependency != 0)
        time_ns += (double)variate_mean(job_call_time(scenario, producer, steps.dependency - 1));
    return consumer->job_timeout_ns != 0 ? fmin(time_ns, (double)consumer->job_timeout_ns) : time_ns;
}

double job_mean_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    double sum_ns = 0, jobs = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!producer_feeds(scenario, producer, consumer->queue))
            continue;
        double count = producer_messages_planned(scenario, producer);
        sum_ns += count * job_kind_mean_ns(scenario, consumer, producer);
        jobs += count;
    }
    return jobs > 0 ? sum_ns / jobs : (double)variate_mean(&consumer->service);
}

int64_t job_longest_ns(const struct scenario *scenario, const struct scenario_consumer *consumer, uint64_t quantile)
{
    int64_t longest_ns = -1;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        if (!producer_feeds(scenario, &scenario->producers[i], consumer->queue))
            continue;
        struct job_steps steps = job_steps_of(consumer, &scenario->producers[i]);
        int64_t time_ns = variate_at(steps.service, quantile);
        if (steps.dependency != 0)
            time_ns = ns_later(
                time_ns, variate_at(job_call_time(scenario, &scenario->producers[i], steps.dependency - 1), quantile));
        longest_ns = MAX(longest_ns, consumer->job_timeout_ns != 0 ? MIN(time_ns, consumer->job_timeout_ns) : time_ns);
    }
    return longest_ns >= 0 ? longest_ns : variate_at(&consumer->service, quantile);
}

double worker_overhead_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    return overhead_ns(scenario, consumer) + refill_ns(scenario, consumer, consumer->queue);
}

/* Over the kinds of job that the group's own dependency serves for it. */
static double call_mean_ns(const struct scenario *scenario, const struct scenario_consumer *consumer)
{
    double usual_ns = (double)variate_mean(&scenario->dependencies[consumer->dependency - 1].service);
    double extra_ns = 0, jobs = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *producer = &scenario->producers[i];
        if (!producer_feeds(scenario, producer, consumer->queue) ||
            job_steps_of(consumer, producer).dependency != consumer->dependency)
            continue;
        double count = producer_messages_planned(scenario, producer);
        extra_ns +=
            count * ((double)variate_mean(job_call_time(scenario, producer, consumer->dependency - 1)) - usual_ns);
        jobs += count;
    }
    return usual_ns + (jobs > 0 ? extra_ns / jobs : 0);
}

static void pool_add(struct pool *pool, const struct scenario *scenario, const struct scenario_consumer *consumer,
                     uint32_t workers)
{
    double job_ns = fmax(1, job_mean_ns(scenario, consumer));
    double busy_ns = job_ns + overhead_ns(scenario, consumer);
    double cycle_ns = busy_ns;
    if (consumer->prefetch > 0 && !consumer->auto_ack) /* it waits for its next message after an ack */
        cycle_ns = fmax(busy_ns, (busy_ns + refill_ns(scenario, consumer, consumer->queue)) / consumer->prefetch);
    double retried = consumer->requeue || consumer->job_retry.given ? consumer->reject_ppm / 1e6 : 0;
    double rate = workers * (1 - retried) / cycle_ns;
    const struct scenario_dependency *called =
        consumer->dependency != 0 ? &scenario->dependencies[consumer->dependency - 1] : NULL;
    if (called != NULL && called->concurrency != 0)
        rate = fmin(rate, called->concurrency / fmax(1, call_mean_ns(scenario, consumer)));
    if (called != NULL && called->token_every_ns != 0)
        rate = fmin(rate, 1 / (double)called->token_every_ns);
    pool->service.rate += rate;
    bool only_own = job_ns == fmax(1, (double)variate_mean(&consumer->service)); /* else assume exponential times */
    pool->service.variance += rate * ((only_own ? variability(&consumer->service, job_ns) : 1) + retried);
    pool->workers += workers;
    if (consumer->autoscale != NULL)
        pool->target_wait_ns = fmax(pool->target_wait_ns, consumer->autoscale->backlog * cycle_ns);
    pool->longest_job_ns =
        fmax(pool->longest_job_ns, (double)job_longest_ns(scenario, consumer, ONE_IN_A_MILLION) + (busy_ns - job_ns));
    pool->buffers |= consumer->prefetch != 1 || consumer->auto_ack || consumer->acks_first;
}

/* The share of the workers' combined speed that the queue can use. They process at most `copies_max` copies of a
 * message. */
static double usable_share(const struct scenario_queue *queue, double workers, double copies_max)
{
    if (queue->is_log) /* the member with the most partitions is the bottleneck */
        return queue->partitions / ceil(queue->partitions / workers) / workers;
    double copies = queue_writes_all(queue) ? bits_count(queue->replicas) : 1;
    return 1 / fmin(copies, copies_max) / (queue->rules.single_active ? workers : 1);
}

/* Only a log has several groups. */
static struct pool group_pool(const struct scenario *scenario, uint32_t queue, uint32_t group, bool scaled_down)
{
    struct pool pool = {.buffers = scenario->queues[queue].replication == REPLICATION_ACTIVE ||
                                   scenario->queues[queue].dispatch == DISPATCH_CONSISTENT_HASH};
    bool deduplicates = true, shares = true;
    for (uint32_t i = 0; i < scenario->consumer_count; i++) {
        const struct scenario_consumer *consumer = &scenario->consumers[i];
        if (consumer->queue != queue || consumer->member.number != group)
            continue;
        pool_add(&pool, scenario, consumer,
                 scaled_down && consumer->autoscale != NULL ? consumer->autoscale->min : consumer->count);
        deduplicates &= consumer->dedupe_window > 0;
        shares &= consumer->store.shared;
    }
    double copies_max = shares ? 1 : deduplicates ? pool.workers : INFINITY;
    double share = pool.workers > 0 ? usable_share(&scenario->queues[queue], pool.workers, copies_max) : 0;
    pool.service = (struct flow){share * pool.service.rate, share * pool.service.variance};
    return pool;
}

double queue_steady_rate(const struct scenario *scenario, uint32_t queue)
{
    return queue_load_at(scenario, queue, STEADY).arrivals.rate;
}

double queue_capacity(const struct scenario *scenario, uint32_t queue, uint32_t group)
{
    return group_pool(scenario, queue, group, false).service.rate;
}

/* An overloaded queue has no normal wait, and keeps the default deadline. */
static void queueing_allow(struct thresholds *thresholds, const struct scenario *scenario, uint32_t queue,
                           const struct load *load, bool scaled_down)
{
    const struct scenario_queue *settings = &scenario->queues[queue];
    double usual_ns = 0, longest_ns = 0;
    for (uint32_t group = 0; group == 0 || group < settings->topic.groups; group++) {
        struct pool pool = group_pool(scenario, queue, group, scaled_down);
        struct flow arrivals = load->arrivals;
        if (pool.workers > 1 && (settings->is_log || settings->dispatch != DISPATCH_ROUND_ROBIN))
            arrivals.variance = fmax(arrivals.variance, arrivals.rate); /* each worker's share can arrive at random */
        double scale_ns = queueing_scale_ns(arrivals, pool.service) * (pool.buffers ? pool.workers : 1);
        if (isnan(scale_ns))
            return;
        double burst_ns = load->senders * fmax(0, 1 - load->arrivals.variance / arrivals.rate) / pool.service.rate;
        burst_ns += scaled_down ? 0 : pool.target_wait_ns;
        usual_ns = fmax(usual_ns, burst_ns + scale_ns); /* periodic producers can all send at once */
        longest_ns = fmax(longest_ns, burst_ns + LN_MILLION * scale_ns + pool.longest_job_ns);
    }
    thresholds->usual_ns = MAX(thresholds->usual_ns, whole_ms(usual_ns));
    thresholds->recovered_ns = MAX(thresholds->recovered_ns, thresholds->usual_ns + thresholds->min_length_ns);
    thresholds->deadline_ns = MAX(thresholds->deadline_ns, whole_ms(longest_ns) + thresholds->min_length_ns);
}

/* ---- the user's expectations ---- */

/* The path without the queue's prefix. NULL: the expectation is about another queue. */
static const char *name_for_queue(const struct scenario *scenario, uint32_t queue, const char *path)
{
    if (!measures_path_is_of_a_queue(path))
        return path;
    if (queue == scenario->queue_count)
        return NULL;
    g_autofree char *own = measures_subject("queues", scenario->queues[queue].name);
    size_t length = measures_queue_length(path);
    bool is_its_own = strlen(own) == length && strncmp(path, own, length) == 0;
    return is_its_own ? path + length + 1 : NULL;
}

/* A limit of 0 forbids outages, but does not say how long a normal wait is. */
static void stop_limit_lower(struct thresholds *thresholds, double limit_s)
{
    if (limit_s > 0 && limit_s * NS_PER_S < THRESHOLD_MAX_NS)
        thresholds->stop_limit_ns = MIN(thresholds->stop_limit_ns, (int64_t)ceil(limit_s * NS_PER_S));
}

static void expectation_apply(struct thresholds *thresholds, const struct scenario_expectation *expectation,
                              const char *name, bool faultless)
{
    bool is_limit = expectation->condition == CONDITION_LESS || expectation->condition == CONDITION_AT_MOST;
    if (expectation->list == EXPECT_HARM) {
        stop_limit_lower(thresholds, harm_permitted(expectation, harm_kind_named("publish_outage")));
        stop_limit_lower(thresholds, harm_permitted(expectation, harm_kind_named("delivery_outage")));
    } else if ((is_limit || expectation->condition == CONDITION_BETWEEN) && measure_has(name, TRAIT_LIMITS_STOPS)) {
        stop_limit_lower(thresholds, is_limit ? expectation->low : expectation->high);
    } else if (is_limit && faultless && path_matches(name, "latency.**") && measure_has(name, TRAIT_LATENCY)) {
        int64_t *accepted_ns = &thresholds->accepted_ns[!measure_has(name, TRAIT_PUBLISHING)];
        *accepted_ns = MAX(*accepted_ns, whole_ms(expectation->low * NS_PER_S));
    }
}

static void expectations_apply(struct thresholds *thresholds, const struct scenario *scenario, uint32_t queue)
{
    bool faultless = true;
    for (uint32_t i = 0; faultless && i < scenario->fault_count; i++)
        faultless = fault_is_distance(scenario, &scenario->faults[i]);
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        const char *name = name_for_queue(scenario, queue, scenario->expectations[i].path);
        if (name != NULL)
            expectation_apply(thresholds, &scenario->expectations[i], name, faultless);
    }
    int64_t *confirm_ns = &thresholds->accepted_ns[0], *delivery_ns = &thresholds->accepted_ns[1];
    if (!scenario->sets_deadline && *delivery_ns > thresholds->recovered_ns) {
        thresholds->recovered_ns = *delivery_ns;
        thresholds->deadline_ns = MAX(thresholds->deadline_ns, *delivery_ns);
    }
    /* A slow confirm implies a slow delivery. */
    *delivery_ns = MIN(*delivery_ns > 0 ? *delivery_ns : *confirm_ns, thresholds->deadline_ns);
}

/* ---- all thresholds ---- */

struct thresholds thresholds_of(const struct scenario *scenario, uint32_t queue)
{
    struct load lowest, load = queue_load(scenario, queue, &lowest);
    int64_t batch_ns = batches_ns(scenario, queue);
    double travel_ns = (double)transit_ns(scenario, P999), held_ns = (double)batch_ns + handling_ns(scenario, &load);
    struct thresholds thresholds = {.transit_ns = MAX(MIN_OUTAGE_DEFAULT_NS, whole_ms(travel_ns + held_ns)),
                                    .typical_ns = transit_ns(scenario, MEDIAN) + batch_ns,
                                    .jitter_ns = whole_ms(2 * travel_ns / TRIPS + held_ns),
                                    .stop_limit_ns = NS_NEVER};
    thresholds.min_length_ns = thresholds.transit_ns;
    thresholds.recovered_ns = thresholds.deadline_ns =
        MAX(scenario->deadline_ns, scenario->sets_deadline ? 0 : thresholds.min_length_ns);
    bool queues = !scenario->sets_deadline && queue < scenario->queue_count;
    for (int scaled_down = 0; queues && scaled_down <= scenario->has_autoscaling; scaled_down++) {
        queueing_allow(&thresholds, scenario, queue, &load, scaled_down);
        if (lowest.at_ns != load.at_ns) /* if the peak is an overload, the base load defines a normal wait */
            queueing_allow(&thresholds, scenario, queue, &lowest, scaled_down);
    }
    expectations_apply(&thresholds, scenario, queue);
    thresholds.least_ns = MIN(MIN_OUTAGE_DEFAULT_NS, thresholds.stop_limit_ns);
    if (scenario->min_outage_ns > 0) {
        thresholds.least_ns = thresholds.min_length_ns = scenario->min_outage_ns;
        thresholds.stop_limit_ns = MAX(thresholds.stop_limit_ns, scenario->min_outage_ns);
        thresholds.accepted_ns[0] = thresholds.accepted_ns[1] = 0;
    }
    return thresholds;
}

int64_t outage_min_length_ns(const struct scenario *scenario, uint32_t queue)
{
    return thresholds_of(scenario, queue).min_length_ns;
}
