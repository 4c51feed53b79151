/* Failed deliveries and the delivery limit. Message 1 is rejected, or lost with its consumer, again and again. */
#include "tests/models/broker/broker_host.h"
#include "tests/models/broker/cluster_host.h"

#define REJECTED (FRAME_NEGATIVE | FRAME_REQUEUE)

/* ---- one node ---- */

/* A consumer in slot 1 takes messages 1 and 2. */
static struct host *host_with_limit(uint16_t limit)
{
    struct broker_config config = host_config(1, 4, FSYNC_EACH);
    config.queue[0].delivery_limit = limit;
    struct host *host = host_new(config, 64);
    host_open(host, 0);
    host_publish_many(host, 0, 0, 1, 2);
    host_open(host, 1);
    host_consume(host, 1, 0, 1, 0);
    return host;
}

/* The next delivery in slot 1 is message 1, whose delivery has failed so often. */
static uint64_t expect_failures(struct host *host, uint32_t failures)
{
    struct frame frame = host_take(host, 1);
    assert_int_equal(frame.kind, FRAME_DELIVER);
    assert_int_equal(frame.message.sequence, 1);
    assert_int_equal(frame.message.failures, failures);
    return frame.tag;
}

static void a_message_is_removed_when_it_fails_more_often_than_the_limit(void **state)
{
    (void)state;
    struct host *host = host_with_limit(2);
    for (uint32_t failures = 0; failures <= 2; failures++)
        host_ack(host, 1, expect_failures(host, failures), REJECTED);
    host_expect_delivery(host, 1, 2, false);
    assert_int_equal(host_seen(host, OBSERVE_EXHAUSTED), 1);
    host_expect_length(host, 0, 0, 1);
    host_free(host);
}

static void a_message_without_a_limit_returns_for_ever(void **state)
{
    (void)state;
    struct host *host = host_with_limit(0);
    for (unsigned i = 0; i < 300; i++)
        host_ack(host, 1, expect_failures(host, 0), REJECTED);
    host_free(host);
}

static void a_lost_consumer_counts_as_a_failure(void **state)
{
    (void)state;
    struct host *host = host_with_limit(2);
    expect_failures(host, 0);
    host_lose(host, 1);
    host_open(host, 1);
    host_consume(host, 1, 0, 1, 0);
    expect_failures(host, 1);
    host_free(host);
}

static void a_nack_of_several_messages_does_not_count(void **state)
{
    (void)state;
    struct host *host = host_with_limit(2);
    host_ack(host, 1, expect_failures(host, 0), REJECTED | FRAME_MULTIPLE);
    expect_failures(host, 0);
    host_free(host);
}

static void a_restarted_node_remembers_the_failures(void **state)
{
    (void)state;
    struct host *host = host_with_limit(5);
    for (uint32_t failures = 0; failures < 3; failures++)
        host_ack(host, 1, expect_failures(host, failures), REJECTED);
    host_crash_process(host);
    host_open(host, 1);
    host_consume(host, 1, 0, 1, 0);
    expect_failures(host, 3);
    host_free(host);
}

/* The log moves the record of message 1, because many later messages have passed. */
static void a_moved_record_keeps_the_failures(void **state)
{
    (void)state;
    struct host *host = host_with_limit(5);
    host_ack(host, 1, expect_failures(host, 0), REJECTED);
    host_open(host, 2);
    host_consume(host, 2, 0, 0, FRAME_AUTO_ACK);
    host_publish_many(host, 0, 0, 3, 40);
    for (unsigned i = 0; i < 10 && host->fsync != 0; i++)
        host_synced(host);
    assert_true(host_seen(host, OBSERVE_MOVED) > 0);
    host_crash_process(host);
    host_open(host, 1);
    host_consume(host, 1, 0, 1, 0);
    expect_failures(host, 1);
    host_free(host);
}

/* ---- replicated queues ---- */

static struct broker_config quorum_config(uint32_t operations)
{
    struct broker_config config = cluster_config(3, 3, CONFIRM_AFTER_MAJORITY);
    config.queue[0].delivery_limit = 5;
    config.operations_max = operations;
    return config;
}

/* The consumer of node `self` rejects message 1 so often. */
static void reject_often(struct cluster *cluster, uint16_t self, unsigned times)
{
    cluster_open(cluster, self, 1);
    cluster_consume(cluster, self, 1, 1);
    cluster_run(cluster);
    for (unsigned i = 0; i < times; i++) {
        struct frame frame = cluster_take(cluster, self, 1);
        assert_int_equal(frame.message.sequence, 1);
        cluster_say(cluster, self, 1, (struct frame){.kind = FRAME_ACK, .tag = frame.tag, .flags = REJECTED});
        cluster_run(cluster);
    }
}

static void takes_over(struct cluster *cluster, uint16_t self)
{
    cluster_run(cluster);
    cluster_fire(cluster, self, BROKER_TIMER_ELECTION);
    cluster_run(cluster);
    assert_int_equal(cluster_view(cluster, self).role, ROLE_PRIMARY);
}

/* Node `self` takes over from node 0, and delivers message 1 with this number of failures. */
static void expect_next_leader_knows(struct cluster *cluster, uint16_t self, uint32_t failures)
{
    cluster_crash(cluster, 0);
    takes_over(cluster, self);
    cluster_open(cluster, self, 2);
    cluster_consume(cluster, self, 2, 1);
    cluster_run(cluster);
    struct frame frame = cluster_take(cluster, self, 2);
    assert_int_equal(frame.message.sequence, 1);
    assert_int_equal(frame.message.failures, failures);
}

