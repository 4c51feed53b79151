/* Failure detectors that count heartbeats, in a run. One idle producer is connected to n1. Heartbeats leave every 100
 * ms and take 200 us. */
#include "tests/sim/run/phases.h"
#include "tests/sim/run/runs.h"
#include "tests/support/assert_properties.h"

#define CRASH_NS (10 * S)

static struct run *watched_by(enum detector_kind kind)
{
    struct run *run = run_new();
    run->small.scenario.duration_ns = 60 * S;
    run->small.scenario.client_detector = (struct detector_config){.kind = (uint8_t)kind,
                                                                   .interval_ns = 100 * MS,
                                                                   .window = 1000,
                                                                   .threshold = 8,
                                                                   .min_deviation_ns = 10 * MS,
                                                                   .alpha_ns = 100 * MS,
                                                                   .poll_ns = 5 * S};
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 0, 59 * S);
    return run;
}

/* From the crash of the machine of n1 until the producer gives it up. */
static int64_t detection_ns(enum detector_kind kind, uint64_t seed)
{
    struct run *run = watched_by(kind);
    run->seed = seed;
    small_scenario_fault(&run->small, &fault_power_off, CRASH_NS, 0);
    run_until(run, 20 * S);
    int64_t time_ns = when(run, "give-up web.1 -> n1", 1);
    run_free(run);
    return time_ns - CRASH_NS;
}

/* The last heartbeat left up to an interval before the crash. */
static void assert_detects_within(enum detector_kind kind, int64_t least_ns, int64_t most_ns)
{
    int64_t first_ns = NS_NEVER, last_ns = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        int64_t took_ns = detection_ns(kind, seed);
        assert_in_range(took_ns, least_ns, most_ns);
        first_ns = took_ns < first_ns ? took_ns : first_ns;
        last_ns = took_ns > last_ns ? took_ns : last_ns;
    }
    assert_true(last_ns - first_ns > (most_ns - least_ns) * 3 / 4);
}

static void phi_and_freshness_detect_a_crash_after_a_fixed_time_without_heartbeats(void **state)
{
    (void)state;
    assert_detects_within(DETECTOR_PHI, 56 * MS, 157 * MS);
    assert_detects_within(DETECTOR_FRESHNESS, 100 * MS, 201 * MS);
}

static void a_monitor_detects_a_crash_at_its_next_poll(void **state)
{
    (void)state;
    assert_detects_within(DETECTOR_MONITOR, 50 * MS, 5151 * MS);
}

static void an_idle_connection_stays_open(void **state)
{
    (void)state;
    for (enum detector_kind kind = DETECTOR_PHI; kind <= DETECTOR_MONITOR; kind++) {
        struct run *run = watched_by(kind);
        run_until(run, 50 * S);
        assert_int_equal(times(run, "give-up web.1 -> n1") + times(run, "give-up n1 -> web.1"), 0);
        assert_in_range(simulator_totals(run->sim)->heartbeats, 2 * 499, 2 * 500);
        run_free(run);
    }
}

/* n1 is paused for 90 ms, so one heartbeat is up to 90 ms late. Phi waits for 56 ms, the others longer. */
static void a_short_pause_is_a_failure_to_phi_alone(void **state)
{
    (void)state;
    for (enum detector_kind kind = DETECTOR_PHI; kind <= DETECTOR_MONITOR; kind++) {
        unsigned given_up = 0;
        for (uint64_t seed = 1; seed <= 20; seed++) {
            struct run *run = watched_by(kind);
            run->seed = seed;
            small_scenario_fault(&run->small, &fault_pause, CRASH_NS, 90 * MS);
            run_until(run, 20 * S);
            given_up += times(run, "give-up web.1 -> n1") > 0;
            assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
            run_free(run);
        }
        assert_int_equal(given_up > 0, kind == DETECTOR_PHI);
    }
}

