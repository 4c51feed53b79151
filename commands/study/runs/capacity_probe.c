/* See capacity_probe.h. */
#include "commands/study/runs/capacity_probe.h"

#include <math.h>

#include "analysis/measures/thresholds.h"
#include "analysis/measures/workers/overload.h"
#include "analysis/text/measure_traits.h"
#include "sim/scenario/variants/fault_sets.h"

/* Of the longest probe. That is about 50,000 jobs, among which an excess of 5 % stands out clearly. */
#define PROBE_EVENTS_MAX 2'000'000
#define PROBE_S_MAX 3e7 /* a year, for a system with hardly any events */

static char *queue_path(const struct scenario *scenario, uint32_t queue, const char *name)
{
    g_autofree char *subject = measures_subject("queues", scenario->queues[queue].name);
    return g_strconcat(subject, ".", name, NULL);
}

static double queue_value(const struct scenario *scenario, const struct measures *run, uint32_t queue, const char *name)
{
    g_autofree char *path = queue_path(scenario, queue, name);
    return measures_get(run, path).value;
}

/* A queue without consumers has no load, and is only ever found to be overloaded, by its confirms. */
static bool is_undecided(const struct scenario *scenario, const struct measures *run)
{
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        bool has_load = !isnan(queue_value(scenario, run, queue, "jobs.load"));
        double confirm_s = queue_value(scenario, run, queue, "latency.confirm.max");
        if (isnan(queue_value(scenario, run, queue, "jobs.overload")) &&
            (has_load || confirm_s > SHORT_WAIT_SHARE * in_seconds(scenario->duration_ns)))
            return true;
    }
    return false;
}

/* In a table of failures, the row without faults answers for all. */
static bool needs_answer(const struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    const char *row = point_fault_set(scenario);
    if (!overload_is_observable(scenario) || experiment->results->len == 0 ||
        (row != NULL && !g_str_equal(row, FAULT_SET_NONE)))
        return false;
    const struct measures *run = ((const struct run_result *)experiment->results->pdata[0])->measures;
    for (uint32_t i = 0; i < scenario->expectation_count; i++)
        if (expectation_limits_service(&scenario->expectations[i], run) ||
            path_matches(scenario->expectations[i].path, "jobs.overload|load queues.*.jobs.overload|load"))
            return true;
    return false;
}

/* A shallow copy of this length without faults. A delay for the whole run describes the network, so it stays. The
 * caller frees `faults`. */
static struct scenario calm_copy(const struct scenario *scenario, int64_t duration_ns)
{
    struct scenario calm = *scenario;
    calm.faults = g_new(struct scenario_fault, scenario->fault_count);
    calm.fault_count = calm.expectation_count = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        if (!fault_is_distance(scenario, &scenario->faults[i]))
            continue;
        calm.faults[calm.fault_count] = scenario->faults[i];
        calm.faults[calm.fault_count++].ends = false;
    }
    calm.window_ns = (int64_t)ceil((double)scenario->window_ns * (double)duration_ns / (double)scenario->duration_ns);
    calm.duration_ns = duration_ns;
    calm.ends_when_recovered = false;
    return calm;
}

/* Replaces *last by a run of this length, unless that was too large. Returns whether to go on. */
static bool probe_run(const struct scenario *scenario, double duration_s, struct run_result **last)
{
    struct scenario calm = calm_copy(scenario, (int64_t)(duration_s * NS_PER_S));
    struct world_shape *shape = shape_new(&calm, SHAPE_RUN);
    struct run_result *run = run_for_measures(shape, scenario->seed, TRUE, 2 * PROBE_EVENTS_MAX);
    bool is_open = run != NULL && is_undecided(&calm, run->measures) && !(result_value(run, "jobs.overload") > 0);
    if (run != NULL) {
        run_result_free(*last);
        *last = run;
    }
    shape_free(shape);
    g_free(calm.faults);
    return is_open && run->failure == NULL && 2 * run->totals.events <= PROBE_EVENTS_MAX &&
           2 * duration_s < PROBE_S_MAX;
}

/* NULL: the scenario's own runs are as long as a probe may be. */
static struct run_result *probe_new(const struct scenario *scenario, const struct run_result *own)
{
    double warm_up_s = in_seconds(scenario->warm_up_ns), load_s = in_seconds(scenario->duration_ns) - warm_up_s;
    double longest_s = load_s * PROBE_EVENTS_MAX / (double)MAX(own->totals.events, 1);
    if (scenario->fault_count == 0 && 2 * load_s > longest_s)
        return NULL;
    struct run_result *last = NULL;
    double length_s = scenario->fault_count == 0 ? 2 * load_s : fmin(load_s, longest_s);
    while (probe_run(scenario, warm_up_s + length_s, &last))
        length_s *= 2;
    return last;
}

static void answer_copy(struct measures *run, const struct measures *probe, const char *overload, const char *load)
{
    if (!isnan(measures_get(run, overload).value))
        return;
    measures_replace(run, overload, measures_get(probe, overload).value);
    measures_replace(run, load, measures_get(probe, load).value);
}

void capacity_probe_apply(struct experiment *experiment)
{
    const struct scenario *scenario = experiment->scenario;
    for (guint i = 0; i < experiment->results->len && (i > 0 || needs_answer(experiment)); i++) {
        struct run_result *run = experiment->results->pdata[i];
        if (run->failure != NULL || !is_undecided(scenario, run->measures))
            continue;
        if (!experiment->is_probed)
            experiment->probe = probe_new(scenario, run);
        experiment->is_probed = true;
        if (experiment->probe == NULL)
            return;
        answer_copy(run->measures, experiment->probe->measures, "jobs.overload", "jobs.load");
        for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
            g_autofree char *overload = queue_path(scenario, queue, "jobs.overload");
            g_autofree char *load = queue_path(scenario, queue, "jobs.load");
            answer_copy(run->measures, experiment->probe->measures, overload, load);
        }
    }
}
