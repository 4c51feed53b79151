/* Reviews: a run reports each quarter of the time that recovery may take. An obligation that four reviews in a row
 * find open is a breach, unless a fault, progress or a backlog excuses it. */
#include "models/oracle/observed_wire.h"
#include "tests/models/oracle/cluster.h"

#define ALL SET(N1, N2, N3)

static void see_review_of(struct oracle_host *host, uint16_t nodes, uint8_t flags)
{
    host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .flags = flags, .position = nodes});
}

static void see_review(struct oracle_host *host, uint8_t flags)
{
    see_review_of(host, ALL, flags);
}

static void see_three_reviews(struct oracle_host *host)
{
    for (unsigned i = 0; i < 3; i++)
        see_review(host, 0);
    expect_no_breach(host);
}

static struct oracle_host *cluster_with_a_leader(void)
{
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, ALL);
    return host;
}

static struct oracle_host *cluster_with_an_unanswered_publish(void)
{
    struct oracle_host *host = cluster_with_a_leader();
    see_opened(host, WEB, 2 * N1);
    see_sent(host, WEB, 1);
    return host;
}

/* The worker has room for one more. */
static struct oracle_host *cluster_with_a_waiting_message(void)
{
    struct oracle_host *host = cluster_with_a_leader();
    see_opened(host, WORKER, 2 * N1);
    see_confirmed_on(host, 1, ALL);
    see_confirmed_on(host, 2, ALL);
    see_delivered(host, WORKER, 1, 1);
    see_review(host, 0); /* it saw this progress */
    return host;
}

static struct oracle_host *cluster_without_a_leader(void)
{
    struct oracle_host *host = cluster_with_a_leader();
    see_role(host, N1, ROLE_SEEKING, 1, 0);
    return host;
}

static struct oracle_host *cluster_with_a_lagging_replica(void)
{
    struct oracle_host *host = cluster_with_a_leader();
    see_primary(host, N1, 1, SET(N1, N2));
    return host;
}

/* ---- four in a row ---- */

static const struct {
    struct oracle_host *(*prepare)(void);
    enum property property;
} obligations[] = {
    {cluster_without_a_leader, PROPERTY_LEADER_RETURNS},
    {cluster_with_an_unanswered_publish, PROPERTY_ANSWERED},
    {cluster_with_a_waiting_message, PROPERTY_DELIVERED},
    {cluster_with_a_lagging_replica, PROPERTY_REDUNDANCY_RETURNS},
};
#define OBLIGATIONS (sizeof obligations / sizeof obligations[0])

static void an_obligation_that_four_reviews_find_open_is_a_breach(void **state)
{
    (void)state;
    for (unsigned i = 0; i < OBLIGATIONS; i++) {
        struct oracle_host *host = obligations[i].prepare();
        for (unsigned review = 1; review <= 3; review++) {
            see_review(host, 0);
            assert_properties(host->verdict.pending, PROPERTIES(obligations[i].property));
        }
        see_review(host, 0);
        expect_breach(host, obligations[i].property, 1, 0);
        assert_no_properties(host->verdict.pending);
        for (unsigned review = 5; review <= 300; review++) {
            see_review(host, 0); /* it is reported once */
            assert_no_properties(properties_or(host->verdict.breached, host->verdict.pending));
        }
        host_free(host);
    }
}

static void a_fault_gives_every_obligation_the_whole_time_again(void **state)
{
    (void)state;
    for (unsigned i = 0; i < OBLIGATIONS; i++) {
        struct oracle_host *host = obligations[i].prepare();
        see_three_reviews(host);
        see_review(host, REVIEW_DISTURBED);
        see_three_reviews(host);
        see_review(host, 0);
        expect_breach(host, obligations[i].property, 1, 0);
        host_free(host);
    }
}

static void the_end_of_a_run_adds_no_review(void **state)
{
    (void)state;
    for (unsigned i = 0; i < OBLIGATIONS; i++) {
        struct oracle_host *host = obligations[i].prepare();
        see_three_reviews(host);
        see_review(host, REVIEW_LAST);
        expect_no_breach(host);
        assert_properties(host->verdict.pending, PROPERTIES(obligations[i].property));
        host_free(host);
    }
}

