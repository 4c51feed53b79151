/* Several detectors between two nodes, in a run. A fault hits n1 at 10 s, and n2 watches. */
#include "tests/sim/run/runs.h"
#include "tests/support/assert_properties.h"

#define FAULT_NS (10 * S)

static struct detector_config suspecting(enum detector_kind kind)
{
    return (struct detector_config){.kind = (uint8_t)kind,
                                    .only_suspects = true,
                                    .timeout_ns = 100 * MS,
                                    .interval_ns = 100 * MS,
                                    .window = 100,
                                    .threshold = 8,
                                    .min_deviation_ns = 10 * MS,
                                    .alpha_ns = 100 * MS,
                                    .poll_ns = 100 * MS,
                                    .mistake_every_ns = 60 * S,
                                    .margin_ns = {10 * MS, 10 * S}};
}

static void add_detector(struct run *run, struct detector_config detector)
{
    run->small.scenario.further_detectors[run->small.scenario.further_detector_count++] = detector;
}

/* A second detector closes the connection after 60 s to 75 s. */
static struct run *watched_by(enum detector_kind kind)
{
    struct run *run = run_new();
    small_scenario_cluster(&run->small, 2);
    run->small.scenario.duration_ns = 100 * S;
    run->small.scenario.producer_count = 0;
    run->small.scenario.detector = suspecting(kind);
    add_detector(run, (struct detector_config){.kind = DETECTOR_HEARTBEAT, .timeout_ns = 15 * S, .misses = 4});
    return run;
}

static struct scenario_fault *hit_n1(struct run *run, const struct fault_kind *kind, int64_t at_ns, int64_t for_ns)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, kind, at_ns, for_ns);
    fault->target = (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    return fault;
}

/* The first pause lasts for more than 255 checks, and must not make the second detection slower. */
static void every_kind_suspects_a_paused_node_and_trusts_it_again(void **state)
{
    (void)state;
    for (enum detector_kind kind = 0; kind < DETECTOR_KINDS; kind++) {
        struct run *run = watched_by(kind);
        hit_n1(run, &fault_pause, FAULT_NS, 30 * S);
        hit_n1(run, &fault_pause, 42 * S, S);
        run_until(run, 50 * S);
        assert_in_range(when(run, "suspect n2 -> n1", 1), FAULT_NS, FAULT_NS + 301 * MS);
        assert_in_range(when(run, "trust n2 -> n1", 1), 40 * S, 40 * S + 151 * MS);
        assert_in_range(when(run, "suspect n2 -> n1", 2), 42 * S, 42 * S + 301 * MS);
        assert_int_equal(times_told(run, HISTORY_SUSPECTED, 0), 2);
        assert_int_equal(times_told(run, HISTORY_TRUSTED, 0), 2);
        assert_int_equal(times_told(run, HISTORY_CONNECTED, 0), 2);
        assert_no_properties(run->breached);
        run_free(run);
    }
}

/* TCP tries again after 0.2 s, 0.6 s, ... 12.6 s and 25.4 s. */
static void after_a_cut_the_back_off_decides_when_trust_returns(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_PHI);
    hit_n1(run, &fault_isolate, FAULT_NS, 15 * S);
    run_until(run, 50 * S);
    assert_in_range(when(run, "trust n2 -> n1", 1) - FAULT_NS, 25400 * MS, 25501 * MS);
    assert_int_equal(times_told(run, HISTORY_CONNECTED, 0), 2);
    run_free(run);
}

static void the_second_detector_closes_after_its_misses_and_is_no_second_detection(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 10; seed++) {
        struct run *run = watched_by(DETECTOR_MONITOR);
        run->seed = seed;
        hit_n1(run, &fault_power_off, FAULT_NS, 80 * S);
        run_until(run, 100 * S);
        assert_in_range(when(run, "hang-up n2 -> n1", 1) - FAULT_NS, 59900 * MS, 75 * S);
        assert_int_equal(times_told(run, HISTORY_SUSPECTED, 0) + times_told(run, HISTORY_GAVE_UP, 0), 1);
        assert_int_equal(times_told(run, HISTORY_TRUSTED, 0), 0);
        assert_true(properties_has(run->shape->promised, PROPERTY_DETECTION));
        assert_no_properties(run->breached);
        run_free(run);
    }
}

static void the_first_suspicion_counts_and_the_last_trust(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_MONITOR);
    run->small.scenario.detector.poll_ns = 5 * S;
    add_detector(run, suspecting(DETECTOR_FRESHNESS));
    add_detector(run, suspecting(DETECTOR_PHI));
    hit_n1(run, &fault_pause, FAULT_NS, 10 * S);
    run_until(run, 30 * S);
    assert_in_range(when(run, "suspect n2 -> n1", 1), FAULT_NS, FAULT_NS + 157 * MS);
    assert_in_range(when(run, "trust n2 -> n1", 1), 20 * S + 10 * MS, 25 * S);
    assert_int_equal(times(run, "suspect n2 -> n1"), 1);
    run_free(run);
}

static void an_election_timeout_takes_the_action_of_the_first_detector(void **state)
{
    (void)state;
    struct run *run = watched_by(DETECTOR_HEARTBEAT);
    run->small.queues[0].timeout = variate_constant(4 * S);
    hit_n1(run, &fault_pause, FAULT_NS, 10 * S);
    run_until(run, 30 * S);
    assert_in_range(when(run, "suspect n2 -> n1", 1) - FAULT_NS, 3900 * MS, 4001 * MS);
    assert_in_range(when(run, "trust n2 -> n1", 1), 20 * S, 20 * S + 101 * MS);
    run_free(run);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_kind_suspects_a_paused_node_and_trusts_it_again),
        cmocka_unit_test(after_a_cut_the_back_off_decides_when_trust_returns),
        cmocka_unit_test(the_second_detector_closes_after_its_misses_and_is_no_second_detection),
        cmocka_unit_test(the_first_suspicion_counts_and_the_last_trust),
        cmocka_unit_test(an_election_timeout_takes_the_action_of_the_first_detector),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
