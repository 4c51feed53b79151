/* Answers and deliveries of a queue on one node: one-answer, and at rest answered and delivered. */
#include "tests/models/oracle/oracle_host.h"

static void send_many(struct oracle_host *host, uint64_t first, uint64_t last)
{
    for (uint64_t tag = first; tag <= last; tag++)
        see_sent(host, WEB, tag);
}

/* ---- one answer ---- */

static void each_publish_answered_once_holds_in_any_order(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    send_many(host, 1, 3);
    see_answer(host, WEB, 2, 0);
    see_answer(host, WEB, 3, FRAME_NEGATIVE);
    see_answer(host, WEB, 1, 0);
    expect_held(host, PROPERTY_ONE_ANSWER);
    host_free(host);
}

static void a_second_answer_is_a_breach(void **state)
{
    (void)state;
    const uint8_t flags[] = {0, FRAME_NEGATIVE, FRAME_MULTIPLE};
    for (unsigned i = 0; i < 3; i++) {
        struct oracle_host *host = host_new();
        send_many(host, 1, 2);
        see_answer(host, WEB, 1, 0);
        see_answer(host, WEB, 1, flags[i]);
        expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
        host_free(host);
    }
}

static void an_answer_without_a_publish_is_a_breach(void **state)
{
    (void)state;
    const uint8_t flags[] = {0, FRAME_NEGATIVE, FRAME_MULTIPLE};
    for (unsigned i = 0; i < 3; i++) {
        struct oracle_host *host = host_new();
        send_many(host, 1, 2);
        see_sent(host, APP, 3);
        see_answer(host, WEB, 3, flags[i]);
        expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
        host_free(host);
    }
}

static void a_publish_without_a_confirm_expects_no_answer(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_sent(host, WEB, 0);
    see_answer(host, WEB, 0, 0);
    expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
    host_free(host);
}

static void a_multiple_confirm_answers_every_publish_up_to_its_tag(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    send_many(host, 1, 5);
    see_answer(host, WEB, 2, 0);
    see_answer(host, WEB, 4, FRAME_MULTIPLE);
    see_answer(host, WEB, 5, 0);
    expect_held(host, PROPERTY_ONE_ANSWER);
    see_answer(host, WEB, 1, 0);
    expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
    host_free(host);
}

static void a_multiple_confirm_must_name_an_unanswered_publish_itself(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    send_many(host, 1, 2);
    see_answer(host, WEB, 2, 0);
    see_answer(host, WEB, 2, FRAME_MULTIPLE);
    expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
    host_free(host);
}

static void publish_numbers_start_again_on_the_next_connection(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_opened(host, WEB, 0);
    send_many(host, 1, 2);
    see_answer(host, WEB, 1, 0);
    see_lost(host, WEB);
    see_opened(host, WEB, 1);
    see_sent(host, WEB, 1);
    see_answer(host, WEB, 1, 0);
    expect_held(host, PROPERTY_ONE_ANSWER);
    see_answer(host, WEB, 2, 0);
    expect_breach(host, PROPERTY_ONE_ANSWER, 1, 0);
    host_free(host);
}

/* ---- answered ---- */

static void a_publish_on_an_open_connection_must_be_answered_at_rest(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_opened(host, WEB, 0);
    send_many(host, 1, 2);
    see_answer(host, WEB, 1, 0);
    see_quiet(host);
    expect_breach(host, PROPERTY_ANSWERED, 1, 0);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
}

static void a_rejected_publish_is_answered(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_opened(host, WEB, 0);
    see_sent(host, WEB, 1);
    see_answer(host, WEB, 1, FRAME_NEGATIVE);
    see_quiet(host);
    expect_held(host, PROPERTY_ANSWERED);
    host_free(host);
}

static void publishes_on_a_lost_connection_need_no_answer(void **state)
{
    (void)state;
    for (unsigned crash = 0; crash < 2; crash++) {
        struct oracle_host *host = host_new();
        see_opened(host, WEB, 0);
        see_sent(host, WEB, 1);
        if (crash)
            see_client_crashed(host, WEB);
        else
            see_lost(host, WEB);
        see_quiet(host);
        expect_untested(host, PROPERTY_ANSWERED);
        see_opened(host, WEB, 0);
        see_quiet(host);
        expect_held(host, PROPERTY_ANSWERED);
        host_free(host);
    }
}

static void a_publish_without_a_queue_must_be_answered_once_all_nodes_work(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->queue = QUEUES;
    host_open_session(host, 10);
    see_opened(host, WEB, 0);
    see_sent(host, WEB, 1);
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_ANSWERED);
    host_observe(host, (struct observation){.kind = OBSERVE_STARTED, .actor = N3});
    see_quiet(host);
    expect_breach(host, PROPERTY_ANSWERED, 1, 0);
    host_free(host);
}

static void a_producer_without_confirms_needs_no_answers(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->confirms = 0;
    host_open_session(host, 10);
    see_opened(host, WEB, 0);
    see_opened(host, WORKER, 0);
    see_sent(host, WEB, 0);
    see_quiet(host);
    expect_untested(host, PROPERTY_ANSWERED);
    host_free(host);
}

/* ---- delivered ---- */

