/* Proves that the simulator and the checker agree. In small scenarios with many seeds, each action of the timed
 * scheduler must be enabled in an untimed world that repeats the run, and each state must be one that the checker
 * visited.
 *
 * Latencies, service times and disk times are random and of similar length, so that the order of events depends on the
 * seed. Pauses and cuts change the order further without additional states for the checker. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "sim/run/simulator.h"
#include "tests/sim/check/checked.h"
#include "tests/sim/check/state_list.h"

#define SEEDS 200 /* of each scenario */

/* ---- following a run ---- */

struct follower {
    const struct state_list *list; /* NULL: the world has too many states */
    struct world *untimed;         /* a second world that repeats the run */
    bool *met;                     /* for each state of the list */
    bool begun;                    /* a client has begun to publish, so the settled start is over */
    uint64_t actions, strange, states_met, by_kind[ACTION_KINDS];
};

static void follow_on_the_map(struct follower *follower, struct digest fingerprint, const struct world_shape *shape,
                              const struct action *action)
{
    const struct digest *at = state_list_find(follower->list, fingerprint);
    if (at != NULL) {
        follower->states_met += !follower->met[at - follower->list->states];
        follower->met[at - follower->list->states] = true;
    } else if (follower->strange++ == 0) {
        char text[ACTION_TEXT_MAX];
        action_text(shape, action, text);
        print_error("a state that the checker never visited, after action %lu: %s\n", (unsigned long)follower->actions,
                    text);
    }
}

static void follow(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                   const struct world_effects *seen)
{
    (void)time_ns, (void)seen;
    struct follower *follower = context;
    const struct world_effects *effects;
    if (!world_is_enabled(follower->untimed, action)) {
        char text[ACTION_TEXT_MAX];
        action_text(world_shape(world), action, text);
        fail_msg("the timed scheduler picked what is not enabled: %s", text);
    }
    assert_true(world_apply(follower->untimed, action, 0, NULL, NULL, &effects));
    struct digest fingerprint = world_fingerprint(world);
    assert_true(digest_equal(world_fingerprint(follower->untimed), fingerprint));
    follower->begun |= action->kind == ACTION_TIMER && !shape_is_node(world_shape(world), action->actor);
    if (follower->list != NULL && follower->begun)
        follow_on_the_map(follower, fingerprint, world_shape(world), action);
    follower->actions++;
    follower->by_kind[action->kind]++;
}

static void run_followed(struct follower *follower, const struct world_shape *shape, uint64_t seed)
{
    follower->untimed = world_new(shape);
    follower->begun = shape->scenario->check.from == CHECK_FROM_BOOT;
    struct simulator *sim =
        simulator_new(shape, &(struct simulator_options){
                                 .seed = seed, .applied = follow, .applied_context = follower, .untimed_inputs = true});
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    assert_true(follower->begun);
    simulator_free(sim);
    world_free(follower->untimed);
}

static void draw_every_time(struct small_scenario *small)
{
    small->scenario.latency = (struct variate){.kind = VARIATE_UNIFORM, .a = 100 * NS_PER_US, .b = 6 * NS_PER_MS};
    small->scenario.disk_fsync = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = 4 * NS_PER_MS};
    small->scenario.cpu = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = NS_PER_MS};
    small->consumers[0].service = (struct variate){.kind = VARIATE_EXPONENTIAL, .a = 5 * NS_PER_MS};
    small->producers[0].interval.a = 5 * NS_PER_MS;
}

/* Checks that all states were visited. Returns the number of actions of this kind in the runs, so that the test can
 * check that there were any. */
static uint64_t every_run_is_a_path_of_the_checker(struct small_scenario *small, enum action_kind counted)
{
    draw_every_time(small);
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    struct state_list list;
    struct check_result result = state_list_make(&list, shape);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    check_result_clear(&result);
    struct follower follower = {.list = &list, .met = calloc(list.count, sizeof(bool))};
    for (uint64_t seed = 1; seed <= SEEDS; seed++)
        run_followed(&follower, shape, seed);
    assert_int_equal(follower.strange, 0);
    assert_true(follower.actions > SEEDS * 10);
    assert_true(follower.states_met > SEEDS / 2); /* the runs reach many different states */
    free(follower.met);
    free(list.states);
    shape_free(shape);
    return follower.by_kind[counted];
}

