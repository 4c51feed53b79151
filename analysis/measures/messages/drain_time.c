/* See drain_time.h. */
#include "analysis/measures/messages/drain_time.h"

#include <math.h>

#include "analysis/measures/measures_parts.h"
#include "sim/scenario/derived/offered_load.h"

enum { SIMILAR_BACKLOG = 2 }; /* an earlier backlog predicts the drain time of one up to this many times its size */

static int64_t since_peak_ns(const struct recorder *recorder, const struct drain_time *drain, int64_t now_ns)
{
    if (drain->waiting >= drain->peak)
        return 0;
    return MAX(0, now_ns - MAX(drain->peak_ns, recorder->scenario->warm_up_ns));
}

static bool is_in_transit(const struct queue_traffic *traffic, uint64_t waiting, int64_t now_ns)
{
    uint64_t arrivals = traffic->counts.attempted + traffic->counts.dead_letters_received;
    return (int128)waiting * now_ns <= (int128)arrivals * traffic->serving.thresholds.min_length_ns;
}

void drain_time_update(struct recorder *recorder, uint32_t queue, int64_t now_ns)
{
    const struct queue_traffic *traffic = &recorder->traffic[queue];
    struct drain_time *drain = &recorder->drain_times[queue];
    uint64_t backlog = queue_backlog_now(&recorder->queues[queue]);
    if (drain->waiting >= drain->peak)
        drain->peak_ns = now_ns;
    drain->waiting = backlog - MIN(backlog, traffic->serving.working + drain->acks_due);
    if (drain->waiting > 0 && !is_in_transit(traffic, drain->waiting, now_ns)) {
        drain->peak = MAX(drain->peak, drain->waiting);
    } else if (drain->peak > 0) {
        drain->longest_ns = MAX(drain->longest_ns, since_peak_ns(recorder, drain, now_ns));
        drain->highest = MAX(drain->highest, drain->peak);
        drain->peak = 0;
    }
}

void drain_time_consumer(struct recorder *recorder, const struct scenario_consumer *group, int64_t now_ns,
                         const struct observation *seen)
{
    if (group->ack_every > 1 && !group->auto_ack && seen->kind != OBSERVE_DELIVERED) {
        struct drain_time *drain = &recorder->drain_times[group->queue];
        uint32_t *own = &recorder->acks_due[seen->actor - recorder->nodes];
        drain->acks_due -= *own;
        *own = seen->kind == OBSERVE_COMPLETED ? *own + 1 : 0;
        drain->acks_due += *own;
    }
    if (seen->kind != OBSERVE_ACKED) /* the queue will report its new length */
        drain_time_update(recorder, group->queue, now_ns);
}

/* Most runs end with a few messages waiting. This ordinary queueing must not make their verdicts UNSURE. */
void drain_time_load_ends(struct recorder *recorder, int64_t now_ns)
{
    struct load_period later = {now_ns, now_ns + NS_PER_S};
    if (offered_until_ns(recorder->scenario) <= now_ns || offered_rate(recorder->scenario, later) == 0)
        return;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        struct drain_time *drain = &recorder->drain_times[queue];
        if (drain->peak == 0)
            continue;
        if (drain->waiting > SIMILAR_BACKLOG * drain->highest)
            drain->under_load_ns = NS_NEVER;
        else
            drain->under_load_ns = since_peak_ns(recorder, drain, now_ns) +
                                   (int64_t)((int128)drain->longest_ns * drain->waiting / drain->highest);
    }
}

/* A queue without consumers keeps its messages on purpose. The workers of a real program are unknown. */
static bool is_measured(const struct measured_run *run, uint32_t queue)
{
    const struct recorder *recorder = run->recorder;
    const struct queue_traffic *traffic = &recorder->traffic[queue];
    return traffic->consumed && recorder->scenario->guest == NULL &&
           (run->traffic == run->all || run->traffic == traffic);
}

double measured_drain_time(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    double longest_s = NAN;
    for (uint32_t queue = 0; queue < recorder->scenario->queue_count; queue++) {
        const struct drain_time *drain = &recorder->drain_times[queue];
        if (is_measured(run, queue))
            longest_s =
                fmax(longest_s, seconds(MAX(drain->longest_ns, since_peak_ns(recorder, drain, recorder->end_ns))));
    }
    return longest_s;
}

struct value_range drain_time_range(const struct measured_run *run, double value)
{
    struct value_range range = {.at_least = value, .at_most = value};
    for (uint32_t queue = 0; queue < run->recorder->scenario->queue_count; queue++) {
        const struct drain_time *drain = &run->recorder->drain_times[queue];
        if (!is_measured(run, queue))
            continue;
        double under_load_s = drain->under_load_ns == NS_NEVER ? INFINITY : seconds(drain->under_load_ns);
        if (under_load_s > value) {
            range.censored |= CENSORED_BY_LOAD_END;
            range.at_most = fmax(range.at_most, under_load_s);
        }
        if (drain->peak > 0) {
            range.censored |= CENSORED_BY_RUN_END;
            range.at_most = INFINITY;
        }
    }
    return range;
}
