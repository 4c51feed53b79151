/* The verdict of `crashq test` from its records, and the story of a run. In this file, JSON has single quotes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "real/programs/test/internal.h"
#include "real/programs/test_run/internal.h"

#define FIRST(more) "{'name': 'none', 'outcome': 'held', 'program': {'name': 'p', 'standard': 2, " more "}}"
#define WORKS FIRST("'receives': true")
#define ROW(outcome, more) "{'name': 'disconnect', 'struck': [true], 'outcome': '" outcome "'" more "}"
#define HELD ROW("held", "")
#define SEARCHED(outcome, more) "{'struck': [true], 'outcome': '" outcome "'" more "}"

static struct json_object *parsed(const char *text)
{
    g_autofree char *json = g_strdelimit(g_strdup(text), "'", '"'), *problem = NULL;
    return *json != '\0' ? stored_json_parse(json, &problem) : NULL;
}

/* The texts end with NULL; "" is a run that has not finished. */
static struct json_object *result_of(int status, ...)
{
    g_autoptr(GPtrArray) records = g_ptr_array_new_with_free_func((GDestroyNotify)stored_json_free);
    va_list texts;
    int actual;
    va_start(texts, status);
    for (const char *text; (text = va_arg(texts, const char *)) != NULL;)
        g_ptr_array_add(records, parsed(text));
    va_end(texts);
    g_autofree char *json = test_result_json(records, false, &actual), *problem = NULL;
    assert_int_equal(actual, status);
    return stored_json_parse(json, &problem);
}

static void gap_is(struct json_object *result, const char *beginning)
{
    assert_true(g_str_has_prefix(field_text(result, "vacuous"), beginning));
    stored_json_free(result);
}

static void runs_that_show_nothing_do_not_hold(void **state)
{
    (void)state;
    stored_json_free(result_of(EXIT_HELD, WORKS, HELD, SEARCHED("untouched", ""), SEARCHED("ended_first", ""), NULL));
    gap_is(result_of(EXIT_VACUOUS, WORKS, "", SEARCHED("held", ""), NULL), "some standard failures did not run");
    gap_is(result_of(EXIT_VACUOUS, FIRST("'receives': false"), HELD, NULL), "no message of the program");
    gap_is(result_of(EXIT_VACUOUS, WORKS, ROW("untouched", ""), SEARCHED("ended_first", ""), NULL), "no fault reached");
    gap_is(result_of(EXIT_VACUOUS, WORKS, ROW("held", ", 'untested': ['x']"), NULL), "no run tested the expectation");
    stored_json_free(
        result_of(EXIT_HELD, WORKS, ROW("held", ", 'untested': ['x']"), SEARCHED("held", ", 'held': ['x']"), NULL));
}

#define PROBLEM(mistake, rank, follows)                                                                                \
    "{'outcome': 'failed', 'key': 'k', 'mistake': '" mistake "', 'rank': " #rank ", 'follows': " #follows "}"

static void each_mistake_is_one_finding_and_the_gravest_is_first(void **state)
{
    (void)state;
    g_autoptr(json_object) result = result_of(
        EXIT_VIOLATED, WORKS, ROW("failed", ", 'problems': [" PROBLEM("loss", 16, false) "]"),
        SEARCHED("failed",
                 ", 'problems': [" PROBLEM("death", 0, false) ", " PROBLEM("stall", 8, true) ", " PROBLEM(
                     "transient", 14,
                     false) ", " PROBLEM("loss", 16, false) "], 'further': [{'problems': [" PROBLEM("transient", 14,
                                                                                                    false) "]}]"),
        NULL);
    const char *const order[] = {"death", "transient", "loss"};
    assert_int_equal(field_count(result, "test.findings"), G_N_ELEMENTS(order));
    for (guint i = 0; i < G_N_ELEMENTS(order); i++)
        assert_true(field_is(field_item(field_item(result, "test.findings", i), "problems", 0), "mistake", order[i]));
    assert_true(field_is(field_item(result, "test.findings", 2), "runs", "2"));
    assert_true(field_is(field_item(result, "test.failures", 1), "finding", "3"));
}

static void one_run_of_the_search_decides_the_verdict(void **state)
{
    (void)state;
    stored_json_free(result_of(EXIT_VACUOUS, WORKS, HELD, SEARCHED("undecided", ", 'key': 'a'"), NULL));
    stored_json_free(result_of(EXIT_VIOLATED, WORKS, HELD, "", SEARCHED("failed", ", 'key': 'a'"), NULL));
    stored_json_free(result_of(EXIT_VIOLATED, WORKS, HELD, SEARCHED("of a later release", ""), NULL));
}

static void a_finding_is_classic_only_if_no_run_with_quorum_queues_has_it(void **state)
{
    (void)state;
#define CLASSIC(key, outcome)                                                                                          \
    SEARCHED("failed",                                                                                                 \
             ", 'key': '" key "', 'queues': 'classic', 'reduced': {'key': '" key "', 'with_quorum': '" outcome "'}")
    g_autoptr(json_object) result =
        result_of(EXIT_VIOLATED, WORKS, HELD, CLASSIC("a", "held"), CLASSIC("b", "held"), CLASSIC("c", "failed"),
                  SEARCHED("failed", ", 'key': 'b', 'queues': 'quorum'"), NULL);
    assert_int_equal(field_count(result, "test.findings"), 3);
    for (guint i = 0; i < 3; i++) {
        assert_string_equal(field_text(field_item(result, "test.findings", i), "only_classic"),
                            i == 0 ? "true" : "false");
        assert_int_equal(field_number(field_item(result, "test.findings", i), "runs"), i == 1 ? 2 : 1);
    }
}

