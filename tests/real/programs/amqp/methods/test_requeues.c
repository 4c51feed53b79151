/* Messages that return to their queues, and consumers that go. RabbitMQ 4.2.5 gives the same replies. */
#include "tests/real/programs/amqp/text_client.h"

#define QUORUM TEXT("x-queue-type", "quorum")
#define GRAVES TEXT("x-dead-letter-exchange", ""), TEXT("x-dead-letter-routing-key", "graves")
#define REQUEUE(tag) SAY(BASIC_REJECT, basic_reject, .delivery_tag = (tag), .requeue = 1)
#define PREFETCH(count) SAY(BASIC_QOS, basic_qos, .prefetch_count = (count))
#define CANCEL() SAY(BASIC_CANCEL, basic_cancel, .consumer_tag = B("c"))

/* One message for each letter. Capitals have a high priority. */
static void publish_each(const char *letters)
{
    for (; *letters != '\0'; letters++)
        publish_bytes("", "q", (amqp_bytes_t){3, g_ascii_isupper(*letters) ? "\10\0\11" : "\10\0\0"},
                      (amqp_bytes_t){1, (void *)letters});
    heard();
}

/* The bodies of all ready messages, which it leaves unacknowledged. */
static const char *taken(const char *queue)
{
    g_autoptr(GString) bodies = g_string_new(NULL);
    heard();
    for (;;) {
        GET(queue);
        const char *reply = heard();
        if (!g_str_has_prefix(reply, "basic_get_ok "))
            return codec_text(&pool, B(bodies->str));
        g_string_append(bodies, reply + strlen("basic_get_ok "));
    }
}

static void channel_renew(void)
{
    heard();
    SAY(CHANNEL_CLOSE, channel_close, .reply_text = B(""));
    SAY(CHANNEL_OPEN, channel_open, B(""));
    assert_hears("channel_close_ok; channel_open_ok");
}

static void a_quorum_queue_delivers_in_the_order_of_the_returns(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("abc");
    assert_string_equal(taken("q"), "abc");
    REQUEUE(3);
    REQUEUE(1);
    publish_each("D");
    REQUEUE(2);
    assert_string_equal(taken("q"), "cabD");
}

static void a_closed_channel_returns_its_deliveries_in_their_order_and_then_its_gets(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("a");
    GET("q");
    publish_each("bC");
    CONSUME("q", );
    assert_hears("basic_consume_ok; basic_deliver C; basic_deliver b");
    channel_renew();
    assert_string_equal(taken("q"), "Cba");
}

static void the_gets_of_a_closed_channel_return_by_the_text_of_their_tags(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("abcdefghijk");
    taken("q");
    channel_renew();
    assert_string_equal(taken("q"), "ajkbcdefghi");
}

static void a_multiple_requeue_takes_the_gets_first_and_then_the_consumers_by_their_tags(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("abc");
    PREFETCH(1);
    CONSUME("q", );
    SAY(BASIC_CONSUME, basic_consume, .queue = B("q"), .consumer_tag = B("b"));
    GET("q");
    SAY(BASIC_CANCEL, basic_cancel, .consumer_tag = B("b"));
    CANCEL();
    assert_hears("*deliver a;*deliver b;*get_ok c;*");
    SAY(BASIC_RECOVER, basic_recover, .requeue = 1);
    assert_string_equal(taken("q"), "cba");
}

static void a_multiple_requeue_is_complete_before_the_next_delivery(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM, NUMBER("x-delivery-limit", 1)));
    PREFETCH(2);
    CONSUME("q", );
    publish_each("a");
    REQUEUE(1);
    publish_each("bc");
    SAY(BASIC_NACK, basic_nack, .delivery_tag = 3, .multiple = 1, .requeue = 1);
    assert_hears("basic_deliver b; basic_deliver c");
}

static void a_multiple_rejection_makes_dead_letters_by_their_priority(void **state G_GNUC_UNUSED)
{
    DECLARE("graves", );
    DECLARE("q", .arguments = TABLE(NUMBER("x-max-priority", 5), GRAVES));
    CONSUME("q", );
    publish_each("aBc");
    SAY(BASIC_NACK, basic_nack, .delivery_tag = 3, .multiple = 1);
    assert_string_equal(taken("graves"), "Bac");
}

static void a_full_queue_takes_all_messages_of_a_channel_back_before_it_drops(void **state G_GNUC_UNUSED)
{
    DECLARE("graves", );
    DECLARE("q", .arguments = TABLE(NUMBER("x-max-length", 1), GRAVES));
    publish_each("a");
    GET("q");
    CONSUME("q", );
    publish_each("bc");
    channel_renew();
    assert_string_equal(taken("graves"), "ab");
}

