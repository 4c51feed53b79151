/* Verdicts: a breach of a promise is a violation, any other breach a finding. After the first violation, only that
 * property is judged. A full block is reported. */
#include "oracle_host.h"

static void see_second_plain_delivery(struct oracle_host *host, uint16_t producer, uint16_t consumer)
{
    struct message message = host_message(producer, 1);
    message.route = host_client(host, producer)->queue;
    see_attempted(host, producer, 1);
    host_observe(host, (struct observation){.kind = OBSERVE_APPENDED, .actor = N1, .message = message});
    see_message_delivered(host, consumer, 1, message);
    see_message_delivered(host, consumer, 2, message);
}

/* ---- promises ---- */

static void a_promise_of_one_queue_does_not_hold_for_another(void **state)
{
    (void)state;
    const uint16_t producers[QUEUES] = {WEB, APP}, consumers[QUEUES] = {WORKER, STRAY};
    for (uint16_t promising = 0; promising < QUEUES; promising++)
        for (uint16_t queue = 0; queue < QUEUES; queue++) {
            struct oracle_host *host = host_prepare(PROPERTIES_NONE);
            host_client(host, APP)->queue = LOGS;
            host->queues[promising].promised = PROPERTIES(PROPERTY_REDELIVERED);
            host_open_session(host, 10);
            see_second_plain_delivery(host, producers[queue], consumers[queue]);
            expect_breach(host, PROPERTY_REDELIVERED, 1, 1);
            assert_properties(host->verdict.violated,
                              queue == promising ? PROPERTIES(PROPERTY_REDELIVERED) : PROPERTIES_NONE);
            host_free(host);
        }
}

static void a_second_answer_violates_the_promise_of_its_producers_queue(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, APP)->queue = LOGS;
    host->queues[LOGS].promised = PROPERTIES(PROPERTY_ONE_ANSWER);
    host_open_session(host, 10);
    see_answer(host, APP, 1, 0);
    assert_properties(host->verdict.violated, PROPERTIES(PROPERTY_ONE_ANSWER));
    host_free(host);
}

static void a_phantom_violates_the_promise_of_its_consumers_queue(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[LOGS].promised = PROPERTIES(PROPERTY_NO_PHANTOM);
    host_open_session(host, 10);
    see_attempted(host, WEB, 1);
    see_delivered(host, STRAY, 1, 1); /* published to the other queue */
    assert_properties(host->verdict.violated, PROPERTIES(PROPERTY_NO_PHANTOM));
    host_free(host);
}

static void a_promise_of_the_nodes_holds_for_every_queue(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_REDELIVERED));
    host_open_session(host, 10);
    see_second_plain_delivery(host, WEB, WORKER);
    assert_properties(host->verdict.violated, PROPERTIES(PROPERTY_REDELIVERED));
    host_free(host);
}

static void a_queue_does_not_promise_for_its_nodes(void **state)
{
    (void)state;
    for (unsigned nodes = 0; nodes < 2; nodes++) {
        struct oracle_host *host = host_prepare(nodes ? PROPERTIES(PROPERTY_RECOVERY) : PROPERTIES_NONE);
        host->queues[ORDERS].promised = PROPERTIES(PROPERTY_RECOVERY);
        host_open_session(host, 10);
        see_recovery_done(host, 64, REFUSE_NOTHING);
        expect_breach(host, PROPERTY_RECOVERY, 1, 0);
        assert_properties(host->verdict.violated, nodes ? PROPERTIES(PROPERTY_RECOVERY) : PROPERTIES_NONE);
        host_free(host);
    }
}

/* ---- after a breach ---- */

static void break_fifo(struct oracle_host *host)
{
    see_attempted(host, WEB, 9);
    see_delivered(host, WORKER, 1, 5);
    see_delivered(host, HELPER, 1, 1);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_FIFO));
}

static void after_a_violation_only_that_property_is_judged(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_FIFO));
    host_open_session(host, 100);
    break_fifo(host);
    assert_properties(host->verdict.violated, PROPERTIES(PROPERTY_FIFO));
    see_delivered(host, HELPER, 2, 77); /* a phantom */
    assert_no_properties(host->verdict.breached);
    assert_properties(host->verdict.exercised, PROPERTIES(PROPERTY_FIFO));
    see_delivered(host, HELPER, 3, 2); /* too many */
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_FIFO));
    assert_properties(host->verdict.exercised, PROPERTIES(PROPERTY_FIFO));
    assert_int_equal(host->verdict.breaches, 1);
    see_answered(host, 9, 0); /* no node took it */
    assert_no_properties(properties_or(host->verdict.breached, host->verdict.exercised));
    host_free(host);
}

static void every_property_can_be_judged_after_a_violation(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES(PROPERTY_FIFO));
    host->config.continues = 1;
    host_open_session(host, 100);
    break_fifo(host);
    see_delivered(host, HELPER, 2, 77); /* a phantom */
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_NO_PHANTOM));
    host_free(host);
}

static void after_a_finding_every_property_is_judged(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(properties_without(PROPERTIES_ALL, PROPERTIES(PROPERTY_FIFO)));
    host_open_session(host, 100);
    break_fifo(host);
    assert_no_properties(host->verdict.violated);
    see_delivered(host, HELPER, 2, 77);
    assert_properties(host->verdict.violated, PROPERTIES(PROPERTY_NO_PHANTOM));
    see_answered(host, 9, 0);
    assert_no_properties(properties_or(host->verdict.breached, host->verdict.exercised));
    host_free(host);
}