static void the_end_of_a_run_repeats_no_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_lagging_replica();
    see_three_reviews(host);
    see_review(host, 0);
    expect_breach(host, PROPERTY_REDUNDANCY_RETURNS, 1, 0);
    see_review(host, REVIEW_LAST);
    assert_no_properties(host->verdict.breached);
    host_free(host);
}

static void a_backlog_excuses_a_queue_that_has_a_leader(void **state)
{
    (void)state;
    for (unsigned i = 0; i < OBLIGATIONS; i++) {
        struct oracle_host *host = obligations[i].prepare();
        see_three_reviews(host);
        see_review(host, REVIEW_BUSY);
        if (obligations[i].property == PROPERTY_LEADER_RETURNS)
            expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
        else
            see_three_reviews(host);
        host_free(host);
    }
}

static void a_fault_of_clients_excuses_only_their_own_obligations(void **state)
{
    (void)state;
    const uint8_t flags[] = {REVIEW_PRODUCERS, REVIEW_CONSUMERS};
    const enum property excused[] = {PROPERTY_ANSWERED, PROPERTY_DELIVERED};
    for (unsigned i = 0; i < OBLIGATIONS; i++)
        for (unsigned client = 0; client < 2; client++) {
            struct oracle_host *host = obligations[i].prepare();
            see_three_reviews(host);
            see_review(host, flags[client]);
            if (obligations[i].property == excused[client])
                see_three_reviews(host);
            else
                expect_breach(host, obligations[i].property, 1, 0);
            host_free(host);
        }
}

/* ---- progress ---- */

static void a_queue_that_answers_some_publishes_is_slow_not_stuck(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_three_reviews(host);
    see_confirmed_on(host, 1, ALL);
    see_review(host, 0);
    see_three_reviews(host);
    see_review(host, 0);
    expect_breach(host, PROPERTY_ANSWERED, 1, 0);
    host_free(host);
}

static void a_queue_that_delivers_some_messages_is_slow_not_stuck(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_waiting_message();
    see_three_reviews(host);
    see_attempted(host, APP, 1);
    see_message_delivered(host, HELPER, 1, host_message(APP, 1));
    see_review(host, 0);
    see_three_reviews(host);
    see_review(host, 0);
    expect_breach(host, PROPERTY_DELIVERED, 1, 0);
    host_free(host);
}

static void a_replica_that_receives_messages_is_catching_up(void **state)
{
    (void)state;
    const enum observation_kind kinds[] = {OBSERVE_APPENDED, OBSERVE_DISCARDED};
    for (unsigned i = 0; i < 4; i++) {
        struct oracle_host *host = cluster_with_a_lagging_replica();
        see_three_reviews(host);
        see_node(host, i < 2 ? N2 : N3, kinds[i % 2], 1, 64);
        see_review(host, 0);
        if (i < 2) /* N2 is in sync: its messages are new ones */
            expect_breach(host, PROPERTY_REDUNDANCY_RETURNS, 1, 0);
        else
            see_three_reviews(host);
        host_free(host);
    }
}

/* ---- when an obligation is open ---- */

