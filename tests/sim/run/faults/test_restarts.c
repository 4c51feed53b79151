/* Graceful shutdowns and rolling restarts. */
#include "tests/sim/run/runs.h"

/* The message arrives at 10.22 ms and is on disk at 11.23 ms. */
static void a_node_that_stops_completes_its_fsync_and_confirms(void **state)
{
    struct run *run = *state, *killed = run_new();
    SENDS_AT(run, 0, 10 * MS);
    SENDS_AT(killed, 0, 10 * MS);
    small_scenario_fault(&run->small, &fault_stop, 10500 * US, 10 * MS);
    small_scenario_fault(&killed->small, &fault_kill, 10500 * US, 10 * MS);
    run_until(run, 15 * MS);
    run_until(killed, 15 * MS);
    assert_int_equal(when(run, "deliver n1 -> web.1", 1), 10700 * US);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 10700 * US);
    assert_int_equal(times(killed, "deliver n1 -> web.1"), 0);
    run_until(run, S);
    assert_int_equal(when(run, "restart n1", 1), 20500 * US);
    run_free(killed);
}

static void quorum_of_three(struct run *run)
{
    small_scenario_cluster(&run->small, 3);
    run->small.queues[0].confirm_after = CONFIRM_AFTER_MAJORITY;
    run->small.queues[0].on_disconnect = (struct variate){.kind = VARIATE_UNIFORM, .a = 100 * MS, .b = 600 * MS};
}

/* A follower takes over after a few fsyncs. Otherwise it would wait for at least 100 ms. */
static void a_node_that_stops_hands_over_its_leadership(void **state)
{
    struct run *run = *state;
    quorum_of_three(run);
    small_scenario_fault(&run->small, &fault_stop, S, S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    run_until(run, S + 10 * MS);
    assert_int_equal(when(run, "hand-over n1", 1), S);
    assert_in_range(when(run, "crash n1", 1), S + MS, S + 10 * MS);
    assert_int_equal(world_primary(simulator_world(run->sim), 0), 1);
    run_until(run, 3 * S);
    assert_int_equal(when(run, "restart n1", 1), 2 * S);
}

/* No node can take over. */
static void a_node_that_cannot_hand_over_stops_before_its_restart(void **state)
{
    struct run *run = *state;
    quorum_of_three(run);
    small_scenario_fault(&run->small, &fault_kill, S, 9 * S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 6};
    small_scenario_fault(&run->small, &fault_stop, 2 * S, S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    run_until(run, 4 * S);
    assert_in_range(when(run, "crash n1", 1), 2 * S, 3 * S);
    assert_int_equal(when(run, "restart n1", 1), 3 * S);
}

static void a_pause_during_a_shutdown_ends_with_the_process(void **state)
{
    struct run *run = *state;
    quorum_of_three(run);
    run->small.scenario.duration_ns = 2 * S;
    small_scenario_fault(&run->small, &fault_stop, S, 4 * S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 5};
    small_scenario_fault(&run->small, &fault_pause, S + 2 * MS, 3 * S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 4};
    run_until(run, 3 * S);
    assert_int_equal(when(run, "restart n3", 1), 2 * S);
    assert_true(world_actor_up(simulator_world(run->sim), 2));
}

/* Each node is down for a second, and the next one follows two seconds later. */
static struct scenario_fault *rolling(struct run *run)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_rolling_restart, S, S);
    small_scenario_cluster(&run->small, 3);
    run->small.scenario.duration_ns = 30 * S;
    fault->gap_ns = 2 * S;
    return fault;
}

static void a_rolling_restart_takes_one_node_after_the_other(void **state)
{
    struct run *run = *state;
    rolling(run);
    run_until(run, 30 * S);
    assert_in_range(when(run, "crash n1", 1), S + MS, S + 10 * MS); /* the leader hands over */
    assert_int_equal(when(run, "restart n1", 1), 2 * S);
    assert_in_range(when(run, "crash n2", 1), 4 * S + MS, 4 * S + 10 * MS);
    assert_int_equal(when(run, "crash n3", 1), 7 * S);
    assert_int_equal(times(run, "crash n1") + times(run, "crash n2") + times(run, "crash n3"), 3);
}

