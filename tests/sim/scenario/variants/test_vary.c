/* Loading `vary:` and --vary: every combination of the values is a scenario. */
#include "models/base/units.h"
#include "models/broker/broker.h"
#include "tests/sim/scenario/loaded.h"

#define SHOP                                                                                                           \
    "cluster: {nodes: 3}\n"                                                                                            \
    "queues: {orders: {replication: passive, replicas: 3, confirm-after: primary}}\n"                                  \
    "producers: {web: {queue: orders, rate: 200/s}}\n"                                                                 \
    "faults: [{name: kill, at: 10s, kill: leader of orders}]\n"

static GPtrArray *all_of(const char *text, const char *const *sets)
{
    GPtrArray *problems, *scenarios = scenario_load_all_bytes("shop.yaml", text, strlen(text), sets, &problems);
    char *messages = problems_text(problems);
    assert_string_equal(messages, "");
    g_free(messages);
    g_ptr_array_unref(problems);
    return scenarios;
}

/* One line for each point: its values as written and as numbers. */
static void assert_points(const struct scenario *scenario, const char *expected)
{
    GString *text = g_string_new(NULL);
    for (uint32_t i = 0; i < scenario->point_count; i++)
        for (uint32_t path = 0; path < scenario->points[i]->varied_count; path++) {
            const struct scenario_varied *varied = &scenario->points[i]->varied[path];
            bool last = path + 1 == scenario->points[i]->varied_count;
            g_string_append_printf(text, "%s=%s (%s)%s", varied->path, varied->value, varied->number,
                                   last ? "\n" : " ");
        }
    assert_string_equal(text->str, expected);
    g_string_free(text, TRUE);
}

static void all_combinations_are_points_and_the_last_path_changes_fastest(void **state)
{
    (void)state;
    GPtrArray *scenarios = all_of(SHOP "vary: {cluster.nodes: [3, 5], network.latency: [1ms, 20ms]}\n", NULL);
    const struct scenario *base = g_ptr_array_index(scenarios, 0);
    assert_int_equal(scenarios->len, 1);
    assert_points(base, "cluster.nodes=3 (3) network.latency=1ms (0.001)\n"
                        "cluster.nodes=3 (3) network.latency=20ms (0.02)\n"
                        "cluster.nodes=5 (5) network.latency=1ms (0.001)\n"
                        "cluster.nodes=5 (5) network.latency=20ms (0.02)\n");
    assert_int_equal(base->node_count, 3);
    assert_int_equal(base->points[2]->node_count, 5);
    assert_int_equal(base->points[2]->latency.a, NS_PER_MS);
    g_ptr_array_unref(scenarios);
}

static void each_variant_has_all_points(void **state)
{
    (void)state;
    GPtrArray *scenarios = all_of(SHOP "vary: {faults.kill.at: [1s, 2s], queues.orders.confirm-after: [one, all]}\n"
                                       "variants: {slow: {network.latency: 9ms}, fast: {}}\n",
                                  NULL);
    const struct scenario *slow = g_ptr_array_index(scenarios, 1);
    assert_int_equal(scenarios->len, 3);
    for (guint i = 0; i < 3; i++)
        assert_int_equal(((const struct scenario *)g_ptr_array_index(scenarios, i))->point_count, 4);
    assert_string_equal(slow->points[3]->variant, "slow");
    assert_int_equal(slow->points[3]->latency.a, 9 * NS_PER_MS);
    assert_int_equal(slow->points[3]->faults[0].at.a, 2 * NS_PER_S);
    assert_int_equal(slow->points[3]->queues[0].confirm_after, CONFIRM_AFTER_ALL);
    g_ptr_array_unref(scenarios);
}

static void values_with_one_unit_become_numbers(void **state)
{
    (void)state;
    GPtrArray *scenarios = all_of(SHOP "vary: {producers.web.rate: [200/s, 10/m]}\n", NULL);
    assert_points(g_ptr_array_index(scenarios, 0),
                  "producers.web.rate=200/s (200)\nproducers.web.rate=10/m (0.1666667)\n");
    g_ptr_array_unref(scenarios);
    scenarios = all_of(SHOP "vary: {producers.web.deadline: [never, 1m30s]}\n", NULL);
    assert_points(g_ptr_array_index(scenarios, 0),
                  "producers.web.deadline=never (inf)\nproducers.web.deadline=1m30s (90)\n");
    g_ptr_array_unref(scenarios);
    scenarios = all_of(SHOP "vary: {queues.orders.fsync: [never, {group: 1ms}]}\n", NULL);
    assert_points(g_ptr_array_index(scenarios, 0),
                  "queues.orders.fsync=never (never)\nqueues.orders.fsync={group: 1ms} ({group: 1ms})\n");
    g_ptr_array_unref(scenarios);
}

