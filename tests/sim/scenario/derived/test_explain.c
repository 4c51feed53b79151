/* The output of --explain is a scenario that is equal to the original. This is tested for the files in scenarios/ and
 * for random scenarios from the table of keys. */
#include "sim/scenario/keys/keys.h"
#include "sim/scenario/yaml/value.h"
#include "tests/sim/scenario/scenario_equal.h"

enum { PLANS = 400 };

/* Explains the scenario, loads the output and compares both. Explaining it again must give the same output. */
static void assert_explains_itself(const struct scenario *scenario)
{
    char *text = scenario_explain(scenario, scenario->seed);
    GPtrArray *problems;
    struct scenario *again = scenario_load_bytes(scenario->file, text, strlen(text), NULL, &problems);
    char *messages = problems_text(problems);
    if (!again)
        print_error("%s%s", text, messages);
    assert_non_null(again);
    assert_scenarios_equal(scenario, again);
    char *text_again = scenario_explain(again, again->seed);
    assert_string_equal(text, text_again);
    g_free(text_again);
    g_free(messages);
    g_free(text);
    scenario_free(again);
    g_ptr_array_unref(problems);
}

static unsigned folder_explains_itself(const char *folder)
{
    unsigned files = 0;
    GDir *names = g_dir_open(folder, 0, NULL);
    assert_non_null(names);
    for (const char *name = g_dir_read_name(names); name; name = g_dir_read_name(names)) {
        if (!g_str_has_suffix(name, ".yaml"))
            continue;
        char *file = g_build_filename(folder, name, NULL);
        GPtrArray *problems;
        bool io_error;
        GPtrArray *scenarios = scenario_load_all(file, NULL, &problems, &io_error);
        char *messages = problems_text(problems);
        assert_string_equal(messages, "");
        for (guint i = 0; i < scenarios->len; i++)
            assert_explains_itself(g_ptr_array_index(scenarios, i));
        g_ptr_array_unref(scenarios);
        g_free(messages);
        g_ptr_array_unref(problems);
        g_free(file);
        files++;
    }
    g_dir_close(names);
    return files;
}

static void every_example_explains_itself(void **state)
{
    (void)state;
    unsigned files = folder_explains_itself("scenarios") + folder_explains_itself("scenarios/theory") +
                     folder_explains_itself("scenarios/check") + folder_explains_itself("scenarios/start-here") +
                     folder_explains_itself("scenarios/questions") + folder_explains_itself("scenarios/profiles") +
                     folder_explains_itself("scenarios/real-bugs") + folder_explains_itself("scenarios/models");
    assert_true(files >= 9);
}

/* ---- scenarios drawn from the table ---- */

/* Valid until the next call. */
static const char *one_of(GRand *rand, const char *alternatives)
{
    static char chosen[160];
    char **all = g_strsplit(alternatives, "|", -1);
    guint count = g_strv_length(all);
    const char *word = all[(guint)g_rand_int_range(rand, 0, (gint32)count)];
    g_strlcpy(chosen, word, sizeof chosen);
    g_strfreev(all);
    return chosen;
}

