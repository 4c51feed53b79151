/* How often commands boot a real broker. The mock counts its boots, and lets the simulator make the runs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "commands/lab/search/search.h"
#include "commands/study/trace/trace.h"
#include "sim/scenario/load.h"
#include "sim/scenario/yaml/tree.h"

static guint boots;

static const struct real_broker *mock_find(G_GNUC_UNUSED const struct scenario_broker *wanted)
{
    static const struct real_broker broker = {.title = "Mock", .version = "1", .server = "/mock"};
    return &broker;
}

static GPtrArray *mock_notes(G_GNUC_UNUSED const struct world_shape *shape)
{
    return g_ptr_array_new_with_free_func(g_free);
}

static GPtrArray *mock_refusals(const struct world_shape *shape, G_GNUC_UNUSED const char *broker,
                                G_GNUC_UNUSED const char *version)
{
    return mock_notes(shape);
}

static struct real_outcome *mock_perform(G_GNUC_UNUSED const struct world_shape *shape, G_GNUC_UNUSED guint64 seed,
                                         G_GNUC_UNUSED real_watcher *watcher, G_GNUC_UNUSED void *context,
                                         G_GNUC_UNUSED char **ret_problem)
{
    boots++;
    return g_malloc(1);
}

static void injection_keep(void *injections, const struct history_event *event)
{
    if (event->kind == HISTORY_FAULT_BEGINS || event->kind == HISTORY_FAULT_ENDS)
        g_array_append_val(injections, *event);
}

static struct run_result *mock_judge(const struct world_shape *shape, guint64 seed,
                                     G_GNUC_UNUSED const struct real_outcome *outcome)
{
    struct scenario simulated = *shape->scenario;
    simulated.broker.name = NULL;
    struct world_shape *own = failure_shape(&simulated);
    struct run_result *result = run_one_bounded(own, seed, G_MAXUINT64);
    result->history = real_history_new(g_array_new(FALSE, FALSE, sizeof(struct event)));
    g_free(repetition_run(&(struct repetition){.recorded = injection_keep, .context = result->history->injections},
                          &(struct trace_source){.shape = own, .seed = seed}));
    shape_free(own);
    return result;
}

static void mock_free(struct real_outcome *outcome)
{
    g_free(outcome);
}

const struct real_engine real_engine = {mock_find,  mock_refusals, mock_notes, NULL, mock_perform,
                                        mock_judge, mock_free,     NULL,       NULL};

/* The consumer is away from 40 s to 50 s. Each test has its own rate, so it meets no run of another one. */
static struct scenario *scenario_with(const char *rate, const char *faults)
{
    g_autoptr(GPtrArray) problems = NULL;
    g_autofree char *text =
        g_strdup_printf("broker: {name: nats}\nduration: 100s\nqueues: {q: {fsync: never}}\n"
                        "producers: {p: {queue: q, every: %s}}\nconsumers: {c: {queue: q}}\n"
                        "faults: [{at: 40s, stop: consumer c, restart: 10s}, %s]\nexpect: {lost: 0}",
                        rate, faults);
    struct scenario *scenario = scenario_load_bytes("mock.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(scenario);
    boots = 0;
    return scenario;
}

static void the_details_and_the_proof_of_a_failure_need_no_further_boot(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario = scenario_with("1s", "{at: 'uniform(44s, 140s)', kill: n1, disk: wipe, restart: 1s}");
    struct experiment *experiment = experiment_run(scenario, 1, 40, 1, TRUE);
    const struct run_result *told = experiment_telling_run(experiment);
    experiment_prove(experiment);
    assert_in_range(told->seed, 2, 40 - 17); /* so many runs followed it that held ones were forgotten */
    assert_non_null(told->history);
    assert_null(explanation_of(experiment)->proof);
    assert_int_equal(boots, 40);
    experiment_free(experiment);
    scenario_free(scenario);
}

static void a_reduction_keeps_the_episode_of_the_loss_with_few_boots(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario =
        scenario_with("900ms", "{at: 5s, pause: n1, for: 2s}, {at: 20s, kill: n1, restart: 1s}, "
                               "{at: 42s, pause: n1, for: 1s}, {at: 45s, kill: n1, disk: wipe, restart: 1s}, "
                               "{at: 70s, kill: n1, restart: 1s}");
    struct shrunk *shrunk = shrink_run(scenario, 1, FALSE, 1, TRUE);
    assert_int_equal(tree_get(shrunk->tree, "faults")->items->len, 2);
    assert_string_equal(tree_get(shrunk->tree, "duration")->text, "20s");
    assert_string_equal(tree_get(tree_get(shrunk->tree, "broker"), "name")->text, "nats");
    assert_in_range(boots, 2, 12);
    shrunk_free(shrunk);
    scenario_free(scenario);
}

static void only_a_fresh_run_or_another_seed_boots_again(G_GNUC_UNUSED void **state)
{
    struct scenario *scenario = scenario_with("800ms", "{at: 5s, pause: n1, for: 2s}");
    struct world_shape *shape = shape_new(scenario, SHAPE_RUN);
    run_result_free(real_run(shape, 1, 0));
    run_result_free(real_run(shape, 1, 0));
    assert_int_equal(boots, 1);
    run_result_free(real_run(shape, 1, REAL_FRESH));
    run_result_free(real_run(shape, 2, 0));
    assert_int_equal(boots, 3);
    shape_free(shape);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(the_details_and_the_proof_of_a_failure_need_no_further_boot),
        cmocka_unit_test(a_reduction_keeps_the_episode_of_the_loss_with_few_boots),
        cmocka_unit_test(only_a_fresh_run_or_another_seed_boots_again),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
