/* Wrong clocks of nodes: which deadlines move, by how much, and which stay. Frames and disks take no time. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"
#include "tests/support/assert_properties.h"

#define MS NS_PER_MS
#define S NS_PER_S

#define INSTANT "duration: 20s, drain: {for: 20s}, network: {latency: 0s, bandwidth: unlimited}, "
#define NODES(count)                                                                                                   \
    "cluster: {nodes: " #count ", cpu: 0s, client-detector: {timeout: 1h}, "                                           \
    "disk: {fsync: 0s, append: 0s, bandwidth: unlimited}}, "
#define ONE_MESSAGE_AT_2S "producers: {p: {queue: q, every: 2s, messages: 1}}, "
#define TTL_10S INSTANT NODES(1) ONE_MESSAGE_AT_2S "queues: {q: {ttl: 10s}}"
#define HELD_MESSAGE "consumers: {c: {queue: q, service: 1h}}, "
#define TIMEOUT_4S INSTANT NODES(1) ONE_MESSAGE_AT_2S HELD_MESSAGE "queues: {q: {consumer-timeout: 4s}}"
#define IDLE_NODES(detector)                                                                                           \
    INSTANT "queues: {q: {replication: quorum}}, producers: {p: {queue: q, every: 19s, messages: 1}}, "                \
            "cluster: {nodes: 3, detector: " detector "}"

/* The true times of the first events of a run; 0: there was none. */
struct times {
    int64_t expired_ns, timed_out_ns, synced_ns, gave_up_ns;
    uint32_t giver, given_up;
    struct property_set promised;
    int64_t recovery_ns;
    struct digest fingerprint;
};

static void first_note(int64_t *first_ns, bool happens, int64_t time_ns)
{
    if (happens && *first_ns == 0)
        *first_ns = time_ns;
}

static void times_note(void *context, const struct history_event *event)
{
    struct times *times = context;
    const struct observation *seen = event->kind == HISTORY_OBSERVED ? event->observation : &(struct observation){0};
    if (event->kind == HISTORY_GAVE_UP && times->gave_up_ns == 0) {
        times->giver = event->actor;
        times->given_up = event->value;
    }
    first_note(&times->gave_up_ns, event->kind == HISTORY_GAVE_UP, event->time_ns);
    first_note(&times->expired_ns, seen->kind == OBSERVE_DROPPED && seen->reason == REMOVAL_EXPIRED, event->time_ns);
    first_note(&times->timed_out_ns, seen->kind == OBSERVE_TIMED_OUT, event->time_ns);
}

static void fsync_note(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                       const struct world_effects *effects)
{
    (void)world;
    (void)effects;
    first_note(&((struct times *)context)->synced_ns, action->kind == ACTION_SYNCED && time_ns >= 2 * S, time_ns);
}

/* No CHECK and no promised property may fail. */
static struct times times_of(const char *keys, const char *faults)
{
    g_autofree char *yaml = g_strdup_printf("{%s, faults: [%s]}", keys, faults);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("clocks", yaml, strlen(yaml), NULL, &problems);
    if (scenario == NULL)
        fail_msg("%s: %s", yaml, ((const struct scenario_problem *)problems->pdata[0])->message);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    struct times times = {.promised = shape->promised, .recovery_ns = shape->recovery_ns};
    struct simulator_options options = {
        .seed = 1, .sink = times_note, .sink_context = &times, .applied = fsync_note, .applied_context = &times};
    struct simulator *sim = simulator_new(shape, &options);
    enum simulator_status status = simulator_run(sim, NS_NEVER, 0);
    struct property_set violated = simulator_totals(sim)->violated;
    times.fingerprint = simulator_totals(sim)->fingerprint;
    simulator_free(sim);
    shape_free(shape);
    scenario_free(scenario);
    assert_int_equal(status, SIMULATOR_DONE);
    assert_no_properties(violated);
    return times;
}

static int64_t expires_ns(const char *faults)
{
    return times_of(TTL_10S, faults).expired_ns;
}

/* ---- TTLs ---- */

