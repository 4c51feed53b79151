/* Short histories of replicated queues with known losses, leaders, failover times and divergent messages. */
#include <math.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>
#include <cmocka.h>

#include "analysis/measures/measures.h"
#include "models/base/units.h"
#include "sim/run/faults/kinds.h"

enum { N1, N2, N3, NODES, PRODUCER = NODES, CONSUMER, ALL = 7 };
enum { CRASH, STALL, CUT, PAUSE, DISCONNECT, DEGRADE, FAULTS };

static struct scenario_queue queues[] = {{.name = (char[]){"orders"}, .durable = true, .replicas = ALL}};
static struct scenario_producer producers[] = {{.name = (char[]){"web"}, .count = 1, .confirms = true}};
static struct scenario_consumer consumers[] = {{.name = (char[]){"worker"}, .count = 1}};
static struct scenario_fault faults[FAULTS] = {
    {.name = (char[]){"kill"}, .kind = &fault_kill},
    {.name = (char[]){"hold"}, .kind = &fault_stall, .target = {.kind = SELECT_CONSUMER}},
    {.name = (char[]){"split"}, .kind = &fault_partition},
    {.name = (char[]){"freeze"}, .kind = &fault_pause},
    {.name = (char[]){"reset"}, .kind = &fault_disconnect},
    {.name = (char[]){"slow"}, .kind = &fault_degrade},
};
static struct scenario scenario = {.duration_ns = 10 * NS_PER_S,
                                 .window_ns = NS_PER_S,
                                 .deadline_ns = NS_PER_S,
                                 .threshold_ppm = 990000,
                                 .detector.timeout_ns = NS_PER_S,
                                 .queues = queues,
                                 .queue_count = 1,
                                 .producers = producers,
                                 .producer_count = 1,
                                 .consumers = consumers,
                                 .consumer_count = 1,
                                 .faults = faults,
                                 .fault_count = FAULTS};

struct tale {
    struct recorder *recorder;
    struct measures *measures;
};

static int begin(void **state, enum replication replication)
{
    static struct tale tale;
    queues[0].replication = (uint8_t)replication;
    tale = (struct tale){.recorder = recorder_new(&scenario, NODES, 2)};
    *state = &tale;
    return 0;
}

static int begin_passive(void **state)
{
    return begin(state, REPLICATION_PASSIVE);
}

/* Its clients can use any node. */
static int begin_quorum(void **state)
{
    queues[0].quorum = scenario.forwards = true;
    return begin(state, REPLICATION_PASSIVE);
}

static int begin_active(void **state)
{
    return begin(state, REPLICATION_ACTIVE);
}

static int finish(void **state)
{
    struct tale *tale = *state;
    measures_free(tale->measures);
    recorder_free(tale->recorder);
    queues[0].quorum = scenario.forwards = false;
    return 0;
}

static void observe(struct tale *tale, int64_t time_ms, struct observation seen)
{
    struct history_event event = {.time_ns = time_ms * NS_PER_MS, .kind = HISTORY_OBSERVED, .observation = &seen};
    recorder_sink(tale->recorder, &event);
}

static void role(struct tale *tale, int64_t time_ms, uint16_t node, enum broker_role taken, uint64_t epoch,
                 uint64_t in_sync)
{
    observe(tale, time_ms,
            (struct observation){
                .kind = OBSERVE_ROLE, .actor = node, .value = taken, .tag = epoch, .position = in_sync});
}

static void node(struct tale *tale, int64_t time_ms, uint16_t actor, enum observation_kind kind, uint64_t sequence,
                 uint64_t position)
{
    observe(tale, time_ms,
            (struct observation){.kind = (uint8_t)kind,
                                 .actor = actor,
                                 .position = position,
                                 .message = {.producer = PRODUCER, .sequence = sequence}});
}

static void answer(struct tale *tale, int64_t time_ms, uint64_t sequence, uint16_t by)
{
    observe(tale, time_ms,
            (struct observation){.kind = OBSERVE_ANSWERED,
                                 .actor = PRODUCER,
                                 .connection = (uint16_t)(2 * by),
                                 .message = {.producer = PRODUCER, .sequence = sequence}});
}

/* The message is attempted, appended by these nodes (each record ends at sequence x 100) and confirmed by the first of
 * them. */
static void publish(struct tale *tale, int64_t time_ms, uint64_t sequence, uint32_t nodes)
{
    node(tale, time_ms, PRODUCER, OBSERVE_ATTEMPTED, sequence, 0);
    for (uint16_t at = 0; at < NODES; at++)
        if ((nodes >> at & 1) != 0)
            node(tale, time_ms, at, OBSERVE_APPENDED, sequence, sequence * 100);
    answer(tale, time_ms, sequence, (uint16_t)__builtin_ctz(nodes));
}