static void a_confirmed_message_must_be_with_a_consumer_at_rest(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_confirmed(host, 2, 128);
    see_delivered(host, WORKER, 1, 1);
    see_quiet(host);
    expect_breach(host, PROPERTY_DELIVERED, 1, 2);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
}

static void a_message_that_a_consumer_holds_or_settled_is_delivered(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_confirmed(host, 2, 128);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 2);
    see_acked(host, WORKER, 1, 1, 0);
    see_quiet(host);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_queue_whose_messages_are_all_settled_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_quiet(host);
    expect_untested(host, PROPERTY_DELIVERED);
    see_confirmed(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    see_acked(host, WORKER, 1, 1, 0);
    see_quiet(host);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_message_of_a_lost_or_rejecting_consumer_must_be_delivered_again(void **state)
{
    (void)state;
    for (unsigned lost = 0; lost < 2; lost++) {
        struct oracle_host *host = host_new();
        see_confirmed(host, 1, 64);
        see_delivered(host, WORKER, 1, 1);
        if (lost)
            see_lost(host, WORKER);
        else
            see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
        see_quiet(host);
        expect_breach(host, PROPERTY_DELIVERED, 1, 1);
        host_free(host);
    }
}

static void messages_of_two_producers_with_one_sequence_are_different(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_attempted(host, APP, 1);
    see_message_delivered(host, WORKER, 1, host_message(APP, 1));
    see_quiet(host);
    expect_breach(host, PROPERTY_DELIVERED, 1, 1);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
    host = host_new();
    host_observe(host, (struct observation){.kind = OBSERVE_APPENDED, .position = 64, .message = host_message(APP, 1)});
    host_observe(host, (struct observation){.kind = OBSERVE_ANSWERED, .actor = APP, .message = host_message(APP, 1)});
    see_attempted(host, APP, 1);
    see_message_delivered(host, WORKER, 1, host_message(APP, 1));
    see_quiet(host);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_message_requeued_before_its_confirm_must_be_delivered_again(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_delivered(host, WORKER, 1, 1); /* a copy that its node has lost since */
    see_confirmed(host, 1, 64);
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
    see_quiet(host);
    expect_breach(host, PROPERTY_DELIVERED, 1, 1);
    host_free(host);
}

static void one_of_two_consumers_that_hold_a_message_may_leave(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    see_redelivered(host, HELPER, 1, 1);
    see_lost(host, WORKER);
    see_quiet(host);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void an_unconfirmed_message_need_not_be_delivered(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_queue_without_consumers_delivers_nothing(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].consumers = 0;
    host_open_session(host, 10);
    see_confirmed(host, 1, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_queue_whose_node_is_down_or_refuses_need_not_work(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_opened(host, WEB, 0);
    see_sent(host, WEB, 1);
    see_confirmed(host, 1, 64);
    see_crashed(host, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_DELIVERED);
    expect_untested(host, PROPERTY_ANSWERED);
    see_started(host);
    see_recovered(host, 1, 64);
    see_recovery_done(host, 64, REFUSE_CORRUPT); /* which breaks `recovery` */
    see_quiet(host);
    assert_no_properties(host->verdict.exercised);
    see_crashed(host, 64);
    see_started(host);
    see_quiet(host);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_DELIVERED, PROPERTY_ANSWERED));
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_publish_answered_once_holds_in_any_order),
        cmocka_unit_test(a_second_answer_is_a_breach),
        cmocka_unit_test(an_answer_without_a_publish_is_a_breach),
        cmocka_unit_test(a_publish_without_a_confirm_expects_no_answer),
        cmocka_unit_test(a_multiple_confirm_answers_every_publish_up_to_its_tag),
        cmocka_unit_test(a_multiple_confirm_must_name_an_unanswered_publish_itself),
        cmocka_unit_test(publish_numbers_start_again_on_the_next_connection),
        cmocka_unit_test(a_publish_on_an_open_connection_must_be_answered_at_rest),
        cmocka_unit_test(a_rejected_publish_is_answered),
        cmocka_unit_test(publishes_on_a_lost_connection_need_no_answer),
        cmocka_unit_test(a_publish_without_a_queue_must_be_answered_once_all_nodes_work),
        cmocka_unit_test(a_producer_without_confirms_needs_no_answers),
        cmocka_unit_test(a_confirmed_message_must_be_with_a_consumer_at_rest),
        cmocka_unit_test(a_message_that_a_consumer_holds_or_settled_is_delivered),
        cmocka_unit_test(a_queue_whose_messages_are_all_settled_holds),
        cmocka_unit_test(a_message_of_a_lost_or_rejecting_consumer_must_be_delivered_again),
        cmocka_unit_test(messages_of_two_producers_with_one_sequence_are_different),
        cmocka_unit_test(a_message_requeued_before_its_confirm_must_be_delivered_again),
        cmocka_unit_test(one_of_two_consumers_that_hold_a_message_may_leave),
        cmocka_unit_test(an_unconfirmed_message_need_not_be_delivered),
        cmocka_unit_test(a_queue_without_consumers_delivers_nothing),
        cmocka_unit_test(a_queue_whose_node_is_down_or_refuses_need_not_work),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
