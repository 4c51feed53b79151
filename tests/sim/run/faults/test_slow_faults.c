/* Faults that slow a CPU or a disk, or speed a producer up: while they last, and no longer. */
#include "tests/sim/run/runs.h"

static struct scenario_fault *slowed(struct run *run, const struct fault_kind *kind, int64_t factor)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, kind, 5 * MS, 25 * MS);
    fault->factor_ppm = factor * 1000000;
    return fault;
}

static void a_slow_cpu_takes_longer_for_each_message(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 40 * MS);
    slowed(run, &fault_slow_cpu, 50);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 10 * MS + (200 + 50 * 20) * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 40 * MS + (200 + 20) * US);
}

static void a_slow_consumer_works_longer_on_each_message(void **state)
{
    struct run *run = *state;
    run->small.scenario.consumer_count = 1;
    run->small.consumers[0].service = variate_constant(2 * MS);
    SENDS_AT(run, 0, 10 * MS, 40 * MS);
    slowed(run, &fault_slow_cpu, 3)->target = (struct scenario_selector){.kind = SELECT_CONSUMER};
    run_until(run, S);
    assert_int_equal(when(run, "timer worker.1 service", 1), when(run, "deliver n1 -> worker.1", 1) + 6 * MS);
    assert_int_equal(when(run, "timer worker.1 service", 2), when(run, "deliver n1 -> worker.1", 2) + 2 * MS);
}

static void a_slow_disk_takes_longer_to_write_and_sync(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 40 * MS);
    slowed(run, &fault_slow_disk, 4);
    run_until(run, S);
    assert_int_equal(when(run, "fsync n1", 1), 10 * MS + (220 + 4 * (10 + 1000)) * US);
    assert_int_equal(when(run, "fsync n1", 2), 40 * MS + (220 + 10 + 1000) * US);
}

/* At the end of the fault, 30 ms, the write and the fsync have used (30 - 10.22) / 40 ms of their 1.01 ms. */
static void a_disk_continues_at_its_normal_speed_when_the_fault_ends(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    slowed(run, &fault_slow_disk, 40);
    run_until(run, S);
    assert_int_equal(when(run, "fsync n1", 1), 30 * MS + 1010 * US - (20 * MS - 220 * US) / 40);
}

/* The fault ends at 30 ms, while the node is down. */
static void a_kill_ends_the_fsync_of_a_slow_disk(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    slowed(run, &fault_slow_disk, 40);
    small_scenario_fault(&run->small, &fault_kill, 25 * MS, 10 * MS);
    run_until(run, 34 * MS);
    assert_int_equal(times(run, "fsync n1"), 0);
}

/* The arrival at 10 ms was due before the fault began. */
static void an_overload_multiplies_the_rate_of_a_producer(void **state)
{
    struct run *run = *state;
    static const int64_t expected[] = {10, 15, 20, 25, 30, 40, 50, 60};
    run->small.scenario.duration_ns = 60 * MS;
    run->small.producers[0].arrivals = ARRIVALS_PERIODIC;
    run->small.producers[0].interval = variate_constant(10 * MS);
    slowed(run, &fault_overload, 2)->target = (struct scenario_selector){.kind = SELECT_PRODUCER};
    run_to_the_end(run);
    for (uint64_t i = 0; i < 8; i++)
        assert_int_equal(when(run, "timer web.1 arrival", i + 1), expected[i] * MS);
}

/* With `heal`, the end of the load phase ends the fault. */
static void two_slow_faults_multiply_and_end_with_the_load_phase(void **state)
{
    struct run *run = *state;
    run->small.scenario.duration_ns = 30 * MS;
    SENDS_AT(run, 0, 10 * MS, 30 * MS);
    slowed(run, &fault_slow_cpu, 10)->ends = false;
    slowed(run, &fault_slow_cpu, 5)->ends = false;
    run_to_the_end(run);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 10 * MS + (200 + 50 * 20) * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 30 * MS + (200 + 20) * US);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(a_slow_cpu_takes_longer_for_each_message),
        ON_A_RUN(a_slow_consumer_works_longer_on_each_message),
        ON_A_RUN(a_slow_disk_takes_longer_to_write_and_sync),
        ON_A_RUN(a_disk_continues_at_its_normal_speed_when_the_fault_ends),
        ON_A_RUN(a_kill_ends_the_fsync_of_a_slow_disk),
        ON_A_RUN(an_overload_multiplies_the_rate_of_a_producer),
        ON_A_RUN(two_slow_faults_multiply_and_end_with_the_load_phase),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
