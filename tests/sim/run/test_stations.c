/* The CPU and the disk of a node are servers for one job at a time. A pause suspends the work and delays everything
 * else. */
#include "sim/run/simulator_state.h"
#include "tests/sim/run/runs.h"

/* ---- CPU ---- */

static void publishes_are_served_one_after_the_other(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 10 * MS, 10 * MS + 50 * US, 20 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 10 * MS + 220 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 10 * MS + 240 * US);
    /* Arrived at 250, with no job before it. */
    assert_int_equal(when(run, "deliver web.1 -> n1", 3), 10 * MS + 270 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 4), 20 * MS + 220 * US);
}

static void two_producers_share_one_cpu(void **state)
{
    struct run *run = *state;
    run->small.scenario.producer_count = 2;
    SENDS_AT(run, 0, 10 * MS);
    SENDS_AT(run, 1, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 10 * MS + 220 * US);
    assert_int_equal(when(run, "deliver shop.1 -> n1", 1), 10 * MS + 240 * US);
}

/* An acknowledgement takes no time, but waits for the publish that is being processed. */
static void what_costs_nothing_still_queues(void **state)
{
    struct run *run = *state;
    run->small.scenario.consumer_count = 1;
    run->small.scenario.cpu = variate_constant(10 * MS);
    SENDS_AT(run, 0, MS, 12 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 11 * MS + 200 * US);
    assert_int_equal(when(run, "timer worker.1 service", 1), 12 * MS + 400 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 22 * MS + 200 * US);
    assert_int_equal(when(run, "deliver worker.1 -> n1", 2), 22 * MS + 200 * US); /* the first was its consume */
}

/* The two producers connect at 200 us, at the same time. */
static void new_connections_are_accepted_one_after_the_other(void **state)
{
    struct run *run = *state;
    run->small.scenario.producer_count = 2;
    run->small.scenario.connect_ns = 5 * MS;
    SENDS_AT(run, 0, 10 * MS);
    SENDS_AT(run, 1, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "accept web.1 -> n1", 1), 5 * MS + 200 * US);
    assert_int_equal(when(run, "accept shop.1 -> n1", 1), 10 * MS + 200 * US);
}

static void frames_between_nodes_cost_no_cpu_time(void **state)
{
    struct run *run = *state;
    small_scenario_cluster(&run->small, 3);
    SENDS_AT(run, 0, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 10 * MS + 220 * US);
    int64_t backups_synced_ns = 10 * MS + (220 + 200 + 10 + 1000) * US;
    assert_int_equal(when(run, "fsync n2", 2), backups_synced_ns);
    assert_int_equal(when(run, "fsync n3", 2), backups_synced_ns);
    assert_int_equal(when(run, "deliver n1 -> web.1", 1), backups_synced_ns + 2 * 200 * US);
}

static void a_node_that_died_has_an_idle_cpu(void **state)
{
    struct run *run = *state;
    run->small.scenario.producer_count = 2;
    run->small.scenario.cpu = variate_constant(500 * MS);
    SENDS_AT(run, 0, 10 * MS, 10 * MS, 10 * MS);
    SENDS_AT(run, 1, 300 * MS);
    small_scenario_fault(&run->small, &fault_kill, 20 * MS, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "established shop.1 -> n1 #2", 1), 120 * MS + 600 * US);
    assert_int_equal(times(run, "deliver web.1 -> n1"), 0);
    assert_int_equal(when(run, "deliver web.1 -> n1 #2", 1), 620 * MS + 800 * US);
}

/* ---- disk ---- */

static void the_disk_does_one_thing_after_the_other(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "fsync n1", 1), 10 * MS + (220 + 10 + 1000) * US);
    assert_int_equal(when(run, "fsync n1", 2), 10 * MS + (220 + 2 * 10 + 2 * 1000) * US);
    assert_int_equal(when(run, "deliver n1 -> web.1", 2), when(run, "fsync n1", 2) + 200 * US);
}

static void a_disk_of_some_bandwidth_takes_longer_over_more_bytes(void **state)
{
    struct run *run = *state;
    run->small.scenario.disk_bandwidth = 1000000; /* a byte each microsecond; a record is 64 bytes and its payload */
    SENDS_AT(run, 0, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "fsync n1", 1), 10 * MS + (220 + 10 + 64 + 100 + 1000) * US);
}

/* ---- pauses ---- */

static struct scenario_fault *pause(struct run *run, int64_t at_ns, int64_t for_ns)
{
    return small_scenario_fault(&run->small, &fault_pause, at_ns, for_ns);
}

static void pause_the_producer(struct run *run, int64_t at_ns, int64_t for_ns)
{
    pause(run, at_ns, for_ns)->target = (struct scenario_selector){.kind = SELECT_PRODUCER};
}

