/* The values of a scorecard, and their rounding. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <math.h>

#include "analysis/result/result.h"
#include "analysis/result/scorecard/score_ranking.h"
#include "analysis/result/scorecard/scorecard.h"

static void assert_words(char *words, const char *expected)
{
    assert_string_equal(words, expected);
    g_free(words);
}

static char *cell_of(enum score_id row, struct interval value)
{
    struct scorecard card = scorecard_read(NULL);
    card.scores[row].value = value;
    return score_cell(&card, row);
}

static char *bound_of(enum score_id row, double at_least, double at_most)
{
    return cell_of(row, (struct interval){at_least, NAN, NAN, .range = {1, at_least, at_most}});
}

static void a_value_has_two_digits_but_a_count_is_exact(void **state)
{
    (void)state;
    assert_words(rounded_words(MEASURE_SECONDS, 0.000224), "0.22 ms");
    assert_words(rounded_words(MEASURE_SECONDS, 0.9966), "1.0 s");
    assert_words(rounded_words(MEASURE_SECONDS, 9.97), "10 s");
    assert_words(rounded_words(MEASURE_COUNT, 261), "261");
    assert_words(rounded_words(MEASURE_COUNT, 0.0333), "0.033");
}

static void only_a_run_without_an_outage_is_fully_available(void **state)
{
    (void)state;
    assert_words(rounded_words(MEASURE_SHARE, 1), "100 %");
    assert_words(rounded_words(MEASURE_SHARE, 0.996), "99.6 %");
    assert_words(rounded_words(MEASURE_SHARE, 0.99997), "99.997 %");
}

static void bounds_that_allow_any_latency_are_unknown(void **state)
{
    (void)state;
    assert_words(bound_of(SCORE_END_TO_END_MEDIAN, 0.2, 1998), "unknown");
    assert_words(bound_of(SCORE_SLOWEST, 0.0019, INFINITY), "unknown");
    assert_words(bound_of(SCORE_SLOWEST, 6.2, INFINITY), "at least 6.2 s");
    assert_words(bound_of(SCORE_END_TO_END_MEDIAN, 0.002, 0.05), "2.0 ms to 50 ms");
    assert_words(bound_of(SCORE_PUBLISH_OUTAGE, 0.2, INFINITY), "at least 0.20 s");
}

static void an_interval_limits_the_digits(void **state)
{
    (void)state;
    assert_words(cell_of(SCORE_LOST, (struct interval){0.533, 0.076, .high = 0.99}), "0.5 ± 0.5");
    assert_words(cell_of(SCORE_LOST, (struct interval){0.2, -0.1, .high = 0.5}), "0.2 (0–0.50)");
    assert_words(cell_of(SCORE_PUBLISH_OUTAGE, (struct interval){3.86, 3.3, .high = 4.42}), "3.9 ± 0.6 s");
    struct interval median = {2.68, 2.41, 5.12, .of_median = true};
    assert_words(cell_of(SCORE_CONFIRM_P99, median), "2.7 s (2.4–5.1)");
}

static void a_rounded_bound_stays_true(void **state)
{
    (void)state;
    assert_words(bound_of(SCORE_DELIVERY_OUTAGE, 26.7, INFINITY), "at least 26 s");
    assert_words(bound_of(SCORE_DELIVERY_OUTAGE, 0, INFINITY), "unknown");
    assert_words(bound_of(SCORE_PUBLISH_AVAILABILITY, 0, 0.841), "at most 85 %");
}

static void a_stored_scorecard_keeps_the_worst_run_and_the_rows_without_a_value(void **state)
{
    (void)state;
    const struct value_range exact[3] = {{0}};
    struct scorecard card = scorecard_read(NULL);
    card.scores[SCORE_LOST] = score_of_runs(SCORE_LOST, (double[]){0, 9, 0}, exact, 3);
    card.scores[SCORE_THROUGHPUT] = score_of_runs(SCORE_THROUGHPUT, (double[]){5, 2, 8}, exact, 3);
    g_autofree char *text = scorecard_text(&card), *problem = NULL;
    g_autoptr(json_object) stored = stored_json_parse(text, &problem);
    card = scorecard_read(stored);
    assert_true(card.scores[SCORE_LOST].value.centre == 3 && card.scores[SCORE_LOST].hits == 1);
    assert_true(card.scores[SCORE_LOST].worst == 9 && card.scores[SCORE_THROUGHPUT].worst == 2);
    assert_words(score_cell(&card, SCORE_PUBLISH_OUTAGE), "not measured");
}

/* As on a real broker, which has `outage.work.longest` but no `availability.work.uptime`. */
static void delivery_keeps_its_value_if_failing_work_was_not_measured(void **state)
{
    (void)state;
    struct scorecard card = scorecard_read(NULL);
    card.scores[SCORE_DELIVERY_AVAILABILITY].value.centre = 0.6;
    card.scores[SCORE_DELIVERY_OUTAGE].value.centre = 8;
    card.scores[SCORE_WORK_OUTAGE].value.centre = 9;
    scorecard_until_success(&card);
    assert_true(card.scores[SCORE_DELIVERY_OUTAGE].value.centre == 9);
    assert_true(card.scores[SCORE_DELIVERY_AVAILABILITY].value.centre == 0.6);
    assert_string_equal(score_path(&card, 1, SCORE_DELIVERY_AVAILABILITY), "availability.delivery.uptime");
    assert_string_equal(score_path(&card, 1, SCORE_DELIVERY_OUTAGE), "outage.work.longest");
}

static struct scorecard card_with(double confirm_s, double outage_s)
{
    struct scorecard card = scorecard_read(NULL);
    card.runs = 30;
    card.scores[SCORE_CONFIRM_MEDIAN].value = (struct interval){confirm_s, 0.99 * confirm_s, .high = 1.01 * confirm_s};
    card.scores[SCORE_PUBLISH_OUTAGE].value = (struct interval){outage_s, 0.99 * outage_s, .high = 1.01 * outage_s};
    return card;
}

static void seconds_of_an_outage_come_before_milliseconds_of_latency(void **state)
{
    (void)state;
    struct score_finding findings[SCORE_FINDINGS_MAX];
    assert_int_equal(score_findings((struct scorecard[]){card_with(0.0002, 6), card_with(0.01, 3)}, 2, findings), 2);
    assert_int_equal(findings[0].row, SCORE_PUBLISH_OUTAGE);
    score_findings((struct scorecard[]){card_with(0.0002, 6), card_with(0.5, 3)}, 2, findings);
    assert_int_equal(findings[0].row, SCORE_CONFIRM_MEDIAN);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_value_has_two_digits_but_a_count_is_exact),
        cmocka_unit_test(only_a_run_without_an_outage_is_fully_available),
        cmocka_unit_test(bounds_that_allow_any_latency_are_unknown),
        cmocka_unit_test(an_interval_limits_the_digits),
        cmocka_unit_test(a_rounded_bound_stays_true),
        cmocka_unit_test(seconds_of_an_outage_come_before_milliseconds_of_latency),
        cmocka_unit_test(a_stored_scorecard_keeps_the_worst_run_and_the_rows_without_a_value),
        cmocka_unit_test(delivery_keeps_its_value_if_failing_work_was_not_measured),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
