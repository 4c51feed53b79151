/* Sums are computed in two passes in the order of the seeds, so the result is the same in every run. */
#include "analysis/statistics/statistics.h"

#include <glib.h>
#include <gsl/gsl_cdf.h>
#include <gsl/gsl_sort.h>
#include <gsl/gsl_statistics.h>
#include <math.h>

/* ---- means ---- */

/* The standard error of the mean. Requires at least two values. */
static double standard_error(const double *values, size_t count, double *ret_mean)
{
    double sum = 0, squares = 0;
    for (size_t i = 0; i < count; i++)
        sum += values[i];
    *ret_mean = sum / (double)count;
    for (size_t i = 0; i < count; i++)
        squares += (values[i] - *ret_mean) * (values[i] - *ret_mean);
    return sqrt(squares / (double)(count - 1) / (double)count);
}

struct interval statistics_mean(const double *values, size_t count, double confidence)
{
    struct interval interval = {.centre = count == 0 ? NAN : values[0], .low = NAN, .high = NAN, .count = count};
    interval.mean = interval.centre;
    interval.half_width = NAN;
    if (count < 2)
        return interval;
    double error = standard_error(values, count, &interval.centre);
    double half_width = gsl_cdf_tdist_Pinv(0.5 + confidence / 2, (double)(count - 1)) * error;
    interval.low = interval.centre - half_width;
    interval.high = interval.centre + half_width;
    interval.mean = interval.centre;
    interval.half_width = half_width;
    return interval;
}

/* If all values are equal except for rounding errors, there is no variance for a t-test. The sign test applies
 * instead. */
double statistics_mean_p_value(const double *values, size_t count)
{
    if (count < 2)
        return NAN;
    double mean, error = standard_error(values, count, &mean);
    if (error <= fabs(mean) * 1e-12)
        return mean == 0 ? 1 : ldexp(1, 1 - (int)(count < 1000 ? count : 1000));
    return 2 * gsl_cdf_tdist_Q(fabs(mean) / error, (double)(count - 1));
}

/* ---- medians ----
 *
 * For any distribution, a run is below the true median with probability 1/2. The number of runs below it therefore has
 * a binomial distribution, which gives the interval and the test (Conover, Practical Nonparametric Statistics, 3.2 and
 * 3.4).
 *
 * Percentiles need this method. If one run in ten has an outage and is ten times larger, 95 % intervals of the mean
 * over ten runs contain the true mean in only 63 % of the cases. This applies to Student's interval and to the
 * bootstrap. */

/* The probability that at most `below` values lie on one of the two sides of the true median. */
static double median_tail(size_t below, size_t count)
{
    return fmin(1, 2 * gsl_cdf_binomial_P((unsigned)below, 0.5, (unsigned)count));
}

/* The number of values outside the interval on each side; `count`: there is no interval. */
static size_t median_outside(size_t count, double confidence)
{
    size_t low = 0, high = count / 2 + 1;
    if (count == 0 || median_tail(0, count) > 1 - confidence)
        return count;
    while (high - low > 1) {
        size_t middle = low + (high - low) / 2;
        if (median_tail(middle, count) <= 1 - confidence)
            low = middle;
        else
            high = middle;
    }
    return low;
}

struct interval statistics_median(const double *values, size_t count, double confidence)
{
    struct interval interval = {.centre = NAN, .low = NAN, .high = NAN, .count = count, .of_median = true};
    struct interval of_mean = statistics_mean(values, count, confidence);
    interval.mean = of_mean.mean;
    interval.half_width = of_mean.half_width;
    size_t outside = median_outside(count, confidence);
    g_autofree double *sorted = g_memdup2(values, count * sizeof *values);
    if (count == 0)
        return interval;
    gsl_sort(sorted, 1, count);
    interval.centre = gsl_stats_median_from_sorted_data(sorted, 1, count);
    if (outside < count) {
        interval.low = sorted[outside];
        interval.high = sorted[count - 1 - outside];
    }
    return interval;
}

