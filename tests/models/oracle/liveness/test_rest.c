/* Liveness of a replicated queue at rest, in states in which only faults and time-outs can still happen:
 * leader-returns, serves, redundancy-returns. test_answers.c judges single nodes. */
#include "tests/models/oracle/cluster.h"

/* A node's time-out is pending. */
static void see_rest_before_a_timeout(struct oracle_host *host)
{
    host_observe(host, (struct observation){.kind = OBSERVE_QUIET, .value = 1});
}

/* N1 led it, and every replica was in sync. */
static struct oracle_host *cluster_with_a_leader(enum confirm_after confirm_after)
{
    struct oracle_host *host = cluster_new(confirm_after);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    return host;
}

/* ---- leader-returns ---- */

static void a_queue_with_a_leader_holds(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_quiet(host);
    expect_held(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

static void a_queue_without_a_leader_at_rest_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2)); /* only a leader can add N3 */
    see_role(host, N1, ROLE_SEEKING, 1, 0);
    see_quiet(host);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

static void a_first_leader_must_be_elected_too(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_crashed(host, 64);
    see_quiet(host);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

static void the_other_nodes_must_replace_a_crashed_leader(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_crashed(host, 64);
    see_quiet(host);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

static void a_minority_need_not_elect_a_leader(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_crashed(host, 64);
    see_node_crashed(host, N2, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

static void a_pending_timeout_may_still_start_an_election(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_crashed(host, 64);
    see_rest_before_a_timeout(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

static void only_a_member_of_the_in_sync_set_can_be_elected(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1));
    see_crashed(host, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

static void a_proposed_set_may_or_may_not_have_been_committed(void **state)
{
    (void)state;
    const uint16_t sets[][2] = {{SET(N1), SET(N1, N2)}, {SET(N1, N2), SET(N1)}};
    for (unsigned i = 0; i < 2; i++) {
        struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
        see_primary(host, N1, 1, sets[i][0]);
        see_proposed(host, N1, 1, sets[i][1]);
        see_crashed(host, 64);
        see_quiet(host);
        expect_untested(host, PROPERTY_LEADER_RETURNS);
        host_free(host);
    }
}

static void a_proposal_of_an_older_leader_does_not_replace_a_newer_one(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_role(host, N2, ROLE_ELECT, 2, SET(N2));
    see_proposed(host, N1, 1, SET(N1, N3));
    see_node_crashed(host, N2, 64);
    see_role(host, N1, ROLE_BACKUP, 2, SET(N2));
    see_quiet(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

/* With five nodes a majority can lack two members, and with them the only two copies of a message. */
static void a_leader_that_resumes_withdraws_no_proposal(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_proposed(host, N1, 1, SET(N1));
    see_role(host, N1, ROLE_SEEKING, 1, SET(N1, N2, N3));
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_crashed(host, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    host_free(host);
}

static void a_node_that_lost_its_log_cannot_vote_before_it_met_all_others(void **state)
{
    (void)state;
    for (uint64_t log_end = 0; log_end <= 64; log_end += 64) {
        struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
        see_node_crashed(host, N2, log_end);
        host_observe(host, (struct observation){.kind = OBSERVE_STARTED, .actor = N2});
        see_crashed(host, 64);
        see_quiet(host);
        if (log_end == 0)
            expect_untested(host, PROPERTY_LEADER_RETURNS);
        else
            expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
        host_free(host);
    }
}

static void with_confirms_after_one_backup_all_members_but_one_must_take_part(void **state)
{
    (void)state;
    for (unsigned after = CONFIRM_AFTER_PRIMARY; after <= CONFIRM_AFTER_ALL; after++) {
        struct oracle_config config = {.nodes = 5, .queues = 1, .actors = 5};
        struct oracle_queue queue = {
            .replicas = 31, .replication = REPLICATION_PASSIVE, .confirm_after = (uint8_t)after, .elected = 1};
        struct oracle_host host = {.config = config, .block_bytes = oracle_block_bytes(&config, 1)};
        host.oracle = host_reserve(host.block_bytes);
        oracle_init(host.oracle, &config, &queue, NULL, host.block_bytes);
        see_primary(&host, N1, 1, 31);
        see_crashed(&host, 64);
        see_quiet(&host);
        assert_properties(host.verdict.breached, PROPERTIES(PROPERTY_LEADER_RETURNS));
        see_node_crashed(&host, N2, 64);
        see_quiet(&host);
        assert_properties(host.verdict.breached,
                          after == CONFIRM_AFTER_ONE ? PROPERTIES_NONE : PROPERTIES(PROPERTY_LEADER_RETURNS));
        host_release(host.oracle, host.block_bytes);
    }
}

static void without_elections_a_leader_must_return_once_all_nodes_work(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
    host->queues[ORDERS].elected = 0;
    host_open_session(host, 10);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_crashed(host, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_LEADER_RETURNS);
    see_started(host);
    see_recovery_done(host, 64, REFUSE_NOTHING);
    see_quiet(host);
    expect_breach(host, PROPERTY_LEADER_RETURNS, 1, 0);
    host_free(host);
}

/* ---- serves ---- */

static struct oracle_host *cluster_with_an_unanswered_publish(void)
{
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_opened(host, WEB, 2 * N1);
    see_sent(host, WEB, 1);
    return host;
}

static void a_publish_must_be_answered_while_a_replica_is_down(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_breach(host, PROPERTY_SERVES, 1, 0);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
}

static void a_pending_timeout_may_still_drop_a_replica_that_never_connected(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_node_crashed(host, N3, 64);
    see_rest_before_a_timeout(host);
    expect_untested(host, PROPERTY_SERVES);
    host_free(host);
}

static void a_leader_alone_cannot_drop_the_other_replicas(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish(); /* N1 has not noticed that it is alone */
    see_node_crashed(host, N2, 64);
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_SERVES);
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
    see_node_crashed(host, N2, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_SERVES);
    host_free(host);
}

static void a_confirm_that_needs_replicas_in_sync_waits_for_them(void **state)
{
    (void)state;
    for (uint8_t needed = 2; needed <= 3; needed++) {
        struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
        host->queues[ORDERS].min_in_sync = needed;
        host_open_session(host, 10);
        see_primary(host, N1, 1, SET(N1, N2));
        see_opened(host, WEB, 2 * N1);
        see_sent(host, WEB, 1);
        see_node_crashed(host, N3, 64);
        see_quiet(host);
        if (needed == 2)
            expect_breach(host, PROPERTY_SERVES, 1, 0);
        else
            expect_untested(host, PROPERTY_SERVES);
        host_free(host);
    }
}

static void an_answered_publish_holds_while_a_replica_is_down(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_answer(host, WEB, 1, 0);
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_held(host, PROPERTY_SERVES);
    expect_untested(host, PROPERTY_ANSWERED);
    host_free(host);
}

static void a_publish_to_a_node_that_is_down_needs_no_answer(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_opened(host, WEB, 2 * N3);
    see_sent(host, WEB, 1);
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_held(host, PROPERTY_SERVES);
    host_free(host);
}

static void with_all_replicas_up_an_unanswered_publish_breaks_answered(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_quiet(host);
    expect_breach(host, PROPERTY_ANSWERED, 1, 0);
    host_free(host);
}

static void without_a_leader_no_publish_is_answered(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_an_unanswered_publish();
    see_role(host, N1, ROLE_SEEKING, 1, 0);
    see_rest_before_a_timeout(host);
    expect_untested(host, PROPERTY_SERVES);
    expect_untested(host, PROPERTY_ANSWERED);
    host_free(host);
}

/* ---- redundancy-returns ---- */

static void a_replica_that_stays_out_of_sync_at_rest_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_quiet(host);
    expect_held(host, PROPERTY_REDUNDANCY_RETURNS);
    see_primary(host, N1, 1, SET(N1, N2));
    see_quiet(host);
    expect_breach(host, PROPERTY_REDUNDANCY_RETURNS, 1, 0);
    host_free(host);
}

static void a_replica_that_is_down_may_be_out_of_sync(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2));
    see_node_crashed(host, N3, 64);
    see_quiet(host);
    expect_untested(host, PROPERTY_REDUNDANCY_RETURNS);
    host_free(host);
}

static void a_replica_may_be_out_of_sync_while_a_timeout_is_pending(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_with_a_leader(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2));
    see_rest_before_a_timeout(host);
    expect_untested(host, PROPERTY_REDUNDANCY_RETURNS);
    host_free(host);
}

static void without_catch_up_a_replica_may_stay_out_of_sync(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
    host->queues[ORDERS].catch_up = 0;
    host_open_session(host, 10);
    see_primary(host, N1, 1, SET(N1, N2));
    see_quiet(host);
    expect_no_breach(host);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_queue_with_a_leader_holds),
        cmocka_unit_test(a_queue_without_a_leader_at_rest_is_a_breach),
        cmocka_unit_test(a_first_leader_must_be_elected_too),
        cmocka_unit_test(the_other_nodes_must_replace_a_crashed_leader),
        cmocka_unit_test(a_minority_need_not_elect_a_leader),
        cmocka_unit_test(a_pending_timeout_may_still_start_an_election),
        cmocka_unit_test(only_a_member_of_the_in_sync_set_can_be_elected),
        cmocka_unit_test(a_proposed_set_may_or_may_not_have_been_committed),
        cmocka_unit_test(a_proposal_of_an_older_leader_does_not_replace_a_newer_one),
        cmocka_unit_test(a_leader_that_resumes_withdraws_no_proposal),
        cmocka_unit_test(a_node_that_lost_its_log_cannot_vote_before_it_met_all_others),
        cmocka_unit_test(with_confirms_after_one_backup_all_members_but_one_must_take_part),
        cmocka_unit_test(without_elections_a_leader_must_return_once_all_nodes_work),
        cmocka_unit_test(a_publish_must_be_answered_while_a_replica_is_down),
        cmocka_unit_test(a_pending_timeout_may_still_drop_a_replica_that_never_connected),
        cmocka_unit_test(a_leader_alone_cannot_drop_the_other_replicas),
        cmocka_unit_test(a_confirm_that_needs_one_backup_waits_for_it),
        cmocka_unit_test(a_confirm_that_needs_replicas_in_sync_waits_for_them),
        cmocka_unit_test(an_answered_publish_holds_while_a_replica_is_down),
        cmocka_unit_test(a_publish_to_a_node_that_is_down_needs_no_answer),
        cmocka_unit_test(with_all_replicas_up_an_unanswered_publish_breaks_answered),
        cmocka_unit_test(without_a_leader_no_publish_is_answered),
        cmocka_unit_test(a_replica_that_stays_out_of_sync_at_rest_is_a_breach),
        cmocka_unit_test(a_replica_that_is_down_may_be_out_of_sync),
        cmocka_unit_test(a_replica_may_be_out_of_sync_while_a_timeout_is_pending),
        cmocka_unit_test(without_catch_up_a_replica_may_stay_out_of_sync),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
