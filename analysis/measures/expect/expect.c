/* Compares measures with `expect:`. A measure that was cut short is a range, and must meet the condition as a whole.
 *
 * A mean is `near` a value if its 99.9 % confidence interval contains the value and is not wider than the tolerance on
 * either side. If the interval contains the value but is wider, there were too few runs, and the expectation is neither
 * held nor broken. */
#include "analysis/measures/expect/expect.h"

#include <math.h>

#include "analysis/measures/censoring/censored_text.h"
#include "analysis/measures/expect/expect_backstop.h"
#include "analysis/measures/expect_harm.h"
#include "analysis/measures/expect_value.h"
#include "analysis/measures/expect/expect_percentages.h"
#include "analysis/measures/expect/expect_pooled.h"
#include "analysis/measures/expect/expect_scaled.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/measures/visibility.h"
#include "analysis/statistics/statistics.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"
#include "models/base/check.h"

#define CONFIDENCE 0.999

bool expectation_accepts(const struct scenario_expectation *expectation, double value)
{
    switch ((enum scenario_condition)expectation->condition) {
    case CONDITION_EQUAL:
        return value == expectation->low;
    case CONDITION_LESS:
        return value < expectation->low;
    case CONDITION_AT_MOST:
        return value <= expectation->low;
    case CONDITION_MORE:
        return value > expectation->low;
    case CONDITION_AT_LEAST:
        return value >= expectation->low;
    case CONDITION_BETWEEN:
        return value >= expectation->low && value <= expectation->high;
    case CONDITION_NEAR:
        return fabs(value - expectation->low) <= expectation->high;
    }
    g_assert_not_reached();
}

enum outcome_kind expectation_verdict(const struct scenario_expectation *expectation, double value,
                                      struct value_range range)
{
    if (isnan(value) && expectation_accepts(expectation, 0) && expectation_accepts(expectation, INFINITY))
        return OUTCOME_HELD; /* `any` only permits, so it needs no value */
    double low = range_low(value, range), high = range_high(value, range);
    bool lowest = expectation_accepts(expectation, low), highest = expectation_accepts(expectation, high);
    if (lowest && highest)
        return OUTCOME_HELD;
    bool between = low < expectation->low && expectation->low < high;
    return lowest || highest || between || isnan(value) ? OUTCOME_UNTESTED : OUTCOME_FAILED;
}

/* A single group has no measures of its own. */
double producer_attempts(const struct measures *run, const struct scenario_producer *producer)
{
    g_autofree char *subject = measures_subject("producers", producer->name);
    g_autofree char *path = g_strconcat(subject, ".messages.attempted", NULL);
    return fmin(measures_get(run, path).value, measures_get(run, "messages.attempted").value);
}

static void judged(struct expectation_result *result, enum outcome_kind verdict, double value, char *actual)
{
    g_free(result->actual);
    result->verdict = verdict;
    result->value = value;
    result->actual = actual;
}

/* Only a simulated run has counted its frames. */
static char *unmeasured_words(const struct scenario *scenario, const struct measures *run, const char *path)
{
    if (isnan(measures_get(run, "cost.frames").value) && path != NULL && measure_needs_simulator(path))
        return g_strdup("no value, because a real broker does not report the events that it needs");
    return g_strdup(scenario->broker.name != NULL ? "no value, because it was not measured" : "nothing measured");
}

static char *run_actual(const struct scenario *scenario, const struct scenario_expectation *expectation,
                        const struct measures *run, struct measure measure)
{
    if (measure.range.censored != 0)
        return range_words(measure.unit, measure.value, measure.range);
    return isnan(measure.value)   ? unmeasured_words(scenario, run, measure.path)
           : isinf(measure.value) ? g_strdup(expectation->plain ? "endless" : "never")
                                  : value_words_precise(measure.unit, measure.value);
}

static void decided_by(struct expectation_result *result, const char *path)
{
    g_free(result->measure);
    result->measure = g_strdup(path);
}

/* A broken run decides the result. Otherwise a run without a measured value does. */
static void judge_every_run(const struct scenario *scenario, struct expectation_result *result,
                            const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    for (size_t run = 0; run < count && result->verdict != OUTCOME_FAILED; run++) {
        g_autoptr(GString) parts = g_string_new(NULL);
        struct measure measure = expectation_deciding(scenario, result->expectation, runs[run], parts);
        enum outcome_kind verdict = expectation_verdict(result->expectation, measure.value, measure.range);
        if (run > 0 && (verdict == OUTCOME_HELD || verdict == result->verdict))
            continue;
        result->seed = seeds[run];
        result->range = measure.range;
        decided_by(result, measure.path);
        g_autofree char *actual = run_actual(scenario, result->expectation, runs[run], measure);
        judged(result, verdict, measure.value, g_strconcat(actual, parts->str, NULL));
    }
}

