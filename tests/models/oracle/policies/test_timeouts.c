/* The property consumer-timeout. */
#include "tests/models/oracle/rules_host.h"

static struct oracle_host *delivery_new(void)
{
    struct oracle_host *host = rules_new((struct queue_rules){.consumer_timeout_ns = NS_PER_S});
    see_connected(host, WORKER, N2);
    see_entered(host, 1, 0);
    see_handed(host, WORKER, 1);
    return host;
}

static struct oracle_host *timed_out(struct oracle_host *host, int64_t ms)
{
    time_passes(host, ms);
    host_observe(host,
                 (struct observation){.kind = OBSERVE_TIMED_OUT, .actor = N2, .connection = slot_of(WORKER), .tag = 1});
    return host;
}

static void a_delivery_times_out_after_its_time_and_not_before(void **state)
{
    (void)state;
    end_held(timed_out(delivery_new(), 1000), PROPERTY_CONSUMER_TIMEOUT);
    end_broken(timed_out(delivery_new(), 999), PROPERTY_CONSUMER_TIMEOUT, 1);
}

static void an_answered_delivery_must_not_time_out(void **state)
{
    (void)state;
    struct oracle_host *host = delivery_new();
    see_consumed(host, WORKER, 1, 0);
    see_seconds(host, 10);
    end_broken(timed_out(host, 0), PROPERTY_CONSUMER_TIMEOUT, 0);
}

static void a_report_that_had_to_wait_can_follow_the_close(void **state)
{
    (void)state;
    struct oracle_host *host = delivery_new();
    see_wire(host, N2, WORKER, WIRE_CLOSED, 0);
    struct observation late = {
        .kind = OBSERVE_TIMED_OUT, .actor = N2, .connection = slot_of(WORKER), .tag = 1, .position = 1};
    host_observe(host, late);
    end_held(host, PROPERTY_CONSUMER_TIMEOUT);
}

static void an_overdue_delivery_must_time_out(void **state)
{
    (void)state;
    struct oracle_host *host = delivery_new();
    see_seconds(host, 10);
    end_broken(host, PROPERTY_CONSUMER_TIMEOUT, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_delivery_times_out_after_its_time_and_not_before),
        cmocka_unit_test(an_answered_delivery_must_not_time_out),
        cmocka_unit_test(a_report_that_had_to_wait_can_follow_the_close),
        cmocka_unit_test(an_overdue_delivery_must_time_out),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
