/* The words of reports claim no more than the numbers show. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <json-c/json.h>

#include "analysis/report/report.h"

#define ROW(key, value, low, high)                                                                                     \
    "'" key "': {'statistic': 'mean', 'value': " #value ", 'low': " #low ", 'high': " #high                            \
    ", 'hits': 10, 'worst': " #high "},"
#define EXACT(key, value) ROW(key, value, value, value)
#define NONE(key) "'" key "': {'statistic': 'mean', 'value': 0, 'low': 0, 'high': 0, 'hits': 0, 'worst': 0},"
#define CUT(key, least)                                                                                                \
    "'" key "': {'statistic': 'mean', 'value': " #least ", 'hits': 10, 'bounds': {'at_least': " #least                 \
    ", 'low': " #least "}},"
/* Later members replace earlier ones. */
#define ENTRY(members, rows)                                                                                           \
    "{'verdict': 'held', " members " 'scorecard': {'runs': 10, " NONE("lost") NONE("duplicated")                       \
        NONE("publish_outage") NONE("delivery_outage") EXACT("messages", 1000) rows "}},"
#define VARIANT_WITH(name, members, rows) ENTRY("'name': '" name "', " members, rows)
#define VARIANT(name, rows) VARIANT_WITH(name, "", rows)
#define POINT(name, x, y, rows) ENTRY("'variant': '" name "', 'values': {'x': " #x ", 'y': " #y "},", rows)
#define CONFIRM(seconds) EXACT("confirm_median", seconds)
#define OUTAGE(seconds) EXACT("publish_outage", seconds)
#define FAILS "'verdict': 'violated', 'expectations': [{'text': 'lost = 0', 'tested': true, 'got': '3'}],"
#define PASSES "'expectations': [{'text': 'lost = 0', 'held': true}],"
#define UNTESTED "'verdict': 'vacuous', 'vacuous': 'no fault occurred',"
#define ALIKE "show no clear difference"

