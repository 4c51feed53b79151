/* The commands of a client, where time or their order matters. `same_replies.py` compares the rest with RabbitMQ. */
#include "tests/real/programs/amqp/text_client.h"

static void a_binding_is_removed_behind_the_publishes_before_it(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    SAY(QUEUE_BIND, queue_bind, .queue = B("q"), .exchange = B("amq.topic"), .routing_key = B("a.#"));
    publish_bytes("amq.topic", "a.unknown.words", (amqp_bytes_t){2, "\0"}, B("early"));
    SAY(QUEUE_UNBIND, queue_unbind, .queue = B("q"), .exchange = B("amq.topic"), .routing_key = B("a.#"));
    publish_bytes("amq.topic", "a", (amqp_bytes_t){2, "\0"}, B("late"));
    GET("q");
    assert_hears("queue_bind_ok; queue_unbind_ok; basic_return late; basic_get_ok early");
}

static void a_channel_that_waits_does_not_stop_the_others(void **state G_GNUC_UNUSED)
{
    fixture->paused = true;
    DECLARE("q", );
    SAY(TX_SELECT, tx_select, 0);
    on = 2;
    SAY(CHANNEL_OPEN, channel_open, B(""));
    assert_hears("channel_open_ok");
    fixture->paused = false;
    assert_hears("tx_select_ok");
}

static void commands_behind_an_error_are_dropped_and_deliveries_return(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    publish("q", "kept");
    GET("q");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 7);
    publish("q", "dropped");
    assert_hears("basic_get_ok kept; channel_close 406 PRECONDITION_FAILED - unknown delivery tag 7");
    assert_noted("closed a channel: 406 *");
    reopen();
    COUNT("q");
    assert_hears("queue_declare_ok 1 0");
}

static void properties_pass_byte_for_byte(void **state G_GNUC_UNUSED)
{
    char odd[] = "\x20\x00\x00\x00\x00\x0d\1zt\7\1as\xff\xfe\1zb\1"; /* unsorted, a name twice, a truth of 7 */
    DECLARE("q", );
    publish_bytes("", "q", (amqp_bytes_t){sizeof odd - 1, odd}, B(""));
    GET("q");
    assert_hears("basic_get_ok");
    assert_int_equal(last_properties.len, sizeof odd - 1);
    assert_memory_equal(last_properties.bytes, odd, sizeof odd - 1);
}

static void publishes_before_the_end_of_a_socket_enter(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    for (int i = 0; i < 3000; i++)
        publish("q", "m");
    link_receive_end(fixture->sockets[0].link);
    fixture_settle(fixture);
    assert_int_equal(fixture->sockets[0].end, LINK_DROPPED);
    me = 1;
    COUNT("q");
    assert_hears("queue_declare_ok 3000 0");
}

static void a_close_is_not_answered_before_the_node_has_all_publishes(void **state G_GNUC_UNUSED)
{
    fixture->paused = true;
    publish("q", "m");
    on = 0;
    SAY(CONNECTION_CLOSE, connection_close, 0);
    fixture_settle(fixture);
    fixture_wait(fixture, 60000);
    assert_hears("");
    fixture->paused = false;
    assert_hears("basic_return m; connection_close_ok");
}

static void an_abandoned_link_reports_the_publishes_in_its_buffers(void **state G_GNUC_UNUSED)
{
    fixture->paused = true;
    DECLARE("q", );
    publish("q", "held");
    assert_hears("");
    publish("q", "unread");
    SAY(TX_SELECT, tx_select, 0);
    publish("q", "uncommitted");
    assert_int_equal(fixture->published, 0);
    link_abandon(fixture->sockets[0].link);
    assert_int_equal(fixture->published, 2);
    assert_hears("");
}

static void queues_end_with_their_owner_or_their_last_consumer(void **state G_GNUC_UNUSED)
{
    DECLARE("mine", .exclusive = 1);
    DECLARE("read", .auto_delete = 1);
    DECLARE("never read", .auto_delete = 1);
    CONSUME("read", );
    assert_hears("basic_consume_ok");
    fixture_close(fixture, &fixture->sockets[0]);
    me = 1;
    COUNT("never read");
    COUNT("mine");
    assert_hears("queue_declare_ok 0 0; channel_close 404 NOT_FOUND - no queue 'mine' in vhost '/'");
    reopen();
    COUNT("read");
    assert_hears("channel_close 404 *");
}

static void a_transient_queue_ends_with_its_node(void **state G_GNUC_UNUSED)
{
    DECLARE("transient", );
    DECLARE("durable", .durable = 1);
    assert_hears("");
    gateway_observe(fixture->gateway, &(struct observation){.kind = OBSERVE_CRASHED});
    COUNT("durable");
    COUNT("transient");
    assert_hears("queue_declare_ok 0 0; channel_close 404 *");
}

