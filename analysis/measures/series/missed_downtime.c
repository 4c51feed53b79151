/* Bounds the downtime that a run can miss because no message was sent during it. missed_downtime.h explains why. */
#include "analysis/measures/series/missed_downtime.h"

#include <math.h>

#include "analysis/measures/series/timeline.h"
#include "analysis/text/numbers.h"
#include "models/base/rate_curve.h"

enum { GAPS_TO_MEET = 2 }; /* a fault that lasts for so many gaps usually meets a message */

double producer_steady_rate(const struct scenario_producer *producer)
{
    bool steady = producer->messages == 0 && producer->arrivals <= ARRIVALS_PERIODIC;
    return steady ? producer->count / in_seconds(MAX(1, variate_mean(&producer->interval))) : 0;
}

double producer_lasting_rate(const struct scenario *scenario, const struct scenario_producer *producer)
{
    const struct rate_curve *curve = producer->curve;
    if (curve == NULL || producer->messages != 0)
        return producer_steady_rate(producer);
    double least = rate_curve_at(curve, scenario->duration_ns);
    for (uint32_t i = 0; i < curve->count; i++)
        if (curve->points[i].time_ns > scenario->duration_ns)
            least = fmin(least, curve->points[i].rate);
    return producer->count * least;
}

bool load_is_steady(const struct scenario *scenario)
{
    for (uint32_t i = 0; i < scenario->producer_count; i++) {
        const struct scenario_producer *p = &scenario->producers[i];
        if (p->stage == 0 && (p->curve != NULL || producer_steady_rate(p) == 0))
            return false;
    }
    return true;
}

double message_gap_s(const struct scenario *scenario, uint32_t queue)
{
    if (queue == OUTAGES_OF_ALL) {
        double longest_s = 0;
        for (uint32_t i = 0; i < scenario->queue_count; i++)
            longest_s = fmax(longest_s, message_gap_s(scenario, i));
        return longest_s;
    }
    double rate = 0;
    for (uint32_t i = 0; i < scenario->producer_count && scenario->guest == NULL; i++)
        if (scenario_producer_enters(&scenario->producers[i], queue))
            rate += producer_steady_rate(&scenario->producers[i]);
    return rate > 0 && 1 / rate > in_seconds(outage_min_length_ns(scenario, queue)) ? 1 / rate : 0;
}

double unseen_outage_share(const struct scenario *scenario, const struct measures *run, uint32_t queue, double outages)
{
    double gap_s = message_gap_s(scenario, queue), short_faults_s = 0, long_faults = 0;
    for (guint i = 0; run->fault_spans != NULL && i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        double length_s = in_seconds(span->end_ns - MAX(span->begin_ns, scenario_publish_warm_up_ns(scenario)));
        if (length_s >= GAPS_TO_MEET * gap_s)
            long_faults++;
        else
            short_faults_s += CLAMP(length_s, 0, gap_s);
    }
    double unseen_s = short_faults_s + fmin(fmax(0, outages), long_faults) * gap_s;
    return unseen_s / in_seconds(scenario->duration_ns - scenario_publish_warm_up_ns(scenario));
}
