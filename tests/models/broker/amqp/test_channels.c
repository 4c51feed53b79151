/* Channels, consumers, and messages that enter several queues. */
#include "models/broker/broker_block.h"
#include "tests/models/broker/broker_host.h"

static struct frame on_channel(struct frame frame, uint16_t channel, uint16_t consumer)
{
    frame.channel = channel;
    frame.consumer = consumer;
    return frame;
}

static struct frame consume(uint16_t queue, uint32_t prefetch)
{
    return (struct frame){.kind = FRAME_CONSUME, .queue = queue, .count = prefetch};
}

static void expect_delivery(struct host *host, uint16_t channel, uint16_t consumer, uint64_t tag, uint64_t sequence)
{
    struct frame frame = host_take(host, 1);
    assert_int_equal(frame.kind, FRAME_DELIVER);
    assert_int_equal(frame.channel, channel);
    assert_int_equal(frame.consumer, consumer);
    assert_int_equal(frame.tag, tag);
    assert_int_equal(frame.message.sequence, sequence);
}

static struct host *host_with_two_clients(uint16_t queues)
{
    struct host *host = host_new(host_config(queues, 4, FSYNC_NEVER), 1000);
    host_open(host, 0);
    host_open(host, 1);
    return host;
}

/* ---- channels and consumers ---- */

static void each_channel_numbers_its_own_deliveries(void **state)
{
    (void)state;
    struct host *host = host_with_two_clients(2);
    host_send(host, 1, on_channel(consume(0, 10), 1, 7));
    host_send(host, 1, on_channel(consume(1, 10), 2, 8));
    host_publish(host, 0, 0, 1);
    host_publish(host, 0, 1, 2);
    host_publish(host, 0, 1, 3);
    expect_delivery(host, 1, 7, 1, 1);
    expect_delivery(host, 2, 8, 1, 2);
    expect_delivery(host, 2, 8, 2, 3);
    host_send(host, 1, on_channel((struct frame){.kind = FRAME_ACK, .tag = 1}, 2, 0));
    host_expect_length(host, 0, 0, 1);
    host_expect_length(host, 1, 0, 1);
    host_free(host);
}

static void consumers_of_one_channel_have_their_own_prefetch(void **state)
{
    (void)state;
    struct host *host = host_with_two_clients(2);
    host_send(host, 1, on_channel(consume(0, 1), 1, 1));
    host_send(host, 1, on_channel(consume(1, 2), 1, 2));
    host_publish_many(host, 0, 0, 1, 3);
    host_publish_many(host, 0, 1, 4, 6);
    host_expect_length(host, 0, 2, 1);
    host_expect_length(host, 1, 1, 2);
    host_send(host, 1, on_channel((struct frame){.kind = FRAME_ACK, .tag = 1}, 1, 0));
    host_expect_length(host, 0, 1, 1);
    host_expect_length(host, 1, 1, 2);
    host_free(host);
}

static void a_consumer_number_in_use_closes_the_connection(void **state)
{
    (void)state;
    struct host *host = host_with_two_clients(1);
    host_send(host, 1, on_channel(consume(0, 1), 1, 5));
    host_send(host, 1, on_channel(consume(0, 1), 2, 5));
    assert_int_equal(host->closed[1], 1);
    host_free(host);
}

static void all_channels_of_a_lost_connection_return_their_messages(void **state)
{
    (void)state;
    struct host *host = host_with_two_clients(2);
    host_send(host, 1, on_channel(consume(0, 10), 1, 1));
    host_send(host, 1, on_channel(consume(1, 10), 2, 2));
    host_publish_many(host, 0, 0, 1, 3);
    host_publish_many(host, 0, 1, 4, 6);
    host_lose(host, 1);
    host_finish(host);
    host_expect_length(host, 0, 3, 0);
    host_expect_length(host, 1, 3, 0);
    assert_int_equal(broker_of(host->node)->channels, 1); /* of the publisher */
    assert_int_equal(broker_of(host->node)->subscriptions, 0);
    host_free(host);
}

static void queues_take_turns_at_the_same_consumer(void **state)
{
    (void)state;
    struct host *host = host_with_two_clients(3);
    for (uint16_t queue = 0; queue < 3; queue++)
        host_publish_many(host, 0, queue, 10u * queue + 1, 10u * queue + 2);
    host_block(host, 1);
    for (uint16_t queue = 0; queue < 3; queue++)
        host_send(host, 1, on_channel(consume(queue, 10), 1, queue));
    host_unblock(host, 1);
    static const uint64_t order[] = {1, 11, 21, 2, 12, 22};
    for (uint64_t i = 0; i < 6; i++)
        expect_delivery(host, 1, (uint16_t)(i % 3), i + 1, order[i]);
    host_free(host);
}

/* ---- messages for several queues ---- */

enum { QUEUES = 50 };