static void judge_mean(const struct scenario *scenario, struct expectation_result *result,
                       const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    g_autofree double *values = g_new(double, count);
    g_autofree struct value_range *ranges = g_new(struct value_range, count);
    for (size_t run = 0; run < count; run++) {
        struct measure measure = expectation_deciding(scenario, result->expectation, runs[run], NULL);
        ranges[run] = measure.range;
        values[run] = measure.value;
        decided_by(result, measure.path);
        if (isnan(values[run])) {
            result->seed = seeds[run];
            judged(result, OUTCOME_UNTESTED, NAN, unmeasured_words(scenario, runs[run], measure.path));
            return;
        }
    }
    struct interval interval = statistics_within(statistics_mean, values, ranges, count, CONFIDENCE);
    result->range = interval.range;
    enum measure_unit unit = expectation_deciding(scenario, result->expectation, runs[0], NULL).unit;
    g_autofree char *mean = interval_phrase(unit, interval, false);
    if (count < 2) {
        judged(result, OUTCOME_UNTESTED, interval.mean,
               g_strdup_printf("%s in a single run, too few for a mean: add --runs 30", mean));
        return;
    }
    result->half_width = interval.half_width;
    double wanted = result->expectation->low, tolerance = result->expectation->high;
    bool inside = interval.range.censored != 0 ? interval.low <= wanted && wanted <= interval.high
                                          : fabs(interval.centre - wanted) <= interval.high - interval.centre;
    bool narrow = (interval.high - interval.low) / 2 <= tolerance, needs_runs = interval.half_width > tolerance;
    judged(result,
           !inside  ? OUTCOME_FAILED
           : narrow ? OUTCOME_HELD
                    : OUTCOME_UNTESTED,
           interval.mean,
           g_strdup_printf("%s%s", mean, inside && needs_runs ? ", not precise enough to decide: add runs" : ""));
}

/* The measure that leaves the expectation undecided in this run; NULL: none does. */
static const char *undecided_path(const struct scenario *scenario, const struct expectation_result *result,
                                  const struct measures *run)
{
    const struct scenario_expectation *expectation = result->expectation;
    for (const struct harm_kind *kind = harm_kinds; expectation->list == EXPECT_HARM && kind < harm_kinds + HARM_KINDS;
         kind++)
        if (measures_get(run, kind->path).range.censored != 0 && isfinite(harm_permitted(expectation, kind)))
            return kind->path;
    struct measure measure = expectation_deciding(scenario, expectation, run, NULL);
    struct value_range range = measure.range;
    bool decides = expectation->over == EXPECT_MEAN ? range.at_most - range.at_least <= expectation->high
                                                    : expectation_verdict(expectation, 0, range) == OUTCOME_HELD;
    return range.censored != 0 && !decides ? measure.path : NULL;
}

/* `harm` names the downtime of a queue by itself, but also cannot see a fault of the warm-up, or one that no message
 * has met. */
static char *harm_blind_spot(const struct scenario *scenario, const struct scenario_expectation *expectation,
                             const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    char *reason = NULL;
    for (int delivery = 0; delivery < 2 && reason == NULL; delivery++) {
        const struct harm_kind *kind = harm_kind_named(delivery ? "delivery_outage" : "publish_outage");
        g_autofree char *path = g_strdup(kind->path);
        struct scenario_expectation limit = {
            .path = path, .text = path, .condition = CONDITION_AT_MOST, .low = harm_permitted(expectation, kind)};
        reason = expectation_blind_spot(scenario, &limit, runs, seeds, count, NULL);
        for (size_t run = 0; run < count && reason == NULL && isfinite(limit.low); run++) {
            const struct fault_span *early = fault_span_in_warm_up(scenario, runs[run]->fault_spans);
            if (early != NULL)
                reason = g_strdup_printf("the fault %s occurred only in the warm-up, whose outages are not measured",
                                         scenario->faults[early->fault].name);
        }
    }
    return reason;
}

/* Forgotten messages make a limit of lost ones UNSURE, whether `lost` or `harm` sets it. */
static void luck_explain(const struct scenario *scenario, struct expectation_result *result,
                         const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    char lost[] = "messages.lost";
    struct scenario_expectation limit = *result->expectation;
    if (limit.list == EXPECT_HARM)
        limit = (struct scenario_expectation){.path = lost,
                                              .plain = limit.plain,
                                              .condition = CONDITION_AT_MOST,
                                              .low = harm_permitted(&limit, harm_kind_named("lost"))};
    result->gap = expectation_forgotten(scenario, &limit, runs, seeds, count, &result->advice);
    result->by_luck = result->gap != NULL;
}