/* For worlds with too many states for the checker: each step of every run is also possible in an untimed world and
 * leads to the same state. */
static uint64_t every_step_is_one_of_the_untimed_world(struct small_scenario *small, enum action_kind counted)
{
    draw_every_time(small);
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    struct follower follower = {0};
    for (uint64_t seed = 1; seed <= SEEDS; seed++)
        run_followed(&follower, shape, seed);
    assert_true(follower.actions > SEEDS * 50);
    shape_free(shape);
    return follower.by_kind[counted];
}

/* Faults begin while messages are in transit: all traffic of a small scenario is in its first 40 ms. */
static struct variate soon(void)
{
    return (struct variate){.kind = VARIATE_UNIFORM, .a = 100 * NS_PER_US, .b = 40 * NS_PER_MS};
}

static void a_run_without_faults_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2});
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_SYNCED) >= SEEDS);
}

static void a_run_with_a_killed_process_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    struct scenario_fault *kill = small_scenario_fault(&small, &fault_kill, 0, 5 * NS_PER_MS);
    kill->at = soon();
    kill->in_flight = IN_FLIGHT_DRAWN;
    kill->length = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_MS, .b = 300 * NS_PER_MS};
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_REFUSE) >= SEEDS / 4); /* clients that reconnected */
}

static void a_run_with_a_node_that_boots_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1});
    small.scenario.boot_time = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_MS, .b = 300 * NS_PER_MS};
    small_scenario_fault(&small, &fault_kill, 0, 5 * NS_PER_MS)->at = soon();
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_SERVE) == SEEDS);
}

static void a_run_with_a_power_loss_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .restarts = 1, .power_offs = 1});
    struct scenario_fault *outage = small_scenario_fault(&small, &fault_power_off, 0, 5 * NS_PER_MS);
    outage->at = soon();
    outage->in_flight = IN_FLIGHT_DRAWN;
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_CRASH) >= SEEDS / 2);
}

static void a_run_with_a_broken_connection_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .disconnects = 1});
    struct scenario_fault *reset = small_scenario_fault(&small, &fault_disconnect, 0, 0);
    reset->at = soon();
    reset->target = (struct scenario_selector){.kind = SELECT_PRODUCER, .client = 0, .member = 1};
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_BREAK) >= SEEDS / 4);
}

/* Pauses and cuts only change due times, so the checker needs no budget for them. The time-outs of a check never
 * fire. */
static void a_run_with_pauses_and_cuts_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2});
    struct scenario_selector web = {.kind = SELECT_PRODUCER}, worker = {.kind = SELECT_CONSUMER};
    const struct scenario_selector *hit[] = {&web, &worker, NULL};
    for (unsigned i = 0; i < 3; i++) {
        struct scenario_fault *pause = small_scenario_fault(&small, &fault_pause, 0, 10 * NS_PER_MS);
        pause->at = soon();
        if (hit[i] != NULL)
            pause->target = *hit[i];
    }
    for (unsigned i = 0; i < 2; i++) {
        struct scenario_fault *cut = small_scenario_fault(&small, &fault_cut, 0, 10 * NS_PER_MS);
        cut->at = soon();
        cut->target = *hit[i];
    }
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_SYNCED) >= SEEDS);
}

