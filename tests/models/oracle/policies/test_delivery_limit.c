/* A queue with a delivery limit of 2: leaders report each failed delivery with the number that they have counted. */
#include "tests/models/oracle/cluster.h"

/* N1 leads the queue, and a consumer has received message 1. */
static struct oracle_host *limit_new(struct property_set promised)
{
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_MAJORITY);
    host->config.groups = 0;
    host->queues[ORDERS].delivery_limit = 2;
    host->queues[ORDERS].promised = promised;
    host_open_session(host, 100);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2, N3));
    return host;
}

static void see_failed(struct oracle_host *host, uint16_t node, uint32_t failures)
{
    struct message message = host_message(WEB, 1);
    message.failures = failures;
    host_observe(host, (struct observation){
                           .kind = OBSERVE_REQUEUED, .actor = node, .flags = FRAME_NEGATIVE, .message = message});
}

static void see_exhausted(struct oracle_host *host, uint16_t node, uint32_t failures)
{
    struct message message = host_message(WEB, 1);
    message.failures = failures;
    host_observe(host, (struct observation){
                           .kind = OBSERVE_EXHAUSTED, .actor = node, .position = 96, .message = message});
}

static void expect_limit_breached(struct oracle_host *host)
{
    assert_false(properties_has(host->breached_before, PROPERTY_DELIVERY_LIMIT));
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_DELIVERY_LIMIT));
    host_free(host);
}

static void a_message_is_removed_after_its_third_failure(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES_NONE);
    see_failed(host, N1, 1);
    see_failed(host, N1, 2);
    see_exhausted(host, N1, 2);
    expect_held(host, PROPERTY_DELIVERY_LIMIT);
    see_node(host, N2, OBSERVE_SETTLED, 1, 96);
    see_node(host, N3, OBSERVE_SETTLED, 1, 96);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void an_early_removal_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES_NONE);
    see_failed(host, N1, 1);
    see_exhausted(host, N1, 1);
    expect_limit_breached(host);
}

static void a_return_beyond_the_limit_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES_NONE);
    see_failed(host, N1, 1);
    see_failed(host, N1, 2);
    see_failed(host, N1, 3);
    expect_limit_breached(host);
}

static void a_failure_that_is_not_counted_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES_NONE);
    see_failed(host, N1, 1);
    see_failed(host, N1, 1);
    expect_limit_breached(host);
}

static void a_new_leader_may_lack_the_last_failure(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES(PROPERTY_DURABILITY));
    see_failed(host, N1, 1);
    see_failed(host, N1, 2);
    see_primary(host, N2, 2, SET(N1, N2, N3));
    see_failed(host, N1, 3); /* the old leader does not know yet that it is deposed */
    see_failed(host, N2, 2);
    expect_held(host, PROPERTY_DELIVERY_LIMIT);
    see_exhausted(host, N2, 2);
    expect_held(host, PROPERTY_DELIVERY_LIMIT);
    host_free(host);
}

static void a_new_leader_that_has_forgotten_all_failures_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES(PROPERTY_DURABILITY));
    see_failed(host, N1, 1);
    see_failed(host, N1, 2);
    see_primary(host, N2, 2, SET(N1, N2, N3));
    see_failed(host, N2, 1);
    expect_limit_breached(host);
}

static void a_queue_that_may_lose_messages_may_forget_failures(void **state)
{
    (void)state;
    struct oracle_host *host = limit_new(PROPERTIES_NONE);
    see_failed(host, N1, 1);
    see_failed(host, N1, 2);
    see_primary(host, N2, 2, SET(N1, N2, N3));
    see_failed(host, N2, 1);
    expect_held(host, PROPERTY_DELIVERY_LIMIT);
    host_free(host);
}

/* Only the worker consumes, and has rejected message 1 for the last time. */
static void later_messages_do_not_wait_for_a_removed_one(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].consumers = 1;
    host->queues[ORDERS].delivery_limit = 1;
    host_open_session(host, 100);
    see_attempted(host, WEB, 4);
    see_delivered(host, WORKER, 1, 1);
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
    see_exhausted(host, N1, 1);
    for (uint64_t sequence = 2; sequence <= 4; sequence++) {
        see_delivered(host, WORKER, sequence, sequence);
        see_acked(host, WORKER, sequence, sequence, 0);
    }
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void only_a_power_loss_lets_a_single_node_forget_failures(void **state)
{
    (void)state;
    for (uint64_t power = 0; power < 2; power++) {
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host->queues[ORDERS].delivery_limit = 2;
        host_open_session(host, 100);
        see_confirmed(host, 1, 64);
        see_failed(host, N1, 1);
        host_observe(host, (struct observation){.kind = OBSERVE_CRASHED, .position = 128, .value = power});
        see_failed(host, N1, 1);
        assert_properties(host->verdict.breached, power ? PROPERTIES_NONE : PROPERTIES(PROPERTY_DELIVERY_LIMIT));
        host_free(host);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_is_removed_after_its_third_failure),
        cmocka_unit_test(an_early_removal_is_a_breach),
        cmocka_unit_test(a_return_beyond_the_limit_is_a_breach),
        cmocka_unit_test(a_failure_that_is_not_counted_is_a_breach),
        cmocka_unit_test(a_new_leader_may_lack_the_last_failure),
        cmocka_unit_test(a_new_leader_that_has_forgotten_all_failures_is_a_breach),
        cmocka_unit_test(a_queue_that_may_lose_messages_may_forget_failures),
        cmocka_unit_test(later_messages_do_not_wait_for_a_removed_one),
        cmocka_unit_test(only_a_power_loss_lets_a_single_node_forget_failures),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
