/* Loading clusters, replicated queues and their faults. */
#include "models/base/units.h"
#include "models/broker/broker.h"
#include "sim/run/faults/kinds.h"
#include "tests/sim/scenario/loaded.h"

#define CLIENTS                                                                                                        \
    "producers: {web: {queue: orders, rate: 200/s, count: 2}}\nconsumers: {worker: {queue: orders, count: 2}}\n"
#define THREE "cluster: {nodes: 3}\nqueues: {orders: {replication: passive}, bills: {replication: active}}\n" CLIENTS

static struct scenario *with_queue(const char *queue)
{
    char *text = g_strdup_printf("cluster: {nodes: 3}\nqueues: {orders: {%s}}\n" CLIENTS, queue);
    struct scenario *scenario = loaded(text);
    g_free(text);
    return scenario;
}

/* The only fault of the scenario. The caller frees the scenario. */
static struct scenario *with_fault(const char *fault)
{
    char *text = g_strdup_printf(THREE "faults: [{at: 1s, %s}]\n", fault);
    struct scenario *scenario = loaded(text);
    assert_int_equal(scenario->fault_count, 1);
    g_free(text);
    return scenario;
}

static void a_count_names_the_nodes(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE);
    assert_int_equal(scenario->node_count, 3);
    assert_string_equal(scenario->nodes[2].name, "n3");
    scenario_free(scenario);
}

static void detectors_wait_for_seconds_and_pause_minority_is_the_default(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE);
    assert_int_equal(scenario->detector.timeout_ns, 2 * NS_PER_S);
    assert_int_equal(scenario->client_detector.timeout_ns, 5 * NS_PER_S);
    assert_int_equal(scenario->partition_handling, PARTITION_PAUSE_MINORITY);
    scenario_free(scenario);
}

static void a_detector_waits_for_its_timeout_or_for_ever(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded("cluster: {nodes: 2, detector: {kind: heartbeat, timeout: 700ms}, partition-handling: "
               "ignore, client-detector: {timeout: never}}\nqueues: {orders: {}}\n" CLIENTS);
    assert_int_equal(scenario->detector.timeout_ns, 700 * NS_PER_MS);
    assert_int_equal(scenario->client_detector.timeout_ns, 0);
    assert_int_equal(scenario->partition_handling, PARTITION_IGNORE);
    scenario_free(scenario);
}

static void clients_use_any_node_if_the_nodes_forward(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE);
    assert_false(scenario->forwards);
    assert_int_equal(scenario->producers[0].first_node, 0);
    scenario_free(scenario);
    scenario = loaded("cluster: {nodes: 3, routing: forward}\nqueues: {orders: {replication: quorum}}\n" CLIENTS);
    assert_true(scenario->forwards);
    assert_int_equal(scenario->producers[0].first_node, SCENARIO_ANY_NODE);
    assert_int_equal(scenario->consumers[0].first_node, SCENARIO_ANY_NODE);
    scenario_free(scenario);
}

static void each_kind_of_detector_has_keys_with_defaults_of_its_own(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded("cluster: {nodes: 2, detector: {kind: phi, threshold: 12, acceptable-pause: 3s}, "
               "client-detector: {kind: freshness, interval: 1s}}\nqueues: {orders: {}}\n" CLIENTS);
    assert_int_equal(scenario->detector.kind, DETECTOR_PHI);
    assert_int_equal(scenario->detector.threshold, 12);
    assert_int_equal(scenario->detector.acceptable_pause_ns, 3 * NS_PER_S);
    assert_int_equal(scenario->detector.min_deviation_ns, 10 * NS_PER_MS);
    assert_int_equal(scenario->detector.interval_ns, 100 * NS_PER_MS);
    assert_int_equal(scenario->client_detector.kind, DETECTOR_FRESHNESS);
    assert_int_equal(scenario->client_detector.interval_ns, NS_PER_S);
    assert_int_equal(scenario->client_detector.alpha_ns, 100 * NS_PER_MS);
    assert_int_equal(scenario->client_detector.window, 1000);
    scenario_free(scenario);
    scenario = loaded("cluster: {detector: {kind: monitor}}\nqueues: {orders: {}}\n" CLIENTS);
    assert_int_equal(scenario->detector.kind, DETECTOR_MONITOR);
    assert_int_equal(scenario->detector.poll_ns, 5 * NS_PER_S);
    scenario_free(scenario);
}