/* At the same time, the machine loses power behind a cut link and during a reset, and its peers are paused. */
static void a_run_with_a_reset_and_a_power_loss_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small,
                        (struct scenario_check){.messages = 1, .restarts = 1, .power_offs = 1, .disconnects = 1});
    small.scenario.consumer_count = 0;
    struct scenario_fault *outage = small_scenario_fault(&small, &fault_power_off, 0, 5 * NS_PER_MS);
    outage->at = soon();
    small_scenario_fault(&small, &fault_disconnect, 0, 0)->at = soon();
    small_scenario_fault(&small, &fault_cut, 0, 20 * NS_PER_MS)->at = soon();
    small.faults[2].target = (struct scenario_selector){.kind = SELECT_PRODUCER};
    small_scenario_fault(&small, &fault_pause, 0, 10 * NS_PER_MS)->at = soon();
    small.faults[3].target = (struct scenario_selector){.kind = SELECT_PRODUCER};
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_CRASH) >= SEEDS / 2);
}

/* A passive queue with one message, whose primary crashes and may restart. */
static void lead_and_be_killed(struct small_scenario *small, uint32_t nodes, bool returns)
{
    small_scenario_with(small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = returns});
    small_scenario_cluster(small, nodes);
    small->scenario.consumer_count = 0;
    small->scenario.heal = returns;
    struct scenario_fault *kill = small_scenario_fault(small, &fault_kill, 0, returns ? 5 * NS_PER_MS : 0);
    kill->at = soon();
    kill->target = (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    kill->in_flight = IN_FLIGHT_DRAWN;
    kill->length = (struct variate){.kind = VARIATE_UNIFORM, .a = NS_PER_MS, .b = 400 * NS_PER_MS};
}

static void a_run_of_two_nodes_whose_primary_is_killed_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    lead_and_be_killed(&small, 2, false);
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_CRASH) == SEEDS);
}

/* An active queue with two replicas, one of which crashes and does not restart. */
static void a_run_of_an_active_queue_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1});
    small_scenario_cluster(&small, 2);
    small.queues[0].replication = REPLICATION_ACTIVE;
    small.consumers[0].dedupe_window = 2;
    small.scenario.heal = false;
    struct scenario_fault *kill = small_scenario_fault(&small, &fault_kill, 0, 0);
    kill->at = soon();
    kill->target = (struct scenario_selector){.kind = SELECT_NODES, .nodes = 1};
    kill->in_flight = IN_FLIGHT_DRAWN;
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_CRASH) == SEEDS);
}

/* The comparison begins when all nodes are up, connected and in sync and a client publishes. There are two replicas and
 * a third node that votes. Any of them may crash and does not restart. */
static void a_run_of_three_nodes_is_a_path_of_the_checker_once_they_have_settled(void **state)
{
    (void)state;
    static int64_t sent_ns[] = {400 * NS_PER_MS};
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){
                                    .messages = 1,
                                    .kills = 1,
                                });
    small.scenario.check.from = CHECK_FROM_SETTLED;
    small_scenario_cluster(&small, 3);
    small.queues[0].replicas = 0x3; /* n1, n2 */
    small.producers[0].arrivals = ARRIVALS_TRACE;
    small.producers[0].trace_ns = sent_ns;
    small.producers[0].trace_count = 1;
    small.scenario.consumer_count = 0;
    small.scenario.heal = false;
    struct scenario_fault *kill = small_scenario_fault(&small, &fault_kill, 0, 0);
    kill->at = (struct variate){.kind = VARIATE_UNIFORM, .a = 400 * NS_PER_MS, .b = 440 * NS_PER_MS};
    kill->target = (struct scenario_selector){.kind = SELECT_RANDOM_NODES, .count = 1};
    kill->in_flight = IN_FLIGHT_DRAWN;
    assert_true(every_run_is_a_path_of_the_checker(&small, ACTION_CRASH) == SEEDS);
}

/* Three nodes have more than five million states even without faults, which are too many for a test. */
static void a_run_of_three_nodes_takes_the_steps_of_the_untimed_world(void **state)
{
    (void)state;
    struct small_scenario small;
    lead_and_be_killed(&small, 3, true);
    assert_true(every_step_is_one_of_the_untimed_world(&small, ACTION_RESTART) == SEEDS);
}