/* A fault of the link between two actors. For a fault of a single actor, `other` is the same actor. */
static void fault_between(struct tale *tale, int64_t time_ms, enum history_kind kind, uint32_t which, uint32_t actor,
                          uint32_t other)
{
    struct history_event event = {
        .time_ns = time_ms * NS_PER_MS, .kind = kind, .fault = which, .actor = actor, .value = other};
    recorder_sink(tale->recorder, &event);
}

static void fault(struct tale *tale, int64_t time_ms, enum history_kind kind, uint32_t which, uint32_t actor)
{
    fault_between(tale, time_ms, kind, which, actor, actor);
}

/* All links between the node and other nodes are cut, or are restored. */
static void isolated(struct tale *tale, int64_t time_ms, enum history_kind kind, uint32_t node)
{
    for (uint32_t other = 0; other < NODES; other++)
        if (other != node)
            fault_between(tale, time_ms, kind, CUT, node, other);
}

static void gave_up(struct tale *tale, int64_t time_ms, uint32_t watcher, uint32_t suspect)
{
    struct history_event event = {
        .time_ns = time_ms * NS_PER_MS, .kind = HISTORY_GAVE_UP, .actor = watcher, .value = suspect};
    recorder_sink(tale->recorder, &event);
}

static void connected(struct tale *tale, int64_t time_ms, uint32_t watcher, uint32_t peer)
{
    struct history_event event = {
        .time_ns = time_ms * NS_PER_MS, .kind = HISTORY_CONNECTED, .actor = watcher, .value = peer};
    recorder_sink(tale->recorder, &event);
}

static const struct measures *measures(struct tale *tale)
{
    struct history_totals totals = {.simulated_ns = 10 * NS_PER_S, .frames = 200, .heartbeats = 50};
    struct history_event event = {.time_ns = 10 * NS_PER_S, .kind = HISTORY_PHASE, .value = PHASE_END};
    if (tale->measures == NULL) {
        recorder_sink(tale->recorder, &event);
        tale->measures = recorder_measures(tale->recorder, &totals);
    }
    return tale->measures;
}

static double value(struct tale *tale, const char *path)
{
    const struct measure *measure = measures_find(measures(tale), path);
    assert_non_null(measure);
    return measure->unit == MEASURE_NULL ? NAN : measure->value;
}

/* Of the first failover. */
static double failover_value(struct tale *tale, const char *path)
{
    return g_array_index(measures_list(measures(tale), path)->values, double, 0);
}

static void assert_near(double is, double wanted)
{
    if (!(fabs(is - wanted) < 1e-9))
        fail_msg("%.9g is not %.9g", is, wanted);
}

/* n1 is the leader and crashes at 5 s with its last messages. n2 is the leader from 5.3 s on, in epoch 2. */
static void fail_over(struct tale *tale)
{
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    publish(tale, 1000, 1, ALL);
    publish(tale, 4900, 2, 1u << N1);
    node(tale, 5000, N1, OBSERVE_CRASHED, 0, 1000);
    fault(tale, 5000, HISTORY_FAULT_BEGINS, CRASH, N1);
    role(tale, 5200, N2, ROLE_CANDIDATE, 2, ALL);
    role(tale, 5300, N2, ROLE_PRIMARY, 2, 1u << N2 | 1u << N3);
}

static void what_only_the_old_primary_has_is_lost_though_its_disk_still_holds_it(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    assert_near(value(tale, "messages.lost"), 1);
    assert_near(value(tale, "messages.kept"), 1);
}

static void what_a_copy_takes_from_a_returning_replica_is_held_there_no_longer(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    node(tale, 7000, N1, OBSERVE_RECOVERED, 2, 200);
    role(tale, 8000, N2, ROLE_PRIMARY, 2, ALL);
    node(tale, 8001, N1, OBSERVE_DISCARDED, 2, 0);
    assert_near(value(tale, "messages.lost"), 1);
}

static void who_gives_up_one_of_two_copies_still_holds_the_message(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, 1u << N1);
    publish(tale, 100, 1, 1u << N1);
    node(tale, 101, N1, OBSERVE_APPENDED, 1, 900);
    node(tale, 102, N1, OBSERVE_DISCARDED, 1, 0);
    assert_near(value(tale, "messages.lost"), 0);
    assert_near(value(tale, "messages.kept"), 1);
}

