/* Liveness properties in runs: the times that the scheduler reports to the monitor, and runs that end at a bound. The
 * broker recovers in time, so these tests shorten the allowed time or the run. */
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

struct outcome {
    struct history_totals totals;
    int64_t leaderless_ns; /* the first breach of leader-returns; 0: none */
    enum simulator_status status;
    char failure[WORLD_BOUND_TEXT];
};

static void note_breach(void *context, const struct history_event *event)
{
    int64_t *leaderless_ns = context;
    if (event->kind == HISTORY_BREACH && properties_has(event->verdict->breached, PROPERTY_LEADER_RETURNS) &&
        *leaderless_ns == 0)
        *leaderless_ns = event->time_ns;
}

/* recovery_ns and block_bytes are 0 for the values of the scenario. */
static struct outcome outcome_of(const char *text, int64_t recovery_ns, uint64_t block_bytes)
{
    GPtrArray *problems;
    struct scenario *scenario = scenario_load_bytes("test.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(scenario);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    if (recovery_ns > 0)
        shape->recovery_ns = recovery_ns;
    if (block_bytes > 0)
        shape->actors[0].block_bytes = block_bytes;
    struct outcome outcome = {0};
    struct simulator *sim = simulator_new(
        shape, &(struct simulator_options){.seed = 1, .sink = note_breach, .sink_context = &outcome.leaderless_ns});
    outcome.status = simulator_run(sim, NS_NEVER, 0);
    outcome.totals = *simulator_totals(sim);
    if (simulator_failure(sim) != NULL)
        strcpy(outcome.failure, simulator_failure(sim));
    simulator_free(sim);
    shape_free(shape);
    scenario_free(scenario);
    g_ptr_array_unref(problems);
    return outcome;
}

#define CLUSTER                                                                                                        \
    "cluster: {nodes: 3}\n"                                                                                            \
    "queues: {q: {replication: passive}}\n"                                                                            \
    "producers: {p: {queue: q, rate: 100/s}}\n"

static void a_cluster_that_elects_in_time_breaks_nothing(void **state)
{
    (void)state;
    struct outcome run =
        outcome_of("duration: 20s\nfaults: [{at: 5s, kill: leader of q, restart: 1s}]\n" CLUSTER, 0, 0);
    assert_no_properties(run.totals.violated);
    assert_true(run.totals.exercised[PROPERTY_LEADER_RETURNS] > 0);
}

/* Peers notice a power loss only at the next checks of their failure detectors, but only 40 ms are allowed. */
static void a_queue_without_a_leader_for_too_long_is_a_violation(void **state)
{
    (void)state;
    struct outcome run = outcome_of("duration: 20s\nfaults: [{at: 5s, power-off: leader of q, restart: 5s}]\n" CLUSTER,
                                    40 * NS_PER_MS, 0);
    assert_true(properties_has(run.totals.violated, PROPERTY_LEADER_RETURNS));
    assert_in_range(run.leaderless_ns, 5040 * NS_PER_MS, 5060 * NS_PER_MS);
}

static void without_a_majority_no_leader_is_owed(void **state)
{
    (void)state;
    struct outcome run = outcome_of("duration: 20s\n"
                                    "drain: {for: 1s, heal: none}\n"
                                    "faults: [{at: 5s, kill: n1}, {at: 5s, kill: n2}]\n" CLUSTER,
                                    0, 0);
    assert_no_properties(run.totals.violated);
}

static void an_obligation_that_is_open_at_the_end_is_pending_and_not_broken(void **state)
{
    (void)state;
    struct outcome run = outcome_of("duration: 5s\n"
                                    "drain: {for: 100ms, heal: none}\n"
                                    "faults: [{at: 4900ms, power-off: leader of q}]\n" CLUSTER,
                                    0, 0);
    assert_no_properties(run.totals.violated);
    assert_true(properties_has(run.totals.pending, PROPERTY_LEADER_RETURNS));
}

/* Ten times the capacity of the consumer: the queue grows until the end. */
static void overload_breaks_nothing(void **state)
{
    (void)state;
    struct outcome run = outcome_of("duration: 60s\n"
                                    "drain: {for: 1s}\n"
                                    "cluster: {cpu: 10ms}\n"
                                    "queues: {q: {}}\n"
                                    "producers: {p: {queue: q, rate: 200/s}}\n"
                                    "consumers: {c: {queue: q, service: 100ms}}\n",
                                    0, 0);
    assert_no_properties(run.totals.violated);
    assert_true(run.totals.exercised[PROPERTY_DELIVERED] > 0);
}

static void a_run_that_fills_a_node_ends_there_and_names_the_bound(void **state)
{
    (void)state;
    struct outcome run =
        outcome_of("duration: 60s\nqueues: {q: {}}\nproducers: {p: {queue: q, rate: 200/s}}\n", 0, 64 * 1024);
    assert_int_equal(run.status, SIMULATOR_FULL);
    assert_true(run.totals.simulated_ns < 10 * NS_PER_S);
    assert_non_null(strstr(run.failure, " messages, the limit of the simulator: increase consumers"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_cluster_that_elects_in_time_breaks_nothing),
        cmocka_unit_test(a_queue_without_a_leader_for_too_long_is_a_violation),
        cmocka_unit_test(without_a_majority_no_leader_is_owed),
        cmocka_unit_test(an_obligation_that_is_open_at_the_end_is_pending_and_not_broken),
        cmocka_unit_test(overload_breaks_nothing),
        cmocka_unit_test(a_run_that_fills_a_node_ends_there_and_names_the_bound),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
