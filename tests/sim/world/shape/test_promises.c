/* The effect of faults, or of the bounds of a check, on promises. */
#include "tests/support/small_scenario.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "sim/world/shape/shape.h"

static struct property_set promised(const struct small_scenario *small, enum shape_purpose purpose)
{
    struct world_shape *shape = shape_new(&small->scenario, purpose);
    struct property_set promises = shape->promised;
    shape_free(shape);
    return promises;
}

/* What one fault leaves of the promises of a run. */
static struct property_set promised_under(const struct fault_kind *kind, struct scenario_selector target)
{
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_fault(&small, kind, NS_PER_S, NS_PER_S)->target = target;
    return promised(&small, SHAPE_RUN);
}

static const struct scenario_selector nodes = {.kind = SELECT_ALL_NODES}, consumers = {.kind = SELECT_CONSUMER};

static void order_is_promised_while_no_connection_can_break_under_a_living_node(void **state)
{
    (void)state;
    assert_true(properties_has(promised_under(&fault_kill, nodes), PROPERTY_FIFO));
    assert_true(properties_has(promised_under(&fault_stall, consumers), PROPERTY_FIFO));
    assert_false(properties_has(promised_under(&fault_disconnect, nodes), PROPERTY_FIFO));
    assert_false(properties_has(promised_under(&fault_pause, nodes), PROPERTY_FIFO));
    assert_false(properties_has(promised_under(&fault_kill, consumers), PROPERTY_FIFO));
}

static void a_crash_of_a_consumer_is_none_of_a_node(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.producers[0].persistent = false; /* not kept after a crash of its node */
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
    small_scenario_fault(&small, &fault_kill, NS_PER_S, NS_PER_S)->target = consumers;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
    small_scenario_fault(&small, &fault_kill, NS_PER_S, NS_PER_S)->target = nodes;
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
}

static void a_rolling_restart_loses_what_its_way_loses(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.queues[0].fsync = FSYNC_NEVER;
    struct scenario_fault *fault = small_scenario_fault(&small, &fault_rolling_restart, NS_PER_S, NS_PER_S);
    for (fault->how = 0; fault->how < 3; fault->how++) {
        bool power = fault->kind->ways[fault->how] == &fault_power_off;
        assert_int_equal(!properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY), power);
    }
}

static void a_run_is_judged_by_its_faults_and_a_check_by_its_bounds(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.scenario.check.disconnects = 1;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
    assert_false(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_FIFO));
}

static void a_network_slower_than_a_detector_bears_breaks_connections_without_a_fault(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.scenario.client_detector.timeout_ns = 5 * NS_PER_S;
    small.scenario.latency = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_MS, .b = 2499 * NS_PER_MS};
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
    small.scenario.latency.b = 2500 * NS_PER_MS; /* in each direction */
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_FIFO)); /* which has no times */
    small.scenario.client_detector.timeout_ns = 0;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
}

static void so_does_a_link_that_a_window_of_its_largest_messages_fills(void **state)
{
    (void)state;
    struct small_scenario small;
    uint32_t sizes[] = {100, 40000, 100};
    small_scenario_init(&small);
    small.scenario.client_detector.timeout_ns = 5 * NS_PER_S;
    small.scenario.bandwidth = 5000000; /* 320 times 65 + 40,000 bytes take 2.56 s */
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
    small.producers[0].trace_size = sizes;
    small.producers[0].trace_count = 3;
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
    small.scenario.bandwidth = 0;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_FIFO));
}

static void between_nodes_it_may_cost_a_primary_its_place(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_cluster(&small, 3);
    small.queues[0].confirm_after = CONFIRM_AFTER_PRIMARY;
    small.scenario.detector.timeout_ns = NS_PER_S;
    small.scenario.latency = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = NS_PER_MS};
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
    small.scenario.latency.a = 100 * NS_PER_MS;
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
    small.queues[0].confirm_after = CONFIRM_AFTER_ALL;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
}

/* The detector itself tolerates 10 s. */
static void a_network_slower_than_an_election_timeout_may_cost_it_too(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_cluster(&small, 3);
    small.queues[0].confirm_after = CONFIRM_AFTER_PRIMARY;
    small.scenario.latency = variate_constant(100 * NS_PER_MS);
    small.scenario.detector = (struct detector_config){
        .kind = DETECTOR_FRESHNESS, .interval_ns = 100 * NS_PER_MS, .alpha_ns = 10 * NS_PER_S, .window = 10};
    small.queues[0].timeout = variate_constant(NS_PER_S);
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
    small.queues[0].timeout = variate_constant(200 * NS_PER_MS);
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_DURABILITY));
}

