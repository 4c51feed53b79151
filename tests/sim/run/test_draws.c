/* Random numbers depend on their purpose. Variants of a scenario with the same seed have the same arrivals, latencies
 * and faults, regardless of other actors. Repeated draws give new values. */
#include "tests/sim/run/lively.h"
#include "tests/support/assert_properties.h"

/* One message every 50 ms, so that no message can overtake the previous one. */
static void spread_out(struct run *run, unsigned group)
{
    run->small.scenario.latency = (struct variate){.kind = VARIATE_UNIFORM, .a = MS, .b = 20 * MS};
    run->small.scenario.cpu = variate_constant(0);
    run->small.producers[group].arrivals = ARRIVALS_PERIODIC;
    run->small.producers[group].interval =
        (struct variate){.kind = VARIATE_UNIFORM, .a = 45 * MS, .b = 55 * MS};
}

static void happen_at_the_same_times(const struct run *a, const struct run *b, const char *name)
{
    uint64_t count = times(a, name);
    assert_true(count > 20);
    assert_int_equal(times(b, name), count);
    for (uint64_t i = 1; i <= count; i++)
        assert_int_equal(when(a, name, i), when(b, name, i));
}

static void a_consumer_more_moves_no_arrival_and_no_latency(void **state)
{
    struct run *alone = *state, *both = run_new();
    spread_out(alone, 0);
    spread_out(both, 0);
    both->small.scenario.consumer_count = 2;
    both->small.consumers[1].count = 3;
    run_to_the_end(alone);
    run_to_the_end(both);
    assert_true(times(both, "deliver n1 -> worker.1") > 10);
    happen_at_the_same_times(alone, both, "timer web.1 arrival");
    happen_at_the_same_times(alone, both, "deliver web.1 -> n1");
    /* The disk has more work; the network latency back is the same. */
    for (uint64_t i = 1; i <= times(alone, "fsync n1"); i++)
        assert_int_equal(when(alone, "deliver n1 -> web.1", i) - when(alone, "fsync n1", i),
                         when(both, "deliver n1 -> web.1", i) - when(both, "fsync n1", i));
    run_free(both);
}

/* The numbers of all actors change, but their names do not. */
static void a_producer_more_before_the_others_moves_none_of_them(void **state)
{
    struct run *alone = *state, *behind = run_new();
    spread_out(alone, 0);
    spread_out(behind, 1);
    spread_out(behind, 0);
    char *web = behind->small.producers[0].name;
    behind->small.producers[0].name = behind->small.producers[1].name;
    behind->small.producers[1].name = web;
    behind->small.scenario.producer_count = 2;
    run_to_the_end(alone);
    run_to_the_end(behind);
    assert_true(times(behind, "timer shop.1 arrival") > 10);
    happen_at_the_same_times(alone, behind, "timer web.1 arrival");
    happen_at_the_same_times(alone, behind, "deliver web.1 -> n1");
    run_free(behind);
}

static void service_times_are_each_consumers_own(void **state)
{
    struct run *run = *state;
    spread_out(run, 0);
    run->small.scenario.consumer_count = 1;
    run->small.consumers[0].count = 2;
    run->small.consumers[0].service = exponential(5 * MS);
    run_until(run, S);
    assert_int_not_equal(
        when(run, "timer worker.1 service", 1) - when(run, "deliver n1 -> worker.1", 1),
        when(run, "timer worker.2 service", 1) - when(run, "deliver n1 -> worker.2", 1));
}

static int64_t due_nth(const struct run *run, const char *fault, uint64_t nth)
{
    for (uint32_t i = 0; i < run->told_count; i++) {
        const struct told *told = &run->told[i];
        if ((told->kind == HISTORY_FAULT_BEGINS || told->kind == HISTORY_FAULT_SKIPPED) &&
            strcmp(run->small.scenario.faults[told->fault].name, fault) == 0 && nth-- == 0)
            return told->time_ns;
    }
    return NS_NEVER;
}

static void expect_due_alike(const struct run *one, const struct run *other, const char *fault)
{
    for (uint64_t i = 0; i < 50; i++) {
        assert_int_not_equal(due_nth(one, fault, i), NS_NEVER);
        assert_int_equal(due_nth(one, fault, i), due_nth(other, fault, i));
    }
}

static char reset_name[] = "reset", kill_name[] = "kill";

static struct scenario_fault *resets(struct run *run)
{
    struct scenario_fault *fault = lively_fault(run, &fault_disconnect, 100 * MS, 0);
    fault->name = reset_name;
    fault->target = (struct scenario_selector){.kind = SELECT_PRODUCER};
    return fault;
}