static void a_queue_that_ends_with_its_consumer_drops_nothing(void **state G_GNUC_UNUSED)
{
    DECLARE("graves", );
    DECLARE("q", .auto_delete = 1, .arguments = TABLE(NUMBER("x-max-length", 1), GRAVES));
    CONSUME("q", );
    publish_each("abc");
    SAY(BASIC_REJECT, basic_reject, .delivery_tag = 3);
    SAY(CHANNEL_CLOSE, channel_close, .reply_text = B(""));
    SAY(CHANNEL_OPEN, channel_open, B(""));
    assert_string_equal(taken("graves"), "c");
}

static void a_quorum_queue_counts_gets_and_cancelled_consumers_that_hold_messages(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("abcd");
    GET("q");
    GET("q");
    CONSUME("q", );
    CANCEL();
    COUNT("q");
    assert_hears("*; queue_declare_ok 0 3");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 3, .multiple = 1);
    COUNT("q");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 4);
    COUNT("q");
    assert_hears("queue_declare_ok 0 1; queue_declare_ok 0 0");
}

static void consumer_returns_with_its_tag(void)
{
    publish_each("abcde");
    PREFETCH(1);
    CONSUME("q", );
    CANCEL();
    assert_hears("*; basic_deliver a; basic_cancel_ok");
    CONSUME("q", );
}

static void an_old_acknowledgement_raises_the_prefetch_of_its_tag_in_a_classic_queue(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    consumer_returns_with_its_tag();
    assert_hears("basic_consume_ok; basic_deliver b");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 1);
    assert_hears("basic_deliver c");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 3, .multiple = 1);
    assert_hears("basic_deliver d; basic_deliver e");
}

static void an_old_delivery_fills_the_prefetch_of_its_tag_in_a_quorum_queue(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    consumer_returns_with_its_tag();
    COUNT("q");
    assert_hears("basic_consume_ok; queue_declare_ok 4 1");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 1);
    assert_hears("basic_deliver b");
}

static void a_quorum_queue_has_a_prefetch_of_2000_by_default(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    CONSUME("q", );
    publish_each(codec_printf(&pool, "%2003s", ""));
    COUNT("q");
    assert_hears("queue_declare_ok 3 1");
}

static void a_purge_begins_the_turns_of_the_priorities_anew(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1, .arguments = TABLE(QUORUM));
    publish_each("ab");
    SAY(QUEUE_PURGE, queue_purge, .queue = B("q"));
    publish_each("cDEF");
    assert_string_equal(taken("q"), "DEcF");
}

static void a_full_quorum_queue_admits_new_channels_before_old_ones(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1,
            .arguments = TABLE(QUORUM, NUMBER("x-max-length", 2), TEXT("x-overflow", "reject-publish")));
    publish_each("abc");
    GET("q");
    heard();
    publish_each("x");
    me = 1;
    publish_each("d");
    publish_each("y");
    me = 0;
    GET("q");
    heard();
    me = 1;
    publish_each("z");
    channel_renew();
    publish_each("e");
    assert_string_equal(taken("q"), "cde");
}

static void a_quorum_queue_takes_a_whole_commit_and_refuses_the_next(void **state G_GNUC_UNUSED)
{
    DECLARE("q", .durable = 1,
            .arguments = TABLE(QUORUM, NUMBER("x-max-length", 1), TEXT("x-overflow", "reject-publish")));
    fixture->hasty = true;
    SAY(TX_SELECT, tx_select, 0);
    publish_each("abcd");
    SAY(TX_COMMIT, tx_commit, 0);
    publish_each("xy");
    SAY(TX_COMMIT, tx_commit, 0);
    me = 1;
    assert_string_equal(taken("q"), "abcd");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TALK(a_quorum_queue_takes_a_whole_commit_and_refuses_the_next),
        TALK(a_quorum_queue_delivers_in_the_order_of_the_returns),
        TALK(a_closed_channel_returns_its_deliveries_in_their_order_and_then_its_gets),
        TALK(the_gets_of_a_closed_channel_return_by_the_text_of_their_tags),
        TALK(a_multiple_requeue_takes_the_gets_first_and_then_the_consumers_by_their_tags),
        TALK(a_multiple_requeue_is_complete_before_the_next_delivery),
        TALK(a_multiple_rejection_makes_dead_letters_by_their_priority),
        TALK(a_full_queue_takes_all_messages_of_a_channel_back_before_it_drops),
        TALK(a_queue_that_ends_with_its_consumer_drops_nothing),
        TALK(a_quorum_queue_counts_gets_and_cancelled_consumers_that_hold_messages),
        TALK(an_old_acknowledgement_raises_the_prefetch_of_its_tag_in_a_classic_queue),
        TALK(an_old_delivery_fills_the_prefetch_of_its_tag_in_a_quorum_queue),
        TALK(a_quorum_queue_has_a_prefetch_of_2000_by_default),
        TALK(a_full_quorum_queue_admits_new_channels_before_old_ones),
        TALK(a_purge_begins_the_turns_of_the_priorities_anew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