static void an_asynchronous_primary_promises_until_somebody_may_take_over(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_cluster(&small, 3);
    small.queues[0].confirm_after = CONFIRM_AFTER_PRIMARY;
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_DURABILITY));
    small.scenario.check.suspicions = 1;
    assert_false(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_DURABILITY));
    small.queues[0].confirm_after = CONFIRM_AFTER_ALL;
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_DURABILITY));
}

static void a_large_cluster_needs_more_time_between_its_candidates(void **state)
{
    (void)state;
    for (uint32_t count = 7; count <= 9; count += 2) {
        struct small_scenario small;
        small_scenario_init(&small);
        small_scenario_cluster(&small, count);
        small.scenario.latency = variate_constant(30 * NS_PER_MS);
        small.queues[0].on_disconnect = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_MS, .b = 160 * NS_PER_MS};
        assert_int_equal(properties_has(promised(&small, SHAPE_RUN), PROPERTY_LEADER_RETURNS), count == 7);
    }
}

static void a_wait_that_doubles_promises_a_leader_on_slow_links(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_cluster(&small, 3);
    small.scenario.latency = variate_constant(200 * NS_PER_MS);
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_LEADER_RETURNS));
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_ANSWERED));
    small.scenario.latency = variate_constant(300 * NS_PER_MS);
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_LEADER_RETURNS));
    small.scenario.latency = variate_constant(200 * NS_PER_MS);
    small.scenario.detector.timeout_ns = NS_PER_S;
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_LEADER_RETURNS));
}

static void equal_waits_before_an_election_promise_no_leader(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small_scenario_cluster(&small, 3);
    small.queues[0].quorum = true;
    small.queues[0].confirm_after = CONFIRM_AFTER_MAJORITY;
    small.queues[0].on_disconnect = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_S, .b = 2 * NS_PER_S};
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_LEADER_RETURNS));
    small.queues[0].on_disconnect.b = NS_PER_S;
    assert_false(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_LEADER_RETURNS));
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_DURABILITY));
}

static void once_is_promised_where_the_window_holds_all_there_will_be(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.consumers[0].dedupe_window = 10;
    assert_false(
        properties_has(promised(&small, SHAPE_RUN), PROPERTY_NO_DUPLICATE)); /* the number of messages is unknown */
    small.producers[0].messages = 11;
    assert_false(properties_has(promised(&small, SHAPE_RUN), PROPERTY_NO_DUPLICATE));
    small.producers[0].messages = 10;
    assert_true(properties_has(promised(&small, SHAPE_RUN), PROPERTY_NO_DUPLICATE));
}

static void the_window_of_a_check_needs_room_only_for_its_own_messages(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_init(&small);
    small.consumers[0].dedupe_window = 2;
    small.scenario.check.messages = 2;
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_NO_DUPLICATE));
    small.scenario.check.messages = 3;
    assert_false(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_NO_DUPLICATE));
    small.producers[0].messages = 2;
    assert_true(properties_has(promised(&small, SHAPE_CHECK), PROPERTY_NO_DUPLICATE));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(order_is_promised_while_no_connection_can_break_under_a_living_node),
        cmocka_unit_test(a_crash_of_a_consumer_is_none_of_a_node),
        cmocka_unit_test(a_rolling_restart_loses_what_its_way_loses),
        cmocka_unit_test(a_run_is_judged_by_its_faults_and_a_check_by_its_bounds),
        cmocka_unit_test(a_network_slower_than_a_detector_bears_breaks_connections_without_a_fault),
        cmocka_unit_test(so_does_a_link_that_a_window_of_its_largest_messages_fills),
        cmocka_unit_test(between_nodes_it_may_cost_a_primary_its_place),
        cmocka_unit_test(a_network_slower_than_an_election_timeout_may_cost_it_too),
        cmocka_unit_test(an_asynchronous_primary_promises_until_somebody_may_take_over),
        cmocka_unit_test(a_large_cluster_needs_more_time_between_its_candidates),
        cmocka_unit_test(a_wait_that_doubles_promises_a_leader_on_slow_links),
        cmocka_unit_test(equal_waits_before_an_election_promise_no_leader),
        cmocka_unit_test(once_is_promised_where_the_window_holds_all_there_will_be),
        cmocka_unit_test(the_window_of_a_check_needs_room_only_for_its_own_messages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
