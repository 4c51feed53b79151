/* The latency histogram: counts exact, percentiles to three significant digits. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "analysis/measures/series/histogram.h"
#include "models/base/draw.h"

static int64_t histogram_percentile_ns(struct histogram *histogram, uint32_t per_100k)
{
    return histogram_percentile_among_ns(histogram, per_100k, histogram_count(histogram));
}

static void small_values_are_exact(void **state)
{
    (void)state;
    struct histogram *histogram = histogram_new();
    for (int64_t value = 1; value <= 1000; value++)
        histogram_add(histogram, value);
    assert_int_equal(histogram_count(histogram), 1000);
    assert_int_equal(histogram_percentile_ns(histogram, 50000), 500);
    assert_int_equal(histogram_percentile_ns(histogram, 99900), 999);
    assert_int_equal(histogram_percentile_ns(histogram, 100000), 1000);
    assert_int_equal(histogram_percentile_among_ns(histogram, 50000, 2000), 1000);
    assert_int_equal(histogram_percentile_among_ns(histogram, 50000, 2001), INT64_MAX);
    assert_true(histogram_mean_ns(histogram) == 500.5);
    histogram_free(histogram);
}

static void a_percentile_is_within_a_thousandth_of_the_recorded_value(void **state)
{
    (void)state;
    for (uint64_t i = 0; i < 2000; i++) {
        struct histogram *histogram = histogram_new();
        int64_t value = (int64_t)(draw_keyed(7, DRAW_PICK, 0, i) >> (1 + i % 60));
        histogram_add(histogram, value);
        histogram_add(histogram, INT64_MAX);
        int64_t found = histogram_percentile_ns(histogram, 50000);
        assert_true(found >= value);
        assert_true(found - value <= value / 1000);
        histogram_free(histogram);
    }
}

static void the_highest_percentile_is_the_maximum(void **state)
{
    (void)state;
    struct histogram *histogram = histogram_new();
    histogram_add(histogram, 123456789);
    histogram_add(histogram, 987654321);
    assert_int_equal(histogram_percentile_ns(histogram, 100000), 987654321);
    assert_int_equal(histogram_max_ns(histogram), 987654321);
    histogram_free(histogram);
}

static void the_mean_does_not_overflow(void **state)
{
    (void)state;
    struct histogram *histogram = histogram_new();
    for (int i = 0; i < 4; i++)
        histogram_add(histogram, INT64_MAX);
    assert_true(histogram_mean_ns(histogram) > 9.2e18);
    histogram_free(histogram);
}

static void merged_histograms_have_the_values_of_both(void **state)
{
    (void)state;
    struct histogram *all = histogram_new(), *one = histogram_new(), *other = histogram_new();
    for (uint64_t i = 0; i < 2000; i++) {
        int64_t value = (int64_t)(draw_keyed(7, DRAW_PICK, 0, i) >> (20 + i % 40));
        histogram_add(all, value);
        histogram_add(i % 3 == 0 ? one : other, value);
    }
    histogram_merge(one, other);
    assert_int_equal(histogram_count(one), 2000);
    assert_int_equal(histogram_max_ns(one), histogram_max_ns(all));
    assert_true(histogram_mean_ns(one) == histogram_mean_ns(all));
    for (uint32_t per_100k = 0; per_100k <= 100000; per_100k += 1000)
        assert_int_equal(histogram_percentile_ns(one, per_100k), histogram_percentile_ns(all, per_100k));
    histogram_free(all);
    histogram_free(one);
    histogram_free(other);
}

/* Each value three hundred times gives the same percentiles, from the buckets. */
static void few_values_have_the_percentiles_of_many(void **state)
{
    (void)state;
    struct histogram *few = histogram_new(), *many = histogram_new();
    for (uint64_t i = 0; i < 300; i++) {
        int64_t value = (int64_t)(draw_keyed(8, DRAW_PICK, 0, i) >> (20 + i % 40));
        histogram_add(few, value);
        for (int times = 0; times < 300; times++)
            histogram_add(many, value);
        for (uint32_t per_100k = 0; per_100k <= 100000; per_100k += 10000)
            assert_int_equal(histogram_percentile_ns(few, per_100k), histogram_percentile_ns(many, per_100k));
    }
    histogram_free(few);
    histogram_free(many);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(small_values_are_exact),
        cmocka_unit_test(a_percentile_is_within_a_thousandth_of_the_recorded_value),
        cmocka_unit_test(the_highest_percentile_is_the_maximum),
        cmocka_unit_test(the_mean_does_not_overflow),
        cmocka_unit_test(merged_histograms_have_the_values_of_both),
        cmocka_unit_test(few_values_have_the_percentiles_of_many),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
