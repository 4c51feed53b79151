/* Finds the queues whose repeated work keeps them down after its trigger has gone. It looks at the second half of the
 * time from the last fault to the end of the load. A queue is in a storm if all of this holds there:
 *
 *   1. Fewer than 80 % as many jobs succeed, or are rejected for good, as come due. Load causes no rejection.
 *   2. The queue kept up with as many jobs per second at an earlier time.
 *   3. Workers spend at least a quarter of their busy time on jobs that were started before.
 *   4. None of its dependencies is working off its line, or is too slow even for the first attempts. */
#include "analysis/measures/measures_parts.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/measures/workers/attempt_usage.h"

enum { STRETCH_WINDOWS_MIN = 3, STRETCH_JOBS_MIN = 20 };
#define LAST USAGE_WINDOWS

struct storm { /* sums over the queues in a storm, from the window `first` on */
    uint32_t first, queues;
    double sums[USAGE_COUNTERS];
    double served, wasted; /* calls */
};

/* Condition 2, in any stretch before the window `end`. If the rates are constant, the start of the run had the same
 * load, even if fewer jobs came due by chance. */
static bool kept_up_before(const struct attempt_usage *usage, const struct usage *queue, uint32_t end,
                           double due_per_window)
{
    bool steady = load_is_steady(usage->scenario);
    for (uint32_t first = 0; first < end; first++) {
        double due = 0, worked = 0, windows = 0;
        for (uint32_t last = first; last < end; last++) {
            due += queue->sums[last][USAGE_DUE];
            worked += queue->sums[last][USAGE_WORKED];
            windows += last == 0 ? (double)usage->scenario->warm_up_ns / (double)usage->window_ns : 1;
            double expected = due_per_window * windows, by_chance = steady && first == 0 ? 2 * sqrt(expected) : 0;
            if (windows >= STRETCH_WINDOWS_MIN && worked >= STRETCH_JOBS_MIN && worked >= 0.95 * due &&
                due >= 0.95 * expected - by_chance)
                return true;
        }
    }
    return false;
}

/* Condition 4. `sums` belong to the queue. */
static bool dependency_rules_out(const struct attempt_usage *usage, uint32_t index, uint32_t first, const double *sums)
{
    const struct usage *dependency = &usage->dependencies[index];
    uint32_t half = (LAST + 1 - first) / 2;
    double window_ns = (double)usage->window_ns;
    double earlier_line = usage_sum(dependency, USAGE_WAITING, first, first + half - 1) / window_ns / half;
    if (usage_sum(dependency, USAGE_WAITING, LAST + 1 - half, LAST) / window_ns / half < 0.99 * earlier_line - 1)
        return true;
    double busy = usage_sum(dependency, USAGE_BUSY, first, LAST) / window_ns / (LAST + 1 - first);
    double served =
        usage_sum(dependency, USAGE_ANSWERED, first, LAST) + usage_sum(dependency, USAGE_WASTED, first, LAST);
    double calling = fmin(1, ratio(usage_sum(dependency, USAGE_BEGUN, first, LAST), sums[USAGE_BEGUN]));
    uint32_t concurrency = usage->scenario->dependencies[index].concurrency;
    return concurrency > 0 && served * concurrency < calling * sums[USAGE_DUE] * busy;
}

/* `own` is the first consumer group of the queue. */
static void queue_judge(struct storm *storm, const struct attempt_usage *usage, uint32_t own)
{
    const struct scenario *scenario = usage->scenario;
    uint32_t queue = scenario->consumers[own].queue, first = storm->first;
    double sums[USAGE_COUNTERS] = {0}, served = 0, wasted = 0;
    for (uint32_t group = own; group < scenario->consumer_count; group++)
        for (int counter = 0; counter < USAGE_COUNTERS && scenario->consumers[group].queue == queue; counter++)
            sums[counter] += usage_sum(&usage->groups[group], (enum usage_counter)counter, first, LAST);
    double due = sums[USAGE_DUE], by_chance = 3 * sqrt(due), handled = sums[USAGE_WORKED] + sums[USAGE_REFUSED];
    if (handled >= fmin(0.8 * due, due - by_chance) || !(4 * sums[USAGE_REPEATING] > sums[USAGE_BUSY]) ||
        !kept_up_before(usage, &usage->groups[own], first, due / (LAST + 1 - first)))
        return;
    for (uint32_t i = 0; i < scenario->dependency_count; i++) {
        if (!queue_calls(scenario, queue, i))
            continue;
        if (dependency_rules_out(usage, i, first, sums))
            return;
        wasted += usage_sum(&usage->dependencies[i], USAGE_WASTED, first, LAST);
        served += usage_sum(&usage->dependencies[i], USAGE_ANSWERED, first, LAST);
    }
    storm->queues++;
    storm->served += served + wasted;
    storm->wasted += wasted;
    for (int counter = 0; counter < USAGE_COUNTERS; counter++)
        storm->sums[counter] += sums[counter];
}

static struct storm storm_find(const struct attempt_usage *usage)
{
    if (usage == NULL || !usage->scenario->has_job_settings || usage->window <= LAST)
        return (struct storm){0};
    struct storm storm = {.first = (usage->calm + LAST + 1) / 2};
    for (uint32_t group = 0; group < usage->scenario->consumer_count; group++)
        if (storm.first + STRETCH_WINDOWS_MIN <= LAST + 1 &&
            usage_sum(&usage->groups[group], USAGE_DUE, storm.first, LAST) >= STRETCH_JOBS_MIN)
            queue_judge(&storm, usage, group);
    return storm;
}

double measured_storm_count(const struct measured_run *run)
{
    return run->recorder->scenario->has_job_settings ? (double)storm_find(run->recorder->usage).queues : NAN;
}

double measured_storm_share(const struct measured_run *run)
{
    struct storm storm = storm_find(run->recorder->usage);
    double failed = storm.sums[USAGE_TIMED_OUT] + storm.sums[USAGE_CALL_FAILED] + storm.sums[USAGE_REJECTED];
    const double shares[] = {ratio(storm.sums[USAGE_WORKED], storm.sums[USAGE_DUE]),
                             failed / fmax(1, failed + storm.sums[USAGE_WORKED]), ratio(storm.wasted, storm.served)};
    return storm.queues > 0 ? shares[run->name] : NAN;
}

double measured_storm_work(const struct measured_run *run)
{
    struct storm storm = storm_find(run->recorder->usage);
    if (storm.queues == 0)
        return NAN;
    double length_ns = (double)run->recorder->usage->window_ns * (LAST + 1 - storm.first);
    return run->name == 0 ? storm.sums[USAGE_BEGUN] / storm.sums[USAGE_DUE] : storm.sums[USAGE_REPEATING] / length_ns;
}
