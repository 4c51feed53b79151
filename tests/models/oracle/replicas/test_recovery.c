/* Recovery: a boot accepts exactly the whole records that survived. Bounded disk: a log shrinks when its messages are
 * gone. */
#include "tests/models/oracle/oracle_host.h"

static void boot_after_crash(struct oracle_host *host, uint64_t survived, uint64_t accepted, enum refuse_reason reason)
{
    see_recovery_done(host, 0, REFUSE_NOTHING);
    see_crashed(host, survived);
    see_started(host);
    see_recovery_done(host, accepted, reason);
}

/* ---- recovery ---- */

static void a_boot_that_accepts_the_surviving_records_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    boot_after_crash(host, 96, 96, REFUSE_NOTHING);
    expect_held(host, PROPERTY_RECOVERY);
    host_free(host);
}

static void a_boot_that_accepts_less_or_more_is_a_breach(void **state)
{
    (void)state;
    const uint64_t accepted[] = {0, 64, 128};
    for (unsigned i = 0; i < 3; i++) {
        struct oracle_host *host = host_new();
        boot_after_crash(host, 96, accepted[i], REFUSE_NOTHING);
        expect_breach(host, PROPERTY_RECOVERY, 1, 0);
        host_free(host);
    }
}

static void a_boot_that_refuses_an_undamaged_log_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    boot_after_crash(host, 96, 96, REFUSE_FULL);
    expect_breach(host, PROPERTY_RECOVERY, 1, 0);
    host_free(host);
}

static void a_message_recovered_from_behind_the_end_of_the_log_is_a_breach(void **state)
{
    (void)state;
    for (unsigned appended = 0; appended < 2; appended++) {
        struct oracle_host *host = host_new();
        see_attempted(host, WEB, 1);
        if (appended)
            see_appended(host, 1, 64);
        see_crashed(host, 64);
        see_started(host);
        see_recovered(host, 1, 128);
        expect_breach(host, PROPERTY_RECOVERY, 1, 1);
        host_free(host);
    }
}

static void the_first_boot_must_find_an_empty_log(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_recovery_done(host, 0, REFUSE_NOTHING);
    expect_untested(host, PROPERTY_RECOVERY);
    see_recovery_done(host, 64, REFUSE_NOTHING);
    expect_breach(host, PROPERTY_RECOVERY, 1, 0);
    host_free(host);
}

static void a_boot_is_judged_by_the_latest_crash(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    boot_after_crash(host, 96, 96, REFUSE_NOTHING);
    see_crashed(host, 64);
    see_crashed(host, 32); /* during the boot */
    see_started(host);
    see_recovery_done(host, 32, REFUSE_NOTHING);
    expect_held(host, PROPERTY_RECOVERY);
    host_free(host);
}

static void a_boot_after_a_crash_puts_settlements_to_the_test(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_recovery_done(host, 0, REFUSE_NOTHING);
    expect_untested(host, PROPERTY_SETTLED_STAYS_SETTLED);
    boot_after_crash(host, 96, 96, REFUSE_NOTHING);
    expect_held(host, PROPERTY_SETTLED_STAYS_SETTLED);
    host_free(host);
}

/* ---- bounded disk ---- */

#define SLACK_BYTES 1024u
#define DEAD_BYTES (3 * SLACK_BYTES + QUEUES * 2 * RECORD_MESSAGE_BYTES) /* that a log may keep */
#define LIVE_BYTES (5 * RECORD_MESSAGE_BYTES)                            /* ... for each of its messages */

static struct oracle_host *host_with_a_bound(void)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->config.log_slack_bytes = SLACK_BYTES;
    host_open_session(host, 100);
    return host;
}

static void see_log(struct oracle_host *host, uint64_t bytes, bool at_work)
{
    host_observe(host, (struct observation){.kind = OBSERVE_LOG, .actor = N1, .tag = at_work, .value = bytes});
}

/* The bound is exact. */
static void expect_bound(struct oracle_host *host, uint64_t bytes)
{
    see_log(host, bytes, false);
    expect_held(host, PROPERTY_BOUNDED_DISK);
    see_log(host, bytes + 1, false);
    expect_breach(host, PROPERTY_BOUNDED_DISK, 1, 0);
}

