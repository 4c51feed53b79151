/* Failure detectors at both ends of a connection: when an end gives up the other one, and when it does not.
 *
 * One idle producer is connected to n1. The end of n1 is open from 0.2 ms on, the end of the producer from 0.4 ms on.
 * Both have a time-out of one second, with different phases. */
#include "tests/sim/run/phases.h"
#include "tests/sim/run/runs.h"

static int watched(void **state)
{
    struct run *run = run_new();
    run->small.scenario.duration_ns = 60 * S;
    run->small.scenario.client_detector.timeout_ns = S;
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 59 * S);
    *state = run;
    return 0;
}

#define ON_A_WATCHED_RUN(test) cmocka_unit_test_setup_teardown(test, watched, run_drop)

enum { OF_WEB, OF_N1 }; /* ends */

static int64_t opened_ns(unsigned end)
{
    return end == OF_N1 ? 200 * US : 400 * US;
}

/* The first check of an end at this time or later. */
static int64_t next_check_ns(const struct run *run, unsigned end, int64_t time_ns)
{
    int64_t check_ns = opened_ns(end) + first_phase_ns(run->sim, end);
    while (check_ns < time_ns)
        check_ns += S;
    return check_ns;
}

/* The arrival time of the last heartbeat from an end that arrives before this time. */
static int64_t last_heartbeat_ns(const struct run *run, unsigned of, int64_t before_ns)
{
    int64_t arrives_ns = opened_ns(of) + first_phase_ns(run->sim, of) % (S / 2) + 200 * US;
    while (arrives_ns + S / 2 < before_ns)
        arrives_ns += S / 2;
    return arrives_ns;
}

/* One check finds the last byte, and the next two checks find nothing. */
static int64_t gives_up_ns(const struct run *run, unsigned end, int64_t silent_from_ns)
{
    return next_check_ns(run, end, last_heartbeat_ns(run, 1 - end, silent_from_ns)) + 2 * S;
}

static struct scenario_fault *cut(struct run *run, int64_t at_ns, int64_t for_ns)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_cut, at_ns, for_ns);
    fault->other = (struct scenario_selector){.kind = SELECT_PRODUCER};
    return fault;
}

static void an_idle_connection_lives_on_heartbeats(void **state)
{
    struct run *run = *state;
    run_until(run, 50 * S);
    assert_int_equal(times(run, "give-up web.1 -> n1"), 0);
    assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
    /* Two per second from each end, except for the first one. */
    assert_int_equal(simulator_totals(run->sim)->heartbeats, 2 * 99);
}

static void the_second_check_without_traffic_gives_up(void **state)
{
    struct run *run = *state;
    cut(run, 10 * S, 0);
    run_until(run, 20 * S);
    assert_int_equal(when(run, "give-up n1 -> web.1", 1), gives_up_ns(run, OF_N1, 10 * S));
    assert_int_equal(when(run, "give-up web.1 -> n1", 1), gives_up_ns(run, OF_WEB, 10 * S));
}

static void where_one_direction_is_cut_the_end_that_hears_nothing_gives_up(void **state)
{
    struct run *run = *state;
    cut(run, 10 * S, 0)->one_way = true; /* from n1 to the producer */
    run_until(run, 20 * S);
    assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
    assert_int_equal(when(run, "give-up web.1 -> n1", 1), gives_up_ns(run, OF_WEB, 10 * S));
    assert_int_equal(when(run, "notice web.1 -> n1", 1), gives_up_ns(run, OF_WEB, 10 * S) + 200 * US);
}

/* Heartbeats that a cut delayed are sent again after 0.2, 0.6 and 1.4 s. */
static void a_cut_that_heals_in_time_goes_unnoticed(void **state)
{
    struct run *run = *state;
    cut(run, 10 * S, 1300 * MS);
    run_until(run, 30 * S);
    assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
    assert_int_equal(times(run, "give-up web.1 -> n1"), 0);
}

