/* Finds the outage thresholds on which the verdict of an expectation depends, so that reports can print them. */
#include <math.h>

#include "analysis/measures/expect/expect.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/thresholds.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "sim/scenario/spellings/formats.h"

/* The measure for the queue of `path`, or for the whole run if `path` names no queue. */
static double scoped_value(const struct measures *run, const char *path, const char *name)
{
    int length = measures_path_is_of_a_queue(path) ? (int)measures_queue_length(path) + 1 : 0;
    g_autofree char *scoped = g_strdup_printf("%.*s%s", length, path, name);
    return measures_get(run, scoped).value;
}

/* A failure depends on a threshold unless a clear stop explains it. */
static void failure_explain(struct expectation_result *result, const struct measures *run, const char *path)
{
    bool delivery = !measure_has(path, TRAIT_PUBLISHING);
    double outage_s = scoped_value(run, path, delivery ? "outage.processing" : "outage.publish.longest");
    double stop_s = scoped_value(run, path, delivery ? "outage.delivery.stopped" : "outage.publish.stopped");
    if (delivery) {
        outage_s = fmax(outage_s, scoped_value(run, path, "outage.work.longest"));
        stop_s = fmax(stop_s, scoped_value(run, path, "outage.work.stopped"));
    }
    double min_length_s = scoped_value(run, path, "outage.min_length");
    double deadline_s = scoped_value(run, path, "outage.deadline");
    bool is_time = result->expectation->list == EXPECT_VALUE && measures_get(run, path).unit == MEASURE_SECONDS;
    bool by_stop = is_time ? !expectation_accepts(result->expectation, stop_s) : stop_s > 0.9 * outage_s;
    if (by_stop || !(outage_s > 0))
        return;
    if (delivery && outage_s > deadline_s && !(scoped_value(run, path, "outage.publish.late") > outage_s / 10))
        result->deadline_s = deadline_s;
    else
        result->min_length_s = min_length_s;
}

/* A pass depends on a raised threshold if a wait exceeded the default one. It also depends on the deadline if a
 * message queued for longer than the user's limit. */
static void pass_explain(struct expectation_result *result, const struct scenario *scenario, const struct measures *run)
{
    const char *path = result->measure;
    struct thresholds general = thresholds_of(scenario, scenario->queue_count);
    double min_length_s = fmax(scoped_value(run, path, "outage.min_length"), in_seconds(general.accepted_ns[0]));
    double deadline_s = scoped_value(run, path, "outage.deadline");
    if (fmin(min_length_s, scoped_value(run, path, "latency.confirm.max")) > in_seconds(MIN_OUTAGE_DEFAULT_NS))
        result->min_length_s = min_length_s;
    if (measure_has(path, TRAIT_STOP) || (!result->expectation->plain && measure_has(path, TRAIT_PUBLISHING)))
        return;
    if (fmin(deadline_s, scoped_value(run, path, "latency.completion.max")) >
        in_seconds(MIN(DEADLINE_DEFAULT_NS, general.stop_limit_ns)))
        result->deadline_s = deadline_s;
}

void expectation_thresholds_find(struct expectation_result *result, const struct scenario *scenario,
                                 const struct measures *run)
{
    const struct harm_kind *harm = harm_forbidden(scenario, result->expectation, run);
    const char *path = harm != NULL ? harm->path : result->measure;
    if (path == NULL)
        return;
    bool uses_thresholds = measure_has(path, TRAIT_USES_THRESHOLDS);
    if (result->verdict == OUTCOME_FAILED && uses_thresholds)
        failure_explain(result, run, path);
    else if (result->verdict == OUTCOME_HELD && (uses_thresholds || result->expectation->list == EXPECT_HARM))
        pass_explain(result, scenario, run);
}
