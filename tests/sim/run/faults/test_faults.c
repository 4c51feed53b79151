/* Crashes, resets and the schedule of faults: what peers notice, and the time of each notice. */
#include "sim/run/simulator_state.h"
#include "sim/run/limits.h"
#include "tests/sim/run/runs.h"
#include "tests/support/assert_properties.h"

static struct scenario_fault *crash(struct run *run, int64_t at_ns, int64_t restart_ns)
{
    return small_scenario_fault(&run->small, &fault_kill, at_ns, restart_ns);
}

static void power_loss(struct run *run, int64_t at_ns, int64_t restart_ns)
{
    small_scenario_fault(&run->small, &fault_power_off, at_ns, restart_ns);
}

static uint32_t image_of_a_power_loss(const struct run *run)
{
    for (size_t i = 0; i < run->count; i++)
        if (run->happened[i].action.kind == ACTION_CRASH) {
            assert_true(run->happened[i].action.power);
            return run->happened[i].action.kept << 2 | run->happened[i].action.torn;
        }
    fail_msg("no power was lost");
    return 0;
}

/* ---- crashes ---- */

static void a_dead_process_closes_its_connections_at_once(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    crash(run, 12 * MS, 500 * MS);
    run_until(run, 2 * S);
    assert_int_equal(when(run, "crash n1", 1), 12 * MS);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 12 * MS + 200 * US);
    assert_int_equal(when(run, "refuse web.1 -> n1 #2", 1), 112 * MS + 400 * US); /* after the back-off of 100 ms */
    assert_int_equal(when(run, "refuse web.1 -> n1", 1), 312 * MS + 600 * US);    /* ... and of 200 */
    assert_int_equal(when(run, "restart n1", 1), 512 * MS);
    assert_int_equal(when(run, "accept web.1 -> n1 #2", 1), 712 * MS + 800 * US);
}

/* The confirm leaves at 11.23 ms, and the process crashes afterwards. */
static void what_the_kernel_was_given_arrives_before_the_end(void **state)
{
    (void)state;
    for (int lost = 0; lost < 2; lost++) {
        struct run *run = run_new();
        SENDS_AT(run, 0, 10 * MS);
        crash(run, 11 * MS + 300 * US, S)->in_flight = lost ? IN_FLIGHT_LOST : IN_FLIGHT_DELIVERED;
        run_until(run, S);
        assert_int_equal(times(run, "deliver n1 -> web.1"), !lost);
        if (!lost)
            assert_int_equal(when(run, "deliver n1 -> web.1", 1), 11 * MS + 430 * US);
        assert_int_equal(when(run, "notice n1 -> web.1", 1), 11 * MS + 500 * US);
        run_free(run);
    }
}

static void of_a_machine_without_power_nothing_is_heard_until_it_is_back(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 100 * MS);
    run->small.producers[0].retry_timeout_ns = 0;
    power_loss(run, 12 * MS, 3 * S);
    run_until(run, 5 * S);
    assert_int_equal(when(run, "restart n1", 1), 3012 * MS);
    /* the fourth retransmission of the second message, and the reset */
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 3100 * MS + 400 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1 #2", 1), 3200 * MS + (400 + 200 + 200 + 220) * US);
}

static void of_a_machine_that_never_comes_back_its_peers_tcp_tells(void **state)
{
    struct run *run = *state;
    run->small.scenario.duration_ns = 1000 * S;
    run->small.producers[0].retry_timeout_ns = 0;
    SENDS_AT(run, 0, 10 * MS);
    power_loss(run, 12 * MS, 0);
    run_until(run, 999 * S);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 12 * MS + 924600 * MS);
}

/* The connection is reset at 5 ms. The new connection is requested at 105.2 ms from a machine without power. */
static void a_machine_without_power_neither_accepts_nor_refuses(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    small_scenario_fault(&run->small, &fault_disconnect, 5 * MS, 0);
    power_loss(run, 50 * MS, 500 * MS);
    run_until(run, 2 * S);
    assert_int_equal(when(run, "timer web.1 reconnect", 1), 105 * MS + 200 * US);
    assert_int_equal(times(run, "refuse web.1 -> n1 #2"), 0);
    /* it came at 105.4 and was sent again at 305.4 and 705.4 */
    assert_int_equal(when(run, "accept web.1 -> n1 #2", 1), 705 * MS + 400 * US);
}