/* The producer closes its connection during the pause, and its heartbeats stop. When n1 continues, it has a publish to
 * work on before it reads that the connection is closed. */
static void a_process_that_was_paused_does_not_suspect_a_peer_that_closed_the_connection(void **state)
{
    (void)state;
    for (enum detector_kind kind = DETECTOR_PHI; kind <= DETECTOR_FRESHNESS; kind++) {
        struct run *run = watched_by(kind);
        SENDS_AT(run, 0, 0, CRASH_NS + 10 * MS);
        small_scenario_fault(&run->small, &fault_pause, CRASH_NS, S);
        run_until(run, 20 * S);
        assert_int_equal(times(run, "give-up web.1 -> n1"), 1);
        assert_int_equal(times(run, "give-up n1 -> web.1"), 0);
        run_free(run);
    }
}

/* It omits the heartbeats that it missed, and sends the next ones at the same phase as before. So several pauses do not
 * add up, and freshness, which remembers the phase, does not suspect it later. */
static void a_process_that_was_paused_sends_heartbeats_at_its_old_phase(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_FRESHNESS);
    for (int i = 0; i < 6; i++)
        small_scenario_fault(&run->small, &fault_pause, CRASH_NS + i * 1090 * MS, 95 * MS);
    run_until(run, 50 * S);
    assert_int_equal(times(run, "give-up web.1 -> n1"), 0);
    run_free(run);
}

/* When the first heartbeat of n1 arrives that is due after the crash. */
static int64_t heartbeat_after_crash_ns(void)
{
    struct run *run = watched_by(DETECTOR_PHI);
    run->small.scenario.client_detector.interval_ns = S;
    run_until(run, S);
    int64_t arrives_ns = 200 * US + first_phase_ns(run->sim, 1) + 200 * US;
    run_free(run);
    return CRASH_NS + arrives_ns % S;
}

/* With a second between heartbeats, one is held up and arrives 600 ms late, by the second retransmission. Phi waits for
 * 856 ms, which is less than until the next heartbeat. */
static void a_heartbeat_that_a_cut_held_up_counts_when_it_arrives(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_PHI);
    run->small.scenario.client_detector.interval_ns = S;
    run->small.scenario.client_detector.acceptable_pause_ns = 800 * MS;
    run->small.scenario.client_detector.window = 5;
    int64_t for_ns = heartbeat_after_crash_ns() - CRASH_NS + 400 * MS;
    struct scenario_fault *cut = small_scenario_fault(&run->small, &fault_cut, CRASH_NS, for_ns);
    cut->other = (struct scenario_selector){.kind = SELECT_PRODUCER};
    cut->one_way = true;
    run_until(run, 50 * S);
    assert_int_equal(times(run, "give-up web.1 -> n1"), 0);
    run_free(run);
}

static void the_oracle_judges_detectors_that_count_heartbeats(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_PHI);
    run_until(run, 50 * S);
    assert_true(simulator_totals(run->sim)->exercised[PROPERTY_DETECTION] > 0);
    assert_int_equal(properties_has(run->shape->promised, PROPERTY_DETECTION), 1);
    assert_no_properties(run->breached);
    run_free(run);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(phi_and_freshness_detect_a_crash_after_a_fixed_time_without_heartbeats),
        cmocka_unit_test(a_monitor_detects_a_crash_at_its_next_poll),
        cmocka_unit_test(an_idle_connection_stays_open),
        cmocka_unit_test(a_short_pause_is_a_failure_to_phi_alone),
        cmocka_unit_test(a_process_that_was_paused_does_not_suspect_a_peer_that_closed_the_connection),
        cmocka_unit_test(a_process_that_was_paused_sends_heartbeats_at_its_old_phase),
        cmocka_unit_test(a_heartbeat_that_a_cut_held_up_counts_when_it_arrives),
        cmocka_unit_test(the_oracle_judges_detectors_that_count_heartbeats),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
