/* The speed of experiments with many seeds.
 *
 * `crashq hunt`: runs with 3 nodes, 60 simulated seconds, 200 messages per second and random faults. Each seed is
 * simulated alone and then as in a hunt, with the analysis and the search for a cause, so that other processes affect
 * both equally.
 *
 * `crashq compare`: the scenario of the README with one and with two jobs. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands/lab/search/door.h"
#include "models/base/check.h"
#include "models/base/units.h"
#include "sim/run/simulator.h"
#include "sim/scenario/load.h"
#include "tests/bench/bench.h"

static const char text[] = "duration: 60s\n"
                           "cluster: {nodes: 3}\n"
                           "queues: {orders: {replication: passive}}\n"
                           "producers: {web: {queue: orders, rate: 200/s}}\n"
                           "consumers: {worker: {queue: orders, prefetch: 10}}\n"
                           "faults: [{chaos: {}}]\n"
                           "expect: {lost: 0}\n";

static double simulate(const struct world_shape *shape, uint64_t seed)
{
    double begin = bench_seconds();
    struct simulator *sim = simulator_new(shape, &(struct simulator_options){.seed = seed});
    CHECK(simulator_run(sim, NS_NEVER, 0) == SIMULATOR_DONE);
    simulator_free(sim);
    return bench_seconds() - begin;
}

static double hunt(const struct world_shape *shape, uint64_t seed)
{
    double begin = bench_seconds();
    int64_t cut_ns;
    struct failure failure;
    struct run_result *result = run_one(shape, seed, FALSE, &cut_ns);
    CHECK(!failure_find(shape, result, FALSE, &failure));
    run_result_free(result);
    return bench_seconds() - begin;
}

/* Elapsed seconds for all variants. */
static double compare(const GPtrArray *variants, uint64_t seeds, guint jobs)
{
    double begin = bench_elapsed();
    g_ptr_array_unref(experiments_run(variants, 1, seeds, jobs, TRUE));
    return bench_elapsed() - begin;
}

static void print_comparison(uint64_t seeds)
{
    GPtrArray *problems;
    bool io_error;
    GPtrArray *scenarios = scenario_load_all("scenarios/start-here/primary-crash.yaml", NULL, &problems, &io_error);
    CHECK(scenarios != NULL);
    g_autoptr(GPtrArray) variants = g_ptr_array_new();
    for (guint i = 1; i < scenarios->len; i++)
        g_ptr_array_add(variants, scenarios->pdata[i]);
    double cpu = bench_seconds(), one = compare(variants, seeds, 1), two;
    cpu = bench_seconds() - cpu;
    two = compare(variants, seeds, 2);
    printf("comparing the four variants of the README\n");
    printf(
        "  1,000 seeds take %.0f s of processor time (goal: 180); two jobs are %.2f times as fast as one (goal: 1.8)\n",
        cpu * 1000 / (double)seeds, one / two);
    g_ptr_array_unref(scenarios);
    g_ptr_array_unref(problems);
}

int main(int argc, char **argv)
{
    uint64_t runs = argc > 1 ? strtoull(argv[1], NULL, 10) : 100;
    GPtrArray *problems;
    struct scenario *scenario = scenario_load_bytes("hunt.yaml", text, strlen(text), NULL, &problems);
    CHECK(scenario != NULL);
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    double alone = 0, whole = 0;
    for (uint64_t seed = 1; seed <= runs; seed++) {
        alone += simulate(shape, seed);
        whole += hunt(shape, seed);
    }
    printf("hunting: 3 nodes, 60 simulated seconds, 200 messages/s\n");
    printf("  %.1f runs per second and core (goal: 8), %.2f times the cost of the simulation alone\n",
           (double)runs / whole, whole / alone);
    print_comparison(runs / 2 + 1);
    shape_free(shape);
    scenario_free(scenario);
    g_ptr_array_unref(problems);
    return 0;
}