/* A backlog that was still growing when the drain ended its fault would have become an outage. */
static void harm_growth_explain(const struct scenario *scenario, struct expectation_result *result,
                                const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    static const char *const waits[][2] = {{"latency.confirm.max", "publish_outage"},
                                           {"latency.delivery.max", "delivery_outage"},
                                           {"latency.completion.max", "delivery_outage"}};
    for (size_t run = 0; run < count; run++)
        for (size_t i = 0; i < G_N_ELEMENTS(waits) && result->gap == NULL; i++) {
            if ((measures_get(runs[run], waits[i][0]).range.censored & CENSORED_BY_REPAIR) == 0 ||
                isinf(harm_permitted(result->expectation, harm_kind_named(waits[i][1]))))
                continue;
            g_autofree char *why = cut_reason(scenario, runs[run], waits[i][0]);
            result->gap = reason_of_run(why, seeds[run], count);
            result->advice = censored_advice(scenario, runs[run], waits[i][0]);
        }
}

/* A share that a blind spot leaves untested shows the range on which it was judged. */
static void share_widen(const struct scenario *scenario, const struct scenario_expectation *expectation,
                        struct expectation_result *result, const struct measures *const *runs, const uint64_t *seeds,
                        size_t count)
{
    for (size_t run = 0; run < count && expectation->over != EXPECT_MEAN; run++) {
        double least = expectation_least_share(scenario, expectation, runs[run]);
        if (isnan(least) || expectation_accepts(expectation, least))
            continue;
        struct measure share = measures_get(runs[run], expectation->path);
        result->seed = seeds[run];
        result->range = (struct value_range){share.range.censored | CENSORED_BY_LOAD_END,
                                             fmin(least, range_low(share.value, share.range)),
                                             range_high(share.value, share.range)};
        decided_by(result, expectation->path);
        judged(result, OUTCOME_UNTESTED, share.value, range_words(share.unit, share.value, result->range));
        return;
    }
}

static void blind_spot_explain(const struct scenario *scenario, struct expectation_result *result,
                               const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    g_autoptr(GPtrArray) paths = expectation_paths(scenario, result->expectation);
    struct scenario_expectation part = *result->expectation;
    for (guint i = 0; i < paths->len && result->gap == NULL; i++) {
        part.path = paths->pdata[i];
        result->gap = expectation_blind_spot(scenario, &part, runs, seeds, count, &result->advice);
    }
    if (result->gap != NULL && part.list == EXPECT_VALUE)
        share_widen(scenario, &part, result, runs, seeds, count);
}

static void gap_explain(const struct scenario *scenario, struct expectation_result *result,
                        const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    for (size_t run = 0; run < count && result->gap == NULL; run++) {
        const char *path = undecided_path(scenario, result, runs[run]);
        if (path == NULL)
            continue;
        g_autofree char *why = cut_reason(scenario, runs[run], path);
        result->gap = reason_of_run(why, seeds[run], count);
        result->advice = censored_advice(scenario, runs[run], path);
    }
}

/* The same messages would make such a measure exact, and still not test its expectation. */
static bool is_behind_slowdown(const struct scenario *scenario, const struct expectation_result *result,
                               const struct measures *run)
{
    const struct scenario_fault *fault = faults_left(scenario, run).ending;
    return result->verdict == OUTCOME_UNTESTED && measure_has(result->expectation->path, TRAIT_DILUTED) &&
           fault != NULL && fault_effects(fault) == FAULT_DELAYS;
}

static void result_clear(void *result)
{
    g_free(((struct expectation_result *)result)->actual);
    g_free(((struct expectation_result *)result)->gap);
    g_free(((struct expectation_result *)result)->advice);
    g_free(((struct expectation_result *)result)->measure);
}

static struct expectation_result expectation_judge(const struct scenario *scenario,
                                                   const struct scenario_expectation *expectation,
                                                   const struct measures *const *runs, const uint64_t *seeds,
                                                   size_t count)
{
    struct expectation_result result = {.expectation = expectation, .value = NAN, .half_width = NAN, .seed = seeds[0]};
    CHECK(expectation->list != EXPECT_VALUE || path_matches(expectation->path, "program.**") ||
          measures_get(runs[0], expectation->path).path != NULL);
    if (expectation_is_pooled(scenario, expectation, runs, count)) {
        pooled_judge(scenario, &result, runs, seeds, count);
        return result;
    }
    decided_by(&result, expectation->path);
    if (expectation->list == EXPECT_HARM)
        harm_judge(scenario, &result, runs, seeds, count);
    else if (expectation->over == EXPECT_MEAN)
        judge_mean(scenario, &result, runs, seeds, count);
    else
        judge_every_run(scenario, &result, runs, seeds, count);
    if (result.verdict == OUTCOME_HELD && expectation->list == EXPECT_HARM) {
        result.gap = harm_blind_spot(scenario, expectation, runs, seeds, count);
        harm_growth_explain(scenario, &result, runs, seeds, count);
    } else if (result.verdict == OUTCOME_HELD || is_behind_slowdown(scenario, &result, runs[0])) {
        blind_spot_explain(scenario, &result, runs, seeds, count);
    }
    if (result.verdict == OUTCOME_HELD && result.gap == NULL)
        luck_explain(scenario, &result, runs, seeds, count);
    if (result.verdict == OUTCOME_UNTESTED && result.gap == NULL)
        gap_explain(scenario, &result, runs, seeds, count);
    if (result.gap != NULL)
        result.verdict = OUTCOME_UNTESTED;
    return result;
}