static void an_obligation_that_was_met_starts_anew(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_without_a_leader();
    see_three_reviews(host);
    see_primary(host, N1, 1, ALL);
    see_review(host, 0);
    see_role(host, N1, ROLE_SEEKING, 1, 0);
    see_three_reviews(host);
    see_review(host, 0);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

/* Only n3 is in sync. A cut between n1 and n3 leaves two groups, and the review is about the other one. */
static void any_group_that_can_elect_owes_a_leader(void **state)
{
    (void)state;
    for (int reported = 0; reported < 2; reported++) {
        struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
        see_primary(host, N3, 1, SET(N3));
        see_role(host, N3, ROLE_SEEKING, 1, 0);
        struct observation group = wire_observation(WIRE_GROUP, 0);
        wire_nodes_encode(&group, reported ? SET(N2, N3) : SET(N1, N2));
        for (unsigned i = 0; i < 4; i++) {
            host_observe(host, group);
            see_review_of(host, SET(N1, N2), REVIEW_PARTIAL);
        }
        assert_int_equal(properties_has(host->verdict.breached, PROPERTY_LEADER_RETURNS), reported);
        host_free(host);
    }
}

static void each_review_tests_the_queues_that_rest(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader();
    see_review(host, 0);
    struct property_set tested = host->verdict.exercised;
    assert_true(properties_any(tested));
    see_review(host, 0);
    assert_properties(host->verdict.exercised, tested);
    host_free(host);
}

static void publishes_must_be_answered_while_a_replica_is_away(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    for (unsigned i = 0; i < 4; i++)
        see_review_of(host, SET(N1, N2), 0);
    expect_breach(host, PROPERTY_SERVES, 1, 0);
    assert_false(properties_has(host->exercised, PROPERTY_REDUNDANCY_RETURNS));
    host_free(host);
}

static void a_producer_that_connects_again_still_waits(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_review_of(host, SET(N1, N2), 0);
    see_lost(host, WEB);
    for (unsigned i = 0; i < 5; i++)
        see_review_of(host, SET(N1, N2), 0);
    expect_no_breach(host);
    see_review_of(host, SET(N1, N2), 0);
    expect_breach(host, PROPERTY_SERVES, 1, 0);
    host_free(host);
}

static void a_producer_that_gave_up_waits_no_more(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_review(host, 0);
    see_lost(host, WEB);
    host_observe(host, (struct observation){.kind = OBSERVE_ABANDONED, .actor = WEB, .message = host_message(WEB, 1)});
    for (unsigned i = 0; i < 8; i++)
        see_review(host, 0);
    expect_held(host, PROPERTY_ANSWERED);
    host_free(host);
}

static void without_a_leader_only_the_leader_is_missing(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_role(host, N1, ROLE_SEEKING, 1, 0);
    see_three_reviews(host);
    assert_properties(host->verdict.pending, PROPERTIES(PROPERTY_LEADER_RETURNS));
    see_review(host, 0);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

static void a_queue_on_one_node_has_no_leader_and_no_replicas(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_review(host, 0);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    expect_untested(host, PROPERTY_REDUNDANCY_RETURNS);
    expect_held(host, PROPERTY_SERVES);
    host_free(host);
}

static void a_confirm_that_needs_one_backup_waits_for_it(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ONE);
    host->queues[ORDERS].replicas = SET(N1, N2);
    host_open_session(host, 10);
    see_primary(host, N1, 1, SET(N1));
    see_opened(host, WEB, 2 * N1);
    see_sent(host, WEB, 1);
    for (unsigned i = 0; i < 4; i++)
        see_review_of(host, SET(N1, N3), 0);
    expect_held(host, PROPERTY_SERVES);
    host_free(host);
}

static void a_leader_must_return_while_a_majority_works_together(void **state)
{
    (void)state;
    const uint16_t sets[] = {SET(N2), SET(N2, N3)};
    for (unsigned i = 0; i < 2; i++) {
        struct oracle_host *host = cluster_with_a_leader(); /* N1, which does not reach the others */
        for (unsigned review = 0; review < 4; review++)
            see_review_of(host, sets[i], 0);
        if (i == 0)
            expect_untested(host, PROPERTY_LEADER_RETURNS);
        else
            expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
        host_free(host);
    }
}

static void a_consumer_that_holds_its_prefetch_waits_for_no_message(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_waiting_message();
    see_confirmed_on(host, 3, ALL);
    see_delivered(host, WORKER, 2, 2);
    for (unsigned i = 0; i < 5; i++)
        see_review(host, 0);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_consumer_without_a_limit_always_waits_for_messages(void **state)
{
    (void)state;
    for (uint8_t auto_ack = 0; auto_ack < 2; auto_ack++) {
        struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
        host_client(host, WORKER)->auto_ack = auto_ack;
        host_client(host, WORKER)->prefetch = 0;
        host_open_session(host, 10);
        see_primary(host, N1, 1, ALL);
        see_opened(host, WORKER, 2 * N1);
        see_confirmed_on(host, 1, ALL);
        see_three_reviews(host);
        see_review(host, 0);
        expect_breach(host, PROPERTY_DELIVERED, 1, 0);
        host_free(host);
    }
}

static void a_consumer_without_a_connection_waits_for_no_message(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 2; i++) {
        struct oracle_host *host = cluster_with_a_waiting_message();
        see_opened(host, STRAY, 2 * N1); /* of another queue */
        see_lost(host, WORKER);
        if (i == 1)
            see_opened(host, WORKER, 2 * N3); /* which the others do not reach */
        for (unsigned review = 0; review < 5; review++)
            see_review_of(host, SET(N1, N2), 0);
        expect_held(host, PROPERTY_DELIVERED);
        host_free(host);
    }
}

static void a_consumer_of_a_leader_that_was_cut_off_must_find_the_new_one(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader();
    see_opened(host, WORKER, 2 * N3);
    see_confirmed_on(host, 1, ALL);
    for (unsigned i = 0; i < 7; i++)
        see_review_of(host, SET(N1, N2), 0);
    expect_no_breach(host);
    see_review_of(host, SET(N1, N2), 0);
    expect_breach(host, PROPERTY_DELIVERED, 1, 0);
    host_free(host);
}

static void a_message_with_a_consumer_does_not_wait(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader();
    see_opened(host, WORKER, 2 * N1);
    see_confirmed_on(host, 1, ALL);
    see_delivered(host, WORKER, 1, 1);
    for (unsigned i = 0; i < 6; i++)
        see_review(host, 0);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void a_message_waits_for_consumers_of_its_own_queue_at_its_leader(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_PRIMARY);
    host_client(host, APP)->queue = LOGS;
    host_open_session(host, 10);
    see_primary(host, N1, 1, ALL);
    see_opened(host, WORKER, 2 * N1);
    see_confirmed_on(host, 1, SET(N2)); /* its leader does not have it */
    struct message message = host_message(APP, 1);
    message.route = LOGS;
    host_observe(host, (struct observation){.kind = OBSERVE_APPENDED, .actor = N1, .message = message});
    host_observe(host, (struct observation){.kind = OBSERVE_ANSWERED, .actor = APP, .message = message});
    for (unsigned i = 0; i < 5; i++)
        see_review(host, 0);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

static void an_unconfirmed_message_may_wait(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader();
    see_opened(host, WORKER, 2 * N1);
    see_attempted(host, WEB, 1);
    see_copy(host, N1, 1);
    for (unsigned i = 0; i < 5; i++)
        see_review(host, 0);
    expect_held(host, PROPERTY_DELIVERED);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_obligation_that_four_reviews_find_open_is_a_breach),
        cmocka_unit_test(a_fault_gives_every_obligation_the_whole_time_again),
        cmocka_unit_test(the_end_of_a_run_adds_no_review),
        cmocka_unit_test(the_end_of_a_run_repeats_no_breach),
        cmocka_unit_test(a_backlog_excuses_a_queue_that_has_a_leader),
        cmocka_unit_test(a_fault_of_clients_excuses_only_their_own_obligations),
        cmocka_unit_test(a_queue_that_answers_some_publishes_is_slow_not_stuck),
        cmocka_unit_test(a_queue_that_delivers_some_messages_is_slow_not_stuck),
        cmocka_unit_test(a_replica_that_receives_messages_is_catching_up),
        cmocka_unit_test(an_obligation_that_was_met_starts_anew),
        cmocka_unit_test(any_group_that_can_elect_owes_a_leader),
        cmocka_unit_test(each_review_tests_the_queues_that_rest),
        cmocka_unit_test(publishes_must_be_answered_while_a_replica_is_away),
        cmocka_unit_test(a_producer_that_connects_again_still_waits),
        cmocka_unit_test(a_producer_that_gave_up_waits_no_more),
        cmocka_unit_test(without_a_leader_only_the_leader_is_missing),
        cmocka_unit_test(a_queue_on_one_node_has_no_leader_and_no_replicas),
        cmocka_unit_test(a_confirm_that_needs_one_backup_waits_for_it),
        cmocka_unit_test(a_leader_must_return_while_a_majority_works_together),
        cmocka_unit_test(a_consumer_that_holds_its_prefetch_waits_for_no_message),
        cmocka_unit_test(a_consumer_without_a_limit_always_waits_for_messages),
        cmocka_unit_test(a_consumer_without_a_connection_waits_for_no_message),
        cmocka_unit_test(a_consumer_of_a_leader_that_was_cut_off_must_find_the_new_one),
        cmocka_unit_test(a_message_with_a_consumer_does_not_wait),
        cmocka_unit_test(a_message_waits_for_consumers_of_its_own_queue_at_its_leader),
        cmocka_unit_test(an_unconfirmed_message_may_wait),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