static const char *drawn_value(GRand *rand, const struct key *key)
{
    switch (key->shape) {
    case KEY_TEXT:
        return one_of(rand, "plain|\"yes\"|\"a: b # c\"|'1:30'|\"tab\\there \\\"x\\\"\"");
    case KEY_BOOL:
        return one_of(rand, "true|false");
    case KEY_WORD:
        return one_of(rand, key->words);
    case KEY_COUNT:
        if (key->min > 1)
            return one_of(rand, "2|16");
        return key->zero && g_rand_boolean(rand) ? key->zero
                                                 : one_of(rand, key->name[0] == 'm'             ? "1|2|17"
                                                                : key->max > 0 && key->max < 99 ? "1|2"
                                                                                                : "1|2|99");
    case KEY_SHARE:
        return one_of(rand, key->max == 0 || key->max >= 987000 ? "0.0001%|1%|33.3333%|98.7%" : "0.0001%|1%|33.3333%");
    case KEY_SIZE:
        if (key->place == IN_DISK) /* above disk-free-limit */
            return one_of(rand, "unlimited|500GB");
        return one_of(rand, key->min > 1 ? "1000B|1.5KiB|3MB" : "1B|1000B|1024B|1.5KiB|3MB");
    case KEY_BANDWIDTH:
        return one_of(rand, "unlimited|1B/s|125MB/s|3GiB/s");
    case KEY_DURATION:
        if (key->place == IN_SIZES)
            return one_of(rand, "1us|10ms");
        if (key->max != 0 && key->max <= UINT64_C(900000000000))
            return key->zero && g_rand_boolean(rand) ? key->zero : one_of(rand, "1ms|1.000001s");
        return key->zero && g_rand_boolean(rand) ? key->zero
               : key->place == IN_MEASURES       ? one_of(rand, "1ms|1.000001s|90s") /* within the load phase */
                                                 : one_of(rand, "1ms|1.000001s|90s|2m|1.5h|1d");
    case KEY_RATE:
        return one_of(rand, "1/h|2.5/d");
    case KEY_RANGE:
        return one_of(rand, "1ns..1h|5ms|10ms..10.5ms");
    default:
        return one_of(rand,
                      "0s|7us|uniform(1ms..3ms)|exponential(2.5ms)|normal(5ms sd 1ms)|lognormal(median 1ms p99 8ms)|"
                      "pareto(1ms shape 1.5)|weibull(1ms shape 0.7)|empirical(service.csv)");
    }
}

static void draw_fields(GRand *rand, GString *out, enum key_place place, unsigned depth)
{
    uint8_t kind = 0; /* of a detector */
    for (const struct key *key = keys; key->name; key++) {
        bool bound = key->shape != KEY_OWN && key->shape != KEY_NAMED && key->shape != KEY_LIST;
        bool later_word = key->words && key->bytes == 0;
        bool decided_here = g_str_equal(key->name, "duration") || g_str_equal(key->name, "warm-up") ||
                            g_str_equal(key->name, "delivery-warm-up") ||
                            g_str_equal(key->name, "restarts") || g_str_equal(key->name, "replication") ||
                            g_str_equal(key->name, "election") || g_str_equal(key->name, "cluster") ||
                            g_str_equal(key->name, "ticks") || g_str_equal(key->name, "ship") ||
                            g_str_equal(key->name, "min-in-sync") || g_str_equal(key->name, "deliver-after") ||
                            g_str_equal(key->name, "fall-back-after") || g_str_equal(key->name, "dead-letter") ||
                            g_strcmp0(key->with, "quorum") == 0 || g_str_equal(key->name, "overflow") ||
                            g_strcmp0(key->with, "passive") == 0 || g_str_equal(key->name, "horizon") ||
                            g_str_equal(key->name, "failover") || g_str_equal(key->name, "controllers") ||
                            g_str_equal(key->name, "acks") || g_str_equal(key->name, "idempotent") ||
                            (key->place == IN_QUEUE && g_str_equal(key->name, "kind")) ||
                            g_str_equal(key->name, "write-to") || g_str_equal(key->name, "standby") ||
                            g_str_equal(key->name, "promotions") ||
                            g_str_equal(key->name, "consumer-type") || /* push needs the keys of a NATS profile */
                            g_str_equal(key->name, "model"); /* a journal has no consumers */
        if (key->place != place || !bound || later_word || decided_here ||
            (key->kinds != 0 && (key->kinds >> kind & 1) == 0) || g_rand_boolean(rand))
            continue;
        g_string_append_printf(out, "%*s%s:", (int)depth, "", key->name);
        if (key->shape != KEY_MAP) {
            const char *value = drawn_value(rand, key);
            if (kind == DETECTOR_LEARNED) /* it refuses other actions, and heartbeats that are too rare for its rate */
                value = g_str_equal(key->name, "action") ? "suspect" : key->shape == KEY_DURATION ? "90s" : value;
            g_string_append_printf(out, " %s\n", value);
            if (g_str_equal(key->name, "kind"))
                assert_null(value_word(value, key->words, &kind));
            continue;
        }
        gsize before = out->len;
        g_string_append_c(out, '\n');
        draw_fields(rand, out, key->inner, depth + 2);
        if (out->len == before + 1)
            g_string_insert(out, (gssize)before, " {}");
    }
}

