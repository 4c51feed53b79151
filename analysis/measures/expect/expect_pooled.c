/* Judges an expected minimum `availability` over all runs together, if the scenario has random `failures`. Each run is
 * then a sample of one long period, and some run always has bad luck. So the confidence interval of the mean decides.
 *
 * That interval covers only the failures that occurred in the runs, but most downtime can come from rare overlaps that
 * did not. The failure rates give the share of the time in such states. A pass must also hold if all of it is an
 * outage. */
#include "analysis/measures/expect/expect_pooled.h"

#include <math.h>

#include "analysis/measures/expect_value.h"
#include "analysis/measures/series/missed_downtime.h"
#include "analysis/measures/series/timeline.h"
#include "analysis/text/measure_traits.h"
#include "analysis/text/numbers.h"

enum {
    MET_ENOUGH = 10,      /* an interval from fewer events is too narrow */
    REPAIRS_PER_RUN = 10, /* a run begins without failures, so a shorter one has too few of them at once */
    DEPTHS = 18,          /* more failures at once count as the last depth */
};
#define OF_CLUSTER UINT32_MAX /* in place of an entry of `faults`: all that hit nodes or their links */

struct sample {
    const struct scenario *scenario;
    const struct measures *const *runs;
    size_t count;
};

/* A single fault that outlasts the load does harm that no mean includes. */
static bool run_cuts_a_fault(const struct scenario *scenario, const struct measures *run)
{
    for (guint i = 0; i < run->fault_spans->len; i++) {
        const struct fault_span *span = &g_array_index(run->fault_spans, struct fault_span, i);
        if (!scenario->faults[span->fault].recurring && span->end_ns >= scenario->duration_ns)
            return true;
    }
    return false;
}

bool expectation_is_pooled(const struct scenario *scenario, const struct scenario_expectation *expectation,
                           const struct measures *const *runs, size_t count)
{
    if (count < 2 || !expectation->bare || !expectation_permits_downtime(expectation))
        return false;
    bool pooled = false;
    for (uint32_t i = 0; i < scenario->fault_count; i++)
        pooled |= scenario->faults[i].renews;
    for (size_t run = 0; run < count && pooled; run++)
        pooled = !run_cuts_a_fault(scenario, runs[run]);
    return pooled;
}

/* ---- what the runs have missed ---- */

static bool is_of(const struct scenario_fault *fault, uint32_t entry)
{
    return fault->renews && (entry == OF_CLUSTER ? fault->target.kind < SELECT_PRODUCER : fault->entry == entry);
}

/* Counts each failure by the number of failures that it makes at once. */
static void depths_count(const struct scenario *scenario, const GArray *spans, uint32_t entry, guint met[DEPTHS])
{
    g_autofree int64_t *ends_ns = g_new0(int64_t, scenario->fault_count);
    for (guint i = 0; i < spans->len; i++) {
        const struct fault_span *span = &g_array_index(spans, struct fault_span, i);
        const struct scenario_fault *fault = &scenario->faults[span->fault];
        if (!is_of(fault, entry) || variate_mean(&fault->length) > scenario->duration_ns / REPAIRS_PER_RUN)
            continue;
        guint depth = 1;
        for (uint32_t other = 0; other < scenario->fault_count; other++)
            depth += ends_ns[other] > span->begin_ns;
        ends_ns[span->fault] = span->end_ns;
        met[MIN(depth, DEPTHS - 1)] += span->begin_ns >= scenario->warm_up_ns;
    }
}

/* The least number of failures at once that the runs have met too seldom. */
static guint depth_missed(const struct sample *sample, uint32_t entry)
{
    guint met[DEPTHS] = {0}, depth = DEPTHS;
    for (size_t run = 0; run < sample->count; run++)
        depths_count(sample->scenario, sample->runs[run]->fault_spans, entry, met);
    while (depth > 1 && met[depth - 1] < MET_ENOUGH)
        depth--;
    return depth;
}

/* The share of a long period with at least `depth` failures at once. */
static double depth_share(const struct scenario *scenario, uint32_t entry, guint depth)
{
    double at_least[DEPTHS + 1] = {1};
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        const struct scenario_fault *fault = &scenario->faults[i];
        if (!is_of(fault, entry))
            continue;
        double down_ns = (double)variate_mean(&fault->length);
        if (depth == 1) /* no run tells how soon the clients return */
            down_ns += scenario_timeout_longest_s(scenario, false) * (double)NS_PER_S;
        double down = 1 / (1 + (double)variate_mean(&fault->at) / down_ns);
        for (guint n = depth; n > 0; n--)
            at_least[n] += down * (at_least[n - 1] - at_least[n]);
    }
    return at_least[depth];
}