/* n1 cannot reach the others before 12 s. */
static void a_rolling_restart_can_wait_for_the_replicas(void **state)
{
    struct run *run = *state;
    rolling(run)->wait = true;
    small_scenario_fault(&run->small, &fault_isolate, 1500 * MS, 10500 * MS)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    run_until(run, 30 * S);
    assert_in_range(when(run, "crash n1", 1), S + MS, S + 10 * MS);
    assert_in_range(when(run, "crash n2", 1), 12 * S, 20 * S);
}

static void a_rolling_restart_waits_until_a_follower_of_a_quorum_queue_has_caught_up(void **state)
{
    struct run *run = *state;
    rolling(run)->wait = true;
    quorum_of_three(run);
    SENDS_AT(run, 0, 1600 * MS, 1700 * MS, 1800 * MS);
    small_scenario_fault(&run->small, &fault_isolate, 1500 * MS, 10500 * MS)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    run_until(run, 30 * S);
    assert_in_range(when(run, "crash n2", 1), 12 * S, 20 * S);
}

static void a_rolling_restart_skips_a_node_that_is_down(void **state)
{
    struct run *run = *state;
    rolling(run);
    small_scenario_fault(&run->small, &fault_kill, 3 * S, 5 * S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 2};
    run_until(run, 30 * S);
    assert_int_equal(when(run, "crash n2", 1), 3 * S);
    assert_int_equal(times(run, "crash n2"), 1);
    assert_int_equal(when(run, "crash n3", 1), 4 * S);
}

static void the_end_of_the_load_phase_ends_a_rolling_restart(void **state)
{
    struct run *run = *state;
    rolling(run);
    run->small.scenario.duration_ns = 4500 * MS;
    run_to_the_end(run);
    assert_int_equal(when(run, "restart n2", 1), 4500 * MS);
    assert_int_equal(times(run, "crash n3"), 0);
}

/* ---- the time that a node needs to boot ---- */

static void a_restarted_node_serves_when_it_has_booted(void **state)
{
    struct run *run = *state;
    run->small.scenario.boot_time = variate_constant(4 * S);
    run->small.scenario.duration_ns = 20 * S;
    small_scenario_fault(&run->small, &fault_kill, S, 2 * S);
    run_until(run, 20 * S);
    assert_int_equal(when(run, "restart n1", 1), 3 * S);
    assert_int_equal(when(run, "serve n1", 1), 7 * S);
    assert_int_equal(times(run, "serve n1"), 1);
    assert_true(times(run, "refuse web.1 -> n1") + times(run, "refuse web.1 -> n1 #2") > 3);
}

static void a_node_that_dies_while_it_boots_boots_again(void **state)
{
    struct run *run = *state;
    run->small.scenario.boot_time = variate_constant(4 * S);
    run->small.scenario.duration_ns = 20 * S;
    small_scenario_fault(&run->small, &fault_kill, S, S);
    small_scenario_fault(&run->small, &fault_kill, 4 * S, S);
    run_until(run, 20 * S);
    assert_int_equal(when(run, "restart n1", 1), 2 * S);
    assert_int_equal(when(run, "crash n1", 2), 4 * S);
    assert_int_equal(when(run, "restart n1", 2), 5 * S);
    assert_int_equal(when(run, "serve n1", 2), 9 * S);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(a_node_that_stops_completes_its_fsync_and_confirms),
        ON_A_RUN(a_node_that_stops_hands_over_its_leadership),
        ON_A_RUN(a_node_that_cannot_hand_over_stops_before_its_restart),
        ON_A_RUN(a_pause_during_a_shutdown_ends_with_the_process),
        ON_A_RUN(a_rolling_restart_takes_one_node_after_the_other),
        ON_A_RUN(a_rolling_restart_can_wait_for_the_replicas),
        ON_A_RUN(a_rolling_restart_waits_until_a_follower_of_a_quorum_queue_has_caught_up),
        ON_A_RUN(a_rolling_restart_skips_a_node_that_is_down),
        ON_A_RUN(the_end_of_the_load_phase_ends_a_rolling_restart),
        ON_A_RUN(a_restarted_node_serves_when_it_has_booted),
        ON_A_RUN(a_node_that_dies_while_it_boots_boots_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