static struct expectation_result result_of(const struct scenario *scenario, uint32_t index,
                                           const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    struct expectation_result result = expectation_judge(scenario, &scenario->expectations[index], runs, seeds, count);
    result.low = result.expectation->low;
    result.high = result.expectation->high;
    backstop_judge(scenario, &result, runs, seeds, count);
    scaled_judge(scenario, &result, runs, seeds, count);
    size_t deciding = 0;
    while (deciding + 1 < count && seeds[deciding] != result.seed)
        deciding++;
    expectation_thresholds_find(&result, scenario, runs[deciding]);
    return result;
}

/* A percentage is another number of messages in each run, so each run is judged alone, and the worst one decides. A
 * mean is a percentage of the mean number of messages. */
static struct expectation_result percentage_result_of(const struct scenario *scenario, uint32_t index,
                                                      const struct measures *const *runs, const uint64_t *seeds,
                                                      size_t count)
{
    const struct scenario_expectation *written = &scenario->expectations[index];
    g_autofree struct scenario_expectation *limits =
        g_memdup2(scenario->expectations, scenario->expectation_count * sizeof *limits);
    struct scenario counted = *scenario;
    counted.expectations = limits;
    size_t together = written->over == EXPECT_MEAN ? count : 1;
    struct expectation_result worst = {0};
    for (size_t first = 0; first < count && worst.verdict != OUTCOME_FAILED; first += together) {
        double messages = 0, permits[HARM_NAMES];
        for (size_t run = first; run < first + together; run++)
            messages += expectation_messages(written, runs[run]) / (double)together;
        limits[index] = expectation_in_messages(scenario, written, messages, permits);
        struct expectation_result result = result_of(&counted, index, runs + first, seeds + first, together);
        percentage_explain(scenario, &result, messages);
        bool decides = first == 0 || result.verdict > worst.verdict;
        result_clear(decides ? &worst : &result);
        if (decides)
            worst = result;
    }
    worst.expectation = written;
    g_autofree char *gap = worst.gap;
    worst.gap = gap != NULL ? reason_of_run(gap, worst.seed, count / together) : NULL;
    return worst;
}

static struct expectation_result written_result_of(const struct scenario *scenario, uint32_t index,
                                                   const struct measures *const *runs, const uint64_t *seeds,
                                                   size_t count)
{
    if (scenario->expectations[index].percentages != 0)
        return percentage_result_of(scenario, index, runs, seeds, count);
    return result_of(scenario, index, runs, seeds, count);
}

/* How far a failed value is from its limit. The value of `harm` is the number of limits that it exceeds. */
static double failure_size(const struct expectation_result *result)
{
    if (result->expectation->list == EXPECT_HARM)
        return result->value;
    bool is_above_range = result->expectation->condition == CONDITION_BETWEEN && result->value > result->high;
    return fabs(result->value - (is_above_range ? result->high : result->low));
}

/* Replaces the first failure by the worst one, and counts them all. */
static void failures_rank(const struct scenario *scenario, uint32_t index, struct expectation_result *worst,
                          const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    uint64_t failed = 1, first = worst->seed;
    for (size_t run = 0; run < count; run++) {
        if (seeds[run] == first)
            continue;
        struct expectation_result result = written_result_of(scenario, index, runs + run, seeds + run, 1);
        failed += result.verdict == OUTCOME_FAILED;
        bool is_worse = result.verdict == OUTCOME_FAILED && failure_size(&result) > failure_size(worst);
        result_clear(is_worse ? worst : &result);
        if (is_worse)
            *worst = result;
    }
    worst->failed_runs = failed;
}

GArray *expect_judge(const struct scenario *scenario, const struct measures *const *runs, const uint64_t *seeds,
                     size_t count)
{
    GArray *results = g_array_new(FALSE, TRUE, sizeof(struct expectation_result));
    g_array_set_clear_func(results, result_clear);
    for (uint32_t i = 0; i < scenario->expectation_count; i++) {
        struct expectation_result result = written_result_of(scenario, i, runs, seeds, count);
        if (result.verdict == OUTCOME_FAILED && result.expectation->over == EXPECT_EVERY_RUN && !result.pooled)
            failures_rank(scenario, i, &result, runs, seeds, count);
        g_array_append_val(results, result);
    }
    return results;
}