static void a_mistake_behind_another_one_is_named(void **state)
{
    (void)state;
#define BOTH(exited, key)                                                                                              \
    SEARCHED("failed", ", 'key': 'a', 'exited': " exited ", 'problems': [{}, {'key': '" key "', 'outcome': "           \
                       "'failed'}]")
    g_autoptr(json_object) result = result_of(EXIT_VIOLATED, WORKS, HELD, BOTH("true", "b"), BOTH("false", "a"),
                                              BOTH("false", "c"), BOTH("false", "c"), NULL);
    assert_int_equal(field_count(result, "test.others"), 1);
    assert_string_equal(field_text(field_item(result, "test.others", 0), "key"), "c");
}

/* ---- stories ---- */

static void hear_from(struct run_story *story, int64_t time_s, int32_t thread, const char *text)
{
    struct tracer_event event = {.time_ns = time_s * NS_PER_S,
                                 .kind = text != NULL ? TRACER_EVENT_OUTPUT : TRACER_EVENT_ENDED,
                                 .process = thread,
                                 .thread = thread,
                                 .bytes = text != NULL ? (uint32_t)strlen(text) : 0};
    run_story_hear(story, &event, text);
}

static void hear(struct run_story *story, int64_t time_s, const char *text)
{
    hear_from(story, time_s, 1, text);
}

/* Frees the story. The lines are separated by '|'. */
static char *told(struct run_story *story)
{
    struct json json = json_stored(NULL);
    run_story_json(&json, story, &(struct guest_end){.how = GUEST_OUTLASTED, .time_ns = 9999 * NS_PER_S});
    g_autofree char *text = json_finish(&json), *problem = NULL;
    g_autoptr(json_object) tree = stored_json_parse(text, &problem);
    GString *lines = g_string_new(NULL);
    for (guint i = 0; i + 1 < field_count(tree, "story"); i++)
        g_string_append_printf(lines, "%s|", field_text(field_item(tree, "story", i), "text"));
    run_story_free(story);
    return g_string_free(lines, FALSE);
}

static void lines_that_differ_only_in_numbers_are_counted(void **state)
{
    (void)state;
    struct run_story *story = run_story_new(-1);
    hear(story, 1, "job 7f3a do");
    hear(story, 2, "ne\r\njob 11 done\n  File x\n^^^^\n12:00 DEBUG y\n\033[1;31mlost\033[0m\t\xff\n");
    hear(story, 3, "job abfbdcffae done\nbye");
    assert_non_null(strstr(run_story_output(story), "     2.000  job 11 done\n"));
    g_autofree char *lines = told(story);
    assert_string_equal(lines, "job 7f3a done (and 2 like it until 3.000 s)|lost \\xFF|bye|");
}

static void each_process_has_its_own_line_until_it_ends(void **state)
{
    (void)state;
    struct run_story *story = run_story_new(-1);
    hear_from(story, 1, 7, "sent \033[");
    hear_from(story, 2, 8, "got ");
    hear_from(story, 3, 7, "0ma\nlast");
    hear_from(story, 4, 7, NULL);
    hear_from(story, 5, 8, "b\n");
    assert_string_equal(run_story_output(story), "     3.000  sent a\n     4.000  last\n     5.000  got b\n");
    run_story_free(story);
}

static void a_long_output_keeps_its_beginning_and_its_end(void **state)
{
    (void)state;
    struct run_story *story = run_story_new(-1);
    for (int i = 0; i < 26 * 26 * 26; i++) {
        g_autofree char *line = g_strdup_printf("%c%c%c%60s\n", 'a' + i / 676, 'a' + i / 26 % 26, 'a' + i % 26, ".");
        hear(story, i / 2, line);
    }
    assert_in_range(strlen(run_story_output(story)), 200000, 600000);
    g_autofree char *lines = told(story);
    g_auto(GStrv) each = g_strsplit(lines, "|", -1);
    assert_int_equal(g_strv_length(each), 13);
    assert_true(g_str_has_prefix(each[0], "aaa") && g_str_has_suffix(each[4], "more lines") &&
                g_str_has_prefix(each[11], "zzz"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(runs_that_show_nothing_do_not_hold),
        cmocka_unit_test(each_mistake_is_one_finding_and_the_gravest_is_first),
        cmocka_unit_test(one_run_of_the_search_decides_the_verdict),
        cmocka_unit_test(a_finding_is_classic_only_if_no_run_with_quorum_queues_has_it),
        cmocka_unit_test(a_mistake_behind_another_one_is_named),
        cmocka_unit_test(lines_that_differ_only_in_numbers_are_counted),
        cmocka_unit_test(each_process_has_its_own_line_until_it_ends),
        cmocka_unit_test(a_long_output_keeps_its_beginning_and_its_end),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
