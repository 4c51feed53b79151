/* Computes a run's measures of failure detection, leader elections and failovers, for the table in measures.c. A
 * mistake is a false suspicion by a node's failure detector. */
#include "analysis/measures/censoring.h"
#include "analysis/measures/measures_parts.h"

static bool run_elects(const struct measured_run *run)
{
    const struct scenario *scenario = run->recorder->scenario;
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++)
        if (scenario->queues[queue].replication == REPLICATION_PASSIVE)
            return true;
    return false;
}

static bool run_detects(const struct measured_run *run)
{
    const struct scenario *scenario = run->recorder->scenario;
    for (uint32_t i = 0; i < scenario_detector_count(scenario); i++)
        if (detector_watches(scenario_detector(scenario, i)))
            return run_elects(run);
    return false;
}

static double watched_s(const struct measured_run *run)
{
    return run_detects(run) ? (double)run->recorder->watched_ns / (double)NS_PER_S : 0;
}

static double mistaken_s(const struct measured_run *run)
{
    return (double)run->recorder->mistaken_ns / (double)NS_PER_S;
}

double measured_suspicions(const struct measured_run *run)
{
    return !run_detects(run) ? NAN : (double)(run->name == 0 ? run->recorder->detections : run->recorder->mistakes);
}

/* A run that ended before the first detection must not drop out of a mean, so its value is the time until then. */
double measured_detection_time(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    const struct unfinished *unfinished = &run->traffic->censoring->detection;
    if (recorder->detections == 0)
        return unfinished->censored != 0 && run_detects(run) ? seconds(unfinished->waited_ns) : NAN;
    return run->name == 0 ? seconds(recorder->detection_sum_ns) / (double)recorder->detections
                          : seconds(recorder->detection_max_ns);
}

double measured_mistake_rate(const struct measured_run *run)
{
    return ratio((double)run->recorder->mistakes, watched_s(run));
}

double measured_mistake_recurrence(const struct measured_run *run)
{
    return ratio(watched_s(run), (double)run->recorder->mistakes);
}

double measured_mistake_duration(const struct measured_run *run)
{
    return ratio(mistaken_s(run), (double)run->recorder->mistakes);
}

double measured_query_accuracy(const struct measured_run *run)
{
    return 1 - ratio(mistaken_s(run), watched_s(run));
}

double measured_elections(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    return !run_elects(run) ? NAN : (double)(run->name == 0 ? recorder->elections_held : recorder->elections_split);
}

double measured_two_primaries(const struct measured_run *run)
{
    const struct recorder *recorder = run->recorder;
    int64_t since_ns = recorder->two_primaries ? recorder->two_primaries_since_ns : recorder->end_ns;
    return run_elects(run) ? seconds(recorder->two_primaries_ns + recorder->end_ns - since_ns) : NAN;
}

/* Seconds since the fault; INFINITY: it did not happen. */
static double failover_value(const struct measured_run *run, enum failover_step step)
{
    if (run->entry == run->recorder->failovers->len)
        return NAN;
    const struct failover *failover = &g_array_index(run->recorder->failovers, struct failover, run->entry);
    return step_ns(failover, step) == NS_NEVER ? INFINITY : seconds(step_ns(failover, step) - failover->at_ns);
}

double measured_failover_elected(const struct measured_run *run)
{
    return failover_value(run, STEP_ELECTED);
}

double measured_failover_time(const struct measured_run *run)
{
    return failover_value(run, run->name);
}

/* A run that ended during a failover must not drop out of a mean, so its value is the lower bound. */
double measured_longest_failover(const struct measured_run *run)
{
    const struct scenario *scenario = run->recorder->scenario;
    bool confirms = false;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        confirms = confirms || scenario->producers[i].confirms;
    return confirms || run->name != STEP_FIRST_CONFIRM ? longest_failover_range(run, NAN).at_least : NAN;
}
