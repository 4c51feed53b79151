/* The words of reports claim no more than the numbers show. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "analysis/report/report.h"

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
#define CUT(key, least)                                                                                                \
    "'" key "': {'mean': " #least ", 'half_width': 0, 'bounds': {'at_least': " #least ", 'low': " #least "}},"
#define SWEPT(x, verdict, harms)                                                                                       \
    "{'variant': 'base', 'verdict': '" verdict "', 'values': {'x': " #x "}, 'harm': {" harms "}, " MEASURES(1, 0) "},"

/* The statements, and then the notes. */
static GStrv conclusion_of(const char *entries)
{
    g_autofree char *json = g_strdelimit(g_strdup_printf("[%s]", entries), "'", '"');
    struct json_object *result = json_tokener_parse(json);
    struct report *report = report_new();
    entries_conclude(report, result);
    json_object_put(result);
    report_rank(report);
    GStrv sentences = report_conclusion(report);
    report_free(report);
    return sentences;
}

static char *conclusion_words(const char *entries)
{
    g_auto(GStrv) sentences = conclusion_of(entries);
    return g_strjoinv(" ", sentences);
}

static void assert_says(const char *entries, const char *words)
{
    g_autofree char *text = conclusion_words(entries);
    if (strstr(text, words) == NULL)
        fail_msg("'%s' is not in: %s", words, text);
}

static void assert_words(char *words, const char *expected)
{
    assert_string_equal(words, expected);
    g_free(words);
}

static void a_variant_is_chosen_only_below_all_other_intervals(void **state)
{
    (void)state;
    assert_says(VARIANT("a", "held", 5, 1) VARIANT("b", "held", 2, 1),
                "Choose b, for a shorter median confirm latency (2 s, against 5 s with a). These runs show no price");
    assert_says(VARIANT("a", "held", 4, 1) VARIANT("b", "held", 2, 1), "no variant that is clearly better");
    assert_says(VARIANT("a", "held", 101, 0) VARIANT("b", "held", 100, 0), "no variant that is clearly better");
    assert_says(VARIANT("a", "held", 9, null) VARIANT("b", "held", 2, null), "no variant that is clearly better");
    assert_says(VARIANT("a", "held", 3, 1) VARIANT("b", "held", 2, 1) VARIANT("c", "held", 9, 1), "Choose a or b,");
}

static void an_untested_variant_is_neither_safe_nor_chosen(void **state)
{
    (void)state;
    const char *variants = VARIANT("a", "vacuous", 1, 0) VARIANT("b", "held", 2, 0) VARIANT("c", "held", 3, 0);
    assert_says(variants, "not fully tested with a.");
    assert_says(variants, "No run lost a confirmed message with b and c;");
    assert_says(variants, "Choose b,");
}

static void advice_names_no_variant_that_failed_or_was_not_tested_or_had_an_avoidable_loss(void **state)
{
    (void)state;
    assert_says(HARMED("a", "held", HARM("lost", 5, 1), 1) HARMED("b", "violated", "", 1) HARMED("c", "vacuous", "", 1)
                    HARMED("d", "held", HARM("lost", 1, 2), 1) HARMED("e", "held", "", 9),
                "Choose e,");
}

static void advice_against_losses_counts_those_without_a_confirm(void **state)
{
    (void)state;
    const char *acks = HARMED("all", "held", "", 9) HARMED("one", "held", HARM("lost", 50, 1), 2)
        HARMED("zero", "held", HARM("undelivered", 50, 1), 1);
    assert_says(acks, "Choose all,");
    assert_says(acks, "and messages were sent and never delivered with zero (50 per run).");
    assert_says(HARMED("one", "held", HARM("lost", 5, 1), 2) HARMED("zero", "held", HARM("undelivered", 50, 1), 1),
                "Choose one,");
}

static void speed_does_not_decide_between_losses_that_the_runs_cannot_tell_apart(void **state)
{
    (void)state;
    assert_says(HARMED("a", "held", HARM("lost", 50, 60), 1) HARMED("b", "held", HARM("lost", 5, 6), 9),
                "no variant that is clearly better");
}