static void a_clock_that_is_wrong_during_the_whole_life_of_a_message_changes_nothing(void **state)
{
    (void)state;
    assert_int_equal(expires_ns(""), 12 * S);
    assert_int_equal(expires_ns("{at: 1s, clock-jump: n1, by: +1h}"), 12 * S);
    assert_int_equal(expires_ns("{at: 1s, clock-jump: n1, by: -7d}"), 12 * S);
    assert_in_range(expires_ns("{at: 1s, clock-jump: n1, by: -3000400us}"), 12 * S, 12 * S + 2 * MS);
}

static void a_jump_back_prolongs_the_life_of_a_message_and_jumps_add_up(void **state)
{
    (void)state;
    assert_int_equal(expires_ns("{at: 5s, clock-jump: n1, by: -3s}"), 15 * S);
    assert_int_equal(expires_ns("{at: 5s, clock-jump: n1, by: -3s}, {at: 6s, clock-jump: n1, by: -2s}"), 17 * S);
    assert_int_equal(expires_ns("{at: 5s, clock-jump: n1, by: -3s, for: 2s}"), 12 * S);
}

static void after_a_jump_forward_a_message_expires_when_its_queue_next_acts(void **state)
{
    const char *busy = INSTANT NODES(1) "producers: {p: {queue: q, every: 2s}}, queues: {q: {ttl: 10s}}";
    (void)state;
    assert_int_equal(expires_ns("{at: 3s, clock-jump: n1, by: +1h}"), 12 * S);
    assert_int_equal(times_of(busy, "{at: 3s, clock-jump: n1, by: +1h}").expired_ns, 4 * S);
    assert_int_equal(times_of(busy, "{at: 3s, clock-jump: n1, by: +5s}").expired_ns, 7 * S);
}

static void a_timer_that_was_set_by_a_wrong_clock_outlasts_the_fault(void **state)
{
    (void)state;
    assert_int_equal(expires_ns("{at: 11s, clock-jump: n1, by: -25s, for: 2s}"), 37 * S);
}

static void a_new_leader_reads_an_expiry_by_its_own_clock(void **state)
{
    const char *keys = INSTANT NODES(3) ONE_MESSAGE_AT_2S "queues: {q: {replication: quorum, ttl: 10s}}";
    (void)state;
    assert_int_equal(times_of(keys, "{at: 1s, clock-jump: followers of q, by: +4s}").expired_ns, 12 * S);
    assert_int_equal(
        times_of(keys, "{at: 1s, clock-jump: followers of q, by: +4s}, {at: 3s, kill: leader of q}").expired_ns, 8 * S);
    assert_int_equal(
        times_of(keys, "{at: 1s, clock-jump: leader of q, by: +4s}, {at: 3s, kill: leader of q}").expired_ns, 16 * S);
}

static void a_wrong_clock_survives_a_restart(void **state)
{
    (void)state;
    assert_int_equal(expires_ns("{at: 3s, clock-jump: n1, by: +4s}, {at: 4s, power-off: n1, restart: 1s}"), 8 * S);
}

static void a_drift_ages_a_message_at_its_rate_until_the_wall_clock_is_set_right(void **state)
{
    (void)state;
    assert_int_equal(expires_ns("{at: 4s, clock-drift: n1, factor: 2}"), 8 * S);
    assert_int_equal(expires_ns("{at: 4s, clock-drift: n1, factor: 2, for: 2s}"), 12 * S);
    assert_int_equal(expires_ns("{at: 10s, clock-drift: n1, factor: 0.5}"), 14 * S);
}

/* ---- timers ---- */

static int64_t times_out_ns(const char *faults)
{
    return times_of(TIMEOUT_4S, faults).timed_out_ns;
}

static void a_consumer_timeout_follows_the_rate_of_the_clock_and_ignores_jumps(void **state)
{
    (void)state;
    assert_int_equal(times_out_ns(""), 6 * S);
    assert_int_equal(times_out_ns("{at: 3s, clock-jump: n1, by: +1h}"), 6 * S);
    assert_int_equal(times_out_ns("{at: 1s, clock-drift: n1, factor: 4}"), 3 * S);
    assert_int_equal(times_out_ns("{at: 1s, clock-drift: n1, factor: 0.25}"), 18 * S);
    assert_int_equal(times_out_ns("{at: 1s, clock-drift: n1, factor: 3}"), 2 * S + 1333333334);
}

