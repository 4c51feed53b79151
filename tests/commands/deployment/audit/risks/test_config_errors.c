/* The mistakes that an audit finds in definitions, and the correct files that look like them. */
#include "commands/deployment/audit/internal.h"
#include "tests/commands/deployment/audit/audited.h"

/* `expected` is a pattern for all texts, with a newline after each. */
static void assert_mistakes(const char *sections, const char *expected)
{
    g_auto(audited_t) audited = audited_new(sections);
    g_autoptr(GPtrArray) mistakes = mistakes_find(audited.scenario, audited.imported);
    g_autoptr(GString) texts = g_string_new(NULL);
    guint lines = 0;
    for (guint i = 0; i < mistakes->len; i++)
        g_string_append_printf(texts, "%s\n", ((const struct mistake *)mistakes->pdata[i])->text);
    for (const char *at = expected; *at != '\0'; at++)
        lines += *at == '\n';
    if (!g_pattern_match_simple(expected, texts->str) || lines != mistakes->len)
        fail_msg("not '%s' but '%s'", expected, texts->str);
}

/* The queue `q` gets its messages from the exchange `in`, and sends its dead letters through `dlx` to `dead`. */
#define ROUTES(in_type, in_key, dlx_type, dlx_key, arguments)                                                          \
    V4 "'queues': [" QUEUE("q", "'x-dead-letter-exchange': 'dlx'" arguments) "," QUEUE(                                \
        "dead", "") "],"                                                                                               \
                    "'exchanges': [" EXCHANGE("in", in_type) "," EXCHANGE(                                             \
                        "dlx", dlx_type) "],"                                                                          \
                                         "'bindings': [" BINDING("in", in_key, "q") "," BINDING("dlx", dlx_key,        \
                                                                                                "dead") "]"
#define DEAD_END "Dead letters of q reach no queue: *\n"

static void a_dead_letter_keeps_the_key_of_its_binding(G_GNUC_UNUSED void **state)
{
    assert_mistakes(ROUTES("direct", "a", "direct", "a", ""), "");
    assert_mistakes(ROUTES("direct", "a", "direct", "q", ""), "Dead letters of q * the key 'a' to a queue\n");
    assert_mistakes(ROUTES("direct", "a", "fanout", "q", ""), "");
    assert_mistakes(ROUTES("direct", "a", "direct", "b", ", 'x-dead-letter-routing-key': 'b'"), "");
    assert_mistakes(ROUTES("direct", "a", "direct", "a", ", 'x-dead-letter-routing-key': 'b'"), DEAD_END);
}

static void a_pattern_is_a_dead_end_only_if_none_of_its_keys_arrives(G_GNUC_UNUSED void **state)
{
    assert_mistakes(ROUTES("topic", "order.*", "direct", "order.paid", ""), "");
    assert_mistakes(ROUTES("topic", "order.*", "direct", "order", ""), DEAD_END);
    assert_mistakes(ROUTES("topic", "order.#", "direct", "order", ""), "");
    assert_mistakes(ROUTES("topic", "order.#", "topic", "#.paid", ""), "");
    assert_mistakes(ROUTES("topic", "*.eu", "topic", "order.*", ""), "");
    assert_mistakes(ROUTES("topic", "order.*", "topic", "dead.#", ""), DEAD_END);
    assert_mistakes(ROUTES("topic", "*.*", "topic", "*", ""), DEAD_END);
    assert_mistakes(ROUTES("fanout", "", "direct", "any", ""), "");
}

static void a_wildcard_is_no_pattern_in_a_direct_exchange(G_GNUC_UNUSED void **state)
{
    assert_mistakes(ROUTES("fanout", "", "direct", "#", ""),
                    "Dead letters of q reach no queue: '#' is not a pattern in the direct exchange 'dlx'\n"
                    "The binding from 'dlx' to 'dead' does not work: *\n");
    assert_mistakes(ROUTES("fanout", "", "direct", "#", ", 'x-dead-letter-routing-key': '#'"), "");
    assert_mistakes(ROUTES("topic", "order#", "fanout", "", ""), "* 'in' to 'q' * must be a whole word\n");
}

static void dead_letters_need_their_exchange_and_their_queue(G_GNUC_UNUSED void **state)
{
    assert_mistakes(V4 "'queues': [" QUEUE("q", "'x-dead-letter-exchange': 'x'") "]", "*there is no exchange 'x'\n");
    assert_mistakes(V4 "'queues': [" QUEUE("q", "'x-dead-letter-exchange': 'amq.topic'") "]", "*has no binding\n");
    assert_mistakes(V4 "'queues': [" QUEUE("q", "") "], 'policies': [" POLICY(
                        "p", "q", "'dead-letter-exchange': '', 'dead-letter-routing-key': 'gone'") "]",
                    "*the default exchange has no queue 'gone'\n");
    assert_mistakes(V4 "'queues': [" QUEUE("q", "") "], 'bindings': [" BINDING("amq.direct", "a", "gone") "]",
                    "*does not work: there is no queue 'gone'\n");
}

