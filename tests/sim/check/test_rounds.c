/* Searches in rounds, compared with complete searches of the same worlds. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "tests/sim/check/checked.h"
#include "tests/sim/check/state_list.h"

/* The states of the world that a search with these bounds visits. The caller frees them. */
static struct state_list visited_with(struct small_scenario *small, uint32_t faults, uint32_t reorderings)
{
    small->scenario.check.faults = faults;
    small->scenario.check.reorderings = reorderings;
    struct world_shape *shape = shape_new(&small->scenario, SHAPE_CHECK);
    struct state_list list;
    struct check_result result = state_list_make_with(&list, shape, (struct check_options){.rounds_only = true});
    assert_null(result.truncated_by);
    check_result_clear(&result);
    shape_free(shape);
    return list;
}

/* The number of states in `some` that are not in `all`. */
static size_t count_missing(const struct state_list *some, const struct state_list *all)
{
    size_t missing = 0;
    for (size_t i = 0; i < some->count; i++)
        missing += !state_list_has(all, some->states[i]);
    return missing;
}

/* ---- rounds that run to their end ---- */

static void rounds_find_every_state(struct small_scenario *small)
{
    static const uint32_t in_rounds[][2] = {
        {CHECK_IN_ROUNDS, CHECK_IN_ROUNDS}, {CHECK_IN_ROUNDS, CHECK_UNLIMITED}, {CHECK_UNLIMITED, CHECK_IN_ROUNDS}};
    struct state_list complete = visited_with(small, CHECK_UNLIMITED, CHECK_UNLIMITED);
    assert_true(complete.count > 1000);
    for (unsigned i = 0; i < 3; i++) {
        struct state_list found = visited_with(small, in_rounds[i][0], in_rounds[i][1]);
        assert_int_equal(count_missing(&complete, &found), 0);
        assert_int_equal(count_missing(&found, &complete), 0);
        free(found.states);
    }
    free(complete.states);
}

static void rounds_find_every_state_of_one_node_with_faults(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1, .disconnects = 1});
    rounds_find_every_state(&small);
}

/* Both nodes are connected at the start. An election begins when nothing but timers is pending. */
static void rounds_find_every_state_of_two_nodes(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .suspicions = 1});
    small_scenario_cluster(&small, 2);
    small.scenario.consumer_count = 0;
    small.scenario.check.reconnects = 1;
    small.scenario.check.from = CHECK_FROM_SETTLED;
    rounds_find_every_state(&small);
}

/* Arrivals, the work of the consumer, and one fsync for several messages. */
static void rounds_find_every_state_with_many_timers(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .power_offs = 1, .restarts = 1});
    small.queues[0].fsync = FSYNC_GROUP;
    rounds_find_every_state(&small);
}

static void rounds_find_every_state_with_an_early_timeout(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .timeouts = 1});
    rounds_find_every_state(&small);
}

/* ---- fixed bounds ---- */

static void each_visits_all_states_of_the_one_before(struct small_scenario *small, const uint32_t (*bounds)[2],
                                                     unsigned count)
{
    struct state_list smaller = visited_with(small, bounds[0][0], bounds[0][1]);
    for (unsigned i = 1; i < count; i++) {
        struct state_list larger = visited_with(small, bounds[i][0], bounds[i][1]);
        assert_int_equal(count_missing(&smaller, &larger), 0);
        assert_true(larger.count > smaller.count);
        free(smaller.states);
        smaller = larger;
    }
    free(smaller.states);
}

static void with_more_faults_no_state_is_missing(void **state)
{
    (void)state;
    static const uint32_t bounds[][2] = {{0, 1}, {1, 1}, {2, 1}, {3, 1}};
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 2, .restarts = 2, .disconnects = 1});
    each_visits_all_states_of_the_one_before(&small, bounds, 4);
}

static void with_more_reorderings_no_state_is_missing(void **state)
{
    (void)state;
    static const uint32_t bounds[][2] = {{1, 0}, {1, 1}, {1, 2}, {1, 3}, {1, CHECK_UNLIMITED}};
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1, .disconnects = 1});
    each_visits_all_states_of_the_one_before(&small, bounds, 5);
}