static void copies_are_counted_anew_after_a_crash(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, 1u << N1);
    publish(tale, 100, 1, 1u << N1);
    node(tale, 101, N1, OBSERVE_APPENDED, 1, 900);
    node(tale, 200, N1, OBSERVE_CRASHED, 0, 1000);
    node(tale, 300, N1, OBSERVE_RECOVERED, 1, 100);
    node(tale, 301, N1, OBSERVE_DISCARDED, 1, 0);
    assert_near(value(tale, "messages.lost"), 1);
}

static void each_node_loses_by_its_own_log(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    publish(tale, 100, 1, 1u << N1);
    node(tale, 101, N2, OBSERVE_APPENDED, 1, 900); /* its log is longer */
    node(tale, 200, N1, OBSERVE_CRASHED, 0, 50);
    node(tale, 201, N2, OBSERVE_CRASHED, 0, 900);
    assert_near(value(tale, "messages.kept"), 1);
}

static void what_a_boot_does_not_bring_back_is_held_no_longer(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, 1u << N1);
    for (uint64_t sequence = 1; sequence <= 2; sequence++)
        publish(tale, 100, sequence, 1u << N1);
    node(tale, 200, N1, OBSERVE_CRASHED, 0, 1000);
    node(tale, 300, N1, OBSERVE_RECOVERED, 1, 100);
    node(tale, 301, N1, OBSERVE_RECOVERY_DONE, 0, 1000);
    assert_near(value(tale, "messages.kept"), 1);
    assert_near(value(tale, "messages.lost"), 1);
}

static void a_failover_is_told_from_its_fault_to_all_in_sync(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    publish(tale, 6000, 3, 1u << N2 | 1u << N3);
    fault(tale, 8900, HISTORY_FAULT_ENDS, CRASH, N1);
    role(tale, 9000, N2, ROLE_PRIMARY, 2, ALL);
    assert_int_equal(measures(tale)->failovers->len, 1);
    const struct failover *failover = &g_array_index(measures(tale)->failovers, struct failover, 0);
    assert_string_equal(failover->fault, "kill");
    assert_int_equal(failover->at_ns, 5 * NS_PER_S);
    assert_near(failover_value(tale, "failover.detected"), 0.2);
    assert_near(failover_value(tale, "failover.elected"), 0.3);
    assert_near(failover_value(tale, "failover.first_confirm"), 1.0);
    assert_near(failover_value(tale, "failover.recovery"), 4.0);
    assert_near(value(tale, "queues.orders.leader_changes"), 1);
    assert_near(value(tale, "queues.orders.in_sync_min"), 2);
    assert_near(value(tale, "elections.held"), 1);
    assert_near(value(tale, "elections.split"), 0);
}

static void what_an_old_primary_goes_on_confirming_is_no_confirm_of_the_new_one(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    publish(tale, 5400, 3, 1u << N1);
    publish(tale, 7000, 4, 1u << N2 | 1u << N3);
    assert_near(failover_value(tale, "failover.first_confirm"), 2.0);
}

/* All replicas of a quorum queue always count as in sync. */
static void a_failover_of_a_quorum_queue_ends_when_all_replicas_follow(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    role(tale, 5310, N2, ROLE_PRIMARY, 2, ALL);
    role(tale, 5320, N3, ROLE_BACKUP, 2, ALL);
    publish(tale, 6000, 3, 1u << N3); /* a follower forwards the message */
    fault(tale, 8900, HISTORY_FAULT_ENDS, CRASH, N1);
    role(tale, 9000, N1, ROLE_BACKUP, 2, ALL);
    assert_near(failover_value(tale, "failover.first_confirm"), 1.0);
    assert_near(failover_value(tale, "failover.recovery"), 4.0);
}

static void a_fault_after_the_load_makes_no_run_of_minutes_out_of_one_of_seconds(void **state)
{
    struct tale *tale = *state;
    publish(tale, 500, 1, ALL);
    fault(tale, 90000, HISTORY_FAULT_BEGINS, CRASH, N1);
    assert_near(value(tale, "availability.publish.windowed.1s"), 1);
    assert_true(isnan(value(tale, "availability.publish.windowed.1m")));
}

static void a_failover_that_did_not_come_to_its_end_says_never(void **state)
{
    struct tale *tale = *state;
    fail_over(tale);
    const GArray *recovery = measures_list(measures(tale), "failover.recovery")->values;
    assert_int_equal(recovery->len, 1);
    assert_true(isinf(g_array_index(recovery, double, 0)));
}