static double share_missed(const struct sample *sample)
{
    const struct scenario *scenario = sample->scenario;
    double sum = 0;
    for (uint32_t i = 0; i < scenario->fault_count; i++) {
        uint32_t entry = scenario->faults[i].entry;
        if (scenario->faults[i].renews && (i == 0 || scenario->faults[i - 1].entry != entry))
            sum += depth_share(scenario, entry, depth_missed(sample, entry));
    }
    return fmin(1, fmax(sum, depth_share(scenario, OF_CLUSTER, depth_missed(sample, OF_CLUSTER))));
}

static double share_unseen(const struct sample *sample)
{
    double sum = 0;
    for (size_t i = 0; i < sample->count; i++) {
        const struct measures *run = sample->runs[i];
        double outages =
            fmax(measures_get(run, "outage.publish.count").value, measures_get(run, "outage.delivery.count").value);
        sum += unseen_outage_share(sample->scenario, run, OUTAGES_OF_ALL, outages);
    }
    return sum / (double)sample->count;
}

/* ---- the verdict ---- */

struct pooled_term {
    const char *path, *words;
    struct interval mean;
    enum outcome_kind verdict;
    size_t worst_run;
};

static struct pooled_term term_pool(const struct sample *sample, const struct scenario_expectation *expectation,
                                    const char *path)
{
    struct pooled_term term = {.path = path, .verdict = OUTCOME_UNTESTED, .mean.mean = NAN};
    g_autofree double *values = g_new(double, sample->count);
    g_autofree struct value_range *ranges = g_new(struct value_range, sample->count);
    size_t count = 0;
    double least = INFINITY;
    for (size_t run = 0; run < sample->count; run++) {
        struct measure measure = expectation_term(sample->scenario, expectation, sample->runs[run], path, &term.words);
        if (isnan(measure.value))
            continue;
        if (measure.value < least) {
            term.worst_run = run;
            term.path = measure_has(measure.path, TRAIT_WORK) ? measure.path : path;
        }
        least = fmin(least, measure.value);
        ranges[count] = measure.range;
        values[count++] = measure.value;
    }
    if (count < 2)
        return term;
    term.mean = statistics_within(statistics_mean, values, ranges, count, REPORT_CONFIDENCE);
    term.verdict =
        expectation_verdict(expectation, term.mean.mean, (struct value_range){true, term.mean.low, term.mean.high});
    return term;
}

void pooled_judge(const struct scenario *scenario, struct expectation_result *result,
                  const struct measures *const *runs, const uint64_t *seeds, size_t count)
{
    const struct sample sample = {scenario, runs, count};
    g_autoptr(GPtrArray) paths = expectation_paths(scenario, result->expectation);
    struct pooled_term worst = term_pool(&sample, result->expectation, paths->pdata[0]);
    for (guint i = 1; i < paths->len; i++) {
        struct pooled_term next = term_pool(&sample, result->expectation, paths->pdata[i]);
        bool lower = next.verdict == worst.verdict && next.mean.low < worst.mean.low;
        if (!isnan(next.mean.mean) && (next.verdict > worst.verdict || lower))
            worst = next;
    }
    result->pooled = true;
    result->verdict = worst.verdict;
    result->measure = g_strdup(worst.path);
    if (isnan(worst.mean.mean)) {
        result->actual = g_strdup("nothing measured");
        return;
    }
    g_autofree char *mean = interval_phrase(MEASURE_SHARE, interval_possible(MEASURE_SHARE, worst.mean), false);
    result->actual = g_strdup_printf("%s%s over all runs", mean, worst.words);
    result->value = worst.mean.mean;
    result->half_width = worst.mean.half_width;
    result->range = worst.mean.range;
    result->seed = seeds[worst.worst_run];
    double missed = share_missed(&sample), unseen = share_unseen(&sample);
    if (worst.verdict == OUTCOME_FAILED ||
        expectation_accepts(result->expectation, fmax(worst.mean.low - missed - unseen, 0)))
        return;
    result->verdict = OUTCOME_UNTESTED;
    if (expectation_accepts(result->expectation, fmax(worst.mean.low - missed, 0))) {
        result->gap = g_strdup(SPARSE_LOAD_REASON);
        result->advice = g_strdup(SPARSE_LOAD_ADVICE);
        return;
    }
    result->gap =
        worst.verdict == OUTCOME_UNTESTED
            ? g_strdup_printf("the runs give %s%s, on both sides of the limit", mean, worst.words)
            : g_strdup_printf("the runs rarely sampled failures or overlaps that account for up to %.*f %% of the time",
                              (int)fmax(0, 1 - floor(log10(100 * missed))), 100 * missed);
    result->advice =
        g_strdup(scenario->broker.name != NULL ? ". Add longer runs" : ". To decide, add --set horizon=1y");
}
