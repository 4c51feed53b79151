/* The words of reports claim no more than the numbers show. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "analysis/report/door.h"

#define MEASURES(value, width)                                                                                         \
    "'measures': {'messages.lost': {'mean': 0}, 'latency.confirm.p50': {'mean': " #value ", 'half_width': " #width "}" \
    "}"
#define VARIANT(name, verdict, value, width)                                                                           \
    "{'name': '" name "', 'verdict': '" verdict "', " MEASURES(value, width) "},"
#define HARM(key, mean, width) "'" key "': {'mean': " #mean ", 'half_width': " #width "},"
#define HARMED(name, verdict, harms, latency)                                                                          \
    "{'name': '" name "', 'verdict': '" verdict "', 'harm': {" harms "}, " MEASURES(latency, 0) "},"
#define POINT(name, x, y, value)                                                                                       \
    "{'variant': '" name "', 'verdict': 'held', 'values': {'x': " #x ", 'y': " #y "}, " MEASURES(value, 1) "},"

static char *conclusion_words(const char *list, const char *entries)
{
    g_autofree char *json = g_strdelimit(g_strdup_printf("{'%s': [%s]}", list, entries), "'", '"');
    struct json_object *result = json_tokener_parse(json);
    struct chapter *chapter = chapter_new();
    (g_str_equal(list, "points") ? conclusion_of_sweep : conclusion_of_comparison)(chapter, result);
    json_object_put(result);
    chapter_rank(chapter);
    g_auto(GStrv) sentences = chapter_conclusion(chapter);
    chapter_free(chapter);
    return g_strjoinv(" ", sentences);
}

static void assert_says(const char *list, const char *entries, const char *words)
{
    g_autofree char *text = conclusion_words(list, entries);
    if (strstr(text, words) == NULL)
        fail_msg("'%s' is not in: %s", words, text);
}

static void assert_words(char *words, const char *expected)
{
    assert_string_equal(words, expected);
    g_free(words);
}

static void a_variant_is_lowest_only_below_all_other_intervals(void **state)
{
    (void)state;
    assert_says("variants", VARIANT("a", "held", 5, 1) VARIANT("b", "held", 2, 1), "is lowest with b (2 s)");
    assert_says("variants", VARIANT("a", "held", 4, 1) VARIANT("b", "held", 2, 1), "no variant is clearly lowest");
    assert_says("variants", VARIANT("a", "held", 101, 0) VARIANT("b", "held", 100, 0), "no variant is clearly lowest");
    assert_says("variants", VARIANT("a", "held", 9, null) VARIANT("b", "held", 2, null), "needs more runs");
    assert_says("variants", VARIANT("a", "held", 3, 1) VARIANT("b", "held", 2, 1) VARIANT("c", "held", 9, 1),
                "not clearly higher with a. It reaches 9 s with c");
}

static void an_untested_variant_is_neither_safe_nor_lowest(void **state)
{
    (void)state;
    const char *variants = VARIANT("a", "vacuous", 1, 0) VARIANT("b", "held", 2, 0) VARIANT("c", "held", 3, 0);
    assert_says("variants", variants, "not ranked: a.");
    assert_says("variants", variants, "No run lost a confirmed message with b and c.");
    assert_says("variants", variants, "is lowest with b");
}

static void advice_needs_intervals_that_are_apart(void **state)
{
    (void)state;
    assert_says("variants", HARMED("a", "held", HARM("lost", 5, 1), 1) HARMED("b", "held", "", 1),
                "For the fewest lost messages, choose b.");
    g_autofree char *wide =
        conclusion_words("variants", HARMED("a", "held", HARM("lost", 5, 6), 1) HARMED("b", "held", "", 1));
    assert_true(g_str_has_prefix(wide, "Confirmed messages were lost with a"));
    assert_null(strstr(wide, "choose"));
}

static void advice_names_no_variant_that_failed_or_was_not_tested_or_had_avoidable_harm(void **state)
{
    (void)state;
    assert_says("variants",
                HARMED("a", "held", HARM("lost", 5, 1), 1) HARMED("b", "violated", "", 1) HARMED("c", "vacuous", "", 1)
                    HARMED("d", "held", HARM("lost", 1, 2), 1) HARMED("e", "held", "", 1),
                "For the fewest lost messages, choose e.");
}

static void advice_against_losses_counts_those_without_a_confirm(void **state)
{
    (void)state;
    assert_says("variants",
                HARMED("all", "held", "", 1) HARMED("one", "held", HARM("lost", 50, 1), 1)
                    HARMED("zero", "held", HARM("undelivered", 50, 1), 1),
                "For the fewest lost messages, choose all.");
    assert_says("variants",
                HARMED("one", "held", HARM("lost", 5, 1), 1) HARMED("zero", "held", HARM("undelivered", 50, 1), 1),
                "For the fewest lost messages, choose one.");
}

static void advice_tells_the_cost_of_a_lesser_aim(void **state)
{
    (void)state;
    assert_says("variants",
                HARMED("a", "held", HARM("lost", 5, 1), 1) HARMED("b", "held", "", 3) HARMED("c", "held", "", 2),
                "For the fastest confirms, choose a, at the cost of more lost messages; without that cost, choose c.");
}

static void advice_tells_of_a_loss_that_was_too_rare_for_advice_of_its_own(void **state)
{
    (void)state;
    assert_says("variants", HARMED("a", "held", HARM("lost_after_delivery", 1, 2), 1) HARMED("b", "held", "", 3),
                "For the fastest confirms, choose a, at the cost of more lost messages.");
}

static void harm_that_differs_precedes_harm_that_is_alike_but_not_the_worst(void **state)
{
    (void)state;
#define ALIKE HARM("lost", 1, 0) HARM("stuck", 2, 0)
    assert_says("variants", HARMED("a", "held", ALIKE HARM("duplicated", 3, 0), 1) HARMED("b", "held", ALIKE, 1),
                "lost with each variant (1 per run). Duplicates were processed with a (3 per run). "
                "Messages were stuck");
}

static void a_sweep_counts_clear_wins_and_names_the_strongest_parameter(void **state)
{
    (void)state;
    assert_says("points",
                POINT("a", 1, 1, 10) POINT("a", 1, 2, 50) POINT("a", 2, 1, 10) POINT("a", 2, 2, 50) POINT("b", 1, 1, 11)
                    POINT("b", 1, 2, 40) POINT("b", 2, 1, 15) POINT("b", 2, 2, 40),
                "with a in 1 and with b in 2 of the 4 settings. Of the varied parameters, y changes it most");
}

static void the_measure_that_differs_most_comes_first(void **state)
{
    (void)state;
#define OUTAGES(publish, delivery) HARM("publish_outage", publish, 0) HARM("delivery_outage", delivery, 0)
    g_autofree char *text =
        conclusion_words("variants", HARMED("a", "held", OUTAGES(9, 1), 1) HARMED("b", "held", OUTAGES(10, 10), 1));
    assert_true(g_str_has_prefix(text, "The longest outage of delivery is lowest with a (1 s)"));
}

static void a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count(void **state)
{
    (void)state;
#define STRUCK(name, counted)                                                                                          \
    "{'name': '" name "', 'verdict': 'held', 'struck': {'of_runs': 100, 'counted': " #counted                          \
    ", 'faults': [{}]}, " MEASURES(1, 0) "},"
    assert_says("variants", STRUCK("a", 90) STRUCK("b", 1) STRUCK("c", 100), "in a run with a fault is below 95 %");
}

static void rounding_hides_no_failure(void **state)
{
    (void)state;
    assert_words(value_words(MEASURE_SHARE, 0.9999999), "99.99999 %");
    assert_words(value_words(MEASURE_COUNT, 10000001), "10000001");
    assert_words(value_words(MEASURE_COUNT, 0.00001), "0.00001");
    assert_words(value_words(MEASURE_SECONDS, 0.1), "100 ms");
    assert_words(value_words(MEASURE_COUNT, NAN), "–");
}

static void only_the_interval_of_a_difference_reaches_below_zero(void **state)
{
    (void)state;
    struct interval wide = {.centre = 0.5, .low = -1, .high = 2};
    assert_words(interval_words("messages.lost", wide, false), "0.5\n0 to 2");
    assert_words(interval_words("messages.lost", wide, true), "+0.5\n-1 to +2");
    assert_words(interval_words("availability.publish.requests", wide, false), "50 %\n0 to 100");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_variant_is_lowest_only_below_all_other_intervals),
        cmocka_unit_test(an_untested_variant_is_neither_safe_nor_lowest),
        cmocka_unit_test(advice_needs_intervals_that_are_apart),
        cmocka_unit_test(advice_names_no_variant_that_failed_or_was_not_tested_or_had_avoidable_harm),
        cmocka_unit_test(advice_against_losses_counts_those_without_a_confirm),
        cmocka_unit_test(advice_tells_the_cost_of_a_lesser_aim),
        cmocka_unit_test(advice_tells_of_a_loss_that_was_too_rare_for_advice_of_its_own),
        cmocka_unit_test(harm_that_differs_precedes_harm_that_is_alike_but_not_the_worst),
        cmocka_unit_test(a_sweep_counts_clear_wins_and_names_the_strongest_parameter),
        cmocka_unit_test(the_measure_that_differs_most_comes_first),
        cmocka_unit_test(a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count),
        cmocka_unit_test(rounding_hides_no_failure),
        cmocka_unit_test(only_the_interval_of_a_difference_reaches_below_zero),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