static void a_trifle_in_a_worse_harm_does_not_buy_a_long_outage(void **state)
{
    (void)state;
    assert_says(
        HARMED("a", "held", HARM("duplicated", 95, 0) HARM("publish_outage", 60, 1), 1)
            HARMED("b", "held", HARM("duplicated", 100, 0) HARM("publish_outage", 1, 0), 1),
        "Choose b, for a shorter outage of publishing (1 s, against 60 s with a). The price is more duplicates (100, "
        "against 95 with a).");
}

static void a_milder_fault_does_not_make_unsafe_settings_the_choice(void **state)
{
    (void)state;
#define MET(name, action, harms)                                                                                       \
    "{'name': '" name "', 'verdict': 'held', 'struck': {'faults': [{'action': '" action "'}]}, 'harm': {" harms "}},"
#define UNSAFE MET("mild", "pause", "") MET("unsafe", "kill", HARM("lost", 5, 1))
    assert_says(UNSAFE MET("safe", "kill", HARM("duplicated", 5, 1)),
                "With the faults of unsafe and safe, choose safe,");
    assert_says(UNSAFE, "Each variant meets other faults");
}

static void an_outage_decides_although_a_longer_one_is_alike(void **state)
{
    (void)state;
#define OUTAGES(publish) HARM("publish_outage", publish, 0) HARM("delivery_outage", 30, 0)
    assert_says(HARMED("a", "held", OUTAGES(9), 1) HARMED("b", "held", OUTAGES(1), 5),
                "Choose b, for a shorter outage of publishing");
}

static void the_price_names_each_harm_that_the_choice_adds(void **state)
{
    (void)state;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        g_autofree char *variants =
            g_strdup_printf(HARMED("a", "violated", "", 1) HARMED("b", "held", HARM("%s", 7, 1), 1), kind->key);
        g_autofree char *price = g_strdup_printf("%s (7", kind->noun), *text = conclusion_words(variants);
        assert_non_null(strstr(text, "Choose b, which held. The price is "));
        assert_non_null(strstr(strstr(text, "The price is "), price));
    }
}

static void messages_that_a_rival_loses_are_no_price(void **state)
{
    (void)state;
#define LOSSY HARMED("a", "violated", HARM("lost", 7, 1) HARM("kept", 23, 1), 1)
    assert_says(LOSSY HARMED("b", "held", HARM("kept", 30, 0), 1), "These runs show no price");
    assert_says(LOSSY HARMED("b", "held", HARM("kept", 90, 0), 1), "The price is more messages left in a queue");
}

static void a_lower_bound_can_lose_but_not_win(void **state)
{
    (void)state;
    assert_says(HARMED("cut", "held", CUT("publish_outage", 26), 1)
                    HARMED("b", "held", HARM("publish_outage", 9, 1), 2),
                "Choose b, for a shorter outage of publishing (9 s, against at least 26 s with cut).");
    assert_says(HARMED("cut", "held", CUT("publish_outage", 2), 1) HARMED("b", "held", HARM("publish_outage", 9, 1), 2),
                "no variant that is clearly better");
    assert_says(HARMED("cut", "held", CUT("publish_outage", 2), 1)
                    HARMED("b", "held", HARM("lost", 1, 0) HARM("publish_outage", 9, 1), 1),
                "The price is an unknown outage of publishing (at least 2 s, because the run cut it short).");
}

static void all_harms_and_verdicts_fit_into_five_sentences(void **state)
{
    (void)state;
    g_autoptr(GString) harms = g_string_new(NULL);
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++)
        g_string_append_printf(harms, HARM("%s", 7, 1), kind->key);
    g_autofree char *variants = g_strdup_printf(
        HARMED("a", "violated", "%s", 1) HARMED("b", "held", "", 2) HARMED("c", "vacuous", "", 1), harms->str);
    g_auto(GStrv) sentences = conclusion_of(variants);
    assert_true(g_strv_length(sentences) > 5);
    assert_true(g_str_has_prefix(sentences[0], "Confirmed messages were lost with a"));
    assert_true(g_str_has_prefix(sentences[4], "The price is"));
    assert_true(g_str_has_prefix(sentences[5], "Note: "));
    for (size_t i = 0; i < 5; i++)
        assert_null(strstr(sentences[i], ". "));
}