static void a_replicated_queue_lies_on_all_nodes_and_is_safe(void **state)
{
    (void)state;
    struct scenario *scenario = with_queue("replication: passive");
    const struct scenario_queue *queue = &scenario->queues[0];
    assert_int_equal(queue->replication, REPLICATION_PASSIVE);
    assert_int_equal(queue->replicas, 7);
    assert_int_equal(queue->confirm_after, CONFIRM_AFTER_ALL);
    assert_int_equal(queue->ship_every_ns + queue->ship_delay_ns, 0);
    assert_true(queue->catch_up);
    scenario_free(scenario);
}

static void queues_take_turns_over_the_nodes(void **state)
{
    (void)state;
    struct scenario *scenario =
        loaded("cluster: {nodes: 3}\nqueues: {orders: {}, bills: {replication: passive, replicas: 2}, "
               "notes: {replication: active, replicas: 2}, more: {}}\n" CLIENTS);
    assert_int_equal(scenario->queues[0].first, 0);
    assert_int_equal(scenario->queues[0].replicas, 1);
    assert_int_equal(scenario->queues[1].first, 1);
    assert_int_equal(scenario->queues[1].replicas, 6);
    assert_int_equal(scenario->queues[2].first, 2);
    assert_int_equal(scenario->queues[2].replicas, 5);
    assert_int_equal(scenario->queues[3].first, 0);
    scenario_free(scenario);
}

static void a_passive_queue_says_who_has_a_message_before_its_confirm(void **state)
{
    (void)state;
    static const char *const words[] = {"primary", "one", "all"};
    for (uint8_t after = CONFIRM_AFTER_PRIMARY; after <= CONFIRM_AFTER_ALL; after++) {
        char *queue = g_strdup_printf("replication: passive, confirm-after: %s", words[after]);
        struct scenario *scenario = with_queue(queue);
        assert_int_equal(scenario->queues[0].confirm_after, after);
        scenario_free(scenario);
        g_free(queue);
    }
}

static void an_active_queue_counts_confirms_at_the_producer(void **state)
{
    (void)state;
    static const struct {
        const char *queue;
        uint32_t acks_needed;
    } cases[] = {
        {"replication: active", 2},
        {"replication: active, replicas: 2", 1},
        {"replication: active, confirm-after: all", 0},
        {"replication: active, confirm-after: one", 1},
        {"replication: active, confirm-after: majority", 2},
        {"replication: active, confirm-after: majority, replicas: 2", 2},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        struct scenario *scenario = with_queue(cases[i].queue);
        assert_int_equal(scenario->queues[0].replication, REPLICATION_ACTIVE);
        assert_int_equal(scenario->queues[0].acks_needed, cases[i].acks_needed);
        assert_false(scenario->queues[0].catch_up);
        scenario_free(scenario);
    }
}

static void backups_are_told_in_batches_or_late(void **state)
{
    (void)state;
    struct scenario *scenario = with_queue("replication: passive, ship: {every: 100ms}, catch-up: false");
    assert_int_equal(scenario->queues[0].ship_every_ns, 100 * NS_PER_MS);
    assert_false(scenario->queues[0].catch_up);
    scenario_free(scenario);
    scenario = with_queue("replication: passive, ship: {delay: 3ms}, recovery: passive");
    assert_int_equal(scenario->queues[0].ship_delay_ns, 3 * NS_PER_MS);
    scenario_free(scenario);
}

/* ---- faults ---- */

static void selectors_name_the_replicas_of_a_queue(void **state)
{
    (void)state;
    static const struct {
        const char *written;
        uint8_t kind;
        uint32_t count;
    } cases[] = {
        {"primary of bills", SELECT_PRIMARY, 0},         {"leader of bills", SELECT_PRIMARY, 0},
        {"backups of bills", SELECT_BACKUPS, 0},         {"all followers of bills", SELECT_BACKUPS, 0},
        {"random backups of bills", SELECT_BACKUPS, 1},  {"2 random followers of bills", SELECT_BACKUPS, 2},
        {"1 backups of bills", SELECT_BACKUPS, 1},       {"replicas of bills", SELECT_REPLICAS, 0},
        {"3 replicas of \"bills\"", SELECT_REPLICAS, 3}, {"minority of bills", SELECT_REPLICAS, 1},
        {"majority of bills", SELECT_REPLICAS, 2},
    };
    for (size_t i = 0; i < G_N_ELEMENTS(cases); i++) {
        char *fault = g_strdup_printf("kill: %s", cases[i].written);
        struct scenario *scenario = with_fault(fault);
        assert_int_equal(scenario->faults[0].target.kind, cases[i].kind);
        assert_int_equal(scenario->faults[0].target.count, cases[i].count);
        assert_int_equal(scenario->faults[0].target.queue, 1);
        scenario_free(scenario);
        g_free(fault);
    }
}