static void a_log_may_keep_a_few_dead_records(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_bound();
    expect_bound(host, DEAD_BYTES);
    host_free(host);
}

static void a_log_may_grow_with_the_messages_that_it_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_bound();
    for (uint64_t i = 1; i <= 10; i++)
        see_confirmed(host, i, 64 * i);
    see_confirmed(host, 11, 0); /* only in memory */
    expect_bound(host, DEAD_BYTES + 10 * LIVE_BYTES);
    host_free(host);
}

static void a_log_must_shrink_when_its_messages_are_gone(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_bound();
    for (uint64_t i = 1; i <= 10; i++)
        see_confirmed(host, i, 64 * i);
    for (uint64_t i = 1; i <= 9; i++) {
        see_acked(host, WORKER, i, i, 0);
        see_settled(host, i, 640 + 32 * i);
    }
    expect_bound(host, DEAD_BYTES + LIVE_BYTES);
    host_free(host);
}

static void a_log_is_bounded_by_the_messages_that_a_boot_recovered(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_bound();
    for (uint64_t i = 1; i <= 3; i++) {
        see_attempted(host, WEB, i);
        see_appended(host, i, 64 * i);
    }
    see_crashed(host, 128);
    see_started(host);
    see_recovered(host, 1, 64); /* and not message 2 */
    see_recovery_done(host, 128, REFUSE_NOTHING);
    expect_bound(host, DEAD_BYTES + LIVE_BYTES);
    host_free(host);
}

static void a_node_at_work_may_write_more_until_its_log_is_trimmed(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_a_bound();
    see_log(host, DEAD_BYTES + (1u << 20), true);
    expect_held(host, PROPERTY_BOUNDED_DISK);
    see_log(host, DEAD_BYTES + (1u << 20) + 1, true);
    expect_breach(host, PROPERTY_BOUNDED_DISK, 1, 0);
    host_free(host);
}

static void in_a_run_a_log_keeps_the_size_of_its_backlog_for_four_reviews(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->config.log_slack_bytes = SLACK_BYTES;
    host->config.reviews = 1;
    host_open_session(host, 100);
    for (uint64_t i = 1; i <= 10; i++)
        see_confirmed(host, i, 64 * i);
    for (uint64_t i = 1; i <= 10; i++) {
        see_acked(host, WORKER, i, i, 0);
        see_settled(host, i, 640 + 32 * i);
    }
    struct observation review = {.kind = OBSERVE_LOG, .actor = N1, .value = DEAD_BYTES + 10 * LIVE_BYTES};
    for (int i = 0; i < 7; i++) {
        review.flags = i == 3 ? REVIEW_BUSY : 0; /* the count starts again */
        host_observe(host, review);
        expect_held(host, PROPERTY_BOUNDED_DISK);
    }
    host_observe(host, review);
    expect_breach(host, PROPERTY_BOUNDED_DISK, 1, 0);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_boot_that_accepts_the_surviving_records_holds),
        cmocka_unit_test(a_boot_that_accepts_less_or_more_is_a_breach),
        cmocka_unit_test(a_boot_that_refuses_an_undamaged_log_is_a_breach),
        cmocka_unit_test(a_message_recovered_from_behind_the_end_of_the_log_is_a_breach),
        cmocka_unit_test(the_first_boot_must_find_an_empty_log),
        cmocka_unit_test(a_boot_is_judged_by_the_latest_crash),
        cmocka_unit_test(a_boot_after_a_crash_puts_settlements_to_the_test),
        cmocka_unit_test(a_log_may_keep_a_few_dead_records),
        cmocka_unit_test(a_log_may_grow_with_the_messages_that_it_holds),
        cmocka_unit_test(a_log_must_shrink_when_its_messages_are_gone),
        cmocka_unit_test(a_log_is_bounded_by_the_messages_that_a_boot_recovered),
        cmocka_unit_test(a_node_at_work_may_write_more_until_its_log_is_trimmed),
        cmocka_unit_test(in_a_run_a_log_keeps_the_size_of_its_backlog_for_four_reviews),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