static void a_run_of_a_journal_takes_the_steps_of_the_untimed_world(void **state)
{
    (void)state;
    struct small_scenario small;
    lead_and_be_killed(&small, 3, true);
    small_scenario_journal(&small, 3);
    assert_true(every_step_is_one_of_the_untimed_world(&small, ACTION_RESTART) == SEEDS);
}

/* ---- a check that starts with the state of a run ---- */

struct continuation {
    const struct state_list *list;
    struct world *untimed; /* NULL: the check has not started yet */
    uint64_t actions, strange;
};

static void follow_continuation(void *context, int64_t time_ns, const struct action *action, const struct world *world,
                                const struct world_effects *seen)
{
    (void)time_ns, (void)world, (void)seen;
    struct continuation *continuation = context;
    const struct world_effects *effects;
    if (continuation->untimed == NULL)
        return;
    assert_true(world_is_enabled(continuation->untimed, action));
    assert_true(world_apply(continuation->untimed, action, 0, NULL, NULL, &effects));
    continuation->actions++;
    continuation->strange += !state_list_has(continuation->list, world_fingerprint(continuation->untimed));
}

/* Runs until the check starts, checks from there, and continues the run. */
static uint64_t continue_on_the_map(const struct small_scenario *small, uint64_t seed)
{
    struct continuation continuation = {.actions = 0};
    struct world_shape *before = shape_new(&small->scenario, SHAPE_START);
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    struct simulator *sim = simulator_new(before, &(struct simulator_options){.seed = seed,
                                                                              .applied = follow_continuation,
                                                                              .applied_context = &continuation,
                                                                              .untimed_inputs = true});
    assert_int_equal(simulator_run(sim, small->scenario.check.from_ns, 0), SIMULATOR_RUNNING);
    struct world_snapshot *start = world_snapshot(simulator_world(sim));
    struct state_list list;
    struct check_result result = state_list_make_with(&list, shape, (struct check_options){.start = start});
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    check_result_clear(&result);
    continuation.list = &list;
    continuation.untimed = world_new(shape);
    world_restore(continuation.untimed, start);
    assert_int_equal(simulator_run(sim, NS_NEVER, 0), SIMULATOR_DONE);
    assert_int_equal(continuation.strange, 0);
    world_free(continuation.untimed);
    free(list.states);
    world_snapshot_free(start);
    simulator_free(sim);
    shape_free(shape);
    shape_free(before);
    return continuation.actions;
}

/* Two messages, which are on their way to different places when the check starts, and a crash after that. */
static void a_run_that_a_check_continues_is_a_path_of_the_checker(void **state)
{
    (void)state;
    struct small_scenario small;
    uint64_t actions = 0;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .kills = 1, .restarts = 1});
    small.scenario.check.from = CHECK_FROM_RUN;
    small.scenario.check.from_ns = 20 * NS_PER_MS;
    small.producers[0].messages = 2;
    draw_every_time(&small);
    struct scenario_fault *kill = small_scenario_fault(&small, &fault_kill, 0, 5 * NS_PER_MS);
    kill->at = (struct variate){.kind = VARIATE_UNIFORM, .a = 20 * NS_PER_MS, .b = 50 * NS_PER_MS};
    for (uint64_t seed = 1; seed <= 20; seed++)
        actions += continue_on_the_map(&small, seed);
    assert_true(actions > 200);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_run_without_faults_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_a_killed_process_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_a_node_that_boots_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_a_power_loss_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_a_broken_connection_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_pauses_and_cuts_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_with_a_reset_and_a_power_loss_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_of_two_nodes_whose_primary_is_killed_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_of_an_active_queue_is_a_path_of_the_checker),
        cmocka_unit_test(a_run_of_three_nodes_is_a_path_of_the_checker_once_they_have_settled),
        cmocka_unit_test(a_run_of_three_nodes_takes_the_steps_of_the_untimed_world),
        cmocka_unit_test(a_run_of_a_journal_takes_the_steps_of_the_untimed_world),
        cmocka_unit_test(a_run_that_a_check_continues_is_a_path_of_the_checker),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
