/* The faults that a hunt draws for one life of a real cluster. tests/real/brokers/live/real_uses runs them. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commands/lab/search/search.h"
#include "models/base/bits.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"
#include "sim/scenario/load.h"

enum { SEEDS = 30, ROUNDS = 10 };

static struct scenario *base_with(const char *cluster, const char *queue, const char *rest)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text = g_strdup_printf(
        "cluster: {%s}\nqueues: {q: {%s}}\nproducers: {p: {queue: q, rate: 1/s}}\n%s", cluster, queue, rest);
    struct scenario *base = scenario_load_bytes("base.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(base);
    return base;
}

struct powers {
    guint of_one, of_several;
    int64_t least_gap_ns; /* from the end of one to the next */
};

/* Frees the base. */
static struct powers powers_drawn(struct scenario *base)
{
    struct powers powers = {.least_gap_ns = NS_NEVER};
    for (guint64 seed = 1; seed <= SEEDS; seed++) {
        struct scenario *drawn = rounds_generate(base, ROUNDS, seed);
        assert_non_null(drawn);
        int64_t end_ns = -NS_NEVER / 2;
        for (const struct scenario_fault *fault = drawn->faults; fault < drawn->faults + drawn->fault_count; fault++) {
            assert_false(fault->wipe);
            if (fault->kind != &fault_power_off)
                continue;
            bool one = fault->target.kind == SELECT_PRIMARY ||
                       (fault->target.kind == SELECT_NODES && bits_count((uint32_t)fault->target.nodes) == 1);
            powers.of_one += one;
            powers.of_several += !one;
            powers.least_gap_ns = MIN(powers.least_gap_ns, variate_mean(&fault->at) - end_ns);
            end_ns = variate_mean(&fault->at) + variate_mean(&fault->length);
        }
        scenario_free(drawn);
    }
    scenario_free(base);
    return powers;
}

static void without_an_fsync_one_replica_at_a_time_loses_its_power(G_GNUC_UNUSED void **state)
{
    struct powers powers = powers_drawn(base_with("nodes: 3", "replication: quorum, fsync: never", ""));
    assert_true(powers.of_one > SEEDS);
    assert_int_equal(powers.of_several, 0);
    assert_true(powers.least_gap_ns >= 45 * NS_PER_S);
}

static void the_only_copy_without_an_fsync_keeps_its_power(G_GNUC_UNUSED void **state)
{
    struct powers powers = powers_drawn(base_with("nodes: 3", "fsync: never", ""));
    assert_int_equal(powers.of_one + powers.of_several, 0);
}

static void with_an_fsync_several_nodes_lose_their_power(G_GNUC_UNUSED void **state)
{
    assert_true(powers_drawn(base_with("nodes: 3", "replication: quorum, fsync: each", "")).of_several > 0);
}

/* Frees the base. */
static uint32_t expectations_drawn(struct scenario *base)
{
    struct scenario *drawn = rounds_generate(base, 1, 1);
    uint32_t count = drawn->expectation_count;
    scenario_free(drawn);
    scenario_free(base);
    return count;
}

static void losses_are_forbidden_only_if_the_queues_survive_a_crash(G_GNUC_UNUSED void **state)
{
    assert_int_equal(expectations_drawn(base_with("nodes: 3", "replication: quorum", "")), 2);
    assert_int_equal(expectations_drawn(base_with("nodes: 1", "durable: false", "")), 0);
    assert_int_equal(expectations_drawn(base_with("nodes: 3", "replication: quorum", "expect: {lost: 5}")), 1);
    assert_int_equal(expectations_drawn(base_with("nodes: 3", "replication: quorum, delivery-limit: 2", "")), 1);
}

static void each_queue_is_read_after_the_last_round(G_GNUC_UNUSED void **state)
{
    struct scenario *base = base_with("nodes: 1", "", "");
    for (guint64 seed = 1; seed <= SEEDS; seed++) {
        struct scenario *drawn = rounds_generate(base, 3, seed);
        assert_int_equal(drawn->seed, seed);
        assert_true(queue_has_consumers(drawn, 0));
        for (const struct scenario_fault *fault = drawn->faults; fault < drawn->faults + drawn->fault_count; fault++)
            assert_true(variate_mean(&fault->at) + variate_mean(&fault->length) + 15 * NS_PER_S <= drawn->duration_ns);
        assert_true(drawn->drain_ns > REAL_PATIENCE_NS);
        scenario_free(drawn);
    }
    scenario_free(base);
}

