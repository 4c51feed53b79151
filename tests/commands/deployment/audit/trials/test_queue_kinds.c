/* Which queues are equal, and which ones a reduced scenario keeps. */
#include "commands/deployment/audit/trials/table.h"
#include "tests/commands/deployment/audit/audited.h"

/* `expected` has a letter for each queue: its kind, in upper case if the reduced scenario keeps it. */
static void assert_kinds(const char *text, const char *expected)
{
    g_autoptr(GPtrArray) problems = NULL, notes = NULL;
    struct scenario *scenario = scenario_load_bytes("s.yaml", text, strlen(text), NULL, &problems);
    assert_non_null(scenario);
    struct kinds *kinds = kinds_new(scenario, scenario->source, NULL, false);
    struct tree_node *tree = tree_copy(scenario->source);
    g_autoptr(GString) letters = g_string_new(NULL);
    kinds_reduce(tree, scenario, kinds);
    for (uint32_t queue = 0; queue < scenario->queue_count; queue++) {
        bool kept = tree_get(tree_get(tree, "queues"), scenario->queues[queue].name) != NULL;
        g_string_append_c(letters, (char)((kept ? 'A' : 'a') + kinds->of[queue]));
    }
    struct scenario *reduced = scenario_load_tree("s.yaml", tree, NULL, &notes);
    assert_non_null(reduced);
    scenario_free(reduced);
    tree_free(tree);
    kinds_free(kinds);
    scenario_free(scenario);
    assert_string_equal(letters->str, expected);
}

#define PRODUCERS "producers: {p: {queue: a, rate: 5/s}, q: {queue: b, rate: 5/s}, r: {queue: c, rate: 5/s}}\n"

static void names_and_the_order_of_keys_do_not_count(G_GNUC_UNUSED void **state)
{
    assert_kinds("queues: {a: {ttl: 1s, durable: false}, b: {ttl: 2s, durable: false}, c: {durable: false, ttl: "
                 "1s}}\n" PRODUCERS,
                 "ABa");
}

static void the_settings_of_clients_count(G_GNUC_UNUSED void **state)
{
    assert_kinds("queues: {a: {}, b: {}, c: {}}\n" PRODUCERS
                 "consumers: {x: {queue: a}, y: {queue: b}, z: {queue: c, ack: auto}}",
                 "AaB");
    assert_kinds("queues: {a: {}, b: {}}\nproducers: {p: {queue: a, rate: 5/s}, q: {queue: b, rate: 9/s}}", "AB");
}

static void the_other_queues_of_a_producer_count(G_GNUC_UNUSED void **state)
{
    assert_kinds("queues: {a: {}, b: {}, c: {}, weak: {durable: false}}\nexchanges: {x: {type: fanout}}\n"
                 "bindings: [{exchange: x, queue: b}, {exchange: x, queue: c}, {exchange: x, queue: weak}]\n"
                 "producers: {p: {queue: a, rate: 5/s}, q: {exchange: x, rate: 5/s}}",
                 "ABbC");
}

static void a_model_keeps_the_queue_of_its_own_dead_letters(G_GNUC_UNUSED void **state)
{
    assert_kinds("queues: {a: {dead-letter: {queue: z}}, b: {dead-letter: {queue: y}}, c: {dead-letter: {queue: x}},"
                 " x: {durable: false}, y: {}, z: {}}\n" PRODUCERS,
                 "AaBCDD");
}

static void a_client_with_its_own_node_keeps_all_queues_apart(G_GNUC_UNUSED void **state)
{
    assert_kinds("cluster: {nodes: 3}\nqueues: {a: {}, b: {}, c: {}}\n" PRODUCERS, "Aaa");
    assert_kinds("cluster: {nodes: 3}\nqueues: {a: {}, b: {}, c: {}}\n" PRODUCERS
                 "consumers: {x: {queue: a, connect: n1}, y: {queue: b, connect: n1}, z: {queue: c, connect: n1}}",
                 "ABC");
}