/* Copies: one_of() keeps one text only. */
static char *drawn(GRand *rand, const char *alternatives)
{
    return g_strdup(one_of(rand, alternatives));
}

static void draw_fault(GRand *rand, GString *out)
{
    static const char times[] = "at: 1s|at: uniform(2s..3s)|every: exponential(9s)|every: 5s, from: 1s, until: 50s";
    static const char targets[] = "n1|all|random|2 random|[n2, n3]|primary of q|2 random backups of q|replicas of q|"
                                  "leader of q|majority of q|consumer c 1";
    static const char ends[] = "n1|n2|random|primary of q|backups of q|producer p 2|consumer c";
    static const char what[] = "power-off: %s|kill: %s, disk: wipe, restart: 1s|kill: %s, in-flight: drawn|"
                               "pause: %s, for: 2s|disconnect: %s|isolate: %s, for: 1s";
    static const char link[] = "cut: n3 <-> %s|cut: n3 -> %s, for: uniform(1s..2s)|degrade: %s -> all, loss: 2%|"
                               "degrade: %s <-> n3, latency: +empirical(service.csv)|"
                               "degrade: n3 -> %s, latency: uniform(1ms..2ms), loss: 1%, for: 1s";
    static const char groups[] = "stall: consumer c 1, for: 2s|slow-cpu: all, factor: 2.5|"
                                 "clock-jump: n2, by: -1.5h, for: 1s|clock-jump: all, by: +3ms|"
                                 "corrupt: n2, damage: end, record: last|disk-error: all, fails: writes, for: 1s|"
                                 "clock-drift: n1, factor: 0.9999|"
                                 "slow-disk: [n1, n3], factor: 0.125, for: 1s|stop: n2, restart: 1s|"
                                 "rolling-restart: all, how: power-off, gap: 3s, wait: in-sync|rolling-restart: n1|"
                                 "partition: [[n1, consumer c], [n3, n2]], for: 1s|"
                                 "partition: [primary of q, [producer p 1, backups of q, n1]]|"
                                 "partition: [[replicas of q], producer p, [all]], for: 3s";
    unsigned sort = (unsigned)g_rand_int_range(rand, 0, 3);
    char *time = drawn(rand, times), *fault = drawn(rand, sort == 0 ? what : sort == 1 ? link : groups);
    char *target = drawn(rand, sort == 1 ? ends : strstr(fault, "power") || strstr(fault, "wipe") ? "n1|all" : targets);
    char **parts = g_strsplit(fault, "%s", 2), *action = g_strjoinv(target, parts);
    g_string_append_printf(out, "  - {%s, %s}\n", time, action);
    g_strfreev(parts);
    g_free(action);
    g_free(target);
    g_free(fault);
    g_free(time);
}

#define REPLICATIONS                                                                                                   \
    "active|active\n    confirm-after: majority|active\n    replicas: 3\n    confirm-after: one|passive|"              \
    "fallback|active\n    nodes: [n3, n1, n2]|"                                                                        \
    "passive\n    ship: {delay: 5ms}|passive\n    confirm-after: one\n    catch-up: false\n    ship: {every: 1s}|"     \
    "passive\n    fall-back-after: 1s\n    overflow: reject-dead-letter\n    dead-letter: {exchange: \"\"}|"           \
    "passive\n    overflow: reject\n    dead-letter: {queue: q, strategy: at-least-once}|"                             \
    "passive\n    min-in-sync: 2\n    deliver-after: all|passive\n    failover: continue|"                             \
    "passive\n    election: {on-disconnect: uniform(1s..2s)}|passive\n    election: {on-suspect: uniform(7ms..8ms)}"