static void a_paused_producer_catches_up_on_its_arrivals(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 20 * MS, 30 * MS);
    pause_the_producer(run, 5 * MS, 20 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "timer web.1 arrival", 1), 25 * MS);
    assert_int_equal(when(run, "timer web.1 arrival", 2), 25 * MS);
    assert_int_equal(when(run, "timer web.1 arrival", 3), 30 * MS);
}

static void peers_of_a_paused_node_hear_silence(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS, 10 * MS);
    pause(run, 10 * MS, 90 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 100 * MS + 20 * US); /* and its CPU has done nothing */
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 100 * MS + 40 * US);
    assert_int_equal(when(run, "deliver n1 -> web.1", 1), 101 * MS + 230 * US);
    assert_int_equal(times(run, "notice n1 -> web.1"), 0);
}

static void an_fsync_that_ends_in_a_pause_is_learnt_after_it(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    pause(run, 10 * MS + 500 * US, 20 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "fsync n1", 1), 30 * MS + 500 * US);
}

static void a_node_accepts_nobody_while_it_is_paused(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    pause(run, 100 * US, 50 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "accept web.1 -> n1", 1), 50 * MS + 100 * US);
    assert_int_equal(times(run, "refuse web.1 -> n1"), 0);
}

static void two_pauses_hold_until_both_are_over(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 25 * MS);
    pause(run, 10 * MS, 20 * MS);
    pause(run, 20 * MS, 40 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 60 * MS + 20 * US);
}

/* ---- work in a pause ---- */

/* The only consumer needs 30 ms for the message that arrives at 10.42 ms. */
static void work_on_a_message(struct run *run)
{
    run->small.scenario.consumer_count = 1;
    run->small.consumers[0].service = variate_constant(30 * MS);
    SENDS_AT(run, 0, 10 * MS);
}

static void hold_the_consumer(struct run *run, const struct fault_kind *kind, int64_t at_ns, int64_t for_ns)
{
    small_scenario_fault(&run->small, kind, at_ns, for_ns)->target =
        (struct scenario_selector){.kind = SELECT_CONSUMER};
}

static void a_pause_or_a_stall_suspends_the_work_of_a_consumer(void **state)
{
    (void)state;
    static const struct fault_kind *const kinds[] = {&fault_pause, &fault_stall};
    for (unsigned i = 0; i < 2; i++) {
        struct run *run = run_new();
        work_on_a_message(run);
        hold_the_consumer(run, kinds[i], 15 * MS, 5 * MS);
        hold_the_consumer(run, kinds[i], 30 * MS, 500 * MS);
        run_until(run, S);
        assert_int_equal(when(run, "timer worker.1 service", 1), (10 + 30 + 5 + 500) * MS + 420 * US);
        run_free(run);
    }
}

static void work_goes_on_when_the_last_pause_or_stall_is_over(void **state)
{
    struct run *run = *state;
    work_on_a_message(run);
    hold_the_consumer(run, &fault_pause, 20 * MS, 40 * MS);
    hold_the_consumer(run, &fault_stall, 30 * MS, 50 * MS);
    hold_the_consumer(run, &fault_pause, 40 * MS, 10 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "timer worker.1 service", 1), (10 + 30 + 60) * MS + 420 * US);
}

/* The message is delivered again on the next connection and takes another 30 ms. */
static void a_lost_connection_cancels_suspended_work(void **state)
{
    struct run *run = *state;
    work_on_a_message(run);
    hold_the_consumer(run, &fault_stall, 20 * MS, 280 * MS);
    hold_the_consumer(run, &fault_disconnect, 50 * MS, 0);
    run_until(run, S);
    assert_in_range(when(run, "deliver n1 -> worker.1 #2", 1), 150 * MS, 160 * MS);
    assert_int_equal(when(run, "timer worker.1 service", 1), 330 * MS);
    assert_int_equal(times(run, "timer worker.1 service"), 1);
}

static void a_pause_suspends_the_cpu_of_a_node(void **state)
{
    struct run *run = *state;
    run->small.scenario.cpu = variate_constant(10 * MS);
    SENDS_AT(run, 0, 10 * MS, 10 * MS, 17 * MS);
    pause(run, 15 * MS + 200 * US, 100 * MS);
    run_until(run, S);
    assert_int_equal(when(run, "deliver web.1 -> n1", 1), 120 * MS + 200 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 2), 130 * MS + 200 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1", 3), 140 * MS + 200 * US);
}

static void an_opening_that_waits_for_the_cpu_is_refused_when_the_node_dies(void **state)
{
    struct run *run = *state;
    run->small.scenario.producer_count = 2;
    run->small.scenario.cpu = variate_constant(500 * MS);
    SENDS_AT(run, 0, 10 * MS);
    SENDS_AT(run, 1, S);
    small_scenario_fault(&run->small, &fault_disconnect, 5 * MS, 0)->target =
        (struct scenario_selector){.kind = SELECT_PRODUCER, .client = 1};
    small_scenario_fault(&run->small, &fault_kill, 200 * MS, S);
    run_until(run, S);
    assert_int_equal(when(run, "refuse shop.1 -> n1 #2", 1), 200 * MS);
}

