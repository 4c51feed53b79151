/* Values that were cut short: their verdicts, their statistics and their words. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
/* requires the three headers above */
#include <cmocka.h>

#include "analysis/measures/comparison.h"
#include "analysis/measures/expect/expect.h"
#include "analysis/text/numbers.h"

enum { RUNS = 10 };

static struct value_range from(double at_least, double at_most)
{
    return (struct value_range){CENSORED_BY_RUN_END, at_least, at_most};
}

static void an_expectation_holds_only_for_the_whole_range(G_GNUC_UNUSED void **state)
{
    const struct {
        enum scenario_condition condition;
        enum outcome_kind verdict;
        double low, high, at_least, at_most;
    } rows[] = {{CONDITION_AT_MOST, OUTCOME_UNTESTED, 30, 0, 26, INFINITY},
                {CONDITION_AT_MOST, OUTCOME_FAILED, 25, 0, 26, INFINITY},
                {CONDITION_AT_MOST, OUTCOME_HELD, 30, 0, 26, 30},
                {CONDITION_LESS, OUTCOME_UNTESTED, 30, 0, 26, 30},
                {CONDITION_LESS, OUTCOME_FAILED, 26, 0, 26, 30},
                {CONDITION_AT_LEAST, OUTCOME_HELD, 26, 0, 26, INFINITY},
                {CONDITION_MORE, OUTCOME_UNTESTED, 100, 0, 26, INFINITY},
                {CONDITION_MORE, OUTCOME_FAILED, 30, 0, 26, 30},
                {CONDITION_EQUAL, OUTCOME_UNTESTED, 28, 0, 26, 30},
                {CONDITION_EQUAL, OUTCOME_FAILED, 31, 0, 26, 30},
                {CONDITION_BETWEEN, OUTCOME_UNTESTED, 27, 28, 26, 30},
                {CONDITION_BETWEEN, OUTCOME_HELD, 26, 30, 26, 30},
                {CONDITION_NEAR, OUTCOME_UNTESTED, 150, 5, 26, INFINITY},
                {CONDITION_NEAR, OUTCOME_FAILED, 20, 5, 26, INFINITY}};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++) {
        struct scenario_expectation expectation = {
            .condition = (uint8_t)rows[i].condition, .low = rows[i].low, .high = rows[i].high};
        assert_int_equal(expectation_verdict(&expectation, 1, from(rows[i].at_least, rows[i].at_most)),
                         rows[i].verdict);
    }
}

/* Runs with about these two values, of which each may be a lower bound. Returns the p-value of their difference. */
static double difference(const char *path, double own, bool own_cut, double base, bool base_cut, char **ret_words)
{
    g_autoptr(GArray) differences = g_array_new(FALSE, FALSE, sizeof(struct measure));
    for (int run = 0; run < RUNS; run++) {
        struct measure one = {.value = own + run % 2 * 0.5}, other = {.value = base};
        one.range = own_cut ? from(one.value, INFINITY) : one.range;
        other.range = base_cut ? from(other.value, INFINITY) : other.range;
        struct measure less = measure_less(one, other);
        g_array_append_val(differences, less);
    }
    double p_value;
    *ret_words = interval_phrase(MEASURE_SECONDS, comparison_interval_within(path, differences, &p_value), true);
    return p_value;
}

static void a_difference_is_real_only_if_the_ranges_allow_it(G_GNUC_UNUSED void **state)
{
    const struct {
        double own, base;
        bool own_cut, base_cut, real;
        const char *words;
    } rows[] = {{10, 26, false, true, true, "at most -15.75 s"},
                {40, 26, false, true, false, "at most +14.25 s"},
                {40, 26, true, false, true, "at least +14.25 s"},
                {10, 26, true, false, false, "at least -15.75 s"},
                {10, 26, true, true, false, "unknown"}};
    const char *const paths[] = {"outage.publish.longest", "latency.confirm.p99"};
    for (size_t i = 0; i < G_N_ELEMENTS(rows); i++)
        for (size_t path = 0; path < G_N_ELEMENTS(paths); path++) {
            g_autofree char *words = NULL;
            double p_value =
                difference(paths[path], rows[i].own, rows[i].own_cut, rows[i].base, rows[i].base_cut, &words);
            assert_int_equal(p_value < 0.05, rows[i].real);
            assert_string_equal(words, rows[i].words);
        }
}

static void one_cut_run_bounds_a_mean_but_not_a_median(G_GNUC_UNUSED void **state)
{
    const double values[RUNS] = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10};
    struct value_range ranges[RUNS] = {[RUNS - 1] = from(20, INFINITY)};
    struct interval mean = statistics_within(statistics_mean, values, ranges, RUNS, 0.95);
    g_autofree char *of_mean = interval_phrase(MEASURE_SECONDS, mean, false);
    g_autofree char *of_median =
        interval_phrase(MEASURE_SECONDS, statistics_within(statistics_median, values, ranges, RUNS, 0.95), false);
    assert_string_equal(of_mean, "at least 6.5 s");
    assert_true(mean.measured.centre == 5.5);
    assert_string_equal(of_median, "5.5 s (2 to 9)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_expectation_holds_only_for_the_whole_range),
        cmocka_unit_test(a_difference_is_real_only_if_the_ranges_allow_it),
        cmocka_unit_test(one_cut_run_bounds_a_mean_but_not_a_median),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