/* After 3 s, both ends have given up. */
static void healing_in_time_does_not_help_when_the_next_retransmission_comes_too_late(void **state)
{
    struct run *run = *state;
    cut(run, 10 * S, 1500 * MS);
    run_until(run, 30 * S);
    assert_int_equal(when(run, "give-up n1 -> web.1", 1), gives_up_ns(run, OF_N1, 10 * S));
    assert_int_equal(when(run, "give-up web.1 -> n1", 1), gives_up_ns(run, OF_WEB, 10 * S));
}

/* A paused process sends no heartbeats and makes no checks. Afterwards it reads the bytes that arrived in the
 * meantime. */
static void a_paused_process_is_given_up_and_gives_nobody_up(void **state)
{
    struct run *run = *state;
    small_scenario_fault(&run->small, &fault_pause, 10 * S, 10 * S);
    run_until(run, 30 * S);
    assert_int_equal(when(run, "give-up web.1 -> n1", 1), gives_up_ns(run, OF_WEB, 10 * S));
    assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
    assert_int_equal(when(run, "notice web.1 -> n1", 1), 20 * S);
}

static void what_is_sent_saves_heartbeats(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 100 * MS, 550 * MS, 1000 * MS, 1450 * MS, 1900 * MS);
    run_until(run, 2 * S - 100 * MS);
    assert_int_equal(simulator_totals(run->sim)->heartbeats, 0); /* the confirms are n1's */
}

/* A machine crashes at a fixed time. The phase of its peer's detector depends on the seed. */
static void how_long_a_detector_takes_differs_from_seed_to_seed(void **state)
{
    int64_t least_ns = NS_NEVER, most_ns = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct run *run;
        watched((void **)&run);
        run->seed = seed;
        cut(run, 10 * S, 0);
        run_until(run, 20 * S);
        int64_t took_ns = when(run, "give-up web.1 -> n1", 1) - last_heartbeat_ns(run, OF_N1, 10 * S);
        least_ns = took_ns < least_ns ? took_ns : least_ns;
        most_ns = took_ns > most_ns ? took_ns : most_ns;
        run_free(run);
    }
    assert_in_range(least_ns, 2 * S, 2 * S + S / 5);
    assert_in_range(most_ns, 3 * S - S / 5, 3 * S);
    (void)state;
}

static void every_heartbeat_and_check_is_judged(void **state)
{
    struct run *run = *state;
    run_until(run, 50 * S);
    assert_int_equal(simulator_totals(run->sim)->exercised[PROPERTY_DETECTION], 2 * (100 + 50));
    assert_int_equal(simulator_totals(run->sim)->breaches[PROPERTY_DETECTION], 0);
}

static void without_a_time_out_nobody_watches(void **state)
{
    struct run *run = *state;
    run->small.scenario.client_detector.timeout_ns = 0;
    cut(run, 10 * S, 0);
    run_until(run, 50 * S);
    assert_int_equal(times(run, "give-up web.1 -> n1"), 0);
    assert_int_equal(simulator_totals(run->sim)->heartbeats, 0);
}

/* ---- the election timeout of a quorum queue ---- */

/* Three idle nodes. The leader n1 sends a heartbeat at least every 500 ms. */
static void timeout_of_one_to_two_seconds(struct run *run)
{
    struct scenario_queue *queue = &run->small.queues[0];
    small_scenario_cluster(&run->small, 3);
    queue->confirm_after = CONFIRM_AFTER_MAJORITY;
    queue->quorum = queue->pre_vote = true;
    queue->on_disconnect = (struct variate){.kind = VARIATE_UNIFORM, .a = 10 * S, .b = 20 * S};
    queue->timeout = (struct variate){.kind = VARIATE_UNIFORM, .a = S, .b = 2 * S};
    run->small.scenario.duration_ns = 60 * S;
    run->small.scenario.detector = (struct detector_config){.kind = DETECTOR_HEARTBEAT, .timeout_ns = 500 * MS};
    SENDS_AT(run, 0, 59 * S);
}

