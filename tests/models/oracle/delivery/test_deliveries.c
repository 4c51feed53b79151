/* Deliveries: no-phantom, fifo and prefetch. */
#include "tests/models/oracle/oracle_host.h"

/* ---- no-phantom ---- */

static void a_delivery_of_an_attempted_message_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_delivered(host, WORKER, 1, 1);
    expect_held(host, PROPERTY_NO_PHANTOM);
    host_free(host);
}

static void a_message_that_was_never_attempted_is_a_phantom(void **state)
{
    (void)state;
    const uint64_t sequences[] = {0, 2, UINT64_MAX};
    for (unsigned i = 0; i < 3; i++) {
        struct oracle_host *host = host_new();
        see_attempted(host, WEB, 1);
        see_delivered(host, WORKER, 1, sequences[i]);
        expect_breach(host, PROPERTY_NO_PHANTOM, 1, sequences[i]);
        host_free(host);
    }
}

static void a_message_from_an_actor_that_does_not_publish_is_a_phantom(void **state)
{
    (void)state;
    const uint32_t producers[] = {N1, WORKER, ACTORS, UINT32_MAX};
    for (unsigned i = 0; i < 4; i++) {
        struct oracle_host *host = host_new();
        struct message message = host_message(producers[i], 1);
        see_message_delivered(host, WORKER, 1, message);
        expect_breach(host, PROPERTY_NO_PHANTOM, 1, 1);
        host_observe(host, (struct observation){.kind = OBSERVE_ACKED, .actor = WORKER, .tag = 1, .message = message});
        assert_no_properties(host->verdict.breached);
        host_free(host);
    }
}

static void a_message_with_other_bytes_is_a_phantom(void **state)
{
    (void)state;
    for (unsigned change = 0; change < 3; change++) {
        struct oracle_host *host = host_new();
        see_attempted(host, WEB, 1);
        struct message message = host_message(WEB, 1);
        message.body += change == 0;
        message.size_bytes += change == 1;
        message.epoch += change == 2;
        see_message_delivered(host, WORKER, 1, message);
        expect_breach(host, PROPERTY_NO_PHANTOM, 1, 1);
        host_free(host);
    }
}

static void a_message_that_reaches_a_consumer_of_another_queue_is_a_phantom(void **state)
{
    (void)state;
    for (uint16_t queue = 0; queue < 2; queue++) { /* the queue of the message does not matter */
        struct oracle_host *host = host_new();
        see_attempted(host, WEB, 1);
        struct message message = host_message(WEB, 1);
        message.route = queue;
        see_message_delivered(host, STRAY, 1, message);
        expect_breach(host, PROPERTY_NO_PHANTOM, 1, 1);
        host_free(host);
    }
}

/* ---- fifo ---- */

static void first_deliveries_in_order_may_leave_gaps(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 9);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, HELPER, 1, 2);
    see_delivered(host, WORKER, 2, 7);
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void a_message_delivered_after_a_later_one_breaks_fifo(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 2);
    see_delivered(host, WORKER, 1, 2);
    expect_held(host, PROPERTY_FIFO);
    see_delivered(host, HELPER, 1, 1);
    expect_breach(host, PROPERTY_FIFO, 1, 1);
    host_free(host);
}

static void a_repeated_delivery_may_come_later(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 2);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_delivered(host, HELPER, 1, 1);
    expect_held(host, PROPERTY_FIFO);
    assert_false(properties_has(host->verdict.exercised, PROPERTY_FIFO));
    host_free(host);
}

static void messages_of_two_producers_have_no_order(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 2);
    see_attempted(host, APP, 2);
    see_delivered(host, WORKER, 1, 2);
    see_message_delivered(host, HELPER, 1, host_message(APP, 1));
    expect_held(host, PROPERTY_FIFO);
    host_free(host);
}

static void after_a_breach_the_latest_delivery_still_counts(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 9);
    see_delivered(host, WORKER, 1, 5);
    see_delivered(host, HELPER, 1, 1);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_FIFO));
    see_delivered(host, HELPER, 2, 4);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_FIFO));
    host_free(host);
}

