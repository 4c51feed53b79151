#include "analysis/measures/comparison.h"

#include <math.h>
#include <string.h>

#include "analysis/text/measure_traits.h"

struct measure measure_less(struct measure own, struct measure base)
{
    own.range = (struct value_range){own.range.censored | base.range.censored,
                                     range_low(own.value, own.range) - range_high(base.value, base.range),
                                     range_high(own.value, own.range) - range_low(base.value, base.range)};
    own.value -= base.value;
    return own;
}

/* The values of all runs that measured them. With `base`, the differences to the run with the same seed. */
static GArray *values_gather(const char *path, const struct measures *const *runs, const struct measures *const *base,
                             size_t seeds)
{
    GArray *values = g_array_new(FALSE, FALSE, sizeof(struct measure));
    for (size_t seed = 0; seed < seeds; seed++) {
        struct measure own = measures_get(runs[seed], path);
        if (base != NULL)
            own = measure_less(own, measures_get(base[seed], path));
        if (!isnan(own.value))
            g_array_append_val(values, own);
    }
    return values;
}

struct interval comparison_interval_of(const char *path, const double *values, size_t count)
{
    return measure_has(path, TRAIT_PERCENTILE) ? statistics_median(values, count, REPORT_CONFIDENCE)
                                      : statistics_mean(values, count, REPORT_CONFIDENCE);
}

struct interval comparison_interval_within(const char *path, const GArray *measures, double *ret_p_value)
{
    g_autofree double *values = g_new(double, measures->len + 1);
    g_autofree struct value_range *ranges = g_new(struct value_range, measures->len + 1);
    for (guint i = 0; i < measures->len; i++) {
        values[i] = g_array_index(measures, struct measure, i).value;
        ranges[i] = g_array_index(measures, struct measure, i).range;
    }
    bool is_percentile = measure_has(path, TRAIT_PERCENTILE);
    struct interval interval = statistics_within(is_percentile ? statistics_median : statistics_mean, values, ranges,
                                                 measures->len, REPORT_CONFIDENCE);
    if (ret_p_value != NULL)
        *ret_p_value = statistics_p_value_within(&interval, values, ranges);
    return interval;
}

struct interval comparison_interval(const char *path, const struct measures *const *runs, size_t seeds)
{
    g_autoptr(GArray) values = values_gather(path, runs, NULL, seeds);
    return comparison_interval_within(path, values, NULL);
}

static void compare_cell(struct compared *cell, const char *path, const struct measures *const *runs,
                         const struct measures *const *base, size_t seeds)
{
    g_autoptr(GArray) differences = values_gather(path, runs, base, runs == base ? 0 : seeds);
    cell->value = comparison_interval(path, runs, seeds);
    cell->difference = comparison_interval_within(path, differences, &cell->p_value);
}

static void comparison_correct(struct comparison *comparison)
{
    size_t count = comparison->measures * comparison->variants;
    g_autofree double *p_values = g_new(double, count + 1);
    for (size_t i = 0; i < count; i++) {
        p_values[i] = comparison->cells[i].p_value;
        comparison->tests += isnan(p_values[i]) ? 0 : 1;
    }
    statistics_holm(p_values, count);
    for (size_t i = 0; i < count; i++) {
        comparison->cells[i].p_corrected = p_values[i];
        comparison->cells[i].real = p_values[i] < 1 - REPORT_CONFIDENCE;
    }
}

struct comparison *comparison_new(const char *const *paths, const struct measures *const *const *runs, size_t variants,
                                  size_t seeds)
{
    struct comparison *comparison = g_new0(struct comparison, 1);
    comparison->paths = paths;
    comparison->variants = variants;
    comparison->measures = g_strv_length((char **)(guintptr)paths);
    comparison->cells = g_new0(struct compared, comparison->measures * variants + 1);
    for (size_t measure = 0; measure < comparison->measures; measure++)
        for (size_t variant = 0; variant < variants; variant++)
            compare_cell(&comparison->cells[measure * variants + variant], paths[measure], runs[variant], runs[0],
                         seeds);
    comparison_correct(comparison);
    return comparison;
}

void comparison_free(struct comparison *comparison)
{
    if (comparison == NULL)
        return;
    g_free(comparison->cells);
    g_free(comparison);
}

const struct compared *comparison_cell(const struct comparison *comparison, size_t measure, size_t variant)
{
    return &comparison->cells[measure * comparison->variants + variant];
}

size_t comparison_runs_enough(const struct comparison *comparison)
{
    size_t runs = 1;
    while (ldexp((double)comparison->tests, 1 - (int)runs) >= 1 - REPORT_CONFIDENCE)
        runs++;
    return runs;
}

struct rarity comparison_rarity(const char *path, const struct measures *const *runs, size_t seeds)
{
    struct rarity rarity = {0};
    for (size_t seed = 0; seed < seeds; seed++) {
        double value = measures_get(runs[seed], path).value;
        rarity.runs += isnan(value) ? 0 : 1;
        rarity.hits += value > 0;
    }
    rarity.bounds = statistics_clopper_pearson(rarity.hits, rarity.runs, REPORT_CONFIDENCE);
    return rarity;
}
