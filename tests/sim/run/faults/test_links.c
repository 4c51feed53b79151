/* Faults of links and consumers in a cluster: which actors are separated, the effect of a degraded link, a stalled
 * consumer, and a paused primary. Three nodes have a replicated queue, so they are connected to each other. */
#include "sim/run/simulator_state.h"
#include "tests/sim/run/runs.h"

static int cluster(void **state)
{
    struct run *run = run_new();
    small_scenario_cluster(&run->small, 3);
    run->small.scenario.duration_ns = 60 * S;
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 59 * S);
    *state = run;
    return 0;
}

#define IN_A_CLUSTER(test) cmocka_unit_test_setup_teardown(test, cluster, run_drop)

static struct scenario_selector nodes(uint64_t bits)
{
    return (struct scenario_selector){.kind = SELECT_NODES, .nodes = bits};
}

/* The directions that are cut now, as a set of pairs "from to" of actor numbers. */
static bool is_cut(const struct run *run, uint32_t from, uint32_t to)
{
    uint32_t connection = shape_connection_between(run->shape, from, to, 0);
    return lane_of(run->sim, connection, shape_end_of(run->shape, connection, to))->cuts > 0;
}

static void a_partition_cuts_its_groups_from_each_other_and_nobody_else(void **state)
{
    struct run *run = *state;
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_partition, 10 * S, 5 * S);
    struct scenario_selector one = nodes(1), others = nodes(6);
    struct scenario_group groups[] = {{.members = &one, .count = 1}, {.members = &others, .count = 1}};
    fault->groups = groups;
    fault->group_count = 2;
    run_until(run, 12 * S);
    assert_true(is_cut(run, 0, 1) && is_cut(run, 1, 0) && is_cut(run, 0, 2) && is_cut(run, 2, 0));
    assert_false(is_cut(run, 1, 2) || is_cut(run, 2, 1));
    assert_false(is_cut(run, 3, 0) || is_cut(run, 3, 1)); /* the producer is in no group */
    run_until(run, 16 * S);
    assert_false(is_cut(run, 0, 1) || is_cut(run, 2, 0));
    assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, 0), times_told(run, HISTORY_FAULT_BEGINS, 0));
}

static void who_is_isolated_is_cut_from_everybody(void **state)
{
    struct run *run = *state;
    small_scenario_fault(&run->small, &fault_isolate, 10 * S, 5 * S)->target = nodes(2);
    run_until(run, 12 * S);
    assert_true(is_cut(run, 1, 0) && is_cut(run, 2, 1) && is_cut(run, 1, 3) && is_cut(run, 3, 1));
    assert_false(is_cut(run, 0, 2) || is_cut(run, 3, 0));
    run_until(run, 16 * S);
    assert_false(is_cut(run, 1, 0) || is_cut(run, 3, 1));
}

/* Node 1 is isolated from nodes 0 and 2 and from the producer, which is actor 3. */
static void a_fault_of_links_tells_both_ends_of_each_link(void **state)
{
    struct run *run = *state;
    small_scenario_fault(&run->small, &fault_isolate, 10 * S, 5 * S)->target = nodes(2);
    run_until(run, 16 * S);
    static const uint32_t far_ends[] = {0, 2, 3};
    for (uint64_t i = 0; i < 3; i++) {
        const struct told *begins = told_nth(run, HISTORY_FAULT_BEGINS, 0, i + 1);
        const struct told *ends = told_nth(run, HISTORY_FAULT_ENDS, 0, i + 1);
        assert_int_equal(begins->actor, 1);
        assert_int_equal(begins->value, far_ends[i]);
        assert_int_equal(ends->value, far_ends[i]);
    }
    assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, 0), 3);
}

static void all_links_of_a_fault_heal_at_the_same_time(void **state)
{
    struct run *run = *state;
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_isolate, 10 * S, S);
    fault->target = nodes(2);
    fault->length = (struct variate){.kind = VARIATE_UNIFORM, .a = S, .b = 5 * S};
    run_until(run, 16 * S);
    int64_t healed_ns = told_nth(run, HISTORY_FAULT_ENDS, 0, 1)->time_ns;
    assert_int_equal(told_nth(run, HISTORY_FAULT_ENDS, 0, 2)->time_ns, healed_ns);
    assert_int_equal(told_nth(run, HISTORY_FAULT_ENDS, 0, 3)->time_ns, healed_ns);
}

static void a_one_way_cut_lets_the_other_direction_pass(void **state)
{
    struct run *run = *state;
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_cut, 10 * S, 5 * S);
    fault->target = nodes(1);
    fault->other = nodes(4);
    fault->one_way = true;
    run_until(run, 12 * S);
    assert_true(is_cut(run, 0, 2));
    assert_false(is_cut(run, 2, 0) || is_cut(run, 0, 1));
}

static struct scenario_fault *slow_producer(struct run *run, int64_t latency_ns)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_degrade, 10 * S, 10 * S);
    fault->other = (struct scenario_selector){.kind = SELECT_PRODUCER};
    fault->latency.given = true;
    fault->latency.by = variate_constant(latency_ns);
    return fault;
}

static void a_degraded_link_adds_to_the_latency_or_replaces_it(void **state)
{
    (void)state;
    for (int adds = 0; adds < 2; adds++) {
        struct run *run = run_new();
        run->small.scenario.duration_ns = 60 * S;
        run->small.producers[0].retry_timeout_ns = 0;
        SENDS_AT(run, 0, 5 * S, 15 * S, 25 * S);
        slow_producer(run, 40 * MS)->latency.adds = adds;
        run_until(run, 30 * S);
        assert_int_equal(when(run, "deliver web.1 -> n1", 1), 5 * S + 220 * US);
        assert_int_equal(when(run, "deliver web.1 -> n1", 2), 15 * S + 40 * MS + (adds ? 220 : 20) * US);
        assert_int_equal(when(run, "deliver web.1 -> n1", 3), 25 * S + 220 * US);
        run_free(run);
    }
}

