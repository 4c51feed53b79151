/* Loading zones: the placement of replicas and clients, latencies, and errors. */
#include "tests/sim/scenario/loaded.h"

#include "sim/scenario/zones.h"

#define CLIENTS "queues: {q: {}}\nproducers: {p: {queue: q, rate: 1/s}}\n"
#define THREE_ZONES "cluster: {nodes: 2, zones: [a, b, East]}\n" CLIENTS

static void assert_spread(const struct scenario *scenario, node_set replicas)
{
    for (uint32_t zone = 0; zone < scenario->zones->count; zone++)
        for (uint32_t other = 0; other < scenario->zones->count; other++) {
            node_set here = zone_nodes(scenario, zone), there = zone_nodes(scenario, other);
            assert_true((here & ~replicas) == 0 || bits_count(there & replicas) <= bits_count(here & replicas) + 1);
        }
}

static void replicas_and_leaders_are_spread_in_every_layout_of_five_nodes(void **state)
{
    (void)state;
    for (uint32_t layout = 0; layout < 3 * 3 * 3 * 3 * 3; layout++) {
        g_autoptr(GString) text = g_string_new("cluster: {nodes: 5, zones: {");
        for (uint32_t zone = 0; zone < 3; zone++) {
            g_string_append_printf(text, "z%u: [", zone);
            for (uint32_t node = 1, digits = layout; node <= 5; node++, digits /= 3)
                if (digits % 3 == zone)
                    g_string_append_printf(text, "n%u,", node);
            g_string_append(text, "],");
        }
        g_string_append(text, "}}\nqueues: {q: {kind: log, partitions: 5, replication: passive, replicas: 3}}\n"
                              "producers: {p: {queue: q, rate: 1/s}}\nconsumers: {c: {queue: q}}\n");
        struct scenario *scenario = loaded(text->str);
        uint32_t leaders = 0;
        for (uint32_t i = 0; i < 6; i++) { /* five partitions and the group's offsets */
            assert_int_equal(bits_count(scenario->queues[i].replicas), 3);
            assert_true(scenario->queues[i].replicas >> scenario->queues[i].first & 1);
            assert_spread(scenario, scenario->queues[i].replicas);
            leaders |= 1U << scenario->queues[i].first;
            assert_int_equal(bits_count(leaders), MIN(i + 1, 5));
            assert_spread(scenario, leaders);
        }
        scenario_free(scenario);
    }
}

static void clients_default_to_the_zones_with_brokers(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded(THREE_ZONES "consumers: {any: {queue: q, count: 4}, some: {queue: q, count: 4, zone: [b, East]}}\n");
    for (uint32_t member = 0; member < 4; member++) {
        assert_int_equal(zone_of_client(scenario, false, 0, member), member % 2);
        assert_int_equal(zone_of_client(scenario, false, 1, member), 1 + member % 2);
    }
    scenario_free(scenario);
}

static void a_variant_that_sets_a_pair_keeps_the_other_latencies(void **state)
{
    (void)state;
    const char *text = THREE_ZONES "network: {between-zones: 2ms}\n"
                                   "variants: {far: {network: {between-zones: {a -> East: 9ms}}}}\n";
    g_autoptr(GPtrArray) problems = NULL;
    g_autoptr(GPtrArray) all = scenario_load_all_bytes("zones.yaml", text, strlen(text), NULL, &problems);
    const struct scenario *far = all->pdata[1];
    assert_int_equal(far->zones->latency[0][2].a, 9000000);
    assert_int_equal(far->zones->latency[2][0].a, 2000000);
    assert_int_equal(far->zones->latency[0][1].a, 2000000);
}

static void each_error_has_its_line_and_a_fix(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"cluster: {zones: 17}\n" CLIENTS, "takes 1 to 16 zones"},
        {"cluster: {zones: [a, a]}\n" CLIENTS, "remove or rename it"},
        {"cluster: {zones: {a: [n2]}}\n" CLIENTS, "add it to 'cluster.nodes'"},
        {"cluster: {zones: {a: n1, b: n1}}\n" CLIENTS, "list each node once"},
        {"cluster: {nodes: 2, zones: {a: n1}}\n" CLIENTS, "n2 is in no zone"},
        {"network: {between-zones: 1ms}\n" CLIENTS, "add 'zones: 3'"},
        {"consumers: {c: {queue: q, zone: a}}\n" CLIENTS, "define it in 'cluster.zones'"},
        {"consumers: {c: {queue: q, zone: []}}\n" THREE_ZONES, "name a zone"},
        {"consumers: {c: {queue: q, connect: zone East}}\n" THREE_ZONES, "takes names of nodes"},
        {"network: {between-zones: {a-b: 1ms}}\n" THREE_ZONES, "write 'a <-> b'"},
        {"network: {between-zones: {a -> a: 1ms}}\n" THREE_ZONES, "set 'network.latency'"},
        {"network: {between-zones: {a <-> x: 1ms}}\n" THREE_ZONES, "choose from a, b, East"},
        {"faults: [{at: 1s, kill: zone x}]\n" THREE_ZONES, "choose from a, b, East"},
        {"faults: [{at: 1s, kill: [n2, zone a]}]\n" THREE_ZONES, "without brackets"},
        {"faults: [{at: 1s, kill: zone East}]\n" THREE_ZONES, "choose another zone"},
        {"faults: [{at: 1s, cut: zone a <-> zone a}]\n" THREE_ZONES, "the same zone"},
        {"faults: [{at: 1s, cut: '[] <-> n1'}]\n" THREE_ZONES, "at least one node"},
        {"faults: [{at: 1s, partition: [zone a, n1]}]\n" THREE_ZONES, "in two groups"},
        {"faults: [{failures: {of: zone a, together: false}}]\n" THREE_ZONES, "remove 'together'"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autoptr(GPtrArray) problems = NULL;
        assert_null(scenario_load_bytes("zones.yaml", cases[i][0], strlen(cases[i][0]), NULL, &problems));
        const struct scenario_problem *problem = problems->pdata[0];
        if (problems->len != 1 || problem->line != 1 || strstr(problem->message, cases[i][1]) == NULL)
            fail_msg("%s: %s", cases[i][0], problems_text(problems));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(replicas_and_leaders_are_spread_in_every_layout_of_five_nodes),
        cmocka_unit_test(clients_default_to_the_zones_with_brokers),
        cmocka_unit_test(a_variant_that_sets_a_pair_keeps_the_other_latencies),
        cmocka_unit_test(each_error_has_its_line_and_a_fix),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