static void a_durable_queue_outlives_the_consumer_that_dies_with_it(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .auto_delete = 1);
    CONSUME("q", .exclusive = 1);
    assert_hears("basic_consume_ok");
    gateway_observe(fixture->gateway, &(struct observation){.kind = OBSERVE_CRASHED});
    me = 2;
    fixture_log_in(fixture, me, 0);
    CONSUME("q", .exclusive = 1);
    assert_hears("basic_consume_ok");
}

static void a_queue_expires_when_it_was_unused_for_its_time(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .arguments = TABLE(NUMBER("x-expires", 1000)));
    CONSUME("q", );
    assert_hears("basic_consume_ok");
    fixture_wait(fixture, 5000);
    SAY(BASIC_CANCEL, basic_cancel, .consumer_tag = B("c"));
    assert_hears("basic_cancel_ok");
    for (int i = 0; i < 2; i++) {
        fixture_wait(fixture, 999);
        GET("q");
        assert_hears("basic_get_empty");
    }
    fixture_wait(fixture, 1000);
    GET("q");
    assert_hears("channel_close 404 *");
}

static void a_retry_queue_counts_the_deaths_of_a_message(void **state G_GNUC_UNUSED)
{
    DECLARE("work", .arguments = TABLE(TEXT("x-dead-letter-exchange", ""), TEXT("x-dead-letter-routing-key", "retry")));
    DECLARE("retry", .arguments = TABLE(TEXT("x-dead-letter-exchange", ""), TEXT("x-dead-letter-routing-key", "work"),
                                        NUMBER("x-message-ttl", 100)));
    CONSUME("work", .nowait = 1);
    publish("work", "m");
    for (uint64_t tag = 1; tag <= 3; tag++) {
        assert_hears("basic_deliver m");
        SAY(BASIC_REJECT, basic_reject, .delivery_tag = tag);
        assert_hears("");
        fixture_wait(fixture, 102);
    }
    assert_hears("basic_deliver m");
    amqp_table_t headers = codec_read_properties(&pool, last_properties)->headers;
    amqp_array_t deaths = field_named(&headers, "x-death")->value.array;
    assert_int_equal(deaths.num_entries, 2);
    assert_true(field_spells(field_named(&deaths.entries[0].value.table, "reason"), "expired"));
    assert_int_equal(field_named(&deaths.entries[1].value.table, "count")->value.i64, 3);
    assert_true(field_spells(field_named(&headers, "x-first-death-queue"), "work"));
}

static void a_cycle_without_a_rejection_ends(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .arguments = TABLE(TEXT("x-dead-letter-exchange", ""), NUMBER("x-message-ttl", 100)));
    publish("q", "m");
    assert_hears("");
    fixture_wait(fixture, 150);
    COUNT("q");
    assert_hears("queue_declare_ok 0 0");
}

static void a_consumer_that_does_not_answer_loses_its_channel(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .arguments = TABLE(NUMBER("x-consumer-timeout", 90000)));
    publish("q", "m");
    CONSUME("q", );
    assert_hears("basic_consume_ok; basic_deliver m");
    fixture_wait(fixture, 119000);
    assert_hears("");
    fixture_wait(fixture, 2000);
    assert_hears("channel_close 406 * on channel 1 timed out. Timeout value used: 90000 ms*");
}

static void a_commit_can_be_larger_than_the_window_of_confirms(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1);
    SAY(TX_SELECT, tx_select, 0);
    for (unsigned i = 0; i < 3 * UNCONFIRMED_MAX; i++)
        publish_bytes("", "q", (amqp_bytes_t){3, "\x10\0\2"}, B("persistent"));
    COUNT("q");
    SAY(TX_COMMIT, tx_commit, 0);
    COUNT("q");
    assert_hears("tx_select_ok; queue_declare_ok 0 0; tx_commit_ok; queue_declare_ok 6144 0");
}

static void one_confirm_covers_many_but_none_that_is_open_or_negative(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(NUMBER("x-max-length", 7), TEXT("x-overflow", "reject-publish")));
    SAY(CONFIRM_SELECT, confirm_select, .nowait = 1);
    for (int i = 1; i <= 6; i++)
        publish_bytes("", "q", (amqp_bytes_t){3, i == 4 ? "\x10\0\2" : "\x10\0\1"}, B("only 4 is persistent"));
    assert_hears("basic_ack 3; basic_ack 5; basic_ack 6; basic_ack 4");
    publish("q", "fits");
    publish("q", "overflows");
    assert_hears("basic_ack 7; basic_nack 8");
}

static void an_alarm_blocks_only_publishers(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    fixture_alarm(fixture, ALARM_DISK);
    publish("q", "first");
    assert_hears("connection_blocked");
    publish("q", "second");
    COUNT("q");
    assert_hears("");
    me = 1;
    COUNT("q");
    assert_hears("queue_declare_ok 0 0");
    fixture_alarm(fixture, 0);
    me = 0;
    assert_hears("connection_unblocked; queue_declare_ok 2 0");
}

