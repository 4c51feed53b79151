/* Detection: the decisions of a failure detector, against the bytes and checks that its host counted. */
#include "tests/models/oracle/oracle_host.h"

static void see_heartbeat(struct oracle_host *host, bool silent_since_the_last, bool heartbeat)
{
    host_observe(host,
                 (struct observation){.kind = OBSERVE_HEARTBEAT, .tag = silent_since_the_last, .value = heartbeat});
}

static void see_check(struct oracle_host *host, uint64_t since_the_last_byte, bool gives_up)
{
    host_observe(host, (struct observation){.kind = OBSERVE_CHECK, .tag = since_the_last_byte, .value = gives_up});
}

static void a_peer_may_be_given_up_at_the_third_check_after_its_last_byte(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_check(host, 1, false);
    see_check(host, 2, false);
    see_check(host, 3, true);
    expect_held(host, PROPERTY_DETECTION);
    host_free(host);
}

static void giving_it_up_earlier_is_a_breach(void **state)
{
    (void)state;
    for (uint64_t checks = 1; checks <= 2; checks++) {
        struct oracle_host *host = host_new();
        see_check(host, checks, true);
        expect_breach(host, PROPERTY_DETECTION, 1, 0);
        host_free(host);
    }
}

static void keeping_it_at_the_third_check_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_check(host, 3, false);
    expect_breach(host, PROPERTY_DETECTION, 1, 0);
    host_free(host);
}

static void an_idle_connection_must_carry_heartbeats(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_heartbeat(host, true, true);
    see_heartbeat(host, false, false);
    expect_held(host, PROPERTY_DETECTION);
    see_heartbeat(host, true, false);
    expect_breach(host, PROPERTY_DETECTION, 1, 0);
    host_free(host);
}

static void a_heartbeat_on_a_busy_connection_is_no_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_heartbeat(host, false, true);
    expect_held(host, PROPERTY_DETECTION);
    host_free(host);
}

static struct property_set broken_by_a_time(enum check_subject subject, uint64_t right_ns, uint64_t ns)
{
    struct oracle_host *host = host_new();
    host_observe(host,
                 (struct observation){.kind = OBSERVE_CHECK, .flags = (uint8_t)subject, .tag = right_ns, .value = ns});
    struct property_set broken = host->verdict.breached;
    host_free(host);
    return broken;
}

static void a_detector_keeps_the_times_of_its_definition_but_for_rounding(void **state)
{
    (void)state;
    assert_no_properties(broken_by_a_time(CHECKED_SILENCE, 300000000, 300000050));
    assert_properties(broken_by_a_time(CHECKED_SILENCE, 300000000, 300001000), PROPERTIES(PROPERTY_DETECTION));
    assert_properties(broken_by_a_time(CHECKED_SILENCE, 300000000, 299999000), PROPERTIES(PROPERTY_DETECTION));
    assert_no_properties(broken_by_a_time(CHECKED_SEND_PERIOD, 100, 100));
    assert_properties(broken_by_a_time(CHECKED_CHECK_PERIOD, 100, 101), PROPERTIES(PROPERTY_DETECTION));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_peer_may_be_given_up_at_the_third_check_after_its_last_byte),
        cmocka_unit_test(giving_it_up_earlier_is_a_breach),
        cmocka_unit_test(keeping_it_at_the_third_check_is_a_breach),
        cmocka_unit_test(an_idle_connection_must_carry_heartbeats),
        cmocka_unit_test(a_heartbeat_on_a_busy_connection_is_no_breach),
        cmocka_unit_test(a_detector_keeps_the_times_of_its_definition_but_for_rounding),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