/* The verdict, the statements, and then the notes. */
static GStrv conclusion_of(const char *entries)
{
    g_autofree char *json = g_strdelimit(g_strdup_printf("[%s]", entries), "'", '"');
    struct json_object *result = json_tokener_parse(json);
    struct report *report = report_new();
    report->verdict = g_strdup(strstr(entries, "violated")  ? "violated"
                               : strstr(entries, "vacuous") ? "vacuous"
                                                            : "held");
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

static void assert_omits(const char *entries, const char *words)
{
    g_autofree char *text = conclusion_words(entries);
    if (strstr(text, words) != NULL)
        fail_msg("'%s' is in: %s", words, text);
}

static void a_difference_needs_intervals_that_are_apart(void **state)
{
    (void)state;
    assert_says(VARIANT("a", ROW("confirm_median", 5, 4, 6)) VARIANT("b", ROW("confirm_median", 2, 1, 3)),
                "Variant a had a median confirm latency of 5.0 s, compared with 2.0 s for variant b.");
    assert_says(VARIANT("a", ROW("confirm_median", 4, 3, 5)) VARIANT("b", ROW("confirm_median", 2, 1, 3)), ALIKE);
    assert_says(VARIANT("a", CONFIRM(101)) VARIANT("b", CONFIRM(100)), ALIKE);
}

static void a_rare_loss_comes_before_a_long_outage(void **state)
{
    (void)state;
    const char *variants = VARIANT("a", OUTAGE(60)) VARIANT("b", ROW("lost", 0.1, -0.1, 0.3));
    assert_says(variants, "messages per run. Variant a had a publishing outage of 60 s");
}

static void a_small_loss_is_named_with_a_large_one(void **state)
{
    (void)state;
    assert_says(VARIANT("a", EXACT("lost", 900)) VARIANT("b", EXACT("lost", 1)) VARIANT("c", ""),
                "Variant a lost 900 messages per run, compared with 1 for variant b.");
}

static void a_trifle_does_not_come_before_a_long_wait(void **state)
{
    (void)state;
    g_auto(GStrv) sentences = conclusion_of(VARIANT("a", OUTAGE(0.05) EXACT("end_to_end_p99", 10))
                                                VARIANT("b", EXACT("duplicated", 1) EXACT("end_to_end_p99", 0.12)));
    assert_true(g_str_has_prefix(sentences[0], "Variant a had a p99 latency of 10 s"));
}

static void a_row_that_repeats_another_is_not_told(void **state)
{
    (void)state;
#define LOSSY VARIANT("a", EXACT("lost", 7) EXACT("unfinished", 1))
    assert_omits(LOSSY VARIANT("b", EXACT("unfinished", 8)), "finish");
    assert_says(LOSSY VARIANT("b", EXACT("unfinished", 90)), "Variant b left 90 unfinished messages");
    assert_omits(VARIANT("a", OUTAGE(10) EXACT("confirm_p99", 10)) VARIANT("b", EXACT("confirm_p99", 0.001)), "p99");
}

static void a_large_shared_harm_is_named_unless_a_stall_ordered_it(void **state)
{
    (void)state;
#define STALLS "'struck': {'faults': [{'action': 'stall'}]},"
#define WAIT EXACT("delivery_outage", 30)
    assert_says(VARIANT("a", WAIT) VARIANT("b", WAIT), "Both variants a and b had a delivery outage of 30 s.");
    assert_omits(VARIANT_WITH("a", STALLS, WAIT) VARIANT_WITH("b", STALLS, WAIT), "outage");
    assert_omits(VARIANT("a", OUTAGE(0.1)) VARIANT("b", OUTAGE(0.1)), "outage");
}

static void a_cause_is_told_only_of_the_variant_that_showed_it(void **state)
{
    (void)state;
#define DECIDES                                                                                                        \
    "'deciding': {'publish_outage': {'settings': [{'key': 'cluster.boot-time', 'value': '9s', 'other': '0s'}]}},"
    assert_says(VARIANT_WITH("a", DECIDES, OUTAGE(10)) VARIANT("b", ""),
                "With cluster.boot-time = 9s, a restarted node");
    assert_omits(VARIANT_WITH("a", DECIDES, OUTAGE(10)) VARIANT("b", OUTAGE(10)) VARIANT("c", ""), "(cluster");
    assert_omits(VARIANT_WITH("a", DECIDES "'real': {},", OUTAGE(10)) VARIANT("b", ""), "a restarted node");
}

static void the_reason_of_one_loss_does_not_explain_another(void **state)
{
    (void)state;
#define EXPIRES VARIANT_WITH("a", "'reasons': {'loss': 'ttl'},", EXACT("lost", 5))
    assert_omits(EXPIRES VARIANT_WITH("b", "'reasons': {'loss': 'max-length'},", EXACT("lost", 5)), "because");
    assert_says(EXPIRES VARIANT("b", ""), "per run because");
    assert_omits(EXPIRES VARIANT("b", "") VARIANT("c", EXACT("lost", 5)), "because");
}

static void an_effect_needs_its_direction_and_its_event(void **state)
{
    (void)state;
#define BY(key, value, other, members)                                                                                 \
    VARIANT_WITH("a",                                                                                                  \
                 members "'deciding': {'publish_outage': {'settings': [{'key': '" key "', 'value': '" value            \
                         "', 'other': '" other "'}]}},",                                                               \
                 OUTAGE(10))                                                                                           \
    VARIANT("b", "")
    assert_says(BY("cluster.boot-time", "2s", "500ms", ""), "a restarted node");
    assert_omits(BY("cluster.boot-time", "500ms", "2s", ""), "a restarted node");
    assert_says(BY("queues.q.replication", "passive", "active", "'reasons': {'failover': {}},"), "leader");
    assert_omits(BY("queues.q.replication", "passive", "active", ""), "leader");
}

static void a_loss_earns_no_credit(void **state)
{
    (void)state;
#define QUICK(row) VARIANT("a", EXACT("lost", 100) EXACT(row, 1)) VARIANT("b", EXACT(row, 9))
    assert_omits(QUICK("end_to_end_median"), "median latency");
    assert_says(QUICK("end_to_end_median") VARIANT("c", EXACT("end_to_end_median", 2)),
                "compared with 2.0 s for variant c.");
    assert_says(VARIANT("a", NONE("failed_publishes")) VARIANT("b", OUTAGE(9)), "Only variant a stayed available");
    assert_omits(VARIANT("a", NONE("failed_publishes") EXACT("lost", 100)) VARIANT("b", OUTAGE(9)), "available");
    assert_omits(VARIANT("a", EXACT("failed_publishes", 100)) VARIANT("b", OUTAGE(9)), "available");
}

static void an_outage_comes_before_the_throughput_that_it_cost(void **state)
{
    (void)state;
    g_auto(GStrv) sentences = conclusion_of(VARIANT("a", EXACT("delivery_outage", 13) EXACT("throughput", 10))
                                                VARIANT("b", EXACT("delivery_outage", 3) EXACT("throughput", 30)));
    assert_non_null(strstr(sentences[0], "outage"));
}

static void a_lower_bound_can_lose_but_not_win(void **state)
{
    (void)state;
    assert_says(VARIANT("a", CUT("publish_outage", 26)) VARIANT("b", OUTAGE(10)),
                "of at least 26 s, compared with 10 s for variant b.");
    assert_says(VARIANT("a", CUT("publish_outage", 2)) VARIANT("b", OUTAGE(10)), ALIKE);
}

static void a_fourth_finding_is_left_to_the_table(void **state)
{
    (void)state;
#define FOUR(lost, copies, seconds) EXACT("lost", lost) EXACT("duplicated", copies) CONFIRM(seconds) OUTAGE(10)
    g_auto(GStrv) sentences = conclusion_of(VARIANT("a", FOUR(50, 900, 1)) VARIANT("b", FOUR(1, 1, 2)));
    assert_int_equal(g_strv_length(sentences), 3);
    assert_non_null(strstr(sentences[1], "duplicated"));
    assert_non_null(strstr(sentences[2], "outage")); /* a shared outage matters more than the confirms */
    assert_null(strstr(sentences[2], "confirm"));
}

static void the_verdict_names_the_variants_that_decide_it(void **state)
{
    (void)state;
    const char *mixed = VARIANT_WITH("a", UNTESTED, "") VARIANT_WITH("b", FAILS, "") VARIANT_WITH("c", PASSES, "");
    assert_says(mixed, "FAIL: b: lost: 3");
    assert_says(mixed, "Unsure: a: no fault occurred");
    assert_says(mixed, "No run lost a message with b or c;");
    assert_says(VARIANT_WITH("a", UNTESTED, "") VARIANT_WITH("b", PASSES, ""), "UNSURE: a: no fault occurred");
    assert_says(VARIANT("a", "") VARIANT_WITH("b", PASSES, ""), "PASS: b: lost = 0; nothing is expected of a");
    assert_omits(VARIANT("a", "") VARIANT("b", ""), "PASS");
}

static void a_sweep_names_only_the_settings_that_matter(void **state)
{
    (void)state;
#define LINE(x) POINT("a", x, 1, CONFIRM(10)) POINT("a", x, 2, CONFIRM(50))
#define DOWN(x) POINT("a", x, 1, OUTAGE(10))
    assert_says(LINE(1) LINE(2), "Raising y from 1 to 2 increased median confirm latency from 10 s to 50 s at x = 1.");
    assert_says(LINE(1) LINE(2), "Changing x made no clear difference");
    assert_says(POINT("a", 1, 1, "") DOWN(2) DOWN(3) DOWN(4) DOWN(5),
                "With x from 2 to 5, the publishing outage stayed at 10 s.");
}

static void a_curve_is_read_in_the_order_of_its_values(void **state)
{
    (void)state;
    const char *valley =
        POINT("a", '1s', 1, OUTAGE(2)) POINT("a", '10s', 1, OUTAGE(20)) POINT("a", '50ms', 1, OUTAGE(9));
    assert_says(valley, "was shortest (2.0 s) with x at 1s, and rose to 9.0 s at 50ms and 20 s at 10s.");
    assert_omits(valley, "Raising");
}

static void settings_have_short_names_unless_these_clash(void **state)
{
    (void)state;
#define PAIR(a, x, b, y, seconds)                                                                                      \
    ENTRY("'variant': 'a', 'values': {'" a "': '" x "', '" b "': '" y "'},", CONFIRM(seconds))
#define POLICY(name, rate, seconds) PAIR("queues.q.dispatch", name, "producers.p.rate", rate, seconds)
#define CLASH(value, seconds) PAIR("producers.p.delay", value, "consumers.p.delay", "1s", seconds)
    const char *policies = POLICY("random", "1/s", 1) POLICY("random", "9/s", 50) POLICY("least-loaded", "1/s", 1)
        POLICY("least-loaded", "9/s", 2);
    assert_says(policies, "Least-loaded dispatch had lower median confirm latency than random at 9/s");
    assert_says(policies, "Raising the publish rate from 1/s to 9/s");
    assert_says(CLASH("1s", 1) CLASH("2s", 9), "Raising producers.p.delay from");
}

static void a_detector_sweep_puts_outages_and_false_suspicions_before_duplicates(void **state)
{
    (void)state;
#define TIMEOUT(value, mistakes, copies, seconds)                                                                      \
    ENTRY("'variant': 'a', 'values': {'cluster.detector.timeout+cluster.client-detector.timeout': '" value             \
          "'}, 'measures': {" EXACT("detector.mistakes", mistakes) "},",                                               \
          EXACT("duplicated", copies) OUTAGE(seconds))
    g_auto(GStrv) sentences = conclusion_of(TIMEOUT("1s", 80, 900, 16) TIMEOUT("2s", 0, 1, 3) TIMEOUT("3s", 0, 1, 11));
    assert_non_null(strstr(sentences[0], "shortest (3.0 s) with both detector timeouts at 2s"));
    assert_string_equal(sentences[1], "False suspicions fell from 80 per run at 1s to none at 2s and above.");
    assert_non_null(strstr(sentences[2], "duplicates"));
    assert_omits(TIMEOUT("1s", 0, 1, 3) TIMEOUT("2s", 0, 1, 9), "suspicions");
}

static void several_variants_share_two_groups_only_if_all_have_them(void **state)
{
    (void)state;
#define SPLIT(name, low, high)                                                                                         \
    VARIANT_WITH(name,                                                                                                 \
                 "'run_groups': {'publish_outage': [{'runs': 6, 'mean': " #low "}, {'runs': 4, 'mean': " #high "}]},", \
                 OUTAGE(4))
    assert_says(SPLIT("a", 2, 7) SPLIT("b", 2.2, 7) VARIANT("c", ""),
                "about 2.1 s in 12 of their 20 runs and 7.0 s in the rest");
    assert_omits(SPLIT("a", 2, 7) SPLIT("b", 0.5, 9) VARIANT("c", ""), "of their");
    assert_omits(SPLIT("a", 2, 7) VARIANT("b", OUTAGE(4)) VARIANT("c", ""), "of their");
}

static void a_lead_says_where_it_holds(void **state)
{
    (void)state;
#define AT(x, fast, slow) POINT("fast", x, 1, CONFIRM(fast)) POINT("slow", x, 1, CONFIRM(slow))
    assert_says(AT(1, 10, 20) AT(2, 30, 90), "Fast had lower median confirm latency than slow at every");
    assert_says(AT(1, 10, 20) AT(2, 30, 90) AT(3, 95, 95), "at 2 of 3 settings, for example 30 s vs 90 s at x = 2.");
    assert_says(AT(1, 20, 10) AT(2, 30, 90),
                "at x = 2 (30 s vs 90 s), but the order reversed at x = 1 (20 s vs 10 s).");
    assert_says(AT(1, 10, 10) AT(2, 90, 90), ALIKE);
}

static void a_plateau_has_a_cause_only_if_its_proof_covers_it(void **state)
{
    (void)state;
#define HELD(x, value)                                                                                                 \
    ENTRY("'variant': 'a', 'values': {'x': " #x ", 'y': 1}, 'deciding': {'publish_outage': {'timeout': "               \
          "{'key': 'producers.p.retry.timeout', 'value': '" value "', 'remaining': 1}}},",                             \
          OUTAGE(10))
    assert_says(HELD(1, "10s") DOWN(2) DOWN(3), "10 s because producers waited for their 10s retry timeout.");
    assert_says(HELD(1, "5s") DOWN(2) HELD(3, "5s"), "because");
    assert_omits(HELD(1, "5s") DOWN(2) DOWN(3), "because");
}

static void a_variant_is_not_explained_by_its_own_name(void **state)
{
    (void)state;
#define PASSIVE(name)                                                                                                  \
    VARIANT_WITH(                                                                                                      \
        name, "'deciding': {'publish_outage': {'settings': [{'key': 'queues.q.replication', 'value': 'passive'}]}},",  \
        OUTAGE(10))                                                                                                    \
    VARIANT("b", "")
    assert_says(PASSIVE("cheap"), "Cheap (q.replication = passive) had");
    assert_omits(PASSIVE("passive-sync"), "replication");
}

static void only_a_stop_is_called_a_stop(void **state)
{
    (void)state;
#define STOPS_FOR(seconds)                                                                                             \
    VARIANT("a", OUTAGE(10) EXACT("publish_stop", seconds) EXACT("confirm_p99", 8))                                    \
    VARIANT("b", NONE("publish_stop") EXACT("confirm_p99", 1))
    assert_says(STOPS_FOR(10), "a stopped publishing for 10 s");
    assert_says(STOPS_FOR(4), "a had a publishing outage of 10 s");
    assert_says(STOPS_FOR(0), "a had a p99 confirm latency of 8.0 s");
    assert_omits(STOPS_FOR(0), "outage");
}

static void a_lighter_load_is_not_a_lower_throughput(void **state)
{
    (void)state;
#define LOAD(name, rate, seconds) VARIANT(name, EXACT("offered", rate) EXACT("throughput", rate) CONFIRM(seconds))
    assert_omits(LOAD("idle", 1, 0.001) LOAD("busy", 800, 0.002), "processed");
    assert_says(LOAD("far", 25, 0.04) LOAD("near", 800, 0.001),
                "800 for near. Far had a median confirm latency of 40 ms");
}

static void a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count(void **state)
{
    (void)state;
#define INJECTED(name, counted)                                                                                        \
    VARIANT_WITH(name, "'struck': {'of_runs': 100, 'counted': " #counted ", 'faults': [{}]},", "")
    assert_says(INJECTED("a", 90) INJECTED("b", 1) INJECTED("c", 100), "in a run with a fault could still be 95 %");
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
        cmocka_unit_test(a_difference_needs_intervals_that_are_apart),
        cmocka_unit_test(a_rare_loss_comes_before_a_long_outage),
        cmocka_unit_test(a_small_loss_is_named_with_a_large_one),
        cmocka_unit_test(a_trifle_does_not_come_before_a_long_wait),
        cmocka_unit_test(a_row_that_repeats_another_is_not_told),
        cmocka_unit_test(a_large_shared_harm_is_named_unless_a_stall_ordered_it),
        cmocka_unit_test(a_cause_is_told_only_of_the_variant_that_showed_it),
        cmocka_unit_test(the_reason_of_one_loss_does_not_explain_another),
        cmocka_unit_test(an_effect_needs_its_direction_and_its_event),
        cmocka_unit_test(a_loss_earns_no_credit),
        cmocka_unit_test(an_outage_comes_before_the_throughput_that_it_cost),
        cmocka_unit_test(a_lower_bound_can_lose_but_not_win),
        cmocka_unit_test(a_fourth_finding_is_left_to_the_table),
        cmocka_unit_test(the_verdict_names_the_variants_that_decide_it),
        cmocka_unit_test(a_sweep_names_only_the_settings_that_matter),
        cmocka_unit_test(a_curve_is_read_in_the_order_of_its_values),
        cmocka_unit_test(settings_have_short_names_unless_these_clash),
        cmocka_unit_test(a_detector_sweep_puts_outages_and_false_suspicions_before_duplicates),
        cmocka_unit_test(several_variants_share_two_groups_only_if_all_have_them),
        cmocka_unit_test(a_lead_says_where_it_holds),
        cmocka_unit_test(a_plateau_has_a_cause_only_if_its_proof_covers_it),
        cmocka_unit_test(a_variant_is_not_explained_by_its_own_name),
        cmocka_unit_test(only_a_stop_is_called_a_stop),
        cmocka_unit_test(a_lighter_load_is_not_a_lower_throughput),
        cmocka_unit_test(a_common_bound_is_that_of_the_variant_with_the_fewest_runs_that_count),
        cmocka_unit_test(rounding_hides_no_failure),
        cmocka_unit_test(only_the_interval_of_a_difference_reaches_below_zero),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
