/* The safety properties of the audit: causes of redeliveries, publishes that enter once, and votes. */
#include "audit_host.h"

static struct oracle_host *worker_holds_a_message(struct oracle_host *prepared)
{
    struct oracle_host *host = audit_open(prepared);
    see_enqueued(host, 1);
    see_handed(host, WORKER, 1);
    return host;
}

static void nothing(struct oracle_host *host)
{
    (void)host;
}

static void acknowledged(struct oracle_host *host)
{
    see_consumed(host, WORKER, 1, 0);
}

static void rejected(struct oracle_host *host)
{
    see_consumed(host, WORKER, 1, FRAME_NEGATIVE);
}

static void requeued(struct oracle_host *host)
{
    see_consumed(host, WORKER, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
}

static void disconnected(struct oracle_host *host)
{
    see_wire(host, N2, WORKER, WIRE_LOST, 0);
}

static void node_crashed(struct oracle_host *host)
{
    see_node_crashed(host, N2, 64);
}

static void node_cut_off(struct oracle_host *host)
{
    see_wire(host, N1, N2, WIRE_LOST, 0);
    see_wire(host, N1, N2, WIRE_OPENED, 0);
}

static void published_again(struct oracle_host *host)
{
    see_published(host, WEB, 1);
}

static void settled_without_n3(struct oracle_host *host)
{
    acknowledged(host);
    see_operation(host, SET(N1, N2), OBSERVE_SETTLED, 2, 1);
}

static void n3_elected(struct oracle_host *host)
{
    see_node_crashed(host, N1, 128);
    see_wire(host, N2, N1, WIRE_LOST, 0);
    see_wire(host, N3, N1, WIRE_LOST, 0);
    see_role(host, N2, ROLE_BACKUP, 2, ALL);
    see_primary(host, N3, 2, ALL);
}

typedef void (*happening)(struct oracle_host *host);

static struct property_set broken_by_a_redelivery_after(happening first, happening second)
{
    struct oracle_host *host = worker_holds_a_message(audit_prepare());
    first(host);
    second(host);
    expect_held(host, PROPERTY_REDELIVERY_CAUSE);
    see_handed(host, HELPER, 1);
    struct property_set broken = host->verdict.breached;
    host_free(host);
    return broken;
}

static void each_permitted_cause_allows_a_redelivery(void **state)
{
    (void)state;
    assert_no_properties(broken_by_a_redelivery_after(requeued, nothing));
    assert_no_properties(broken_by_a_redelivery_after(disconnected, nothing));
    assert_no_properties(broken_by_a_redelivery_after(acknowledged, node_crashed));
    assert_no_properties(broken_by_a_redelivery_after(node_cut_off, nothing));
    assert_no_properties(broken_by_a_redelivery_after(published_again, nothing));
}

static void a_held_or_settled_message_is_not_delivered_again(void **state)
{
    (void)state;
    assert_properties(broken_by_a_redelivery_after(nothing, nothing), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
    assert_properties(broken_by_a_redelivery_after(rejected, nothing), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
    assert_properties(broken_by_a_redelivery_after(acknowledged, disconnected), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
    assert_properties(broken_by_a_redelivery_after(settled_without_n3, nothing), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
}

static void an_election_alone_is_no_cause(void **state)
{
    (void)state;
    assert_properties(broken_by_a_redelivery_after(nothing, n3_elected), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
    assert_properties(broken_by_a_redelivery_after(acknowledged, n3_elected), PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
    assert_properties(broken_by_a_redelivery_after(settled_without_n3, n3_elected),
                      PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
}

static void a_cause_allows_one_redelivery(void **state)
{
    (void)state;
    struct oracle_host *host = worker_holds_a_message(audit_prepare());
    requeued(host);
    see_handed(host, HELPER, 1);
    see_handed(host, WORKER, 1);
    expect_breach(host, PROPERTY_REDELIVERY_CAUSE, 1, 1);
    host_free(host);
}

static struct property_set broken_by_a_count_after(happening cause, uint32_t failures)
{
    struct oracle_host *host = audit_prepare();
    properties_join(&host->queues[ORDERS].promised, PROPERTIES(PROPERTY_DELIVERY_LIMIT));
    cause(worker_holds_a_message(host));
    see_handed_failed(host, HELPER, 1, failures);
    struct property_set broken = host->verdict.breached;
    host_free(host);
    return broken;
}

static void exactly_the_failed_deliveries_count_towards_the_limit(void **state)
{
    (void)state;
    assert_no_properties(broken_by_a_count_after(requeued, 1));
    assert_properties(broken_by_a_count_after(requeued, 0), PROPERTIES(PROPERTY_DELIVERY_LIMIT));
    assert_properties(broken_by_a_count_after(disconnected, 0), PROPERTIES(PROPERTY_DELIVERY_LIMIT));
    assert_no_properties(broken_by_a_count_after(node_cut_off, 0));
    assert_properties(broken_by_a_count_after(node_cut_off, 1), PROPERTIES(PROPERTY_DELIVERY_LIMIT));
}

static void consumer_of_the_leader_lost(struct oracle_host *host)
{
    node_cut_off(host);
    see_wire(host, N1, HELPER, WIRE_OPENED, 0);
    see_wire(host, N1, HELPER, WIRE_LOST, 0);
}

static void a_delivery_can_fail_while_it_waits_for_its_commit(void **state)
{
    (void)state;
    assert_no_properties(broken_by_a_count_after(consumer_of_the_leader_lost, 1));
}

static void only_a_repeated_publish_enters_twice(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    published_again(host);
    see_operation(host, ALL, OBSERVE_APPENDED, 2, 1);
    see_enqueued(host, 3);
    expect_held(host, PROPERTY_ENQUEUED_ONCE);
    see_connected(host, WEB, N1);
    see_operation(host, SET(N1), OBSERVE_APPENDED, 4, 3);
    expect_breach(host, PROPERTY_ENQUEUED_ONCE, 1, 3);
    host_free(host);
}

static void publishes_overtake_each_other_only_on_two_connections(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_published(host, WEB, 1);
    see_connected(host, WEB, N2);
    see_published(host, WEB, 2);
    see_published(host, WEB, 3);
    see_operation(host, ALL, OBSERVE_APPENDED, 1, 3);
    see_operation(host, ALL, OBSERVE_APPENDED, 2, 1);
    see_published(host, WEB, 4);
    see_operation(host, ALL, OBSERVE_APPENDED, 3, 4);
    see_operation(host, SET(N1), OBSERVE_APPENDED, 4, 2);
    expect_breach(host, PROPERTY_ENQUEUED_ONCE, 1, 2);
    host_free(host);
}

static void a_copy_must_leave_a_replica_with_the_messages_of_its_leader(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    see_operation(host, SET(N1, N2), OBSERVE_APPENDED, 2, 2);
    see_operation(host, SET(N1, N2), OBSERVE_APPENDED, 3, 3);
    see_copy(host, N3, 3);
    see_operation(host, SET(N3), OBSERVE_PLACED, 3, 0);
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 2);
    host_free(host);
}

static void a_restarted_replica_must_have_the_messages_of_the_position_that_it_reports(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    for (uint64_t sequence = 1; sequence <= 3; sequence++)
        see_enqueued(host, sequence);
    node_crashed(host);
    see_node(host, N2, OBSERVE_RECOVERED, 1, 64);
    see_wire(host, N2, N1, WIRE_POSITION, UINT64_C(1) << 32 | 1);
    see_wire(host, N2, N1, WIRE_POSITION, UINT64_C(1) << 32 | 2);
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 0);
    host_free(host);
}

static void a_node_votes_for_one_candidate_in_a_term(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_wire(host, N2, N1, WIRE_VOTE, 2);
    see_wire(host, N2, N3, WIRE_VOTE, 3);
    see_wire(host, N2, N3, WIRE_VOTE, 3);
    see_wire(host, N2, N1, WIRE_VOTE, 3);
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_restarted_node_remembers_the_term_of_its_vote(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_wire(host, N2, N3, WIRE_VOTE, 2);
    node_crashed(host);
    see_role(host, N2, ROLE_SEEKING, 1, ALL);
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_torn_end_that_stays_in_the_log_breaks_recovery(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_crashed(host, 64);
    see_started(host);
    host_observe(host, (struct observation){.kind = OBSERVE_RECOVERY_DONE, .actor = N1, .position = 64, .tag = 1});
    expect_breach(host, PROPERTY_RECOVERY, 1, 0);
    host_free(host);
}

static void a_verdict_tells_a_violation_from_a_permitted_loss(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_bind(host);
    host->queues[LOGS].promised = PROPERTIES(PROPERTY_DURABILITY);
    host_open_session(host, 10);
    struct observation logged = {.kind = OBSERVE_APPENDED, .queue = LOGS, .message = host_message(WEB, 1)};
    logged.message.route = LOGS;
    host_observe(host, logged);
    see_confirmed(host, 1, 0);
    see_crashed(host, 64);
    expect_breach(host, PROPERTY_DURABILITY, 2, 1);
    assert_int_equal(host->verdict.violations, 1);
    assert_int_equal(host->verdict.violation.route, LOGS);
    assert_int_equal(host->verdict.message.route, ORDERS);
    host_free(host);
}

static void a_node_cancels_a_consumer_only_when_it_has_lost_the_leader(void **state)
{
    (void)state;
    for (int lost = 0; lost < 2; lost++) {
        struct oracle_host *host = audit_prepare();
        host->queues[ORDERS].confirm_after = CONFIRM_AFTER_ALL;
        host->queues[ORDERS].forwards = 1;
        audit_open(host);
        see_wire(host, lost ? N2 : N3, N1, WIRE_LOST, 0);
        see_primary(host, N1, 1, lost ? SET(N1, N3) : SET(N1, N2));
        see_wire(host, N2, WORKER, WIRE_CANCEL, 0);
        assert_properties(host->verdict.breached, lost ? PROPERTIES_NONE : PROPERTIES(PROPERTY_REDELIVERY_CAUSE));
        host_free(host);
    }
}

static void a_delivery_of_a_dead_leader_that_had_given_the_node_up_may_be_repeated(void **state)
{
    (void)state;
    struct oracle_host *host = audit_open(audit_prepare());
    see_enqueued(host, 1);
    see_wire(host, N1, N2, WIRE_LOST, 0);
    see_node_crashed(host, N1, 128);
    see_handed(host, WORKER, 1);
    n3_elected(host);
    see_handed(host, HELPER, 1);
    expect_held(host, PROPERTY_REDELIVERY_CAUSE);
    host_free(host);
}

/* N3 leads term 2 of a passive queue. N2 has entered this term in `role` before the worker connects to it. */
static struct oracle_host *worker_connects_to(enum broker_role role)
{
    struct oracle_host *host = audit_prepare();
    host->queues[ORDERS].confirm_after = CONFIRM_AFTER_ALL;
    host->queues[ORDERS].forwards = 1;
    see_enqueued(audit_open(host), 1);
    see_role(host, N1, ROLE_SEEKING, 2, ALL);
    see_role(host, N3, ROLE_PRIMARY, 2, ALL);
    see_role(host, N2, ROLE_SEEKING, 2, ALL);
    see_role(host, N2, role, 2, ALL);
    see_wire(host, N2, WORKER, WIRE_OPENED, 0);
    return host;
}

static void a_node_may_cancel_a_consumer_that_came_before_it_followed_the_new_leader(void **state)
{
    (void)state;
    for (int follows = 0; follows < 2; follows++) {
        struct oracle_host *host = worker_connects_to(follows ? ROLE_BACKUP : ROLE_SEEKING);
        see_role(host, N2, ROLE_BACKUP, 2, ALL);
        see_wire(host, N2, WORKER, WIRE_CANCEL, 0);
        assert_properties(host->verdict.breached, follows ? PROPERTIES(PROPERTY_REDELIVERY_CAUSE) : PROPERTIES_NONE);
        host_free(host);
    }
}

static void a_node_may_pass_on_old_deliveries_until_it_follows_the_new_leader(void **state)
{
    (void)state;
    for (int follows = 0; follows < 2; follows++) {
        struct oracle_host *host = worker_connects_to(follows ? ROLE_BACKUP : ROLE_SEEKING);
        see_handed(host, WORKER, 1);
        see_handed(host, HELPER, 1);
        assert_properties(host->verdict.breached, follows ? PROPERTIES(PROPERTY_REDELIVERY_CAUSE) : PROPERTIES_NONE);
        host_free(host);
    }
}

static void a_reject_need_not_count_if_its_node_did_not_follow_the_new_leader_yet(void **state)
{
    (void)state;
    for (int follows = 0; follows < 2; follows++) {
        struct oracle_host *host = audit_prepare();
        properties_join(&host->queues[ORDERS].promised, PROPERTIES(PROPERTY_DELIVERY_LIMIT));
        see_enqueued(audit_open(host), 1);
        see_role(host, N2, follows ? ROLE_BACKUP : ROLE_SEEKING, 2, ALL);
        see_primary(host, N3, 2, ALL);
        see_handed(host, WORKER, 1);
        requeued(host);
        see_role(host, N2, ROLE_BACKUP, 2, ALL);
        see_handed(host, HELPER, 1);
        assert_properties(host->verdict.breached, follows ? PROPERTIES(PROPERTY_DELIVERY_LIMIT) : PROPERTIES_NONE);
        host_free(host);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_permitted_cause_allows_a_redelivery),
        cmocka_unit_test(a_held_or_settled_message_is_not_delivered_again),
        cmocka_unit_test(an_election_alone_is_no_cause),
        cmocka_unit_test(a_cause_allows_one_redelivery),
        cmocka_unit_test(exactly_the_failed_deliveries_count_towards_the_limit),
        cmocka_unit_test(a_delivery_can_fail_while_it_waits_for_its_commit),
        cmocka_unit_test(only_a_repeated_publish_enters_twice),
        cmocka_unit_test(publishes_overtake_each_other_only_on_two_connections),
        cmocka_unit_test(a_copy_must_leave_a_replica_with_the_messages_of_its_leader),
        cmocka_unit_test(a_restarted_replica_must_have_the_messages_of_the_position_that_it_reports),
        cmocka_unit_test(a_node_votes_for_one_candidate_in_a_term),
        cmocka_unit_test(a_restarted_node_remembers_the_term_of_its_vote),
        cmocka_unit_test(a_torn_end_that_stays_in_the_log_breaks_recovery),
        cmocka_unit_test(a_verdict_tells_a_violation_from_a_permitted_loss),
        cmocka_unit_test(a_node_cancels_a_consumer_only_when_it_has_lost_the_leader),
        cmocka_unit_test(a_delivery_of_a_dead_leader_that_had_given_the_node_up_may_be_repeated),
        cmocka_unit_test(a_node_may_cancel_a_consumer_that_came_before_it_followed_the_new_leader),
        cmocka_unit_test(a_node_may_pass_on_old_deliveries_until_it_follows_the_new_leader),
        cmocka_unit_test(a_reject_need_not_count_if_its_node_did_not_follow_the_new_leader_yet),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