/* The node is down most of the time, so the resets also affect other connections. */
static void a_fault_more_moves_no_other(void **state)
{
    struct run *alone = *state, *both = run_new();
    resets(alone);
    lively_fault(both, &fault_kill, 100 * MS, 900 * MS)->name = kill_name;
    resets(both);
    run_to_the_end(alone);
    run_to_the_end(both);
    assert_true(times_told(alone, HISTORY_FAULT_BEGINS, 0) > 2 * times_told(both, HISTORY_FAULT_BEGINS, 1));
    expect_due_alike(alone, both, "reset");
    run_free(both);
}

/* Without the other fault, the node is always up; with it, the node is often down. */
static void what_a_fault_finds_moves_none_of_its_times(void **state)
{
    struct run *alone = *state, *both = run_new();
    lively_fault(alone, &fault_kill, 50 * MS, MS)->name = kill_name;
    lively_fault(both, &fault_kill, 50 * MS, MS)->name = kill_name;
    lively_fault(both, &fault_power_off, 100 * MS, 900 * MS);
    run_to_the_end(alone);
    run_to_the_end(both);
    assert_true(times_told(alone, HISTORY_FAULT_BEGINS, 0) > 2 * times_told(both, HISTORY_FAULT_BEGINS, 0));
    expect_due_alike(alone, both, "kill");
    run_free(both);
}

/* The node accepts the message and crashes before it is safe, so the producer sends it again on a new connection. */
static void another_attempt_meets_another_latency(void **state)
{
    struct run *run = *state;
    spread_out(run, 0);
    run->small.scenario.disk_fsync = variate_constant(S);
    SENDS_AT(run, 0, 100 * MS);
    small_scenario_fault(&run->small, &fault_kill, 200 * MS, 10 * MS);
    run_until(run, S);
    int64_t first = when(run, "deliver web.1 -> n1", 1) - 100 * MS;
    int64_t second = when(run, "deliver web.1 -> n1 #2", 1) - when(run, "established web.1 -> n1 #2", 1);
    assert_int_not_equal(first, second);
}

static void both_slots_of_a_pair_draw_from_one_link(void **state)
{
    struct run *run = *state;
    spread_out(run, 0);
    SENDS_AT(run, 0, 900 * MS);
    small_scenario_fault(&run->small, &fault_disconnect, 200 * MS, 0);
    run_until(run, S);
    int64_t first = when(run, "accept web.1 -> n1", 1);
    int64_t second = when(run, "accept web.1 -> n1 #2", 1) - when(run, "timer web.1 reconnect", 1);
    assert_int_not_equal(first, second);
}

static struct digest fingerprint_of(uint64_t seed)
{
    struct run *run = lively_new(seed);
    run_to_the_end(run);
    struct digest fingerprint = simulator_totals(run->sim)->fingerprint;
    assert_no_properties(properties_and(run->breached, run->shape->promised));
    run_free(run);
    return fingerprint;
}

static void a_seed_gives_its_fingerprint_and_no_other(void **state)
{
    struct digest seen[20];
    for (uint64_t seed = 0; seed < 20; seed++) {
        seen[seed] = fingerprint_of(seed);
        assert_true(digest_equal(fingerprint_of(seed), seen[seed]));
        for (uint64_t other = 0; other < seed; other++)
            assert_false(digest_equal(seen[seed], seen[other]));
    }
    (void)state;
}

static void a_run_in_steps_is_the_run_in_one(void **state)
{
    (void)state;
    struct run *reference = lively_new(3), *run = lively_new(3);
    run_to_the_end(reference);
    run_begin(run);
    for (int64_t until_ns = 0; simulator_run(run->sim, until_ns, 7) == SIMULATOR_RUNNING; until_ns += 10 * US)
        continue;
    assert_int_equal(run->count, reference->count);
    assert_memory_equal(simulator_totals(run->sim), simulator_totals(reference->sim), sizeof(struct history_totals));
    run_free(reference);
    run_free(run);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(a_consumer_more_moves_no_arrival_and_no_latency),
        ON_A_RUN(a_producer_more_before_the_others_moves_none_of_them),
        ON_A_RUN(service_times_are_each_consumers_own),
        ON_A_RUN(a_fault_more_moves_no_other),
        ON_A_RUN(what_a_fault_finds_moves_none_of_its_times),
        ON_A_RUN(another_attempt_meets_another_latency),
        ON_A_RUN(both_slots_of_a_pair_draw_from_one_link),
        cmocka_unit_test(a_seed_gives_its_fingerprint_and_no_other),
        cmocka_unit_test(a_run_in_steps_is_the_run_in_one),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