static void a_partition_explains_a_failover_of_a_primary_that_nothing_else_hit(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N3);
    fault_between(tale, 2000, HISTORY_FAULT_BEGINS, CUT, N2, N1);
    role(tale, 4000, N2, ROLE_PRIMARY, 2, ALL);
    const struct failover *failover = &g_array_index(measures(tale)->failovers, struct failover, 0);
    assert_string_equal(failover->fault, "split");
    assert_int_equal(failover->at_ns, 2 * NS_PER_S);
}

static void a_fault_explains_one_failover_of_a_queue(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault_between(tale, 1000, HISTORY_FAULT_BEGINS, CUT, N2, N3);
    isolated(tale, 2000, HISTORY_FAULT_BEGINS, N1);
    role(tale, 4000, N2, ROLE_PRIMARY, 2, 1u << N2 | 1u << N3);
    role(tale, 6000, N3, ROLE_PRIMARY, 3, 1u << N2 | 1u << N3); /* nothing has happened since n2 became leader */
    assert_int_equal(measures(tale)->failovers->len, 1);
    assert_near(value(tale, "queues.orders.leader_changes"), 2);
    assert_near(value(tale, "elections.held"), 2);
}

static void an_old_primary_that_still_believes_in_itself_changes_no_leader(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    role(tale, 1000, N2, ROLE_PRIMARY, 2, 1u << N2 | 1u << N3);
    role(tale, 2000, N1, ROLE_PRIMARY, 1, 1u << N1);
    assert_near(value(tale, "queues.orders.leader_changes"), 1);
    assert_near(value(tale, "queues.orders.in_sync_min"), 2);
}

static void a_candidate_that_steps_back_has_split_an_election(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    role(tale, 100, N2, ROLE_CANDIDATE, 2, ALL);
    role(tale, 200, N2, ROLE_SEEKING, 2, ALL);
    role(tale, 300, N3, ROLE_CANDIDATE, 3, ALL);
    node(tale, 400, N3, OBSERVE_CRASHED, 0, 0);
    assert_near(value(tale, "elections.split"), 2);
    assert_near(value(tale, "elections.held"), 0);
}

static void two_primaries_count_while_both_lead(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    role(tale, 2000, N2, ROLE_PRIMARY, 2, 6);
    role(tale, 3500, N1, ROLE_SEEKING, 1, ALL);
    assert_near(value(tale, "two_primaries"), 1.5);
}

static void assert_service(struct tale *tale, double up, double no_majority, double election)
{
    assert_near(value(tale, "availability.service.up"), up);
    assert_near(value(tale, "availability.service.by_cause.no_majority"), no_majority);
    assert_near(value(tale, "queues.orders.availability.service.by_cause.election"), election);
}

/* All nodes have booted, and n1 leads. */
static void all_serve(struct tale *tale)
{
    for (uint16_t at = 0; at < NODES; at++)
        node(tale, 0, at, OBSERVE_RECOVERY_DONE, 0, 0);
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
}

static void crash(struct tale *tale, int64_t time_ms, uint16_t at)
{
    node(tale, time_ms, at, OBSERVE_CRASHED, 0, 0);
    fault(tale, time_ms, HISTORY_FAULT_BEGINS, CRASH, at);
}

static void a_queue_is_down_until_another_node_is_elected(void **state)
{
    struct tale *tale = *state;
    all_serve(tale);
    crash(tale, 5000, N1);
    role(tale, 5300, N2, ROLE_PRIMARY, 2, 6);
    assert_service(tale, 0.97, 0, 0.03);
}

static void a_leader_without_a_majority_cannot_confirm(void **state)
{
    struct tale *tale = *state;
    all_serve(tale);
    crash(tale, 5000, N2);
    crash(tale, 6000, N3);
    fault(tale, 8000, HISTORY_FAULT_ENDS, CRASH, N3);
    node(tale, 8500, N3, OBSERVE_RECOVERY_DONE, 0, 0); /* it needs half a second to boot */
    assert_service(tale, 0.75, 0.25, 0);
}

static void an_isolated_leader_cannot_confirm(void **state)
{
    struct tale *tale = *state;
    all_serve(tale);
    isolated(tale, 2000, HISTORY_FAULT_BEGINS, N1);
    role(tale, 3000, N2, ROLE_PRIMARY, 2, 6);
    assert_service(tale, 0.9, 0, 0.1);
}

static void an_active_queue_has_no_leader(void **state)
{
    assert_true(isnan(value(*state, "availability.service.up")));
}

static void a_primary_that_is_paused_serves_nobody(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, PAUSE, N1);
    role(tale, 2000, N2, ROLE_PRIMARY, 2, 6);
    fault(tale, 5000, HISTORY_FAULT_ENDS, PAUSE, N1);
    role(tale, 5200, N1, ROLE_SEEKING, 1, ALL);
    assert_near(value(tale, "two_primaries"), 0.2);
}

