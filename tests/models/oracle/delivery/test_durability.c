/* Durability: histories that keep every confirmed message, and the smallest ones that lose one. */
#include "tests/models/oracle/oracle_host.h"

static uint32_t units_in_use(const struct oracle_host *host)
{
    const struct arena *block = (const struct arena *)host->oracle;
    return block->top - block->freed_units;
}

/* ---- answers ---- */

static void a_confirmed_message_that_a_node_holds_is_safe(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_confirm_of_a_message_that_no_node_took_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_answered(host, 1, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
}

static void a_rejected_publish_may_be_lost(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_answered(host, 1, FRAME_NEGATIVE);
    see_crashed(host, 0);
    expect_untested(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_confirmed_message_without_a_queue_need_not_be_held(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    struct observation seen = {.kind = OBSERVE_ANSWERED, .actor = WEB, .message = host_message(WEB, 1)};
    seen.message.route = QUEUES;
    host_observe(host, seen);
    expect_untested(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_confirm_that_arrives_after_the_acknowledgement_requires_nothing(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_answered(host, 1, 0);
    see_crashed(host, 0);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

/* ---- settlements ---- */

static void messages_of_unknown_producers_are_ignored(void **state)
{
    (void)state;
    const enum observation_kind kinds[] = {OBSERVE_APPENDED, OBSERVE_SETTLED, OBSERVE_RECOVERED};
    struct oracle_host *host = host_new();
    uint32_t units = units_in_use(host);
    see_crashed(host, 64);
    for (unsigned i = 0; i < 3; i++)
        host_observe(host, (struct observation){
                               .kind = (uint8_t)kinds[i], .actor = N1, .position = 64, .message = host_message(N2, 1)});
    expect_no_breach(host);
    assert_int_equal(units_in_use(host), units);
    host_free(host);
}

static void an_acknowledged_message_may_leave_its_node(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_acked(host, WORKER, 1, 1, 0);
    see_settled(host, 1, 96);
    see_crashed(host, 96);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_message_that_leaves_its_node_without_an_acknowledgement_is_lost(void **state)
{
    (void)state;
    const enum observation_kind ways[] = {OBSERVE_SETTLED, OBSERVE_DROPPED, OBSERVE_DISCARDED};
    for (unsigned i = 0; i < 3; i++) {
        struct oracle_host *host = host_new();
        see_confirmed(host, 1, 64);
        see_node(host, N1, ways[i], 1, 96);
        expect_breach(host, PROPERTY_DURABILITY, 1, 1);
        host_free(host);
    }
}

static void a_rejection_without_requeue_settles_a_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE);
    see_node(host, N1, OBSERVE_DROPPED, 1, 96);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_rejection_with_requeue_does_not_settle_it(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_acked(host, WORKER, 1, 1, FRAME_NEGATIVE | FRAME_REQUEUE);
    see_node(host, N1, OBSERVE_DROPPED, 1, 96);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_settled_message_takes_no_room_once_its_last_copy_is_gone(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    uint32_t units = 0;
    for (uint64_t i = 1; i <= 3; i++) {
        see_confirmed(host, i, 64 * i);
        see_appended(host, i, 64 * i);
        see_acked(host, WORKER, i, i, 0);
        see_settled(host, i, 64 * i);
        see_settled(host, i, 64 * i);
        see_synced(host, 64 * i);
        units = i == 1 ? units_in_use(host) : units;
        assert_int_equal(units_in_use(host), units);
    }
    host_free(host);
}

/* ---- crashes ---- */

static void a_crash_that_keeps_the_whole_record_loses_nothing(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_crashed(host, 64);
    expect_held(host, PROPERTY_DURABILITY);
    assert_true(properties_has(host->verdict.exercised, PROPERTY_DURABILITY)); /* by the crash itself */
    host_free(host);
}

static void a_crash_that_cuts_off_confirmed_records_loses_each_of_them(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    for (uint64_t i = 1; i <= 5; i++)
        see_confirmed(host, i, 64 * i);
    see_crashed(host, 64 * 3 - 32);
    expect_breach(host, PROPERTY_DURABILITY, 3, 3);
    assert_int_equal(host->verdict.message.producer, WEB);
    host_free(host);
}

static void a_crash_loses_a_confirmed_message_that_only_memory_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 0);
    see_crashed(host, 4096);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void an_unconfirmed_message_may_be_lost(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    uint32_t units = units_in_use(host);
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_crashed(host, 0);
    expect_untested(host, PROPERTY_DURABILITY);
    assert_int_equal(units_in_use(host), units);
    host_free(host);
}

static void a_confirm_read_after_the_crash_that_lost_its_message_is_a_breach(void **state)
{
    (void)state;
    for (uint64_t position = 0; position <= 64; position += 64) {
        struct oracle_host *host = host_new();
        see_attempted(host, WEB, 1);
        see_appended(host, 1, position);
        see_crashed(host, 0);
        see_answered(host, 1, 0);
        expect_breach(host, PROPERTY_DURABILITY, 1, 1);
        host_free(host);
    }
}

static void a_crash_loses_a_message_only_once(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_crashed(host, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    see_crashed(host, 0);
    assert_no_properties(host->verdict.breached);
    host_free(host);
}

static void one_copy_on_the_disk_is_enough(void **state)
{
    (void)state;
    for (uint64_t other = 0; other <= 128; other += 128) { /* in memory, or behind the end of the log */
        struct oracle_host *host = host_new();
        see_confirmed(host, 1, 64);
        see_appended(host, 1, other);
        see_crashed(host, 64);
        expect_held(host, PROPERTY_DURABILITY);
        host_free(host);
    }
}

static void a_message_taken_again_after_a_crash_must_not_be_dropped(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 0);
    see_crashed(host, 0);
    see_appended(host, 1, 0);
    see_answered(host, 1, 0);
    expect_held(host, PROPERTY_DURABILITY);
    see_node(host, N1, OBSERVE_DROPPED, 1, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void unconfirmed_messages_lost_in_many_crashes_take_no_room(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_open_session(host, 10);
    for (uint64_t i = 1; i <= 1000; i++) {
        see_attempted(host, WEB, i);
        see_appended(host, i, i % 2 == 0 ? 0 : 64);
        see_crashed(host, 0);
        assert_false(host->full);
    }
    host_free(host);
}

/* ---- boots ---- */

static void confirmed_messages_lost_in_many_crashes_take_no_room(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_open_session(host, 10);
    for (uint64_t i = 1; i <= 1000; i++) {
        see_confirmed(host, i, 0);
        see_crashed(host, 0);
        assert_int_equal(host->verdict.breaches, 1);
        assert_false(host->full);
    }
    host_free(host);
}

static void a_boot_that_recovers_every_message_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    for (unsigned i = 0; i < 2; i++) {
        see_crashed(host, 64);
        see_started(host);
        see_recovered(host, 1, 64);
        see_recovery_done(host, 64, REFUSE_NOTHING);
    }
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_message_that_a_boot_does_not_recover_is_lost_when_the_boot_ends(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_confirmed(host, 2, 128);
    see_crashed(host, 128);
    see_started(host);
    see_recovered(host, 1, 64);
    expect_held(host, PROPERTY_DURABILITY);
    see_recovery_done(host, 128, REFUSE_NOTHING);
    expect_breach(host, PROPERTY_DURABILITY, 1, 2);
    host_free(host);
}

static void every_boot_must_recover_the_message_again(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_crashed(host, 64);
    see_recovered(host, 1, 64);
    see_recovery_done(host, 64, REFUSE_NOTHING);
    see_crashed(host, 64);
    see_recovery_done(host, 64, REFUSE_NOTHING);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_boot_need_not_recover_all_copies_of_a_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_appended(host, 1, 128);
    see_crashed(host, 128);
    see_recovered(host, 1, 64);
    see_recovery_done(host, 128, REFUSE_NOTHING);
    expect_held(host, PROPERTY_DURABILITY);
    see_node(host, N1, OBSERVE_DROPPED, 1, 160); /* the only one left */
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_boot_need_not_recover_an_unconfirmed_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_crashed(host, 64);
    see_recovery_done(host, 64, REFUSE_NOTHING);
    expect_untested(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_boot_that_refuses_its_log_loses_no_message(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_crashed(host, 64);
    see_started(host);
    see_recovery_done(host, 64, REFUSE_CORRUPT);
    expect_breach(host, PROPERTY_RECOVERY, 1, 0);
    host_free(host);
}

static void a_message_taken_during_a_boot_need_not_be_recovered_by_it(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_crashed(host, 0);
    see_started(host);
    see_confirmed(host, 1, 64);
    see_recovery_done(host, 0, REFUSE_NOTHING);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_moved_record_may_be_recovered_from_its_new_place(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_node(host, N1, OBSERVE_MOVED, 1, 256);
    see_crashed(host, 256);
    see_started(host);
    see_recovered(host, 1, 256);
    see_recovery_done(host, 256, REFUSE_NOTHING);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_confirmed_message_that_a_node_holds_is_safe),
        cmocka_unit_test(a_confirm_of_a_message_that_no_node_took_is_a_breach),
        cmocka_unit_test(a_rejected_publish_may_be_lost),
        cmocka_unit_test(a_confirmed_message_without_a_queue_need_not_be_held),
        cmocka_unit_test(a_confirm_that_arrives_after_the_acknowledgement_requires_nothing),
        cmocka_unit_test(messages_of_unknown_producers_are_ignored),
        cmocka_unit_test(an_acknowledged_message_may_leave_its_node),
        cmocka_unit_test(a_message_that_leaves_its_node_without_an_acknowledgement_is_lost),
        cmocka_unit_test(a_rejection_without_requeue_settles_a_message),
        cmocka_unit_test(a_rejection_with_requeue_does_not_settle_it),
        cmocka_unit_test(a_settled_message_takes_no_room_once_its_last_copy_is_gone),
        cmocka_unit_test(a_crash_that_keeps_the_whole_record_loses_nothing),
        cmocka_unit_test(a_crash_that_cuts_off_confirmed_records_loses_each_of_them),
        cmocka_unit_test(a_crash_loses_a_confirmed_message_that_only_memory_holds),
        cmocka_unit_test(an_unconfirmed_message_may_be_lost),
        cmocka_unit_test(a_confirm_read_after_the_crash_that_lost_its_message_is_a_breach),
        cmocka_unit_test(a_crash_loses_a_message_only_once),
        cmocka_unit_test(one_copy_on_the_disk_is_enough),
        cmocka_unit_test(a_message_taken_again_after_a_crash_must_not_be_dropped),
        cmocka_unit_test(unconfirmed_messages_lost_in_many_crashes_take_no_room),
        cmocka_unit_test(confirmed_messages_lost_in_many_crashes_take_no_room),
        cmocka_unit_test(a_boot_that_recovers_every_message_holds),
        cmocka_unit_test(a_message_that_a_boot_does_not_recover_is_lost_when_the_boot_ends),
        cmocka_unit_test(every_boot_must_recover_the_message_again),
        cmocka_unit_test(a_boot_need_not_recover_all_copies_of_a_message),
        cmocka_unit_test(a_boot_need_not_recover_an_unconfirmed_message),
        cmocka_unit_test(a_boot_that_refuses_its_log_loses_no_message),
        cmocka_unit_test(a_message_taken_during_a_boot_need_not_be_recovered_by_it),
        cmocka_unit_test(a_moved_record_may_be_recovered_from_its_new_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
