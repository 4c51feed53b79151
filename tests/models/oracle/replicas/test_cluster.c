/* A replicated queue: one leader for each epoch, and confirmed messages at nodes that may serve them. */
#include "tests/models/oracle/cluster.h"

/* ---- single-leader ---- */

static void each_epoch_may_have_its_leader(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_primary(host, N1, 1, SET(N1, N2));
    see_primary(host, N2, 2, SET(N2, N3));
    expect_held(host, PROPERTY_SINGLE_LEADER);
    host_free(host);
}

static void two_leaders_in_one_epoch_are_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N2, 2, SET(N2));
    see_primary(host, N3, 2, SET(N3));
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void an_in_sync_set_committed_in_an_old_epoch_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_primary(host, N2, 2, SET(N2, N3));
    see_primary(host, N1, 1, SET(N1));
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_set_proposed_before_its_epoch_ended_may_be_committed_later(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_proposed(host, N1, 1, SET(N1, N2));
    see_primary(host, N2, 2, SET(N2, N3));
    see_primary(host, N1, 1, SET(N1, N2));
    expect_held(host, PROPERTY_SINGLE_LEADER);
    see_proposed(host, N1, 1, SET(N1));
    see_primary(host, N1, 1, SET(N1));
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_leader_elected_before_its_epoch_ended_may_start_later(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_role(host, N1, ROLE_ELECT, 2, SET(N1, N2));
    see_primary(host, N3, 3, SET(N2, N3));
    see_primary(host, N1, 2, SET(N1, N2));
    expect_held(host, PROPERTY_SINGLE_LEADER);
    see_role(host, N2, ROLE_ELECT, 2, SET(N2));
    see_primary(host, N2, 2, SET(N2));
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_leader_that_paused_may_resume_once_in_its_old_epoch(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_role(host, N1, ROLE_SEEKING, 1, SET(N1, N2, N3));
    see_primary(host, N2, 2, SET(N2, N3));
    see_primary(host, N1, 1, SET(N1, N2, N3));
    expect_held(host, PROPERTY_SINGLE_LEADER);
    see_primary(host, N1, 1, SET(N1));
    expect_breach(host, PROPERTY_SINGLE_LEADER, 1, 0);
    host_free(host);
}

static void a_backup_in_an_old_epoch_is_no_breach(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 2, SET(N1));
    see_role(host, N2, ROLE_BACKUP, 1, 0);
    expect_held(host, PROPERTY_SINGLE_LEADER);
    host_free(host);
}

/* ---- durability ---- */

static void a_message_that_only_the_deposed_leader_holds_is_lost(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1));
    expect_held(host, PROPERTY_DURABILITY);
    see_primary(host, N2, 2, SET(N2, N3));
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_message_that_a_member_of_the_new_set_holds_is_safe(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N3));
    see_primary(host, N2, 2, SET(N2, N3));
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_set_committed_late_does_not_replace_the_newest_one(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N2));
    see_proposed(host, N1, 1, SET(N1));
    see_primary(host, N2, 2, SET(N2));
    see_primary(host, N1, 1, SET(N1));
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_node_that_discards_one_of_two_copies_still_holds_the_message(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1));
    see_confirmed_on(host, 1, SET(N1));
    see_copy(host, N1, 1);
    see_copy_discarded(host, N1, 1);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N1, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_copy_that_a_node_never_had_cannot_leave_it(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N2));
    see_copy_discarded(host, N1, 1);
    see_copy_discarded(host, N2, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_message_discarded_by_the_last_member_that_holds_it_is_lost(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N1, N2, N3));
    see_copy_discarded(host, N1, 1);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N2, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_lost_message_is_reported_once(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1));
    see_primary(host, N2, 2, SET(N2, N3));
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    see_primary(host, N2, 2, SET(N2));
    assert_no_properties(host->verdict.breached);
    see_copy_discarded(host, N1, 1);
    assert_no_properties(host->verdict.breached);
    host_free(host);
}