static void an_old_primary_is_not_heard_about_the_length_of_its_queue(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    role(tale, 5000, N2, ROLE_PRIMARY, 2, 6);
    observe(tale, 5000, (struct observation){.kind = OBSERVE_QUEUE, .actor = N2, .value = 4, .tag = 2});
    observe(tale, 6000, (struct observation){.kind = OBSERVE_QUEUE, .actor = N1, .value = 90, .tag = 90});
    assert_near(value(tale, "queues.orders.length_mean"), 2);
    assert_near(value(tale, "queues.orders.length_max"), 4);
    assert_near(value(tale, "queues.orders.unacked_max"), 2);
}

static void an_active_queue_is_as_long_as_at_its_longest_live_replica(void **state)
{
    struct tale *tale = *state;
    observe(tale, 0, (struct observation){.kind = OBSERVE_QUEUE, .actor = N1, .value = 3});
    observe(tale, 0, (struct observation){.kind = OBSERVE_QUEUE, .actor = N2, .value = 5});
    node(tale, 5000, N2, OBSERVE_CRASHED, 0, 0);
    assert_near(value(tale, "queues.orders.length_mean"), 4);
    assert_near(value(tale, "queues.orders.length_max"), 5);
}

static void what_waits_and_what_is_unacknowledged_at_two_replicas_is_not_added_up(void **state)
{
    struct tale *tale = *state;
    observe(tale, 0, (struct observation){.kind = OBSERVE_QUEUE, .actor = N1, .value = 0, .tag = 7});
    observe(tale, 0, (struct observation){.kind = OBSERVE_QUEUE, .actor = N2, .value = 5, .tag = 3});
    assert_near(value(tale, "queues.orders.length_mean"), 5);
    assert_near(value(tale, "queues.orders.unacked_max"), 7);
    assert_near(value(tale, "queues.orders.in_system_mean"), 8);
}

static void messages_that_a_replica_never_had_are_divergent(void **state)
{
    struct tale *tale = *state;
    const uint32_t by[] = {ALL, 1u << N1 | 1u << N2, 1u << N3, ALL, 1u << N1, ALL};
    for (uint64_t sequence = 1; sequence <= G_N_ELEMENTS(by); sequence++)
        publish(tale, 100 * (int64_t)sequence, sequence, by[sequence - 1]);
    node(tale, 900, N3, OBSERVE_APPENDED, 2, 0); /* it came later */
    assert_near(value(tale, "queues.orders.divergent_messages"), 2);
    assert_near(value(tale, "messages.attempted"), 6);
    assert_true(isnan(value(tale, "queues.orders.leader_changes")));
    assert_true(isnan(value(tale, "two_primaries")));
}

static void giving_up_a_node_is_right_when_a_fault_hit_it_and_else_a_mistake(void **state)
{
    struct tale *tale = *state;
    gave_up(tale, 500, N2, N1);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    gave_up(tale, 3000, N2, N1);
    gave_up(tale, 4000, N3, N1);
    fault(tale, 5000, HISTORY_FAULT_ENDS, CRASH, N1);
    gave_up(tale, 6000, N2, N1);
    assert_near(value(tale, "detector.detections"), 2);
    assert_near(value(tale, "detector.detection_time.mean"), 2.5);
    assert_near(value(tale, "detector.detection_time.max"), 3);
    assert_near(value(tale, "detector.mistakes"), 2);
}

/* n2 still has its connection to the process that died. */
static void a_crash_that_is_detected_after_the_restart_is_no_mistake(void **state)
{
    struct tale *tale = *state;
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    fault(tale, 2000, HISTORY_FAULT_ENDS, CRASH, N1);
    gave_up(tale, 2500, N2, N1);
    connected(tale, 3000, N2, N1);
    connected(tale, 3000, N3, N1);
    assert_near(value(tale, "detector.detections"), 1);
    assert_near(value(tale, "detector.detection_time.max"), 1.5);
    assert_near(value(tale, "detector.mistakes"), 0);
}

static void to_suspect_the_restarted_process_is_a_mistake(void **state)
{
    struct tale *tale = *state;
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    fault(tale, 2000, HISTORY_FAULT_ENDS, CRASH, N1);
    connected(tale, 2200, N2, N1);
    gave_up(tale, 2500, N2, N1);
    assert_near(value(tale, "detector.detections"), 0);
    assert_near(value(tale, "detector.mistakes"), 1);
}

