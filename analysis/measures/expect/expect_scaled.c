/* A scaled run gives only a range for each measure of the full system, and an expectation must be decided on all of it.
 *
 * An event in the simulated part also happens in the whole, but the other parts can add to it. So counts and maxima
 * have no upper bound. A measure whose error is unknown has no bounds at all. The share on time comes with its range
 * (analysis/jobs/totals.c). None of these ranges holds if scale_doubts.c finds a reason against it. */
#include "analysis/measures/expect/expect_scaled.h"

#include <math.h>

#include "analysis/measures/expect/scale_doubts.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/messages/groups.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "models/base/units.h"
#include "sim/scenario/variants/scale.h"

enum { GAPS_TO_MEET_A_STOP = 3 };
enum { TAIL_MESSAGES_MIN = 10 }; /* a percentile with fewer messages beyond it is as uncertain as a maximum */

/* The value of a measure whose path differs in its last part. */
static double sibling_value(const struct measures *run, const char *path, const char *last)
{
    g_autofree char *other = g_strdup_printf("%.*s.%s", (int)(strrchr(path, '.') - path), path, last);
    return measures_get(run, other).value;
}

/* The messages of the queue or group that a measure belongs to, or else all messages of the run. */
static double messages_behind(const struct measures *run, const char *path)
{
    int length = (int)(measures_path_is_of_a_queue(path) ? measures_queue_length(path) + 1 : group_prefix_length(path));
    g_autofree char *attempted = g_strdup_printf("%.*smessages.attempted", length, path);
    return measures_get(run, attempted).value;
}

/* If an outage grows, each percentile that it reaches grows by as much. So the error follows a higher percentile. */
static double percentile_error_s(const struct measures *run, const char *path)
{
    static const char *const higher[][2] = {{"p90", "p99"}, {"p99", "p999"}, {"p999", "max"}, {"p9999", "max"}};
    const char *name = "p90";
    for (size_t i = 0; i < G_N_ELEMENTS(higher); i++)
        name = g_str_equal(strrchr(path, '.') + 1, higher[i][0]) ? higher[i][1] : name;
    return SCALE_TIME_ERROR * sibling_value(run, path, name);
}

/* The slowest client ends an outage, and among many clients it may need one more attempt. */
static double first_backoff_s(const struct scenario *scenario)
{
    int64_t ns = 0;
    for (uint32_t i = 0; i < scenario->producer_count; i++)
        ns = MAX(ns, scenario->producers[i].backoff_min_ns);
    for (uint32_t i = 0; i < scenario->consumer_count; i++)
        ns = MAX(ns, scenario->consumers[i].backoff_min_ns);
    return (double)ns / NS_PER_S;
}

static struct value_range time_range(const struct scenario *scenario, const struct measures *run, const char *path,
                                     struct value_range range)
{
    bool is_percentile = measure_has(path, TRAIT_PERCENTILE), is_outage = measure_has(path, TRAIT_OUTAGE);
    bool bounded = is_percentile ? latency_share_beyond(path) * messages_behind(run, path) >= TAIL_MESSAGES_MIN
                                 : !measure_has(path, TRAIT_MAXIMUM);
    double error_s = SCALE_TIME_ERROR * range.at_least;
    if (is_percentile)
        error_s = fmax(error_s, percentile_error_s(run, path));
    else if (range.at_least > 0 && is_outage)
        error_s += first_backoff_s(scenario);
    if (is_outage && !scale_omits_queues(scenario->tree)) /* fewer messages meet a stop later */
        error_s += GAPS_TO_MEET_A_STOP * message_gap_s(scenario, OUTAGES_OF_ALL);
    error_s = isfinite(range.at_least) ? error_s + scale_slack_s(scenario) : 0;
    return (struct value_range){range.censored, fmax(0, range.at_least - error_s),
                                bounded ? range.at_most + error_s : INFINITY};
}

/* Longer outages change a share of requests by as much as the uptime. Three in n is the rule for a sample of n. */
static struct value_range availability_range(const struct measures *run, const char *path, struct value_range range)
{
    double error = SCALE_TIME_ERROR * (1 - fmin(range.at_least, sibling_value(run, path, "uptime")));
    return (struct value_range){range.censored, fmax(0, range.at_least - error - 3 / messages_behind(run, path)),
                                fmin(1, range.at_most + error)};
}

struct value_range full_size_range(const struct scenario *scenario, const struct measures *run, struct measure measure)
{
    uint32_t factor = scale_factor(scenario->tree);
    if (factor == 1 || isnan(measure.value) || measure_is_on_time(measure.path))
        return measure.range;
    double low = range_low(measure.value, measure.range), high = range_high(measure.value, measure.range);
    struct value_range range = {measure.range.censored | CENSORED_BY_SCALE, low, high};
    if (measure.unit == MEASURE_COUNT)
        return (struct value_range){range.censored, low * (1 - SCALE_ERROR), INFINITY};
    if (measure.unit == MEASURE_SECONDS && !measure_is(measure.path, "consumers.*.worker_time"))
        return time_range(scenario, run, measure.path, range);
    if (measure.unit == MEASURE_SHARE && measure_has(measure.path, TRAIT_AVAILABILITY))
        return availability_range(run, measure.path, range);
    double times = measure_is(measure.path, "throughput.*") ? factor : 1;
    if (times > 1 || measure_is(measure.path, "consumers|dependencies.*.utilisation"))
        return (struct value_range){range.censored, low * times * (1 - SCALE_ERROR), high * times * (1 + SCALE_ERROR)};
    return (struct value_range){range.censored, 0, INFINITY};
}

