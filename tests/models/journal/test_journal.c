/* A replicated journal in a small world: which lines its nodes have, and when a line is confirmed. */
#include "tests/sim/world/worlds.h"
#include "tests/support/assert_properties.h"

enum { N1, N2, N3 };

static struct small_world *journal_of(uint32_t nodes, uint32_t lines)
{
    struct small_world *small = small_world_new();
    small_scenario_journal(&small->small, nodes);
    small_scenario_bound(
        &small->small,
        (struct scenario_check){
            .messages = lines, .kills = 2, .power_offs = 1, .restarts = 2, .disconnects = 1, .suspicions = 1});
    small_world_begin(small, SHAPE_CHECK);
    return small;
}

/* The nodes connect, and the first one is elected. */
static struct small_world *led_journal_of(uint32_t nodes, uint32_t lines)
{
    struct small_world *small = journal_of(nodes, lines);
    nodes_settle(small);
    happens(small, "timer n1 election");
    nodes_settle(small);
    assert_int_equal(world_primary(small->world, 0), N1);
    return small;
}

/* The nodes work until only timers and clients can act. So they do not try to reach a node that is down for ever. */
static void nodes_work(struct small_world *small)
{
    for (bool acts = true; acts;) {
        size_t count = enabled(small);
        acts = false;
        for (size_t k = 0; k < count && !acts; k++) {
            struct action action = small->enabled[k];
            acts = action.kind != ACTION_TIMER && action_actor(small->shape, &action) < small->shape->node_count &&
                   action_is_progress(small->shape, &action, NULL);
            if (acts)
                apply(small, &action);
        }
    }
}

static void makes_progress(struct small_world *small)
{
    struct action action;
    assert_true(next_progress(small, &action));
    apply(small, &action);
}

static uint64_t lines_on(const struct small_world *small, uint32_t node)
{
    return world_queue(small->world, node, 0).ready;
}

static void expect_lines(const struct small_world *small, uint64_t lines)
{
    for (uint32_t node = 0; node < small->shape->node_count; node++)
        assert_int_equal(lines_on(small, node), lines);
    assert_no_properties(small->breached);
}

static void one_node_leads_itself(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(1, 3);
    settles(small);
    expect_lines(small, 3);
    assert_int_equal(small->counted[OBSERVE_ANSWERED], 3);
    small_world_free(small);
}

static void all_nodes_apply_all_lines(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 4);
    settles(small);
    expect_lines(small, 4);
    assert_int_equal(small->counted[OBSERVE_ANSWERED], 4);
    small_world_free(small);
}

static void without_a_majority_no_line_is_confirmed(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 1);
    happens(small, "crash n2");
    happens(small, "crash n3");
    settles(small);
    assert_int_equal(small->counted[OBSERVE_APPENDED], 1);
    assert_int_equal(small->counted[OBSERVE_ANSWERED], 0);
    small_world_free(small);
}

static void a_restarted_node_has_the_lines_of_its_log(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 4);
    settles(small);
    happens(small, "crash n3");
    happens(small, "restart n3");
    assert_int_equal(small->counted[OBSERVE_RECOVERED], 4);
    settles(small);
    expect_lines(small, 4);
    assert_int_equal(small->counted[OBSERVE_APPENDED], 3 * 4);
    small_world_free(small);
}

static void a_returning_node_receives_the_lines_that_it_missed(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 4);
    happens(small, "crash n3");
    settles(small);
    assert_int_equal(small->counted[OBSERVE_ANSWERED], 4);
    happens(small, "restart n3");
    settles(small);
    expect_lines(small, 4);
    small_world_free(small);
}

static void another_node_leads_after_a_crash_and_keeps_the_lines(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 2);
    settles(small);
    happens(small, "crash n1");
    nodes_work(small);
    happens(small, "timer n2 election");
    nodes_work(small);
    assert_int_equal(world_primary(small->world, 0), N2);
    happens(small, "restart n1");
    settles(small);
    expect_lines(small, 2);
    small_world_free(small);
}

static void a_line_that_only_a_deposed_leader_has_is_discarded(void **state)
{
    (void)state;
    struct small_world *small = led_journal_of(3, 1);
    while (small->counted[OBSERVE_APPENDED] == 0)
        makes_progress(small);
    happens(small, "crash n1 in-flight lost");
    nodes_work(small);
    happens(small, "timer n2 election");
    nodes_work(small);
    assert_int_equal(lines_on(small, N2), 0);
    happens(small, "restart n1");
    assert_int_equal(small->counted[OBSERVE_RECOVERED], 1);
    nodes_settle(small);
    assert_int_equal(small->counted[OBSERVE_DISCARDED], 1);
    settles(small); /* the producer sends it again */
    expect_lines(small, 1);
    small_world_free(small);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_node_leads_itself),
        cmocka_unit_test(all_nodes_apply_all_lines),
        cmocka_unit_test(without_a_majority_no_line_is_confirmed),
        cmocka_unit_test(a_restarted_node_has_the_lines_of_its_log),
        cmocka_unit_test(a_returning_node_receives_the_lines_that_it_missed),
        cmocka_unit_test(another_node_leads_after_a_crash_and_keeps_the_lines),
        cmocka_unit_test(a_line_that_only_a_deposed_leader_has_is_discarded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