static void a_crash_may_lose_the_disk(void **state)
{
    (void)state;
    struct scenario *scenario = with_fault("kill: n2, disk: wipe, restart: 1s");
    assert_true(scenario->faults[0].wipe);
    assert_ptr_equal(scenario->faults[0].kind, &fault_kill);
    scenario_free(scenario);
}

static void a_consumer_crashes_and_stalls(void **state)
{
    (void)state;
    struct scenario *scenario = with_fault("kill: consumer worker 2, restart: 1s");
    assert_ptr_equal(scenario->faults[0].kind, &fault_kill);
    assert_int_equal(scenario->faults[0].target.member, 2);
    scenario_free(scenario);
    scenario = with_fault("stall: consumer worker, for: 3s");
    assert_ptr_equal(scenario->faults[0].kind, &fault_stall);
    assert_int_equal(scenario->faults[0].length.a, 3 * NS_PER_S);
    scenario_free(scenario);
}

static void a_partition_has_groups_of_nodes_and_clients(void **state)
{
    (void)state;
    struct scenario *scenario = with_fault("partition: [[n1, producer web 2, n3], n2, [backups of orders]], for: 2s");
    const struct scenario_fault *fault = &scenario->faults[0];
    assert_int_equal(fault->group_count, 3);
    assert_int_equal(fault->groups[0].count, 2);
    assert_int_equal(fault->groups[0].members[0].nodes, 5);
    assert_int_equal(fault->groups[0].members[1].kind, SELECT_PRODUCER);
    assert_int_equal(fault->groups[0].members[1].member, 2);
    assert_int_equal(fault->groups[1].members[0].nodes, 2);
    assert_int_equal(fault->groups[2].members[0].kind, SELECT_BACKUPS);
    assert_true(fault->ends);
    scenario_free(scenario);
}

static void a_degraded_link_adds_to_the_latency_or_replaces_it(void **state)
{
    (void)state;
    struct scenario *scenario = with_fault("degrade: n1 -> primary of orders, latency: +40ms");
    assert_ptr_equal(scenario->faults[0].kind, &fault_degrade);
    assert_true(scenario->faults[0].one_way);
    assert_true(scenario->faults[0].latency.given);
    assert_true(scenario->faults[0].latency.adds);
    assert_int_equal(scenario->faults[0].latency.by.a, 40 * NS_PER_MS);
    assert_int_equal(scenario->faults[0].loss_ppm, 0);
    scenario_free(scenario);
    scenario = with_fault("degrade: n1 <-> all, latency: uniform(1ms..2ms), loss: 5%");
    assert_false(scenario->faults[0].one_way);
    assert_false(scenario->faults[0].latency.adds);
    assert_int_equal(scenario->faults[0].latency.by.kind, VARIATE_UNIFORM);
    assert_int_equal(scenario->faults[0].loss_ppm, 50000);
    assert_int_equal(scenario->faults[0].other.kind, SELECT_ALL_NODES);
    scenario_free(scenario);
    scenario = with_fault("degrade: n1 <-> n2, loss: 5%");
    assert_false(scenario->faults[0].latency.given);
    scenario_free(scenario);
}

static void nodes_may_be_isolated(void **state)
{
    (void)state;
    struct scenario *scenario = with_fault("isolate: random, for: 1s");
    assert_ptr_equal(scenario->faults[0].kind, &fault_isolate);
    assert_int_equal(scenario->faults[0].target.kind, SELECT_RANDOM_NODES);
    scenario_free(scenario);
}

static void a_check_bounds_its_suspicions(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE "check: {suspicions: 2}\n");
    assert_int_equal(scenario->check.suspicions, 2);
    scenario_free(scenario);
    scenario = loaded(THREE "check: {}\n");
    assert_int_equal(scenario->check.suspicions, CHECK_UNLIMITED);
    scenario_free(scenario);
}

static void a_check_may_let_the_detectors_tick(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE "check: {ticks: 4}\n");
    assert_int_equal(scenario->check.ticks, 4);
    scenario_free(scenario);
    scenario = loaded(THREE "check: {}\n");
    assert_int_equal(scenario->check.ticks, 0);
    scenario_free(scenario);
}