static char *drawn_scenario(GRand *rand)
{
    GString *out = g_string_new("warm-up: 1s\nduration: 100s\n");
    draw_fields(rand, out, IN_SCENARIO, 0);
    g_string_append(out, "cluster:\n  nodes: 3\n");
    draw_fields(rand, out, IN_CLUSTER, 2);
    g_string_append_printf(out, "queues:\n  q:\n    replication: %s\n", one_of(rand, REPLICATIONS));
    g_string_append(out, "    fsync: ");
    g_string_append_printf(out, "%s\n", one_of(rand, "each|group|never|{group: 3ms}|background|{background: 3m}"));
    draw_fields(rand, out, IN_QUEUE, 4);
    g_string_append(out, "  \"on\": {}\nproducers:\n  p:\n    count: 2\n    ");
    g_string_append_printf(out, "%s\n    ", one_of(rand, "queue: \"on\"|routing-key: \"on\"|routing-key: \"\""));
    g_string_append_printf(
        out, "%s\n", one_of(rand, "rate: 0.9/s|rate: 7/m|every: 5ms|every: normal(5ms sd 1ms)|arrivals: arrivals.csv"));
    GString *fields = g_string_new(NULL);
    draw_fields(rand, fields, IN_RETRY, 6);
    g_string_append_printf(out, fields->len > 0 ? "    retry:\n%s" : "%s", fields->str);
    g_string_free(fields, TRUE);
    g_string_append(out, "consumers:\n  c:\n    queue: q\n    connect: n1\n");
    g_string_append_printf(out, "    service: %s\n", drawn_value(rand, key_find(IN_CONSUMER, "service")));
    g_string_append_printf(out, "    prefetch: %s\n", drawn_value(rand, key_find(IN_CONSUMER, "prefetch")));
    g_string_append(out, "faults:\n");
    for (unsigned i = 0; i < 3; i++)
        draw_fault(rand, out);
    g_string_append_printf(out, "expect: {lost: %s, ", one_of(rand, "0|more than 2|1..3|<= 7"));
    g_string_append_printf(out, "completion.p99: {every-run: %s, mean: 2 +- 1%%}, all failover.recovery: < 9s}\n",
                           one_of(rand, "< 5ms|1.5ms..7s|at most 3h"));
    return g_string_free(out, FALSE);
}

static void every_drawn_scenario_explains_itself(void **state)
{
    (void)state;
    GRand *rand = g_rand_new_with_seed(77);
    for (unsigned i = 0; i < PLANS; i++) {
        char *text = drawn_scenario(rand);
        struct scenario *scenario = loaded(text);
        assert_explains_itself(scenario);
        scenario_free(scenario);
        g_free(text);
    }
    g_rand_free(rand);
}

/* ---- particular lines ---- */

static void assert_explained(const char *text, const char *line)
{
    struct scenario *scenario = loaded(text);
    char *explained = scenario_explain(scenario, scenario->seed);
    if (!strstr(explained, line))
        print_error("%s", explained);
    assert_non_null(strstr(explained, line));
    g_free(explained);
    assert_explains_itself(scenario);
    scenario_free(scenario);
}

static void names_that_yaml_would_retype_are_quoted(void **state)
{
    (void)state;
    static const char *const traps[] = {"on", "Yes",  "NO",  "1:30", "010", "1e3", "2026-01-01",
                                        "~x", "0x1f", "a b", "a: b", ".5",  "a,b"};
    for (size_t i = 0; i < G_N_ELEMENTS(traps); i++) {
        char *text =
            g_strdup_printf("queues: {'%s': {}}\nproducers: {web: {queue: '%s', rate: 1/s}}\n", traps[i], traps[i]);
        char *line = g_strdup_printf("    queue: \"%s\"\n", traps[i]);
        assert_explained(text, line);
        g_free(line);
        g_free(text);
    }
}

static void assert_fault_explained(const char *faults, const char *line)
{
    char *text = g_strconcat("cluster: {nodes: 3}\n" SMALLEST "consumers: {c: {queue: orders, count: 2}}\nfaults: [",
                             faults, "]\n", NULL);
    assert_explained(text, line);
    g_free(text);
}

