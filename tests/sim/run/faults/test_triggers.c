/* Faults that wait for an event (`when`). An fsync takes 1 ms. */
#include "sim/world/event.h"
#include "tests/sim/run/runs.h"

/* A kill of n1, a restart after 100 ms. It waits for the first event of this kind, at any node or client. */
static struct scenario_trigger *kill_when(struct run *run, enum event_kind event, int64_t after_ns)
{
    struct scenario_fault *fault = small_scenario_fault(&run->small, &fault_kill, after_ns, 100 * MS);
    fault->target = (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    fault->when =
        (struct scenario_trigger){.given = true, .event = (uint8_t)event, .anywhere = true, .queue = UINT32_MAX,
                                  .nth = 1};
    return &fault->when;
}

static void waits_for(struct scenario_trigger *trigger, struct scenario_selector of)
{
    trigger->anywhere = false;
    trigger->of = of;
}

static void a_node_dies_during_its_third_fsync(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 20 * MS, 30 * MS, 40 * MS);
    kill_when(run, EVENT_FSYNC_STARTED, 500 * US)->nth = 3;
    run_until(run, 50 * MS);
    assert_int_equal(when(run, "crash n1", 1), when(run, "deliver web.1 -> n1", 3) + 500 * US);
    assert_int_equal(times(run, "fsync n1"), 2);
    assert_int_equal(times(run, "crash n1"), 1);
    assert_int_equal(told_nth(run, HISTORY_FAULT_TRIGGERED, 0, 1)->time_ns, when(run, "deliver web.1 -> n1", 3));
}

static void without_a_delay_the_fault_precedes_every_effect_of_its_event(void **state)
{
    struct run *run = *state;
    run->small.scenario.disk_fsync = variate_constant(0);
    run->small.scenario.disk_append = variate_constant(0);
    SENDS_AT(run, 0, 10 * MS, 20 * MS);
    kill_when(run, EVENT_FSYNC_STARTED, 0)->nth = 2;
    run_until(run, 50 * MS);
    assert_int_equal(when(run, "crash n1", 1), when(run, "deliver web.1 -> n1", 2));
    assert_int_equal(times(run, "fsync n1"), 1);
}

static void only_events_of_the_named_node_count(void **state)
{
    struct run *run = *state;
    small_scenario_cluster(&run->small, 3);
    SENDS_AT(run, 0, 100 * MS);
    waits_for(kill_when(run, EVENT_REPLICATED, 0), (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1});
    waits_for(kill_when(run, EVENT_REPLICATED, 0), (struct scenario_selector){.kind = SELECT_NODES, .nodes = 4});
    run_until(run, 150 * MS);
    assert_int_equal(times_told(run, HISTORY_FAULT_TRIGGERED, 0), 0); /* n1 leads */
    assert_int_equal(times_told(run, HISTORY_FAULT_BEGINS, 0), 0);
    assert_int_equal(times_told(run, HISTORY_FAULT_BEGINS, 1), 1);
}

static void only_events_of_the_named_queue_count(void **state)
{
    struct run *run = *state;
    run->small.scenario.queue_count = run->small.scenario.producer_count = 2;
    run->small.producers[1].queue = 1;
    SENDS_AT(run, 0, 100 * MS);
    SENDS_AT(run, 1, 200 * MS);
    kill_when(run, EVENT_CONFIRMED, 0)->queue = 1;
    run_until(run, S);
    assert_in_range(when(run, "crash n1", 1), 200 * MS, 210 * MS);
}

/* Its queue has no leader any more when the fault is selected. */
static void the_death_of_a_leader_is_an_event_of_the_leader(void **state)
{
    struct run *run = *state;
    struct scenario_selector leader = {.kind = SELECT_PRIMARY}, followers = {.kind = SELECT_BACKUPS};
    small_scenario_cluster(&run->small, 3);
    run->small.scenario.consumer_count = 1;
    SENDS_AT(run, 0, 100 * MS);
    small_scenario_fault(&run->small, &fault_kill, 500 * MS, S)->target = leader;
    small_scenario_fault(&run->small, &fault_kill, 2 * S, S)->target = followers;
    struct scenario_trigger *of_leader = kill_when(run, EVENT_KILLED, 3 * S);
    struct scenario_trigger *of_follower = kill_when(run, EVENT_KILLED, 3 * S);
    waits_for(of_leader, leader);
    waits_for(of_follower, followers);
    of_leader->queue = of_follower->queue = 0;
    run_until(run, 4 * S);
    assert_int_equal(told_nth(run, HISTORY_FAULT_TRIGGERED, 2, 1)->time_ns, 500 * MS);
    assert_int_equal(told_nth(run, HISTORY_FAULT_TRIGGERED, 3, 1)->time_ns, 2 * S);
}

static void the_leaders_of_the_start_are_not_elected(void **state)
{
    struct run *run = *state;
    small_scenario_cluster(&run->small, 3);
    SENDS_AT(run, 0, 100 * MS);
    small_scenario_fault(&run->small, &fault_kill, 500 * MS, S)->target =
        (struct scenario_selector){.kind = SELECT_PRIMARY};
    kill_when(run, EVENT_ELECTED, 0);
    run_until(run, 3 * S);
    assert_in_range(told_nth(run, HISTORY_FAULT_TRIGGERED, 1, 1)->time_ns, 500 * MS + 1, 600 * MS);
}

/* n3 only votes. Like a replica, it reports to the leader when the cluster starts. */
static void a_node_without_a_replica_has_nothing_to_catch_up_with(void **state)
{
    struct run *run = *state;
    small_scenario_cluster(&run->small, 3);
    run->small.queues[0].replicas = 3;
    SENDS_AT(run, 0, 100 * MS, 600 * MS);
    small_scenario_fault(&run->small, &fault_kill, 500 * MS, S)->target =
        (struct scenario_selector){.kind = SELECT_NODES, .nodes = 2};
    kill_when(run, EVENT_CATCH_UP_STARTED, 0);
    run_until(run, 3 * S);
    assert_in_range(told_nth(run, HISTORY_FAULT_TRIGGERED, 1, 1)->time_ns, 1500 * MS, 1600 * MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(a_node_dies_during_its_third_fsync),
        ON_A_RUN(without_a_delay_the_fault_precedes_every_effect_of_its_event),
        ON_A_RUN(only_events_of_the_named_node_count),
        ON_A_RUN(only_events_of_the_named_queue_count),
        ON_A_RUN(the_death_of_a_leader_is_an_event_of_the_leader),
        ON_A_RUN(the_leaders_of_the_start_are_not_elected),
        ON_A_RUN(a_node_without_a_replica_has_nothing_to_catch_up_with),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
