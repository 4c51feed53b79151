/* The queues that the messages of a producer enter, as the scenario declares them, and the notes about exchanges. */
#include "tests/sim/scenario/loaded.h"

#define QUEUES "queues: {a: {}, b: {}, c: {}}\n"
#define WEB "producers: {web: {exchange: x, routing-key: KEY, rate: 1/s}}\n"

/* Loads the declarations with a producer that uses this key. Returns the names of its queues. */
static char *queues_of(const char *declarations, const char *key)
{
    g_auto(GStrv) parts = g_strsplit(WEB, "KEY", 2);
    g_autofree char *text = g_strdup_printf("%s%s%s\"%s\"%s", QUEUES, declarations, parts[0], key, parts[1]);
    struct scenario *scenario = loaded(text);
    const struct scenario_producer *producer = &scenario->producers[0];
    GString *names = g_string_new(producer->queue == SCENARIO_UNROUTABLE ? "" : scenario->queues[producer->queue].name);
    for (uint32_t i = 0; i < producer->further_count; i++)
        g_string_append(names, scenario->queues[producer->further[i]].name);
    scenario_free(scenario);
    return g_string_free(names, FALSE);
}

static void assert_queues(const char *declarations, const char *key, const char *expected)
{
    g_autofree char *queues = queues_of(declarations, key);
    assert_string_equal(queues, expected);
}

/* AMQP 0-9-1, 3.1.3.1 */
static void a_direct_exchange_needs_the_same_key(void **state)
{
    (void)state;
    const char *direct = "exchanges: {x: {}}\nbindings: [{exchange: x, queue: a, routing-key: k.l}, {exchange: x, "
                         "queue: c, routing-key: \"*\"}, {exchange: x, queue: b, routing-key: k.l}]\n";
    assert_queues(direct, "k.l", "ab");
    assert_queues(direct, "k", "");
    assert_queues(direct, "*", "c");
}

/* AMQP 0-9-1, 3.1.3.2 */
static void a_fanout_exchange_accepts_every_key(void **state)
{
    (void)state;
    assert_queues("exchanges: {x: {type: fanout}}\nbindings: [{exchange: x, queue: c}, {exchange: x, queue: a}]\n", "k",
                  "ac");
}

/* AMQP 0-9-1, 3.1.3.3 */
static void a_topic_exchange_matches_patterns_of_words(void **state)
{
    (void)state;
    const char *topic = "exchanges: {x: {type: topic}}\nbindings: [{exchange: x, queue: a, routing-key: \"k.*\"}, "
                        "{exchange: x, queue: b, routing-key: \"k.#\"}, {exchange: x, queue: c, routing-key: "
                        "\"#.l.#\"}]\n";
    assert_queues(topic, "k", "b");
    assert_queues(topic, "k.m", "ab");
    assert_queues(topic, "k.l", "abc");
    assert_queues(topic, "k.l.m", "bc");
    assert_queues(topic, "l", "c");
    assert_queues(topic, "", "");
}

static void a_message_enters_a_queue_once(void **state)
{
    (void)state;
    assert_queues("exchanges: {x: {type: topic}, y: {type: fanout}}\nbindings: [{exchange: x, queue: a, routing-key: "
                  "\"#\"}, {exchange: x, queue: a, routing-key: k}, {exchange: x, to-exchange: y, routing-key: k}, "
                  "{exchange: y, queue: a}, {exchange: y, to-exchange: x}]\n",
                  "k", "a");
}

static void alternate_exchanges_receive_the_rest(void **state)
{
    (void)state;
    const char *chain = "exchanges: {x: {alternate: y}, y: {alternate: z}, z: {type: fanout}}\nbindings: [{exchange: "
                        "x, queue: a, routing-key: k}, {exchange: y, queue: b, routing-key: l}, {exchange: z, queue: "
                        "c}]\n";
    assert_queues(chain, "k", "a");
    assert_queues(chain, "l", "b");
    assert_queues(chain, "m", "c");
}

