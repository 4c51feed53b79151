/* The kinds of failure detectors that count heartbeats: from when they suspect a peer. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>

#include <cmocka.h>

#include "models/base/draw.h"
#include "models/base/units.h"
#include "models/detector/detector.h"

#define MS NS_PER_MS

static const struct detector_config
    phi = {.kind = DETECTOR_PHI, .interval_ns = 100 * MS, .window = 4, .threshold = 8, .min_deviation_ns = 10 * MS},
    freshness = {.kind = DETECTOR_FRESHNESS, .interval_ns = 100 * MS, .window = 4, .alpha_ns = 100 * MS},
    monitor = {.kind = DETECTOR_MONITOR, .interval_ns = 100 * MS, .poll_ns = 5 * NS_PER_S};

static struct arrivals *opened(const struct detector_config *config, int64_t now_ns)
{
    struct arrivals *arrivals = calloc(1, arrivals_bytes(config));
    arrivals_opened(arrivals, config, now_ns);
    return arrivals;
}

/* Heartbeats 1 to `last`, each `delay_ns` after it was sent. */
static void hear(struct arrivals *arrivals, const struct detector_config *config, uint64_t last, int64_t delay_ns)
{
    for (uint64_t sequence = arrivals->sequence + 1; sequence <= last; sequence++)
        arrivals_heard(arrivals, config, sequence, (int64_t)sequence * config->interval_ns + delay_ns);
}

/* How long after the latest heartbeat. */
static int64_t patience_ns(const struct detector_config *config, const struct arrivals *arrivals)
{
    return detector_suspects_ns(config, arrivals) - arrivals->heard_ns;
}

static void phi_suspects_at_a_quantile_of_the_least_deviation_after_regular_heartbeats(void **state)
{
    (void)state;
    struct arrivals *arrivals = opened(&phi, 0);
    hear(arrivals, &phi, 10, MS);
    assert_in_range(patience_ns(&phi, arrivals), 156 * MS, 157 * MS); /* 100 ms + 5.612 deviations */
    struct detector_config patient = phi;
    patient.acceptable_pause_ns = 3 * NS_PER_S;
    patient.min_deviation_ns = 20 * MS;
    assert_in_range(patience_ns(&patient, arrivals), 3212 * MS, 3213 * MS);
    free(arrivals);
}

static void phi_waits_longer_after_irregular_heartbeats_until_they_leave_the_window(void **state)
{
    (void)state;
    struct arrivals *arrivals = opened(&phi, 0);
    hear(arrivals, &phi, 10, 0);
    int64_t regular_ns = patience_ns(&phi, arrivals);
    hear(arrivals, &phi, 11, 90 * MS); /* gaps of 190 ms, then of 10 ms */
    hear(arrivals, &phi, 12, 0);
    assert_true(patience_ns(&phi, arrivals) > 400 * MS);
    hear(arrivals, &phi, 15, 0);
    assert_true(patience_ns(&phi, arrivals) > regular_ns);
    hear(arrivals, &phi, 16, 0);
    assert_int_equal(patience_ns(&phi, arrivals), regular_ns);
    free(arrivals);
}

static void freshness_expects_the_next_heartbeat_after_the_mean_delay(void **state)
{
    (void)state;
    struct arrivals *arrivals = opened(&freshness, 0);
    hear(arrivals, &freshness, 9, 10 * MS);
    hear(arrivals, &freshness, 10, 50 * MS);
    assert_int_equal(detector_suspects_ns(&freshness, arrivals), 1100 * MS + 20 * MS + 100 * MS);
    free(arrivals);
}

static void freshness_is_not_confused_by_heartbeats_that_were_never_sent(void **state)
{
    (void)state;
    struct arrivals *arrivals = opened(&freshness, 0);
    hear(arrivals, &freshness, 10, 10 * MS);
    arrivals_heard(arrivals, &freshness, 13, 1310 * MS);
    assert_int_equal(detector_suspects_ns(&freshness, arrivals), 1400 * MS + 10 * MS + 100 * MS);
    free(arrivals);
}

