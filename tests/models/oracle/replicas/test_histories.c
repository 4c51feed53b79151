/* The operations of passive queues: replicas with the same last operation must have performed the same ones. */
#include "tests/models/oracle/cluster.h"

static struct oracle_host *histories_new(void)
{
    struct oracle_host *host = cluster_prepare(CONFIRM_AFTER_ALL);
    host->config.histories = 1;
    host_open_session(host, 100);
    return host;
}

static void see_operation(struct oracle_host *host, uint16_t node, enum observation_kind kind, uint64_t number,
                          uint64_t sequence)
{
    host_observe(host, (struct observation){.kind = (uint8_t)kind,
                                            .actor = node,
                                            .tag = UINT64_C(1) << 32 | number,
                                            .value = sequence,
                                            .message = {.producer = WEB, .sequence = sequence}});
}

static void see_placed(struct oracle_host *host, uint16_t node, uint64_t epoch, uint64_t number, enum placed_by why)
{
    host_observe(
        host, (struct observation){.kind = OBSERVE_PLACED, .actor = node, .tag = epoch << 32 | number, .value = why});
}

static void replicas_that_perform_the_same_operations_agree(void **state)
{
    (void)state;
    struct oracle_host *host = histories_new();
    for (uint16_t node = N1; node <= N2; node++) {
        see_placed(host, node, 1, 1, PLACED_BY_EPOCH);
        see_operation(host, node, OBSERVE_APPENDED, 2, 1);
        see_operation(host, node, OBSERVE_SETTLED, 3, 1);
    }
    expect_held(host, PROPERTY_LOG_MATCHING);
    host_free(host);
}

static void a_different_operation_shows_when_both_have_performed_the_next_one(void **state)
{
    (void)state;
    struct oracle_host *host = histories_new();
    for (uint16_t node = N1; node <= N2; node++)
        see_placed(host, node, 1, 1, PLACED_BY_EPOCH);
    see_operation(host, N1, OBSERVE_APPENDED, 2, 1);
    see_operation(host, N1, OBSERVE_APPENDED, 3, 2);
    see_operation(host, N2, OBSERVE_APPENDED, 2, 7);
    assert_no_properties(host->verdict.breached);
    see_operation(host, N2, OBSERVE_APPENDED, 3, 2);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_LOG_MATCHING));
    host_free(host);
}

static void a_replica_agrees_again_after_a_copy(void **state)
{
    (void)state;
    struct oracle_host *host = histories_new();
    see_placed(host, N1, 1, 1, PLACED_BY_EPOCH);
    see_operation(host, N1, OBSERVE_APPENDED, 2, 1);
    see_operation(host, N1, OBSERVE_APPENDED, 3, 2);
    see_placed(host, N2, 1, 3, PLACED_BY_COPY);
    for (uint16_t node = N1; node <= N2; node++)
        see_operation(host, node, OBSERVE_SETTLED, 4, 1);
    expect_held(host, PROPERTY_LOG_MATCHING);
    see_operation(host, N1, OBSERVE_SETTLED, 5, 2);
    see_operation(host, N2, OBSERVE_SETTLED, 5, 1);
    assert_properties(host->verdict.breached, PROPERTIES(PROPERTY_LOG_MATCHING));
    host_free(host);
}

static void a_gap_is_no_history(void **state)
{
    (void)state;
    struct oracle_host *host = histories_new();
    for (uint16_t node = N1; node <= N2; node++)
        see_placed(host, node, 1, 1, PLACED_BY_EPOCH);
    see_operation(host, N1, OBSERVE_APPENDED, 2, 1);
    see_operation(host, N1, OBSERVE_APPENDED, 3, 2);
    see_operation(host, N2, OBSERVE_APPENDED, 3, 2);
    assert_no_properties(host->verdict.breached);
    host_free(host);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replicas_that_perform_the_same_operations_agree),
        cmocka_unit_test(a_different_operation_shows_when_both_have_performed_the_next_one),
        cmocka_unit_test(a_replica_agrees_again_after_a_copy),
        cmocka_unit_test(a_gap_is_no_history),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