/* Values of 0 count against a difference in both directions. */
double statistics_median_p_value(const double *values, size_t count)
{
    size_t not_above = 0, not_below = 0;
    for (size_t i = 0; i < count; i++) {
        not_above += values[i] <= 0;
        not_below += values[i] >= 0;
    }
    return count == 0 ? NAN : median_tail(MIN(not_above, not_below), count);
}

/* ---- values that were cut short ----
 *
 * Means and medians grow with each of their values. So the lower ends of the ranges give their lower end. */

/* The caller frees them. */
static double *range_ends(const double *values, const struct value_range *ranges, size_t count, bool upper)
{
    double *ends = g_new(double, count + 1);
    for (size_t i = 0; i < count; i++)
        ends[i] = (upper ? range_high : range_low)(values[i], ranges[i]);
    return ends;
}

struct interval statistics_within(estimator *estimate, const double *values, const struct value_range *ranges,
                                  size_t count, double confidence)
{
    struct interval interval = estimate(values, count, confidence);
    unsigned censored = 0;
    for (size_t i = 0; i < count; i++)
        censored |= ranges[i].censored;
    if (censored == 0)
        return interval;
    g_autofree double *lows = range_ends(values, ranges, count, false);
    g_autofree double *highs = range_ends(values, ranges, count, true);
    struct interval lower = estimate(lows, count, confidence), upper = estimate(highs, count, confidence);
    interval.range = (struct value_range){censored, fmax(lower.centre, -INFINITY), fmin(upper.centre, INFINITY)};
    interval.measured.centre = interval.centre;
    interval.measured.low = interval.low;
    interval.measured.high = interval.high;
    interval.centre = isfinite(lower.centre) ? lower.centre : isfinite(upper.centre) ? upper.centre : interval.centre;
    interval.low = isfinite(lower.centre) ? lower.low : -INFINITY;
    interval.high = isfinite(upper.centre) ? upper.high : INFINITY;
    return interval;
}

double statistics_p_value_within(const struct interval *interval, const double *values,
                                 const struct value_range *ranges)
{
    struct value_range range = interval->range;
    if (range.censored != 0 && range.at_least <= 0 && range.at_most >= 0)
        return 1;
    g_autofree double *nearest = range_ends(values, ranges, interval->count, range.at_most < 0);
    return (interval->of_median ? statistics_median_p_value : statistics_mean_p_value)(nearest, interval->count);
}

/* ---- many tests, rare events ---- */

/* quadratic, but there are few p-values */
void statistics_holm(double *p_values, size_t count)
{
    g_autofree double *raw = g_memdup2(p_values, count * sizeof *p_values);
    double corrected = 0, last = -1;
    for (;;) {
        double least = INFINITY; /* of the p-values that are not corrected yet */
        size_t rest = 0;
        for (size_t i = 0; i < count; i++)
            if (raw[i] > last && raw[i] < least)
                least = raw[i];
        if (isinf(least))
            return;
        for (size_t i = 0; i < count; i++)
            rest += raw[i] >= least;
        corrected = fmax(corrected, fmin(1, least * (double)rest));
        for (size_t i = 0; i < count; i++)
            if (raw[i] == least)
                p_values[i] = corrected;
        last = least;
    }
}

struct bounds statistics_clopper_pearson(uint64_t hits, uint64_t runs, double confidence)
{
    bool none = hits == 0, all = hits == runs;
    double outside = none || all ? 1 - confidence : (1 - confidence) / 2;
    struct bounds bounds = {0, 1};
    if (runs > 0 && !none)
        bounds.low = gsl_cdf_beta_Pinv(outside, (double)hits, (double)(runs - hits) + 1);
    if (runs > 0 && !all)
        bounds.high = gsl_cdf_beta_Qinv(outside, (double)hits + 1, (double)(runs - hits));
    return bounds;
}