/* Three nodes watch each other for 10 s: six detectors. */
static void a_mistake_lasts_until_the_nodes_are_connected_again(void **state)
{
    struct tale *tale = *state;
    gave_up(tale, 1000, N2, N1);
    connected(tale, 1500, N1, N2); /* its own detector */
    connected(tale, 2000, N2, N1);
    gave_up(tale, 4000, N3, N2);
    connected(tale, 7000, N3, N2);
    assert_near(value(tale, "detector.mistake_duration"), 2);
    assert_near(value(tale, "detector.mistake_recurrence"), 30);
    assert_near(value(tale, "detector.mistake_rate"), 1.0 / 30);
    assert_near(value(tale, "detector.query_accuracy"), 1 - 4.0 / 60);
}

/* n1 is silent to both others for 4 s, and hears nothing itself while it is paused. */
static void detectors_make_no_mistakes_about_a_node_under_a_fault(void **state)
{
    struct tale *tale = *state;
    gave_up(tale, 1000, N2, N1);
    fault(tale, 2000, HISTORY_FAULT_BEGINS, PAUSE, N1);
    gave_up(tale, 3000, N3, N1);
    fault(tale, 6000, HISTORY_FAULT_ENDS, PAUSE, N1);
    connected(tale, 7000, N2, N1);
    connected(tale, 7000, N3, N1);
    assert_near(value(tale, "detector.mistakes"), 1);
    assert_near(value(tale, "detector.mistake_duration"), 2);
    assert_near(value(tale, "detector.mistake_recurrence"), 60 - 4 * 4);
}

static void a_node_that_crashes_forgets_its_mistakes(void **state)
{
    struct tale *tale = *state;
    gave_up(tale, 1000, N2, N1);
    node(tale, 3000, N2, OBSERVE_CRASHED, 0, 0);
    assert_near(value(tale, "detector.mistake_duration"), 2);
}

static void detectors_without_mistakes_are_always_right(void **state)
{
    struct tale *tale = *state;
    assert_near(value(tale, "detector.query_accuracy"), 1);
    assert_near(value(tale, "detector.mistake_rate"), 0);
    assert_true(isnan(value(tale, "detector.mistake_recurrence")));
    assert_true(isnan(value(tale, "detector.mistake_duration")));
}

static void a_detection_counts_from_the_fault_that_silenced_the_node(void **state)
{
    struct tale *tale = *state;
    fault_between(tale, 500, HISTORY_FAULT_BEGINS, DEGRADE, N1, N2); /* a slow link is not a silence */
    fault(tale, 1000, HISTORY_FAULT_BEGINS, PAUSE, N1);
    fault(tale, 2000, HISTORY_FAULT_BEGINS, CRASH, N1);
    fault(tale, 2000, HISTORY_FAULT_ENDS, PAUSE, N1);
    isolated(tale, 3000, HISTORY_FAULT_BEGINS, N1);
    gave_up(tale, 3500, N2, N1);
    assert_near(value(tale, "detector.detection_time.max"), 2.5);
}

static void a_cut_link_silences_only_its_own_ends(void **state)
{
    struct tale *tale = *state;
    fault_between(tale, 1000, HISTORY_FAULT_BEGINS, CUT, N2, N3);
    gave_up(tale, 2000, N2, N1);
    gave_up(tale, 3000, N2, N3);
    gave_up(tale, 3500, N3, N2);
    assert_near(value(tale, "detector.mistakes"), 1);
    assert_near(value(tale, "detector.detection_time.mean"), 2.25);
}

static void a_one_way_cut_silences_one_of_its_ends(void **state)
{
    struct tale *tale = *state;
    faults[CUT].one_way = true;
    fault_between(tale, 1000, HISTORY_FAULT_BEGINS, CUT, N2, N3);
    gave_up(tale, 2000, N2, N3);
    gave_up(tale, 3000, N3, N2);
    faults[CUT].one_way = false;
    assert_near(value(tale, "detector.mistakes"), 1);
    assert_near(value(tale, "detector.detection_time.mean"), 2);
}

/* n1 is the leader until n2 becomes a candidate and is elected 100 ms later. */
static void succeed(struct tale *tale, int64_t time_ms)
{
    role(tale, time_ms, N2, ROLE_CANDIDATE, 2, ALL);
    role(tale, time_ms + 100, N2, ROLE_PRIMARY, 2, 1u << N2 | 1u << N3);
}

static void assert_failover(struct tale *tale, const char *fault_name, double at, double detected)
{
    assert_int_equal(measures(tale)->failovers->len, 1);
    const struct failover *failover = &g_array_index(measures(tale)->failovers, struct failover, 0);
    assert_string_equal(failover->fault, fault_name);
    assert_near((double)failover->at_ns / (double)NS_PER_S, at);
    assert_near(failover_value(tale, "failover.detected"), detected);
}