static void nobody_ticks_where_no_nodes_talk_or_no_detector_watches(void **state)
{
    (void)state;
    assert_problems("queues: {q: {}}\nproducers: {p: {queue: q, rate: 1/s}}\ncheck: {ticks: 1}\n",
                    "3:16: 'ticks' needs a queue with 'replication: passive', and a timeout in cluster.detector\n");
    assert_problems("cluster: {nodes: 3, detector: {timeout: never}}\nqueues: {q: {replication: passive}}\n"
                    "producers: {p: {queue: q, rate: 1/s}}\ncheck: {ticks: 1}\n",
                    "4:16: 'ticks' needs a queue with 'replication: passive', and a timeout in cluster.detector\n");
}

static void nodes_connect_again_as_often_as_they_like_unless_a_check_bounds_it(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE "check: {}\n");
    assert_int_equal(scenario->check.reconnects, CHECK_UNLIMITED);
    scenario_free(scenario);
    scenario = loaded(THREE "check: {reconnects: any}\n");
    assert_int_equal(scenario->check.reconnects, CHECK_UNLIMITED);
    scenario_free(scenario);
    scenario = loaded(THREE "check: {reconnects: 0}\n");
    assert_int_equal(scenario->check.reconnects, 0);
    scenario_free(scenario);
    assert_problems(THREE "check: {reconnects: 101}\n", "5:21: 'reconnects' must be at most 100, or any\n");
}

static void a_check_begins_when_all_is_settled_or_with_the_first_boot(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE "check: {from: settled}\n");
    assert_int_equal(scenario->check.from, CHECK_FROM_SETTLED);
    scenario_free(scenario);
    scenario = loaded(THREE "check: {from: boot}\n");
    assert_int_equal(scenario->check.from, CHECK_FROM_BOOT);
    scenario_free(scenario);
    assert_problems(THREE "check: {from: start}\n",
                    "5:15: 'from' must be 'settled', 'boot', or a time in the run such as 12s\n");
}

static void a_check_begins_with_the_state_of_the_run_at_a_time(void **state)
{
    (void)state;
    struct scenario *scenario = loaded(THREE "check: {from: 12s}\n");
    assert_int_equal(scenario->check.from, CHECK_FROM_RUN);
    assert_int_equal(scenario->check.from_ns, 12 * NS_PER_S);
    scenario_free(scenario);
    assert_problems(THREE "check: {from: 61s}\n", "5:15: 'from' is after the end of the load phase\n");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_count_names_the_nodes),
        cmocka_unit_test(detectors_wait_for_seconds_and_pause_minority_is_the_default),
        cmocka_unit_test(a_detector_waits_for_its_timeout_or_for_ever),
        cmocka_unit_test(clients_use_any_node_if_the_nodes_forward),
        cmocka_unit_test(each_kind_of_detector_has_keys_with_defaults_of_its_own),
        cmocka_unit_test(a_replicated_queue_lies_on_all_nodes_and_is_safe),
        cmocka_unit_test(queues_take_turns_over_the_nodes),
        cmocka_unit_test(a_passive_queue_says_who_has_a_message_before_its_confirm),
        cmocka_unit_test(an_active_queue_counts_confirms_at_the_producer),
        cmocka_unit_test(backups_are_told_in_batches_or_late),
        cmocka_unit_test(selectors_name_the_replicas_of_a_queue),
        cmocka_unit_test(a_crash_may_lose_the_disk),
        cmocka_unit_test(a_consumer_crashes_and_stalls),
        cmocka_unit_test(a_partition_has_groups_of_nodes_and_clients),
        cmocka_unit_test(a_degraded_link_adds_to_the_latency_or_replaces_it),
        cmocka_unit_test(nodes_may_be_isolated),
        cmocka_unit_test(a_check_bounds_its_suspicions),
        cmocka_unit_test(a_check_may_let_the_detectors_tick),
        cmocka_unit_test(nobody_ticks_where_no_nodes_talk_or_no_detector_watches),
        cmocka_unit_test(nodes_connect_again_as_often_as_they_like_unless_a_check_bounds_it),
        cmocka_unit_test(a_check_begins_when_all_is_settled_or_with_the_first_boot),
        cmocka_unit_test(a_check_begins_with_the_state_of_the_run_at_a_time),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