static void power_off_leader(struct run *run, int64_t at_ns)
{
    small_scenario_fault(&run->small, &fault_power_off, at_ns, 0)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
}

static void heartbeats_of_an_idle_leader_prevent_elections(void **state)
{
    struct run *run = *state;
    timeout_of_one_to_two_seconds(run);
    run_until(run, 50 * S);
    assert_int_equal(times(run, "give-up n2 -> n1"), 0);
    assert_int_equal(world_primary(simulator_world(run->sim), 0), 0);
}

static void a_follower_gives_up_its_leader_after_the_shortest_timeout(void **state)
{
    struct run *run = *state;
    timeout_of_one_to_two_seconds(run);
    power_off_leader(run, 10 * S);
    run_until(run, 20 * S);
    assert_in_range(when(run, "give-up n2 -> n1", 1), 10 * S + 500 * MS, 11 * S + MS);
    assert_in_range(when(run, "give-up n3 -> n1", 1), 10 * S + 500 * MS, 11 * S + MS);
}

/* The last heartbeat arrives between 9.5 s and 10 s, so an election begins between 10.5 s and 12 s. The seeds show that
 * the waits cover this range. */
static void elections_begin_within_the_timeout_after_the_last_heartbeat(void **state)
{
    int64_t least_ns = NS_NEVER, most_ns = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct run *run = run_new();
        run->seed = seed;
        timeout_of_one_to_two_seconds(run);
        power_off_leader(run, 10 * S);
        run_until(run, 10 * S);
        int64_t elected_ns = 10 * S;
        for (; world_primary(simulator_world(run->sim), 0) == UINT32_MAX && elected_ns < 15 * S; elected_ns += 10 * MS)
            run_until(run, elected_ns);
        least_ns = elected_ns < least_ns ? elected_ns : least_ns;
        most_ns = elected_ns > most_ns ? elected_ns : most_ns;
        run_free(run);
    }
    assert_in_range(least_ns, 10 * S + 500 * MS, 11 * S);
    assert_in_range(most_ns, 11 * S + 300 * MS, 12 * S + 50 * MS);
    (void)state;
}

/* This detector alone would suspect n1 after 150 ms. */
static void with_a_timeout_the_detector_only_sends_heartbeats(void **state)
{
    struct run *run = *state;
    timeout_of_one_to_two_seconds(run);
    run->small.scenario.detector = (struct detector_config){
        .kind = DETECTOR_FRESHNESS, .interval_ns = 100 * MS, .alpha_ns = 50 * MS, .window = 10};
    power_off_leader(run, 10 * S);
    run_until(run, 20 * S);
    assert_in_range(when(run, "give-up n2 -> n1", 1), 10 * S + 900 * MS, 11 * S + MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_WATCHED_RUN(an_idle_connection_lives_on_heartbeats),
        ON_A_WATCHED_RUN(the_second_check_without_traffic_gives_up),
        ON_A_WATCHED_RUN(where_one_direction_is_cut_the_end_that_hears_nothing_gives_up),
        ON_A_WATCHED_RUN(a_cut_that_heals_in_time_goes_unnoticed),
        ON_A_WATCHED_RUN(healing_in_time_does_not_help_when_the_next_retransmission_comes_too_late),
        ON_A_WATCHED_RUN(a_paused_process_is_given_up_and_gives_nobody_up),
        ON_A_WATCHED_RUN(what_is_sent_saves_heartbeats),
        cmocka_unit_test(how_long_a_detector_takes_differs_from_seed_to_seed),
        ON_A_WATCHED_RUN(every_heartbeat_and_check_is_judged),
        ON_A_WATCHED_RUN(without_a_time_out_nobody_watches),
        ON_A_RUN(heartbeats_of_an_idle_leader_prevent_elections),
        ON_A_RUN(a_follower_gives_up_its_leader_after_the_shortest_timeout),
        cmocka_unit_test(elections_begin_within_the_timeout_after_the_last_heartbeat),
        ON_A_RUN(with_a_timeout_the_detector_only_sends_heartbeats),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
