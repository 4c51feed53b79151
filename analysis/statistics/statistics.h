/* Confidence intervals of means and medians over runs, Holm's correction for multiple tests, and exact intervals for
 * the probability of rare events. `confidence` is between 0 and 1, such as 0.95. */
#ifndef CRASHQ_STATISTICS_H
#define CRASHQ_STATISTICS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define REPORT_CONFIDENCE 0.95 /* of the intervals in results and reports */

/* Where a value lies that could not be measured to its end. An end without a limit is infinite. */
struct value_range {
    unsigned censored; /* 0: the value is exact, and the ends mean nothing. In a run: bits of enum censor_reason */
    double at_least, at_most;
};

static inline double range_low(double value, struct value_range range)
{
    return range.censored != 0 ? range.at_least : value;
}

static inline double range_high(double value, struct value_range range)
{
    return range.censored != 0 ? range.at_most : value;
}

struct interval {
    double centre;    /* mean or median; NAN: no values */
    double low, high; /* NAN: too few values for this confidence */
    size_t count;
    bool of_median;
    double mean, half_width; /* with Student's interval, also beside a median; NAN as above */
    /* Of the centre. If it is censored, `centre` is its lower end, or the upper one if only that is finite, and `low`
     * and `high` allow for all values that the runs can have had. `measured` then has the three from the cut values. */
    struct value_range range;
    struct {
        double centre, low, high;
    } measured;
};

/* The mean with Student's interval, which requires two values. */
struct interval statistics_mean(const double *values, size_t count, double confidence);
/* The probability of a mean at least this far from 0 if the true mean is 0 (Student's t-test, two-sided). NAN: fewer
 * than two values. If all values are equal, the result is 1 for zeros, and otherwise 2 / 2^count as in the sign
 * test. */
double statistics_mean_p_value(const double *values, size_t count);

/* The median and an interval between two of the values. It is valid for any distribution, and requires 6 values for 95
 * %. */
struct interval statistics_median(const double *values, size_t count, double confidence);
/* The two-sided sign test. The result is below 1 - confidence exactly if the interval excludes 0. NAN: no values. */
double statistics_median_p_value(const double *values, size_t count);

/* The interval of statistics_mean() or statistics_median() for values of which some may be cut. */
typedef struct interval estimator(const double *values, size_t count, double confidence);
struct interval statistics_within(estimator *estimate, const double *values, const struct value_range *ranges,
                                  size_t count, double confidence);
/* The largest p-value of one of the two tests that the ranges allow. `interval` is that of the same values. */
double statistics_p_value_within(const struct interval *interval, const double *values,
                                 const struct value_range *ranges);

/* Holm's step-down correction, in place. Each p-value is multiplied by the number of p-values that are at least as
 * large. The results keep the order of the p-values and do not exceed 1. NANs are ignored. */
void statistics_holm(double *p_values, size_t count);

/* Clopper and Pearson's exact interval for a probability, from `hits` in `runs`. The interval is two-sided. If no run
 * or every run is a hit, it is one-sided with the full confidence: 0 of 300 gives [0, 0.009936] at 95 %. */
struct bounds {
    double low, high;
};
struct bounds statistics_clopper_pearson(uint64_t hits, uint64_t runs, double confidence);

#endif