static void a_failover_counts_from_the_fault_that_stopped_the_leader(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    isolated(tale, 2000, HISTORY_FAULT_BEGINS, N1);
    gave_up(tale, 3000, N2, N1);
    succeed(tale, 3000);
    assert_failover(tale, "kill", 1, 2);
}

static void a_leader_that_crashes_again_on_its_return_was_stopped_by_the_first_crash(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    fault(tale, 1500, HISTORY_FAULT_ENDS, CRASH, N1);
    fault(tale, 1600, HISTORY_FAULT_BEGINS, CRASH, N1);
    succeed(tale, 1700);
    assert_failover(tale, "kill", 1, 0.7);
}

static void a_fault_can_be_over_before_the_next_leader_is_elected(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    isolated(tale, 1000, HISTORY_FAULT_BEGINS, N1);
    gave_up(tale, 3000, N1, N2); /* n2 learns about it when it receives frames from n1 again */
    isolated(tale, 3100, HISTORY_FAULT_ENDS, N1);
    succeed(tale, 3200);
    assert_failover(tale, "split", 1, 2.2);
}

static void a_mistaken_detector_is_no_late_effect_of_an_earlier_fault(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, DISCONNECT, N1);
    fault(tale, 1000, HISTORY_FAULT_ENDS, DISCONNECT, N1);
    role(tale, 1001, N2, ROLE_SEEKING, 1, ALL);
    role(tale, 1200, N2, ROLE_BACKUP, 1, ALL);
    gave_up(tale, 5000, N2, N1);
    succeed(tale, 5000);
    assert_int_equal(measures(tale)->failovers->len, 0);
    assert_near(value(tale, "queues.orders.leader_changes"), 1);
}

static void a_node_that_boots_has_not_detected_the_fault_of_another(void **state)
{
    struct tale *tale = *state;
    role(tale, 0, N1, ROLE_PRIMARY, 1, ALL);
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    role(tale, 1200, N3, ROLE_SEEKING, 1, ALL);
    succeed(tale, 3000);
    assert_failover(tale, "kill", 1, 2);
}

static void heartbeats_are_a_share_of_the_frames(void **state)
{
    assert_near(value(*state, "cost.heartbeat_share"), 0.25);
}

static void an_outage_of_publishing_is_not_put_down_to_a_consumer(void **state)
{
    struct tale *tale = *state;
    fault(tale, 1000, HISTORY_FAULT_BEGINS, STALL, CONSUMER);
    node(tale, 3500, PRODUCER, OBSERVE_ATTEMPTED, 1, 0);
    fault(tale, 4000, HISTORY_FAULT_BEGINS, CRASH, N1);
    fault(tale, 4000, HISTORY_FAULT_ENDS, CRASH, N1);
    const GArray *publish = measures_failed_windows(measures(tale), OUTAGES_OF_ALL, false);
    const GArray *delivery = measures_failed_windows(measures(tale), OUTAGES_OF_ALL, true);
    /* sent before the fault, the message failed because of it */
    assert_string_equal(g_array_index(publish, struct outage, 0).cause, "kill");
    assert_string_equal(g_array_index(delivery, struct outage, 0).cause, "hold");
}

static void an_outage_is_not_put_down_to_the_cut_links_of_a_dead_node(void **state)
{
    struct tale *tale = *state;
    fault(tale, 1000, HISTORY_FAULT_BEGINS, CRASH, N1);
    isolated(tale, 1200, HISTORY_FAULT_BEGINS, N1);
    node(tale, 1500, PRODUCER, OBSERVE_ATTEMPTED, 1, 0);
    fault(tale, 2500, HISTORY_FAULT_ENDS, CRASH, N1);
    publish(tale, 3000, 2, ALL);
    node(tale, 4500, PRODUCER, OBSERVE_ATTEMPTED, 3, 0);
    const GArray *outages = measures_failed_windows(measures(tale), OUTAGES_OF_ALL, false);
    assert_int_equal(outages->len, 2);
    assert_string_equal(g_array_index(outages, struct outage, 0).cause, "kill");
    assert_string_equal(g_array_index(outages, struct outage, 1).cause, "split");
}

