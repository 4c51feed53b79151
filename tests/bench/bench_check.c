/* The cost of a transition and of a state in the model checker.
 *
 * First, a single broker node with two messages, one crash and one disconnect is explored breadth first, with and
 * without stored steps. Then three nodes and one crash are explored in rounds, with one and two threads, and with and
 * without the reduction of orders after the last fault. Ratios compare values of the same run. */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "tests/bench/bench.h"
#include "tests/sim/check/checked.h"

static double transitions_per_second(const char *label, struct small_scenario *small, uint64_t states_max,
                                     const struct check_options *options)
{
    small->scenario.check.states_max = states_max;
    double begin = bench_elapsed();
    struct check_result result = checked(small, options);
    double seconds = bench_elapsed() - begin;
    double rate = (double)result.transitions / seconds;
    printf("%-14s %9" PRIu64 " states %10" PRIu64 " transitions in %6.2f s: %10.0f transitions/s, %5.1f bytes/state\n",
           label, result.states, result.transitions, seconds, rate, (double)result.bytes / (double)result.states);
    printf("%-14s %9" PRIu64 " part contents, %" PRIu64 " steps executed, depth %" PRIu32 ", %s%s\n", "",
           result.parts_interned, result.steps_executed, result.depth,
           result.verdict == CHECK_COMPLETE ? "complete" : "cut off by ",
           result.truncated_by != NULL ? result.truncated_by : "");
    check_result_clear(&result);
    return rate;
}

/* The states up to the round with this many actions out of order. */
static uint64_t states_up_to(struct small_scenario *small, uint32_t reorderings, bool reduced)
{
    small->scenario.check.reorderings = reorderings;
    small->scenario.check.reduced = reduced;
    struct check_result result = checked(small, &(struct check_options){.rounds_only = true});
    uint64_t states = result.states;
    check_result_clear(&result);
    return states;
}

static void bench_rounds(uint64_t states_max)
{
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    small_scenario_cluster(&small, 3);
    small.scenario.consumer_count = 0;
    small.scenario.check.from = CHECK_FROM_SETTLED;
    small.scenario.check.faults = 1;
    small.scenario.check.reorderings = CHECK_IN_ROUNDS;
    printf("rounds: three brokers, one message, one crash\n");
    double one = transitions_per_second("1 thread", &small, states_max, &(struct check_options){.jobs = 1});
    double two = transitions_per_second("2 threads", &small, states_max, &(struct check_options){.jobs = 2});
    small.scenario.check.states_max = UINT64_MAX;
    double all = (double)states_up_to(&small, 3, false), reduced = (double)states_up_to(&small, 3, true);
    printf("two threads are %.2f times as fast as one; fewer orders after the last fault leave 1/%.1f of the states\n",
           two / one, all / reduced);
}

int main(int argc, char **argv)
{
    uint64_t states_max = argc > 1 ? strtoull(argv[1], NULL, 10) : 2000000;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .kills = 1, .restarts = 1, .disconnects = 1});
    printf("checker: one broker, two messages, one crash, one disconnect\n");
    double on = transitions_per_second("memo on", &small, states_max, &(struct check_options){0});
    double few = transitions_per_second("memo on", &small, states_max / 20, &(struct check_options){0});
    double off = transitions_per_second("memo off", &small, states_max / 20, &(struct check_options){.memo_off = true});
    printf("remembering steps is %.1f times as fast as executing them; at full size %.2f million transitions/s\n",
           few / off, on / 1e6);
    bench_rounds(states_max);
    return 0;
}