static void a_binding_to_an_exchange_without_queues_hides_the_alternate(void **state)
{
    (void)state;
    const char *hidden = "exchanges: {x: {alternate: z}, y: {type: fanout}, z: {type: fanout}}\nbindings: [{exchange: "
                         "x, to-exchange: y, routing-key: k}, {exchange: z, queue: c}]\n";
    assert_queues(hidden, "k", "");
    assert_queues(hidden, "l", "c");
}

static void a_route_over_several_nodes_needs_one_queue(void **state)
{
    (void)state;
    const char *nodes = "cluster: {nodes: 2}\nexchanges: {x: {}}\nbindings: [{exchange: x, queue: a, routing-key: k}, "
                        "{exchange: x, queue: b, routing-key: l}, {exchange: x, queue: a, routing-key: m}, {exchange: "
                        "x, queue: c, routing-key: m}]\n";
    assert_queues(nodes, "k", "a");
    assert_queues(nodes, "l", "b");
    assert_queues(nodes, "m", "ac"); /* placement is balanced: both are on n1 */
}

static void keys_and_exchanges_without_effect_are_noted(void **state)
{
    (void)state;
    const char *text = QUEUES "exchanges: {x: {type: fanout}, unused: {}}\n"
                              "bindings: [{exchange: x, queue: a, routing-key: k}]\n"
                              "producers: {web: {exchange: x, routing-key: k, rate: 1/s}}\n";
    GPtrArray *notes;
    struct scenario *scenario = scenario_load_bytes("a-test.yaml", text, strlen(text), NULL, &notes);
    g_autofree char *messages = problems_text(notes);
    assert_string_equal(messages, "2:32: the exchange 'unused' has no effect: no producer publishes to it\n"
                                  "3:49: 'routing-key' has no effect: a fanout exchange ignores keys\n"
                                  "4:45: 'routing-key' has no effect: a fanout exchange ignores keys\n");
    g_ptr_array_unref(notes);
    scenario_free(scenario);
}

/* AMQP 0-9-1 sends a routing key as a short string. */
static void a_routing_key_has_at_most_255_bytes_in_each_place(void **state)
{
    (void)state;
    const char *producer = QUEUES "exchanges: {x: {}}\n" WEB;
    const char *binding = QUEUES "exchanges: {x: {}}\nbindings: [{exchange: x, queue: a, routing-key: KEY}]\n"
                                 "producers: {web: {queue: a, rate: 1/s}}\n";
    const char *dead_letter = "queues: {a: {dead-letter: {exchange: x, routing-key: KEY}}}\nexchanges: {x: {}}\n"
                              "producers: {web: {queue: a, rate: 1/s}}\n";
    const char *texts[] = {producer, binding, dead_letter};
    for (size_t i = 0; i < G_N_ELEMENTS(texts); i++)
        for (gsize length = 255; length <= 256; length++) {
            g_autofree char *key = g_strnfill(length, 'k');
            g_autoptr(GString) text = g_string_new(texts[i]);
            g_autoptr(GPtrArray) problems = NULL;
            g_string_replace(text, "KEY", key, 1);
            struct scenario *scenario = scenario_load_bytes("a-test.yaml", text->str, text->len, NULL, &problems);
            g_autofree char *messages = problems_text(problems);
            assert_int_equal(scenario != NULL, length == 255);
            assert_int_equal(strstr(messages, "at most 255 bytes") != NULL, length == 256);
            scenario_free(scenario);
        }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_direct_exchange_needs_the_same_key),
        cmocka_unit_test(a_fanout_exchange_accepts_every_key),
        cmocka_unit_test(a_topic_exchange_matches_patterns_of_words),
        cmocka_unit_test(a_message_enters_a_queue_once),
        cmocka_unit_test(alternate_exchanges_receive_the_rest),
        cmocka_unit_test(a_binding_to_an_exchange_without_queues_hides_the_alternate),
        cmocka_unit_test(a_route_over_several_nodes_needs_one_queue),
        cmocka_unit_test(keys_and_exchanges_without_effect_are_noted),
        cmocka_unit_test(a_routing_key_has_at_most_255_bytes_in_each_place),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
