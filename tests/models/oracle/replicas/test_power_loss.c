/* Power losses: the end of a log disappears, with the copies and the settlements that it recorded. The next boot
 * must find exactly the copies that are left: with fewer, `durability` is broken; with more, `recovery`, or
 * `settled-stays-settled` if a consumer had settled the message. */
#include "tests/models/oracle/cluster.h"

/* Message 1 lies safely at the beginning of the log, so that its end is never 0. */
static struct oracle_host *host_with_a_log(void)
{
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_synced(host, 64);
    return host;
}

static void see_boot(struct oracle_host *host, const uint64_t *sequences, size_t count, uint64_t log_end)
{
    see_started(host);
    for (size_t i = 0; i < count; i++)
        see_recovered(host, sequences[i], log_end);
    see_recovery_done(host, log_end, REFUSE_NOTHING);
}
#define SEE_BOOT(host, log_end, ...)                                                                                   \
    see_boot(host, (uint64_t[]){__VA_ARGS__}, sizeof((uint64_t[]){__VA_ARGS__}) / sizeof(uint64_t), log_end)

/* ---- copies ---- */

static void a_copy_behind_the_last_fsync_can_be_lost(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_confirmed(host, 2, 128);
    see_crashed(host, 64);
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

static void a_power_loss_can_take_a_copy_that_a_killed_process_left(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_confirmed(host, 2, 128);
    see_crashed(host, 128);
    SEE_BOOT(host, 128, 1, 2);
    expect_no_breach(host);
    see_crashed(host, 64);
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

static void a_copy_that_was_cut_off_must_not_be_recovered(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_attempted(host, WEB, 2);
    see_appended(host, 2, 128);
    see_crashed(host, 64);
    see_recovered(host, 2, 64);
    expect_breach(host, PROPERTY_RECOVERY, 1, 2);
    host_free(host);
}

static void a_copy_behind_the_last_fsync_may_survive(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_confirmed(host, 2, 128);
    see_crashed(host, 128);
    SEE_BOOT(host, 128, 1, 2);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_copy_that_only_memory_held_must_not_be_recovered(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_attempted(host, WEB, 2);
    see_appended(host, 2, 0);
    see_crashed(host, 64);
    see_recovered(host, 2, 64);
    expect_breach(host, PROPERTY_RECOVERY, 1, 2);
    host_free(host);
}

static void a_message_with_one_copy_must_not_be_recovered_twice(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_crashed(host, 64);
    see_recovered(host, 1, 64);
    expect_held(host, PROPERTY_DURABILITY);
    see_recovered(host, 1, 64);
    expect_breach(host, PROPERTY_RECOVERY, 1, 1);
    host_free(host);
}

/* ---- settlements ---- */

static void a_settlement_on_the_disk_stays_settled(void **state)
{
    (void)state;
    for (unsigned synced = 0; synced < 2; synced++) { /* without an fsync it may survive, too */
        struct oracle_host *host = host_with_a_log();
        see_acked(host, WORKER, 1, 1, 0);
        see_settled(host, 1, 96);
        if (synced)
            see_synced(host, 96);
        see_crashed(host, 96);
        see_recovered(host, 1, 96);
        expect_breach(host, PROPERTY_SETTLED_STAYS_SETTLED, 1, 1);
        see_crashed(host, 96);
        see_recovered(host, 1, 96); /* the log has it now */
        assert_no_properties(host->verdict.breached);
        host_free(host);
    }
}

static void a_settlement_that_was_cut_off_brings_its_message_back(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_crashed(host, 64);
    SEE_BOOT(host, 64, 1);
    expect_held(host, PROPERTY_SETTLED_STAYS_SETTLED);
    host_free(host);
}

static void a_message_that_returned_can_be_settled_for_good(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_crashed(host, 64);
    SEE_BOOT(host, 64, 1);
    see_settled(host, 1, 96);
    see_crashed(host, 96);
    expect_no_breach(host);
    see_recovered(host, 1, 96);
    expect_breach(host, PROPERTY_SETTLED_STAYS_SETTLED, 1, 1);
    host_free(host);
}

static void a_message_that_came_and_left_behind_the_last_fsync_is_gone(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_confirmed(host, 2, 128);
    see_acked(host, WORKER, 1, 2, 0);
    see_settled(host, 2, 160);
    see_crashed(host, 64);
    expect_no_breach(host);
    see_recovered(host, 2, 64);
    expect_breach(host, PROPERTY_SETTLED_STAYS_SETTLED, 1, 2);
    host_free(host);
}

static void a_discarded_copy_returns_when_its_record_was_cut_off(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N2, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_copy_discarded(host, N1, 1);
    see_crashed(host, 64);
    SEE_BOOT(host, 64, 1);
    see_copy_discarded(host, N2, 1); /* N1 holds it */
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

/* ---- fsyncs ---- */

static void an_fsync_covers_only_the_records_before_its_position(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_confirmed(host, 2, 128);
    see_confirmed(host, 3, 192);
    see_synced(host, 128);
    see_crashed(host, 128);
    expect_breach(host, PROPERTY_DURABILITY, 1, 3);
    host_free(host);
}

static void records_before_the_last_fsync_take_no_room(void **state)
{
    (void)state;
    for (uint8_t tracks_log = 0; tracks_log < 2; tracks_log++) { /* without power losses no record does */
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host->config.tracks_log = tracks_log;
        host_open_session(host, 10);
        for (uint64_t i = 1; i <= 1000; i++) {
            see_confirmed(host, i, 96 * i - 32);
            see_acked(host, WORKER, i, i, 0);
            see_settled(host, i, 96 * i);
            if (tracks_log)
                see_synced(host, 96 * i - 32); /* the settlement waits for the next one */
            assert_false(host->full);
        }
        host_free(host);
    }
}

static void each_node_has_a_log_of_its_own(void **state)
{
    (void)state;
    struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
    see_primary(host, N1, 1, SET(N1, N2));
    see_confirmed_on(host, 1, SET(N1, N2));
    see_confirmed_on(host, 2, SET(N1, N2));
    see_synced(host, 128); /* of N1 */
    see_node_crashed(host, N2, 64);
    see_copy_discarded(host, N1, 1);
    expect_held(host, PROPERTY_DURABILITY);
    see_copy_discarded(host, N1, 2);
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

/* ---- lost disks ---- */

static void a_lost_disk_loses_every_message(void **state)
{
    (void)state;
    for (uint8_t tracks_log = 0; tracks_log < 2; tracks_log++) {
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host->config.tracks_log = tracks_log;
        host_open_session(host, 10);
        see_confirmed(host, 1, 64);
        see_confirmed(host, 2, 128);
        if (tracks_log)
            see_synced(host, 128);
        see_crashed(host, 0);
        expect_breach(host, PROPERTY_DURABILITY, 2, 1);
        host_free(host);
    }
}

static void a_settlement_on_a_lost_disk_does_not_bring_its_message_back(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_log();
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_crashed(host, 0);
    expect_no_breach(host);
    see_recovered(host, 1, 0);
    expect_breach(host, PROPERTY_SETTLED_STAYS_SETTLED, 1, 1);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_copy_behind_the_last_fsync_can_be_lost),
        cmocka_unit_test(a_power_loss_can_take_a_copy_that_a_killed_process_left),
        cmocka_unit_test(a_copy_that_was_cut_off_must_not_be_recovered),
        cmocka_unit_test(a_copy_behind_the_last_fsync_may_survive),
        cmocka_unit_test(a_copy_that_only_memory_held_must_not_be_recovered),
        cmocka_unit_test(a_message_with_one_copy_must_not_be_recovered_twice),
        cmocka_unit_test(a_settlement_on_the_disk_stays_settled),
        cmocka_unit_test(a_settlement_that_was_cut_off_brings_its_message_back),
        cmocka_unit_test(a_message_that_returned_can_be_settled_for_good),
        cmocka_unit_test(a_message_that_came_and_left_behind_the_last_fsync_is_gone),
        cmocka_unit_test(a_discarded_copy_returns_when_its_record_was_cut_off),
        cmocka_unit_test(an_fsync_covers_only_the_records_before_its_position),
        cmocka_unit_test(records_before_the_last_fsync_take_no_room),
        cmocka_unit_test(each_node_has_a_log_of_its_own),
        cmocka_unit_test(a_lost_disk_loses_every_message),
        cmocka_unit_test(a_settlement_on_a_lost_disk_does_not_bring_its_message_back),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
