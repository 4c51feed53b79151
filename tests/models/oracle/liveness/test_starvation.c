/* Liveness of single consumers, producers and replicas, while the rest of their queue makes progress. */
#include "models/oracle/observed_wire.h"
#include "tests/models/oracle/audit_host.h"

#define REVIEWS_TRIED 12

struct traffic {
    uint16_t nodes;    /* that work */
    uint16_t replicas; /* that follow */
    uint8_t flags;     /* of the reviews */
    uint32_t messages; /* from WEB to the worker, between two reviews */
    uint16_t restless; /* a client that connects again and again; 0: none */
};

/* Returns the number of the first review with a breach; 0: none has one. */
static unsigned reviews_until_a_breach(struct oracle_host *host, struct traffic traffic)
{
    uint64_t sequence = 1;
    for (unsigned review = 1; review <= REVIEWS_TRIED; review++) {
        for (uint32_t i = 0; i < traffic.messages; i++) {
            see_published(host, WEB, ++sequence);
            see_operation(host, traffic.replicas, OBSERVE_APPENDED, 2 * sequence, sequence);
            see_handed(host, WORKER, sequence);
            see_consumed(host, WORKER, sequence, 0);
            see_answered(host, sequence, 0);
            see_operation(host, traffic.replicas, OBSERVE_SETTLED, 2 * sequence + 1, sequence);
        }
        for (unsigned i = 0; i < 2 && traffic.restless != 0; i++) {
            see_connected(host, traffic.restless, N1);
            see_published(host, traffic.restless, 1);
        }
        expect_no_breach(host);
        host_observe(host,
                     (struct observation){.kind = OBSERVE_REVIEW, .flags = traffic.flags, .position = traffic.nodes});
        if (properties_any(host->verdict.breached))
            return review;
    }
    return 0;
}

static struct traffic traffic_of(uint32_t messages)
{
    return (struct traffic){.nodes = ALL, .replicas = ALL, .messages = messages};
}

/* Frees the host. */
static void expect_starved(struct oracle_host *host, enum property property, uint32_t client)
{
    expect_breach(host, property, 1, 0);
    assert_int_equal(host->verdict.violation.producer, client);
    host_free(host);
}

static void a_consumer_starves_if_the_other_one_gets_all_turns(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    assert_int_equal(reviews_until_a_breach(host, traffic_of(50)), 5);
    expect_starved(host, PROPERTY_DELIVERED, HELPER);
}

static void turns_behind_a_partition_do_not_count(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    struct traffic traffic = traffic_of(50);
    traffic.nodes = SET(N1, N3);
    assert_int_equal(reviews_until_a_breach(host, traffic), 0);
    host_free(host);
}

static void few_messages_or_a_hash_may_leave_a_consumer_out(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    assert_int_equal(reviews_until_a_breach(host, traffic_of(1)), 0);
    host_free(host);
    host = audit_prepare();
    host->queues[ORDERS].dispatch = DISPATCH_CONSISTENT_HASH;
    assert_int_equal(reviews_until_a_breach(audit_open(host), traffic_of(50)), 0);
    host_free(host);
}

static void a_consumer_starves_while_an_unconfirmed_message_waits(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    assert_int_equal(reviews_until_a_breach(host, traffic_of(1)), 5);
    expect_starved(host, PROPERTY_DELIVERED, HELPER);
}

static void an_acknowledged_message_must_leave_its_queue(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    see_handed(host, WORKER, 1);
    see_consumed(host, WORKER, 1, 0);
    assert_int_equal(reviews_until_a_breach(host, traffic_of(1)), 6);
    expect_starved(host, PROPERTY_DELIVERED, HELPER);
}

static void a_message_that_a_consumer_holds_does_not_wait(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    see_handed(host, HELPER, 1);
    assert_int_equal(reviews_until_a_breach(host, traffic_of(1)), 0);
    host_free(host);
}

/* The helper receives two messages, and answers the second one first. */
static struct oracle_host *overtaking_host(void)
{
    struct oracle_host *host = audit_open(audit_prepare());
    for (uint64_t sequence = 1; sequence <= 2; sequence++) {
        see_enqueued(host, sequence);
        see_handed(host, HELPER, sequence);
        see_delivered(host, HELPER, sequence, sequence);
    }
    see_acked(host, HELPER, 2, 2, 0);
    struct observation answer = {
        .kind = OBSERVE_WIRE, .actor = node_of(HELPER), .connection = slot_of(HELPER), .value = WIRE_ANSWER};
    wire_delivery_encode(&answer, (struct wire_delivery){.delivery_tag = 2, .skips_earlier = true});
    host_observe(host, answer);
    see_operation(host, ALL, OBSERVE_SETTLED, 3, 2);
    return host;
}