/* ---- timers in a pause ---- */

/* The answer and the time-out both wait for the end of the pause. The answer came first. */
static void a_timer_cancelled_at_the_end_of_a_pause_does_not_fire(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    pause_the_producer(run, 300 * US, 2 * S);
    run_until(run, 5 * S);
    assert_int_equal(when(run, "established web.1 -> n1", 1), 2 * S + 300 * US);
    assert_int_equal(times(run, "timer web.1 connect"), 0);
}

/* Otherwise, an earlier step that restarts the timer could not replace it, and it would fire immediately. */
static void a_timer_that_fired_in_a_pause_can_be_cancelled_until_it_is_applied(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 10 * MS);
    pause_the_producer(run, 300 * US, 5 * S);
    run_until(run, 2 * S);
    struct host_slot *web = &run->sim->host_slots[1];
    assert_int_equal(web->waiting.count, 3); /* established, the arrival, the time-out of the connection */
    web->pauses = 0;
    station_resume(run->sim, 1);
    assert_true(event_queue_cancel(&run->sim->queue, web->timer[TIMER_CONNECT]));
}

static void a_node_that_dies_in_a_pause_comes_back_unpaused(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    pause(run, 10 * MS, 5 * S);
    pause(run, S, S); /* the next one is not cut short by the end of the first */
    small_scenario_fault(&run->small, &fault_kill, 20 * MS, 30 * MS);
    run_until(run, 8 * S);
    assert_int_equal(when(run, "established web.1 -> n1 #2", 1), 120 * MS + 600 * US);
    assert_int_equal(when(run, "deliver web.1 -> n1 #2", 1), 200 * MS + 220 * US);
    assert_int_equal(told_nth(run, HISTORY_FAULT_ENDS, 1, 1)->time_ns, 2 * S);
    assert_int_equal(times_told(run, HISTORY_FAULT_ENDS, 0), 1);
}

static void an_opening_that_waited_for_a_paused_node_is_refused_when_that_dies(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    pause(run, 100 * US, 5 * S);
    small_scenario_fault(&run->small, &fault_kill, 20 * MS, S);
    run_until(run, 100 * MS);
    assert_int_equal(when(run, "refuse web.1 -> n1", 1), 20 * MS);
}

/* It is sent again after 200, 400 and 800 ms. */
static void an_opening_that_waited_for_a_machine_is_not_refused_when_that_loses_its_power(void **state)
{
    struct run *run = *state;
    SENDS_AT(run, 0, 200 * MS);
    run->small.producers[0].connect_timeout_ns = 5 * S;
    pause(run, 100 * US, 5 * S);
    small_scenario_fault(&run->small, &fault_power_off, 20 * MS, S);
    run_until(run, 3 * S);
    assert_int_equal(times(run, "refuse web.1 -> n1"), 0);
    assert_int_equal(when(run, "accept web.1 -> n1", 1), (20 + 200 + 400 + 800) * MS);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ON_A_RUN(publishes_are_served_one_after_the_other),
        ON_A_RUN(two_producers_share_one_cpu),
        ON_A_RUN(new_connections_are_accepted_one_after_the_other),
        ON_A_RUN(what_costs_nothing_still_queues),
        ON_A_RUN(frames_between_nodes_cost_no_cpu_time),
        ON_A_RUN(a_node_that_died_has_an_idle_cpu),
        ON_A_RUN(the_disk_does_one_thing_after_the_other),
        ON_A_RUN(a_disk_of_some_bandwidth_takes_longer_over_more_bytes),
        ON_A_RUN(a_paused_producer_catches_up_on_its_arrivals),
        ON_A_RUN(peers_of_a_paused_node_hear_silence),
        ON_A_RUN(an_fsync_that_ends_in_a_pause_is_learnt_after_it),
        ON_A_RUN(a_node_accepts_nobody_while_it_is_paused),
        ON_A_RUN(two_pauses_hold_until_both_are_over),
        cmocka_unit_test(a_pause_or_a_stall_suspends_the_work_of_a_consumer),
        ON_A_RUN(work_goes_on_when_the_last_pause_or_stall_is_over),
        ON_A_RUN(a_lost_connection_cancels_suspended_work),
        ON_A_RUN(a_pause_suspends_the_cpu_of_a_node),
        ON_A_RUN(an_opening_that_waits_for_the_cpu_is_refused_when_the_node_dies),
        ON_A_RUN(a_timer_cancelled_at_the_end_of_a_pause_does_not_fire),
        ON_A_RUN(a_timer_that_fired_in_a_pause_can_be_cancelled_until_it_is_applied),
        ON_A_RUN(a_node_that_dies_in_a_pause_comes_back_unpaused),
        ON_A_RUN(an_opening_that_waited_for_a_paused_node_is_refused_when_that_dies),
        ON_A_RUN(an_opening_that_waited_for_a_machine_is_not_refused_when_that_loses_its_power),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
