/* The expectation `harm` on runs that have given amounts of harm, for each row of the table of harms. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "analysis/measures/expect_harm.h"

struct trial {
    struct measures run;
    double permits[HARM_NAMES];
};

static void measure_set(struct trial *trial, const char *path, double value)
{
    struct measure measure = {.path = (char *)(guintptr)path, .unit = MEASURE_NUMBER, .value = value};
    g_array_prepend_val(trial->run.program, measure); /* measures_get() takes the first one */
}

/* A run without harm, and `harm: none`. */
static void trial_reset(struct trial *trial)
{
    for (size_t i = 0; i < HARM_NAMES; i++)
        trial->permits[i] = NAN;
    g_array_set_size(trial->run.program, 0);
    for (size_t i = 0; i < HARM_KINDS; i++)
        measure_set(trial, harm_kinds[i].path, 0);
    measure_set(trial, "error_rate.publish", 1);
}

static int begin(void **state)
{
    static struct trial trial;
    trial.run.program = g_array_new(FALSE, FALSE, sizeof(struct measure));
    trial.run.by_path = g_hash_table_new(g_str_hash, g_str_equal);
    trial_reset(&trial);
    *state = &trial;
    return 0;
}

static int finish(void **state)
{
    struct trial *trial = *state;
    g_array_unref(trial->run.program);
    g_hash_table_unref(trial->run.by_path);
    return 0;
}

static enum outcome_kind verdict(struct trial *trial)
{
    static const struct scenario scenario = {.has_logs = true, .consumer_count = 1};
    const struct scenario_expectation expectation = {.list = EXPECT_HARM, .permits = trial->permits};
    struct expectation_result result = {.expectation = &expectation};
    harm_judge(&scenario, &result, (const struct measures *const[]){&trial->run}, (const uint64_t[]){1}, 1);
    g_free(result.actual);
    return result.verdict;
}

static void each_kind_fails_unless_its_name_or_its_severity_permits_that_much(void **state)
{
    struct trial *trial = *state;
    assert_int_equal(verdict(trial), OUTCOME_HELD);
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        trial_reset(trial);
        measure_set(trial, kind->path, 3);
        assert_int_equal(verdict(trial), OUTCOME_FAILED);
        trial->permits[harm_name_of_severity(kind->severity)] = 3;
        assert_int_equal(verdict(trial), OUTCOME_HELD);
        trial->permits[harm_name_of_kind(kind)] = 2;
        assert_int_equal(verdict(trial), OUTCOME_FAILED);
        trial->permits[harm_name_of_severity(kind->severity)] = 0;
        trial->permits[harm_name_of_kind(kind)] = 3;
        assert_int_equal(verdict(trial), OUTCOME_HELD);
    }
}

static void a_kind_that_was_not_measured_is_untested_unless_any_amount_is_permitted(void **state)
{
    struct trial *trial = *state;
    for (const struct harm_kind *kind = harm_kinds; kind < harm_kinds + HARM_KINDS; kind++) {
        trial_reset(trial);
        measure_set(trial, kind->path, NAN);
        trial->permits[harm_name_of_kind(kind)] = 1000;
        assert_int_equal(verdict(trial), OUTCOME_UNTESTED);
        trial->permits[harm_name_of_kind(kind)] = INFINITY;
        assert_int_equal(verdict(trial), OUTCOME_HELD);
    }
}

static void an_outage_that_was_cut_short_fails_or_is_untested(void **state)
{
    struct trial *trial = *state;
    measure_set(trial, "outage.publish.longest", 5);
    g_array_index(trial->run.program, struct measure, 0).range = (struct value_range){CENSORED_BY_RUN_END, 5, INFINITY};
    trial->permits[harm_name_of_severity(SEVERITY_UNAVAILABLE)] = 10;
    assert_int_equal(verdict(trial), OUTCOME_UNTESTED);
    trial->permits[harm_name_of_severity(SEVERITY_UNAVAILABLE)] = 4;
    assert_int_equal(verdict(trial), OUTCOME_FAILED);
}

static void counts_add_up_but_not_those_of_the_same_messages(void **state)
{
    struct trial *trial = *state;
    measure_set(trial, "messages.kept", 3);
    measure_set(trial, "messages.abandoned", 3);
    trial->permits[harm_name_of_severity(SEVERITY_UNFINISHED)] = 5;
    assert_int_equal(verdict(trial), OUTCOME_HELD);
    measure_set(trial, "messages.expired", 3);
    assert_int_equal(verdict(trial), OUTCOME_FAILED);
}

static void the_limit_of_outages_applies_to_each_time_and_also_to_delays(void **state)
{
    struct trial *trial = *state;
    measure_set(trial, "outage.publish.longest", 8);
    measure_set(trial, "outage.delivery.longest", 8);
    measure_set(trial, "outage.delivery.longest_delay", 8);
    trial->permits[harm_name_of_severity(SEVERITY_UNAVAILABLE)] = 10;
    assert_int_equal(verdict(trial), OUTCOME_HELD);
    measure_set(trial, "outage.delivery.longest_delay", 11);
    assert_int_equal(verdict(trial), OUTCOME_FAILED);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(each_kind_fails_unless_its_name_or_its_severity_permits_that_much, begin,
                                        finish),
        cmocka_unit_test_setup_teardown(a_kind_that_was_not_measured_is_untested_unless_any_amount_is_permitted, begin,
                                        finish),
        cmocka_unit_test_setup_teardown(an_outage_that_was_cut_short_fails_or_is_untested, begin, finish),
        cmocka_unit_test_setup_teardown(counts_add_up_but_not_those_of_the_same_messages, begin, finish),
        cmocka_unit_test_setup_teardown(the_limit_of_outages_applies_to_each_time_and_also_to_delays, begin, finish),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
