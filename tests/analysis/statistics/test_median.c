/* Medians over runs: the interval contains the true median as often as promised, for any distribution. */
#include <glib.h>
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "analysis/statistics/statistics.h"
#include "models/base/draw.h"

/* ---- distributions, by their quantile functions: share in (0, 1) ---- */

/* One run in ten has an outage and is ten times larger. */
static double one_in_ten_tenfold(double share)
{
    return share < 0.9 ? 0.24 + 0.4 * share : 10 * (0.24 + 0.4 * share);
}

static double heavy_tail(double share)
{
    return pow(1 - share, -1 / 1.5);
}

static double skewed(double share)
{
    return pow(log(1 - share), 2);
}

/* Differences between pairs, without their common part. This distribution has no mean. */
static double difference(double share)
{
    return 0.2 + tan(G_PI * (share - 0.5));
}

static double uniform(struct stream *stream)
{
    return ((double)(stream_next(stream) >> 11) + 0.5) / 9007199254740992.0;
}

/* The number of intervals, of 2,000, that contain the true median. */
static int intervals_that_cover(double (*quantile)(double share), size_t runs)
{
    int covered = 0;
    struct stream stream;
    stream_seed(&stream, 1, DRAW_PICK, runs);
    for (int sample = 0; sample < 2000; sample++) {
        double values[100];
        for (size_t i = 0; i < runs; i++)
            values[i] = quantile(uniform(&stream));
        struct interval interval = statistics_median(values, runs, 0.95);
        covered += interval.low <= quantile(0.5) && quantile(0.5) <= interval.high;
    }
    return covered;
}

/* The exact probabilities are 97.9 % for 10 runs, 95.7 % for 30 and 96.5 % for 100; a standard error here is 0.5 %. */
static void of_95_in_100_samples_the_interval_contains_the_true_median(void **state)
{
    (void)state;
    double (*const quantiles[])(double) = {one_in_ten_tenfold, heavy_tail, skewed, difference};
    const size_t runs[] = {10, 30, 100};
    for (size_t i = 0; i < G_N_ELEMENTS(quantiles); i++)
        for (size_t j = 0; j < G_N_ELEMENTS(runs); j++)
            assert_in_range(intervals_that_cover(quantiles[i], runs[j]), 1890, 1980);
}

static void a_run_that_is_tenfold_does_not_widen_the_interval(void **state)
{
    (void)state;
    struct interval interval =
        statistics_median((double[]){0.31, 0.24, 8.2, 0.45, 0.28, 0.63, 0.39, 0.52, 0.35, 0.41}, 10, 0.95);
    assert_true(interval.centre == (0.39 + 0.41) / 2);
    assert_true(interval.low == 0.28 && interval.high == 0.63); /* the second from below and from above */
    assert_int_equal(interval.count, 10);
    assert_true(interval.of_median);
}

static void fewer_than_six_runs_have_no_interval(void **state)
{
    (void)state;
    const double values[] = {4, 2, 6, 3, 5, 1};
    struct interval five = statistics_median(values, 5, 0.95), six = statistics_median(values, 6, 0.95);
    assert_true(five.centre == 4 && isnan(five.low) && isnan(five.high));
    assert_true(six.centre == 3.5 && six.low == 1 && six.high == 6);
    assert_true(isnan(statistics_median(values, 6, 0.99).low));
    assert_true(isnan(statistics_median(NULL, 0, 0.95).centre));
}

static void a_p_value_is_the_sign_tests(void **state)
{
    (void)state;
    const double values[] = {1, 2, 3, 4, 5, 6, 7, 8, 9, -1};
    assert_true(fabs(statistics_median_p_value(values, 9) - 2.0 / 512) < 1e-12);
    assert_true(fabs(statistics_median_p_value(values, 10) - 22.0 / 1024) < 1e-12);
    assert_true(statistics_median_p_value((double[]){0, 0, 0, 0, 0, 0, 1}, 7) == 1);
    assert_true(isnan(statistics_median_p_value(NULL, 0)));
}

/* Values with many ties and zeros, as differences between percentiles have. */
static void a_difference_has_a_small_p_value_exactly_if_its_interval_excludes_0(void **state)
{
    (void)state;
    const double levels[] = {0.9, 0.95, 0.99, 0.999, 0.9999};
    int excluded = 0;
    struct stream stream;
    stream_seed(&stream, 2, DRAW_PICK, 0);
    for (int sample = 0; sample < 3000; sample++) {
        double values[40], shift = floor(uniform(&stream) * 5) - 2;
        size_t runs = 1 + (size_t)(uniform(&stream) * 40);
        for (size_t i = 0; i < runs; i++)
            values[i] = floor(uniform(&stream) * 5) - 2 + shift;
        for (size_t i = 0; i < G_N_ELEMENTS(levels); i++) {
            struct interval interval = statistics_median(values, runs, levels[i]);
            bool excludes = interval.low > 0 || interval.high < 0;
            assert_int_equal(statistics_median_p_value(values, runs) < 1 - levels[i], excludes);
            excluded += excludes;
        }
    }
    assert_in_range(excluded, 1000, 14000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(of_95_in_100_samples_the_interval_contains_the_true_median),
        cmocka_unit_test(a_run_that_is_tenfold_does_not_widen_the_interval),
        cmocka_unit_test(fewer_than_six_runs_have_no_interval),
        cmocka_unit_test(a_p_value_is_the_sign_tests),
        cmocka_unit_test(a_difference_has_a_small_p_value_exactly_if_its_interval_excludes_0),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
