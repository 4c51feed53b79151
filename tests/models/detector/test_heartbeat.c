/* Heartbeats seen from one end of a connection. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "models/detector/detector.h"

static void an_idle_end_sends_a_heartbeat_at_every_check(void **state)
{
    (void)state;
    struct traffic traffic = {0};
    assert_true(traffic_beat(&traffic));
    assert_true(traffic_beat(&traffic));
}

static void an_end_that_sent_something_else_needs_no_heartbeat(void **state)
{
    (void)state;
    struct traffic traffic = {0};
    traffic_sent(&traffic);
    assert_false(traffic_beat(&traffic));
    assert_true(traffic_beat(&traffic));
}

static void the_second_check_in_a_row_without_traffic_gives_up(void **state)
{
    (void)state;
    struct traffic traffic = {0};
    traffic_heard(&traffic);
    assert_false(traffic_check(&traffic)); /* finds the byte */
    assert_false(traffic_check(&traffic));
    assert_true(traffic_check(&traffic));
}

static void an_opening_takes_bytes_both_ways(void **state)
{
    (void)state;
    struct traffic traffic = {.misses = 1};
    traffic_opened(&traffic);
    assert_false(traffic_beat(&traffic));
    assert_false(traffic_check(&traffic)); /* finds them */
    assert_false(traffic_check(&traffic));
    assert_true(traffic_check(&traffic));
}

static void a_byte_between_two_checks_starts_the_count_again(void **state)
{
    (void)state;
    struct traffic traffic = {0};
    assert_false(traffic_check(&traffic));
    traffic_heard(&traffic);
    assert_false(traffic_check(&traffic));
    assert_false(traffic_check(&traffic));
    assert_true(traffic_check(&traffic));
}

static void what_an_end_sends_itself_says_nothing_about_its_peer(void **state)
{
    (void)state;
    struct traffic traffic = {0};
    for (int check = 0; check < TRAFFIC_MISSES_MAX; check++) {
        traffic_sent(&traffic);
        traffic_beat(&traffic);
        traffic_beat(&traffic);
        assert_int_equal(traffic_check(&traffic), check == TRAFFIC_MISSES_MAX - 1);
    }
}

static void a_heartbeat_is_due_twice_in_a_time_out(void **state)
{
    (void)state;
    const struct detector_config config = {.kind = DETECTOR_HEARTBEAT, .timeout_ns = 60 * NS_PER_S};
    assert_int_equal(detector_send_ns(&config), 30 * NS_PER_S);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_idle_end_sends_a_heartbeat_at_every_check),
        cmocka_unit_test(an_end_that_sent_something_else_needs_no_heartbeat),
        cmocka_unit_test(the_second_check_in_a_row_without_traffic_gives_up),
        cmocka_unit_test(an_opening_takes_bytes_both_ways),
        cmocka_unit_test(a_byte_between_two_checks_starts_the_count_again),
        cmocka_unit_test(what_an_end_sends_itself_says_nothing_about_its_peer),
        cmocka_unit_test(a_heartbeat_is_due_twice_in_a_time_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
