/* Numbers in reports: units and number of digits. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "analysis/measures/expect.h"
#include "analysis/text/text_value.h"
#include "models/base/units.h"
#include "tests/analysis/one_measure.h"

static void reads(enum measure_unit unit, double value, const char *expected)
{
    char *text = text_value(unit, value);
    assert_string_equal(text, expected);
    g_free(text);
}

static void a_value_has_the_unit_that_suits_its_size(void **state)
{
    (void)state;
    reads(MEASURE_SECONDS, 0.000385421, "385.421 us");
    reads(MEASURE_SECONDS, 0.25, "250 ms");
    reads(MEASURE_SECONDS, 5, "5 s");
    reads(MEASURE_SECONDS, 0, "0 s");
    reads(MEASURE_SHARE, 0.9988, "99.88 %");
    reads(MEASURE_NUMBER, 7.25, "7.25");
}

static void a_count_keeps_all_its_digits(void **state)
{
    (void)state;
    reads(MEASURE_COUNT, 12345678, "12345678");
    reads(MEASURE_NUMBER, 12345678, "12345678"); /* the longest queue */
}

static void interval_reads(enum measure_unit unit, struct interval interval, const char *expected)
{
    char *text = text_interval(unit, &interval, expected[0] == '+');
    assert_string_equal(text, expected);
    g_free(text);
}

static void a_mean_stands_before_half_of_its_interval(void **state)
{
    (void)state;
    interval_reads(MEASURE_SECONDS, (struct interval){4.0713, 4.0671, 4.0755, 9, false, 0, 0}, "4.0713 +- 0.0042 s");
    interval_reads(MEASURE_COUNT, (struct interval){7, 4, 10, 9, false, 0, 0}, "+7.0 +- 3.0");
    interval_reads(MEASURE_SECONDS, (struct interval){3.4, 3.4 - 1e-15, 3.4 + 1e-15, 9, false, 0, 0}, "3.4 s");
    interval_reads(MEASURE_SHARE, (struct interval){1, 1, 1, 9, false, 0, 0}, "100 %");
}

static void an_interval_ends_with_the_possible_values(void **state)
{
    (void)state;
    interval_reads(MEASURE_COUNT, (struct interval){2, -1, 5, 9, false, 0, 0}, "2.0 (0 to 5.0)");
    interval_reads(MEASURE_SECONDS, (struct interval){0.1, -0.1, 0.3, 9, false, 0, 0}, "100 (0 to 300) ms");
    interval_reads(MEASURE_SHARE, (struct interval){0.99, 0.97, 1.01, 9, false, 0, 0}, "99.0 (97.0 to 100) %");
    interval_reads(MEASURE_COUNT, (struct interval){2, -1, 5, 9, false, 0, 0}, "+2.0 +- 3.0"); /* a difference */
}

static void a_median_stands_before_both_ends_of_its_interval(void **state)
{
    (void)state;
    interval_reads(MEASURE_SECONDS, (struct interval){0.35, 0.24, 1.63, 9, true, 0, 0}, "0.35 [0.24, 1.63] s");
    interval_reads(MEASURE_SECONDS, (struct interval){2.84756, 2.84651, 2.84856, 9, true, 0, 0},
                   "2.848 [2.847, 2.849] s");
    interval_reads(MEASURE_SECONDS, (struct interval){0.00045, -0.00012, 0.0006, 9, true, 0, 0},
                   "+450 [-120, +600] us");
    interval_reads(MEASURE_SECONDS, (struct interval){2.5, 2.5, 2.5, 9, true, 0, 0}, "2.500 [2.500, 2.500] s");
    interval_reads(MEASURE_SECONDS, (struct interval){2.5, NAN, NAN, 5, true, 0, 0}, "2.5 s"); /* too few values */
    interval_reads(MEASURE_SECONDS, (struct interval){NAN, NAN, NAN, 0, true, 0, 0}, "-");
}

static void nothing_is_no_fraction_of_a_second(void **state)
{
    (void)state;
    char text[24];
    text_seconds(0, text);
    assert_string_equal(text, "0 s");
    text_seconds(1e-7, text);
    assert_string_equal(text, "0.1 us");
}

/* The text for an expectation about a run with one failover, which took 1.5 s to recover, and with a measure "x" of 0.5
 * s. */
static void got(struct scenario_expectation expectation, size_t runs, const char *expected)
{
    struct measures *run = run_with(0.5);
    run_add_list(run, "failover.recovery", (double[]){1.5}, 1);
    g_array_index(run->list, struct measure, 0).unit = MEASURE_SECONDS;
    struct scenario scenario = {.expectations = &expectation, .expectation_count = 1};
    GArray *results =
        expect_judge(&scenario, (const struct measures *const[]){run, run}, (uint64_t[]){1, 2}, runs);
    assert_string_equal(g_array_index(results, struct expectation_result, 0).actual, expected);
    g_array_unref(results);
    measures_free(run);
}

static void what_an_expectation_got_has_its_unit(void **state)
{
    (void)state;
    char x[] = "x", recovery[] = "failover.recovery";
    got((struct scenario_expectation){.path = x}, 1, "500 ms");
    got((struct scenario_expectation){.path = recovery, .list = EXPECT_ALL}, 1, "1.5 s");
    got((struct scenario_expectation){.path = recovery, .list = EXPECT_COUNT}, 1, "1");
    struct scenario_expectation mean = {
        .path = x, .over = EXPECT_MEAN, .condition = CONDITION_NEAR, .low = 0.5, .high = 1};
    got(mean, 1, "500 ms in a single run, too few for a mean: add --runs 30");
    got(mean, 2, "500 ms");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_has_the_unit_that_suits_its_size),
        cmocka_unit_test(a_count_keeps_all_its_digits),
        cmocka_unit_test(a_mean_stands_before_half_of_its_interval),
        cmocka_unit_test(an_interval_ends_with_the_possible_values),
        cmocka_unit_test(a_median_stands_before_both_ends_of_its_interval),
        cmocka_unit_test(nothing_is_no_fraction_of_a_second),
        cmocka_unit_test(what_an_expectation_got_has_its_unit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