static void the_news_of_a_machine_that_is_back_does_not_pass_a_cut(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 350 * MS);
    power_loss(run, 50 * MS, 100 * MS);
    small_scenario_fault(&run->small, &fault_cut, 60 * MS, S)->target =
        (struct scenario_selector){.kind = SELECT_PRODUCER};
    run_until(run, 3 * S);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), (350 + 200 + 400 + 800) * MS + 400 * US);
}

/* Frames that left before the crash take a second. The machine restarts immediately. */
static void the_news_of_a_machine_that_is_back_waits_behind_its_last_frames(void **state)
{
    struct run *run = *state;
    run->small.scenario.latency = variate_constant(S);
    run->small.producers[0].connect_timeout_ns = 0;
    SENDS_AT(run, 0, 3 * S, 3 * S + 20 * MS);
    power_loss(run, 4 * S + 10 * MS, MS);
    run_until(run, 9 * S);
    assert_int_equal(when(run, "deliver n1 -> web.1", 1), 5 * S + (20 + 10 + 1000) * US);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 5 * S + 20 * MS);
    assert_in_range(run->sim->queue.sequence, 1, 100 + 2 * LIMIT_SAMPLES); /* and it does not retry every nanosecond */
}

/* At 10.4 ms one record is written but not synced. */
static void a_power_loss_draws_its_image(void **state)
{
    (void)state;
    uint32_t seen = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct run *run = run_new();
        run->seed = seed;
        SENDS_AT(run, 0, 10 * MS);
        power_loss(run, 10 * MS + 400 * US, S);
        run_until(run, 20 * MS);
        seen |= 1u << image_of_a_power_loss(run);
        run_free(run);
    }
    assert_int_equal(seen, 1 << TORN_NOTHING | 1 << TORN_SHORT | 1 << TORN_ZEROED | 1 << (1 << 2));
}

/* Two messages are written, and none is synced. */
static void a_power_loss_costs_only_the_data_of_the_last_30_seconds(void **state)
{
    (void)state;
    uint32_t seen = 0;
    for (uint64_t seed = 1; seed <= 20; seed++) {
        struct run *run = run_new();
        run->seed = seed;
        run->small.scenario.duration_ns = 60 * S;
        run->small.queues[0].fsync = FSYNC_NEVER;
        SENDS_AT(run, 0, S, 5 * S);
        power_loss(run, 33 * S, S);
        run_until(run, 34 * S);
        seen |= 1u << (image_of_a_power_loss(run) >> 2);
        run_free(run);
    }
    assert_int_equal(seen, 1 << 1 | 1 << 2);
}

static void a_restarted_node_has_what_was_confirmed(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 20 * MS);
    power_loss(run, 100 * MS, S);
    run_until(run, 100 * MS);
    assert_int_equal(world_queue(simulator_world(run->sim), 0, 0).ready, 0);
    run_until(run, 2 * S);
    assert_int_equal(world_queue(simulator_world(run->sim), 0, 0).ready, 2);
    assert_no_properties(run->breached);
}

/* ---- resets ---- */

