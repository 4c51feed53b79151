/* Loading clients, faults and expectations. */
#include "models/base/units.h"
#include "models/broker/broker.h"
#include "sim/run/faults/kinds.h"
#include "tests/sim/scenario/loaded.h"
#include "tests/support/assert_properties.h"

#define QUEUES "queues: {orders: {}, bills: {fsync: group}}\n"
#define CLIENTS                                                                                                        \
    "producers: {web: {queue: orders, rate: 200/s, count: 3}}\n"                                                       \
    "consumers: {worker: {queue: bills, count: 2}}\n"

static struct scenario *with_faults(const char *faults)
{
    char *text = g_strconcat(QUEUES CLIENTS "faults:\n", faults, NULL);
    struct scenario *scenario = loaded(text);
    g_free(text);
    return scenario;
}

static struct scenario *with_expectation(const char *expectation)
{
    char *text = g_strdup_printf(QUEUES CLIENTS "expect:\n  %s\n", expectation);
    struct scenario *scenario = loaded(text);
    assert_int_equal(scenario->expectation_count, 1);
    g_free(text);
    return scenario;
}

static void a_rate_is_a_poisson_process(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(QUEUES CLIENTS);
    assert_int_equal(scenario->producers[0].arrivals, ARRIVALS_POISSON);
    assert_int_equal(scenario->producers[0].interval.kind, VARIATE_EXPONENTIAL);
    assert_int_equal(scenario->producers[0].interval.a, 5 * NS_PER_MS);
    scenario_free(scenario);
}

static void a_routing_key_names_a_queue_that_need_not_exist(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded(QUEUES "producers: {a: {routing-key: bills, rate: 1/s}, b: {routing-key: bill, rate: 1/s}}\n");
    assert_int_equal(scenario->producers[0].queue, 1);
    assert_int_equal(scenario->producers[1].queue, SCENARIO_UNROUTABLE);
    scenario_free(scenario);
}

static void a_trace_brings_times_and_sizes(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(QUEUES "producers: {web: {queue: orders, arrivals: arrivals.csv}}\n");
    const struct scenario_producer *producer = &scenario->producers[0];
    assert_int_equal(producer->arrivals, ARRIVALS_TRACE);
    assert_int_equal(producer->trace_count, 3);
    assert_int_equal(producer->trace_ns[1], 5913000);
    assert_int_equal(producer->trace_ns[2], 5913457);
    assert_int_equal(producer->trace_size[1], 300);
    scenario_free(scenario);
}

static void an_empirical_distribution_is_sorted_and_shared(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded("network: {latency: empirical(service.csv)}\ncluster: {cpu: empirical(service.csv)}\n" SMALLEST);
    assert_int_equal(scenario->latency.kind, VARIATE_EMPIRICAL);
    assert_int_equal(scenario->latency.count, 3);
    assert_int_equal(scenario->latency.table[0], 250 * NS_PER_US);
    assert_int_equal(scenario->latency.table[2], 7 * NS_PER_MS);
    assert_ptr_equal(scenario->latency.table, scenario->cpu.table);
    scenario_free(scenario);
}

static void a_closed_loop_bounds_what_is_in_flight(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(QUEUES "producers: {web: {queue: orders, closed-loop: {in-flight: 16}}}\n");
    assert_int_equal(scenario->producers[0].arrivals, ARRIVALS_CLOSED_LOOP);
    assert_int_equal(scenario->producers[0].in_flight_max, 16);
    scenario_free(scenario);
}

static void group_alone_waits_a_millisecond(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(QUEUES CLIENTS);
    assert_int_equal(scenario->queues[1].fsync, FSYNC_GROUP);
    assert_int_equal(scenario->queues[1].fsync_interval_ns, NS_PER_MS);
    assert_int_equal(scenario->consumers[0].queue, 1);
    scenario_free(scenario);
}

