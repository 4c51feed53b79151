/* The confirm rules of an active queue, whose producer WEB has a connection to each of three replicas. */
#include "tests/models/oracle/cluster.h"

enum { ALL_CONNECTED = 0, ONE = 1, MAJORITY = 2 };

static void see_link(struct oracle_host *host, enum observation_kind kind, uint16_t node, uint64_t tag, uint8_t flags,
                     uint64_t sequence)
{
    host_observe(host, (struct observation){.kind = (uint8_t)kind,
                                            .flags = flags,
                                            .actor = WEB,
                                            .connection = (uint16_t)(2 * node),
                                            .tag = tag,
                                            .message = host_message(WEB, sequence)});
}

/* The messages 1 to 3 are in flight on each connection, with the tags 11 to 13. */
static struct oracle_host *three_in_flight(uint8_t needed)
{
    struct oracle_host *host = host_prepare(PROPERTIES_NONE);
    host->queues[ORDERS] =
        (struct oracle_queue){.replicas = SET(N1, N2, N3), .replication = REPLICATION_ACTIVE, .min_in_sync = needed};
    host_client(host, WEB)->links = NODES;
    host_open_session(host, 100);
    for (unsigned node = N1; node <= N3; node++)
        see_link(host, OBSERVE_OPENED, (uint16_t)node, 0, 0, 0);
    for (uint64_t sequence = 1; sequence <= 3; sequence++) {
        see_attempted(host, WEB, sequence);
        for (unsigned node = N1; node <= N3; node++) {
            see_copy(host, (uint16_t)node, sequence);
            see_link(host, OBSERVE_SENT, (uint16_t)node, 10 + sequence, 0, sequence);
        }
    }
    return host;
}

static void see_confirms(struct oracle_host *host, uint16_t nodes, uint64_t sequence, uint8_t flags)
{
    for (unsigned node = N1; node <= N3; node++)
        if (nodes >> node & 1)
            see_link(host, OBSERVE_ANSWER, (uint16_t)node, 10 + sequence, flags, 0);
}

/* Ends the test: what is wrong if WEB now finishes the message? */
static uint64_t mismatch_of_finishing(struct oracle_host *host, uint64_t sequence, uint8_t flags)
{
    see_answered(host, sequence, flags);
    uint64_t kind = verdict_mismatch(&host->verdict, PROPERTY_ONE_ANSWER, false).kind;
    host_free(host);
    return kind;
}

static uint64_t mismatch_after(uint8_t needed, uint16_t confirming, uint16_t lost)
{
    struct oracle_host *host = three_in_flight(needed);
    see_confirms(host, confirming, 1, 0);
    for (unsigned node = N1; node <= N3; node++)
        if (lost >> node & 1)
            see_link(host, OBSERVE_LOST, (uint16_t)node, 0, 0, 0);
    return mismatch_of_finishing(host, 1, 0);
}

static void a_lost_replica_counts_only_if_it_has_confirmed(void **state)
{
    (void)state;
    assert_int_equal(mismatch_after(MAJORITY, SET(N1), SET(N2, N3)), MISMATCH_FEW_CONFIRMS);
    assert_int_equal(mismatch_after(MAJORITY, SET(N1, N2), SET(N2, N3)), MISMATCH_NONE);
    assert_int_equal(mismatch_after(ONE, 0, SET(N2)), MISMATCH_FEW_CONFIRMS);
    assert_int_equal(mismatch_after(ONE, SET(N3), 0), MISMATCH_NONE);
}

static void all_means_each_connected_replica_and_at_least_one(void **state)
{
    (void)state;
    assert_int_equal(mismatch_after(ALL_CONNECTED, SET(N1, N2), 0), MISMATCH_NOT_ALL_CONFIRMS);
    assert_int_equal(mismatch_after(ALL_CONNECTED, SET(N1, N2), SET(N3)), MISMATCH_NONE);
    assert_int_equal(mismatch_after(ALL_CONNECTED, 0, SET(N1, N2, N3)), MISMATCH_NOT_ALL_CONFIRMS);
}

static void a_confirm_counts_for_the_messages_that_it_names(void **state)
{
    (void)state;
    for (uint64_t sequence = 1; sequence <= 3; sequence++) {
        struct oracle_host *host = three_in_flight(ONE);
        see_confirms(host, SET(N1), 2, FRAME_NEGATIVE);
        see_confirms(host, SET(N1), 3, FRAME_MULTIPLE);
        assert_int_equal(mismatch_of_finishing(host, sequence, 0), sequence == 2 ? MISMATCH_FEW_CONFIRMS : 0);
    }
}

static void a_message_with_enough_confirms_is_not_rejected(void **state)
{
    (void)state;
    struct oracle_host *host = three_in_flight(MAJORITY);
    see_confirms(host, SET(N1, N2), 1, 0);
    see_confirms(host, SET(N3), 1, FRAME_NEGATIVE);
    assert_int_equal(mismatch_of_finishing(host, 1, FRAME_NEGATIVE), MISMATCH_CONFIRMS_IGNORED);
}

static void a_producer_with_enough_confirms_finishes_the_message_before_it_sends_again(void **state)
{
    (void)state;
    for (int finished = 0; finished < 2; finished++) {
        struct oracle_host *host = three_in_flight(MAJORITY);
        see_confirms(host, SET(N1, N2), 1, 0);
        if (finished)
            see_answered(host, 1, 0);
        see_link(host, OBSERVE_SENT, N1, 14, 0, 4);
        assert_properties(host->verdict.breached, finished ? PROPERTIES_NONE : PROPERTIES(PROPERTY_ANSWERED));
        host_free(host);
    }
}

static void it_does_so_within_the_recovery_time(void **state)
{
    (void)state;
    struct oracle_host *host = three_in_flight(MAJORITY);
    see_confirms(host, SET(N1, N2), 3, FRAME_MULTIPLE);
    for (int review = 0; review <= 4; review++) {
        host_observe(host, (struct observation){.kind = OBSERVE_REVIEW, .position = SET(N1, N2)});
        assert_properties(host->verdict.breached, review < 4 ? PROPERTIES_NONE : PROPERTIES(PROPERTY_ANSWERED));
    }
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_lost_replica_counts_only_if_it_has_confirmed),
        cmocka_unit_test(all_means_each_connected_replica_and_at_least_one),
        cmocka_unit_test(a_confirm_counts_for_the_messages_that_it_names),
        cmocka_unit_test(a_message_with_enough_confirms_is_not_rejected),
        cmocka_unit_test(a_producer_with_enough_confirms_finishes_the_message_before_it_sends_again),
        cmocka_unit_test(it_does_so_within_the_recovery_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