/* If faults come in rounds, limited reorderings cannot have costs of their own, and the states count them. */
static void limited_reorderings_find_the_same_whether_faults_come_in_rounds_or_not(void **state)
{
    (void)state;
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1, .disconnects = 1});
    for (uint32_t reorderings = 0; reorderings <= 2; reorderings++) {
        struct state_list by_cost = visited_with(&small, CHECK_UNLIMITED, reorderings);
        struct state_list counted = visited_with(&small, CHECK_IN_ROUNDS, reorderings);
        assert_int_equal(count_missing(&by_cost, &counted), 0);
        assert_int_equal(count_missing(&counted, &by_cost), 0);
        free(by_cost.states);
        free(counted.states);
    }
}

/* ---- fewer orders after the last fault ---- */

static struct state_list reduced_with(struct small_scenario *small, uint32_t faults, uint32_t reorderings)
{
    small->scenario.check.reduced = true;
    struct state_list found = visited_with(small, faults, reorderings);
    small->scenario.check.reduced = false;
    return found;
}

static struct small_scenario *with_any_fault(struct small_scenario *small)
{
    return small_scenario_with(small, (struct scenario_check){.messages = 1,
                                                              .kills = CHECK_UNLIMITED,
                                                              .disconnects = CHECK_UNLIMITED,
                                                              .restarts = CHECK_UNLIMITED});
}

/* A schedule that is left out with one fault is explored with two, because the second one can follow at any moment. */
static void with_one_more_fault_a_reduced_search_misses_no_state(void **state)
{
    (void)state;
    struct small_scenario small;
    with_any_fault(&small);
    for (uint32_t faults = 0; faults <= 1; faults++) {
        struct state_list all = visited_with(&small, faults, 2);
        struct state_list same = reduced_with(&small, faults, 2), more = reduced_with(&small, faults + 1, 2);
        assert_int_equal(count_missing(&same, &all), 0);
        assert_true(faults == 0 || same.count < all.count);
        assert_int_equal(count_missing(&all, &more), 0);
        free(all.states);
        free(same.states);
        free(more.states);
    }
}

static void in_the_usual_order_a_reduced_search_misses_no_state(void **state)
{
    (void)state;
    struct small_scenario small;
    struct state_list all = visited_with(with_any_fault(&small), 2, 0), reduced = reduced_with(&small, 2, 0);
    assert_int_equal(count_missing(&all, &reduced), 0);
    assert_int_equal(count_missing(&reduced, &all), 0);
    free(all.states);
    free(reduced.states);
}

static void a_reduced_search_finds_the_same_whether_faults_come_in_rounds_or_not(void **state)
{
    (void)state;
    static const uint32_t reorderings[] = {1, 2, CHECK_IN_ROUNDS};
    struct small_scenario small;
    small_scenario_with(&small, (struct scenario_check){.messages = 1, .kills = 1, .restarts = 1, .disconnects = 1});
    for (unsigned i = 0; i < 3; i++) {
        struct state_list at_once = reduced_with(&small, CHECK_UNLIMITED, reorderings[i]);
        struct state_list in_rounds = reduced_with(&small, CHECK_IN_ROUNDS, reorderings[i]);
        assert_int_equal(count_missing(&at_once, &in_rounds), 0);
        assert_int_equal(count_missing(&in_rounds, &at_once), 0);
        free(at_once.states);
        free(in_rounds.states);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(rounds_find_every_state_of_one_node_with_faults),
        cmocka_unit_test(rounds_find_every_state_of_two_nodes),
        cmocka_unit_test(rounds_find_every_state_with_many_timers),
        cmocka_unit_test(rounds_find_every_state_with_an_early_timeout),
        cmocka_unit_test(with_more_faults_no_state_is_missing),
        cmocka_unit_test(with_more_reorderings_no_state_is_missing),
        cmocka_unit_test(limited_reorderings_find_the_same_whether_faults_come_in_rounds_or_not),
        cmocka_unit_test(with_one_more_fault_a_reduced_search_misses_no_state),
        cmocka_unit_test(in_the_usual_order_a_reduced_search_misses_no_state),
        cmocka_unit_test(a_reduced_search_finds_the_same_whether_faults_come_in_rounds_or_not),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
