/* The number of threads has no effect on the result. Only waves of many states are shared, so these worlds
 * are larger than those of other tests. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/sim/check/checked.h"
#include "tests/sim/check/same_result.h"

/* Returns the result with one thread. The caller clears it. */
static struct check_result same_with_any_jobs(const struct small_scenario *small, struct check_options options)
{
    static const uint32_t jobs[] = {2, 3, 8};
    options.jobs = 1;
    struct check_result alone = checked(small, &options);
    assert_true(alone.states > 50000);
    for (unsigned i = 0; i < 3; i++) {
        options.jobs = jobs[i];
        struct check_result together = checked(small, &options);
        assert_results_equal(&alone, &together);
        check_result_clear(&together);
    }
    return alone;
}

/* Two messages can arrive in the wrong order if a connection breaks, which is a finding. */
static void turn_the_order(struct small_scenario *small)
{
    small_scenario_with(small, (struct scenario_check){.messages = 2, .disconnects = 1});
}

static void a_complete_search_gives_the_same_result(void **state)
{
    (void)state;
    struct small_scenario small;
    turn_the_order(&small);
    struct check_result result = same_with_any_jobs(&small, (struct check_options){0});
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_true(result.trace_count > 0);
    check_result_clear(&result);
}

static void a_search_in_rounds_gives_the_same_result(void **state)
{
    (void)state;
    struct small_scenario small;
    turn_the_order(&small);
    small.scenario.check.faults = small.scenario.check.reorderings = CHECK_IN_ROUNDS;
    struct check_result result = same_with_any_jobs(&small, (struct check_options){.rounds_only = true});
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    assert_true(result.trace_count > 0);
    assert_true(result.round_count > 5);
    check_result_clear(&result);
}

static void a_reduced_search_gives_the_same_result(void **state)
{
    (void)state;
    struct small_scenario small;
    turn_the_order(&small);
    small.scenario.check.disconnects = CHECK_UNLIMITED;
    small.scenario.check.faults = small.scenario.check.reorderings = CHECK_IN_ROUNDS;
    small.scenario.check.reduced = true;
    small.scenario.check.states_max = 150000;
    struct check_result result = same_with_any_jobs(&small, (struct check_options){0});
    assert_true(result.round_count > 5);
    check_result_clear(&result);
}

static void a_violation_ends_the_search_at_the_same_place(void **state)
{
    (void)state;
    struct small_scenario small;
    turn_the_order(&small);
    small.consumers[0].count = 2;
    struct check_result result =
        same_with_any_jobs(&small, (struct check_options){.expected = PROPERTIES(PROPERTY_FIFO)});
    assert_int_equal(result.verdict, CHECK_VIOLATION);
    check_result_clear(&result);
}

static void a_limit_of_states_ends_the_search_at_the_same_place(void **state)
{
    (void)state;
    struct small_scenario small;
    turn_the_order(&small);
    small.scenario.check.states_max = 77777;
    struct check_result result = same_with_any_jobs(&small, (struct check_options){0});
    assert_string_equal(result.truncated_by, "states");
    assert_int_equal(result.states, 77777);
    check_result_clear(&result);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_complete_search_gives_the_same_result),
        cmocka_unit_test(a_search_in_rounds_gives_the_same_result),
        cmocka_unit_test(a_reduced_search_gives_the_same_result),
        cmocka_unit_test(a_violation_ends_the_search_at_the_same_place),
        cmocka_unit_test(a_limit_of_states_ends_the_search_at_the_same_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