static void a_message_confirmed_by_a_deposed_leader_is_lost(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_primary(host, N2, 2, SET(N2, N3));
    see_confirmed_on(host, 1, SET(N1));
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_message_delivered_by_a_quorum_queue_must_stay_on_a_majority(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_attempted(host, WEB, 1);
    see_copy(host, N1, 1);
    see_copy(host, N2, 1);
    see_delivered(host, WORKER, 1, 1);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N2, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void an_unconfirmed_message_delivered_by_another_queue_may_be_lost(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_ALL);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_attempted(host, WEB, 1);
    see_copy(host, N1, 1);
    see_delivered(host, WORKER, 1, 1);
    see_copy_discarded(host, N1, 1);
    expect_no_breach(host);
    host_free(host);
}

static void a_quorum_queue_keeps_a_message_on_one_disk_if_another_was_lost(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_node_crashed(host, N2, 0);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N1, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_disk_with_a_new_copy_counts_like_the_others(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_node_crashed(host, N2, 0);
    see_copy(host, N2, 1);
    see_copy_discarded(host, N2, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void see_discarded_in_repair(struct oracle_host *host, uint16_t node)
{
    host_observe(host, (struct observation){.kind = OBSERVE_DISCARDED,
                                            .flags = FRAME_MORE,
                                            .actor = node,
                                            .position = 96,
                                            .message = host_message(WEB, 1)});
}

static void a_repair_may_begin_again_while_another_disk_has_the_message(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_node_crashed(host, N2, 0);
    see_copy(host, N2, 1);
    see_discarded_in_repair(host, N2);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N1, 1);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_repair_is_no_excuse_for_a_node_that_has_its_disk(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_MAJORITY);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_discarded_in_repair(host, N2);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_confirm_needs_the_least_number_of_replicas(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
    host->queues[ORDERS].min_in_sync = 2;
    host_open_session(host, 100);
    see_primary(host, N1, 1, SET(N1, N2, N3));
    see_primary(host, N1, 1, SET(N1));
    see_confirmed_on(host, 1, SET(N1, N2));
    expect_held(host, PROPERTY_DURABILITY);
    see_confirmed_on(host, 2, SET(N1));
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_epoch_may_have_its_leader),
        cmocka_unit_test(two_leaders_in_one_epoch_are_a_breach),
        cmocka_unit_test(an_in_sync_set_committed_in_an_old_epoch_is_a_breach),
        cmocka_unit_test(a_set_proposed_before_its_epoch_ended_may_be_committed_later),
        cmocka_unit_test(a_leader_elected_before_its_epoch_ended_may_start_later),
        cmocka_unit_test(a_leader_that_paused_may_resume_once_in_its_old_epoch),
        cmocka_unit_test(a_backup_in_an_old_epoch_is_no_breach),
        cmocka_unit_test(a_message_that_only_the_deposed_leader_holds_is_lost),
        cmocka_unit_test(a_message_that_a_member_of_the_new_set_holds_is_safe),
        cmocka_unit_test(a_set_committed_late_does_not_replace_the_newest_one),
        cmocka_unit_test(a_node_that_discards_one_of_two_copies_still_holds_the_message),
        cmocka_unit_test(a_copy_that_a_node_never_had_cannot_leave_it),
        cmocka_unit_test(a_message_discarded_by_the_last_member_that_holds_it_is_lost),
        cmocka_unit_test(a_lost_message_is_reported_once),
        cmocka_unit_test(a_message_confirmed_by_a_deposed_leader_is_lost),
        cmocka_unit_test(a_message_delivered_by_a_quorum_queue_must_stay_on_a_majority),
        cmocka_unit_test(an_unconfirmed_message_delivered_by_another_queue_may_be_lost),
        cmocka_unit_test(a_quorum_queue_keeps_a_message_on_one_disk_if_another_was_lost),
        cmocka_unit_test(a_disk_with_a_new_copy_counts_like_the_others),
        cmocka_unit_test(a_repair_may_begin_again_while_another_disk_has_the_message),
        cmocka_unit_test(a_repair_is_no_excuse_for_a_node_that_has_its_disk),
        cmocka_unit_test(a_confirm_needs_the_least_number_of_replicas),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