static void dead_letters_follow_alternate_and_bound_exchanges(G_GNUC_UNUSED void **state)
{
#define TWO_EXCHANGES(arguments, binding)                                                                              \
    V4 "'queues': [" QUEUE("q", "'x-dead-letter-exchange': 'dlx'") "," QUEUE(                                          \
        "dead", "") "], 'exchanges': ["                                                                                \
                    "{'name': 'dlx', 'vhost': '/', 'arguments': {" arguments                                           \
                    "}}," EXCHANGE("rest", "fanout") "],"                                                              \
                                                     "'bindings': [" binding BINDING("rest", "", "dead") "]"
    assert_mistakes(TWO_EXCHANGES("", ""), DEAD_END);
    assert_mistakes(TWO_EXCHANGES("'alternate-exchange': 'rest'", ""), "");
    assert_mistakes(TWO_EXCHANGES("", "{'vhost': '/', 'source': 'dlx', 'routing_key': 'q', 'destination': 'rest', "
                                      "'destination_type': 'exchange'},"),
                    "");
}

#define WITH_POLICY(version, arguments, definition)                                                                    \
    version "'queues': [" QUEUE("q", arguments) "], 'policies': [" POLICY("p", ".*", definition) "]"

static void a_skipped_policy_is_a_mistake_only_if_the_queue_misses_a_setting(G_GNUC_UNUSED void **state)
{
    assert_mistakes(WITH_POLICY(V3, QUORUM, "'ha-mode': 'all', 'message-ttl': 1"),
                    "The quorum queue q gets no 'message-ttl': it skips the whole policy 'p' because of 'ha-mode'\n");
    assert_mistakes(WITH_POLICY(V3, QUORUM, "'ha-mode': 'all'"), "");
    assert_mistakes(WITH_POLICY(V3, QUORUM ", 'x-message-ttl': 1", "'ha-mode': 'all', 'message-ttl': 1"), "");
    assert_mistakes(WITH_POLICY(V3, "", "'delivery-limit': 5, 'max-length': 9"), "The classic queue q gets no *\n");
}

static void a_version_drops_mirrors_and_lazy_queues(G_GNUC_UNUSED void **state)
{
    assert_mistakes(WITH_POLICY(V4, "", "'ha-mode': 'exactly', 'ha-params': 2"), "* RabbitMQ 4 has dropped *\n");
    assert_mistakes(WITH_POLICY(V3, "", "'ha-mode': 'exactly', 'ha-params': 2"), "");
    assert_mistakes(WITH_POLICY(V3, "", "'queue-mode': 'lazy'"), "* ignores since 3.12\n");
    assert_mistakes(WITH_POLICY("'rabbit_version': '3.11.2', ", "", "'queue-mode': 'lazy'"), "");
}

static void a_setting_in_the_wrong_place_or_type_is_a_mistake(G_GNUC_UNUSED void **state)
{
    assert_mistakes(WITH_POLICY(V4, "'message-ttl': 5", "'x-max-length': 5"),
                    "The policy 'p' has 'x-max-length', *\nThe argument 'message-ttl' of q has no effect\n");
    assert_mistakes(WITH_POLICY(V4, QUORUM ", 'x-max-priority': 5", "'overflow': 'reject-publish-dlx'"),
                    "* 'x-max-priority', which its type does not support\n* ignores 'reject-publish-dlx'*\n");
    assert_mistakes(WITH_POLICY(V4, QUORUM, "'dead-letter-strategy': 'at-least-once'"), "* ignores 'at-least-once'*\n");
    assert_mistakes(WITH_POLICY(V4, QUORUM, "'dead-letter-strategy': 'at-least-once', 'overflow': 'reject-publish'"),
                    "");
}

static void a_scenario_can_have_a_dead_end_too(G_GNUC_UNUSED void **state)
{
    static const char text[] = "queues: {q: {ttl: 1s, dead-letter: {exchange: x}}, dead: {}}\nexchanges: {x: {}}\n"
                               "bindings: [{exchange: x, queue: dead, routing-key: other}]\n"
                               "producers: {p: {queue: q, rate: 1/s}}\n";
    g_autoptr(GPtrArray) notes = NULL;
    struct scenario *scenario = scenario_load_bytes("s.yaml", text, strlen(text), NULL, &notes);
    g_autoptr(GPtrArray) mistakes = mistakes_find(scenario, NULL);
    scenario_free(scenario);
    assert_int_equal(mistakes->len, 1);
    assert_int_equal(((const struct mistake *)mistakes->pdata[0])->queue, 0);
}