static void a_running_timer_keeps_what_it_has_counted_when_the_rate_changes(void **state)
{
    (void)state;
    assert_int_equal(times_out_ns("{at: 3s, clock-drift: n1, factor: 2, for: 1s}"), 5 * S);
    assert_int_equal(times_out_ns("{at: 3s, clock-drift: n1, factor: 0.5, for: 4s}"), 8 * S);
}

static void of_two_drifts_the_latest_applies(void **state)
{
    (void)state;
    assert_int_equal(
        times_out_ns("{at: 1s, clock-drift: n1, factor: 0.5}, {at: 4s, clock-drift: n1, factor: 2, for: 1s}"), 7 * S);
}

static void a_fast_clock_reaches_a_timeout_that_is_longer_than_the_run(void **state)
{
    const char *keys = INSTANT NODES(1) ONE_MESSAGE_AT_2S HELD_MESSAGE "queues: {q: {consumer-timeout: 50s}}";
    (void)state;
    assert_int_equal(times_of(keys, "{at: 1s, clock-drift: n1, factor: 5}").timed_out_ns, 12 * S);
}

static void the_interval_between_fsyncs_follows_the_rate(void **state)
{
    const char *keys = INSTANT NODES(1) ONE_MESSAGE_AT_2S "queues: {q: {fsync: {background: 400ms}}}";
    (void)state;
    assert_int_equal(times_of(keys, "").synced_ns, 2400 * MS);
    assert_int_equal(times_of(keys, "{at: 1s, clock-drift: n1, factor: 0.5}").synced_ns, 2800 * MS);
}

/* ---- failure detectors ---- */

static const char *const watched[] = {
    IDLE_NODES("{kind: heartbeat, timeout: 1s}"),
    IDLE_NODES("{kind: phi, interval: 200ms, acceptable-pause: 0s}"),
    IDLE_NODES("{kind: freshness, interval: 200ms, alpha: 200ms}"),
    IDLE_NODES("{kind: monitor, interval: 200ms, poll: 100ms}"),
};

static void a_fast_node_gives_up_its_peers_and_a_slow_node_is_given_up(void **state)
{
    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(watched); i++) {
        struct times fast = times_of(watched[i], "{at: 5s, clock-drift: n2, factor: 10}");
        struct times slow = times_of(watched[i], "{at: 5s, clock-drift: n2, factor: 0.1}");
        assert_in_range(fast.gave_up_ns, 5 * S, 6 * S);
        assert_int_equal(fast.giver, 1);
        assert_in_range(slow.gave_up_ns, 5 * S, 15 * S);
        assert_int_equal(slow.given_up, 1);
    }
}

static void clocks_that_drift_together_suspect_nobody(void **state)
{
    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(watched); i++)
        assert_int_equal(times_of(watched[i], "{at: 5s, clock-drift: all, factor: 10, for: 5s}").gave_up_ns, 0);
}

static void an_election_timeout_counts_the_silence_by_the_clock_of_the_listener(void **state)
{
    const char *keys = INSTANT NODES(3) ONE_MESSAGE_AT_2S "queues: {q: {replication: quorum, election: {timeout: 4s}}}";
    (void)state;
    int64_t usual_ns = times_of(keys, "{at: 10s, pause: n1}").gave_up_ns;
    int64_t later_ns = times_of(keys, "{at: 10s, pause: n1}, {at: 10s, clock-drift: all, factor: 0.5}").gave_up_ns;
    assert_in_range(usual_ns, 10 * S + 1, 14 * S);
    assert_in_range(later_ns - 10 * S, 2 * (usual_ns - 10 * S) - 1, 2 * (usual_ns - 10 * S));
    assert_int_equal(times_of(keys, "{at: 1s, clock-drift: all, factor: 3, for: 5s}").gave_up_ns, 0);
}

