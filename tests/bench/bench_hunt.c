/* The speed of experiments with many seeds.
 *
 * `crashq hunt`: runs with 3 nodes, 60 simulated seconds, 200 messages per second and random faults. Each seed is
 * simulated alone and then as in a hunt, with the analysis and the search for a cause, so that other processes affect
 * both equally.
 *
 * `crashq hunt --swarm`: the time of each stage of a seed.
 *
 * `crashq compare`: the scenario of the README with one and with two jobs. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands/lab/search/search.h"
#include "commands/lab/search/swarm/branches.h"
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

static bool never_fails(G_GNUC_UNUSED void *context, G_GNUC_UNUSED const struct scenario *scenario)
{
    return false;
}

static void print_swarm(uint64_t seeds)
{
    struct tree_node *nothing = tree_collection(TREE_MAP, (struct place){.line = 1, .column = 1});
    const struct swarm swarm = {.fixed = nothing, .file = "swarm"};
    double drawing = 0, running = 0, branching = 0, events = 0, future_events = 0, futures = 0;
    for (uint64_t seed = 1; seed <= seeds; seed++) {
        const struct recipe recipe = recipe_of_seed(seed);
        struct step_sorts sorts = {0};
        double begin = bench_seconds();
        struct scenario *scenario = swarm_generate_bare(&swarm, &recipe);
        struct world_shape *shape = failure_shape(scenario);
        double drawn = bench_seconds();
        struct run_result *result = run_one_searched(shape, seed, swarm_events_max(scenario), true, &sorts);
        double ran = bench_seconds();
        struct branches *branches = branches_generate(&swarm, shape, &sorts);
        struct branching tried = branches != NULL ? branches_try(branches, never_fails, NULL) : (struct branching){0};
        drawing += drawn - begin;
        running += ran - drawn;
        branching += bench_seconds() - ran;
        events += (double)result->totals.events;
        future_events += (double)tried.events;
        futures += (double)tried.futures;
        branches_free(branches);
        run_result_free(result);
        shape_free(shape);
        scenario_free(scenario);
    }
    double each = 1e3 / (double)seeds;
    printf("a seed of the swarm\n");
    printf("  drawing %.2f ms; its run %.2f ms, %.0f events/s; its %.0f futures %.2f ms, %.0f events/s\n",
           drawing * each, running * each, events / running, futures / (double)seeds, branching * each,
           future_events / branching);
    tree_free(nothing);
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
    print_swarm(2 * runs);
    print_comparison(runs / 2 + 1);
    shape_free(shape);
    scenario_free(scenario);
    g_ptr_array_unref(problems);
    return 0;
}