/* A second object with the same name would hide the first one from most readers of JSON. */
static void measures_of_one_group_are_together(void **state)
{
    g_autoptr(GHashTable) seen = g_hash_table_new_full(g_str_hash, g_str_equal, g_free, NULL);
    const GArray *list = measures(*state)->list;
    const char *previous = "";
    assert_true(list->len > 100);
    for (guint i = 0; i < list->len; i++) {
        const char *path = g_array_index(list, struct measure, i).path;
        for (const char *dot = strchr(path, '.'); dot != NULL; dot = strchr(dot + 1, '.')) {
            char *group = g_strndup(path, (gsize)(dot + 1 - path));
            bool open = g_str_has_prefix(previous, group), added = g_hash_table_add(seen, group);
            assert_true(open != added);
        }
        previous = path;
    }
}

int main(void)
{
#define PASSIVE(test) cmocka_unit_test_setup_teardown(test, begin_passive, finish)
#define ACTIVE(test) cmocka_unit_test_setup_teardown(test, begin_active, finish)
    const struct CMUnitTest tests[] = {
        PASSIVE(measures_of_one_group_are_together),
        PASSIVE(what_only_the_old_primary_has_is_lost_though_its_disk_still_holds_it),
        PASSIVE(what_a_copy_takes_from_a_returning_replica_is_held_there_no_longer),
        PASSIVE(who_gives_up_one_of_two_copies_still_holds_the_message),
        PASSIVE(copies_are_counted_anew_after_a_crash),
        PASSIVE(each_node_loses_by_its_own_log),
        PASSIVE(what_a_boot_does_not_bring_back_is_held_no_longer),
        PASSIVE(a_failover_is_told_from_its_fault_to_all_in_sync),
        PASSIVE(what_an_old_primary_goes_on_confirming_is_no_confirm_of_the_new_one),
        cmocka_unit_test_setup_teardown(a_failover_of_a_quorum_queue_ends_when_all_replicas_follow, begin_quorum,
                                        finish),
        PASSIVE(a_fault_after_the_load_makes_no_run_of_minutes_out_of_one_of_seconds),
        PASSIVE(a_failover_that_did_not_come_to_its_end_says_never),
        PASSIVE(a_partition_explains_a_failover_of_a_primary_that_nothing_else_hit),
        PASSIVE(a_fault_explains_one_failover_of_a_queue),
        PASSIVE(an_old_primary_that_still_believes_in_itself_changes_no_leader),
        PASSIVE(a_candidate_that_steps_back_has_split_an_election),
        PASSIVE(two_primaries_count_while_both_lead),
        PASSIVE(a_queue_is_down_until_another_node_is_elected),
        PASSIVE(a_leader_without_a_majority_cannot_confirm),
        PASSIVE(an_isolated_leader_cannot_confirm),
        ACTIVE(an_active_queue_has_no_leader),
        PASSIVE(a_primary_that_is_paused_serves_nobody),
        PASSIVE(an_old_primary_is_not_heard_about_the_length_of_its_queue),
        ACTIVE(an_active_queue_is_as_long_as_at_its_longest_live_replica),
        ACTIVE(what_waits_and_what_is_unacknowledged_at_two_replicas_is_not_added_up),
        ACTIVE(messages_that_a_replica_never_had_are_divergent),
        PASSIVE(giving_up_a_node_is_right_when_a_fault_hit_it_and_else_a_mistake),
        PASSIVE(a_crash_that_is_detected_after_the_restart_is_no_mistake),
        PASSIVE(to_suspect_the_restarted_process_is_a_mistake),
        PASSIVE(a_mistake_lasts_until_the_nodes_are_connected_again),
        PASSIVE(detectors_make_no_mistakes_about_a_node_under_a_fault),
        PASSIVE(a_node_that_crashes_forgets_its_mistakes),
        PASSIVE(detectors_without_mistakes_are_always_right),
        PASSIVE(a_detection_counts_from_the_fault_that_silenced_the_node),
        PASSIVE(a_cut_link_silences_only_its_own_ends),
        PASSIVE(a_one_way_cut_silences_one_of_its_ends),
        PASSIVE(a_failover_counts_from_the_fault_that_stopped_the_leader),
        PASSIVE(a_leader_that_crashes_again_on_its_return_was_stopped_by_the_first_crash),
        PASSIVE(a_fault_can_be_over_before_the_next_leader_is_elected),
        PASSIVE(a_mistaken_detector_is_no_late_effect_of_an_earlier_fault),
        PASSIVE(a_node_that_boots_has_not_detected_the_fault_of_another),
        PASSIVE(heartbeats_are_a_share_of_the_frames),
        PASSIVE(an_outage_of_publishing_is_not_put_down_to_a_consumer),
        PASSIVE(an_outage_is_not_put_down_to_the_cut_links_of_a_dead_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