/* 0.5 % of the time between the mean heartbeat of the window and the next one exceeds alpha after 8 s. */
static void freshness_points_add_up_a_small_drift(void **state)
{
    const char *faults = "{at: 1ms, clock-drift: n2, factor: 0.995}";
    (void)state;
    assert_in_range(times_of(IDLE_NODES("{kind: freshness, interval: 100ms, alpha: 20ms}"), faults).gave_up_ns, 7 * S,
                    9 * S);
    assert_int_equal(
        times_of(IDLE_NODES("{kind: freshness, interval: 100ms, alpha: 20ms, window: 10}"), faults).gave_up_ns, 0);
}

static void without_a_ttl_a_jump_changes_no_event(void **state)
{
    (void)state;
    for (size_t i = 0; i < G_N_ELEMENTS(watched); i++) {
        struct digest right = times_of(watched[i], "{at: 9s, pause: n1}").fingerprint;
        struct digest wrong =
            times_of(watched[i], "{at: 9s, pause: n1}, {every: 3s, clock-jump: random, by: -1h, for: 2s}").fingerprint;
        assert_memory_equal(&right, &wrong, sizeof right);
    }
}

/* ---- promises ---- */

static void only_a_drift_that_a_detector_can_notice_takes_promises_away(void **state)
{
    const char *keys = "duration: 5s, cluster: {nodes: 3}, queues: {q: {replication: passive}}, " ONE_MESSAGE_AT_2S
                       "consumers: {c: {queue: q}}";
    struct times right = times_of(keys, ""), jump = times_of(keys, "{at: 1s, clock-jump: all, by: +1d}");
    struct times little = times_of(keys, "{at: 1s, clock-drift: n1, factor: 0.999}");
    struct times much = times_of(keys, "{at: 1s, clock-drift: n1, factor: 0.1}");
    (void)state;
    assert_properties(jump.promised, right.promised);
    assert_int_equal(jump.recovery_ns, right.recovery_ns);
    assert_properties(little.promised, right.promised);
    assert_in_range(little.recovery_ns, right.recovery_ns + 1, right.recovery_ns + right.recovery_ns / 998);
    assert_properties(much.promised, times_of(keys, "{at: 1s, pause: n1}").promised);
    assert_false(properties_equal(much.promised, right.promised));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_clock_that_is_wrong_during_the_whole_life_of_a_message_changes_nothing),
        cmocka_unit_test(a_jump_back_prolongs_the_life_of_a_message_and_jumps_add_up),
        cmocka_unit_test(after_a_jump_forward_a_message_expires_when_its_queue_next_acts),
        cmocka_unit_test(a_timer_that_was_set_by_a_wrong_clock_outlasts_the_fault),
        cmocka_unit_test(a_new_leader_reads_an_expiry_by_its_own_clock),
        cmocka_unit_test(a_wrong_clock_survives_a_restart),
        cmocka_unit_test(a_drift_ages_a_message_at_its_rate_until_the_wall_clock_is_set_right),
        cmocka_unit_test(a_consumer_timeout_follows_the_rate_of_the_clock_and_ignores_jumps),
        cmocka_unit_test(a_running_timer_keeps_what_it_has_counted_when_the_rate_changes),
        cmocka_unit_test(of_two_drifts_the_latest_applies),
        cmocka_unit_test(a_fast_clock_reaches_a_timeout_that_is_longer_than_the_run),
        cmocka_unit_test(the_interval_between_fsyncs_follows_the_rate),
        cmocka_unit_test(a_fast_node_gives_up_its_peers_and_a_slow_node_is_given_up),
        cmocka_unit_test(clocks_that_drift_together_suspect_nobody),
        cmocka_unit_test(an_election_timeout_counts_the_silence_by_the_clock_of_the_listener),
        cmocka_unit_test(freshness_points_add_up_a_small_drift),
        cmocka_unit_test(without_a_ttl_a_jump_changes_no_event),
        cmocka_unit_test(only_a_drift_that_a_detector_can_notice_takes_promises_away),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
