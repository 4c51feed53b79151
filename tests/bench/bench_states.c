/* Why the states of a check differ, with three nodes, one message and one fault.
 *
 * The first states of the search in all orders are counted again with one kind of part left out. That count is the
 * most that an equivalence of such parts could save. Then the rounds run to their end or to a limit. They have fewer
 * orders after the fault (check.reduced), so no search that keeps all orders of the inputs of each node is smaller.
 *
 * Usage: bench_states [STATES_COUNTED [STATES_OF_ROUNDS]] */
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "analysis/engine/engine.h"
#include "models/base/check.h"
#include "sim/check/check.h"
#include "tests/bench/bench.h"

enum projection { NO_CLIENTS, NO_DISKS, NO_FRAMES, NO_ORACLE, ONE_NODE, VIEWS };
static const char *const view_names[VIEWS] = {"without clients", "without disks", "without frames in flight",
                                              "without the oracle", "of n1 alone"};

struct census {
    const struct world_shape *shape;
    GArray *seen[VIEWS]; /* uint64_t */
};

static bool view_has(const struct world_shape *shape, enum projection view, uint32_t part)
{
    const uint32_t firsts[] = {shape->node_count, shape->actor_count, shape_part_connection(shape, 0),
                               shape_part_monitor(shape), shape_part_budget(shape)};
    return view == ONE_NODE ? part == 0 : part < firsts[view] || part >= firsts[view + 1];
}

static void state_note(void *context, const struct digest *parts)
{
    struct census *census = context;
    for (enum projection view = 0; view < VIEWS; view++) {
        uint64_t sum = 0;
        for (uint32_t part = 0; part < census->shape->part_count; part++)
            sum += view_has(census->shape, view, part) ? parts[part].low : 0;
        g_array_append_val(census->seen[view], sum);
    }
}

static int number_order(const void *one, const void *other)
{
    const uint64_t *a = one, *b = other;
    return (*a > *b) - (*a < *b);
}

static guint distinct(GArray *numbers)
{
    guint count = numbers->len > 0;
    g_array_sort(numbers, number_order);
    for (guint i = 1; i < numbers->len; i++)
        count += g_array_index(numbers, uint64_t, i) != g_array_index(numbers, uint64_t, i - 1);
    return count;
}

/* The context of the options is a census, or NULL. */
static void search_print(const char *queue, const char *bounds, uint64_t states, struct check_options options)
{
    struct census *census = options.context;
    g_autofree char *text = g_strdup_printf("cluster: {nodes: 3}\nqueues: {q: {replication: %s}}\nexpect: {lost: 0}\n"
                                            "producers: {p: {queue: q, every: 10ms}}\nconsumers: {c: {queue: q}}\n"
                                            "check: {messages: 1, states: %" PRIu64 ", %s}\n",
                                            queue, states, bounds);
    g_autoptr(GPtrArray) problems = NULL;
    struct scenario *scenario = scenario_load_bytes("states.yaml", text, strlen(text), NULL, &problems);
    CHECK(scenario != NULL);
    struct world_shape *shape = shape_new(scenario, SHAPE_CHECK);
    struct check_result result;
    if (census != NULL)
        census->shape = shape;
    double begin = bench_seconds();
    check_run(shape, &options, &result);
    printf("  %-36s %9" PRIu64 " states, %5.1f s, %5.0f MB, %s%s%s\n", bounds, result.states, bench_seconds() - begin,
           (double)result.bytes / 1e6, result.truncated_by != NULL ? "unfinished" : "finished",
           options.disks_off ? ", with all disks" : "", options.forms_off ? ", by bytes" : "");
    check_result_clear(&result);
    shape_free(shape);
    scenario_free(scenario);
}

int main(int argc, char **argv)
{
    static const char *const queues[] = {"active", "passive, confirm-after: all", "quorum"};
    uint64_t counted = argc > 1 ? strtoull(argv[1], NULL, 10) : 2000000;
    uint64_t of_rounds = argc > 2 ? strtoull(argv[2], NULL, 10) : 30000000;
    const struct check_options plain = {0};
    engine_init();
    for (size_t i = 0; i < G_N_ELEMENTS(queues); i++) {
        struct census census;
        for (enum projection view = 0; view < VIEWS; view++)
            census.seen[view] = g_array_new(FALSE, FALSE, sizeof(uint64_t));
        printf("%s\n", queues[i]);
        search_print(queues[i], "faults: 0, reorderings: unlimited", counted, plain);
        search_print(queues[i], "faults: 1, reorderings: unlimited", counted,
                     (struct check_options){.stored = state_note, .context = &census});
        for (enum projection view = 0; view < VIEWS; view++) {
            printf("    %-34s %9u\n", view_names[view], distinct(census.seen[view]));
            g_array_unref(census.seen[view]);
        }
        search_print(queues[i], "faults: 1, restarts: 0", of_rounds, plain);
        search_print(queues[i], "faults: 1, restarts: 0", of_rounds, (struct check_options){.disks_off = true});
        search_print(queues[i], "faults: 1, restarts: 0", of_rounds, (struct check_options){.forms_off = true});
        search_print(queues[i], "faults: 1", of_rounds, plain);
    }
    return 0;
}