static void a_reset_reaches_both_ends(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    small_scenario_fault(&run->small, &fault_disconnect, 5 * MS, 0);
    run_until(run, S);
    assert_int_equal(when(run, "break web.1 - n1 keep 0 0", 1), 5 * MS);
    assert_int_equal(when(run, "notice n1 -> web.1", 1), 5 * MS + 200 * US);
    assert_int_equal(when(run, "notice web.1 -> n1", 1), 5 * MS + 200 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1 #2", 1), 105 * MS + (200 + 200 + 200 + 220) * US);
}

static void a_reset_lets_some_prefix_of_what_is_under_way_through(void **state)
{
    (void)state;
    unsigned seen = 0;
    for (uint64_t seed = 1; seed <= 40; seed++) {
        struct run *run = run_new();
        run->seed = seed;
        SENDS_AT(run, 0, 10 * MS, 10 * MS, 10 * MS);
        small_scenario_fault(&run->small, &fault_disconnect, 10 * MS + 100 * US, 0);
        run_until(run, 50 * MS);
        seen |= 1u << times(run, "deliver web.1 -> n1");
        run_free(run);
    }
    assert_int_equal(seen, 0xf);
}

static void only_the_chosen_members_connection_is_reset(void **state)
{
    struct run *run = *state;
    run->small.producers[0].count = 3;
    SENDS_AT(run, 0, S);
    small_scenario_fault(&run->small, &fault_disconnect, 5 * MS, 0)->target =
        (struct scenario_selector){.kind = SELECT_PRODUCER, .member = 2};
    run_until(run, S);
    assert_int_equal(times(run, "break web.1 - n1 keep 0 0"), 0);
    assert_int_equal(times(run, "break web.2 - n1 keep 0 0"), 1);
    assert_int_equal(times(run, "break web.3 - n1 keep 0 0"), 0);
}

/* ---- the schedule ---- */

static void a_recurring_fault_that_is_due_while_active_is_skipped_and_told(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_pause, 100 * MS, 250 * MS);
    fault->recurring = true;
    fault->from_ns = 50 * MS;
    fault->until_ns = 800 * MS;
    run_until(run, 5 * S);
    static const struct {
        enum history_kind kind;
        int64_t at;
    } expected[] = {
        {HISTORY_FAULT_BEGINS, 150},  {HISTORY_FAULT_SKIPPED, 250}, {HISTORY_FAULT_SKIPPED, 350},
        {HISTORY_FAULT_ENDS, 400},    {HISTORY_FAULT_BEGINS, 450},  {HISTORY_FAULT_SKIPPED, 550},
        {HISTORY_FAULT_SKIPPED, 650}, {HISTORY_FAULT_ENDS, 700},    {HISTORY_FAULT_BEGINS, 750},
        {HISTORY_FAULT_ENDS, 1000},
    };
    assert_int_equal(run->told_count, 10);
    for (uint32_t i = 0; i < 10; i++) {
        assert_int_equal(run->told[i].kind, expected[i].kind);
        assert_int_equal(run->told[i].time_ns, expected[i].at * MS);
    }
    assert_int_equal(times_told(run, HISTORY_FAULT_BEGINS, 0), 3);
}

static void a_fault_that_finds_nobody_to_hit_is_skipped_and_told(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    crash(run, 20 * MS, S);
    crash(run, 30 * MS, S);
    small_scenario_fault(&run->small, &fault_disconnect, 40 * MS, 0);
    run_until(run, 5 * S);
    for (uint32_t fault = 1; fault <= 2; fault++) {
        assert_int_equal(times_told(run, HISTORY_FAULT_SKIPPED, fault), 1);
        assert_int_equal(times_told(run, HISTORY_FAULT_BEGINS, fault), 0);
    }
    assert_int_equal(when(run, "restart n1", 1), 1020 * MS);
    assert_int_equal(times(run, "restart n1"), 1);
}

/* The reason why the only occurrence of this fault was skipped, and the target that it names. */
static void assert_skipped(const struct run *run, uint32_t fault, enum fault_skip reason, uint32_t actor)
{
    const struct told *skipped = told_nth(run, HISTORY_FAULT_SKIPPED, fault, 1);
    assert_int_equal(skipped->value, reason);
    assert_int_equal(skipped->actor, actor);
}

static void a_skipped_fault_has_its_reason(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    small_scenario_fault(&run->small, &fault_pause, 10 * MS, 50 * MS)->recurring = true;
    small_scenario_fault(&run->small, &fault_disconnect, 50 * MS, 0);
    small_scenario_fault(&run->small, &fault_disconnect, 50 * MS, 0);
    crash(run, 60 * MS, S);
    small_scenario_fault(&run->small, &fault_disconnect, 70 * MS, 0);
    run_until(run, 100 * MS);
    assert_skipped(run, 0, SKIP_ACTIVE, 0);
    assert_skipped(run, 2, SKIP_DISCONNECTED, 0);
    assert_skipped(run, 4, SKIP_DOWN, 0);
}

static void a_pause_of_a_dead_node_is_skipped_and_holds_nothing_after_its_restart(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    crash(run, 20 * MS, 30 * MS);
    small_scenario_fault(&run->small, &fault_pause, 40 * MS, 5 * S);
    run_until(run, S);
    assert_int_equal(times_told(run, HISTORY_FAULT_SKIPPED, 1), 1);
    assert_int_equal(times_told(run, HISTORY_FAULT_BEGINS, 1), 0);
    assert_int_equal(when(run, "deliver web.1 -> n1 #2", 1), 200 * MS + 220 * US);
}