static void a_background_fsync_runs_every_two_minutes(void **state)
{
    (void)state;
    static const char *const texts[] = {"background", "{background: 2m}", "{background: 5s}"};
    for (unsigned i = 0; i < 3; i++) {
        g_autofree char *text = g_strdup_printf("queues: {orders: {fsync: %s}}\n"
                                                "producers: {web: {queue: orders, rate: 1/s}}\n",
                                                texts[i]);
        struct scenario *scenario = loaded(text);
        assert_int_equal(scenario->queues[0].fsync, FSYNC_BACKGROUND);
        assert_int_equal(scenario->queues[0].fsync_interval_ns, (i < 2 ? 120 : 5) * NS_PER_S);
        scenario_free(scenario);
    }
}

static void a_consumer_that_dedupes_remembers_enough_unless_it_says_how_much(void **state)
{
    (void)state;
    static const struct {
        const char *written;
        uint32_t window;
    } cases[] = {{"", 0}, {", dedupe: {}", 100000}, {", dedupe: {window: 7}", 7}, {", dedupe: {window: 0}", 0}};
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        char *text = g_strdup_printf(SMALLEST "consumers: {worker: {queue: orders%s}}\n", cases[i].written);
        struct scenario *scenario = loaded(text);
        assert_int_equal(scenario->consumers[0].dedupe_window, cases[i].window);
        scenario_free(scenario);
        g_free(text);
    }
}

static void a_crash_says_what_dies_and_when_it_returns(void **state)
{
    (void)state;
    struct scenario *scenario = with_faults("  - {at: 10s, power-off: n1, restart: uniform(1s..2s)}\n"
                                            "  - {at: 20s, kill: all, in-flight: lost}\n");
    const struct scenario_fault *fault = scenario->faults;
    assert_ptr_equal(fault->kind, &fault_power_off);
    assert_true(fault->ends);
    assert_int_equal(fault->length.kind, VARIATE_UNIFORM);
    assert_int_equal(fault->target.kind, SELECT_NODES);
    assert_int_equal(fault->target.nodes, 1);
    assert_string_equal(fault->name, "power-off1");
    assert_int_equal(fault->place.line, 5);
    assert_int_equal(fault->place.column, 5);
    assert_false(fault[1].ends);
    assert_int_equal(fault[1].in_flight, IN_FLIGHT_LOST);
    assert_int_equal(fault[1].target.kind, SELECT_ALL_NODES);
    scenario_free(scenario);
}

static void a_recurring_fault_lasts_to_the_end_of_the_load_phase(void **state)
{
    (void)state;
    struct scenario *scenario = with_faults("  - {every: exponential(5s), pause: n1, for: 100ms}\n"
                                            "  - {every: 5s, from: 10s, until: 60s, disconnect: n1}\n");
    assert_true(scenario->faults[0].recurring);
    assert_int_equal(scenario->faults[0].from_ns, 0);
    assert_int_equal(scenario->faults[0].until_ns, 60 * NS_PER_S);
    assert_int_equal(scenario->faults[1].from_ns, 10 * NS_PER_S);
    scenario_free(scenario);
}

static void selectors_name_nodes_and_clients(void **state)
{
    (void)state;
    struct scenario *scenario =
        with_faults("  - {at: 1s, disconnect: producer web}\n  - {at: 1s, disconnect: consumer worker 2}\n"
                    "  - {at: 1s, disconnect: 1 random}\n  - {at: 1s, disconnect: [n1]}\n");
    assert_int_equal(scenario->faults[0].target.kind, SELECT_PRODUCER);
    assert_int_equal(scenario->faults[0].target.member, 0);
    assert_int_equal(scenario->faults[1].target.kind, SELECT_CONSUMER);
    assert_int_equal(scenario->faults[1].target.member, 2);
    assert_int_equal(scenario->faults[2].target.kind, SELECT_RANDOM_NODES);
    assert_int_equal(scenario->faults[2].target.count, 1);
    assert_int_equal(scenario->faults[3].target.kind, SELECT_NODES);
    scenario_free(scenario);
}

static void a_link_has_two_ends_and_perhaps_one_way(void **state)
{
    (void)state;
    struct scenario *scenario =
        with_faults("  - {at: 1s, cut: n1 <-> producer web 2, for: 1s}\n  - {at: 1s, cut: consumer worker -> n1}\n");
    assert_false(scenario->faults[0].one_way);
    assert_int_equal(scenario->faults[0].target.kind, SELECT_NODES);
    assert_int_equal(scenario->faults[0].other.kind, SELECT_PRODUCER);
    assert_int_equal(scenario->faults[0].other.member, 2);
    assert_true(scenario->faults[1].one_way);
    assert_int_equal(scenario->faults[1].target.kind, SELECT_CONSUMER);
    assert_false(scenario->faults[1].ends);
    scenario_free(scenario);
}

