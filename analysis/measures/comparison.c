#include "analysis/measures/comparison.h"

#include <math.h>
#include <string.h>

static double run_value(const struct measures *run, const char *path)
{
    return measures_get(run, path).value;
}

/* Collects the values of all runs that measured them. With `base`, it collects the differences to the run with the same
 * seed. */
static size_t values_gather(double *values, const char *path, const struct measures *const *runs,
                            const struct measures *const *base, size_t seeds)
{
    size_t count = 0;
    for (size_t seed = 0; seed < seeds; seed++) {
        double value = run_value(runs[seed], path) - (base == NULL ? 0 : run_value(base[seed], path));
        if (!isnan(value))
            values[count++] = value;
    }
    return count;
}

/* such as latency.confirm.p99 */
static bool path_is_a_percentile(const char *path)
{
    const char *last = strrchr(path, '.');
    return last != NULL && last[1] == 'p' && g_ascii_isdigit(last[2]);
}

struct interval comparison_interval_of(const char *path, const double *values, size_t count)
{
    return path_is_a_percentile(path) ? statistics_median(values, count, REPORT_CONFIDENCE)
                                      : statistics_mean(values, count, REPORT_CONFIDENCE);
}

struct interval comparison_interval(const char *path, const struct measures *const *runs, size_t seeds)
{
    g_autofree double *values = g_new(double, seeds + 1);
    size_t count = values_gather(values, path, runs, NULL, seeds);
    return comparison_interval_of(path, values, count);
}

static void compare_cell(struct compared *cell, const char *path, const struct measures *const *runs,
                         const struct measures *const *base, size_t seeds)
{
    g_autofree double *values = g_new(double, seeds + 1);
    cell->value = comparison_interval(path, runs, seeds);
    cell->difference = comparison_interval_of(path, NULL, 0);
    cell->p_value = NAN;
    if (runs == base)
        return;
    size_t count = values_gather(values, path, runs, base, seeds);
    cell->difference = comparison_interval_of(path, values, count);
    cell->p_value =
        path_is_a_percentile(path) ? statistics_median_p_value(values, count) : statistics_mean_p_value(values, count);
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
        double value = run_value(runs[seed], path);
        rarity.runs += isnan(value) ? 0 : 1;
        rarity.hits += value > 0;
    }
    rarity.bounds = statistics_clopper_pearson(rarity.hits, rarity.runs, REPORT_CONFIDENCE);
    return rarity;
}
