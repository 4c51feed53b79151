/* Damaged logs: which losses stay violations, and which reports a node owes. */
#include "tests/models/oracle/cluster.h"

/* N1 leads, and N1 and N2 have the confirmed message 1. Only the first queue is on these nodes. */
static struct oracle_host *replicas_new(enum confirm_after confirm_after, uint16_t in_sync)
{
    struct oracle_host *host = cluster_prepare(confirm_after);
    host->config.damages = 1;
    host->config.tracks_log = 0;
    host->config.queues = 1;
    host_client(host, STRAY)->queue = ORDERS;
    host->config.promised = PROPERTIES(PROPERTY_RECOVERY);
    host->queues[ORDERS].promised = PROPERTIES(PROPERTY_DURABILITY, PROPERTY_LEADER_RETURNS);
    host_open_session(host, 100);
    see_primary(host, N1, 1, in_sync);
    see_confirmed_on(host, 1, SET(N1, N2));
    return host;
}

static void see(struct oracle_host *host, uint16_t node, int kind)
{
    host_observe(host, (struct observation){.kind = (uint8_t)kind, .actor = node});
}

static void see_damaged(struct oracle_host *host, uint16_t node)
{
    host_observe(host, (struct observation){.kind = OBSERVE_CRASHED, .actor = node, .tag = CRASH_DAMAGED});
}

static void see_discarded(struct oracle_host *host, uint16_t node)
{
    see(host, node, OBSERVE_STARTED);
    see(host, node, OBSERVE_DAMAGE_FOUND);
    see(host, node, OBSERVE_RECOVERY_DONE);
}

static void expect_violation(struct oracle_host *host, enum property property, enum mismatch_kind kind)
{
    assert_properties(host->verdict.violated, PROPERTIES(property));
    assert_int_equal(verdict_mismatch(&host->verdict, property, true).kind, kind);
    host_free(host);
}

static void expect_permitted_loss(const struct oracle_host *host)
{
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_DURABILITY));
    assert_no_properties(host->verdict.violated);
}

static void one_damaged_disk_excuses_no_loss_of_a_quorum_queue(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_damaged(host, N1);
    expect_no_breach(host);
    see_copy_discarded(host, N2, 1);
    expect_violation(host, PROPERTY_DURABILITY, MISMATCH_NO_COPY);
}

static void a_repaired_replica_excuses_nothing_any_more(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_damaged(host, N1);
    see_discarded(host, N1);
    see(host, N1, OBSERVE_REPAIRED);
    see_damaged(host, N2);
    expect_violation(host, PROPERTY_DURABILITY, MISMATCH_NO_COPY);
}

static void a_majority_of_damaged_disks_permits_a_loss_only_with_a_report(void **state)
{
    (void)state;
    for (int reports = 0; reports < 2; reports++) {
        struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
        see_damaged(host, N1);
        see_node_crashed(host, N2, 64);
        see(host, N2, OBSERVE_DAMAGED);
        expect_permitted_loss(host);
        see_discarded(host, N1);
        see_discarded(host, N2);
        see(host, N1, OBSERVE_REPAIRED);
        if (reports)
            see(host, N2, OBSERVE_LOSS);
        see(host, N2, OBSERVE_REPAIRED);
        assert_properties(host->verdict.violated, reports ? PROPERTIES_NONE : PROPERTIES(PROPERTY_RECOVERY));
        host_free(host);
    }
}

static void a_passive_queue_is_exposed_when_its_confirms_guarantee_no_sound_copy(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_ALL, SET(N1));
    see_damaged(host, N1);
    expect_permitted_loss(host);
    see_discarded(host, N1);
    see_quiet(host);
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_SILENT_LOSS);

    host = replicas_new(CONFIRM_AFTER_ALL, SET(N1, N2));
    see_damaged(host, N1);
    see_copy_discarded(host, N2, 1);
    expect_violation(host, PROPERTY_DURABILITY, MISMATCH_NO_COPY);
}

static void a_quorum_queue_with_one_damaged_disk_must_not_report_a_loss(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_damaged(host, N2);
    see_discarded(host, N2);
    see(host, N2, OBSERVE_LOSS);
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_FALSE_LOSS);
}

static void a_repair_must_end_while_all_nodes_work(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_damaged(host, N2);
    see_discarded(host, N2);
    for (int review = 0; review < 10; review++)
        host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .position = SET(N1, N2)});
    expect_no_breach(host);
    for (int review = 0; review < 5; review++)
        host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .position = SET(N1, N2, N3)});
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_NO_REPAIR);
}

static void a_node_reports_exactly_the_logs_that_are_damaged(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_damaged(host, N2);
    see(host, N2, OBSERVE_RECOVERY_DONE);
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_DAMAGE_MISSED);

    host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see_node_crashed(host, N2, 64);
    see(host, N2, OBSERVE_DAMAGE_FOUND);
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_NO_DAMAGE);
}

static void each_unreplicated_queue_of_a_damaged_log_reports_its_loss(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_RECOVERY));
    host->config.damages = 1;
    host_open_session(host, 100);
    see_damaged(host, N1);
    see(host, N1, OBSERVE_LOSS);
    see(host, N1, OBSERVE_DAMAGE_FOUND);
    assert_int_equal(host->verdict.violation.route, LOGS);
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_SILENT_LOSS);
}

static void a_node_must_stop_after_a_disk_error(void **state)
{
    (void)state;
    struct oracle_host *host = replicas_new(CONFIRM_AFTER_MAJORITY, SET(N1, N2, N3));
    see(host, N1, OBSERVE_DISK_FAILED);
    expect_held(host, PROPERTY_RECOVERY);
    host_observe(host, (struct observation){.kind = OBSERVE_DISK_FAILED, .actor = N2, .value = 1});
    expect_violation(host, PROPERTY_RECOVERY, MISMATCH_GOES_ON);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_damaged_disk_excuses_no_loss_of_a_quorum_queue),
        cmocka_unit_test(a_repaired_replica_excuses_nothing_any_more),
        cmocka_unit_test(a_majority_of_damaged_disks_permits_a_loss_only_with_a_report),
        cmocka_unit_test(a_passive_queue_is_exposed_when_its_confirms_guarantee_no_sound_copy),
        cmocka_unit_test(a_quorum_queue_with_one_damaged_disk_must_not_report_a_loss),
        cmocka_unit_test(a_repair_must_end_while_all_nodes_work),
        cmocka_unit_test(a_node_reports_exactly_the_logs_that_are_damaged),
        cmocka_unit_test(each_unreplicated_queue_of_a_damaged_log_reports_its_loss),
        cmocka_unit_test(a_node_must_stop_after_a_disk_error),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