static void random_faults_are_explained_as_written_and_not_as_their_parts(void **state)
{
    (void)state;
    assert_fault_explained("{chaos: {weights: {kill: 2}, swarm: true}}, {at: 1s, kill: n1}", "  - name: kill2\n");
    assert_fault_explained("{failures: {of: consumer c, mtbf: 1h}, from: 5s, until: 9s}",
                           "      mtbf: 1h\n      mttr: 1h\n      kind: kill\n");
    assert_fault_explained("{failures: {}}, {chaos: {}}", "      of: all\n");
}

static void a_queue_with_an_odd_name_is_quoted_in_selectors(void **state)
{
    (void)state;
    static const char text[] =
        "cluster: {nodes: [n1, \"on\", n3]}\n"
        "queues: {'a -> b': {replication: passive}}\nproducers: {web: {queue: 'a -> b', rate: 1/s}}\n"
        "faults:\n"
        "  - {at: 1s, cut: 'primary of \"a -> b\" <-> n1', for: 1s}\n"
        "  - {at: 1s, partition: [['primary of \"a -> b\"'], [n1, \"on\"]], for: 1s}\n"
        "  - {at: 1s, kill: 'random backups of \"a -> b\"'}\n"
        "  - {at: 1s, pause: \"on\"}\n";
    assert_explained(text, "    cut: \"primary of \\\"a -> b\\\" <-> n1\"\n");
    assert_explained(text, "    partition: [[\"primary of \\\"a -> b\\\"\"], [n1, \"on\"]]\n");
    assert_explained(text, "    kill: \"random backups of \\\"a -> b\\\"\"\n");
    assert_explained(text, "    pause: \"on\"\n");
}

static void a_closed_loop_says_once_how_much_is_in_flight(void **state)
{
    (void)state;
    assert_explained("queues: {orders: {}}\nproducers: {web: {queue: orders, closed-loop: {in-flight: 16}}}\n",
                     "    closed-loop:\n      in-flight: 16\n    messages:");
}

static void messages_per_ack_are_explained(void **state)
{
    (void)state;
    assert_explained(SMALLEST "consumers: {c: {queue: orders, ack-every: 7}}\n", "    ack-every: 7\n");
}

static void a_routing_key_is_explained_in_place_of_a_queue(void **state)
{
    (void)state;
    assert_explained("queues: {orders: {}}\nproducers: {web: {routing-key: 'a.*', rate: 1/s}}\n",
                     "    count: 1\n    routing-key: \"a.*\"\n");
}

static void a_check_is_explained_only_when_it_was_given(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(SMALLEST);
    char *text = scenario_explain(scenario, scenario->seed);
    assert_null(strstr(text, "\ncheck:"));
    g_free(text);
    scenario_free(scenario);
    assert_explained(SMALLEST "check: {messages: 3, properties: [fifo, durability]}\n",
                     "  properties: [fifo, durability]\n");
}

static void a_description_of_several_lines_survives(void **state)
{
    (void)state;
    assert_explained("description: |\n  one\n  \"two\" \\ three\n" SMALLEST,
                     "description: \"one\\u000A\\\"two\\\" \\\\ three\\u000A\"\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_example_explains_itself),
        cmocka_unit_test(every_drawn_scenario_explains_itself),
        cmocka_unit_test(names_that_yaml_would_retype_are_quoted),
        cmocka_unit_test(random_faults_are_explained_as_written_and_not_as_their_parts),
        cmocka_unit_test(a_queue_with_an_odd_name_is_quoted_in_selectors),
        cmocka_unit_test(a_closed_loop_says_once_how_much_is_in_flight),
        cmocka_unit_test(messages_per_ack_are_explained),
        cmocka_unit_test(a_routing_key_is_explained_in_place_of_a_queue),
        cmocka_unit_test(a_check_is_explained_only_when_it_was_given),
        cmocka_unit_test(a_description_of_several_lines_survives),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
