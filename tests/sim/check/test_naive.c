/* Compares the checker with the simplest possible search: snapshots of a concrete world, world_enabled(),
 * world_apply(), and a sorted list of fingerprints, without interning, stored steps or batches. Both must find the same
 * states with the same number of transitions.
 *
 * If nodes may crash, the simple search also interrupts every step after each output, and tries every crash image. The
 * checker leaves out crashes that lead to the same state, so it must find the same states with fewer transitions. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "sim/world/part.h"
#include "tests/sim/check/checked.h"
#include "tests/sim/check/state_list.h"
#include "tests/support/assert_properties.h"

#define ACTIONS_MAX 256
#define RECORDS_MAX 3 /* unsynced records at any time in these worlds */

struct naive {
    const struct state_list *list; /* of the checker; gives the index of a state */
    bool *seen;                    /* for each state of the list */
    struct world *world;
    struct world_snapshot **queue; /* in order of discovery */
    size_t found, transitions;
    size_t cuts; /* transitions with a crash in the middle of a step */
    struct property_set breached;
    uint64_t exercised[PROPERTY_COUNT];
};

static void naive_find(struct naive *naive)
{
    struct digest fingerprint = world_fingerprint(naive->world);
    const struct state_list *list = naive->list;
    const struct digest *at = state_list_find(list, fingerprint);
    assert_non_null(at);
    if (naive->seen[at - list->states])
        return;
    naive->seen[at - list->states] = true;
    naive->queue[naive->found++] = world_snapshot(naive->world);
}

/* Applies one action in a state. Returns the number of outputs of its step. */
static uint32_t naive_apply(struct naive *naive, const struct world_snapshot *state, const struct action *action)
{
    const struct world_effects *effects;
    world_restore(naive->world, state);
    if (action->cut != 0 && !world_is_enabled(naive->world, action))
        return 0;
    assert_true(world_apply(naive->world, action, 0, NULL, NULL, &effects));
    struct property_set exercised = {0};
    for (uint32_t i = 0; i < effects->observation_count; i++) {
        properties_join(&naive->breached, effects->verdicts[i].breached);
        properties_join(&exercised, effects->verdicts[i].exercised);
    }
    for (uint32_t property = 0; property < PROPERTY_COUNT; property++)
        naive->exercised[property] += properties_has(exercised, property);
    uint32_t outputs = effects->outputs;
    naive->transitions++;
    naive->cuts += action->cut != 0;
    naive_find(naive);
    return outputs;
}

/* Interrupts the step after each output except the last one, by a crash of the process and by a power loss with each
 * image. Images with more records than the disk has, or with a torn record where there is none, do not change the
 * disk. */
static void naive_cut(struct naive *naive, const struct world_snapshot *state, const struct action *whole,
                      uint32_t outputs)
{
    struct action cut = *whole;
    for (cut.cut = 1; cut.cut < outputs; cut.cut++) {
        cut.power = 0;
        cut.kept = cut.torn = 0;
        naive_apply(naive, state, &cut);
        cut.power = 1;
        for (cut.kept = 0; cut.kept <= RECORDS_MAX; cut.kept++)
            for (cut.torn = TORN_NOTHING; cut.torn <= TORN_ZEROED; cut.torn++)
                naive_apply(naive, state, &cut);
    }
}

/* A timeout expires when only timers, restarts and faults are pending. Before that, it expires only as an early one. */
static bool idle(const struct world_shape *shape, const struct action *actions, size_t count)
{
    for (size_t i = 0; i < count; i++)
        if (action_order(shape, &actions[i]) < ORDER_TIMER)
            return false;
    return true;
}

static bool is_timeout(const struct world_shape *shape, const struct action *action)
{
    return action->kind == ACTION_TIMER && shape_timer_is_timeout(shape, action->actor, action->argument);
}

static void naive_expand(struct naive *naive, const struct world_snapshot *state)
{
    struct action actions[ACTIONS_MAX];
    const struct world_shape *shape = world_shape(naive->world);
    world_restore(naive->world, state);
    size_t count = world_enabled(naive->world, actions, ACTIONS_MAX);
    assert_true(count <= ACTIONS_MAX);
    bool early = !idle(shape, actions, count);
    for (size_t i = 0; i < count; i++) {
        if (is_timeout(shape, &actions[i]) && actions[i].early != early)
            continue;
        uint32_t outputs = naive_apply(naive, state, &actions[i]);
        if (action_actor(shape, &actions[i]) < shape->node_count)
            naive_cut(naive, state, &actions[i], outputs);
    }
}