static void a_heartbeat_that_was_overtaken_has_no_effect(void **state)
{
    (void)state;
    const struct detector_config *const kinds[] = {&phi, &freshness, &monitor};
    for (size_t i = 0; i < 3; i++) {
        struct arrivals *arrivals = opened(kinds[i], 0);
        hear(arrivals, kinds[i], 10, MS);
        int64_t suspects_ns = detector_suspects_ns(kinds[i], arrivals);
        arrivals_heard(arrivals, kinds[i], 9, 1050 * MS);
        assert_int_equal(detector_suspects_ns(kinds[i], arrivals), suspects_ns);
        free(arrivals);
    }
}

static void a_monitor_polls_for_heartbeats_older_than_one_and_a_half_intervals(void **state)
{
    (void)state;
    struct arrivals *arrivals = opened(&monitor, 0);
    hear(arrivals, &monitor, 10, MS);
    assert_int_equal(patience_ns(&monitor, arrivals), 150 * MS);
    assert_int_equal(detector_check_ns(&monitor), 5 * NS_PER_S);
    free(arrivals);
}

static void the_first_heartbeat_may_take_a_second_longer(void **state)
{
    (void)state;
    const struct detector_config *const kinds[] = {&phi, &freshness, &monitor};
    for (size_t i = 0; i < 3; i++) {
        struct arrivals *arrivals = opened(kinds[i], 7 * NS_PER_S);
        int64_t suspects_ns = detector_suspects_ns(kinds[i], arrivals);
        assert_in_range(suspects_ns, 8 * NS_PER_S + 100 * MS, 7 * NS_PER_S + detector_slowest_ns(kinds[i]));
        free(arrivals);
    }
}

/* The promises of a scenario rely on this. Delays are drawn below the tolerance, and half of them are close to 0 or to
 * the tolerance. */
static void a_living_peer_is_never_suspected_within_the_tolerance(void **state)
{
    (void)state;
    const struct detector_config *const kinds[] = {&phi, &freshness, &monitor};
    for (size_t i = 0; i < 3; i++) {
        struct detector_config config = *kinds[i];
        for (config.window = 1; config.window <= 8; config.window++) {
            struct arrivals *arrivals = opened(&config, 0);
            struct stream stream;
            stream_seed(&stream, config.window, DRAW_ARRIVAL, i);
            int64_t tolerance_ns = detector_tolerance_ns(&config), last_ns = 0;
            for (uint64_t sequence = 1; sequence <= 20000; sequence++) {
                uint64_t bits = stream_next(&stream);
                int64_t delay_ns = bits % 4 == 0   ? 0
                                   : bits % 4 == 1 ? tolerance_ns - 1
                                                   : (int64_t)draw_below(bits, (uint64_t)tolerance_ns);
                int64_t now_ns = (int64_t)sequence * config.interval_ns + delay_ns;
                now_ns = now_ns > last_ns ? now_ns : last_ns; /* nothing overtakes */
                assert_true(detector_suspects_ns(&config, arrivals) > now_ns);
                arrivals_heard(arrivals, &config, sequence, last_ns = now_ns);
                assert_true(patience_ns(&config, arrivals) <= detector_slowest_ns(&config));
            }
            free(arrivals);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(phi_suspects_at_a_quantile_of_the_least_deviation_after_regular_heartbeats),
        cmocka_unit_test(phi_waits_longer_after_irregular_heartbeats_until_they_leave_the_window),
        cmocka_unit_test(freshness_expects_the_next_heartbeat_after_the_mean_delay),
        cmocka_unit_test(freshness_is_not_confused_by_heartbeats_that_were_never_sent),
        cmocka_unit_test(a_heartbeat_that_was_overtaken_has_no_effect),
        cmocka_unit_test(a_monitor_polls_for_heartbeats_older_than_one_and_a_half_intervals),
        cmocka_unit_test(the_first_heartbeat_may_take_a_second_longer),
        cmocka_unit_test(a_living_peer_is_never_suspected_within_the_tolerance),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
