/* The messages of each queue: counters, latencies and examples. A run counts a message once, for its queue. The
 * measures of the whole run are the sum over all queues. */
#include <string.h>

#include "analysis/measures/censoring.h"
#include "analysis/measures/messages/groups.h"

void traffic_init(struct queue_traffic *traffic, const struct scenario *scenario, struct thresholds thresholds)
{
    *traffic = (struct queue_traffic){.serving.thresholds = thresholds};
    for (int kind = 0; kind < WITNESSES; kind++)
        traffic->witness[kind].time_ns = NS_NEVER;
    for (int kind = 0; kind < LATENCY_KINDS; kind++)
        traffic->slowest_ns[kind] = -1;
    int64_t end_ns = scenario->duration_ns;
    int64_t normal_ns = scenario->sets_deadline ? 0 : MAX(thresholds.transit_ns, thresholds.accepted_ns[SIDE_PUBLISH]);
    int64_t confirm_ns = MAX(scenario->deadline_ns, normal_ns);
    traffic->publish = availability_new(scenario->window_ns, scenario->threshold_ppm, confirm_ns, end_ns);
    traffic->delivery = availability_new(scenario->window_ns, scenario->threshold_ppm, thresholds.deadline_ns, end_ns);
}

void traffic_clear(struct queue_traffic *traffic)
{
    for (int kind = 0; kind < LATENCY_KINDS; kind++)
        histogram_free(traffic->latency[kind]);
    censoring_free(traffic->censoring);
    availability_free(traffic->publish);
    availability_free(traffic->delivery);
    g_clear_pointer(&traffic->processing.waits, g_array_unref);
    g_clear_pointer(&traffic->work.list, g_array_unref);
    g_clear_pointer(&traffic->work.downtime, g_array_unref);
    g_clear_pointer(&traffic->work.parts.list, g_array_unref);
    for (int side = 0; side < 2; side++) {
        g_clear_pointer(&traffic->serving.outages[side], g_array_unref);
        g_clear_pointer(&traffic->serving.aside[side], g_array_unref);
        g_clear_pointer(&traffic->serving.stops[side].list, g_array_unref);
    }
}

/* Thousands of queues may be idle, so a histogram is created when it is first used. */
static struct histogram *traffic_histogram(struct queue_traffic *traffic, int kind)
{
    if (traffic->latency[kind] == NULL)
        traffic->latency[kind] = histogram_new();
    return traffic->latency[kind];
}

static void counts_add(struct message_counts *counts, const struct message_counts *other)
{
    uint64_t sums[sizeof *counts / sizeof(uint64_t)], more[sizeof *counts / sizeof(uint64_t)];
    memcpy(sums, counts, sizeof sums);
    memcpy(more, other, sizeof more);
    for (size_t i = 0; i < G_N_ELEMENTS(sums); i++)
        sums[i] += more[i];
    memcpy(counts, sums, sizeof sums);
}

void traffic_merge(struct queue_traffic *traffic, const struct queue_traffic *other)
{
    counts_add(&traffic->counts, &other->counts);
    for (int side = 0; side < 2; side++) {
        struct continuity *all = &traffic->continuity[side];
        all->began |= other->continuity[side].began;
        all->gap_max_ns = MAX(all->gap_max_ns, other->continuity[side].gap_max_ns);
        all->connections_lost += other->continuity[side].connections_lost;
    }
    struct thresholds *highest = &traffic->serving.thresholds;
    highest->min_length_ns = MAX(highest->min_length_ns, other->serving.thresholds.min_length_ns);
    highest->deadline_ns = MAX(highest->deadline_ns, other->serving.thresholds.deadline_ns);
    traffic->backlog_max = MAX(traffic->backlog_max, other->backlog_max);
    traffic->consumer_wait_ns = MAX(traffic->consumer_wait_ns, other->consumer_wait_ns);
    traffic->letter_wait_ns = MAX(traffic->letter_wait_ns, other->letter_wait_ns);
    for (int state = 0; state < SERVICE_STATES; state++)
        traffic->service_ns[state] += other->service_ns[state];
    for (int kind = 0; kind < WITNESS_SLOWEST; kind++)
        if (other->witness[kind].time_ns < traffic->witness[kind].time_ns)
            traffic->witness[kind] = other->witness[kind];
    for (int kind = 0; kind < LATENCY_KINDS; kind++) {
        if (other->slowest_ns[kind] > traffic->slowest_ns[kind]) {
            traffic->slowest_ns[kind] = other->slowest_ns[kind];
            traffic->witness[WITNESS_SLOWEST + kind] = other->witness[WITNESS_SLOWEST + kind];
        }
        if (other->latency[kind] != NULL)
            histogram_merge(traffic_histogram(traffic, kind), other->latency[kind]);
    }
}

void traffic_witness(struct queue_traffic *traffic, enum witness_kind kind, int64_t time_ns,
                     const struct message *message)
{
    if (time_ns < traffic->witness[kind].time_ns)
        traffic->witness[kind] = (struct witness){.time_ns = time_ns, .message = *message};
}

void traffic_latency(struct queue_traffic *traffic, enum latency_kind kind, int64_t latency_ns, int64_t intended_ns,
                     const struct message *message)
{
    histogram_add(traffic_histogram(traffic, (int)kind), latency_ns);
    if (latency_ns > traffic->slowest_ns[kind]) {
        traffic->slowest_ns[kind] = latency_ns;
        traffic->witness[WITNESS_SLOWEST + kind] = (struct witness){.time_ns = intended_ns, .message = *message};
    }
}

void recorder_duplicate(struct recorder *recorder, int64_t now_ns, const struct message *message)
{
    struct queue_traffic *traffic = recorder_record(recorder, message)->traffic;
    traffic->counts.duplicated++;
    groups_count(recorder, recorder_record(recorder, message), GROUP_DUPLICATED);
    traffic_witness(traffic, WITNESS_DUPLICATED, now_ns, message);
}
