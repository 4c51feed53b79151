/* `crashq tune` on 100 candidates, against the full sweep with the same seeds. Short timeouts end the outage after a
 * power loss sooner, but also replace a leader that only pauses, which `expect` forbids.
 *
 * Usage: bench_tune [RUNS [SEED]] */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "commands/lab/tune/tune.h"
#include "models/base/check.h"
#include "sim/scenario/load.h"

#define MEASURE "latency.confirm.mean"

static const char text[] =
    "duration: 12s\n"
    "cluster: {nodes: 3}\n"
    "queues: {orders: {replication: passive}}\n"
    "producers: {web: {queue: orders, rate: 10/s, retry: {timeout: never}}}\n"
    "consumers: {worker: {queue: orders}}\n"
    "faults:\n"
    "  - {at: uniform(1s..2s), pause: leader of orders, for: uniform(200ms..1s)}\n"
    "  - {at: uniform(4s..5s), power-off: leader of orders, restart: 7s}\n"
    "expect: {lost: 0, queues.orders.leader_changes: at most 1}\n"
    "vary:\n"
    "  cluster.detector.timeout: [200ms, 300ms, 400ms, 500ms, 600ms, 800ms, 1s, 1200ms, 1500ms, 2s]\n"
    "  cluster.client-detector.timeout: [200ms, 300ms, 400ms, 500ms, 600ms, 800ms, 1s, 1200ms, 1500ms, 2s]\n";

static struct interval sweep_best(const struct tune *tune, guint *ret_qualified)
{
    struct interval best = {.centre = INFINITY};
    *ret_qualified = 0;
    for (uint32_t i = 0; i < tune->scenario->point_count; i++) {
        struct experiment *experiment = experiment_run(tune->scenario->points[i], tune->seed, tune->seeds, 0, TRUE);
        struct interval interval = estimate_interval(experiment, MEASURE);
        if (experiment_status(experiment) == EXIT_HELD) {
            ++*ret_qualified;
            best = interval.centre < best.centre ? interval : best;
        }
        experiment_free(experiment);
    }
    return best;
}

int main(int argc, char **argv)
{
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("tune.yaml", text, strlen(text), NULL, &problems);
    cli_problems_print(problems);
    CHECK(scenario != NULL);
    struct tune tune = {.scenario = scenario,
                        .request = &(struct request){.output.quiet = true},
                        .path = MEASURE,
                        .unit = MEASURE_SECONDS,
                        .seed = argc > 2 ? strtoull(argv[2], NULL, 10) : 1,
                        .seeds = argc > 1 ? (guint)strtoul(argv[1], NULL, 10) : 30};
    struct runner runner = runner_new(0, true);
    tune_begin(&tune);
    CHECK(tune_search(&tune, &runner) && tune.winner != NULL);
    guint qualified, all = scenario->point_count * tune.seeds;
    struct interval best = sweep_best(&tune, &qualified);
    double found = estimate_interval(tune.winner->experiment, MEASURE).centre;
    printf("tuning two timeouts: %u candidates, of which %u meet the expectations\n", scenario->point_count, qualified);
    printf("  %" G_GUINT64_FORMAT " runs, %.1f %% of the sweep (goal: at most 20)\n", tune.runs_used,
           100.0 * (double)tune.runs_used / all);
    printf("  the winner has %.1f ms, %s the interval of the sweep's best, %.1f +- %.1f ms (goal: within)\n",
           found * 1e3, found <= best.high ? "within" : "OUTSIDE", best.centre * 1e3, best.half_width * 1e3);
    tune_clear(&tune);
    scenario_free(scenario);
    return 0;
}