/* ---- prefetch ---- */

static void a_consumer_may_hold_its_prefetch(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 3);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_delivered(host, HELPER, 1, 3);
    expect_held(host, PROPERTY_PREFETCH);
    host_free(host);
}

static void a_consumer_that_holds_one_more_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 3);
    for (uint64_t i = 1; i <= 3; i++)
        see_delivered(host, WORKER, i, i);
    expect_breach(host, PROPERTY_PREFETCH, 1, 3);
    host_free(host);
}

static void a_repeated_acknowledgement_makes_room_for_one_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 4);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_acked(host, WORKER, 1, 1, 0);
    see_acked(host, WORKER, 1, 1, 0);
    see_delivered(host, WORKER, 3, 3);
    expect_held(host, PROPERTY_PREFETCH);
    see_delivered(host, WORKER, 4, 4);
    expect_breach(host, PROPERTY_PREFETCH, 1, 4);
    host_free(host);
}

static void a_rejection_makes_room_for_one_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 3);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_acked(host, WORKER, 2, 2, FRAME_NEGATIVE | FRAME_REQUEUE);
    see_delivered(host, WORKER, 3, 3);
    expect_held(host, PROPERTY_PREFETCH);
    host_free(host);
}

static void a_multiple_ack_makes_room_for_every_message_up_to_its_tag(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WORKER)->prefetch = 3;
    host_open_session(host, 100);
    see_attempted(host, WEB, 9);
    for (uint64_t i = 1; i <= 3; i++)
        see_delivered(host, WORKER, i, i);
    see_acked(host, WORKER, 2, 2, FRAME_MULTIPLE);
    for (uint64_t i = 4; i <= 5; i++)
        see_delivered(host, WORKER, i, i);
    expect_held(host, PROPERTY_PREFETCH);
    see_delivered(host, WORKER, 6, 6);
    expect_breach(host, PROPERTY_PREFETCH, 1, 6);
    host_free(host);
}

static void a_multiple_ack_settles_the_messages_of_its_consumer_up_to_its_tag(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].promised = PROPERTIES(PROPERTY_DURABILITY); /* else the acknowledged ones are findings */
    host_open_session(host, 100);
    for (uint64_t i = 1; i <= 3; i++)
        see_confirmed(host, i, 64 * i);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_delivered(host, HELPER, 1, 3);
    see_acked(host, WORKER, 2, 2, FRAME_MULTIPLE);
    expect_held(host, PROPERTY_DURABILITY);
    see_crashed(host, 0); /* the node loses all three */
    expect_breach(host, PROPERTY_DURABILITY, 1, 3);
    host_free(host);
}

static void without_a_guarantee_an_acknowledgement_that_the_node_never_applies_is_a_finding(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    for (uint64_t i = 1; i <= 2; i++) {
        see_confirmed(host, i, 64 * i);
        see_delivered(host, WORKER, i, i);
        see_acked(host, WORKER, i, i, 0);
    }
    see_settled(host, 1, 192);
    expect_held(host, PROPERTY_DURABILITY);
    see_crashed(host, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    assert_no_properties(host->verdict.violated);
    host_free(host);
}

static void a_multiple_ack_must_not_cover_a_message_that_was_never_processed(void **state)
{
    (void)state;
    for (uint64_t processed = 1; processed <= 2; processed++) {
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host_client(host, WORKER)->once = 1;
        host_open_session(host, 100);
        see_attempted(host, WEB, 2);
        for (uint64_t i = 1; i <= 2; i++)
            see_delivered(host, WORKER, i, i);
        for (uint64_t i = 2; i > 2 - processed; i--)
            host_observe(host, (struct observation){
                                   .kind = OBSERVE_COMPLETED, .actor = WORKER, .message = host_message(WEB, i)});
        see_acked(host, WORKER, 2, 2, FRAME_MULTIPLE);
        if (processed == 2)
            expect_held(host, PROPERTY_NO_DUPLICATE);
        else
            expect_breach(host, PROPERTY_NO_DUPLICATE, 1, 1);
        host_free(host);
    }
}

static void a_lost_connection_makes_room_for_its_own_messages(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 9);
    for (uint64_t i = 1; i <= 2; i++)
        see_delivered(host, WORKER, i, i);
    for (uint64_t i = 1; i <= 2; i++)
        see_delivered(host, HELPER, i, i + 2);
    see_lost(host, WORKER);
    see_delivered(host, WORKER, 1, 5);
    see_delivered(host, WORKER, 2, 6);
    expect_held(host, PROPERTY_PREFETCH);
    see_delivered(host, HELPER, 3, 7);
    expect_breach(host, PROPERTY_PREFETCH, 1, 7);
    host_free(host);
}