static void the_command_line_adds_and_replaces_paths(void **state)
{
    (void)state;
    static const char *const sets[] = {SCENARIO_VARY "network.latency=1ms,2ms", SCENARIO_VARY "cluster.nodes=4", NULL};
    GPtrArray *scenarios = all_of(SHOP "vary: {cluster.nodes: [3, 5]}\n", sets);
    assert_points(g_ptr_array_index(scenarios, 0), "cluster.nodes=4 (4) network.latency=1ms (0.001)\n"
                                                   "cluster.nodes=4 (4) network.latency=2ms (0.002)\n");
    g_ptr_array_unref(scenarios);
}

static void a_set_chooses_the_only_value_of_a_path(void **state)
{
    (void)state;
    const char *sets[] = {"cluster.nodes=4", NULL, NULL};
    GPtrArray *scenarios = all_of(SHOP "vary: {cluster.nodes: [3, 5], network.latency: [1ms, 2ms]}\n", sets);
    const struct scenario *base = g_ptr_array_index(scenarios, 0);
    assert_points(base, "network.latency=1ms (0.001)\nnetwork.latency=2ms (0.002)\n");
    assert_int_equal(base->points[0]->node_count, 4);
    g_ptr_array_unref(scenarios);
    sets[1] = "network.latency=3ms";
    scenarios = all_of(SHOP "vary: {cluster.nodes: [3, 5], network.latency: [1ms, 2ms]}\n", sets);
    assert_points(g_ptr_array_index(scenarios, 0), "");
    g_ptr_array_unref(scenarios);
}

static void the_source_repeats_the_sweep(void **state)
{
    (void)state;
    static const char *const sets[] = {SCENARIO_VARY "network.latency=1ms,uniform(1ms..2ms)", NULL};
    GPtrArray *scenarios = all_of(SHOP "variants: {fast: {}}\n", sets);
    char *text = scenario_source(g_ptr_array_index(scenarios, 0), 7);
    GPtrArray *again = all_of(text, NULL);
    assert_int_equal(again->len, 2);
    assert_points(g_ptr_array_index(again, 1), "network.latency=1ms (1ms)\n"
                                               "network.latency=uniform(1ms..2ms) (uniform(1ms..2ms))\n");
    g_free(text);
    g_ptr_array_unref(again);
    g_ptr_array_unref(scenarios);
}

static void each_mistake_is_reported_once_at_its_place(void **state)
{
    (void)state;
    assert_problems(SMALLEST "vary: {cluster.nodes: [3, x], network.latncy: [1ms], seed: [1, 2],\n"
                             "  duration: 5s, warm-up: [1s, 1s], network.loss: []}\n",
                    "3:39: unknown key 'latncy', did you mean 'latency'?\n"
                    "3:54: 'seed' cannot be varied: --runs N runs each combination with N seeds\n"
                    "4:13: a list of values is needed, such as [3, 5]\n"
                    "4:31: this value is listed twice\n"
                    "4:50: a list of values is needed, such as [3, 5]\n");
    assert_problems(SMALLEST "vary: {cluster.nodes: [3, x], network.latency: [1ms, 20ms]}\n",
                    "3:27: 'x' is not a count: write a whole number in digits\n");
    assert_problems(SMALLEST "vary: {duraton: [1s, 2s]}\n", "3:8: unknown key 'duraton', did you mean 'duration'?\n");
    assert_problems(SMALLEST "vary: [1]\n",
                    "3:7: 'vary' lists paths with their values, such as {cluster.nodes: [3, 5]}\n");
    assert_problems(SMALLEST "variants: {a: {vary: {}}}\n",
                    "3:16: a variant cannot contain 'vary': move it to the top level\n");
}

static void a_contradiction_names_its_combination(void **state)
{
    (void)state;
    assert_problems(SHOP "vary: {cluster.nodes: [5, 2], network.latency: [1ms, 20ms]}\nvariants: {a: {}}\n",
                    "2:51: with cluster.nodes = 2, network.latency = 1ms: more replicas than nodes: the cluster has 2. "
                    "Raise cluster.nodes or lower 'replicas'\n");
}

static void mistakes_of_the_command_line_show_their_column(void **state)
{
    (void)state;
    static const char *const sets[] = {"duration=1m", SCENARIO_VARY "cluster.nodes=3,x", SCENARIO_VARY "nodes", NULL};
    GPtrArray *problems;
    assert_null(scenario_load_all_bytes("a.yaml", SMALLEST, strlen(SMALLEST), sets, &problems));
    const struct scenario_problem *value = g_ptr_array_index(problems, 0), *path = g_ptr_array_index(problems, 1);
    assert_int_equal(problems->len, 2);
    assert_string_equal(value->file, "--vary");
    assert_int_equal(value->column, 17);
    assert_string_equal(path->message, "expected PATH=VALUE, but there is no '='");
    g_ptr_array_unref(problems);
}

