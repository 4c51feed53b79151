/* Fifo after a requeue: a requeued message stands in front of later ones, so it must be delivered before them.
 * Deliveries that were under way already may arrive first. */
#include "tests/models/oracle/oracle_host.h"

#define REQUEUE (FRAME_NEGATIVE | FRAME_REQUEUE)

/* Only the worker consumes, with a prefetch of 2; its delivery tags count from 1. */
static struct oracle_host *host_with_consumers(uint8_t consumers)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].consumers = consumers;
    host_open_session(host, 100);
    see_attempted(host, WEB, 4);
    see_attempted(host, APP, 4);
    return host;
}

static void see_handled(struct oracle_host *host, uint64_t tag, uint64_t sequence, uint8_t flags)
{
    see_delivered(host, WORKER, tag, sequence);
    see_acked(host, WORKER, tag, sequence, flags);
}

static void a_requeued_message_is_delivered_before_later_ones(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_acked(host, WORKER, 1, 1, REQUEUE);
    see_delivered(host, WORKER, 3, 1);
    see_acked(host, WORKER, 2, 2, 0);
    see_delivered(host, WORKER, 4, 3);
    see_acked(host, WORKER, 3, 1, 0);
    see_delivered(host, WORKER, 5, 4);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void a_later_message_before_a_requeued_one_breaks_fifo(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_handled(host, 1, 1, REQUEUE);
    see_handled(host, 2, 2, 0);
    expect_held(host, PROPERTY_FIFO);
    see_delivered(host, WORKER, 3, 3); /* its tag proves that the node had read the rejection */
    expect_breach(host, PROPERTY_FIFO, 1, 3);
    host_free(host);
}

static void a_delivery_under_way_may_arrive_before_a_requeued_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_handled(host, 1, 1, REQUEUE);
    see_delivered(host, WORKER, 2, 2); /* the prefetch allowed it before the rejection */
    see_delivered(host, WORKER, 3, 1);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void a_repeated_delivery_may_come_before_a_requeued_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    for (uint64_t i = 1; i <= 3; i++)
        see_handled(host, i, i, 0);
    see_lost(host, WORKER);
    see_handled(host, 1, 1, REQUEUE);
    see_handled(host, 2, 3, 0);
    see_handled(host, 3, 3, 0);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void after_a_lost_connection_a_requeued_message_may_come_later(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_handled(host, 1, 1, REQUEUE);
    see_lost(host, WORKER);
    for (uint64_t i = 2; i <= 4; i++)
        see_handled(host, i - 1, i, 0);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void a_rejected_message_that_is_not_requeued_does_not_return(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_handled(host, 1, 1, FRAME_NEGATIVE);
    for (uint64_t i = 2; i <= 4; i++)
        see_handled(host, i, i, 0);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void another_consumer_may_have_the_requeued_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(2);
    see_handled(host, 1, 1, REQUEUE);
    for (uint64_t i = 2; i <= 4; i++)
        see_handled(host, i, i, 0);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void without_a_prefetch_any_delivery_may_have_been_under_way(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].consumers = 1;
    host_client(host, WORKER)->prefetch = 0;
    host_open_session(host, 100);
    see_attempted(host, WEB, 4);
    see_handled(host, 1, 1, REQUEUE);
    for (uint64_t i = 2; i <= 4; i++)
        see_handled(host, i, i, 0);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void messages_of_another_producer_may_come_before_a_requeued_one(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_consumers(1);
    see_handled(host, 1, 1, REQUEUE);
    for (uint64_t i = 1; i <= 4; i++) {
        see_message_delivered(host, WORKER, 1 + i, host_message(APP, i));
        host_observe(host, (struct observation){
                               .kind = OBSERVE_ACKED, .actor = WORKER, .tag = 1 + i, .message = host_message(APP, i)});
    }
    expect_held(host, PROPERTY_FIFO);
    see_delivered(host, WORKER, 6, 2);
    expect_breach(host, PROPERTY_FIFO, 1, 2);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_requeued_message_is_delivered_before_later_ones),
        cmocka_unit_test(a_later_message_before_a_requeued_one_breaks_fifo),
        cmocka_unit_test(a_delivery_under_way_may_arrive_before_a_requeued_message),
        cmocka_unit_test(a_repeated_delivery_may_come_before_a_requeued_message),
        cmocka_unit_test(after_a_lost_connection_a_requeued_message_may_come_later),
        cmocka_unit_test(a_rejected_message_that_is_not_requeued_does_not_return),
        cmocka_unit_test(another_consumer_may_have_the_requeued_message),
        cmocka_unit_test(without_a_prefetch_any_delivery_may_have_been_under_way),
        cmocka_unit_test(messages_of_another_producer_may_come_before_a_requeued_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