static void without_a_prefetch_or_with_automatic_acknowledgements_there_is_no_limit(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WORKER)->prefetch = 0;
    host_client(host, HELPER)->auto_ack = 1;
    host_open_session(host, 100);
    see_attempted(host, WEB, 20);
    for (uint64_t i = 1; i <= 10; i++) {
        see_delivered(host, WORKER, i, 2 * i - 1);
        see_delivered(host, HELPER, i, 2 * i);
    }
    expect_untested(host, PROPERTY_PREFETCH);
    host_free(host);
}

static void acknowledged_and_requeued_deliveries_take_no_memory(void **state)
{
    (void)state;
    const uint8_t flags[] = {0, FRAME_NEGATIVE | FRAME_REQUEUE};
    for (unsigned i = 0; i < 2; i++) {
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host->queues[ORDERS].consumers = 1; /* so that a requeued message must come first */
        host_open_session(host, 10);
        see_attempted(host, WEB, 1);
        for (uint64_t tag = 1; tag <= 1000; tag++) {
            see_delivered(host, WORKER, tag, 1);
            see_acked(host, WORKER, tag, 1, flags[i]);
            assert_false(host->full);
        }
        host_free(host);
    }
}

static void a_repeated_delivery_tag_takes_no_memory(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_open_session(host, 10);
    see_attempted(host, WEB, 1);
    for (unsigned i = 0; i < 1000; i++) {
        see_delivered(host, WORKER, 1, 1);
        assert_false(host->full);
    }
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_delivery_of_an_attempted_message_holds),
        cmocka_unit_test(a_message_that_was_never_attempted_is_a_phantom),
        cmocka_unit_test(a_message_from_an_actor_that_does_not_publish_is_a_phantom),
        cmocka_unit_test(a_message_with_other_bytes_is_a_phantom),
        cmocka_unit_test(a_message_that_reaches_a_consumer_of_another_queue_is_a_phantom),
        cmocka_unit_test(first_deliveries_in_order_may_leave_gaps),
        cmocka_unit_test(a_message_delivered_after_a_later_one_breaks_fifo),
        cmocka_unit_test(a_repeated_delivery_may_come_later),
        cmocka_unit_test(messages_of_two_producers_have_no_order),
        cmocka_unit_test(after_a_breach_the_latest_delivery_still_counts),
        cmocka_unit_test(a_consumer_may_hold_its_prefetch),
        cmocka_unit_test(a_consumer_that_holds_one_more_is_a_breach),
        cmocka_unit_test(a_repeated_acknowledgement_makes_room_for_one_message),
        cmocka_unit_test(a_rejection_makes_room_for_one_message),
        cmocka_unit_test(a_multiple_ack_makes_room_for_every_message_up_to_its_tag),
        cmocka_unit_test(a_multiple_ack_settles_the_messages_of_its_consumer_up_to_its_tag),
        cmocka_unit_test(without_a_guarantee_an_acknowledgement_that_the_node_never_applies_is_a_finding),
        cmocka_unit_test(a_multiple_ack_must_not_cover_a_message_that_was_never_processed),
        cmocka_unit_test(a_lost_connection_makes_room_for_its_own_messages),
        cmocka_unit_test(without_a_prefetch_or_with_automatic_acknowledgements_there_is_no_limit),
        cmocka_unit_test(acknowledged_and_requeued_deliveries_take_no_memory),
        cmocka_unit_test(a_repeated_delivery_tag_takes_no_memory),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
