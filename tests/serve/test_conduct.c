/* The verdict on programs with known mistakes. */
#include "tests/serve/play.h"

#define ONE "queues: {q: {}}"
#define THREE "{cluster: {nodes: 3}, queues: {q: {replication: quorum}}}"

static uint32_t fail_over(struct play *play, uint32_t wire, const char *fault, uint32_t node)
{
    strike(play, fault);
    pass_ms(play, 2000);
    assert_true(play->clients[wire].lost);
    hang_up(play, wire, WIRE_END_ABRUPT);
    return log_in(play, node);
}

static void publishes_without_confirms_die_with_their_node(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "safe", 0);
    pass_ms(play, 10);
    strike(play, "power-off: n1");
    publish(play, first, 0, "a", 0);
    publish(play, first, 0, "b", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_NO_CONFIRM), 2);
    assert_int_equal(play->result->conduct->deeds[DEED_NO_CONFIRM].first.message.sequence, 2);
    play_free(play);
}

static void only_the_unconfirmed_message_that_is_not_sent_again_is_lost(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "by body", CONFIRMED);
    publish(play, first, 0, "by id", CONFIRMED | NAMED);
    publish(play, first, 0, "forgotten", CONFIRMED);
    uint32_t second = fail_over(play, first, "kill: n1", 1);
    publish(play, second, 0, "by id", CONFIRMED | NAMED);
    publish(play, second, 0, "by body", CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_UNANSWERED), 1);
    assert_int_equal(play->result->conduct->sent_again, 2);
    assert_int_equal(play->result->conduct->connection.longest_ns, 2 * NS_PER_S);
    play_free(play);
}

static void equal_bodies_on_a_healthy_connection_are_different_messages(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    publish(play, first, 0, "ping", 0);
    publish(play, first, 0, "ping", 0);
    pass_ms(play, 10);
    answer_all(play, first, 0);
    pass_ms(play, 10);
    publish(play, first, 0, "ping", 0);
    publish(play, fail_over(play, first, "kill: n1", 1), 0, "ping", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_TWICE), 0);
    assert_int_equal(deeds(play, DEED_NO_CONFIRM), 1);
    assert_int_equal(play->result->conduct->messages, 4);
    play_free(play);
}

static void a_nacked_message_must_be_sent_again(void **state)
{
    (void)state;
    struct play *play = play_new("{cluster: {nodes: 2}, queues: {q: {unavailable: reject}}}");
    uint32_t wire = log_in(play, 1);
    strike(play, "kill: n1, restart: 1s");
    pass_ms(play, 100);
    publish(play, wire, 0, "a", CONFIRMED);
    publish(play, wire, 0, "b", CONFIRMED);
    pass_ms(play, 5000);
    publish(play, wire, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_NACKED), 1);
    assert_int_equal(measured(play, "messages.attempted"), 2);
    assert_int_equal(play->result->conduct->nacks, 2);
    play_free(play);
}

static void a_transient_message_is_the_fault_of_its_publisher(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED | TRANSIENT);
    publish(play, first, 0, "b", CONFIRMED);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_TRANSIENT), 1);
    assert_int_equal(measured(play, "messages.lost"), 1);
    assert_int_equal(measured(play, "messages.kept"), 1);
    play_free(play);
}

static void a_lost_disk_is_not_the_fault_of_the_program(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s, disk: wipe", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(deeds(play, DEED_BROKER), 1);
    play_free(play);
}

static void automatic_acknowledgements_lose_the_messages_on_their_way(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, FRAME_AUTO_ACK);
    strike(play, "cut: program <-> n1");
    publish(play, log_in(play, 1), 0, "a", CONFIRMED);
    pass_ms(play, 100);
    hang_up(play, first, WIRE_END_ABRUPT);
    consume(play, log_in(play, 1), 0, FRAME_AUTO_ACK);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_AUTO_ACK), 1);
    assert_int_equal(deeds(play, DEED_CONSUMER_AWAY), 0);
    play_free(play);
}

static void a_message_whose_confirm_was_lost_is_delivered_twice(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    strike(play, "cut: n1 -> program");
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 100);
    hang_up(play, first, WIRE_END_ABRUPT);
    uint32_t second = log_in(play, 1);
    publish(play, second, 0, "a", CONFIRMED);
    consume(play, second, 0, 0);
    answer_all(play, second, 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(deeds(play, DEED_TWICE), 1);
    assert_int_equal(measured(play, "messages.duplicated"), 1);
    play_free(play);
}

