/* Numbers in reports: units and number of digits. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "analysis/measures/expect/expect.h"
#include "analysis/text/numbers.h"
#include "models/base/units.h"
#include "tests/analysis/measures/one_measure.h"

static void reads(enum measure_unit unit, double value, const char *expected)
{
    char *text = value_words_precise(unit, value);
    assert_string_equal(text, expected);
    g_free(text);
}

static void a_value_has_the_unit_that_suits_its_size(void **state)
{
    (void)state;
    reads(MEASURE_SECONDS, 0.000385421, "385.421 µs");
    reads(MEASURE_SECONDS, 0.9999999, "1 s");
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

static void interval_reads(enum measure_unit unit, double centre, double low, double high, const char *expected)
{
    struct interval interval = {.centre = centre, .low = low, .high = high};
    g_autofree char *text = interval_phrase(unit, interval, expected[0] == '+');
    assert_string_equal(text, expected);
}

static void a_value_stands_before_both_ends_of_its_interval(void **state)
{
    (void)state;
    interval_reads(MEASURE_SECONDS, 4.0713, 4.0671, 4.0755, "4.071 s (4.067 to 4.075)");
    interval_reads(MEASURE_COUNT, 8.6667, 6.72, 10.61, "8.67 (6.72 to 10.6)");
    interval_reads(MEASURE_SECONDS, 0.00045, -0.00012, 0.0006, "+450 µs (-120 to +600)");
    interval_reads(MEASURE_SECONDS, 3.4, 3.4 - 1e-15, 3.4 + 1e-15, "3.4 s");
    interval_reads(MEASURE_SECONDS, 2.5, NAN, NAN, "2.5 s"); /* too few values */
    interval_reads(MEASURE_SECONDS, NAN, NAN, NAN, "–");
}

static void an_interval_ends_with_the_possible_values(void **state)
{
    (void)state;
    interval_reads(MEASURE_COUNT, 2, -1, 5, "2 (0 to 5)");
    interval_reads(MEASURE_SECONDS, 0.1, -0.1, 0.3, "100 ms (0 to 300)");
    interval_reads(MEASURE_SHARE, 0.99, 0.97, 1.01, "99 % (97 to 100)");
    interval_reads(MEASURE_COUNT, 2, -1, 5, "+2 (-1 to +5)"); /* a difference */
}

static void chance_reads(double hits, double runs, const char *expected)
{
    g_autofree char *text = chance_words(hits, runs);
    assert_string_equal(text, expected);
}

static void the_bounds_of_a_chance_are_rounded_outwards(void **state)
{
    (void)state;
    chance_reads(0, 30, "below 9.51 %");       /* 9.5034 */
    chance_reads(5, 5, "above 54.9 %");        /* 54.928 */
    chance_reads(2, 10, "2.52 % to 55.7 %");   /* 2.5211 to 55.610 */
    chance_reads(1e5, 1e5, "above 99.997 %");  /* 99.997004 */
    chance_reads(0, 0, "not measured");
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
    got((struct scenario_expectation){.path = x, .text = x}, 1, "500 ms");
    got((struct scenario_expectation){.path = recovery, .text = recovery, .list = EXPECT_ALL}, 1, "1.5 s");
    got((struct scenario_expectation){.path = recovery, .text = recovery, .list = EXPECT_COUNT}, 1, "1");
    struct scenario_expectation mean = {
        .path = x, .text = x, .over = EXPECT_MEAN, .condition = CONDITION_NEAR, .low = 0.5, .high = 1};
    got(mean, 1, "500 ms in a single run, too few for a mean: add --runs 30");
    got(mean, 2, "500 ms");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_has_the_unit_that_suits_its_size),
        cmocka_unit_test(a_count_keeps_all_its_digits),
        cmocka_unit_test(a_value_stands_before_both_ends_of_its_interval),
        cmocka_unit_test(an_interval_ends_with_the_possible_values),
        cmocka_unit_test(the_bounds_of_a_chance_are_rounded_outwards),
        cmocka_unit_test(what_an_expectation_got_has_its_unit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