static void a_sweep_names_the_step_at_which_the_result_changes(void **state)
{
    (void)state;
#define OUTAGE(length) HARM("publish_outage", length, 0)
    assert_says(SWEPT(1, "held", "") SWEPT(2, "held", "") SWEPT(3, "violated", "") SWEPT(4, "violated", ""),
                "The verdict changes between x = 2 (held) and 3 (violated).");
    assert_says(SWEPT(1, "held", "") SWEPT(2, "held", OUTAGE(1)) SWEPT(3, "held", OUTAGE(60)),
                "The result changes between x = 1 (outage of publishing: 0 s) and 2 (1 s).");
    assert_says(SWEPT(1, "held", OUTAGE(1)) SWEPT(2, "held", OUTAGE(2)) SWEPT(3, "held", OUTAGE(60)),
                "changes most between x = 2 (outage of publishing: 2 s) and 3 (60 s).");
    assert_says(SWEPT(1, "held", "") SWEPT(2, "held", OUTAGE(1)) SWEPT(3, "held", OUTAGE(1)) SWEPT(4, "held", OUTAGE(1))
                    SWEPT(5, "held", OUTAGE(1)),
                "Publishing had outages with x = 2 to 5 (");
}

static void a_sweep_names_only_the_settings_that_matter(void **state)
{
    (void)state;
    const char *points = POINT("a", 1, 1, 10) POINT("a", 1, 2, 50) POINT("a", 2, 1, 10) POINT("a", 2, 2, 50)
        POINT("b", 1, 1, 20) POINT("b", 1, 2, 40) POINT("b", 2, 1, 20) POINT("b", 2, 2, 40);
    assert_says(points, "between y = 1 (median confirm latency: 10 s) and 2 (50 s), with a.");
    assert_says(points, "Choose a at y = 1,");
}

static void a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count(void **state)
{
    (void)state;
#define STRUCK(name, counted)                                                                                          \
    "{'name': '" name "', 'verdict': 'held', 'struck': {'of_runs': 100, 'counted': " #counted                          \
    ", 'faults': [{}]}, " MEASURES(1, 0) "},"
    assert_says(STRUCK("a", 90) STRUCK("b", 1) STRUCK("c", 100), "in a run with a fault is below 95 %");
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
        cmocka_unit_test(a_variant_is_chosen_only_below_all_other_intervals),
        cmocka_unit_test(an_untested_variant_is_neither_safe_nor_chosen),
        cmocka_unit_test(advice_names_no_variant_that_failed_or_was_not_tested_or_had_an_avoidable_loss),
        cmocka_unit_test(advice_against_losses_counts_those_without_a_confirm),
        cmocka_unit_test(speed_does_not_decide_between_losses_that_the_runs_cannot_tell_apart),
        cmocka_unit_test(a_trifle_in_a_worse_harm_does_not_buy_a_long_outage),
        cmocka_unit_test(a_milder_fault_does_not_make_unsafe_settings_the_choice),
        cmocka_unit_test(an_outage_decides_although_a_longer_one_is_alike),
        cmocka_unit_test(the_price_names_each_harm_that_the_choice_adds),
        cmocka_unit_test(messages_that_a_rival_loses_are_no_price),
        cmocka_unit_test(a_lower_bound_can_lose_but_not_win),
        cmocka_unit_test(all_harms_and_verdicts_fit_into_five_sentences),
        cmocka_unit_test(a_sweep_names_the_step_at_which_the_result_changes),
        cmocka_unit_test(a_sweep_names_only_the_settings_that_matter),
        cmocka_unit_test(a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count),
        cmocka_unit_test(rounding_hides_no_failure),
        cmocka_unit_test(only_the_interval_of_a_difference_reaches_below_zero),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