static void among_many_rates_the_busiest_queue_is_the_model(G_GNUC_UNUSED void **state)
{
    g_autoptr(GString) text = g_string_new("queues:\n"), producers = g_string_new("producers:\n");
    for (int i = 0; i <= KINDS_EXACT_MAX; i++) {
        g_string_append_printf(text, "  q%d: {}\n", i);
        g_string_append_printf(producers, "  p%d: {queue: q%d, rate: %d/s}\n", i, i, i == 2 ? 99 : i + 1);
    }
    assert_kinds(g_string_append(text, producers->str)->str, "aaAaaaaaaaaaaaaaaaaaaaaaa");
}

static void a_queue_that_gets_all_messages_does_not_keep_all_queues(G_GNUC_UNUSED void **state)
{
    g_auto(audited_t) audited = audited_new(
        V4 "'queues': [" QUEUE("a", "") "," QUEUE("b", "") "," QUEUE("all", QUORUM) "], 'bindings': [" BINDING(
            "amq.topic", "a", "a") "," BINDING("amq.topic", "b", "b") "," BINDING("amq.topic", "#", "all") "]");
    struct kinds *kinds = kinds_new(audited.scenario, audited.imported->tree, NULL, true);
    kinds_reduce(audited.imported->tree, audited.scenario, kinds);
    kinds_free(kinds);
    assert_non_null(tree_get(tree_get(audited.imported->tree, "queues"), "a"));
    assert_null(tree_get(tree_get(audited.imported->tree, "queues"), "b"));
}

/* These nodes are as busy with 10 queues as usual ones with 250. */
static void each_kind_has_its_backlog_at_the_failure_on_a_busy_node(G_GNUC_UNUSED void **state)
{
    static const struct audit_failure brief = {"brief",         "a kill",     "kill", "restart: 1s",
                                               REACH_LAST_NODE, NATURE_CRASH, 1,      0};
    g_autoptr(GString) text = g_string_new("profile: rabbitmq-4.2\ncluster: {nodes: 3, cpu: 250us}\n"
                                           "producers: {p: {queue: q0, rate: 2/s}}\nqueues:\n");
    for (int i = 0; i < 10; i++)
        g_string_append_printf(text, "  q%d: {replication: %s, max-length: %d}\n", i, i % 2 ? "quorum" : "none",
                               900 + i);
    g_autoptr(GPtrArray) problems = NULL, notes = NULL, trials = g_ptr_array_new();
    struct scenario *scenario = scenario_load_bytes("s.yaml", text->str, text->len, NULL, &problems);
    struct table *table = table_new(scenario, scenario->source, &(struct table_wishes){.label = ""}, &notes);
    struct request request = {.seeds.runs = 1, .jobs = 1, .output.quiet = true};
    struct batches *batches = batches_new(&request);
    struct trial *trial = trial_new(&brief, table->setup);
    g_ptr_array_add(trials, trial);
    assert_true(trials_run(trials, batches, ""));
    assert_int_equal(table->kinds->count, 10);
    assert_true(trial->cases[1].backlog);
    assert_string_equal(trial->sound ? "" : trial->cases[1].problem.text, "");
    trial_free(trial);
    batches_free(batches, EXIT_HELD);
    table_free(table);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(names_and_the_order_of_keys_do_not_count),
        cmocka_unit_test(the_settings_of_clients_count),
        cmocka_unit_test(the_other_queues_of_a_producer_count),
        cmocka_unit_test(a_model_keeps_the_queue_of_its_own_dead_letters),
        cmocka_unit_test(a_client_with_its_own_node_keeps_all_queues_apart),
        cmocka_unit_test(among_many_rates_the_busiest_queue_is_the_model),
        cmocka_unit_test(a_queue_that_gets_all_messages_does_not_keep_all_queues),
        cmocka_unit_test(each_kind_has_its_backlog_at_the_failure_on_a_busy_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
