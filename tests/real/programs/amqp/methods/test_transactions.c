/* Changes between a publish and its commit. RabbitMQ 4.2.5 gives the same replies, in a race its usual ones. */
#include "tests/real/programs/amqp/text_client.h"

static const amqp_bytes_t plain = {2, "\0"};

static void declare(const char *name, const char *type)
{
    DECLARE(name, .durable = 1, .arguments = TABLE(TEXT("x-queue-type", type)));
}

static void queue_goes_after_the_publish(const char *type)
{
    declare("q", type);
    SAY(TX_SELECT, tx_select, 0);
    publish("q", "m");
    SAY(QUEUE_DELETE, queue_delete, .queue = B("q"));
    assert_hears("tx_select_ok; queue_delete_ok");
}

static void a_publish_finds_its_queues_before_the_commit(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    SAY(TX_SELECT, tx_select, 0);
    publish_bytes("amq.fanout", "", plain, B("early"));
    SAY(QUEUE_BIND, queue_bind, .queue = B("q"), .exchange = B("amq.fanout"), .nowait = 1);
    publish_bytes("amq.fanout", "", plain, B("bound"));
    SAY(QUEUE_UNBIND, queue_unbind, .queue = B("q"), .exchange = B("amq.fanout"));
    assert_hears("tx_select_ok; queue_unbind_ok");
    SAY(TX_COMMIT, tx_commit, 0);
    GET("q");
    assert_hears("basic_return early; tx_commit_ok; basic_get_ok bound");
    assert_int_equal(fixture->gateway->staged_bytes, 0);
}

static void a_commit_to_a_deleted_queue_closes_the_connection(void **state G_GNUC_UNUSED)
{
    queue_goes_after_the_publish("classic");
    SAY(TX_COMMIT, tx_commit, 0);
    assert_hears("connection_close 506 RESOURCE_ERROR - failed to deliver message: "
                 "{not_found,{resource,<<\"/\">>,queue,<<\"q\">>}}");
    fixture_wait(fixture, FAREWELL_S * 1000);
    assert_int_equal(fixture->gateway->staged_bytes, 0);
}

static void a_new_classic_queue_does_not_replace_the_deleted_one(void **state G_GNUC_UNUSED)
{
    queue_goes_after_the_publish("classic");
    declare("q", "classic");
    SAY(TX_COMMIT, tx_commit, 0);
    assert_hears("channel_close 406 PRECONDITION_FAILED - partial tx completion");
    reopen();
    GET("q");
    assert_hears("basic_get_empty");
}

static void a_new_quorum_queue_replaces_the_deleted_one(void **state G_GNUC_UNUSED)
{
    queue_goes_after_the_publish("quorum");
    declare("q", "quorum");
    SAY(TX_COMMIT, tx_commit, 0);
    GET("q");
    assert_hears("tx_commit_ok; basic_get_ok m");
}

static void a_requeue_overtakes_a_publish_only_in_a_quorum_queue(void **state G_GNUC_UNUSED)
{
    for (me = 0; me < 2; me++) {
        const char *type = me == 0 ? "classic" : "quorum";
        declare(type, type);
        publish(type, "old");
        CONSUME(type, );
        SAY(TX_SELECT, tx_select, 0);
        assert_hears("*basic_deliver old*");
        publish(type, "new");
        SAY(BASIC_REJECT, basic_reject, .delivery_tag = 1, .requeue = 1);
        SAY(TX_COMMIT, tx_commit, 0);
        assert_hears(me == 0 ? "*deliver new*deliver old*" : "*deliver old*deliver new*");
    }
}

static void a_rollback_keeps_the_deliveries_of_a_cancelled_consumer(void **state G_GNUC_UNUSED)
{
    DECLARE("q", );
    publish("q", "m");
    CONSUME("q", );
    SAY(TX_SELECT, tx_select, 0);
    assert_hears("*basic_deliver m*");
    SAY(BASIC_ACK, basic_ack, .delivery_tag = 1);
    SAY(BASIC_CANCEL, basic_cancel, .consumer_tag = B("c"));
    SAY(TX_ROLLBACK, tx_rollback, 0);
    SAY(BASIC_RECOVER, basic_recover, .requeue = 1);
    GET("q");
    assert_hears("basic_cancel_ok; tx_rollback_ok; basic_recover_ok; basic_get_ok m");
    assert_int_equal(g_hash_table_size(fixture->sockets[0].link->consumers), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        TALK(a_publish_finds_its_queues_before_the_commit),
        TALK(a_commit_to_a_deleted_queue_closes_the_connection),
        TALK(a_new_classic_queue_does_not_replace_the_deleted_one),
        TALK(a_new_quorum_queue_replaces_the_deleted_one),
        TALK(a_requeue_overtakes_a_publish_only_in_a_quorum_queue),
        TALK(a_rollback_keeps_the_deliveries_of_a_cancelled_consumer),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