static void a_message_does_not_wait_if_its_consumer_answers_a_later_one(void **state)
{
    (void)state;
    struct oracle_host *host = overtaking_host();
    assert_int_equal(reviews_until_a_breach(host, traffic_of(0)), 0);
    host_free(host);
}

static void an_overtaken_message_must_leave_its_queue_after_its_own_answer(void **state)
{
    (void)state;
    struct oracle_host *host = overtaking_host();
    see_acked(host, HELPER, 1, 1, 0);
    assert_int_not_equal(reviews_until_a_breach(host, traffic_of(0)), 0);
    assert_true(properties_has(host->verdict.breached, PROPERTY_DELIVERED));
    host_free(host);
}

static void faults_and_overload_excuse_a_starved_consumer(void **state)
{
    (void)state;
    static const uint8_t excuses[] = {REVIEW_DISTURBED, REVIEW_BUSY, REVIEW_CONSUMERS, REVIEW_PARTIAL};
    for (size_t i = 0; i < sizeof excuses; i++) {
        struct oracle_host *host = audit_open(audit_prepare());
        struct traffic traffic = traffic_of(50);
        traffic.flags = excuses[i];
        assert_int_equal(reviews_until_a_breach(host, traffic), 0);
        host_free(host);
    }
}

static void a_producer_starves_if_only_the_other_one_gets_answers(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_sent(host, APP, 1);
    assert_int_equal(reviews_until_a_breach(host, traffic_of(1)), 5);
    expect_starved(host, PROPERTY_ANSWERED, APP);
}

static void a_publish_without_a_confirm_must_enter_while_a_minority_is_down(void **state)
{
    (void)state;
    struct oracle_host *host = audit_prepare();
    host_client(host, APP)->confirms = 0;
    see_node_crashed(audit_open(host), N3, 64);
    see_published(host, APP, 1);
    struct traffic traffic = {.nodes = SET(N1, N2), .replicas = SET(N1, N2), .messages = 1};
    assert_int_equal(reviews_until_a_breach(host, traffic), 5);
    expect_starved(host, PROPERTY_SERVES, APP);
}

static void a_producer_that_is_always_sent_away_starves(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    struct traffic traffic = traffic_of(1);
    traffic.restless = APP;
    assert_int_equal(reviews_until_a_breach(host, traffic), 6);
    expect_starved(host, PROPERTY_ANSWERED, APP);
}

static void a_follower_of_a_quorum_queue_must_not_stay_behind(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    struct traffic traffic = traffic_of(1);
    traffic.replicas = SET(N1, N2);
    assert_int_equal(reviews_until_a_breach(host, traffic), 5);
    expect_starved(host, PROPERTY_REDUNDANCY_RETURNS, 0);
}

static void the_working_replicas_must_agree_when_a_run_ends_with_a_minority_down(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_node_crashed(host, N3, 64);
    see_published(host, WEB, 1);
    see_copy(host, N1, 1);
    see_handed(host, WORKER, 1);
    struct observation review = {.kind = OBSERVE_REVIEW, .position = SET(N1, N2)};
    for (unsigned i = 0; i < 5; i++)
        host_observe(host, review);
    review.flags = REVIEW_LAST;
    host_observe(host, review);
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 1);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_consumer_starves_if_the_other_one_gets_all_turns),
        cmocka_unit_test(turns_behind_a_partition_do_not_count),
        cmocka_unit_test(few_messages_or_a_hash_may_leave_a_consumer_out),
        cmocka_unit_test(a_consumer_starves_while_an_unconfirmed_message_waits),
        cmocka_unit_test(an_acknowledged_message_must_leave_its_queue),
        cmocka_unit_test(a_message_that_a_consumer_holds_does_not_wait),
        cmocka_unit_test(a_message_does_not_wait_if_its_consumer_answers_a_later_one),
        cmocka_unit_test(an_overtaken_message_must_leave_its_queue_after_its_own_answer),
        cmocka_unit_test(faults_and_overload_excuse_a_starved_consumer),
        cmocka_unit_test(a_producer_starves_if_only_the_other_one_gets_answers),
        cmocka_unit_test(a_publish_without_a_confirm_must_enter_while_a_minority_is_down),
        cmocka_unit_test(a_producer_that_is_always_sent_away_starves),
        cmocka_unit_test(a_follower_of_a_quorum_queue_must_not_stay_behind),
        cmocka_unit_test(the_working_replicas_must_agree_when_a_run_ends_with_a_minority_down),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