static void one_observation_violates_only_the_first_property_that_it_breaks(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_ALL);
    host_open_session(host, 100);
    see_attempted(host, WEB, 9);
    see_delivered(host, WORKER, 1, 5);
    see_delivered(host, WORKER, 2, 6);
    struct message message = host_message(WEB, 1);
    message.body++;
    see_message_delivered(host, WORKER, 3, message); /* other bytes, too early, too many */
    expect_breach(host, PROPERTY_NO_PHANTOM, 1, 1);
    host_free(host);
}

/* ---- a full block ---- */

/* Every node takes it, discards it, and takes it again before its next fsync, and delivers it to a consumer. */
static void see_worst(struct oracle_host *host, uint64_t sequence)
{
    see_attempted(host, WEB, sequence);
    for (uint16_t node = N1; node <= N3; node++) {
        uint16_t slot = (uint16_t)(2 * node);
        see_node(host, node, OBSERVE_APPENDED, sequence, 192 * sequence);
        see_node(host, node, OBSERVE_DISCARDED, sequence, 192 * sequence + 32);
        see_node(host, node, OBSERVE_APPENDED, sequence, 192 * sequence + 96);
        host_observe(host,
                     (struct observation){.kind = OBSERVE_SENT, .actor = WEB, .connection = slot, .tag = sequence});
        host_observe(host, (struct observation){.kind = OBSERVE_DELIVERED,
                                                .actor = WORKER,
                                                .connection = slot,
                                                .tag = sequence,
                                                .message = host_message(WEB, sequence)});
    }
    see_answered(host, sequence, 0);
}

static void a_block_for_fifty_messages_holds_fifty_of_the_largest_kind(void **state)
{
    (void)state;
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host_client(host, WEB)->links = host_client(host, WORKER)->links = NODES;
    host_open_session(host, 50);
    for (uint64_t i = 1; i <= 50; i++) { /* with gaps between them */
        see_worst(host, 2 * i);
        assert_false(host->full);
    }
    host_free(host);
}

typedef void (*burden)(struct oracle_host *host, uint64_t sequence);

static void burden_appended(struct oracle_host *host, uint64_t sequence)
{
    see_appended(host, sequence, 64);
}

static void burden_recovered(struct oracle_host *host, uint64_t sequence)
{
    see_recovered(host, sequence, 64);
}

static void burden_sent(struct oracle_host *host, uint64_t sequence)
{
    see_sent(host, WEB, 2 * sequence);
}

static void burden_acked(struct oracle_host *host, uint64_t sequence)
{
    see_acked(host, WORKER, 1, 2 * sequence, 0);
}

static void burden_delivered(struct oracle_host *host, uint64_t sequence)
{
    see_delivered(host, WORKER, sequence, sequence);
}

static void burden_with_gaps(struct oracle_host *host, uint64_t sequence)
{
    see_delivered(host, WORKER, 1, 2 * sequence);
}

static void burden_dispatched(struct oracle_host *host, uint64_t sequence)
{
    see_appended(host, 1, 0);
    host_observe(host, (struct observation){.kind = OBSERVE_DISPATCHED,
                                            .actor = N1,
                                            .connection = 2 * (HELPER - NODES),
                                            .tag = sequence,
                                            .message = host_message(WEB, 1)});
}

static void burden_unsynced(struct oracle_host *host, uint64_t sequence)
{
    see_appended(host, 1, 96 * sequence);
    see_settled(host, 1, 96 * sequence + 32);
}

static void burden_held(struct oracle_host *host, uint64_t sequence)
{
    see_delivered(host, WORKER, sequence, 1);
}

static void a_full_block_is_reported_from_then_on(void **state)
{
    (void)state;
    const burden burdens[] = {burden_appended,  burden_recovered,  burden_sent,     burden_acked, burden_delivered,
                              burden_with_gaps, burden_dispatched, burden_unsynced, burden_held};
    for (unsigned i = 0; i < sizeof burdens / sizeof burdens[0]; i++) {
        struct oracle_host *host = host_prepare(PROPERTIES_NONE);
        host_open_session(host, 3);
        see_opened(host, HELPER, 2 * N1);
        uint64_t sequence = 0;
        while (!host->full && sequence < 1000)
            burdens[i](host, ++sequence);
        assert_true(host->full && sequence >= 3);
        see_quiet(host);
        assert_true(host->full);
        host_free(host);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_promise_of_one_queue_does_not_hold_for_another),
        cmocka_unit_test(a_second_answer_violates_the_promise_of_its_producers_queue),
        cmocka_unit_test(a_phantom_violates_the_promise_of_its_consumers_queue),
        cmocka_unit_test(a_promise_of_the_nodes_holds_for_every_queue),
        cmocka_unit_test(a_queue_does_not_promise_for_its_nodes),
        cmocka_unit_test(after_a_violation_only_that_property_is_judged),
        cmocka_unit_test(every_property_can_be_judged_after_a_violation),
        cmocka_unit_test(after_a_finding_every_property_is_judged),
        cmocka_unit_test(one_observation_violates_only_the_first_property_that_it_breaks),
        cmocka_unit_test(a_block_for_fifty_messages_holds_fifty_of_the_largest_kind),
        cmocka_unit_test(a_full_block_is_reported_from_then_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