/* Returns the number of crashes in the middle of a step that the simple search tried. */
static size_t searches_agree(const struct small_scenario *small)
{
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    struct state_list list;
    struct check_result result = state_list_make(&list, shape);
    assert_int_equal(result.verdict, CHECK_COMPLETE);
    const struct property_set liveness =
        PROPERTIES(PROPERTY_DELIVERED, PROPERTY_ANSWERED); /* checked in quiet states */
    struct naive naive = {.list = &list, .world = world_new(shape)};
    naive.seen = calloc(list.count, sizeof *naive.seen);
    naive.queue = calloc(list.count, sizeof *naive.queue);
    naive_find(&naive);
    for (size_t i = 0; i < naive.found; i++) {
        naive_expand(&naive, naive.queue[i]);
        world_snapshot_free(naive.queue[i]);
    }
    assert_int_equal(naive.found, result.states);
    assert_true(naive.cuts > 0 ? naive.transitions > result.transitions : naive.transitions == result.transitions);
    assert_properties(naive.breached, properties_without(result.found, liveness));
    for (uint32_t property = 0; property < PROPERTY_COUNT && naive.cuts == 0; property++)
        if (naive.exercised[property] > 0 && !properties_has(liveness, property))
            assert_int_equal(naive.exercised[property], result.exercised[property]);
    free(naive.queue);
    free(naive.seen);
    free(list.states);
    world_free(naive.world);
    check_result_clear(&result);
    shape_free(shape);
    return naive.cuts;
}

static void without_faults_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    searches_agree(small_scenario_with(&small, (struct scenario_check){.messages = 2}));
}

static void with_a_broken_connection_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    searches_agree(small_scenario_with(&small, (struct scenario_check){.messages = 1, .disconnects = 1}));
}

/* Three messages, so that images of several records are torn. */
static void with_a_power_loss_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 3, .power_offs = 1, .restarts = 1});
    small.scenario.consumer_count = 0;
    assert_true(searches_agree(&small) > 500);
}

static void with_dying_processes_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 2, .kills = 2, .restarts = 2});
    small.scenario.consumer_count = 0;
    assert_true(searches_agree(&small) > 100);
}

static void with_a_consumer_and_a_power_loss_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .power_offs = 1});
    assert_true(searches_agree(&small) > 1000);
}

static void with_an_early_timeout_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .timeouts = 1});
    small.scenario.consumer_count = 0;
    searches_agree(&small);
}

/* Without clients. Elections begin when nothing else is pending. No node crashes, because the simple search also finds
 * crashes that only the monitor can distinguish. */
static void with_two_nodes_both_searches_find_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.suspicions = 1, .timeouts = 1});
    small_scenario_cluster(&small, 2);
    searches_agree(&small);
}

/* The search is cut off, so the simple one follows it only for its first states. */
static void with_more_than_64_parts_both_searches_begin_the_same(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .states_max = 20000});
    small_scenario_cluster(&small, 7);
    struct world_shape *shape = shape_new(&small.scenario, SHAPE_CHECK);
    assert_true(shape_part_monitor(shape) > 64);
    struct state_list list;
    struct check_result result = state_list_make(&list, shape);
    struct naive naive = {.list = &list, .world = world_new(shape)};
    naive.seen = calloc(list.count, sizeof *naive.seen);
    naive.queue = calloc(list.count, sizeof *naive.queue);
    naive_find(&naive);
    for (size_t i = 0; i < 100; i++)
        naive_expand(&naive, naive.queue[i]);
    assert_true(naive.found > 200);
    for (size_t i = 0; i < naive.found; i++)
        world_snapshot_free(naive.queue[i]);
    free(naive.queue);
    free(naive.seen);
    free(list.states);
    world_free(naive.world);
    check_result_clear(&result);
    shape_free(shape);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(without_faults_both_searches_find_the_same),
        cmocka_unit_test(with_a_broken_connection_both_searches_find_the_same),
        cmocka_unit_test(with_a_power_loss_both_searches_find_the_same),
        cmocka_unit_test(with_dying_processes_both_searches_find_the_same),
        cmocka_unit_test(with_a_consumer_and_a_power_loss_both_searches_find_the_same),
        cmocka_unit_test(with_an_early_timeout_both_searches_find_the_same),
        cmocka_unit_test(with_two_nodes_both_searches_find_the_same),
        cmocka_unit_test(with_more_than_64_parts_both_searches_begin_the_same),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
