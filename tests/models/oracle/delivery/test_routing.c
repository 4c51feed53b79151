/* Routing: which messages the broker returns, and when. */
#include "tests/models/oracle/oracle_host.h"

static struct message lost_message(uint64_t sequence)
{
    struct message message = host_message(WEB, sequence);
    message.route = 2; /* the monitor has two queues */
    message.flags = MESSAGE_MANDATORY;
    return message;
}

static void see_about(struct oracle_host *host, enum observation_kind kind, struct message message)
{
    host_observe(host, (struct observation){.kind = (uint8_t)kind, .actor = WEB, .tag = 1, .message = message});
}

static void a_mandatory_message_that_no_queue_takes_is_returned_before_its_confirm(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    for (uint64_t sequence = 1; sequence <= 3; sequence++)
        see_about(host, OBSERVE_SENT, lost_message(sequence));
    expect_untested(host, PROPERTY_ROUTING);
    for (uint64_t sequence = 1; sequence <= 2; sequence++) {
        see_about(host, OBSERVE_RETURNED, lost_message(sequence));
        see_about(host, OBSERVE_ANSWERED, lost_message(sequence));
    }
    expect_held(host, PROPERTY_ROUTING);
    see_about(host, OBSERVE_ANSWERED, lost_message(3));
    expect_breach(host, PROPERTY_ROUTING, 1, 3);
    host_free(host);
}

static void a_message_is_returned_once_for_each_publish(void **state)
{
    (void)state;
    struct oracle_host *host = host_new();
    for (unsigned attempt = 0; attempt < 2; attempt++) {
        see_about(host, OBSERVE_SENT, lost_message(1));
        see_about(host, OBSERVE_RETURNED, lost_message(1));
        see_lost(host, WEB);
    }
    see_about(host, OBSERVE_SENT, lost_message(1));
    see_about(host, OBSERVE_RETURNED, lost_message(1));
    expect_held(host, PROPERTY_ROUTING);
    see_about(host, OBSERVE_RETURNED, lost_message(1));
    expect_breach(host, PROPERTY_ROUTING, 1, 1);
    host_free(host);
}

static void a_lost_connection_returns_nothing_more(void **state)
{
    (void)state;
    for (unsigned crashed = 0; crashed < 2; crashed++) {
        struct oracle_host *host = host_new();
        see_about(host, OBSERVE_SENT, lost_message(1));
        see_about(host, crashed ? OBSERVE_CRASHED : OBSERVE_LOST, (struct message){0});
        see_about(host, OBSERVE_RETURNED, lost_message(1));
        expect_breach(host, PROPERTY_ROUTING, 1, 1);
        host_free(host);
    }
}

static void no_other_message_is_returned(void **state)
{
    (void)state;
    for (unsigned change = 0; change < 2; change++) {
        struct oracle_host *host = host_new();
        struct message message = lost_message(1);
        if (change == 0)
            message.route = 0; /* some queue takes it */
        else
            message.flags = 0; /* it is not mandatory */
        see_about(host, OBSERVE_SENT, message);
        see_about(host, OBSERVE_ANSWERED, message);
        assert_false(properties_has(host->verdict.breached, PROPERTY_ROUTING));
        see_about(host, OBSERVE_RETURNED, message);
        assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_ROUTING));
        host_free(host);
    }
}

/* ---- messages for an exchange ---- */

static struct oracle_host *bound_new(void)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS].promised = host->queues[LOGS].promised = PROPERTIES(PROPERTY_DURABILITY);
    host_bind(host);
    host_open_session(host, 100);
    return host;
}

static struct message message_in(uint16_t queue, uint64_t sequence)
{
    struct message message = host_message(WEB, sequence);
    message.route = queue;
    return message;
}

static void see_entered(struct oracle_host *host, uint16_t queue, uint64_t sequence)
{
    host_observe(host,
                 (struct observation){
                     .kind = OBSERVE_APPENDED, .actor = N1, .queue = queue, .message = message_in(queue, sequence)});
}

/* The broker calls the route to both queues 2. */
static void see_web(struct oracle_host *host, enum observation_kind kind, uint64_t sequence)
{
    see_about(host, kind, message_in(QUEUES, sequence));
}