/* One lasts from 10 s to 20 s, the other one from 12 s to 14 s. */
static void of_two_faults_that_degrade_a_link_the_latest_one_applies(void **state)
{
    struct run *run = *state;
    run->small.scenario.duration_ns = 60 * S;
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 11 * S, 13 * S, 15 * S, 21 * S);
    slow_producer(run, 40 * MS);
    struct scenario_fault *later = slow_producer(run, 70 * MS);
    later->at = variate_constant(12 * S);
    later->length = variate_constant(2 * S);
    run_until(run, 30 * S);
    static const int64_t latency_ns[] = {40 * MS, 70 * MS, 40 * MS, 200 * US}, sent_s[] = {11, 13, 15, 21};
    for (uint64_t i = 0; i < 4; i++)
        assert_int_equal(when(run, "deliver web.1 -> n1", i + 1), sent_s[i] * S + latency_ns[i] + 20 * US);
}

static void a_lossy_link_costs_retransmissions(void **state)
{
    (void)state;
    struct run *run = run_new();
    run->small.scenario.duration_ns = 60 * S;
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 15 * S);
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_degrade, 10 * S, 40 * S);
    fault->other = (struct scenario_selector){.kind = SELECT_PRODUCER};
    fault->loss_ppm = 999999;
    run_until(run, 16 * S);
    assert_int_equal(times(run, "deliver web.1 -> n1"), 0);
    run_free(run);
}

static void a_stalled_consumer_holds_its_messages_and_goes_on(void **state)
{
    (void)state;
    struct run *run = run_new();
    run->small.scenario.consumer_count = 1;
    SENDS_AT(run, 0, 5 * S, 5 * S + 100 * MS);
    struct scenario_fault *stall = small_scenario_fault(&run->small, &fault_stall, 4 * S, 3 * S);
    stall->target = (struct scenario_selector){.kind = SELECT_CONSUMER};
    run_until(run, 9 * S);
    assert_int_equal(when(run, "deliver n1 -> worker.1", 2), 5 * S + 100 * MS + 420 * US); /* prefetch goes on */
    assert_int_equal(when(run, "timer worker.1 service", 1), 7 * S + MS);
    assert_int_equal(when(run, "timer worker.1 service", 2), 7 * S + 2 * MS);
    run_free(run);
}

static void a_crashed_consumer_comes_back_and_consumes_again(void **state)
{
    (void)state;
    struct run *run = run_new();
    run->small.scenario.consumer_count = 1;
    SENDS_AT(run, 0, 5 * S);
    run->small.consumers[0].service = variate_constant(2 * S);
    struct scenario_fault *crash = small_scenario_fault(&run->small, &fault_kill, 6 * S, S);
    crash->target = (struct scenario_selector){.kind = SELECT_CONSUMER};
    run_until(run, 9 * S + 900 * MS);
    assert_int_equal(when(run, "crash worker.1", 1), 6 * S);
    assert_int_equal(when(run, "restart worker.1", 1), 7 * S);
    assert_int_equal(times(run, "deliver n1 -> worker.1") + times(run, "deliver n1 -> worker.1 #2"), 2);
    assert_int_equal(when(run, "timer worker.1 service", 1), 7 * S + 800 * US + 2 * S);
    run_free(run);
}

/* Frames from before the pause leave late, as soon as possible. Frames from after it are not delayed. */
static void after_a_pause_of_the_primary_each_operation_leaves_at_its_own_time_again(void **state)
{
    struct run *run = *state;
    run->small.queues[0].confirm_after = CONFIRM_AFTER_PRIMARY;
    run->small.queues[0].ship_delay_ns = 50 * MS;
    SENDS_AT(run, 0, 500 * MS, 520 * MS, 540 * MS, 610 * MS, 630 * MS);
    small_scenario_fault(&run->small, &fault_pause, 545 * MS, 50 * MS)->target = nodes(1);
    run_until(run, 560 * MS);
    uint64_t before = times(run, "deliver n1 -> n2");
    run_until(run, 700 * MS);
    static const int64_t left_ns[] = {595 * MS, 595 * MS, 595 * MS, 660 * MS + 220 * US, 680 * MS + 220 * US};
    for (uint64_t i = 0; i < 5; i++)
        assert_int_equal(when(run, "deliver n1 -> n2", before + 1 + i), left_ns[i] + 200 * US);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        IN_A_CLUSTER(a_partition_cuts_its_groups_from_each_other_and_nobody_else),
        IN_A_CLUSTER(who_is_isolated_is_cut_from_everybody),
        IN_A_CLUSTER(a_fault_of_links_tells_both_ends_of_each_link),
        IN_A_CLUSTER(all_links_of_a_fault_heal_at_the_same_time),
        IN_A_CLUSTER(a_one_way_cut_lets_the_other_direction_pass),
        cmocka_unit_test(a_degraded_link_adds_to_the_latency_or_replaces_it),
        ON_A_RUN(of_two_faults_that_degrade_a_link_the_latest_one_applies),
        cmocka_unit_test(a_lossy_link_costs_retransmissions),
        cmocka_unit_test(a_stalled_consumer_holds_its_messages_and_goes_on),
        cmocka_unit_test(a_crashed_consumer_comes_back_and_consumes_again),
        IN_A_CLUSTER(after_a_pause_of_the_primary_each_operation_leaves_at_its_own_time_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
