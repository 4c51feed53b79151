/* Compares variants that ran with the same seeds: the mean of each measure, the difference to the first variant for
 * each seed, and whether the difference is statistically significant.
 *
 * Percentiles are compared by their median over the runs, because a single run with an outage can be ten times larger
 * and would dominate the mean. */
#ifndef CRASHQ_COMPARISON_H
#define CRASHQ_COMPARISON_H

#include "analysis/measures/measures.h"
#include "analysis/statistics/statistics.h"

struct compared {          /* one measure of one variant */
    struct interval value; /* over the runs that have a value */
    /* To the first variant, over the seeds for which both have a value. For percentiles: the median of the
     * differences. */
    struct interval difference;
    /* Of the hypothesis that there is no difference; NAN: not tested, as for the first variant. */
    double p_value, p_corrected;
    bool real; /* significant: p_corrected is below 1 - confidence */
};

struct comparison {
    const char *const *paths; /* ends with NULL */
    size_t measures, variants;
    size_t tests;           /* number of tested differences, for which the p-values are corrected */
    struct compared *cells; /* [measure x variants + variant] */
};

/* runs[variant][seed]: each variant has `seeds` runs, with the same seeds in the same order. */
struct comparison *comparison_new(const char *const *paths, const struct measures *const *const *runs, size_t variants,
                                  size_t seeds);
void comparison_free(struct comparison *comparison);
const struct compared *comparison_cell(const struct comparison *comparison, size_t measure, size_t variant);
/* The interval of one measure over the runs that have a value: of the mean, or of the median for percentiles. */
struct interval comparison_interval(const char *path, const struct measures *const *runs, size_t seeds);
/* The number of runs from which a difference of medians can be significant, if all runs agree. */
size_t comparison_runs_enough(const struct comparison *comparison);

/* How many runs had a count above 0, with the exact confidence interval of the probability. */
struct rarity {
    uint64_t hits, runs;
    struct bounds bounds;
};
struct rarity comparison_rarity(const char *path, const struct measures *const *runs, size_t seeds);

/* The interval of a measure from its values in several runs: of the median for percentiles, otherwise of the mean. */
struct interval comparison_interval_of(const char *path, const double *values, size_t count);
/* The same for an array of struct measure, whose values may be cut. Unless `ret_p_value` is NULL, it also tests whether
 * they differ from 0, wherever they lie in their ranges. */
struct interval comparison_interval_within(const char *path, const GArray *measures, double *ret_p_value);
/* The difference of two values, with its range. */
struct measure measure_less(struct measure own, struct measure base);

#endif