static void a_direct_reply_reaches_the_channel_that_asked(void **state G_GNUC_UNUSED)
{
    amqp_basic_properties_t asking = {._flags = AMQP_BASIC_REPLY_TO_FLAG, .reply_to = B(REPLY_QUEUE)};
    DECLARE("q", );
    CONSUME(REPLY_QUEUE, .no_ack = 1);
    publish_bytes("", "q", codec_properties_bytes(&pool, &asking), B("question"));
    assert_hears("basic_consume_ok");
    me = 1;
    GET("q");
    assert_hears("basic_get_ok question");
    publish(codec_text(&pool, codec_read_properties(&pool, last_properties)->reply_to), "answer");
    me = 0;
    assert_hears("basic_deliver answer");
}

static void each_argument_without_an_effect_is_reported_once(void **state G_GNUC_UNUSED)
{
    DECLARE("q",
            .arguments = TABLE(NUMBER("x-mesage-ttl", 1), NUMBER("x-max-length", 1), TEXT("x-queue-mode", "lazy")));
    DECLARE("r", .arguments = TABLE(NUMBER("x-mesage-ttl", 1)));
    assert_hears("");
    assert_noted("the argument 'x-mesage-ttl' of a queue has no effect in crashq\n"
                 "the argument 'x-queue-mode' of a queue has no effect in crashq\n");
    SAY(EXCHANGE_DECLARE, exchange_declare, .exchange = B("x"), .type = B("topic"),
        .arguments = TABLE(TEXT("a\n", "")));
    SAY(QUEUE_BIND, queue_bind, .exchange = B("x"), .arguments = TABLE(TEXT("b", "")));
    CONSUME("q", .no_local = 1, .arguments = TABLE(TEXT("c", "")));
    DECLARE("s", .durable = 1, .arguments = TABLE(TEXT("x-queue-type", "stream")));
    assert_hears("*basic_consume_ok; connection_close 540 NOT_IMPLEMENTED - crashq has no streams");
    assert_noted("*'a?' of an exchange*'b' of a binding*no-local*'c' of a consumer*");
}

static void the_first_different_argument_depends_on_the_type_of_the_queue(void **state G_GNUC_UNUSED)
{
    for (me = 0; me < 2; me++) {
        const char *type = me == 0 ? "classic" : "quorum";
        DECLARE(type, .durable = 1, .arguments = TABLE(TEXT("x-queue-type", type)));
        DECLARE(type, .durable = 1,
                .arguments = TABLE(TEXT("x-queue-type", type), NUMBER("x-max-length", 1), NUMBER("x-message-ttl", 1)));
        assert_hears(me == 0 ? "*inequivalent arg 'x-message-ttl'*" : "*inequivalent arg 'x-max-length'*");
    }
}

static void a_quorum_queue_with_a_single_active_consumer_refuses_gets(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1,
            .arguments = TABLE(TEXT("x-queue-type", "quorum"), {B("x-single-active-consumer"), field_of_bool(true)}));
    GET("q");
    assert_hears("channel_close 405 * not supported by <<\"quorum\">> queues with single active consumer");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TALK(a_binding_is_removed_behind_the_publishes_before_it),
        TALK(a_channel_that_waits_does_not_stop_the_others),
        TALK(commands_behind_an_error_are_dropped_and_deliveries_return),
        TALK(properties_pass_byte_for_byte),
        TALK(publishes_before_the_end_of_a_socket_enter),
        TALK(a_close_is_not_answered_before_the_node_has_all_publishes),
        TALK(an_abandoned_link_reports_the_publishes_in_its_buffers),
        TALK(queues_end_with_their_owner_or_their_last_consumer),
        TALK(a_transient_queue_ends_with_its_node),
        TALK(a_durable_queue_outlives_the_consumer_that_dies_with_it),
        TALK(a_queue_expires_when_it_was_unused_for_its_time),
        TALK(a_retry_queue_counts_the_deaths_of_a_message),
        TALK(a_cycle_without_a_rejection_ends),
        TALK(a_consumer_that_does_not_answer_loses_its_channel),
        TALK(a_commit_can_be_larger_than_the_window_of_confirms),
        TALK(one_confirm_covers_many_but_none_that_is_open_or_negative),
        TALK(an_alarm_blocks_only_publishers),
        TALK(a_direct_reply_reaches_the_channel_that_asked),
        TALK(each_argument_without_an_effect_is_reported_once),
        TALK(the_first_different_argument_depends_on_the_type_of_the_queue),
        TALK(a_quorum_queue_with_a_single_active_consumer_refuses_gets),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