/* Takes the reason. */
static void result_leave_open(struct expectation_result *result, char *reason)
{
    g_free(result->gap);
    g_free(result->advice);
    result->verdict = OUTCOME_UNTESTED;
    result->gap = reason;
    result->advice = g_strdup(". To decide, run without --scale");
}

/* It limits counts, so it cannot pass. It fails if a run exceeds its limits by more than the error. */
static void scaled_harm_judge(const struct scenario *scenario, struct expectation_result *result,
                              const struct measures *const *runs, size_t count)
{
    double permits[HARM_NAMES];
    struct scenario_expectation lenient = *result->expectation;
    for (size_t i = 0; i < HARM_NAMES; i++)
        permits[i] = lenient.permits[i] / (1 - SCALE_ERROR);
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        if (harm_is_time(kind))
            permits[harm_name_of_kind(kind)] =
                (harm_permitted(&lenient, kind) + scale_slack_s(scenario)) / (1 - SCALE_TIME_ERROR);
    lenient.permits = permits;
    for (size_t run = 0; run < count; run++) {
        const struct harm_kind *kind = harm_forbidden(scenario, &lenient, runs[run]);
        g_autofree char *doubt = kind != NULL && harm_is_time(kind) ? scale_doubt(scenario, runs[run]) : NULL;
        if (kind != NULL && doubt == NULL)
            return;
    }
    result_leave_open(result,
                      g_strdup("the full system can have more harm, or less, than the part that was simulated"));
}

/* A mean has the bounds of its confidence interval. */
static struct measure judged_measure(const struct scenario *scenario, const struct expectation_result *result,
                                     const struct measures *run)
{
    struct measure measure = expectation_deciding(scenario, result->expectation, run, NULL);
    if (isnan(result->half_width))
        return measure;
    measure.value = result->value;
    measure.range =
        (struct value_range){CENSORED_BY_SCALE, range_low(result->value, result->range) - result->half_width,
                             range_high(result->value, result->range) + result->half_width};
    return measure;
}

static char *undecided_words(const struct scenario *scenario, struct measure measure, struct value_range range)
{
    if (measure.unit == MEASURE_COUNT)
        return g_strdup_printf("only 1/%u of the system was simulated, with a count of %.0f",
                               scale_factor(scenario->tree), measure.value);
    g_autofree char *words = range_words(measure.unit, range.at_least, range);
    return g_strdup_printf("the value at full size is %s%s", words,
                           measure_is_on_time(measure.path) ? ", as jobs near the deadline may fall on either side"
                                                            : "");
}

void scaled_judge(const struct scenario *scenario, struct expectation_result *result,
                  const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    const struct scenario_expectation *expectation = result->expectation;
    bool only_scale = result->range.censored == CENSORED_BY_SCALE && !isnan(result->value);
    if (scale_factor(scenario->tree) == 1 || (result->verdict == OUTCOME_UNTESTED && !only_scale))
        return;
    if (expectation->list == EXPECT_HARM) {
        scaled_harm_judge(scenario, result, runs, count);
        return;
    }
    enum outcome_kind worst = OUTCOME_HELD;
    g_autofree char *reason = NULL;
    struct measure measure = {0};
    for (size_t run = 0; run < count && worst != OUTCOME_FAILED; run++) {
        measure = judged_measure(scenario, result, runs[run]);
        struct value_range range = full_size_range(scenario, runs[run], measure);
        enum outcome_kind verdict = expectation_verdict(expectation, measure.value, range);
        bool counts = measure.unit == MEASURE_COUNT || expectation->list != EXPECT_VALUE;
        if ((verdict == OUTCOME_HELD && counts) || expectation->list == EXPECT_ANY)
            verdict = OUTCOME_UNTESTED;
        g_autofree char *doubt = measure.unit != MEASURE_COUNT ? scale_doubt(scenario, runs[run]) : NULL;
        verdict = doubt != NULL ? OUTCOME_UNTESTED : verdict;
        if (verdict == OUTCOME_UNTESTED && reason == NULL)
            reason = doubt != NULL ? g_steal_pointer(&doubt) : undecided_words(scenario, measure, range);
        if (verdict == OUTCOME_FAILED && isnan(result->half_width)) {
            result->seed = seeds[run];
            result->value = measure.value;
        }
        worst = outcome_worst(worst, verdict);
    }
    if (worst == OUTCOME_UNTESTED) {
        result_leave_open(result, g_steal_pointer(&reason));
    } else if (result->verdict != OUTCOME_UNTESTED) {
        g_autofree char *actual = result->actual;
        bool is_part = measure.unit == MEASURE_COUNT || measure.unit == MEASURE_NUMBER;
        result->verdict = worst;
        result->actual = is_part ? g_strdup_printf("%s in 1/%u of the system", actual, scale_factor(scenario->tree))
                                 : g_strdup(actual);
    }
}