static void a_message_enters_each_of_its_queues_before_its_confirm(void **state)
{
    (void)state;
    struct oracle_host *host = bound_new();
    for (uint64_t sequence = 1; sequence <= 2; sequence++) {
        see_web(host, OBSERVE_SENT, sequence);
        see_entered(host, LOGS, sequence);
        if (sequence == 1)
            see_entered(host, ORDERS, sequence);
        expect_held(host, PROPERTY_ROUTING);
        see_web(host, OBSERVE_ANSWERED, sequence);
    }
    expect_breach(host, PROPERTY_ROUTING, 1, 2);
    assert_int_equal(host->verdict.message.route, ORDERS);
    host_free(host);
}

static void a_message_enters_no_other_queue(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->bound = 1;
    host_open_session(host, 100);
    see_web(host, OBSERVE_SENT, 1);
    see_entered(host, ORDERS, 1);
    expect_held(host, PROPERTY_ROUTING);
    see_entered(host, LOGS, 1);
    expect_breach(host, PROPERTY_ROUTING, 1, 1);
    host_free(host);
}

static void a_message_enters_a_queue_once_for_each_publish(void **state)
{
    (void)state;
    struct oracle_host *host = bound_new();
    see_web(host, OBSERVE_SENT, 1);
    see_web(host, OBSERVE_SENT, 2);
    see_web(host, OBSERVE_SENT, 2);
    for (unsigned copy = 0; copy < 2; copy++)
        see_entered(host, ORDERS, 2);
    see_entered(host, LOGS, 1);
    see_entered(host, ORDERS, 1);
    expect_held(host, PROPERTY_ROUTING);
    see_entered(host, ORDERS, 1);
    expect_breach(host, PROPERTY_ROUTING, 1, 1);
    host_free(host);
}

static void a_message_for_an_exchange_is_returned_if_the_bindings_lead_nowhere(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->bound = 1;
    host_client(host, WEB)->queue = QUEUES;
    host_open_session(host, 100);
    struct message message = message_in(ORDERS, 1); /* the broker finds a queue by mistake */
    message.flags = MESSAGE_MANDATORY;
    see_about(host, OBSERVE_SENT, message);
    see_about(host, OBSERVE_ANSWERED, message);
    expect_breach(host, PROPERTY_ROUTING, 1, 1);
    host_free(host);
}

/* The consumers of one queue settle the message, and a crash destroys the copy in the other one. */
static void a_confirmed_message_must_survive_in_each_queue(void **state)
{
    (void)state;
    struct oracle_host *host = bound_new();
    see_web(host, OBSERVE_ATTEMPTED, 1);
    see_web(host, OBSERVE_SENT, 1);
    see_entered(host, ORDERS, 1);
    see_entered(host, LOGS, 1);
    see_web(host, OBSERVE_ANSWERED, 1);
    host_observe(
        host,
        (struct observation){
            .kind = OBSERVE_DELIVERED, .actor = WORKER, .queue = ORDERS, .tag = 1, .message = message_in(ORDERS, 1)});
    host_observe(
        host, (struct observation){.kind = OBSERVE_ACKED, .actor = WORKER, .tag = 1, .message = message_in(ORDERS, 1)});
    expect_held(host, PROPERTY_DURABILITY);
    see_crashed(host, 0);
    expect_breach(host, PROPERTY_DURABILITY, 1, 1);
    assert_int_equal(host->verdict.message.route, LOGS);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_mandatory_message_that_no_queue_takes_is_returned_before_its_confirm),
        cmocka_unit_test(a_message_is_returned_once_for_each_publish),
        cmocka_unit_test(a_lost_connection_returns_nothing_more),
        cmocka_unit_test(no_other_message_is_returned),
        cmocka_unit_test(a_message_enters_each_of_its_queues_before_its_confirm),
        cmocka_unit_test(a_message_enters_no_other_queue),
        cmocka_unit_test(a_message_enters_a_queue_once_for_each_publish),
        cmocka_unit_test(a_message_for_an_exchange_is_returned_if_the_bindings_lead_nowhere),
        cmocka_unit_test(a_confirmed_message_must_survive_in_each_queue),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
