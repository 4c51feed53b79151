/* Checks of a queue with two consumers, for each dispatch policy. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
/* after those four */
#include <cmocka.h>

#include "checked.h"

static struct check_result checked_with(enum dispatch_policy policy, struct scenario_check bounds)
{
    struct small_scenario small;
    small_scenario_with(&small, bounds);
    small.queues[0].dispatch = (uint8_t)policy;
    small.consumers[0].count = 2;
    small.consumers[0].weight = 3;
    return checked(&small, &(struct check_options){0});
}

static void no_policy_breaks_a_promise(void **state)
{
    (void)state;
    static const struct scenario_check bounds[] = {{.messages = 3}, {.messages = 1, .kills = 1, .restarts = 1}};
    for (unsigned policy = 0; policy < DISPATCH_POLICIES; policy++)
        for (unsigned i = 0; i < 2; i++) {
            struct check_result result = checked_with((enum dispatch_policy)policy, bounds[i]);
            assert_int_equal(result.verdict, CHECK_COMPLETE);
            assert_true(result.exercised[PROPERTY_PREFETCH] > 0);
            check_result_clear(&result);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(no_policy_breaks_a_promise),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