static void a_pause_ends_when_its_process_dies(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    small_scenario_fault(&run->small, &fault_pause, 10 * MS, 5 * S);
    crash(run, 20 * MS, 30 * MS);
    run_until(run, 8 * S);
    assert_int_equal(told_nth(run, HISTORY_FAULT_ENDS, 0, 1)->time_ns, 20 * MS);
    assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, 0), 1);
}

static void whatever_is_broken_is_healed_when_the_load_ends(void **state)
{
    struct run *run = *state;
    struct scenario_selector web = {.kind = SELECT_PRODUCER};
    run->small.scenario.duration_ns = S;
    SENDS_AT(run, 0, 500 * MS);
    crash(run, 900 * MS, 0);
    small_scenario_fault(&run->small, &fault_pause, 100 * MS, 0)->target = web;
    small_scenario_fault(&run->small, &fault_cut, 100 * MS, 5 * S)->target = web;
    run_to_the_end(run);
    assert_int_equal(when(run, "restart n1", 1), S);
    assert_int_equal(when(run, "timer web.1 arrival", 1), S);
    for (uint32_t fault = 0; fault < 3; fault++) {
        const struct told *begins = told_nth(run, HISTORY_FAULT_BEGINS, fault, 1);
        const struct told *ends = told_nth(run, HISTORY_FAULT_ENDS, fault, 1);
        assert_int_equal(ends->time_ns, S);
        assert_int_equal(ends->actor, begins->actor);
        assert_int_equal(begins->actor, fault == 0 ? 0 : 1);
        assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, fault), 1);
    }
}

static void without_healing_what_is_broken_stays_broken(void **state)
{
    struct run *run = *state;
    run->small.scenario.duration_ns = S;
    run->small.scenario.heal = false;
    SENDS_AT(run, 0, 500 * MS);
    crash(run, 900 * MS, 0);
    run_to_the_end(run);
    assert_int_equal(times(run, "restart n1"), 0);
    assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, 0), 0);
}

static void no_fault_begins_after_the_heal(void **state)
{
    struct run *run = *state;
    run->small.scenario.duration_ns = S;
    SENDS_AT(run, 0, 500 * MS);
    crash(run, 2 * S, S);
    run_to_the_end(run);
    assert_int_equal(times(run, "crash n1"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(a_dead_process_closes_its_connections_at_once),
        cmocka_unit_test(what_the_kernel_was_given_arrives_before_the_end),
        ON_A_RUN(of_a_machine_without_power_nothing_is_heard_until_it_is_back),
        ON_A_RUN(of_a_machine_that_never_comes_back_its_peers_tcp_tells),
        ON_A_RUN(a_machine_without_power_neither_accepts_nor_refuses),
        ON_A_RUN(the_news_of_a_machine_that_is_back_does_not_pass_a_cut),
        ON_A_RUN(the_news_of_a_machine_that_is_back_waits_behind_its_last_frames),
        cmocka_unit_test(a_power_loss_draws_its_image),
        cmocka_unit_test(a_power_loss_costs_only_the_data_of_the_last_30_seconds),
        ON_A_RUN(a_restarted_node_has_what_was_confirmed),
        ON_A_RUN(a_reset_reaches_both_ends),
        cmocka_unit_test(a_reset_lets_some_prefix_of_what_is_under_way_through),
        ON_A_RUN(only_the_chosen_members_connection_is_reset),
        ON_A_RUN(a_recurring_fault_that_is_due_while_active_is_skipped_and_told),
        ON_A_RUN(a_fault_that_finds_nobody_to_hit_is_skipped_and_told),
        ON_A_RUN(a_skipped_fault_has_its_reason),
        ON_A_RUN(a_pause_of_a_dead_node_is_skipped_and_holds_nothing_after_its_restart),
        ON_A_RUN(a_pause_ends_when_its_process_dies),
        ON_A_RUN(whatever_is_broken_is_healed_when_the_load_ends),
        ON_A_RUN(without_healing_what_is_broken_stays_broken),
        ON_A_RUN(no_fault_begins_after_the_heal),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