static void a_requeued_message_is_not_delivered_twice(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", 0);
    consume(play, first, 0, 0);
    answer_all(play, first, FRAME_NEGATIVE | FRAME_REQUEUE);
    pass_ms(play, 10);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(deeds(play, DEED_TWICE), 0);
    assert_int_equal(play->result->conduct->deliveries, 2);
    play_free(play);
}

static void a_consumer_that_waits_at_a_dead_machine_has_never_returned(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    strike(play, "power-off: n1");
    pass_ms(play, 11000);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_VIOLATED);
    assert_int_equal(deeds(play, DEED_CONSUMER_AWAY), 1);
    play_free(play);
}

static void a_consumer_needs_some_time_to_return(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    strike(play, "kill: n1");
    pass_ms(play, 500);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_VACUOUS);
    play_free(play);
}

static void a_consumer_can_return_before_it_closes_its_dead_connection(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    consume(play, first, 0, 0);
    strike(play, "power-off: n1");
    pass_ms(play, 990);
    consume(play, log_in(play, 1), 0, 0);
    pass_ms(play, 5000);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_HELD);
    assert_int_equal(play->result->conduct->consumer.longest_ns, NS_PER_S);
    play_free(play);
}

static void the_messages_of_a_deleted_queue_are_not_lost(void **state)
{
    (void)state;
    struct play *play = play_new(ONE);
    uint32_t first = log_in(play, 0);
    publish(play, first, 0, "a", CONFIRMED);
    pass_ms(play, 10);
    publish(play, first, 0, "on its way", CONFIRMED);
    queue_delete(play, 0);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(deeds(play, DEED_BROKER), 0);
    assert_int_equal(measured(play, "messages.lost"), 0);
    play_free(play);
}

static void the_end_of_the_run_loses_no_message(void **state)
{
    (void)state;
    struct play *play = play_new(THREE);
    uint32_t first = log_in(play, 0);
    strike(play, "degrade: n1 -> program, latency: 1s");
    consume(play, first, 0, FRAME_AUTO_ACK);
    publish(play, first, 0, "on its way back", CONFIRMED);
    pass_ms(play, 100);
    publish(play, first, 0, "on its way there", 0);
    assert_int_equal(play_end(play, GUEST_OUTLASTED), EXIT_HELD);
    play_free(play);
}

static void a_quorum_queue_on_one_node_stores_transient_messages(void **state)
{
    (void)state;
    struct play *play = play_new("{}");
    uint32_t first = log_in(play, 0);
    publish(play, first, declare(play, (struct queue_wish){.name = "q", .quorum = true}), "a", CONFIRMED | TRANSIENT);
    pass_ms(play, 10);
    fail_over(play, first, "kill: n1, restart: 1s", 0);
    assert_int_equal(play_end(play, GUEST_EXITED), EXIT_HELD);
    assert_int_equal(measured(play, "messages.kept"), 1);
    play_free(play);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(publishes_without_confirms_die_with_their_node),
        cmocka_unit_test(only_the_unconfirmed_message_that_is_not_sent_again_is_lost),
        cmocka_unit_test(equal_bodies_on_a_healthy_connection_are_different_messages),
        cmocka_unit_test(a_nacked_message_must_be_sent_again),
        cmocka_unit_test(a_transient_message_is_the_fault_of_its_publisher),
        cmocka_unit_test(a_lost_disk_is_not_the_fault_of_the_program),
        cmocka_unit_test(automatic_acknowledgements_lose_the_messages_on_their_way),
        cmocka_unit_test(a_message_whose_confirm_was_lost_is_delivered_twice),
        cmocka_unit_test(a_requeued_message_is_not_delivered_twice),
        cmocka_unit_test(a_consumer_that_waits_at_a_dead_machine_has_never_returned),
        cmocka_unit_test(a_consumer_needs_some_time_to_return),
        cmocka_unit_test(a_consumer_can_return_before_it_closes_its_dead_connection),
        cmocka_unit_test(the_messages_of_a_deleted_queue_are_not_lost),
        cmocka_unit_test(the_end_of_the_run_loses_no_message),
        cmocka_unit_test(a_quorum_queue_on_one_node_stores_transient_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