static void a_durable_queue_needs_a_durable_exchange(G_GNUC_UNUSED void **state)
{
#define FED "'exchanges': [{'name': 'e', 'vhost': '/', 'durable': false}], 'bindings': [" BINDING("e", "k", "q") "]"
    assert_mistakes(V3 "'queues': [" QUEUE("q", QUORUM) "], " FED, "The exchange 'e' is not durable*\n");
    assert_mistakes(V3 "'queues': [{'name': 'q', 'vhost': '/', 'durable': false}], " FED, "");
}

static void a_policy_must_not_match_its_own_dead_letter_queue(G_GNUC_UNUSED void **state)
{
#define PARKS(queues, pattern, key)                                                                                    \
    V4 "'queues': [" queues "], 'exchanges': [" EXCHANGE("x", "fanout") "], 'bindings': [" BINDING(                    \
        "x", "", "q-parked") "], 'policies': [" POLICY("p", pattern, "'dead-letter-exchange': 'x'" key) "]"
#define BOTH(arguments) QUEUE("q", QUORUM) "," QUEUE("q-parked", arguments)
#define LOOP "The policy 'p' also matches its dead-letter queue 'q-parked'*\n"
    assert_mistakes(PARKS(BOTH(QUORUM), "q", ", 'dead-letter-routing-key': 'parked', 'delivery-limit': 1"), LOOP);
    assert_mistakes(PARKS(BOTH(""), "q", ""), LOOP);
    assert_mistakes(PARKS(BOTH(""), "^q$", ""), "");
    assert_mistakes(PARKS(BOTH("'x-dead-letter-exchange': '', 'x-dead-letter-routing-key': 'q'"), "q", ""), "");
    assert_mistakes(PARKS(QUEUE("q-parked", ""), "q", ""), ""); /* it retries on purpose */
}

static guint mistakes_in(const char *text)
{
    g_auto(audited_t) audited = audited_text(text);
    g_autoptr(GPtrArray) mistakes = mistakes_find(audited.scenario, audited.imported);
    for (guint i = 0; i < mistakes->len; i++)
        assert_int_equal(((const struct mistake *)mistakes->pdata[i])->kind, MISTAKE_REPLICAS);
    return mistakes->len;
}

static void one_replica_of_the_offsets_is_a_mistake_only_on_a_cluster(G_GNUC_UNUSED void **state)
{
#define KAFKA(brokers, offsets)                                                                                        \
    "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: shop}\n"                                      \
    "spec: {kafka: {version: 3.8.0, replicas: " brokers ", config: {offsets.topic.replication.factor: " offsets        \
    "}}}\n"
    assert_int_equal(mistakes_in(KAFKA("3", "1")), 1);
    assert_int_equal(mistakes_in(KAFKA("3", "3")), 0);
    assert_int_equal(mistakes_in(KAFKA("1", "1")), 0);
}

static void one_replica_of_a_consumer_is_a_mistake_only_in_a_replicated_stream(G_GNUC_UNUSED void **state)
{
#define NATS(stream, consumer)                                                                                         \
    "[{\"name\": \"S\", \"subjects\": [\"s\"], \"storage\": \"file\", \"retention\": \"workqueue\", "                  \
    "\"num_replicas\": " stream "},"                                                                                   \
    "{\"durable_name\": \"c\", \"ack_policy\": \"explicit\", \"deliver_policy\": \"all\", \"num_replicas\": " consumer \
    "}]"
    assert_int_equal(mistakes_in(NATS("3", "1")), 1);
    assert_int_equal(mistakes_in(NATS("3", "0")), 0);
    assert_int_equal(mistakes_in(NATS("1", "1")), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_dead_letter_keeps_the_key_of_its_binding),
        cmocka_unit_test(a_pattern_is_a_dead_end_only_if_none_of_its_keys_arrives),
        cmocka_unit_test(a_wildcard_is_no_pattern_in_a_direct_exchange),
        cmocka_unit_test(dead_letters_need_their_exchange_and_their_queue),
        cmocka_unit_test(dead_letters_follow_alternate_and_bound_exchanges),
        cmocka_unit_test(a_skipped_policy_is_a_mistake_only_if_the_queue_misses_a_setting),
        cmocka_unit_test(a_version_drops_mirrors_and_lazy_queues),
        cmocka_unit_test(a_setting_in_the_wrong_place_or_type_is_a_mistake),
        cmocka_unit_test(a_scenario_can_have_a_dead_end_too),
        cmocka_unit_test(a_durable_queue_needs_a_durable_exchange),
        cmocka_unit_test(a_policy_must_not_match_its_own_dead_letter_queue),
        cmocka_unit_test(one_replica_of_the_offsets_is_a_mistake_only_on_a_cluster),
        cmocka_unit_test(one_replica_of_a_consumer_is_a_mistake_only_in_a_replicated_stream),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
