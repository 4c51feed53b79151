/* The property alarm, and the liveness of blocked producers. */
#include "tests/models/oracle/rules_host.h"

/* N1 has room for one message. */
static struct oracle_host *backlog_new(uint64_t messages)
{
    struct oracle_host *host = rules_new((struct queue_rules){0});
    host->broker.alarms.memory_bytes = 10;
    see_connected(host, WEB, N1);
    for (uint64_t sequence = 1; sequence <= messages; sequence++)
        see_entered(host, sequence, 0);
    return host;
}

/* The first nodes know of the alarm of N1. */
static struct oracle_host *alarmed(struct oracle_host *host, uint16_t nodes)
{
    for (uint16_t node = 0; node < nodes; node++)
        host_observe(host, (struct observation){.kind = OBSERVE_ALARM,
                                                .actor = node,
                                                .value = node == N1 ? ALARM_MEMORY : 0,
                                                .tag = ALARM_MEMORY});
    return host;
}

static void an_alarm_needs_a_backlog_or_a_fault(void **state)
{
    (void)state;
    end_broken(alarmed(backlog_new(1), 1), PROPERTY_ALARM, 0);
    struct oracle_host *host = backlog_new(1);
    see_wire(host, N1, WEB, WIRE_ALARM, ALARM_MEMORY);
    end_held(alarmed(host, 1), PROPERTY_ALARM);
}

static void each_node_must_learn_of_a_backlog(void **state)
{
    (void)state;
    for (unsigned nodes = 0; nodes < NODES; nodes += 2) {
        struct oracle_host *host = alarmed(backlog_new(2), (uint16_t)nodes);
        see_seconds(host, 10);
        end_broken(host, PROPERTY_ALARM, 0);
    }
}

static void a_publish_may_wait_during_an_alarm_but_must_not_enter(void **state)
{
    (void)state;
    struct oracle_host *host = alarmed(backlog_new(2), NODES);
    see_published(host, WEB, 3);
    see_seconds(host, 20);
    host_observe(host, about(OBSERVE_APPENDED, 3, 0));
    end_broken(host, PROPERTY_ALARM, 3);
}

static void an_alarm_must_end_with_its_backlog(void **state)
{
    (void)state;
    struct oracle_host *host = alarmed(backlog_new(2), NODES);
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 160);
    see_seconds(host, 10);
    end_broken(host, PROPERTY_ALARM, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_alarm_needs_a_backlog_or_a_fault),
        cmocka_unit_test(each_node_must_learn_of_a_backlog),
        cmocka_unit_test(a_publish_may_wait_during_an_alarm_but_must_not_enter),
        cmocka_unit_test(an_alarm_must_end_with_its_backlog),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
