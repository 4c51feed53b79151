/* Automatic acknowledgements: a node settles a message when it sends it, but the consumer has it only when it
 * arrives. A confirmed message that never arrives is lost. */
#include "tests/models/oracle/oracle_host.h"

enum { SLOT = 2 * N1 };

/* The helper acknowledges on delivery; its first connection leads to N1. */
static struct oracle_host *host_with_auto_ack(void)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, HELPER)->auto_ack = 1;
    host_open_session(host, 10);
    see_opened(host, HELPER, SLOT);
    return host;
}

/* N1 sends it and settles it at once. `turn`: which of the two connections between them. */
static void see_dispatched_on(struct oracle_host *host, uint16_t turn, uint64_t tag, uint64_t sequence)
{
    host_observe(host, (struct observation){.kind = OBSERVE_DISPATCHED,
                                            .actor = N1,
                                            .connection = (uint16_t)(2 * (HELPER - NODES) + turn),
                                            .tag = tag,
                                            .message = host_message(WEB, sequence)});
    see_settled(host, sequence, 1000 + 32 * sequence);
}

static void see_dispatched(struct oracle_host *host, uint64_t tag, uint64_t sequence)
{
    see_dispatched_on(host, 0, tag, sequence);
}

static void see_arrived(struct oracle_host *host, uint64_t tag, uint64_t sequence)
{
    see_delivered(host, HELPER, tag, sequence);
    if (!properties_any(host->verdict.breached))
        see_acked(host, HELPER, tag, sequence, 0);
}

static void a_message_under_way_to_its_consumer_is_not_lost(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    see_confirmed(host, 1, 64);
    see_dispatched(host, 1, 1);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_message_that_arrived_is_settled(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    see_confirmed(host, 1, 64);
    see_dispatched(host, 1, 1);
    see_arrived(host, 1, 1);
    see_lost(host, HELPER);
    see_crashed(host, 0);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_lost_connection_loses_the_messages_under_way(void **state)
{
    (void)state;
    for (unsigned crash = 0; crash < 2; crash++) {
        struct oracle_host *host = host_with_auto_ack();
        for (uint64_t i = 1; i <= 3; i++) {
            see_confirmed(host, i, 64 * i);
            see_dispatched(host, i, i);
        }
        see_arrived(host, 1, 1);
        if (crash)
            see_client_crashed(host, HELPER);
        else
            see_lost(host, HELPER);
        expect_breach(host, PROPERTY_DURABILITY, 2, 2);
        host_free(host);
    }
}

static void a_message_that_a_later_one_overtook_is_lost(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    for (uint64_t i = 1; i <= 2; i++) {
        see_confirmed(host, i, 64 * i);
        see_dispatched(host, i, i);
    }
    see_arrived(host, 2, 2);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void a_message_sent_on_a_connection_that_its_consumer_gave_up_is_lost(void **state)
{
    (void)state;
    for (unsigned reconnected = 0; reconnected < 2; reconnected++) {
        struct oracle_host *host = host_with_auto_ack();
        see_confirmed(host, 1, 64);
        see_lost(host, HELPER);
        if (reconnected)
            see_opened(host, HELPER, SLOT + 1);
        see_dispatched_on(host, 0, 1, 1); /* N1 still considers it open */
        expect_breach(host, PROPERTY_DURABILITY, 1, 1);
        host_free(host);
    }
}

static void a_message_whose_settlement_was_cut_off_is_still_held(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    see_confirmed(host, 1, 64);
    see_dispatched(host, 1, 1);
    see_crashed(host, 64);
    see_lost(host, HELPER);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void the_second_of_two_copies_may_still_arrive(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    see_confirmed(host, 1, 64);
    see_appended(host, 1, 128);
    see_dispatched(host, 1, 1);
    see_dispatched(host, 2, 1);
    see_delivered(host, HELPER, 2, 1);
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void a_message_that_was_never_sent_is_lost_at_rest(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    see_confirmed(host, 1, 64);
    see_dispatched(host, 1, 1);
    see_quiet(host);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    host_free(host);
}

static void messages_that_arrived_take_no_room(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    for (uint64_t i = 1; i <= 1000; i++) {
        see_confirmed(host, i, 0);
        see_dispatched(host, i, i);
        see_arrived(host, i, i);
        assert_false(host->full);
    }
    expect_held(host, PROPERTY_DURABILITY);
    host_free(host);
}

static void unconfirmed_messages_that_never_arrive_take_no_room(void **state)
{
    (void)state;
    struct oracle_host *host = host_with_auto_ack();
    for (uint64_t i = 1; i <= 1000; i++) {
        see_attempted(host, WEB, i);
        see_appended(host, i, 0);
        see_dispatched(host, 1, i);
        see_lost(host, HELPER);
        see_opened(host, HELPER, SLOT);
        assert_false(host->full);
    }
    expect_untested(host, PROPERTY_DURABILITY);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_message_under_way_to_its_consumer_is_not_lost),
        cmocka_unit_test(a_message_that_arrived_is_settled),
        cmocka_unit_test(a_lost_connection_loses_the_messages_under_way),
        cmocka_unit_test(a_message_that_a_later_one_overtook_is_lost),
        cmocka_unit_test(a_message_sent_on_a_connection_that_its_consumer_gave_up_is_lost),
        cmocka_unit_test(a_message_whose_settlement_was_cut_off_is_still_held),
        cmocka_unit_test(the_second_of_two_copies_may_still_arrive),
        cmocka_unit_test(a_message_that_was_never_sent_is_lost_at_rest),
        cmocka_unit_test(messages_that_arrived_take_no_room),
        cmocka_unit_test(unconfirmed_messages_that_never_arrive_take_no_room),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
