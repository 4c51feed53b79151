/* Redelivered: a message may be delivered without the redelivered flag once. */
#include "tests/models/oracle/cluster.h"

static void the_first_delivery_needs_no_flag(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    expect_held(host, PROPERTY_REDELIVERED);
    host_free(host);
}

static void a_repeated_delivery_with_the_flag_holds(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_redelivered(host, WORKER, 1, 1);
    see_delivered(host, HELPER, 1, 1); /* the first one without it */
    see_redelivered(host, WORKER, 2, 1);
    expect_held(host, PROPERTY_REDELIVERED);
    host_free(host);
}

static void a_second_delivery_without_the_flag_is_a_breach(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    see_redelivered(host, HELPER, 1, 1);
    see_delivered(host, HELPER, 2, 1);
    expect_breach(host, PROPERTY_REDELIVERED, 1, 1);
    host_free(host);
}

static void a_message_that_its_producer_sent_again_has_several_copies(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_appended(host, 1, 128);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 1);
    expect_held(host, PROPERTY_REDELIVERED);
    host_free(host);
}

static void a_copy_at_a_backup_is_no_second_message(void **state)
{
    (void)state;
    for (unsigned published = 0; published < 2; published++) {
        struct oracle_host *host = cluster_new(CONFIRM_AFTER_PRIMARY);
        see_primary(host, N1, 1, SET(N1, N2));
        see_attempted(host, WEB, 1);
        see_copy(host, N1, 1);
        see_copy(host, published ? N1 : N2, 1);
        see_delivered(host, WORKER, 1, 1);
        see_delivered(host, WORKER, 2, 1);
        if (published)
            expect_held(host, PROPERTY_REDELIVERED);
        else
            expect_breach(host, PROPERTY_REDELIVERED, 1, 1);
        host_free(host);
    }
}

static void an_old_delivery_of_a_settled_message_may_still_arrive(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    see_acked(host, WORKER, 1, 1, 0);
    see_delivered(host, HELPER, 1, 1);
    see_delivered(host, HELPER, 2, 1);
    expect_held(host, PROPERTY_REDELIVERED);
    host_free(host);
}

static void a_message_lost_before_its_confirm_may_be_published_again(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_attempted(host, WEB, 3);
    for (uint64_t lost = 2; lost >= 1; lost--) {
        see_appended(host, lost, 0);
        see_delivered(host, WORKER, 1, 2);
        see_crashed(host, 0);
    }
    see_appended(host, 2, 0);
    see_delivered(host, WORKER, 1, 2);
    see_delivered(host, HELPER, 1, 2); /* the producer may have sent it any number of times */
    assert_no_properties(host->verdict.breached);
    see_appended(host, 3, 0);
    see_delivered(host, WORKER, 2, 3);
    see_delivered(host, HELPER, 2, 3);
    expect_breach(host, PROPERTY_REDELIVERED, 1, 3);
    host_free(host);
}

static void a_settled_message_excuses_no_earlier_one(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    see_confirmed(host, 1, 0);
    see_confirmed(host, 2, 0);
    see_acked(host, WORKER, 1, 2, 0);
    see_settled(host, 2, 0);
    see_delivered(host, WORKER, 2, 1);
    see_delivered(host, WORKER, 3, 1);
    expect_breach(host, PROPERTY_REDELIVERED, 1, 1);
    host_free(host);
}

static void a_message_published_to_every_replica_has_several_copies(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->links = NODES;
    host_open_session(host, 10);
    see_attempted(host, WEB, 1);
    see_appended(host, 1, 64);
    see_delivered(host, WORKER, 1, 1);
    see_delivered(host, WORKER, 2, 1);
    expect_held(host, PROPERTY_REDELIVERED);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_first_delivery_needs_no_flag),
        cmocka_unit_test(a_repeated_delivery_with_the_flag_holds),
        cmocka_unit_test(a_second_delivery_without_the_flag_is_a_breach),
        cmocka_unit_test(a_message_that_its_producer_sent_again_has_several_copies),
        cmocka_unit_test(a_copy_at_a_backup_is_no_second_message),
        cmocka_unit_test(an_old_delivery_of_a_settled_message_may_still_arrive),
        cmocka_unit_test(a_message_lost_before_its_confirm_may_be_published_again),
        cmocka_unit_test(a_settled_message_excuses_no_earlier_one),
        cmocka_unit_test(a_message_published_to_every_replica_has_several_copies),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
