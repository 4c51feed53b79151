/* Sets of properties have room for each one, and a name stands for the properties that it covers. */
#include "oracle_host.h"

static void each_property_has_a_place_of_its_own(void **state)
{
    (void)state;
    struct property_set left = PROPERTIES_ALL;
    for (enum property property = 0; property < PROPERTY_COUNT; property++) {
        assert_int_equal(properties_count(properties_before(property)), property);
        assert_int_equal(properties_count(PROPERTIES(property)), 1);
        assert_int_equal(properties_octet(PROPERTIES(property), property / 8), 1U << property % 8);
        assert_true(properties_has(left, property));
        assert_int_equal(properties_take(&left), property);
        assert_false(properties_has(left, property));
    }
    assert_false(properties_any(left));
    assert_int_equal(properties_take(&left), PROPERTY_COUNT);
}

static void sets_combine_the_first_and_the_last_property(void **state)
{
    (void)state;
    const enum property last = PROPERTY_COUNT - 1;
    const struct property_set one = PROPERTIES(PROPERTY_DURABILITY, last), other = PROPERTIES(PROPERTY_FIFO, last);
    assert_true(properties_equal(properties_or(one, other), PROPERTIES(PROPERTY_DURABILITY, PROPERTY_FIFO, last)));
    assert_true(properties_equal(properties_and(one, other), PROPERTIES(last)));
    assert_true(properties_equal(properties_without(one, other), PROPERTIES(PROPERTY_DURABILITY)));
    assert_false(properties_equal(one, PROPERTIES(PROPERTY_DURABILITY)));
}

static void detection_covers_the_timed_rules_but_none_of_them_covers_it(void **state)
{
    (void)state;
    static const char *const parts[] = {"lag-timeout", "fencing", "fetching", "hand-over", "socket-timeout"};
    assert_int_equal(properties_count(properties_named("detection")), 1 + sizeof parts / sizeof *parts);
    for (size_t i = 0; i < sizeof parts / sizeof *parts; i++) {
        assert_true(property_name_covers("detection", parts[i]));
        assert_false(property_name_covers(parts[i], "detection"));
        assert_int_equal(properties_count(properties_named(parts[i])), 1);
    }
    assert_false(property_name_covers("detection", "fifo"));
}

static void a_name_of_no_property_covers_only_itself(void **state)
{
    (void)state;
    assert_no_properties(properties_or(properties_named("check"), properties_named(NULL)));
    assert_true(property_name_covers("check", "check") && property_name_covers(NULL, NULL));
    assert_false(property_name_covers("detection", "check") || property_name_covers("detection", NULL));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_property_has_a_place_of_its_own),
        cmocka_unit_test(sets_combine_the_first_and_the_last_property),
        cmocka_unit_test(detection_covers_the_timed_rules_but_none_of_them_covers_it),
        cmocka_unit_test(a_name_of_no_property_covers_only_itself),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
