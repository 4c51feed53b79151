/* Statistics, compared with values from textbooks and with manual calculations. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>

#include "analysis/measures/comparison.h"
#include "tests/analysis/measures/one_measure.h"

static void assert_near(double is, double wanted, double within)
{
    if (!(fabs(is - wanted) <= within))
        fail_msg("%.9g is not %.9g", is, wanted);
}

static void no_failure_in_300_runs_is_below_0_9936_percent(void **state)
{
    (void)state;
    struct bounds bounds = statistics_clopper_pearson(0, 300, 0.95);
    assert_true(bounds.low == 0);
    assert_near(bounds.high, 1 - pow(0.05, 1.0 / 300), 1e-12);
}

static void some_failures_have_a_two_sided_interval(void **state)
{
    (void)state;
    struct bounds bounds = statistics_clopper_pearson(2, 10, 0.95);
    assert_near(bounds.low, 0.02521073, 1e-7);
    assert_near(bounds.high, 0.55609546, 1e-7);
}

static void only_failures_are_above_a_bound(void **state)
{
    (void)state;
    struct bounds bounds = statistics_clopper_pearson(10, 10, 0.95);
    assert_near(bounds.low, pow(0.05, 0.1), 1e-12);
    assert_true(bounds.high == 1);
}

static void a_p_value_is_of_students_t_on_both_sides(void **state)
{
    (void)state;
    /* mean 1, standard error sqrt(2.5 / 5): t = 1.41421 with 4 degrees of freedom */
    assert_near(statistics_mean_p_value((double[]){-1, 0, 1, 2, 3}, 5), 0.23019964, 1e-7);
    assert_true(isnan(statistics_mean_p_value((double[]){3}, 1)));
}

static void equal_differences_are_as_certain_as_so_many_heads_in_a_row(void **state)
{
    (void)state;
    assert_true(statistics_mean_p_value((double[]){0, 0, 0}, 3) == 1);
    /* Three values with the same sign are weak evidence. */
    assert_true(statistics_mean_p_value((double[]){2, 2, 2}, 3) == 0.25);
    assert_true(statistics_mean_p_value((double[]){-2, -2}, 2) == 0.5);
    /* Equal except for rounding errors. */
    assert_true(statistics_mean_p_value((double[]){0.3, 0.1 + 0.2, 0.3, 0.3}, 4) == 0.125);
}

static void holm_multiplies_by_how_many_are_left_and_never_falls(void **state)
{
    (void)state;
    double p_values[] = {0.01, 0.04, NAN, 0.03, 0.005};
    statistics_holm(p_values, 5);
    assert_near(p_values[4], 0.02, 1e-12);
    assert_near(p_values[0], 0.03, 1e-12);
    assert_near(p_values[3], 0.06, 1e-12);
    assert_near(p_values[1], 0.06, 1e-12); /* 0.04 on its own, but not lower than that of 0.03 */
    assert_true(isnan(p_values[2]));
}

/* Two variants with the same seeds, compared by one measure. */
static struct compared compared_in(const char *path, size_t seeds, const double *first, const double *second)
{
    const char *const paths[] = {path, NULL};
    const struct measures *runs[2][16];
    assert_true(seeds <= 16);
    for (size_t seed = 0; seed < seeds; seed++) {
        runs[0][seed] = run_that_measured(path, first[seed]);
        runs[1][seed] = run_that_measured(path, second[seed]);
    }
    const struct measures *const *variants[] = {runs[0], runs[1]};
    struct comparison *comparison = comparison_new(paths, variants, 2, seeds);
    struct compared cell = *comparison_cell(comparison, 0, 1);
    assert_int_equal(comparison_runs_enough(comparison), 6); /* 2 / 2^6 is below 0.05 */
    comparison_free(comparison);
    for (size_t seed = 0; seed < seeds; seed++) {
        measures_free((struct measures *)(guintptr)runs[0][seed]);
        measures_free((struct measures *)(guintptr)runs[1][seed]);
    }
    return cell;
}

static struct compared second_to_first(const double first[4], const double second[4])
{
    return compared_in("x", 4, first, second);
}

static void pairs_show_a_difference_that_the_seeds_noise_would_hide(void **state)
{
    (void)state;
    struct compared cell = second_to_first((double[]){100, 20, 60, 3}, (double[]){101, 21.1, 61, 3.9});
    assert_near(cell.value.centre, 46.75, 1e-9);
    assert_near(cell.difference.centre, 1, 1e-9);
    assert_near(cell.difference.high - 1, 3.182446 * sqrt(0.02 / 3 / 4), 1e-6);
    assert_true(cell.real);
    assert_true(cell.value.high - cell.value.centre > 60);
}

static void a_difference_within_chance_is_not_real(void **state)
{
    (void)state;
    struct compared cell = second_to_first((double[]){1, 2, 3, 4}, (double[]){2, 1, 4, 3});
    assert_false(cell.real);
    assert_near(cell.p_corrected, 1, 1e-12);
}

static void percentiles_are_compared_by_the_median_of_their_differences(void **state)
{
    (void)state;
    const double first[] = {1, 20, 3, 4, 50, 6, 7, 8}, second[] = {3, 22, 5, 7, 52, 8, 900, 9};
    struct compared cell = compared_in("latency.confirm.p99", 8, first, second);
    assert_true(cell.value.of_median && cell.difference.of_median);
    assert_near(cell.value.centre, 8.5, 1e-12);
    assert_near(cell.difference.centre, 2, 1e-12);
    assert_near(cell.difference.low, 1, 1e-12);
    assert_near(cell.p_value, 2.0 / 256, 1e-12);
    assert_true(cell.real);
}

static void a_seed_that_one_of_them_did_not_measure_is_no_pair(void **state)
{
    (void)state;
    struct compared cell = second_to_first((double[]){1, NAN, 3, 4}, (double[]){2, 7, NAN, 6});
    assert_int_equal(cell.difference.count, 2);
    assert_near(cell.difference.centre, 1.5, 1e-12);
    assert_int_equal(cell.value.count, 3);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_failure_in_300_runs_is_below_0_9936_percent),
        cmocka_unit_test(some_failures_have_a_two_sided_interval),
        cmocka_unit_test(only_failures_are_above_a_bound),
        cmocka_unit_test(a_p_value_is_of_students_t_on_both_sides),
        cmocka_unit_test(equal_differences_are_as_certain_as_so_many_heads_in_a_row),
        cmocka_unit_test(holm_multiplies_by_how_many_are_left_and_never_falls),
        cmocka_unit_test(pairs_show_a_difference_that_the_seeds_noise_would_hide),
        cmocka_unit_test(a_difference_within_chance_is_not_real),
        cmocka_unit_test(percentiles_are_compared_by_the_median_of_their_differences),
        cmocka_unit_test(a_seed_that_one_of_them_did_not_measure_is_no_pair),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