static void the_number_of_combinations_is_limited(void **state)
{
    (void)state;
    GString *text = g_string_new(SMALLEST "vary:\n  network.latency: [1ms");
    for (unsigned i = 2; i <= 32; i++)
        g_string_append_printf(text, ", %ums", i);
    char *most = g_strdup_printf("%s]\n", text->str),
         *more = g_strdup_printf("%s]\n  cluster.disk.append: %s", text->str, strchr(text->str, '['));
    GPtrArray *scenarios = all_of(most, NULL);
    assert_int_equal(((const struct scenario *)g_ptr_array_index(scenarios, 0))->point_count, 32);
    g_ptr_array_unref(scenarios);
    char *closed = g_strconcat(more, "]\n", NULL);
    assert_problems(closed, "4:3: more than 1000 combinations of values: use fewer\n");
    g_free(closed);
    g_free(more);
    g_free(most);
    g_string_free(text, TRUE);
}

#define DETECTORS "cluster.detector.timeout+cluster.client-detector.timeout"
#define JOINED SHOP "vary: {cluster.detector.timeout + Cluster.Client-Detector.timeout: [1s, 3s]}\n"

static void joined_paths_take_each_value_together(void **state)
{
    (void)state;
    g_autoptr(GPtrArray) scenarios = all_of(SHOP "vary: {faults.kill.at + Network.Latency: [1s, 3s]}\n", NULL);
    const struct scenario *base = scenarios->pdata[0];
    assert_points(base, "faults.kill.at+network.latency=1s (1)\nfaults.kill.at+network.latency=3s (3)\n");
    assert_int_equal(base->points[1]->faults[0].at.a, 3 * NS_PER_S);
    assert_int_equal(base->points[1]->latency.a, 3 * NS_PER_S);
}

static void assert_points_with(const char *text, const char *set, const char *expected)
{
    g_autoptr(GPtrArray) scenarios = all_of(text, (const char *[]){set, NULL});
    assert_points(scenarios->pdata[0], expected);
}

static void the_command_line_takes_its_paths_out_of_an_axis(void **state)
{
    (void)state;
    assert_points_with(JOINED, DETECTORS "=2s", "");
    assert_points_with(JOINED, SCENARIO_VARY DETECTORS "=2s", DETECTORS "=2s (2)\n");
    assert_points_with(JOINED, "cluster.client-detector.timeout=2s",
                       "cluster.detector.timeout=1s (1)\ncluster.detector.timeout=3s (3)\n");
    assert_points_with(SHOP "vary: {cluster.detector.timeout: [1s, 3s]}\n", SCENARIO_VARY DETECTORS "=2s",
                       DETECTORS "=2s (2)\n");
}

static void a_plus_in_a_quoted_name_joins_nothing(void **state)
{
    (void)state;
    assert_points_with("queues: {a+b: {}}\nproducers: {p: {queue: a+b, rate: 1/s}}\n",
                       SCENARIO_VARY "queues.\"a+b\".ttl=2s", "queues.\"a+b\".ttl=2s (2)\n");
}

static void an_error_points_to_one_of_the_joined_paths(void **state)
{
    (void)state;
    assert_problems(SHOP "vary: {duration + drain.fro: [1s]}\n", "5:25: unknown key 'fro', did you mean 'for'?\n");
    assert_problems(SHOP "vary: {duration + duration: [1s]}\n", "5:19: this path is listed twice\n");
    assert_problems(SHOP "vary: {duration +: [1s]}\n", "5:18: expected a path on each side of '+'\n");
    assert_problems_with(SHOP, (const char *[]){"duration+drain.fro=20s", NULL},
                         "--set:1:16: unknown key 'fro', did you mean 'for'?\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(all_combinations_are_points_and_the_last_path_changes_fastest),
        cmocka_unit_test(each_variant_has_all_points),
        cmocka_unit_test(values_with_one_unit_become_numbers),
        cmocka_unit_test(the_command_line_adds_and_replaces_paths),
        cmocka_unit_test(a_set_chooses_the_only_value_of_a_path),
        cmocka_unit_test(the_source_repeats_the_sweep),
        cmocka_unit_test(each_mistake_is_reported_once_at_its_place),
        cmocka_unit_test(a_contradiction_names_its_combination),
        cmocka_unit_test(mistakes_of_the_command_line_show_their_column),
        cmocka_unit_test(the_number_of_combinations_is_limited),
        cmocka_unit_test(joined_paths_take_each_value_together),
        cmocka_unit_test(the_command_line_takes_its_paths_out_of_an_axis),
        cmocka_unit_test(a_plus_in_a_quoted_name_joins_nothing),
        cmocka_unit_test(an_error_points_to_one_of_the_joined_paths),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