/* Of the seeds with a workload on this cluster. */
struct density {
    guint faults, during_boots, damages, powers;
    int64_t load_ns;
};

static struct density density_drawn(struct scenario *base)
{
    struct density density = {0};
    for (guint64 seed = 1; seed <= SEEDS; seed++) {
        struct scenario *drawn = rounds_generate(base, ROUNDS, seed);
        uint64_t damaged = 0;
        int64_t restart_ns = 0;
        assert_non_null(drawn);
        for (const struct scenario_fault *fault = drawn->faults; fault < drawn->faults + drawn->fault_count; fault++) {
            int64_t since_ns = variate_mean(&fault->at) - restart_ns;
            damaged |= fault->kind == &fault_corrupt ? fault->target.nodes : 0;
            density.damages += fault->kind == &fault_corrupt;
            density.powers += fault->kind == &fault_power_off;
            density.during_boots += fault->kind == &fault_kill && since_ns > 0 && since_ns < 50 * NS_PER_MS;
            if (fault->kind == &fault_kill)
                restart_ns = variate_mean(&fault->at) + variate_mean(&fault->length);
        }
        assert_in_range(bits_count((uint32_t)damaged), 0, 1);
        density.faults += drawn->fault_count;
        density.load_ns += drawn->duration_ns;
        scenario_free(drawn);
    }
    scenario_free(base);
    return density;
}

static void a_workload_gets_dense_faults_that_its_queue_tolerates(G_GNUC_UNUSED void **state)
{
    const char *workload = "broker: {name: nats, workload: stream}";
    struct density three = density_drawn(base_with("nodes: 3, boot-time: 1ms", "replication: quorum", workload));
    assert_true(three.load_ns / three.faults < 3 * NS_PER_S);
    assert_true(three.during_boots > 0 && three.damages > 0 && three.powers > 0);
    struct density one = density_drawn(base_with("boot-time: 1ms", "fsync: never", workload));
    assert_true(one.load_ns / one.faults < NS_PER_S);
    assert_true(one.during_boots > 0 && one.damages == 0 && one.powers == 0);
}

static void transactions_meet_a_power_loss_only_with_an_fsync(G_GNUC_UNUSED void **state)
{
    const char *workload = "broker: {name: kafka, workload: transactions}";
    assert_int_equal(density_drawn(base_with("nodes: 3", "replication: quorum, fsync: never", workload)).powers, 0);
    assert_true(density_drawn(base_with("nodes: 3", "replication: quorum, fsync: each", workload)).powers > 0);
}

static void on_kafka_dense_seeds_with_transactions_alternate_with_long_faults(G_GNUC_UNUSED void **state)
{
    struct scenario *base = base_with("nodes: 3", "replication: passive", "broker: {name: kafka, workload: any}");
    for (guint64 seed = 1; seed <= SEEDS; seed++) {
        struct scenario *drawn = rounds_generate(base, ROUNDS, seed);
        bool has_workload = tree_get(tree_get(drawn->tree, "broker"), "workload") != NULL;
        assert_int_equal(has_workload, seed % 2);
        assert_int_equal(drawn->duration_ns < ROUNDS * 20 * NS_PER_S, has_workload);
        assert_int_equal(drawn->node_count, 3);
        scenario_free(drawn);
    }
    assert_int_equal(density_drawn(base).damages, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_an_fsync_one_replica_at_a_time_loses_its_power),
        cmocka_unit_test(the_only_copy_without_an_fsync_keeps_its_power),
        cmocka_unit_test(with_an_fsync_several_nodes_lose_their_power),
        cmocka_unit_test(losses_are_forbidden_only_if_the_queues_survive_a_crash),
        cmocka_unit_test(each_queue_is_read_after_the_last_round),
        cmocka_unit_test(a_workload_gets_dense_faults_that_its_queue_tolerates),
        cmocka_unit_test(transactions_meet_a_power_loss_only_with_an_fsync),
        cmocka_unit_test(on_kafka_dense_seeds_with_transactions_alternate_with_long_faults),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