static void the_next_leader_knows_the_failures(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_config(64), 2);
    reject_often(cluster, 0, 3);
    expect_next_leader_knows(cluster, 1, 3);
    cluster_free(cluster);
}

static void a_message_returns_when_a_majority_knows_its_failure(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_config(64), 2);
    reject_often(cluster, 0, 0);
    uint64_t tag = cluster_take(cluster, 0, 1).tag;
    cluster->apart[1][0] = cluster->apart[2][0] = true;
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .tag = tag, .flags = REJECTED});
    cluster_run(cluster);
    cluster_expect_nothing(cluster, 0, 1);
    cluster->apart[2][0] = false;
    cluster_run(cluster);
    assert_int_equal(cluster_take(cluster, 0, 1).message.failures, 1);
    cluster_free(cluster);
}

/* Node 1 misses more operations than the leader keeps in memory. It has message 1 already. */
static void a_copy_contains_the_failures(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_config(3), 20); /* so its log has a start */
    cluster_crash(cluster, 1);
    cluster_run(cluster);
    reject_often(cluster, 0, 5);
    for (uint64_t i = 21; i <= 40; i++)
        cluster_publish(cluster, 0, 0, i);
    cluster_run(cluster);
    cluster_boot(cluster, 1, false);
    cluster_run(cluster);
    cluster_reconnect(cluster);
    assert_true(cluster->shipped[1][FRAME_COPY] > 0);
    assert_true(cluster->shipped[1][FRAME_KEEP] > 0);
    expect_next_leader_knows(cluster, 1, 5);
    cluster_free(cluster);
}

static void node_0_is_isolated(struct cluster *cluster, bool isolated)
{
    for (uint16_t peer = 1; peer < 3; peer++)
        cluster->apart[peer][0] = cluster->apart[0][peer] = isolated;
}

/* Node 0 counts a failure that no other node learns of, loses its leadership, and leads again later. */
static void an_undone_failure_does_not_count(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_messages(quorum_config(64), 2);
    reject_often(cluster, 0, 1);
    uint64_t tag = cluster_take(cluster, 0, 1).tag;
    node_0_is_isolated(cluster, true);
    cluster_say(cluster, 0, 1, (struct frame){.kind = FRAME_ACK, .tag = tag, .flags = REJECTED});
    cluster_break(cluster, 0, 1);
    cluster_break(cluster, 0, 2);
    node_0_is_isolated(cluster, false);
    takes_over(cluster, 1);
    cluster_reconnect(cluster);
    assert_int_equal(cluster->shipped[0][FRAME_COPY], 0);
    cluster_crash(cluster, 1);
    takes_over(cluster, 0);
    cluster_open(cluster, 0, 2);
    cluster_consume(cluster, 0, 2, 1);
    cluster_run(cluster);
    assert_int_equal(cluster_take(cluster, 0, 2).message.failures, 1);
    cluster_free(cluster);
}

/* ---- consumers of other nodes ---- */

/* A consumer of node 1 holds message 1. */
static struct cluster *cluster_with_relay(void)
{
    struct broker_config config = quorum_config(64);
    config.forwards = config.queue[0].forwards = 1;
    struct cluster *cluster = cluster_with_messages(config, 2);
    reject_often(cluster, 1, 0);
    assert_int_equal(cluster_take(cluster, 1, 1).message.sequence, 1);
    return cluster;
}

static void expect_failures_at_leader(struct cluster *cluster, uint32_t failures)
{
    cluster_run(cluster);
    cluster_open(cluster, 0, 2);
    cluster_consume(cluster, 0, 2, 1);
    cluster_run(cluster);
    struct frame frame = cluster_take(cluster, 0, 2);
    assert_int_equal(frame.message.sequence, 1);
    assert_int_equal(frame.message.failures, failures);
    cluster_free(cluster);
}

static void a_lost_consumer_of_another_node_counts(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_relay();
    cluster_step(cluster, 1, (struct broker_input){.kind = INPUT_LOST, .connection = 1});
    expect_failures_at_leader(cluster, 1);
}

static void a_lost_connection_between_nodes_does_not_count(void **state)
{
    (void)state;
    struct cluster *cluster = cluster_with_relay();
    cluster_break(cluster, 0, 1);
    expect_failures_at_leader(cluster, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_is_removed_when_it_fails_more_often_than_the_limit),
        cmocka_unit_test(a_message_without_a_limit_returns_for_ever),
        cmocka_unit_test(a_lost_consumer_counts_as_a_failure),
        cmocka_unit_test(a_nack_of_several_messages_does_not_count),
        cmocka_unit_test(a_restarted_node_remembers_the_failures),
        cmocka_unit_test(a_moved_record_keeps_the_failures),
        cmocka_unit_test(the_next_leader_knows_the_failures),
        cmocka_unit_test(a_message_returns_when_a_majority_knows_its_failure),
        cmocka_unit_test(a_copy_contains_the_failures),
        cmocka_unit_test(an_undone_failure_does_not_count),
        cmocka_unit_test(a_lost_consumer_of_another_node_counts),
        cmocka_unit_test(a_lost_connection_between_nodes_does_not_count),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
