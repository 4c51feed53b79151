/* The keys that users can choose fit the key table. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/scenario/keys/choices.h"
#include "sim/scenario/keys/settings.h"

static void each_choice_is_a_key_with_a_cost_for_each_symptom(G_GNUC_UNUSED void **state)
{
    for (const struct choice *choice = choices; choice->name != NULL; choice++) {
        assert_non_null(key_find(choice->place, choice->name));
        assert_true(choice->up.cost != NULL || choice->down.cost != NULL);
        assert_true(choice->up.cost != NULL || choice->up.symptoms == NULL);
        assert_true(choice->down.cost != NULL || choice->down.symptoms == NULL);
        assert_true(choice->role != CHOICE_GUARANTEE || choice->down.symptoms == NULL);
    }
}

static void assert_scaled(const char *text, double factor, const char *wanted)
{
    g_autofree char *scaled = durations_scaled(text, factor, &(int64_t){0});
    assert_string_equal(scaled, wanted);
}

static void every_duration_in_a_value_is_scaled(G_GNUC_UNUSED void **state)
{
    assert_scaled("30s", 100, "50m");
    assert_scaled("100ms..5s", 0.2, "20ms..1s");
    assert_scaled("lognormal(median 40ms p99 500ms)", 1.1, "lognormal(median 44ms p99 550ms)");
    assert_scaled("500us", 1.1, "550us");
    assert_scaled("2ms", 0.01, "1ms");
    assert_scaled("never", 10, "never");
    assert_int_equal(durations_longest_ns("uniform(5s..6s)"), 6000000000);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_choice_is_a_key_with_a_cost_for_each_symptom),
        cmocka_unit_test(every_duration_in_a_value_is_scaled),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
