/* Replicas agree: with `confirm-after: all`, each member of the in-sync set holds every confirmed message. At rest,
 * all members hold the same messages, with every value of confirm-after. */
#include "tests/models/oracle/cluster.h"

/* ---- while the queue works ---- */

static void a_confirmed_message_that_every_member_holds_is_right(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N1, N2)); /* N3 is no member */
    expect_held(host, PROPERTY_REPLICAS_AGREE);
    host_free(host);
}

static void a_member_that_lacks_a_confirmed_message_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2));
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 1);
    see_primary(host, N1, 1, SET(N1, N2, N3)); /* it is reported once */
    assert_no_properties(host->verdict.breached);
    host_free(host);
}

static void a_replica_that_becomes_a_member_must_hold_every_confirmed_message(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2));
    for (uint64_t i = 1; i <= 3; i++)
        see_confirmed_on(host, i, SET(N1, N2));
    see_copy(host, N3, 2);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 2, 1);
    host_free(host);
}

static void a_settled_message_need_not_be_held_everywhere(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_acked(host, WORKER, 1, 1, 0);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    expect_held(host, PROPERTY_REPLICAS_AGREE);
    host_free(host);
}

static void an_unconfirmed_message_need_not_be_held_everywhere(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1));
    see_attempted(host, WEB, 1);
    see_copy(host, N1, 1);
    see_primary(host, N1, 1, SET(N1, N2));
    expect_no_breach(host);
    host_free(host);
}

static void replicas_that_all_lack_a_lost_message_agree(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void replicas_may_lag_when_confirms_do_not_wait_for_all(void **state)
{
    (void)state;
    for (unsigned after = CONFIRM_AFTER_PRIMARY; after <= CONFIRM_AFTER_ONE; after++) {
        struct oracle_host *host = cluster_new(after);
        see_primary(host, N1, 1, SET(N1, N2, N3));
        see_confirmed_on(host, 1, SET(N1, N2));
        expect_no_breach(host);
        host_free(host);
    }
}

static void replicas_may_lag_when_consumers_acknowledge_automatically(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
    host->queues[ORDERS].auto_ack = 1;
    host_open_session(host, 10);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2)); /* N3 may have settled it already */
    expect_no_breach(host);
    host_free(host);
}

/* ---- at rest ---- */

/* An unconfirmed message: `delivered` and `durability` require nothing of it. */
static struct oracle_host *cluster_with_copies_on(uint16_t nodes)
{
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2));
    see_attempted(host, WEB, 1);
    for (uint16_t node = N1; node <= N3; node++)
        if ((nodes >> node & 1) != 0)
            see_copy(host, node, 1);
    return host;
}

/* N3 is up to date, or `redundancy-returns` would be broken, too. */
static void see_rest(struct oracle_host *host)
{
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_quiet(host);
}

static void an_empty_queue_at_rest_puts_its_replicas_to_the_test(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ONE);
    see_rest(host);
    expect_held(host, PROPERTY_REPLICAS_AGREE);
    host_free(host);
}

static void members_that_hold_the_same_messages_at_rest_agree(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_copies_on(SET(N1, N2, N3));
    see_rest(host);
    expect_no_breach(host);
    host_free(host);
}

static void a_member_that_holds_more_or_less_than_its_primary_at_rest_is_a_breach(void **state)
{
    (void)state;
    const uint16_t sets[] = {SET(N1), SET(N2), SET(N1, N2), SET(N2, N3)};
    for (unsigned i = 0; i < 4; i++) {
        struct oracle_host *host = cluster_with_copies_on(sets[i]);
        see_rest(host);
        expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 1);
        see_rest(host); /* it is reported once */
        assert_no_properties(host->verdict.breached);
        host_free(host);
    }
}

static void a_member_with_a_second_copy_at_rest_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_copies_on(SET(N1, N2, N3));
    see_copy(host, N2, 1);
    see_rest(host);
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 1);
    host_free(host);
}

static void a_settled_message_that_a_backup_keeps_at_rest_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_copies_on(SET(N1, N2, N3));
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_copy_discarded(host, N3, 1);
    see_rest(host);
    expect_breach(host, PROPERTY_REPLICAS_AGREE, 1, 1);
    host_free(host);
}

static void a_replica_outside_the_in_sync_set_may_differ(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_PRIMARY);
    host->queues[ORDERS].catch_up = 0; /* so that N3 may stay away */
    host_open_session(host, 10);
    see_primary(host, N1, 1, SET(N1, N2));
    see_attempted(host, WEB, 1);
    see_copy(host, N1, 1);
    see_copy(host, N2, 1);
    see_quiet(host);
    expect_no_breach(host);
    host_free(host);
}

static void at_the_end_of_a_run_the_members_of_a_quiet_queue_are_equal(void **state)
{
    (void)state;
    for (int quiet = 0; quiet < 2; quiet++) {
        struct oracle_host *host = cluster_with_copies_on(SET(N1, N3));
        see_primary(host, N1, 1, SET(N1, N2, N3));
        for (uint8_t last = 0; last < 2; last++) {
            if (last && !quiet)
                see_answered(host, 1, 0);
            host_observe(host, (struct observation){.kind = OBSERVE_REVIEW,
                                                    .flags = last ? REVIEW_LAST : 0,
                                                    .position = SET(N1, N2, N3)});
        }
        assert_int_equal(properties_has(host->verdict.breached, PROPERTY_REPLICAS_AGREE), quiet);
        host_free(host);
    }
}

static void at_the_end_of_a_run_a_member_of_a_raft_group_can_be_catching_up(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 2, SET(N1, N3));
    for (uint8_t last = 0; last < 2; last++) {
        if (last)
            see_copy(host, N2, 1); /* it receives messages that it has lost */
        host_observe(host, (struct observation){
                               .kind = OBSERVE_REVIEW, .flags = last ? REVIEW_LAST : 0, .position = SET(N1, N2, N3)});
    }
    expect_no_breach(host);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_confirmed_message_that_every_member_holds_is_right),
        cmocka_unit_test(a_member_that_lacks_a_confirmed_message_is_a_breach),
        cmocka_unit_test(a_replica_that_becomes_a_member_must_hold_every_confirmed_message),
        cmocka_unit_test(a_settled_message_need_not_be_held_everywhere),
        cmocka_unit_test(an_unconfirmed_message_need_not_be_held_everywhere),
        cmocka_unit_test(replicas_that_all_lack_a_lost_message_agree),
        cmocka_unit_test(replicas_may_lag_when_confirms_do_not_wait_for_all),
        cmocka_unit_test(replicas_may_lag_when_consumers_acknowledge_automatically),
        cmocka_unit_test(an_empty_queue_at_rest_puts_its_replicas_to_the_test),
        cmocka_unit_test(members_that_hold_the_same_messages_at_rest_agree),
        cmocka_unit_test(a_member_that_holds_more_or_less_than_its_primary_at_rest_is_a_breach),
        cmocka_unit_test(a_member_with_a_second_copy_at_rest_is_a_breach),
        cmocka_unit_test(a_settled_message_that_a_backup_keeps_at_rest_is_a_breach),
        cmocka_unit_test(a_replica_outside_the_in_sync_set_may_differ),
        cmocka_unit_test(at_the_end_of_a_run_the_members_of_a_quiet_queue_are_equal),
        cmocka_unit_test(at_the_end_of_a_run_a_member_of_a_raft_group_can_be_catching_up),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