/* Route QUEUES leads to all queues. */
static struct host *host_with_room(enum fsync_policy fsync, uint64_t messages_max)
{
    static uint16_t queues[QUEUES];
    static const struct route_config all = {.first = 0, .count = QUEUES};
    for (uint16_t queue = 0; queue < QUEUES; queue++)
        queues[queue] = queue;
    struct broker_config config = host_config(QUEUES, 4, fsync);
    config.routes = 1;
    config.route = &all;
    config.queue_number = queues;
    struct host *host = host_new(config, messages_max);
    host_open(host, 0);
    return host;
}

static struct host *host_that_fans_out(enum fsync_policy fsync)
{
    return host_with_room(fsync, 1000);
}

static void a_message_for_many_queues_is_stored_once(void **state)
{
    (void)state;
    struct host *host = host_that_fans_out(FSYNC_NEVER);
    host_publish(host, 0, QUEUES, 1);
    assert_true(host_finish(host) > 1); /* it takes several steps */
    for (uint16_t queue = 0; queue < QUEUES; queue++)
        host_expect_length(host, queue, 1, 0);
    assert_int_equal(host->node->pool.messages, QUEUES);
    const struct pool *pool = &host->node->pool;
    struct content_ref content = entry_at(pool, queue_head(pool, queue_at(host->node, 0)))->content;
    assert_int_equal(content_at(pool, content)->references, QUEUES);
    host_expect_confirm(host, 0, 1, 0);
    host_free(host);
}

static void its_confirm_waits_for_the_last_queue(void **state)
{
    (void)state;
    struct host *host = host_that_fans_out(FSYNC_EACH);
    host_publish(host, 0, QUEUES, 1);
    host_synced(host); /* the first queues */
    host_finish(host);
    host_expect_nothing(host, 0);
    while (host->fsync != 0)
        host_synced(host);
    host_expect_confirm(host, 0, 1, 0);
    host_free(host);
}

static void later_publishes_do_not_overtake_it(void **state)
{
    (void)state;
    struct host *host = host_that_fans_out(FSYNC_NEVER);
    host_open(host, 1);
    host_consume(host, 1, QUEUES - 1, 10, 0);
    host_publish(host, 0, QUEUES, 1);
    host_publish(host, 0, QUEUES - 1, 2);
    host_finish(host);
    host_expect_delivery(host, 1, 1, false);
    host_expect_delivery(host, 1, 2, false);
    host_free(host);
}

static void a_lost_publisher_does_not_stop_its_message(void **state)
{
    (void)state;
    struct host *host = host_that_fans_out(FSYNC_NEVER);
    host_publish(host, 0, QUEUES, 1);
    host_lose(host, 0);
    host_finish(host);
    host_expect_length(host, QUEUES - 1, 1, 0);
    assert_int_equal(broker_of(host->node)->channels, 0);
    host_free(host);
}

static void each_copy_names_its_own_queue(void **state)
{
    (void)state;
    struct host *host = host_that_fans_out(FSYNC_NEVER);
    host_open(host, 1);
    host_consume(host, 1, 7, 0, 0);
    host_publish(host, 0, QUEUES, 1);
    host_finish(host);
    assert_int_equal(host_take(host, 1).message.route, 7);
    host_crash_process(host);
    assert_int_equal(host_seen(host, OBSERVE_RECOVERED), QUEUES);
    for (unsigned i = 0; i < host->seen_count; i++)
        if (host->seen[i].kind == OBSERVE_RECOVERED)
            assert_int_equal(host->seen[i].message.route, host->seen[i].queue);
    host_free(host);
}

static void a_message_that_does_not_fit_into_all_its_queues_is_not_confirmed(void **state)
{
    (void)state;
    struct host *host = host_with_room(FSYNC_NEVER, QUEUES / 2);
    host_publish(host, 0, QUEUES, 1);
    host_finish(host);
    host_expect_nothing(host, 0);
    assert_int_equal(host->closed[0], 1);
    assert_true(broker_was_full(host->node));
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_channel_numbers_its_own_deliveries),
        cmocka_unit_test(consumers_of_one_channel_have_their_own_prefetch),
        cmocka_unit_test(a_consumer_number_in_use_closes_the_connection),
        cmocka_unit_test(all_channels_of_a_lost_connection_return_their_messages),
        cmocka_unit_test(queues_take_turns_at_the_same_consumer),
        cmocka_unit_test(a_message_for_many_queues_is_stored_once),
        cmocka_unit_test(its_confirm_waits_for_the_last_queue),
        cmocka_unit_test(later_publishes_do_not_overtake_it),
        cmocka_unit_test(a_lost_publisher_does_not_stop_its_message),
        cmocka_unit_test(each_copy_names_its_own_queue),
        cmocka_unit_test(a_message_that_does_not_fit_into_all_its_queues_is_not_confirmed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