static void a_client_can_have_the_name_that_reports_give_it(void **state)
{
    (void)state;
    struct scenario *scenario = with_faults("  - {at: 1s, disconnect: producer web.2}\n");
    assert_int_equal(scenario->faults[0].target.kind, SELECT_PRODUCER);
    assert_int_equal(scenario->faults[0].target.member, 2);
    scenario_free(scenario);
}

static void short_names_stand_for_paths(void **state)
{
    (void)state;
    static const struct {
        const char *written, *path, *text;
    } cases[] = {
        {"lost: 0", "messages.lost", "lost = 0"},
        {"availability: at least 99.9%", "availability.publish.requests", "availability at least 99.9%"},
        {"max-outage: < 5s", "outage.publish.longest", "max-outage < 5s"},
        {"queues.orders.max-outage: < 5s", "queues.orders.outage.publish.longest", "queues.orders.max-outage < 5s"},
        {"queues.orders.latency.confirm.p99: 5ms", "queues.orders.latency.confirm.p99",
         "queues.orders.latency.confirm.p99 at most 5ms"},
        {"max_outage: < 5s", "outage.publish.longest", "max_outage < 5s"},
        {"confirm.p99: < 200ms", "latency.confirm.p99", "confirm.p99 < 200ms"},
        {"latency.confirm-during-faults.max: 1s..2s", "latency.confirm_during_faults.max",
         "latency.confirm-during-faults.max = 1s..2s"},
        {"availability.delivery.windowed.1m: above 0.5", "availability.delivery.windowed.1m",
         "availability.delivery.windowed.1m above 0.5"},
        {"queues.\"orders\".length-max: < 5", "queues.orders.length_max", "queues.\"orders\".length-max < 5"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct scenario *scenario = with_expectation(cases[i].written);
        assert_string_equal(scenario->expectations[0].path, cases[i].path);
        assert_string_equal(scenario->expectations[0].text, cases[i].text);
        scenario_free(scenario);
    }
}

static void conditions_are_numbers_as_in_the_result(void **state)
{
    (void)state;
    static const struct {
        const char *written;
        enum scenario_condition condition;
        double low, high;
    } cases[] = {
        {"lost: 0", CONDITION_EQUAL, 0, 0},
        {"lost: more than 2", CONDITION_MORE, 2, 0},
        {"lost: '> 2'", CONDITION_MORE, 2, 0},
        {"lost: at most 5", CONDITION_AT_MOST, 5, 0},
        {"lost: '>= 5'", CONDITION_AT_LEAST, 5, 0},
        {"lost: = 5", CONDITION_EQUAL, 5, 0},
        {"lost: less than 5", CONDITION_LESS, 5, 0},
        {"lost: above 5", CONDITION_MORE, 5, 0},
        {"lost: 2..3", CONDITION_BETWEEN, 2, 3},
        {"lost: 8 +- 2", CONDITION_NEAR, 8, 2},
        {"availability: at least 99.9%", CONDITION_AT_LEAST, 0.999, 0},
        {"availability: below 0.5", CONDITION_LESS, 0.5, 0},
        {"confirm.p99: <= 1.5ms", CONDITION_AT_MOST, 0.0015, 0},
        {"confirm.p99: 1ms..2s", CONDITION_BETWEEN, 0.001, 2},
        {"confirm.p99: 2s +- 500ms", CONDITION_NEAR, 2, 0.5},
        {"confirm.p99: 2 +- 25%", CONDITION_NEAR, 2, 0.5},
        {"throughput.offered: 200 +- 1.5", CONDITION_NEAR, 200, 1.5},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct scenario *scenario = with_expectation(cases[i].written);
        assert_int_equal(scenario->expectations[0].condition, cases[i].condition);
        assert_true(scenario->expectations[0].low == cases[i].low);
        assert_true(scenario->expectations[0].high == cases[i].high);
        scenario_free(scenario);
    }
}

static void a_value_alone_is_a_service_level_objective(void **state)
{
    (void)state;
    static const struct {
        const char *written;
        enum scenario_condition condition;
        const char *text;
    } cases[] = {
        {"availability: 99.9%", CONDITION_AT_LEAST, "availability at least 99.9%"},
        {"max-outage: 5s", CONDITION_AT_MOST, "max-outage at most 5s"},
        {"confirm.p99: {every-run: 200ms}", CONDITION_AT_MOST, "confirm.p99 at most 200ms"},
        {"all failover.recovery: 30s", CONDITION_AT_MOST, "all failover.recovery at most 30s"},
        {"count failover.recovery: 2", CONDITION_EQUAL, "count failover.recovery = 2"},
        {"lost: 0", CONDITION_EQUAL, "lost = 0"},
        {"confirm.p99: = 200ms", CONDITION_EQUAL, "confirm.p99 = 200ms"},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct scenario *scenario = with_expectation(cases[i].written);
        assert_int_equal(scenario->expectations[0].condition, cases[i].condition);
        assert_string_equal(scenario->expectations[0].text, cases[i].text);
        scenario_free(scenario);
    }
}

static void a_mapping_judges_every_run_or_their_mean(void **state)
{
    (void)state;
    struct scenario *scenario = with_expectation("latency.completion.mean: {mean: 2 +- 1%}");
    assert_int_equal(scenario->expectations[0].over, EXPECT_MEAN);
    assert_string_equal(scenario->expectations[0].text, "latency.completion.mean = 2 +- 1%, mean over runs");
    scenario_free(scenario);
    scenario = with_expectation("lost: {every-run: 0}");
    assert_int_equal(scenario->expectations[0].over, EXPECT_EVERY_RUN);
    scenario_free(scenario);
}

static void a_word_says_which_entries_of_a_list_are_judged(void **state)
{
    (void)state;
    static const struct {
        const char *written, *path, *text;
        enum scenario_expect_list list;
        double low;
    } cases[] = {
        {"all failover.recovery: < 5s", "failover.recovery", "all failover.recovery < 5s", EXPECT_ALL, 5},
        {"any failover.first-confirm: < 5ms", "failover.first_confirm", "any failover.first-confirm < 5ms", EXPECT_ANY,
         0.005},
        {"count failover: 2", "failover", "count failover = 2", EXPECT_COUNT, 2},
        {"count failover.elected: 2", "failover.elected", "count failover.elected = 2", EXPECT_COUNT, 2},
        {"count availability.publish.outages: at most 1", "availability.publish.outages",
         "count availability.publish.outages at most 1", EXPECT_COUNT, 1},
        {"lost: 3", "messages.lost", "lost = 3", EXPECT_VALUE, 3},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct scenario *scenario = with_expectation(cases[i].written);
        assert_string_equal(scenario->expectations[0].path, cases[i].path);
        assert_string_equal(scenario->expectations[0].text, cases[i].text);
        assert_int_equal(scenario->expectations[0].list, cases[i].list);
        assert_true(scenario->expectations[0].low == cases[i].low);
        scenario_free(scenario);
    }
}

static void a_cluster_is_judged_by_its_elections_and_copies(void **state)
{
    (void)state;
    static const char *const written[] = {
        "queues.orders.divergent_messages: 0", "queues.orders.in-sync-min: at least 2",
        "queues.orders.leader_changes: 1",     "two-primaries: 0s",
        "elections.held: at most 2",           "detector.mistakes: 0",
        "detector.detection_time.max: < 5s",   "cost.heartbeat_share: below 5%"};
    for (size_t i = 0; i < G_N_ELEMENTS(written); i++)
        scenario_free(with_expectation(written[i]));
}

static void a_check_names_its_properties_and_budget(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded(SMALLEST "check: {messages: 3, states: 20000000, properties: [durability, fifo]}\n");
    assert_int_equal(scenario->check.messages, 3);
    assert_int_equal(scenario->check.states_max, 20000000);
    assert_properties(scenario->check.properties, PROPERTIES(PROPERTY_DURABILITY, PROPERTY_FIFO));
    scenario_free(scenario);
}

static void a_check_has_fixed_bounds_or_rounds_or_no_bounds(void **state)
{
    (void)state;
    static const struct {
        const char *said;
        uint32_t faults, reorderings;
    } cases[] = {
        {"faults: 2, reorderings: 0", 2, 0},
        {"faults: unlimited, reorderings: unlimited", CHECK_UNLIMITED, CHECK_UNLIMITED},
        {"faults: in rounds, reorderings: 100", CHECK_IN_ROUNDS, 100},
        {"reorderings: in rounds, faults: 0", 0, CHECK_IN_ROUNDS},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        g_autofree char *text = g_strdup_printf(SMALLEST "check: {%s}\n", cases[i].said);
        struct scenario *scenario = loaded(text);
        assert_int_equal(scenario->check.faults, cases[i].faults);
        assert_int_equal(scenario->check.reorderings, cases[i].reorderings);
        scenario_free(scenario);
    }
}

static void a_check_limits_each_kind_of_fault_its_clients_and_its_time(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(SMALLEST "check: {kills: 1, power-offs: 2, disconnects: 0, restarts: any, "
                                                "timeouts: any, clients: all, for: 5m, states: unlimited}\n");
    assert_int_equal(scenario->check.kills, 1);
    assert_int_equal(scenario->check.power_offs, 2);
    assert_int_equal(scenario->check.disconnects, 0);
    assert_int_equal(scenario->check.restarts, CHECK_UNLIMITED);
    assert_int_equal(scenario->check.timeouts, CHECK_UNLIMITED);
    assert_int_equal(scenario->check.clients, CHECK_UNLIMITED);
    assert_int_equal(scenario->check.for_ns, 300 * NS_PER_S);
    assert_int_equal(scenario->check.states_max, UINT64_MAX);
    scenario_free(scenario);
}

static void a_check_may_be_of_the_nodes_alone(void **state)
{
    (void)state;
    struct scenario *scenario = loaded("cluster: {nodes: 3}\n"
                                       "queues: {orders: {replication: passive, replicas: 3}}\n"
                                       "producers: {web: {queue: orders, rate: 200/s}}\n"
                                       "check: {messages: 0}\n");
    assert_int_equal(scenario->check.messages, 0);
    scenario_free(scenario);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_rate_is_a_poisson_process),
        cmocka_unit_test(a_routing_key_names_a_queue_that_need_not_exist),
        cmocka_unit_test(a_trace_brings_times_and_sizes),
        cmocka_unit_test(an_empirical_distribution_is_sorted_and_shared),
        cmocka_unit_test(a_closed_loop_bounds_what_is_in_flight),
        cmocka_unit_test(group_alone_waits_a_millisecond),
        cmocka_unit_test(a_background_fsync_runs_every_two_minutes),
        cmocka_unit_test(a_consumer_that_dedupes_remembers_enough_unless_it_says_how_much),
        cmocka_unit_test(a_crash_says_what_dies_and_when_it_returns),
        cmocka_unit_test(a_recurring_fault_lasts_to_the_end_of_the_load_phase),
        cmocka_unit_test(selectors_name_nodes_and_clients),
        cmocka_unit_test(a_link_has_two_ends_and_perhaps_one_way),
        cmocka_unit_test(a_client_can_have_the_name_that_reports_give_it),
        cmocka_unit_test(short_names_stand_for_paths),
        cmocka_unit_test(conditions_are_numbers_as_in_the_result),
        cmocka_unit_test(a_value_alone_is_a_service_level_objective),
        cmocka_unit_test(a_mapping_judges_every_run_or_their_mean),
        cmocka_unit_test(a_word_says_which_entries_of_a_list_are_judged),
        cmocka_unit_test(a_cluster_is_judged_by_its_elections_and_copies),
        cmocka_unit_test(a_check_names_its_properties_and_budget),
        cmocka_unit_test(a_check_has_fixed_bounds_or_rounds_or_no_bounds),
        cmocka_unit_test(a_check_limits_each_kind_of_fault_its_clients_and_its_time),
        cmocka_unit_test(a_check_may_be_of_the_nodes_alone),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
